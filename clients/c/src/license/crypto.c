#include "license/crypto.h"

#include <openssl/bn.h>
#include <openssl/core_names.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/rand.h>
#include <openssl/rsa.h>
#include <openssl/ssl.h>
#include <openssl/x509.h>
#include <string.h>

#include "base/base64url.h"
#include "system/forks.h"

#define ED25519_PREFIX "ed25519:"
#define RSA_PREFIX "rsa:"

enum { ED25519_KEY_BYTES = 32, RSA_BITS_MIN = 2048, RSA_BITS_MAX = 8192, RSA_SALT_BYTES = 32 };

bool crypto_start(void) {
#ifdef LIC_BUNDLE_OPENSSL
  // A configuration file could load a user's code into the product. A cleanup at exit could free what the client's
  // thread is using. An OpenSSL that is shared with the program is the program's to configure.
  uint64_t options = OPENSSL_INIT_NO_LOAD_CONFIG | OPENSSL_INIT_NO_ATEXIT | OPENSSL_INIT_NO_LOAD_SSL_STRINGS |
                     OPENSSL_INIT_NO_LOAD_CRYPTO_STRINGS;
#else
  uint64_t options = 0;
#endif
  forks_block();
  bool is_started = OPENSSL_init_ssl(options, NULL) == 1;
  forks_unblock();
  return is_started;
}

void crypto_leave_thread(void) {
#ifdef LIC_BUNDLE_OPENSSL
  forks_block();
  OPENSSL_thread_stop();
  forks_unblock();
#endif
}

static void enter_openssl(void) {
  forks_block();
  ERR_set_mark();
}

static void leave_openssl(void) {
  ERR_pop_to_mark();
  forks_unblock();
}

static void write_hex(char *text, const unsigned char *bytes, size_t length) {
  static const char digits[] = DIGITS "abcdef";
  for (size_t i = 0; i < length; i++) {
    *text++ = digits[bytes[i] >> 4U];
    *text++ = digits[bytes[i] & 15U];
  }
  *text = '\0';
}

bool crypto_hash(char hash[HASH_SIZE], const void *bytes, size_t length) {
  unsigned char digest[HASH_SIZE / 2];
  enter_openssl();
  bool is_done = EVP_Digest(bytes, length, digest, NULL, EVP_sha256(), NULL) == 1;
  leave_openssl();
  write_hex(hash, digest, is_done ? sizeof digest : 0);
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

static bool is_strong_rsa_key(const EVP_PKEY *key) {
  BIGNUM *exponent = NULL;
  bool is_strong = EVP_PKEY_is_a(key, "RSA") && EVP_PKEY_get_bits(key) >= RSA_BITS_MIN &&
                   EVP_PKEY_get_bits(key) <= RSA_BITS_MAX &&
                   EVP_PKEY_get_bn_param(key, OSSL_PKEY_PARAM_RSA_E, &exponent) && BN_num_bits(exponent) > 1;
  BN_free(exponent);
  return is_strong;
}

static EVP_PKEY *read_rsa_key(const char *encoded) {
  unsigned char der[KEY_SIZE];
  size_t length = base64url_decode(der, sizeof der, encoded);
  const unsigned char *at = der;
  EVP_PKEY *key = d2i_PUBKEY(NULL, &at, (long)length);
  if (key != NULL && at == der + length && is_strong_rsa_key(key)) return key;
  EVP_PKEY_free(key);
  return NULL;
}

static EVP_PKEY *read_key(const char *text) {
  unsigned char point[ED25519_KEY_BYTES];
  if (decode_point(point, text)) return EVP_PKEY_new_raw_public_key(EVP_PKEY_ED25519, NULL, point, sizeof point);
  return text_starts_with(text, RSA_PREFIX) ? read_rsa_key(text + strlen(RSA_PREFIX)) : NULL;
}

bool crypto_is_identity_key(const char *key) {
  unsigned char point[ED25519_KEY_BYTES];
  return decode_point(point, key);
}

bool crypto_is_key(const char *key) {
  enter_openssl();
  EVP_PKEY *read = read_key(key);
  bool is_key = read != NULL;
  EVP_PKEY_free(read);
  leave_openssl();
  return is_key;
}

static bool begin_verification(EVP_MD_CTX *context, EVP_PKEY *key) {
  if (!EVP_PKEY_is_a(key, "RSA")) return EVP_DigestVerifyInit(context, NULL, NULL, NULL, key) == 1;
  EVP_PKEY_CTX *settings = NULL;
  return EVP_DigestVerifyInit(context, &settings, EVP_sha256(), NULL, key) == 1 &&
         EVP_PKEY_CTX_set_rsa_padding(settings, RSA_PKCS1_PSS_PADDING) > 0 &&
         EVP_PKEY_CTX_set_rsa_pss_saltlen(settings, RSA_SALT_BYTES) > 0;
}

bool crypto_verifies(const char *key, const struct buffer *message, const char *signature) {
  unsigned char bytes[RSA_BITS_MAX / 8];
  size_t length = base64url_decode(bytes, sizeof bytes, signature);
  enter_openssl();
  EVP_PKEY *read = read_key(key);
  EVP_MD_CTX *context = EVP_MD_CTX_new();
  bool is_valid = !message->has_failed && read != NULL && context != NULL && (int)length == EVP_PKEY_get_size(read) &&
                  begin_verification(context, read) &&
                  EVP_DigestVerify(context, bytes, length, (const unsigned char *)message->bytes, message->length) == 1;
  EVP_MD_CTX_free(context);
  EVP_PKEY_free(read);
  leave_openssl();
  return is_valid;
}

static bool fill_randomly(unsigned char *bytes, size_t length) {
  enter_openssl();
  bool is_filled = RAND_bytes(bytes, (int)length) == 1;
  leave_openssl();
  return is_filled;
}

void crypto_random_id(char *id, size_t size) {
  unsigned char bytes[32];
  size_t length = (size - 1) * 3 / 4;
  base64url_encode(id, bytes, fill_randomly(bytes, length) ? length : 0);
}

int64_t crypto_random_up_to(int64_t most) {
  uint64_t bits = 0;
  return fill_randomly((unsigned char *)&bits, sizeof bits) ? (int64_t)(bits % (uint64_t)(most + 1)) : most / 2;
}
