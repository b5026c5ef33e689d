// Parses the messages of servers. Every field that the client relies on is checked here, since a server may be fake.
#ifndef LIC_LOGIC_MESSAGES_H
#define LIC_LOGIC_MESSAGES_H

#include <stdbool.h>
#include <stddef.h>

#include "json/json.h"

/** Messages of unknown types pass, since newer servers may add some. Free the message with json_free(). */
bool message_parse(struct json *message, const char *text, size_t length);

bool message_is(const struct json *message, const char *type);

#endif
