#include "base/text.h"

#include <stdio.h>
#include <string.h>

static bool is_continuation(char byte) { return ((unsigned char)byte & 0xC0U) == 0x80; }

static size_t length_announced_by(unsigned char first) {
  if (first < 0x80) return 1;
  if (first < 0xC0 || first >= 0xF8) return 0;
  if (first < 0xE0) return 2;
  return first < 0xF0 ? 3 : 4;
}

size_t utf8_decode(const char *bytes, size_t length, uint32_t *character) {
  static const uint32_t least[] = {0, 0, 0x80, 0x800, 0x10000};
  unsigned char first = length == 0 ? 0xFF : (unsigned char)bytes[0];
  size_t count = length_announced_by(first);
  if (count == 0 || count > length) return 0;
  uint32_t code = count == 1 ? first : first & (0xFFU >> (count + 1));
  for (size_t i = 1; i < count; i++) {
    if (!is_continuation(bytes[i])) return 0;
    code = code << 6U | ((unsigned char)bytes[i] & 0x3FU);
  }
  if (code < least[count] || code > 0x10FFFF || (code >= 0xD800 && code <= 0xDFFF)) return 0;
  *character = code;
  return count;
}

void utf8_add(struct buffer *buffer, uint32_t character) {
  if (character > 0 && character < 0x80) {
    buffer_add_char(buffer, (char)character);
    return;
  }
  static const uint32_t markers[] = {0, 0xC0, 0xE0, 0xF0};
  unsigned following = 1U + (character >= 0x800) + (character >= 0x10000);
  buffer_add_char(buffer, (char)(markers[following] | character >> (6 * following)));
  while (following-- > 0) buffer_add_char(buffer, (char)(0x80U | (character >> (6 * following) & 0x3FU)));
}

bool text_fits(const char *text, size_t chars_max) {
  size_t units = 0;
  for (size_t left = strlen(text); left > 0;) {
    uint32_t character = 0;
    size_t length = utf8_decode(text, left, &character);
    if (length == 0) return false;
    units += character > 0xFFFF ? 2 : 1;
    text += length;
    left -= length;
  }
  return units <= chars_max;
}

bool text_is_name(const char *text) { return text[0] != '\0' && text_fits(text, NAME_CHARS_MAX); }

bool text_equal(const char *one, const char *other) {
  return one == NULL || other == NULL ? one == other : strcmp(one, other) == 0;
}

bool text_starts_with(const char *text, const char *prefix) { return strncmp(text, prefix, strlen(prefix)) == 0; }

bool text_consists_of(const char *text, const char *characters) { return text[strspn(text, characters)] == '\0'; }

char text_lower(char character) { return (char)(character >= 'A' && character <= 'Z' ? character + 32 : character); }

static void copy_part(char *target, size_t size, const char *text, size_t length) {
  if (length >= size) {
    length = size - 1;
    while (length > 0 && is_continuation(text[length])) length--;
  }
  memcpy(target, text, length);
  target[length] = '\0';
}

void text_copy(char *target, size_t size, const char *text) {
  copy_part(target, size, text == NULL ? "" : text, text == NULL ? 0 : strlen(text));
}

/** Also the characters that change the direction of the text around them. */
static bool is_control(uint32_t character) {
  return character < 0x20 || (character >= 0x7F && character < 0xA0) || (character >= 0x2028 && character <= 0x202E) ||
         (character >= 0x2066 && character <= 0x2069);
}

void text_format_list(char *target, size_t size, const char *format, va_list arguments) {
  // Some C libraries return -1 for a text that was cut, and leave it without an end.
  if (vsnprintf(target, size, format, arguments) < 0) target[size - 1] = '\0';
  for (size_t at = 0, end = strlen(target); at < end;) {
    uint32_t character = 0;
    size_t length = utf8_decode(target + at, end - at, &character);
    if (length == 0) length = 1;
    if (is_control(character)) memset(target + at, '?', length);
    at += length;
  }
}

void text_format(char *target, size_t size, const char *format, ...) {
  va_list arguments;
  va_start(arguments, format);
  text_format_list(target, size, format, arguments);
  va_end(arguments);
}

char *text_duplicate(const char *text) {
  struct buffer copy = {0};
  buffer_add_text(&copy, text);
  return buffer_take(&copy);
}

bool text_next_entry(const char **list, const char *separators, char *entry, size_t size) {
  const char *start = *list;
  while (*start != '\0' && (strchr(separators, *start) != NULL || strchr(WHITE_SPACE, *start) != NULL)) start++;
  size_t length = strcspn(start, separators);
  *list = start + length;
  while (length > 0 && strchr(WHITE_SPACE, start[length - 1]) != NULL) length--;
  copy_part(entry, size, start, length);
  return length > 0;
}

bool text_is_among(const char *text, const char *words) {
  char word[64];
  while (text_next_entry(&words, " ", word, sizeof word)) {
    if (text_equal(word, text)) return true;
  }
  return false;
}

enum encoding { UTF_8, UTF_16_BIG, UTF_16_LITTLE, WINDOWS_1252 };

static bool is_utf8(const char *bytes, size_t length) {
  for (size_t at = 0, step = 0; at < length; at += step) {
    uint32_t character = 0;
    step = utf8_decode(bytes + at, length - at, &character);
    if (step == 0) return false;
  }
  return true;
}

static enum encoding encoding_of(const char *bytes, size_t length) {
  enum { SAMPLE_BYTES = 1024 };
  if (text_starts_with(bytes, "\xFF\xFE")) return UTF_16_LITTLE;
  if (text_starts_with(bytes, "\xFE\xFF")) return UTF_16_BIG;
  size_t sample = length < SAMPLE_BYTES ? length : SAMPLE_BYTES;
  size_t zeros[2] = {0, 0};
  for (size_t i = 0; i < sample; i++) zeros[i % 2] += bytes[i] == '\0';
  if (sample > 0 && 4 * (zeros[0] + zeros[1]) >= sample) return zeros[1] > zeros[0] ? UTF_16_LITTLE : UTF_16_BIG;
  return is_utf8(bytes, length) ? UTF_8 : WINDOWS_1252;
}

/** `high` is the index of a code unit's high byte. */
static void add_utf16(struct buffer *text, const struct buffer *content, size_t high) {
  const unsigned char *bytes = (const unsigned char *)content->bytes;
  uint32_t plane = 0;
  for (size_t i = 0; i + 1 < content->length; i += 2) {
    uint32_t unit = bytes[i + 1 - high] + 256U * bytes[i + high];
    if (i == 0 && unit == 0xFEFF) continue;
    bool is_first_half = unit >= 0xD800 && unit < 0xDC00;
    if (!is_first_half) utf8_add(text, plane == 0 ? unit : plane + unit % 0x400);
    plane = is_first_half ? 0x10000 + (unit - 0xD800) * 0x400 : 0;
  }
}

static uint32_t from_windows_1252(unsigned char byte) {
  static const uint16_t from_0x80[] = {0x20AC, 0x0081, 0x201A, 0x0192, 0x201E, 0x2026, 0x2020, 0x2021,
                                       0x02C6, 0x2030, 0x0160, 0x2039, 0x0152, 0x008D, 0x017D, 0x008F,
                                       0x0090, 0x2018, 0x2019, 0x201C, 0x201D, 0x2022, 0x2013, 0x2014,
                                       0x02DC, 0x2122, 0x0161, 0x203A, 0x0153, 0x009D, 0x017E, 0x0178};
  return byte >= 0x80 && byte < 0xA0 ? from_0x80[byte - 0x80] : byte;
}

/** The lines of one file may come from different editors. */
static void add_line_by_line(struct buffer *text, const char *bytes) {
  for (size_t length = 0; *bytes != '\0'; bytes += length) {
    length = strcspn(bytes, "\r\n");
    length += strspn(bytes + length, "\r\n");
    if (is_utf8(bytes, length)) {
      buffer_add(text, bytes, length);
    } else {
      for (size_t i = 0; i < length; i++) utf8_add(text, from_windows_1252((unsigned char)bytes[i]));
    }
  }
}

bool text_to_windows_1252(struct buffer *bytes, const char *text) {
  for (const char *end = text + strlen(text); text < end;) {
    uint32_t character = 0;
    size_t step = utf8_decode(text, (size_t)(end - text), &character);
    unsigned char byte = 1;
    while (byte < UINT8_MAX && from_windows_1252(byte) != character) byte++;
    if (step == 0 || from_windows_1252(byte) != character) return false;
    buffer_add(bytes, &byte, 1);
    text += step;
  }
  return !bytes->has_failed;
}

/** A program that writes a whole buffer leaves zeros at the end. One of them may belong to a character in UTF-16. */
static void drop_padding(struct buffer *content) {
  enum { NARROW_BYTES_MIN = 256 };
  size_t first_zero = strlen(buffer_text(content));
  // A long text without a zero or a mark of UTF-16 ends at its first zero, whatever follows.
  if (first_zero >= NARROW_BYTES_MIN && (unsigned char)content->bytes[0] < 0xFE) content->length = first_zero;
  size_t length = content->length;
  while (length > 0 && content->bytes[length - 1] == '\0') length--;
  if (length == 0 || length == content->length) return;
  content->length = length + (first_zero < length ? length % 2 : 0);
}

void text_decode(struct buffer *content) {
  drop_padding(content);
  if (text_starts_with(buffer_text(content), "\xEF\xBB\xBF")) buffer_drop(content, 3);
  enum encoding encoding = encoding_of(buffer_text(content), content->length);
  if (encoding == UTF_8) return;
  struct buffer text = {.has_failed = content->has_failed};
  if (encoding == WINDOWS_1252) {
    add_line_by_line(&text, buffer_text(content));
  } else {
    add_utf16(&text, content, encoding == UTF_16_LITTLE);
  }
  buffer_free(content);
  *content = text;
}
