// A program that is a difficult host for the installed library: host TEST. The servers that LIC_SERVERS and
// LIC_VENDOR_KEY name have the features of tests/api/api.h, `plenty`, and `tied` (1 seat, freed on disconnect).
#ifndef LIC_TESTS_HOST_HOST_H
#define LIC_TESTS_HOST_HOST_H

#include <lic.h>
#include <semaphore.h>
#include <stdatomic.h>
#include <string.h>

#include "../check.h"

enum {
  /** A test that hangs is ended after this time. */
  SECONDS_MAX = 100,
  DAY_S = 86400,
};

/** How the functions of the C library that system.c replaces behave. */
extern struct faults {
  _Atomic long wall_jump_s;
  /** How many of the next calls fail. */
  _Atomic int allocations, threads, sockets;
  /** Nothing that is sent reaches a server. */
  atomic_bool drops_packets;
  /** If set, it is called while a lock of the resolver is held, and now and then for those of OpenSSL. */
  void (*under_lock)(void);
  void (*_Atomic before_sync)(void);
  void (*_Atomic before_listing)(void);
} faults;

/** How often any thread has waited for a condition. */
extern _Atomic int waits;

/** Makes the machine sleep for longer than any lease. */
void suspend(void);
void suspend_for(long seconds);

/** For the only seat of its feature, whose lease is a day. */
extern const lic_request one;
/** Of the seats from take_seat(). */
extern _Atomic int losses;
extern sem_t held_again;

/** Both ship the text of LIC_TRIAL as their trial. */
lic_client *open_client(void);
lic_client *open_with_store(const char *store);
lic_seat *take(lic_client *client, lic_request request);
lic_seat *take_seat(lic_client *client);
/** The seat must still be held. */
void finish(lic_client *client, lic_seat *seat);

/** Of a checkout of `one`. */
lic_error expect_failure(lic_client *client, const char *code);

/** Makes the machine sleep, and has the client read the clocks. */
void pass(lic_client *client, long seconds);

void set_disk_full(bool is_full);

/** Whether the text is in the first 4 KB of the file. */
bool file_has(const char *path, const char *text);

/** The open descriptors that have all these flags. */
int count_descriptors(int flags);

void test_openssl(void);
void test_process(void);
void test_suspend(void);
void test_cancellation(void);
void test_shortage(void);
void test_silence(void);
void test_workers(void);
void test_fork(void);
void test_fork_at_start(void);
void test_orphan(void);
void test_blocked_callback(void);
void test_exit_in_callback(void);
void test_close_in_callback(void);
void test_local_sleep(void);
void test_local_renewal(void);
void test_local_expiry(void);
void test_stalled_drafts(void);
void test_store_in_use(void);
void test_overtaken_writer(void);
void test_stalled_disk(void);
void test_numbers(void);
void test_wrong_clock(void);
void test_full_disk(void);
void test_damaged_file(void);
void test_expired_fallback(void);
void test_refused_return(void);
void test_slow_writer(void);
void test_trial_clock(void);
void test_trial_store(void);
void test_stalled_writes(void);
void test_hung_checkins(void);
void test_exit(void);
void test_paid_full_disk(void);
void test_paid_without_store(void);
void test_wrong_year(void);
void test_new_edition(void);
void test_machine_store(void);
void test_root_first(void);
void test_closed_home(void);
void test_user_name(void);

#endif
