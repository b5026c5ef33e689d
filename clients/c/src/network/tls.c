// A `struct tls_context` is an SSL_CTX, and a `struct tls` an SSL.
#include "network/tls.h"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <string.h>

#include "base/text.h"
#include "system/forks.h"

enum { RECORD_BYTES_MAX = 16384 };

static SSL_CTX *new_context(void) {
  SSL_CTX *context = SSL_CTX_new(TLS_client_method());
  if (context == NULL || SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION) != 1) {
    SSL_CTX_free(context);
    return NULL;
  }
  SSL_CTX_set_verify(context, SSL_VERIFY_NONE, NULL);
  SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS);
  return context;
}

struct tls_context *tls_new_context(void) {
  forks_block();
  SSL_CTX *context = new_context();
  forks_unblock();
  return (struct tls_context *)context;
}

void tls_free_context(struct tls_context *context) {
  forks_block();
  SSL_CTX_free((SSL_CTX *)context);
  forks_unblock();
}

/** A proxy may choose the server by the name in the handshake. RFC 6066 allows no address there. */
static bool announce_name(SSL *tls, const char *host) {
  bool is_address = strchr(host, ':') != NULL || text_consists_of(host, DIGITS ".");
  return is_address || SSL_set_tlsext_host_name(tls, host) == 1;
}

static SSL *new_client(SSL_CTX *context, const char *host) {
  SSL *tls = context == NULL ? NULL : SSL_new(context);
  if (tls == NULL) return NULL;
  SSL_set_bio(tls, BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
  SSL_set_connect_state(tls);
  if (SSL_get_rbio(tls) != NULL && SSL_get_wbio(tls) != NULL && announce_name(tls, host)) return tls;
  SSL_free(tls);
  return NULL;
}

struct tls *tls_new_client(struct tls_context *context, const char *host) {
  forks_block();
  SSL *tls = new_client((SSL_CTX *)context, host);
  forks_unblock();
  return (struct tls *)tls;
}

void tls_free_client(struct tls *tls) {
  forks_block();
  SSL_free((SSL *)tls);
  forks_unblock();
}

static bool decrypt(SSL *tls, const char *bytes, size_t length, struct buffer *plain) {
  // SSL_get_error looks at the queue of errors, which belongs to the client's own thread.
  ERR_clear_error();
  if (length > 0 && BIO_write(SSL_get_rbio(tls), bytes, (int)length) != (int)length) return false;
  for (;;) {
    char record[RECORD_BYTES_MAX];
    int result = SSL_read(tls, record, sizeof record);
    if (result <= 0) return SSL_get_error(tls, result) == SSL_ERROR_WANT_READ;
    buffer_add(plain, record, (size_t)result);
  }
}

bool tls_receive(struct tls *tls, const char *bytes, size_t length, struct buffer *plain) {
  forks_block();
  bool is_alive = decrypt((SSL *)tls, bytes, length, plain);
  forks_unblock();
  return is_alive;
}

bool tls_certificate_hash(const struct tls *tls, char hash[HASH_SIZE]) {
  const SSL *ssl = (const SSL *)tls;
  forks_block();
  const X509 *certificate = SSL_is_init_finished(ssl) ? SSL_get0_peer_certificate(ssl) : NULL;
  unsigned char *der = NULL;
  int length = certificate == NULL ? 0 : i2d_X509(certificate, &der);
  forks_unblock();
  bool is_hashed = length > 0 && crypto_hash(hash, der, (size_t)length);
  OPENSSL_free(der);
  return is_hashed;
}

bool tls_send(struct tls *tls, struct buffer *plain, struct buffer *encrypted) {
  SSL *ssl = (SSL *)tls;
  forks_block();
  bool is_taken = plain->length == 0 || SSL_write(ssl, plain->bytes, (int)plain->length) == (int)plain->length;
  buffer_free(plain);
  char bytes[RECORD_BYTES_MAX];
  for (int length = 0; (length = BIO_read(SSL_get_wbio(ssl), bytes, sizeof bytes)) > 0;) {
    buffer_add(encrypted, bytes, (size_t)length);
  }
  forks_unblock();
  return is_taken && !encrypted->has_failed;
}
