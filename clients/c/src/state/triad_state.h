// The servers of one setting or hosted key, with a session and connections of their own.
#ifndef LIC_STATE_TRIAD_STATE_H
#define LIC_STATE_TRIAD_STATE_H

#include "network/network.h"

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

void triads_free(struct triad *first);

#endif
