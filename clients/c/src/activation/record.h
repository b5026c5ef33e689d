// The service's answer for a key, and what follows from it (docs/reference/activation.md, Records).
#ifndef LIC_ACTIVATION_RECORD_H
#define LIC_ACTIVATION_RECORD_H

#include "local/site.h"
#include "local/sources.h"

/** What the name of a hosted record's file begins with. Products up to 0.6.0 read no such file. */
#define HOSTED_PREFIX "hosted-"

struct attempts;

struct record {
  struct record *next;
  struct json fields;
  /** The license id, in `fields`. It is safe in the name of a file. */
  const char *id;
  /** It is for hosted seats, so it has no license, no `source` and no machine (hosted_record.h). */
  bool is_hosted;
  /** The name of its files, without the extension. */
  char stem[NAME_SIZE];
  /** OF_USER or OF_MACHINE: where the record is saved, or should be. */
  size_t directory;
  /** The verdict on its license, after record_check(). */
  const struct local_source *source;
  bool is_usable;
};

/** Returns NULL if the text is damaged, or if there is no memory. */
struct record *record_parse(const struct buffer *text);

/** Checks the license as a file in this directory. Returns false if there is no memory. */
bool record_check(struct record *record, struct sources *sources, const struct site *site, size_t directory);

/** The record must be checked. */
bool record_is_of_this_machine(const struct record *record);

/** Adds `hostId` and `cardsVary` to the body of a request, or fails as machine_host_id() does. */
bool record_put_host(struct buffer *body, lic_error *error);

int64_t record_issued_ms(const struct record *record);

/** When the activation expires: LONG_AGO_MS if its license is not usable. */
int64_t record_expiry_ms(const struct record *record);
bool record_is_expired(const struct record *record, int64_t wall_ms);
bool record_is_due(const struct record *record, int64_t wall_ms);

/** The attempt in which this expired activation has denied a call as EXPIRED; otherwise NULL. */
const struct attempt *record_expiry_among(const struct record *record, const struct attempts *attempts,
                                          int64_t wall_ms);

/** The attempt in which this unexpired activation has denied a call for want of a purchase; otherwise NULL. */
const struct attempt *record_lack_among(const struct record *record, const struct attempts *attempts, int64_t wall_ms);

/** Whether the licenses of two desktops' records have the same features, apart from their dates. */
bool record_has_same_features(const struct record *one, const struct record *other);

/** Takes a checked record into a list that is sorted by id, and keeps only the record that counts for each id. */
void records_add(struct record **first, struct record *record);

/** Returns NULL if no record has this id. */
const struct record *records_find(const struct record *first, const char *id);

void records_free(struct record *first);

#endif
