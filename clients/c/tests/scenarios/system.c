// The linker's --wrap puts these in place of the library's functions.
#include "scenarios.h"
#include "seats/callbacks.h"

struct instant __wrap_system_now(void) {
  return world.now;
}

/** These threads would release their references when they end. */
void __wrap_thread_join(struct thread *thread) {
  if (thread != &world.client->thread) client_release(world.client);
}

bool __wrap_thread_start(struct thread *thread, void (*run)(void *argument), void *argument) {
  *thread = (struct thread){.run = run, .argument = argument};
  return true;
}

bool __wrap_thread_is_current(const struct thread *thread) {
  (void)thread;
  return false;
}

/** An open client waits only for its callbacks. Nobody answers the final lic_close(). */
void __wrap_condition_wait(struct condition *condition, struct monitor *monitor, int64_t timeout_ms) {
  (void)condition;
  (void)monitor;
  if (world.client->is_closed) {
    world.now.monotonic_ms += timeout_ms;
  } else {
    callbacks_announce(world.client);
  }
}

int64_t __wrap_crypto_random_up_to(int64_t most) {
  world.random = world.random * 6364136223846793005U + 1442695040888963407U;
  return (int64_t)(world.random >> 32U) % (most + 1);
}

void __wrap_crypto_random_id(char *id, size_t size) {
  text_copy(id, size, json_text(world.setup, "nonce"));
  for (size_t i = 0; size == ID_SIZE && i < size - 2; i++) id[i] = LETTERS[__wrap_crypto_random_up_to(25)];
}
