// Tracks whether the client has a leader (clients/README.md, Watching the servers). Once it is started, it also probes
// quiet connections, and gives up on a leader that stays away.
#ifndef LIC_LOGIC_LEADER_WATCH_H
#define LIC_LOGIC_LEADER_WATCH_H

#include "logic/servers.h"

/** All zeros is a client that has had no leader yet. */
struct leader_watch {
  /** The client wants a leader even while it is idle. */
  bool is_started;
  lic_health_state state;
  /** When the search for a leader began, monotonic. */
  int64_t since_ms;
  /** Of the present or the last leader. */
  char leader_name[NAME_SIZE];
};

/** Further calls change nothing. */
void leader_watch_start(struct leader_watch *watch, struct clock *clock);

/** Probes the quiet connections. Returns whether it has given one up, for lack of an answer. */
bool leader_watch_probe(const struct leader_watch *watch, struct servers *servers);

void leader_watch_update(struct leader_watch *watch, const struct servers *servers);

/** Whether the client dials as if a call were waiting. */
bool leader_watch_is_urgent(const struct leader_watch *watch);

#endif
