// The process in the hello, and the answers about other processes. tests/api has the system's part.
#include <string.h>

#include "check.h"
#include "scene.h"
#include "unit.h"

enum { OWN_ID = 41 };

static bool add_scope(struct buffer *scope) {
  buffer_add_text(scope, "boot\npid:[1]\ndesk");
  return true;
}

static bool lack_scope(struct buffer *scope) {
  (void)scope;
  return false;
}

static long own_id(void) { return OWN_ID; }

static bool is_odd(long id) {
  CHECK(id >= 1 && id <= INT32_MAX);
  return id % 2 == 1;
}

static const struct processes known = {add_scope, own_id, is_odd};
static const struct processes unknown = {lack_scope, own_id, is_odd};

/** A scene with a checkout in flight, whose connection has had a hello. */
static struct scene *greeted(const struct processes *processes) {
  struct scene *scene = scene_new();
  scene->engine.processes = processes;
  scene_call(scene, CALL_CHECKOUT, "solve", 0);
  engine_link_opened(&scene->engine, scene_link(scene), "");
  scene_link(scene)->stage = LINK_TRUSTED;
  scene_step(scene);
  return scene;
}

static void check_answer(struct scene *scene, const char *question, const char *ids) {
  char expected[SENTENCE_SIZE];
  text_format(expected, sizeof expected, "{\"t\":\"processesEnded\",\"number\":7,\"ids\":[%s]}", ids);
  scene_say(scene, question);
  CHECK_FOR(buffer_text(&scene->sent), text_starts_with(buffer_text(&scene->sent), expected));
}

static void names_its_process_and_answers_before_the_session_is_bound(void) {
  struct scene *scene = greeted(&known);
  const char *process = "\"process\":{\"machine\":\"Vkel6SRf7oYPt3eyT3zuQ_JrlR8KauqbV01nV3tsQYo\",\"id\":41}";
  CHECK_FOR(buffer_text(&scene->sent), strstr(buffer_text(&scene->sent), process) != NULL);
  int64_t waiting_since_ms = scene->engine.session.waiting_since_ms;
  scene_pass(scene, 100);
  check_answer(scene, "{'t':'checkProcesses','number':7,'ids':[1,2,41,2147483647]}", "1,2147483647");
  check_answer(scene, "{'t':'checkProcesses','number':7,'ids':[0,-1,3.5,2147483649,4294967297,1e300,'5',null]}", "");
  CHECK(scene->engine.session.waiting_since_ms == waiting_since_ms && calls_are_pending(&scene->engine.calls));
  scene_free(scene);
}

static void looks_only_at_the_first_ids(void) {
  struct scene *scene = greeted(&known);
  struct buffer question = {0};
  buffer_add_text(&question, "{'t':'checkProcesses','number':7,'ids':[");
  for (int i = 1; i < PROCESSES_MAX; i++) buffer_add_text(&question, "2,");
  buffer_add_text(&question, "3,5]}");
  check_answer(scene, buffer_text(&question), "3");
  buffer_free(&question);
  scene_free(scene);
}

static void ignores_the_question_unless_it_has_named_its_process(void) {
  struct scene *scene = greeted(&unknown);
  CHECK(strstr(buffer_text(&scene->sent), "hello") != NULL && strstr(buffer_text(&scene->sent), "process") == NULL);
  scene_say(scene, "{'t':'checkProcesses','number':7,'ids':[1]}");
  CHECK(scene->sent.length == 0 && scene_link(scene)->stage == LINK_TRUSTED);
  scene_free(scene);
}

void test_processes(void) {
  names_its_process_and_answers_before_the_session_is_bound();
  looks_only_at_the_first_ids();
  ignores_the_question_unless_it_has_named_its_process();
}
