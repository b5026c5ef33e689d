#include "activation/last_attempt.h"

#include "json/shape.h"
#include "json/write.h"

enum { FIRST_PAUSE_MS = 60000, HOUR_MS = 3600000, RUNNING_MS_MAX = 40000 };

static const struct field shape[] = {
    {"atMs", FIELD_NUMBER, FIELD_REQUIRED, NULL},       {"pauseMs", FIELD_WHOLE, FIELD_OPTIONAL, NULL},
    {"issuedAtMs", FIELD_NUMBER, FIELD_OPTIONAL, NULL}, {"processId", FIELD_TEXT, FIELD_OPTIONAL, NULL},
    {"code", FIELD_TEXT, FIELD_OPTIONAL, NULL},         {"message", FIELD_TEXT, FIELD_OPTIONAL, NULL},
    {"refusal", FIELD_TEXT, FIELD_OPTIONAL, NULL},      {0},
};

struct last_attempt last_attempt_parse(const struct buffer *text, const struct record *record) {
  struct json fields;
  json_parse(&fields, buffer_text(text), text->length, JSON_MESSAGE);
  if (!json_has_shape(&fields, shape) || json_whole(&fields, "pauseMs") > HOUR_MS) json_free(&fields);
  struct last_attempt attempt = {.at_ms = json_whole_or(&fields, "atMs", LONG_AGO_MS)};
  attempt.pause_ms = json_whole_or(&fields, "pauseMs", 0);
  if (record->is_hosted && attempt.pause_ms > HOSTED_PAUSE_MS_MAX) attempt.pause_ms = 0;
  attempt.is_unsuccessful = json_whole_or(&fields, "issuedAtMs", NEVER_MS) == record_issued_ms(record);
  if (!attempt.is_unsuccessful) json_free(&fields);
  text_copy(attempt.process_id, sizeof attempt.process_id, json_text(&fields, "processId"));
  text_copy(attempt.code, sizeof attempt.code, json_text(&fields, "code"));
  text_copy(attempt.message, sizeof attempt.message, json_text(&fields, "message"));
  text_copy(attempt.refusal, sizeof attempt.refusal, json_text(&fields, "refusal"));
  json_free(&fields);
  return attempt;
}

void last_attempt_write(struct buffer *text, const struct last_attempt *attempt, const struct record *record) {
  json_open(text, NULL, '{');
  json_put_whole(text, "atMs", attempt->at_ms);
  if (attempt->pause_ms > 0) json_put_whole(text, "pauseMs", attempt->pause_ms);
  if (attempt->is_unsuccessful) json_put_whole(text, "issuedAtMs", record_issued_ms(record));
  json_put_optional_text(text, "processId", attempt->process_id);
  json_put_optional_text(text, "code", attempt->code);
  json_put_optional_text(text, "message", attempt->message);
  json_put_optional_text(text, "refusal", attempt->refusal);
  json_close(text, '}');
}

bool last_attempt_takes_hour(const struct last_attempt *attempt, int64_t wall_ms) {
  return attempt->at_ms <= wall_ms && wall_ms < attempt->at_ms + HOUR_MS;
}

bool last_attempt_is_paused(const struct last_attempt *attempt, int64_t wall_ms) {
  return attempt->at_ms <= wall_ms && wall_ms < attempt->at_ms + attempt->pause_ms;
}

int64_t last_attempt_next_pause_ms(const struct last_attempt *attempt, int64_t wall_ms) {
  if (attempt->at_ms > wall_ms) return FIRST_PAUSE_MS;
  return lesser(greater(2 * attempt->pause_ms, FIRST_PAUSE_MS), HOUR_MS);
}

bool last_attempt_is_running(const struct last_attempt *attempt, const char *own_process_id, int64_t wall_ms) {
  return attempt->process_id[0] != '\0' && attempt->at_ms <= wall_ms && wall_ms < attempt->at_ms + RUNNING_MS_MAX &&
         !store_process_has_ended(own_process_id, attempt->process_id);
}

const char *last_attempt_problem(const struct last_attempt *attempt, int64_t wall_ms) {
  if (attempt->code[0] != '\0') return attempt->code;
  if (attempt->is_unsuccessful && wall_ms >= attempt->at_ms + REFRESH_WAIT_MS) return "ACTIVATION_UNAVAILABLE";
  return attempt->refusal[0] == '\0' ? NULL : attempt->refusal;
}
