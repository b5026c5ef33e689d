#include "client/triad.h"
#include <stdlib.h>
#include "base/failure.h"
#include "client/client.h"
#include "logic/outage.h"
#include "system/boot.h"
#include "system/machine.h"

/** A forked child can't go on with its parent's session, so the seats never outlast the process that is named. */
static const struct processes processes = {boot_add_scope, machine_process_id, boot_process_is_dead};

static bool includes(const struct address_list *list, const struct address_list *part) {
  size_t count = 0;
  while (count < part->count && address_list_has(list, &part->addresses[count])) count++;
  return count == part->count;
}

static bool has_addresses(const struct triad *triad, const struct address_list *addresses) {
  return includes(&triad->addresses, addresses) && includes(addresses, &triad->addresses);
}

static void log_addresses(lic_client *client, const struct address_list *addresses) {
  for (size_t i = 0; i < addresses->count; i++) {
    log_add(&client->log, "source %s", address_format(&addresses->addresses[i]).text);
  }
}

static struct triad *new_triad(lic_client *client, const struct address_list *addresses, struct hosted_key *key) {
  struct triad *triad = calloc(1, sizeof *triad);
  if (triad == NULL) return NULL;
  triad->addresses = *addresses;
  triad->key = key;
  triad->failing_until_ms = triad->reached_ms = triad->refused_ms = LONG_AGO_MS;
  engine_init(&triad->engine, &client->clock, &client->trust, &client->identity, addresses);
  triad->engine.timeout_ms = client->timeout_ms;
  triad->engine.processes = &processes;
  network_init(&triad->network, &triad->engine, client->waker, &client->routing, &triad->addresses, &client->log);
  log_addresses(client, addresses);
  return triad;
}

struct triad *triad_of(lic_client *client, const struct address_list *addresses) {
  struct triad **at = &client->triads;
  while (*at != NULL && ((*at)->key != NULL || !has_addresses(*at, addresses))) at = &(*at)->next;
  if (*at == NULL) *at = new_triad(client, addresses, NULL);
  return *at;
}

struct triad *triad_of_key(lic_client *client, const struct address_list *addresses, struct hosted_key *key) {
  struct triad **at = &client->triads;
  while (*at != NULL && (*at)->key != key) at = &(*at)->next;
  if (*at == NULL) *at = new_triad(client, addresses, key);
  return *at;
}

bool triad_follow(lic_client *client, struct triad *triad, const struct address_list *addresses,
                  const struct access *access) {
  struct engine *engine = &triad->engine;
  bool has_same_access = text_equal(engine->access.id, access->id) && text_equal(engine->access.secret, access->secret);
  bool has_same_addresses = has_addresses(triad, addresses);
  if (has_same_access && has_same_addresses) return false;
  if (!has_same_addresses) log_addresses(client, addresses);
  if (!has_same_addresses || access_is_set(&engine->access) != access_is_set(access)) {
    triad->addresses = *addresses;
    triad->refused_ms = triad->network.routing.silent_ms = LONG_AGO_MS;
    triad->network.routing.has_moved = true;
    engine_move(engine, addresses);
  }
  engine->access = *access;
  servers_end_pauses(&engine->servers);
  return true;
}

bool triad_was_reached(const struct triad *triad, int64_t since_ms) {
  return triad->engine.session.link != NULL || triad->reached_ms >= since_ms;
}

void triad_step(lic_client *client, struct triad *triad) {
  const struct leader_watch *watch = &triad->engine.watch;
  bool had_leader = watch->state == LIC_HEALTH_AVAILABLE;
  engine_step(&triad->engine);
  bool has_leader = watch->state == LIC_HEALTH_AVAILABLE;
  if (has_leader == had_leader || client->is_closed) return;
  if (!has_leader) {
    log_add(&client->log, "lost the connection to the license server %s", watch->leader_name);
  } else if (triad->has_lost_leader) {
    log_add(&client->log, "reconnected to a license server: %s", watch->leader_name);
  }
  triad->has_lost_leader = !has_leader;
  if (has_leader) triad->failing_until_ms = LONG_AGO_MS;
}

void triad_watch(lic_client *client, struct triad *triad) {
  triad->is_gone = false;
  if (!client->is_closed) leader_watch_start(&triad->engine.watch, &client->clock);
}

void triad_explain_outage(struct triad *triad, lic_error *error) {
  const struct engine *engine = &triad->engine;
  int64_t waited_ms = engine->clock->now.monotonic_ms - engine->watch.since_ms;
  outage_explain(&engine->servers, &engine->access, engine->gave_up_ms, waited_ms, error);
  network_advise(&triad->network, engine->watch.since_ms, error);
}

void triad_note_result(struct triad *triad, const lic_error *result) {
  if (result->status == LIC_CANCELLED) return;
  triad->failing_until_ms = LONG_AGO_MS;
  if (!text_is_among(result->code, "NO_SERVER SERVER_NOT_TRUSTED CRYPTO_UNSUPPORTED")) return;
  triad->failure = *result;
  triad->is_foreign = servers_are_foreign(&triad->engine.servers);
  triad->failing_until_ms = triad->engine.clock->now.monotonic_ms + FAILING_MS;
}
