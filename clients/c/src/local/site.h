// Finds the customer's settings and license directories, in the same places as the other clients
// (docs/reference/local-licenses.md).
#ifndef LIC_LOCAL_SITE_H
#define LIC_LOCAL_SITE_H

#include "base/text.h"
#include "local/setting.h"

/** Two variables and four files. */
enum { SETTINGS_MAX = 6 };

enum { OF_USER, OF_MACHINE, DIRECTORY_COUNT };

struct site_setting {
  struct setting entries;
  /** The variable or the file. */
  char name[SENTENCE_SIZE];
  /** It may be meant for another vendor. */
  bool is_general;
  /** Set if it is malformed or unreadable. Its entries then don't count. */
  lic_error failure;
};

/** It begins as zeros, and does not change after site_find(). */
struct site {
  bool is_offline;
  /** The license directories. One is empty if the product does not search it, or its place is unknown. */
  struct buffer directories[DIRECTORY_COUNT];
  struct site_setting settings[SETTINGS_MAX];
  size_t setting_count;
  /** Empty if the product has no trial, or a setting rules it out. */
  struct buffer trial;
  /** The error of a call without any source. */
  lic_error absence;
};

/** Fails if the client could never have a source. Call site_free() in either case. */
bool site_find(struct site *site, const lic_options *options, lic_error *error);

void site_free(struct site *site);

/** Such as ACME_LICENSE_SERVERS, for the vendor `acme` and the ending `SERVERS`. */
void site_name_variable(char name[NAME_SIZE], const char *vendor, const char *ending);

/** Fails unless the name, which may be NULL, can be a vendor's. */
bool site_check_vendor(const char *vendor, lic_error *error);

#endif
