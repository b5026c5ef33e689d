#include <errno.h>
#include <signal.h>
#include <string.h>
#include <unistd.h>

#ifdef __APPLE__
#include <sys/proc.h>
#include <sys/sysctl.h>
#endif

#include "base/text.h"
#include "system/boot.h"
#include "system/files.h"
#include "system/system.h"

#ifdef __APPLE__
static bool add_boot_and_namespace(struct buffer *scope) {
  char id[NAME_SIZE] = "";
  size_t size = sizeof id - 1;
  if (sysctlbyname("kern.bootsessionuuid", id, &size, NULL, 0) != 0 || id[0] == '\0') return false;
  BUFFER_JOIN(scope, id, "\n\n");
  return true;
}

static bool is_zombie(long id) {
  int name[] = {CTL_KERN, KERN_PROC, KERN_PROC_PID, (int)id};
  struct kinfo_proc process;
  size_t size = sizeof process;
  return sysctl(name, 4, &process, &size, NULL, 0) == 0 && size == sizeof process && process.kp_proc.p_stat == SZOMB;
}
#else
enum {
  PROC_FILE_BYTES_MAX = 4096,
  /** The fields of /proc/PID/stat, as proc(5) numbers them. */
  STATE_FIELD = 3,
  THREADS_FIELD = 20,
};

static bool read_link(const char *path, char target[NAME_SIZE]) {
  ssize_t length = readlink(path, target, NAME_SIZE - 1);
  if (length <= 0) return false;
  target[length] = '\0';
  return true;
}

/** After `unshare --pid`, /proc may still show the processes of another namespace. */
static bool is_own_proc(void) {
  char own[NAME_SIZE];
  char shown[NAME_SIZE];
  text_format(own, sizeof own, "%ld", (long)getpid());
  return read_link("/proc/self", shown) && text_equal(own, shown);
}

static bool read_boot_id(char id[NAME_SIZE]) {
  struct buffer content = {0};
  bool is_read = file_read("/proc/sys/kernel/random/boot_id", NAME_SIZE - 1, &content) == 0;
  const char *text = buffer_text(&content);
  bool has_id = is_read && text_next_entry(&text, WHITE_SPACE, id, NAME_SIZE);
  buffer_free(&content);
  return has_id;
}

static bool add_boot_and_namespace(struct buffer *scope) {
  char boot_id[NAME_SIZE];
  char namespace_id[NAME_SIZE];
  if (!is_own_proc() || !read_boot_id(boot_id) || !read_link("/proc/self/ns/pid", namespace_id)) return false;
  BUFFER_JOIN(scope, boot_id, "\n", namespace_id, "\n");
  return true;
}

/** A process whose main thread has exited also has the state Z, but it has further threads. */
static bool shows_zombie(const char *status) {
  // The program's name is in parentheses, and may contain any character.
  const char *fields = strrchr(status, ')');
  if (fields == NULL) return false;
  fields++;
  char field[NAME_SIZE];
  if (!text_next_entry(&fields, " ", field, sizeof field) || !text_is_among(field, "Z X")) return false;
  for (int number = STATE_FIELD; number < THREADS_FIELD; number++) {
    if (!text_next_entry(&fields, " ", field, sizeof field)) return false;
  }
  return text_is_among(field, "0 1");
}

static bool is_zombie(long id) {
  char path[NAME_SIZE];
  struct buffer status = {0};
  text_format(path, sizeof path, "/proc/%ld/stat", id);
  bool is_shown =
      is_own_proc() && file_read(path, PROC_FILE_BYTES_MAX, &status) == 0 && shows_zombie(buffer_text(&status));
  buffer_free(&status);
  return is_shown;
}
#endif

bool boot_add_scope(struct buffer *scope) {
  if (!add_boot_and_namespace(scope)) return false;
  system_host_name(scope);
  return true;
}

bool boot_process_is_dead(long id) { return kill((pid_t)id, 0) == 0 ? is_zombie(id) : errno == ESRCH; }
