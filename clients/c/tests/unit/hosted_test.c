// The records of hosted seats, and the proof of their access.
#include <string.h>

#include "activation/hosted_record.h"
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
  expect_pause(9000, 9000, 18000);
  expect_pause(290000, 3600000, 300000);
  expect_pause(290000, 3600001, 10000);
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
  struct way_settings settings = {.for_hosted = &proxies};
  struct address_list list = {.count = 1};
  struct ways *ways = &network.ways;
  lic_error error;
  CHECK(address_parse(&list.addresses[0], "tls://hosted.example:443") == ADDRESS_TLS);
  scene->engine.access = (struct access){"id", "secret"};
  network_init(&network, &scene->engine, (struct waker){NO_SOCKET, NO_SOCKET}, &settings, &list, NULL);
  CHECK(ways_need_system(ways));
  ways_adopt_system(ways, ways_ask_system(ways));
  CHECK(!ways_need_system(ways) && ways_choose(ways, &list.addresses[0], true).proxy == NULL);
  fail(&error, "NO_SERVER", "No address has answered.");
  network_advise(&network, 0, &error);
  CHECK(ways_need_system(ways));
  proxies.find_proxy = find_a_proxy;
  ways_adopt_system(ways, ways_ask_system(ways));
  CHECK(ways_choose(ways, &list.addresses[0], true).proxy != NULL);
  network_advise(&network, 0, &error);
  CHECK(!ways_need_system(ways));
  free(ways->of_system);
  scene_free(scene);
}

void test_hosted(void) {
  asks_the_system_again_after_a_failure();
  checks_records();
  doubles_the_pause();
  learns_addresses_only_without_access(false);
  learns_addresses_only_without_access(true);
}
