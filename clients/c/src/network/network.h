// Does what the engine's links ask for, and reports to the engine. Only the client's thread uses it.
#ifndef LIC_NETWORK_NETWORK_H
#define LIC_NETWORK_NETWORK_H

#include "logic/engine.h"
#include "network/channel.h"
#include "network/routing.h"
#include "system/log.h"

/** The I/O of one link. All zeros has not begun. */
struct connection {
  struct route route;
  /** In the order in which they begin. Only a route with a fallback has the second. */
  struct channel channels[2];
  /** When the first began, monotonic. */
  int64_t began_ms;
  /** It has brought a verified welcome. */
  bool is_verified;
  /** The link's last connection has failed before the end of its TLS handshake. */
  bool follows_failed_dial;
};

struct network {
  struct engine *engine;
  struct routing routing;
  struct log *log;
  /** Made for the first connection. */
  struct tls_context *context;
  struct names names;
  struct connection connections[LINKS_MAX];
};

/** The arguments belong to the caller. */
void network_init(struct network *network, struct engine *engine, struct waker waker, struct routing_settings *settings,
                  const struct address_list *addresses, struct log *log);

/** Call engine_stop() first. */
void network_free(struct network *network);

/** Connects, sends and closes. */
void network_act(struct network *network);

/** Both add watches for one wait, as far as there is room, and return how many. network_report() reads them. */
size_t network_watch_connections(struct network *network, struct watch *watches, size_t room);
size_t network_watch_dials(const struct network *network, struct watch *watches, size_t room);

/** Reports what the wait has found. */
void network_report(struct network *network);

/** Any thread, with the lock: if the error is NO_SERVER, adds what could help since that time. */
void network_advise(struct network *network, int64_t since_ms, lic_error *error);

#endif
