// The product's calls. Those that would block are split into their beginning and their result.
#include "api/about.h"
#include "api/arguments.h"
#include "api/open.h"
#include "client/waiting.h"
#include "scenarios.h"
#include "seats/callbacks.h"
#include "seats/seat_handle.h"

void product_open(void) {
  const struct json *list = json_list(world.setup, "servers");
  struct buffer servers = {0};
  for (size_t i = 0; i < list->count; i++) {
    buffer_add_text(&servers, list->items[i].text);
    buffer_add_char(&servers, ',');
  }
  lic_options options = {
      .size = sizeof options,
      .vendor_keys = json_text(world.setup, "vendorKey"),
      .servers = buffer_text(&servers),
      .user = json_text(world.setup, "user"),
      .host = json_text(world.setup, "host"),
      .retake = json_is_true(world.setup, "retake"),
      .booking = json_text(world.setup, "booking"),
  };
  REQUIRE(lic_open(&options, &world.client, NULL) == LIC_OK);
  buffer_free(&servers);
}

void product_close(void) {
  for (struct use_of_client *use = world.uses; use < world.uses + world.use_count; use++) {
    if (use->call == NULL) {
      lic_checkin_nowait(use->seat, NULL);
    } else {
      free(use->seat);
    }
  }
  log_write(&world.client->log, &world.client->log.lines);
  lic_close(world.client);
}

static struct use_of_client *named_in(const struct json *step) {
  size_t count = world.use_count;
  while (count > 0 && !json_is(step, "seat", world.uses[count - 1].name)) count--;
  REQUIRE(count > 0 && world.uses[count - 1].call == NULL);
  return &world.uses[count - 1];
}

static void observe_change(void *context, lic_seat *seat, lic_state state) {
  static const char *const names[] = {[LIC_HOLDING] = "resumed", [LIC_LOST] = "lost", [LIC_ENDED] = "ended"};
  struct use_of_client *use = context;
  if (state == LIC_HOLDING && !use->is_lost) return;
  use->is_lost = state == LIC_LOST;
  struct buffer text = observation_begin("event");
  json_put_text(&text, "seat", use->name);
  json_put_text(&text, "event", names[state]);
  json_put_optional_text(&text, "reason", lic_seat_end_reason(seat));
  observation_add(&text);
}

static void put_feature(void *out, const lic_feature *feature) {
  char text[SENTENCE_SIZE];
  text_format(text, sizeof text, "%s %s", feature->feature, feature->version);
  json_put_text(out, NULL, text);
}

static void observe_result(const struct use_of_client *use, const lic_error *error) {
  struct buffer text = observation_begin("result");
  json_put_text(&text, "call", use->name);
  json_put_text(&text, "code", error->status == LIC_OK ? "OK" : error->code);
  if (error->status != LIC_OK) json_put_text(&text, "message", error->message);
  if (use->call != NULL && use->call->kind == CALL_STATUS && error->status == LIC_OK) {
    json_open(&text, "features", '[');
    about_list(&(struct listing){put_feature, &text}, world.client->triads->engine.issuer.license, NULL, 0,
               &(lic_error){0});
    json_close(&text, ']');
  }
  observation_add(&text);
}

static void begin(struct use_of_client *use, enum call_kind kind, lic_request *request) {
  lic_error error;
  request->on_change = observe_change;
  request->context = use;
  use->seat = seat_new(world.client, request, &error);
  use->call = waiting_new_call(world.client, kind, 1, &error);
  REQUIRE(use->call != NULL && arguments_read_wanted(&use->call->items[0].wanted, request, &error));
  REQUIRE(arguments_read_holder(&use->call->items[0].wanted.holder, request, &error));
  use->call->wait_ms = request->wait_ms;
  use->call->has_caller = true;
  engine_begin(&world.client->triads->engine, use->call);
}

static void call_by_name(const struct json *step) {
  REQUIRE(world.use_count < ENTRIES_MAX);
  struct use_of_client *use = &world.uses[world.use_count++];
  use->name = json_text(step, "as");
  lic_request request = {
      .size = sizeof request,
      .feature = json_text(step, "feature"),
      .version = json_text(step, "version"),
      .released_at = json_text(step, "releasedAt"),
      .count = (int32_t)json_whole(step, "count"),
      .wait_ms = (int32_t)json_whole(step, "waitMs"),
      .borrow_file = BORROW_FILE,
      .user = json_text_or(step, "user", NULL),
      .project = json_text_or(step, "project", NULL),
      .label = json_text_or(step, "label", NULL),
  };
  if (json_is(step, "call", "openBorrow")) {
    lic_error error;
    lic_open_borrow(world.client, &request, &use->seat, &error);
    observe_result(use, &error);
  } else if (json_is(step, "call", "connect")) {
    // It begins the watch, as lic_connect() does.
    lic_health(world.client, NULL, NULL);
    begin(use, CALL_CONNECT, &request);
  } else if (json_is(step, "call", "features")) {
    begin(use, CALL_STATUS, &request);
  } else {
    REQUIRE(json_is(step, "call", "checkout") || json_is(step, "call", "consume"));
    begin(use, json_is(step, "call", "checkout") ? CALL_CHECKOUT : CALL_CONSUME, &request);
  }
}

void product_call(const struct json *step) {
  if (json_is(step, "call", "checkin")) {
    // As lic_checkin() does, which would then wait for the servers.
    client_lock(world.client);
    callbacks_await_losses(world.client);
    client_unlock(world.client);
    lic_checkin_nowait(named_in(step)->seat, NULL);
    named_in(step)->seat = NULL;
  } else if (json_is(step, "call", "close")) {
    client_lock(world.client);
    client_begin_closing(world.client);
    client_unlock(world.client);
  } else {
    call_by_name(step);
  }
}

void product_ask_holds(const struct json *step) {
  const lic_seat *seat = named_in(step)->seat;
  lic_error error;
  REQUIRE(lic_holds(seat) == json_is_true(step, "is"));
  REQUIRE(lic_seat_check(seat, &error) == (json_is_true(step, "is") ? LIC_OK : LIC_SEAT_LOST));
  if (lic_seat_state(seat) == LIC_LOST) REQUIRE(text_equal(error.reason, "lost"));
}

void product_ask_health(const struct json *step) {
  static const char *const names[] = {"connecting", "available", "reconnecting", "unavailable", "closed"};
  char server[LIC_NAME_SIZE];
  lic_error error;
  REQUIRE(json_is(step, "state", names[lic_health(world.client, server, &error)]));
  REQUIRE(text_equal(server, json_text(step, "server")) && text_equal(error.code, json_text(step, "code")));
  REQUIRE(lic_is_ready(world.client) == text_is_among(json_text(step, "state"), "available reconnecting"));
}

void product_ask_waited(const struct json *step) {
  REQUIRE(lic_seat_waited_ms(named_in(step)->seat) == json_whole(step, "ms"));
}

void product_take_results(void) {
  for (struct use_of_client *use = world.uses; use < world.uses + world.use_count; use++) {
    struct call *call = use->call;
    if (call == NULL || !call->has_result) continue;
    observe_result(use, &call->error);
    if (call->kind == CALL_CHECKOUT && call->error.status == LIC_OK) {
      use->seat->triad = world.client->triads;
      use->seat->waited_ms = call->waited_ms;
      seat_open_granted(use->seat, world.client, call->items[0].holding);
    } else {
      free(use->seat);
      use->seat = NULL;
    }
    call->has_caller = false;
    use->call = NULL;
  }
}
