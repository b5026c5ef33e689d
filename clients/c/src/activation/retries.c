#include "activation/retries.h"

#include <string.h>

#include "base/instant.h"
#include "base/text.h"
#include "license/crypto.h"

enum { BACKOFF_MS_MIN = 250, BACKOFF_MS_MAX = 2000 };

bool retries_allow(enum retries retries, const struct post_outcome *outcome) {
  if (retries == RETRIES_NEVER) return false;
  if (outcome->fault == LIC_POST_REFUSED) return retries == RETRIES_UNTIL_REACHED;
  if (outcome->fault == LIC_POST_BROKEN) return true;
  return outcome->status == 429 || (outcome->status >= 502 && outcome->status <= 504);
}

int64_t retries_backoff_ms(int retry_count, const struct post_outcome *outcome) {
  int64_t backoff_ms = BACKOFF_MS_MIN;
  for (int i = 0; i < retry_count && backoff_ms < BACKOFF_MS_MAX; i++) backoff_ms *= 2;
  return greater(backoff_ms + crypto_random_up_to(backoff_ms / 4), outcome->retry_after_ms);
}

int64_t retries_read_retry_after_ms(const char *value) {
  if (value == NULL) return 0;
  value += strspn(value, WHITE_SPACE);
  if (!text_consists_of(value + strspn(value, DIGITS), WHITE_SPACE)) return 0;
  return lesser(strtoll(value, NULL, 10), INT32_MAX) * 1000;
}
