#include "refresh/hosted_refresh.h"

#include "activation/hosted_record.h"
#include "activation/refresh_claim.h"
#include "activation/service.h"
#include "base/failure.h"
#include "client/worker.h"
#include "json/write.h"
#include "refresh/poster.h"
#include "refresh/refresh_request.h"

enum {
  /** How soon the key in the variable is posted again if the service has refused it, and has never sent its record. */
  FIRST_RECORD_PAUSE_MS = 10000,
  LOOK_EVERY_MS = 100,
  /** Seats that are lost for a shorter time, as after a sleep, cause no request. */
  LOST_MS_MIN = 1000,
  /** While seats are lost, the record is read this often, since another process may have refreshed it. */
  LOST_LOOK_MS_MIN = 1000,
  LOST_LOOK_MS_MAX = 10000,
};

bool hosted_refresh_is_busy(const struct hosted_key *key) { return key->cause != HOSTED_NO_CAUSE || key->is_running; }

/** Returns whether the key's thread will see the cause. */
static bool queue(lic_client *client, struct hosted_key *key, enum hosted_cause cause) {
  if (!key->worker.has_thread || !client_is_in_use(client)) return false;
  if (cause > key->cause) key->cause = cause;
  client_wake_waiters(client);
  return true;
}

void hosted_refresh_due(lic_client *client, struct hosted_key *key) {
  // A request that the end of an earlier call has cancelled will bring no record.
  if (hosted_refresh_is_busy(key) && !atomic_get(&key->canceller.is_cancelled)) return;
  if (queue(client, key, HOSTED_DUE)) key->awaited_until_ms = client->clock.now.monotonic_ms + HOSTED_DUE_WAIT_MS;
}

void hosted_refresh_outdated(lic_client *client, struct hosted_key *key) { queue(client, key, HOSTED_OUTDATED); }

void hosted_refresh_refused(lic_client *client, struct hosted_key *key) { queue(client, key, HOSTED_REFUSED); }

bool hosted_refresh_fail_paused(const struct hosted_key *key, lic_error *error) {
  return fail(error, "NO_SERVER", "The hosted seats of %s are paused. %s", key->name, key->last.message);
}

bool hosted_refresh_check_refusal(const lic_client *client, const struct hosted_key *key, lic_error *error) {
  if (hosted_record_is_moving(&key->last) && last_attempt_is_paused(&key->last, client->clock.now.wall_ms))
    return hosted_refresh_fail_paused(key, error);
  const char *code = key->last.code;
  if (text_equal(code, "LICENSE_KEY_UNKNOWN")) {
    fail(error, code,
         "The vendor no longer recognizes %s: the key has been replaced or is no longer valid. Ask your administrator "
         "for the new key, and enter it.",
         key->name);
  } else if (text_equal(code, "SALE_ENDED")) {
    fail(error, code, "The hosted seats of %s have ended. %s", key->name, key->last.message);
  } else {
    return true;
  }
  error->status = LIC_DENIED;
  return false;
}

static bool has_lost_seat(const lic_client *client, const struct hosted_key *key) {
  for (const struct triad *triad = client->triads; triad != NULL; triad = triad->next) {
    if (triad->key == key && triad->engine.lost_since_ms != NEVER_MS) return true;
  }
  return false;
}

/** Only the requests for a first record and for a refused call get the full time. */
static bool is_in_background(const struct hosted_key *key, enum hosted_cause cause) {
  return key->has_record && cause != HOSTED_REFUSED;
}

/** Without the lock. NULL after a failure. */
static struct record *post_variable(lic_client *client, const struct hosted_key *key, enum retries retries,
                                    bool is_hurried, lic_error *error) {
  struct exchange exchange = {
      .path = "/v1/activate", .canceller = &key->canceller, .retries = retries, .is_hurried = is_hurried};
  if (!activations_begin_request(&client->activations, client->hosted.variable.bytes, client->identity.host,
                                 &exchange.body, error)) {
    return NULL;
  }
  json_close(&exchange.body, '}');
  bool is_answered = poster_exchange(client, &exchange, error);
  struct record *record = is_answered ? record_parse(&exchange.answer) : NULL;
  buffer_free(&exchange.answer);
  if (record != NULL && record->is_hosted) return record;
  if (is_answered) service_fail(client->activations.url.bytes, HOSTED_UNEXPECTED_ANSWER, error);
  records_free(record);
  return NULL;
}

static bool may_post_variable(const struct hosted_key *key, enum hosted_cause cause, int64_t wall_ms) {
  const struct last_attempt *last = &key->last;
  if (!key->has_record && text_is_among(last->code, "ACTIVATION_UNAVAILABLE NEEDS_CLERK")) return true;
  if (!key->has_record) return wall_ms < last->at_ms || wall_ms >= last->at_ms + FIRST_RECORD_PAUSE_MS;
  if (cause == HOSTED_DUE) return !last_attempt_takes_hour(last, wall_ms);
  return !hosted_record_is_paused(last, cause == HOSTED_REFUSED, wall_ms);
}

/** Releases the lock meanwhile. Returns whether it has made a request. */
static bool refresh_variable(lic_client *client, struct hosted_key *key, enum hosted_cause cause) {
  int64_t wall_ms = client->clock.now.wall_ms;
  if (!may_post_variable(key, cause, wall_ms)) return false;
  int64_t pause_ms = cause == HOSTED_DUE ? hosted_record_kept_pause_ms(&key->last, wall_ms)
                                         : hosted_record_next_pause_ms(&key->last, wall_ms);
  key->last = (struct last_attempt){.at_ms = wall_ms, .pause_ms = pause_ms, .is_unsuccessful = true};
  enum retries retries = key->has_record ? RETRIES_NEVER : RETRIES_UNTIL_REACHED;
  bool is_lost = has_lost_seat(client, key);
  bool is_hurried = is_lost || is_in_background(key, cause);
  lic_error error;
  monitor_unlock(&client->monitor);
  struct record *record = post_variable(client, key, retries, is_hurried, &error);
  client_lock(client);
  bool is_done = record != NULL && (hosted_key_adopt(client, key, record) || fail_without_memory(&error));
  records_free(record);
  key->last.is_unsuccessful = !is_done;
  if (is_done) return true;
  log_add(&client->log, "request for %s failed: %s: %s", key->name, error.code, error.message);
  // Without a record, the pause counts from the failure, and a request that was cut short does not count.
  if (!key->has_record) key->last.at_ms = error.status == LIC_CANCELLED ? LONG_AGO_MS : client->clock.now.wall_ms;
  if (error.status == LIC_CANCELLED) return false;
  text_copy(key->last.code, sizeof key->last.code, error.code);
  text_copy(key->last.message, sizeof key->last.message, error.message);
  hosted_record_note_failure(&key->last, is_lost);
  return true;
}

/** Without the lock: waits while another process asks the service about the record. */
static void await_other_process(const struct refresh_claim *claim) {
  for (;;) {
    struct last_attempt last = activations_attempt(claim->activations, claim->record);
    if (!last_attempt_is_running(&last, claim->process_id, system_now().wall_ms)) return;
    if (!claim->pause(claim->context, LOOK_EVERY_MS)) return;
  }
}

/** Without the lock: takes over the record and the attempt, whichever process has written them. */
static void read_result(lic_client *client, struct hosted_key *key) {
  struct record *records = activations_read_hosted(&client->activations);
  const struct record *record = records_find(records, key->id);
  struct last_attempt last = {.at_ms = LONG_AGO_MS};
  if (record != NULL) last = activations_attempt(&client->activations, record);
  hosted_keys_read(client, NULL);
  client_lock(client);
  if (record != NULL && record_issued_ms(record) == key->issued_ms) key->last = last;
  monitor_unlock(&client->monitor);
  records_free(records);
}

/** Releases the lock meanwhile. Returns whether it has made a request. */
static bool refresh_activation(lic_client *client, struct hosted_key *key, enum hosted_cause cause) {
  bool is_outdated = cause != HOSTED_DUE;
  struct refresh_claim claim = {.activations = &client->activations, .pause = refresh_request_pause};
  claim.context = &key->canceller;
  claim.at_ms = client->clock.now.wall_ms;
  claim.is_outdated = is_outdated;
  claim.has_refused_call = cause == HOSTED_REFUSED;
  claim.has_lost_seat = has_lost_seat(client, key);
  claim.is_hurried = claim.has_lost_seat || is_in_background(key, cause);
  // Until the result is read, an earlier refusal must not pass for this request's.
  if (is_outdated) key->last = (struct last_attempt){.at_ms = claim.at_ms, .is_unsuccessful = true};
  lic_error ignored;
  monitor_unlock(&client->monitor);
  struct record *records = activations_read_hosted(&client->activations);
  const struct record *record = claim.record = records_find(records, key->id);
  bool is_taken = record != NULL && (is_outdated || record_is_due(record, claim.at_ms)) && refresh_claim_take(&claim);
  if (is_taken) refresh_request_send(client, &claim, &key->canceller, &ignored);
  if (!is_taken && is_outdated && record != NULL) await_other_process(&claim);
  records_free(records);
  read_result(client, key);
  client_lock(client);
  return is_taken && !atomic_get(&key->canceller.is_cancelled);
}

/** Anybody on the way can forge a refusal of the proof, so only the service's confirmation ends a call. */
static void end_refused_calls(const lic_client *client, struct triad *triad) {
  if (triad == NULL || triad->engine.session.link != NULL) return;
  struct calls *calls = &triad->engine.calls;
  for (struct call *call = calls->first; call != NULL; call = call->next) {
    bool is_waiting = call->has_caller && !call->has_result && !call_releases(call);
    if (!is_waiting || triad->refused_ms < call->began_ms) continue;
    if (!hosted_refresh_check_refusal(client, triad->key, &call->error)) calls_abandon(calls, call);
  }
}

static int64_t next_look_ms(const struct last_attempt *last, struct instant now) {
  int64_t pause_left_ms = last->at_ms + last->pause_ms - now.wall_ms;
  return now.monotonic_ms + lesser(greater(pause_left_ms, LOST_LOOK_MS_MIN), LOST_LOOK_MS_MAX);
}

static struct hosted_key *first_queued(const lic_client *client) {
  struct hosted_key *key = client->hosted.first;
  while (key != NULL && (key->is_running || !hosted_refresh_is_busy(key))) key = key->next;
  return key;
}

static bool has_work(const lic_client *client) { return first_queued(client) != NULL; }

static void work(lic_client *client) {
  struct hosted_key *key = first_queued(client);
  enum hosted_cause cause = key->cause;
  key->cause = HOSTED_NO_CAUSE;
  key->is_running = true;
  atomic_set(&key->canceller.is_cancelled, false);
  bool has_asked = (hosted_key_is_variable(key) ? refresh_variable : refresh_activation)(client, key, cause);
  // The answer also serves those who have wanted one meanwhile.
  if (has_asked) key->cause = HOSTED_NO_CAUSE;
  key->is_running = false;
  key->next_look_ms = next_look_ms(&key->last, client->clock.now);
  end_refused_calls(client, key->triad);
  client_wake_waiters(client);
  waker_wake(client->waker);
}

bool hosted_refresh_start(lic_client *client, struct hosted_key *key, lic_error *error) {
  return worker_start(&key->worker, client, (struct job){has_work, work}, error);
}

static void refresh_if_lost(lic_client *client, const struct triad *triad) {
  struct hosted_key *key = triad->key;
  int64_t due_ms = greater(triad->engine.lost_since_ms + LOST_MS_MIN, key->next_look_ms);
  if (!hosted_refresh_is_busy(key) && clock_reached(&client->clock, due_ms)) hosted_refresh_outdated(client, key);
}

void hosted_refresh_step(lic_client *client) {
  for (struct triad *triad = client->triads; triad != NULL; triad = triad->next) {
    if (triad->key == NULL) continue;
    if (triad->engine.session.link != NULL) triad->reached_ms = client->clock.now.monotonic_ms;
    refresh_if_lost(client, triad);
    int64_t refused_ms = servers_refused_access_ms(&triad->engine.servers);
    if (refused_ms <= triad->refused_ms) continue;
    triad->refused_ms = refused_ms;
    hosted_refresh_outdated(client, triad->key);
  }
}

void hosted_refresh_cancel(lic_client *client) {
  for (struct hosted_key *key = client->hosted.first; key != NULL; key = key->next) {
    if (!hosted_refresh_is_busy(key)) continue;
    key->cause = HOSTED_NO_CAUSE;
    if (!atomic_set(&key->canceller.is_cancelled, true)) client->poster.cancelled_ms = client->clock.now.monotonic_ms;
    client_wake_waiters(client);
  }
}

bool hosted_refresh_is_idle(const lic_client *client) {
  const struct hosted_key *key = client->hosted.first;
  while (key != NULL && !key->is_running && !key->worker.is_working) key = key->next;
  return key == NULL;
}

void hosted_refresh_stop(lic_client *client) {
  monitor_lock(&client->monitor);
  struct hosted_key *first = client->hosted.first;
  monitor_unlock(&client->monitor);
  for (struct hosted_key *key = first; key != NULL; key = key->next) worker_stop(&key->worker);
}
