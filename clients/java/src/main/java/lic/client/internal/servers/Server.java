package lic.client.internal.servers;

import java.util.Random;
import java.util.Set;
import lic.client.LicenseException;
import lic.client.internal.wire.Body;

/** What is known of one address. Times are monotonic. */
final class Server {
  private static final double PAUSE_MS_MIN = 100;
  private static final double PAUSE_MS_MAX = 15_000;

  final Address address;

  /** Null while the address is not dialled. */
  Link link;

  /** The word of this server on its state that the search has seen last. */
  Body.Control seen;

  /** Why the last link has ended, unless a later one was verified. */
  LicenseException failure;

  double failedAtMs = Double.NEGATIVE_INFINITY;

  /** When this was last known as an address of a connected leader. */
  double ledAtMs = -Double.MAX_VALUE;

  /** The pause before the address is dialled again. */
  double pauseMs;

  Server(Address address) {
    this.address = address;
  }

  boolean isReady() {
    return link != null && link.isReady();
  }

  /** Whether an address that has not failed waits for the resolver. */
  boolean awaitsResolver() {
    return link != null && link.isLookingUp() && failure == null;
  }

  /** Whether the last link has failed in a way that waiting does not change. */
  boolean hasFailedPermanently() {
    return failure != null
        && Set.of("SERVER_NOT_TRUSTED", "PROTOCOL_UNSUPPORTED").contains(failure.code());
  }

  /** Forgets the failed link. The pause doubles, unless the link has worked for a long time. */
  void failed(double nowMs, Random random) {
    boolean hasWorked = seen != null && nowMs - link.dialled().monotonicMs() > PAUSE_MS_MAX;
    double doubledMs =
        hasWorked ? PAUSE_MS_MIN : Math.min(Math.max(2 * pauseMs, PAUSE_MS_MIN), PAUSE_MS_MAX);
    pauseMs = doubledMs * (1 - random.nextDouble() / 4);
    failure = link.failure();
    failedAtMs = nowMs;
    link = null;
    seen = null;
  }

  void drop() {
    link.drop();
    link = null;
    seen = null;
  }

  String state() {
    if (isReady()) {
      return link.control().state();
    } else if (awaitsResolver()) {
      return "the DNS resolver has not answered; check this machine's name servers";
    }
    return failure == null ? "no answer" : failure.getMessage();
  }
}
