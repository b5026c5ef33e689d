// A growing sequence of bytes.
#ifndef LIC_BASE_BUFFER_H
#define LIC_BASE_BUFFER_H

#include <stdbool.h>
#include <stddef.h>

/**
 * All zeros is an empty buffer. Its bytes are followed by a zero byte. After a failed allocation it ignores additions,
 * so a writer checks `has_failed` once, at its end.
 */
struct buffer {
  char *bytes;
  size_t length;
  size_t capacity;
  bool has_failed;
};

void buffer_add(struct buffer *buffer, const void *bytes, size_t length);
void buffer_add_text(struct buffer *buffer, const char *text);
void buffer_add_char(struct buffer *buffer, char character);

/** The list ends with NULL. */
void buffer_add_texts(struct buffer *buffer, const char *const *texts);
#define BUFFER_JOIN(buffer, ...) buffer_add_texts(buffer, (const char *const[]){__VA_ARGS__, NULL})

/** Removes the first `length` bytes. */
void buffer_drop(struct buffer *buffer, size_t length);

/** The content as a string; never NULL. */
const char *buffer_text(const struct buffer *buffer);

/** Hands the string to the caller, who frees it, and leaves the buffer empty. NULL if an allocation has failed. */
char *buffer_take(struct buffer *buffer);

/** Leaves the buffer empty and usable. */
void buffer_free(struct buffer *buffer);

#endif
