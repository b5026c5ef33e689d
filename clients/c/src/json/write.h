// Writes JSON without white space. The functions add the commas; `key` is NULL outside an object.
#ifndef LIC_JSON_WRITE_H
#define LIC_JSON_WRITE_H

#include "base/buffer.h"
#include "json/json.h"

/** Begins an object or an array with its bracket. */
void json_open(struct buffer *out, const char *key, char bracket);
void json_close(struct buffer *out, char bracket);

void json_put_text(struct buffer *out, const char *key, const char *text);

/** Writes nothing if the text is NULL or empty. */
void json_put_optional_text(struct buffer *out, const char *key, const char *text);

void json_put_number(struct buffer *out, const char *key, double number);
void json_put_whole(struct buffer *out, const char *key, int64_t number);
void json_put_flag(struct buffer *out, const char *key, bool flag);

/** Writes the canonical form (RFC 8785) of a value, without up to two of the members in it. Those may be NULL. */
void json_write_canonical(struct buffer *out, const struct json *value, const struct json *omitted,
                          const struct json *also_omitted);

/** Copies a member of an object, with its key. */
void json_put_member(struct buffer *out, const struct json *member);

/** Copies the members of an object, which may be NULL, except for `keys`, which spaces separate. */
void json_put_members_but(struct buffer *out, const struct json *object, const char *keys);

#endif
