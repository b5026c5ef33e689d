#include <dirent.h>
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

/** On macOS, fsync leaves the data in the drive's cache. Some file systems there have nothing better. */
static int sync_file(int file) {
#ifdef F_FULLFSYNC
  if (fcntl(file, F_FULLFSYNC) != -1) return 0;
#endif
  return fsync(file);
}

/** Makes a rename or a removal durable. Some file systems can't, and then nothing else can. */
static void sync_directory_of(const char *path) {
  char directory[PATH_MAX];
  text_copy(directory, sizeof directory, path);
  strrchr(directory, '/')[1] = '\0';
  int file = open(directory, O_RDONLY | O_CLOEXEC);
  if (file < 0) return;
  sync_file(file);
  close(file);
}

static int write_all(int file, const struct buffer *content) {
  for (size_t written = 0; written < content->length;) {
    ssize_t length = write(file, content->bytes + written, content->length - written);
    if (length < 0 && errno != EINTR) return errno;
    if (length > 0) written += (size_t)length;
  }
  return 0;
}

/** `file` is the result of opening the draft. */
static int replace_with(int file, const char *path, const char *draft, const struct buffer *content) {
  if (file < 0) return errno;
  int error = write_all(file, content);
  if (error == 0 && sync_file(file) != 0) error = errno;
  if (close(file) != 0 && error == 0) error = errno;
  if (error == 0 && rename(draft, path) != 0) error = errno;
  if (error != 0) unlink(draft);
  sync_directory_of(path);
  return error;
}

int file_replace(const char *path, const char *draft, const struct buffer *content) {
  make_directories_of(path);
  return replace_with(open(draft, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, S_IRUSR | S_IWUSR), path, draft, content);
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
    if (!text_equal(directory, "/")) buffer_add_char(absolute, '/');
    while (text_starts_with(path, "./")) path += 2;
  }
  buffer_add_text(absolute, path);
  return absolute->has_failed ? ENOMEM : 0;
}

int file_list(const char *path, struct buffer *names) {
  DIR *directory = opendir(path);
  if (directory == NULL) return errno;
  const struct dirent *entry = NULL;
  for (errno = 0; (entry = readdir(directory)) != NULL; errno = 0)
    buffer_add(names, entry->d_name, strlen(entry->d_name) + 1);
  int error = names->has_failed ? ENOMEM : errno;
  closedir(directory);
  return error;
}

int file_create_draft(const char *draft) {
  make_directories_of(draft);
  int file = open(draft, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0666);
  return file >= 0 && close(file) == 0 ? 0 : errno;
}

int file_commit_draft(const char *path, const char *draft, const struct buffer *content) {
  return replace_with(open(draft, O_WRONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK), path, draft, content);
}

void file_append(const char *path, const struct buffer *content) {
  int flags = O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC | O_NONBLOCK | O_NOCTTY;
  int file = path == NULL ? STDERR_FILENO : open(path, flags, S_IRUSR | S_IWUSR);
  if (file < 0) return;
  write_all(file, content);
  if (path != NULL) close(file);
}
