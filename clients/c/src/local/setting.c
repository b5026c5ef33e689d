#include "local/setting.h"
#include <string.h>
#include "base/failure.h"
#include "system/files.h"

bool setting_has_entry(const struct setting *setting) {
  return setting->servers.count > 0 || setting->paths.length > 0;
}

bool is_license_name(const char *name) {
  const char *dot = strrchr(name, '.');
  return dot != NULL && text_lower(dot[1]) == 'l' && text_lower(dot[2]) == 'i' && text_lower(dot[3]) == 'c' &&
         dot[4] == '\0';
}

static bool is_path(const char *piece) {
  if (strstr(piece, "://") != NULL) return false;
  if (piece[0] == '.' || piece[0] == '/' || strchr(piece, '\\') != NULL) return true;
  for (const char *slash = strchr(piece, '/'); slash != NULL; slash = strchr(slash + 1, '/')) {
    if (strcspn(slash + 1, WHITE_SPACE) > 0) return true;
  }
  return is_license_name(piece) && file_exists(piece);
}

static void add_bare(struct buffer *piece, const char *start, const char *end) {
  while (start < end && strchr(WHITE_SPACE, *start) != NULL) start++;
  while (start < end && strchr(WHITE_SPACE, end[-1]) != NULL) end--;
  size_t quotes = end - start >= 2 && *start == '"' && end[-1] == '"';
  buffer_add(piece, start + quotes, (size_t)(end - start) - 2 * quotes);
}

bool setting_parse(struct setting *setting, const char *text, const char *source, lic_error *error) {
  struct buffer addresses = {0};
  bool has_memory = true;
  while (*text != '\0') {
    const char *end = text + strcspn(text, "#,;\r\n");
    struct buffer piece = {0};
    add_bare(&piece, text, end);
    if (is_path(buffer_text(&piece))) {
      buffer_add(&setting->paths, piece.bytes, piece.length + 1);
    } else {
      BUFFER_JOIN(&addresses, buffer_text(&piece), ",");
    }
    has_memory = has_memory && !piece.has_failed && !addresses.has_failed && !setting->paths.has_failed;
    buffer_free(&piece);
    text = end + (*end == '#' ? strcspn(end, "\r\n") : strspn(end, ",;\r\n"));
  }
  bool is_valid = has_memory ? address_list_parse(&setting->servers, buffer_text(&addresses), source, error)
                             : fail_without_memory(error);
  buffer_free(&addresses);
  return is_valid;
}
