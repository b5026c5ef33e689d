package lic.client.internal.sources;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import lic.client.internal.runtime.Options;
import lic.client.internal.runtime.SeatSource;
import lic.client.internal.runtime.Threads;
import lic.client.internal.time.Clocks;

/**
 * A client's hosted keys. A source stays open when its record is gone, because it may have seats.
 */
final class HostedSources {
  final Options options;
  final Clocks clocks;
  final Threads threads;
  final Flights flights;
  final AtomicBoolean isDirectFirst = new AtomicBoolean();

  private final Activations activations;
  private final Map<String, HostedSource> activated = new ConcurrentHashMap<>();

  /** Null if the variable is not set. */
  private final HostedSource ofVariable;

  HostedSources(Activations activations, Options options, Clocks clocks, Threads threads) {
    this.activations = activations;
    this.options = options;
    this.clocks = clocks;
    this.threads = threads;
    flights = new Flights(clocks, threads);
    String variable = options.places().keyVariable();
    String key = options.site().trustedVariable(variable).strip();
    ofVariable =
        key.isEmpty()
            ? null
            : new HostedSource(
                new VariableKey(
                    variable,
                    retries -> activations.redeem(key, retries),
                    options.controlWaitMs(),
                    clocks),
                this);
  }

  /**
   * The sources for one call: the key in the variable, and then the activations as they are now.
   */
  List<SeatSource> scan() {
    var visits = new ArrayList<SeatSource>();
    if (ofVariable != null) {
      visits.add(new HostedVisit(ofVariable, this));
    }
    for (HostedRecord record : activations.hosted.read()) {
      HostedSource source =
          activated.computeIfAbsent(
              record.id(),
              id -> new HostedSource(new HostedKey.OfActivation(id, activations), this));
      source.update(record);
      visits.add(new HostedVisit(source, this));
    }
    return visits;
  }

  boolean isInUse() {
    return !activated.isEmpty();
  }

  List<Runnable> beginClose() {
    var waits = new ArrayList<>(flights.beginClose());
    activated.values().forEach(source -> waits.addAll(source.beginClose()));
    if (ofVariable != null) {
      waits.addAll(ofVariable.beginClose());
    }
    return waits;
  }
}
