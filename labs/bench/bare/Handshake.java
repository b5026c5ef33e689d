import java.io.IOException;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Makes one TLS handshake with a port of this machine. Nothing is sent, so the certificate does not
 * matter.
 */
final class Handshake implements X509TrustManager {
  public static void main(String[] args) throws IOException, GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, new TrustManager[] {new Handshake()}, null);
    InetAddress host = InetAddress.getByName("127.0.0.1");
    try (var socket =
        (SSLSocket) context.getSocketFactory().createSocket(host, Integer.parseInt(args[0]))) {
      socket.startHandshake();
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType) {}

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType) {}

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}
