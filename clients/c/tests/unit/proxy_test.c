#include "logic/proxy.h"

#include <string.h>

#include "activation/route.h"
#include "activation/service.h"
#include "check.h"
#include "network/routing.h"
#include "unit.h"

static void reads_urls(void) {
  static const char *const valid[][3] = {
      {"http://proxy", "tls://proxy:80", ""},
      {"HTTP://proxy:3128/", "tls://proxy:3128", ""},
      {"http://ann@[::1]", "tls://[::1]:80", "YW5uOg=="},
      {"http://a:%fb%FF%fe@@proxy:1", "tls://proxy:1", "YTr7//5A"},
  };
  static const char *const invalid[] = {
      "http://",        "https://a:secret@b", "http://a:secret@b:0", "http://a:secret@b/c",
      "http://tls://b", "http://b\r\nX: y"};
  struct proxy proxy;
  lic_error error;
  for (size_t i = 0; i < sizeof valid / sizeof *valid; i++) {
    CHECK_FOR(valid[i][0],
              proxy_parse(&proxy, valid[i][0], "proxy", &error) && text_equal(proxy.credentials, valid[i][2]));
    CHECK_FOR(valid[i][0], text_equal(address_format(&proxy.address).text, valid[i][1]));
  }
  for (size_t i = 0; i < sizeof invalid / sizeof *invalid; i++) {
    CHECK_FOR(invalid[i], !proxy_parse(&proxy, invalid[i], "proxy", &error) && strstr(error.message, "secret") == NULL);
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

static void check_hidden(const char *url, const char *cause, const char *expected) {
  struct proxy proxy;
  char hidden[SENTENCE_SIZE];
  CHECK(proxy_read(&proxy, url) == NULL);
  proxy_hide_credentials(hidden, sizeof hidden, cause, &proxy);
  CHECK_FOR(hidden, text_equal(hidden, expected));
}

static void hides_credentials(void) {
  const char *url = "http://ivo:r@ven22@gate:1";
  check_hidden(url, "bad proxy 'http://ivo:r%40ven22@gate:1'", "bad proxy 'http://***@gate:1'");
  check_hidden(url, "bad proxy 'http://ivo:r%40ve", "bad proxy 'http://***");
  check_hidden(url, "Basic aXZvOnJAdmVuMjI= with r@ven22 or r%40ven22", "Basic *** with *** or ***");
  check_hidden("http://ann:a@gate", "status: a", "status: ***");
  check_hidden("http://gate", "status: 407", "status: 407");
}

static void bounds_the_credentials(void) {
  char url[LIC_PROXY_SIZE] = "";
  struct proxy proxy;
  memset(url, '#', CREDENTIALS_BYTES_MAX + 1);
  memcpy(url + CREDENTIALS_BYTES_MAX + 1, "@gate", sizeof "@gate");
  CHECK(text_equal(proxy_read(&proxy, url), "its credentials are too long") && !proxy_is_set(&proxy));
  CHECK(proxy_read(&proxy, url + 1) == NULL && strlen(proxy.encoded) == 3 * CREDENTIALS_BYTES_MAX + 1);
}

static void introduces_itself(void) {
  struct buffer request = {0};
  proxy_write_request(&request, &(struct proxy){0}, &(struct address){"a", 1});
  CHECK(text_equal(request.bytes, "CONNECT a:1 HTTP/1.1\r\nHost: a:1\r\nUser-Agent: lic-c/" LIC_VERSION "\r\n\r\n"));
  buffer_free(&request);
}

static void names_the_domain_to_exempt(void) {
  lic_error error = {.message = "No answer"};
  routing_advise_on_inspection(&(struct address){"abcdefghij0123456789.seats.example", 443}, &error);
  CHECK_FOR(error.message, text_starts_with(error.message, "No answer. Hosted seats don't work through a proxy") &&
                               strstr(error.message, " exempt seats.example from inspection.") != NULL);
  routing_advise_on_inspection(&(struct address){"one.seats.example", 443}, &error);
  CHECK_FOR(error.message, strstr(error.message, " exempt one.seats.example from") != NULL);
}

void test_proxy(void) {
  hides_credentials();
  bounds_the_credentials();
  introduces_itself();
  names_the_domain_to_exempt();
  check_answer("HTTP/1.1 407 Who?\r\nVia: a\r\n\r\n", 407);
  check_answer("HTTP/1.0 200 OK\n\n", 200);
  check_answer("HTTP/1.1 200 OK\r\nVia: a\r\n\n", 200);
  check_answer("HTTP/1.1 200\nVia: a\n\r\n", 200);
  check_answer("HTTP/1.1 2000\r\n\r\n", PROXY_MALFORMED);
  check_answer("HTTPS", PROXY_MALFORMED);
  bounds_the_header();
  reads_urls();
}

static const struct json *environment;

static void read_variable(const char *name, struct buffer *value) {
  buffer_add_text(value, json_text(environment, name));
}

static void check_choice(const struct json *vector, const struct route *route, const char *name) {
  const struct json *via = json_member(vector, "via");
  CHECK_FOR(name, (route->proxy == NULL) == (via->type == JSON_NULL) && route->has_fallback == (route->proxy != NULL));
  if (route->proxy == NULL) {
    const struct json *ignored = json_list(vector, "ignored");
    CHECK_FOR(name, json_includes(ignored, "https_proxy") == (strstr(route->advice, "https_proxy is ignored") != NULL));
    CHECK_FOR(name, json_includes(ignored, "HTTPS_PROXY") == (strstr(route->advice, "HTTPS_PROXY is ignored") != NULL));
    return;
  }
  // The URL that the product's function gets must mean the same.
  struct buffer url = {0};
  struct proxy again;
  proxy_write_url(&url, route->proxy);
  CHECK_FOR(name, proxy_read(&again, url.bytes) == NULL && text_equal(again.credentials, route->proxy->credentials));
  CHECK_FOR(name, text_consists_of(again.encoded, LETTERS DIGITS "-._~%:"));
  CHECK_FOR(name, json_is(via, "host", again.address.host) && json_whole(via, "port") == again.address.port);
  CHECK_FOR(name, text_equal(json_text(via, "credentials"), again.credentials));
  buffer_free(&url);
}

void test_proxy_case(const struct json *vector) {
  const char *url = json_text(vector, "url");
  struct address service;
  lic_error error;
  environment = json_member(vector, "environment");
  CHECK_FOR(url, service_check_url(url, &service, &error));
  struct proxy_settings settings = {0};
  CHECK(route_read_variables(&settings, NULL) && route_choose(&settings, &service, NULL).proxy == NULL);
  CHECK(route_read_variables(&settings, read_variable));
  struct route route = route_choose(&settings, &service, NULL);
  check_choice(vector, &route, json_text_or(environment, "https_proxy", json_text(environment, "NO_PROXY")));
  proxy_read(&settings.of_option, "http://own:1");
  route = route_choose(&settings, &service, NULL);
  CHECK(!route.has_fallback && route.proxy == (service_is_loopback(&service) ? NULL : &settings.of_option));
  buffer_free(&settings.exempt);
}
