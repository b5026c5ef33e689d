// A client with thousands of seats or queued calls, whose brief steps skip what has not changed.
#include <string.h>

#include "api/loop.h"
#include "check.h"
#include "client/triad.h"
#include "frames.h"
#include "seats/seat.h"
#include "unit.h"

enum { CROWD = 1000, BATCH = 100, PAUSE_MS = 10, LEASE_MS = 60000, STEPS_MAX = 100 };

struct crowd {
  lic_client client;
  struct triad *triad;
  struct engine *engine;
  struct link *link;
};

static void step(struct crowd *crowd) {
  struct clock *clock = &crowd->client.clock;
  int steps = 0;
  do {
    CHECK(steps++ < STEPS_MAX);
    client_step(&crowd->client);
    buffer_free(&crowd->link->outbox);
  } while (clock->wake_at_ms <= clock->now.monotonic_ms);
}

/** Lets the time pass alarm by alarm. */
static void pass(struct crowd *crowd, int64_t ms) {
  struct clock *clock = &crowd->client.clock;
  for (int64_t until_ms = clock->now.monotonic_ms + ms; clock->now.monotonic_ms < until_ms;) {
    int64_t passed_ms = lesser(clock->wake_at_ms, until_ms) - clock->now.monotonic_ms;
    clock->now.monotonic_ms += passed_ms;
    clock->now.wall_ms += passed_ms;
    step(crowd);
  }
}

/** ' stands for ". */
static void say(struct crowd *crowd, char *message) {
  for (char *at = message; (at = strchr(at, '\'')) != NULL;) *at = '"';
  frame_add(&crowd->link->inbox, message, strlen(message));
  engine_link_received(crowd->engine, crowd->link);
}

static struct crowd *crowd_new(void) {
  static const char files[] =
      "[{\"id\":\"L1\",\"licensee\":\"Contoso\",\"servers\":[{\"key\":\"server\"}],"
      "\"features\":[{\"name\":\"solve\",\"version\":\"1\",\"count\":100000}]}]";
  static const struct address_list addresses = {{{"lic1.example.com", 7411}}, 1};
  struct crowd *crowd = calloc(1, sizeof *crowd);
  struct license *license = calloc(1, sizeof *license);
  CHECK(crowd != NULL && license != NULL && json_parse(&license->files, files, strlen(files), JSON_LICENSE));
  CHECK(entitlements_read(&license->entitlements, &license->files));
  text_copy(license->hash, sizeof license->hash, "hash");
  lic_client *client = &crowd->client;
  client->trust.licenses = license;
  client->timeout_ms = LEASE_MS;
  client->refresher.due_ms = NEVER_MS;
  client->clock.now = (struct instant){.monotonic_ms = 1000000, .wall_ms = 1800000000000};
  crowd->triad = triad_of(client, &addresses);
  CHECK(crowd->triad != NULL);
  crowd->engine = &crowd->triad->engine;
  crowd->link = &crowd->engine->servers.links[0];
  crowd->link->stage = LINK_TRUSTED;
  crowd->link->stage_until_ms = NEVER_MS;
  crowd->link->view = (struct server_view){
      .key = "server", .license = license, .repeat_after_ms = 250, .lease_ms = LEASE_MS, .state = "in-control"};
  return crowd;
}

static void crowd_free(struct crowd *crowd) {
  for (lic_seat *seat = crowd->client.seats, *next = NULL; seat != NULL; seat = next) {
    next = seat->next;
    free(seat);
  }
  triads_free(crowd->triad);
  trust_free(&crowd->client.trust);
  free(crowd);
}

static struct call *ask(struct crowd *crowd, int64_t wait_ms) {
  struct call *call = call_new(CALL_CHECKOUT, 1);
  CHECK(call != NULL);
  call->items[0].wanted = (struct wanted){.feature = "solve", .count = 1, .count_min = 1};
  call->has_caller = true;
  call->timeout_ms = LEASE_MS;
  call->wait_ms = wait_ms;
  engine_begin(crowd->engine, call);
  step(crowd);
  return call;
}

/** It is an answer if the call is in flight, and otherwise a notice. */
static void grant(struct crowd *crowd, const struct call *call) {
  char id[NAME_SIZE] = "";
  char message[SENTENCE_SIZE];
  int seq = (int)call->checkout_seq;
  if (call->stage == STAGE_IN_FLIGHT) text_format(id, sizeof id, "'id':%d,", (int)call->request.sent.number);
  text_format(message, sizeof message,
              "{'t':'granted',%s'seq':%d,'epoch':1,'licenseHash':'hash','grant':"
              "{'id':'g%d','feature':'solve','version':'1','count':1,'leaseMs':%d,'state':'active','checkoutSeq':%d}}",
              id, seq, seq, LEASE_MS, seq);
  say(crowd, message);
  step(crowd);
}

static void ignore_change(void *context, lic_seat *seat, lic_state state) {
  (void)context;
  (void)seat;
  (void)state;
}

static lic_seat *take(struct crowd *crowd) {
  struct call *call = ask(crowd, 0);
  grant(crowd, call);
  lic_seat *seat = calloc(1, sizeof *seat);
  CHECK_FOR(call->error.message, seat != NULL && call->has_result && call->error.status == LIC_OK);
  seat->triad = crowd->triad;
  seat->on_change = ignore_change;
  seat_open_granted(seat, &crowd->client, call->items[0].holding);
  call->has_caller = false;
  return seat;
}

static struct call *queue(struct crowd *crowd, int64_t wait_ms) {
  struct call *call = ask(crowd, wait_ms);
  char message[SENTENCE_SIZE];
  text_format(message, sizeof message, "{'t':'queued','id':%d,'epoch':1,'place':{'checkoutSeq':%d,'position':1}}",
              (int)call->request.sent.number, (int)call->checkout_seq);
  say(crowd, message);
  step(crowd);
  // The first heartbeat asks for the lease of the queue.
  text_format(message, sizeof message, "{'t':'heartbeatAnswer','number':%d,'leaseMs':%d,'ending':[]}",
              (int)crowd->engine->session.heartbeat.number, LEASE_MS);
  say(crowd, message);
  return call;
}

/** Returns the oldest seat. The next steps are brief. */
static lic_seat *take_many(struct crowd *crowd) {
  lic_seat *first = take(crowd);
  for (int i = 1; i < CROWD; i++) {
    take(crowd);
    if (i % BATCH == 0) pass(crowd, 1);
  }
  pass(crowd, 2 * (int64_t)PAUSE_MS);
  step(crowd);
  CHECK(crowd->client.clock.is_brief && crowd->engine->holdings.first_awake == NULL);
  return first;
}

static void ends_and_loses_seats_on_time(void) {
  struct crowd *crowd = crowd_new();
  lic_seat *revoked = take_many(crowd);
  lic_seat *other = crowd->client.seats;
  char ending[] = "{'t':'ending','epoch':1,'grants':[{'grant':'g1','reason':'revoked'}]}";
  CHECK(!crowd->client.callbacks.is_due);
  say(crowd, ending);
  step(crowd);
  CHECK(atomic_get(&revoked->state) == LIC_ENDED && crowd->client.callbacks.is_due && revoked->holding->is_live);

  // The answer extends all leases, and the next full step shows that.
  int64_t until_ms = crowd->client.clock.now.monotonic_ms + LEASE_MS;
  take(crowd);
  CHECK(atomic_get(&other->until_monotonic_ms) < until_ms);
  pass(crowd, PAUSE_MS);
  CHECK(atomic_get(&other->until_monotonic_ms) == until_ms);

  pass(crowd, LEASE_MS - PAUSE_MS - 1);
  CHECK(atomic_get(&other->state) == LIC_HOLDING && !holdings_are_lost(&crowd->engine->holdings));
  pass(crowd, 1);
  CHECK(atomic_get(&other->state) == LIC_LOST && other->owes_loss && crowd->engine->lost_since_ms == until_ms);
  // Lost seats don't rest, so the step after an answer shows them as held again.
  CHECK(other->holding->is_awake);
  crowd_free(crowd);
}

static void resumes_seats_that_rest(void) {
  struct crowd *crowd = crowd_new();
  lic_seat *kept = take_many(crowd);
  char message[SENTENCE_SIZE];
  session_unbind(&crowd->engine->session);
  step(crowd);
  text_format(
      message, sizeof message,
      "{'t':'resumed','id':%d,'epoch':2,'licenseHash':'hash','queue':[],'ended':[],'grants':"
      "[{'id':'g1','feature':'solve','version':'1','count':1,'leaseMs':30000,'state':'active','checkoutSeq':1}]}",
      (int)crowd->engine->session.resume.number);
  say(crowd, message);
  step(crowd);
  CHECK(atomic_get(&kept->until_monotonic_ms) == crowd->client.clock.now.monotonic_ms + 30000);
  CHECK(atomic_get(&kept->state) == LIC_HOLDING && atomic_get(&crowd->client.seats->state) == LIC_ENDED);
  CHECK(session_lease_ms(&crowd->engine->session) == 30000);
  crowd_free(crowd);
}

static void serves_and_expires_queued_calls(void) {
  struct crowd *crowd = crowd_new();
  struct call *served = queue(crowd, LEASE_MS);
  struct call *expired = queue(crowd, 1);
  for (int i = 0; i < CROWD; i++) {
    queue(crowd, LEASE_MS);
    if (i % BATCH == 0) pass(crowd, 1);
  }
  step(crowd);
  CHECK(crowd->client.clock.is_brief && calls_first_to_review(&crowd->engine->calls) == NULL);
  grant(crowd, served);
  CHECK(served->has_result && served->error.status == LIC_OK && !expired->has_result);
  pass(crowd, 1000);
  CHECK(text_equal(expired->error.code, "WAIT_OVER"));
  crowd_free(crowd);
}

void test_crowd(void) {
  ends_and_loses_seats_on_time();
  resumes_seats_that_rest();
  serves_and_expires_queued_calls();
}
