package lic.client.internal.session;

import lic.client.Seat;
import lic.client.internal.license.Issuer;
import lic.client.internal.license.Trust;
import lic.client.internal.servers.Dialer;
import lic.client.internal.servers.Link;
import lic.client.internal.time.Moment;
import lic.client.internal.time.Step;
import lic.client.internal.wire.ServerMessage;

/**
 * Passes a link's messages to the session, but none that grants under a license that the client has
 * not verified (guarantee C2 Verified licenses). A license is fetched through the welcome of a
 * second link. Meanwhile the messages wait.
 */
final class LicenseGate {
  /** The license is fetched this long before a grant expires, and again at that time. */
  private static final double RENEWAL_LEAD_MS = 60_000;

  private final Link link;
  private final Session session;
  private final Dialer dialer;
  private Issuer issuer;

  /** When the link that has shown the license was dialled. */
  private Moment fetched;

  private Link fetch;

  /** The message that the newest fetch was begun for. */
  private ServerMessage cause;

  LicenseGate(Link link, Session session, Dialer dialer) {
    this.link = link;
    this.session = session;
    this.dialer = dialer;
    issuer = link.issuer();
    fetched = link.dialled();
  }

  /** Whether a message waits for a license. Its server is not silent then. */
  boolean isWaiting() {
    return !link.inbox().isEmpty();
  }

  /** The next message that the session may handle, or null. */
  ServerMessage next(Step step) {
    if (fetch != null) {
      pollFetch(step);
    }
    ServerMessage message = link.inbox().peek();
    boolean isAdmitted =
        message != null && link.isReady() && (!message.isGranting() || admits(message, step));
    return isAdmitted ? link.inbox().remove() : null;
  }

  Issuer issuer() {
    return issuer;
  }

  /**
   * Looks for a renewal near the expiry of a grant's license, and ends the grant if there is none.
   */
  void watchExpiry(Step step) {
    double untilMs = session.calls.holdings.validUntilMs();
    if (fetch != null || !session.isBound()) {
      return;
    }
    // A reading from before the clock was set says nothing about the license.
    double fetchedMs =
        step.now().isSkewedFrom(fetched) ? Double.NEGATIVE_INFINITY : fetched.wallMs();
    if (fetchedMs >= untilMs) {
      endExpired(fetchedMs);
      step.again();
    } else if (step.reachedWall(
        fetchedMs < untilMs - RENEWAL_LEAD_MS ? untilMs - RENEWAL_LEAD_MS : untilMs)) {
      beginFetch(null, step);
    }
  }

  void close() {
    if (fetch != null) {
      fetch.drop();
    }
  }

  private boolean admits(ServerMessage message, Step step) {
    boolean isFetched = fetch == null && cause == message;
    Issuer named = dialer.trust().issuer(issuer.key(), message.licenseHash());
    if (named != null) {
      issuer = named;
      return true;
    } else if (isFetched) {
      // The next link learns more if there were two reloads, or if a relay has applied a reload
      // late.
      link.failed("it grants under a license that it did not send");
      step.again();
    } else if (fetch == null) {
      beginFetch(message, step);
    }
    return false;
  }

  private void beginFetch(ServerMessage message, Step step) {
    cause = message;
    fetch = dialer.dial(link.address());
    step.again();
  }

  private void pollFetch(Step step) {
    fetch.poll(step);
    // One name may lead to several servers of the triad.
    if (fetch.isReady() && !fetch.issuer().license().names(issuer.key())) {
      fetch.fail(Trust.distrust("its license does not list its identity key"));
    }
    if (fetch.isReady()) {
      issuer = dialer.trust().issuer(issuer.key(), fetch.issuer().license().hash());
      fetch.drop();
      if (session.isBound()) {
        session.calls.releases.recheck(issuer, step.now());
      }
    } else if (fetch.failure() == null) {
      return;
    } else if (cause != null) {
      link.fail(fetch.failure());
    }
    fetched = fetch.dialled();
    fetch = null;
    step.again();
  }

  private void endExpired(double fetchedMs) {
    for (Holding holding : session.calls.holdings.all()) {
      if (holding.terms().validUntilMs() <= fetchedMs) {
        holding.end(new Seat.End("expired", "By this machine's clock the license has expired."));
        session.calls.releases.giveBack(holding);
      }
    }
  }
}
