#include "local/setting.h"
#include <string.h>
#include "base/failure.h"
#include "system/files.h"
#include "system/machine.h"

#define LINE_ENDS "\r\n"

bool setting_has_entry(const struct setting *setting) {
  return setting->servers.count > 0 || setting->paths.length > 0;
}

bool is_license_name(const char *name) {
  const char *dot = strrchr(name, '.');
  return dot != NULL && text_lower(dot[1]) == 'l' && text_lower(dot[2]) == 'i' && text_lower(dot[3]) == 'c' &&
         dot[4] == '\0';
}

void path_join(struct buffer *path, const char *name) {
  BUFFER_JOIN(path, path->length == 0 || path->bytes[path->length - 1] == SLASH[0] ? "" : SLASH, name);
}

static bool is_relative(const char *path) {
#ifdef _WIN32
  if (path[0] == '\\' || (path[0] != '\0' && path[1] == ':')) return false;
#endif
  return path[0] != '/';
}

/** Where a path leads. A relative result begins at the working directory. The caller frees it. */
static struct buffer follow(const char *path, const char *directory) {
  struct buffer place = {0};
  if (is_relative(path) && !file_exists(path)) {
    if (text_starts_with(path, "~/") || text_starts_with(path, "~\\")) {
      machine_home_directory(&place);
      if (place.length > 0) path += 2;
    } else if (directory != NULL) {
      buffer_add_text(&place, directory);
      while (text_starts_with(path, "./")) path += 2;
    }
  }
  path_join(&place, path);
  return place;
}

/** The same. Under a locale without UTF-8, the names of files have the undecoded bytes of the settings file. */
static struct buffer locate(const char *path, const char *directory) {
  struct buffer place = follow(path, directory);
  if (directory == NULL || file_exists(buffer_text(&place))) return place;
  struct buffer bytes = {0};
  struct buffer undecoded = {0};
  if (text_to_windows_1252(&bytes, path)) undecoded = follow(buffer_text(&bytes), directory);
  bool is_found = file_exists(buffer_text(&undecoded));
  buffer_free(&bytes);
  buffer_free(is_found ? &place : &undecoded);
  return is_found ? undecoded : place;
}

static bool exists(const char *path, const char *directory) {
  struct buffer place = locate(path, directory);
  bool is_found = !place.has_failed && file_exists(place.bytes);
  buffer_free(&place);
  return is_found;
}

static bool is_path(const char *piece, const char *directory) {
  if (strstr(piece, "://") != NULL) return false;
  if (piece[0] == '.' || piece[0] == '/' || strchr(piece, '\\') != NULL) return true;
  for (const char *slash = strchr(piece, '/'); slash != NULL; slash = strchr(slash + 1, '/')) {
    if (strcspn(slash + 1, WHITE_SPACE) > 0) return true;
  }
  return is_license_name(piece) && exists(piece, directory);
}

struct parser {
  const char *directory;
  struct buffer *paths;
  struct buffer addresses;
  struct buffer piece;
};

/** Makes this text the piece, without white space and quotes around it. Returns whether it is a path. */
static bool cut_piece(struct parser *parser, const char *start, const char *end) {
  while (start < end && strchr(WHITE_SPACE, *start) != NULL) start++;
  while (start < end && strchr(WHITE_SPACE, end[-1]) != NULL) end--;
  size_t quotes = end - start >= 2 && *start == '"' && end[-1] == '"';
  buffer_drop(&parser->piece, parser->piece.length);
  buffer_add(&parser->piece, start + quotes, (size_t)(end - start) - 2 * quotes);
  return is_path(buffer_text(&parser->piece), parser->directory);
}

static void add_piece(struct parser *parser, const char *start, const char *end) {
  if (cut_piece(parser, start, end)) {
    buffer_add(parser->paths, parser->piece.bytes, parser->piece.length + 1);
  } else {
    BUFFER_JOIN(&parser->addresses, buffer_text(&parser->piece), ",");
  }
}

static const char *end_of_piece(struct parser *parser, const char *at) {
  at += strspn(at, " \t\v\f");
  if (*at == '"') {
    const char *quote = at + 1 + strcspn(at + 1, "\"" LINE_ENDS);
    if (*quote == '"' && cut_piece(parser, at, quote + 1)) at = quote;
  }
  return at + strcspn(at, "#,;" LINE_ENDS);
}

static void add_line(struct parser *parser, const char *at, const char *line_end) {
  if (cut_piece(parser, at, line_end) && exists(buffer_text(&parser->piece), parser->directory)) {
    add_piece(parser, at, line_end);
    return;
  }
  while (at < line_end && *at != '#') {
    const char *end = end_of_piece(parser, at);
    add_piece(parser, at, end);
    at = end + strspn(end, ",;");
  }
}

bool setting_parse(struct setting *setting, const char *text, struct setting_origin origin, lic_error *error) {
  struct parser parser = {.directory = origin.directory, .paths = &setting->paths};
  while (*text != '\0') {
    const char *end = text + strcspn(text, LINE_ENDS);
    add_line(&parser, text, end);
    text = end + strspn(end, LINE_ENDS);
  }
  bool has_memory = !parser.piece.has_failed && !parser.addresses.has_failed && !setting->paths.has_failed;
  bool is_valid = has_memory ? address_list_parse(&setting->servers, buffer_text(&parser.addresses), origin.name, error)
                             : fail_without_memory(error);
  buffer_free(&parser.piece);
  buffer_free(&parser.addresses);
  return is_valid;
}

bool setting_resolve(struct setting *setting, struct setting_origin origin, lic_error *error) {
  struct buffer written = setting->paths;
  bool has_memory = true;
  setting->paths = (struct buffer){0};
  for (size_t at = 0; at < written.length; at += strlen(written.bytes + at) + 1) {
    struct buffer place = locate(written.bytes + at, origin.directory);
    // Without a working directory, the error comes when the path is read.
    if (file_absolute_path(buffer_text(&place), &setting->paths) != 0)
      buffer_add_text(&setting->paths, buffer_text(&place));
    buffer_add_char(&setting->paths, '\0');
    has_memory = has_memory && !place.has_failed && !setting->paths.has_failed;
    buffer_free(&place);
  }
  buffer_free(&written);
  return has_memory || fail_without_memory(error);
}
