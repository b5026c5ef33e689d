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
  /** Its entry in the last wait, or NULL. */
  const struct watch *watch;
};

struct network {
  struct engine *engine;
  const struct proxy *proxy;
  struct log *log;
  /** Made for the first connection. */
  struct tls_context *context;
  struct names names;
  struct connection connections[LINKS_MAX];
};

/** The arguments belong to the caller. */
void network_init(struct network *network, struct engine *engine, struct waker waker, const struct proxy *proxy,
                  struct log *log);

/** Call engine_stop() first. */
void network_free(struct network *network);

/** Connects, sends and closes. */
void network_act(struct network *network);

/** Both add watches for one wait, as far as there is room, and return how many. network_report() reads them. */
size_t network_watch_connections(struct network *network, struct watch *watches, size_t room);
size_t network_watch_dials(const struct network *network, struct watch *watches, size_t room);

/** Reports what the wait has found. */
void network_report(struct network *network);

#endif
