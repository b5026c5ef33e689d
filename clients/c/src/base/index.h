// Finds entries by a hash. It never fails: without memory for more buckets, it only gets slower.
#ifndef LIC_BASE_INDEX_H
#define LIC_BASE_INDEX_H

#include <stddef.h>
#include <stdint.h>

/** The first member of whatever is indexed. The owner sets `hash`, and frees the entry. */
struct index_entry {
  struct index_entry *next;
  uint64_t hash;
};

/** All zeros is an empty index. */
struct index {
  /** NULL while `only_bucket` has all entries. */
  struct index_entry **buckets;
  struct index_entry *only_bucket;
  size_t bucket_count;
  size_t count;
};

/** Continues a hash, which begins as 0, with a text. */
uint64_t index_hash(uint64_t hash, const char *text);

void index_add(struct index *index, struct index_entry *entry);
void index_remove(struct index *index, const struct index_entry *entry);

/** The entry with this hash that follows `previous`, or the first if that is NULL. NULL at the end. */
void *index_find(const struct index *index, uint64_t hash, const struct index_entry *previous);

/** The same for all entries. */
void *index_next(const struct index *index, const struct index_entry *previous);

/** Leaves the index empty. */
void index_free(struct index *index);

#endif
