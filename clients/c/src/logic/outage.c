#include "logic/outage.h"

#include "base/failure.h"

static const char *code_of(const struct link *link, bool is_hosted) {
  if (link->stage != LINK_TRUSTED) return link->failure.code;
  if (link_is_in_control(link)) return "TIMEOUT";
  return is_hosted ? "NO_SERVER" : "NO_QUORUM";
}

static const char *state_of(const struct link *link, bool is_hosted) {
  if (link->stage != LINK_TRUSTED) return link->failure.code[0] == '\0' ? link_silence(link) : link->failure.message;
  if (!is_hosted) return link->view.state;
  return link_is_in_control(link) ? "no answer" : "the server is not ready";
}

void outage_explain(const struct servers *servers, const struct access *access, lic_error *error) {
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
  bool is_hosted = access_is_set(access);
  size_t first = sizeof causes / sizeof *causes - 1;
  struct buffer states = {0};
  for (const struct link *link = servers->links; link < servers->links + servers->count; link++) {
    if (!servers_list(servers, link)) continue;
    for (size_t i = 0; i < first; i++) {
      if (text_equal(causes[i].code, code_of(link, is_hosted))) first = i;
    }
    BUFFER_JOIN(&states, states.length == 0 ? " " : "; ", address_format(&link->address).text, ": ",
                state_of(link, is_hosted));
  }
  fail(error, causes[first].code, "%s%s", causes[first].sentence, buffer_text(&states));
  buffer_free(&states);
}
