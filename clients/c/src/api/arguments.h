// Checks what the product passes against the protocol's limits, and copies it.
#ifndef LIC_API_ARGUMENTS_H
#define LIC_API_ARGUMENTS_H

#include <stdbool.h>

#include "lic.h"
#include "logic/session.h"

/**
 * A struct of an older header is smaller, and the members that it lacks are zero. One of a newer header is larger, and
 * is refused only if it sets a member that this library does not know.
 */
bool arguments_read_options(lic_options *options, const lic_options *given, lic_error *error);
bool arguments_read_request(lic_request *request, const lic_request *given, lic_error *error);

/** Checks the size of the caller's struct, which may be NULL. */
bool arguments_check_consumption(const lic_consumption *consumption, lic_error *error);

/** Writes the members that the caller's struct has room for, and clears those that this library does not know. */
void arguments_write_consumption(lic_consumption *target, const lic_consumption *consumption);

bool arguments_read_identity(struct identity *identity, const lic_options *options, lic_error *error);

/** The feature may be empty. */
bool arguments_read_wanted(struct wanted *wanted, const lic_request *request, lic_error *error);

/** The same, for a request that needs a feature. */
bool arguments_read_feature(struct wanted *wanted, const lic_request *request, lic_error *error);

/** Only checkouts and consumptions have a holder. */
bool arguments_read_holder(struct holder *holder, const lic_request *request, lic_error *error);

bool arguments_check_duration(int32_t ms, const char *argument, lic_error *error);

#endif
