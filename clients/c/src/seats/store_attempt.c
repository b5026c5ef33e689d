#include "seats/store_attempt.h"
#include "base/failure.h"
#include "client/waiting.h"
#include "local/store_lock.h"
#include "local/store_memory.h"
#include "system/files.h"

enum {
  LOCK_PAUSE_MS_MAX = 200,
  /** How often a writer starts over in a file after others have removed its draft. */
  RESTARTS_MAX = 5,
};

struct attempt {
  const struct transaction *work;
  enum store_kind kind;
  const char *path;
  char process_id[PROCESS_ID_SIZE];
  struct store_lock lock;
  struct buffer text;
  struct local_store store;
  /** The store whose record is used if this one has none. */
  struct local_store other;
  /** While the memory has a record, it knows this process's holders better than a file does. */
  struct local_store memory;
  struct time_record stored;
  struct local_seats seats;
  struct local_item items[FEATURES_MAX];
  /** Another writer has come in between. */
  bool is_overtaken;
};

bool store_attempt_may_continue(const struct transaction *work, lic_error *error) {
  if (work->request != NULL) return waiting_may_continue(work->client, work->request->canceller, error);
  return !work->client->is_stopping || fail(error, "CLOSED", "The client is closed.");
}

static bool is_over(const lic_client *client, const void *work) {
  (void)client;
  lic_error ignored;
  return !store_attempt_may_continue(work, &ignored);
}

static bool pause_for(const struct transaction *work, int64_t pause_ms) {
  client_lock(work->client);
  client_await(work->client, is_over, work, system_now().monotonic_ms + pause_ms);
  bool continues = store_attempt_may_continue(work, work->error);
  monitor_unlock(&work->client->monitor);
  return continues;
}

static bool fail_in_use(const char *path, lic_error *error) {
  return fail(error, "STORE_IN_USE", "Other processes keep the license store %s locked. Try again later.", path);
}

static bool lock_store(struct attempt *attempt) {
  const struct transaction *work = attempt->work;
  struct store_lock *lock = &attempt->lock;
  if (!store_process_id(attempt->process_id)) return fail_without_memory(work->error);
  if (attempt->kind == STORE_IN_MEMORY) return true;
  if (!store_lock_init(lock, attempt->path, attempt->process_id, work->holder->sync_ms))
    return fail_without_memory(work->error);
  int64_t until_ms = system_now().monotonic_ms + 3 * lock->patience_ms;
  enum directory_use use = attempt->kind == STORE_NAMED ? DIRECTORY_SHARED : DIRECTORY_OF_USER;
  int cause = attempt->kind == STORE_OF_MACHINE ? 0 : file_make_directory(lock->directory.bytes, use);
  for (int64_t pause_ms = 4;; pause_ms = lesser(2 * pause_ms, LOCK_PAUSE_MS_MAX)) {
    if (cause == 0) cause = store_lock_try(lock);
    if (cause != 0) return store_fail(attempt->path, cause, work->error);
    if (lock->is_held) return true;
    if (system_now().monotonic_ms >= until_ms) return fail_in_use(attempt->path, work->error);
    if (!pause_for(work, crypto_random_up_to(pause_ms))) return false;
  }
}

static bool is_of_this_process(const struct json *holder, const void *context) {
  const struct attempt *attempt = context;
  return json_is(holder, "processId", attempt->process_id) && !text_equal(holder->key, attempt->work->holder->key);
}

static bool is_of_another_process(const struct json *holder, const void *context) {
  const struct attempt *attempt = context;
  const char *process_id = json_text(holder, "processId");
  return !text_equal(process_id, attempt->process_id) && !text_equal(holder->key, attempt->work->holder->key) &&
         !store_process_has_ended(attempt->process_id, process_id);
}

/** Other processes renew their seats only in a file's own record. */
static void add_holders(struct attempt *attempt, const struct json *newest_holders) {
  struct local_tally *tally = &attempt->seats.tally;
  local_tally_add_others(tally, newest_holders, is_of_this_process, attempt);
  if (attempt->kind == STORE_IN_MEMORY) return;
  local_tally_add_others(tally, json_member(attempt->store.shared, "holders"), is_of_another_process, attempt);
}

/** Determines the time, and counts the seats that are held. */
static void count_seats(struct attempt *attempt) {
  const struct transaction *work = attempt->work;
  bool has_record = local_store_has_record(&attempt->store);
  if (!has_record) attempt->other = stores_first_record(&work->stores);
  if (attempt->kind != STORE_IN_MEMORY) attempt->memory = stores_record_in(&work->stores, STORE_IN_MEMORY);
  const struct local_store *store = has_record ? &attempt->store : &attempt->other;
  const struct local_store *newest = attempt->memory.shared == NULL ? store : &attempt->memory;
  const struct json *holders = json_member(newest->shared, "holders");
  const struct identity *identity = &work->client->identity;
  struct local_seats *seats = &attempt->seats;
  client_lock(work->client);
  struct instant now = work->client->clock.now;
  struct time_facts facts = local_holder_facts(work->holder, work->source->file, store, now);
  attempt->stored = facts.stored;
  struct local_tally tally = {
      .features = facts.features,
      .time = local_time_read(&facts),
      .user = identity->user,
      .host = identity->host,
      .trial_error = work->trial_error,
  };
  *seats = (struct local_seats){work->client, work->holder, work->source, now, tally};
  add_holders(attempt, holders);
  local_seats_plan(seats, json_member(holders, work->holder->key) != NULL);
  client_unlock(work->client);
}

static bool decide(struct attempt *attempt) {
  const struct call *call = attempt->work->request->call;
  for (size_t i = 0; i < call->item_count; i++) attempt->items[i].wanted = &call->items[i].wanted;
  return local_tally_take(&attempt->seats.tally, attempt->items, call->item_count, attempt->work->error);
}

static bool commit(struct attempt *attempt, const struct buffer *text, lic_error *error) {
  const char *key = attempt->work->stores.paths[STORE_IN_MEMORY].bytes;
  if (attempt->kind == STORE_IN_MEMORY) {
    enum swap_result result = store_memory_swap(key, buffer_text(&attempt->text), text->bytes);
    attempt->is_overtaken = result == SWAP_OVERTAKEN;
    return result == SWAP_DONE || fail_without_memory(error);
  }
  int cause = file_commit_draft(attempt->path, attempt->lock.draft.bytes, text, &attempt->work->holder->sync_ms);
  attempt->is_overtaken = file_is_missing(cause);
  if (cause != 0)
    return attempt->is_overtaken ? fail_in_use(attempt->path, error) : store_fail(attempt->path, cause, error);
  store_memory_drop(key);
  return true;
}

static bool write_store(struct attempt *attempt, lic_error *error) {
  struct buffer holders = {0};
  struct buffer text = {0};
  local_tally_write(&attempt->seats.tally, &holders, attempt->work->holder->key, attempt->process_id);
  local_store_write(&text, &attempt->store, &attempt->seats.tally.time.record, &holders);
  bool is_written = text.has_failed ? fail_without_memory(error) : commit(attempt, &text, error);
  buffer_free(&holders);
  buffer_free(&text);
  return is_written;
}

/** A client without seats records only that it has seen the license's end. */
static void record_end(struct attempt *attempt) {
  lic_error ignored;
  if (attempt->stored.exists && attempt->seats.tally.time.record.ended_ms > attempt->stored.ended_ms)
    write_store(attempt, &ignored);
}

static bool confirm(const struct attempt *attempt, bool is_granted) {
  const struct transaction *work = attempt->work;
  const struct local_seats *seats = &attempt->seats;
  client_lock(work->client);
  work->holder->record = seats->tally.time.record;
  work->holder->written_at_ms = seats->now.monotonic_ms;
  work->holder->has_stored_seats = seats->tally.seats.length > 0;
  local_seats_confirm(seats);
  bool is_open = is_granted && store_attempt_may_continue(work, work->error) &&
                 local_seats_open(seats, work->request, attempt->items, work->error);
  if (is_granted && !is_open) work->holder->due_ms = LONG_AGO_MS;
  client_unlock(work->client);
  return is_open;
}

static enum store_outcome failure_of(const lic_error *error) {
  return error->status == LIC_CANCELLED || failure_is(error, "SYSTEM") ? OUTCOME_REFUSED : OUTCOME_STORE_FAILED;
}

static enum store_outcome run(struct attempt *attempt) {
  const struct transaction *work = attempt->work;
  const struct local_tally *tally = &attempt->seats.tally;
  if (!lock_store(attempt) || !stores_read(&work->stores, attempt->kind, &attempt->text, &attempt->store, work->error))
    return failure_of(work->error);
  count_seats(attempt);
  if (work->request != NULL && tally->time.is_set_back) {
    fail(work->error, "CLOCK_SET_BACK",
         "This machine's date is %s, but the license was already used on %s. Correct the clock.",
         date_format_day(tally->time.wall_ms).text, date_format_day(tally->time.at_ms).text);
    return OUTCOME_REFUSED;
  }
  bool is_granted = work->request != NULL && decide(attempt);
  if (work->holder->has_stored_seats || tally->seats.length > 0) {
    if (!write_store(attempt, work->error)) return failure_of(work->error);
    is_granted = confirm(attempt, is_granted);
  } else {
    record_end(attempt);
  }
  return is_granted || work->request == NULL ? OUTCOME_DONE : OUTCOME_REFUSED;
}

enum store_outcome store_attempt(const struct transaction *work, enum store_kind kind) {
  for (int restarts = 0;; restarts += kind != STORE_IN_MEMORY) {
    struct attempt attempt = {.work = work, .kind = kind, .path = work->stores.paths[kind].bytes};
    enum store_outcome outcome = run(&attempt);
    store_lock_free(&attempt.lock);
    buffer_free(&attempt.text);
    json_free(&attempt.store.content);
    json_free(&attempt.other.content);
    json_free(&attempt.memory.content);
    local_tally_free(&attempt.seats.tally);
    if (!attempt.is_overtaken || restarts == RESTARTS_MAX) return outcome;
  }
}
