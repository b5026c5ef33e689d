// The threads of activation, and the lifetime of the posting function. The conformance suite has the shared rules.
#ifndef _WIN32
#include <sys/wait.h>
#include <unistd.h>
#endif

#include "activation/record_files.h"
#include "api.h"
#include "api/client.h"
#include "service.h"

enum { THREADS = 3, ROUNDS = 4 };

struct service {
  struct buffer record;
  /** While it is set, a request blocks, and ignores its cancellation unless `obeys` is set. */
  struct atomic hangs;
  bool obeys;
  struct atomic begun;
  struct atomic returned;
  struct atomic freed;
  lic_client *client;
  lic_canceller *canceller;
  lic_error error;
};

static void yield(void) {
  struct monitor monitor;
  monitor_init(&monitor);
  monitor_lock(&monitor);
  monitor_wait(&monitor, 1);
  monitor_unlock(&monitor);
  monitor_free(&monitor);
}

static void await_count(const struct atomic *counter, int64_t count) {
  while (atomic_get(counter) < count) yield();
}

static int32_t serve(void *context, lic_post *post) {
  struct service *service = context;
  atomic_add(&service->begun, 1);
  while (atomic_get(&service->hangs) && !(service->obeys && lic_post_is_cancelled(post))) yield();
  CHECK_FOR(post->url, text_starts_with(post->url, "https://vendor.example/keys/v1/") && post->body[0] == '{');
  CHECK_FOR(post->proxy, text_equal(post->proxy, "http://a:b%40@proxy.example:80"));
  int32_t status = answer_with(service->record.bytes, post);
  atomic_add(&service->returned, 1);
  return status;
}

static void free_service(void *context) {
  struct service *service = context;
  CHECK(atomic_get(&service->begun) == atomic_get(&service->returned) && atomic_get(&service->freed) == 0);
  buffer_free(&service->record);
  atomic_add(&service->freed, 1);
}

static lic_client *open_with(struct service *service, int64_t refresh_at_ms) {
  service->record = make_record(refresh_at_ms);
  service->client = open_local((lic_options){
      .activation = "https://vendor.example/keys//",
      .proxy = "http://a:b%40@proxy.example/",
      .license_store = "activation.store",
      .post = serve,
      .post_context = service,
      .free_post_context = free_service,
  });
  return service->client;
}

static void close_with(struct service *service) {
  lic_close(service->client);
  await_count(&service->freed, 1);
}

static void activate(void *argument) {
  struct service *service = argument;
  lic_activate(service->client, "KEY", service->canceller, NULL, NULL, &service->error);
}

static void check_fork(lic_client *client) {
#ifdef _WIN32
  (void)client;
#else
  int status = 0;
  pid_t child = fork();
  if (child == 0) {
    lic_error error;
    lic_refresh(client, NULL, &error);
    lic_close(client);
    _exit(failure_is(&error, "FORKED") ? EXIT_SUCCESS : EXIT_FAILURE);
  }
  CHECK(waitpid(child, &status, 0) == child && status == 0);
#endif
}

static void survives_a_stuck_function(void) {
  struct service service = {0};
  struct thread caller;
  atomic_set(&service.hangs, true);
  service.canceller = lic_canceller_new(open_with(&service, JSON_WHOLE_MAX));
  CHECK(thread_start(&caller, activate, &service));
  await_count(&service.begun, 1);
  lic_cancel(service.canceller);
  thread_join(&caller);
  CHECK(failure_is(&service.error, "CANCELLED"));
  lic_canceller_free(service.canceller);
  service.canceller = NULL;
  check_fork(service.client);

  CHECK(thread_start(&caller, activate, &service));
  await_count(&service.begun, 2);
  lic_close(service.client);
  thread_join(&caller);
  CHECK(failure_is(&service.error, "CLOSED") && atomic_get(&service.freed) == 0);
  atomic_set(&service.hangs, false);
  await_count(&service.freed, 1);
}

static bool is_round_over(const lic_client *client, const void *unused) {
  (void)unused;
  return !client->refresher.worker.is_working && client->refresher.due_ms > client->clock.now.monotonic_ms;
}

static void refreshes_in_a_later_round(void) {
  struct service first = {0};
  struct service second = {.obeys = true};
  lic_request request = request_for("solve");
  // The record is due at once, which pauses it.
  CHECK(lic_activate(open_with(&first, 0), "KEY", NULL, NULL, NULL, NULL) == LIC_OK);
  atomic_set(&second.hangs, true);
  lic_client *client = open_with(&second, 0);
  lic_checkin(take(client, &request));
  client_lock(client);
  client_await(client, is_round_over, NULL, NEVER_MS);
  CHECK(atomic_get(&second.begun) == 0 && client->refresher.due_ms <= client->clock.now.monotonic_ms + 600000);
  record_files_write_pause(&client->site, "TRIAL", LONG_AGO_MS);
  client->refresher.due_ms = system_now().monotonic_ms + 50;
  client_unlock(client);
  await_count(&second.begun, 1);
  lic_checkin(take(client, &request));
  close_with(&second);
  CHECK(record_files_read_pause(&first.client->site, "TRIAL") == LONG_AGO_MS);
  close_with(&first);
}

static void use_key(void *client) {
  lic_request request = request_for("solve");
  for (int i = 0; i < ROUNDS; i++) {
    lic_error error;
    lic_seat *seat = NULL;
    CHECK_FOR(error.message, lic_activate(client, "KEY", NULL, NULL, NULL, &error) == LIC_OK);
    lic_checkout(client, &request, &seat, NULL);
    CHECK_FOR(error.message, lic_refresh(client, NULL, &error) == LIC_OK || failure_is(&error, "NOT_ACTIVATED"));
    CHECK_FOR(error.message, !lic_deactivate(client, NULL, NULL, &error) || failure_is(&error, "NOT_ACTIVATED"));
    CHECK(seat == NULL || lic_holds(seat));
    lic_checkin(seat);
  }
}

static void serves_many_threads(void) {
  struct service service = {0};
  struct thread threads[THREADS];
  lic_client *client = open_with(&service, JSON_WHOLE_MAX);
  for (size_t i = 0; i < THREADS; i++) CHECK(thread_start(&threads[i], use_key, client));
  for (size_t i = 0; i < THREADS; i++) thread_join(&threads[i]);
  CHECK(lic_refresh(client, NULL, &service.error) && failure_is(&service.error, "NOT_ACTIVATED"));
  close_with(&service);
}

static void checks_options(void) {
  lic_options options = {.size = sizeof options, .vendor = "acme", .vendor_keys = getenv("LIC_VENDOR_KEY")};
  lic_client *client = NULL;
  lic_error error;
  options.activation = "HTTP://LocalHost:1";
  CHECK(lic_open(&options, &client, &error) == LIC_INVALID && text_equal(error.reason, "post"));
  options.post = serve;
  options.post_context = &options;
  CHECK(lic_open(&options, &client, &error) == LIC_INVALID && text_equal(error.reason, "free_post_context"));
  // Neither function may be called from here on: they would crash with this context.
  options.free_post_context = free;
  char url[NAME_SIZE];
  options.activation = url;
  const char *urls =
      "http://127.0.0.1.a http://127.0.0.08 http://127.0.0.256 http://127.0 http://localhost\\.a https://";
  while (text_next_entry(&urls, " ", url, sizeof url))
    CHECK_FOR(url, lic_open(&options, &client, &error) == LIC_INVALID && text_equal(error.reason, "activation"));
  client = open_local((lic_options){.activation = "http://[::1]:1", .post = serve, .offline = 1});
  CHECK(lic_activate(client, "KEY", NULL, NULL, NULL, &error) == LIC_UNAVAILABLE);
  CHECK(lic_activate(client, NULL, NULL, NULL, NULL, &error) == LIC_INVALID);
  CHECK(lic_list_activations(client, NULL, NULL, &error) == LIC_INVALID);
  CHECK(lic_activation_request(client, "KEY", NULL, &error) == LIC_INVALID);
  lic_close(client);
}

void test_activation(void) {
  checks_options();
  survives_a_stuck_function();
  refreshes_in_a_later_round();
  serves_many_threads();
}
