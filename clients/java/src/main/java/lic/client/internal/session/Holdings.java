package lic.client.internal.session;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import lic.client.LicenseException;
import lic.client.Seat;
import lic.client.internal.license.Claim;
import lic.client.internal.license.Coverage;
import lic.client.internal.license.Issuer;
import lic.client.internal.license.License;
import lic.client.internal.license.Tally;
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
  final Reports reports = new Reports();
  final Activity activity = new Activity();

  private final Map<String, Holding> byId = new LinkedHashMap<>();

  /** The grants and the consumed units. */
  final Tally tally = new Tally();

  private final Minimum leasesMs = new Minimum();
  private final Minimum validitiesMs = new Minimum();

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
    return reports.isAnyLost();
  }

  /** Takes the grants of one checkout, all or none. Throws {@code NOT_COVERED}. */
  List<Holding> add(Call checkout, List<Grant> grants, Issuer issuer, Moment now) {
    var added = new LinkedHashMap<String, Holding>();
    try {
      for (Grant grant : grants) {
        var claim = new Claim(Claim.Kind.GRANT, checkout.wanted.get(added.size()), grant.seats());
        if (byId.containsKey(grant.id()) || added.containsKey(grant.id())) {
          throw new Verdict.NotCovered(
                  Verdict.Reason.REQUEST, "This client already holds that grant.")
              .toException(claim.wanted().feature());
        }
        Cover cover = Cover.of(issuer, claim, now.wallMs(), tally);
        var holding = new Holding(grant, claim, cover, this, checkout.waitedMs(now));
        count(holding);
        added.put(grant.id(), holding);
      }
    } catch (LicenseException notCovered) {
      added.values().forEach(this::uncount);
      throw notCovered;
    }
    byId.putAll(added);
    return List.copyOf(added.values());
  }

  /** Checks the units of a consumption, and counts them. Throws {@code NOT_COVERED}. */
  Use addUnits(Claim.Wanted wanted, Claim.Given units, Issuer issuer, Moment now) {
    var claim = new Claim(Claim.Kind.CONSUMPTION, wanted, units);
    Use use = Cover.of(issuer, claim, now.wallMs(), tally).terms().use();
    tally.add(use);
    return use;
  }

  /** Ends a grant. Returns false if it was not held. */
  boolean remove(Holding holding, Seat.End why) {
    holding.end(why);
    if (byId.get(holding.grant().id()) != holding) {
      return false;
    }
    // In this order, a full heap can't keep the end from being reported.
    reports.ended(holding);
    byId.remove(holding.grant().id());
    activity.remove(holding);
    uncount(holding);
    return true;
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
        uncount(holding);
        holding.limitLease(grant.leaseMs());
        count(holding);
      } else {
        remove(holding, answer.ended().getOrDefault(id, new Seat.End("reclaimed", "")));
      }
    }
  }

  /**
   * Checks the grants against the license of the server that extends their leases from now on. Ends
   * those that it may not extend, and returns them.
   */
  List<Holding> recheck(Issuer issuer, Moment now) {
    // For a server of another triad the grants count again one by one, so that as many continue as
    // it may grant.
    var counted = new Tally();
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
    return validitiesMs.get();
  }

  double shortestLeaseMs() {
    return leasesMs.get();
  }

  /** The shortest lease with the active extension. Infinite without grants. */
  double extendedLeaseMs() {
    return shortestLeaseMs() + lease.extensionMs();
  }

  /** When the shortest lease runs out, monotonic. Infinite without grants. */
  double heldUntilMs(Moment now) {
    return isEmpty() ? Double.POSITIVE_INFINITY : lease.startMs(now) + shortestLeaseMs();
  }

  void report(Step step) {
    reports.reportEnded(step);
    boolean areAllHeld =
        isEmpty()
            || !lease.defersLoss(step, shortestLeaseMs())
                && !step.reached(heldUntilMs(step.now()))
                && !step.reachedWall(validUntilMs());
    if (areAllHeld) {
      reports.reportAllHeld(byId.values(), step);
    } else {
      reports.reportSomeLost(byId.values(), lease.startMs(step.now()), step);
    }
  }

  private void count(Holding holding) {
    tally.add(holding.use());
    leasesMs.add(holding.leaseMs());
    validitiesMs.add(holding.terms().validUntilMs());
    reports.termsChanged();
  }

  /** Must precede each change of a grant's lease or license. */
  private void uncount(Holding holding) {
    tally.remove(holding.use());
    leasesMs.remove(holding.leaseMs());
    validitiesMs.remove(holding.terms().validUntilMs());
  }

  private Verdict relicense(Holding holding, License license, Moment now, Tally counted) {
    boolean isRenewal = license.succeeds(holding.license());
    Claim claim = isRenewal ? holding.claim().renewal(holding.terms().takes()) : holding.claim();
    Verdict verdict = Coverage.check(license.entitlements(), claim, now.wallMs(), counted);
    if (verdict instanceof Verdict.Covered terms) {
      uncount(holding);
      holding.cover(new Cover(license, terms), isRenewal);
      count(holding);
    }
    return verdict;
  }
}
