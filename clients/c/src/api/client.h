// A client: the engine, the thread that drives it, and the lock that the product's threads share with that thread.
#ifndef LIC_API_CLIENT_H
#define LIC_API_CLIENT_H

#include <stdatomic.h>
#include <stdbool.h>

#include "network/network.h"
#include "system/system.h"

enum {
  /** How long a checkin and the closing wait for the servers. */
  RELEASE_WAIT_MS = 2000,
};

struct lic_client {
  /** One for the product until lic_close(), and one for each seat, canceller and pending function. */
  atomic_size_t references;
  // These never change, and neither does the identity in the engine's session.
  struct process_mark process;
  socket_handle waker;
  struct thread thread;
  double timeout_ms;

  /** Held while a function borrows or returns, and taken before `monitor`. */
  struct monitor borrowing;

  /** Guards everything below, and is notified after each step. */
  struct monitor monitor;
  struct trust trust;
  struct engine engine;
  struct network network;
  lic_seat *seats;
  /** The seat whose `on_change` is running, without the lock. */
  const lic_seat *changing;
  bool is_closed;
  bool is_stopping;
};

void client_retain(lic_client *client);

/** The last reference frees the client. */
void client_release(lic_client *client);

bool client_is_forked(const lic_client *client);

/** Takes the lock, and sets the engine's time. */
void client_lock(lic_client *client);

/** Releases the lock, and has the client's thread run a step. */
void client_unlock(lic_client *client);

/** With the lock: has a step run, and waits for it. Returns false once the monotonic clock has reached `until_ms`. */
bool client_await_step(lic_client *client, double until_ms);

/** The work of a public function that may wait for the servers. */
typedef bool client_action(lic_client *client, void *argument, lic_error *error);

/** Runs an action if this process and this thread may, and keeps the client alive meanwhile. `error` may be NULL. */
lic_status client_perform(lic_client *client, client_action *action, void *argument, lic_error *error);

/** The function of the client's thread. */
void client_run_loop(void *argument);

#endif
