package lic.client.internal.runtime;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import javax.net.ssl.SSLSocketFactory;
import lic.client.internal.servers.Address;

/**
 * Gives one HTTPS request a socket that another thread can close, and that passes through the
 * proxy. The JDK's own tunnel sends a password only if the whole JVM is configured for that. TLS is
 * the JVM's default, with its trust store.
 */
final class HttpsSockets extends SSLSocketFactory {
  private final Socket socket;

  /** {@code proxy} is null for a direct connection. */
  HttpsSockets(HttpProxy proxy) {
    socket = proxy == null ? new Socket(Proxy.NO_PROXY) : new Tunnel(proxy);
  }

  void close() {
    try {
      socket.close();
    } catch (IOException alreadyClosed) {
      return;
    }
  }

  @Override
  public Socket createSocket() {
    return socket;
  }

  @Override
  public Socket createSocket(Socket connected, String host, int port, boolean closes)
      throws IOException {
    return platform().createSocket(connected, host, port, closes);
  }

  /** The JDK tries this if TLS can't begin on the first socket. It would bypass the proxy. */
  @Override
  public Socket createSocket(String host, int port) throws IOException {
    throw new SocketException("TLS can't be started; check this JVM's trust store");
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress from, int fromPort)
      throws IOException {
    return createSocket(host, port);
  }

  @Override
  public Socket createSocket(InetAddress host, int port) throws IOException {
    return createSocket(host.getHostAddress(), port);
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress from, int fromPort)
      throws IOException {
    return createSocket(host, port);
  }

  @Override
  public String[] getDefaultCipherSuites() {
    return platform().getDefaultCipherSuites();
  }

  @Override
  public String[] getSupportedCipherSuites() {
    return platform().getSupportedCipherSuites();
  }

  private static SSLSocketFactory platform() {
    return (SSLSocketFactory) getDefault();
  }

  private static final class Tunnel extends Socket {
    private final HttpProxy proxy;

    Tunnel(HttpProxy proxy) {
      super(Proxy.NO_PROXY);
      this.proxy = proxy;
    }

    /** The target may be unresolved, since only the proxy has to know its name. */
    @Override
    public void connect(SocketAddress endpoint, int timeoutMs) throws IOException {
      var target = (InetSocketAddress) endpoint;
      String host = target.getHostString();
      super.connect(new InetSocketAddress(proxy.address.host(), proxy.address.port()), timeoutMs);
      proxy.tunnel(
          this,
          new Address("https", host.contains(":") ? "[" + host + "]" : host, target.getPort()));
    }
  }
}
