// A program that is a difficult host for the installed library: host openssl|process|fork|suspend. It holds the only
// seat of the feature `one` at the servers that LIC_SERVERS and LIC_VENDOR_KEY name.
#include <dirent.h>
#include <fcntl.h>
#include <lic.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <semaphore.h>
#include <signal.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "../check.h"

enum { DESCRIPTORS_MAX = 256 };

static _Atomic long monotonic_jump_s;
static _Atomic long wall_jump_s;
static _Atomic(lic_canceller *) canceller;
static _Atomic int losses;
static sem_t held_again;

/** Replaces the function of the C library, so that the test can move the clocks. */
int clock_gettime(clockid_t clock_id, struct timespec *tp) {
  int result = (int)syscall(SYS_clock_gettime, clock_id, tp);
  if (clock_id == CLOCK_BOOTTIME) tp->tv_sec += monotonic_jump_s;
  if (clock_id == CLOCK_REALTIME) tp->tv_sec += wall_jump_s;
  return result;
}

/** The library has a function of this name too. */
void json_parse(void) { abort(); }

static void note_change(void *context, lic_seat *seat, lic_state state) {
  (void)context;
  (void)seat;
  if (state == LIC_LOST) losses++;
  if (state == LIC_HOLDING) sem_post(&held_again);
}

static const lic_request one = {.size = sizeof one, .feature = "one"};

static lic_client *open_client(void) {
  lic_options options = {.size = sizeof options, .vendor = "acme", .vendor_keys = getenv("LIC_VENDOR_KEY")};
  options.timeout_ms = 60000;
  lic_client *client = NULL;
  CHECK(lic_open(&options, &client, NULL) == LIC_OK);
  return client;
}

static lic_seat *take_seat(lic_client *client) {
  lic_request request = one;
  request.wait_ms = 60000;
  request.on_change = note_change;
  lic_seat *seat = NULL;
  lic_error error;
  CHECK_FOR(error.message, lic_checkout(client, &request, &seat, &error) == LIC_OK);
  return seat;
}

/** After its cleanup, the program's OpenSSL can't be started again. The library's is another. */
static void uses_and_ends_its_own_openssl(void) {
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
}

static int count_threads(void) {
  DIR *tasks = opendir("/proc/self/task");
  CHECK(tasks != NULL);
  int count = 0;
  for (const struct dirent *task = NULL; (task = readdir(tasks)) != NULL;) count += task->d_name[0] != '.';
  closedir(tasks);
  return count;
}

/** The open descriptors that have all these flags. */
static int count_descriptors(int flags) {
  int count = 0;
  for (int descriptor = 0; descriptor < DESCRIPTORS_MAX; descriptor++) {
    int found = fcntl(descriptor, F_GETFD);
    count += found >= 0 && (found & flags) == flags;
  }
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

static void a_child_leaves_the_seat_alone(lic_client *client, lic_seat *seat) {
  lic_seat *second = NULL;
  lic_error error;
  pid_t child = fork();
  if (child == 0) {
    CHECK(!lic_holds(seat) && strcmp(lic_seat_end_reason(seat), "forked") == 0);
    CHECK(lic_checkout(client, &one, &second, &error) == LIC_FAILED && strcmp(error.code, "FORKED") == 0);
    lic_checkin(seat);
    lic_close(client);
    lic_client *own = open_client();
    CHECK(lic_checkout(own, &one, &second, &error) == LIC_DENIED);
    lic_close(own);
    exit(EXIT_SUCCESS);
  }
  int status = -1;
  CHECK(waitpid(child, &status, 0) == child && status == 0);
  CHECK(lic_checkout(client, &one, &second, &error) == LIC_DENIED);
}

/** The lease is a day, so the client's thread would not wake by itself. */
static void notices_jumps_of_the_clocks(const lic_seat *seat) {
  wall_jump_s += 10;
  CHECK(!lic_holds(seat) && sem_wait(&held_again) == 0 && lic_holds(seat) && losses == 0);
  wall_jump_s += 90000;
  monotonic_jump_s += 90000;
  CHECK(!lic_holds(seat) && sem_wait(&held_again) == 0 && losses == 1);
}

int main(int argc, char **argv) {
  CHECK(argc == 2 && sem_init(&held_again, 0, 0) == 0);
  int descriptors = count_descriptors(0);
  int inherited = descriptors - count_descriptors(FD_CLOEXEC);
  if (strcmp(argv[1], "openssl") == 0) uses_and_ends_its_own_openssl();
  lic_client *client = open_client();
  lic_seat *seat = take_seat(client);
  if (strcmp(argv[1], "process") == 0) {
    CHECK(count_threads() == 2 && count_descriptors(0) - count_descriptors(FD_CLOEXEC) == inherited);
    leaves_signals_to_the_program(client);
  }
  if (strcmp(argv[1], "fork") == 0) a_child_leaves_the_seat_alone(client, seat);
  if (strcmp(argv[1], "suspend") == 0) notices_jumps_of_the_clocks(seat);
  CHECK(lic_holds(seat));
  lic_checkin(seat);
  lic_close(client);
  CHECK(count_descriptors(0) == descriptors);
  return EXIT_SUCCESS;
}
