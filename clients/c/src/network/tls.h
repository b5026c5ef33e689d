// A TLS 1.3 client that works on buffers, so that only this library touches its sockets.
#ifndef LIC_NETWORK_TLS_H
#define LIC_NETWORK_TLS_H

#include <openssl/types.h>
#include <stdbool.h>

#include "base/buffer.h"
#include "license/crypto.h"

/** Accepts any certificate: servers sign theirs in the welcome. NULL after a failure. */
SSL_CTX *tls_new_context(void);
void tls_free_context(SSL_CTX *context);

/** NULL after a failure. */
SSL *tls_new_client(SSL_CTX *context, const char *host);
void tls_free_client(SSL *tls);

/** Takes bytes from the socket, continues the handshake, and adds what they contain to `plain`. False if TLS ended. */
bool tls_receive(SSL *tls, const char *bytes, size_t length, struct buffer *plain);

/** False until the handshake is complete. */
bool tls_certificate_hash(const SSL *tls, char hash[HASH_SIZE]);

/** Empties `plain`, and adds all bytes that are due for the socket to `encrypted`. */
bool tls_send(SSL *tls, struct buffer *plain, struct buffer *encrypted);

#endif
