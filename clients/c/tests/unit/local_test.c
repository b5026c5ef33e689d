// The shared vectors of licenses without servers.
#include <string.h>
#include "check.h"
#include "license/host_id.h"
#include "license/local_count.h"
#include "license/local_store.h"
#include "local/setting.h"
#include "unit.h"

void test_setting_case(const struct json *vector) {
  const struct json *expected = json_member(vector, "expect");
  const struct json *addresses = json_list(expected, "addresses");
  const struct json *paths = json_list(expected, "paths");
  const char *text = json_text(vector, "text");
  struct setting setting = {0};
  lic_error error;
  bool is_valid = setting_parse(&setting, text, (struct setting_origin){"the test", NULL}, &error);
  CHECK_FOR(text, json_is(expected, "code", is_valid ? NULL : error.code) && setting.servers.count == addresses->count);
  for (size_t i = 0; i < addresses->count; i++) {
    CHECK_FOR(text, text_equal(address_format(&setting.servers.addresses[i]).text, addresses->items[i].text));
  }
  size_t at = 0;
  for (size_t i = 0; i < paths->count; at += strlen(paths->items[i++].text) + 1) {
    CHECK_FOR(text, text_equal(setting.paths.bytes + at, paths->items[i].text));
  }
  CHECK_FOR(text, !is_valid || at == setting.paths.length);
  buffer_free(&setting.paths);
}

void test_host_id_case(const struct json *vector) {
  static const char *const keys[] = {"machineId", "productUuid", "cards", "disks", "macs"};
  const struct json *given = json_member(vector, "facts");
  const struct json *ids = json_member(vector, "isHost");
  struct host_facts facts = {0};
  for (enum fact_kind kind = FACT_MACHINE; kind < FACT_KINDS; kind++) {
    const struct json *list = json_list(given, keys[kind]);
    host_facts_add(&facts, kind, json_text(given, keys[kind]));
    for (size_t i = 0; i < list->count; i++) host_facts_add(&facts, kind, list->items[i].text);
  }
  const struct json *removable = json_list(given, "removable");
  for (size_t i = 0; i < removable->count; i++) BUFFER_JOIN(&facts.removable, removable->items[i].text, "\n");
  char id[LIC_HOST_ID_SIZE];
  host_id_of(id, &facts);
  CHECK_FOR(id, text_equal(id, json_text(vector, "hostId")));
  for (size_t i = 0; i < ids->count; i++) {
    CHECK_FOR(ids->items[i].key, host_id_matches(ids->items[i].key, &facts) == (ids->items[i].type == JSON_TRUE));
  }
  host_facts_free(&facts);
}

static void check_step(struct local_count count, const struct json *step) {
  const struct json *requests = json_list(step, "requests");
  const struct json *seats = json_list(json_member(step, "expect"), "seats");
  struct buffer before = count.taken;
  lic_error error = {0};
  count.taken = (struct buffer){0};
  buffer_add(&count.taken, buffer_text(&before), before.length);
  for (size_t i = 0; i < requests->count; i++) {
    const struct json *request = &requests->items[i];
    struct wanted wanted = {.count = (int32_t)json_whole(request, "count")};
    struct local_grant grant;
    wanted.count_min = (int32_t)json_whole_or(request, "countMin", wanted.count);
    text_copy(wanted.feature, NAME_SIZE, json_text(request, "feature"));
    text_copy(wanted.version, NAME_SIZE, json_text(request, "version"));
    text_copy(wanted.released_at, NAME_SIZE, json_text(request, "releasedAt"));
    if (!local_count_take(&count, &wanted, &grant, &error)) break;
    if (i >= seats->count) continue;
    const struct json *seat = &seats->items[i];
    CHECK(json_is(seat, "version", grant.version) && json_whole(seat, "count") == grant.count);
    CHECK(json_is(json_member(seat, "pool"), "feature", json_text(grant.pool, "name")));
    CHECK(json_is(json_member(seat, "pool"), "version", json_text(grant.pool, "version")));
    CHECK(json_whole_or(seat, "expiresAtMs", NEVER_MS) == local_expiry_ms(grant.pool, count.time.first_use_ms));
  }
  CHECK_FOR(error.message, text_equal(error.code, json_text(json_member(step, "expect"), "code")));
  buffer_free(&count.taken);
}

void test_decision_case(const struct json *vector) {
  const struct json *steps = json_list(vector, "steps");
  struct local_count count = {
      .features = json_list(vector, "features"),
      .time = {.first_use_ms = json_whole(vector, "firstUseMs"), .at_ms = json_whole(vector, "atMs")},
  };
  for (size_t i = 0; i < steps->count; i++) {
    const struct json *seats = json_list(json_member(&steps->items[i], "expect"), "seats");
    count.user = json_text(&steps->items[i], "user");
    count.host = json_text(&steps->items[i], "host");
    check_step(count, &steps->items[i]);
    for (size_t j = 0; j < seats->count; j++) {
      const struct json *pool = json_member(&seats->items[j], "pool");
      local_count_add(&count, json_text(pool, "feature"), json_text(pool, "version"), json_whole(pool, "count"));
    }
  }
  buffer_free(&count.taken);
}

void test_store_case(const struct json *vector) {
  const struct json *expected = json_member(vector, "expect");
  struct buffer text = {0};
  struct local_store store;
  buffer_add_text(&text, json_text(vector, "text"));
  bool is_valid = local_store_parse(&store, &text, "acme", "T-1");
  CHECK_FOR(json_text(vector, "name"), is_valid == (json_member(expected, "code") == NULL));
  CHECK(!is_valid || json_equal(store.shared, json_member(expected, "shared")));
  CHECK(!is_valid || json_equal(store.ledger, json_member(expected, "ledger")));
  json_free(&store.content);
  buffer_free(&text);
}
