#include "logic/leader_watch.h"

#include "logic/requests.h"

enum {
  /** How long a connection may be quiet before it is probed. */
  PROBE_AFTER_MS = 5000,
  PROBE_ANSWER_MS = 5000,
  /** The client is unavailable after this long without a leader. An ordinary failover takes less. */
  LEADER_GRACE_MS = 10000,
};

void leader_watch_start(struct leader_watch *watch, struct clock *clock) {
  if (watch->is_started) return;
  watch->is_started = true;
  watch->since_ms = clock->now.monotonic_ms;
  if (watch->state != LIC_HEALTH_AVAILABLE) watch->state = LIC_HEALTH_CONNECTING;
  clock_step_again(clock);
}

static bool has_ignored_probe(const struct link *link) {
  return !link->is_silent && clock_waited(link->clock, link->probed_ms, link->probed_ms + PROBE_ANSWER_MS);
}

bool leader_watch_probe(const struct leader_watch *watch, struct servers *servers) {
  bool has_given_up = false;
  for (struct link *link = servers->links; watch->is_started && link < servers->links + servers->count; link++) {
    if (link->stage != LINK_TRUSTED) continue;
    if (link->probed_ms == NEVER_MS && clock_reached(link->clock, link->heard_ms + PROBE_AFTER_MS)) {
      struct buffer probe = requests_probe();
      link->probed_ms = link->clock->now.monotonic_ms;
      link_send(link, &probe);
    }
    if (link->probed_ms == NEVER_MS || !has_ignored_probe(link)) continue;
    link->is_silent = has_given_up = true;
    if (link->role != LINK_GIVEN_UP) servers_give_up(servers, link);
  }
  return has_given_up;
}

/** NULL unless a connection that is not silent leads to the leader, directly or through a relay. */
static const char *find_leader_name(const struct servers *servers) {
  const char *relayed = NULL;
  for (const struct link *link = servers->links; link < servers->links + servers->count; link++) {
    if (link->stage != LINK_TRUSTED || link->is_silent) continue;
    if (link_is_in_control(link)) return link->view.name;
    bool relays = link->view.relays && text_equal(link->view.state, "standby");
    if (relays && link->view.leader_name[0] != '\0') relayed = link->view.leader_name;
  }
  return relayed;
}

void leader_watch_update(struct leader_watch *watch, const struct servers *servers) {
  const char *leader_name = find_leader_name(servers);
  if (leader_name != NULL) {
    watch->state = LIC_HEALTH_AVAILABLE;
    text_copy(watch->leader_name, sizeof watch->leader_name, leader_name);
  } else if (watch->state == LIC_HEALTH_AVAILABLE) {
    watch->state = LIC_HEALTH_RECONNECTING;
    watch->since_ms = servers->clock->now.monotonic_ms;
  }
  if (!leader_watch_is_urgent(watch)) return;
  bool is_grace_over = clock_waited(servers->clock, watch->since_ms, watch->since_ms + LEADER_GRACE_MS);
  if (is_grace_over || servers_have_failed(servers, watch->since_ms, true)) watch->state = LIC_HEALTH_UNAVAILABLE;
}

bool leader_watch_is_urgent(const struct leader_watch *watch) {
  return watch->is_started && (watch->state == LIC_HEALTH_CONNECTING || watch->state == LIC_HEALTH_RECONNECTING);
}
