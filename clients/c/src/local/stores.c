#include "local/stores.h"
#include "base/failure.h"
#include "local/store_memory.h"
#include "system/files.h"
#include "system/machine.h"
#include "system/system.h"

enum { STORE_BYTES_MAX = 64 * 1024 * 1024 };

static bool find_root(struct buffer *root, bool is_for_all_users) {
  struct buffer given = {0};
  machine_state_directory(&given, is_for_all_users);
  if (given.length > 0) file_absolute_path(given.bytes, root);
  bool has_memory = !given.has_failed && !root->has_failed;
  buffer_free(&given);
  return has_memory;
}

bool store_roots_init(struct store_roots *roots, const char *named) {
  *roots = (struct store_roots){0};
  if (named == NULL || named[0] == '\0') return find_root(&roots->machines, true) && find_root(&roots->users, false);
  file_absolute_path(named, &roots->named);
  return !roots->named.has_failed;
}

void store_roots_free(struct store_roots *roots) {
  buffer_free(&roots->named);
  buffer_free(&roots->machines);
  buffer_free(&roots->users);
}

/** Continues a path that is known. */
static void descend(struct buffer *path, const char *name) {
  if (path->length > 0) BUFFER_JOIN(path, SLASH, name);
}

static void descend_to_directory(struct buffer *root, const char *vendor) {
  descend(root, vendor);
  descend(root, "license-store");
}

bool stores_find(struct stores *stores, const struct store_roots *roots, const struct json *license, lic_error *error) {
  *stores = (struct stores){.license = license};
  const char *vendor = json_text(license, "vendor");
  struct buffer *machines = &stores->paths[STORE_OF_MACHINE];
  struct buffer *users = &stores->paths[STORE_OF_USER];
  buffer_add_text(&stores->paths[STORE_NAMED], buffer_text(&roots->named));
  buffer_add_text(machines, buffer_text(&roots->machines));
  descend_to_directory(machines, vendor);
  if (machines->length > 0 && !machines->has_failed && !file_exists(machines->bytes)) buffer_free(machines);
  descend(machines, "licenses.store");
  buffer_add_text(users, buffer_text(&roots->users));
  descend_to_directory(users, vendor);
#ifndef _WIN32
  if (users->length > 0 && file_would_lock_out(users->bytes)) {
    buffer_free(users);
    machine_own_state_directory(users);
    descend_to_directory(users, vendor);
  }
#endif
  descend(users, "licenses.store");
  BUFFER_JOIN(&stores->paths[STORE_IN_MEMORY], vendor, " ", json_text(license, "id"), "\n", buffer_text(&roots->named));
  for (size_t i = 0; i < STORE_KINDS; i++) {
    if (stores->paths[i].has_failed) return fail_without_memory(error);
  }
  return true;
}

void stores_free(struct stores *stores) {
  for (size_t i = 0; i < STORE_KINDS; i++) buffer_free(&stores->paths[i]);
}

bool store_fail(const char *path, int cause, lic_error *error) {
  return fail(error, "STORE_FAILED", "The license store %s can't be used: %s. %s.", path, system_describe(cause).text,
              file_lacks_space(cause) ? "Free up disk space"
                                      : "Make the file readable and its directory writable for this user");
}

bool stores_read(const struct stores *stores, enum store_kind kind, struct buffer *text, struct local_store *store,
                 lic_error *error) {
  const char *path = stores->paths[kind].bytes;
  int cause = kind == STORE_IN_MEMORY ? 0 : file_read(path, STORE_BYTES_MAX, text);
  if (kind == STORE_IN_MEMORY) store_memory_read(path, text);
  bool is_valid =
      local_store_parse(store, text, json_text(stores->license, "vendor"), json_text(stores->license, "id"));
  if (text->has_failed) return fail_without_memory(error);
  if (cause != 0 && !file_is_missing(cause)) return store_fail(path, cause, error);
  return is_valid ||
         fail(error, "LICENSE_STORE_INVALID",
              "The license store %s is damaged, or from a newer product. Restore it, or ask the vendor.", path);
}

struct local_store stores_record_in(const struct stores *stores, enum store_kind kind) {
  struct buffer text = {0};
  struct local_store store = {0};
  lic_error ignored;
  bool is_read = stores->paths[kind].length > 0 && stores_read(stores, kind, &text, &store, &ignored);
  buffer_free(&text);
  if (is_read && local_store_has_record(&store)) return store;
  json_free(&store.content);
  return (struct local_store){0};
}

struct local_store stores_first_record(const struct stores *stores) {
  struct local_store store = {0};
  for (enum store_kind kind = STORE_NAMED; kind < STORE_KINDS && !local_store_has_record(&store); kind++)
    store = stores_record_in(stores, kind);
  return store;
}
