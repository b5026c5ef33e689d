#include "network/names.h"

void names_free(struct names *names) {
  for (size_t i = 0; i < names->count; i++) {
    lookup_free(names->entries[i].running);
    lookup_free(names->entries[i].answer);
  }
  names->count = 0;
}

static struct name *evict_oldest(struct names *names) {
  struct name *oldest = names->entries;
  for (struct name *name = names->entries; name < names->entries + names->count; name++) {
    if (name->asked_ms < oldest->asked_ms) oldest = name;
  }
  lookup_free(oldest->running);
  lookup_free(oldest->answer);
  return oldest;
}

static struct name *entry_of(struct names *names, const struct address *address) {
  for (size_t i = 0; i < names->count; i++) {
    if (address_equal(&names->entries[i].address, address)) return &names->entries[i];
  }
  struct name *name = names->count < NAMES_MAX ? &names->entries[names->count++] : evict_oldest(names);
  *name = (struct name){.address = *address, .asked_ms = LONG_AGO_MS};
  return name;
}

static void collect(struct name *name) {
  if (name->running == NULL || !lookup_is_done(name->running)) return;
  struct lookup *done = name->running;
  name->running = NULL;
  // An unknown name is an answer, not a failure: the name no longer exists.
  bool is_unknown = lookup_is_unknown(done);
  name->failure = is_unknown ? "the name does not resolve: no such host"
                             : "the DNS resolver failed to look up the name; check this machine's name servers";
  if (is_unknown || lookup_count(done) > 0) {
    lookup_free(name->answer);
    name->answer = NULL;
  }
  if (lookup_count(done) > 0) {
    name->answer = done;
  } else {
    lookup_free(done);
  }
}

const struct name *names_ask(struct names *names, const struct address *address, int64_t now_ms) {
  struct name *name = entry_of(names, address);
  if (name->running != NULL) return name;
  name->asked_ms = now_ms;
  name->running = lookup_start(address, names->waker);
  if (name->running == NULL) name->failure = "the system has no resources for a connection";
  collect(name);
  return name;
}

void names_prefetch(struct names *names, const struct address *address, int64_t since_ms, int64_t now_ms) {
  for (size_t i = 0; i < names->count; i++) {
    if (names->entries[i].running != NULL) return;
  }
  const struct name *name = entry_of(names, address);
  if (name->answer == NULL && name->asked_ms < since_ms) names_ask(names, address, now_ms);
}

void names_collect(struct names *names) {
  for (size_t i = 0; i < names->count; i++) collect(&names->entries[i]);
}
