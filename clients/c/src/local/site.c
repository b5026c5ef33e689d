#include "local/site.h"

#include <string.h>

#include "base/failure.h"
#include "system/files.h"
#include "system/machine.h"
#include "system/system.h"

enum { FILE_BYTES_MAX = 65536, VENDOR_CHARS_MAX = 64 };

/** `cause` is the error number of a file that could not be read, or 0. A text without an entry is no setting. */
static void add_setting(struct site *site, const char *text, struct setting_origin origin, bool is_general, int cause) {
  struct site_setting *setting = &site->settings[site->setting_count];
  text_copy(setting->name, sizeof setting->name, origin.name);
  setting->is_general = is_general;
  if (cause != 0) {
    fail(&setting->failure, "SERVERS_NOT_CONFIGURED", "The list of license servers in %s can't be read: %s.",
         origin.name, system_describe(cause).text);
  } else if (setting_parse(&setting->entries, text, origin, &setting->failure)) {
    setting_resolve(&setting->entries, origin, &setting->failure);
  }
  if (setting->failure.status == LIC_OK && !setting_has_entry(&setting->entries)) return;
  site->setting_count++;
  if (!is_general) buffer_free(&site->trial);
}

static void add_variable(struct site *site, const char *name, bool is_general) {
  struct buffer value = {0};
  system_variable(name, &value);
  add_setting(site, buffer_text(&value), (struct setting_origin){name, NULL}, is_general, 0);
  buffer_free(&value);
}

/** The absolute path of a vendor's configuration; empty if that is unknown. The caller frees it. */
static struct buffer directory_of(const char *vendor, bool is_for_all_users, bool obeys_xdg) {
  struct buffer base = {0};
  struct buffer path = {0};
#ifdef _WIN32
  (void)obeys_xdg;
  if (is_for_all_users) machine_state_directory(&base, true);
  if (!is_for_all_users) system_variable("APPDATA", &base);
#elif defined(__APPLE__)
  (void)obeys_xdg;
  machine_state_directory(&base, is_for_all_users);
#else
  if (is_for_all_users) buffer_add_text(&base, "/etc");
  if (!is_for_all_users && obeys_xdg) system_variable("XDG_CONFIG_HOME", &base);
  if (base.length == 0) {
    machine_home_directory(&base);
    if (base.length > 0) path_join(&base, ".config");
  }
#endif
  if (base.length > 0 && !base.has_failed && file_absolute_path(base.bytes, &path) == 0) path_join(&path, vendor);
  buffer_free(&base);
  return path;
}

/** Adds the file's path to `places`, whether it exists or not. */
static void add_file(struct site *site, const char *directory, bool is_general, struct buffer *places) {
  struct buffer path = {0};
  struct buffer content = {0};
  BUFFER_JOIN(&path, directory, SLASH "license-servers.conf");
  BUFFER_JOIN(places, places->length == 0 ? "" : ", ", buffer_text(&path));
  if (file_exists(buffer_text(&path))) {
    int cause = file_read(path.bytes, FILE_BYTES_MAX, &content);
    text_decode(&content);
    add_setting(site, buffer_text(&content), (struct setting_origin){path.bytes, directory}, is_general, cause);
  }
  buffer_free(&content);
  buffer_free(&path);
}

static void add_files(struct site *site, const char *owner, bool is_general, struct buffer *places) {
  for (int i = 0; i < DIRECTORY_COUNT; i++) {
    struct buffer directory = directory_of(owner, i == OF_MACHINE, true);
    if (directory.length > 0) add_file(site, directory.bytes, is_general, places);
    buffer_free(&directory);
  }
}

void site_name_variable(char name[NAME_SIZE], const char *vendor, const char *ending) {
  text_format(name, NAME_SIZE, "%s_LICENSE_%s", vendor, ending);
  for (char *at = name; *at != '\0'; at++) {
    if (*at == '.' || *at == '-') *at = '_';
    if (*at >= 'a' && *at <= 'z') *at = (char)(*at - 'a' + 'A');
  }
}

static void add_settings(struct site *site, const char *vendor) {
  char variable[NAME_SIZE];
  struct buffer places = {0};
  site_name_variable(variable, vendor, "SERVERS");
  add_variable(site, variable, false);
  add_variable(site, "LIC_SERVERS", true);
  add_files(site, vendor, false, &places);
  add_files(site, "lic", true, &places);
  const struct buffer *directory = &site->directories[site->directories[OF_USER].length > 0 ? OF_USER : OF_MACHINE];
  if (directory->length > 0) BUFFER_JOIN(&places, ". If you have a license file, put it in ", directory->bytes);
  fail(&site->absence, "SERVERS_NOT_CONFIGURED",
       "No license servers are configured. Set %s to their names, separated by commas, or list them in one of "
       "these files: %s.",
       variable, buffer_text(&places));
  buffer_free(&places);
}

bool site_check_vendor(const char *vendor, lic_error *error) {
  bool is_name = vendor != NULL && strspn(vendor, LETTERS DIGITS) > 0 &&
                 text_consists_of(vendor, LETTERS DIGITS "_.-") && strlen(vendor) <= VENDOR_CHARS_MAX;
  return is_name || fail_argument(error, "vendor", "must be the vendor's name as in its licenses, such as acme");
}

bool site_find(struct site *site, const lic_options *options, lic_error *error) {
  bool has_vendor = site_check_vendor(options->vendor, error);
  for (int i = 0; has_vendor && options->local_licenses && i < DIRECTORY_COUNT; i++) {
    // lic_install() writes there, so the caller of a setuid program must not choose the place.
    site->directories[i] = directory_of(options->vendor, i == OF_MACHINE, !machine_is_privileged());
    if (site->directories[i].length > 0) path_join(&site->directories[i], "licenses");
    if (site->directories[i].has_failed) return fail_without_memory(error);
  }
  site->is_offline = options->offline != 0;
  if (site->is_offline) return true;
  if (options->servers != NULL)
    add_setting(site, options->servers, (struct setting_origin){"the list of servers", NULL}, false, 0);
  if (site->setting_count > 0) {
    *error = site->settings[0].failure;
    return error->status == LIC_OK;
  }
  if (!has_vendor) return false;
  if (options->trial != NULL) buffer_add_text(&site->trial, options->trial);
  text_decode(&site->trial);
  if (site->trial.has_failed) return fail_without_memory(error);
  add_settings(site, options->vendor);
  *error = site->absence;
  return site->setting_count > 0 || site->trial.length > 0 || options->local_licenses;
}

void site_free(struct site *site) {
  for (size_t i = 0; i < DIRECTORY_COUNT; i++) buffer_free(&site->directories[i]);
  for (size_t i = 0; i < SETTINGS_MAX; i++) buffer_free(&site->settings[i].entries.paths);
  buffer_free(&site->trial);
}
