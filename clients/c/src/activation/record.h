// The service's answer for one machine, and what follows from it (docs/reference/activation.md, Records).
#ifndef LIC_ACTIVATION_RECORD_H
#define LIC_ACTIVATION_RECORD_H

#include "local/site.h"
#include "local/sources.h"

#define RECORD_PREFIX "activated-"

struct record {
  struct record *next;
  struct json fields;
  /** The license id, in `fields`. It is safe in the name of a file. */
  const char *id;
  /** The name of its two files, without the extension. */
  char stem[NAME_SIZE];
  /** OF_USER or OF_MACHINE: where the record is saved, or should be. */
  size_t directory;
  /** The verdict on its license, after record_check(). */
  const struct local_source *source;
  bool is_usable;
  /** Only the refresher sets these. */
  bool is_paused;
  bool is_chosen;
};

/** Each stage implies the earlier ones. */
enum record_stage { RECORD_FRESH, RECORD_DUE, RECORD_URGENT, RECORD_SPENT };

/** Returns NULL if the text is damaged, or if there is no memory. */
struct record *record_parse(const struct buffer *text);

/** Checks the license as a file in this directory. Returns false if there is no memory. */
bool record_check(struct record *record, struct sources *sources, const struct site *site, size_t directory);

/** The record must be checked. */
bool record_is_of_this_machine(const struct record *record);

enum record_stage record_stage(const struct record *record, int64_t wall_ms);

/** Takes a checked record into a list that is sorted by id, and keeps only the record that counts for each id. */
void records_add(struct record **first, struct record *record);

/** Returns NULL if no record has this id. */
const struct record *records_find(const struct record *first, const char *id);

void records_free(struct record *first);

#endif
