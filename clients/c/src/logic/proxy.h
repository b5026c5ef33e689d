// The tunnel through an HTTP proxy (RFC 9110, CONNECT).
#ifndef LIC_LOGIC_PROXY_H
#define LIC_LOGIC_PROXY_H

#include "base/text.h"
#include "logic/address.h"

/** The longest credentials, as they are written. */
enum { CREDENTIALS_BYTES_MAX = 511 };

/** All zeros is no proxy. */
struct proxy {
  struct address address;
  /** In base64; empty if there are none. */
  char credentials[2 * SENTENCE_SIZE];
  /** The same as `user:password`, with all but letters, digits and `-._~` percent-encoded. */
  char encoded[3 * SENTENCE_SIZE + 1];
};

enum { PROXY_INCOMPLETE = 0, PROXY_MALFORMED = -1 };

static inline bool proxy_is_set(const struct proxy *proxy) { return proxy->address.port != 0; }

/**
 * Reads a URL (docs/reference/client-calls.md, An HTTP proxy), which may be NULL or blank. Returns NULL, or why it
 * can't be used. That never quotes the URL, since it may have a password.
 */
const char *proxy_read(struct proxy *proxy, const char *url);

/** The same for an option, which fails with INVALID_ARGUMENT. */
bool proxy_parse(struct proxy *proxy, const char *url, const char *option, lic_error *error);

/** Writes a URL that every HTTP library reads alike: it has a scheme, a port, and percent-encoded credentials. */
void proxy_write_url(struct buffer *out, const struct proxy *proxy);

/** Copies as much of a text as fits, with `***` in place of the proxy's credentials. */
void proxy_hide_credentials(char *target, size_t size, const char *text, const struct proxy *proxy);

void proxy_write_request(struct buffer *out, const struct proxy *proxy, const struct address *server);

/** The HTTP status, PROXY_INCOMPLETE or PROXY_MALFORMED. */
int proxy_status(const struct buffer *answer);

#endif
