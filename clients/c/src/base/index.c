#include "base/index.h"

#include <stdlib.h>

enum { ENTRIES_PER_BUCKET_MAX = 2, GROWTH_FACTOR = 4 };

/** The steps of FNV-1a. The last one separates this text from the next. */
uint64_t index_hash(uint64_t hash, const char *text) {
  const uint64_t prime = UINT64_C(0x100000001B3);
  for (; *text != '\0'; text++) hash = (hash ^ (unsigned char)*text) * prime;
  return (hash ^ (hash >> 32U)) * prime;
}

static struct index_entry **bucket_of(struct index *index, uint64_t hash) {
  return index->buckets == NULL ? &index->only_bucket : &index->buckets[hash % index->bucket_count];
}

static void put(struct index *index, struct index_entry *entry) {
  struct index_entry **bucket = bucket_of(index, entry->hash);
  entry->next = *bucket;
  *bucket = entry;
  index->count++;
}

static void grow(struct index *index) {
  struct index larger = {.bucket_count = GROWTH_FACTOR * index->count + 1};
  larger.buckets = calloc(larger.bucket_count, sizeof(struct index_entry *));
  if (larger.buckets == NULL) return;
  for (struct index_entry *entry = index_next(index, NULL), *next = NULL; entry != NULL; entry = next) {
    next = index_next(index, entry);
    put(&larger, entry);
  }
  index_free(index);
  *index = larger;
}

void index_add(struct index *index, struct index_entry *entry) {
  if (index->count > ENTRIES_PER_BUCKET_MAX * (index->bucket_count + 1)) grow(index);
  put(index, entry);
}

void index_remove(struct index *index, const struct index_entry *entry) {
  struct index_entry **at = bucket_of(index, entry->hash);
  while (*at != entry) at = &(*at)->next;
  *at = entry->next;
  index->count--;
}

void *index_find(const struct index *index, uint64_t hash, const struct index_entry *previous) {
  struct index_entry *entry = index->buckets == NULL ? index->only_bucket : index->buckets[hash % index->bucket_count];
  if (previous != NULL) entry = previous->next;
  while (entry != NULL && entry->hash != hash) entry = entry->next;
  return entry;
}

void *index_next(const struct index *index, const struct index_entry *previous) {
  if (previous != NULL && previous->next != NULL) return previous->next;
  if (index->buckets == NULL) return previous == NULL ? index->only_bucket : NULL;
  size_t at = previous == NULL ? 0 : (size_t)(previous->hash % index->bucket_count) + 1;
  while (at < index->bucket_count && index->buckets[at] == NULL) at++;
  return at < index->bucket_count ? index->buckets[at] : NULL;
}

void index_free(struct index *index) {
  free(index->buckets);
  *index = (struct index){0};
}
