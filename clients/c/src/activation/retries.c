#include "activation/repeats.h"

#include <string.h>

#include "base/instant.h"
#include "base/text.h"
#include "license/crypto.h"

enum { PAUSE_MS_MIN = 250, PAUSE_MS_MAX = 2000 };

bool repeats_allow(enum repeats repeats, const struct post_outcome *outcome) {
  if (repeats == REPEATS_NEVER) return false;
  if (outcome->fault == LIC_POST_REFUSED) return repeats == REPEATS_UNTIL_REACHED;
  if (outcome->fault == LIC_POST_BROKEN) return true;
  return outcome->status == 429 || (outcome->status >= 502 && outcome->status <= 504);
}

int64_t repeats_pause_ms(int repeat_count, const struct post_outcome *outcome) {
  int64_t pause_ms = PAUSE_MS_MIN;
  for (int i = 0; i < repeat_count && pause_ms < PAUSE_MS_MAX; i++) pause_ms *= 2;
  return greater(pause_ms + crypto_random_up_to(pause_ms / 4), outcome->retry_after_ms);
}

int64_t repeats_read_retry_after_ms(const char *value) {
  if (value == NULL) return 0;
  value += strspn(value, WHITE_SPACE);
  if (!text_consists_of(value + strspn(value, DIGITS), WHITE_SPACE)) return 0;
  return lesser(strtoll(value, NULL, 10), INT32_MAX) * 1000;
}
