// What the shared scenarios leave out: the exact times and limits of this client, and rare orders of messages.
#include <string.h>

#include "base/dates.h"
#include "base/failure.h"
#include "check.h"
#include "scene.h"
#include "unit.h"

#define GRANT "{'id':'g1','feature':'solve','version':'1','count':1,'leaseMs':60000,'state':'active','checkoutSeq':1}"
#define QUEUED "{'t':'queued','id':1,'seq':1,'epoch':1,'place':{'checkoutSeq':1,'position':3}}"

static bool has_sent(const struct scene *scene, const char *text) {
  return strstr(buffer_text(&scene->sent), text) != NULL;
}

static int64_t sleep_ms(const struct scene *scene) { return scene->clock.wake_at_ms - scene->clock.now.monotonic_ms; }

static bool holds(const struct scene *scene, const struct holding *holding) {
  return !holding_has_ended(holding) && term_lasts(holding_term(holding), scene->clock.now);
}

static struct holding *take_seat(struct scene *scene) {
  const struct call *call = scene_call(scene, CALL_CHECKOUT, "solve", 0);
  scene_say(scene, "{'t':'granted','licenseHash':'hash','id':1,'seq':1,'epoch':1,'grant':" GRANT "}");
  CHECK(call->has_result && call->error.status == LIC_OK);
  return call->items[0].holding;
}

static void an_idle_client_wakes_only_for_its_heartbeat(struct scene *scene) {
  scene_step(scene);
  CHECK(is_never(sleep_ms(scene)) && scene_link(scene)->stage == LINK_CLOSED);
  struct holding *holding = take_seat(scene);
  CHECK(sleep_ms(scene) == 15000);
  scene_pass(scene, 15000);
  CHECK(has_sent(scene, "\"heartbeat\""));
  scene_say(scene, "{'t':'heartbeatAnswer','number':1,'epoch':1,'leaseMs':60000,'ending':[]}");
  CHECK(sleep_ms(scene) == 14900 || sleep_ms(scene) == 14800);
  calls_release(&scene->engine.calls, holding);
  scene_step(scene);
  scene_say(scene, "{'t':'done','id':2,'seq':2,'epoch':1}");
  CHECK(is_never(sleep_ms(scene)));
}

static void nothing_is_held_after_a_sleep_until_a_later_message_is_answered(struct scene *scene) {
  const struct holding *holding = take_seat(scene);
  scene_pass(scene, 15000);
  scene->clock.now.wall_ms += CLOCK_SKEW_MS_MAX + 1;
  CHECK(!holds(scene, holding));
  scene_say(scene, "{'t':'heartbeatAnswer','number':1,'epoch':1,'leaseMs':60000,'ending':[]}");
  CHECK(!holds(scene, holding) && has_sent(scene, "\"number\":2"));
  scene_say(scene, "{'t':'heartbeatAnswer','number':2,'epoch':1,'leaseMs':60000,'ending':[]}");
  CHECK(holds(scene, holding));
}

static void a_denial_has_its_facts(struct scene *scene) {
  const struct call *call = scene_call(scene, CALL_CHECKOUT, "mesh", 0);
  scene_say(scene, "{'t':'denied','id':1,'seq':1,'epoch':0,'denial':{'code':'NO_SEATS','message':'Full.','inUse':2}}");
  CHECK(call->error.status == LIC_DENIED && strstr(call->error.details, "\"inUse\":2") != NULL);
}

static void a_grant_may_overtake_its_place_in_the_queue(struct scene *scene) {
  const struct call *call = scene_call(scene, CALL_CHECKOUT, "solve", 5000);
  scene_say(scene, "{'t':'granted','licenseHash':'hash','seq':1,'epoch':1,'grant':" GRANT "}");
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
  scene_say(scene, "{'t':'granted','licenseHash':'hash','id':2,'seq':2,'epoch':1,'grant':" GRANT "}");
  CHECK(has_sent(scene, "\"checkin\"") && has_sent(scene, "\"g1\""));
}

static void a_grant_that_arrives_as_ending_is_acknowledged_and_asked_for_again(struct scene *scene) {
  const struct call *call = scene_call(scene, CALL_CHECKOUT, "solve", 0);
  scene_say(scene,
            "{'t':'granted','licenseHash':'hash','id':1,'seq':1,'epoch':1,'grant':{'id':'g1','feature':'solve','"
            "version':'1','count':1,"
            "'leaseMs':60000,'state':'ending','checkoutSeq':1}}");
  CHECK(has_sent(scene, "\"acknowledge\""));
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
    scene_stay_awake(scene, scene->engine.session.paused_until_ms - scene->clock.now.monotonic_ms);
  }
  CHECK(failure_is(&call->error, "BUSY") && scene_link(scene)->dials == 1);
}

static void units_are_refunded_if_the_answer_comes_too_late(struct scene *scene) {
  take_seat(scene);
  struct call *call = scene_call(scene, CALL_CONSUME, "render", 0);
  calls_abandon(&scene->engine.calls, call);
  scene_say(scene,
            "{'t':'consumed','licenseHash':'hash','id':2,'epoch':1,'consumption':{'feature':'render','version':'1','"
            "count':1,'left':9}}");
  CHECK(has_sent(scene, "\"return\"") && has_sent(scene, call->id));
}

static void deny(struct scene *scene, int id, int epoch) {
  char denial[128];
  text_format(denial, sizeof denial,
              "{'t':'denied','id':%d,'seq':%d,'epoch':%d,'denial':{'code':'NO_SEATS','message':''}}", id,
              epoch == 0 ? 1 : id, epoch);
  scene_say(scene, denial);
}

/** Denied first requests go one after the other, since each would begin the session. */
static void waiting_behind_other_requests_is_no_timeout(struct scene *scene) {
  const struct call *last = NULL;
  for (int i = 0; i < 40; i++) last = scene_call(scene, CALL_CHECKOUT, "solve", 0);
  for (int id = 1; id <= 40; id++) {
    scene_pass(scene, 1000);
    deny(scene, id, 0);
  }
  CHECK(failure_is(&last->error, "NO_SEATS"));
}

static void requests_in_flight_are_limited(struct scene *scene) {
  take_seat(scene);
  for (int i = 0; i < REQUESTS_IN_FLIGHT_MAX; i++)
    CHECK(scene_call(scene, CALL_CHECKOUT, "mesh", 0)->stage == STAGE_IN_FLIGHT);
  const struct call *call = scene_call(scene, CALL_CHECKOUT, "mesh", 0);
  CHECK(call->stage == STAGE_UNSENT);
  deny(scene, 2, 1);
  CHECK(call->stage == STAGE_IN_FLIGHT);
}

static void the_number_of_an_unreadable_request_goes_to_the_next(struct scene *scene) {
  take_seat(scene);
  const struct call *first = scene_call(scene, CALL_CHECKOUT, "solve", 0);
  const struct call *second = scene_call(scene, CALL_CHECKOUT, "mesh", 0);
  scene_say(scene, "{'t':'error','id':2,'code':'BAD_MESSAGE','message':'','retryable':false}");
  CHECK(failure_is(&first->error, "REFUSED") && has_sent(scene, "\"seq\":2,") && has_sent(scene, "mesh"));
  scene_say(scene, "{'t':'error','id':3,'code':'REFUSED','message':'','retryable':false}");
  CHECK(!second->has_result);
}

static void a_notice_outlasts_the_answers_to_other_requests(struct scene *scene) {
  calls_release(&scene->engine.calls, take_seat(scene));
  const struct call *call = scene_call(scene, CALL_CHECKOUT, "solve", 5000);
  scene_say(scene, "{'t':'granted','licenseHash':'hash','seq':3,'epoch':1,'grant':" GRANT "}");
  scene_say(scene, "{'t':'done','id':2,'seq':2,'epoch':1}");
  scene_say(scene, "{'t':'queued','id':3,'seq':3,'epoch':1,'place':{'checkoutSeq':3,'position':1}}");
  CHECK(call->has_result && scene->engine.session.early_notices.length == 0);
}

/** A late grant from its queue would pass for one of the next session. */
static void the_connection_of_an_abandoned_session_is_reset(struct scene *scene) {
  scene_call(scene, CALL_CHECKOUT, "solve", 5000);
  scene_link(scene)->view.lease_ms = 1000;
  scene_pass(scene, 1001);
  scene_say(scene, "{'t':'control','state':'in-control','term':2}");
  CHECK(!has_sent(scene, "\"checkout\"") && scene_link(scene)->stage == LINK_CLOSED);
  scene_pass(scene, 1000);
  CHECK(has_sent(scene, "\"checkout\"") && scene_link(scene)->dials == 2);
}

static void a_refused_status_request_has_no_time(struct scene *scene) {
  const struct call *call = scene_call(scene, CALL_STATUS, "", 0);
  scene_say(scene, "{'t':'error','id':1,'code':'BUSY','message':'','retryable':true}");
  CHECK(call->has_result && call->error.status == LIC_OK && call->servers_time_ms == NO_DATE);
}

static const struct call *call_with_lookup(struct scene *scene) {
  scene->ignores_dials = true;
  const struct call *call = scene_call(scene, CALL_CHECKOUT, "solve", 0);
  link_looking_up(scene_link(scene));
  return call;
}

static void the_servers_have_the_whole_timeout_after_a_slow_lookup(struct scene *scene) {
  const struct call *call = call_with_lookup(scene);
  scene_pass(scene, 15000);
  link_connecting(scene_link(scene));
  scene_pass(scene, 9999);
  CHECK(!call->has_result);
  scene_pass(scene, 1);
  CHECK(call->has_result && strstr(call->error.message, "no answer") != NULL);
}

static void a_lookup_that_hangs_is_limited_and_named(struct scene *scene) {
  const struct call *call = call_with_lookup(scene);
  scene_pass(scene, LOOKUP_MS_MAX);
  CHECK(call->has_result && strstr(call->error.message, "DNS resolver") != NULL);
}

void test_engine(void) {
  static void (*const tests[])(struct scene *) = {
      an_idle_client_wakes_only_for_its_heartbeat,
      nothing_is_held_after_a_sleep_until_a_later_message_is_answered,
      a_denial_has_its_facts,
      a_grant_may_overtake_its_place_in_the_queue,
      a_grant_that_crosses_the_cancellation_is_given_back,
      a_grant_that_arrives_as_ending_is_acknowledged_and_asked_for_again,
      a_checkout_waits_for_the_servers_to_open,
      a_busy_server_is_asked_again_and_keeps_its_connection,
      units_are_refunded_if_the_answer_comes_too_late,
      waiting_behind_other_requests_is_no_timeout,
      requests_in_flight_are_limited,
      the_number_of_an_unreadable_request_goes_to_the_next,
      a_notice_outlasts_the_answers_to_other_requests,
      the_connection_of_an_abandoned_session_is_reset,
      a_refused_status_request_has_no_time,
      the_servers_have_the_whole_timeout_after_a_slow_lookup,
      a_lookup_that_hangs_is_limited_and_named,
  };
  for (size_t i = 0; i < sizeof tests / sizeof *tests; i++) {
    struct scene *scene = scene_new();
    tests[i](scene);
    scene_free(scene);
  }
}
