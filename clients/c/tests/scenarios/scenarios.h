// Plays the scenarios that all clients share (packages/protocol/scenarios/README.md). The client is the real one, but
// it has a virtual clock and no threads: the runner does their work, and that of the network.
#ifndef LIC_TESTS_SCENARIOS_SCENARIOS_H
#define LIC_TESTS_SCENARIOS_SCENARIOS_H

#include "check.h"
#include "json/write.h"
#include "seats/seat.h"

#define BORROW_FILE "scenario.borrow"

enum { ENTRIES_MAX = 4096, SCRIPTED_SERVERS_MAX = 4 };

/** A named call of the product, and its seat. */
struct use_of_client {
  const char *name;
  /** Until it has a result. */
  struct call *call;
  lic_seat *seat;
  bool is_lost;
};

struct world {
  const struct json *setup;
  const struct json *values;
  /** The scenario and the step, for a failure. */
  char place[SENTENCE_SIZE];
  struct instant now;
  uint64_t random;
  lic_client *client;

  struct json observations[ENTRIES_MAX];
  size_t observation_count;
  /** Observations whose `key` is their name, the newest last. */
  struct json named[ENTRIES_MAX];
  size_t named_count;
  struct use_of_client uses[ENTRIES_MAX];
  size_t use_count;

  /** By the server's number. */
  const char *modes[SCRIPTED_SERVERS_MAX];
  /** The steps `answer`, the newest last. */
  const struct json *rules[ENTRIES_MAX];
  size_t rule_count;
  /** By the engine's index of a link. */
  struct wire {
    /** 0 while there is no connection attempt. */
    int64_t number;
    int64_t server;
    bool is_accepted;
  } wires[LINKS_MAX];
  int64_t dials;
};

/** Global, since the replaced functions of the system take no context. */
extern struct world world;

#define REQUIRE(condition) CHECK_FOR(world.place, condition)

// observations.c
struct buffer observation_begin(const char *type);
/** Takes an object that is still open. */
const struct json *observation_add(struct buffer *text);
/** The oldest match, or NULL. */
struct json *observation_find(const struct json *pattern);
/** Takes it out of the list. `name` may be NULL. */
void observation_take(struct json *observation, const char *name);
void observations_clear(void);
/** Writes a value with its references replaced. `it` may be NULL. */
void write_resolved(struct buffer *out, const char *key, const struct json *value, const struct json *it);

// network.c
void servers_act(void);
void servers_send(const struct json *step);
void servers_reset(const struct json *step);

// product.c
void product_open(void);
void product_close(void);
void product_call(const struct json *step);
void product_ask_holds(const struct json *step);
void product_ask_health(const struct json *step);
void product_ask_waited(const struct json *step);
void product_take_results(void);

#endif
