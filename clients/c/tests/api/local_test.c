// Licenses without servers.
#include "api.h"
#include "client/client.h"
#include "system/files.h"

enum { CLIENTS = 2, THREADS = 4, ROUNDS = 3, TRIAL_SEATS = 2, TRIAL_BYTES_MAX = 65536 };

#define STORE "st\xC3\xB6re" SLASH "licenses.store"

lic_client *open_local(lic_options options) {
  options.size = sizeof options;
  options.vendor = "acme";
  options.vendor_keys = getenv("LIC_VENDOR_KEY");
  lic_client *client = NULL;
  lic_error error;
  CHECK_FOR(error.message, lic_open(&options, &client, &error) == LIC_OK);
  return client;
}

static bool is_between_checks(const lic_client *client, const void *unused) {
  (void)unused;
  return client->health.due_ms > client->clock.now.monotonic_ms && !client->health.worker.is_working;
}

lic_health_state health_after_check(lic_client *client, lic_error *error) {
  bool is_first = !client->health.is_watched;
  lic_health(client, NULL, NULL);
  client_lock(client);
  client_await(client, is_between_checks, NULL, NEVER_MS);
  if (!is_first) client->health.due_ms = 0;
  client_wake_waiters(client);
  client_await(client, is_between_checks, NULL, NEVER_MS);
  client_unlock(client);
  return lic_health(client, NULL, error);
}

static void expect_no_seats(lic_client *client, const char *feature) {
  lic_request request = request_for(feature);
  lic_seat *seat = NULL;
  lic_error error;
  CHECK_FOR(error.message,
            lic_checkout(client, &request, &seat, &error) == LIC_DENIED && failure_is(&error, "NO_SEATS"));
}

struct worker {
  struct thread thread;
  lic_client *client;
  struct atomic *held;
  int64_t expires_at_ms;
};

static void check_expiry(void *worker, const lic_feature *feature) {
  CHECK(feature->expires_at_ms == ((const struct worker *)worker)->expires_at_ms);
}

static void work(void *argument) {
  struct worker *worker = argument;
  lic_request request = request_for("solve");
  request.wait_ms = 600000;
  for (int round = 0; round < ROUNDS; round++) {
    lic_seat *seat = take(worker->client, &request);
    lic_error error;
    CHECK(atomic_add(worker->held, 1) < TRIAL_SEATS && lic_seat_expires_at_ms(seat) == worker->expires_at_ms);
    CHECK_FOR(error.message, lic_list_features(worker->client, check_expiry, worker, &error) == LIC_OK);
    CHECK(lic_holds(seat));
    atomic_add(worker->held, -1);
    lic_checkin(seat);
  }
}

static void threads_and_clients_share_the_count(lic_client *const *clients, int64_t expires_at_ms) {
  static struct atomic held;
  struct worker workers[THREADS];
  for (size_t i = 0; i < THREADS; i++) {
    workers[i] = (struct worker){.client = clients[i % CLIENTS], .held = &held, .expires_at_ms = expires_at_ms};
    CHECK(thread_start(&workers[i].thread, work, &workers[i]));
  }
  for (size_t i = 0; i < THREADS; i++) thread_join(&workers[i].thread);
}

static void check_in_when_queued(void *seat, int32_t position) {
  CHECK(position == 1);
  lic_checkin(seat);
}

static void a_wait_for_a_local_seat_is_measured(lic_client *client, lic_seat *all) {
  lic_request request = request_for("solve");
  request.wait_ms = 600000;
  request.on_queued = check_in_when_queued;
  request.context = all;
  request.user = "bob";
  CHECK(lic_seat_waited_ms(all) == 0);
  lic_seat *seat = take(client, &request);
  CHECK(lic_seat_waited_ms(seat) > 0);
  lic_checkin(seat);
}

static void connecting_starts_no_trial(lic_client *client) {
  char server[LIC_NAME_SIZE];
  lic_error error;
  CHECK_FOR(error.message, lic_connect(client, NULL, &error) == LIC_OK && !file_exists(STORE));
  CHECK(lic_health(client, server, &error) == LIC_HEALTH_AVAILABLE && server[0] == '\0' && error.status == LIC_OK);
}

struct buffer read_trial(void) {
  struct buffer trial = {0};
  const char *path = getenv("LIC_TRIAL");
  CHECK(path != NULL && file_read(path, TRIAL_BYTES_MAX, &trial) == 0);
  return trial;
}

void test_trial(void) {
  struct buffer trial = read_trial();
  CHECK(file_remove(STORE) == 0);
  lic_options options = {.trial = trial.bytes, .license_store = STORE};
  lic_client *clients[CLIENTS] = {open_local(options), open_local(options)};
  buffer_free(&trial);
  connecting_starts_no_trial(clients[0]);
  lic_request all = request_for("solve");
  all.count = TRIAL_SEATS;
  lic_seat *seat = take(clients[0], &all);
  int64_t expires_at_ms = lic_seat_expires_at_ms(seat);
  CHECK(text_equal(lic_seat_source(seat), "trial") && expires_at_ms > system_now().wall_ms);
  expect_no_seats(clients[1], "solve");
  a_wait_for_a_local_seat_is_measured(clients[1], seat);
  threads_and_clients_share_the_count(clients, expires_at_ms);
  for (size_t i = 0; i < CLIENTS; i++) lic_close(clients[i]);
}

void test_single_seat(void) {
  lic_options options = {.local_licenses = 1};
  lic_client *clients[CLIENTS] = {open_local(options), open_local(options)};
  lic_request request = request_for("one");
  lic_seat *seat = take(clients[0], &request);
  CHECK(lic_holds(seat) && text_equal(lic_seat_source(seat), "file"));
  printf("%s", lic_seat_source_path(seat));
  expect_no_seats(clients[1], "one");
  lic_checkin(seat);
  for (size_t i = 0; i < CLIENTS; i++) lic_close(clients[i]);
}
