package lic.client.testing;

import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import lic.client.internal.Log;
import lic.client.internal.json.JsonObject;
import lic.client.internal.license.Claim;
import lic.client.internal.license.Vendor;
import lic.client.internal.runtime.Options;
import lic.client.internal.runtime.SeatSource;
import lic.client.internal.session.Identity;
import lic.client.internal.site.Setting;
import lic.client.internal.site.Site;

/** A user's environment, and the choices of a product that accepts local licenses. */
public final class Desktop {
  /** One seat of {@code compare}, immediately. */
  public static final SeatSource.Order COMPARE =
      new SeatSource.Order(
          List.of(new Claim.Wanted("compare", null, null, null, null, 1, 1)), 0, null, null);

  public final Map<String, String> env = new HashMap<>();
  public Vendor vendor = Signer.vendor();
  public String trial;
  public Setting fallback;
  public Path store;
  public URI activation;
  public double controlWaitMs = 1;
  public Log log = Log.NONE;

  /** Everything is below this directory. */
  public Desktop(Path home) {
    env.put("HOME", home.toString());
    store = home.resolve("store");
  }

  /** The options of the product. */
  public Options options() {
    var identity = new Identity(JsonObject.EMPTY.with("user", "ann").with("host", "desk"), null);
    return new Options(
        "acme",
        vendor,
        null,
        fallback,
        identity,
        new Site(env, "Linux"),
        controlWaitMs,
        false,
        true,
        trial,
        store,
        false,
        null,
        activation,
        null,
        log);
  }

  /** A setting of the product itself. */
  public static Setting setting(String text) {
    return Setting.parse(text, new Setting.Origin(Site.here(), "the test", "", false));
  }
}
