// Compares this machine's clock with the servers' before a borrow, which ends by this machine's clock (guarantee C1
// Covered grants). The servers' time is not signed, so it never moves that end.
#ifndef LIC_BORROW_BORROW_CLOCK_H
#define LIC_BORROW_BORROW_CLOCK_H

#include "borrow/borrow_operation.h"

/** Asks for the time, only to learn that a server can be reached. */
bool borrow_clock_reach_server(const struct borrowing *borrowing);

/** Fails with CLOCK_AHEAD if the clock would cost too much of the requested borrow. Sets `clock_ahead_ms`. */
bool borrow_clock_check(const struct borrowing *borrowing);

#endif
