#include "local/borrow_mark.h"
#include "base/instant.h"
#include "base/text.h"
#include "local/borrow_file.h"

bool borrow_mark_save(const struct borrow_mark *mark) {
  struct borrow_file file;
  lic_error ignored;
  bool is_read = borrow_file_load(&file, mark->path, &ignored);
  bool is_there = file.record.stage == BORROW_USABLE && text_equal(file.record.token, mark->token);
  if (is_there && file.record.mark_ms < lesser(mark->mark_ms, mark->until_ms)) {
    file.record.mark_ms = mark->mark_ms;
    borrow_file_save(mark->path, &file.record, &ignored);
  }
  borrow_file_free(&file);
  return is_there || !is_read;
}

void borrow_mark_queue(struct borrow_mark **queue, const struct borrow_mark *mark) {
  for (; *queue != NULL; queue = &(*queue)->next) {
    if (!text_equal((*queue)->path, mark->path) || !text_equal((*queue)->token, mark->token)) continue;
    (*queue)->mark_ms = greater((*queue)->mark_ms, mark->mark_ms);
    return;
  }
  struct borrow_mark *copy = malloc(sizeof *copy);
  if (copy == NULL) return;
  *copy = (struct borrow_mark){NULL, text_duplicate(mark->path), text_duplicate(mark->token), mark->mark_ms,
                               mark->until_ms};
  if (copy->path == NULL || copy->token == NULL) {
    borrow_marks_free(copy);
  } else {
    *queue = copy;
  }
}

void borrow_marks_free(struct borrow_mark *first) {
  for (struct borrow_mark *next = NULL; first != NULL; first = next) {
    next = first->next;
    free(first->path);
    free(first->token);
    free(first);
  }
}
