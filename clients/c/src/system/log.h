// The diagnostic log (docs/reference/client-calls.md). Lines wait in memory, so that no disk delays their writer.
#ifndef LIC_SYSTEM_LOG_H
#define LIC_SYSTEM_LOG_H

#include "base/text.h"

struct log {
  /** An absolute path or "stderr"; empty if there is no log. It never changes. */
  struct buffer target;
  /** Guarded by the client's lock. */
  struct buffer lines;
};

/** Reads LIC_LOG. */
void log_init(struct log *log);
void log_free(struct log *log);
void log_add(struct log *log, const char *format, ...) PRINTF_LIKE(2);

/** Writes and frees lines that were taken from the log. */
void log_write(const struct log *log, struct buffer *lines);

#endif
