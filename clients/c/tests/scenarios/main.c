// scenarios FILE SEEDS [NAME]: plays each scenario, or the named one, with this many seeds for the client's jitter. It
// writes a file into the working directory.
#include <string.h>

#include "api/loop.h"
#include "client/disk_queue.h"
#include "fields.h"
#include "scenarios.h"
#include "seats/callbacks.h"
#include "seats/disk.h"
#include "system/files.h"

enum { FILE_BYTES_MAX = 16 * 1024 * 1024, STEPS_AT_ONCE_MAX = 1000 };

struct world world;

static void check_sources(void) {
  const struct worker_thread *worker = &world.client->health.worker;
  if (!worker->has_thread || !worker->job.is_due(world.client)) return;
  worker->job.work(world.client);
  clock_step_again(&world.client->clock);
}

static void settle(void) {
  int steps = 0;
  client_lock(world.client);
  do {
    REQUIRE(steps++ < STEPS_AT_ONCE_MAX);
    client_step(world.client);
    if (!disk_is_idle(world.client, NULL)) disk_work(world.client);
    check_sources();
    product_take_results();
    callbacks_announce(world.client);
    servers_act();
  } while (world.client->clock.wake_at_ms <= world.now.monotonic_ms);
  client_unlock(world.client);
}

/** Advances to the client's next timer. False once the limit is reached. */
static bool advance(int64_t until_ms) {
  int64_t passed_ms = lesser(world.client->clock.wake_at_ms, until_ms) - world.now.monotonic_ms;
  world.now.monotonic_ms += passed_ms;
  world.now.wall_ms += passed_ms;
  settle();
  return passed_ms > 0;
}

static void play_expect(const struct json *step) {
  int64_t until_ms = world.now.monotonic_ms + json_whole(step, "withinMs");
  struct json *found = NULL;
  settle();
  while ((found = observation_find(json_member(step, "pattern"))) == NULL) REQUIRE(advance(until_ms));
  observation_take(found, json_text_or(step, "as", NULL));
}

static void play_wait(const struct json *step) {
  int64_t until_ms = world.now.monotonic_ms + json_whole(step, "ms");
  const struct json *patterns = json_list(step, "without");
  settle();
  while (advance(until_ms)) continue;
  for (size_t i = 0; i < patterns->count; i++) REQUIRE(observation_find(&patterns->items[i]) == NULL);
  observations_clear();
}

static void play_jump(const struct json *step) {
  world.now.monotonic_ms += json_whole(step, "monotonicMs");
  world.now.wall_ms += json_whole(step, "wallMs");
}

static void play_listen(const struct json *step) {
  REQUIRE(json_is(step, "mode", "accept") || json_is(step, "mode", "refuse") || json_is(step, "mode", "ignore"));
  REQUIRE(json_whole(step, "server") < SCRIPTED_SERVERS_MAX);
  world.modes[json_whole(step, "server")] = json_text(step, "mode");
}

static void play_answer(const struct json *step) {
  REQUIRE(world.rule_count < ENTRIES_MAX);
  world.rules[world.rule_count++] = step;
}

static void play_store(const struct json *step) {
  struct buffer content = {0};
  write_resolved(&content, NULL, json_member(step, "content"), NULL);
  FILE *file = fopen(BORROW_FILE, "wb");
  REQUIRE(file != NULL && fputs(buffer_text(&content), file) >= 0 && fclose(file) == 0);
  buffer_free(&content);
}

static void play_step(const struct json *step) {
  static const struct kind {
    const char *name;
    const char *fields;
    void (*play)(const struct json *);
  } kinds[] = {
      {"listen", "do server mode", play_listen},
      {"answer", "do server t message", play_answer},
      {"send", "do link message", servers_send},
      {"reset", "do server", servers_reset},
      {"call", "do call as seat feature version releasedAt count waitMs user project label", product_call},
      {"expect", "do pattern withinMs as", play_expect},
      {"wait", "do ms without", play_wait},
      {"jump", "do monotonicMs wallMs", play_jump},
      {"holds", "do seat is", product_ask_holds},
      {"health", "do state server code", product_ask_health},
      {"waited", "do seat ms", product_ask_waited},
      {"store", "do content", play_store},
      {0},
  };
  const struct kind *kind = kinds;
  while (kind->name != NULL && !json_is(step, "do", kind->name)) kind++;
  REQUIRE(kind->name != NULL && unknown_field(step, kind->fields) == NULL);
  world.client->clock.now = world.now;
  kind->play(step);
  if (kind->play != play_jump && kind->play != product_ask_holds) settle();
}

static void play(const struct json *file, const struct json *scenario, int seed) {
  const struct json *steps = json_list(scenario, "steps");
  memset(&world, 0, sizeof world);
  world.setup = json_member(file, "setup");
  world.values = json_member(file, "values");
  world.now = (struct instant){1000000, json_whole(world.setup, "wallMs")};
  world.random = (uint64_t)seed;
  CHECK(unknown_field(world.setup, "vendorKey user host booking retake servers wallMs nonce certificateSha256") ==
        NULL);
  CHECK(unknown_field(scenario, "name guarantees steps") == NULL);
  product_open();
  for (size_t i = 0; i < steps->count; i++) {
    struct buffer step = {0};
    json_write_canonical(&step, &steps->items[i], NULL, NULL);
    text_format(world.place, sizeof world.place, "%s (seed %d), step %d: %s", json_text(scenario, "name"), seed,
                (int)i + 1, buffer_text(&step));
    buffer_free(&step);
    play_step(&steps->items[i]);
  }
  product_close();
  observations_clear();
  while (world.named_count > 0) json_free(&world.named[--world.named_count]);
  remove(BORROW_FILE);
}

int main(int argc, char **argv) {
  struct buffer text = {0};
  struct json file;
  CHECK((argc == 3 || argc == 4) && file_read(argv[1], FILE_BYTES_MAX, &text) == 0);
  CHECK(json_parse(&file, buffer_text(&text), text.length, JSON_MESSAGE));
  const struct json *scenarios = json_list(&file, "scenarios");
  int played = 0;
  for (size_t i = 0; i < scenarios->count; i++) {
    if (argc == 4 && !json_is(&scenarios->items[i], "name", argv[3])) continue;
    for (int seed = 1; seed <= strtol(argv[2], NULL, 10); seed++, played++) play(&file, &scenarios->items[i], seed);
  }
  CHECK(played > 0);
  json_free(&file);
  buffer_free(&text);
  return EXIT_SUCCESS;
}
