// The times of a client that returns with many others after their server was lost (guarantee B4 Gradual reconnects).
// They spare the next server as far as the lease allows. Leases count with their extension.
#ifndef LIC_LOGIC_STORM_H
#define LIC_LOGIC_STORM_H

#include "logic/session.h"

/** How long a server may need while all clients reconnect. Half of the lease is left for trying another server. */
int64_t storm_ms(const struct session *session);

/** A random delay of the first dial, which spreads out the clients that lose their server together. */
int64_t storm_pick_delay_ms(const struct session *session);

/** When that delay ends at the latest, monotonic: once half of the lease is left. */
int64_t storm_delay_limit_ms(const struct session *session);

/** From when a client dials as often as a lost one, so that a network that is back saves the seat. Monotonic. */
int64_t storm_last_tries_from_ms(const struct session *session);

/** How long a server that has accepted the connection gets for its handshake while no call waits. */
int64_t storm_idle_wait_ms(const struct session *session);

/** The longest wait for one server that leaves time for another: half of what is left of the lease at `since_ms`. */
int64_t storm_wait_limit_ms(const struct session *session, int64_t since_ms);

#endif
