// An OpenSSL provider with the algorithms of the default provider, except the one that WITHOUT_ALGORITHM names.
// Without ED25519, it resembles the FIPS provider of RHEL 9. It uses the OpenSSL of the program that loads it.
#include <openssl/core_dispatch.h>
#include <openssl/crypto.h>
#include <openssl/provider.h>
#include <stdlib.h>
#include <string.h>

enum { ALGORITHMS_MAX = 256 };

static OSSL_PROVIDER *complete;
static OSSL_ALGORITHM key_types[ALGORITHMS_MAX];
static OSSL_ALGORITHM signatures[ALGORITHMS_MAX];
static OSSL_ALGORITHM derivations[ALGORITHMS_MAX];

static void copy_others(OSSL_ALGORITHM *kept, int operation, const char *name) {
  int no_cache = 0;
  const OSSL_ALGORITHM *one = OSSL_PROVIDER_query_operation(complete, operation, &no_cache);
  for (; one->algorithm_names != NULL; one++) {
    if (strncmp(one->algorithm_names, name, strlen(name)) != 0) *kept++ = *one;
  }
}

static const OSSL_ALGORITHM *query(void *context, int operation, int *no_cache) {
  (void)context;
  *no_cache = 0;
  if (operation == OSSL_OP_KEYMGMT) return key_types;
  if (operation == OSSL_OP_SIGNATURE) return signatures;
  if (operation == OSSL_OP_KDF) return derivations;
  return OSSL_PROVIDER_query_operation(complete, operation, no_cache);
}

static int capabilities(void *context, const char *name, OSSL_CALLBACK *callback, void *argument) {
  (void)context;
  return OSSL_PROVIDER_get_capabilities(complete, name, callback, argument);
}

int OSSL_provider_init(const OSSL_CORE_HANDLE *core, const OSSL_DISPATCH *in, const OSSL_DISPATCH **out,
                       void **context) {
  static const OSSL_DISPATCH functions[] = {
      {OSSL_FUNC_PROVIDER_QUERY_OPERATION, (void (*)(void))query},
      {OSSL_FUNC_PROVIDER_GET_CAPABILITIES, (void (*)(void))capabilities},
      {0, NULL},
  };
  (void)core;
  (void)in;
  const char *name = getenv("WITHOUT_ALGORITHM");
  complete = OSSL_PROVIDER_load(OSSL_LIB_CTX_new(), "default");
  if (name == NULL || complete == NULL) return 0;
  copy_others(key_types, OSSL_OP_KEYMGMT, name);
  copy_others(signatures, OSSL_OP_SIGNATURE, name);
  copy_others(derivations, OSSL_OP_KDF, name);
  *context = OSSL_PROVIDER_get0_provider_ctx(complete);
  *out = functions;
  return 1;
}
