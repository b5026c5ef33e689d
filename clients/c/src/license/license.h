// The license files of a triad, verified and combined (docs/reference/license-file.md).
#ifndef LIC_LICENSE_LICENSE_H
#define LIC_LICENSE_LICENSE_H

#include <stdbool.h>

#include "json/json.h"
#include "lic.h"
#include "license/crypto.h"
#include "license/entitlements.h"

/** What separates the keys in a list of vendor keys. */
#define KEY_SEPARATORS ", \t\r\n"

enum { LICENSE_FILES_MAX = 32, LICENSE_BYTES_MAX = 2097152 };

struct license {
  /** For the list of its owner. */
  struct license *next;
  char hash[HASH_SIZE];
  /** An array. */
  struct json files;
  struct entitlements entitlements;
};

/**
 * Verifies files that follow each other in a text. Free the result with license_free(). Returns NULL with
 * LICENSE_INVALID, LICENSE_SIGNATURE, LICENSE_SET or CRYPTO_UNSUPPORTED, whose message is a clause such as "its license
 * is malformed".
 */
struct license *license_verify(const char *text, const char *vendor_keys, lic_error *error);

void license_free(struct license *license);

bool license_names_server(const struct license *license, const char *key);

/** Whether the license has a server in common with the earlier one, or supersedes one of its files in effect. */
bool license_succeeds(const struct license *license, const struct license *earlier);

/** Whether a file with this id is active. */
bool license_has_id(const struct license *license, const char *id);

#endif
