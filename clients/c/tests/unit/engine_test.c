// What is hard to bring about with real servers: exact times, jumps of the clock, and rare orders of messages.
#include <string.h>

#include "base/failure.h"
#include "check.h"
#include "scene.h"
#include "unit.h"

#define GRANT "{'id':'g1','feature':'solve','version':'1','count':1,'leaseMs':60000,'state':'active','checkoutSeq':1}"
#define QUEUED "{'t':'queued','id':1,'seq':1,'epoch':1,'place':{'checkoutSeq':1,'position':3}}"

static bool has_sent(const struct scene *scene, const char *text) {
  return strstr(buffer_text(&scene->sent), text) != NULL;
}

static double sleep_ms(const struct scene *scene) {
  return scene->engine.clock.wake_at_ms - scene->engine.clock.now.monotonic_ms;
}

static bool holds(const struct scene *scene, const struct holding *holding) {
  return !holding_has_ended(holding) && term_lasts(holding_term(holding), scene->engine.clock.now);
}

static struct holding *take_seat(struct scene *scene) {
  const struct call *call = scene_call(scene, CALL_CHECKOUT, "solve", 0);
  scene_say(scene, "{'t':'granted','id':1,'seq':1,'epoch':1,'grant':" GRANT "}");
  CHECK(call->has_result && call->error.status == LIC_OK);
  return call->items[0].holding;
}

static void an_idle_client_wakes_only_for_its_heartbeat(struct scene *scene) {
  scene_step(scene);
  CHECK(sleep_ms(scene) == INFINITY && scene_link(scene)->stage == LINK_CLOSED);
  struct holding *holding = take_seat(scene);
  CHECK(sleep_ms(scene) == 15000);
  scene_pass(scene, 15000);
  CHECK(has_sent(scene, "\"heartbeat\""));
  scene_say(scene, "{'t':'heartbeatAnswer','number':1,'epoch':1,'leaseMs':60000,'ending':[]}");
  CHECK(sleep_ms(scene) == 14900 || sleep_ms(scene) == 14800);
  calls_release(&scene->engine.calls, holding);
  scene_step(scene);
  scene_say(scene, "{'t':'done','id':2,'seq':2,'epoch':1}");
  CHECK(sleep_ms(scene) == INFINITY);
}

static void nothing_is_held_after_a_sleep_until_a_later_message_is_answered(struct scene *scene) {
  const struct holding *holding = take_seat(scene);
  scene_pass(scene, 15000);
  scene->engine.clock.now.wall_ms += CLOCK_SKEW_MS_MAX + 1;
  CHECK(!holds(scene, holding));
  scene_say(scene, "{'t':'heartbeatAnswer','number':1,'epoch':1,'leaseMs':60000,'ending':[]}");
  CHECK(!holds(scene, holding) && has_sent(scene, "\"number\":2"));
  scene_say(scene, "{'t':'heartbeatAnswer','number':2,'epoch':1,'leaseMs':60000,'ending':[]}");
  CHECK(holds(scene, holding));
}

static void a_step_of_the_clock_is_reported_after_five_seconds_without_an_answer(struct scene *scene) {
  struct holding *holding = take_seat(scene);
  struct clock *clock = &scene->engine.clock;
  clock->now.wall_ms += 2000;
  scene_step(scene);
  CHECK(!holds(scene, holding) && holding_defers_loss(holding, clock));
  scene_say(scene, "{'t':'heartbeatAnswer','number':1,'epoch':1,'leaseMs':60000,'ending':[]}");
  CHECK(holds(scene, holding) && !holding_defers_loss(holding, clock));
  scene_pass(scene, 1000);
  clock->now.wall_ms -= 2000;
  CHECK(holding_defers_loss(holding, clock));
  scene_pass(scene, 4999);
  CHECK(holding_defers_loss(holding, clock) && sleep_ms(scene) == 1);
  scene_pass(scene, 1);
  CHECK(!holds(scene, holding) && !holding_defers_loss(holding, clock));
}

static void an_extension_is_at_most_ten_minutes(struct scene *scene) {
  const struct call *call = scene_call(scene, CALL_CHECKOUT, "solve", 0);
  scene_say(scene, "{'t':'granted','id':1,'seq':1,'epoch':1,'leaseExtensionMs':1e12,'grant':" GRANT "}");
  scene_pass(scene, 659999);
  CHECK(holds(scene, call->items[0].holding));
  scene_pass(scene, 1);
  CHECK(!holds(scene, call->items[0].holding));
}

static void a_denial_extends_no_lease(struct scene *scene) {
  const struct holding *holding = take_seat(scene);
  double until_ms = holding_term(holding).until_monotonic_ms;
  scene_pass(scene, 1000);
  const struct call *call = scene_call(scene, CALL_CHECKOUT, "mesh", 0);
  scene_say(scene, "{'t':'denied','id':2,'seq':2,'epoch':1,'denial':{'code':'NO_SEATS','message':'Full.','inUse':2}}");
  CHECK(call->error.status == LIC_DENIED && strstr(call->error.details, "\"inUse\":2") != NULL);
  CHECK(holding_term(holding).until_monotonic_ms == until_ms);
}

static void a_grant_may_overtake_its_place_in_the_queue(struct scene *scene) {
  const struct call *call = scene_call(scene, CALL_CHECKOUT, "solve", 5000);
  scene_say(scene, "{'t':'granted','seq':1,'epoch':1,'grant':" GRANT "}");
  CHECK(!call->has_result);
  scene_say(scene, QUEUED);
  CHECK(call->has_result && holds(scene, call->items[0].holding));
}

static void a_grant_that_crosses_the_cancellation_is_given_back(struct scene *scene) {
  struct call *call = scene_call(scene, CALL_CHECKOUT, "solve", 5000);
  scene_say(scene, QUEUED);
  CHECK(call->position == 3);
  calls_abandon(&scene->engine.calls, call);
  scene_step(scene);
  CHECK(has_sent(scene, "\"cancel\""));
  scene_say(scene, "{'t':'granted','id':2,'seq':2,'epoch':1,'grant':" GRANT "}");
  CHECK(has_sent(scene, "\"checkin\"") && has_sent(scene, "\"g1\""));
}

static void a_grant_that_arrives_as_ending_is_acknowledged_and_asked_for_again(struct scene *scene) {
  const struct call *call = scene_call(scene, CALL_CHECKOUT, "solve", 0);
  scene_say(scene,
            "{'t':'granted','id':1,'seq':1,'epoch':1,'grant':{'id':'g1','feature':'solve','version':'1','count':1,"
            "'leaseMs':60000,'state':'ending','checkoutSeq':1}}");
  CHECK(has_sent(scene, "\"acknowledge\""));
  scene_say(scene, "{'t':'done','id':2,'seq':2,'epoch':1}");
  CHECK(!call->has_result && has_sent(scene, "\"checkout\""));
}

static void a_checkout_waits_for_the_servers_to_open(struct scene *scene) {
  const struct call *call = scene_call(scene, CALL_CHECKOUT, "solve", 60000);
  scene_say(scene,
            "{'t':'denied','id':1,'seq':1,'epoch':0,'denial':{'code':'NOT_OPEN_YET','message':'','leftMs':20000}}");
  CHECK(!call->has_result && sleep_ms(scene) == 20000);
  scene_pass(scene, 20000);
  CHECK(has_sent(scene, "\"seq\":1,") && has_sent(scene, "\"waitMs\":40000"));
}

static void a_busy_server_is_asked_again_and_keeps_its_connection(struct scene *scene) {
  const struct call *call = scene_call(scene, CALL_CHECKOUT, "solve", 0);
  for (int id = 1; !call->has_result; id++) {
    char busy[128];
    text_format(busy, sizeof busy, "{'t':'error','id':%d,'code':'BUSY','message':'','retryable':true}", id);
    CHECK(id < 20 && has_sent(scene, "\"seq\":1,"));
    scene_say(scene, busy);
    scene_pass(scene, sleep_ms(scene));
  }
  CHECK(failure_is(&call->error, "BUSY") && scene_link(scene)->dials == 1);
}

static void units_are_refunded_if_the_answer_comes_too_late(struct scene *scene) {
  take_seat(scene);
  struct call *call = scene_call(scene, CALL_CONSUME, "render", 0);
  calls_abandon(&scene->engine.calls, call);
  scene_say(scene,
            "{'t':'consumed','id':2,'epoch':1,'consumption':{'feature':'render','version':'1','count':1,'left':9}}");
  CHECK(has_sent(scene, "\"return\"") && has_sent(scene, call->id));
}

static void a_superseded_session_holds_nothing(struct scene *scene) {
  const struct holding *holding = take_seat(scene);
  scene_pass(scene, 15000);
  scene_say(scene, "{'t':'heartbeatRefused','number':1,'code':'SUPERSEDED'}");
  scene_pass(scene, sleep_ms(scene));
  CHECK(has_sent(scene, "\"resume\""));
  scene_say(scene, "{'t':'error','id':2,'code':'SUPERSEDED','message':'','retryable':false}");
  CHECK(text_equal(holding->end_reason, "superseded") && sleep_ms(scene) == INFINITY);
}

void test_engine(void) {
  static void (*const tests[])(struct scene *) = {
      an_idle_client_wakes_only_for_its_heartbeat,
      nothing_is_held_after_a_sleep_until_a_later_message_is_answered,
      a_step_of_the_clock_is_reported_after_five_seconds_without_an_answer,
      an_extension_is_at_most_ten_minutes,
      a_denial_extends_no_lease,
      a_grant_may_overtake_its_place_in_the_queue,
      a_grant_that_crosses_the_cancellation_is_given_back,
      a_grant_that_arrives_as_ending_is_acknowledged_and_asked_for_again,
      a_checkout_waits_for_the_servers_to_open,
      a_busy_server_is_asked_again_and_keeps_its_connection,
      units_are_refunded_if_the_answer_comes_too_late,
      a_superseded_session_holds_nothing,
  };
  for (size_t i = 0; i < sizeof tests / sizeof *tests; i++) {
    struct scene *scene = scene_new();
    tests[i](scene);
    scene_free(scene);
  }
}
