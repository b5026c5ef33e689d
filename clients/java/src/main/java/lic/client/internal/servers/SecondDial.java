package lic.client.internal.servers;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import lic.client.internal.time.Step;

/**
 * Dials an address again that has accepted a connection and sends no welcome (guarantee F4 Finding
 * control). The address may be a proxy that has passed the connection to a frozen server. It may
 * also be a busy server, so the first connection keeps its place in that server's queue, a client
 * has only one second dial at a time, and the pauses double (guarantee B4 Gradual reconnects).
 */
final class SecondDial {
  /** The jitter makes a pause longer by up to this fraction. */
  private static final double JITTER = 0.25;

  private final Dialer dialer;
  private final Random random;

  /** The second dial, and the silent link to the same address. Null while there is none. */
  private Link link;

  private Link first;
  private int count;
  private double dialledMs = Double.NEGATIVE_INFINITY;
  private double jitter;

  /** Whether the next pause is the shortest, however many addresses are silent. */
  private boolean isHurried;

  SecondDial(Dialer dialer, Random random) {
    this.dialer = dialer;
    this.random = random;
    jitter = JITTER * random.nextDouble();
  }

  /** {@code silent} are the links that owe a welcome. Their addresses take turns. */
  void dialIfDue(List<Link> silent, double handshakeWaitMs, Step step) {
    double sinceMs = dialledMs;
    for (Link one : silent) {
      sinceMs = Math.max(sinceMs, one.dialled().monotonicMs());
    }
    int doublings = isHurried ? 0 : silent.size() - 1 + count;
    double pauseMs = Math.scalb(handshakeWaitMs, doublings) * (1 + jitter);
    if (silent.isEmpty() || !step.reached(sinceMs + pauseMs)) {
      return;
    }
    drop();
    first = silent.get(count++ % silent.size());
    isHurried = false;
    dialledMs = step.nowMs();
    jitter = JITTER * random.nextDouble();
    link = dialer.dial(first.address());
    step.again();
  }

  /** The link to use for an address: the second dial if only that is ready, else the given one. */
  Link replace(Link given) {
    if (given != first || given.isReady() || !link.isReady()) {
      return given;
    }
    Link ready = link;
    link = given;
    drop();
    return ready;
  }

  /** The second dial beside the given link, if there is one and it has failed. */
  Optional<Link> failedBeside(Link given) {
    return given == first && link.failure() != null ? Optional.of(link) : Optional.empty();
  }

  /** Ends the second dial unless the first one is still silent. */
  void review(List<Link> silent) {
    if (first != null && !silent.contains(first)) {
      drop();
    }
    if (silent.isEmpty()) {
      count = 0;
      isHurried = false;
    }
  }

  /** Makes the next pause the shortest, since a new call may be on another network. */
  void hurry() {
    count = 0;
    isHurried = true;
  }

  private void drop() {
    if (link != null) {
      link.drop();
    }
    link = null;
    first = null;
  }
}
