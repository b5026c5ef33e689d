// A key for hosted seats, and the state of its refreshes.
#ifndef LIC_STATE_HOSTED_KEY_H
#define LIC_STATE_HOSTED_KEY_H

#include "activation/last_attempt.h"
#include "state/canceller_state.h"
#include "state/worker_state.h"

/** Why a record is refreshed. Of several causes, the last one in this list counts. */
enum hosted_cause {
  HOSTED_NO_CAUSE,
  /** The record is due, or the key in the variable has none. */
  HOSTED_DUE,
  /** The record's servers are of no use. */
  HOSTED_OUTDATED,
  /** The same, and a call has failed after a server refused its proof. */
  HOSTED_REFUSED,
};

/** An activation, or the key in the vendor's variable. It stays until the client is freed. Times are monotonic. */
struct hosted_key {
  // These never change.
  struct hosted_key *next;
  /** Empty for the key in the variable. */
  char id[NAME_SIZE];
  /** How messages name it. */
  char name[SENTENCE_SIZE];

  // The rest is guarded by the client's lock.
  /** The key in the variable has none until the service has answered. */
  bool has_record;
  /** Which reading of the directories has found the record. */
  uint64_t reading;
  /** By the wall clock, as in the record. */
  int64_t issued_ms;
  int64_t refresh_at_ms;
  /** NULL without a record, or if that has no address for TLS. Held seats then stay at the earlier addresses. */
  struct triad *triad;
  /** Counts the changes of the addresses and the access. */
  unsigned edition;
  /** Of the last call that was kept from the seats, and until when that counts. */
  lic_error outage;
  int64_t outage_until_ms;

  // The refreshes, which hosted_refresh.c makes.
  /** Each key adds a thread to a pool, so a slow request delays no other. */
  struct worker_thread worker;
  struct lic_canceller canceller;
  /** Why a refresh is wanted. The thread that begins it clears this. */
  enum hosted_cause cause;
  bool is_running;
  /** Until when calls wait for a refresh that is due. */
  int64_t awaited_until_ms;
  /** When lost seats next cause a refresh, or a look at the record that another process may have saved. */
  int64_t next_look_ms;
  /** What the service has last said: a copy of an activation's file, and the only one for the key in the variable. */
  struct last_attempt last;
};

/** The keys for hosted seats, which hosted_keys.c keeps. */
struct hosted_keys {
  struct hosted_key *first;
  /** Counts the readings of their records. */
  uint64_t readings;
  /** The key in the vendor's variable, or nothing. It never changes. */
  struct buffer variable;
};

static inline bool hosted_key_is_variable(const struct hosted_key *key) { return key->id[0] == '\0'; }

void hosted_keys_free(struct hosted_keys *keys);

#endif
