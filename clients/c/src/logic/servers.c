#include "logic/servers.h"

enum {
  /** The delay before the next server is dialled, while a dial is not accepted yet. */
  STAGGER_MS = 50,
  URGENT_PAUSE_MS_MAX = 1000,
  /** A server whose welcome came late gets this long to become the session's relay. */
  USE_WITHIN_MS = 3000,
  /** A dial that no machine has accepted for this long may have gone into a dead network. */
  SWALLOWED_MS = 1000,
};

/** NULL if there is no room. */
static struct link *add_link(struct servers *servers) {
  struct link *end = servers->links + servers->count;
  struct link *link = servers->links;
  while (link < end && (link->role == LINK_LISTED || link->stage != LINK_CLOSED)) link++;
  if (link == servers->links + SERVERS_MAX) return NULL;
  // The engine and the issuer tell the connections of one link apart by their count.
  unsigned dials = link == end ? 0 : link->dials;
  if (link == end) servers->count++;
  link_init(link, servers->clock);
  link->dials = dials;
  return link;
}

bool servers_list(const struct servers *servers, const struct link *link) {
  return link->role == LINK_LISTED && link != servers->second.link;
}

static struct link *find_listed(struct servers *servers, const struct address *address) {
  for (struct link *link = servers->links; link < servers->links + servers->count; link++) {
    if (servers_list(servers, link) && address_equal(&link->address, address)) return link;
  }
  return NULL;
}

/** NULL if the address is new and there is no room for it. */
static struct link *link_to(struct servers *servers, const struct address *address) {
  struct link *link = find_listed(servers, address);
  if (link != NULL) return link;
  link = add_link(servers);
  if (link != NULL) link->address = *address;
  return link;
}

void servers_init(struct servers *servers, const struct address_list *list, struct clock *clock) {
  servers->clock = clock;
  servers->count = 0;
  servers->has_had_server = false;
  servers->second = (struct second_dial){.dialled_ms = LONG_AGO_MS, .jitter_per_mille = -1};
  for (size_t i = 0; i < list->count; i++) link_to(servers, &list->addresses[i]);
  servers->second.link = add_link(servers);
}

void servers_free(struct servers *servers) {
  for (size_t i = 0; i < servers->count; i++) link_free(&servers->links[i]);
}

void servers_replace(struct servers *servers, const struct address_list *list) {
  for (struct link *link = servers->links; link < servers->links + servers->count; link++) {
    // A handshake that has begun follows the rules of the earlier addresses.
    if (link->stage != LINK_TRUSTED || link == servers->second.link) link_close(link);
    link_forgive(link);
    link->is_leaders = false;
    link->is_picked = false;
    if (link != servers->second.link && !address_list_has(list, &link->address)) link->role = LINK_RETIRED;
  }
  for (size_t i = 0; i < list->count; i++) link_to(servers, &list->addresses[i]);
  clock_step_again(servers->clock);
}

void servers_give_up(struct servers *servers, struct link *silent) {
  struct link *fresh = servers_list(servers, silent) ? add_link(servers) : NULL;
  if (fresh == NULL) {
    link_fail_for_silence(silent);
    return;
  }
  silent->role = LINK_GIVEN_UP;
  silent->is_silent = true;
  fresh->address = silent->address;
  fresh->is_leaders = silent->is_leaders;
  fresh->is_picked = silent->is_picked;
  // The count of dials selects one of the host's IP addresses, and must not go back.
  if (fresh->dials < silent->dials) fresh->dials = silent->dials;
  link_dial(fresh);
  clock_step_again(servers->clock);
}

void servers_keep(struct servers *servers, struct link *link) {
  if (link->role != LINK_GIVEN_UP) return;
  struct link *fresh = find_listed(servers, &link->address);
  if (fresh == NULL || fresh->stage == LINK_TRUSTED) return;
  link_close(fresh);
  fresh->role = LINK_RETIRED;
  link->role = LINK_LISTED;
  link->is_leaders = fresh->is_leaders;
  link->is_picked = fresh->is_picked;
}

void servers_close_unlisted(struct servers *servers, const struct link *current) {
  for (struct link *link = servers->links; link < servers->links + servers->count; link++) {
    if (link->role != LINK_LISTED && link->stage == LINK_TRUSTED && link != current) link_close(link);
  }
}

/** Sets `is_named` for the link of each address of a server. */
static void learn_server(struct servers *servers, const struct json *server, bool is_named[SERVERS_MAX]) {
  const struct json *texts = json_list(server, "addresses");
  for (size_t i = 0; i < texts->count; i++) {
    struct address address;
    if (texts->items[i].text == NULL || address_parse(&address, texts->items[i].text) != ADDRESS_TLS) continue;
    const struct link *link = link_to(servers, &address);
    if (link != NULL) is_named[link - servers->links] = true;
  }
}

static bool is_outdated(const struct servers *servers, double term) {
  for (size_t i = 0; i < servers->count; i++) {
    if (servers->links[i].stage == LINK_TRUSTED && servers->links[i].view.term > term) return true;
  }
  return false;
}

void servers_learn(struct servers *servers, const struct json *message) {
  bool is_named[SERVERS_MAX] = {false};
  bool is_leaders[SERVERS_MAX] = {false};
  const struct json *all = json_list(message, "servers");
  learn_server(servers, json_member(message, "control"), is_leaders);
  for (size_t i = 0; i < all->count; i++) learn_server(servers, &all->items[i], is_named);
  if (is_outdated(servers, json_number(message, "term"))) return;
  for (size_t i = 0; i < servers->count; i++) {
    struct link *link = &servers->links[i];
    if (is_leaders[i] && !link->is_leaders) link->pause_ms = 0;
    link->is_leaders = is_leaders[i];
  }
}

/** Sets `is_covered` for the link, and for all addresses of the server that has its address or this key. */
static void cover_server(struct servers *servers, const struct json *all, const struct link *link, const char *key,
                         bool is_covered[SERVERS_MAX]) {
  is_covered[link - servers->links] = true;
  for (const struct json *server = all->items; server < all->items + all->count; server++) {
    bool is_named[SERVERS_MAX] = {false};
    learn_server(servers, server, is_named);
    bool has_key = key != NULL && text_equal(json_text(server, "key"), key);
    if (has_key || is_named[link - servers->links]) learn_server(servers, server, is_covered);
  }
}

void servers_pick(struct servers *servers, const struct link *welcomed, const struct json *welcome) {
  const struct json *all = json_list(welcome, "servers");
  const struct link *own = find_listed(servers, &welcomed->address);
  if (own == NULL || all->count == 0) return;
  bool is_covered[SERVERS_MAX] = {false};
  cover_server(servers, all, own, welcomed->view.key, is_covered);
  size_t picked = 1;
  for (size_t i = 0; i < servers->count; i++) {
    struct link *link = &servers->links[i];
    link->is_picked = link == own;
    if (picked == all->count || is_covered[i] || !servers_list(servers, link)) continue;
    link->is_picked = true;
    picked++;
    cover_server(servers, all, link, NULL, is_covered);
  }
}

static bool is_better(const struct link *one, const struct link *other, const struct link *current) {
  if ((one->role == LINK_GIVEN_UP) != (other->role == LINK_GIVEN_UP)) return other->role == LINK_GIVEN_UP;
  if (one->view.term != other->view.term) return one->view.term > other->view.term;
  if (link_is_in_control(one) != link_is_in_control(other)) return link_is_in_control(one);
  if (one->view.is_avoided != other->view.is_avoided) return other->view.is_avoided;
  if (one == current || other == current) return one == current;
  return one->stage_since_ms < other->stage_since_ms;
}

/** The leader gets some time to answer directly. */
static bool may_relay(const struct link *link, int64_t searching_since_ms) {
  return link->stage == LINK_TRUSTED && link->view.relays &&
         clock_reached(link->clock, greater(searching_since_ms, link->stage_since_ms) + link->view.repeat_after_ms);
}

struct link *servers_best(struct servers *servers, const struct link *current, int64_t searching_since_ms) {
  struct link *best = NULL;
  for (struct link *link = servers->links; link < servers->links + servers->count; link++) {
    bool is_usable = link_is_in_control(link) || may_relay(link, searching_since_ms);
    if (is_usable && (best == NULL || is_better(link, best, current))) best = link;
  }
  return best;
}

/** Until when this link keeps the client from dialling other addresses. */
static int64_t delays_others_until_ms(const struct link *link, const struct search *search) {
  if (link->stage == LINK_DIALING) return link->stage_since_ms + STAGGER_MS;
  bool is_greeting = link_awaits_welcome(link);
  bool will_name_leader = link->stage == LINK_TRUSTED && search->is_patient &&
                          (text_equal(link->view.state, "standby") || text_equal(link->view.state, "candidate"));
  return is_greeting || will_name_leader ? link->stage_since_ms + search->handshake_wait_ms : LONG_AGO_MS;
}

int64_t servers_redial_at_ms(const struct link *link, int64_t since_ms) {
  return greater(link->dialled_ms, since_ms) + LOST_REDIAL_MS;
}

static bool is_parallel(const struct servers *servers, const struct link *link, const struct search *search) {
  return search->is_parallel && servers->has_had_server && link->is_picked;
}

static int64_t due_ms(const struct servers *servers, const struct link *link, const struct search *search) {
  int64_t at_ms = link->failure.at_ms + lesser(link->pause_ms, search->is_urgent ? URGENT_PAUSE_MS_MAX : NEVER_MS);
  for (const struct link *other = servers->links; other < servers->links + servers->count; other++) {
    if (!servers_list(servers, other) || is_parallel(servers, link, search)) continue;
    // The leader is worth a connection as soon as it is known.
    if (!link->is_leaders || other->is_leaders) at_ms = greater(at_ms, delays_others_until_ms(other, search));
  }
  return lesser(at_ms, servers_redial_at_ms(link, search->redials_since_ms));
}

static bool comes_before(const struct link *one, const struct link *other) {
  if (one->failure.at_ms != other->failure.at_ms) return one->failure.at_ms < other->failure.at_ms;
  return one->is_leaders && !other->is_leaders;
}

static bool has_given_up(const struct servers *servers, const struct address *address) {
  for (const struct link *link = servers->links; link < servers->links + servers->count; link++) {
    if (link->role == LINK_GIVEN_UP && link_is_open(link) && address_equal(&link->address, address)) return true;
  }
  return false;
}

/** The oldest silent handshake at each address stays open, since it may be in the queue of a busy server. */
static void replace_silent_dials(struct servers *servers, const struct search *search) {
  for (struct link *link = servers->links; link < servers->links + servers->count; link++) {
    if (!servers_list(servers, link) || !link_awaits_welcome(link)) continue;
    if (!clock_reached(servers->clock, servers_redial_at_ms(link, search->redials_since_ms))) continue;
    if (has_given_up(servers, &link->address)) {
      link_fail_for_silence(link);
    } else {
      servers_give_up(servers, link);
    }
  }
}

/** A server without control owes no answer, so nothing else would show that its connection has died. */
static void replace_unused_connections(struct servers *servers, const struct search *search) {
  for (struct link *link = servers->links; link < servers->links + servers->count; link++) {
    if (link->stage != LINK_TRUSTED || link == search->current) continue;
    int64_t at_ms = greater(servers_redial_at_ms(link, search->redials_since_ms), link->stage_since_ms + USE_WITHIN_MS);
    if (clock_reached(servers->clock, at_ms)) link_close(link);
  }
}

void servers_search(struct servers *servers, const struct search *search) {
  replace_silent_dials(servers, search);
  if (!search->is_probing) replace_unused_connections(servers, search);
  struct link *next = NULL;
  for (struct link *link = servers->links; link < servers->links + servers->count; link++) {
    if (link->stage != LINK_CLOSED || !servers_list(servers, link)) continue;
    if (!clock_reached(servers->clock, due_ms(servers, link, search))) continue;
    if (next == NULL || comes_before(link, next)) next = link;
  }
  if (next == NULL) {
    second_dial_if_due(&servers->second, servers->links, servers->count, search->handshake_wait_ms);
    return;
  }
  link_dial(next);
  clock_step_again(servers->clock);
}

void servers_close_all_but(struct servers *servers, const struct link *kept) {
  if (kept != NULL) servers->has_had_server = true;
  for (size_t i = 0; i < servers->count; i++) {
    if (&servers->links[i] != kept) link_close(&servers->links[i]);
  }
}

void servers_end_pauses(struct servers *servers) {
  for (size_t i = 0; i < servers->count; i++) servers->links[i].pause_ms = 0;
}

void servers_cancel_swallowed_dials(struct servers *servers) {
  second_dial_reset_backoff(&servers->second, true);
  for (struct link *link = servers->links; link < servers->links + servers->count; link++) {
    if (!servers_list(servers, link) || link->stage != LINK_DIALING || link->is_looking_up) continue;
    int64_t age_ms = servers->clock->now.monotonic_ms - greater(link->stage_since_ms, link->resolved_ms);
    if (age_ms >= SWALLOWED_MS) link_close(link);
  }
}

bool servers_have_failed(const struct servers *servers, int64_t since_ms, bool is_for_good) {
  for (size_t i = 0; i < servers->count; i++) {
    const struct link *link = &servers->links[i];
    if (!servers_list(servers, link)) continue;
    if (link->failure.at_ms < since_ms || (is_for_good && !link_has_failed_permanently(link))) return false;
  }
  return true;
}

int64_t servers_refused_access_ms(const struct servers *servers) {
  int64_t at_ms = LONG_AGO_MS;
  for (const struct link *link = servers->links; link < servers->links + servers->count; link++) {
    if (text_equal(link->failure.code, "ACCESS_REFUSED")) at_ms = greater(at_ms, link->failure.at_ms);
  }
  return at_ms;
}

bool servers_are_foreign(const struct servers *servers) {
  bool has_answer = false;
  for (const struct link *link = servers->links; link < servers->links + servers->count; link++) {
    if (!servers_list(servers, link) || (link->stage != LINK_TRUSTED && !link_has_failed_permanently(link))) continue;
    if (!link->failure.is_foreign) return false;
    has_answer = true;
  }
  return has_answer;
}

bool servers_are_welcoming(const struct servers *servers, int64_t within_ms) {
  for (const struct link *link = servers->links; link < servers->links + servers->count; link++) {
    if (link->role == LINK_GIVEN_UP) continue;
    if (link_awaits_welcome(link)) return true;
    if (link_is_in_control(link) && !clock_reached(servers->clock, link->stage_since_ms + within_ms)) return true;
  }
  return false;
}

bool servers_are_resolving(const struct servers *servers, int64_t within_ms) {
  for (const struct link *link = servers->links; link < servers->links + servers->count; link++) {
    if (link->is_looking_up && link->failure.code[0] == '\0') return true;
    if (link->resolved_ms != LONG_AGO_MS && !clock_reached(servers->clock, link->resolved_ms + within_ms)) return true;
  }
  return false;
}

bool servers_use_other_protocol(const struct servers *servers) {
  bool has_answer = false;
  for (const struct link *link = servers->links; link < servers->links + servers->count; link++) {
    if (!servers_list(servers, link) || link->stage == LINK_TRUSTED) continue;
    if (!link->failure.is_other_protocol) return false;
    has_answer = true;
  }
  return has_answer;
}
