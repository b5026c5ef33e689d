package lic.client.internal.servers;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Random;
import lic.client.LicenseException;
import lic.client.internal.time.Step;
import lic.client.internal.wire.Body;

/** Dials the servers, and chooses among them (guarantee F4 Finding control). */
public final class Servers {
  /** Servers name further addresses. A triad has at most nine servers. */
  private static final int LEARNED_MAX = 64;

  /**
   * How a search is paced.
   *
   * @param staggerMs how long a dial that is not accepted yet delays the next
   * @param handshakeWaitMs how long an accepted dial delays the next
   * @param pauseMsMax the longest pause before an address is dialled again
   */
  public record SearchDelays(double staggerMs, double handshakeWaitMs, double pauseMsMax) {}

  private final Map<String, Server> servers = new LinkedHashMap<>();
  private final Dialer dialer;
  private final Random random;
  private final SecondDial second;
  private final ServerPicks picks = new ServerPicks();

  /** The addresses of the leader, by the newest word of a standby. */
  private List<Server> leader = List.of();

  /**
   * The session's link, if it was given up or its address is no longer listed. It serves until
   * another link is usable.
   */
  private Link detached;

  private int addressesMax;
  private double leaderSinceMs;
  private double resolvedMs = Double.NEGATIVE_INFINITY;

  /** The preferred address comes first. */
  public Servers(List<Address> addresses, Dialer dialer, Random random) {
    this.dialer = dialer;
    this.random = random;
    second = new SecondDial(dialer, random);
    moveTo(addresses, null);
  }

  /** Replaces all addresses, and ends all links but {@code current}, which may be null. */
  public void moveTo(List<Address> addresses, Link current) {
    keepOnly(current);
    detached = current;
    leader = List.of();
    picks.clear();
    servers.clear();
    addresses.forEach(address -> servers.put(address.toString(), new Server(address)));
    addressesMax = addresses.size() + LEARNED_MAX;
  }

  /** Lets the search dial the address of the session's silent link again, beside that link. */
  public void giveUp(Link current, double nowMs) {
    pollDetached(current);
    current.giveUp();
    detached = current;
    for (Server server : servers.values()) {
      if (server.link == current) {
        server.link = null;
        server.beforeSilence = current.control();
        server.pauseMs = 0;
        server.ledAtMs = nowMs;
      }
    }
  }

  /** Ends all pauses, and replaces the dials that began by this time and are still pending. */
  public void hurry(double dialledByMs) {
    for (Server server : servers.values()) {
      server.pauseMs = 0;
      if (server.link != null && !server.isReady() && server.dialledMs <= dialledByMs) {
        server.setDialAside();
      }
    }
  }

  /** Lets the search repeat the dials that a dead network or a silent gateway has swallowed. */
  public void cancelSwallowedDials(double nowMs) {
    second.hurry();
    for (Server server : servers.values()) {
      if (server.link != null && server.link.isSwallowed(nowMs)) {
        server.drop();
      }
    }
  }

  /** Takes note of what has happened on the links. Only {@code current} keeps its messages. */
  public void poll(Step step, Link current) {
    pollDetached(current);
    for (Server server : List.copyOf(servers.values())) {
      server.pollEarlier(step);
      if (server.link == null) {
        continue;
      }
      Link link = second.replace(server.link);
      server.link = link;
      second.failedBeside(link).ifPresent(server::secondFailed);
      resolvedMs = Math.max(resolvedMs, link.resolvedMs());
      link.poll(step);
      if (link.failure() != null) {
        server.failed(step.nowMs(), random);
      } else if (link.isReady() && server.seen != link.control()) {
        heard(server, step.nowMs());
      }
      if (link != current) {
        link.inbox().clear();
      }
    }
    second.review(silent());
  }

  /**
   * The leader with the highest term, else a standby that relays to it, else null.
   *
   * @param relay the standby that is in use, or null
   * @param searchFromMs the leader gets some time from then on, before a relay is used
   */
  public Link best(Step step, Link relay, double searchFromMs) {
    Link best = null;
    for (Link link : ready()) {
      double waitMs = Math.max(link.welcome().repeatAfterMs(), link.handshakeMs());
      boolean isUsable =
          link.control().isLeader()
              || link.control().relays()
                  && (link == relay
                      || step.reached(Math.max(searchFromMs, link.controlSinceMs()) + waitMs));
      if (isUsable && (best == null || link.rank(relay) > best.rank(relay))) {
        best = link;
      }
    }
    boolean canDetachedServe =
        detached != null
            && detached.isReady()
            && (detached.control().isLeader() || detached.control().relays());
    return best == null && canDetachedServe ? detached : best;
  }

  /** Whether another server agrees that this one is the leader. It will say so if that changes. */
  public boolean isConfirmed(Link leaderLink) {
    for (Link link : ready()) {
      Body.Control control = link.control();
      if (link != leaderLink
          && control.term() == leaderLink.control().term()
          && !control.leader().isEmpty()) {
        return true;
      }
    }
    return false;
  }

  /**
   * When a connected leader has last sent its welcome, monotonic. Infinite while a server has
   * accepted a connection and owes the welcome, which is a sign of load.
   */
  public double welcomedMs() {
    double latestMs = Double.NEGATIVE_INFINITY;
    for (Server server : servers.values()) {
      Link link = server.link;
      if (link != null && link.isAccepted() && !link.isReady()) {
        return Double.POSITIVE_INFINITY;
      } else if (server.isReady() && link.control().isLeader()) {
        latestMs = Math.max(latestMs, link.dialled().monotonicMs() + link.handshakeMs());
      }
    }
    return latestMs;
  }

  /** When the last slow lookup has ended, monotonic. Infinite while one is awaited. */
  public double resolvedMs() {
    for (Server server : servers.values()) {
      if (server.awaitsResolver()) {
        return Double.POSITIVE_INFINITY;
      }
    }
    return resolvedMs;
  }

  /** Dials the next address, if that is due. */
  public void search(Step step, SearchDelays delays) {
    Server next = null;
    for (Server server : servers.values()) {
      if (server.isDue(step, delays.pauseMsMax) && (next == null || turn(server) < turn(next))) {
        next = server;
      }
    }
    if (next != null && !isDelayed(next, step, delays)) {
      dial(next, step);
    }
    second.dialIfDue(silent(), delays.handshakeWaitMs, step);
  }

  /** Dials one address of each server without waiting for other dials, except in a first search. */
  public void dialInParallel(Step step, SearchDelays delays) {
    for (Server server : picks.parallel()) {
      if (server.isDue(step, delays.pauseMsMax)) {
        dial(server, step);
      }
    }
  }

  /** Dials each address but that of {@code current} at this interval, whatever its dials did. */
  public void redial(Step step, double intervalMs, Link current) {
    for (Server server : servers.values()) {
      if (server.link != current) {
        server.dropIfQuiet(step, intervalMs);
      }
      if (!server.isReady() && step.reached(server.dialledMs + intervalMs)) {
        if (server.link != null) {
          server.setDialAside();
        }
        dial(server, step);
      }
    }
  }

  /** Probes the links beside {@code current}, and ends the silent ones. */
  public void probeOthers(Step step, Link current) {
    for (Link link : ready()) {
      if (link != current && link.probe(step)) {
        link.failed("no answer");
        step.again();
      }
    }
  }

  /** Ends all links and dials but one, which may be null. */
  public void keepOnly(Link kept) {
    pollDetached(kept);
    picks.searchEnded(kept);
    for (Server server : servers.values()) {
      server.dropEarlier();
      if (server.link != kept) {
        server.drop();
      }
    }
    second.review(silent());
  }

  /** Whether every address has failed since that time, in a way that waiting does not change. */
  public boolean haveFailedPermanently(double sinceMs) {
    for (Server server : servers.values()) {
      if (server.failedAtMs < sinceMs || !server.hasFailedPermanently()) {
        return false;
      }
    }
    return true;
  }

  /**
   * The time since which every address has failed, monotonic. Infinitely long ago if one has not.
   */
  public double allFailedSinceMs() {
    double sinceMs = Double.POSITIVE_INFINITY;
    for (Server server : servers.values()) {
      sinceMs =
          Math.min(sinceMs, server.failure == null ? Double.NEGATIVE_INFINITY : server.failedAtMs);
    }
    return sinceMs;
  }

  /** Why a call has no answer, with the state of each address. */
  public LicenseException failure() {
    return Unavailable.of(servers.values(), dialer.isHosted(), OptionalDouble.empty());
  }

  /** The same for a call whose time is over, which also blames the handshakes that are pending. */
  public LicenseException failureAfter(double waitedMs) {
    return Unavailable.of(servers.values(), dialer.isHosted(), OptionalDouble.of(waitedMs));
  }

  private void dial(Server server, Step step) {
    server.link = dialer.dial(server.address);
    server.dialledMs = step.nowMs();
    step.again();
  }

  /** Ends the detached link once the session has left it, and lists it again if it has answered. */
  private void pollDetached(Link current) {
    if (detached == null) {
      return;
    }
    Server server = servers.get(detached.address().toString());
    if (detached != current) {
      detached.drop();
      detached = null;
    } else if (server != null && !detached.isGivenUp()) {
      server.drop();
      server.link = detached;
      detached = null;
    }
  }

  private void heard(Server server, double nowMs) {
    server.seen = server.link.control();
    server.failure = null;
    server.beforeSilence = null;
    learnServers(server, server.link.welcome());
    dialer.prefetch(servers.values().stream().map(one -> one.address).toList());
    List<Server> named = learn(server.seen.leader());
    leader = server.seen.isLeader() ? List.of() : named;
    leaderSinceMs = nowMs;
    // If this leader falls silent, its other addresses are the least promising.
    for (Server alias : server.seen.isLeader() ? named : List.<Server>of()) {
      alias.ledAtMs = nowMs;
    }
  }

  private List<Link> ready() {
    var links = new ArrayList<Link>();
    for (Server server : servers.values()) {
      if (server.isReady()) {
        links.add(server.link);
      }
    }
    return links;
  }

  /**
   * The links that owe a welcome. None counts while a server is connected, because that server will
   * name the leader or relay to it.
   */
  private List<Link> silent() {
    var links = new ArrayList<Link>();
    for (Server server : servers.values()) {
      if (server.isReady()) {
        return List.of();
      } else if (server.link != null && server.link.isAccepted()) {
        links.add(server.link);
      }
    }
    return links;
  }

  /**
   * The leader comes first, then addresses that have never failed, then the one that failed longest
   * ago.
   */
  private double turn(Server server) {
    return isUntriedLeader(server)
        ? Double.NEGATIVE_INFINITY
        : Math.max(server.failedAtMs, server.ledAtMs);
  }

  private boolean isUntriedLeader(Server server) {
    return leader.contains(server) && server.failedAtMs < leaderSinceMs;
  }

  /**
   * A pending dial delays the next, but a dial of another server does not delay that of the leader.
   */
  private boolean isDelayed(Server next, Step step, SearchDelays delays) {
    for (Server other : isUntriedLeader(next) ? leader : servers.values()) {
      Link link = other.link;
      if (link != null
          && !link.isReady()
          && !step.reached(
              link.dialled().monotonicMs()
                  + (link.isAccepted() ? delays.handshakeWaitMs : delays.staggerMs))) {
        return true;
      }
    }
    return false;
  }

  private void learnServers(Server own, Body.Welcome welcome) {
    var listed = new LinkedHashMap<String, List<Server>>();
    welcome.addressesByKey().forEach((key, addresses) -> listed.put(key, learn(addresses)));
    picks.pick(servers.values(), listed, own, welcome.serverKey());
  }

  private List<Server> learn(List<String> addresses) {
    var learned = new ArrayList<Server>();
    for (String text : addresses) {
      Address address = Address.parse(text).orElse(null);
      if (address != null
          && address.isTls()
          && !dialer.isHosted()
          && (servers.size() < addressesMax || servers.containsKey(address.toString()))) {
        servers.putIfAbsent(address.toString(), new Server(address));
        learned.add(servers.get(address.toString()));
      }
    }
    return learned;
  }
}
