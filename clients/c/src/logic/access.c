#include "logic/access.h"

bool access_prove(char proof[SECRET_SIZE], const struct access *access, const char *nonce,
                  const char *certificate_hash) {
  struct buffer message = {0};
  BUFFER_JOIN(&message, "lic-access-v1\n", access->id, "\n", nonce, "\n", certificate_hash);
  bool is_done = crypto_hmac(proof, access->secret, &message);
  buffer_free(&message);
  return is_done;
}
