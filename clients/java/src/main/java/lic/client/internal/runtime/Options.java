package lic.client.internal.runtime;

import java.nio.file.Path;
import lic.client.internal.Log;
import lic.client.internal.license.Vendor;
import lic.client.internal.session.Identity;

/**
 * What the product has decided. {@code trial}, {@code licenseStore} and {@code proxy} may be null.
 */
public record Options(
    Vendor vendor,
    Identity identity,
    Site site,
    double controlWaitMs,
    boolean closesAtExit,
    boolean localLicenses,
    String trial,
    Path licenseStore,
    boolean retakes,
    HttpProxy proxy,
    Log log) {
  /** Where the seats are held. */
  public String host() {
    return identity.opening().text("host");
  }
}
