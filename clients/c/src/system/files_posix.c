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
#include "system/system.h"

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

bool file_lacks_space(int error_number) {
  return error_number == ENOSPC || error_number == EDQUOT || error_number == EFBIG;
}

bool file_exists(const char *path) {
  struct stat status;
  return stat(path, &status) == 0;
}

bool file_is_empty(const char *path) {
  struct stat status;
  return stat(path, &status) == 0 && status.st_size == 0;
}

/** The length of the longest part of an absolute path that exists, and its status. */
static size_t find_existing(const char *path, struct stat *status) {
  char part[PATH_MAX];
  *status = (struct stat){0};
  text_copy(part, sizeof part, path);
  while (stat(part[0] == '\0' ? "/" : part, status) != 0 && strchr(part, '/') != NULL) *strrchr(part, '/') = '\0';
  return strlen(part);
}

bool file_would_lock_out(const char *path) {
  struct stat parent;
  return geteuid() == 0 && find_existing(path, &parent) < strlen(path) && parent.st_uid != 0;
}

/** chmod() would follow a link that the parent's owner has put in the directory's place. */
static int make_with_mode(const char *path, mode_t mode) {
  if (mkdir(path, mode) != 0) return errno == EEXIST ? 0 : errno;
  int directory = open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
  if (directory < 0) return errno;
  fchmod(directory, mode);
  close(directory);
  return 0;
}

int file_make_directory(const char *path, enum directory_use use) {
  char part[PATH_MAX];
  struct stat parent;
  size_t length = find_existing(path, &parent);
  bool locks_out = file_would_lock_out(path);
  if (strlen(path) >= sizeof part) return ENAMETOOLONG;
  if (use == DIRECTORY_OF_USER && locks_out) return EPERM;
  mode_t mode = use == DIRECTORY_OF_MACHINE ? 0755 : 0700;
  if (use == DIRECTORY_SHARED && (locks_out || (parent.st_mode & S_IWOTH) != 0)) mode = 0777;
  int error = 0;
  while (error == 0 && path[length] != '\0') {
    length += 1 + strcspn(path + length + 1, "/");
    text_copy(part, length + 1, path);
    error = make_with_mode(part, mode);
  }
  return error;
}

static void directory_of(const char *path, char directory[PATH_MAX]) {
  text_copy(directory, PATH_MAX, path);
  strrchr(directory, '/')[1] = '\0';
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
  directory_of(path, directory);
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

int file_rename(const char *from, const char *to) {
  if (rename(from, to) != 0) return errno;
  sync_directory_of(to);
  return 0;
}

/** `file` is the result of opening the draft. */
static int replace_with(int file, const char *path, const char *draft, const struct buffer *content, int64_t *sync_ms) {
  if (file < 0) return errno;
  int error = write_all(file, content);
  if (error == 0) {
    int64_t start_ms = system_now().monotonic_ms;
    if (sync_file(file) != 0) error = errno;
    *sync_ms = system_now().monotonic_ms - start_ms;
  }
  if (close(file) != 0 && error == 0) error = errno;
  if (error == 0) error = file_rename(draft, path);
  if (error != 0) unlink(draft);
  return error;
}

int file_replace(const char *path, const char *draft, const struct buffer *content) {
  char directory[PATH_MAX];
  int64_t sync_ms = 0;
  directory_of(path, directory);
  int error = file_make_directory(directory, DIRECTORY_PRIVATE);
  if (error != 0) return error;
  return replace_with(open(draft, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600), path, draft, content, &sync_ms);
}

int file_remove(const char *path) {
  if (unlink(path) != 0) return file_is_missing(errno) ? 0 : errno;
  sync_directory_of(path);
  return 0;
}

int file_check_removal(const char *path) {
  // POSIX declares S_ISVTX only as an extension.
  enum { STICKY = 01000 };
  char directory[PATH_MAX];
  struct stat file;
  struct stat parent;
  if (lstat(path, &file) != 0) return file_is_missing(errno) ? 0 : errno;
  directory_of(path, directory);
  if (faccessat(AT_FDCWD, directory, W_OK | X_OK, AT_EACCESS) != 0 || stat(directory, &parent) != 0) return errno;
  uid_t user = geteuid();
  bool is_owner = user == 0 || user == file.st_uid || user == parent.st_uid;
  return is_owner || (parent.st_mode & STICKY) == 0 ? 0 : EPERM;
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
  int file = open(draft, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644);
  if (file < 0) return errno;
  // It fails on a file system without modes, which needs none.
  fchmod(file, 0644);
  return close(file) == 0 ? 0 : errno;
}

int file_commit_draft(const char *path, const char *draft, const struct buffer *content, int64_t *sync_ms) {
  return replace_with(open(draft, O_WRONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK), path, draft, content, sync_ms);
}

int file_remove_draft(const char *draft) { return unlink(draft) == 0 || file_is_missing(errno) ? 0 : errno; }

void file_append(const char *path, const struct buffer *content) {
  int flags = O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC | O_NONBLOCK | O_NOCTTY;
  int file = path == NULL ? STDERR_FILENO : open(path, flags, S_IRUSR | S_IWUSR);
  if (file < 0) return;
  write_all(file, content);
  if (path != NULL) close(file);
}
