// The product's handle of a grant or a borrow. The client's thread publishes its state, so reading that needs no lock.
#ifndef LIC_STATE_SEAT_STATE_H
#define LIC_STATE_SEAT_STATE_H

#include "logic/holdings.h"
#include "system/system.h"

struct borrowed;
struct call;
struct local_holder;
struct local_source;
struct triad;

struct lic_seat {
  // These never change. The seat owns one of `first` and `borrowed`, which keep its texts alive.
  lic_client *client;
  struct holding *first;
  /** Set for a seat of servers. */
  struct triad *triad;
  /** Set for a seat of a local license. The engine does not know its holdings. */
  const struct local_source *local;
  struct local_holder *holder;
  struct borrowed *borrowed;
  const struct offer *offer;
  struct covered terms;
  int32_t count;
  int64_t waited_ms;
  void (*on_change)(void *context, lic_seat *seat, lic_state state);
  void *context;

  // Guarded by the client's lock.
  lic_seat *next;
  lic_seat *previous;
  /** `first`, or the grant that was taken in its place. It stays the same once the seat has ended. */
  struct holding *holding;
  /** Why a local seat ends if the running transaction is written; NULL if it stays. */
  const char *planned_end;
  bool retakes;
  /** The pending checkout for that, or when the next is due. */
  struct call *retake;
  int64_t retake_at_ms;
  lic_state announced;
  /** `on_change` has yet to be told of a loss, even if the seat is held again by now. */
  bool owes_loss;
  bool is_checked_in;
  /** It was checked in during its `on_change`, and is freed when that returns. */
  bool is_abandoned;
  void (*on_freed)(void *context);

  /** The lic_state as of the last step. A seat that is held then is held as long as its term lasts. */
  struct atomic state;
  struct atomic until_monotonic_ms;
  struct atomic until_wall_ms;
  struct atomic clock_offset_ms;
  /** Written by the product. */
  struct atomic active_at_ms;
  /** The product has asked for the state while the seat was lost, so it may wait for LIC_HOLDING in `on_change`. */
  struct atomic was_seen_lost;
};

/** With the lock: whether the seat's grant has ended, and the seat counts as lost until it has another. */
bool seat_wants_retake(const lic_seat *seat);

#endif
