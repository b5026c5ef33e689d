package lic.client.internal.servers;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.stream.Collectors;
import lic.client.LicenseException;

/** Says why no server has decided a call. A user of hosted seats hears nothing of a triad. */
public final class Unavailable {
  /** The advice after an answer that a network's login page may have given. */
  public static final String SIGN_IN =
      " If this network has a captive portal, sign in with a browser.";

  private static final String STALLED = "accepted the connection, but did not answer";

  private Unavailable() {}

  /** The error while the server answers that it is overloaded, or that its disk is full. */
  public static LicenseException busy(boolean isHosted, boolean isStoreFull) {
    if (isStoreFull) {
      return new LicenseException(
          "BUSY",
          "The vendor's storage for hosted seats is full, so seats can't be checked out or in."
              + " Try again later.");
    }
    String server = isHosted ? "The hosted server" : "The server in control";
    return new LicenseException("BUSY", server + " is overloaded. Try again later.");
  }

  /** The error with the state of each address. A call that ends early has no waiting time. */
  static LicenseException of(
      Collection<Server> servers, boolean isHosted, OptionalDouble waitedMs) {
    List<Server> answering = servers.stream().filter(one -> isAnswering(one, servers)).toList();
    List<Server> stalled =
        servers.stream().filter(one -> waitedMs.isPresent() && one.isStalled()).toList();
    var states = new LinkedHashMap<String, Object>();
    for (Server server : servers) {
      String state = answering.contains(server) ? stateOf(server, isHosted) : problemOf(server);
      states.put(server.address.toString(), stalled.contains(server) ? STALLED : state);
    }
    String tried = listOf(states);
    Map<String, Object> details = Map.of("servers", states);
    if (answering.stream().anyMatch(server -> server.link.control().isLeader())) {
      return new LicenseException(
          "TIMEOUT", "The license server did not answer in time. Try again." + tried, details);
    } else if (!answering.isEmpty() && isHosted) {
      return new LicenseException(
          "NO_SERVER", "Their server is not ready. Try again later." + tried, details);
    } else if (!answering.isEmpty()) {
      return new LicenseException(
          "NO_QUORUM",
          "The license servers have no leader. New seats are granted once the servers have a"
              + " quorum."
              + tried,
          details);
    }
    List<Server> refused = servers.stream().filter(Server::hasFailedPermanently).toList();
    if (!refused.isEmpty()) {
      return new LicenseException(
          refused.get(0).failure.code(),
          refusalText(refused, states),
          Map.of("servers", states, "vendors", claimedVendors(refused)));
    }
    List<Server> unconnected = servers.stream().filter(one -> !one.isReady()).toList();
    boolean areForeign = unconnected.stream().allMatch(one -> one.failure != null && one.isForeign);
    String advice =
        stalled.isEmpty()
            ? "Check the addresses and the network."
            : stallAdvice(waitedMs.getAsDouble());
    return new LicenseException(
        "NO_SERVER",
        "No license server could be reached. " + advice + (areForeign ? SIGN_IN : "") + tried,
        details);
  }

  /**
   * The servers that have responded come first, as the likely cause. If all have, the first stands
   * for the others.
   */
  private static String refusalText(List<Server> refused, Map<String, Object> states) {
    List<String> problems =
        refused.stream().map(server -> server.address + ": " + problemOf(server)).toList();
    var unreached = new LinkedHashMap<>(states);
    refused.forEach(server -> unreached.remove(server.address.toString()));
    if (unreached.isEmpty()) {
      return problems.get(0);
    }
    return String.join(" ", problems)
        + " No other license server could be reached."
        + listOf(unreached);
  }

  private static String listOf(Map<String, Object> states) {
    return states.entrySet().stream()
        .map(one -> one.getKey() + ": " + one.getValue())
        .collect(Collectors.joining("; ", " Tried ", ""));
  }

  private static String stallAdvice(double waitedMs) {
    return "The call has waited "
        + Math.round(waitedMs / 1000)
        + " s. A server accepted the connection, but did not respond. The server may be paused or"
        + " overloaded, or the network may drop large packets. On a VPN, try a lower MTU.";
  }

  /** Standbys owe no answer, so the connections to those of a silent leader may be dead too. */
  private static boolean isAnswering(Server server, Collection<Server> all) {
    return server.isReady() && all.stream().noneMatch(server::followsSilent);
  }

  /** The vendor that each refused server has named in its welcome, or an empty text. */
  private static List<Object> claimedVendors(List<Server> refused) {
    return refused.stream()
        .map(server -> server.failure.details().getOrDefault("vendor", ""))
        .toList();
  }

  private static String stateOf(Server server, boolean isHosted) {
    return isHosted ? "connected" : server.link.control().state();
  }

  private static String problemOf(Server server) {
    if (server.awaitsResolver()) {
      return "the DNS resolver did not respond; check this machine's name servers";
    }
    return server.failure == null ? "no answer" : server.failure.getMessage();
  }
}
