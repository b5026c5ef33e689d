#include "network/network.h"

#include "system/system.h"

enum {
  READ_BYTES_MAX = 32768,
  /** Many times the longest request. A server that pings without ever reading can't make the client hoard pongs. */
  UNSENT_BYTES_MAX = 4 * 1024 * 1024,
};

_Static_assert(LINKS_MAX + 1 <= WATCHES_MAX, "one wait has to watch all links and the waker");

void network_init(struct network *network, struct engine *engine, struct waker waker, const struct proxy *proxy,
                  struct log *log) {
  *network = (struct network){.engine = engine, .waker = waker, .proxy = proxy, .log = log};
  for (size_t i = 0; i < LINKS_MAX; i++) network->connections[i].socket = NO_SOCKET;
}

void network_free(struct network *network) {
  network_act(network);
  tls_free_context(network->context);
}

static void fail_link(struct link *link, const char *why) { link_fail(link, "NO_SERVER", why); }

static void close_socket(struct connection *connection, bool resets) {
  if (connection->socket != NO_SOCKET) socket_close(connection->socket, resets);
  connection->socket = NO_SOCKET;
}

/** Each dial begins with another IP address, in case one drops packets. `error` is that of the previous one, or 0. */
static void connect_next(struct connection *connection, struct link *link, int error) {
  if (!lookup_is_done(connection->lookup)) return;
  size_t count = lookup_count(connection->lookup);
  while (connection->tried < count) {
    size_t index = (link->dials - 1 + connection->tried++) % count;
    close_socket(connection, false);
    error = socket_connect(&connection->socket, lookup_address(connection->lookup, index));
    if (error != 0) continue;
    link_connecting(link);
    clock_step_again(link->clock);
    return;
  }
  fail_link(link, count == 0 ? "the host name was not found" : system_describe(error).text);
}

static void dial(const struct network *network, struct connection *connection, struct link *link) {
  if (connection->lookup == NULL) {
    bool has_proxy = network->proxy->address.port != 0;
    log_add(network->log, "connecting to %s%s", address_format(&link->address).text,
            has_proxy ? " through the proxy" : "");
    connection->lookup = lookup_start(has_proxy ? &network->proxy->address : &link->address, network->waker);
  }
  if (connection->lookup == NULL) {
    fail_link(link, "the system has no resources for a connection");
  } else if (connection->socket == NO_SOCKET) {
    connect_next(connection, link, 0);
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
  lookup_free(connection->lookup);
  buffer_free(&connection->unsent);
  *connection = (struct connection){.socket = NO_SOCKET};
  link_closed(link);
  clock_step_again(link->clock);
}

void network_act(struct network *network) {
  network->watched_links = engine_link_count(network->engine);
  for (size_t i = 0; i < network->watched_links; i++) {
    struct link *link = engine_link(network->engine, i);
    struct connection *connection = &network->connections[i];
    if (link->stage == LINK_DIALING) dial(network, connection, link);
    if (link_is_open(link) && (connection->tls != NULL || connection->unsent.length > 0)) flush(connection, link);
    if (link->stage == LINK_CLOSING) {
      log_add(network->log, "closing %s %s", address_format(&link->address).text,
              link->failure.code[0] == '\0' ? "" : link->failure.message);
      close_connection(connection, link);
    }
    bool wants_to_write = link->stage == LINK_DIALING || connection->unsent.length > 0;
    network->watches[i] = (struct watch){.handle = connection->socket, .wants_to_write = wants_to_write};
  }
  network->watches[network->watched_links] = (struct watch){.handle = network->waker.watched};
}

void network_wait(struct network *network, int64_t timeout_ms) {
  sockets_wait(network->watches, network->watched_links + 1, timeout_ms);
  if (network->watches[network->watched_links].is_ready) waker_reset(network->waker);
}

static void start_tls(struct network *network, struct connection *connection, struct link *link) {
  if (network->context == NULL) network->context = tls_new_context();
  connection->tls = tls_new_client(network->context, link->address.host);
  if (connection->tls == NULL || !tls_receive(connection->tls, NULL, 0, &link->inbox)) {
    fail_link(link, "TLS could not be started");
  }
}

static void finish_dial(struct network *network, struct connection *connection, struct link *link) {
  int error = socket_outcome(connection->socket);
  if (error != 0) {
    connect_next(connection, link, error);
    return;
  }
  link_accepted(link);
  lookup_free(connection->lookup);
  connection->lookup = NULL;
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
    engine_link_opened(network->engine, link, hash);
  }
  // The last bytes before the end may hold a message, such as the reason for that end.
  if (link->stage != LINK_ACCEPTED) engine_link_received(network->engine, link);
  if (!is_alive || (link->stage == LINK_ACCEPTED && link->inbox.length > 0)) fail_link(link, why_ended(link, error));
}

void network_report(struct network *network) {
  for (size_t i = 0; i < network->watched_links; i++) {
    struct link *link = engine_link(network->engine, i);
    if (!network->watches[i].is_ready || !link_is_open(link)) continue;
    if (link->stage == LINK_DIALING) {
      finish_dial(network, &network->connections[i], link);
    } else {
      (network->connections[i].tls == NULL ? receive_from_proxy : receive)(network, &network->connections[i], link);
    }
  }
}
