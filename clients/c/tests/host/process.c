// The program's OpenSSL, threads, signals and resources.
#include <dirent.h>
#include <fcntl.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <pthread.h>
#include <signal.h>
#include <unistd.h>

#include "host.h"

enum { SEATS = 10, WORKERS = 400 };

static _Atomic(lic_canceller *) canceller;

/** After its cleanup, the program's OpenSSL can't be started again. The library's is another. */
void test_openssl(void) {
  SSL_CTX *context = SSL_CTX_new(TLS_client_method());
  CHECK(context != NULL && SSL_CTX_set_cipher_list(context, "none") == 0);
  unsigned long pending = ERR_peek_last_error();
  lic_client *client = open_client();
  lic_checkin(take_seat(client));
  lic_close(client);
  CHECK(pending != 0 && ERR_peek_last_error() == pending);
  SSL_CTX_free(context);
  OPENSSL_cleanup();
  CHECK(OPENSSL_init_ssl(0, NULL) == 0);
  client = open_client();
  finish(client, take_seat(client));
}

static int count_threads(void) {
  DIR *tasks = opendir("/proc/self/task");
  CHECK(tasks != NULL);
  int count = 0;
  for (const struct dirent *task = NULL; (task = readdir(tasks)) != NULL;) count += task->d_name[0] != '.';
  closedir(tasks);
  return count;
}

static void cancel_wait(int signal_number) {
  (void)signal_number;
  lic_cancel(canceller);
}

static void raise_signal(void *context, int32_t position) {
  (void)context;
  (void)position;
  raise(SIGUSR1);
}

/** A signal for the process would end it in any thread that does not block it. */
static void leaves_signals_to_the_program(lic_client *client) {
  sigset_t set;
  int received = 0;
  sigemptyset(&set);
  sigaddset(&set, SIGTERM);
  CHECK(pthread_sigmask(SIG_BLOCK, &set, NULL) == 0 && kill(getpid(), SIGTERM) == 0);
  lic_request request = one;
  request.wait_ms = 600000;
  request.canceller = lic_canceller_new(client);
  canceller = request.canceller;
  request.on_queued = raise_signal;
  lic_seat *second = NULL;
  CHECK(sigaction(SIGUSR1, &(struct sigaction){.sa_handler = cancel_wait}, NULL) == 0);
  CHECK(lic_checkout(client, &request, &second, NULL) == LIC_CANCELLED);
  lic_canceller_free(canceller);
  CHECK(sigwait(&set, &received) == 0 && received == SIGTERM);
}

void test_process(void) {
  int inherited = count_descriptors(0) - count_descriptors(FD_CLOEXEC);
  lic_client *client = open_client();
  lic_checkin(take(client, one));
  CHECK(count_threads() == 2);
  lic_seat *seat = take_seat(client);
  CHECK(count_threads() == 3 && count_descriptors(0) - count_descriptors(FD_CLOEXEC) == inherited);
  leaves_signals_to_the_program(client);
  finish(client, seat);
}

/** The lease is a day, so the client's thread would not wake by itself. */
void test_suspend(void) {
  lic_client *client = open_client();
  lic_seat *seat = take_seat(client);
  faults.wall_jump_s += 10;
  // The client's thread may be in a step, and have its answer before this thread asks.
  if (!lic_holds(seat)) CHECK(sem_wait(&held_again) == 0);
  CHECK(lic_holds(seat) && losses == 0);
  suspend();
  lic_holds(seat);
  CHECK(sem_wait(&held_again) == 0 && losses == 1);
  finish(client, seat);
}

static void *work_while_cancelled(void *client) {
  pthread_cancel(pthread_self());
  lic_checkin(take(client, one));
  pthread_testcancel();
  return NULL;
}

void test_cancellation(void) {
  lic_client *client = open_client();
  pthread_t thread;
  void *result = NULL;
  CHECK(pthread_create(&thread, NULL, work_while_cancelled, client) == 0);
  CHECK(pthread_join(thread, &result) == 0 && result != NULL);
  finish(client, take_seat(client));
}

static void ignore_change(void *context, lic_seat *seat, lic_state state) {
  (void)context;
  (void)seat;
  (void)state;
}

/** LIC_SERVERS has a host name, whose lookup needs a thread. */
void test_shortage(void) {
  lic_client *client = open_client();
  lic_request request = {.size = sizeof request, .feature = "one", .on_change = ignore_change};
  lic_seat *seat = NULL;
  lic_error error;
  faults.threads = 3;
  CHECK(lic_checkout(client, &request, &seat, &error) == LIC_FAILED && strcmp(error.code, "SYSTEM") == 0);
  lic_checkin(take(client, one));
  CHECK(faults.threads == 0);
  seat = take_seat(client);
  faults.allocations = faults.sockets = 2;
  suspend();
  lic_holds(seat);
  CHECK(sem_wait(&held_again) == 0 && faults.allocations <= 0 && faults.sockets == 0);
  finish(client, seat);
}

/** As the destructors of a C++ program do it. */
void test_silence(void) {
  lic_client *client = open_client();
  lic_seat *seats[SEATS];
  for (int i = 0; i < SEATS; i++) seats[i] = take(client, (lic_request){.feature = "plenty"});
  faults.drops_packets = true;
  lic_checkin(seats[0]);
  waits = 0;
  for (int i = 1; i < SEATS; i++) lic_checkin(seats[i]);
  lic_close(client);
  CHECK(waits == 0);
}

/** A worker is woken for its own answers, and not for those of all others. */
void test_workers(void) {
  lic_client *client = open_client();
#pragma omp parallel for num_threads(WORKERS)
  for (int i = 0; i < WORKERS; i++) lic_checkin(take(client, (lic_request){.feature = "plenty"}));
  CHECK(waits < 4 * WORKERS);
  lic_close(client);
}
