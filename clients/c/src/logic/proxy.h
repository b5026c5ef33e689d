// The tunnel through an HTTP proxy (RFC 9110, CONNECT).
#ifndef LIC_LOGIC_PROXY_H
#define LIC_LOGIC_PROXY_H

#include "base/text.h"
#include "logic/address.h"

struct proxy {
  /** The port is 0 if there is no proxy. */
  struct address address;
  /** In base64; empty if there are none. */
  char credentials[2 * SENTENCE_SIZE];
};

#define PROXY_FORM "must be http://[user:password@]host:port, with percent-encoded credentials"

enum { PROXY_INCOMPLETE = 0, PROXY_MALFORMED = -1 };

/** `url` may be NULL or empty. No message repeats it, since it may have a password. */
bool proxy_parse(struct proxy *proxy, const char *url, lic_error *error);

void proxy_write_request(struct buffer *out, const struct proxy *proxy, const struct address *server);

/** The HTTP status, PROXY_INCOMPLETE or PROXY_MALFORMED. */
int proxy_status(const struct buffer *answer);

#endif
