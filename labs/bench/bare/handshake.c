// Makes one TLS handshake with a port of this machine. Nothing is sent, so the certificate does not matter.
#include <openssl/ssl.h>

int main(int argc, char **argv) {
  SSL_CTX *context = SSL_CTX_new(TLS_client_method());
  BIO *connection = context == NULL ? NULL : BIO_new_ssl_connect(context);
  if (argc != 2 || connection == NULL) return 2;
  BIO_set_conn_hostname(connection, "127.0.0.1");
  BIO_set_conn_port(connection, argv[1]);
  const int is_secured = BIO_do_handshake(connection) == 1;
  BIO_free_all(connection);
  SSL_CTX_free(context);
  return is_secured ? 0 : 1;
}
