// Borrows and returns seats so that a crash at any point costs no second seat: a request is saved in the file before
// it is sent, and a borrow is disabled before its return is sent.
#ifndef LIC_BORROW_BORROWING_H
#define LIC_BORROW_BORROWING_H

#include <stdbool.h>

#include "borrow/borrow_operation.h"

bool borrowing_take(const struct borrowing *borrowing);

/** Returns the borrow in the file, whichever host it is for, and removes the file. */
bool borrowing_return(const struct borrowing *borrowing);

bool borrowing_present(const struct borrowing *borrowing);

#endif
