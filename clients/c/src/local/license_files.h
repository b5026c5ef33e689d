// Reads license files and directories of them. Each license becomes an attempt, and so does each unreadable path.
#ifndef LIC_LOCAL_LICENSE_FILES_H
#define LIC_LOCAL_LICENSE_FILES_H

#include "local/attempts.h"

enum { LICENSE_FILE_BYTES_MAX = 1250000 };

/** `path` is NULL for the shipped trial. */
void license_files_add_text(struct attempts *attempts, struct sources *sources, const char *path, const char *text);

/** A file or a directory that a setting names. */
void license_files_add_path(struct attempts *attempts, struct sources *sources, const char *path);

/** A license directory, which may be missing, empty or closed to the user. */
void license_files_add_optional(struct attempts *attempts, struct sources *sources, const char *directory);

#endif
