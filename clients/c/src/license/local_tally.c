#include "license/local_tally.h"
#include "base/failure.h"
#include "json/write.h"

struct other {
  const struct json *holder;
  int64_t seen_ms;
  bool is_silent;
  bool is_removed;
};

struct own_seat {
  char feature[NAME_SIZE];
  char version[NAME_SIZE];
  int32_t count;
};

void local_tally_free(struct local_tally *tally) {
  buffer_free(&tally->others);
  buffer_free(&tally->seats);
}

static int compare_others(const void *first, const void *second) {
  const struct other *one = first;
  const struct other *other = second;
  if (one->seen_ms == other->seen_ms) return json_compare_keys(one->holder->key, other->holder->key);
  return one->seen_ms > other->seen_ms ? -1 : 1;
}

void local_tally_add_others(struct local_tally *tally, const struct json *holders,
                            bool (*stays)(const struct json *holder, const void *context), const void *context) {
  for (size_t i = 0; holders != NULL && i < holders->count; i++) {
    if (!stays(&holders->items[i], context)) continue;
    int64_t seen_ms = lesser(json_whole(&holders->items[i], "seenMs"), tally->time.at_ms);
    struct other other = {&holders->items[i], seen_ms, tally->time.at_ms - seen_ms >= SILENT_AFTER_MS, false};
    buffer_add(&tally->others, &other, sizeof other);
  }
  struct other *others = (void *)tally->others.bytes;
  size_t count = tally->others.length / sizeof *others;
  if (count > 1) qsort(others, count, sizeof *others, compare_others);
  while (count > SILENT_HOLDERS_MAX && others[count - 1 - SILENT_HOLDERS_MAX].is_silent) count--;
  tally->others.length = count * sizeof *others;
}

void local_tally_keep(struct local_tally *tally, const char *feature, const char *version, int32_t count) {
  struct own_seat seat = {.count = count};
  text_copy(seat.feature, sizeof seat.feature, feature);
  text_copy(seat.version, sizeof seat.version, version);
  buffer_add(&tally->seats, &seat, sizeof seat);
}

/** The caller frees `taken`. */
static struct local_count count_all(const struct local_tally *tally) {
  struct local_count count = {.features = tally->features, .time = tally->time};
  const struct other *others = (const void *)tally->others.bytes;
  const struct own_seat *own = (const void *)tally->seats.bytes;
  for (size_t i = 0; i < tally->others.length / sizeof *others; i++) {
    const struct json *seats = json_list(others[i].holder, "seats");
    count.user = json_text(others[i].holder, "user");
    count.host = json_text(others[i].holder, "host");
    for (size_t j = 0; j < seats->count && !others[i].is_removed; j++) {
      const struct json *seat = &seats->items[j];
      local_count_add(&count, json_text(seat, "feature"), json_text(seat, "version"), json_whole(seat, "count"));
    }
  }
  count.user = tally->user;
  count.host = tally->host;
  for (size_t i = 0; i < tally->seats.length / sizeof *own; i++)
    local_count_add(&count, own[i].feature, own[i].version, own[i].count);
  return count;
}

bool local_tally_has_room(const struct local_tally *tally, const struct json *pool, int32_t count) {
  struct local_count all = count_all(tally);
  bool has_room = local_count_has_room(&all, pool, count);
  buffer_free(&all.taken);
  return has_room;
}

/** Fills in the grants, and returns the sum of their seats; 0 for a denial. */
static int64_t decide(const struct local_tally *tally, struct local_item *items, size_t count, lic_error *error) {
  struct local_count all = count_all(tally);
  int64_t seats = 0;
  size_t done = 0;
  while (done < count && local_count_take(&all, items[done].wanted, &items[done].grant, error))
    seats += items[done++].grant.count;
  buffer_free(&all.taken);
  return done == count ? seats : 0;
}

static bool may_grant(const struct local_tally *tally, const struct local_item *items, size_t count, lic_error *error) {
  for (size_t i = 0; i < count && tally->trial_error != NULL; i++) {
    if (json_member(items[i].grant.pool, "days") == NULL) continue;
    *error = *tally->trial_error;
    return false;
  }
  return true;
}

static void set_silent_removed(const struct local_tally *tally, bool is_removed) {
  struct other *others = (void *)tally->others.bytes;
  for (size_t i = 0; i < tally->others.length / sizeof *others; i++)
    others[i].is_removed = is_removed && others[i].is_silent;
}

/** Puts back each removed holder beside which the request still gets `seats`, and drops the others. */
static void put_back(struct local_tally *tally, struct local_item *items, size_t count, int64_t seats) {
  struct other *others = (void *)tally->others.bytes;
  size_t other_count = tally->others.length / sizeof *others;
  size_t kept = 0;
  lic_error ignored;
  for (size_t i = 0; i < other_count; i++) {
    if (!others[i].is_removed) continue;
    others[i].is_removed = false;
    if (decide(tally, items, count, &ignored) < seats) others[i].is_removed = true;
  }
  for (size_t i = 0; i < other_count; i++) {
    if (!others[i].is_removed) others[kept++] = others[i];
  }
  tally->others.length = kept * sizeof *others;
}

bool local_tally_take(struct local_tally *tally, struct local_item *items, size_t count, lic_error *error) {
  int64_t beside_silent = decide(tally, items, count, error);
  set_silent_removed(tally, true);
  int64_t without_silent = decide(tally, items, count, error);
  bool needs_room = without_silent > beside_silent;
  bool is_refused = needs_room && !may_grant(tally, items, count, error);
  if (needs_room && !is_refused) put_back(tally, items, count, without_silent);
  set_silent_removed(tally, false);
  if (is_refused || decide(tally, items, count, error) == 0 || !may_grant(tally, items, count, error)) return false;
  for (size_t i = 0; i < count; i++) {
    const struct local_grant *grant = &items[i].grant;
    local_tally_keep(tally, json_text(grant->pool, "name"), json_text(grant->pool, "version"), grant->count);
  }
  return !tally->seats.has_failed || fail_without_memory(error);
}

void local_tally_write(const struct local_tally *tally, struct buffer *out, const char *key, const char *process_id) {
  const struct other *others = (const void *)tally->others.bytes;
  const struct own_seat *own = (const void *)tally->seats.bytes;
  out->has_failed = tally->others.has_failed || tally->seats.has_failed;
  for (size_t i = 0; i < tally->others.length / sizeof *others; i++) {
    json_open(out, others[i].holder->key, '{');
    json_put_whole(out, "seenMs", others[i].seen_ms);
    json_put_members_but(out, others[i].holder, "seenMs");
    json_close(out, '}');
  }
  if (tally->seats.length == 0) return;
  json_open(out, key, '{');
  json_put_text(out, "processId", process_id);
  json_put_text(out, "user", tally->user);
  json_put_text(out, "host", tally->host);
  json_put_whole(out, "seenMs", tally->time.at_ms);
  json_open(out, "seats", '[');
  for (size_t i = 0; i < tally->seats.length / sizeof *own; i++) {
    json_open(out, NULL, '{');
    json_put_text(out, "feature", own[i].feature);
    json_put_text(out, "version", own[i].version);
    json_put_whole(out, "count", own[i].count);
    json_close(out, '}');
  }
  buffer_add_text(out, "]}");
}
