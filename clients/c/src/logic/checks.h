// Chooses the license that a claim is checked against, and decides when to fetch it first
// (docs/reference/protocol.md, Checking a grant).
#ifndef LIC_LOGIC_CHECKS_H
#define LIC_LOGIC_CHECKS_H

#include "license/coverage.h"
#include "logic/issuer.h"

/** A license that covers a claim, and what it says of the claim. */
struct cover {
  /** NULL until a check has passed. */
  const struct license *license;
  struct covered terms;
};

enum verdict_kind {
  /** Ask again after a fetch, or after a resume has renewed the origin. */
  VERDICT_PENDING,
  VERDICT_COVERED,
  VERDICT_NOT_COVERED,
  /** The answer was given under a license that the client can't verify, or that was replaced meanwhile. */
  VERDICT_UNVERIFIED,
};

struct verdict {
  enum verdict_kind kind;
  struct cover cover;
  struct refusal refusal;
};

/** Checks the seats or units that a server has just granted. */
struct verdict check_new(struct issuer *issuer, struct origin *origin, const struct claim *claim);

/** Decides whether the issuer may extend the lease of a held grant, and under which license. Never unverified. */
struct verdict check_held(struct issuer *issuer, struct origin *origin, const struct claim *claim,
                          const struct cover *own);

#endif
