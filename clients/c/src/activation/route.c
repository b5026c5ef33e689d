#include "activation/route.h"

#include <string.h>

#include "activation/service.h"

static bool is_within(const char *host, const char *domain) {
  if (strlen(domain) > strlen(host)) return false;
  const char *end = host + strlen(host) - strlen(domain);
  return domain[0] != '\0' && text_equal(end, domain) && (end == host || end[-1] == '.');
}

static bool is_exempt(const struct address *service, const char *list) {
  struct address_text url = address_format(service);
  const char *with_port = url.text + strlen("tls://");
  char bare[sizeof url.text];
  char entry[SENTENCE_SIZE];
  text_copy(bare, (size_t)(strrchr(with_port, ':') - with_port) + 1, with_port);
  while (text_next_entry(&list, WHITE_SPACE ",", entry, sizeof entry)) {
    for (char *at = entry; *at != '\0'; at++) *at = text_lower(*at);
    const char *domain = entry + (text_starts_with(entry, "*.") ? 2 : entry[0] == '.');
    if (text_equal(entry, "*") || is_within(service->host, domain) || is_within(bare, domain) ||
        is_within(with_port, domain)) {
      return true;
    }
  }
  return false;
}

bool route_read_variables(struct proxy_settings *settings, variable_reader *read) {
  static const char *const names[] = {"https_proxy", "HTTPS_PROXY"};
  if (read == NULL) return true;
  read("no_proxy", &settings->exempt);
  if (settings->exempt.length == 0) read("NO_PROXY", &settings->exempt);
  bool has_memory = !settings->exempt.has_failed;
  char *advice = settings->advice;
  for (size_t i = 0; i < sizeof names / sizeof *names && !proxy_is_set(&settings->of_variable); i++) {
    struct buffer value = {0};
    read(names[i], &value);
    has_memory = has_memory && !value.has_failed;
    const char *problem = proxy_read(&settings->of_variable, buffer_text(&value));
    buffer_free(&value);
    if (problem == NULL) continue;
    size_t used = strlen(advice);
    text_format(advice + used, sizeof settings->advice - used, "%s%s is ignored: %s.", used == 0 ? "" : " ", names[i],
                problem);
  }
  if (advice[0] == '\0')
    text_copy(advice, sizeof settings->advice, "If this network requires a proxy, set HTTPS_PROXY.");
  return has_memory;
}

bool route_needs_system(const struct proxy_settings *settings, const struct address *target) {
  return settings->find_proxy != NULL && !proxy_is_set(&settings->of_option) && !proxy_is_set(&settings->of_variable) &&
         !service_is_loopback(target) && !is_exempt(target, buffer_text(&settings->exempt));
}

void route_ask_system(const struct proxy_settings *settings, const char *url, struct proxy *proxy) {
  char answer[LIC_PROXY_SIZE] = "";
  settings->find_proxy(url, answer);
  answer[sizeof answer - 1] = '\0';
  proxy_read(proxy, answer);
}

struct route route_choose(const struct proxy_settings *settings, const struct address *target,
                          const struct proxy *of_system) {
  struct route route = {.advice = ""};
  if (service_is_loopback(target)) return route;
  if (proxy_is_set(&settings->of_option)) {
    route.proxy = &settings->of_option;
    return route;
  }
  if (is_exempt(target, buffer_text(&settings->exempt))) return route;
  if (proxy_is_set(&settings->of_variable)) {
    route.proxy = &settings->of_variable;
    route.origin = "HTTPS_PROXY";
  } else if (of_system != NULL && proxy_is_set(of_system)) {
    route.proxy = of_system;
    route.origin = "the system";
  } else {
    route.advice = settings->advice;
  }
  route.has_fallback = route.proxy != NULL;
  return route;
}
