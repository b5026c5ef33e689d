// The session: sequence numbers, repeats, resumes and heartbeats (docs/reference/protocol.md, Exactly once). Many
// requests may be in flight. When the servers end it, the next request begins another.
#ifndef LIC_LOGIC_SESSION_H
#define LIC_LOGIC_SESSION_H

#include <stdbool.h>

#include "logic/calls.h"

enum {
  /** Further requests wait in the client. */
  REQUESTS_IN_FLIGHT_MAX = 512,
};

/** Who the client is. Texts that were not given are empty. */
struct identity {
  char user[NAME_SIZE];
  char host[NAME_SIZE];
  char project[NAME_SIZE];
  char product[NAME_SIZE];
  char booking[ID_SIZE];
};

/** What ends with a session. */
struct session_state {
  char id[ID_SIZE];
  char secret[SECRET_SIZE];
  /** 0 until the first request is answered. */
  double epoch;
  double last_seq;
  /** Of the resume in progress; 0 if there is none. */
  double resume_attempt;
  char resume_id[ID_SIZE];
};

/** Times are monotonic. */
struct session {
  struct clock *clock;
  struct calls *calls;
  struct identity identity;
  struct session_state state;
  /** The last session that was given up before its first answer; empty if none. */
  char abandoned_id[ID_SIZE];
  /** The connection that messages go to; NULL if there is none. */
  struct link *link;
  bool is_bound;
  /** The last refusal was BUSY. */
  bool is_busy;
  /** The cause of the last refusal was a full disk. */
  bool is_store_full;
  struct sent resume;
  struct sent heartbeat;
  double last_id;
  double last_heartbeat;
  /** Notices that may have overtaken the answer that names their grant or queue entry, one on each line. */
  struct buffer early_notices;
  /** They are kept until the messages up to this id are answered. */
  double early_notices_until_id;
  /** Since when the server owes an answer that is not a refusal; NEVER_MS if it owes none. */
  int64_t waiting_since_ms;
  /** How long the last answer took. */
  int64_t answer_ms;
  /** When the newest confirmed message was sent, less the time by which the next heartbeat is sent early. */
  int64_t heartbeats_from_ms;
  /** The machine has slept or its clock was set, and no message since `woke_at` is confirmed. */
  bool has_slept;
  struct instant woke_at;
  /** The lease of the queue entries; 0 until a heartbeat has asked for it. */
  int64_t queue_lease_ms;
  /** The backoff after a refusal. */
  int64_t pause_ms;
  int64_t paused_until_ms;
  /** How long all clients need to reconnect, by the leader's estimate. */
  int64_t return_over_ms;
  /** The interval over which clients that only hold seats spread their reconnects. */
  int64_t spread_over_ms;
  char receipt[RECEIPT_SIZE];
};

void session_init(struct session *session, const struct identity *identity, struct calls *calls);
void session_free(struct session *session);

/** Messages go to this link, which may be NULL, from here on. The session has to be bound again. */
void session_use(struct session *session, struct link *link);

/** Ignores outstanding answers. The requests in flight are repeated after a resume. */
void session_unbind(struct session *session);

/** Ends all grants for this reason. The next request begins another session. */
void session_restart(struct session *session, const char *reason);

/** Whether there is any call or grant. */
bool session_needs_server(const struct session *session);

/** The shortest lease of the grants and queue entries; NEVER_MS if there are none. */
int64_t session_lease_ms(const struct session *session);

/** Sends the messages that are due. */
void session_send(struct session *session);

/** Handles a message from the session's link. */
void session_receive(struct session *session, const struct json *message);

#endif
