package lic.client.internal.sources;

import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.StringJoiner;
import lic.client.LicenseException;
import lic.client.Source;
import lic.client.internal.json.JsonObject;
import lic.client.internal.license.Dates;
import lic.client.internal.license.LocalLicense;
import lic.client.internal.runtime.Options;
import lic.client.internal.site.Directories;
import lic.client.internal.site.Disk;
import lic.client.internal.site.FileNames;
import lic.client.internal.time.Clocks;

/** Saves licenses in their vendor's license directory (docs/reference/local-licenses.md). */
public final class Installer {
  private final Options options;
  private final LicenseChecks checks;

  /** For the licenses that a product with these options accepts. */
  public Installer(Options options) {
    this.options = options;
    checks = new LicenseChecks(options);
  }

  /** Saves nothing unless every license passes. Returns the path of the first. */
  public Path install(byte[] content) {
    if (!options.localLicenses()) {
      throw new LicenseException(
          "LOCAL_LICENSES_DISABLED",
          "This product does not search the license directories. It needs localLicenses(true).");
    } else if (content.length > LicenseChecks.FILE_BYTES_MAX) {
      throw new LicenseException(
          "LICENSE_INVALID",
          "A license file must not exceed " + LicenseChecks.FILE_BYTES_MAX + " bytes.");
    }
    List<LicenseChecks.Usable> licenses =
        checks.checkAll(new Source(Source.Kind.FILE), content).stream()
            .map(this::installable)
            .toList();
    return licenses.stream().map(this::save).toList().get(0);
  }

  private LicenseChecks.Usable installable(LicenseChecks.Checked checked) {
    if (!(checked instanceof LicenseChecks.Usable usable)) {
      throw ((FailedSource) checked).error();
    }
    JsonObject file = usable.license().file();
    double nowMs = Clocks.SYSTEM.now().wallMs();
    double endMs = usable.license().from(nowMs).endsMs().max().orElse(0);
    if (!file.has("vendor", options.vendorName())) {
      throw LicenseChecks.refusal(
          file,
          "LICENSE_SIGNATURE",
          "is for products of %s, not of %s.".formatted(file.text("vendor"), options.vendorName()));
    } else if (nowMs >= endMs) {
      throw LicenseChecks.refusal(
          file,
          "EXPIRED",
          "expired on %s, and this machine's date is %s. Ask the vendor for a renewal."
              .formatted(Dates.endText(endMs), Dates.dayText(nowMs)));
    }
    return usable;
  }

  private Path save(LicenseChecks.Usable usable) {
    JsonObject file = usable.license().file();
    String name = "installed-" + FileNames.escaped(file.text("id")) + ".lic";
    var causes = new StringJoiner(" or ");
    for (var each = options.places().licenseDirectories().iterator(); each.hasNext(); ) {
      String directory = each.next();
      try {
        Path path = FileNames.path(directory).normalize().resolve(name);
        if (!hasLaterEdition(path, usable.license())) {
          (each.hasNext() ? Directories.OF_USER : Directories.OF_MACHINE).create(path.getParent());
          Disk.replace(path, usable.text() + "\n", "rw-r--r--");
        }
        return path;
      } catch (IOException | InvalidPathException cause) {
        causes.add("in " + directory + " (" + Disk.reason(cause) + ")");
      }
    }
    throw LicenseChecks.refusal(
        file, "STORE_FAILED", "can't be saved " + causes + ". Check the disk and the permissions.");
  }

  private boolean hasLaterEdition(Path path, LocalLicense license) {
    List<LicenseChecks.Checked> present = new LicenseFiles(checks).inFile(path);
    return present.stream()
        .anyMatch(
            one ->
                one instanceof LicenseChecks.Usable other
                    && other.license().issuedAtMs() > license.issuedAtMs());
  }
}
