#include "api/borrowed.h"

#include <stdlib.h>

#include "api/borrow_file.h"
#include "api/client.h"
#include "base/failure.h"
#include "license/dates.h"

enum {
  /** A clock that is set back after a crash gains at most this. */
  MARK_EVERY_MS = 60000,
};

static bool verify(struct borrowed *borrowed, const lic_client *client, const struct wanted *given, lic_error *error) {
  if (!token_verify(&borrowed->token, borrowed->token_text, &client->trust, error)) return false;
  const struct offer *offer = &borrowed->token.offer;
  struct wanted wanted = *given;
  if (wanted.feature[0] == '\0') text_copy(wanted.feature, sizeof wanted.feature, offer->feature);
  wanted.count = wanted.count_min = offer->count;
  struct token_check check = {&client->trust, client->engine.session.identity.host, &wanted, offer->since_ms};
  borrowed->mark_ms = greater(borrowed->mark_ms, offer->since_ms);
  return token_check(&borrowed->token, &check, &borrowed->terms, error);
}

static bool read_file(struct borrowed *borrowed, lic_error *error) {
  struct borrow_file file;
  bool is_read = borrow_file_load_usable(&file, borrowed->path, error);
  if (is_read) borrowed->token_text = text_duplicate(file.record.token);
  borrowed->mark_ms = file.record.mark_ms;
  borrowed->marked_at_ms = system_now().monotonic_ms;
  borrow_file_free(&file);
  return is_read && (borrowed->token_text != NULL || fail_without_memory(error));
}

struct borrowed *borrowed_load(const lic_client *client, const char *file, const struct wanted *wanted,
                               lic_error *error) {
  struct borrowed *borrowed = calloc(1, sizeof *borrowed);
  if (borrowed == NULL) {
    fail_without_memory(error);
    return NULL;
  }
  borrowed->path = borrow_file_path(file, error);
  if (borrowed->path != NULL && read_file(borrowed, error) && verify(borrowed, client, wanted, error)) return borrowed;
  borrowed_free(borrowed);
  return NULL;
}

void borrowed_free(struct borrowed *borrowed) {
  if (borrowed == NULL) return;
  token_free(&borrowed->token);
  free(borrowed->token_text);
  free(borrowed->path);
  free(borrowed);
}

struct term borrowed_term(const struct borrowed *borrowed) {
  double until_ms = borrowed->token.offer.until_ms;
  return (struct term){borrowed->marked_at_ms + until_ms - borrowed->mark_ms, until_ms, NAN};
}

/** Also ends the borrow if it is over. Returns false if the file could not be read or written. */
static bool save_mark(struct borrowed *borrowed, struct instant now, lic_error *error) {
  double until_ms = borrowed->token.offer.until_ms;
  bool has_expired = !term_lasts(borrowed_term(borrowed), now);
  double time_ms = greater(now.wall_ms, borrowed->mark_ms + now.monotonic_ms - borrowed->marked_at_ms);
  borrowed->mark_ms = has_expired ? until_ms : time_ms;
  borrowed->marked_at_ms = now.monotonic_ms;
  if (has_expired) borrowed->end_reason = "expired";
  struct borrow_file file;
  bool is_done = borrow_file_load(&file, borrowed->path, error);
  if (file.record.stage == BORROW_USABLE && text_equal(file.record.token, borrowed->token_text)) {
    file.record.mark_ms = greater(file.record.mark_ms, borrowed->mark_ms);
    is_done = borrow_file_save(borrowed->path, &file.record, error);
  } else if (is_done && !has_expired) {
    borrowed->end_reason = "checkedIn";
  }
  borrow_file_free(&file);
  return is_done;
}

bool borrowed_open(struct borrowed *borrowed, struct instant now, lic_error *error) {
  const struct offer *offer = &borrowed->token.offer;
  bool is_saved = save_mark(borrowed, now, error);
  if (borrowed->end_reason == NULL) return is_saved;
  if (text_equal(borrowed->end_reason, "checkedIn")) {
    return fail(error, "BORROW_UNKNOWN", "The borrow of \"%s\" was returned. Borrow again to continue.",
                offer->feature);
  }
  return fail(error, "BORROW_OVER",
              "The borrow of \"%s\" expired on %s. Borrow again while a license server can be reached.", offer->feature,
              date_format_end(offer->until_ms).text);
}

static bool is_due(const struct borrowed *borrowed, struct clock *clock) {
  struct term term = borrowed_term(borrowed);
  return clock_reached(clock, lesser(borrowed->marked_at_ms + MARK_EVERY_MS, term.until_monotonic_ms)) ||
         clock_reached_wall(clock, term.until_wall_ms);
}

void borrowed_step(struct borrowed *borrowed, struct clock *clock) {
  if (borrowed->end_reason != NULL || !is_due(borrowed, clock)) return;
  // A file that fails is tried again at the next save.
  lic_error ignored;
  save_mark(borrowed, clock->now, &ignored);
  clock_step_again(clock);
}

void borrowed_close(struct borrowed *borrowed, struct instant now) {
  if (borrowed->end_reason != NULL) return;
  lic_error ignored;
  save_mark(borrowed, now, &ignored);
  if (borrowed->end_reason == NULL) borrowed->end_reason = "checkedIn";
}
