#include "license/use.h"

enum { BY_USER = 1, BY_HOST = 2, BY_DISPLAY = 4, BY_KEY = 8 };

static unsigned shared_fields(const struct json *terms) {
  static const char *const names[] = {"user", "host", "display", "key"};
  if (json_member(terms, "sharedBy") == NULL) return json_member(terms, "suite") == NULL ? 0 : BY_USER | BY_HOST;
  unsigned fields = 0;
  for (unsigned bit = 0; bit < sizeof names / sizeof *names; bit++) {
    if (json_includes(json_list(terms, "sharedBy"), names[bit])) fields |= 1U << bit;
  }
  return fields;
}

static struct share share_of(const struct json *terms, const struct wanted *wanted) {
  if (json_member(terms, "named") != NULL) return (struct share){.fields = BY_USER, .user = wanted->holder.user};
  struct share share = {.fields = shared_fields(terms), .sharers_max = json_number(terms, "sharersMax")};
  if (share.fields & BY_USER) share.user = wanted->holder.user;
  if (share.fields & BY_DISPLAY) share.display = wanted->display;
  if (share.fields & BY_KEY) share.key = wanted->share_key;
  // A request that leaves out one of the fields shares with nobody.
  return text_equal(share.display, "") || text_equal(share.key, "") ? (struct share){0} : share;
}

struct use use_of(const struct source *source, const struct claim *claim) {
  const struct part *part = source->pool.parts;
  struct use use = {.feature = part->name, .version = part->version_text, .amount = claim->offer->count};
  use.lower_version = source->pool.lower_version;
  if (source->price > 0) use.amount *= source->price;
  if (claim->kind == CLAIM_GRANT) use.share = share_of(part->terms, claim->wanted);
  if (claim->kind == CLAIM_CONSUMPTION) {
    use.metered = json_text(part->terms, "metered");
    // Units that never reset count from the start of their license. Other periods follow the servers' license time.
    use.period_ms = text_equal(use.metered, "once") ? part->starts_at_ms : claim->offer->resets_at_ms;
  }
  return use;
}

bool use_is_same_pool(const struct use *one, const struct use *other) {
  return text_equal(one->feature, other->feature) && text_equal(one->metered, other->metered) &&
         one->period_ms == other->period_ms && version_is_same(one->version, other->version);
}

bool use_counts_against(const struct use *one, const struct use *use) {
  if (use_is_same_pool(one, use)) return true;
  return one->metered == NULL && use->metered == NULL && text_equal(one->feature, use->feature) &&
         version_is_below(one->version, use->version) &&
         (use->lower_version == NULL || version_is_below(use->lower_version, one->version));
}
