#include "system/log.h"
#include "base/dates.h"
#include "system/files.h"
#include "system/machine.h"
#include "system/system.h"

/** Further lines are dropped while the disk or the log's reader stalls. */
enum { WAITING_BYTES_MAX = 1024 * 1024 };

void log_init(struct log *log) {
  struct buffer value = {0};
  if (!machine_is_privileged()) system_variable("LIC_LOG", &value);
  if (text_equal(value.bytes, "stderr")) {
    buffer_add_text(&log->target, value.bytes);
  } else if (value.length > 0) {
    file_absolute_path(value.bytes, &log->target);
  }
  buffer_free(&value);
}

void log_free(struct log *log) {
  buffer_free(&log->target);
  buffer_free(&log->lines);
}

void log_add(struct log *log, const char *format, ...) {
  if (log->target.length == 0 || log->lines.length > WAITING_BYTES_MAX) return;
  char head[64];
  char text[2 * SENTENCE_SIZE];
  int64_t wall_ms = system_now().wall_ms;
  int ms = (int)(wall_ms % DAY_MS);
  text_format(head, sizeof head, "%.10sT%02d:%02d:%02d.%03dZ lic[%ld] ", date_format_day(wall_ms).text, ms / 3600000,
              ms / 60000 % 60, ms / 1000 % 60, ms % 1000, machine_process_id());
  va_list arguments;
  va_start(arguments, format);
  text_format_list(text, sizeof text, format, arguments);
  va_end(arguments);
  BUFFER_JOIN(&log->lines, head, text, "\n");
}

void log_write(const struct log *log, struct buffer *lines) {
  if (lines->length > 0) file_append(text_equal(log->target.bytes, "stderr") ? NULL : log->target.bytes, lines);
  buffer_free(lines);
}
