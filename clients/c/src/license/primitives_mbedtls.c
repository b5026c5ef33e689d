// Ed25519 is libsodium's. None of these calls uses global state, so they need no start and no lock.
#include <mbedtls/constant_time.h>
#include <mbedtls/pk.h>
#include <mbedtls/platform_util.h>
#include <mbedtls/sha256.h>
#include <sodium/crypto_sign_ed25519.h>
#include <sodium/utils.h>

#include "license/crypto.h"
#include "license/primitives.h"

bool crypto_start(void) { return true; }

void crypto_leave_thread(void) {}

bool primitive_sha256(unsigned char digest[SHA256_BYTES], struct span message) {
  return mbedtls_sha256(message.bytes, message.length, digest, 0) == 0;
}

/** Mbed TLS itself refuses an exponent of 1. Free the key also after a failure. */
static bool read_rsa_key(mbedtls_pk_context *key, struct span der) {
  unsigned char *at = (unsigned char *)der.bytes;
  const unsigned char *end = der.bytes + der.length;
  mbedtls_pk_init(key);
  return mbedtls_pk_parse_subpubkey(&at, end, key) == 0 && at == end && mbedtls_pk_get_type(key) == MBEDTLS_PK_RSA &&
         mbedtls_pk_get_bitlen(key) >= RSA_BITS_MIN && mbedtls_pk_get_bitlen(key) <= RSA_BITS_MAX;
}

bool primitive_is_rsa_key(struct span der) {
  mbedtls_pk_context key;
  bool is_key = read_rsa_key(&key, der);
  mbedtls_pk_free(&key);
  return is_key;
}

bool primitive_rsa_verifies(struct span der, struct span message, struct span signature) {
  const mbedtls_pk_rsassa_pss_options options = {.mgf1_hash_id = MBEDTLS_MD_SHA256,
                                                 .expected_salt_len = RSA_SALT_BYTES};
  unsigned char digest[SHA256_BYTES];
  mbedtls_pk_context key;
  bool is_valid = read_rsa_key(&key, der) && primitive_sha256(digest, message) &&
                  mbedtls_pk_verify_ext(MBEDTLS_PK_RSASSA_PSS, &options, &key, MBEDTLS_MD_SHA256, digest, sizeof digest,
                                        signature.bytes, signature.length) == 0;
  mbedtls_pk_free(&key);
  return is_valid;
}

bool primitive_ed25519_verifies(const unsigned char point[ED25519_KEY_BYTES], struct span message,
                                struct span signature) {
  return signature.length == crypto_sign_ed25519_BYTES &&
         crypto_sign_ed25519_verify_detached(signature.bytes, message.bytes, message.length, point) == 0;
}

// These replace libsodium's utils.c, which would bring in its allocator, its random generator and abort().

void sodium_memzero(void *const pnt, const size_t len) { mbedtls_platform_zeroize(pnt, len); }

int sodium_memcmp(const void *const b1_, const void *const b2_, size_t len) {
  return mbedtls_ct_memcmp(b1_, b2_, len) == 0 ? 0 : -1;
}

int sodium_is_zero(const unsigned char *n, const size_t nlen) {
  unsigned bits = 0;
  for (size_t i = 0; i < nlen; i++) bits |= n[i];
  return bits == 0;
}
