#include "local.h"

#include <string.h>

#include "activation/hosted_record.h"
#include "activation/record.h"
#include "activation/service.h"
#include "check.h"
#include "license/crypto.h"
#include "license/host_id.h"
#include "license/license_text.h"
#include "license/local_store.h"
#include "license/local_tally.h"
#include "local/setting.h"
#include "logic/proxy.h"

void fuzz_setting(const struct buffer *input) {
  struct buffer text = {0};
  struct setting setting = {0};
  lic_error error;
  buffer_add(&text, input->bytes, input->length);
  text_decode(&text);
  CHECK(setting_parse(&setting, buffer_text(&text), (struct setting_origin){"the input", NULL}, &error) ||
        text_equal(error.code, "ADDRESS_INVALID"));
  for (size_t at = 0; at < setting.paths.length; at += strlen(setting.paths.bytes + at) + 1) {
    const char *path = setting.paths.bytes + at;
    CHECK_FOR(path, path[0] != '\0' && strpbrk(path, "\r\n") == NULL && strstr(buffer_text(&text), path) != NULL);
  }
  buffer_free(&setting.paths);
  buffer_free(&text);
}

void fuzz_license_text(const struct buffer *input) {
  struct buffer text = {0};
  struct buffer one = {0};
  lic_error error;
  buffer_add(&text, input->bytes, input->length);
  text_decode(&text);
  struct license_finder finder = {.text = buffer_text(&text)};
  while (license_text_next(&finder, &one, &error)) {
    struct json parsed;
    CHECK(json_parse(&parsed, buffer_text(&one), one.length, JSON_LICENSE) == (error.status == LIC_OK));
    CHECK(strstr(finder.text, buffer_text(&one)) != NULL);
    json_free(&parsed);
  }
  CHECK(finder.count >= 1 && finder.count <= TEXT_LICENSES_MAX + 1);
  buffer_free(&text);
}

static int64_t count_seats(const struct json *holders) {
  int64_t taken = 0;
  for (size_t i = 0; i < holders->count; i++) {
    const struct json *seats = json_list(&holders->items[i], "seats");
    for (size_t j = 0; j < seats->count; j++) {
      const struct json *seat = &seats->items[j];
      if (json_is(seat, "feature", "compare") && json_is(seat, "version", "12.0")) taken += json_whole(seat, "count");
    }
  }
  return taken;
}

static bool is_another(const struct json *holder, const void *own_key) { return !text_equal(holder->key, own_key); }

/** The license has three seats. No holders make it grant more. */
static void write_back(const struct local_store *store, const struct local_tally *tally, bool is_granted) {
  struct buffer holders = {0};
  struct buffer text = {0};
  struct local_store again;
  local_tally_write(tally, &holders, "own", "process");
  local_store_write(&text, store, &tally->time.record, &holders);
  CHECK_FOR(text.bytes, local_store_parse(&again, &text, "acme", "T-1"));
  CHECK(!is_granted || count_seats(json_member(again.shared, "holders")) <= 3);
  for (size_t i = 0; i < store->content.count; i++) {
    const struct json *record = &store->content.items[i];
    CHECK(record == store->shared || record == store->ledger ||
          json_equal(record, json_member(&again.content, record->key)));
  }
  json_free(&again.content);
  buffer_free(&text);
  buffer_free(&holders);
}

static void transact(const struct local_store *store) {
  static const char terms[] = "[{\"name\":\"compare\",\"version\":\"12.0\",\"count\":3,\"days\":36500}]";
  struct json features;
  CHECK(json_parse(&features, terms, strlen(terms), JSON_MESSAGE));
  struct time_facts facts = {.features = &features, .wall_ms = 1798761600000};
  facts.stored = time_record_of(store->shared, store->ledger, 0);
  struct local_tally tally = {.features = &features, .time = local_time_read(&facts), .user = "ann", .host = "ws1"};
  struct wanted wanted = {.feature = "compare", .count = 5, .count_min = 1};
  struct local_item item = {.wanted = &wanted};
  lic_error error;
  local_tally_add_others(&tally, json_member(store->shared, "holders"), is_another, "own");
  write_back(store, &tally, local_tally_take(&tally, &item, 1, &error));
  local_tally_free(&tally);
  json_free(&features);
}

void fuzz_store(const struct buffer *input) {
  struct local_store store;
  struct buffer text = {0};
  char hash[HASH_SIZE];
  CHECK(local_store_parse(&store, input, "acme", "T-1") == (input->length == 0));
  json_free(&store.content);
  CHECK(crypto_hash(hash, input->bytes, input->length));
  BUFFER_JOIN(&text, "lic-license-store 1 ", hash, "\n");
  buffer_add(&text, input->bytes, input->length);
  if (local_store_parse(&store, &text, "acme", "T-1")) transact(&store);
  json_free(&store.content);
  buffer_free(&text);
}

void fuzz_host_id(const struct buffer *input) {
  struct host_facts facts = {0};
  char line[2 * SENTENCE_SIZE];
  char id[LIC_HOST_ID_SIZE];
  const char *lines = input->bytes;
  for (int i = 0; i < 2 * FACT_KINDS && text_next_entry(&lines, "\n", line, sizeof line); i++)
    host_facts_add(&facts, (enum fact_kind)(i % FACT_KINDS), line);
  host_id_of(id, &facts);
  CHECK_FOR(id, host_id_matches(id, &facts) == (id[0] != '\0'));
  CHECK(!host_id_matches(input->bytes, &facts));
  host_facts_free(&facts);
}

void fuzz_proxy(const struct buffer *input) {
  int status = proxy_status(input);
  CHECK(status == PROXY_INCOMPLETE || status == PROXY_MALFORMED || (status >= 100 && status <= 999));
  struct proxy proxy;
  lic_error error;
  if (!proxy_parse(&proxy, input->bytes, "proxy", &error)) return;
  CHECK(proxy_is_set(&proxy) == (input->bytes[strspn(input->bytes, WHITE_SPACE)] != '\0'));
  CHECK(text_consists_of(proxy.encoded, LETTERS DIGITS "-._~%:"));
  CHECK(text_consists_of(proxy.credentials, LETTERS DIGITS "+/=") && strlen(proxy.credentials) % 4 == 0);
}

/** The saved file must be a record with the same addresses and access. */
static void check_hosted_record(const struct record *record) {
  struct buffer text = {0};
  struct address_list addresses;
  hosted_record_addresses(record, &addresses);
  hosted_record_write(&text, record, "https://vendor.example", "key");
  struct record *saved = record_parse(&text);
  CHECK(saved != NULL && json_equal(json_list(&saved->fields, "addresses"), json_list(&record->fields, "addresses")));
  struct access before = hosted_record_access(record);
  struct access after = hosted_record_access(saved);
  CHECK(text_equal(before.id, after.id) && text_equal(before.secret, after.secret));
  records_free(saved);
  buffer_free(&text);
}

void fuzz_activation(const struct buffer *input) {
  lic_error error;
  struct address service;
  if (service_check_url(input->bytes, &service, &error))
    CHECK(service_is_loopback(&service) || text_lower(input->bytes[4]) == 's');
  service_read_refusal("https://vendor.example", 400, input, &error);
  CHECK(error.status == LIC_DENIED || text_equal(error.code, "ACTIVATION_UNAVAILABLE"));
  CHECK(strpbrk(error.message, "\r\n\x1b") == NULL);
  struct record *record = record_parse(input);
  if (record == NULL) return;
  CHECK_FOR(record->stem, text_consists_of(record->stem, LETTERS DIGITS "._-") && strstr(record->stem, record->id));
  if (record->is_hosted) check_hosted_record(record);
  record->is_usable = true;
  CHECK(!record_is_due(record, LONG_AGO_MS) && record_is_expired(record, NEVER_MS));
  records_add(&record, record_parse(input));
  CHECK(record->is_usable && record->next == NULL);
  records_free(record);
}
