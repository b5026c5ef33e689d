// Reads the user database. That may ask a directory service, so forks treat it like the lookup of a name.
#include <pwd.h>
#include <unistd.h>

#include "base/text.h"
#include "system/forks.h"
#include "system/system.h"

enum { PASSWD_BYTES_MAX = 16384 };

struct user {
  struct passwd entry;
  char strings[PASSWD_BYTES_MAX];
};

static bool find_user(struct user *user) {
  struct passwd *found = NULL;
  forks_begin_lookup();
  int error = getpwuid_r(geteuid(), &user->entry, user->strings, sizeof user->strings, &found);
  forks_end_lookup();
  return error == 0 && found != NULL;
}

void system_user_name(struct buffer *name) {
  struct user user;
  if (find_user(&user)) buffer_add_text(name, user.entry.pw_name);
  if (name->length == 0) system_variable("USER", name);
  if (name->length == 0) system_variable("LOGNAME", name);
}

void system_home_directory(struct buffer *path) {
  struct user user;
  if (find_user(&user)) buffer_add_text(path, user.entry.pw_dir);
}
