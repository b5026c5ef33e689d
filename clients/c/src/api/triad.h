// The servers of one setting or hosted key, with a session and connections of their own. All functions need the
// client's lock.
#ifndef LIC_API_TRIAD_H
#define LIC_API_TRIAD_H

#include "network/network.h"

/** For so long, servers that have failed delay no call that another source can serve. */
enum { FAILING_MS = 60000 };

struct hosted_key;

/** It stays as long as its client, so that its seats outlast the file that named it. */
struct triad {
  struct triad *next;
  /** Those of the setting, or of the key's newest record. */
  struct address_list addresses;
  struct engine engine;
  struct network network;
  /** Of the last call that found no trusted server, and until when that counts, monotonic. */
  lic_error failure;
  bool is_foreign;
  int64_t failing_until_ms;
  /** The key whose record names the addresses; NULL for those of a setting. The times below are kept only with one. */
  struct hosted_key *key;
  /** When the session last had a connection, and when a server last refused the proof, monotonic. */
  int64_t reached_ms;
  int64_t refused_ms;
  /** The last check of the sources has not found it, so it does not count for the health. */
  bool is_gone;
  /** The loss of its leader was logged, and no return since. */
  bool has_lost_leader;
};

/** The client's triad with these addresses in any order, which is made if there is none. NULL if there is no memory. */
struct triad *triad_of(lic_client *client, const struct address_list *addresses);

/** The one triad of a hosted key, which is made with these addresses if there is none. NULL if there is no memory. */
struct triad *triad_of_key(lic_client *client, const struct address_list *addresses, struct hosted_key *key);

/** Lets the session and its seats continue under a record. Returns whether the addresses or the access are new. */
bool triad_follow(lic_client *client, struct triad *triad, const struct address_list *addresses,
                  const struct access *access);

/** Whether the triad of a key has had a connection since a monotonic time. */
bool triad_was_reached(const struct triad *triad, int64_t since_ms);

void triads_free(struct triad *first);

/** Runs a step of the engine, and logs the loss and the return of its leader. */
void triad_step(lic_client *client, struct triad *triad);

/** Makes it count for the client's health, and keep a connection to its leader. */
void triad_watch(lic_client *client, struct triad *triad);

/** The error that a checkout would get while the triad is unavailable. */
void triad_explain_outage(struct triad *triad, lic_error *error);

/** Remembers whether a call has found a trusted server. */
void triad_note_result(struct triad *triad, const lic_error *result);

#endif
