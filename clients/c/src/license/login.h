// The part of a user's name that all its spellings have in common (docs/reference/protocol.md, Coverage).
#ifndef LIC_LICENSE_LOGIN_H
#define LIC_LICENSE_LOGIN_H

#include "base/text.h"

/** All names that any policy could treat as one user get the same login. `user` is a name, or empty. */
void login_of(char login[NAME_SIZE], const char *user);

#endif
