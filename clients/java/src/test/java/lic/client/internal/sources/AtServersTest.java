package lic.client.internal.sources;

import static lic.client.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.List;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import lic.client.LicenseException;
import lic.client.SeatLostException;
import lic.client.Source;
import lic.client.internal.runtime.SeatSource;
import lic.client.internal.session.Call;
import lic.client.internal.wire.Body;
import lic.client.testing.VirtualClocks;
import org.junit.jupiter.api.Test;

class AtServersTest {
  private static final Body TOKEN = new Body.Borrowed("token");

  private static SeatSource serversThat(Supplier<Body> answer) {
    return new ServerSource(null, new ServerSource.Outage(new VirtualClocks(0))) {
      @Override
      FixedServers watch() {
        throw new AssertionError("watched");
      }

      @Override
      void requireNoOutage() {
        throw new AssertionError("watched");
      }

      @Override
      Answer ask(Supplier<Call> calls, IntConsumer onQueued) {
        Call call = calls.get();
        return new Answer(null, call, new Call.Done(answer.get(), List.of()));
      }
    };
  }

  private static SeatSource failingWith(String code) {
    return serversThat(
        () -> {
          throw new LicenseException(code, "No.");
        });
  }

  private static AtServers ask(SeatSource... sources) {
    var round = new AtServers(() -> Call.status(Call.TIMEOUT_MS_DEFAULT), false);
    round.run(new SourceList.Plan(List.of(sources), List.of()), true);
    return round;
  }

  @Test
  void passesServersWhoseLicenseLacksTheFeature() {
    for (String code : List.of("UNKNOWN_FEATURE", "VERSION_NOT_LICENSED", "RELEASE_NOT_COVERED")) {
      assertEquals(List.of(TOKEN), ask(failingWith(code), serversThat(() -> TOKEN)).results, code);
    }
  }

  @Test
  void reportsAnOutageRatherThanAnotherLicenseWithoutTheFeature() {
    for (String code : List.of("NO_SERVER", "SALE_ENDED")) {
      List<FailedSource> tried = ask(failingWith(code), failingWith("UNKNOWN_FEATURE")).failures();
      assertEquals(code, FailedSource.summary(tried, FailedSource::error).code());
    }
  }

  @Test
  void theErrorOfSeveralSourcesKeepsTheTypeOfALostSeat() {
    var server = new Source(Source.Kind.SERVER);
    List<FailedSource> tried =
        List.of(
            new FailedSource(server, new LicenseException("UNKNOWN_FEATURE", "No.")),
            new FailedSource(server, new SeatLostException("GRANT_ENDED", "No.", "a", "revoked")));
    LicenseException error = FailedSource.summary(tried, FailedSource::error);
    assertInstanceOf(SeatLostException.class, error);
    assertEquals(Set.of("feature", "reason", "sources"), error.details().keySet());
  }

  @Test
  void endsAtServersThatHaveTheFeatureAndDenyIt() {
    assertFails("NO_SEATS", () -> ask(failingWith("NO_SEATS"), serversThat(() -> TOKEN)));
  }
}
