#include "local/attempts.h"
#include <string.h>
#include "base/failure.h"
#include "json/write.h"

static int weight_of(const lic_error *error) {
  if (error->status == LIC_OK) return 0;
  if (failure_is(error, "LICENSE_SIGNATURE")) return 1;
  if (failure_is(error, "UNKNOWN_FEATURE")) return 2;
  if (error->status == LIC_CANCELLED) return 5;
  return text_is_among(error->code, "NO_SEATS WAIT_OVER") ? 4 : 3;
}

void attempts_add(struct attempts *attempts, const struct local_source *source, const lic_error *error) {
  if (weight_of(error) + (source == NULL) > weight_of(&attempts->telling)) attempts->telling = *error;
  bool is_first = attempts->names.length == 0;
  if (source == NULL && is_first) return;
  BUFFER_JOIN(&attempts->names, is_first ? "" : ", ", source_name(source), " (", error->code, ")");
  json_open(&attempts->details, NULL, '{');
  json_put_text(&attempts->details, "kind", source_kind(source));
  if (source != NULL) json_put_optional_text(&attempts->details, "path", source->path);
  json_put_text(&attempts->details, "code", error->code);
  json_put_text(&attempts->details, "message", error->message);
  json_close(&attempts->details, '}');
}

static void list_sources(const struct attempts *attempts, lic_error *error) {
  text_format(error->message, sizeof error->message, "%s Tried: %s.", attempts->telling.message,
              buffer_text(&attempts->names));
  struct buffer details = {0};
  bool has_facts = strlen(error->details) > strlen("{}");
  BUFFER_JOIN(&details, "{\"sources\":[", buffer_text(&attempts->details), has_facts ? "]," : "]}",
              has_facts ? error->details + 1 : "");
  bool fits = !attempts->details.has_failed && !details.has_failed && details.length < sizeof error->details;
  if (fits) text_copy(error->details, sizeof error->details, details.bytes);
  buffer_free(&details);
}

bool attempts_end(struct attempts *attempts, bool is_done, lic_error *error) {
  if (!is_done) *error = attempts->telling;
  if (!is_done && attempts->names.length > 0 && error->status != LIC_CANCELLED) list_sources(attempts, error);
  buffer_free(&attempts->names);
  buffer_free(&attempts->details);
  return is_done;
}
