// Chooses the proxy for the vendor's service (docs/reference/activation.md, The proxy).
#ifndef LIC_ACTIVATION_ROUTE_H
#define LIC_ACTIVATION_ROUTE_H

#include "logic/proxy.h"

struct route {
  /** As in lic_post. The owner frees it. */
  struct buffer proxy;
  /** The proxy is that of a variable, so a request that it fails is sent directly. */
  bool has_fallback;
};

/** Like system_variable(). */
typedef void variable_reader(const char *name, struct buffer *value);

/** `option` is valid, NULL or empty. `read` is NULL for a program that ignores the variables. */
struct route route_choose(const struct address *service, const char *option, variable_reader *read);

#endif
