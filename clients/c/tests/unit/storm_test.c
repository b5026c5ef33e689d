// The return after a lost server, with this client's exact times. The shared scenarios have the rules for all clients.
#include "logic/storm.h"
#include "check.h"
#include "scene.h"
#include "unit.h"

enum { DRAWS = 200 };

#define CROWDED "'returnOverMs':60000,'spreadOverMs':180000"

/** Takes a seat, and has its first heartbeat answered with these further fields. */
static void hold(struct scene *scene, int lease_ms, const char *fields) {
  char message[SENTENCE_SIZE];
  scene_call(scene, CALL_CHECKOUT, "solve", 0);
  text_format(message, sizeof message,
              "{'t':'granted','licenseHash':'hash','id':1,'seq':1,'epoch':1,'grant':{'id':'g1','feature':'solve','"
              "version':'1','count':1,"
              "'leaseMs':%d,'state':'active','checkoutSeq':1}}",
              lease_ms);
  scene_say(scene, message);
  scene_stay_awake(scene, lease_ms / 4);
  text_format(message, sizeof message, "{'t':'heartbeatAnswer','number':1,'leaseMs':%d,'ending':[],%s}", lease_ms,
              fields);
  scene_say(scene, message);
  scene->ignores_dials = true;
}

/** The delay that the client picks is longer than any lease. */
static void lose_server(struct scene *scene) {
  link_fail(scene_link(scene), "NO_SERVER", "reset");
  scene->engine.search_from_ms = NEVER_MS - 1;
  scene_step(scene);
}

static void check_spread(int lease_ms, const char *fields, int64_t spread_ms) {
  struct scene *scene = scene_new();
  hold(scene, lease_ms, fields);
  int64_t longest_ms = 0;
  for (int i = 0; i < DRAWS; i++) longest_ms = greater(longest_ms, storm_pick_delay_ms(&scene->engine.session));
  CHECK_FOR(fields, longest_ms <= spread_ms && longest_ms >= spread_ms * 4 / 5);
  scene_free(scene);
}

static void the_spread_is_the_announced_one_within_a_quarter_of_the_extended_lease(void) {
  check_spread(60000, "'returnOverMs':4000", 0);
  check_spread(60000, "'returnOverMs':4000,'spreadOverMs':12000", 12000);
  check_spread(60000, "'returnOverMs':4000,'spreadOverMs':0", 0);
  check_spread(60000, "'spreadOverMs':12000", 12000);
  check_spread(60000, CROWDED, 15000);
  check_spread(10000, CROWDED ",'leaseExtensionMs':30000", 10000);
}

static void the_delay_ends_at_half_of_the_lease(void) {
  struct scene *scene = scene_new();
  hold(scene, 60000, CROWDED);
  scene_stay_awake(scene, 15000);
  lose_server(scene);
  scene_stay_awake(scene, 14999);
  CHECK(scene_dialling(scene) == NULL);
  scene_stay_awake(scene, 1);
  CHECK(scene_dialling(scene) != NULL);
  scene_free(scene);
}

static struct link *await_dial(struct scene *scene) {
  while (scene_dialling(scene) == NULL) {
    CHECK(!holdings_are_lost(&scene->engine.holdings));
    scene_stay_awake(scene, 10);
  }
  return scene_dialling(scene);
}

static int64_t left_ms(const struct scene *scene) {
  return holding_term(scene->engine.holdings.first).until_monotonic_ms - scene->clock.now.monotonic_ms;
}

/** A second dial adds up to a quarter to its wait. */
static void a_frozen_server_gets_half_of_what_is_left(int lease_ms, bool freezes_after_welcome) {
  struct scene *scene = scene_new();
  hold(scene, lease_ms, CROWDED);
  lose_server(scene);
  struct link *frozen = await_dial(scene);
  if (!freezes_after_welcome) link_accepted(frozen);
  scene->ignores_dials = !freezes_after_welcome;
  scene_step(scene);
  scene->ignores_dials = true;
  // The scene's welcome announces no reconnect storm.
  scene->engine.session.return_over_ms = 60000;
  await_dial(scene);
  CHECK(left_ms(scene) >= lease_ms / 6);
  scene_free(scene);
}

void test_storm(void) {
  the_spread_is_the_announced_one_within_a_quarter_of_the_extended_lease();
  the_delay_ends_at_half_of_the_lease();
  a_frozen_server_gets_half_of_what_is_left(10000, false);
  a_frozen_server_gets_half_of_what_is_left(60000, false);
  a_frozen_server_gets_half_of_what_is_left(60000, true);
}
