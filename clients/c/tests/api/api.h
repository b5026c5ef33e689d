// Tests of the public functions against real servers, which LIC_SERVERS and LIC_VENDOR_KEY name. They have the features
// `one` (1 seat), `many` (100 seats that may be borrowed), `render` (units) and `brief` (idle after a second).
#ifndef LIC_TESTS_API_API_H
#define LIC_TESTS_API_API_H

#include "base/failure.h"
#include "check.h"
#include "lic.h"
#include "system/system.h"

/** A client that is patient with a busy machine. `servers` may be NULL. */
lic_client *open_client(const char *servers);

lic_request request_for(const char *feature);

/** The checkout has to succeed. */
lic_seat *take(lic_client *client, const lic_request *request);

/** A count that other threads wait for. */
struct signal {
  struct monitor monitor;
  int count;
};

void signal_init(struct signal *signal);
void signal_raise(struct signal *signal);

/** Waits for the count, and frees the signal. */
void signal_await(struct signal *signal, int count);

void test_threads(void);
void test_borrows(void);

// These need no servers.

/** Adds the size and the vendor to the options. */
lic_client *open_local(lic_options options);

/** The file that LIC_TRIAL names. The caller frees it. */
struct buffer read_trial(void);

/** Brings the next check of the sources forward, and returns the health after it. */
lic_health_state health_after_check(lic_client *client, lic_error *error);

/** Sets ACME_LICENSE_KEY. An empty value removes the key. */
void set_key_variable(const char *value);

void test_system(void);
void test_boot(void);

/** LIC_TRIAL names tests/trial.lic, and the setting is empty. */
void test_trial(void);

/** The same. They write into the user's configuration directory, which has to be a temporary one. */
void test_sources(void);
void test_activation(void);
void test_hosted(void);

/** The setting names a license for one seat of `one`. Prints its path. The store is in its default place. */
void test_single_seat(void);

#endif
