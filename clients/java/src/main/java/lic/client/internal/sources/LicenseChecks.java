package lic.client.internal.sources;

import java.util.Comparator;
import java.util.List;
import lic.client.LicenseException;
import lic.client.Source;
import lic.client.internal.json.JsonObject;
import lic.client.internal.json.MalformedException;
import lic.client.internal.license.License;
import lic.client.internal.license.LicenseText;
import lic.client.internal.license.LocalLicense;
import lic.client.internal.local.Machine;
import lic.client.internal.runtime.Options;
import lic.client.internal.servers.Address;
import lic.client.internal.site.Texts;

/** Decides whether this product can use a license (docs/reference/local-licenses.md). */
final class LicenseChecks {
  /** What a license adds to its setting. */
  sealed interface Checked permits Usable, FailedSource {
    Source name();
  }

  /** A license that has passed. It is local if it has no {@code addresses}. */
  record Usable(Source name, String text, LocalLicense license, List<Address> addresses)
      implements Checked {}

  static final int FILE_BYTES_MAX = 1_250_000;

  private final Options options;
  private final Machine machine;

  LicenseChecks(Options options) {
    this.options = options;
    machine = new Machine(options.site());
  }

  /** One result for each license in a file's content, and at least one. */
  List<Checked> checkAll(Source name, byte[] content) {
    try {
      return LicenseText.findAll(Texts.decode(content)).stream()
          .map(text -> check(name, text))
          .toList();
    } catch (MalformedException cause) {
      return List.of(invalid(name, cause));
    }
  }

  boolean isHost(String hostId) {
    return machine.isHost(hostId);
  }

  private Checked check(Source name, LicenseText text) {
    try {
      JsonObject file = text.parse();
      License.verify(text.text(), options.vendor().keys());
      if (options.vendor().revokedLicenses().contains(file.text("id"))) {
        throw refusal(file, "LICENSE_REVOKED", "is revoked. Ask the vendor for a new license.");
      }
      var license = new LocalLicense(file);
      if (file.objects("servers").isEmpty()) {
        checkLocal(name, license);
      } else if (name.kind() == Source.Kind.TRIAL) {
        throw refusal(
            file, "LICENSE_NEEDS_SERVERS", "has servers, so it can't be a shipped trial.");
      }
      return new Usable(name, text.text(), license, addressesOf(name, file));
    } catch (MalformedException cause) {
      return invalid(name, cause);
    } catch (LicenseException cause) {
      if (cause.code().equals("CANCELLED")) {
        throw cause;
      }
      boolean isForeign =
          cause.code().equals("LICENSE_SIGNATURE")
              && !List.of("", options.vendorName())
                  .contains(LicenseText.claimedVendor(text.text()));
      return isForeign
          ? new FailedSource(name, cause, TrialUse.MAY_START)
          : new FailedSource(name, cause);
    }
  }

  private void checkLocal(Source name, LocalLicense license) {
    JsonObject file = license.file();
    if (name.kind() != Source.Kind.TRIAL && !options.localLicenses()) {
      throw refusal(
          file,
          "LOCAL_LICENSES_DISABLED",
          "is a standalone license, which this product does not accept. Contact the vendor.");
    }
    license.checkTerms();
    // A malformed date fails here, and not in a transaction.
    license.issuedAtMs();
    if (file.has("hostId") && !machine.isHost(file.text("hostId"))) {
      String why =
          ActivationRecord.isActivated(name)
              ? "This license was activated for another machine, or this machine's host id has"
                  + " changed. "
                  + Advice.onKey(options)
              : "License " + file.text("id") + " is for another machine.";
      throw new LicenseException("HOST_ID_MISMATCH", why + " " + machine.describe());
    }
  }

  private static List<Address> addressesOf(Source name, JsonObject file) {
    List<String> byRank =
        file.objects("servers").stream()
            .sorted(Comparator.comparingDouble(server -> server.number("rank")))
            .map(server -> server.text("address"))
            .toList();
    return Address.parseList(String.join(",", byRank), name.toString());
  }

  private static FailedSource invalid(Source name, MalformedException cause) {
    return new FailedSource(
        name,
        new LicenseException(
            "LICENSE_INVALID", "The license is invalid: " + cause.getMessage() + "."));
  }

  static LicenseException refusal(JsonObject file, String code, String why) {
    return new LicenseException(code, "License " + file.text("id") + " " + why);
  }
}
