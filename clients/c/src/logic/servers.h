// The addresses that the client knows: which one to connect to next, and which connection to use.
#ifndef LIC_LOGIC_SERVERS_H
#define LIC_LOGIC_SERVERS_H

#include <stdbool.h>

#include "logic/link.h"
#include "logic/second_dial.h"

enum {
  /** The configured addresses, as many more as the servers of the largest license have, and the second dial. */
  SERVERS_MAX = ADDRESSES_MAX + 18 + 1,
};

struct servers {
  struct clock *clock;
  struct link links[SERVERS_MAX];
  size_t count;
  struct second_dial second;
  /** A search has ended with a connection, so the next one is not the client's first. */
  bool has_had_server;
};

void servers_init(struct servers *servers, const struct address_list *list, struct clock *clock);
void servers_free(struct servers *servers);

/** Whether the link stands for an address. */
bool servers_list(const struct servers *servers, const struct link *link);

/** Forgets all addresses but these. A trusted connection stays open while the session uses it. */
void servers_replace(struct servers *servers, const struct address_list *list);

/** Dials the address of a silent link again, beside it. Without room for that, the link fails. */
void servers_give_up(struct servers *servers, struct link *silent);

/** The link has answered. If it was given up, it stands for its address again. */
void servers_keep(struct servers *servers, struct link *link);

/** Closes the trusted links that stand for no address, except the session's, which may be NULL. */
void servers_close_unlisted(struct servers *servers, const struct link *current);

/** Learns addresses, and which of them are the leader's, from a welcome or a `control` message. */
void servers_learn(struct servers *servers, const struct json *message);

/**
 * Picks one address for each of the servers that the welcome on this link lists. An address that the welcome does not
 * list may be any server's, so it counts as a server of its own.
 */
void servers_pick(struct servers *servers, const struct link *welcomed, const struct json *welcome);

/** The leader with the highest term, or else a standby that relays to it. NULL if there is neither. */
struct link *servers_best(struct servers *servers, const struct link *current, int64_t searching_since_ms);

/** Keeps the dials of a lost client within 10 s of each other, with a margin for its thread. */
enum { LOST_REDIAL_MS = 9500 };

struct search {
  /** A call is waiting, so pauses are short. */
  bool is_urgent;
  /** The picked addresses wait for no other dials, except in the client's first search. */
  bool is_parallel;
  /** One server that knows the leader is enough, so the others are spared. */
  bool is_patient;
  /** How long a server that has accepted the connection gets before another is tried. */
  int64_t handshake_wait_ms;
  /** From then on, each address is dialled at least every 10 s, since a seat is lost or will be soon. */
  int64_t redials_since_ms;
  /** Probes show whether an unused connection has died. */
  bool is_probing;
  /** The session's link, or NULL. */
  const struct link *current;
};

/** When a client that dials every 10 s since that time dials the link's address again, at the latest. */
int64_t servers_redial_at_ms(const struct link *link, int64_t since_ms);

/** Dials the next address, if that is due. */
void servers_search(struct servers *servers, const struct search *search);

/** `kept` may be NULL. */
void servers_close_all_but(struct servers *servers, const struct link *kept);

/** Lets every address be tried again immediately. */
void servers_end_pauses(struct servers *servers);

/** Lets the search repeat the dials that a dead network or a silent gateway may have swallowed. */
void servers_cancel_swallowed_dials(struct servers *servers);

/** Whether every address has failed since then; if `is_for_good`, in a way that waiting does not change. */
bool servers_have_failed(const struct servers *servers, int64_t since_ms, bool is_for_good);

/** When a server has refused the proof for hosted seats, if that is its last failure; otherwise LONG_AGO_MS. */
int64_t servers_refused_access_ms(const struct servers *servers);

/** Whether servers have answered, and each with a welcome that names another vendor. */
bool servers_are_foreign(const struct servers *servers);

/** Whether a server has accepted a connection and owes its welcome, or the leader has sent one within this time. */
bool servers_are_welcoming(const struct servers *servers, int64_t within_ms);

/** Whether an address that has not failed waits for the resolver, or a slow lookup has ended within this time. */
bool servers_are_resolving(const struct servers *servers, int64_t within_ms);

/** Whether every address without a connection from before has last answered with something other than this protocol. */
bool servers_use_other_protocol(const struct servers *servers);

#endif
