// The scripted servers, in place of the network layer.
#include "frames.h"
#include "scenarios.h"

static struct link *link_of(const struct wire *wire) {
  return engine_link(&world.client->triads->engine, (size_t)(wire - world.wires));
}

static const struct json *observe(const struct wire *wire, struct buffer *text) {
  json_put_whole(text, "server", wire->server);
  json_put_whole(text, "link", wire->number);
  return observation_add(text);
}

static void deliver(const struct wire *wire, const struct json *message, const struct json *it) {
  struct link *link = link_of(wire);
  if (!wire->is_accepted || !link_is_open(link)) return;
  struct buffer text = {0};
  write_resolved(&text, NULL, message, it);
  frame_add(&link->inbox, text.bytes, text.length);
  buffer_free(&text);
  engine_link_received(&world.client->triads->engine, link);
  clock_step_again(link->clock);
}

static void dial(struct wire *wire, struct link *link) {
  const struct json *servers = json_list(world.setup, "servers");
  wire->number = ++world.dials;
  for (size_t i = 0; i < servers->count; i++) {
    if (text_equal(servers->items[i].text, address_format(&link->address).text)) wire->server = (int64_t)i + 1;
  }
  REQUIRE(wire->server > 0 && wire->server < SCRIPTED_SERVERS_MAX);
  struct buffer text = observation_begin("dial");
  observe(wire, &text);
  link_connecting(link);
  clock_step_again(link->clock);
  wire->is_accepted = text_equal(world.modes[wire->server], "accept");
  if (wire->is_accepted) {
    link_accepted(link);
    engine_link_opened(&world.client->triads->engine, link, json_text(world.setup, "certificateSha256"));
  } else if (!text_equal(world.modes[wire->server], "ignore")) {
    link_fail(link, "NO_SERVER", "refused");
  }
}

static void answer(const struct wire *wire, const struct json *request) {
  for (size_t i = world.rule_count; i > 0; i--) {
    const struct json *rule = world.rules[i - 1];
    if (json_whole(rule, "server") != wire->server || !json_is(rule, "t", json_text(request, "t"))) continue;
    if (json_member(rule, "message")->type != JSON_NULL) deliver(wire, json_member(rule, "message"), request);
    return;
  }
}

static void read_frame(const struct wire *wire, struct link *link) {
  struct buffer text = {0};
  frame_take(&link->outbox, &text);
  if (text.length > 0) {
    // Without its closing brace, the message takes further fields.
    text.length--;
    answer(wire, observe(wire, &text));
  }
  buffer_free(&text);
}

static void hang_up(struct wire *wire, struct link *link) {
  if (wire->is_accepted) {
    struct buffer text = observation_begin("hangUp");
    json_put_flag(&text, "orderly", !link->has_carried_session);
    observe(wire, &text);
  }
  *wire = (struct wire){0};
  link_closed(link);
  clock_step_again(link->clock);
}

void servers_act(void) {
  for (struct wire *wire = world.wires; wire < world.wires + engine_link_count(&world.client->triads->engine); wire++) {
    struct link *link = link_of(wire);
    if (link->stage == LINK_DIALING && wire->number == 0) dial(wire, link);
    while (link->outbox.length > 0) read_frame(wire, link);
    if (link->stage == LINK_CLOSING) hang_up(wire, link);
  }
}

void servers_send(const struct json *step) {
  struct buffer number = {0};
  write_resolved(&number, NULL, json_member(step, "link"), NULL);
  for (const struct wire *wire = world.wires; wire < world.wires + LINKS_MAX; wire++) {
    if (wire->number == strtol(buffer_text(&number), NULL, 10)) deliver(wire, json_member(step, "message"), NULL);
  }
  buffer_free(&number);
}

void servers_reset(const struct json *step) {
  for (struct wire *wire = world.wires; wire < world.wires + LINKS_MAX; wire++) {
    if (wire->server != json_whole(step, "server") || !wire->is_accepted) continue;
    wire->is_accepted = false;
    link_fail(link_of(wire), "NO_SERVER", "reset");
  }
}
