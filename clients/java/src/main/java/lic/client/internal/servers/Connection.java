package lic.client.internal.servers;

import java.util.List;

/**
 * A TLS connection to one server. No method blocks. After {@link #close} and {@link #abort} the
 * listener is not called.
 */
public interface Connection {
  /** How long a dial waits for the resolver: glibc asks three name servers twice, for 5 s each. */
  long LOOKUP_MS_MAX = 30_000;

  /** Makes connections. Tests have a virtual network. */
  interface Network {
    /** Begins to connect. The listener is called later, in the thread of the logic. */
    Connection dial(Address address, Listener listener);

    /** Looks up names in the background, since the resolver may be down at a failover. */
    default void prefetch(List<Address> addresses) {}

    /** What each hello proves. It is null unless the servers are hosted. */
    default Access access() {
      return null;
    }
  }

  /** The events of a connection, in their order. */
  interface Listener {
    /** The connection waits for the resolver, and limits that wait itself. */
    void lookingUp();

    /** The IP addresses are known. */
    void resolved();

    /** The server's machine has accepted the connection. */
    void accepted();

    /** The TLS handshake is done, with whatever certificate the other side has shown. */
    void secured(String certificateSha256);

    /** A text frame has arrived. */
    void received(String text);

    /** The connection has failed or ended. */
    void failed(String why);

    /** The connection has failed, because the other side has answered in another protocol. */
    void foreign(String why);
  }

  /** Sends a text frame. */
  void send(String text);

  /** Is told that the server's welcome has passed its checks. */
  default void verified() {}

  /** Is told that the server has refused the hello's proof. */
  default void refused() {}

  /** Ends the connection in order, which releases a session's seats if their license says so. */
  void close();

  /** Resets the connection, which releases nothing. */
  void abort();
}
