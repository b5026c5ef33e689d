// Strings in UTF-8. Nothing here depends on the program's locale.
#ifndef LIC_BASE_TEXT_H
#define LIC_BASE_TEXT_H

#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/buffer.h"

#define DIGITS "0123456789"
#define LETTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
#define WHITE_SPACE " \t\r\n\v\f"

/** Lets the compiler check the arguments of a function like printf. */
#ifdef __GNUC__
#define PRINTF_LIKE(format_index) __attribute__((format(printf, format_index, (format_index) + 1)))
#else
#define PRINTF_LIKE(format_index)
#endif

enum {
  /** The protocol's limit for users, hosts, features and ids, in UTF-16 code units. */
  NAME_CHARS_MAX = 128,
  /** The size of an array that holds any name. */
  NAME_SIZE = 3 * NAME_CHARS_MAX + 1,
  /** The same two for a request's label. */
  LABEL_CHARS_MAX = 256,
  LABEL_SIZE = 3 * LABEL_CHARS_MAX + 1,
  /** The size of an array that holds a sentence or two. */
  SENTENCE_SIZE = 512,
  REPLACEMENT_CHARACTER = 0xFFFD,
};

/** Reads one character. Returns its length in bytes, or 0 if the bytes are not UTF-8. */
size_t utf8_decode(const char *bytes, size_t length, uint32_t *character);

/** Adds one character. U+0000 takes the two bytes C0 80, so that it does not end the string. */
void utf8_add(struct buffer *buffer, uint32_t character);

/** Whether the text is UTF-8 of at most so many UTF-16 code units. */
bool text_fits(const char *text, size_t chars_max);

/** Whether the text is UTF-8 of 1 to NAME_CHARS_MAX characters. */
bool text_is_name(const char *text);

/** NULL equals only NULL. */
bool text_equal(const char *one, const char *other);

bool text_starts_with(const char *text, const char *prefix);

/** Whether the text has only these characters. */
bool text_consists_of(const char *text, const char *characters);

/** Changes only the letters of ASCII. */
char text_lower(char character);

/** Copies as many whole characters as fit. NULL counts as empty. */
void text_copy(char *target, size_t size, const char *text);

/** Writes one line for people: control characters and invalid bytes become "?", and the rest is cut to fit. */
void text_format(char *target, size_t size, const char *format, ...) PRINTF_LIKE(3);
void text_format_list(char *target, size_t size, const char *format, va_list arguments);

/** The caller frees the copy. NULL if there is no memory. */
char *text_duplicate(const char *text);

/**
 * Copies the next nonempty entry of a list, without white space around it, and advances `list`. An entry that does not
 * fit is cut. Returns false at the end of the list.
 */
bool text_next_entry(const char **list, const char *separators, char *entry, size_t size);

/** Whether the text is one of the words, which spaces separate. */
bool text_is_among(const char *text, const char *words);

/**
 * Turns a file's bytes into UTF-8 without a byte order mark. They are UTF-16 if they have its mark or many zeros, else
 * each line is UTF-8 if that is valid, else Windows-1252.
 */
void text_decode(struct buffer *content);

/** Undoes that decoding. Returns false if the code page lacks a character. */
bool text_to_windows_1252(struct buffer *bytes, const char *text);

#endif
