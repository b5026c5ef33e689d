#include "network/network.h"

#include "base/failure.h"

enum {
  CHANNEL_COUNT = 2,
  /** How long the first way to hosted seats is the only one. */
  SECOND_WAY_MS = 1000,
};

_Static_assert(LINKS_MAX + 1 + ATTEMPTS_MAX <= WATCHES_MAX, "one wait has to watch all links, the waker and a dial");

void network_init(struct network *network, struct engine *engine, struct waker waker, struct routing_settings *settings,
                  const struct address_list *addresses, struct log *log) {
  *network = (struct network){.engine = engine, .log = log};
  network->routing = (struct routing){
      .settings = settings, .addresses = addresses, .got_out_ms = LONG_AGO_MS, .silent_ms = LONG_AGO_MS};
  network->names.waker = waker;
}

void network_free(struct network *network) {
  network_act(network);
  names_free(&network->names);
  tls_free_context(network->context);
}

static struct route route_to(const struct network *network, const struct link *link) {
  return routing_choose(&network->routing, &link->address, access_is_set(&network->engine->access));
}

/** The channel that has finished its TLS handshake, or NULL. */
static struct channel *secure_channel(struct connection *connection) {
  for (size_t i = 0; i < CHANNEL_COUNT; i++) {
    if (connection->channels[i].is_secure) return &connection->channels[i];
  }
  return NULL;
}

static bool has_stage(const struct connection *connection, enum channel_stage stage) {
  return connection->channels[0].stage == stage || connection->channels[1].stage == stage;
}

static bool has_trusted_link(const struct network *network) {
  for (size_t i = 0; i < engine_link_count(network->engine); i++) {
    if (engine_link(network->engine, i)->stage == LINK_TRUSTED) return true;
  }
  return false;
}

/** A second dial avoids the way of the first, which may be silent because a proxy inspects it. */
static bool begins_directly(struct network *network, const struct link *link) {
  for (size_t i = 0; i < engine_link_count(network->engine); i++) {
    const struct link *other = engine_link(network->engine, i);
    const struct channel *channel = secure_channel(&network->connections[i]);
    if (channel != NULL && other->stage == LINK_GREETING && address_equal(&other->address, &link->address))
      return channel->proxy != NULL;
  }
  return network->routing.settings->prefers_direct;
}

static void begin_channel(struct network *network, struct channel *channel, const struct proxy *proxy,
                          const struct link *link) {
  log_add(network->log, "connecting to %s%s", address_format(&link->address).text,
          proxy == NULL ? "" : " through the proxy");
  channel_begin(channel, proxy, &network->names, link);
}

static void dial(struct network *network, struct connection *connection, struct link *link) {
  struct channel *first = &connection->channels[0];
  struct channel *second = &connection->channels[1];
  const struct route *route = &connection->route;
  if (first->stage == CHANNEL_UNUSED) {
    connection->route = route_to(network, link);
    connection->began_ms = link->clock->now.monotonic_ms;
    begin_channel(network, first, route->has_fallback && begins_directly(network, link) ? NULL : route->proxy, link);
  }
  if (first->stage == CHANNEL_DIALING) channel_dial(first, link);
  if (route->has_fallback && second->stage == CHANNEL_UNUSED &&
      (channel_has_failed(first) || clock_reached(link->clock, connection->began_ms + SECOND_WAY_MS))) {
    begin_channel(network, second, first->proxy == NULL ? route->proxy : NULL, link);
  }
  if (second->stage == CHANNEL_DIALING) channel_dial(second, link);
}

/** After a welcome, looks up the names that a failover may need. A proxy resolves them itself. */
static void prefetch(struct network *network) {
  const struct servers *servers = &network->engine->servers;
  int64_t welcomed_ms = LONG_AGO_MS;
  for (const struct link *link = servers->links; link < servers->links + servers->count; link++) {
    if (link->stage == LINK_TRUSTED) welcomed_ms = greater(welcomed_ms, link->stage_since_ms);
  }
  for (const struct link *link = servers->links; link < servers->links + servers->count; link++) {
    if (!servers_list(servers, link)) continue;
    struct route route = route_to(network, link);
    if (route.proxy != NULL && !(route.has_fallback && network->routing.settings->prefers_direct)) continue;
    names_prefetch(&network->names, &link->address, welcomed_ms, link->clock->now.monotonic_ms);
  }
}

static void fail_link(const struct connection *connection, struct link *link, const char *cause) {
  if (connection->channels[0].is_other_protocol || connection->channels[1].is_other_protocol) {
    link_fail_for_protocol(link, cause);
  } else {
    link_fail(link, "NO_SERVER", cause);
  }
}

static void fail_both_routes(const struct connection *connection, struct link *link) {
  size_t direct = connection->channels[0].proxy == NULL ? 0 : 1;
  char causes[sizeof link->failure.message];
  text_format(causes, sizeof causes, "through the proxy of %s, %s; directly, %s", connection->route.origin,
              connection->channels[1 - direct].failure, connection->channels[direct].failure);
  fail_link(connection, link, causes);
}

/** Closes the channels that have failed, and fails the link if it has no way left. */
static void review(struct connection *connection, struct link *link) {
  const struct channel *only = connection->route.has_fallback ? secure_channel(connection) : &connection->channels[0];
  if (only != NULL) {
    if (channel_has_failed(only)) fail_link(connection, link, only->failure);
    return;
  }
  for (struct channel *channel = connection->channels; channel < connection->channels + CHANNEL_COUNT; channel++) {
    if (!channel_has_failed(channel) || channel->stage == CHANNEL_CLOSED) continue;
    channel_close(channel, false);
    clock_step_again(link->clock);
  }
  if (channel_has_failed(&connection->channels[0]) && channel_has_failed(&connection->channels[1])) {
    fail_both_routes(connection, link);
  } else if (link->stage == LINK_ACCEPTED && !has_stage(connection, CHANNEL_CONNECTED)) {
    link_dialing_again(link);
  }
}

static void flush(struct connection *connection, struct link *link) {
  for (struct channel *channel = connection->channels; channel < connection->channels + CHANNEL_COUNT; channel++) {
    if (channel->stage == CHANNEL_CONNECTED) channel_flush(channel, &link->outbox);
  }
}

/** Keeps what the advice in an error needs to know about a connection. */
static void note_state(struct network *network, struct connection *connection, const struct link *link) {
  int64_t now_ms = link->clock->now.monotonic_ms;
  if (connection->route.proxy != NULL || has_stage(connection, CHANNEL_CONNECTED)) network->routing.got_out_ms = now_ms;
  if (secure_channel(connection) == NULL || link->has_spoken || has_trusted_link(network)) return;
  // A restarted server may be answering the first connection after its outage.
  bool has_failed = link->failure.at_ms > connection->began_ms;
  if (connection->follows_failed_dial && !has_failed) return;
  network->routing.silent_ms = now_ms;
  network->routing.silent = link->address;
}

static void close_connection(struct network *network, struct connection *connection, struct link *link) {
  const struct channel *secure = secure_channel(connection);
  bool has_dial_failed = secure == NULL && channel_has_failed(&connection->channels[0]);
  note_state(network, connection, link);
  // A connection that has only lost against another says nothing about its way.
  if (secure != NULL && connection->route.has_fallback && !connection->is_verified && !has_trusted_link(network))
    network->routing.settings->prefers_direct = secure->proxy != NULL;
  if (!link->has_carried_session) flush(connection, link);
  for (size_t i = 0; i < CHANNEL_COUNT; i++) channel_close(&connection->channels[i], link->has_carried_session);
  *connection = (struct connection){.follows_failed_dial = has_dial_failed};
  link_closed(link);
  clock_step_again(link->clock);
}

void network_act(struct network *network) {
  names_collect(&network->names);
  prefetch(network);
  for (size_t i = 0; i < engine_link_count(network->engine); i++) {
    struct link *link = engine_link(network->engine, i);
    struct connection *connection = &network->connections[i];
    if (link->stage == LINK_DIALING || link->stage == LINK_ACCEPTED) dial(network, connection, link);
    if (link_is_open(link)) {
      flush(connection, link);
      review(connection, link);
    }
    if (link->stage == LINK_CLOSING) {
      log_add(network->log, "closing %s %s", address_format(&link->address).text,
              link->failure.code[0] == '\0' ? "" : link->failure.message);
      close_connection(network, connection, link);
    }
  }
}

size_t network_watch_connections(struct network *network, struct watch *watches, size_t room) {
  size_t count = 0;
  for (size_t i = 0; i < engine_link_count(network->engine) * CHANNEL_COUNT; i++) {
    struct channel *channel = &network->connections[i / CHANNEL_COUNT].channels[i % CHANNEL_COUNT];
    channel->watch = NULL;
    if (channel->stage != CHANNEL_CONNECTED || count == room) continue;
    watches[count] = (struct watch){.handle = channel->socket, .wants_to_write = channel->unsent.length > 0};
    channel->watch = &watches[count++];
  }
  return count;
}

size_t network_watch_dials(const struct network *network, struct watch *watches, size_t room) {
  size_t count = 0;
  for (size_t i = 0; i < engine_link_count(network->engine) * CHANNEL_COUNT; i++) {
    const struct channel *channel = &network->connections[i / CHANNEL_COUNT].channels[i % CHANNEL_COUNT];
    count += dial_watch(&channel->dial, watches + count, room - count);
  }
  return count;
}

/** The first channel that finishes its TLS handshake carries the link. */
static void use_channel(struct network *network, struct connection *connection, struct channel *channel,
                        struct link *link, const char *certificate_hash) {
  channel->is_secure = true;
  channel_close(&connection->channels[channel == connection->channels ? 1 : 0], false);
  // A proxy would forward a reset as a FIN (guarantee L6 Release on disconnect).
  if (channel->proxy == NULL) link_announce_resets(link);
  engine_link_opened(network->engine, link, certificate_hash);
}

static void receive(struct network *network, struct connection *connection, struct channel *channel,
                    struct link *link) {
  channel_receive(channel, &network->context, &link->address, &link->inbox);
  char hash[HASH_SIZE];
  if (!channel->is_secure && channel->tls != NULL && tls_certificate_hash(channel->tls, hash))
    use_channel(network, connection, channel, link, hash);
  if (!channel->is_secure) {
    // Nothing can be known about the sender of these bytes.
    if (link->inbox.length > 0) channel_fail(channel, "its certificate can't be read");
    buffer_free(&link->inbox);
    return;
  }
  // The last bytes before the end may hold a message, such as the reason for that end.
  engine_link_received(network->engine, link);
  if (link->stage != LINK_TRUSTED || connection->is_verified) return;
  connection->is_verified = true;
  if (connection->route.has_fallback) network->routing.settings->prefers_direct = channel->proxy == NULL;
}

static void report_channel(struct network *network, struct connection *connection, struct channel *channel,
                           struct link *link) {
  if (channel->stage == CHANNEL_DIALING) {
    channel_finish_dial(channel, &network->context, &link->address);
    if (channel->stage == CHANNEL_CONNECTED && link->stage == LINK_DIALING) link_accepted(link);
  } else if (channel->watch != NULL && channel->watch->is_ready) {
    receive(network, connection, channel, link);
  }
}

void network_report(struct network *network) {
  for (size_t i = 0; i < engine_link_count(network->engine); i++) {
    struct link *link = engine_link(network->engine, i);
    struct connection *connection = &network->connections[i];
    for (size_t way = 0; way < CHANNEL_COUNT && link_is_open(link); way++) {
      report_channel(network, connection, &connection->channels[way], link);
      review(connection, link);
    }
  }
}

void network_advise(struct network *network, int64_t since_ms, lic_error *error) {
  if (!failure_is(error, "NO_SERVER")) return;
  if (access_is_set(&network->engine->access)) {
    network->routing.has_failed = true;
    for (size_t i = 0; i < engine_link_count(network->engine); i++) {
      note_state(network, &network->connections[i], engine_link(network->engine, i));
    }
    routing_advise(&network->routing, since_ms, error);
  }
  if (servers_use_other_protocol(&network->engine->servers)) routing_advise_on_sign_in(error);
}
