#include "license/tally.h"

#include <stdlib.h>

#include "license/login.h"

/** The uses of a pool with the same share, spelling of the user and amount, or else all that are not shared. */
struct tally_entry {
  /** Entries that may share their seats have the same hash. */
  struct index_entry indexed;
  struct tally *tally;
  /** The texts of its share are the copies below. */
  struct use use;
  char user[NAME_SIZE];
  char login[NAME_SIZE];
  char display[NAME_SIZE];
  char key[NAME_SIZE];
  int64_t count;
  /** The sum of the uses' amounts. */
  double amounts;
};

/** The seats that count against the pool of `use`, kept up to date since the first question about it. */
struct pool_total {
  struct pool_total *next;
  struct use use;
  double seats;
};

static struct use without_texts(const struct use *use) {
  struct use copy = *use;
  copy.share = (struct share){.fields = use->share.fields, .sharers_max = use->share.sharers_max};
  return copy;
}

/** The entry has no uses yet. */
static void init_entry(struct tally_entry *entry, struct tally *tally, const struct use *use) {
  *entry = (struct tally_entry){.tally = tally, .use = without_texts(use)};
  text_copy(entry->user, NAME_SIZE, use->share.user);
  text_copy(entry->display, NAME_SIZE, use->share.display);
  text_copy(entry->key, NAME_SIZE, use->share.key);
  login_of(entry->login, entry->user);
  uint64_t hash = index_hash(index_hash(0, use->feature), entry->login);
  entry->indexed.hash = index_hash(index_hash(hash, entry->display), entry->key);
}

static bool has_same_share(const struct tally_entry *one, const struct tally_entry *other) {
  return one->use.share.fields == other->use.share.fields &&
         one->use.share.sharers_max == other->use.share.sharers_max && text_equal(one->login, other->login) &&
         text_equal(one->display, other->display) && text_equal(one->key, other->key);
}

/** The next entry with the share of `entry` that counts against the pool. `previous` is NULL for the first. */
static struct tally_entry *next_sharer(const struct tally_entry *entry, const struct use *pool,
                                       const struct tally_entry *previous) {
  const struct index *entries = &entry->tally->entries;
  struct tally_entry *other = index_find(entries, entry->indexed.hash, (const struct index_entry *)previous);
  while (other != NULL && !(has_same_share(entry, other) && use_counts_against(&other->use, pool))) {
    other = index_find(entries, entry->indexed.hash, &other->indexed);
  }
  return other;
}

static int64_t groups_of(int64_t count, double sharers_max) {
  if (count == 0) return 0;
  if (sharers_max < 1 || sharers_max >= (double)count) return 1;
  return (count - 1) / (int64_t)sharers_max + 1;
}

/** Sharers form groups in the order of their amounts, and each group takes the seats of its first use. */
static double seats_of(const struct tally_entry *entry, const struct use *pool) {
  if (entry->use.share.fields == 0) return entry->amounts;
  int64_t ahead = 0;
  bool is_earlier = true;
  for (const struct tally_entry *other = NULL; (other = next_sharer(entry, pool, other)) != NULL;) {
    if (other == entry) is_earlier = false;
    bool is_ahead = other->use.amount > entry->use.amount || (is_earlier && other->use.amount == entry->use.amount);
    if (is_ahead) ahead += other->count;
  }
  double sharers_max = entry->use.share.sharers_max;
  return entry->use.amount * (double)(groups_of(ahead + entry->count, sharers_max) - groups_of(ahead, sharers_max));
}

static double seats_of_share(const struct tally_entry *entry, const struct use *pool) {
  double seats = 0;
  for (const struct tally_entry *one = NULL; (one = next_sharer(entry, pool, one)) != NULL;) {
    seats += seats_of(one, pool);
  }
  return seats;
}

static double seats_of_pool(struct tally *tally, const struct use *pool) {
  for (const struct pool_total *total = tally->totals; total != NULL; total = total->next) {
    bool is_same = use_is_same_pool(&total->use, pool) && text_equal(total->use.lower_version, pool->lower_version);
    if (is_same) return total->seats;
  }
  double seats = 0;
  for (const struct tally_entry *one = index_next(&tally->entries, NULL); one != NULL;
       one = index_next(&tally->entries, &one->indexed)) {
    if (use_counts_against(&one->use, pool)) seats += seats_of(one, pool);
  }
  // Without memory, the next question counts again.
  struct pool_total *total = malloc(sizeof *total);
  if (total == NULL) return seats;
  *total = (struct pool_total){tally->totals, without_texts(pool), seats};
  tally->totals = total;
  return seats;
}

struct tallied tally_with(struct tally *tally, const struct use *use) {
  if (tally == NULL) return (struct tallied){use->amount, use->amount, 1};
  struct tally_entry entry;
  init_entry(&entry, tally, use);
  entry.count = 1;
  entry.amounts = use->amount;
  struct tallied tallied = {.seats = seats_of_pool(tally, use)};
  double before = seats_of_share(&entry, use);
  index_add(&tally->entries, &entry.indexed);
  tallied.added = seats_of_share(&entry, use) - before;
  tallied.seats += tallied.added;
  for (const struct tally_entry *one = NULL; (one = next_sharer(&entry, use, one)) != NULL;) {
    if (text_equal(one->user, entry.user)) tallied.sharers += (double)one->count;
  }
  index_remove(&tally->entries, &entry.indexed);
  return tallied;
}

static void add_to_totals(const struct tally_entry *entry, double factor) {
  for (struct pool_total *total = entry->tally->totals; total != NULL; total = total->next) {
    if (use_counts_against(&entry->use, &total->use)) total->seats += factor * seats_of_share(entry, &total->use);
  }
}

static void change(struct tally_entry *entry, const struct use *use, int count) {
  add_to_totals(entry, -1);
  entry->count += count;
  entry->amounts += count * use->amount;
  add_to_totals(entry, 1);
}

static bool has_same_uses(const struct tally_entry *one, const struct tally_entry *other) {
  return use_is_same_pool(&one->use, &other->use) && text_equal(one->user, other->user) &&
         (one->use.share.fields == 0 || one->use.amount == other->use.amount);
}

struct tally_entry *tally_add(struct tally *tally, const struct use *use) {
  struct tally_entry wanted;
  init_entry(&wanted, tally, use);
  struct tally_entry *entry = next_sharer(&wanted, use, NULL);
  while (entry != NULL && !has_same_uses(entry, &wanted)) entry = next_sharer(&wanted, use, entry);
  if (entry == NULL) {
    entry = malloc(sizeof *entry);
    if (entry == NULL) return NULL;
    *entry = wanted;
    index_add(&tally->entries, &entry->indexed);
  }
  change(entry, use, 1);
  return entry;
}

void tally_remove(struct tally_entry *entry, const struct use *use) {
  change(entry, use, -1);
  if (entry->count > 0) return;
  index_remove(&entry->tally->entries, &entry->indexed);
  free(entry);
}

void tally_free(struct tally *tally) {
  for (struct index_entry *entry = index_next(&tally->entries, NULL), *next = NULL; entry != NULL; entry = next) {
    next = index_next(&tally->entries, entry);
    free(entry);
  }
  index_free(&tally->entries);
  while (tally->totals != NULL) {
    struct pool_total *total = tally->totals;
    tally->totals = total->next;
    free(total);
  }
}
