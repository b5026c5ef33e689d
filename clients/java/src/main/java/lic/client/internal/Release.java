package lic.client.internal;

/** The version of this library. {@code npm run bump} writes it. */
public final class Release {
  /** As in pom.xml. */
  public static final String VERSION = "0.9.0";

  private Release() {}
}
