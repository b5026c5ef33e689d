#include "license/entitlements.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/dates.h"
#include "base/instant.h"
#include "base/text.h"

bool is_active_file(const struct json *files, const struct json *file) {
  for (size_t i = 0; i < files->count; i++) {
    if (json_includes(json_list(&files->items[i], "supersedes"), json_text(file, "id"))) return false;
  }
  return true;
}

/** `feature` is the entry itself, or one of its package. */
static bool read_part(struct part *part, const struct json *file, const struct json *terms,
                      const struct json *feature) {
  double seats_each = json_number_or(feature, "seats", 1);
  const char *starts_at = json_text_or(terms, "startsAt", NULL);
  const char *expires_at = json_text_or(terms, "expiresAt", NULL);
  *part = (struct part){
      .file = file,
      .terms = terms,
      .name = json_text(feature, "name"),
      .version_text = json_text(feature, "version"),
      .seats = (json_is(terms, "count", "uncounted") ? INFINITY : json_number(terms, "count")) * seats_each,
      .overdraft = json_number(terms, "overdraft") * seats_each,
      .starts_at_ms = starts_at == NULL ? 0 : date_start_ms(starts_at),
      .expires_at_ms = expires_at == NULL ? NEVER_MS : date_end_ms(expires_at),
  };
  int64_t grace_days = lesser(greater(json_whole(terms, "graceDays"), 0), JSON_WHOLE_MAX / DAY_MS);
  part->ends_at_ms = lesser(part->expires_at_ms + grace_days * DAY_MS, NEVER_MS);
  return version_parse(&part->version, part->version_text) && part->starts_at_ms != NO_DATE &&
         part->expires_at_ms != NO_DATE;
}

/** A package stands for its features. An entry with `partOf` adds no seats. */
static size_t part_count_of(const struct json *terms) {
  if (json_member(terms, "partOf") != NULL) return 0;
  return json_member(terms, "package") == NULL ? 1 : json_list(terms, "package")->count;
}

static bool add_parts(struct entitlements *entitlements, const struct json *file) {
  const struct json *features = json_list(file, "features");
  size_t total = entitlements->count;
  for (size_t i = 0; i < features->count; i++) total += part_count_of(&features->items[i]);
  struct part *parts = realloc(entitlements->parts, (total + 1) * sizeof *parts);
  if (parts == NULL) return false;
  entitlements->parts = parts;
  for (size_t i = 0; i < features->count; i++) {
    const struct json *terms = &features->items[i];
    const struct json *package = json_list(terms, "package");
    for (size_t j = 0; j < part_count_of(terms); j++) {
      struct part *part = &parts[entitlements->count];
      if (!read_part(part, file, terms, package->count == 0 ? terms : &package->items[j])) return false;
      part->order = entitlements->count++;
    }
  }
  return true;
}

static int compare_pools(const struct part *one, const struct part *other) {
  int by_name = strcmp(one->name, other->name);
  return by_name != 0 ? by_name : version_compare(&one->version, &other->version);
}

static int compare_parts(const void *first, const void *second) {
  const struct part *one = first;
  const struct part *other = second;
  int by_pool = compare_pools(one, other);
  return by_pool != 0 ? by_pool : (one->order > other->order) - (one->order < other->order);
}

static bool is_listed(const char *key, const char *const *keys) {
  while (*keys != NULL && !text_equal(*keys, key)) keys++;
  return *keys != NULL;
}

/** Whether `other` has all the terms of `one`, except for those that may differ within a pool. */
static bool has_terms_of(const struct json *one, const struct json *other) {
  static const char *const counts[] = {"name", "version", "count", "overdraft", "package", NULL};
  static const char *const dates[] = {"startsAt", "expiresAt", "days", "graceDays", NULL};
  // Units that are never reset form a single stock, so their dates must agree.
  bool is_stock = json_is(one, "metered", "once");
  for (size_t i = 0; i < one->count; i++) {
    const struct json *term = &one->items[i];
    if (is_listed(term->key, counts) || (!is_stock && is_listed(term->key, dates))) continue;
    if (!json_equal(term, json_member(other, term->key))) return false;
  }
  return true;
}

/** Otherwise the terms of one file would apply to the seats of another. */
static bool add_up(const struct part *one, const struct part *other) {
  if (!text_equal(one->name, other->name)) return true;
  if (compare_pools(one, other) != 0) {
    return (json_member(one->terms, "metered") == NULL) == (json_member(other->terms, "metered") == NULL);
  }
  return has_terms_of(one->terms, other->terms) && has_terms_of(other->terms, one->terms);
}

bool entitlements_read(struct entitlements *entitlements, const struct json *files) {
  *entitlements = (struct entitlements){0};
  for (size_t i = 0; i < files->count; i++) {
    if (is_active_file(files, &files->items[i]) && !add_parts(entitlements, &files->items[i])) return false;
  }
  if (entitlements->count == 0) return false;
  qsort(entitlements->parts, entitlements->count, sizeof *entitlements->parts, compare_parts);
  for (size_t i = 1; i < entitlements->count; i++) {
    if (!add_up(&entitlements->parts[i - 1], &entitlements->parts[i])) return false;
  }
  return true;
}

void entitlements_free(struct entitlements *entitlements) {
  free(entitlements->parts);
  *entitlements = (struct entitlements){0};
}

static bool next_pool(const struct entitlements *entitlements, struct pool *pool) {
  const struct part *first = pool->parts == NULL ? entitlements->parts : pool->parts + pool->count;
  const struct part *end = entitlements->parts + entitlements->count;
  const struct part *next = first;
  while (next < end && compare_pools(first, next) == 0) next++;
  bool has_lower = pool->parts != NULL && first < end && text_equal(pool->parts->name, first->name);
  *pool = (struct pool){first, (size_t)(next - first), has_lower ? pool->parts->version_text : NULL};
  return pool->count > 0;
}

/** What a seat of the feature costs by the `suite` or `tokens` of an entry; 0 if the list lacks the feature. */
static double price_in(const struct json *served, const char *feature, const char *version) {
  for (size_t i = 0; i < served->count; i++) {
    const struct json *one = &served->items[i];
    if (json_is(one, "name", feature) && (version == NULL || version_is_same(json_text(one, "version"), version))) {
      return json_number_or(one, "tokens", 1);
    }
  }
  return 0;
}

bool entitlements_next_source(const struct entitlements *entitlements, const char *feature, const char *version,
                              struct source *source) {
  while (next_pool(entitlements, &source->pool)) {
    const struct part *part = source->pool.parts;
    source->price = 0;
    if (text_equal(part->name, feature) && (version == NULL || version_is_same(part->version_text, version))) {
      return true;
    }
    source->price = price_in(json_list(part->terms, "suite"), feature, version);
    if (source->price == 0) source->price = price_in(json_list(part->terms, "tokens"), feature, version);
    if (source->price > 0) return true;
  }
  return false;
}

/** `candidate` if it is above `version` and below `next`, which may be NULL. Otherwise `next`. */
static const char *nearer(const char *version, const char *candidate, const char *next) {
  return version_is_below(version, candidate) && (next == NULL || version_is_below(candidate, next)) ? candidate : next;
}

const char *entitlements_next_version(const struct entitlements *entitlements, const char *feature,
                                      const char *version) {
  const char *next = NULL;
  for (struct pool pool = {0}; next_pool(entitlements, &pool);) {
    const struct part *part = pool.parts;
    if (text_equal(part->name, feature)) next = nearer(version, part->version_text, next);
    const struct json *served = json_list(part->terms, json_member(part->terms, "suite") == NULL ? "tokens" : "suite");
    for (size_t i = 0; i < served->count; i++) {
      const struct json *one = &served->items[i];
      if (json_is(one, "name", feature)) next = nearer(version, json_text(one, "version"), next);
    }
  }
  return next;
}

const char *entitlements_serving_version(const struct entitlements *entitlements, const char *feature,
                                         const char *version) {
  struct source source = {0};
  if (entitlements_next_source(entitlements, feature, version, &source)) return version;
  return entitlements_next_version(entitlements, feature, version);
}

const struct part *pool_last_part(struct pool pool) {
  const struct part *last = pool.parts;
  for (size_t i = 1; i < pool.count; i++) {
    if (pool.parts[i].ends_at_ms > last->ends_at_ms) last = &pool.parts[i];
  }
  return last;
}
