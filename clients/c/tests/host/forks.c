#include <pthread.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include "host.h"

static sem_t fork_now;
static atomic_bool has_started;

void test_fork(void) {
  int descriptors = count_descriptors(0);
  lic_client *client = open_client();
  lic_seat *seat = take_seat(client);
  lic_seat *second = NULL;
  lic_error error;
  pid_t child = fork();
  if (child == 0) {
    CHECK(count_descriptors(0) == descriptors);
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
  finish(client, seat);
}

static void *use_a_seat(void *unused) {
  lic_client *client = open_client();
  finish(client, take(client, (lic_request){.feature = "plenty"}));
  has_started = true;
  sem_post(&fork_now);
  return unused;
}

/** It can't wait for the fork, which has to wait for this thread. */
static void invite_a_fork(void) {
  sem_post(&fork_now);
  usleep(10000);
}

/** OpenSSL and the resolver set themselves up in the first calls, under their locks. */
void test_fork_at_start(void) {
  pthread_t thread;
  faults.under_lock = invite_a_fork;
  CHECK(sem_init(&fork_now, 0, 0) == 0 && pthread_create(&thread, NULL, use_a_seat, NULL) == 0);
  while (sem_wait(&fork_now) == 0 && !has_started) {
    if (fork() != 0) continue;
    faults.under_lock = NULL;
    alarm(SECONDS_MAX);
    use_a_seat(NULL);
    _exit(EXIT_SUCCESS);
  }
  for (int status = 0; wait(&status) > 0;) CHECK(status == 0);
  CHECK(pthread_join(thread, NULL) == 0);
}

/** The holder is killed, and its child lives until this process closes the pipe. */
void test_orphan(void) {
  const lic_request tied = {.feature = "tied"};
  int ends[2];
  int status = 0;
  CHECK(pipe(ends) == 0);
  if (fork() == 0) {
    take(open_client(), tied);
    if (fork() != 0) raise(SIGKILL);
    close(ends[1]);
    _exit((int)read(ends[0], &status, 1));
  }
  CHECK(wait(&status) > 0 && WTERMSIG(status) == SIGKILL);
  lic_client *client = open_client();
  finish(client, take(client, tied));
  close(ends[0]);
  close(ends[1]);
}
