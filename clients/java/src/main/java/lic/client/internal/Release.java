package lic.client.internal;

/** The version of this library. {@code npm run bump} writes it. */
public final class Release {
  /** As in pom.xml. */
  public static final String VERSION = "1.1.0";

  private Release() {}
}
