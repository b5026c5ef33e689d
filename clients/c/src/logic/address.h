// Addresses of servers as administrators write them: host, host:port or port@host, with or without a scheme.
#ifndef LIC_LOGIC_ADDRESS_H
#define LIC_LOGIC_ADDRESS_H

#include <stdbool.h>
#include <stddef.h>

#include "lic.h"

enum { HOST_SIZE = 256, ADDRESSES_MAX = 32 };

/** The address of a server that speaks TLS. An IPv6 address has no brackets. */
struct address {
  char host[HOST_SIZE];
  int port;
};

struct address_list {
  struct address addresses[ADDRESSES_MAX];
  size_t count;
};

enum address_kind { ADDRESS_TLS, ADDRESS_OTHER_SCHEME, ADDRESS_MALFORMED };

enum address_kind address_parse(struct address *address, const char *text);

bool address_equal(const struct address *one, const struct address *other);

bool address_list_has(const struct address_list *list, const struct address *address);

/** Text that can be returned by value. */
struct address_text {
  char text[HOST_SIZE + 16];
};

/** Such as tls://lic1.example.com:7411. */
struct address_text address_format(const struct address *address);

/**
 * Reads a list, which may be empty and may have comments. It skips other schemes, so that one list serves all products
 * of a site, and fails with ADDRESS_INVALID if it has only those. `source` says where the text is from.
 */
bool address_list_parse(struct address_list *list, const char *text, const char *source, lic_error *error);

#endif
