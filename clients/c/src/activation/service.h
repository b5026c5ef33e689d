// The URL of the vendor's service, and the texts that a client exchanges with it (docs/reference/activation.md,
// Requests). Nothing here does I/O.
#ifndef LIC_ACTIVATION_SERVICE_H
#define LIC_ACTIVATION_SERVICE_H

#include "base/buffer.h"
#include "license/crypto.h"
#include "logic/address.h"

enum { RECORD_BYTES_MAX = 4 * 1024 * 1024, LICENSE_KEY_BYTES_MAX = 200 };

#define SIGN_IN_ADVICE "If this network has a captive portal, sign in with a browser."

/** Fails with INVALID_ARGUMENT. No message repeats the URL, since it may have a password. */
bool service_check_url(const char *url, struct address *service, lic_error *error);

bool service_is_loopback(const struct address *service);

/** Advances through the product's vendor keys. The id is empty if there is no memory. */
bool service_next_key_id(const char **vendor_keys, char id[HASH_SIZE]);

/** Adds the member `vendorKeys` to the body of a request. */
void service_put_key_ids(struct buffer *body, const char *vendor_keys);

/** Fails with ACTIVATION_UNAVAILABLE. */
bool service_fail(const char *url, const char *cause, lic_error *error);

/** Fails with the refusal in an answer whose status is not 200, or else as service_fail() does. */
bool service_read_refusal(const char *url, int status, const struct buffer *answer, lic_error *error);

bool service_is_final_refusal(const lic_error *error);

#endif
