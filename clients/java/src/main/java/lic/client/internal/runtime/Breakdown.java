package lic.client.internal.runtime;

import java.io.EOFException;
import java.net.ConnectException;
import java.net.ProtocolException;
import java.net.SocketException;
import java.security.cert.CertificateException;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

/** The ways in which an exchange fails, as far as they decide on a repeat or on advice. */
enum Breakdown {
  /** The connection was refused. */
  REFUSED,
  /** An accepted connection was reset or closed. */
  BROKEN,
  /** The status of an HTTP answer asks for a later request. */
  OVERLOADED,
  /** The certificate can't be verified. */
  UNVERIFIED,
  /** The answer is in another protocol. */
  FOREIGN,
  OTHER;

  /** The innermost cause that is known decides, since TLS wraps the errors of its socket. */
  static Breakdown of(Throwable error, boolean wasAccepted) {
    if (!wasAccepted) {
      return error instanceof ConnectException ? REFUSED : OTHER;
    }
    Breakdown inner = error.getCause() == null ? OTHER : of(error.getCause(), true);
    if (inner != OTHER) {
      return inner;
    } else if (error instanceof EOFException || error instanceof SocketException) {
      return BROKEN;
    } else if (error instanceof CertificateException) {
      return UNVERIFIED;
    } else if (error instanceof SSLHandshakeException) {
      // Other failures of a handshake may be due to this JVM's settings.
      return String.valueOf(error.getMessage()).contains("protocol_version") ? FOREIGN : OTHER;
    }
    return error instanceof SSLException || error instanceof ProtocolException ? FOREIGN : OTHER;
  }
}
