// Chooses the proxy for the vendor's service and for hosted seats (docs/reference/activation.md, The proxy).
#ifndef LIC_ACTIVATION_ROUTE_H
#define LIC_ACTIVATION_ROUTE_H

#include "logic/proxy.h"

/** What the options and the variables say about proxies. It never changes once the client is open. */
struct proxy_settings {
  struct proxy of_option;
  struct proxy of_variable;
  /** The value of `no_proxy`. */
  struct buffer exempt;
  /** What could help if there is no proxy. */
  char advice[SENTENCE_SIZE / 2];
  /** May be NULL. */
  lic_proxy_function *find_proxy;
};

/** It points into the arguments of route_choose(). */
struct route {
  /** NULL if there is none. */
  const struct proxy *proxy;
  /** No option has named the proxy, so the client also tries directly. */
  bool has_fallback;
  /** For messages: what has named a proxy with a fallback. */
  const char *origin;
  /** Ends the message of a failure; empty if there is a proxy, or if none would be used. */
  const char *advice;
};

/** Like system_variable(). */
typedef void variable_reader(const char *name, struct buffer *value);

/** `read` is NULL for a program that ignores the variables. Returns false if there is no memory. */
bool route_read_variables(struct proxy_settings *settings, variable_reader *read);

/** Whether the choice for this host is left to the product's `find_proxy`. */
bool route_needs_system(const struct proxy_settings *settings, const struct address *target);

/** Without the client's lock: calls `find_proxy`. An answer that can't be used counts as none. */
void route_ask_system(const struct proxy_settings *settings, const char *url, struct proxy *proxy);

/** `of_system` may be NULL. */
struct route route_choose(const struct proxy_settings *settings, const struct address *target,
                          const struct proxy *of_system);

#endif
