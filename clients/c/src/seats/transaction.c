#include "seats/transaction.h"
#include <string.h>
#include "base/failure.h"
#include "local/machine_id.h"
#include "seats/store_attempt.h"

enum { RENEW_EVERY_MS = 15000 };

static bool is_over_or_next(const lic_client *client, const void *subject) {
  (void)client;
  const struct transaction *work = subject;
  lic_error ignored;
  return !work->holder->is_busy || !store_attempt_may_continue(work, &ignored);
}

static bool begin_turn(struct transaction *work) {
  client_lock(work->client);
  client_await(work->client, is_over_or_next, work, NEVER_MS);
  // A closed client still records its checkins, but waits for nobody.
  bool continues = (work->request == NULL && !work->holder->is_busy) || store_attempt_may_continue(work, work->error);
  if (continues) work->holder->is_busy = true;
  work->source = work->holder->source;
  // A checkout may fail before it writes, so what is due stays due.
  if (work->request == NULL) work->holder->due_ms = NEVER_MS;
  monitor_unlock(&work->client->monitor);
  return continues;
}

static void end_turn(lic_client *client, struct local_holder *holder) {
  client_lock(client);
  holder->is_busy = false;
  for (const lic_seat *seat = client->seats; seat != NULL; seat = seat->next) {
    if (seat->holder != holder || (holding_has_ended(seat->holding) && !seat_wants_retake(seat))) continue;
    holder->due_ms = lesser(holder->due_ms, client->clock.now.monotonic_ms + RENEW_EVERY_MS);
  }
  client_wake_waiters(client);
  client_unlock(client);
}

/** Logs it once, and not at each renewal. */
static void pass_over(const struct transaction *work, enum store_kind kind, const lic_error *cause) {
  if (work->holder->is_passed_over[kind]) return;
  work->holder->is_passed_over[kind] = true;
  client_lock(work->client);
  log_add(&work->client->log, "store passed over: %s: %s", cause->code, cause->message);
  client_unlock(work->client);
}

/** `cause` receives the error of the first damaged file, or else of the last file. */
static bool try_stores(struct transaction *work, lic_error *cause) {
  const struct buffer *paths = work->stores.paths;
  fail(cause, "STORE_FAILED", "There is no home directory for the license store. Give this user one.");
  if (paths[STORE_NAMED].length == 0 && paths[STORE_OF_USER].length == 0) pass_over(work, STORE_OF_USER, cause);
  for (enum store_kind kind = STORE_NAMED; kind < STORE_KINDS; kind++) {
    if (paths[kind].length == 0) continue;
    bool follows_damage = failure_is(cause, "LICENSE_STORE_INVALID");
    work->trial_error = follows_damage || kind == STORE_IN_MEMORY ? cause : NULL;
    enum store_outcome outcome = store_attempt(work, kind);
    if (outcome == OUTCOME_DONE) work->holder->is_passed_over[kind] = false;
    if (outcome != OUTCOME_STORE_FAILED) return outcome == OUTCOME_DONE;
    pass_over(work, kind, work->error);
    if (!follows_damage) *cause = *work->error;
  }
  return false;
}

static bool transact(lic_client *client, struct local_holder *holder, const struct local_request *request,
                     lic_error *error) {
  struct transaction work = {.client = client, .holder = holder, .request = request, .error = error};
  lic_error cause;
  if (!begin_turn(&work)) return false;
  bool is_done = stores_find(&work.stores, &client->disk.roots, work.source->file, error) && try_stores(&work, &cause);
  stores_free(&work.stores);
  end_turn(client, holder);
  return is_done;
}

static void add_host_id(lic_error *error) {
  char id[LIC_HOST_ID_SIZE];
  lic_error unknown;
  size_t length = strlen(error->message);
  if (machine_host_id(id, &unknown)) {
    text_format(error->message + length, sizeof error->message - length,
                " For a license, the vendor needs this machine's host id: %s.", id);
  } else {
    text_format(error->message + length, sizeof error->message - length, " %s", unknown.message);
  }
}

bool transaction_run(lic_client *client, const struct local_source *source, const struct local_request *request,
                     lic_error *error) {
  client_lock(client);
  struct local_holder *holder = local_holder_find(client->disk.holders, source);
  if (holder == NULL) holder = local_holder_add(&client->disk.holders, source);
  if (holder != NULL) holder->source = source;
  monitor_unlock(&client->monitor);
  if (holder == NULL) return fail_without_memory(error);
  if (transact(client, holder, request, error)) return true;
  bool is_trial = source->path == NULL || local_is_trial(json_list(source->file, "features"));
  if (is_trial && failure_is(error, "EXPIRED")) add_host_id(error);
  return false;
}

bool transaction_renew(lic_client *client, struct local_holder *holder, lic_error *error) {
  return transact(client, holder, NULL, error);
}

void transaction_continue(lic_client *client, const struct local_source *source) {
  client_lock(client);
  struct local_holder *holder = local_holder_find(client->disk.holders, source);
  if (holder != NULL) holder->source = source;
  monitor_unlock(&client->monitor);
}

static bool read_facts(lic_client *client, const struct local_source *source, struct time_facts *facts,
                       lic_error *error) {
  struct stores stores;
  bool is_found = stores_find(&stores, &client->disk.roots, source->file, error);
  if (is_found) {
    struct local_store store = stores_first_record(&stores);
    client_lock(client);
    const struct local_holder *holder = local_holder_find(client->disk.holders, source);
    *facts = local_holder_facts(holder, source->file, &store, client->clock.now);
    monitor_unlock(&client->monitor);
    json_free(&store.content);
  }
  stores_free(&stores);
  return is_found;
}

bool transaction_peek(lic_client *client, const struct local_source *source, struct local_time *time,
                      lic_error *error) {
  struct time_facts facts;
  if (!read_facts(client, source, &facts, error)) return false;
  *time = local_time_read(&facts);
  return true;
}

bool transaction_has_begun(lic_client *client, const struct local_source *source) {
  struct time_facts facts;
  lic_error ignored;
  return read_facts(client, source, &facts, &ignored) && (facts.stored.exists || facts.own.exists);
}
