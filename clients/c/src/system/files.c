#include "system/files.h"

int file_publish(const char *path, const char *draft, const struct buffer *content) {
  int64_t sync_ms = 0;
  int error = file_create_draft(draft);
  return error != 0 ? error : file_commit_draft(path, draft, content, &sync_ms);
}
