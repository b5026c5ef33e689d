// This machine's activations: their records and last attempts, on disk or else in memory. No function here is called
// with the client's lock.
#ifndef LIC_ACTIVATION_ACTIVATIONS_H
#define LIC_ACTIVATION_ACTIVATIONS_H

#include "activation/last_attempt.h"

struct activation_note;

struct activations {
  // These never change once the client is open.
  struct sources *sources;
  const struct site *site;
  /** Of the service, without trailing slashes. Empty if the product has no activation. */
  struct buffer url;
  /** Of the product's first vendor key. */
  char key_id[HASH_SIZE];

  /** Keeps a refresh from restoring an activation that is being removed. Taken before the other locks. */
  struct monitor saving;
  /** Guards the notes. Taken before the lock of the sources. */
  struct monitor monitor;
  struct activation_note *notes;
};

void activations_init(struct activations *activations, struct sources *sources, const struct site *site);
void activations_free(struct activations *activations);

/** `url` is valid or NULL, and the sources have their trust. */
bool activations_configure(struct activations *activations, const char *url, lic_error *error);

/** Checks a key, and writes the body of its activation without the host id and the closing bracket. */
bool activations_begin_request(const struct activations *activations, const char *key, const char *host,
                               struct buffer *body, lic_error *error);

/** The desktop's records that count, for records_free(). A product without the option has none. */
struct record *activations_read(struct activations *activations);

/** The same for hosted seats, and for both kinds. */
struct record *activations_read_hosted(struct activations *activations);
struct record *activations_read_all(struct activations *activations);

/** Whether the record's activation still exists, and with `is_same_edition`, whether this record still counts. */
bool activations_has(struct activations *activations, const struct record *record, bool is_same_edition);

/**
 * Checks and saves the answer to a refresh of `old`, or to an activation if that is NULL. Returns its record, for
 * records_free(), or NULL after a failure. A record that is only in memory comes with the error STORE_FAILED.
 */
struct record *activations_accept(struct activations *activations, const struct buffer *answer,
                                  const struct record *old, lic_error *error);

/** Removes an activation whose place is released. */
bool activations_remove(struct activations *activations, const struct record *record, lic_error *error);

struct last_attempt activations_attempt(struct activations *activations, const struct record *record);

/** Saves nothing if the activation was removed, nor a failure to replace a record that another process has replaced. */
void activations_save_attempt(struct activations *activations, const struct record *record,
                              const struct last_attempt *attempt);

#endif
