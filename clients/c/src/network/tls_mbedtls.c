// Mbed TLS keeps the keys of all handshakes in one global store, and is built without locks. So whatever may reach that
// store runs while forks are blocked, which also excludes other threads.
#include <mbedtls/psa_util.h>
#include <mbedtls/ssl.h>
#include <stdlib.h>
#include <string.h>

#include "network/tls.h"
#include "system/forks.h"

struct tls_context {
  mbedtls_ssl_config config;
};

struct tls {
  mbedtls_ssl_context ssl;
  /** The server's, in DER. handshake_mbedtls.c fills it, as the user data of `ssl`. */
  struct buffer certificate;
  /** What remains of the bytes that tls_receive was given. */
  const char *unread;
  size_t unread_length;
  struct buffer unsent;
  /** Mbed TLS allows no further read or write after a failure. */
  bool has_ended;
};

struct tls_context *tls_new_context(void) {
  struct tls_context *context = malloc(sizeof *context);
  if (context == NULL) return NULL;
  mbedtls_ssl_config *config = &context->config;
  mbedtls_ssl_config_init(config);
  forks_block();
  bool is_started = psa_crypto_init() == PSA_SUCCESS;
  forks_unblock();
  if (!is_started || mbedtls_ssl_config_defaults(config, MBEDTLS_SSL_IS_CLIENT, MBEDTLS_SSL_TRANSPORT_STREAM,
                                                 MBEDTLS_SSL_PRESET_DEFAULT) != 0) {
    tls_free_context(context);
    return NULL;
  }
  mbedtls_ssl_conf_rng(config, mbedtls_psa_get_random, MBEDTLS_PSA_RANDOM_STATE);
  return context;
}

void tls_free_context(struct tls_context *context) {
  if (context != NULL) mbedtls_ssl_config_free(&context->config);
  free(context);
}

static int add_unsent(void *argument, const unsigned char *bytes, size_t length) {
  struct tls *tls = argument;
  buffer_add(&tls->unsent, bytes, length);
  return tls->unsent.has_failed ? MBEDTLS_ERR_SSL_ALLOC_FAILED : (int)length;
}

static int take_unread(void *argument, unsigned char *bytes, size_t size) {
  struct tls *tls = argument;
  size_t length = size < tls->unread_length ? size : tls->unread_length;
  if (length == 0) return MBEDTLS_ERR_SSL_WANT_READ;
  memcpy(bytes, tls->unread, length);
  tls->unread += length;
  tls->unread_length -= length;
  return (int)length;
}

struct tls *tls_new_client(struct tls_context *context, const char *host) {
  struct tls *tls = context == NULL ? NULL : calloc(1, sizeof *tls);
  if (tls == NULL) return NULL;
  mbedtls_ssl_init(&tls->ssl);
  mbedtls_ssl_set_bio(&tls->ssl, tls, add_unsent, take_unread, NULL);
  mbedtls_ssl_set_user_data_p(&tls->ssl, &tls->certificate);
  forks_block();
  bool is_ready = mbedtls_ssl_setup(&tls->ssl, &context->config) == 0 &&
                  mbedtls_ssl_set_hostname(&tls->ssl, tls_announces(host) ? host : NULL) == 0;
  forks_unblock();
  if (is_ready) return tls;
  tls_free_client(tls);
  return NULL;
}

void tls_free_client(struct tls *tls) {
  if (tls == NULL) return;
  forks_block();
  mbedtls_ssl_free(&tls->ssl);
  forks_unblock();
  buffer_free(&tls->certificate);
  buffer_free(&tls->unsent);
  free(tls);
}

bool tls_receive(struct tls *tls, const char *bytes, size_t length, struct buffer *plain) {
  tls->unread = bytes;
  tls->unread_length = length;
  forks_block();
  while (!tls->has_ended) {
    unsigned char record[MBEDTLS_SSL_IN_CONTENT_LEN];
    int result = mbedtls_ssl_read(&tls->ssl, record, sizeof record);
    if (result > 0) {
      buffer_add(plain, record, (size_t)result);
    } else if (result != MBEDTLS_ERR_SSL_WANT_READ) {
      tls->has_ended = true;
    } else if (tls->unread_length == 0) {
      break;
    }
  }
  forks_unblock();
  return !tls->has_ended;
}

bool tls_certificate_hash(const struct tls *tls, char hash[HASH_SIZE]) {
  return mbedtls_ssl_is_handshake_over((mbedtls_ssl_context *)&tls->ssl) && tls->certificate.length > 0 &&
         crypto_hash(hash, tls->certificate.bytes, tls->certificate.length);
}

bool tls_send(struct tls *tls, struct buffer *plain, struct buffer *encrypted) {
  size_t taken = 0;
  forks_block();
  while (!tls->has_ended && taken < plain->length) {
    int result = mbedtls_ssl_write(&tls->ssl, (const unsigned char *)plain->bytes + taken, plain->length - taken);
    tls->has_ended = result <= 0;
    if (result > 0) taken += (size_t)result;
  }
  forks_unblock();
  bool is_taken = taken == plain->length;
  buffer_free(plain);
  if (tls->unsent.length > 0) buffer_add(encrypted, tls->unsent.bytes, tls->unsent.length);
  buffer_free(&tls->unsent);
  return is_taken && !encrypted->has_failed;
}
