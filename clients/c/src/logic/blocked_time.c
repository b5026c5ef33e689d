#include "logic/blocked_time.h"

#include "base/text.h"

enum {
  /** The lateness of a step from which the thread counts as blocked. */
  LATENESS_MS_MIN = 50,
  /** The most by which blocks extend a wait, besides the longest one. So an outage fails even in a busy process. */
  EXTENSION_MS_MAX = 60000,
};

void blocked_time_expect_step(struct blocked_time *blocked, int64_t at_ms) {
  blocked->due_ms = blocked->expects_step ? lesser(blocked->due_ms, at_ms) : at_ms;
  blocked->expects_step = true;
}

static bool is_step_late(const struct blocked_time *blocked, int64_t now_ms) {
  return blocked->expects_step && now_ms - blocked->due_ms >= LATENESS_MS_MIN;
}

int64_t blocked_time_note_step(struct blocked_time *blocked, int64_t now_ms) {
  bool is_late = is_step_late(blocked, now_ms);
  blocked->expects_step = false;
  if (!is_late) return 0;
  blocked->ring[blocked->count++ % BLOCKS_MAX] = (struct block){blocked->due_ms, now_ms};
  return now_ms - blocked->due_ms;
}

/** The newest block has the age 0. */
static struct block block_of_age(const struct blocked_time *blocked, size_t age) {
  return blocked->ring[(blocked->count - 1 - age) % BLOCKS_MAX];
}

int64_t blocked_time_ended_ms(const struct blocked_time *blocked, int64_t now_ms) {
  if (is_step_late(blocked, now_ms)) return now_ms;
  return blocked->count == 0 ? LONG_AGO_MS : block_of_age(blocked, 0).until_ms;
}

struct lengths {
  int64_t total_ms;
  int64_t longest_ms;
};

static struct lengths lengths_since(const struct blocked_time *blocked, int64_t since_ms) {
  struct lengths lengths = {0};
  for (size_t age = 0; age < blocked->count && age < BLOCKS_MAX; age++) {
    struct block block = block_of_age(blocked, age);
    if (block.until_ms <= since_ms) break;
    int64_t length_ms = block.until_ms - greater(block.from_ms, since_ms);
    lengths.total_ms += length_ms;
    lengths.longest_ms = greater(lengths.longest_ms, length_ms);
  }
  return lengths;
}

int64_t blocked_time_extension_ms(const struct blocked_time *blocked, int64_t since_ms) {
  struct lengths lengths = lengths_since(blocked, since_ms);
  return lesser(lengths.total_ms, lengths.longest_ms + EXTENSION_MS_MAX);
}

void blocked_time_advise(const struct blocked_time *blocked, int64_t since_ms, int64_t now_ms, lic_error *error) {
  int64_t blocked_ms = lengths_since(blocked, since_ms).total_ms;
  int64_t waited_ms = now_ms - since_ms;
  if (blocked_ms < greater(BLOCK_NOTABLE_MS_MIN, waited_ms / 2)) return;
  char cause[sizeof error->message];
  text_copy(cause, sizeof cause, error->message);
  text_format(error->message, sizeof error->message,
              "The client's thread was blocked or suspended for %d s of %d s, and could not read responses. %s",
              (int)((blocked_ms + 500) / 1000), (int)((waited_ms + 500) / 1000), cause);
}
