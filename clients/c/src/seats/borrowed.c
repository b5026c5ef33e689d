#include "seats/borrowed.h"

#include <stdlib.h>

#include "base/dates.h"
#include "base/failure.h"
#include "client/client.h"
#include "local/borrow_file.h"

enum {
  /** A clock that is set back after a crash gains at most this. */
  MARK_EVERY_MS = 60000,
  /** A later time is not recorded, so that one start with a wrong year does not end the borrow permanently. */
  RECORDED_DAYS_PAST_END_MAX = 30,
};

bool borrowed_check(struct borrowed *borrowed, const lic_client *client, const struct wanted *given, lic_error *error) {
  const struct offer *offer = &borrowed->token.offer;
  struct wanted wanted = *given;
  if (wanted.feature[0] == '\0') text_copy(wanted.feature, sizeof wanted.feature, offer->feature);
  wanted.count = wanted.count_min = offer->count;
  struct token_check check = {&client->trust, client->identity.host, &wanted, offer->since_ms};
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

struct borrowed *borrowed_load(const lic_client *client, const char *file, lic_error *error) {
  struct borrowed *borrowed = calloc(1, sizeof *borrowed);
  if (borrowed == NULL) {
    fail_without_memory(error);
    return NULL;
  }
  borrowed->path = borrow_file_path(file, error);
  if (borrowed->path != NULL && read_file(borrowed, error) &&
      token_verify(&borrowed->token, borrowed->token_text, &client->trust, error)) {
    borrowed->mark_ms = greater(borrowed->mark_ms, borrowed->token.offer.since_ms);
    return borrowed;
  }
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
  int64_t until_ms = borrowed->token.offer.until_ms;
  return (struct term){borrowed->marked_at_ms + until_ms - borrowed->mark_ms, until_ms, ANY_OFFSET};
}

/** Also ends the borrow if it is over. */
static struct borrow_mark advance(struct borrowed *borrowed, struct instant now) {
  bool has_expired = !term_lasts(borrowed_term(borrowed), now);
  int64_t elapsed_ms = now.monotonic_ms - borrowed->marked_at_ms;
  borrowed->mark_ms = borrowed_next_mark_ms(&borrowed->token, borrowed->mark_ms + elapsed_ms, now.wall_ms);
  borrowed->marked_at_ms = now.monotonic_ms;
  if (has_expired) borrowed->end_reason = "expired";
  return (struct borrow_mark){NULL, borrowed->path, borrowed->token_text, borrowed->mark_ms,
                              borrowed->token.offer.until_ms};
}

static void save_mark(struct borrowed *borrowed, struct instant now) {
  struct borrow_mark mark = advance(borrowed, now);
  if (!borrow_mark_save(&mark) && borrowed->end_reason == NULL) borrowed->end_reason = "checkedIn";
}

int64_t borrowed_next_mark_ms(const struct token *token, int64_t mark_ms, int64_t wall_ms) {
  return wall_ms > token->offer.until_ms + RECORDED_DAYS_PAST_END_MAX * DAY_MS ? mark_ms : greater(mark_ms, wall_ms);
}

bool borrowed_record_expiry(struct borrowed *borrowed, struct instant now) {
  if (term_lasts(borrowed_term(borrowed), now)) return false;
  save_mark(borrowed, now);
  return true;
}

bool borrowed_open(struct borrowed *borrowed, struct instant now, lic_error *error) {
  const struct offer *offer = &borrowed->token.offer;
  save_mark(borrowed, now);
  if (borrowed->end_reason == NULL) return true;
  if (text_equal(borrowed->end_reason, "checkedIn")) {
    return fail(error, "BORROW_UNKNOWN", "The borrowed seat of \"%s\" was returned. Borrow it again.", offer->feature);
  }
  if (borrowed->mark_ms < offer->until_ms) {
    return fail(
        error, "BORROW_OVER",
        "The borrow of \"%s\" expires at %s, and this machine's date is %s. Either the borrow has expired, or the "
        "clock is wrong. Correct the clock, or borrow again while a license server is reachable.",
        offer->feature, date_format_end(offer->until_ms).text, date_format_day(now.wall_ms).text);
  }
  return fail(error, "BORROW_OVER",
              "The borrow of \"%s\" expired on %s. Borrow again while a license server is reachable.", offer->feature,
              date_format_end(offer->until_ms).text);
}

static bool is_due(const struct borrowed *borrowed, struct clock *clock) {
  struct term term = borrowed_term(borrowed);
  return clock_reached(clock, lesser(borrowed->marked_at_ms + MARK_EVERY_MS, term.until_monotonic_ms)) ||
         clock_reached_wall(clock, term.until_wall_ms);
}

void borrowed_step(struct borrowed *borrowed, struct clock *clock, struct borrow_mark **queue) {
  if (borrowed->end_reason != NULL || !is_due(borrowed, clock)) return;
  struct borrow_mark mark = advance(borrowed, clock->now);
  borrow_mark_queue(queue, &mark);
  clock_step_again(clock);
}

void borrowed_close(struct borrowed *borrowed, struct instant now, struct borrow_mark **queue) {
  if (borrowed->end_reason != NULL) return;
  struct borrow_mark mark = advance(borrowed, now);
  borrow_mark_queue(queue, &mark);
  if (borrowed->end_reason == NULL) borrowed->end_reason = "checkedIn";
}
