#include "order/hosted_source.h"

#include <string.h>

#include "activation/hosted_record.h"
#include "base/failure.h"
#include "client/triad.h"
#include "client/waiting.h"
#include "refresh/hosted_refresh.h"

bool hosted_source_recall(lic_client *client, struct attempt *attempt) {
  const struct hosted_key *key = attempt->key;
  client_lock(client);
  bool is_connected = key->triad != NULL && key->triad->engine.session.link != NULL;
  if (client->clock.now.monotonic_ms < key->outage_until_ms && !is_connected) {
    attempt->has_result = attempt->is_remembered = true;
    attempt->error = key->outage;
    attempt->triad = key->triad;
    attempt->is_foreign = key->triad != NULL && key->triad->is_foreign;
  }
  monitor_unlock(&client->monitor);
  return attempt->has_result;
}

struct key_wait {
  const struct hosted_key *key;
  const lic_canceller *canceller;
};

static bool is_wait_over(const lic_client *client, const void *subject) {
  const struct key_wait *wait = subject;
  lic_error ignored;
  return !hosted_refresh_is_busy(wait->key) || !waiting_may_continue(client, wait->canceller, &ignored);
}

/** With the lock. */
static void remember(const lic_client *client, const struct attempt *attempt) {
  if (attempt->error.status == LIC_CANCELLED) return;
  attempt->key->outage = attempt->error;
  attempt->key->outage_until_ms =
      attempt_is_unreached(attempt) ? client->clock.now.monotonic_ms + FAILING_MS : LONG_AGO_MS;
}

static bool fail_without_servers(const struct hosted_key *key, lic_error *error) {
  const struct last_attempt *last = &key->last;
  if (key->has_record) {
    return fail(error, "ADDRESS_INVALID",
                "The hosted seats of %s have no tls:// address, and this product connects only with TLS.", key->name);
  }
  if (hosted_record_is_moving(last)) return hosted_refresh_fail_paused(key, error);
  fail(error, last->code[0] == '\0' ? "ACTIVATION_UNAVAILABLE" : last->code, "No hosted seats were found for %s. %s",
       key->name, last->message);
  if (error->status == LIC_FAILED && !failure_is(error, "SYSTEM")) error->status = LIC_DENIED;
  return false;
}

bool hosted_source_prepare(const struct hosted_call *call, struct attempt *attempt) {
  lic_client *client = call->client;
  struct hosted_key *key = attempt->key;
  attempt->triad = NULL;
  if (!hosted_refresh_start(client, key, &attempt->error)) return false;
  client_lock(client);
  struct key_wait wait = {key, call->canceller};
  if (!key->has_record) {
    // The polls of a waiting checkout make no request.
    if (!call->is_repeated) hosted_refresh_due(client, key);
    client_await(client, is_wait_over, &wait, NEVER_MS);
  } else if (client->clock.now.wall_ms >= key->refresh_at_ms && !call->is_repeated) {
    hosted_refresh_due(client, key);
    client_await(client, is_wait_over, &wait, lesser(key->awaited_until_ms, call->due_wait_until_ms));
  }
  if (waiting_may_continue(client, call->canceller, &attempt->error)) {
    attempt->triad = key->triad;
    attempt->edition = key->edition;
    attempt->asked_ms = client->clock.now.monotonic_ms;
    if (key->triad == NULL) {
      fail_without_servers(key, &attempt->error);
      remember(client, attempt);
    }
  }
  monitor_unlock(&client->monitor);
  return attempt->triad != NULL;
}

bool hosted_source_has_changed(lic_client *client, const struct attempt *attempt) {
  if (attempt->triad == NULL || !attempt_is_unreached(attempt)) return false;
  const struct hosted_key *key = attempt->key;
  monitor_lock(&client->monitor);
  bool is_changed = key->edition != attempt->edition;
  bool may_repeat = !triad_was_reached(attempt->triad, attempt->asked_ms);
  monitor_unlock(&client->monitor);
  return is_changed && may_repeat;
}

/** Only the hosted server knows which personal keys exist, so the service also accepts one that is lost. */
static const char *refusal_advice(const struct access *access) {
  if (access_is_personal(access))
    return "Ask your administrator for a new personal key: your current key may have been lost when the server was "
           "restored from a backup.";
  return "Try again in a minute, and contact the vendor if the problem persists.";
}

static void explain_refused_proof(const struct hosted_key *key, const struct triad *triad, lic_error *error) {
  if (key->last.is_unsuccessful) {
    fail(error, "NO_SERVER", "The hosted server rejected %s, and the vendor's service could not give a reason. %s",
         key->name, key->last.code[0] == '\0' ? "The service has not responded yet." : key->last.message);
    return;
  }
  fail(error, "NO_SERVER", "The hosted server rejected %s, although the vendor's service did not reject it. %s",
       key->name, refusal_advice(&triad->engine.access));
  routing_advise_on_inspection(&triad->addresses.addresses[0], error);
}

/** With the lock. */
static bool was_refused(const struct attempt *attempt) { return attempt->triad->refused_ms >= attempt->asked_ms; }

/** With the lock: replaces NO_SERVER by what the servers and the service have said. */
static void explain(const lic_client *client, struct attempt *attempt) {
  const struct hosted_key *key = attempt->key;
  const struct triad *triad = attempt->triad;
  // The refusal of an earlier call may be over, as after a renewal, so it counts once the refresh has confirmed it.
  if (!hosted_refresh_is_busy(key) && !hosted_refresh_check_refusal(client, key, &attempt->error)) return;
  if (was_refused(attempt)) {
    explain_refused_proof(key, triad, &attempt->error);
    return;
  }
  const char *states = triad->failure.message;
  const char *opening = access_is_set(&triad->engine.access) ? "The hosted seats are unreachable. " : "";
  fail(&attempt->error, "NO_SERVER", "%s%s%s The addresses are from %s.", opening, states,
       text_equal(strrchr(states, '.'), ".") ? "" : ".", key->name);
}

void hosted_source_conclude(const struct hosted_call *call, struct attempt *attempt) {
  lic_client *client = call->client;
  client_lock(client);
  attempt->awaits_refresh = failure_is(&attempt->error, "NO_SERVER");
  // The polls of a waiting checkout make no request.
  if (attempt->awaits_refresh && !call->is_repeated) {
    if (was_refused(attempt)) {
      hosted_refresh_refused(client, attempt->key);
    } else {
      hosted_refresh_outdated(client, attempt->key);
    }
  }
  if (attempt->awaits_refresh) explain(client, attempt);
  // The failure of an earlier record says nothing about the present one.
  if (attempt->edition == attempt->key->edition) remember(client, attempt);
  monitor_unlock(&client->monitor);
}

void hosted_source_await(const struct hosted_call *call, struct attempt *attempt, int64_t until_ms) {
  lic_client *client = call->client;
  client_lock(client);
  client_await(client, is_wait_over, &(struct key_wait){attempt->key, call->canceller}, until_ms);
  if (waiting_may_continue(client, call->canceller, &attempt->error)) explain(client, attempt);
  if (attempt->edition == attempt->key->edition) remember(client, attempt);
  monitor_unlock(&client->monitor);
}
