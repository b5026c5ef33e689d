import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import lic.client.LicenseClient;
import lic.client.LicenseException;
import lic.client.Request;
import lic.client.Seat;

/**
 * Holds a seat until its input ends: java -cp lic-client.jar Hold.java FEATURE [SECONDS_TO_WAIT].
 */
final class Hold {
  private static volatile boolean wasLost;

  private Hold() {}

  public static void main(String[] args) throws IOException {
    if (args.length == 0) {
      System.err.println("Usage: Hold FEATURE [SECONDS_TO_WAIT]");
      System.exit(2);
    }
    Duration wait = Duration.ofSeconds(args.length > 1 ? Long.parseLong(args[1]) : 0);
    // A real product has its vendor's key in its code.
    String vendorKey = System.getenv().getOrDefault("LIC_VENDOR_KEY", "");
    try (var client = LicenseClient.builder("acme", vendorKey).build();
        var seat = client.checkout(Request.of(args[0]).waitFor(wait))) {
      hold(seat);
    } catch (LicenseException error) {
      System.err.println(error.getMessage() + " (" + error.code() + ")");
      System.exit(1);
    }
    System.exit(wasLost ? 3 : 0);
  }

  private static void hold(Seat seat) throws IOException {
    seat.onChange(
        state -> {
          if (state == Seat.State.LOST) {
            wasLost = true;
          }
        });
    System.out.println("granted");
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    while (input.readLine() != null) {
      System.out.println(seat.state().name().toLowerCase(Locale.ROOT));
    }
    if (!seat.holds()) {
      wasLost = true;
    }
  }
}
