package lic.client.internal.session;

import static lic.client.internal.session.ScriptedServer.LEASE_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import lic.client.Seat;
import lic.client.internal.Log;
import lic.client.internal.SystemLog;
import lic.client.internal.license.Claim;
import lic.client.testing.LogHandler;
import org.junit.jupiter.api.Test;

class LogHandlersTest {
  private static final Duration LONGEST = Duration.ofMinutes(1);

  private final Log log = new Log("", new SystemLog(0));
  private final ScriptedServer server = new ScriptedServer(1, log);

  /** Only heartbeats can keep the seat for several leases. */
  private void holdThroughReconnect(LogHandler handler) throws InterruptedException {
    var compare = new Claim.Wanted("compare", null, null, null, null, 1, 1);
    Call call = Call.checkout(List.of(compare), Call.TIMEOUT_MS_DEFAULT, 0);
    server.client.begin(call);
    server.run(0);
    Holding holding = assertInstanceOf(Call.Done.class, call.updates().poll()).holdings().get(0);
    handler.next("connected");
    server.disconnect();
    server.run(3 * LEASE_MS);
    assertEquals(Seat.State.HOLDING, holding.state(server.clocks.now()));
  }

  @Test
  void heartbeatsContinueWhileAHandlerBlocks() {
    var mayReturn = new CompletableFuture<Void>();
    try (var handler = new LogHandler(mayReturn::join)) {
      assertTimeoutPreemptively(LONGEST, () -> holdThroughReconnect(handler));
    } finally {
      mayReturn.complete(null);
      log.close(LONGEST.toMillis());
    }
  }

  @Test
  void heartbeatsAndMessagesContinueAfterAHandlerFails() {
    Runnable fail =
        () -> {
          throw new NoClassDefFoundError("a broken logging framework");
        };
    try (var handler = new LogHandler(fail)) {
      assertTimeoutPreemptively(
          LONGEST,
          () -> {
            holdThroughReconnect(handler);
            handler.next("connection failed");
          });
    } finally {
      log.close(LONGEST.toMillis());
    }
  }
}
