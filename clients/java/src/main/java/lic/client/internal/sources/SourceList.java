package lic.client.internal.sources;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import lic.client.LicenseException;
import lic.client.Source;
import lic.client.internal.local.LocalSource;
import lic.client.internal.runtime.Engine;
import lic.client.internal.runtime.Options;
import lic.client.internal.runtime.SeatSource;
import lic.client.internal.runtime.Threads;
import lic.client.internal.servers.Address;
import lic.client.internal.site.Setting;
import lic.client.internal.time.Clocks;

/**
 * Turns the license directories and the settings into sources, and owns those. A source stays open
 * when its file is gone, because it may have seats.
 */
final class SourceList {
  /** The customer's sources in order, and then the product's fallback servers or its trial. */
  record Plan(List<SeatSource> first, List<SeatSource> last) {
    /** A plan for each hosted key, and then one for all other sources. */
    List<Plan> byIssuer() {
      var plans = new ArrayList<Plan>();
      var others = new ArrayList<SeatSource>();
      for (SeatSource source : first) {
        if (source instanceof HostedVisit) {
          plans.add(new Plan(List.of(source), List.of()));
        } else {
          others.add(source);
        }
      }
      if (!others.isEmpty() || !last.isEmpty()) {
        plans.add(new Plan(others, last));
      }
      return plans;
    }
  }

  /** The licenses of a setting. The license directories and the trial have no {@code setting}. */
  private record Group(Setting setting, List<LicenseChecks.Checked> licenses) {}

  /** This and {@code hosted} are null without the option {@code activation}. */
  final Activations activations;

  private final HostedSources hosted;

  private final Options options;
  private final Clocks clocks;
  private final Threads threads;
  private final LicenseChecks checks;
  private final LicenseFiles files;
  private final Map<String, LocalSource> local = new ConcurrentHashMap<>();
  private final Map<String, FixedServers> servers = new ConcurrentHashMap<>();
  private List<Setting> settings = List.of();
  private Group trial;
  private boolean hasStarted;
  private volatile boolean isClosed;

  SourceList(Options options, Clocks clocks, Threads threads) {
    this.options = options;
    this.clocks = clocks;
    this.threads = threads;
    checks = new LicenseChecks(options);
    files = new LicenseFiles(checks);
    activations =
        options.activation() == null
            ? null
            : new Activations(options, checks, clocks, this::updateEditions);
    hosted = activations == null ? null : new HostedSources(activations, options, clocks, threads);
  }

  /**
   * The sources as the license files are now. Throws the error of a setting that stops the client.
   */
  synchronized Plan scan() {
    var installed = new Group(null, options.localLicenses() ? inDirectories() : List.of());
    List<SeatSource> hostedSeats = hosted == null ? List.of() : hosted.scan();
    // A user who is told to write or correct a setting need not restart the product.
    if (settings.isEmpty() || settings.get(0).error() != null) {
      readSettings(!hasStarted && installed.licenses.isEmpty() && hostedSeats.isEmpty());
    }
    hasStarted = true;
    var groups = new ArrayList<>(List.of(installed));
    boolean areGeneral = true;
    for (Setting setting : settings) {
      groups.add(new Group(setting, files.of(setting)));
      areGeneral &= setting.origin().isGeneral();
    }
    Group last = areGeneral ? productsOwn() : new Group(null, List.of());
    Map<String, LicenseChecks.Usable> newest = new HashMap<>();
    for (Group group : groups) {
      addEditions(group, newest);
    }
    addEditions(last, newest);
    var first = new LinkedHashSet<SeatSource>();
    for (Group group : groups) {
      first.addAll(sourcesOf(group, newest));
      if (group == installed) {
        first.addAll(hostedSeats);
      }
    }
    var plan = new Plan(List.copyOf(first), sourcesOf(last, newest));
    if (isClosed) {
      throw Engine.closed();
    }
    return plan;
  }

  /** Lets held seats continue under a record that any process has refreshed. */
  void updateEditions() {
    try {
      if (activations != null && (!local.isEmpty() || hosted.isInUse())) {
        scan();
      }
    } catch (LicenseException closedOrInterrupted) {
      return;
    }
  }

  /** Does not wait for a scan, whose disk may hang. */
  List<Runnable> beginClose() {
    isClosed = true;
    var waits = new ArrayList<Runnable>();
    local.values().forEach(source -> waits.addAll(source.beginClose()));
    servers.values().forEach(source -> waits.addAll(source.beginClose()));
    if (hosted != null) {
      waits.addAll(hosted.beginClose());
    }
    return waits;
  }

  /** An activated license comes first, and stands in for its file if that can't be used. */
  private List<LicenseChecks.Checked> inDirectories() {
    var licenses = new ArrayList<LicenseChecks.Checked>();
    if (activations != null) {
      activations.records.read().forEach(one -> licenses.add(one.license()));
    }
    List<Source> activated = licenses.stream().map(LicenseChecks.Checked::name).toList();
    for (LicenseChecks.Checked one : files.inDirectories(options.places().licenseDirectories())) {
      if (one instanceof LicenseChecks.Usable || !activated.contains(one.name())) {
        licenses.add(one);
      }
    }
    return licenses;
  }

  private void readSettings(boolean mayStopClient) {
    settings = options.servers() == null ? options.places().read() : List.of(options.servers());
    for (Setting one : settings) {
      options
          .log()
          .write(
              "setting",
              "origin",
              one.origin().name(),
              "addresses",
              one.addresses(),
              "paths",
              one.paths());
      if (mayStopClient
          && one == settings.get(0)
          && one.error() != null
          && !one.origin().isGeneral()) {
        throw one.error();
      }
    }
  }

  private Group productsOwn() {
    if (options.fallback() != null) {
      return new Group(options.fallback(), files.of(options.fallback()));
    } else if (trial == null) {
      trial =
          new Group(
              null,
              options.trial() == null
                  ? List.of()
                  : checks.checkAll(
                      new Source(Source.Kind.TRIAL),
                      options.trial().getBytes(StandardCharsets.UTF_8)));
    }
    return trial;
  }

  private static void addEditions(Group group, Map<String, LicenseChecks.Usable> newest) {
    for (LicenseChecks.Checked checked : group.licenses) {
      if (checked instanceof LicenseChecks.Usable one && one.addresses().isEmpty()) {
        newest.merge(
            keyOf(one),
            one,
            (known, next) ->
                next.license().issuedAtMs() > known.license().issuedAtMs() ? next : known);
      }
    }
  }

  private List<SeatSource> sourcesOf(Group group, Map<String, LicenseChecks.Usable> newest) {
    var sources = new ArrayList<SeatSource>();
    var addresses = new ArrayList<Address>();
    var origins = new LinkedHashSet<String>();
    if (group.setting != null && group.setting.error() != null) {
      return List.of(new FailedSource(new Source(Source.Kind.SERVER), group.setting.error()));
    } else if (group.setting != null) {
      addresses.addAll(group.setting.addresses());
      origins.add(group.setting.origin().name());
    }
    for (LicenseChecks.Checked checked : group.licenses) {
      if (!(checked instanceof LicenseChecks.Usable usable)) {
        sources.add((FailedSource) checked);
      } else if (!usable.addresses().isEmpty()) {
        addresses.addAll(usable.addresses());
        origins.add(usable.name().toString());
      } else if (newest.get(keyOf(usable)) == usable) {
        sources.add(open(usable));
      }
    }
    if (!addresses.isEmpty()) {
      sources.add(connect(addresses, String.join(" and ", origins)));
    }
    return sources;
  }

  private LocalSource open(LicenseChecks.Usable usable) {
    LocalSource source =
        local.computeIfAbsent(
            keyOf(usable),
            key ->
                new LocalSource(
                    usable.license(),
                    usable.name(),
                    options,
                    clocks,
                    threads,
                    this::updateEditions));
    source.replace(usable.license(), usable.name());
    return source;
  }

  private ServerSource connect(List<Address> addresses, String origin) {
    return servers.computeIfAbsent(
        addresses.stream().map(Address::toString).distinct().sorted().toList().toString(),
        key -> new FixedServers(addresses, origin, null, options, clocks, threads));
  }

  /** The shipped trial is no edition of a file, since other rules decide on its use. */
  private static String keyOf(LicenseChecks.Usable usable) {
    return usable.name().kind() + " " + usable.license().key();
  }
}
