// No function leaves an entry in the thread's queue of errors.
#include "license/primitives.h"

#include <openssl/bn.h>
#include <openssl/core_names.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/rand.h>
#include <openssl/rsa.h>
#include <openssl/ssl.h>
#include <openssl/x509.h>

#include "system/forks.h"

#ifdef LIC_BUNDLE_OPENSSL

/** More than OpenSSL allocates for its tables and a first handshake. */
enum { START_BYTES = 1024 * 1024 };

static bool start_openssl(void) {
  // OpenSSL never repeats a start that has failed, and hangs if it can't allocate its first locks. Without a file and a
  // line, this call records no error, which would start OpenSSL.
  void *room = CRYPTO_malloc(START_BYTES, NULL, 0);
  if (room == NULL) return false;
  OPENSSL_free(room);
  // A configuration file could load a user's code into the product. A cleanup at exit could free what the client's
  // thread is using.
  uint64_t options = OPENSSL_INIT_NO_LOAD_CONFIG | OPENSSL_INIT_NO_ATEXIT | OPENSSL_INIT_NO_LOAD_SSL_STRINGS |
                     OPENSSL_INIT_NO_LOAD_CRYPTO_STRINGS;
  if (OPENSSL_init_ssl(options, NULL) != 1 || OSSL_LIB_CTX_get0_global_default() == NULL) return false;
  // OpenSSL's descriptor of /dev/urandom would survive an exec.
  RAND_keep_random_devices_open(0);
  return true;
}

#else

/** An OpenSSL that is shared with the program is the program's to configure. */
static bool start_openssl(void) { return OPENSSL_init_ssl(0, NULL) == 1; }

#endif

bool primitive_start(void) {
  forks_block();
  bool is_started = start_openssl();
  forks_unblock();
  return is_started;
}

void primitive_leave_thread(void) {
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

bool primitive_sha256(unsigned char digest[SHA256_BYTES], struct span message) {
  enter_openssl();
  bool is_done = EVP_Digest(message.bytes, message.length, digest, NULL, EVP_sha256(), NULL) == 1;
  leave_openssl();
  return is_done;
}

bool primitive_hmac_sha256(unsigned char digest[SHA256_BYTES], struct span key, struct span message) {
  enter_openssl();
  bool is_done = HMAC(EVP_sha256(), key.bytes, (int)key.length, message.bytes, message.length, digest, NULL) != NULL;
  leave_openssl();
  return is_done;
}

static bool is_strong_rsa_key(const EVP_PKEY *key) {
  BIGNUM *exponent = NULL;
  bool is_strong = EVP_PKEY_is_a(key, "RSA") && EVP_PKEY_get_bits(key) >= RSA_BITS_MIN &&
                   EVP_PKEY_get_bits(key) <= RSA_BITS_MAX &&
                   EVP_PKEY_get_bn_param(key, OSSL_PKEY_PARAM_RSA_E, &exponent) && BN_num_bits(exponent) > 1;
  BN_free(exponent);
  return is_strong;
}

static EVP_PKEY *read_rsa_key(struct span der) {
  const unsigned char *at = der.bytes;
  EVP_PKEY *key = d2i_PUBKEY(NULL, &at, (long)der.length);
  if (key != NULL && at == der.bytes + der.length && is_strong_rsa_key(key)) return key;
  EVP_PKEY_free(key);
  return NULL;
}

bool primitive_is_rsa_key(struct span der) {
  enter_openssl();
  EVP_PKEY *key = read_rsa_key(der);
  bool is_key = key != NULL;
  EVP_PKEY_free(key);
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

static bool verifies(EVP_PKEY *key, struct span message, struct span signature) {
  EVP_MD_CTX *context = EVP_MD_CTX_new();
  bool is_valid = key != NULL && context != NULL && (int)signature.length == EVP_PKEY_get_size(key) &&
                  begin_verification(context, key) &&
                  EVP_DigestVerify(context, signature.bytes, signature.length, message.bytes, message.length) == 1;
  EVP_MD_CTX_free(context);
  return is_valid;
}

bool primitive_rsa_verifies(struct span der, struct span message, struct span signature) {
  enter_openssl();
  EVP_PKEY *key = read_rsa_key(der);
  bool is_valid = verifies(key, message, signature);
  EVP_PKEY_free(key);
  leave_openssl();
  return is_valid;
}

bool primitive_ed25519_verifies(const unsigned char point[ED25519_KEY_BYTES], struct span message,
                                struct span signature) {
  enter_openssl();
  EVP_PKEY *key = EVP_PKEY_new_raw_public_key(EVP_PKEY_ED25519, NULL, point, ED25519_KEY_BYTES);
  bool is_valid = verifies(key, message, signature);
  EVP_PKEY_free(key);
  leave_openssl();
  return is_valid;
}

bool primitive_is_offered(const char *type) {
#ifdef LIC_BUNDLE_OPENSSL
  // The private copy reads no configuration, so a fetch could fail only for lack of memory.
  (void)type;
  return true;
#else
  enter_openssl();
  EVP_KEYMGMT *keys = EVP_KEYMGMT_fetch(NULL, type, NULL);
  EVP_SIGNATURE *signatures = EVP_SIGNATURE_fetch(NULL, type, NULL);
  bool is_offered = keys != NULL && signatures != NULL;
  EVP_KEYMGMT_free(keys);
  EVP_SIGNATURE_free(signatures);
  leave_openssl();
  return is_offered;
#endif
}

bool primitive_random(unsigned char *bytes, size_t length) {
  enter_openssl();
  bool is_filled = RAND_bytes(bytes, (int)length) == 1;
  leave_openssl();
  return is_filled;
}
