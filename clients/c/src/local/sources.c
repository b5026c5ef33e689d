#include "local/sources.h"
#include <stdlib.h>
#include <string.h>
#include "base/failure.h"
#include "license/host_id.h"
#include "local/machine_id.h"
#include "system/files.h"
#include "system/machine.h"

enum { RANK_MAX = 9 };

#define ADVICE \
  "If you have a license key, enter it in the product. If all its activation slots are in use, release a machine on "
#define SUPPORTED_TERMS "name version count suite partOf startsAt expiresAt days graceDays supportedUntil vendorData"

const char *source_kind(const struct local_source *source) {
  if (source == NULL) return "server";
  return source->path == NULL ? "trial" : "file";
}

const char *source_name(const struct local_source *source) {
  return source == NULL || source->path == NULL ? source_kind(source) : source->path;
}

int64_t source_issued_ms(const struct local_source *source) {
  return date_start_ms(json_text(source->file, "issuedAt"));
}

bool source_fail(const char *path, const lic_error *cause, lic_error *error) {
  return fail(error, failure_is(cause, "LICENSE_SET") ? "LICENSE_INVALID" : cause->code, "%s can't be used: %s.",
              path == NULL ? "The trial" : path, cause->message);
}

bool source_add_servers(const struct local_source *source, struct address_list *list) {
  const struct json *servers = json_list(source->license->files.items, "servers");
  bool has_address = false;
  for (int rank = 1; rank <= RANK_MAX; rank++) {
    for (size_t i = 0; i < servers->count; i++) {
      const struct json *server = &servers->items[i];
      struct address address;
      if (json_whole(server, "rank") != rank || address_parse(&address, json_text(server, "address")) != ADDRESS_TLS)
        continue;
      if (!address_list_has(list, &address) && list->count < ADDRESSES_MAX) list->addresses[list->count++] = address;
      has_address = true;
    }
  }
  return has_address;
}

static bool check_servers(const struct local_source *source, lic_error *error) {
  if (source->path == NULL) return fail(error, "LICENSE_NEEDS_SERVERS", "The trial must be a license without servers.");
  return source_add_servers(source, &(struct address_list){0}) ||
         fail(error, "ADDRESS_INVALID", "%s has no tls:// address, and this product connects only with TLS.",
              source->path);
}

static bool check_terms(const struct json *features, lic_error *error) {
  for (size_t i = 0; i < features->count; i++) {
    const struct json *feature = &features->items[i];
    for (size_t j = 0; j < feature->count; j++) {
      if (text_is_among(feature->items[j].key, SUPPORTED_TERMS)) continue;
      return fail(error, "LICENSE_TERM_UNSUPPORTED",
                  "\"%s\" has the term \"%s\", for which this product needs license servers.",
                  json_text(feature, "name"), feature->items[j].key);
    }
  }
  return true;
}

static bool is_activated(const char *path) {
  const char *slash = path == NULL ? NULL : strrchr(path, SLASH[0]);
  return slash != NULL && text_starts_with(slash + 1, RECORD_PREFIX) && text_equal(strrchr(slash, '.'), ".lic");
}

static bool check_host(const struct sources *sources, const char *path, const struct json *file, lic_error *error) {
  if (json_member(file, "hostId") == NULL) return true;
  struct host_facts facts = machine_facts();
  bool matches = host_id_matches(json_text(file, "hostId"), &facts);
  host_facts_free(&facts);
  if (matches) return true;
  char own[LIC_HOST_ID_SIZE];
  lic_error cause;
  if (machine_host_id(own, &cause))
    text_format(cause.message, sizeof cause.message, "This machine's host id is %s.", own);
  if (!is_activated(path))
    return fail(error, "HOST_ID_MISMATCH", "The license is for another machine. %s", cause.message);
  return fail(error, "HOST_ID_MISMATCH",
              "This license was activated for another machine, or this machine's host id has changed. %s %s",
              sources->advice, cause.message);
}

static bool admit(const struct sources *sources, struct local_source *source, lic_error *error) {
  lic_error cause;
  source->license = license_verify(source->text, sources->trust->vendor_keys, &cause);
  source->is_foreign = source->license == NULL && trust_is_foreign(sources->trust, source->text);
  if (source->license == NULL || !trust_check_revoked(sources->trust, source->license, "", &cause))
    return source_fail(source->path, &cause, error);
  const struct json *file = source->license->files.items;
  if (json_list(file, "servers")->count > 0) return check_servers(source, error);
  if (source->path != NULL && !sources->accepts_local) {
    return fail(error, "LOCAL_LICENSES_DISABLED", "This product accepts only licenses with servers.");
  }
  return check_terms(json_list(file, "features"), error) && check_host(sources, source->path, file, error);
}

static void free_source(struct local_source *source) {
  license_free(source->license);
  free(source->path);
  free(source->text);
  free(source);
}

static struct local_source *add_source(struct sources *sources, const char *path, const char *text) {
  struct local_source *source = calloc(1, sizeof *source);
  if (source == NULL) return NULL;
  source->path = path == NULL ? NULL : text_duplicate(path);
  source->text = text_duplicate(text);
  bool is_copied = source->text != NULL && text_equal(source->path, path);
  if (is_copied && admit(sources, source, &source->failure)) source->file = source->license->files.items;
  if (!is_copied || failure_is(&source->failure, "SYSTEM")) {
    free_source(source);
    return NULL;
  }
  if (is_activated(path) && text_is_among(source->failure.code, "HOST_ID_MISMATCH LICENSE_SIGNATURE"))
    source->is_foreign = true;
  source->next = sources->first;
  sources->first = source;
  return source;
}

const struct local_source *sources_check(struct sources *sources, const char *path, const char *text) {
  monitor_lock(&sources->monitor);
  const struct local_source *source = sources->first;
  while (source != NULL && !(text_equal(source->path, path) && text_equal(source->text, text))) source = source->next;
  if (source == NULL) source = add_source(sources, path, text);
  monitor_unlock(&sources->monitor);
  return source;
}

void sources_init(struct sources *sources, const struct trust *trust, bool accepts_local) {
  *sources = (struct sources){.trust = trust, .accepts_local = accepts_local};
  monitor_init(&sources->monitor);
  text_copy(sources->advice, sizeof sources->advice, ADVICE "the vendor's customer page.");
}

void sources_advise(struct sources *sources, const char *url) {
  text_format(sources->advice, sizeof sources->advice, ADVICE "the customer page at %s.", url);
}

void sources_free(struct sources *sources) {
  while (sources->first != NULL) {
    struct local_source *source = sources->first;
    sources->first = source->next;
    free_source(source);
  }
  monitor_free(&sources->monitor);
}
