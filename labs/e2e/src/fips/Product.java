import java.nio.file.Path;
import java.security.Provider;
import java.security.Security;
import java.time.Duration;
import java.util.regex.Pattern;
import lic.client.LicenseClient;
import lic.client.LicenseException;
import lic.client.Request;

/** The same as product.c. It hides the services of SunEC that HIDDEN_SERVICES matches. */
final class Product {
  private Product() {}

  public static void main(String[] args) {
    String hidden = System.getenv("HIDDEN_SERVICES");
    if (hidden != null) {
      var limited = new Limited(Security.getProvider("SunEC"), Pattern.compile(hidden));
      Security.removeProvider("SunEC");
      Security.addProvider(limited);
    }
    try {
      act(args);
      System.out.println("ok");
    } catch (LicenseException error) {
      System.out.println(error.code() + " " + error.getMessage());
    }
  }

  private static void act(String[] args) {
    var builder = LicenseClient.builder("acme", args[1]);
    if (args.length > 3) {
      builder.trial(args[3]);
    }
    Request request = Request.of("cad");
    Path file = Path.of(args[2]);
    try (var client = builder.build()) {
      switch (args[0]) {
        case "checkout" -> client.checkout(request).close();
        case "borrow" -> client.borrow(request, Duration.ofHours(1), file);
        case "open" -> client.openBorrow(request, file).close();
        default -> client.returnBorrow(file);
      }
    }
  }

  /** Keeps the other curves, which TLS needs. */
  private static final class Limited extends Provider {
    private static final long serialVersionUID = 1;

    private final Provider complete;
    private final Pattern hidden;

    Limited(Provider complete, Pattern hidden) {
      super("SunEC", "1", "SunEC without some services");
      this.complete = complete;
      this.hidden = hidden;
    }

    @Override
    public Service getService(String type, String algorithm) {
      boolean isHidden = hidden.matcher(type + "." + algorithm).find();
      return isHidden ? null : complete.getService(type, algorithm);
    }
  }
}
