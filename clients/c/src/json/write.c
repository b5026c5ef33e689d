#include "json/write.h"

#include <string.h>

#include "base/text.h"
#include "json/number.h"

static bool needs_escape(unsigned char byte) { return byte < 0x20 || byte == '"' || byte == '\\' || byte == 0xC0; }

/** Returns how many bytes of the text the escape stands for. */
static size_t write_escape(struct buffer *out, const char *text) {
  static const char meanings[] = "\"\\\b\f\n\r\t";
  static const char names[] = "\"\\bfnrt";
  bool is_zero = text_starts_with(text, "\xC0\x80");
  const char *meaning = strchr(meanings, *text);
  char escape[8];
  if (meaning != NULL) {
    text_format(escape, sizeof escape, "\\%c", names[meaning - meanings]);
  } else {
    text_format(escape, sizeof escape, "\\u%04x", is_zero ? 0U : (unsigned char)*text);
  }
  buffer_add_text(out, escape);
  return is_zero ? 2 : 1;
}

static void write_string(struct buffer *out, const char *text) {
  buffer_add_char(out, '"');
  while (*text != '\0') {
    size_t plain = 0;
    while (!needs_escape((unsigned char)text[plain])) plain++;
    buffer_add(out, text, plain);
    text += plain;
    if (*text != '\0') text += write_escape(out, text);
  }
  buffer_add_char(out, '"');
}

/** A value follows a comma, unless it is the first of its container or its line. */
static void begin_value(struct buffer *out, const char *key) {
  if (out->length > 0 && strchr("{[\n", out->bytes[out->length - 1]) == NULL) buffer_add_char(out, ',');
  if (key == NULL) return;
  write_string(out, key);
  buffer_add_char(out, ':');
}

void json_open(struct buffer *out, const char *key, char bracket) {
  begin_value(out, key);
  buffer_add_char(out, bracket);
}

void json_close(struct buffer *out, char bracket) { buffer_add_char(out, bracket); }

void json_put_text(struct buffer *out, const char *key, const char *text) {
  begin_value(out, key);
  write_string(out, text);
}

void json_put_optional_text(struct buffer *out, const char *key, const char *text) {
  if (text != NULL && *text != '\0') json_put_text(out, key, text);
}

void json_put_number(struct buffer *out, const char *key, double number) {
  begin_value(out, key);
  json_number_write(out, number);
}

void json_put_whole(struct buffer *out, const char *key, int64_t number) { json_put_number(out, key, (double)number); }

void json_put_flag(struct buffer *out, const char *key, bool flag) {
  begin_value(out, key);
  buffer_add_text(out, flag ? "true" : "false");
}

struct canonical_writer {
  struct buffer *out;
  const struct json *omitted[2];
};

static void write_value(const struct canonical_writer *writer, const char *key, const struct json *value) {
  struct buffer *out = writer->out;
  if (value == writer->omitted[0] || value == writer->omitted[1]) return;
  switch (value->type) {
    case JSON_NULL:
      begin_value(out, key);
      buffer_add_text(out, "null");
      break;
    case JSON_FALSE:
    case JSON_TRUE:
      json_put_flag(out, key, value->type == JSON_TRUE);
      break;
    case JSON_NUMBER:
      json_put_number(out, key, value->number);
      break;
    case JSON_STRING:
      json_put_text(out, key, value->text);
      break;
    case JSON_ARRAY:
    case JSON_OBJECT:
      json_open(out, key, value->type == JSON_OBJECT ? '{' : '[');
      for (size_t i = 0; i < value->count; i++) write_value(writer, value->items[i].key, &value->items[i]);
      json_close(out, value->type == JSON_OBJECT ? '}' : ']');
      break;
  }
}

void json_write_canonical(struct buffer *out, const struct json *value, const struct json *omitted,
                          const struct json *also_omitted) {
  struct canonical_writer writer = {out, {omitted, also_omitted}};
  write_value(&writer, NULL, value);
}

void json_put_member(struct buffer *out, const struct json *member) {
  struct canonical_writer writer = {out, {NULL, NULL}};
  write_value(&writer, member->key, member);
}

void json_put_members_but(struct buffer *out, const struct json *object, const char *keys) {
  for (size_t i = 0; object != NULL && i < object->count; i++) {
    if (!text_is_among(object->items[i].key, keys)) json_put_member(out, &object->items[i]);
  }
}
