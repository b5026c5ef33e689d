package lic.client.internal.session;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import lic.client.Seat;
import lic.client.internal.license.Issuer;
import lic.client.internal.time.Moment;
import lic.client.internal.wire.Body;
import lic.client.internal.wire.Grant;

/** Ends grants, and tells the servers in the background. */
final class Releases {
  private final Holdings holdings;
  private final Consumer<Call> send;

  Releases(Holdings holdings, Consumer<Call> send) {
    this.holdings = holdings;
    this.send = send;
  }

  void giveBack(Holding holding) {
    if (holdings.remove(holding, Seat.End.CHECKED_IN)) {
      send.accept(Call.checkin(holding.grant().id(), 0));
    }
  }

  /** Gives back the grants of an answer that the client does not take. */
  void giveBackUnheld(List<Grant> grants) {
    for (Grant grant : grants) {
      if (holdings.get(grant.id()) == null) {
        send.accept(
            grant.ending() == null ? Call.checkin(grant.id(), 0) : Call.acknowledge(grant.id()));
      }
    }
  }

  /** Gives back the grants whose leases this server may not extend. */
  void recheck(Issuer issuer, Moment now) {
    holdings.recheck(issuer, now).forEach(this::giveBack);
  }

  /** The client stops holding, and then acknowledges (guarantee L5 Ending grants). */
  void end(Body.Ends ends) {
    for (var end : ends.grants().entrySet()) {
      Holding holding = holdings.get(end.getKey());
      if (holding != null && holdings.remove(holding, end.getValue()) && !ends.areOver()) {
        send.accept(Call.acknowledge(end.getKey()));
      }
    }
  }

  void endIfEnding(List<Grant> grants) {
    for (Grant grant : grants) {
      if (grant.ending() != null) {
        end(new Body.Ends(Map.of(grant.id(), grant.ending()), false));
      }
    }
  }
}
