#include "network/channel.h"

#include "system/system.h"

enum {
  READ_BYTES_MAX = 32768,
  /** Many times the longest request. A server that pings without ever reading can't make the client hoard pongs. */
  UNSENT_BYTES_MAX = 4 * 1024 * 1024,
};

bool channel_has_failed(const struct channel *channel) { return channel->failure[0] != '\0'; }

void channel_fail(struct channel *channel, const char *why) {
  if (!channel_has_failed(channel)) text_copy(channel->failure, sizeof channel->failure, why);
}

void channel_close(struct channel *channel, bool resets) {
  if (channel->stage == CHANNEL_CONNECTED) socket_close(channel->socket, resets);
  tls_free_client(channel->tls);
  dial_end(&channel->dial);
  buffer_free(&channel->answer);
  buffer_free(&channel->unsent);
  channel->tls = NULL;
  channel->watch = NULL;
  channel->stage = CHANNEL_CLOSED;
}

void channel_begin(struct channel *channel, const struct proxy *proxy, struct names *names, const struct link *link) {
  *channel = (struct channel){.stage = CHANNEL_DIALING, .proxy = proxy};
  const struct address *address = proxy == NULL ? &link->address : &proxy->address;
  channel->dial.name = names_ask(names, address, link->clock->now.monotonic_ms);
}

void channel_dial(struct channel *channel, struct link *link) {
  if (!dial_advance(&channel->dial, link)) channel_fail(channel, dial_failure(&channel->dial).text);
}

static void start_tls(struct channel *channel, struct tls_context **context, const struct address *server) {
  struct buffer nothing = {0};
  if (*context == NULL) *context = tls_new_context();
  channel->tls = tls_new_client(*context, server->host);
  if (channel->tls == NULL || !tls_receive(channel->tls, NULL, 0, &nothing))
    channel_fail(channel, "TLS could not be started");
}

void channel_finish_dial(struct channel *channel, struct tls_context **context, const struct address *server) {
  channel->socket = dial_take_winner(&channel->dial);
  if (channel->socket == NO_SOCKET) return;
  dial_end(&channel->dial);
  channel->stage = CHANNEL_CONNECTED;
  if (channel->proxy == NULL) {
    start_tls(channel, context, server);
  } else {
    proxy_write_request(&channel->unsent, channel->proxy, server);
  }
}

static void receive_from_proxy(struct channel *channel, struct tls_context **context, const struct address *server) {
  char text[SENTENCE_SIZE];
  size_t length = sizeof text;
  int error = socket_receive(channel->socket, text, &length);
  if (error == 0) buffer_add(&channel->answer, text, length);
  int status = error == 0 ? proxy_status(&channel->answer) : PROXY_MALFORMED;
  if (status == PROXY_INCOMPLETE) return;
  buffer_free(&channel->answer);
  if (status / 100 == 2) {
    start_tls(channel, context, server);
  } else {
    text_format(text, sizeof text, "the proxy answered with status %d", status);
    channel_fail(channel, status == PROXY_MALFORMED ? "the proxy did not send an HTTP response" : text);
  }
}

void channel_receive(struct channel *channel, struct tls_context **context, const struct address *server,
                     struct buffer *plain) {
  if (channel->tls == NULL) {
    receive_from_proxy(channel, context, server);
    return;
  }
  char bytes[READ_BYTES_MAX];
  size_t length = sizeof bytes;
  int error = socket_receive(channel->socket, bytes, &length);
  if (error == 0 && tls_receive(channel->tls, bytes, length, plain)) return;
  if (!channel->is_secure) {
    channel_fail(channel, "the TLS handshake failed (does the server listen on tls:// at this port?)");
    channel->is_other_protocol = error == 0;
  }
  channel_fail(channel, error == 0 ? "the TLS connection ended" : "the connection was closed");
}

void channel_flush(struct channel *channel, struct buffer *plain) {
  struct buffer *unsent = &channel->unsent;
  if ((channel->tls != NULL && !tls_send(channel->tls, plain, unsent)) || unsent->length > UNSENT_BYTES_MAX) {
    channel_fail(channel, "it is not accepting more data");
    return;
  }
  size_t length = unsent->length;
  int error = length == 0 ? 0 : socket_send(channel->socket, unsent->bytes, &length);
  buffer_drop(unsent, length);
  if (error != 0) channel_fail(channel, system_describe(error).text);
}
