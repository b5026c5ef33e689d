package lic.client.internal.servers;

import java.util.Random;
import java.util.Set;
import lic.client.LicenseException;
import lic.client.internal.time.Step;
import lic.client.internal.wire.Body;

/** What is known of one address. Times are monotonic. */
final class Server {
  private static final double PAUSE_MS_MIN = 100;
  private static final double PAUSE_MS_MAX = 15_000;

  final Address address;

  /** Null while the address is not dialled. */
  Link link;

  /** When the address was last dialled. */
  double dialledMs = Double.NEGATIVE_INFINITY;

  /** The word of this server on its state that the search has seen last. */
  Body.Control seen;

  /** Why the last link has ended, unless a later one was verified. */
  LicenseException failure;

  double failedAtMs = Double.NEGATIVE_INFINITY;

  /** Whether the {@link #failure} was an answer in another protocol. */
  boolean isForeign;

  /** Whether the {@link #failure} was the timeout of an accepted connection's handshake. */
  private boolean hasStalled;

  /** When this was last known as an address of a connected leader. */
  double ledAtMs = -Double.MAX_VALUE;

  /** Its last word on its state, if it has gone silent and has not answered since. Else null. */
  Body.Control beforeSilence;

  /** The pause before the address is dialled again. */
  double pauseMs;

  /** An accepted dial that a newer one has replaced. It keeps its place at a busy server. */
  private Link earlier;

  /** The silent dial beside which a second one was last answered in another protocol, or null. */
  private Link outdated;

  Server(Address address) {
    this.address = address;
  }

  boolean isReady() {
    return link != null && link.isReady();
  }

  /** Whether the address has no link, and its pause is over. */
  boolean isDue(Step step, double pauseMsMax) {
    return link == null && step.reached(failedAtMs + Math.min(pauseMs, pauseMsMax));
  }

  /** Whether this connected server is a standby of the other, which has gone silent. */
  boolean followsSilent(Server other) {
    Body.Control leader = other.beforeSilence;
    return leader != null
        && leader.isLeader()
        && link.control().term() == leader.term()
        && link.control().state().equals("standby");
  }

  /** Whether an address that has not failed waits for the resolver. */
  boolean awaitsResolver() {
    return link != null && link.isLookingUp() && failure == null;
  }

  /** Whether the address has accepted a connection, whose handshake is pending or has timed out. */
  boolean isStalled() {
    if (isReady() || hasFailedPermanently()) {
      return false;
    }
    boolean isPending = link != null && link.isAccepted();
    return failure == null ? isPending : hasStalled || isPending && !isForeign;
  }

  /** Whether the last link has failed in a way that waiting does not change. */
  boolean hasFailedPermanently() {
    return failure != null
        && Set.of("SERVER_NOT_TRUSTED", "PROTOCOL_UNSUPPORTED", "CRYPTO_UNSUPPORTED")
            .contains(failure.code());
  }

  /** Forgets the failed link. The pause doubles, unless the link has worked for a long time. */
  void failed(double nowMs, Random random) {
    boolean hasWorked = seen != null && nowMs - link.dialled().monotonicMs() > PAUSE_MS_MAX;
    double doubledMs =
        hasWorked ? PAUSE_MS_MIN : Math.min(Math.max(2 * pauseMs, PAUSE_MS_MIN), PAUSE_MS_MAX);
    pauseMs = doubledMs * (1 - random.nextDouble() / 4);
    if (link != outdated || !link.hasStalled()) {
      noteFailureOf(link);
    }
    failedAtMs = nowMs;
    link = null;
    seen = null;
  }

  /** The first dial may be from an earlier network, so its silence says less than a login page. */
  void secondFailed(Link second) {
    isForeign = second.isForeign();
    outdated = isForeign ? link : null;
    if (isForeign) {
      noteFailureOf(second);
    }
  }

  private void noteFailureOf(Link failed) {
    failure = failed.failure();
    isForeign = failed.isForeign();
    hasStalled = failed.hasStalled();
  }

  /** Makes room for a new dial in place of one that has brought no welcome. */
  void setDialAside() {
    if (link.isAccepted() && earlier == null) {
      earlier = link;
      link = null;
    } else {
      drop();
    }
  }

  /** Uses the earlier dial if it is welcomed first, and ends it if the newer one is. */
  void pollEarlier(Step step) {
    if (earlier == null) {
      return;
    }
    earlier.poll(step);
    if (isReady() || earlier.failure() != null) {
      dropEarlier();
    } else if (earlier.isReady()) {
      drop();
      link = earlier;
      earlier = null;
    }
  }

  /**
   * A server without control owes no answer, so nothing else would show that its connection has
   * died. A slow server keeps it for long enough to become the session's relay.
   */
  void dropIfQuiet(Step step, double quietMs) {
    if (isReady() && step.reached(link.heardMs() + Math.max(quietMs, 2 * link.handshakeMs()))) {
      drop();
    }
  }

  void dropEarlier() {
    if (earlier != null) {
      earlier.drop();
    }
    earlier = null;
  }

  void drop() {
    if (link != null) {
      link.drop();
    }
    link = null;
    seen = null;
  }
}
