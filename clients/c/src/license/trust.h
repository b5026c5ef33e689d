// Decides whether a server belongs to the licensee (docs/reference/protocol.md).
#ifndef LIC_LICENSE_TRUST_H
#define LIC_LICENSE_TRUST_H

#include <stdbool.h>

#include "json/json.h"
#include "lic.h"
#include "license/license.h"

struct trust {
  /** Copies of the options. They never change, so any thread may read them. */
  char *vendor;
  char *vendor_keys;
  char *revoked_licenses;
  char *revoked_server_keys;
  /** The licenses of all welcomes, the newest first. They stay until trust_free(), since seats point into them. */
  struct license *licenses;
};

/** Checks and copies the options about trust. Call trust_free() also after a failure. */
bool trust_init(struct trust *trust, const lic_options *options, lic_error *error);

void trust_free(struct trust *trust);

/** Fails with LICENSE_REVOKED, whose message is a clause, if the product lists the license or the server's key. */
bool trust_check_revoked(const struct trust *trust, const struct license *license, const char *server_key,
                         lic_error *error);

/** Whether a license, which need not be genuine, names another vendor than the product does. */
bool trust_is_foreign(const struct trust *trust, const char *license_text);

/** A verified license, or NULL. */
const struct license *trust_license(const struct trust *trust, const char *hash);

/** What the client has contributed to a connection, and has seen on it. */
struct greeting {
  char nonce[SECRET_SIZE];
  char certificate_hash[HASH_SIZE];
};

/** The license of a server that has signed the greeting. Otherwise NULL, with a clause as the error's message. */
const struct license *trust_check_welcome(struct trust *trust, const struct json *welcome,
                                          const struct greeting *greeting, lic_error *error);

#endif
