// Makes fork() safe at any moment. A child has none of its parent's other threads, so it must inherit no lock of
// OpenSSL. Nor may it keep a connection, which would hide the parent's death (guarantee L6 Release on disconnect).
#ifndef LIC_SYSTEM_FORKS_H
#define LIC_SYSTEM_FORKS_H

#include <stdbool.h>

/**
 * Between these calls, a fork in another thread waits. Only one thread is between them at a time, on Windows too, so
 * they also guard the global state of a TLS library. They don't nest, and nothing that waits belongs between them.
 */
void forks_block(void);
void forks_unblock(void);

/**
 * Enclose a lookup of a name, in any threads. The resolver has locks too, but it may wait long for a name server, and
 * holds none then. So a fork waits only for the first 2 s of a lookup.
 */
void forks_begin_lookup(void);
void forks_end_lookup(void);

#ifndef _WIN32
/** While forks are blocked: has every child close this descriptor. False if there is no memory. */
bool forks_add_descriptor(int descriptor);
void forks_remove_descriptor(int descriptor);
#endif

#endif
