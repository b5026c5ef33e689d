// The threads of activation, and the lifetime of the posting function. The conformance suite has the shared rules.
#include <string.h>
#ifndef _WIN32
#include <sys/wait.h>
#include <unistd.h>
#endif

#include "api.h"
#include "client/client.h"
#include "refresh/refresher.h"
#include "service.h"

enum { THREADS = 3, ROUNDS = 4 };

struct service {
  struct buffer record;
  /** While it is set, a request blocks, and ignores its cancellation unless `obeys` is set. */
  struct atomic hangs;
  bool obeys;
  /** If it is set, the service refuses with this code. */
  const char *refusal;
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
  CHECK_FOR(post->body, strstr(post->url, "/deactivate") != NULL || strstr(post->body, "\"hostId\":\"host:") != NULL);
  char refusal[SENTENCE_SIZE];
  text_format(refusal, sizeof refusal, "{\"error\":{\"code\":\"%s\",\"message\":\"No.\"}}",
              service->refusal == NULL ? "" : service->refusal);
  int32_t status = answer_with(service->refusal == NULL ? service->record.bytes : refusal, post);
  if (service->refusal != NULL) status = 403;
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
      .proxy = "http://for-servers.example:1",
      .activation_proxy = "http://a:b%40@proxy.example/",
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

static struct last_attempt last_attempt_of(lic_client *client) {
  struct record *record = activations_read(&client->activations);
  struct last_attempt last = activations_attempt(&client->activations, record);
  records_free(record);
  return last;
}

static void save_attempt(lic_client *client, struct last_attempt attempt) {
  struct record *record = activations_read(&client->activations);
  activations_save_attempt(&client->activations, record, &attempt);
  records_free(record);
}

/** Leaves an activation that is due, and a seat whose checkout has found the hour taken. */
static lic_seat *hold_due_seat(struct service *service) {
  lic_request request = request_for("solve");
  CHECK(lic_activate(open_with(service, 0), "KEY", NULL, NULL, NULL, NULL) == LIC_OK);
  save_attempt(service->client, (struct last_attempt){.at_ms = system_now().wall_ms});
  lic_seat *seat = take(service->client, &request);
  CHECK(atomic_get(&service->begun) == 1);
  return seat;
}

/** A program that exited after its last checkin crashed, since the function was still inside its HTTP library. */
static void ends_the_request_with_the_last_seat(void) {
  struct service service = {.obeys = true};
  lic_request request = request_for("solve");
  lic_seat *first = hold_due_seat(&service);
  lic_client *client = service.client;
  lic_seat *last = take(client, &request);
  save_attempt(client, (struct last_attempt){.at_ms = 0});
  atomic_set(&service.hangs, true);
  client_lock(client);
  CHECK(client->refresher.due_ms <= client->clock.now.monotonic_ms + 600000);
  client->refresher.due_ms = client->clock.now.monotonic_ms + 50;
  client_unlock(client);
  await_count(&service.begun, 2);
  lic_checkin(first);
  CHECK(atomic_get(&service.returned) == 1 && last_attempt_of(client).process_id[0] != '\0');
  lic_checkin(last);
  CHECK(atomic_get(&service.returned) == 2);
  // The attempt has taken the hour, although it was cut short.
  while (last_attempt_of(client).process_id[0] != '\0') yield();
  lic_checkin(take(client, &request));
  CHECK(atomic_get(&service.begun) == 2 && last_attempt_of(client).code[0] == '\0');
  close_with(&service);
}

static void ends_the_request_with_the_last_call(void) {
  struct service service = {.obeys = true};
  struct thread caller;
  atomic_set(&service.hangs, true);
  service.canceller = lic_canceller_new(open_with(&service, 0));
  CHECK(thread_start(&caller, activate, &service));
  await_count(&service.begun, 1);
  lic_cancel(service.canceller);
  thread_join(&caller);
  CHECK(failure_is(&service.error, "CANCELLED") && atomic_get(&service.returned) == 1);
  lic_canceller_free(service.canceller);
  close_with(&service);
}

static void expect_problem(void *code, const lic_activation *activation) {
  CHECK(text_equal(activation->problem, code));
}

static void shares_the_last_attempt(void) {
  struct service first = {0};
  struct service second = {0};
  lic_request request = request_for("solve");
  lic_checkin(hold_due_seat(&first));
  save_attempt(first.client, (struct last_attempt){.at_ms = JSON_WHOLE_MAX});
  first.refusal = "SALE_ENDED";
  lic_seat *seat = take(first.client, &request);
  while (last_attempt_of(first.client).code[0] == '\0') yield();
  lic_checkin(seat);
  lic_client *client = open_with(&second, 0);
  lic_checkin(take(client, &request));
  CHECK(atomic_get(&first.begun) == 2 && atomic_get(&second.begun) == 0);
  CHECK(lic_list_activations(client, expect_problem, "SALE_ENDED", NULL) == LIC_OK);
  second.refusal = "NEEDS_CLERK";
  CHECK(lic_refresh(client, NULL, NULL) == LIC_DENIED && text_equal(last_attempt_of(client).refusal, "SALE_ENDED"));
  second.refusal = NULL;
  CHECK(lic_refresh(client, NULL, NULL) == LIC_OK &&
        lic_list_activations(client, expect_problem, NULL, NULL) == LIC_OK);
  CHECK(lic_refresh(first.client, NULL, NULL) == LIC_DENIED);
  CHECK(lic_activate(client, "KEY", NULL, expect_problem, NULL, NULL) == LIC_OK);
  close_with(&second);
  close_with(&first);
}

static void await_refreshes(lic_client *client) {
  for (bool is_idle = false; !is_idle; yield()) {
    client_lock(client);
    is_idle = refresher_is_idle(client);
    client_unlock(client);
  }
}

/** Returns the pause after a denial. */
static int64_t probe(const struct service *service) {
  lic_request request = request_for("optional");
  lic_seat *seat = NULL;
  lic_error error;
  CHECK(lic_checkout(service->client, &request, &seat, &error) == LIC_DENIED && failure_is(&error, "UNKNOWN_FEATURE"));
  return last_attempt_of(service->client).pause_ms;
}

static void pauses_between_refreshes_for_a_missing_feature(void) {
  static const int64_t minutes[] = {1, 2, 4, 8, 16, 32, 60, 60};
  struct service service = {0};
  lic_request request = request_for("solve");
  CHECK(lic_activate(open_with(&service, JSON_WHOLE_MAX), "KEY", NULL, NULL, NULL, NULL) == LIC_OK);
  // The seat keeps a slow request from being cut short.
  lic_seat *seat = take(service.client, &request);
  for (size_t i = 0; i < sizeof minutes / sizeof *minutes; i++) {
    probe(&service);
    await_count(&service.returned, (int64_t)i + 2);
    await_refreshes(service.client);
    int64_t pause_ms = probe(&service);
    CHECK(pause_ms == minutes[i] * 60000 && atomic_get(&service.begun) == (int64_t)i + 2);
    save_attempt(service.client, (struct last_attempt){.at_ms = system_now().wall_ms - pause_ms, .pause_ms = pause_ms});
  }
  CHECK(lic_refresh(service.client, NULL, NULL) == LIC_OK && last_attempt_of(service.client).pause_ms == 3600000);
  CHECK(lic_activate(service.client, "KEY", NULL, NULL, NULL, NULL) == LIC_OK);
  CHECK(last_attempt_of(service.client).pause_ms == 0);
  lic_checkin(seat);
  close_with(&service);
}

static int32_t fail_either_way(void *context, lic_post *post) {
  (void)context;
  CHECK(post->timeout_ms <= (post->proxy[0] == '\0' ? 30000 : 15000));
  lic_post_fail(post, post->proxy[0] == '\0' ? "no route" : post->proxy);
  return 0;
}

static void find_proxy(const char *url, char proxy[LIC_PROXY_SIZE]) {
  if (text_equal(url, "https://vendor.example")) text_copy(proxy, LIC_PROXY_SIZE, "ivo:r@ven22@site.example:1");
}

static lic_error activate_by_the_system(const char *url) {
  lic_error error;
  lic_client *client = open_local((lic_options){.activation = url, .find_proxy = find_proxy, .post = fail_either_way});
  // The unit tests read the variables, and this machine's must not count.
  client->poster.proxies.of_variable = (struct proxy){0};
  buffer_free(&client->poster.proxies.exempt);
  text_copy(client->poster.proxies.advice, sizeof client->poster.proxies.advice, "Name a proxy.");
  CHECK(lic_activate(client, "KEY", NULL, NULL, NULL, &error) == LIC_UNAVAILABLE);
  lic_close(client);
  return error;
}

static void tries_directly_after_the_proxy_of_the_site(void) {
  lic_error error = activate_by_the_system("https://vendor.example");
  CHECK_FOR(error.message, strstr(error.message, "the system, http://***@site.example:1; directly, no route.") != NULL);
  error = activate_by_the_system("https://other.example");
  CHECK_FOR(error.message, strstr(error.message, "is unavailable: no route. Name a proxy.") != NULL);
}

static void advises_a_key(void) {
  struct service service = {0};
  lic_request request = request_for("solve");
  lic_seat *seat = NULL;
  lic_error error;
  CHECK(lic_checkout(open_with(&service, 0), &request, &seat, &error) == LIC_INVALID);
  CHECK_FOR(error.message, text_starts_with(error.message, "This product is not activated. If you have a license key"));
  CHECK_FOR(error.message, strstr(error.message, "page at https://vendor.example/keys. No license servers") != NULL);
  close_with(&service);
}

static void use_key(void *client) {
  lic_request request = request_for("solve");
  for (int i = 0; i < ROUNDS; i++) {
    lic_error error;
    lic_seat *seat = NULL;
    CHECK_FOR(error.message, lic_activate(client, "KEY", NULL, NULL, NULL, &error) == LIC_OK);
    lic_checkout(client, &request, &seat, NULL);
    CHECK_FOR(error.message, lic_refresh(client, NULL, &error) == LIC_OK || failure_is(&error, "NOT_ACTIVATED"));
    CHECK_FOR(error.message, !lic_deactivate(client, "TRIAL", NULL, &error) || failure_is(&error, "NOT_ACTIVATED"));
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
  options.activation_proxy = "socks5://proxy.example";
  CHECK(lic_open(&options, &client, &error) == LIC_INVALID && text_equal(error.reason, "activation_proxy"));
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
  ends_the_request_with_the_last_call();
  ends_the_request_with_the_last_seat();
  shares_the_last_attempt();
  pauses_between_refreshes_for_a_missing_feature();
  tries_directly_after_the_proxy_of_the_site();
  serves_many_threads();
  advises_a_key();
}
