#include "borrow/borrow_issuer.h"

#include <string.h>

#include "activation/service.h"
#include "base/failure.h"
#include "order/order.h"

/** Marks the attempt of a source that has confirmed the call without being the issuer. No call fails with it. */
#define NOT_THE_ISSUER "NOT_THE_ISSUER"

struct inquiry {
  const struct borrowing *borrowing;
  borrow_issuer_step *step;
  const void *subject;
  /** The identity key of the server that has signed the token; empty if it is unknown. */
  const char *server_key;
  bool is_decided;
};

static bool run_step(const struct inquiry *inquiry, struct attempt *attempt) {
  struct borrowing borrowing = *inquiry->borrowing;
  borrowing.triad = attempt->triad;
  borrowing.error = &attempt->error;
  if (!inquiry->step(&borrowing, inquiry->subject)) return false;
  failure_clear(&attempt->error);
  return true;
}

static struct order order_of(struct inquiry *inquiry, bool (*ask)(void *context, struct attempt *attempt)) {
  const struct borrowing *borrowing = inquiry->borrowing;
  return (struct order){.client = borrowing->client,
                        .ask = ask,
                        .context = inquiry,
                        .needs_servers = true,
                        .canceller = borrowing->request.canceller};
}

static bool ask_any(void *context, struct attempt *attempt) {
  const struct inquiry *inquiry = context;
  if (run_step(inquiry, attempt)) return true;
  // The next source may have the feature.
  if (attempt_is_not_licensed(attempt)) return false;
  monitor_lock(&inquiry->borrowing->client->monitor);
  // Other servers know nothing of a borrow that these may have lent.
  bool was_reached = attempt->triad->engine.issuer.link != NULL;
  monitor_unlock(&inquiry->borrowing->client->monitor);
  return was_reached || attempt_is_answered(attempt);
}

bool borrow_issuer_ask_first(const struct borrowing *borrowing, borrow_issuer_step *step, const void *subject) {
  struct inquiry inquiry = {.borrowing = borrowing, .step = step, .subject = subject};
  return order_run_once(order_of(&inquiry, ask_any), borrowing->error);
}

static bool is_issuer(const struct inquiry *inquiry, const struct triad *triad) {
  monitor_lock(&inquiry->borrowing->client->monitor);
  const struct license *license = triad->engine.issuer.license;
  monitor_unlock(&inquiry->borrowing->client->monitor);
  return license != NULL && license_names_server(license, inquiry->server_key);
}

static bool ask_if_issuer(void *context, struct attempt *attempt) {
  struct inquiry *inquiry = context;
  bool is_confirmed = run_step(inquiry, attempt);
  inquiry->is_decided = failure_is(&attempt->error, "BORROW_NOT_RETURNABLE") ||
                        (attempt_is_answered(attempt) && is_issuer(inquiry, attempt->triad));
  if (is_confirmed && !inquiry->is_decided) fail(&attempt->error, NOT_THE_ISSUER, "These servers did not issue it.");
  return inquiry->is_decided;
}

static bool has_confirmed(const struct attempt *attempt) { return failure_is(&attempt->error, NOT_THE_ISSUER); }

/** The failure of a source that may be the issuer, preferably of one that was unreachable. NULL if there is none. */
static const lic_error *find_obstacle(const struct attempts *attempts) {
  const lic_error *obstacle = NULL;
  for (const struct attempt *one = attempts->first; one != NULL; one = one->next) {
    // A key that has ended must not block the file forever.
    if (!one->has_result || has_confirmed(one) || one->is_foreign || service_is_final_refusal(&one->error)) continue;
    if (attempt_is_unreached(one)) return &one->error;
    if (obstacle == NULL) obstacle = &one->error;
  }
  return obstacle;
}

/** No source has turned out to be the issuer, and at least one has answered. */
static bool conclude(const struct inquiry *inquiry, const struct attempts *attempts) {
  const lic_error *obstacle = find_obstacle(attempts);
  // A request that got no token must not block the file forever either.
  bool is_clear = obstacle == NULL || inquiry->server_key[0] == '\0';
  if (is_clear && attempts_have(attempts, has_confirmed)) return true;
  if (obstacle != NULL) *inquiry->borrowing->error = *obstacle;
  return false;
}

bool borrow_issuer_ask(const struct borrowing *borrowing, const char *token, borrow_issuer_step *step,
                       const void *subject) {
  struct json fields = {0};
  if (token != NULL) json_parse(&fields, token, strlen(token), JSON_MESSAGE);
  struct inquiry inquiry = {borrowing, step, subject, json_text(&fields, "server"), false};
  struct order order = order_of(&inquiry, ask_if_issuer);
  order.needs_issuer = true;
  bool is_done = order_run(&order, borrowing->error);
  bool is_open = !is_done && !inquiry.is_decided && borrowing->error->status != LIC_CANCELLED;
  if (is_open && attempts_have(&order.attempts, attempt_is_answered)) is_done = conclude(&inquiry, &order.attempts);
  attempts_free(&order.attempts);
  json_free(&fields);
  return is_done;
}
