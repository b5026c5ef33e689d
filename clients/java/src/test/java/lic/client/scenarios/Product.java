package lic.client.scenarios;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import lic.client.Health;
import lic.client.LicenseException;
import lic.client.Seat;
import lic.client.Source;
import lic.client.internal.Log;
import lic.client.internal.borrow.BorrowedSeat;
import lic.client.internal.json.JsonObject;
import lic.client.internal.license.Claim;
import lic.client.internal.license.Encodings;
import lic.client.internal.license.Holder;
import lic.client.internal.license.Trust;
import lic.client.internal.license.Vendor;
import lic.client.internal.license.VerifyingKey;
import lic.client.internal.runtime.Engine;
import lic.client.internal.runtime.GrantedSeat;
import lic.client.internal.runtime.LicensedSeat;
import lic.client.internal.runtime.RetakenSeat;
import lic.client.internal.runtime.Threads;
import lic.client.internal.servers.Address;
import lic.client.internal.servers.Connection;
import lic.client.internal.servers.Dialer;
import lic.client.internal.servers.ProcessTable;
import lic.client.internal.session.Call;
import lic.client.internal.session.ClientLogic;
import lic.client.internal.session.Holding;
import lic.client.internal.session.Identity;
import lic.client.internal.time.Clocks;

/** Makes the calls of a scenario, and observes their results and events. */
final class Product implements AutoCloseable, GrantedSeat.Owner {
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
  private final Map<Call, Consumer<Call.Update>> calls = new LinkedHashMap<>();

  /** When each attempt to take a seat again begins. */
  private final Map<Call, Double> attemptsMs = new LinkedHashMap<>();

  private final Map<String, Seat> seats = new HashMap<>();
  private final Map<String, Holding> grants = new HashMap<>();
  private final boolean retakes;
  private final String host;
  private final Vendor vendor;
  private final Clocks clocks;
  private final Observations seen;
  private final ClientLogic logic;
  private Call goodbye;

  Product(JsonObject setup, Connection.Network network, Clocks clocks, Observations seen) {
    this.clocks = clocks;
    this.seen = seen;
    retakes = setup.flag("retake");
    host = setup.text("host");
    vendor = new Vendor(List.of(VerifyingKey.parse(setup.text("vendorKey"))), Set.of(), Set.of());
    JsonObject opening = JsonObject.EMPTY.with("user", setup.text("user")).with("host", host);
    logic =
        new ClientLogic(
            Address.parseList(String.join(",", setup.textsIfAny("servers")), "the scenario"),
            new Identity(opening, setup.text("booking")),
            Call.TIMEOUT_MS_DEFAULT,
            new Dialer(
                network, ProcessTable.UNKNOWN, new Trust(vendor), clocks, new Zeros(), Log.NONE),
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
      case "checkin" -> seats.get(step.text("seat")).close();
      case "features" -> begin(step, Call.status(Call.TIMEOUT_MS_DEFAULT));
      case "connect" -> begin(step, Call.connect(Call.TIMEOUT_MS_DEFAULT));
      case "openBorrow" -> openBorrow(step, borrowFile);
      case "close" -> {
        goodbye = Call.goodbye(Engine.RELEASE_WAIT_MS);
        logic.sayGoodbye(goodbye, Engine::closed);
      }
      default -> throw new AssertionError("unknown call");
    }
  }

  Health health() {
    logic.watch();
    return logic.health();
  }

  long waitedMs(String seat) {
    return seats.get(seat).waited().toMillis();
  }

  boolean holds(String seat) {
    // A product that has seen a loss is told of its end, but this look must have no effect.
    return grants.containsKey(seat) && !retakes
        ? grants.get(seat).state(clocks.now()) == Seat.State.HOLDING
        : seats.get(seat).holds();
  }

  /** Runs the client. Returns when it is due again. */
  double advance() {
    double dueMs = isClosed() ? Double.POSITIVE_INFINITY : logic.advance();
    for (Call call : List.copyOf(calls.keySet())) {
      while (!call.updates().isEmpty()) {
        calls.get(call).accept(call.updates().remove());
      }
    }
    for (Call call : attemptsMs.keySet()) {
      if (attemptsMs.get(call) <= clocks.now().monotonicMs()) {
        attemptsMs.remove(call);
        logic.begin(call);
        return advance();
      }
      dueMs = Math.min(dueMs, attemptsMs.get(call));
    }
    if (isClosed()) {
      logic.stop();
    }
    return dueMs;
  }

  @Override
  public void close() {
    seats.values().forEach(Seat::close);
    threads.join(Duration.ofMinutes(1));
  }

  private boolean isClosed() {
    return goodbye != null && !goodbye.updates().isEmpty();
  }

  @Override
  public void checkin(Holding holding) {
    logic.checkin(holding, Call.checkin(holding.grant().id(), Engine.RELEASE_WAIT_MS));
  }

  @Override
  public void wake() {
    // The runner advances the logic.
  }

  private void begin(JsonObject step, Call call) {
    calls.put(call, update -> updated(step, call, update));
    logic.begin(call);
  }

  private RetakenSeat.Attempts attempts(Claim.Wanted wanted) {
    return (afterMs, granted, failed) -> {
      Call call = Call.checkout(List.of(wanted), Call.TIMEOUT_MS_DEFAULT, 0);
      attemptsMs.put(call, clocks.now().monotonicMs() + afterMs);
      calls.put(
          call,
          update -> {
            if (update instanceof Call.Done done) {
              granted.accept(seatOf(done));
            } else {
              failed.accept(((Call.Failed) update).error());
            }
          });
      return () -> {
        attemptsMs.remove(call);
        logic.abandon(call);
      };
    };
  }

  private LicensedSeat seatOf(Call.Done done) {
    return new GrantedSeat(done.holdings().get(0), this, clocks, threads);
  }

  private void openBorrow(JsonObject step, Path file) {
    String name = step.text("as");
    try {
      seats.put(name, BorrowedSeat.open(file, wanted(step), vendor, host, clocks, threads));
      succeeded(name);
    } catch (LicenseException error) {
      failed(name, error);
    }
  }

  private void updated(JsonObject step, Call call, Call.Update update) {
    String name = step.text("as");
    if (update instanceof Call.Failed failed) {
      failed(name, failed.error());
    } else if (step.has("call", "features")) {
      List<String> features =
          call.license().entitlements().features(new Source(Source.Kind.SERVER)).stream()
              .map(one -> one.feature() + " " + one.version())
              .toList();
      seen.list.add(
          Observations.of("result")
              .with("call", name)
              .with("code", "OK")
              .with("features", features));
    } else if (update instanceof Call.Done done) {
      succeeded(name);
      if (!done.holdings().isEmpty()) {
        LicensedSeat seat =
            retakes
                ? new RetakenSeat(seatOf(done), attempts(wanted(step)), source -> false, threads)
                : seatOf(done);
        seats.put(name, seat);
        grants.put(name, done.holdings().get(0));
        seat.watch(state -> changed(name, state, seat.end().orElse(null)));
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

  private void succeeded(String call) {
    seen.list.add(Observations.of("result").with("call", call).with("code", "OK"));
  }

  private void failed(String call, LicenseException error) {
    JsonObject result = Observations.of("result").with("call", call);
    seen.list.add(result.with("code", error.code()).with("message", error.getMessage()));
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
        count,
        new Holder(step.text("user", null), step.text("project", null), step.text("label", null)));
  }
}
