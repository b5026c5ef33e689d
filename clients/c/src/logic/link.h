// The logic's side of the connection to one address: its stage, its frames and its handshake. The network layer acts
// on the stage, fills the inbox and empties the outbox.
#ifndef LIC_LOGIC_LINK_H
#define LIC_LOGIC_LINK_H

#include <stdbool.h>

#include "base/buffer.h"
#include "json/json.h"
#include "license/trust.h"
#include "logic/access.h"
#include "logic/address.h"
#include "logic/clock.h"
#include "logic/processes.h"

enum {
  /** The protocol's limit for a message of a server. */
  ANSWER_BYTES_MAX = 16 * 1024 * 1024,
  /** Holds the longest receipt. */
  RECEIPT_SIZE = 513,
  /** How long a dial waits for the resolver: glibc asks three name servers twice, for 5 s each. */
  LOOKUP_MS_MAX = 30000,
};

enum link_stage {
  LINK_CLOSED,
  /** The network layer looks the host up and connects. */
  LINK_DIALING,
  /** The server's machine has accepted the connection, and TLS begins. */
  LINK_ACCEPTED,
  /** The hello is sent. */
  LINK_GREETING,
  LINK_TRUSTED,
  /** The network layer closes the connection, and then calls link_closed(). */
  LINK_CLOSING,
};

enum link_role {
  /** It stands for its address, and is dialled when that is due. */
  LINK_LISTED,
  /** Its connection is silent, so another link stands for its address. It takes that place back if it answers first. */
  LINK_GIVEN_UP,
  /** It is not dialled again. Once it is closed, it is free for another address. */
  LINK_RETIRED,
};

/** What a trusted server has said in its welcome, and in `control` messages since. */
struct server_view {
  char key[IDENTITY_KEY_SIZE];
  char name[NAME_SIZE];
  /** Of the leader that it knows; empty if none. */
  char leader_name[NAME_SIZE];
  const struct license *license;
  int64_t repeat_after_ms;
  int64_t lease_ms;
  int64_t return_over_ms;
  int64_t spread_over_ms;
  char state[24];
  double term;
  bool relays;
  bool is_avoided;
  /** It honors a request's user, project and label. */
  bool has_holder_fields;
};

/** Why the last connection failed. The code is empty if it has not. */
struct link_failure {
  char code[32];
  char message[256];
  int64_t at_ms;
  /** The welcome named another vendor. */
  bool is_foreign;
  /** The peer has answered with something other than this protocol, as a hotel's login page does. */
  bool is_other_protocol;
  /** The connection was accepted, and its handshake has timed out. */
  bool is_stalled;
};

/** Times are monotonic. */
struct link {
  struct address address;
  struct clock *clock;
  enum link_role role;
  enum link_stage stage;
  int64_t stage_since_ms;
  /** When the stage fails for want of an answer. */
  int64_t stage_until_ms;
  /** The dial waits for the resolver. */
  bool is_looking_up;
  /** The end of the last slow lookup. */
  int64_t resolved_ms;
  /** Counts the connections. */
  unsigned dials;
  int64_t dialled_ms;
  struct buffer inbox;
  struct buffer outbox;
  /** Then the connection is reset, since an orderly end would release seats (guarantee L6 Release on disconnect). */
  bool has_carried_session;
  /** The connection has brought a message of the protocol. */
  bool has_spoken;
  /** When its last message arrived. */
  int64_t heard_ms;
  /** When a probe was sent that no message has followed; NEVER_MS if there is none. */
  int64_t probed_ms;
  /** No message has arrived since an overdue answer made the client reconnect. */
  bool is_silent;
  /** The hello had the field `process`, so the server may ask about other processes. */
  bool has_named_process;
  /** The last session whose first request this connection has carried; empty if none. */
  char opened_session[ID_SIZE];
  struct greeting greeting;
  struct server_view view;
  struct link_failure failure;
  /** `failure` is the answer in another protocol that a second dial has got while this one was silent. */
  bool has_answered_second;
  /** The backoff after a failure. */
  int64_t pause_ms;
  /** The newest term's leader has this address. */
  bool is_leaders;
  /** A parallel search dials its server at this address. */
  bool is_picked;
};

void link_init(struct link *link, struct clock *clock);
void link_free(struct link *link);

/** Whether a connection exists or is being made. */
bool link_is_open(const struct link *link);

/** Whether the server's machine has accepted the connection, and the server has sent no welcome yet. */
bool link_awaits_welcome(const struct link *link);

bool link_is_in_control(const struct link *link);

/** Whether the server has responded and can't be used, which waiting does not change. */
bool link_has_failed_permanently(const struct link *link);

void link_dial(struct link *link);

/** What to report about a link that has neither a welcome nor a failure. */
const char *link_silence(const struct link *link);

/** Fails the link if its stage has taken too long. */
void link_check_timeout(struct link *link);

/** Takes the message, which is JSON. */
void link_send(struct link *link, struct buffer *message);

void link_close(struct link *link);

/** Closes the link, and makes the next dial wait. */
void link_fail(struct link *link, const char *code, const char *message);

/** The same for a dial or a handshake that has taken too long. */
void link_fail_for_silence(struct link *link);

/** A silent dial may be from an earlier network, so a second one's answer in another protocol becomes its failure. */
void link_note_second_failure(struct link *link, const struct link_failure *failure);

/** The same for a peer that has answered with something other than this protocol. */
void link_fail_for_protocol(struct link *link, const char *message);

/** Forgets the failure, so that the next dial need not wait. */
void link_forgive(struct link *link);

/** Takes the next message out of the inbox. The caller frees it. A malformed frame or message fails the link. */
bool link_next_message(struct link *link, struct json *message);

/** Tells the server before the hello that this client resets connections, so that a FIN means the process's end. */
void link_announce_resets(struct link *link);

/** What a hello says about the client. */
struct introduction {
  const struct trust *trust;
  const char *receipt;
  const struct access *access;
  /** May be NULL. */
  const struct processes *processes;
};

/** Sends the hello once TLS is established. */
void link_greet(struct link *link, const char *certificate_hash, const struct introduction *client);

/** Checks the answer to the hello. The link is trusted afterwards, or has failed. */
bool link_check_welcome(struct link *link, const struct json *welcome, struct trust *trust);

/** Reads a welcome or a `control` message. */
void link_update_view(struct link *link, const struct json *message);

// Reports of the network layer.
void link_looking_up(struct link *link);
void link_connecting(struct link *link);
void link_accepted(struct link *link);
/** The accepted connection has failed, but another way is still being dialled. */
void link_dialing_again(struct link *link);
void link_closed(struct link *link);

#endif
