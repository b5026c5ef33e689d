// This machine's activations: their records on disk, and what a client remembers about them. No function here is
// called with the client's lock.
#ifndef LIC_ACTIVATION_ACTIVATIONS_H
#define LIC_ACTIVATION_ACTIVATIONS_H

#include "activation/record.h"

struct activation_note;

struct activations {
  /** Keeps a refresh from restoring an activation that is being removed. Taken before the other locks. */
  struct monitor saving;
  /** Guards the notes. Taken before the lock of the sources. */
  struct monitor monitor;
  struct activation_note *notes;
};

void activations_init(struct activations *activations);
void activations_free(struct activations *activations);

/** The records that count, for records_free(). A product without the option has none. */
struct record *activations_read(lic_client *client);

/**
 * Checks and saves the answer to a refresh of `old`, or to an activation if that is NULL. Returns its record, for
 * records_free(), or NULL after a failure.
 */
struct record *activations_accept(lic_client *client, const struct buffer *answer, const struct record *old,
                                  lic_error *error);

/** Removes an activation whose place is released. */
bool activations_remove(lic_client *client, const struct record *record, lic_error *error);

/** Lets the seats that are held continue under the latest records, whichever process has fetched them. */
void activations_continue_seats(lic_client *client);

/** Pauses the automatic refreshes of an activation. `problem` is NULL if no refresh has failed. */
void activations_pause(lic_client *client, const char *id, const lic_error *problem);
bool activations_is_paused(lic_client *client, const char *id);

/** Copies the error of this client's last refresh, and returns whether there is one. */
bool activations_problem(lic_client *client, const char *id, lic_error *problem);

#endif
