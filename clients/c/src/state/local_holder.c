#include "state/local_holder.h"
#include "local/sources.h"

static bool is_same_license(const struct local_source *one, const struct local_source *other) {
  return (one->path == NULL) == (other->path == NULL) && json_is(one->file, "id", json_text(other->file, "id")) &&
         json_is(one->file, "vendor", json_text(other->file, "vendor"));
}

struct local_holder *local_holder_find(struct local_holder *first, const struct local_source *source) {
  while (first != NULL && !is_same_license(first->source, source)) first = first->next;
  return first;
}

struct local_holder *local_holder_add(struct local_holder **first, const struct local_source *source) {
  struct local_holder *holder = malloc(sizeof *holder);
  if (holder == NULL) return NULL;
  *holder = (struct local_holder){.next = *first, .source = source, .due_ms = NEVER_MS, .retakes_from_ms = NEVER_MS};
  crypto_random_id(holder->key, sizeof holder->key);
  *first = holder;
  return holder;
}

void local_holders_free(struct local_holder *first) {
  for (struct local_holder *next = NULL; first != NULL; first = next) {
    next = first->next;
    free(first);
  }
}

struct time_facts local_holder_facts(const struct local_holder *holder, const struct json *license,
                                     const struct local_store *store, struct instant now) {
  int64_t issued_ms = date_start_ms(json_text(license, "issuedAt"));
  struct time_facts facts = {
      .features = json_list(license, "features"),
      .issued_ms = issued_ms,
      .wall_ms = now.wall_ms,
      .stored = time_record_of(store->shared, store->ledger, issued_ms),
  };
  if (holder == NULL) return facts;
  facts.own = holder->record;
  facts.own.mark_ms += now.monotonic_ms - holder->written_at_ms;
  facts.own.floor_ms += now.monotonic_ms - holder->written_at_ms;
  return facts;
}
