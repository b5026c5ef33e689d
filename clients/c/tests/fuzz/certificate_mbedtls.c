// For libFuzzer: no certificate makes an arbitrary signature valid, or the parser read outside it.
#include "network/certificate_mbedtls.h"

#include <stdint.h>

#include "../check.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length) {
  static const unsigned char arbitrary[64] = {2};
  const struct span signature = {arbitrary, sizeof arbitrary};
  const struct span der = {bytes, length};
  for (size_t i = 0; i < SCHEME_COUNT; i++) CHECK(!certificate_verifies(der, certificate_scheme(i), der, signature));
  return 0;
}
