// Takes a call from source to source (docs/reference/local-licenses.md, The order).
#ifndef LIC_ORDER_ORDER_H
#define LIC_ORDER_ORDER_H

#include "local/attempts.h"

enum order_purpose {
  ORDER_CALL,
  /** A check of the health waits for no servers, so it also asks those that have failed lately. */
  ORDER_CHECK,
  /** The same without requests to the vendor's service. */
  ORDER_QUIET_CHECK,
};

struct order {
  enum order_purpose purpose;
  lic_client *client;
  /** Asks a usable source. The attempt's error is LIC_OK before. Returns whether its result is that of the call. */
  bool (*ask)(void *context, struct attempt *attempt);
  /** Whether a borrow can serve the call, which then waits for no refresh of hosted seats. It may be NULL. */
  bool (*has_borrow)(const void *context);
  void *context;
  /** Local licenses can't serve the call. */
  bool needs_servers;
  /** Only one source can serve the call, so the answer of another spares no servers that have failed lately. */
  bool needs_issuer;
  /** The next run refreshes activations, and waits for that unless the canceller, which may be NULL, ends it. */
  bool refreshes;
  const lic_canceller *canceller;
  /** Those of the last run. The owner frees them. */
  struct attempts attempts;
  /** Each run sets these: whether there was an earlier one, and until when it waits for hosted records that are due. */
  bool is_repeated;
  int64_t due_wait_until_ms;
};

/**
 * Without the client's lock: returns whether a source has succeeded. A further run of the same order, as during a wait
 * for a local seat, spares the servers that have answered or are failing.
 */
bool order_run(struct order *order, lic_error *error);

/** Without the client's lock: fails as a call that needs servers does if there are none to ask. */
bool order_check_servers(lic_client *client, lic_error *error);

/** One run, after which the attempts are freed. */
bool order_run_once(struct order order, lic_error *error);

#endif
