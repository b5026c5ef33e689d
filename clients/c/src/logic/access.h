// What a client proves to the server of hosted seats in each hello (docs/reference/protocol.md, Hosted seats).
#ifndef LIC_LOGIC_ACCESS_H
#define LIC_LOGIC_ACCESS_H

#include <string.h>

#include "base/text.h"
#include "license/crypto.h"

/** The service's secrets have 43 characters. */
enum { ACCESS_SECRET_SIZE = 1025 };

/** All zeros for servers that are not hosted. */
struct access {
  char id[NAME_SIZE];
  char secret[ACCESS_SECRET_SIZE];
};

static inline bool access_is_set(const struct access *access) { return access->id[0] != '\0'; }

static inline bool access_is_personal(const struct access *access) { return strstr(access->id, ".user-") != NULL; }

/** Returns false if there is no memory. */
bool access_prove(char proof[SECRET_SIZE], const struct access *access, const char *nonce,
                  const char *certificate_hash);

#endif
