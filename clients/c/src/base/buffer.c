#include "base/buffer.h"

#include <stdlib.h>
#include <string.h>

static bool reserve(struct buffer *buffer, size_t length) {
  size_t needed = buffer->length + length + 1;
  if (buffer->bytes != NULL && needed <= buffer->capacity) return true;
  size_t capacity = needed > 2 * buffer->capacity ? needed : 2 * buffer->capacity;
  char *bytes = realloc(buffer->bytes, capacity);
  if (bytes == NULL) return false;
  buffer->bytes = bytes;
  buffer->capacity = capacity;
  return true;
}

void buffer_add(struct buffer *buffer, const void *bytes, size_t length) {
  if (buffer->has_failed || !reserve(buffer, length)) {
    buffer->has_failed = true;
    return;
  }
  if (length > 0) memcpy(buffer->bytes + buffer->length, bytes, length);
  buffer->length += length;
  buffer->bytes[buffer->length] = '\0';
}

void buffer_add_text(struct buffer *buffer, const char *text) { buffer_add(buffer, text, strlen(text)); }

void buffer_add_char(struct buffer *buffer, char character) { buffer_add(buffer, &character, 1); }

void buffer_drop(struct buffer *buffer, size_t length) {
  if (length == 0) return;
  buffer->length -= length;
  memmove(buffer->bytes, buffer->bytes + length, buffer->length + 1);
}

const char *buffer_text(const struct buffer *buffer) { return buffer->bytes == NULL ? "" : buffer->bytes; }

char *buffer_take(struct buffer *buffer) {
  buffer_add(buffer, "", 0);
  if (buffer->has_failed) buffer_free(buffer);
  char *text = buffer->bytes;
  *buffer = (struct buffer){0};
  return text;
}

void buffer_free(struct buffer *buffer) {
  free(buffer->bytes);
  *buffer = (struct buffer){0};
}

void buffer_add_texts(struct buffer *buffer, const char *const *texts) {
  while (*texts != NULL) buffer_add_text(buffer, *texts++);
}
