#include "network/dial.h"

enum {
  /** How long a lookup is waited for if the name has a previous answer. */
  LOOKUP_WAIT_MS = 200,
  /** The next address is tried after so long without an answer. */
  NEXT_ADDRESS_MS = 100,
};

static socket_handle take_attempt(struct dial *dial, size_t index) {
  socket_handle taken = dial->attempts[index];
  dial->attempt_count--;
  for (size_t i = index; i < dial->attempt_count; i++) dial->attempts[i] = dial->attempts[i + 1];
  return taken;
}

/** Each dial begins with another address, in case one accepts connections and then stays silent. */
static void try_next(struct dial *dial, struct link *link, size_t count) {
  size_t index = (link->dials - 1 + dial->tried++) % count;
  socket_handle attempt = NO_SOCKET;
  int error = socket_connect(&attempt, lookup_address(dial->name->answer, index));
  // Another way may have got further.
  if (link->stage == LINK_DIALING) link_connecting(link);
  clock_step_again(link->clock);
  if (error != 0) {
    dial->error = error;
    if (attempt != NO_SOCKET) socket_close(attempt, false);
    return;
  }
  if (dial->attempt_count == ATTEMPTS_MAX) socket_close(take_attempt(dial, 0), false);
  dial->attempts[dial->attempt_count++] = attempt;
  dial->next_ms = link->clock->now.monotonic_ms + NEXT_ADDRESS_MS;
}

static bool awaits_lookup(const struct name *name, struct link *link) {
  if (name->running == NULL) return false;
  if (name->answer != NULL) return !clock_reached(link->clock, name->asked_ms + LOOKUP_WAIT_MS);
  if (link->stage == LINK_DIALING) link_looking_up(link);
  return true;
}

bool dial_advance(struct dial *dial, struct link *link) {
  const struct name *name = dial->name;
  if (dial->tried == 0 && awaits_lookup(name, link)) return true;
  size_t count = name->answer == NULL ? 0 : lookup_count(name->answer);
  while (dial->tried < count && (dial->attempt_count == 0 || clock_reached(link->clock, dial->next_ms))) {
    try_next(dial, link, count);
  }
  return dial->attempt_count > 0;
}

struct system_message dial_failure(const struct dial *dial) {
  if (dial->name->answer != NULL) return system_describe(dial->error);
  struct system_message message;
  text_copy(message.text, sizeof message.text, dial->name->failure);
  return message;
}

size_t dial_watch(const struct dial *dial, struct watch *watches, size_t room) {
  size_t count = 0;
  for (; count < dial->attempt_count && count < room; count++) {
    watches[count] = (struct watch){.handle = dial->attempts[count], .wants_to_write = true};
  }
  return count;
}

socket_handle dial_take_winner(struct dial *dial) {
  struct watch watches[ATTEMPTS_MAX];
  size_t count = dial_watch(dial, watches, ATTEMPTS_MAX);
  if (count > 0) sockets_wait(watches, count, 0);
  size_t failed = 0;
  for (size_t i = 0; i < count; i++) {
    if (!watches[i].is_ready) continue;
    socket_handle attempt = take_attempt(dial, i - failed++);
    dial->error = socket_outcome(attempt);
    if (dial->error == 0) return attempt;
    socket_close(attempt, false);
    dial->next_ms = LONG_AGO_MS;
  }
  return NO_SOCKET;
}

void dial_end(struct dial *dial) {
  for (size_t i = 0; i < dial->attempt_count; i++) socket_close(dial->attempts[i], false);
  *dial = (struct dial){0};
}
