// Every random byte comes from the operating system, so there is no generator whose state a fork could copy.
#include <psa/crypto.h>

#include "license/primitives.h"

#if defined(_WIN32)

#include <windows.h>
// It needs windows.h first.
#include <ntsecapi.h>

bool primitive_random(unsigned char *bytes, size_t length) { return RtlGenRandom(bytes, (ULONG)length); }

#elif defined(__APPLE__)

#include <stdlib.h>

bool primitive_random(unsigned char *bytes, size_t length) {
  arc4random_buf(bytes, length);
  return true;
}

#else

#include <fcntl.h>
#include <sys/syscall.h>
#include <unistd.h>

/** Neither source cuts a request of up to 256 bytes short, and none here is longer. */
bool primitive_random(unsigned char *bytes, size_t length) {
#ifdef SYS_getrandom
  // glibc has a function for it only from 2.25.
  if (syscall(SYS_getrandom, bytes, length, 0) == (long)length) return true;
#endif
  // For kernels before 3.17, and sandboxes that forbid the call.
  int device = open("/dev/urandom", O_RDONLY | O_CLOEXEC);
  if (device < 0) return false;
  bool is_filled = read(device, bytes, length) == (ssize_t)length;
  close(device);
  return is_filled;
}

#endif

psa_status_t mbedtls_psa_external_get_random(mbedtls_psa_external_random_context_t *context, uint8_t *output,
                                             size_t output_size, size_t *output_length) {
  (void)context;
  *output_length = output_size;
  return primitive_random(output, output_size) ? PSA_SUCCESS : PSA_ERROR_INSUFFICIENT_ENTROPY;
}
