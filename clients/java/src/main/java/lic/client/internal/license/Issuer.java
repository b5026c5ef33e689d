package lic.client.internal.license;

import java.util.List;

/**
 * A server that has proved its identity key.
 *
 * @param licenses the verified licenses that name it, the active one first
 */
public record Issuer(String key, List<License> licenses) {
  /** The active license. */
  public License license() {
    return licenses.get(0);
  }
}
