#include "network/network.h"

#include "system/system.h"

enum {
  READ_BYTES_MAX = 32768,
  /** Many times the longest request. A server that pings without ever reading can't make the client hoard pongs. */
  UNSENT_BYTES_MAX = 4 * 1024 * 1024,
};

_Static_assert(LINKS_MAX + 1 + ATTEMPTS_MAX <= WATCHES_MAX, "one wait has to watch all links, the waker and a dial");

void network_init(struct network *network, struct engine *engine, struct waker waker, const struct proxy *proxy,
                  struct log *log) {
  *network = (struct network){.engine = engine, .proxy = proxy, .log = log};
  network->names.waker = waker;
  for (size_t i = 0; i < LINKS_MAX; i++) network->connections[i].socket = NO_SOCKET;
}

void network_free(struct network *network) {
  network_act(network);
  names_free(&network->names);
  tls_free_context(network->context);
}

static void fail_link(struct link *link, const char *why) { link_fail(link, "NO_SERVER", why); }

static void close_socket(struct connection *connection, bool resets) {
  if (connection->socket != NO_SOCKET) socket_close(connection->socket, resets);
  connection->socket = NO_SOCKET;
}

static void dial(struct network *network, struct connection *connection, struct link *link) {
  if (connection->dial.name == NULL) {
    bool has_proxy = network->proxy->address.port != 0;
    log_add(network->log, "connecting to %s%s", address_format(&link->address).text,
            has_proxy ? " through the proxy" : "");
    const struct address *address = has_proxy ? &network->proxy->address : &link->address;
    connection->dial.name = names_ask(&network->names, address, link->clock->now.monotonic_ms);
  }
  dial_advance(&connection->dial, link);
}

/** After a welcome, looks up the names that a failover may need. A proxy resolves them itself. */
static void prefetch(struct network *network) {
  if (network->proxy->address.port != 0) return;
  const struct servers *servers = &network->engine->servers;
  int64_t welcomed_ms = LONG_AGO_MS;
  for (const struct link *link = servers->links; link < servers->links + servers->count; link++) {
    if (link->stage == LINK_TRUSTED) welcomed_ms = greater(welcomed_ms, link->stage_since_ms);
  }
  for (const struct link *link = servers->links; link < servers->links + servers->count; link++) {
    if (link->address.port == 0) continue;
    names_prefetch(&network->names, &link->address, welcomed_ms, link->clock->now.monotonic_ms);
  }
}

static void flush(struct connection *connection, struct link *link) {
  struct buffer *unsent = &connection->unsent;
  if ((connection->tls != NULL && !tls_send(connection->tls, &link->outbox, unsent)) ||
      unsent->length > UNSENT_BYTES_MAX) {
    fail_link(link, "it takes no more data");
    return;
  }
  size_t length = unsent->length;
  int error = length == 0 ? 0 : socket_send(connection->socket, unsent->bytes, &length);
  buffer_drop(unsent, length);
  if (error != 0) fail_link(link, system_describe(error).text);
}

static void close_connection(struct connection *connection, struct link *link) {
  if (connection->tls != NULL && !link->has_carried_session) flush(connection, link);
  close_socket(connection, link->has_carried_session);
  tls_free_client(connection->tls);
  dial_end(&connection->dial);
  buffer_free(&connection->unsent);
  *connection = (struct connection){.socket = NO_SOCKET};
  link_closed(link);
  clock_step_again(link->clock);
}

void network_act(struct network *network) {
  names_collect(&network->names);
  prefetch(network);
  for (size_t i = 0; i < engine_link_count(network->engine); i++) {
    struct link *link = engine_link(network->engine, i);
    struct connection *connection = &network->connections[i];
    if (link->stage == LINK_DIALING) dial(network, connection, link);
    if (link_is_open(link) && (connection->tls != NULL || connection->unsent.length > 0)) flush(connection, link);
    if (link->stage == LINK_CLOSING) {
      log_add(network->log, "closing %s %s", address_format(&link->address).text,
              link->failure.code[0] == '\0' ? "" : link->failure.message);
      close_connection(connection, link);
    }
  }
}

size_t network_watch_connections(struct network *network, struct watch *watches, size_t room) {
  size_t count = 0;
  for (size_t i = 0; i < engine_link_count(network->engine); i++) {
    struct connection *connection = &network->connections[i];
    connection->watch = NULL;
    if (connection->socket == NO_SOCKET || count == room) continue;
    watches[count] = (struct watch){.handle = connection->socket, .wants_to_write = connection->unsent.length > 0};
    connection->watch = &watches[count++];
  }
  return count;
}

size_t network_watch_dials(const struct network *network, struct watch *watches, size_t room) {
  size_t count = 0;
  for (size_t i = 0; i < engine_link_count(network->engine); i++) {
    count += dial_watch(&network->connections[i].dial, watches + count, room - count);
  }
  return count;
}

static void start_tls(struct network *network, struct connection *connection, struct link *link) {
  if (network->context == NULL) network->context = tls_new_context();
  connection->tls = tls_new_client(network->context, link->address.host);
  if (connection->tls == NULL || !tls_receive(connection->tls, NULL, 0, &link->inbox)) {
    fail_link(link, "TLS could not be started");
  }
}

static void finish_dial(struct network *network, struct connection *connection, struct link *link) {
  connection->socket = dial_take_winner(&connection->dial);
  if (connection->socket == NO_SOCKET) return;
  dial_end(&connection->dial);
  link_accepted(link);
  if (network->proxy->address.port == 0) {
    start_tls(network, connection, link);
  } else {
    proxy_write_request(&connection->unsent, network->proxy, &link->address);
  }
}

static void receive_from_proxy(struct network *network, struct connection *connection, struct link *link) {
  char text[SENTENCE_SIZE];
  size_t length = sizeof text;
  int error = socket_receive(connection->socket, text, &length);
  if (error == 0) buffer_add(&link->inbox, text, length);
  int status = error == 0 ? proxy_status(&link->inbox) : PROXY_MALFORMED;
  if (status == PROXY_INCOMPLETE) return;
  buffer_free(&link->inbox);
  if (status / 100 == 2) {
    start_tls(network, connection, link);
  } else {
    text_format(text, sizeof text, "the proxy answered with status %d", status);
    fail_link(link, status == PROXY_MALFORMED ? "the proxy gave no HTTP answer" : text);
  }
}

static const char *why_ended(const struct link *link, int error) {
  if (link->stage == LINK_ACCEPTED) return "the TLS handshake failed (does the server listen on tls:// at this port?)";
  return error == 0 ? "the TLS connection ended" : "the connection was closed";
}

static void receive(struct network *network, struct connection *connection, struct link *link) {
  char bytes[READ_BYTES_MAX];
  size_t length = sizeof bytes;
  int error = socket_receive(connection->socket, bytes, &length);
  bool is_alive = error == 0 && tls_receive(connection->tls, bytes, length, &link->inbox);
  char hash[HASH_SIZE];
  if (link->stage == LINK_ACCEPTED && tls_certificate_hash(connection->tls, hash)) {
    // A proxy would forward a reset as a FIN (guarantee L6 Release on disconnect).
    if (network->proxy->address.port == 0) link_announce_resets(link);
    engine_link_opened(network->engine, link, hash);
  }
  // The last bytes before the end may hold a message, such as the reason for that end.
  if (link->stage != LINK_ACCEPTED) engine_link_received(network->engine, link);
  if (!is_alive || (link->stage == LINK_ACCEPTED && link->inbox.length > 0)) fail_link(link, why_ended(link, error));
}

void network_report(struct network *network) {
  for (size_t i = 0; i < engine_link_count(network->engine); i++) {
    struct link *link = engine_link(network->engine, i);
    struct connection *connection = &network->connections[i];
    if (link->stage == LINK_DIALING) {
      finish_dial(network, connection, link);
    } else if (connection->watch != NULL && connection->watch->is_ready && link_is_open(link)) {
      (connection->tls == NULL ? receive_from_proxy : receive)(network, connection, link);
    }
  }
}
