#include "license/local_time.h"

#define HOUR_MS INT64_C(3600000)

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

bool local_is_trial(const struct json *features) {
  for (size_t i = 0; i < features->count; i++) {
    if (json_member(&features->items[i], "days") != NULL) return true;
  }
  return false;
}

struct license_end {
  /** The latest finite end of a grace period; NEVER_MS without one. */
  int64_t ms;
  bool has_permanent_pool;
};

static struct license_end end_of(const struct json *features, int64_t first_use_ms) {
  struct license_end end = {NEVER_MS, false};
  for (size_t i = 0; i < features->count; i++) {
    if (json_member(&features->items[i], "partOf") != NULL) continue;
    int64_t end_ms = local_end_ms(&features->items[i], first_use_ms);
    if (end_ms == NEVER_MS) {
      end.has_permanent_pool = true;
    } else if (end.ms == NEVER_MS || end_ms > end.ms) {
      end.ms = end_ms;
    }
  }
  return end;
}

struct time_record time_record_of(const struct json *shared, const struct json *ledger, int64_t issued_ms) {
  return (struct time_record){
      .exists = shared != NULL || ledger != NULL,
      .first_use_ms =
          lesser(json_whole_or(shared, "firstUseMs", NEVER_MS), json_whole_or(ledger, "firstUseMs", NEVER_MS)),
      .mark_ms = greater(json_whole_or(shared, "markMs", LONG_AGO_MS), json_whole_or(ledger, "markMs", LONG_AGO_MS)),
      .floor_ms = json_whole_or(shared, "floorMs", issued_ms),
      .used_ms = json_whole_or(shared, "usedMs", LONG_AGO_MS),
      .ended_ms = json_whole_or(shared, "endedMs", LONG_AGO_MS),
      .jump_ms = json_whole(shared, "jumpMs"),
  };
}

/** The record that counts. Its `used_ms` is set. */
static struct time_record choose_record(const struct time_facts *facts) {
  struct time_record record = facts->stored;
  const struct time_record *own = &facts->own;
  if (!record.exists) {
    int64_t start_ms = greater(facts->wall_ms, facts->issued_ms);
    record = (struct time_record){true, start_ms, start_ms, facts->issued_ms, facts->issued_ms, LONG_AGO_MS, 0};
  }
  bool is_ahead = record.first_use_ms == own->first_use_ms && record.mark_ms < own->mark_ms;
  if (own->exists && (!facts->stored.exists || is_ahead)) {
    record = *own;
    if (facts->stored.exists) record.ended_ms = greater(record.ended_ms, facts->stored.ended_ms);
  } else if (record.mark_ms < end_of(facts->features, record.first_use_ms).ms) {
    // Older clients advance only the mark.
    record.used_ms = record.mark_ms;
  }
  if (record.used_ms == LONG_AGO_MS) {
    record.used_ms = greater(record.first_use_ms, local_is_trial(facts->features) ? record.floor_ms : LONG_AGO_MS);
  }
  return record;
}

static void follow_clock(struct time_record *record, const struct time_facts *facts) {
  bool is_trial = local_is_trial(facts->features);
  int64_t step_ms = facts->wall_ms - record->mark_ms;
  if (llabs(step_ms) <= DAY_MS) {
    record->mark_ms += greater(step_ms, 0);
    record->floor_ms += greater(step_ms, 0);
  } else if (!is_trial) {
    record->mark_ms = greater(facts->wall_ms, record->floor_ms);
    record->first_use_ms = lesser(record->first_use_ms, record->mark_ms);
  } else if (facts->wall_ms >= facts->issued_ms - DAY_MS) {
    int64_t net_ms = step_ms + record->jump_ms;
    bool undoes_jump = net_ms >= -HOUR_MS && 2 * net_ms < llabs(record->jump_ms);
    record->first_use_ms += undoes_jump ? -lesser(record->jump_ms, 0) : lesser(step_ms, 0);
    record->mark_ms = facts->wall_ms;
    record->jump_ms = undoes_jump ? 0 : step_ms;
  }
  if (is_trial) record->floor_ms = record->mark_ms;
}

static struct time_record advance(struct time_record record, const struct time_facts *facts) {
  int64_t end_ms = end_of(facts->features, record.first_use_ms).ms;
  if (facts->wall_ms < end_ms && end_ms <= greater(record.mark_ms, record.ended_ms)) {
    // An end that was seen is final only for a clock behind the last seat.
    if (facts->wall_ms < record.used_ms - HOUR_MS) {
      record.mark_ms = greater(record.mark_ms, end_ms);
      return record;
    }
    record.mark_ms = record.used_ms;
    record.floor_ms = lesser(record.floor_ms, record.used_ms);
    record.jump_ms = 0;
    record.ended_ms = LONG_AGO_MS;
  }
  follow_clock(&record, facts);
  return record;
}

struct local_time local_time_read(const struct time_facts *facts) {
  struct time_record before = choose_record(facts);
  struct time_record after = advance(before, facts);
  struct license_end end = end_of(facts->features, after.first_use_ms);
  struct local_time time = {after.mark_ms, after.first_use_ms, facts->wall_ms, false, after};
  if (time.at_ms < end.ms) {
    time.is_set_back = end.ms != NEVER_MS && time.at_ms > facts->wall_ms + DAY_MS;
    time.record.used_ms = time.at_ms;
  } else {
    // The clock may be wrong, so a time after the end is recorded only if seats can still be granted.
    if (!end.has_permanent_pool) time.record = facts->stored.exists ? facts->stored : before;
    time.record.used_ms = before.used_ms;
    time.record.ended_ms = greater(after.ended_ms, end.ms);
    time.record.jump_ms = 0;
  }
  return time;
}
