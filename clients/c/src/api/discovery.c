#include "api/discovery.h"

#include <string.h>

#include "base/failure.h"
#include "system/files.h"
#include "system/machine.h"
#include "system/system.h"

enum { FILE_BYTES_MAX = 65536, VENDOR_CHARS_MAX = 64 };

/** A search, which is over once the setting has an entry. */
struct search {
  struct setting *setting;
  /** The files that were tried, for the message. */
  struct buffer tried;
  lic_error *error;
};

static bool try_variable(const struct search *search, const char *name) {
  if (setting_has_entry(search->setting)) return true;
  struct buffer value = {0};
  system_variable(name, &value);
  bool is_valid = setting_parse(search->setting, buffer_text(&value), name, search->error);
  buffer_free(&value);
  return is_valid;
}

static bool read_file(const struct search *search, const char *path) {
  struct buffer content = {0};
  int error = file_read(path, FILE_BYTES_MAX, &content);
  text_decode(&content);
  bool is_valid = error == 0
                      ? setting_parse(search->setting, buffer_text(&content), path, search->error)
                      : fail(search->error, "SERVERS_NOT_CONFIGURED",
                             "The list of license servers in %s can't be read: %s.", path, system_describe(error).text);
  buffer_free(&content);
  return is_valid;
}

static bool try_file(struct search *search, const struct buffer *directory, const char *owner) {
  if (setting_has_entry(search->setting) || directory->length == 0) return true;
  struct buffer path = {0};
  buffer_add_text(&path, buffer_text(directory));
  buffer_add_text(&path, SLASH);
  buffer_add_text(&path, owner);
  buffer_add_text(&path, SLASH "license-servers.conf");
  buffer_add_text(&search->tried, search->tried.length == 0 ? "" : ", ");
  buffer_add_text(&search->tried, buffer_text(&path));
  bool is_valid = !file_exists(buffer_text(&path)) || read_file(search, buffer_text(&path));
  buffer_free(&path);
  return is_valid;
}

static void find_directories(struct buffer *users, struct buffer *machines) {
#ifdef _WIN32
  system_variable("APPDATA", users);
  machine_state_directory(machines, true);
#elif defined(__APPLE__)
  machine_state_directory(users, false);
  machine_state_directory(machines, true);
#else
  system_variable("XDG_CONFIG_HOME", users);
  if (users->length == 0) {
    system_variable("HOME", users);
    if (users->length > 0) buffer_add_text(users, "/.config");
  }
  buffer_add_text(machines, "/etc");
#endif
}

static bool try_files(struct search *search, const char *vendor) {
  struct buffer users = {0};
  struct buffer machines = {0};
  find_directories(&users, &machines);
  bool is_valid = try_file(search, &users, vendor) && try_file(search, &machines, vendor) &&
                  try_file(search, &users, "lic") && try_file(search, &machines, "lic");
  buffer_free(&users);
  buffer_free(&machines);
  return is_valid;
}

static void name_variable(char name[NAME_SIZE], const char *vendor) {
  text_format(name, NAME_SIZE, "%s_LICENSE_SERVERS", vendor);
  for (char *at = name; *at != '\0'; at++) {
    if (*at == '.' || *at == '-') *at = '_';
    if (*at >= 'a' && *at <= 'z') *at = (char)(*at - 'a' + 'A');
  }
}

static bool search_site(struct search *search, const char *vendor, bool has_trial) {
  char variable[NAME_SIZE];
  name_variable(variable, vendor);
  if (!try_variable(search, variable) || !try_variable(search, "LIC_SERVERS") || !try_files(search, vendor))
    return false;
  if (setting_has_entry(search->setting) || has_trial) return true;
  return fail(search->error, "SERVERS_NOT_CONFIGURED",
              "No license servers are configured. Set %s to their names, separated by commas, or write them into one "
              "of these files: %s.",
              variable, buffer_text(&search->tried));
}

static bool is_vendor_name(const char *name) {
  return name != NULL && strspn(name, LETTERS DIGITS) > 0 && text_consists_of(name, LETTERS DIGITS "_.-") &&
         strlen(name) <= VENDOR_CHARS_MAX;
}

bool discovery_find_servers(struct setting *setting, const lic_options *options, lic_error *error) {
  if (options->offline) return true;
  if (options->servers != NULL && !setting_parse(setting, options->servers, "the list of servers", error)) return false;
  if (setting_has_entry(setting)) return true;
  if (!is_vendor_name(options->vendor)) {
    return fail_argument(error, "vendor", "must be the vendor's name as in its licenses, such as acme");
  }
  struct search search = {.setting = setting, .error = error};
  bool is_found = search_site(&search, options->vendor, options->trial != NULL && options->trial[0] != '\0');
  buffer_free(&search.tried);
  return is_found;
}
