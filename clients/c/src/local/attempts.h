// The sources of one call with their results, and what follows from those: whether the trial may be used, and the
// call's error (docs/reference/local-licenses.md, The order).
#ifndef LIC_LOCAL_ATTEMPTS_H
#define LIC_LOCAL_ATTEMPTS_H

#include "local/sources.h"

/** Among equally telling errors, that of the later kind is reported. */
enum attempt_kind { ATTEMPT_FILE, ATTEMPT_SERVERS, ATTEMPT_TRIAL };

struct hosted_key;
struct triad;

struct attempt {
  struct attempt *next;
  enum attempt_kind kind;
  /** Both are NULL for a source that can't be used. It has its `error` from the start. */
  const struct local_source *local;
  struct triad *triad;
  /** Set for hosted seats, which get their triad only when they are asked. The next three members are theirs. */
  struct hosted_key *key;
  /** The key's edition and the monotonic time when they were asked. */
  unsigned edition;
  int64_t asked_ms;
  /** Their failure has started a refresh, which may explain or end it. */
  bool awaits_refresh;
  /** The call has come to this source, and `error` is its result, which may be LIC_OK. */
  bool has_result;
  /** The result is that of an earlier call. */
  bool is_remembered;
  /** The license is foreign, or the welcome of every server that has answered names another vendor. */
  bool is_foreign;
  lic_error error;
  /** The path of a file, or where the addresses of servers are from. */
  char place[];
};

/** It begins as zeros. */
struct attempts {
  struct attempt *first;
  bool lacks_memory;
};

/** Adds a last attempt. `failure` may be NULL. Returns NULL if there is no memory. */
struct attempt *attempts_add(struct attempts *attempts, enum attempt_kind kind, const char *place,
                             const lic_error *failure);

/** Unlinks and frees the attempt that `at` points to. */
void attempts_remove(struct attempt **at);

void attempts_free(struct attempts *attempts);

typedef bool attempt_test(const struct attempt *attempt);

/** Whether the test is true for an attempt that has its result. */
bool attempts_have(const struct attempts *attempts, attempt_test *test);

bool attempt_has_succeeded(const struct attempt *attempt);

/** Whether no trusted server has answered, or the vendor's service keeps the client from hosted seats. */
bool attempt_is_unreached(const struct attempt *attempt);

/** Whether the source works, and lacks the feature, its version or the release. */
bool attempt_is_not_licensed(const struct attempt *attempt);

/** Whether it has reached servers that are trusted. */
bool attempt_is_answered(const struct attempt *attempt);

/** Whether it is a local license without free seats. */
bool attempt_is_full(const struct attempt *attempt);

enum trial_use { TRIAL_MAY_START, TRIAL_GOES_ON, TRIAL_NOT_USED };

enum trial_use attempts_trial_use(const struct attempts *attempts);

/** Whether no server can decide a checkout. */
bool attempts_allow_borrow(const struct attempts *attempts);

/** Makes one error of the failures. It leaves `error` as it is if there are none. */
void attempts_explain(const struct attempts *attempts, lic_error *error);

/** Writes the message and the details of `telling` into another error, with the sources that were tried. */
void attempts_list_sources(const struct attempts *attempts, const lic_error *telling, lic_error *error);

#endif
