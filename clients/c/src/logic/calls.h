// The pending requests of a client, from the call of the product to its result. The session sends them.
#ifndef LIC_LOGIC_CALLS_H
#define LIC_LOGIC_CALLS_H

#include <stdbool.h>

#include "logic/holdings.h"

enum {
  FEATURES_MAX = 32,
  /** The servers remember a consumption for 5 minutes. A later repeat would use the units twice. */
  CONSUME_MS_MAX = 120000,
};

enum call_kind {
  CALL_CHECKOUT,
  CALL_CONSUME,
  CALL_BORROW,
  CALL_RETURN,
  CALL_PRESENT,
  CALL_STATUS,
  /** It is never sent, and ends once the client has a leader. */
  CALL_CONNECT,
  CALL_CHECKIN,
  CALL_ACKNOWLEDGE,
  CALL_CANCEL,
  CALL_GOODBYE,
};

enum call_stage {
  STAGE_UNSENT,
  STAGE_IN_FLIGHT,
  /** In the servers' queue. */
  STAGE_QUEUED,
  /** Waits for the servers to open, and is sent again at its deadline. */
  STAGE_POSTPONED,
  /** Granted, but not checked or not confirmed yet. */
  STAGE_CHECKING,
  STAGE_DONE,
};

/** One feature of a call. */
struct item {
  struct wanted wanted;
  /** The call owns it until it succeeds, and the caller from then on. */
  struct holding *holding;
};

/** An unanswered message. */
struct sent {
  /** Its id, or the number of a heartbeat; 0 if there is none. */
  double number;
  struct instant at;
};

/** What all copies of a request in flight share. */
struct request {
  /** 0 if it needs no session. */
  double seq;
  int64_t wait_ms;
  /** The server supported labels when the request got its number. */
  bool has_label;
  int64_t since_ms;
  /** 0 until the call is first sent. */
  double attempt;
  /** The copy whose answer counts. Without one, the request is due to be sent. */
  struct sent sent;
};

/** The list of calls owns a call, and frees it once it is done and has no caller. Times are monotonic. */
struct call {
  /** By `checkout_seq`, from its entry into the queue until it leaves it. */
  struct index_entry indexed;
  bool is_indexed;
  struct call *next;
  /** NULL for the first call, and for one that is not in the list. */
  struct call *previous;
  enum call_kind kind;
  enum call_stage stage;
  /** A thread of the product points to it. */
  bool has_caller;
  /** That thread while it sleeps, or NULL. */
  struct waiter *waiter;
  /** `error` has the result. A call that was abandoned has its result before it is done. */
  bool has_result;
  /** An abandoned checkout has got seats ahead of this request, which may be denied for lack of them. */
  bool is_displaced;
  lic_error error;
  struct request request;

  /** Of a grant, a borrow or a consumption. */
  char id[NAME_SIZE];
  /** The number of this request; of a cancellation, that of the checkout. */
  double checkout_seq;
  /** Owned: the token to present, or the one that was borrowed. */
  char *token;
  /** Of a borrow: one of them is set. */
  int64_t borrow_ms;
  int64_t borrow_until_ms;

  /** How long each attempt may look for a leader. */
  int64_t timeout_ms;
  int64_t wait_ms;
  bool fails_fast;
  int64_t began_ms;
  int64_t deadline_ms;
  /** How often it was repeated because its answer could not be checked. */
  int repeats;
  /** How often its grants have ended before the product got them. */
  int ended_grants;
  /** In the queue; 0 before. */
  int32_t position;
  /** When it first had to wait; NEVER_MS until then. */
  int64_t queued_ms;
  /** From then until its grant. */
  int64_t waited_ms;
  /** Only while the answer to a resume is read: its entry among the grants, and in the queue. */
  const struct json *listed_grant;
  const struct json *listed_place;

  /** The answer to a consumption. */
  struct origin origin;
  struct offer units;
  double units_left;
  /** The answer to a status request: license time, or NO_DATE, and the wall clock at its arrival. */
  int64_t servers_time_ms;
  int64_t own_time_ms;

  size_t item_count;
  struct item items[];
};

/** A call that waits for ever; NULL if there is no memory. */
struct call *call_new(enum call_kind kind, size_t item_count);

/** Whether the servers take it without a session. */
bool call_is_sessionless(const struct call *call);

/** Whether it takes seats or units. Only such a request can begin a session. */
bool call_takes(const struct call *call);

/** Whether it gives something back. Such a request is repeated until it is answered, or its session ends. */
bool call_releases(const struct call *call);

int64_t call_wait_until_ms(const struct call *call);

struct calls {
  struct clock *clock;
  struct holdings *holdings;
  /** Those in the servers' queue come first. Thousands may, so whatever concerns requests passes over them. */
  struct call *first;
  /** The others, in the order in which they are sent, so those in flight are in the order of their numbers. */
  struct call *first_unqueued;
  struct call *last;
  struct index queued;
  /** The time of the last calls_note_progress(). */
  int64_t progress_ms;
};

void calls_free(struct calls *calls);

/** Frees the calls that are done and have no caller. */
void calls_sweep(struct calls *calls);

/** Takes a new call. */
void calls_add(struct calls *calls, struct call *call);

/** Sends a call again as a new request, after all others, unless it was abandoned. */
void calls_repeat(struct calls *calls, struct call *call);

/** The servers have queued the checkout. */
void calls_note_queued(struct calls *calls, struct call *call);

/** The servers have granted, denied or cancelled a checkout that may have been queued. */
void calls_note_dequeued(struct calls *calls, struct call *call);

/** Ends a call that was answered. Unless it was abandoned, its result is what `error` says. */
void calls_finish(struct call *call);

/** Ends a call with the failure in its `error`. A request in flight is completed, since no number may be skipped. */
void calls_abandon(struct calls *calls, struct call *call);

/** Notes that an abandoned checkout has got seats ahead of all calls that are not queued. */
void calls_displace(struct calls *calls);

/** Gives back the seats or units that a call has got, or may get. */
void calls_give_back(struct calls *calls, struct call *call);

/** Removes a checkout from the servers' queue. */
void calls_cancel(struct calls *calls, const struct call *checkout);

/** Gives back a grant that the product does not use. If there is no memory for that, it stays live. */
void calls_release(struct calls *calls, struct holding *holding);

/** The unanswered call that gives this grant back, or NULL. */
struct call *calls_releasing(const struct calls *calls, const char *grant);

/** When the oldest unanswered call began that gives something back; NEVER_MS if there is none. */
int64_t calls_releasing_since_ms(const struct calls *calls);

/** The servers have answered a request. Waiting behind other requests does not count against a call's timeout. */
void calls_note_progress(struct calls *calls);

/** Where the present step begins its walk through the list. */
struct call *calls_first_to_review(const struct calls *calls);

/** Whether any checkout is in the servers' queue. */
bool calls_are_queued(const struct calls *calls);

/** The queued checkout with this number, or NULL. */
struct call *calls_queued(const struct calls *calls, double seq);

/** Whether any call is not done. */
bool calls_are_pending(const struct calls *calls);

/** Whether any call waits for more than its turn in the queue. */
bool calls_are_urgent(const struct calls *calls);

#endif
