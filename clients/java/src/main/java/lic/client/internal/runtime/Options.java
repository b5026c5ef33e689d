package lic.client.internal.runtime;

import java.net.URI;
import java.nio.file.Path;
import lic.client.internal.Log;
import lic.client.internal.license.Vendor;
import lic.client.internal.session.Identity;
import lic.client.internal.site.Setting;
import lic.client.internal.site.SettingPlaces;
import lic.client.internal.site.Site;

/**
 * What the product has decided. {@code servers}, {@code fallback}, {@code trial}, {@code
 * licenseStore}, {@code activation} and the proxies may be null.
 */
public record Options(
    String vendorName,
    Vendor vendor,
    Setting servers,
    Setting fallback,
    Identity identity,
    Site site,
    double controlWaitMs,
    boolean closesAtExit,
    boolean localLicenses,
    String trial,
    Path licenseStore,
    boolean retakes,
    HttpProxy proxy,
    URI activation,
    HttpProxy activationProxy,
    Log log) {
  /** Where the site names this vendor's servers and licenses. */
  public SettingPlaces places() {
    return new SettingPlaces(site, vendorName);
  }

  /** Where the seats are held. */
  public String host() {
    return identity.opening().text("host");
  }
}
