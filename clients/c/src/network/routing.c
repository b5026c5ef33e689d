#include "network/routing.h"

#include <stdlib.h>
#include <string.h>

#include "activation/service.h"

/** The first label of a hosted address names the customer. A message is cut so that later additions leave it whole. */
enum { CUSTOMER_LABEL_CHARS = 20, ADVISED_BYTES_MAX = 620 };

static const struct proxy *system_proxy_for(const struct routing *routing, const struct address *address) {
  if (routing->of_system == NULL) return NULL;
  for (size_t i = 0; !routing->has_moved && i < routing->addresses->count; i++) {
    if (address_equal(&routing->addresses->addresses[i], address)) return &routing->of_system[i];
  }
  // A server or a new record has named this address, and the client's thread can't ask the product.
  return &routing->of_system[0];
}

struct route routing_choose(const struct routing *routing, const struct address *address, bool is_hosted) {
  if (is_hosted) return route_choose(routing->settings->for_hosted, address, system_proxy_for(routing, address));
  const struct proxy *proxy = routing->settings->for_servers;
  return (struct route){.proxy = proxy_is_set(proxy) ? proxy : NULL, .advice = ""};
}

bool routing_need_system(const struct routing *routing) {
  if (routing->settings->for_hosted->find_proxy == NULL) return false;
  if (routing->of_system == NULL || routing->has_moved) return true;
  // The system may have been too slow to name its proxy, or the machine has moved to a network that has one.
  for (size_t i = 0; routing->has_failed && i < routing->addresses->count; i++) {
    if (!proxy_is_set(&routing->of_system[i])) return true;
  }
  return false;
}

void routing_adopt_system(struct routing *routing, struct proxy *proxies) {
  if (proxies == NULL) return;
  bool has_moved = routing->has_moved;
  routing->has_failed = routing->has_moved = false;
  if (routing->of_system == NULL) {
    routing->of_system = proxies;
    return;
  }
  // The array stays in its place, because connections refer to it.
  for (size_t i = 0; i < routing->addresses->count; i++) {
    if (has_moved || !proxy_is_set(&routing->of_system[i])) routing->of_system[i] = proxies[i];
  }
  free(proxies);
}

struct proxy *routing_ask_system(const struct proxy_settings *settings, const struct address_list *addresses) {
  // A later record may have more addresses.
  struct proxy *proxies = calloc(ADDRESSES_MAX, sizeof *proxies);
  for (size_t i = 0; proxies != NULL && i < addresses->count; i++) {
    const struct address *address = &addresses->addresses[i];
    char url[SENTENCE_SIZE];
    text_format(url, sizeof url, "https://%s/", address_format(address).text + strlen("tls://"));
    if (route_needs_system(settings, address)) route_ask_system(settings, url, &proxies[i]);
  }
  return proxies;
}

static void add_sentence(lic_error *error, const char *sentence) {
  if (strstr(error->message, sentence) != NULL) return;
  char before[ADVISED_BYTES_MAX];
  text_copy(before, sizeof before - strlen(sentence), error->message);
  bool has_stop = text_equal(strrchr(before, '.'), ".");
  text_format(error->message, sizeof error->message, "%s%s %s", before, has_stop ? "" : ".", sentence);
}

/** `lead` comes before the sentence. */
static void add_inspection(const char *lead, const struct address *address, lic_error *error) {
  const char *domain = address->host;
  if (strspn(domain, LETTERS DIGITS) == CUSTOMER_LABEL_CHARS && domain[CUSTOMER_LABEL_CHARS] == '.')
    domain += CUSTOMER_LABEL_CHARS + 1;
  char sentence[SENTENCE_SIZE];
  text_format(
      sentence, sizeof sentence,
      "%sHosted seats don't work through a proxy that inspects TLS. If this network has one, ask your administrator "
      "to exempt %s from inspection.",
      lead, domain);
  add_sentence(error, sentence);
}

void routing_advise_on_inspection(const struct address *address, lic_error *error) {
  add_inspection("", address, error);
}

void routing_advise_on_sign_in(lic_error *error) { add_sentence(error, SIGN_IN_ADVICE); }

void routing_advise(const struct routing *routing, int64_t since_ms, lic_error *error) {
  if (routing->silent_ms >= since_ms) {
    add_inspection(SIGN_IN_ADVICE " ", &routing->silent, error);
    return;
  }
  for (size_t i = 0; routing->got_out_ms < since_ms && i < routing->addresses->count; i++) {
    const char *advice = routing_choose(routing, &routing->addresses->addresses[i], true).advice;
    if (advice[0] != '\0') add_sentence(error, advice);
  }
}
