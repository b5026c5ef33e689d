// One TCP connection with its TLS: to a server, or through a proxy's tunnel. It tells its link about its progress, but
// fails only itself, since the link may have another way.
#ifndef LIC_NETWORK_CHANNEL_H
#define LIC_NETWORK_CHANNEL_H

#include "logic/proxy.h"
#include "network/dial.h"
#include "network/tls.h"

enum channel_stage { CHANNEL_UNUSED, CHANNEL_DIALING, CHANNEL_CONNECTED, CHANNEL_CLOSED };

/** All zeros is unused. */
struct channel {
  enum channel_stage stage;
  /** NULL for a direct one. */
  const struct proxy *proxy;
  struct dial dial;
  /** Valid while it is connected. */
  socket_handle socket;
  /** What the proxy has answered so far. */
  struct buffer answer;
  /** NULL until the proxy, if there is one, has opened the tunnel. */
  struct tls *tls;
  /** The owner has seen the end of the handshake, and uses this channel. */
  bool is_secure;
  /** Encrypted bytes that the socket has not taken yet. */
  struct buffer unsent;
  /** Its entry in the last wait, or NULL. */
  const struct watch *watch;
  char failure[160];
  /** The peer has answered the handshake with something other than TLS 1.3. */
  bool is_other_protocol;
};

void channel_begin(struct channel *channel, const struct proxy *proxy, struct names *names, const struct link *link);

/** Makes the attempts to connect that are due. */
void channel_dial(struct channel *channel, struct link *link);

/** Goes on if an attempt has succeeded. The context is made for the first handshake. */
void channel_finish_dial(struct channel *channel, struct tls_context **context, const struct address *server);

/** Reads what has arrived, and adds what the server has sent to `plain`, even if the channel fails after that. */
void channel_receive(struct channel *channel, struct tls_context **context, const struct address *server,
                     struct buffer *plain);

/** Empties `plain` into TLS, and sends what the socket takes. */
void channel_flush(struct channel *channel, struct buffer *plain);

/** Whether the channel has failed. It keeps its socket and its TLS until channel_close(). */
bool channel_has_failed(const struct channel *channel);

void channel_fail(struct channel *channel, const char *why);

/** Leaves the channel closed, with its failure. `resets` is as in socket_close(). */
void channel_close(struct channel *channel, bool resets);

#endif
