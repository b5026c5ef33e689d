// The seats of a service's users: their logins, and as many of them as a large service has.
#include "license/tally.h"
#include "check.h"
#include "license/login.h"
#include "unit.h"

enum { USERS = 10000 };

static void folds_names_without_tables(void) {
  static const char *const cases[][2] = {
      {"A\\B\\Ann@x@y", "ann"},       {"\xC4\xB0pek", "i?pek"},         {"i\xCC\x87pek", "i?pek"},
      {"\xCE\xA3\xE2\xB1\xA5", "??"}, {"\xE6\x9D\x8E", "\xE6\x9D\x8E"}, {"@x", ""},
  };
  for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
    char login[NAME_SIZE];
    login_of(login, cases[i][0]);
    CHECK_FOR(cases[i][0], text_equal(login, cases[i][1]));
  }
}

static void counts_many_users(void) {
  static struct tally_entry *entries[USERS];
  char user[NAME_SIZE];
  struct use use = {.feature = "solve", .version = "1", .amount = 1, .share = {.fields = 1, .user = user}};
  struct tally tally = {0};
  for (int i = 0; i < USERS; i++) {
    text_format(user, sizeof user, "user%d", i);
    CHECK(tally_with(&tally, &use).seats == i + 1);
    entries[i] = tally_add(&tally, &use);
  }
  for (int i = 0; i < USERS; i += 2) tally_remove(entries[i], &use);
  // The pool of a later license replaces theirs.
  use.version = "2";
  struct tallied again = tally_with(&tally, &use);
  CHECK(2 * again.seats == (double)USERS && again.added == 0 && again.sharers == 2);
  tally_free(&tally);
}

void test_tally(void) {
  folds_names_without_tables();
  counts_many_users();
}
