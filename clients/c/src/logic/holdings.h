// A client's grants and units, their leases (guarantee L1 Lease), and whether licenses still cover them.
#ifndef LIC_LOGIC_HOLDINGS_H
#define LIC_LOGIC_HOLDINGS_H

#include <stdbool.h>

#include "license/tally.h"
#include "logic/checks.h"

enum { REASON_SIZE = 64 };

/** From when leases count. */
struct lease {
  /** Monotonic; LONG_AGO_MS if nothing is confirmed. */
  int64_t start_ms;
  /** The offset between the clocks at that time. */
  int64_t clock_offset_ms;
  /** The server's extension, which `start_ms` includes. */
  int64_t extension_ms;
};

/** A fetch of the license near its expiry. */
struct renewal {
  /** By the wall clock. */
  int64_t due_ms;
  int64_t asked_ms;
  struct origin origin;
};

/** One grant. It is freed once it is neither live nor owned. */
struct holding {
  /** By its id. */
  struct index_entry indexed;
  struct holding *next;
  /** NULL for a seat of a local license. */
  struct holdings *holdings;
  /** Brief steps look only at the holdings that are awake. The others rest. */
  bool is_awake;
  struct holding *next_awake;
  /** The seat that shows its state to the product, or NULL. */
  lic_seat *seat;
  /** The servers may still count it. */
  bool is_live;
  /** A call or a seat points to it. */
  bool is_owned;
  // These never change.
  char id[NAME_SIZE];
  struct wanted wanted;
  struct offer offer;
  bool is_in_grace;
  bool is_overdraft;

  /** Of the newest answer that lists the grant. */
  struct origin origin;
  struct cover cover;
  struct renewal renewal;
  /** Where the use of `cover` is counted; NULL while it is not. */
  struct tally_entry *counted;
  int64_t lease_ms;
  /** The lease of the current binding if that extends the grant. Otherwise it is NULL, and `lease` applies. */
  const struct lease *bound_lease;
  struct lease lease;
  /** When the clocks were first seen skewed from the lease, monotonic; NEVER_MS while they are not. */
  int64_t skewed_since_ms;
  /** Only while the answer to a resume is read: its entry among the grants, and among those that have ended. */
  const struct json *listed;
  const struct json *listed_end;
  /** Monotonic; LONG_AGO_MS if the product reports no activity. */
  int64_t active_at_ms;
  /** Empty until it has ended. Then neither text changes again. */
  char end_reason[REASON_SIZE];
  char end_note[SENTENCE_SIZE];
  /** The servers have ended it, and keep its seats until that is acknowledged. */
  bool is_ending;
  /** It is not given back before `on_change` has been told of its end (guarantee L5 Ending grants). */
  bool awaits_product;
};

struct holdings {
  struct clock *clock;
  struct issuer *issuer;
  /** The oldest first. */
  struct holding *first;
  struct holding *last;
  struct holding *first_awake;
  struct holding *last_awake;
  /** The shortest lease of the held grants that have gone to rest since the last full step; NEVER_MS if none has. */
  int64_t resting_lease_ms;
  struct index by_id;
  /** Grants with a user count apart, since the servers may know the session under a name that any of them equals. */
  struct tally own_seats;
  struct tally users_seats;
  struct tally units;
  /** What the server of the current binding has confirmed. */
  struct lease lease;
};

void holdings_init(struct holdings *holdings, struct issuer *issuer, struct clock *clock);
void holdings_free(struct holdings *holdings);

/** A live and owned holding that is not checked yet; NULL if there is no memory. */
struct holding *holdings_add(struct holdings *holdings, const struct wanted *wanted, const struct json *grant,
                             const struct origin *origin);

/** The live holding with this id, or NULL. */
struct holding *holdings_find(const struct holdings *holdings, const char *id);

/** The shortest lease of the live holdings; NEVER_MS if there are none. */
int64_t holdings_shortest_lease_ms(const struct holdings *holdings);

/** The least extension of the live holdings' leases; 0 if there are none. */
int64_t holdings_extension_ms(const struct holdings *holdings);

/** When the first lease of a live holding runs out, monotonic; NEVER_MS if there are none. */
int64_t holdings_first_expiry_ms(const struct holdings *holdings);

/** Whether the lease of a grant that the product uses has run out. If not, a step is due when one does. */
bool holdings_are_lost(const struct holdings *holdings);

/** From here on, answers extend no grant until it has been checked for their server. */
void holdings_begin_binding(struct holdings *holdings);

/** A quorum has answered a message that was sent then. */
void holdings_confirm(struct holdings *holdings, struct instant sent, int64_t extension_ms);

/** Checks a new holding, which uses the current lease once it is covered. */
struct verdict holdings_check_grant(struct holdings *holdings, struct holding *holding);

/** Checks a consumption, and counts its units if it is covered. */
struct verdict holdings_check_units(struct holdings *holdings, const struct wanted *wanted, const struct offer *offer,
                                    struct origin *origin);

/** Ends the grants that no license covers any more, and frees those that are not needed. */
void holdings_review(struct holdings *holdings);

/** Lets those rest that only an end, a resume or time can change. The first two wake them, as does a full step. */
void holdings_rest(struct holdings *holdings);

/** The first reason stays. `note` may be NULL. */
void holding_end(struct holding *holding, const char *reason, const char *note);

bool holding_has_ended(const struct holding *holding);

/** Whether the grant has ended although nobody has decided that. */
bool holding_ended_by_accident(const struct holding *holding);

#define ANY_OFFSET NEVER_MS

/** Until when seats are held. */
struct term {
  int64_t until_monotonic_ms;
  int64_t until_wall_ms;
  /** Nothing is held while the clocks are skewed from this offset. ANY_OFFSET if that does not matter. */
  int64_t clock_offset_ms;
};

struct term holding_term(const struct holding *holding);

bool term_lasts(struct term term, struct instant now);

/** Whether only skewed clocks void the lease, and it is too early to report that (guarantee L4 Lost). */
bool holding_defers_loss(struct holding *holding, struct clock *clock);

#endif
