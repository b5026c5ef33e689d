package lic.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import lic.client.testing.LogHandler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SystemLogTest {
  private static final long HOUR_MS = 3_600_000;

  @Test
  void getsOnlyReportsAndBelowTheDefaultLevel() throws InterruptedException {
    try (var handler = new LogHandler(() -> {})) {
      var log = new Log("", new SystemLog(1));
      log.write("checkout");
      log.report("probe", "why", "{0}\n");
      LogRecord record = handler.records.take();
      assertEquals("probe {\"why\":\"{0}\\n\"}", record.getMessage());
      assertEquals(Level.FINE, record.getLevel());
      log.close(HOUR_MS);
    }
  }

  @Test
  void usesTheLevelInfoOnlyInAProgramThatHasSetUpLogging() throws InterruptedException {
    assertTrue(LoggingSetup.isDefault(System.getLogger("lic.client")));
    try (var handler = new LogHandler(() -> {})) {
      var log = new Log("", new SystemLog(0));
      log.inform("probe");
      assertEquals(Level.INFO, handler.records.take().getLevel());
      log.close(HOUR_MS);
    }
  }

  @Test
  void shortRunSendsNothingAndLeavesNoThread() {
    try (var handler = new LogHandler(() -> {})) {
      var log = new SystemLog(HOUR_MS);
      var others = Thread.getAllStackTraces().keySet();
      log.send(System.Logger.Level.DEBUG, "probe");
      List<Thread> started =
          Thread.getAllStackTraces().keySet().stream()
              .filter(thread -> thread.getName().equals("lic-logger") && !others.contains(thread))
              .toList();
      log.close(HOUR_MS);
      assertEquals(1, started.size());
      assertFalse(started.get(0).isAlive());
      assertTrue(handler.records.isEmpty());
    }
  }

  @Test
  void dropsMessagesWhileAHandlerBlocks() throws InterruptedException {
    var mayReturn = new CompletableFuture<Void>();
    try (var handler = new LogHandler(mayReturn::join)) {
      var log = new SystemLog(0);
      log.send(System.Logger.Level.DEBUG, "first");
      handler.next("first");
      for (int at = 0; at < 1000; at++) {
        log.send(System.Logger.Level.DEBUG, "x".repeat(1024));
      }
      log.close(1);
      mayReturn.complete(null);
      log.close(HOUR_MS);
      assertEquals(SystemLog.WAITING_CHARS_MAX / 1024, handler.records.size());
    }
  }
}
