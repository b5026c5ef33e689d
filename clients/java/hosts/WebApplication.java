import jakarta.servlet.ServletContextEvent;
import jakarta.servlet.ServletContextListener;
import java.time.Duration;
import lic.client.LicenseClient;
import lic.client.Request;
import lic.client.Seat;

/** Holds the only seat of a feature while it is deployed. */
public final class WebApplication implements ServletContextListener {
  private final LicenseClient client =
      LicenseClient.builder("acme", System.getenv("LIC_VENDOR_KEY"))
          .controlWait(Duration.ofMinutes(1))
          .build();

  @Override
  public void contextInitialized(ServletContextEvent event) {
    Seat seat = client.checkout(Request.of("portal").waitFor(Duration.ofMinutes(2)));
    System.out.println(seat.state());
    seat.onChange(System.out::println);
  }

  @Override
  public void contextDestroyed(ServletContextEvent event) {
    client.close();
  }
}
