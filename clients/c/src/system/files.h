// Small files that are read and replaced as a whole. Functions return 0 or an error number for system_describe().
#ifndef LIC_SYSTEM_FILES_H
#define LIC_SYSTEM_FILES_H

#include <stdbool.h>
#include <stddef.h>

#include "base/buffer.h"

#ifdef _WIN32
#define SLASH "\\"
#else
#define SLASH "/"
#endif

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

/** Adds the names in a directory, each with its zero byte. */
int file_list(const char *path, struct buffer *names);

/** The two halves of file_replace(), for a file that users share. The second fails if the draft is missing. */
int file_create_draft(const char *draft);
int file_commit_draft(const char *path, const char *draft, const struct buffer *content);

/** NULL stands for standard error. A new file is for the owner alone. Failures are ignored. */
void file_append(const char *path, const struct buffer *content);

#endif
