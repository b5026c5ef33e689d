import java.io.IOException;
import java.util.Locale;
import lic.client.LicenseClient;
import lic.client.Request;

final class Product {
  private static volatile boolean hasChanged;

  private Product() {}

  public static void main(String[] args) throws IOException {
    if (args[0].equals("--host-id")) {
      System.out.println(LicenseClient.hostId());
      return;
    }
    var options = LicenseClient.builder("acme", "@VENDOR_KEY@");
    boolean wasKept;
    try (var client = options.localLicenses(true).trial("@TRIAL@").build();
        var seat = client.checkout(Request.of(args[0]))) {
      seat.onChange(state -> hasChanged = true);
      System.out.println("granted " + seat.source().kind().name().toLowerCase(Locale.ROOT));
      System.in.readAllBytes();
      wasKept = seat.holds() && !hasChanged;
    }
    System.exit(wasKept ? 0 : 3);
  }
}
