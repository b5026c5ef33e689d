#include <pthread.h>
#include <sys/wait.h>
#include <unistd.h>

#include "host.h"

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static sem_t called;
static lic_client *global_client;

static void take_the_mutex(void *context, lic_seat *seat, lic_state state) {
  (void)context;
  CHECK(state == LIC_LOST && sem_post(&called) == 0);
  pthread_mutex_lock(&mutex);
  CHECK(strcmp(lic_seat_end_reason(seat), "checkedIn") == 0);
  pthread_mutex_unlock(&mutex);
}

static void note_freed(void *freed) { sem_post(freed); }

void test_blocked_callback(void) {
  sem_t freed;
  CHECK(sem_init(&called, 0, 0) == 0 && sem_init(&freed, 0, 0) == 0);
  lic_client *client = open_client();
  lic_seat *other = take_seat(client);
  lic_seat *seat = take(client, (lic_request){.feature = "plenty", .on_change = take_the_mutex, .context = &freed});
  pthread_mutex_lock(&mutex);
  suspend();
  lic_holds(seat);
  CHECK(sem_wait(&called) == 0);
  // Only a heartbeat can bring the seat back.
  while (!lic_holds(seat)) usleep(1000);
  lic_checkin_nowait(seat, note_freed);
  CHECK(sem_trywait(&freed) != 0);
  pthread_mutex_unlock(&mutex);
  CHECK(sem_wait(&freed) == 0);
  // The other seat was lost and held again while its callback had to wait.
  CHECK(sem_wait(&held_again) == 0 && losses == 1);
  finish(client, other);
}

static void close_at_exit(void) { lic_close(global_client); }

static void quit(void *context, lic_seat *seat, lic_state state) {
  (void)context;
  (void)seat;
  (void)state;
  exit(EXIT_SUCCESS);
}

void test_exit_in_callback(void) {
  if (fork() == 0) {
    alarm(SECONDS_MAX);
    global_client = open_client();
    CHECK(atexit(close_at_exit) == 0);
    const lic_seat *seat = take(global_client, (lic_request){.feature = "one", .on_change = quit});
    suspend();
    lic_holds(seat);
    pause();
  }
  int status = -1;
  CHECK(wait(&status) > 0 && status == 0);
  lic_client *client = open_client();
  finish(client, take_seat(client));
}

static void close_too(void *client, lic_seat *seat, lic_state state) {
  CHECK(state == LIC_LOST && sem_post(&called) == 0);
  while (lic_seat_end_reason(seat) == NULL) usleep(1000);
  lic_close(client);
}

void test_close_in_callback(void) {
  int descriptors = count_descriptors(0);
  CHECK(sem_init(&called, 0, 0) == 0);
  lic_client *client = open_client();
  lic_seat *seat = take(client, (lic_request){.feature = "plenty", .on_change = close_too, .context = client});
  suspend();
  lic_holds(seat);
  CHECK(sem_wait(&called) == 0);
  lic_close(client);
  // The seat keeps the client alive, and with it the two descriptors of its waker.
  CHECK(count_descriptors(0) == descriptors + 2);
  lic_checkin(seat);
}
