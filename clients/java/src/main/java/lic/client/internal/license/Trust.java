package lic.client.internal.license;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import lic.client.LicenseException;
import lic.client.internal.json.JsonObject;
import lic.client.internal.json.JsonWriter;
import lic.client.internal.json.MalformedException;

/**
 * Decides whether a server belongs to the licensee (docs/reference/protocol.md). Not thread-safe.
 */
public final class Trust {
  /** Few verified licenses are kept, since reloads are rare. */
  private static final int LICENSES_MAX = 8;

  private final Vendor vendor;

  /** The most recently received first. */
  private final List<License> verified = new ArrayList<>();

  /** Trusts the servers that a license of this vendor names. */
  public Trust(Vendor vendor) {
    this.vendor = vendor;
  }

  /**
   * The hash of the newest verified license, which servers need not send again. Null if there is
   * none.
   */
  public String licenseHash() {
    return verified.isEmpty() ? null : verified.get(0).hash();
  }

  /**
   * The server under the license with this hash. Null unless that is verified and names the server.
   */
  public Issuer issuer(String serverKey, String licenseHash) {
    var licenses = new ArrayList<License>();
    for (License license : verified) {
      if (license.names(serverKey)) {
        licenses.add(license.hash().equals(licenseHash) ? 0 : licenses.size(), license);
      }
    }
    return !licenses.isEmpty() && licenses.get(0).hash().equals(licenseHash)
        ? new Issuer(serverKey, licenses)
        : null;
  }

  /**
   * Throws {@code SERVER_NOT_TRUSTED} unless a licensed server has signed the client's nonce, and
   * the certificate that the client was shown.
   *
   * @param certificateSha256 null without TLS, as in the recorded conversations
   */
  public Issuer check(JsonObject welcome, String nonce, String certificateSha256) {
    try {
      String key = welcome.object("server").text("key");
      if (!welcome.has("nonce", nonce)) {
        throw distrust("it answered with the nonce of another connection");
      }
      License license = licenseOf(welcome);
      checkServer(key, license);
      String signed =
          "lic-welcome-1\n" + JsonWriter.canonical(welcome.without("signature", "license"));
      if (!VerifyingKey.parse(key).verifies(signed, welcome.text("signature"))) {
        throw distrust("its signature does not match its identity key");
      } else if (!Objects.equals(certificateSha256, welcome.text("certificateSha256", null))) {
        throw distrust(
            "it did not sign the certificate of this connection, which may be intercepted");
      }
      remember(license);
      return issuer(key, license.hash());
    } catch (MalformedException cause) {
      throw distrust("its welcome is malformed: " + cause.getMessage());
    }
  }

  /** The error for a server that fails a check. */
  public static LicenseException distrust(String why) {
    return new LicenseException(
        "SERVER_NOT_TRUSTED",
        "The server is not trusted: "
            + why
            + ". Check that this is your license server, and that its license is from this"
            + " product's vendor.");
  }

  private void checkServer(String key, License license) {
    Optional<String> revocation = vendor.revocation(license, key);
    if (!license.names(key)) {
      throw distrust("its license does not list its identity key");
    } else if (revocation.isPresent()) {
      throw distrust(revocation.get());
    }
  }

  private License licenseOf(JsonObject welcome) {
    for (License license : verified) {
      if (welcome.has("licenseHash", license.hash())) {
        return license;
      }
    }
    License license;
    try {
      license = License.verify(welcome.text("license", ""), vendor.keys());
    } catch (LicenseException cause) {
      if (VerifyingKey.isUnsupported(cause)) {
        throw cause;
      }
      throw distrust(
          cause.code().equals("LICENSE_SET")
              ? "its license files can't be combined"
              : "its license is not signed by this product's vendor");
    } catch (MalformedException cause) {
      throw distrust("its license is invalid: " + cause.getMessage());
    }
    if (!welcome.has("licenseHash", license.hash())) {
      throw distrust("its license does not match the announced hash");
    }
    return license;
  }

  private void remember(License license) {
    var others = new ArrayList<>(verified);
    verified.clear();
    verified.add(license);
    for (License other : others) {
      if (other != license && verified.size() < LICENSES_MAX) {
        verified.add(other);
      }
    }
  }
}
