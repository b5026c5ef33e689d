#include "api/triad.h"
#include <stdlib.h>
#include "api/client.h"
#include "base/failure.h"

static bool includes(const struct address_list *list, const struct address_list *part) {
  size_t count = 0;
  while (count < part->count && address_list_has(list, &part->addresses[count])) count++;
  return count == part->count;
}

struct triad *triad_of(lic_client *client, const struct address_list *addresses) {
  static const struct access no_access;
  return triad_of_key(client, addresses, NULL, &no_access);
}

struct triad *triad_of_key(lic_client *client, const struct address_list *addresses, struct hosted_key *key,
                           const struct access *access) {
  struct triad **at = &client->triads;
  for (; *at != NULL; at = &(*at)->next) {
    if ((*at)->key != key || access_is_set(&(*at)->engine.access) != access_is_set(access)) continue;
    if (includes(&(*at)->addresses, addresses) && includes(addresses, &(*at)->addresses)) return *at;
  }
  struct triad *triad = *at = calloc(1, sizeof *triad);
  if (triad == NULL) return NULL;
  triad->addresses = *addresses;
  triad->key = key;
  triad->failing_until_ms = triad->reached_ms = triad->refused_ms = LONG_AGO_MS;
  engine_init(&triad->engine, &client->clock, &client->trust, &client->identity, addresses);
  triad->engine.access = *access;
  network_init(&triad->network, &triad->engine, client->waker, &client->ways, &triad->addresses, &client->log);
  for (size_t i = 0; i < addresses->count; i++) {
    log_add(&client->log, "source %s", address_format(&addresses->addresses[i]).text);
  }
  return triad;
}

bool triad_was_reached(const struct triad *triad, int64_t since_ms) {
  return triad->engine.session.link != NULL || triad->reached_ms >= since_ms;
}

void triads_free(struct triad *first) {
  for (struct triad *triad = first; triad != NULL; triad = first) {
    first = triad->next;
    engine_free(&triad->engine);
    free(triad->network.ways.of_system);
    free(triad);
  }
}

void triad_note_result(struct triad *triad, const lic_error *result) {
  if (result->status == LIC_CANCELLED) return;
  triad->failing_until_ms = LONG_AGO_MS;
  if (!failure_is(result, "NO_SERVER") && !failure_is(result, "SERVER_NOT_TRUSTED")) return;
  triad->failure = *result;
  triad->is_foreign = servers_are_foreign(&triad->engine.servers);
  triad->failing_until_ms = triad->engine.clock->now.monotonic_ms + FAILING_MS;
}
