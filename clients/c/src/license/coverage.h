// Decides whether a license covers what a server has granted. Defined by packages/core/vectors/coverage.json.
#ifndef LIC_LICENSE_COVERAGE_H
#define LIC_LICENSE_COVERAGE_H

#include <stdbool.h>

#include "lic.h"
#include "license/claim.h"
#include "license/entitlements.h"
#include "license/use.h"

/** What the license says of a covered claim. The texts belong to the license. */
struct covered {
  const char *license_id;
  const char *licensee;
  /** NULL if there is none. */
  const char *vendor_data;
  int64_t expires_at_ms;
  /** From this time on, by the client's clock, nothing is held. */
  int64_t valid_until_ms;
  /** Whether `use` is of a suite or a token pool. */
  bool takes;
  struct use use;
};

/** The checks, in their order. */
enum refusal_reason {
  REFUSAL_REQUEST,
  REFUSAL_FEATURE,
  REFUSAL_VERSION,
  REFUSAL_RELEASE,
  REFUSAL_EXPIRED,
  REFUSAL_BORROW,
  REFUSAL_COUNT,
};

struct refusal {
  enum refusal_reason reason;
  char message[SENTENCE_SIZE];
};

/** The first check, which needs no license. */
bool coverage_check_request(const struct claim *claim, struct refusal *refusal);

/** Fills in `covered` if it returns true, and `refusal` otherwise. */
bool coverage_check(const struct entitlements *entitlements, const struct claim *claim, struct covered *covered,
                    struct refusal *refusal);

/** Makes the error NOT_COVERED. `subject` is what the license does not cover. */
bool fail_not_covered(lic_error *error, const char *subject, const struct refusal *refusal);

#endif
