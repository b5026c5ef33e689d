// Hashes, signatures and random values, in the text forms of licenses and messages.
#ifndef LIC_LICENSE_CRYPTO_H
#define LIC_LICENSE_CRYPTO_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/buffer.h"
#include "lic.h"

enum {
  /** SHA-256 in hexadecimal, with a zero byte. */
  HASH_SIZE = 65,
  /** "ed25519:" and 32 bytes in base64url, with a zero byte. */
  IDENTITY_KEY_SIZE = 52,
  /** The text of the longest RSA key fits. */
  KEY_SIZE = 2048,
  /** 16 random bytes in base64url, with a zero byte. */
  ID_SIZE = 23,
  /** 32 random bytes in base64url, with a zero byte. */
  SECRET_SIZE = 44,
};

/** Call it before any other function of this file or of tls.h. It may be repeated. */
bool crypto_start(void);

/** Frees what a private OpenSSL keeps for this thread. At the thread's exit, that could hold a lock during a fork. */
void crypto_leave_thread(void);

bool crypto_hash(char hash[HASH_SIZE], const void *bytes, size_t length);

/** SHA-256 in base64url. */
bool crypto_hash_base64url(char hash[SECRET_SIZE], const struct buffer *message);

/** HMAC-SHA-256 in base64url, with the bytes of a text as the key. */
bool crypto_hmac(char code[SECRET_SIZE], const char *key, const struct buffer *message);

/** Whether the text is a public key that docs/reference/license-file.md allows: "ed25519:..." or "rsa:...". */
bool crypto_is_key(const char *key);

bool crypto_is_identity_key(const char *key);

/** Verifies a signature in base64url with the algorithm of the key. */
bool crypto_verifies(const char *key, const struct buffer *message, const char *signature);

/**
 * Call it only after a key or a signature was refused. Fails with CRYPTO_UNSUPPORTED, whose message is a clause, if
 * OpenSSL lacks the algorithm of one of these keys.
 */
bool crypto_check_offered(const char *keys, lic_error *error);

/** `size` is ID_SIZE or SECRET_SIZE. Without randomness the id is empty, which no server accepts. */
void crypto_random_id(char *id, size_t size);

/** From 0 to `most`, for spreading delays. */
int64_t crypto_random_up_to(int64_t most);

#endif
