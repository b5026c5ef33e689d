#include "license/local_time.h"

#define MONTH_MS (30 * DAY_MS)

static int64_t days_ms(const struct json *pool, const char *key) {
  return lesser(greater(json_whole(pool, key), 0), JSON_WHOLE_MAX / DAY_MS) * DAY_MS;
}

int64_t local_expiry_ms(const struct json *pool, int64_t first_use_ms) {
  int64_t by_days_ms = json_member(pool, "days") == NULL ? NEVER_MS : first_use_ms + days_ms(pool, "days");
  return lesser(by_days_ms, date_end_ms(json_text(pool, "expiresAt")));
}

int64_t local_end_ms(const struct json *pool, int64_t first_use_ms) {
  return lesser(local_expiry_ms(pool, first_use_ms) + days_ms(pool, "graceDays"), NEVER_MS);
}

struct local_time local_time_read(const struct json *features, struct local_time own, const struct json *shared,
                                  const struct json *ledger, int64_t wall_ms) {
  int64_t first_ms = lesser(own.first_use_ms, lesser(json_whole_or(shared, "firstUseMs", NEVER_MS),
                                                     json_whole_or(ledger, "firstUseMs", NEVER_MS)));
  if (first_ms == NEVER_MS) first_ms = greater(wall_ms, own.mark_ms);
  bool is_trial = false;
  bool is_permanent = false;
  int64_t last_ms = LONG_AGO_MS;
  for (size_t i = 0; i < features->count; i++) {
    const struct json *pool = &features->items[i];
    if (json_member(pool, "partOf") != NULL) continue;
    int64_t end_ms = local_end_ms(pool, first_ms);
    is_trial = is_trial || json_member(pool, "days") != NULL;
    is_permanent = is_permanent || end_ms == NEVER_MS;
    if (end_ms != NEVER_MS) last_ms = greater(last_ms, end_ms);
  }
  int64_t floor_ms = greater(greater(own.floor_ms, json_whole(shared, "floorMs")), is_trial ? first_ms : 0);
  int64_t mark_ms =
      greater(greater(own.mark_ms, floor_ms), greater(json_whole(shared, "markMs"), json_whole(ledger, "markMs")));
  if (last_ms <= mark_ms && mark_ms <= last_ms + MONTH_MS) floor_ms = mark_ms;
  if (llabs(wall_ms - mark_ms) > (is_trial ? MONTH_MS : DAY_MS)) {
    mark_ms = greater(wall_ms, floor_ms);
  } else if (wall_ms > mark_ms) {
    floor_ms += wall_ms - mark_ms;
    mark_ms = wall_ms;
  }
  return (struct local_time){
      .first_use_ms = lesser(first_ms, mark_ms),
      .mark_ms = mark_ms,
      .floor_ms = floor_ms,
      .is_recorded = is_permanent || mark_ms <= last_ms + MONTH_MS,
      .is_set_back = mark_ms > wall_ms + DAY_MS && mark_ms < last_ms,
  };
}
