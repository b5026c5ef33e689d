#include "logic/outage.h"

#include "base/failure.h"

/** A younger handshake may be about to fail as the one before it has. */
enum { STALLED_MS_MIN = 1000 };

/** Whether the address has accepted a connection, whose handshake is pending or has timed out. */
static bool is_stalled(const struct link *link) {
  if (link->stage == LINK_TRUSTED || link->has_answered_second) return false;
  bool is_old = link->clock->now.monotonic_ms >= link->stage_since_ms + STALLED_MS_MIN;
  return link->failure.is_stalled || (link_awaits_welcome(link) && (is_old || link->failure.code[0] == '\0'));
}

/** A standby owes no answer, so nothing shows that a change of networks has ended its connection with the leader's. */
static bool may_be_cut_off(const struct link *link, int64_t gave_up_ms) {
  return text_equal(link->view.state, "standby") && link->stage_since_ms <= gave_up_ms;
}

static const char *code_of(const struct link *link, bool is_hosted, int64_t gave_up_ms) {
  if (link->stage != LINK_TRUSTED) return link->failure.code;
  if (may_be_cut_off(link, gave_up_ms)) return "NO_SERVER";
  if (link_is_in_control(link)) return "TIMEOUT";
  return is_hosted ? "NO_SERVER" : "NO_QUORUM";
}

static const char *state_of(const struct link *link, bool is_hosted, int64_t gave_up_ms) {
  if (is_stalled(link)) return "accepted the connection, but did not answer";
  if (link->stage != LINK_TRUSTED) return link->failure.code[0] == '\0' ? link_silence(link) : link->failure.message;
  if (may_be_cut_off(link, gave_up_ms)) return "the server did not handle the request";
  if (!is_hosted) return link->view.state;
  return link_is_in_control(link) ? "no answer" : "the server is not ready";
}

/** Appends the state of each address whose server has responded and can't be used, or of each other address. */
static void append_states(struct buffer *states, const struct servers *servers, bool are_refused, bool is_hosted,
                          int64_t gave_up_ms) {
  for (const struct link *link = servers->links; link < servers->links + servers->count; link++) {
    if (!servers_list(servers, link) || link_has_failed_permanently(link) != are_refused) continue;
    BUFFER_JOIN(states, states->length == 0 ? " " : "; ", address_format(&link->address).text, ": ",
                state_of(link, is_hosted, gave_up_ms));
  }
}

void outage_explain(const struct servers *servers, const struct access *access, int64_t gave_up_ms, int64_t waited_ms,
                    lic_error *error) {
  static const struct {
    const char *code;
    const char *sentence;
  } causes[] = {
      {"TIMEOUT", "The license server did not answer in time."},
      {"NO_QUORUM", "The license servers have no leader."},
      {"CRYPTO_UNSUPPORTED", "No license server can be verified."},
      {"SERVER_NOT_TRUSTED", "No license server is trusted."},
      {"PROTOCOL_UNSUPPORTED", "No license server speaks this product's protocol."},
      {"NO_SERVER", "No license server could be reached."},
  };
  bool is_hosted = access_is_set(access);
  size_t first = sizeof causes / sizeof *causes - 1;
  bool is_any_stalled = false;
  for (const struct link *link = servers->links; link < servers->links + servers->count; link++) {
    if (!servers_list(servers, link)) continue;
    for (size_t i = 0; i < first; i++) {
      if (text_equal(causes[i].code, code_of(link, is_hosted, gave_up_ms))) first = i;
    }
    is_any_stalled = is_any_stalled || is_stalled(link);
  }
  // The servers that have responded come first, as the likely cause.
  struct buffer states = {0};
  append_states(&states, servers, true, is_hosted, gave_up_ms);
  append_states(&states, servers, false, is_hosted, gave_up_ms);
  char advice[256] = "";
  if (is_any_stalled && text_equal(causes[first].code, "NO_SERVER")) {
    text_format(
        advice, sizeof advice,
        " The call has waited %d s. A server accepted the connection, but did not respond. The server may be paused or "
        "overloaded, or the network may drop large packets. On a VPN, try a lower MTU.",
        (int)((waited_ms + 500) / 1000));
  }
  fail(error, causes[first].code, "%s%s%s", causes[first].sentence, advice, buffer_text(&states));
  buffer_free(&states);
}
