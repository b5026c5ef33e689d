package lic.client.internal.session;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import lic.client.Seat;
import lic.client.internal.json.JsonObject;
import lic.client.internal.license.Claim;
import lic.client.internal.license.Coverage;
import lic.client.internal.license.Issuer;
import lic.client.internal.license.License;
import lic.client.internal.license.Use;
import lic.client.internal.license.Verdict;
import lic.client.internal.time.Moment;
import lic.client.internal.time.Step;
import lic.client.internal.wire.Body;
import lic.client.internal.wire.Grant;

/**
 * A client's seats and units, and whether licenses still cover them (guarantee C1 Covered grants).
 */
final class Holdings {
  final Lease lease = new Lease();

  private final Map<String, Holding> byId = new LinkedHashMap<>();

  /** Grants that have ended since the last report. */
  private final List<Holding> removed = new ArrayList<>();

  /** The consumed units, by pool and period. */
  private final Map<String, Use> units = new HashMap<>();

  Holding get(String id) {
    return byId.get(id);
  }

  List<Holding> all() {
    return List.copyOf(byId.values());
  }

  boolean isEmpty() {
    return byId.isEmpty();
  }

  /** Whether the product has been told of a loss that still lasts. */
  boolean isAnyLost() {
    return byId.values().stream().anyMatch(holding -> holding.reported() == Seat.State.LOST);
  }

  /** Takes the grants of one checkout, all or none. Throws {@code NOT_COVERED}. */
  List<Holding> add(List<Claim.Wanted> wanted, List<Grant> grants, Issuer issuer, Moment now) {
    var added = new LinkedHashMap<String, Holding>();
    List<Use> uses = uses();
    for (Grant grant : grants) {
      var claim = new Claim(Claim.Kind.GRANT, wanted.get(added.size()), grant.seats());
      if (byId.containsKey(grant.id()) || added.containsKey(grant.id())) {
        throw new Verdict.NotCovered(
                Verdict.Reason.REQUEST, "This client already holds that grant.")
            .toException(claim.wanted().feature());
      }
      var holding = new Holding(grant, claim, Cover.of(issuer, claim, now.wallMs(), uses), lease);
      uses.add(holding.use());
      added.put(grant.id(), holding);
    }
    byId.putAll(added);
    return List.copyOf(added.values());
  }

  /** Ends a grant. Returns false if it was not held. */
  boolean remove(Holding holding, Seat.End why) {
    holding.end(why);
    return byId.remove(holding.grant().id(), holding) && removed.add(holding);
  }

  void removeAll(Seat.End why) {
    for (Holding holding : all()) {
      remove(holding, why);
    }
  }

  /**
   * Ends the lost grants whose seats other servers may have given away before a recovery, and
   * returns them (guarantee M5 Recovery).
   */
  List<Holding> endStayingLost(Body.Resumed answer, Moment now) {
    var lost = new ArrayList<Holding>();
    for (Grant grant : answer.grants()) {
      Holding holding = grant.notOpen() && grant.ending() == null ? byId.get(grant.id()) : null;
      if (holding != null && holding.state(now) == Seat.State.LOST) {
        holding.end(new Seat.End("reclaimed", ""));
        lost.add(holding);
      }
    }
    return lost;
  }

  /** Ends the grants that a resume does not list as they were granted. */
  void keepListed(Body.Resumed answer) {
    var listed = new HashMap<String, Grant>();
    for (Grant grant : answer.grants()) {
      listed.put(grant.id(), grant);
    }
    for (Holding holding : all()) {
      String id = holding.grant().id();
      Grant grant = listed.get(id);
      if (grant != null && grant.seats().hasSeatsOf(holding.grant().seats())) {
        holding.limitLease(grant.leaseMs());
      } else {
        remove(holding, answer.ended().getOrDefault(id, new Seat.End("reclaimed", "")));
      }
    }
  }

  /** Counts consumed units, or takes them back with a sign of -1. */
  void countUnits(Use use, int sign) {
    long before = units.containsKey(use.pool()) ? units.get(use.pool()).amount() : 0;
    units.put(use.pool(), new Use(use.pool(), before + sign * use.amount(), null, 0));
  }

  /** What counts against the license. */
  List<Use> uses() {
    var uses = new ArrayList<>(units.values());
    for (Holding holding : byId.values()) {
      if (holding.end() == null) {
        uses.add(holding.use());
      }
    }
    return uses;
  }

  /**
   * Checks the grants against the license of the server that extends their leases from now on. Ends
   * those that it may not extend, and returns them.
   */
  List<Holding> recheck(Issuer issuer, Moment now) {
    // For a server of another triad the grants count again one by one, so that as many continue as
    // it may grant.
    var counted = new ArrayList<Use>();
    var own = new HashSet<Holding>();
    for (Holding holding : byId.values()) {
      if (holding.license().names(issuer.key())) {
        own.add(holding);
        counted.add(holding.use());
      }
    }
    var refused = new ArrayList<Holding>();
    for (Holding holding : byId.values()) {
      Verdict verdict = relicense(holding, issuer.license(), now, counted);
      if (own.contains(holding)) {
        continue;
      }
      if (verdict instanceof Verdict.NotCovered refusal) {
        holding.end(
            new Seat.End(
                refusal.reason() == Verdict.Reason.EXPIRED ? "expired" : "removed",
                refusal.message()));
        refused.add(holding);
      } else {
        counted.add(holding.use());
      }
    }
    return refused;
  }

  /** When the first license runs out, by the wall clock. */
  double validUntilMs() {
    double earliestMs = Double.POSITIVE_INFINITY;
    for (Holding holding : byId.values()) {
      earliestMs = Math.min(earliestMs, holding.terms().validUntilMs());
    }
    return earliestMs;
  }

  double shortestLeaseMs() {
    double shortestMs = Double.POSITIVE_INFINITY;
    for (Holding holding : byId.values()) {
      shortestMs = Math.min(shortestMs, holding.leaseMs());
    }
    return shortestMs;
  }

  /** The shortest lease with the extension in force. Infinite without grants. */
  double extendedLeaseMs() {
    return shortestLeaseMs() + lease.extensionMs();
  }

  /** When the shortest lease runs out, monotonic. Infinite without grants. */
  double heldUntilMs(Moment now) {
    return isEmpty() ? Double.POSITIVE_INFINITY : lease.startMs(now) + shortestLeaseMs();
  }

  /** The {@code idle} of a heartbeat, or null. */
  List<JsonObject> idle(double nowMs) {
    var idle = new ArrayList<JsonObject>();
    for (Holding holding : byId.values()) {
      if (!Double.isNaN(holding.activeMs())) {
        idle.add(
            JsonObject.EMPTY
                .with("grant", holding.grant().id())
                .with("ms", Math.max(0, Math.round(nowMs - holding.activeMs()))));
      }
    }
    return idle.isEmpty() ? null : idle;
  }

  void report(Step step) {
    removed.addAll(byId.values());
    for (Holding holding : removed) {
      holding.report(step);
    }
    removed.clear();
  }

  private static Verdict relicense(
      Holding holding, License license, Moment now, List<Use> counted) {
    boolean isRenewal = license.succeeds(holding.license());
    Claim claim = isRenewal ? holding.claim().renewal(holding.terms().takes()) : holding.claim();
    Verdict verdict = Coverage.check(license.entitlements(), claim, now.wallMs(), counted);
    if (verdict instanceof Verdict.Covered terms) {
      holding.cover(new Cover(license, terms), isRenewal);
    }
    return verdict;
  }
}
