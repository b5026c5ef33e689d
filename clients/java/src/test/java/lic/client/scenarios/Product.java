package lic.client.scenarios;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import lic.client.LicenseException;
import lic.client.Seat;
import lic.client.internal.borrow.BorrowedSeat;
import lic.client.internal.json.JsonObject;
import lic.client.internal.license.Claim;
import lic.client.internal.license.Encodings;
import lic.client.internal.license.Trust;
import lic.client.internal.license.Vendor;
import lic.client.internal.license.VerifyingKey;
import lic.client.internal.runtime.Engine;
import lic.client.internal.runtime.Threads;
import lic.client.internal.servers.Address;
import lic.client.internal.servers.Connection;
import lic.client.internal.servers.Dialer;
import lic.client.internal.session.Call;
import lic.client.internal.session.ClientLogic;
import lic.client.internal.session.Holding;
import lic.client.internal.session.Identity;
import lic.client.internal.time.Clocks;

/** Makes the calls of a scenario, and observes their results and events. */
final class Product implements AutoCloseable {
  /** The welcomes of the scenarios are signed for a nonce of zeros. */
  private static final class Zeros extends Random {
    private static final long serialVersionUID = 1;

    @Override
    protected int next(int bits) {
      return 0;
    }
  }

  private final Random random = new Random(1);
  private final Threads threads = new Threads();
  private final Map<String, Call> calls = new LinkedHashMap<>();
  private final Map<String, Holding> grants = new HashMap<>();
  private final Map<String, Seat> borrows = new HashMap<>();
  private final String host;
  private final Vendor vendor;
  private final Clocks clocks;
  private final Observations seen;
  private final ClientLogic logic;
  private Call goodbye;

  Product(JsonObject setup, Connection.Network network, Clocks clocks, Observations seen) {
    this.clocks = clocks;
    this.seen = seen;
    host = setup.text("host");
    vendor = new Vendor(List.of(VerifyingKey.parse(setup.text("vendorKey"))), Set.of(), Set.of());
    JsonObject opening = JsonObject.EMPTY.with("user", setup.text("user")).with("host", host);
    logic =
        new ClientLogic(
            Address.parseList(String.join(",", setup.textsIfAny("servers")), "the scenario"),
            new Identity(opening, setup.text("booking")),
            new Dialer(network, new Trust(vendor), clocks, new Zeros()),
            clocks,
            random);
  }

  void call(JsonObject step, Path borrowFile) {
    switch (step.text("call")) {
      case "checkout" ->
          begin(
              step,
              Call.checkout(
                  List.of(wanted(step)), Call.TIMEOUT_MS_DEFAULT, step.number("waitMs", 0)));
      case "consume" ->
          begin(
              step,
              Call.consume(Encodings.randomId(random, 16), wanted(step), Call.TIMEOUT_MS_DEFAULT));
      case "checkin" -> checkin(step.text("seat"));
      case "openBorrow" -> openBorrow(step, borrowFile);
      case "close" -> {
        goodbye = Call.goodbye(Engine.RELEASE_WAIT_MS);
        logic.sayGoodbye(goodbye, Engine::closed);
      }
      default -> throw new AssertionError("unknown call");
    }
  }

  boolean holds(String seat) {
    return borrows.containsKey(seat)
        ? borrows.get(seat).holds()
        : grants.get(seat).state(clocks.now()) == Seat.State.HOLDING;
  }

  /** Runs the client. Returns when it is due again. */
  double advance() {
    double dueMs = isClosed() ? Double.POSITIVE_INFINITY : logic.advance();
    calls.forEach(this::collect);
    if (isClosed()) {
      logic.stop();
    }
    return dueMs;
  }

  @Override
  public void close() {
    borrows.values().forEach(Seat::close);
    threads.join(Duration.ofMinutes(1));
  }

  private boolean isClosed() {
    return goodbye != null && !goodbye.updates().isEmpty();
  }

  private void begin(JsonObject step, Call call) {
    calls.put(step.text("as"), call);
    logic.begin(call);
  }

  private void checkin(String seat) {
    if (borrows.containsKey(seat)) {
      borrows.get(seat).close();
    } else {
      Holding holding = grants.get(seat);
      logic.checkin(holding, Call.checkin(holding.grant().id(), Engine.RELEASE_WAIT_MS));
    }
  }

  private void openBorrow(JsonObject step, Path file) {
    String name = step.text("as");
    try {
      borrows.put(name, BorrowedSeat.open(file, wanted(step), vendor, host, clocks, threads));
      result(name, "OK");
    } catch (LicenseException error) {
      result(name, error.code());
    }
  }

  private void collect(String name, Call call) {
    while (!call.updates().isEmpty()) {
      Call.Update update = call.updates().remove();
      if (update instanceof Call.Failed failed) {
        result(name, failed.error().code());
      } else if (update instanceof Call.Done done) {
        result(name, "OK");
        for (Holding holding : done.holdings()) {
          grants.put(name, holding);
          holding.watch(state -> changed(name, state, holding.end()));
        }
      }
    }
  }

  private void changed(String seat, Seat.State state, Seat.End end) {
    JsonObject event = Observations.of("event").with("seat", seat);
    if (state != Seat.State.ENDED) {
      seen.list.add(event.with("event", state == Seat.State.LOST ? "lost" : "resumed"));
    } else if (!end.equals(Seat.End.CHECKED_IN)) {
      seen.list.add(event.with("event", "ended").with("reason", end.code()));
    }
  }

  private void result(String call, String code) {
    seen.list.add(Observations.of("result").with("call", call).with("code", code));
  }

  private static Claim.Wanted wanted(JsonObject step) {
    int count = (int) step.number("count", 1);
    return new Claim.Wanted(
        step.text("feature"),
        step.text("version", null),
        step.text("releasedAt", null),
        null,
        null,
        count,
        count);
  }
}
