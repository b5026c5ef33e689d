// An engine on virtual time, with one server whose part the test plays.
#ifndef LIC_TESTS_SCENE_H
#define LIC_TESTS_SCENE_H

#include "logic/engine.h"

/** It has 4 seats of `solve`, which two uses may share by their display, 2 of `mesh`, and 10 units of `render`. */
struct scene {
  struct clock clock;
  struct trust trust;
  struct engine engine;
  /** What the client has sent since the last scene_step(), one message on each line. */
  struct buffer sent;
  /** Dials are left to the test. */
  bool ignores_dials;
};

/** The caller frees it with scene_free(). */
struct scene *scene_new(void);
void scene_free(struct scene *scene);

/** Runs steps until none is due, and makes the server trusted whenever the client dials it. */
void scene_step(struct scene *scene);

/** Advances both clocks, and runs a step. */
void scene_pass(struct scene *scene, int64_t ms);

/** Lets the time pass alarm by alarm, as a thread that is awake does. */
void scene_stay_awake(struct scene *scene, int64_t ms);

/** Delivers one message of the server, and runs a step. */
void scene_receive(struct scene *scene, const char *message, size_t length);

/** The same for a string, in which ' stands for ". */
void scene_say(struct scene *scene, const char *message);

/** Begins a call for one seat or unit, which keeps its caller, and runs a step. */
struct call *scene_call(struct scene *scene, enum call_kind kind, const char *feature, int64_t wait_ms);

struct link *scene_link(struct scene *scene);

/** NULL if no link is being dialled. */
struct link *scene_dialling(struct scene *scene);

#endif
