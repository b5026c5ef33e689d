"""Makes one TLS handshake with a port of this machine. Nothing is sent, so the certificate does not matter."""

import socket
import ssl
import sys

context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
context.check_hostname = False
context.verify_mode = ssl.CERT_NONE
context.wrap_socket(socket.create_connection(("127.0.0.1", int(sys.argv[1])))).close()
