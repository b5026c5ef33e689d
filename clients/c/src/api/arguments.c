#include "api/arguments.h"

#include <string.h>

#include "base/base64url.h"
#include "base/dates.h"
#include "base/failure.h"
#include "json/shape.h"
#include "system/system.h"

enum {
  /** A larger size is taken for one that was never set. */
  STRUCT_BYTES_MAX = 4096,
  DURATION_MS_MAX = 86400000,
};

/** What the library knows of a struct that begins with its size. */
struct layout {
  const char *name;
  size_t size;
  /** Up to the end of the last member that is required. */
  size_t size_min;
};

static bool check_size(size_t size, const struct layout *layout, lic_error *error) {
  if (size >= layout->size_min && size <= STRUCT_BYTES_MAX && size % sizeof(int32_t) == 0) return true;
  return fail_argument(error, layout->name, "needs its member \"size\" set to the size of the struct");
}

static bool read_struct(void *target, const void *given, const struct layout *layout, lic_error *error) {
  memset(target, 0, layout->size);
  if (given == NULL) return fail_argument(error, layout->name, "must not be NULL");
  size_t size = 0;
  memcpy(&size, given, sizeof size);
  if (!check_size(size, layout, error)) return false;
  for (size_t i = layout->size; i < size; i++) {
    if (((const char *)given)[i] == 0) continue;
    return fail_argument(error, layout->name, "sets a member that needs a newer library than " LIC_VERSION);
  }
  memcpy(target, given, size < layout->size ? size : layout->size);
  return true;
}

bool arguments_read_options(lic_options *options, const lic_options *given, lic_error *error) {
  static const struct layout layout = {"options", sizeof *options, offsetof(lic_options, servers)};
  return read_struct(options, given, &layout, error);
}

bool arguments_read_request(lic_request *request, const lic_request *given, lic_error *error) {
  static const struct layout layout = {"request", sizeof *request, offsetof(lic_request, version)};
  return read_struct(request, given, &layout, error);
}

bool arguments_check_consumption(const lic_consumption *consumption, lic_error *error) {
  static const struct layout layout = {"consumption", sizeof *consumption, offsetof(lic_consumption, left)};
  return consumption == NULL || check_size(consumption->size, &layout, error);
}

void arguments_write_consumption(lic_consumption *target, const lic_consumption *consumption) {
  size_t size = target->size;
  memset(target, 0, size);
  memcpy(target, consumption, size < sizeof *consumption ? size : sizeof *consumption);
  target->size = size;
}

/** NULL and the empty text mean that the name is not given. */
static bool read_name(char name[NAME_SIZE], const char *given, const char *argument, lic_error *error) {
  text_copy(name, NAME_SIZE, given);
  if (name[0] == '\0' || text_is_name(given)) return true;
  return fail_argument(error, argument, "must be UTF-8 of at most 128 characters");
}

/** A container often runs under a user id that has no name. */
static void default_name(char name[NAME_SIZE], void (*ask_system)(struct buffer *)) {
  if (name[0] != '\0') return;
  struct buffer text = {0};
  ask_system(&text);
  text_copy(name, NAME_SIZE, text_is_name(buffer_text(&text)) ? buffer_text(&text) : "unknown");
  buffer_free(&text);
}

/** Other languages can't tell U+FFFD from bytes that are not UTF-8, so it is unusable here too. */
static bool is_usable_project(const char *text) {
  if (!text_is_name(text) || text_consists_of(text, " ")) return false;
  for (size_t at = 0, length = strlen(text); at < length;) {
    uint32_t character = 0;
    at += utf8_decode(text + at, length - at, &character);
    bool is_control = character < ' ' || (character >= 0x7F && character <= 0x9F);
    if (is_control || character == REPLACEMENT_CHARACTER) return false;
  }
  return true;
}

/** An unusable variable is ignored, since the product did not set it. */
static void default_project(char project[NAME_SIZE], const char *variable) {
  if (project[0] != '\0') return;
  struct buffer value = {0};
  system_variable(variable, &value);
  if (is_usable_project(buffer_text(&value))) text_copy(project, NAME_SIZE, buffer_text(&value));
  buffer_free(&value);
}

static bool is_booking_key(const char *text) {
  return strlen(text) == ID_SIZE - 1 && text_consists_of(text, BASE64URL_ALPHABET);
}

/** The key is a secret, so no message repeats it. A malformed variable is ignored, since the product did not set it. */
static bool read_booking(char booking[ID_SIZE], const char *given, lic_error *error) {
  struct buffer variable = {0};
  if (given == NULL) system_variable("LIC_BOOKING", &variable);
  const char *key = given == NULL ? buffer_text(&variable) : given;
  text_copy(booking, ID_SIZE, is_booking_key(key) ? key : "");
  buffer_free(&variable);
  if (given == NULL || given[0] == '\0' || booking[0] != '\0') return true;
  return fail_argument(error, "booking", "must be 22 characters of base64url");
}

bool arguments_read_identity(struct identity *identity, const lic_options *options, lic_error *error) {
  if (!read_name(identity->user, options->user, "user", error) ||
      !read_name(identity->host, options->host, "host", error) ||
      !read_name(identity->project, options->project, "project", error) ||
      !read_name(identity->product, options->product, "product", error)) {
    return false;
  }
  default_name(identity->user, system_user_name);
  default_name(identity->host, system_host_name);
  default_project(identity->project, "LIC_PROJECT");
  default_project(identity->project, "LM_PROJECT");
  return read_booking(identity->booking, options->booking, error);
}

static bool read_counts(struct wanted *wanted, const lic_request *request, lic_error *error) {
  wanted->count = request->count == 0 ? 1 : request->count;
  wanted->count_min = request->count_min == 0 ? wanted->count : request->count_min;
  if (wanted->count < 1 || wanted->count > COUNT_MAX) return fail_argument(error, "count", "must be from 1 to 1000000");
  if (wanted->count_min >= 1 && wanted->count_min <= wanted->count) return true;
  return fail_argument(error, "count_min", "must be from 1 to \"count\"");
}

bool arguments_read_wanted(struct wanted *wanted, const lic_request *request, lic_error *error) {
  wanted->holder = (struct holder){0};
  if (!read_name(wanted->feature, request->feature, "feature", error) ||
      !read_name(wanted->version, request->version, "version", error) ||
      !read_name(wanted->released_at, request->released_at, "released_at", error) ||
      !read_name(wanted->display, request->display, "display", error) ||
      !read_name(wanted->share_key, request->share_key, "share_key", error)) {
    return false;
  }
  struct version version;
  if (wanted->version[0] != '\0' && !version_parse(&version, wanted->version)) {
    return fail_argument(error, "version", "must be numbers between dots, such as 12.0");
  }
  if (wanted->released_at[0] != '\0' && date_start_ms(wanted->released_at) == NO_DATE) {
    return fail_argument(error, "released_at", "must be a date such as 2026-11-24, or 2026-11-24T12:00:00Z");
  }
  return read_counts(wanted, request, error);
}

bool arguments_read_feature(struct wanted *wanted, const lic_request *request, lic_error *error) {
  if (!arguments_read_wanted(wanted, request, error)) return false;
  return wanted->feature[0] != '\0' || fail_argument(error, "feature", "is required");
}

/** An empty name must not pass for the service's own. */
static bool read_holder_name(char name[NAME_SIZE], const char *given, const char *argument, lic_error *error) {
  text_copy(name, NAME_SIZE, given);
  return given == NULL || text_is_name(given) || fail_argument(error, argument, "must be UTF-8 of 1 to 128 characters");
}

bool arguments_read_holder(struct holder *holder, const lic_request *request, lic_error *error) {
  if (!read_holder_name(holder->user, request->user, "user", error) ||
      !read_holder_name(holder->project, request->project, "project", error)) {
    return false;
  }
  text_copy(holder->label, LABEL_SIZE, request->label);
  if (request->label == NULL || text_fits(request->label, LABEL_CHARS_MAX)) return true;
  return fail_argument(error, "label", "must be UTF-8 of at most 256 characters");
}

bool arguments_check_duration(int32_t ms, const char *argument, lic_error *error) {
  return (ms >= 0 && ms <= DURATION_MS_MAX) || fail_argument(error, argument, "must be from 0 to 86400000, a day");
}
