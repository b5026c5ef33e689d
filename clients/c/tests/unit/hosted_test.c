// The records of hosted seats, and the proof of their access.
#include <string.h>

#include "activation/hosted_record.h"
#include "activation/retries.h"
#include "base/failure.h"
#include "check.h"
#include "network/network.h"
#include "scene.h"
#include "unit.h"

void test_access_proof_case(const struct json *vector) {
  struct access access;
  char proof[SECRET_SIZE];
  text_copy(access.id, sizeof access.id, json_text(vector, "id"));
  text_copy(access.secret, sizeof access.secret, json_text(vector, "secret"));
  CHECK(access_prove(proof, &access, json_text(vector, "nonce"), json_text(vector, "certificateSha256")));
  CHECK_FOR(access.id, json_is(vector, "proof", proof));
}

/** In the members, ' stands for ". */
static bool is_record(const char *members) {
  struct buffer text = {0};
  BUFFER_JOIN(&text, "{'kind':'hosted','licensee':'Ann','token':'t','issuedAtMs':1,'refreshAtMs':2,", members, "}");
  for (char *at = strchr(text.bytes, '\''); at != NULL; at = strchr(at, '\'')) *at = '"';
  struct record *record = record_parse(&text);
  bool is_valid = record != NULL && record->is_hosted;
  records_free(record);
  buffer_free(&text);
  return is_valid;
}

static void checks_records(void) {
  CHECK(is_record("'licenseId':'H','addresses':['a'],'access':{'id':'i','secret':'s'}"));
  CHECK(is_record("'licenseId':'H','addresses':['a'],'access':null,'paidUntilMs':null"));
  CHECK(!is_record("'licenseId':'../H','addresses':['a']"));
  CHECK(!is_record("'licenseId':'H','addresses':[]"));
  CHECK(!is_record("'licenseId':'H','addresses':[1]"));
  CHECK(!is_record("'licenseId':'H','addresses':['a'],'paidUntilMs':'soon'"));
  CHECK(!is_record("'licenseId':'H','addresses':['a'],'access':{'id':'i'}"));
  CHECK(!is_record("'licenseId':'H','addresses':['a'],'access':{'id':'','secret':'s'}"));
  for (int count = ADDRESSES_MAX; count <= ADDRESSES_MAX + 1; count++) {
    struct buffer members = {0};
    buffer_add_text(&members, "'licenseId':'H','addresses':['a'");
    for (int i = 1; i < count; i++) buffer_add_text(&members, ",'a'");
    buffer_add_char(&members, ']');
    CHECK(is_record(members.bytes) == (count == ADDRESSES_MAX));
    buffer_free(&members);
  }
}

static void expect_pause(int64_t last_ms, int64_t age_ms, int64_t longest_ms) {
  int64_t pause_ms = hosted_record_next_pause_ms(&(struct last_attempt){.pause_ms = last_ms}, age_ms);
  CHECK(pause_ms >= longest_ms * 4 / 5 && pause_ms <= longest_ms);
}

static void doubles_the_pause(void) {
  expect_pause(0, 0, 10000);
  expect_pause(9000, 9000, 20000);
  expect_pause(12800, 12800, 40000);
  expect_pause(290000, 3599999, 300000);
  expect_pause(290000, 3600000, 10000);
}

static void keeps_the_first_pause_during_a_move(void) {
  struct last_attempt last = {.pause_ms = 160000, .code = "NEEDS_CLERK"};
  CHECK(hosted_record_next_pause_ms(&last, 1) <= 10000);
  hosted_record_note_failure(&last, false);
  CHECK(last.pause_ms >= 8000 && last.pause_ms <= 10000);
}

static int64_t pause_after_ms(struct last_attempt last, bool has_lost_seat) {
  hosted_record_note_failure(&last, has_lost_seat);
  return last.pause_ms;
}

static void keeps_the_first_pause_while_a_lost_seat_gets_no_answer(void) {
  const struct last_attempt unanswered = {.pause_ms = 160000, .code = "ACTIVATION_UNAVAILABLE"};
  const struct last_attempt refused = {.pause_ms = 160000, .code = "SALE_ENDED"};
  int64_t pause_ms = pause_after_ms(unanswered, true);
  CHECK(pause_ms >= 8000 && pause_ms <= 10000);
  CHECK(pause_after_ms(unanswered, false) == 160000);
  CHECK(pause_after_ms(refused, true) == 160000);
}

static void retries_only_after_short_faults(void) {
  for (int32_t status = 0; status < 600; status++) {
    bool is_short = status == 429 || status == 502 || status == 503 || status == 504;
    CHECK(retries_allow(RETRIES_AFTER_INTERRUPTION, &(struct post_outcome){.status = status}) == is_short);
  }
  const struct post_outcome broken = {.fault = LIC_POST_BROKEN};
  const struct post_outcome refused = {.fault = LIC_POST_REFUSED};
  CHECK(retries_allow(RETRIES_AFTER_INTERRUPTION, &broken) && !retries_allow(RETRIES_NEVER, &broken));
  CHECK(retries_allow(RETRIES_UNTIL_REACHED, &refused) && !retries_allow(RETRIES_AFTER_INTERRUPTION, &refused));
  CHECK(!retries_allow(RETRIES_UNTIL_REACHED, &(struct post_outcome){.fault = LIC_POST_CERTIFICATE}));
}

static void pauses_between_retries(void) {
  static const int64_t least_ms[] = {250, 500, 1000, 2000, 2000};
  for (int i = 0; i < 5; i++) {
    int64_t pause_ms = retries_backoff_ms(i, &(struct post_outcome){0});
    CHECK(pause_ms >= least_ms[i] && pause_ms <= least_ms[i] * 5 / 4);
  }
  CHECK(retries_backoff_ms(0, &(struct post_outcome){.retry_after_ms = retries_read_retry_after_ms(" 3 ")}) == 3000);
  CHECK(retries_read_retry_after_ms("99999999999999999999999") == INT32_MAX * INT64_C(1000));
  static const char *const ignored[] = {NULL, "", "-1", "1.5", "Fri, 01 Jan 2027 00:00:00 GMT"};
  for (size_t i = 0; i < sizeof ignored / sizeof *ignored; i++) CHECK(retries_read_retry_after_ms(ignored[i]) == 0);
}

static void learns_addresses_only_without_access(bool has_access) {
  struct scene *scene = scene_new();
  if (has_access) scene->engine.access = (struct access){"id", "secret"};
  scene_call(scene, CALL_CHECKOUT, "solve", 0);
  size_t count = engine_link_count(&scene->engine);
  scene_say(scene,
            "{'t':'control','state':'in-control','term':1,"
            "'control':{'key':'server','name':'b','rank':1,'addresses':['tls://other.example.com:7411']}}");
  CHECK(engine_link_count(&scene->engine) == count + !has_access);
  scene_free(scene);
}

static void find_no_proxy(const char *url, char proxy[LIC_PROXY_SIZE]) {
  (void)url;
  proxy[0] = '\0';
}

static void find_a_proxy(const char *url, char proxy[LIC_PROXY_SIZE]) {
  (void)url;
  text_copy(proxy, LIC_PROXY_SIZE, "http://proxy.example:3128");
}

/** The network never acts, so nothing is dialled. */
static void asks_the_system_again_after_a_failure(void) {
  static struct network network;
  struct scene *scene = scene_new();
  struct proxy_settings proxies = {.find_proxy = find_no_proxy};
  struct routing_settings settings = {.for_hosted = &proxies};
  struct address_list list = {.count = 1};
  struct routing *routing = &network.routing;
  lic_error error;
  CHECK(address_parse(&list.addresses[0], "tls://hosted.example:443") == ADDRESS_TLS);
  scene->engine.access = (struct access){"id", "secret"};
  network_init(&network, &scene->engine, (struct waker){NO_SOCKET, NO_SOCKET}, &settings, &list, NULL);
  CHECK(routing_need_system(routing));
  routing_adopt_system(routing, routing_ask_system(&proxies, &list));
  CHECK(!routing_need_system(routing) && routing_choose(routing, &list.addresses[0], true).proxy == NULL);
  fail(&error, "NO_SERVER", "No address has answered.");
  network_advise(&network, 0, &error);
  CHECK(routing_need_system(routing));
  proxies.find_proxy = find_a_proxy;
  routing_adopt_system(routing, routing_ask_system(&proxies, &list));
  CHECK(routing_choose(routing, &list.addresses[0], true).proxy != NULL);
  network_advise(&network, 0, &error);
  CHECK(!routing_need_system(routing));
  free(routing->of_system);
  scene_free(scene);
}

static bool suggests_inspection(struct network *network) {
  lic_error error;
  fail(&error, "NO_SERVER", "No address has answered.");
  network_advise(network, 0, &error);
  return strstr(error.message, "inspects TLS") != NULL;
}

/** The network only closes connections, so nothing is dialled. */
static void suspects_the_first_connection_after_an_outage_only_if_it_fails(bool fails) {
  static struct network network;
  struct scene *scene = scene_new();
  struct proxy_settings proxies = {0};
  struct routing_settings settings = {.for_hosted = &proxies};
  struct address_list list = {0};
  struct log log = {0};
  struct link *link = engine_link(&scene->engine, 0);
  struct channel *channel = &network.connections[0].channels[0];
  scene->engine.access = (struct access){"id", "secret"};
  network_init(&network, &scene->engine, (struct waker){NO_SOCKET, NO_SOCKET}, &settings, &list, &log);
  link_dial(link);
  channel_fail(channel, "refused");
  link_fail(link, "NO_SERVER", "refused");
  network_act(&network);
  scene->clock.now.monotonic_ms += 1000;
  link_dial(link);
  network.connections[0].began_ms = scene->clock.now.monotonic_ms++;
  channel->is_secure = true;
  CHECK(!suggests_inspection(&network));
  if (fails) link_fail(link, "NO_SERVER", "no welcome");
  // The engine closes the links as soon as the last call has given up.
  link_close(link);
  network_act(&network);
  CHECK(suggests_inspection(&network) == fails);
  names_free(&network.names);
  scene_free(scene);
}

void test_hosted(void) {
  suspects_the_first_connection_after_an_outage_only_if_it_fails(false);
  suspects_the_first_connection_after_an_outage_only_if_it_fails(true);
  asks_the_system_again_after_a_failure();
  checks_records();
  doubles_the_pause();
  keeps_the_first_pause_during_a_move();
  keeps_the_first_pause_while_a_lost_seat_gets_no_answer();
  retries_only_after_short_faults();
  pauses_between_retries();
  learns_addresses_only_without_access(false);
  learns_addresses_only_without_access(true);
}
