#include "logic/second_dial.h"

enum {
  JITTER_PER_MILLE_MAX = 250,
  /** Prevents an overflow. Each first connection has timed out long before such a pause ends. */
  DOUBLINGS_MAX = 16,
};

static bool is_silent(const struct second_dial *second, const struct link *link) {
  return link != second->link && link->role == LINK_LISTED && link_awaits_welcome(link);
}

/** None counts while a server is connected, because that server will name the leader or relay to it. */
static size_t count_silent(const struct second_dial *second, const struct link *links, size_t count) {
  size_t silent = 0;
  for (const struct link *link = links; link < links + count; link++) {
    if (link->stage == LINK_TRUSTED) return 0;
    if (is_silent(second, link)) silent++;
  }
  return silent;
}

static void dial_beside(struct second_dial *second, struct link *first) {
  struct link *link = second->link;
  second->first = first;
  second->count++;
  second->is_hurried = false;
  second->dialled_ms = link->clock->now.monotonic_ms;
  second->jitter_per_mille = -1;
  link->address = first->address;
  // The count of dials selects one of the host's IP addresses, and must not go back.
  if (link->dials < first->dials) link->dials = first->dials;
  link_dial(link);
  clock_step_again(link->clock);
}

void second_dial_if_due(struct second_dial *second, struct link *links, size_t count, int64_t handshake_wait_ms) {
  size_t silent = count_silent(second, links, count);
  if (silent == 0) return;
  int64_t since_ms = second->dialled_ms;
  struct link *first = NULL;
  size_t turn = 0;
  for (struct link *link = links; link < links + count; link++) {
    if (!is_silent(second, link)) continue;
    since_ms = greater(since_ms, link->stage_since_ms);
    if (turn++ == second->count % silent) first = link;
  }
  if (second->jitter_per_mille < 0) second->jitter_per_mille = crypto_random_up_to(JITTER_PER_MILLE_MAX);
  int64_t pause_ms = handshake_wait_ms;
  size_t doublings = second->is_hurried ? 0 : silent - 1 + second->count;
  for (size_t i = 0; i < doublings && i < DOUBLINGS_MAX; i++) pause_ms *= 2;
  pause_ms += pause_ms * second->jitter_per_mille / 1000;
  if (first == NULL || !clock_reached(first->clock, since_ms + pause_ms)) return;
  // The link can be dialled once the network layer has closed it.
  link_close(second->link);
  if (second->link->stage == LINK_CLOSED) dial_beside(second, first);
}

void second_dial_reset_backoff(struct second_dial *second, bool is_hurried) {
  second->count = 0;
  second->is_hurried = is_hurried;
}

void second_dial_review(struct second_dial *second, const struct link *links, size_t count) {
  if (second->first != NULL && second->first->role != LINK_LISTED) second->first = NULL;
  struct link *first = second->first;
  if (first != NULL && first->stage != LINK_TRUSTED && second->link->stage == LINK_TRUSTED) {
    second->link->is_leaders = first->is_leaders;
    second->link->is_picked = first->is_picked;
    second->link = first;
  }
  size_t silent = count_silent(second, links, count);
  if (silent == 0) second_dial_reset_backoff(second, false);
  if (silent > 0 && first != NULL && is_silent(second, first)) {
    const struct link_failure *failure = &second->link->failure;
    if (failure->at_ms >= second->dialled_ms) link_note_second_failure(first, failure);
    return;
  }
  second->first = NULL;
  link_close(second->link);
}
