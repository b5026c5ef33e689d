// Connections that fall silent, and addresses that change. The shared scenarios have the rules that all clients follow.
#include <string.h>

#include "base/failure.h"
#include "check.h"
#include "scene.h"
#include "unit.h"

#define GRANT "{'id':'g1','feature':'solve','version':'1','count':1,'leaseMs':60000,'state':'active','checkoutSeq':1}"

static struct holding *take_seat(struct scene *scene, int64_t answer_ms) {
  const struct call *call = scene_call(scene, CALL_CHECKOUT, "solve", 0);
  scene_pass(scene, answer_ms);
  scene_say(scene, "{'t':'granted','licenseHash':'hash','id':1,'seq':1,'epoch':1,'grant':" GRANT "}");
  CHECK(call->has_result && call->error.status == LIC_OK);
  scene->ignores_dials = true;
  return call->items[0].holding;
}

static void a_slow_server_gets_four_response_times_and_keeps_its_connection(struct scene *scene) {
  calls_release(&scene->engine.calls, take_seat(scene, 500));
  scene_step(scene);
  scene_stay_awake(scene, 1999);
  CHECK(scene_dialling(scene) == NULL);
  scene_stay_awake(scene, 1);
  CHECK(scene_dialling(scene) != NULL);
  scene_say(scene, "{'t':'done','id':2,'seq':2,'epoch':1}");
  CHECK(!calls_are_pending(&scene->engine.calls) && scene_dialling(scene) == NULL);
  CHECK(scene_link(scene)->stage == LINK_TRUSTED && scene_link(scene)->dials == 1);
}

static void a_call_with_a_short_timeout_blames_no_quorum_for_silence(struct scene *scene) {
  take_seat(scene, 0);
  scene->engine.timeout_ms = 2000;
  struct call *call = scene_call(scene, CALL_CHECKOUT, "mesh", 0);
  call->timeout_ms = 2000;
  call->deadline_ms = call->began_ms + 2000;
  scene_stay_awake(scene, 1000);
  CHECK(scene_dialling(scene) != NULL);
  scene_stay_awake(scene, 1000);
  CHECK_FOR(call->error.message, failure_is(&call->error, "NO_SERVER"));
}

/** The leader leaves a call unanswered, while another server has a connection and this state. */
static const struct call *call_beside(struct scene *scene, const char *state) {
  take_seat(scene, 0);
  struct address_list list = {{scene_link(scene)->address, {"lic2.example.com", 7411}}, 2};
  engine_move(&scene->engine, &list);
  const struct call *call = scene_call(scene, CALL_CHECKOUT, "mesh", 0);
  scene_stay_awake(scene, 500);
  struct link *other = scene_dialling(scene);
  CHECK(other != NULL && address_equal(&other->address, &list.addresses[1]));
  other->stage = LINK_TRUSTED;
  other->stage_until_ms = NEVER_MS;
  text_copy(other->view.state, sizeof other->view.state, state);
  scene_stay_awake(scene, 9500);
  CHECK(call->has_result && other->stage == LINK_TRUSTED);
  return call;
}

static void a_standby_beside_a_silent_leader_lacks_no_quorum(struct scene *scene) {
  const struct call *call = call_beside(scene, "standby");
  CHECK_FOR(call->error.message, failure_is(&call->error, "NO_SERVER"));
}

static void a_server_beside_a_silent_leader_may_report_that_it_lacks_a_quorum(struct scene *scene) {
  const struct call *call = call_beside(scene, "no-quorum");
  CHECK_FOR(call->error.message, failure_is(&call->error, "NO_QUORUM"));
}

static void an_old_connection_hides_no_login_page(struct scene *scene) {
  call_beside(scene, "standby");
  CHECK(!servers_use_other_protocol(&scene->engine.servers));
  link_close(scene_link(scene));
  link_closed(scene_link(scene));
  link_dial(scene_link(scene));
  link_fail_for_protocol(scene_link(scene), "it is a login page");
  CHECK(servers_use_other_protocol(&scene->engine.servers));
}

static void a_login_page_that_answers_a_second_dial_explains_the_silence_of_the_first(struct scene *scene) {
  scene->ignores_dials = true;
  const struct call *call = scene_call(scene, CALL_CHECKOUT, "solve", 0);
  struct link *first = scene_dialling(scene);
  link_accepted(first);
  scene_stay_awake(scene, 4000);
  link_fail_for_protocol(scene->engine.servers.second.link, "it is a login page");
  scene_stay_awake(scene, 26000);
  CHECK_FOR(call->error.message, call->has_result && strstr(call->error.message, "it is a login page") != NULL);
  CHECK(servers_use_other_protocol(&scene->engine.servers));
  link_fail_for_silence(first);
  CHECK(servers_use_other_protocol(&scene->engine.servers));
}

/** The monotonic clock continues during a sleep, so the clocks don't diverge. */
static void a_step_that_is_late_counts_as_a_sleep(struct scene *scene) {
  take_seat(scene, 0);
  scene_pass(scene, 40000);
  CHECK(strstr(buffer_text(&scene->sent), "\"heartbeat\"") != NULL);
  scene_stay_awake(scene, 1000);
  CHECK(scene_dialling(scene) != NULL);
}

/** In a reconnect storm, a resume may otherwise take half of the lease. */
static void a_lost_client_dials_beside_a_resume_that_gets_no_answer(struct scene *scene) {
  take_seat(scene, 0);
  link_fail(scene_link(scene), "NO_SERVER", "reset");
  scene_stay_awake(scene, 61000);
  scene->ignores_dials = false;
  while (scene->engine.session.resume.number == 0) scene_stay_awake(scene, 100);
  scene->ignores_dials = true;
  scene->engine.session.return_over_ms = 30000;
  scene_stay_awake(scene, 8000);
  CHECK(scene_dialling(scene) == NULL);
  scene_stay_awake(scene, 2000);
  CHECK(scene_dialling(scene) != NULL && scene_link(scene)->stage == LINK_TRUSTED);
}

/** The client expects no answer from such a server, so nothing would show that the connection has died. */
static void a_client_that_is_lost_soon_dials_a_server_without_control_again(struct scene *scene) {
  take_seat(scene, 0);
  scene_say(scene, "{'t':'control','state':'no-quorum','term':1}");
  scene_stay_awake(scene, 44500);
  CHECK(scene_dialling(scene) == NULL);
  scene_stay_awake(scene, 1000);
  CHECK(scene_dialling(scene) != NULL);
}

static void hosted_seats_lack_no_quorum(struct scene *scene) {
  scene->engine.access = (struct access){"id", "secret"};
  const struct call *call = scene_call(scene, CALL_CHECKOUT, "solve", 0);
  scene_say(scene, "{'t':'control','state':'no-quorum','term':1}");
  scene_stay_awake(scene, 10000);
  CHECK_FOR(call->error.message, failure_is(&call->error, "NO_SERVER") && !strstr(call->error.message, "quorum"));
}

static void a_closing_waits_longer_only_for_the_successor_of_a_silent_connection(struct scene *scene) {
  take_seat(scene, 0);
  int64_t since_ms = scene->clock.now.monotonic_ms;
  engine_say_goodbye(&scene->engine);
  scene_step(scene);
  CHECK(!engine_is_reconnecting(&scene->engine, since_ms));
  scene_stay_awake(scene, 2000);
  CHECK(engine_is_reconnecting(&scene->engine, since_ms));
  link_fail(scene_dialling(scene), "NO_SERVER", "refused");
  CHECK(!engine_is_reconnecting(&scene->engine, since_ms));
}

static void a_session_moves_once_its_connection_ends(struct scene *scene) {
  take_seat(scene, 0);
  struct address_list list = {.count = 1};
  // More addresses than there are links, which are used again.
  for (int port = 1; port <= 2 * SERVERS_MAX; port++) {
    list.addresses[0] = (struct address){"own.example.com", port};
    engine_move(&scene->engine, &list);
    scene_step(scene);
  }
  CHECK(scene->engine.session.link == scene_link(scene) && scene_dialling(scene) == NULL);
  link_fail(scene_link(scene), "NO_SERVER", "reset");
  scene_step(scene);
  CHECK(scene_dialling(scene) != NULL && address_equal(&scene_dialling(scene)->address, &list.addresses[0]));
  scene_stay_awake(scene, 30000);
  CHECK(scene_link(scene)->dials == 1);
}

void test_silence(void) {
  static void (*const tests[])(struct scene *) = {
      a_slow_server_gets_four_response_times_and_keeps_its_connection,
      a_call_with_a_short_timeout_blames_no_quorum_for_silence,
      a_standby_beside_a_silent_leader_lacks_no_quorum,
      a_server_beside_a_silent_leader_may_report_that_it_lacks_a_quorum,
      an_old_connection_hides_no_login_page,
      a_login_page_that_answers_a_second_dial_explains_the_silence_of_the_first,
      a_step_that_is_late_counts_as_a_sleep,
      a_lost_client_dials_beside_a_resume_that_gets_no_answer,
      a_client_that_is_lost_soon_dials_a_server_without_control_again,
      hosted_seats_lack_no_quorum,
      a_closing_waits_longer_only_for_the_successor_of_a_silent_connection,
      a_session_moves_once_its_connection_ends,
  };
  for (size_t i = 0; i < sizeof tests / sizeof *tests; i++) {
    struct scene *scene = scene_new();
    tests[i](scene);
    scene_free(scene);
  }
}
