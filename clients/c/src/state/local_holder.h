// What a client keeps between the transactions of one local license, in all its editions.
#ifndef LIC_STATE_LOCAL_HOLDER_H
#define LIC_STATE_LOCAL_HOLDER_H

#include "license/crypto.h"
#include "local/stores.h"

struct local_source;

struct local_holder {
  /** This client's key in the store. It never changes. */
  char key[ID_SIZE];

  // Guarded by the client's lock. Times are monotonic.
  struct local_holder *next;
  /** The edition under which the seats are renewed. */
  const struct local_source *source;
  /** A transaction is running. */
  bool is_busy;
  /** When the next one is due; LONG_AGO_MS after a checkin. */
  int64_t due_ms;
  /** From this wall time on, an expired seat waits for its activation's next file; NEVER_MS if it does not. */
  int64_t retakes_from_ms;
  /** Of the last written transaction. */
  struct time_record record;
  int64_t written_at_ms;

  // Only the running transaction uses these.
  /** The last written transaction has left seats in a store. */
  bool has_stored_seats;
  /** How long the last sync of a draft took. */
  int64_t sync_ms;
  /** The log has said why these stores fail. */
  bool is_passed_over[STORE_KINDS];
};

/** The holder for any edition of the source's license; NULL without one. A shipped trial has its own. */
struct local_holder *local_holder_find(struct local_holder *first, const struct local_source *source);

/** NULL if there is no memory. */
struct local_holder *local_holder_add(struct local_holder **first, const struct local_source *source);

void local_holders_free(struct local_holder *first);

/** What the time of a license depends on. `holder` may be NULL. */
struct time_facts local_holder_facts(const struct local_holder *holder, const struct json *license,
                                     const struct local_store *store, struct instant now);

#endif
