// A client: its sources, the thread that drives them, and the lock that the product's threads share with that thread.
#ifndef LIC_CLIENT_CLIENT_H
#define LIC_CLIENT_CLIENT_H

#include <stdbool.h>

#include "activation/activations.h"
#include "local/site.h"
#include "local/sources.h"
#include "state/callback_state.h"
#include "state/disk_state.h"
#include "state/health_state.h"
#include "state/hosted_key.h"
#include "state/poster_state.h"
#include "state/refresh_state.h"
#include "state/seat_state.h"
#include "state/triad_state.h"
#include "system/system.h"

enum {
  /** How long checkins and the closing wait for the servers, all together. */
  RELEASE_WAIT_MS = 2000,
  /** The same if they have to replace a silent connection. */
  RECONNECTING_RELEASE_WAIT_MS = 5000,
};

struct waiter;

struct lic_client {
  /** One for the product until lic_close(), and one for each seat, canceller, pending function and further thread. */
  struct atomic references;
  // These never change.
  struct process_mark process;
  struct waker waker;
  struct thread thread;
  int64_t timeout_ms;
  struct proxy proxy;
  struct identity identity;
  struct site site;
  bool retakes;

  // These have locks of their own.
  struct sources sources;
  struct activations activations;

  /** Held while a function borrows or returns, and taken before `monitor`. */
  struct monitor borrowing;
  /** Keeps marks out of a borrow file during its return. Taken after `borrowing`, and before `monitor`. */
  struct monitor marking;

  /** Guards everything below. */
  struct monitor monitor;
  struct trust trust;
  struct clock clock;
  struct triad *triads;
  struct routing_settings routing;
  lic_seat *seats;
  /** Except for those that wait for a call, which points to its waiter. */
  struct waiter *waiters;
  /** Until then steps are brief, monotonic. */
  int64_t full_step_ms;
  struct callbacks callbacks;
  struct disk disk;
  struct poster poster;
  struct refresher refresher;
  struct hosted_keys hosted;
  struct health health;
  struct log log;
  bool is_closed;
  bool is_stopping;
  /** A thread has entered lic_close(). It may wait for `on_change` before it sets `is_closed`. */
  bool has_closer;
};

void client_retain(lic_client *client);

/** The last reference frees the client. */
void client_release(lic_client *client);

bool client_is_forked(const lic_client *client);

/** Takes the lock, and sets the clock. */
void client_lock(lic_client *client);

/** Releases the lock, and has the client's thread run a step. */
void client_unlock(lic_client *client);

/** What a thread waits for. Any thread may ask it, with the lock. */
typedef bool client_condition(const lic_client *client, const void *subject);

/** With the lock: waits until the condition is true, or the monotonic clock has reached `until_ms`. */
void client_await(lic_client *client, client_condition *condition, const void *subject, int64_t until_ms);

/** The same without a time limit, for a condition that concerns a call of a triad. */
void client_await_call(lic_client *client, struct call *call, client_condition *condition, const void *subject);

/** With the lock: wakes the threads whose conditions are true. Hundreds may wait, so the others sleep on. */
void client_wake_waiters(const lic_client *client);

/** Like client_await(), for as long as a checkin or the closing waits for the servers. */
void client_await_release(lic_client *client, client_condition *condition, const void *subject);

/** With the lock: whether there is a call or a seat, without which no request to the service runs. */
bool client_is_in_use(const lic_client *client);

/** Enclose each public function that takes a lock. The result of the first is the argument of the second. */
int library_enter(void);
void library_leave(int entry);

#endif
