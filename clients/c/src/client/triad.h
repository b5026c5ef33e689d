// Finds, makes and steps the triads of a client. All functions need the client's lock.
#ifndef LIC_CLIENT_TRIAD_H
#define LIC_CLIENT_TRIAD_H

#include "state/triad_state.h"

/** For so long, servers that have failed delay no call that another source can serve. */
enum { FAILING_MS = 60000 };

/** The client's triad with these addresses in any order, which is made if there is none. NULL if there is no memory. */
struct triad *triad_of(lic_client *client, const struct address_list *addresses);

/** The one triad of a hosted key, which is made with these addresses if there is none. NULL if there is no memory. */
struct triad *triad_of_key(lic_client *client, const struct address_list *addresses, struct hosted_key *key);

/** Lets the session and its seats continue under a record. Returns whether the addresses or the access are new. */
bool triad_follow(lic_client *client, struct triad *triad, const struct address_list *addresses,
                  const struct access *access);

/** Whether the triad of a key has had a connection since a monotonic time. */
bool triad_was_reached(const struct triad *triad, int64_t since_ms);

/** Runs a step of the engine, and logs the loss and the return of its leader. */
void triad_step(lic_client *client, struct triad *triad);

/** Makes it count for the client's health, and keep a connection to its leader. */
void triad_watch(lic_client *client, struct triad *triad);

/** The error that a checkout would get while the triad is unavailable. */
void triad_explain_outage(struct triad *triad, lic_error *error);

/** Remembers whether a call has found a trusted server. */
void triad_note_result(struct triad *triad, const lic_error *result);

#endif
