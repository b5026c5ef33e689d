// The time and the holders of a license without servers.
#include <string.h>
#include "check.h"
#include "json/write.h"
#include "license/local_tally.h"
#include "unit.h"

enum { NOW_MS = 1000000, SILENT_MS = NOW_MS - SILENT_AFTER_MS };

void test_time_case(const struct json *vector) {
  const struct json *expected = json_member(vector, "expect");
  const char *name = json_text(vector, "name");
  int64_t issued_ms = date_start_ms("2026-01-01");
  struct time_facts facts = {
      .features = json_list(vector, "features"),
      .issued_ms = issued_ms,
      .wall_ms = json_whole(vector, "wallMs"),
      .stored = time_record_of(json_member(vector, "shared"), json_member(vector, "ledger"), issued_ms),
      .own = time_record_of(json_member(vector, "own"), NULL, issued_ms),
  };
  struct local_time time = local_time_read(&facts);
  struct time_record record = time_record_of(json_member(expected, "record"), NULL, issued_ms);
  CHECK_FOR(name,
            time.at_ms == json_whole(expected, "atMs") && time.first_use_ms == json_whole(expected, "firstUseMs"));
  CHECK_FOR(name, time.is_set_back == json_is_true(expected, "isSetBack"));
  CHECK_FOR(name, time.record.first_use_ms == record.first_use_ms && time.record.mark_ms == record.mark_ms);
  CHECK_FOR(name, time.record.floor_ms == record.floor_ms && time.record.used_ms == record.used_ms);
  CHECK_FOR(name, time.record.ended_ms == record.ended_ms && time.record.jump_ms == record.jump_ms);
}

static bool stays(const struct json *holder, const void *context) { return holder != context; }

/** The holders "0", "1" and so on have one seat each. They were seen a millisecond apart, the first at `seen_ms`. */
static struct json holders_of(int count, int64_t seen_ms) {
  struct buffer text = {0};
  struct json holders;
  json_open(&text, NULL, '{');
  for (int i = 0; i < count; i++) {
    char key[16];
    text_format(key, sizeof key, "%d", i);
    json_open(&text, key, '{');
    json_put_whole(&text, "seenMs", seen_ms - i);
    buffer_add_text(&text, ",\"seats\":[{\"feature\":\"cad\",\"version\":\"1\",\"count\":1}]}");
  }
  json_close(&text, '}');
  CHECK(json_parse(&holders, text.bytes, text.length, JSON_MESSAGE));
  buffer_free(&text);
  return holders;
}

struct holders_case {
  const char *name;
  int holders;
  int32_t seen_ms;
  int32_t count_min;
  int32_t count;
  int32_t granted;
  /** How many of the first holders stay. */
  int kept;
};

static void check_holders(const struct json *features, const struct holders_case *one) {
  struct json holders = holders_of(one->holders, one->seen_ms);
  struct json expected = holders_of(one->kept, one->seen_ms);
  struct local_tally tally = {.features = features, .time.at_ms = NOW_MS, .user = "ann", .host = "ws1"};
  struct wanted wanted = {.feature = "cad", .count = one->count, .count_min = one->count_min};
  struct local_item item = {.wanted = &wanted};
  lic_error error;
  local_tally_add_others(&tally, &holders, stays, NULL);
  CHECK_FOR(one->name, (local_tally_take(&tally, &item, 1, &error) ? item.grant.count : 0) == one->granted);
  struct buffer text = {0};
  struct json written;
  buffer_free(&tally.seats);
  json_open(&text, NULL, '{');
  local_tally_write(&tally, &text, "own", "process");
  json_close(&text, '}');
  CHECK_FOR(one->name, json_parse(&written, text.bytes, text.length, JSON_MESSAGE) && json_equal(&written, &expected));
  local_tally_free(&tally);
  buffer_free(&text);
  json_free(&written);
  json_free(&expected);
  json_free(&holders);
}

void test_holders(void) {
  static const char terms[] = "[{\"name\":\"cad\",\"version\":\"1\",\"count\":100}]";
  static const struct holders_case cases[] = {
      {"silent holders stay while seats are free", 3, SILENT_MS, 97, 97, 97, 3},
      {"only the one that was seen first gives way", 3, SILENT_MS, 98, 98, 98, 2},
      {"they give way to more than the least count", 3, SILENT_MS, 1, 99, 99, 1},
      {"one that is not yet silent stays", 3, SILENT_MS + 1, 1, 100, 99, 1},
      {"a denial removes nobody", 3, SILENT_MS + 1, 100, 100, 0, 3},
      {"the number of silent holders is limited", 70, SILENT_MS + 2, 1, 1, 1, SILENT_HOLDERS_MAX + 2},
  };
  struct json features;
  CHECK(json_parse(&features, terms, strlen(terms), JSON_MESSAGE));
  for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) check_holders(&features, &cases[i]);
  json_free(&features);
}
