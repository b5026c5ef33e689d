// Checks the licenses that a client finds, and remembers the verdicts (docs/reference/local-licenses.md, License
// files).
#ifndef LIC_LOCAL_SOURCES_H
#define LIC_LOCAL_SOURCES_H

#include "base/text.h"
#include "license/local_time.h"
#include "license/trust.h"
#include "logic/address.h"
#include "system/system.h"

/** What the names of an activation's files begin with. */
#define RECORD_PREFIX "activated-"

/** One edition of a license in one place. It never changes. */
struct local_source {
  struct local_source *next;
  /** NULL for the shipped trial. */
  char *path;
  char *text;
  struct license *license;
  /** NULL if the license can't be used, and then `failure` says why. */
  const struct json *file;
  lic_error failure;
  /** It can't be used, and names another vendor, or was activated for another machine or signing key. */
  bool is_foreign;
};

struct sources {
  const struct trust *trust;
  bool accepts_local;
  /** How a user gets a license with a key. */
  char advice[SENTENCE_SIZE];
  /** Guards the list. */
  struct monitor monitor;
  /** Replaced editions stay too, since seats point into them. */
  struct local_source *first;
};

/** The trust must outlive the sources. */
void sources_init(struct sources *sources, const struct trust *trust, bool accepts_local);
void sources_free(struct sources *sources);

/** Names the service in the advice, before the first check. */
void sources_advise(struct sources *sources, const char *url);

/** The verdict on the text of one license, which is checked only once. NULL if there is no memory. */
const struct local_source *sources_check(struct sources *sources, const char *path, const char *text);

/** Makes a sentence of an error whose message is a clause. */
bool source_fail(const char *path, const lic_error *cause, lic_error *error);

/** Adds the TLS addresses of a license's servers by rank. Returns false if it has none. */
bool source_add_servers(const struct local_source *source, struct address_list *list);

int64_t source_issued_ms(const struct local_source *source);

/** NULL stands for the servers. */
const char *source_kind(const struct local_source *source);

/** The path, or else the kind. */
const char *source_name(const struct local_source *source);

#endif
