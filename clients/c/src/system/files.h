// Small files that are read and replaced as a whole. Functions return 0 or an error number for system_describe().
#ifndef LIC_SYSTEM_FILES_H
#define LIC_SYSTEM_FILES_H

#include <stdbool.h>
#include <stddef.h>

#include "base/buffer.h"

/** Fails for anything but a regular file of at most `bytes_max` bytes. */
int file_read(const char *path, size_t bytes_max, struct buffer *content);

/** Whether an error of file_read() means that there is no such file. */
bool file_is_missing(int error_number);

/** False also if the path is in a directory that this user may not enter. */
bool file_exists(const char *path);

/**
 * Writes `draft`, which must not exist, and renames it to `path`: atomically, durably, and where the system has modes,
 * for the owner alone. It makes missing directories. Both paths are absolute.
 */
int file_replace(const char *path, const char *draft, const struct buffer *content);

/** A missing file is no error. */
int file_remove(const char *path);

/** Makes a path independent of the working directory. */
int file_absolute_path(const char *path, struct buffer *absolute);

#endif
