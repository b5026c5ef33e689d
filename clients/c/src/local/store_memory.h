// The store in the memory of the process, for licenses whose files fail. Any thread may call these functions.
#ifndef LIC_LOCAL_STORE_MEMORY_H
#define LIC_LOCAL_STORE_MEMORY_H

#include "base/buffer.h"

/** Adds nothing if the key has no text. */
void store_memory_read(const char *key, struct buffer *text);

enum swap_result { SWAP_DONE, SWAP_OVERTAKEN, SWAP_NO_MEMORY };

/** Replaces the text only if it is still `before`. So writers need no lock that a forked child could inherit. */
enum swap_result store_memory_swap(const char *key, const char *before, const char *after);

void store_memory_drop(const char *key);

#endif
