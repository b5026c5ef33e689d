#include "logic/servers.h"

#include "base/failure.h"

enum {
  /** The delay before the next server is dialled, while a dial is not accepted yet. */
  STAGGER_MS = 50,
  URGENT_PAUSE_MS_MAX = 1000,
};

static struct link *add_link(struct servers *servers) {
  struct link *link = &servers->links[servers->count++];
  link_init(link, servers->clock);
  return link;
}

/** Whether the link stands for an address, unlike that of the second dial. */
static bool is_listed(const struct servers *servers, const struct link *link) { return link != servers->second.link; }

/** NULL if the address is new and there is no room for it. */
static struct link *link_to(struct servers *servers, const struct address *address) {
  for (struct link *link = servers->links; link < servers->links + servers->count; link++) {
    if (is_listed(servers, link) && address_equal(&link->address, address)) return link;
  }
  if (servers->count == SERVERS_MAX) return NULL;
  struct link *link = add_link(servers);
  link->address = *address;
  return link;
}

void servers_init(struct servers *servers, const struct address_list *list, struct clock *clock) {
  servers->clock = clock;
  servers->count = 0;
  servers->second = (struct second_dial){.dialled_ms = LONG_AGO_MS, .jitter_per_mille = -1};
  for (size_t i = 0; i < list->count; i++) link_to(servers, &list->addresses[i]);
  servers->second.link = add_link(servers);
}

void servers_free(struct servers *servers) {
  for (size_t i = 0; i < servers->count; i++) link_free(&servers->links[i]);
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

static bool is_better(const struct link *one, const struct link *other, const struct link *current) {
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

static int64_t due_ms(const struct servers *servers, const struct link *link, const struct search *search) {
  int64_t at_ms = link->failure.at_ms + lesser(link->pause_ms, search->is_urgent ? URGENT_PAUSE_MS_MAX : NEVER_MS);
  for (const struct link *other = servers->links; other < servers->links + servers->count; other++) {
    if (!is_listed(servers, other)) continue;
    // The leader is worth a connection as soon as it is known.
    if (!link->is_leaders || other->is_leaders) at_ms = greater(at_ms, delays_others_until_ms(other, search));
  }
  return at_ms;
}

static bool comes_before(const struct link *one, const struct link *other) {
  if (one->failure.at_ms != other->failure.at_ms) return one->failure.at_ms < other->failure.at_ms;
  return one->is_leaders && !other->is_leaders;
}

void servers_search(struct servers *servers, const struct search *search) {
  struct link *next = NULL;
  for (struct link *link = servers->links; link < servers->links + servers->count; link++) {
    if (link->stage != LINK_CLOSED || !is_listed(servers, link)) continue;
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
  for (size_t i = 0; i < servers->count; i++) {
    if (&servers->links[i] != kept) link_close(&servers->links[i]);
  }
}

void servers_end_pauses(struct servers *servers) {
  for (size_t i = 0; i < servers->count; i++) servers->links[i].pause_ms = 0;
}

static bool has_failed_for_good(const struct link *link) {
  return text_equal(link->failure.code, "SERVER_NOT_TRUSTED") || text_equal(link->failure.code, "PROTOCOL_UNSUPPORTED");
}

bool servers_have_failed(const struct servers *servers, int64_t since_ms, bool is_for_good) {
  for (size_t i = 0; i < servers->count; i++) {
    const struct link *link = &servers->links[i];
    if (!is_listed(servers, link)) continue;
    if (link->failure.at_ms < since_ms || (is_for_good && !has_failed_for_good(link))) return false;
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
    if (!is_listed(servers, link) || (link->stage != LINK_TRUSTED && !has_failed_for_good(link))) continue;
    if (!link->failure.is_foreign) return false;
    has_answer = true;
  }
  return has_answer;
}

bool servers_are_welcoming(const struct servers *servers, int64_t within_ms) {
  for (const struct link *link = servers->links; link < servers->links + servers->count; link++) {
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

static void describe_all(const struct servers *servers, struct buffer *out) {
  for (size_t i = 0; i < servers->count; i++) {
    const struct link *link = &servers->links[i];
    if (!is_listed(servers, link)) continue;
    const char *failure = link->failure.code[0] == '\0' ? link_silence(link) : link->failure.message;
    buffer_add_text(out, out->length == 0 ? " " : "; ");
    buffer_add_text(out, address_format(&link->address).text);
    buffer_add_text(out, ": ");
    buffer_add_text(out, link->stage == LINK_TRUSTED ? link->view.state : failure);
  }
}

void servers_explain(const struct servers *servers, lic_error *error) {
  static const struct {
    const char *code;
    const char *sentence;
  } causes[] = {
      {"TIMEOUT", "The license server did not answer in time."},
      {"NO_QUORUM", "No license server is in control."},
      {"SERVER_NOT_TRUSTED", "No license server is trusted."},
      {"PROTOCOL_UNSUPPORTED", "No license server speaks this product's protocol."},
      {"NO_SERVER", "No license server could be reached."},
  };
  size_t first = sizeof causes / sizeof *causes - 1;
  for (const struct link *link = servers->links; link < servers->links + servers->count; link++) {
    if (!is_listed(servers, link)) continue;
    const char *code = link->stage == LINK_TRUSTED ? "NO_QUORUM" : link->failure.code;
    for (size_t i = 0; i < first; i++) {
      if (text_equal(causes[i].code, link_is_in_control(link) ? "TIMEOUT" : code)) first = i;
    }
  }
  struct buffer states = {0};
  describe_all(servers, &states);
  fail(error, causes[first].code, "%s%s", causes[first].sentence, buffer_text(&states));
  buffer_free(&states);
}
