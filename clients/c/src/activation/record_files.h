// The files of activations in the license directories: records, their licenses, and last attempts.
#ifndef LIC_ACTIVATION_RECORD_FILES_H
#define LIC_ACTIVATION_RECORD_FILES_H

#include "activation/record.h"

/** A path that can be returned by value. It is empty if its directory is unknown, or if it would be too long. */
struct record_path {
  char text[LIC_PATH_SIZE];
};

/** Adds this machine's records in one directory to a list, if their names have the prefix. */
void record_files_read(struct record **first, struct sources *sources, const struct site *site, size_t directory,
                       const char *prefix);

/** Saves the record's text and its license in the record's directory, or adds the reason to `causes`. */
bool record_files_save(const struct site *site, const struct record *record, const struct buffer *text,
                       struct buffer *causes);

/** Fails with STORE_FAILED unless this user can remove the records of this id from both directories. */
bool record_files_check_removal(const struct site *site, const struct record *record, lic_error *error);

/** Removes the files of the record's id from both directories, and adds a reason to `causes` for each that remains. */
void record_files_remove(const struct site *site, const struct record *record, struct buffer *causes);

struct record_path record_files_attempt_path(const struct site *site, const struct record *record, const char *key_id);

bool record_files_write_attempt(const struct site *site, const char *path, const struct buffer *text);

#endif
