package lic.client.internal.runtime;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import lic.client.LicenseException;
import lic.client.Source;
import lic.client.internal.license.Claim;
import lic.client.internal.license.Verdict;
import lic.client.internal.session.Holding;
import lic.client.internal.session.Watchers;

/** A seat with the option {@code retake}. It stands for a series of seats. */
public final class RetakenSeat extends LicensedSeat {
  /** Repeats the seat's checkout. */
  public interface Attempts {
    /**
     * Begins a checkout after a pause, without blocking. Returns how to cancel it. Throws {@code
     * SYSTEM}.
     */
    Runnable begin(long afterMs, Consumer<LicensedSeat> granted, Consumer<LicenseException> failed);
  }

  /** The pause after a checkout that has failed. */
  public static final long RETRY_MS = 10_000;

  private static final Set<String> FINAL_DENIALS =
      Set.of("EXPIRED", "UNKNOWN_FEATURE", "VERSION_NOT_LICENSED", "EXCLUDED", "NOT_INCLUDED");

  private static final Set<String> UNDECIDED = Set.of("NO_SERVER", "NO_QUORUM", "TIMEOUT", "BUSY");

  private final Attempts attempts;
  private final Predicate<Source> isActivated;
  private final Watchers watchers = new Watchers();
  private volatile LicensedSeat current;
  private volatile End end;
  private volatile boolean wasActive;
  private Runnable cancel = () -> {};

  /** Continues {@code first}, also after the expiry of a source that {@code isActivated}. */
  public RetakenSeat(
      LicensedSeat first, Attempts attempts, Predicate<Source> isActivated, Threads threads) {
    super(threads);
    this.attempts = attempts;
    this.isActivated = isActivated;
    current = first;
    setWaited(first.waited());
    first.watch(this::changed);
  }

  @Override
  protected Claim.Given seats() {
    return current.seats();
  }

  @Override
  protected Verdict.Covered terms() {
    return current.terms();
  }

  @Override
  public Source source() {
    return current.source();
  }

  @Override
  public State state() {
    boolean holds = current.holds();
    if (end().isPresent()) {
      return State.ENDED;
    }
    return holds ? State.HOLDING : State.LOST;
  }

  @Override
  public Optional<End> end() {
    LicensedSeat seat = current;
    return end != null ? Optional.of(end) : seat.end().filter(why -> !isAccident(seat, why));
  }

  @Override
  public boolean inGrace() {
    return current.inGrace();
  }

  @Override
  public boolean isOverdraft() {
    return current.isOverdraft();
  }

  @Override
  public Optional<Instant> borrowedUntil() {
    return current.borrowedUntil();
  }

  @Override
  public void watch(Consumer<State> watcher) {
    watchers.add(watcher);
  }

  @Override
  public void active() {
    wasActive = true;
    current.active();
  }

  @Override
  public void close() {
    stop();
    current.close();
  }

  /** Ends the series, and leaves the checkin to the client that is closing. */
  public void stop() {
    if (current instanceof GrantedSeat granted && granted.hasOutlivedLease()) {
      watchers.tell(State.LOST);
    }
    finish(end().orElse(End.CHECKED_IN));
  }

  private void changed(State state) {
    if (state != State.ENDED) {
      watchers.tell(state);
      return;
    }
    End why = current.end().orElseThrow();
    if (isAccident(current, why)) {
      watchers.tell(State.LOST);
      attempt(0, why);
    } else {
      finish(why);
    }
  }

  private boolean isAccident(LicensedSeat seat, End why) {
    return Holding.isAccident(why)
        || why.code().equals("expired") && isActivated.test(seat.source());
  }

  private synchronized void attempt(long afterMs, End why) {
    try {
      if (end == null) {
        cancel = attempts.begin(afterMs, this::granted, error -> failed(error, why));
      }
    } catch (LicenseException noThread) {
      finish(new End(why.code(), noThread.getMessage()));
    }
  }

  private void granted(LicensedSeat next) {
    if (!adopt(next)) {
      next.close();
      return;
    }
    // A product that has reported activity stays subject to the idle rule.
    if (wasActive) {
      next.active();
    }
    watchers.tell(State.HOLDING);
    next.watch(this::changed);
  }

  private synchronized boolean adopt(LicensedSeat next) {
    if (end == null) {
      current = next;
      cancel = () -> {};
    }
    return end == null;
  }

  private void failed(LicenseException error, End why) {
    if (FINAL_DENIALS.contains(error.code()) && !hasUndecidedSource(error)) {
      finish(new End(why.code(), error.getMessage()));
    } else if (error.code().equals("CLOSED")) {
      finish(End.CHECKED_IN);
    } else {
      attempt(RETRY_MS, why);
    }
  }

  /** The denial of one source, such as an ended trial, is not final while servers may come back. */
  private static boolean hasUndecidedSource(LicenseException error) {
    return error.details().get("sources") instanceof List<?> sources
        && sources.stream()
            .anyMatch(
                one ->
                    one instanceof Map<?, ?> source
                        && UNDECIDED.contains(String.valueOf(source.get("code"))));
  }

  private synchronized void finish(End why) {
    if (end == null) {
      end = why;
      cancel.run();
    }
    watchers.tell(State.ENDED);
  }
}
