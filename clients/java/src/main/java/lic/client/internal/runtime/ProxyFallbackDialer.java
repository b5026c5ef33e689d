package lic.client.internal.runtime;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import lic.client.internal.servers.Access;
import lic.client.internal.servers.Address;
import lic.client.internal.servers.Connection;

/**
 * How a client reaches the addresses of a hosted record, and what it has met there
 * (clients/README.md, The way to hosted seats).
 */
public final class ProxyFallbackDialer {
  /** How far the last connection to an address has come. */
  public enum Outcome {
    UNREACHED,
    REACHED,
    /** It has finished the TLS handshake, and has brought no message of the protocol. */
    SILENT,
    /** Likewise, but it is the first after a failed dial, so a server may be answering it. */
    RETURNING,
    REFUSED
  }

  /** All hosted keys of a client share it. */
  final AtomicBoolean isDirectFirst;

  private final Options options;
  private final Supplier<Access> access;
  private final Runnable onRefused;
  private final Map<Address, Outcome> outcomes = new ConcurrentHashMap<>();
  private final Map<Address, ProxyChoice> choices = new ConcurrentHashMap<>();
  private final Set<Address> failedDials = ConcurrentHashMap.newKeySet();

  /** {@code access} is read for each hello. It and {@code onRefused} must not block. */
  public ProxyFallbackDialer(
      Options options, AtomicBoolean isDirectFirst, Supplier<Access> access, Runnable onRefused) {
    this.options = options;
    this.isDirectFirst = isDirectFirst;
    this.access = access;
    this.onRefused = onRefused;
  }

  /** Returns an address whose last connection had this outcome. */
  public Optional<Address> find(Outcome outcome) {
    return outcomes.keySet().stream().filter(one -> outcomes.get(one) == outcome).findFirst();
  }

  /** Is empty if a connection had a proxy, or has reached its address. */
  public String adviceOnProxies() {
    if (hasProxy() || outcomes.values().stream().anyMatch(one -> one != Outcome.UNREACHED)) {
      return "";
    }
    return choices.values().stream()
        .map(ProxyChoice::advice)
        .filter(advice -> !advice.isEmpty())
        .findFirst()
        .orElse("");
  }

  Connection.Network over(TlsNetwork network) {
    return new Connection.Network() {
      @Override
      public Connection dial(Address address, Connection.Listener listener) {
        return HostedConnection.dial(address, listener, network, ProxyFallbackDialer.this);
      }

      @Override
      public void prefetch(List<Address> addresses) {
        if (!hasProxy()) {
          network.through(null).prefetch(addresses);
        }
      }

      @Override
      public Access access() {
        return access.get();
      }
    };
  }

  ProxyChoice choose(Address address) {
    ProxyChoice choice = ProxyChoice.of(options.activationProxy(), options.site(), address);
    choices.put(address, choice);
    return choice;
  }

  /** A connection that has only begun does not replace what the last one has found. */
  void accepted(Address address) {
    outcomes.putIfAbsent(address, Outcome.REACHED);
    outcomes.replace(address, Outcome.UNREACHED, Outcome.REACHED);
  }

  void dialFailed(Address address, boolean wasAccepted) {
    failedDials.add(address);
    note(address, wasAccepted ? Outcome.REACHED : Outcome.UNREACHED);
  }

  void secured(Address address) {
    outcomes.replace(address, Outcome.RETURNING, Outcome.SILENT);
    Outcome outcome = failedDials.remove(address) ? Outcome.RETURNING : Outcome.SILENT;
    outcomes.replace(address, Outcome.REACHED, outcome);
  }

  void received(Address address) {
    outcomes.replace(address, Outcome.RETURNING, Outcome.REACHED);
    outcomes.replace(address, Outcome.SILENT, Outcome.REACHED);
  }

  /** The proof is valid, so an earlier refusal at any address is outdated. */
  void verified(Address address) {
    outcomes.keySet().forEach(other -> outcomes.replace(other, Outcome.REFUSED, Outcome.REACHED));
    note(address, Outcome.REACHED);
  }

  void note(Address address, Outcome outcome) {
    outcomes.put(address, outcome);
    if (outcome == Outcome.REFUSED) {
      onRefused.run();
    }
  }

  private boolean hasProxy() {
    return choices.values().stream().anyMatch(choice -> choice.proxy() != null);
  }
}
