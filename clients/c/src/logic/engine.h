// All decisions of a client, without I/O. Its owner sets the time, reports what the network has done, runs a step, and
// then does what the links ask for. Its parts point to each other, so an engine never moves.
#ifndef LIC_LOGIC_ENGINE_H
#define LIC_LOGIC_ENGINE_H

#include <stdbool.h>

#include "logic/access.h"
#include "logic/leader_watch.h"
#include "logic/servers.h"
#include "logic/session.h"

enum { LINKS_MAX = SERVERS_MAX + 1 };

struct engine {
  /** Several engines may share it. */
  struct clock *clock;
  struct trust *trust;
  /** For hosted seats. The owner may replace it, and clears it only together with engine_move(). */
  struct access access;
  /** That of the product's calls. The owner sets it. */
  int64_t timeout_ms;
  /** The owner sets it. Without it, the hello names no process. */
  const struct processes *processes;
  struct servers servers;
  struct issuer issuer;
  struct holdings holdings;
  struct calls calls;
  struct session session;
  struct leader_watch watch;
  /** The connection and the term that the session was last given. */
  unsigned link_dials;
  double term;
  /** When the search for a leader began or will begin, monotonic; NEVER_MS while there is none. */
  int64_t search_from_ms;
  /** How long the session's connection may be silent before it is replaced. */
  int64_t silence_ms;
  /** When a silent connection of the session was last given up, monotonic. */
  int64_t gave_up_ms;
  /** Since when a lease has run out, monotonic; NEVER_MS while none has. */
  int64_t lost_since_ms;
  /** The offset between the clocks at the last step, and the alarm after it. */
  int64_t clock_offset_ms;
  int64_t due_ms;
};

/** The clock and the trust must outlive the engine. */
void engine_init(struct engine *engine, struct clock *clock, struct trust *trust, const struct identity *identity,
                 const struct address_list *addresses);
void engine_free(struct engine *engine);

/** The links are numbered from 0, and keep their numbers. */
size_t engine_link_count(const struct engine *engine);
struct link *engine_link(struct engine *engine, size_t index);

/** Takes a call of the product. */
void engine_begin(struct engine *engine, struct call *call);

/** Takes a checkin of the product. */
void engine_release(struct engine *engine, struct holding *holding);

/** The session and its calls go to these addresses, once they have no working connection. */
void engine_move(struct engine *engine, const struct address_list *addresses);

/** Whether calls wait for the successor of a connection that was silent at some time from `since_ms` on. */
bool engine_is_reconnecting(const struct engine *engine, int64_t since_ms);

/** TLS is established. */
void engine_link_opened(struct engine *engine, struct link *link, const char *certificate_hash);

/** There are new bytes in the link's inbox. */
void engine_link_received(struct engine *engine, struct link *link);

/** Decides what is due, and sets the clock's alarm, which the owner has cleared before. */
void engine_step(struct engine *engine);

/** Ends all calls and grants, and then the session. Calls stay pending until the servers have answered. */
void engine_say_goodbye(struct engine *engine);

/** Closes all links in order. No step may follow. */
void engine_stop(struct engine *engine);

#endif
