// A borrow token: a server's signed statement that a host has borrowed seats, with the licenses that allow it.
#ifndef LIC_LICENSE_TOKEN_H
#define LIC_LICENSE_TOKEN_H

#include <stdbool.h>

#include "lic.h"
#include "license/coverage.h"
#include "license/trust.h"

/** All zeros is no token. */
struct token {
  /** Whoever knows it can return the borrow. */
  char id[ID_SIZE];
  char host[NAME_SIZE];
  char server_key[IDENTITY_KEY_SIZE];
  struct offer offer;
  /** Owned. */
  struct license *license;
};

/** Verifies the signatures, whatever host and time the token is for. Call token_free() also after a failure. */
bool token_verify(struct token *token, const char *text, const struct trust *trust, lic_error *error);

void token_free(struct token *token);

/** Ignores the domain, and the case of ASCII letters. */
bool token_is_for_host(const struct token *token, const char *host);

/** What a verified token is checked against. */
struct token_check {
  const struct trust *trust;
  const char *host;
  const struct wanted *wanted;
  /** The wall clock for a new borrow. A stored one is checked as of its start, since it never outlasts its license. */
  int64_t now_ms;
};

/** Checks the host, the revoked licenses and keys, and that the licenses cover the borrow; not its expiry. */
bool token_check(const struct token *token, const struct token_check *check, struct covered *covered, lic_error *error);

/** Whether every pool that may have lent the seats forbids returning them early. */
bool token_is_never_returnable(const struct token *token);

#endif
