package lic.client.internal.session;

import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import lic.client.Seat;
import lic.client.internal.license.Claim;
import lic.client.internal.license.License;
import lic.client.internal.license.Use;
import lic.client.internal.license.Verdict;
import lic.client.internal.time.Moment;
import lic.client.internal.time.Step;
import lic.client.internal.wire.Grant;

/** A session's state for one grant. The product's threads may call its public methods. */
public final class Holding {
  private static final Set<String> ACCIDENTS =
      Set.of("reclaimed", "disconnected", "sessionEnded", "recovered");

  private final Grant grant;
  private final Claim claim;
  private final Holdings owner;
  private final Lease lease;
  private final long waitedMs;
  private final AtomicReference<Seat.End> end = new AtomicReference<>();
  private volatile Cover cover;
  private volatile Use use;
  private volatile double leaseMs;
  private volatile double activeMs = Double.NaN;
  private volatile double seenLostMs = Double.POSITIVE_INFINITY;
  private final Watchers watchers = new Watchers();

  Holding(Grant grant, Claim claim, Cover cover, Holdings owner, long waitedMs) {
    this.grant = grant;
    this.claim = claim;
    this.cover = cover;
    this.owner = owner;
    this.waitedMs = waitedMs;
    lease = owner.lease;
    use = cover.terms().use();
    leaseMs = grant.leaseMs();
  }

  /** Whether nobody has decided on this end. */
  public static boolean isAccident(Seat.End why) {
    return ACCIDENTS.contains(why.code());
  }

  /** As the server has stated it at the checkout. */
  public Grant grant() {
    return grant;
  }

  /** How long its checkout waited in the queue. */
  public long waitedMs() {
    return waitedMs;
  }

  /** What the newest license that covers the grant says of it. */
  public Verdict.Covered terms() {
    return cover.terms();
  }

  /** The state by the clocks, which needs no pass of the logic. */
  public Seat.State state(Moment now) {
    // An answer ends grants before it extends the lease, so the lease is read first.
    boolean isHeld =
        now.monotonicMs() < lease.startMs(now) + leaseMs && now.wallMs() < terms().validUntilMs();
    if (end.get() != null) {
      return Seat.State.ENDED;
    }
    return isHeld ? Seat.State.HOLDING : Seat.State.LOST;
  }

  /** Whether the lease has run out. Skewed clocks alone don't show that. */
  public boolean hasOutlivedLease(Moment now) {
    double startMs = lease.startMs(now);
    return Double.isFinite(startMs) && now.monotonicMs() >= startMs + leaseMs;
  }

  /** Whether an operation may begin on the grant: half of its lease is left. */
  boolean isFresh(Moment now) {
    return state(now) == Seat.State.HOLDING
        && now.monotonicMs() <= lease.startMs(now) + leaseMs / 2;
  }

  /** The state that the logic has reported last. */
  public Seat.State reported() {
    return watchers.reported();
  }

  /** The product has seen a loss that is not reported, so it may wait to hear of its end. */
  public void seenLost(Moment now) {
    seenLostMs = now.monotonicMs();
    owner.reports.lossSeen();
  }

  /** Whether the product has seen a loss, and has been told nothing since. */
  boolean isSeenLost() {
    return seenLostMs != Double.POSITIVE_INFINITY;
  }

  /** Why the grant has ended, or null. */
  public Seat.End end() {
    return end.get();
  }

  /** Ends the grant, unless it has ended. */
  public void end(Seat.End why) {
    end.compareAndSet(null, why);
  }

  /** Records activity of the user. */
  public void active(Moment now) {
    boolean isFirst = Double.isNaN(activeMs);
    activeMs = now.monotonicMs();
    if (isFirst) {
      owner.activity.add(this);
    }
  }

  /** The listener must not block. A change that it has missed is reported immediately. */
  public void watch(Consumer<Seat.State> listener) {
    watchers.add(listener);
  }

  /** Tells the listeners of a new state. */
  void report(Step step) {
    Seat.State state = state(step.now());
    if (state == Seat.State.HOLDING) {
      step.reached(lease.startMs(step.now()) + leaseMs);
      step.reachedWall(terms().validUntilMs());
    }
    if (state == Seat.State.ENDED && hasOutlivedLease(step.now())) {
      // After a block, the end may come before any pass has seen the loss (guarantee L4 Lost).
      watchers.tell(Seat.State.LOST);
    }
    boolean isDeferred = lease.defersLoss(step, leaseMs) && state == Seat.State.LOST;
    boolean isHeldAgain = state == Seat.State.HOLDING && step.nowMs() >= seenLostMs;
    if (state != reported() && !isDeferred || isHeldAgain) {
      seenLostMs = Double.POSITIVE_INFINITY;
      watchers.tell(state);
    }
  }

  Claim claim() {
    return claim;
  }

  License license() {
    return cover.license();
  }

  /** What the grant takes of its license. A renewal does not change it. */
  Use use() {
    return use;
  }

  void cover(Cover next, boolean isRenewal) {
    cover = next;
    use = isRenewal ? use : next.terms().use();
  }

  double leaseMs() {
    return leaseMs;
  }

  /** Another server may shorten the lease, but not lengthen it. */
  void limitLease(double limitMs) {
    leaseMs = Math.min(leaseMs, limitMs);
  }

  /** NaN if the product has reported no activity. */
  double activeMs() {
    return activeMs;
  }
}
