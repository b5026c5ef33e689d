// The file that keeps a borrow between runs (docs/reference/protocol.md, The borrow token). Paths are absolute.
#ifndef LIC_LOCAL_BORROW_FILE_H
#define LIC_LOCAL_BORROW_FILE_H

#include <stdbool.h>

#include "json/json.h"
#include "lic.h"

enum borrow_stage {
  BORROW_NONE,
  /** Requested; the outcome is unknown. */
  BORROW_PENDING,
  BORROW_USABLE,
  /** Disabled. The return may not have reached the servers yet. */
  BORROW_RETURNING,
};

/** The content of a file. It does not own its texts. */
struct borrow_record {
  enum borrow_stage stage;
  /** Of a pending or returning borrow. */
  const char *id;
  /** Of a usable borrow, and of a returning one that had a token. Otherwise NULL. */
  const char *token;
  /** The latest time that was observed (guarantee L7 Borrowed seats). */
  int64_t mark_ms;
};

struct borrow_file {
  struct borrow_record record;
  /** Owns the record's texts. */
  struct json content;
};

/** The absolute path for the product's argument, which the caller frees. NULL after a failure. */
char *borrow_file_path(const char *given, lic_error *error);

/** Fails with BORROW_INVALID or SYSTEM. Call borrow_file_free() in either case. */
bool borrow_file_load(struct borrow_file *file, const char *path, lic_error *error);

/** The same, and fails with BORROW_UNKNOWN unless the borrow is usable. */
bool borrow_file_load_usable(struct borrow_file *file, const char *path, lic_error *error);

/** Makes the error BORROW_INVALID. */
bool borrow_file_fail_damaged(const char *path, lic_error *error);

void borrow_file_free(struct borrow_file *file);

/** BORROW_NONE removes the file. */
bool borrow_file_save(const char *path, const struct borrow_record *record, lic_error *error);

/** Replaces `to`. It also works on a full disk. */
bool borrow_file_move(const char *from, const char *to, lic_error *error);

#endif
