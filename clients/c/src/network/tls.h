// A TLS 1.3 client that works on buffers, so that only this library touches its sockets.
#ifndef LIC_NETWORK_TLS_H
#define LIC_NETWORK_TLS_H

#include <stdbool.h>
#include <stddef.h>

#include "base/buffer.h"
#include "license/crypto.h"

struct tls_context;
struct tls;

/** Accepts any certificate: servers sign theirs in the welcome. NULL after a failure. */
struct tls_context *tls_new_context(void);
void tls_free_context(struct tls_context *context);

/** NULL after a failure. */
struct tls *tls_new_client(struct tls_context *context, const char *host);
void tls_free_client(struct tls *tls);

/** Takes bytes from the socket, continues the handshake, and adds what they contain to `plain`. False if TLS ended. */
bool tls_receive(struct tls *tls, const char *bytes, size_t length, struct buffer *plain);

/** False until the handshake is complete. */
bool tls_certificate_hash(const struct tls *tls, char hash[HASH_SIZE]);

/** Empties `plain`, and adds all bytes that are due for the socket to `encrypted`. */
bool tls_send(struct tls *tls, struct buffer *plain, struct buffer *encrypted);

#endif
