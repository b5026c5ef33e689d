// Saves the latest time of a borrow in its file.
#ifndef LIC_LOCAL_BORROW_MARK_H
#define LIC_LOCAL_BORROW_MARK_H

#include <stdbool.h>
#include "lic.h"

/** In a queue, it owns its texts. */
struct borrow_mark {
  struct borrow_mark *next;
  char *path;
  char *token;
  int64_t mark_ms;
  int64_t until_ms;
};

/**
 * With the client's `marking`, and without its lock. Returns false if the file no longer has the borrow. A full disk
 * costs no working day: the next save tries again.
 */
bool borrow_mark_save(const struct borrow_mark *mark);

/** Copies the mark, unless there is no memory. A queue has one entry for each borrow. */
void borrow_mark_queue(struct borrow_mark **queue, const struct borrow_mark *mark);

/** Frees a queue. */
void borrow_marks_free(struct borrow_mark *first);

#endif
