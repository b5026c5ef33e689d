// The files of activations in the license directories: records, their licenses, and pauses.
#ifndef LIC_ACTIVATION_RECORD_FILES_H
#define LIC_ACTIVATION_RECORD_FILES_H

#include "activation/record.h"

/** Adds this machine's records in one directory to a list. */
void record_files_read(struct record **first, struct sources *sources, const struct site *site, size_t directory);

/** Saves the record's text and its license in the record's directory, or adds the reason to `causes`. */
bool record_files_save(const struct site *site, const struct record *record, const struct buffer *text,
                       struct buffer *causes);

/** Removes the files of the record's id from both directories, and adds a reason to `causes` for each that remains. */
void record_files_remove(const struct site *site, const struct record *record, struct buffer *causes);

/** When a process of this user has paused the activation, by the wall clock; otherwise LONG_AGO_MS. */
int64_t record_files_read_pause(const struct site *site, const char *id);

/** LONG_AGO_MS ends the pause. Failures are ignored. */
void record_files_write_pause(const struct site *site, const char *id, int64_t wall_ms);

#endif
