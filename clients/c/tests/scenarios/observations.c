// What the client has done, and the patterns and references that speak of it.
#include <string.h>

#include "scenarios.h"

struct buffer observation_begin(const char *type) {
  struct buffer text = {0};
  json_open(&text, NULL, '{');
  json_put_text(&text, "t", type);
  return text;
}

const struct json *observation_add(struct buffer *text) {
  REQUIRE(world.observation_count < ENTRIES_MAX);
  struct json *observation = &world.observations[world.observation_count++];
  json_close(text, '}');
  REQUIRE(json_parse(observation, text->bytes, text->length, JSON_MESSAGE));
  buffer_free(text);
  return observation;
}

void observation_take(struct json *observation, const char *name) {
  REQUIRE(world.named_count < ENTRIES_MAX);
  observation->key = name == NULL ? NULL : text_duplicate(name);
  world.named[world.named_count++] = *observation;
  const struct json *last = &world.observations[--world.observation_count];
  memmove(observation, observation + 1, (size_t)(last - observation) * sizeof *observation);
}

void observations_clear(void) {
  while (world.observation_count > 0) json_free(&world.observations[--world.observation_count]);
}

static const struct json *look_up(const char *reference, const struct json *it) {
  const char *dot = strchr(reference, '.');
  if (dot == NULL) return json_member(world.values, reference);
  char name[NAME_SIZE];
  text_format(name, sizeof name, "%.*s", (int)(dot - reference), reference);
  const struct json *found = text_equal(name, "it") ? it : NULL;
  for (size_t i = world.named_count; found == NULL && i > 0; i--) {
    if (text_equal(world.named[i - 1].key, name)) found = &world.named[i - 1];
  }
  return json_member(found, dot + 1);
}

void write_resolved(struct buffer *out, const char *key, const struct json *value, const struct json *it) {
  REQUIRE(value != NULL);
  if (value->type == JSON_STRING && value->text[0] == '$') {
    write_resolved(out, key, look_up(value->text + 1, it), it);
  } else if (value->type == JSON_OBJECT || value->type == JSON_ARRAY) {
    json_open(out, key, value->type == JSON_OBJECT ? '{' : '[');
    for (size_t i = 0; i < value->count; i++) write_resolved(out, value->items[i].key, &value->items[i], it);
    json_close(out, value->type == JSON_OBJECT ? '}' : ']');
  } else {
    // The canonical writer takes no key, and adds no comma at the start of a line.
    if (key != NULL) json_open(out, key, '\n');
    json_write_canonical(out, value, NULL, NULL);
  }
}

static bool says(const struct json *observation, const struct json *parts) {
  for (size_t i = 0; i < parts->count; i++) {
    if (strstr(json_text_or(observation, "message", ""), parts->items[i].text) == NULL) return false;
  }
  return true;
}

static bool has_field(const struct json *observation, const struct json *field) {
  if (strcmp(field->key, "says") == 0) return says(observation, field);
  return json_equal(json_member(observation, field->key), field->type == JSON_NULL ? NULL : field);
}

static bool matches(const struct json *observation, const struct json *pattern) {
  for (size_t i = 0; i < pattern->count; i++) {
    if (!has_field(observation, &pattern->items[i])) return false;
  }
  return true;
}

struct json *observation_find(const struct json *pattern) {
  struct buffer text = {0};
  struct json resolved;
  write_resolved(&text, NULL, pattern, NULL);
  REQUIRE(json_parse(&resolved, text.bytes, text.length, JSON_MESSAGE));
  size_t at = 0;
  while (at < world.observation_count && !matches(&world.observations[at], &resolved)) at++;
  json_free(&resolved);
  buffer_free(&text);
  return at < world.observation_count ? &world.observations[at] : NULL;
}
