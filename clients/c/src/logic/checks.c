#include "logic/checks.h"

static struct verdict check_against(const struct license *license, const struct claim *claim) {
  struct verdict verdict = {.cover.license = license};
  bool is_covered = coverage_check(&license->entitlements, claim, &verdict.cover.terms, &verdict.refusal);
  verdict.kind = is_covered ? VERDICT_COVERED : VERDICT_NOT_COVERED;
  return verdict;
}

/** The grant may be older than a reload. */
static struct verdict try_other_licenses(const struct issuer *issuer, const struct claim *claim,
                                         const struct verdict *refused) {
  for (const struct license *license = issuer->trust->licenses; license != NULL; license = license->next) {
    if (!license_names_server(license, issuer->key)) continue;
    struct verdict verdict = check_against(license, claim);
    if (verdict.kind == VERDICT_COVERED) return verdict;
  }
  return *refused;
}

struct verdict check_new(struct issuer *issuer, struct origin *origin, const struct claim *claim) {
  static const struct verdict pending = {.kind = VERDICT_PENDING};
  struct verdict verdict = {.kind = VERDICT_NOT_COVERED};
  if (!coverage_check_request(claim, &verdict.refusal)) return verdict;
  if (origin->issuer_serial != issuer->serial) return pending;
  const struct license *license = origin_license(origin, issuer);
  if (license == NULL) return origin_fetch(origin, issuer) ? (struct verdict){.kind = VERDICT_UNVERIFIED} : pending;
  verdict = check_against(license, claim);
  return verdict.kind == VERDICT_COVERED ? verdict : try_other_licenses(issuer, claim, &verdict);
}

/** Under a successor the grant stays in its pool, and counts as it did. */
static struct verdict check_renewal(const struct license *license, const struct claim *claim, const struct cover *own) {
  struct offer offer = *claim->offer;
  text_copy(offer.takes_feature, sizeof offer.takes_feature, own->terms.use.feature);
  text_copy(offer.takes_version, sizeof offer.takes_version, own->terms.use.version);
  struct claim renewal = {.kind = CLAIM_RENEWAL, .wanted = claim->wanted, .offer = &offer, .now_ms = claim->now_ms};
  struct verdict verdict = check_against(license, &renewal);
  verdict.cover.terms.use = own->terms.use;
  return verdict;
}

struct verdict check_held(struct issuer *issuer, struct origin *origin, const struct claim *claim,
                          const struct cover *own) {
  static const struct verdict pending = {.kind = VERDICT_PENDING};
  if (origin->issuer_serial != issuer->serial) return pending;
  struct verdict verdict = {
      .kind = VERDICT_NOT_COVERED,
      .refusal = {REFUSAL_FEATURE, "The license of the server could not be verified."},
  };
  const struct license *license = origin_license(origin, issuer);
  if (license != NULL) {
    verdict =
        license_succeeds(license, own->license) ? check_renewal(license, claim, own) : check_against(license, claim);
  }
  if (verdict.kind == VERDICT_COVERED) return verdict;
  if (license_names_server(own->license, issuer->key)) return (struct verdict){.kind = VERDICT_COVERED, .cover = *own};
  return origin_fetch(origin, issuer) ? verdict : pending;
}
