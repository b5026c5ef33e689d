// The product's posting function, and its calls. poster.c makes them.
#ifndef LIC_STATE_POSTER_STATE_H
#define LIC_STATE_POSTER_STATE_H

#include "activation/retries.h"
#include "activation/route.h"
#include "system/system.h"

struct posting {
  /** It is the first member, so the product's pointer is that of the posting. */
  lic_post post;
  lic_client *client;
  struct buffer url;
  struct buffer body;
  struct proxy proxy;
  struct buffer proxy_url;
  /** The caller has stopped waiting, and reads the posting no more. */
  struct atomic is_abandoned;

  // Only the function writes these, until it has returned.
  struct buffer answer;
  char cause[SENTENCE_SIZE];
  struct post_outcome outcome;

  // Guarded by the client's lock.
  struct posting *next;
  const lic_canceller *canceller;
  struct thread thread;
  bool has_returned;
};

struct poster {
  // These never change once the client is open.
  struct address service;
  struct proxy_settings proxies;
  /** NULL if the product has no activation. */
  lic_post_function *post;
  void *context;
  void (*free_context)(void *context);

  // Guarded by the client's lock.
  struct posting *postings;
  /** How many calls of `post` have not returned. */
  size_t running_count;
  /** How many exchanges the service has answered, if only with a refusal. */
  uint64_t answer_count;
  /** When a request was last cancelled, monotonic. */
  int64_t cancelled_ms;
  /** The closing has passed, so the last call frees the context. */
  bool is_stopped;
};

/** Frees a list. */
void postings_free(struct posting *first);

void poster_free(struct poster *poster);

#endif
