// The product's handle of a grant or a borrow. The client's thread publishes its state, so reading that needs no lock.
#ifndef LIC_API_SEAT_H
#define LIC_API_SEAT_H

#include "api/borrowed.h"
#include "api/client.h"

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

/** Made before a call, so that nothing can fail after it. Open it, or free() it. NULL after a failure. */
lic_seat *seat_new(lic_client *client, const lic_request *request, lic_error *error);

/** Frees a seat that is checked in. */
void seat_free(lic_seat *seat);

// All functions below need the client's lock.

void seat_open_granted(lic_seat *seat, lic_client *client, struct holding *holding);
void seat_open_borrowed(lic_seat *seat, lic_client *client, struct borrowed *borrowed, int32_t count);

void seat_replace_holding(lic_seat *seat, struct holding *holding);

/** Visits all seats, or in a brief step those whose grants are awake. */
void seats_visit(const lic_client *client, void (*visit)(lic_seat *seat));

/** Marks a seat whose lease has run out as lost, before an end can hide that (guarantee L4 Lost). */
void seat_notice_loss(lic_seat *seat);

/** Passes the product's reports of activity to the engine. */
void seat_report_activity(lic_seat *seat);

/** Brings the published state up to date, and sets the alarm for the end of its term. */
void seat_step(lic_seat *seat);

/** Ends all seats as checked in. */
void seats_end_all(lic_client *client);

/** Ends the seats of a borrow that is about to be returned. */
void seats_end_borrow(lic_client *client, const char *borrow_id);

#endif
