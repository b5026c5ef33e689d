#include "local/store_memory.h"
#include <stdlib.h>
#include <string.h>
#include "base/text.h"
#include "system/forks.h"

struct entry {
  struct entry *next;
  /** It follows the key, in the same allocation. */
  const char *text;
  char key[];
};

/** Global, because all clients of a process share the count. Guarded by forks_block(). */
static struct entry *entries;

static struct entry **find(const char *key) {
  struct entry **at = &entries;
  while (*at != NULL && !text_equal((*at)->key, key)) at = &(*at)->next;
  return at;
}

void store_memory_read(const char *key, struct buffer *text) {
  forks_block();
  const struct entry *entry = *find(key);
  if (entry != NULL) buffer_add_text(text, entry->text);
  forks_unblock();
}

enum swap_result store_memory_swap(const char *key, const char *before, const char *after) {
  size_t key_size = strlen(key) + 1;
  size_t text_size = strlen(after) + 1;
  struct entry *entry = malloc(sizeof *entry + key_size + text_size);
  if (entry == NULL) return SWAP_NO_MEMORY;
  memcpy(entry->key, key, key_size);
  entry->text = memcpy(entry->key + key_size, after, text_size);
  forks_block();
  struct entry **at = find(key);
  struct entry *earlier = *at;
  bool is_unchanged = text_equal(earlier == NULL ? "" : earlier->text, before);
  entry->next = earlier == NULL ? NULL : earlier->next;
  if (is_unchanged) *at = entry;
  forks_unblock();
  free(is_unchanged ? earlier : entry);
  return is_unchanged ? SWAP_DONE : SWAP_OVERTAKEN;
}

void store_memory_drop(const char *key) {
  forks_block();
  struct entry **at = find(key);
  struct entry *entry = *at;
  if (entry != NULL) *at = entry->next;
  forks_unblock();
  free(entry);
}
