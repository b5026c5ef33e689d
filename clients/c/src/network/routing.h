// The routes to the addresses of one source: through a proxy, directly, or both (clients/README.md, The way to
// hosted seats). Nothing here does I/O.
#ifndef LIC_NETWORK_ROUTING_H
#define LIC_NETWORK_ROUTING_H

#include "activation/route.h"

/** What all sources of a client share. */
struct routing_settings {
  /** For servers that are not hosted. */
  const struct proxy *for_servers;
  const struct proxy_settings *for_hosted;
  /** The direct way has led to a verified welcome, or the proxy has not. Guarded by the client's lock. */
  bool prefers_direct;
};

struct routing {
  struct routing_settings *settings;
  /** Those of the setting, or of the newest record. */
  const struct address_list *addresses;
  /** The system's proxy for each of those, or NULL if it was not asked. */
  struct proxy *of_system;
  /** The addresses have changed since the system was last asked. */
  bool has_moved;
  /** A call has reached no address since the system was last asked. */
  bool has_failed;
  /** When a connection was last known to have a proxy, or to be at its address; monotonic. */
  int64_t got_out_ms;
  /** When and where a connection was last known to have finished its TLS handshake without a message after it. */
  int64_t silent_ms;
  struct address silent;
};

struct route routing_choose(const struct routing *routing, const struct address *address, bool is_hosted);

/** Without the client's lock: the value for `of_system`. NULL if there is no memory. */
struct proxy *routing_ask_system(const struct proxy_settings *settings, const struct address_list *addresses);

/** Whether the system was not asked for these addresses, or has named no proxy for one and a call has failed since. */
bool routing_need_system(const struct routing *routing);

/** Takes over the result of routing_ask_system(). */
void routing_adopt_system(struct routing *routing, struct proxy *proxies);

/** Adds what could help to a NO_SERVER of hosted seats, for a call that began at `since_ms`. */
void routing_advise(const struct routing *routing, int64_t since_ms, lic_error *error);

/** Adds the sentence on proxies that inspect TLS, unless the message has it. */
void routing_advise_on_inspection(const struct address *address, lic_error *error);

/** The same for networks that want a sign-in. */
void routing_advise_on_sign_in(lic_error *error);

#endif
