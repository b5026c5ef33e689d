#include <string.h>

#include "base/text.h"
#include "check.h"
#include "json/write.h"
#include "unit.h"

static bool parses(const char *text, enum json_dialect dialect) {
  struct json value;
  bool is_parsed = json_parse(&value, text, strlen(text), dialect);
  json_free(&value);
  return is_parsed;
}

static void refuses_what_is_not_json(void) {
  static const char *const texts[] = {
      "",
      "{",
      "[1,]",
      "{\"a\":1,}",
      "{a:1}",
      "01",
      "1.",
      ".5",
      "+1",
      "1e",
      "-",
      "1e999",
      "nul",
      "true false",
      "\"a",
      "\"\\x\"",
      "\"\\u12\"",
      "\"\t\"",
      "\"\xC0\x80\"",
      "\"\xED\xA0\x80\"",
      "\"\xF4\x90\x80\x80\"",
      "\"\xE2\x82\"",
      "{\"a\":1,\"b\":2,\"a\":1}",
      "{\"a\":1,\"\\u0061\":2}",
  };
  for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
    CHECK_FOR(texts[i], !parses(texts[i], JSON_MESSAGE) && !parses(texts[i], JSON_LICENSE));
  }
}

static void licenses_have_their_own_rules(void) {
  static const char *const only_in_messages[] = {"\"\\ud800\"", "9007199254740992", "{\"__proto__\":1}"};
  for (size_t i = 0; i < sizeof only_in_messages / sizeof *only_in_messages; i++) {
    const char *text = only_in_messages[i];
    CHECK_FOR(text, parses(text, JSON_MESSAGE) && !parses(text, JSON_LICENSE));
  }
  const char *mailed = "\xEF\xBB\xBF[\xC2\xA0\"a\"\xE2\x80\x8B]\xE3\x80\x80";
  CHECK(parses(mailed, JSON_LICENSE) && !parses(mailed, JSON_MESSAGE));
}

static void a_zero_does_not_cut_a_string(void) {
  const char *text = "{\"feature\":\"solve\\u0000more\"}";
  struct json value;
  CHECK(json_parse(&value, text, strlen(text), JSON_MESSAGE) && !json_is(&value, "feature", "solve"));
  json_free(&value);
}

/** Parses `opening` repeated, then a zero, then `closing` repeated. */
static bool parses_repeated(const char *opening, const char *closing, size_t count) {
  struct buffer text = {0};
  buffer_add_char(&text, '[');
  for (size_t i = 0; i < count; i++) buffer_add_text(&text, opening);
  buffer_add_text(&text, "null");
  for (size_t i = 0; i < count; i++) buffer_add_text(&text, closing);
  buffer_add_char(&text, ']');
  bool is_parsed = parses(buffer_text(&text), JSON_MESSAGE);
  buffer_free(&text);
  return is_parsed;
}

static void limits_depth_and_values(void) {
  CHECK(parses_repeated("[", "]", JSON_DEPTH_MAX - 1) && !parses_repeated("[", "]", JSON_DEPTH_MAX));
  CHECK(!parses_repeated("[],", "", JSON_VALUES_MAX - 1));
}

void test_json(void) {
  refuses_what_is_not_json();
  licenses_have_their_own_rules();
  a_zero_does_not_cut_a_string();
  limits_depth_and_values();
}

void test_canonical_case(const struct json *vector) {
  const char *text = json_text(vector, "text");
  struct json value;
  struct buffer out = {0};
  CHECK_FOR(text, json_parse(&value, text, strlen(text), JSON_MESSAGE));
  json_write_canonical(&out, &value, NULL, NULL);
  CHECK_FOR(text, json_is(vector, "canonical", buffer_text(&out)));
  buffer_free(&out);
  json_free(&value);
}
