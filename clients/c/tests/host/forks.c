#include <pthread.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include "host.h"

enum { CHILDREN_MAX = 40 };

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
  return unused;
}

/** OpenSSL sets itself up in the first calls, under its locks. */
void test_fork_at_start(void) {
  pthread_t thread;
  CHECK(pthread_create(&thread, NULL, use_a_seat, NULL) == 0);
  for (int i = 0; i < CHILDREN_MAX && !has_started; i++) {
    if (fork() != 0) continue;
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
