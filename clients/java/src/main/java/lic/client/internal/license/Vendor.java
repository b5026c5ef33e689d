package lic.client.internal.license;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What a product has compiled in: the keys of its vendor, and what the vendor has revoked. */
public record Vendor(
    List<VerifyingKey> keys, Set<String> revokedLicenses, Set<String> revokedServerKeys) {
  /** Says what the vendor has revoked of a server and its license. */
  public Optional<String> revocation(License license, String serverKey) {
    for (String id : license.ids()) {
      if (revokedLicenses.contains(id)) {
        return Optional.of("the vendor has revoked the license " + id);
      }
    }
    return revokedServerKeys.contains(serverKey)
        ? Optional.of("the vendor has revoked the server's identity key")
        : Optional.empty();
  }
}
