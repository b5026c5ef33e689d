#include "activation/route.h"

#include <string.h>

#include "activation/service.h"

/** Adds nothing unless the URL is usable. It always gets its port, since HTTP libraries differ in their default. */
static void write_proxy(struct buffer *out, const char *url) {
  struct proxy proxy;
  lic_error ignored;
  if (!proxy_parse(&proxy, url, &ignored) || proxy.address.port == 0) return;
  const char *at = strrchr(url, '@');
  buffer_add(out, url, at == NULL ? strlen("http://") : (size_t)(at + 1 - url));
  buffer_add_text(out, address_format(&proxy.address).text + strlen("tls://"));
}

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

struct route route_choose(const struct address *service, const char *option, variable_reader *read) {
  static const char *const names[] = {"https_proxy", "HTTPS_PROXY"};
  struct route route = {0};
  if (service_is_loopback(service)) return route;
  write_proxy(&route.proxy, option);
  if (route.proxy.length > 0 || read == NULL) return route;
  struct buffer value = {0};
  read("no_proxy", &value);
  if (value.length == 0) read("NO_PROXY", &value);
  route.has_fallback = !is_exempt(service, buffer_text(&value));
  for (size_t i = 0; i < 2 && route.has_fallback && route.proxy.length == 0; i++) {
    buffer_free(&value);
    read(names[i], &value);
    // Sites often leave the scheme out, since curl allows that.
    char url[4 * SENTENCE_SIZE];
    text_format(url, sizeof url, "%s%s", strstr(buffer_text(&value), "://") ? "" : "http://", buffer_text(&value));
    write_proxy(&route.proxy, url);
  }
  buffer_free(&value);
  route.has_fallback = route.proxy.length > 0;
  return route;
}
