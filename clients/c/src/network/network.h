// Does what the engine's links ask for, and reports to the engine. Only the client's thread uses it.
#ifndef LIC_NETWORK_NETWORK_H
#define LIC_NETWORK_NETWORK_H

#include "logic/engine.h"
#include "logic/proxy.h"
#include "network/dial.h"
#include "network/tls.h"
#include "system/log.h"

/** The I/O of one link. */
struct connection {
  struct dial dial;
  socket_handle socket;
  /** NULL until the proxy, if there is one, has opened the tunnel. */
  struct tls *tls;
  /** Encrypted bytes that the socket has not taken yet. */
  struct buffer unsent;
};

struct network {
  struct engine *engine;
  struct waker waker;
  const struct proxy *proxy;
  struct log *log;
  /** Made for the first connection. */
  struct tls_context *context;
  struct names names;
  struct connection connections[LINKS_MAX];
  /** One for each link, then the waker's, and then those of the dials' attempts. */
  struct watch watches[WATCHES_MAX];
  size_t watched_links;
  size_t watch_count;
};

/** The arguments belong to the caller. */
void network_init(struct network *network, struct engine *engine, struct waker waker, const struct proxy *proxy,
                  struct log *log);

/** Call engine_stop() first. */
void network_free(struct network *network);

/** Connects, sends and closes. */
void network_act(struct network *network);

/** Sleeps until a socket or the waker is ready. It does not touch the engine, so it needs no lock. */
void network_wait(struct network *network, int64_t timeout_ms);

/** Reports what the wait has found. */
void network_report(struct network *network);

#endif
