#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/text.h"
#include "system/files.h"

static int read_all(int file, size_t bytes_max, struct buffer *content) {
  struct stat status;
  if (fstat(file, &status) != 0) return errno;
  if (!S_ISREG(status.st_mode)) return S_ISDIR(status.st_mode) ? EISDIR : EINVAL;
  for (;;) {
    char bytes[4096];
    ssize_t length = read(file, bytes, sizeof bytes);
    if (length == 0) return content->has_failed ? ENOMEM : 0;
    if (length < 0 && errno != EINTR) return errno;
    if (length > 0) buffer_add(content, bytes, (size_t)length);
    if (content->length > bytes_max) return EFBIG;
  }
}

int file_read(const char *path, size_t bytes_max, struct buffer *content) {
  // Without O_NONBLOCK, a named pipe would block.
  int file = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  if (file < 0) return errno;
  int error = read_all(file, bytes_max, content);
  close(file);
  return error;
}

bool file_is_missing(int error_number) { return error_number == ENOENT || error_number == ENOTDIR; }

bool file_exists(const char *path) {
  struct stat status;
  return stat(path, &status) == 0;
}

/** A failure shows when the file is made. */
static void make_directories_of(const char *path) {
  char directory[PATH_MAX];
  text_copy(directory, sizeof directory, path);
  for (char *slash = strchr(directory + 1, '/'); slash != NULL; slash = strchr(slash + 1, '/')) {
    *slash = '\0';
    if (!file_exists(directory)) mkdir(directory, S_IRWXU);
    *slash = '/';
  }
}

/** Makes a rename or a removal durable. Some file systems can't, and then nothing else can. */
static void sync_directory_of(const char *path) {
  char directory[PATH_MAX];
  text_copy(directory, sizeof directory, path);
  strrchr(directory, '/')[1] = '\0';
  int file = open(directory, O_RDONLY | O_CLOEXEC);
  if (file < 0) return;
  fsync(file);
  close(file);
}

static int write_all(int file, const struct buffer *content) {
  for (size_t written = 0; written < content->length;) {
    ssize_t length = write(file, content->bytes + written, content->length - written);
    if (length < 0 && errno != EINTR) return errno;
    if (length > 0) written += (size_t)length;
  }
  return fsync(file) == 0 ? 0 : errno;
}

int file_replace(const char *path, const char *draft, const struct buffer *content) {
  make_directories_of(path);
  int file = open(draft, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, S_IRUSR | S_IWUSR);
  if (file < 0) return errno;
  int error = write_all(file, content);
  if (close(file) != 0 && error == 0) error = errno;
  if (error == 0 && rename(draft, path) != 0) error = errno;
  if (error != 0) unlink(draft);
  sync_directory_of(path);
  return error;
}

int file_remove(const char *path) {
  if (unlink(path) != 0) return file_is_missing(errno) ? 0 : errno;
  sync_directory_of(path);
  return 0;
}

int file_absolute_path(const char *path, struct buffer *absolute) {
  if (path[0] != '/') {
    char directory[PATH_MAX];
    if (getcwd(directory, sizeof directory) == NULL) return errno;
    buffer_add_text(absolute, directory);
    buffer_add_char(absolute, '/');
  }
  buffer_add_text(absolute, path);
  return absolute->has_failed ? ENOMEM : 0;
}
