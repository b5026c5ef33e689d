#include "logic/proxy.h"

#include <string.h>

#include "activation/route.h"
#include "activation/service.h"
#include "check.h"
#include "unit.h"

static void reads_urls(void) {
  static const char *const valid[][3] = {
      {"http://proxy", "tls://proxy:80", ""},
      {"HTTP://proxy:3128/", "tls://proxy:3128", ""},
      {"http://ann@[::1]", "tls://[::1]:80", "YW5uOg=="},
      {"http://a:%fb%FF%fe@@proxy:1", "tls://proxy:1", "YTr7//5A"},
  };
  static const char *const invalid[] = {
      "http://",        "https://a:secret@b", "http://a:secret%2@b", "http://a:secret@b:0", "http://a:secret@b/c",
      "http://tls://b", "http://b\r\nX: y"};
  struct proxy proxy;
  lic_error error;
  for (size_t i = 0; i < sizeof valid / sizeof *valid; i++) {
    CHECK_FOR(valid[i][0], proxy_parse(&proxy, valid[i][0], &error) && text_equal(proxy.credentials, valid[i][2]));
    CHECK_FOR(valid[i][0], text_equal(address_format(&proxy.address).text, valid[i][1]));
  }
  for (size_t i = 0; i < sizeof invalid / sizeof *invalid; i++) {
    CHECK_FOR(invalid[i], !proxy_parse(&proxy, invalid[i], &error) && strstr(error.message, "secret") == NULL);
  }
}

/** The result must come with the last byte, and no earlier. */
static void check_answer(const char *text, int status) {
  struct buffer answer = {0};
  for (const char *at = text; *at != '\0'; at++) {
    CHECK_FOR(text, proxy_status(&answer) == PROXY_INCOMPLETE);
    buffer_add_char(&answer, *at);
  }
  CHECK_FOR(text, proxy_status(&answer) == status);
  buffer_free(&answer);
}

static void bounds_the_header(void) {
  struct buffer answer = {0};
  buffer_add_text(&answer, "HTTP/1.1 200 OK\r\n");
  while (answer.length <= 16384) buffer_add_text(&answer, "Via: a\r\n");
  CHECK(proxy_status(&answer) == PROXY_MALFORMED);
  buffer_free(&answer);
}

void test_proxy(void) {
  check_answer("HTTP/1.1 407 Who?\r\nVia: a\r\n\r\n", 407);
  check_answer("HTTP/1.0 200 OK\n\n", 200);
  check_answer("HTTP/1.1 2000\r\n\r\n", PROXY_MALFORMED);
  check_answer("HTTPS", PROXY_MALFORMED);
  bounds_the_header();
  reads_urls();
}

static const struct json *environment;

static void read_variable(const char *name, struct buffer *value) {
  buffer_add_text(value, json_text(environment, name));
}

void test_proxy_case(const struct json *vector) {
  const char *url = json_text(vector, "url");
  const char *chosen = json_text(vector, "proxy");
  struct address service;
  lic_error error;
  environment = json_member(vector, "environment");
  CHECK_FOR(url, service_check_url(url, &service, &error));
  // The product's function gets a URL with a scheme, and without a path.
  char expected[SENTENCE_SIZE] = "";
  if (text_starts_with(chosen, "http://")) chosen += strlen("http://");
  if (chosen[0] != '\0') text_format(expected, sizeof expected, "http://%.*s", (int)strcspn(chosen, "/"), chosen);
  struct route route = route_choose(&service, NULL, read_variable);
  CHECK_FOR(json_text(environment, "NO_PROXY"), text_equal(buffer_text(&route.proxy), expected));
  CHECK(route.has_fallback == (chosen[0] != '\0'));
  buffer_free(&route.proxy);
  CHECK(route_choose(&service, NULL, NULL).proxy.length == 0);
  route = route_choose(&service, "http://own:1", read_variable);
  CHECK(!route.has_fallback && text_equal(route.proxy.bytes, service_is_loopback(&service) ? NULL : "http://own:1"));
  buffer_free(&route.proxy);
}
