// Finds the servers for a call about a borrow. Functions are called without the client's lock.
#ifndef LIC_BORROW_BORROW_ISSUER_H
#define LIC_BORROW_BORROW_ISSUER_H

#include "borrow/borrow_operation.h"

/** Works at the borrowing's `triad`. */
typedef bool borrow_issuer_step(const struct borrowing *borrowing, const void *subject);

/** Runs the step at the first servers that are reachable and trusted, and have the feature. */
bool borrow_issuer_ask_first(const struct borrowing *borrowing, borrow_issuer_step *step, const void *subject);

/**
 * Runs the step at one source after the other, until the one that has lent `token` has answered. The first answer
 * proves nothing, since servers confirm the return of any borrow that they don't know. `token` is NULL for a request
 * that was never answered.
 */
bool borrow_issuer_ask(const struct borrowing *borrowing, const char *token, borrow_issuer_step *step,
                       const void *subject);

#endif
