#include "api/transaction.h"
#include "api/retake.h"
#include "api/seat.h"
#include "api/waiting.h"
#include "base/failure.h"
#include "json/write.h"
#include "license/local_count.h"
#include "license/local_store.h"
#include "local/store_lock.h"
#include "system/files.h"

enum {
  RENEW_EVERY_MS = 15000,
  LEASE_MS = 60000,
  RECLAIM_AFTER_MS = 73000,
  LOCK_WAIT_MS = 60000,
  LOCK_PAUSE_MS_MAX = 200,
  STORE_BYTES_MAX = 64 * 1024 * 1024,
};

struct transaction {
  lic_client *client;
  struct local_source *source;
  const struct local_request *request;
  lic_error *error;
  struct store_lock lock;
  struct local_store store;
  struct instant now;
  struct local_count count;
  /** The JSON of all holders, and of the own seats. */
  struct buffer holders;
  struct buffer seats;
  /** Owned until their seats are opened. */
  struct holding *granted[FEATURES_MAX];
  size_t granted_count;
  /** Another writer has taken this one for stalled. */
  bool is_overtaken;
};

static bool fail_on_store(const struct transaction *work, int cause) {
  return fail(work->error, "STORE_FAILED", "The license store %s can't be used: %s.", work->source->store_path.bytes,
              system_describe(cause).text);
}

static bool is_usable(const struct local_source *source, lic_error *error) {
  *error = source->failure;
  if (source->file == NULL) return false;
  return source->store_path.length > 0 ||
         fail(error, "STORE_FAILED", "There is no home directory for the license store.");
}

static bool may_continue(const struct transaction *work, lic_error *error) {
  if (work->request != NULL) return waiting_may_continue(work->client, work->request->canceller, error);
  return !work->client->is_stopping || fail(error, "CLOSED", "The client is closed.");
}

static bool is_over_or_next(const lic_client *client, const void *subject) {
  (void)client;
  const struct transaction *work = subject;
  lic_error ignored;
  return !work->source->is_busy || !may_continue(work, &ignored);
}

static bool lock_store(struct transaction *work, int64_t until_ms) {
  const char *path = work->source->store_path.bytes;
  if (!store_lock_init(&work->lock, path)) return fail_without_memory(work->error);
  for (int64_t pause_ms = 4; system_now().monotonic_ms < until_ms; pause_ms = lesser(2 * pause_ms, LOCK_PAUSE_MS_MAX)) {
    int cause = store_lock_try(&work->lock);
    if (cause != 0) return fail_on_store(work, cause);
    if (work->lock.is_held) return true;
    client_lock(work->client);
    client_await(work->client, is_over_or_next, work, system_now().monotonic_ms + crypto_random_up_to(pause_ms));
    bool continues = may_continue(work, work->error);
    monitor_unlock(&work->client->monitor);
    if (!continues) return false;
  }
  return fail(work->error, "STORE_IN_USE", "Other processes keep the license store %s locked.", path);
}

static bool read_store(struct transaction *work) {
  const struct local_source *source = work->source;
  struct buffer text = {0};
  int cause = file_read(source->store_path.bytes, STORE_BYTES_MAX, &text);
  bool is_valid =
      local_store_parse(&work->store, &text, json_text(source->file, "vendor"), json_text(source->file, "id"));
  buffer_free(&text);
  if (cause != 0 && !file_is_missing(cause)) return fail_on_store(work, cause);
  if (!is_valid) {
    return fail(work->error, "LICENSE_STORE_INVALID", "The license store %s is damaged, or from a newer product.",
                source->store_path.bytes);
  }
  client_lock(work->client);
  work->now = work->client->engine.clock.now;
  struct local_time own = source->time;
  own.mark_ms += work->now.monotonic_ms - source->written_at_ms;
  own.floor_ms += work->now.monotonic_ms - source->written_at_ms;
  monitor_unlock(&work->client->monitor);
  work->count.features = json_list(source->file, "features");
  work->count.time =
      local_time_read(work->count.features, own, work->store.shared, work->store.ledger, work->now.wall_ms);
  if (work->request == NULL || !work->count.time.is_set_back) return true;
  return fail(work->error, "CLOCK_SET_BACK",
              "This machine's date is %s, but the license has already seen %s. Correct the clock.",
              date_format_day(work->now.wall_ms).text, date_format_day(work->count.time.mark_ms).text);
}

static void keep_other_holders(struct transaction *work) {
  const struct json *holders = json_member(work->store.shared, "holders");
  for (size_t i = 0; holders != NULL && i < holders->count; i++) {
    const struct json *holder = &holders->items[i];
    const struct json *seats = json_list(holder, "seats");
    int64_t seen_ms = lesser(json_whole(holder, "seenMs"), work->count.time.mark_ms);
    if (text_equal(holder->key, work->source->holder) || work->count.time.mark_ms - seen_ms >= RECLAIM_AFTER_MS)
      continue;
    if (store_process_has_ended(&work->lock, json_text(holder, "processId"))) continue;
    json_open(&work->holders, holder->key, '{');
    json_put_whole(&work->holders, "seenMs", seen_ms);
    json_put_members_but(&work->holders, holder, "seenMs");
    json_close(&work->holders, '}');
    work->count.user = json_text(holder, "user");
    work->count.host = json_text(holder, "host");
    for (size_t j = 0; j < seats->count; j++) {
      const struct json *seat = &seats->items[j];
      local_count_add(&work->count, json_text(seat, "feature"), json_text(seat, "version"), json_whole(seat, "count"));
    }
  }
  work->count.user = work->client->engine.session.identity.user;
  work->count.host = work->client->engine.session.identity.host;
}

static void put_seat(struct buffer *out, const struct offer *offer) {
  json_open(out, NULL, '{');
  json_put_text(out, "feature", offer->takes_feature);
  json_put_text(out, "version", offer->takes_version);
  json_put_whole(out, "count", offer->count);
  json_close(out, '}');
}

/** A holding that has no lease until the store is written. NULL after a failure. */
static struct holding *take(struct transaction *work, const struct wanted *wanted, lic_error *error) {
  struct local_grant grant;
  if (!local_count_take(&work->count, wanted, &grant, error)) return NULL;
  struct holding *holding = malloc(sizeof *holding);
  if (holding == NULL) {
    fail_without_memory(error);
    return NULL;
  }
  struct local_time time = work->count.time;
  int64_t expiry_ms = local_expiry_ms(grant.pool, time.first_use_ms);
  *holding = (struct holding){
      .wanted = *wanted,
      .offer = {.count = grant.count, .until_ms = local_end_ms(grant.pool, time.first_use_ms)},
      .is_in_grace = time.mark_ms >= expiry_ms,
      .lease = {LONG_AGO_MS, ANY_OFFSET},
  };
  holding->cover.terms = (struct covered){
      .license_id = json_text(work->source->file, "id"),
      .licensee = json_text(work->source->file, "licensee"),
      .vendor_data = json_text_or(grant.pool, "vendorData", NULL),
      .expires_at_ms = expiry_ms,
  };
  text_copy(holding->offer.feature, NAME_SIZE, wanted->feature);
  text_copy(holding->offer.version, NAME_SIZE, grant.version);
  text_copy(holding->offer.takes_feature, NAME_SIZE, json_text(grant.pool, "name"));
  text_copy(holding->offer.takes_version, NAME_SIZE, json_text(grant.pool, "version"));
  return holding;
}

static void take_again(struct transaction *work, lic_seat *seat) {
  lic_error error;
  struct wanted wanted = retake_wanted(seat);
  struct holding *holding = take(work, &wanted, &error);
  if (holding == NULL) {
    retake_note_failure(seat, &error);
    return;
  }
  seat_replace_holding(seat, holding);
  put_seat(&work->seats, &holding->offer);
}

static void keep_own_seats(struct transaction *work) {
  bool is_reclaimed = json_member(json_member(work->store.shared, "holders"), work->source->holder) == NULL;
  client_lock(work->client);
  for (const lic_seat *seat = work->client->seats; seat != NULL; seat = seat->next) {
    if (seat->local != work->source) continue;
    const struct offer *offer = &seat->holding->offer;
    // A seat without a lease was taken again in a transaction that failed.
    if (is_reclaimed || seat->holding->lease.start_ms == LONG_AGO_MS) holding_end(seat->holding, "reclaimed", NULL);
    if (work->count.time.mark_ms >= offer->until_ms) holding_end(seat->holding, "expired", NULL);
    if (holding_has_ended(seat->holding)) continue;
    local_count_add(&work->count, offer->takes_feature, offer->takes_version, offer->count);
    put_seat(&work->seats, offer);
  }
  seats_publish(work->client);
  for (lic_seat *seat = work->client->seats; seat != NULL; seat = seat->next) {
    if (seat->local == work->source && retake_is_wanted(seat) && !work->count.time.is_set_back) take_again(work, seat);
  }
  client_unlock(work->client);
}

static bool decide(struct transaction *work) {
  size_t count = work->request == NULL ? 0 : work->request->call->item_count;
  for (size_t i = 0; i < count; i++) {
    work->granted[i] = take(work, &work->request->call->items[i].wanted, work->error);
    if (work->granted[i] == NULL) return false;
  }
  for (size_t i = 0; i < count; i++) put_seat(&work->seats, &work->granted[i]->offer);
  work->granted_count = count;
  return true;
}

static bool write_store(struct transaction *work) {
  if (work->seats.length > 0) {
    json_open(&work->holders, work->source->holder, '{');
    json_put_text(&work->holders, "processId", work->lock.process_id);
    json_put_text(&work->holders, "user", work->count.user);
    json_put_text(&work->holders, "host", work->count.host);
    json_put_whole(&work->holders, "seenMs", work->count.time.mark_ms);
    json_open(&work->holders, "seats", '[');
    BUFFER_JOIN(&work->holders, work->seats.bytes, "]}");
  }
  struct buffer text = {0};
  local_store_write(&text, &work->store, work->count.time, &work->holders);
  bool has_memory = !text.has_failed && !work->seats.has_failed;
  int cause = has_memory ? file_commit_draft(work->source->store_path.bytes, work->lock.draft.bytes, &text) : 0;
  buffer_free(&text);
  if (!has_memory) return fail_without_memory(work->error);
  work->is_overtaken = file_is_missing(cause);
  return cause == 0 || fail_on_store(work, cause);
}

static void extend(const struct transaction *work, struct holding *holding) {
  holding->lease.start_ms = work->now.monotonic_ms;
  holding->lease_ms = lesser(LEASE_MS, holding->offer.until_ms - work->count.time.mark_ms);
  holding->cover.terms.valid_until_ms = work->now.wall_ms + holding->lease_ms;
  work->source->due_ms = lesser(work->source->due_ms, work->now.monotonic_ms + holding->lease_ms);
}

static bool confirm(struct transaction *work) {
  client_lock(work->client);
  work->source->time = work->count.time;
  work->source->written_at_ms = work->now.monotonic_ms;
  for (const lic_seat *seat = work->client->seats; seat != NULL; seat = seat->next) {
    if (seat->local == work->source && !holding_has_ended(seat->holding)) extend(work, seat->holding);
  }
  bool is_wanted = work->granted_count == 0 || may_continue(work, work->error);
  if (!is_wanted) work->source->due_ms = LONG_AGO_MS;
  for (size_t i = 0; is_wanted && i < work->granted_count; i++) {
    extend(work, work->granted[i]);
    work->request->seats[i]->local = work->source;
    seat_open_granted(work->request->seats[i], work->client, work->granted[i]);
    work->granted[i] = NULL;
  }
  client_unlock(work->client);
  return is_wanted;
}

static bool attempt(struct transaction *work, int64_t until_ms) {
  if (!lock_store(work, until_ms) || !read_store(work)) return false;
  keep_other_holders(work);
  keep_own_seats(work);
  bool is_granted = decide(work);
  bool has_started =
      work->store.shared != NULL || work->store.ledger != NULL || work->granted_count > 0 || work->seats.length > 0;
  if (!work->count.time.is_recorded || !has_started) return is_granted;
  return write_store(work) && confirm(work) && is_granted;
}

static void free_work(struct transaction *work) {
  store_lock_free(&work->lock);
  json_free(&work->store.content);
  buffer_free(&work->count.taken);
  buffer_free(&work->holders);
  buffer_free(&work->seats);
  for (size_t i = 0; i < FEATURES_MAX; i++) free(work->granted[i]);
}

static bool begin_turn(const struct transaction *work) {
  client_lock(work->client);
  client_await(work->client, is_over_or_next, work, NEVER_MS);
  bool continues = may_continue(work, work->error);
  if (continues) work->source->is_busy = true;
  // A checkout may fail before it writes, so what is due stays due.
  if (work->request == NULL) work->source->due_ms = NEVER_MS;
  monitor_unlock(&work->client->monitor);
  return continues;
}

static void end_turn(lic_client *client, struct local_source *source) {
  client_lock(client);
  source->is_busy = false;
  for (const lic_seat *seat = client->seats; seat != NULL; seat = seat->next) {
    if (seat->local != source || (holding_has_ended(seat->holding) && !retake_is_wanted(seat))) continue;
    source->due_ms = lesser(source->due_ms, client->engine.clock.now.monotonic_ms + RENEW_EVERY_MS);
  }
  client_wake_waiters(client);
  client_unlock(client);
}

bool transaction_run(lic_client *client, struct local_source *source, const struct local_request *request,
                     lic_error *error) {
  const struct transaction start = {.client = client, .source = source, .request = request, .error = error};
  if (!is_usable(source, error) || !begin_turn(&start)) return false;
  int64_t until_ms = system_now().monotonic_ms + LOCK_WAIT_MS;
  struct transaction work;
  bool is_done = false;
  do {
    work = start;
    is_done = attempt(&work, until_ms);
    free_work(&work);
  } while (work.is_overtaken);
  end_turn(client, source);
  return is_done;
}

bool transaction_peek(lic_client *client, struct local_source *source, struct local_time *time, lic_error *error) {
  struct transaction work = {.client = client, .source = source, .error = error};
  bool is_read = is_usable(source, error) && read_store(&work);
  *time = work.count.time;
  free_work(&work);
  return is_read;
}
