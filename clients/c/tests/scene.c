#include "scene.h"

#include <string.h>

#include "check.h"
#include "frames.h"

enum { STEPS_MAX = 100 };

static const char files[] =
    "[{\"id\":\"L1\",\"licensee\":\"Contoso\",\"servers\":[{\"key\":\"server\"}],\"features\":["
    "{\"name\":\"solve\",\"version\":\"1\",\"count\":4,\"sharedBy\":[\"display\"],\"sharersMax\":2},"
    "{\"name\":\"mesh\",\"version\":\"1\",\"count\":2,\"expiresAt\":\"2030-01-01\"},"
    "{\"name\":\"render\",\"version\":\"1\",\"count\":10,\"metered\":\"once\"}]}]";

struct scene *scene_new(void) {
  static const struct address_list addresses = {{{"lic1.example.com", 7411}}, 1};
  static const struct identity identity = {.user = "ann", .host = "desk"};
  struct scene *scene = calloc(1, sizeof *scene);
  struct license *license = calloc(1, sizeof *license);
  CHECK(scene != NULL && license != NULL);
  CHECK(json_parse(&license->files, files, strlen(files), JSON_LICENSE));
  CHECK(entitlements_read(&license->entitlements, &license->files));
  text_copy(license->hash, sizeof license->hash, "hash");
  scene->trust.licenses = license;
  engine_init(&scene->engine, &scene->clock, &scene->trust, &identity, &addresses);
  scene->engine.timeout_ms = 10000;
  scene->clock.now = (struct instant){.monotonic_ms = 1000000, .wall_ms = 1800000000000};
  return scene;
}

void scene_free(struct scene *scene) {
  engine_free(&scene->engine);
  trust_free(&scene->trust);
  buffer_free(&scene->sent);
  free(scene);
}

struct link *scene_link(struct scene *scene) {
  return &scene->engine.servers.links[0];
}

struct link *scene_dialling(struct scene *scene) {
  for (size_t i = 0; i < engine_link_count(&scene->engine); i++) {
    if (engine_link(&scene->engine, i)->stage == LINK_DIALING) return engine_link(&scene->engine, i);
  }
  return NULL;
}

static void read_outbox(struct scene *scene, struct buffer *outbox) {
  while (outbox->length > 0) {
    frame_take(outbox, &scene->sent);
    buffer_add_char(&scene->sent, '\n');
  }
}

/** Plays the network layer and the handshake. Other addresses never answer. */
static void act(struct scene *scene, struct link *link) {
  read_outbox(scene, &link->outbox);
  if (link->stage == LINK_CLOSING) link_closed(link);
  if (scene->ignores_dials) return;
  if (link->stage != LINK_DIALING || !address_equal(&link->address, &scene_link(scene)->address)) return;
  link->stage = LINK_TRUSTED;
  link->stage_until_ms = NEVER_MS;
  link->view = (struct server_view){.key = "server",
                                    .license = scene->trust.licenses,
                                    .repeat_after_ms = 250,
                                    .lease_ms = 60000,
                                    .state = "in-control"};
  link_forgive(link);
  clock_step_again(link->clock);
}

void scene_step(struct scene *scene) {
  struct engine *engine = &scene->engine;
  buffer_free(&scene->sent);
  int steps = 0;
  do {
    CHECK_FOR("the engine does not come to rest", steps++ < STEPS_MAX);
    scene->clock.wake_at_ms = NEVER_MS;
    engine_step(engine);
    for (size_t i = 0; i < engine_link_count(engine); i++) act(scene, engine_link(engine, i));
  } while (scene->clock.wake_at_ms <= scene->clock.now.monotonic_ms);
}

void scene_pass(struct scene *scene, int64_t ms) {
  scene->clock.now.monotonic_ms += ms;
  scene->clock.now.wall_ms += ms;
  scene_step(scene);
}

void scene_stay_awake(struct scene *scene, int64_t ms) {
  int64_t until_ms = scene->clock.now.monotonic_ms + ms;
  while (scene->clock.now.monotonic_ms < until_ms)
    scene_pass(scene, lesser(scene->clock.wake_at_ms, until_ms) - scene->clock.now.monotonic_ms);
}

void scene_receive(struct scene *scene, const char *message, size_t length) {
  struct link *link = scene_link(scene);
  if (link->stage == LINK_TRUSTED) {
    frame_add(&link->inbox, message, length);
    engine_link_received(&scene->engine, link);
  }
  scene_step(scene);
}

void scene_say(struct scene *scene, const char *message) {
  struct buffer text = {0};
  for (; *message != '\0'; message++) buffer_add(&text, *message == '\'' ? "\"" : message, 1);
  scene_receive(scene, buffer_text(&text), text.length);
  buffer_free(&text);
}

struct call *scene_call(struct scene *scene, enum call_kind kind, const char *feature, int64_t wait_ms) {
  struct call *call = call_new(kind, 1);
  CHECK(call != NULL);
  call->items[0].wanted = (struct wanted){.count = 1, .count_min = 1, .display = ":0"};
  text_copy(call->items[0].wanted.feature, NAME_SIZE, feature);
  call->has_caller = true;
  call->timeout_ms = 10000;
  call->wait_ms = wait_ms;
  engine_begin(&scene->engine, call);
  scene_step(scene);
  return call;
}
