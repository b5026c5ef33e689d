package lic.client.scenarios;

import static java.util.Map.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import lic.client.Health;
import lic.client.LicenseException;
import lic.client.internal.json.JsonObject;
import lic.client.testing.VirtualClocks;

/** Plays one scenario on virtual time (packages/protocol/scenarios/README.md). */
final class Runner {
  /** The fields of each step and call. */
  private static final Map<String, String> FIELDS =
      Map.ofEntries(
          entry("listen", "server mode"),
          entry("answer", "server t message"),
          entry("send", "link message"),
          entry("reset", "server"),
          entry("expect", "pattern withinMs as"),
          entry("wait", "ms without"),
          entry("jump", "monotonicMs wallMs"),
          entry("holds", "seat is"),
          entry("store", "content"),
          entry("checkout", "call as feature count version releasedAt waitMs user project label"),
          entry("consume", "call as feature count user project label"),
          entry("connect", "call as"),
          entry("health", "state server code"),
          entry("waited", "seat ms"),
          entry("checkin", "call seat"),
          entry("features", "call as"),
          entry("close", "call"),
          entry("openBorrow", "call as feature version"));

  private final Path borrowFile;
  private final VirtualClocks clocks;
  private final Observations seen;
  private final VirtualNetwork network;
  private final Product product;

  Runner(JsonObject file, Path borrowFile) {
    JsonObject setup = file.object("setup");
    assertKnown(setup, "vendorKey user host booking retake servers wallMs nonce certificateSha256");
    this.borrowFile = borrowFile;
    clocks = new VirtualClocks(setup.number("wallMs"));
    seen = new Observations(file.object("values"));
    network = new VirtualNetwork(setup, seen);
    product = new Product(setup, network, clocks, seen);
  }

  void play(JsonObject scenario) throws IOException {
    assertKnown(scenario, "name guarantees steps");
    int number = 0;
    try (product) {
      for (JsonObject step : scenario.objects("steps")) {
        number++;
        assertKnown(step, "do " + FIELDS.getOrDefault(step.text("call", step.text("do")), ""));
        take(step);
        if (!step.has("do", "jump") && !step.has("do", "holds")) {
          settle();
        }
      }
    } catch (AssertionError cause) {
      throw new AssertionError(
          "step " + number + ": " + cause.getMessage() + "\nObserved: " + seen.list, cause);
    }
  }

  private void take(JsonObject step) throws IOException {
    switch (step.text("do")) {
      case "listen" -> network.listen(step.whole("server"), step.text("mode"));
      case "answer" -> network.answer(step.whole("server"), step.text("t"), step.value("message"));
      case "send" -> network.send(step.value("link"), step.value("message"));
      case "reset" -> network.reset(step.whole("server"));
      case "call" -> product.call(step, borrowFile);
      case "expect" -> expect(step);
      case "wait" -> {
        run(step.number("ms"), () -> false);
        step.objects("without").forEach(pattern -> assertNull(seen.find(pattern)));
        seen.list.clear();
      }
      case "jump" -> clocks.jump(step.number("monotonicMs"), step.number("wallMs"));
      case "holds" -> assertEquals(step.flag("is"), product.holds(step.text("seat")));
      case "health" -> assertHealth(step, product.health());
      case "waited" -> assertEquals(step.number("ms"), product.waitedMs(step.text("seat")), 1);
      case "store" -> Files.writeString(borrowFile, seen.resolve(step.value("content")).toString());
      default -> throw new AssertionError("unknown step");
    }
  }

  private void expect(JsonObject step) {
    JsonObject pattern = step.object("pattern");
    run(step.number("withinMs"), () -> seen.find(pattern) != null);
    JsonObject match = seen.find(pattern);
    assertNotNull(match, step::toString);
    seen.list.remove(match);
    seen.named.put(step.text("as", ""), match);
  }

  /** Lets time pass, timer by timer. */
  private void run(double forMs, BooleanSupplier isDone) {
    double endMs = nowMs() + forMs;
    for (double dueMs = settle(); !isDone.getAsBoolean() && nowMs() < endMs; dueMs = settle()) {
      clocks.advance(Math.min(Math.ceil(dueMs), endMs) - nowMs());
    }
  }

  /** Returns when the client is due again. */
  private double settle() {
    while (true) {
      double dueMs = product.advance();
      if (network.events.isEmpty()) {
        return dueMs;
      }
      network.events.remove().run();
    }
  }

  private double nowMs() {
    return clocks.now().monotonicMs();
  }

  private static void assertHealth(JsonObject step, Health health) {
    assertEquals(step.text("state"), health.state().name().toLowerCase(Locale.ROOT));
    assertEquals(step.text("server", null), health.server().orElse(null));
    assertEquals(step.text("code", null), health.error().map(LicenseException::code).orElse(null));
  }

  private static void assertKnown(JsonObject object, String names) {
    assertEquals(Set.of(), object.without(names.split(" ")).names(), "unknown fields");
  }
}
