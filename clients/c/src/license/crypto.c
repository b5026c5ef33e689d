#include "license/crypto.h"

#include <string.h>

#include "base/base64url.h"
#include "base/failure.h"
#include "license/primitives.h"

#define ED25519_PREFIX "ed25519:"
#define RSA_PREFIX "rsa:"

bool crypto_start(void) { return primitive_start(); }

void crypto_leave_thread(void) { primitive_leave_thread(); }

static void write_hex(char *text, const unsigned char *bytes, size_t length) {
  static const char digits[] = DIGITS "abcdef";
  for (size_t i = 0; i < length; i++) {
    *text++ = digits[bytes[i] >> 4U];
    *text++ = digits[bytes[i] & 15U];
  }
  *text = '\0';
}

bool crypto_hash(char hash[HASH_SIZE], const void *bytes, size_t length) {
  unsigned char digest[SHA256_BYTES];
  bool is_done = primitive_sha256(digest, (struct span){bytes, length});
  write_hex(hash, digest, is_done ? sizeof digest : 0);
  return is_done;
}

bool crypto_hash_base64url(char hash[SECRET_SIZE], const struct buffer *message) {
  unsigned char digest[SHA256_BYTES];
  struct span content = {(const unsigned char *)message->bytes, message->length};
  bool is_done = !message->has_failed && primitive_sha256(digest, content);
  base64url_encode(hash, digest, is_done ? sizeof digest : 0);
  return is_done;
}

bool crypto_hmac(char code[SECRET_SIZE], const char *key, const struct buffer *message) {
  unsigned char digest[SHA256_BYTES];
  struct span secret = {(const unsigned char *)key, strlen(key)};
  struct span content = {(const unsigned char *)message->bytes, message->length};
  bool is_done = !message->has_failed && primitive_hmac_sha256(digest, secret, content);
  base64url_encode(code, digest, is_done ? sizeof digest : 0);
  return is_done;
}

/** Under a point of small order, OpenSSL accepts forged signatures. A coordinate out of range is a second spelling. */
static bool is_weak_point(const unsigned char point[ED25519_KEY_BYTES]) {
  static const char *const small_order[] = {
      "0000000000000000000000000000000000000000000000000000000000000000",
      "0000000000000000000000000000000000000000000000000000000000000001",
      "05fc536d880238b13933c6d305acdfd5f098eff289f4c345b027b2c28f95e826",
      "7a03ac9277fdc74ec6cc392cfa53202a0f67100d760b3cba4fd84d3d706a17c7",
  };
  // The prime minus one is of small order too.
  static const char first_refused[] = "7fffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffec";
  unsigned char big_endian[ED25519_KEY_BYTES];
  for (size_t i = 0; i < ED25519_KEY_BYTES; i++) big_endian[i] = point[ED25519_KEY_BYTES - 1 - i];
  big_endian[0] &= 0x7FU;
  char y[2 * ED25519_KEY_BYTES + 1];
  write_hex(y, big_endian, sizeof big_endian);
  for (size_t i = 0; i < sizeof small_order / sizeof *small_order; i++) {
    if (text_equal(y, small_order[i])) return true;
  }
  return strcmp(y, first_refused) >= 0;
}

static bool decode_point(unsigned char point[ED25519_KEY_BYTES], const char *key) {
  return text_starts_with(key, ED25519_PREFIX) &&
         base64url_decode(point, ED25519_KEY_BYTES, key + strlen(ED25519_PREFIX)) == ED25519_KEY_BYTES &&
         !is_weak_point(point);
}

/** Empty if the text is no RSA key. */
static struct span decode_rsa_key(unsigned char der[KEY_SIZE], const char *key) {
  bool is_rsa = text_starts_with(key, RSA_PREFIX);
  return (struct span){der, is_rsa ? base64url_decode(der, KEY_SIZE, key + strlen(RSA_PREFIX)) : 0};
}

bool crypto_is_identity_key(const char *key) {
  unsigned char point[ED25519_KEY_BYTES];
  return decode_point(point, key);
}

bool crypto_is_key(const char *key) {
  unsigned char der[KEY_SIZE];
  return crypto_is_identity_key(key) || primitive_is_rsa_key(decode_rsa_key(der, key));
}

bool crypto_verifies(const char *key, const struct buffer *message, const char *signature) {
  if (message->has_failed) return false;
  unsigned char key_bytes[KEY_SIZE];
  unsigned char bytes[RSA_BITS_MAX / 8];
  struct span decoded = {bytes, base64url_decode(bytes, sizeof bytes, signature)};
  struct span content = {(const unsigned char *)message->bytes, message->length};
  return decode_point(key_bytes, key) ? primitive_ed25519_verifies(key_bytes, content, decoded)
                                      : primitive_rsa_verifies(decode_rsa_key(key_bytes, key), content, decoded);
}

static bool fail_unsupported(lic_error *error, const char *algorithm) {
  return fail(error, "CRYPTO_UNSUPPORTED",
              "this machine's OpenSSL refuses %s signatures, as it may in FIPS mode. Ask the vendor for a build with "
              "lic's released C library, which contains its own OpenSSL",
              algorithm);
}

bool crypto_check_offered(const char *keys, lic_error *error) {
  if (strstr(keys, ED25519_PREFIX) != NULL && !primitive_is_offered("ED25519"))
    return fail_unsupported(error, "Ed25519");
  return strstr(keys, RSA_PREFIX) == NULL || primitive_is_offered("RSA") || fail_unsupported(error, "RSA-PSS");
}

void crypto_random_id(char *id, size_t size) {
  unsigned char bytes[32];
  size_t length = (size - 1) * 3 / 4;
  base64url_encode(id, bytes, primitive_random(bytes, length) ? length : 0);
}

int64_t crypto_random_up_to(int64_t most) {
  uint64_t bits = 0;
  return primitive_random((unsigned char *)&bits, sizeof bits) ? (int64_t)(bits % (uint64_t)(most + 1)) : most / 2;
}
