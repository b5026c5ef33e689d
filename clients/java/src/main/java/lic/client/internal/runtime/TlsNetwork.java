package lic.client.internal.runtime;

import java.util.List;
import java.util.concurrent.Executor;
import lic.client.internal.servers.Address;
import lic.client.internal.servers.Connection;

/**
 * The real network, with what the connections of a client share.
 *
 * @param proxy null for direct connections
 * @param logic runs the calls of listeners
 */
record TlsNetwork(HttpProxy proxy, Names names, Executor logic, Threads threads)
    implements Connection.Network {
  /** The same network with another proxy, or with none. */
  TlsNetwork through(HttpProxy other) {
    return new TlsNetwork(other, names, logic, threads);
  }

  @Override
  public Connection dial(Address address, Connection.Listener listener) {
    return TlsConnection.dial(address, listener, this);
  }

  @Override
  public void prefetch(List<Address> addresses) {
    // A proxy resolves the servers' names.
    if (proxy == null) {
      names.prefetch(addresses.stream().map(Address::host).toList());
    }
  }
}
