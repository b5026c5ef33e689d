#include "api.h"
#include "network/tls.h"

enum { THREADS = 8, ROUNDS = 4, CLIENTS = 4, HANDSHAKES = 12 };

/** Enough for brief steps. */
enum { WAITERS = 200 };

struct worker {
  struct thread thread;
  lic_client *client;
  lic_seat *shared;
  lic_canceller *canceller;
  struct signal *signal;
  lic_error error;
};

static void work(void *argument) {
  const struct worker *worker = argument;
  lic_request many = request_for("many");
  lic_request render = request_for("render");
  for (int round = 0; round < ROUNDS; round++) {
    lic_seat *seat = take(worker->client, &many);
    // The struct of a newer header, whose last member this library does not know.
    struct {
      lic_consumption known;
      int64_t added;
    } used = {{.size = sizeof used}, -1};
    CHECK(lic_consume(worker->client, &render, &used.known, NULL) == LIC_OK && used.known.count == 1 &&
          used.added == 0);
    lic_seat_active(worker->shared);
    CHECK(lic_connect(worker->client, NULL, NULL) == LIC_OK && lic_is_ready(worker->client));
    CHECK(lic_holds(seat) && lic_holds(worker->shared) && lic_seat_end_reason(seat) == NULL);
    lic_checkin(seat);
  }
}

static void threads_share_a_client_and_a_seat(lic_client *client, lic_seat *shared) {
  struct worker workers[THREADS];
  for (size_t i = 0; i < THREADS; i++) {
    workers[i] = (struct worker){.client = client, .shared = shared};
    CHECK(thread_start(&workers[i].thread, work, &workers[i]));
  }
  for (size_t i = 0; i < THREADS; i++) thread_join(&workers[i].thread);
}

static void note_queued(void *signal, int32_t position) {
  CHECK(position >= 1);
  signal_raise(signal);
}

static void wait_in_queue(void *argument) {
  struct worker *worker = argument;
  lic_request request = request_for("one");
  request.wait_ms = 600000;
  request.canceller = worker->canceller;
  request.on_queued = note_queued;
  request.context = worker->signal;
  lic_checkout(worker->client, &request, &worker->shared, &worker->error);
}

static void cancelling_and_closing_end_a_wait(void) {
  struct signal queued;
  signal_init(&queued);
  lic_client *client = open_client(NULL);
  struct worker *workers = calloc(WAITERS, sizeof *workers);
  CHECK(workers != NULL);
  workers[0].canceller = lic_canceller_new(client);
  for (size_t i = 0; i < WAITERS; i++) {
    workers[i].client = client;
    workers[i].signal = &queued;
    CHECK(thread_start(&workers[i].thread, wait_in_queue, &workers[i]));
  }
  signal_await(&queued, WAITERS);
  lic_cancel(workers[0].canceller);
  thread_join(&workers[0].thread);
  lic_close(client);
  for (size_t i = 1; i < WAITERS; i++) thread_join(&workers[i].thread);
  CHECK(failure_is(&workers[0].error, "CANCELLED") && failure_is(&workers[1].error, "CLOSED"));
  lic_cancel(workers[0].canceller);
  lic_canceller_free(workers[0].canceller);
  free(workers);
}

static void check_in_when_ended(void *argument, lic_seat *seat, lic_state state) {
  struct worker *worker = argument;
  if (state != LIC_ENDED) return;
  lic_request request = request_for("many");
  CHECK(text_equal(lic_seat_end_reason(seat), "idle") && !lic_holds(seat));
  CHECK(lic_checkout(worker->client, &request, &worker->shared, NULL) == LIC_INVALID);
  CHECK(lic_health(worker->client, NULL, NULL) != LIC_HEALTH_CLOSED);
  CHECK(lic_seat_check(seat, &worker->error) == LIC_SEAT_LOST && text_equal(worker->error.reason, "idle"));
  lic_checkin(seat);
  signal_raise(worker->signal);
}

static void a_callback_may_check_in_but_not_wait(lic_client *client) {
  struct signal ended;
  signal_init(&ended);
  struct worker worker = {.client = client, .signal = &ended};
  lic_request request = request_for("brief");
  request.on_change = check_in_when_ended;
  request.context = &worker;
  lic_seat_active(take(client, &request));
  signal_await(&ended, 1);
}

/** The TLS library has state that all clients of a process share. */
static void begin_handshakes(void *unused) {
  (void)unused;
  struct tls_context *context = tls_new_context();
  struct tls *connections[HANDSHAKES];
  struct buffer plain = {0};
  for (size_t i = 0; i < HANDSHAKES; i++) {
    connections[i] = tls_new_client(context, "localhost");
    CHECK(connections[i] != NULL && tls_receive(connections[i], NULL, 0, &plain));
  }
  lic_client *client = open_client(NULL);
  lic_request request = request_for("many");
  lic_checkin(take(client, &request));
  lic_close(client);
  for (size_t i = 0; i < HANDSHAKES; i++) tls_free_client(connections[i]);
  tls_free_context(context);
}

static void threads_have_clients_of_their_own(void) {
  struct thread threads[CLIENTS];
  for (size_t i = 0; i < CLIENTS; i++) CHECK(thread_start(&threads[i], begin_handshakes, NULL));
  for (size_t i = 0; i < CLIENTS; i++) thread_join(&threads[i]);
}

void test_threads(void) {
  lic_client *client = open_client(NULL);
  lic_request one = request_for("one");
  one.wait_ms = 600000;
  lic_seat *seat = take(client, &one);
  threads_share_a_client_and_a_seat(client, seat);
  threads_have_clients_of_their_own();
  cancelling_and_closing_end_a_wait();
  a_callback_may_check_in_but_not_wait(client);
  lic_close(client);
  // A seat outlives its client.
  CHECK(!lic_holds(seat) && text_equal(lic_seat_end_reason(seat), "checkedIn"));
  CHECK(text_equal(lic_seat_feature(seat), "one") && lic_seat_licensee(seat)[0] != '\0');
  lic_checkin(seat);
}
