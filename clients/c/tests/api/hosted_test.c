// The records and threads of hosted seats, while their address is unreachable. The conformance suite has a server.
#include "api.h"
#include "borrow/borrow_issuer.h"
#include "client/client.h"
#include "hosted_service.h"
#include "refresh/hosted_keys.h"
#include "refresh/hosted_refresh.h"

enum { THREADS = 3, LONG_PAUSE_MS = 100000 };

struct service {
  char record[SENTENCE_SIZE];
  /** If it is set, the service refuses with this code. */
  const char *refusal;
  struct atomic requests;
  lic_client *client;
};

static int32_t serve(void *context, lic_post *post) {
  struct service *service = context;
  atomic_add(&service->requests, 1);
  CHECK_FOR(post->url, strstr(post->url, "/deactivate") == NULL);
  if (strstr(post->url, "/activate") != NULL)
    CHECK_FOR(post->body, strstr(post->body, "\"key\":\"KEY\"") && strstr(post->body, "\"hosted\":true"));
  if (service->refusal == NULL) return answer_with(service->record, post);
  char refusal[SENTENCE_SIZE];
  text_format(refusal, sizeof refusal, "{\"error\":{\"code\":\"%s\",\"message\":\"No.\"}}", service->refusal);
  answer_with(refusal, post);
  return 403;
}

static void keep_service(void *context) { (void)context; }

static lic_client *open_with(struct service *service) {
  write_hosted_record(service->record, closed_port(), 1);
  service->client = open_local((lic_options){
      .activation = "https://vendor.example",
      .post = serve,
      .post_context = service,
      .free_post_context = keep_service,
  });
  return service->client;
}

static lic_error expect_failure(lic_client *client, const char *code, const char *text) {
  lic_request request = request_for("solve");
  lic_seat *seat = NULL;
  lic_error error;
  request.fail_fast = 1;
  lic_checkout(client, &request, &seat, &error);
  CHECK_FOR(error.message, failure_is(&error, code) && strstr(error.message, text) != NULL);
  CHECK_FOR(error.message, strstr(error.message, HOSTED_SECRET) == NULL);
  return error;
}

static void count_hosted(void *count, const lic_activation *activation) {
  CHECK(activation->is_hosted && !activation->is_running_out && activation->file_ends_at_ms == 0);
  ++*(int *)count;
}

static int count_activations(lic_client *client) {
  int count = 0;
  CHECK(lic_list_activations(client, count_hosted, &count, NULL) == LIC_OK);
  return count;
}

/** Moves the last attempt into the past, and returns its pause. */
static int64_t let_pass(lic_client *client, int64_t ms) {
  struct record *record = activations_read_hosted(&client->activations);
  struct last_attempt last = activations_attempt(&client->activations, record);
  last.at_ms -= ms;
  activations_save_attempt(&client->activations, record, &last);
  records_free(record);
  return last.pause_ms;
}

static void deactivate_and_close(lic_client *client) {
  CHECK(lic_deactivate(client, "H1", NULL, NULL) == LIC_OK && count_activations(client) == 0);
  lic_close(client);
}

static void saves_the_known_fields(void) {
  struct service service = {0};
  lic_client *client = open_with(&service);
  CHECK(lic_activate(client, "KEY", NULL, NULL, NULL, NULL) == LIC_OK && count_activations(client) == 1);
  struct record *record = activations_read_hosted(&client->activations);
  CHECK(text_equal(record->stem, "hosted-H1") && json_member(&record->fields, "unknown") == NULL);
  const struct json *origin = json_member(&record->fields, "service");
  CHECK(json_is(origin, "url", "https://vendor.example"));
  CHECK(json_includes(json_list(origin, "vendorKeys"), getenv("LIC_VENDOR_KEY")));
  records_free(record);
  deactivate_and_close(client);
}

static void expect_outage(void *client) { expect_failure(client, "NO_SERVER", "The hosted seats are unreachable."); }

static void threads_share_a_refresh_whose_pause_doubles(void) {
  struct service service = {0};
  struct thread threads[THREADS];
  lic_client *client = open_with(&service);
  CHECK(lic_activate(client, "KEY", NULL, NULL, NULL, NULL) == LIC_OK);
  for (size_t i = 0; i < THREADS; i++) CHECK(thread_start(&threads[i], expect_outage, client));
  for (size_t i = 0; i < THREADS; i++) thread_join(&threads[i]);
  CHECK(atomic_get(&service.requests) == 2);
  int64_t first_ms = let_pass(client, 10000);
  expect_outage(client);
  int64_t second_ms = let_pass(client, 0);
  CHECK(atomic_get(&service.requests) == 3 && first_ms >= 8000 && first_ms <= 10000);
  CHECK(second_ms >= 16000 && second_ms <= 20000);
  deactivate_and_close(client);
}

static void a_refresh_keeps_only_the_pause_of_the_last_hour(void) {
  struct service service = {0};
  lic_client *client = open_with(&service);
  CHECK(lic_activate(client, "KEY", NULL, NULL, NULL, NULL) == LIC_OK);
  expect_outage(client);
  int64_t pause_ms = let_pass(client, 300000);
  CHECK(pause_ms > 0 && lic_refresh(client, NULL, NULL) == LIC_OK && let_pass(client, 3600001) == pause_ms);
  CHECK(lic_refresh(client, NULL, NULL) == LIC_OK && let_pass(client, 0) == 0);
  deactivate_and_close(client);
}

static void follows_a_move_and_explains_refusals(void) {
  struct service service = {0};
  lic_client *client = open_with(&service);
  CHECK(lic_activate(client, "KEY", NULL, NULL, NULL, NULL) == LIC_OK);
  int port = closed_port();
  char address[NAME_SIZE];
  text_format(address, sizeof address, "tls://127.0.0.1:%d", port);
  write_hosted_record(service.record, port, 2);
  expect_failure(client, "NO_SERVER", address);
  service.refusal = "NEEDS_CLERK";
  let_pass(client, 300000);
  expect_failure(client, "NO_SERVER", "The hosted seats of activation H1 are paused. No.");
  CHECK(let_pass(client, 0) <= 10000);
  service.refusal = "SALE_ENDED";
  let_pass(client, 300000);
  CHECK(expect_failure(client, "SALE_ENDED", "The hosted seats of activation H1 have ended. No.").status == LIC_DENIED);
  service.refusal = "LICENSE_KEY_UNKNOWN";
  let_pass(client, 300000);
  expect_failure(client, "LICENSE_KEY_UNKNOWN", "for the new key");
  service.refusal = NULL;
  CHECK(lic_activate(client, "KEY", NULL, NULL, NULL, NULL) == LIC_OK && let_pass(client, 0) == 0);
  expect_outage(client);
  deactivate_and_close(client);
}

/** The last request has failed so long ago, and has begun a long pause. */
static void pause_since(lic_client *client, int64_t age_ms) {
  struct last_attempt last = {.at_ms = system_now().wall_ms - age_ms,
                              .pause_ms = LONG_PAUSE_MS,
                              .is_unsuccessful = true,
                              .code = "ACTIVATION_UNAVAILABLE",
                              .message = "It was down."};
  struct record *record = activations_read_hosted(&client->activations);
  if (record != NULL) activations_save_attempt(&client->activations, record, &last);
  records_free(record);
  client_lock(client);
  client->hosted.first->last = last;
  client_unlock(client);
}

/** Each call from here on counts as one during which the server has refused the proof. */
static void refuse_proofs(lic_client *client) {
  client_lock(client);
  client->hosted.first->triad->refused_ms = NEVER_MS;
  client_unlock(client);
}

static int64_t known_pause_ms(lic_client *client) {
  client_lock(client);
  int64_t pause_ms = client->hosted.first->last.pause_ms;
  client_unlock(client);
  return pause_ms;
}

static void a_refused_call_asks_during_the_pause(bool has_variable) {
  struct service service = {0};
  set_key_variable(has_variable ? "KEY" : "");
  lic_client *client = open_with(&service);
  set_key_variable("");
  CHECK(has_variable || lic_activate(client, "KEY", NULL, NULL, NULL, NULL) == LIC_OK);
  expect_outage(client);
  service.refusal = "SALE_ENDED";
  pause_since(client, 10000);
  expect_outage(client);
  refuse_proofs(client);
  pause_since(client, 0);
  expect_failure(client, "NO_SERVER", "could not give a reason. It was down.");
  CHECK(atomic_get(&service.requests) == 2);
  pause_since(client, 10000);
  expect_failure(client, "SALE_ENDED", "have ended. No.");
  CHECK(atomic_get(&service.requests) == 3 && known_pause_ms(client) == LONG_PAUSE_MS);
  CHECK(has_variable || lic_deactivate(client, "H1", NULL, NULL) == LIC_OK);
  lic_close(client);
}

static void takes_the_key_in_the_variable(void) {
  struct service service = {0};
  struct service refusing = {.refusal = "LICENSE_KEY_WRONG_KIND"};
  set_key_variable(" KEY\n");
  lic_client *client = open_with(&service);
  open_with(&refusing);
  set_key_variable("");
  CHECK(count_activations(client) == 0 && atomic_get(&service.requests) == 0);
  expect_failure(client, "NO_SERVER", "The addresses are from the key in ACME_LICENSE_KEY.");
  expect_outage(client);
  CHECK(count_activations(client) == 0 && atomic_get(&service.requests) == 2);
  CHECK(expect_failure(refusing.client, refusing.refusal, "No hosted seats were found").status == LIC_DENIED);
  expect_failure(refusing.client, refusing.refusal, "No hosted seats were found");
  CHECK(atomic_get(&refusing.requests) == 1);
  lic_close(refusing.client);
  lic_close(client);
}

static void asks_again_for_a_sale_that_is_being_moved(void) {
  struct service service = {.refusal = "NEEDS_CLERK"};
  set_key_variable("KEY");
  lic_client *client = open_with(&service);
  set_key_variable("");
  for (int call = 1; call <= 2; call++) {
    expect_failure(client, "NO_SERVER", "The hosted seats of the key in ACME_LICENSE_KEY are paused. No.");
    CHECK(atomic_get(&service.requests) == call);
  }
  lic_close(client);
}

struct keeper {
  struct service service;
  lic_seat *seat;
  int64_t requests_before_poll;
};

static bool has_no_refresh(const lic_client *client, const void *unused) {
  (void)unused;
  return !hosted_refresh_is_busy(client->hosted.first);
}

static void await_refresh(lic_client *client) {
  client_lock(client);
  client_await(client, has_no_refresh, NULL, NEVER_MS);
  client_unlock(client);
}

/** Lets the next poll try the hosted key after its pause, and then succeed at the local license. */
static void forget_outage_and_check_in(void *context, int32_t position) {
  (void)position;
  struct keeper *holder = context;
  lic_client *client = holder->service.client;
  await_refresh(client);
  client_lock(client);
  client->hosted.first->outage_until_ms = 0;
  client->hosted.first->last.pause_ms = 0;
  client_unlock(client);
  holder->requests_before_poll = atomic_get(&holder->service.requests);
  CHECK(holder->requests_before_poll >= 2);
  lic_checkin(holder->seat);
}

/** Without a refusal, the key gets a record whose address is unreachable. */
static void the_poll_of_a_waiting_checkout_does_not_post_the_key(const char *refusal) {
  struct keeper holder = {.service = {.refusal = refusal}};
  write_hosted_record(holder.service.record, closed_port(), 1);
  set_key_variable("KEY");
  lic_client *client = open_local((lic_options){
      .servers = getenv("LIC_TRIAL"),
      .license_store = "polls.store",
      .activation = "https://vendor.example",
      .post = serve,
      .post_context = &holder.service,
      .free_post_context = keep_service,
  });
  set_key_variable("");
  holder.service.client = client;
  lic_request request = request_for("solve");
  request.count = 2;
  request.fail_fast = 1;
  holder.seat = take(client, &request);
  request.wait_ms = 600000;
  request.on_queued = forget_outage_and_check_in;
  request.context = &holder;
  holder.seat = take(client, &request);
  await_refresh(client);
  CHECK(atomic_get(&holder.service.requests) == holder.requests_before_poll);
  lic_checkin(holder.seat);
  lic_close(client);
}

static int32_t cancel_and_ask_for_patience(void *canceller, lic_post *post) {
  lic_post_retry_after(post, "3000");
  lic_cancel(*(lic_canceller **)canceller);
  return 503;
}

static void a_cancellation_cuts_the_pause_before_a_repeat_short(void) {
  lic_canceller *canceller = NULL;
  lic_client *client = open_local((lic_options){
      .activation = "https://vendor.example",
      .timeout_ms = 3600000,
      .post = cancel_and_ask_for_patience,
      .post_context = &canceller,
      .free_post_context = keep_service,
  });
  canceller = lic_canceller_new(client);
  CHECK(lic_activate(client, "KEY", canceller, NULL, NULL, NULL) == LIC_CANCELLED);
  lic_close(client);
  lic_canceller_free(canceller);
}

/** The answers of hosted seats, and of another department's servers. */
static bool lend_only_hosted_seats(const struct borrowing *borrowing, const void *are_up) {
  if (borrowing->triad->key != NULL) return *(const bool *)are_up || fail(borrowing->error, "NO_SERVER", "Down.");
  fail(borrowing->error, "UNKNOWN_FEATURE", "It is not licensed.");
  borrowing->error->status = LIC_DENIED;
  return false;
}

static void a_borrow_passes_servers_that_lack_its_feature(void) {
  struct service service = {0};
  char servers[NAME_SIZE];
  write_hosted_record(service.record, closed_port(), 1);
  text_format(servers, sizeof servers, "127.0.0.1:%d", closed_port());
  lic_client *client = open_local((lic_options){
      .servers = servers,
      .activation = "https://vendor.example",
      .post = serve,
      .post_context = &service,
      .free_post_context = keep_service,
  });
  CHECK(lic_activate(client, "KEY", NULL, NULL, NULL, NULL) == LIC_OK);
  lic_error error;
  const struct borrowing borrowing = {.client = client, .error = &error};
  CHECK(!borrow_issuer_ask_first(&borrowing, lend_only_hosted_seats, &(bool){false}));
  CHECK_FOR(error.message, failure_is(&error, "NO_SERVER"));
  // After their outage, the hosted seats are asked last.
  CHECK_FOR(error.message, borrow_issuer_ask_first(&borrowing, lend_only_hosted_seats, &(bool){true}));
  deactivate_and_close(client);
}

static void one_of_twelve_checks_of_the_health_posts_the_key(void) {
  struct service service = {.refusal = "NEEDS_CLERK"};
  lic_error error;
  set_key_variable("KEY");
  lic_client *client = open_with(&service);
  for (int check = 0; check < 12; check++) {
    CHECK(health_after_check(client, &error) == LIC_HEALTH_UNAVAILABLE && atomic_get(&service.requests) == 1);
  }
  service.refusal = NULL;
  CHECK(health_after_check(client, &error) == LIC_HEALTH_CONNECTING && atomic_get(&service.requests) == 2);
  lic_close(client);
  set_key_variable("");
}

static void checks_of_the_health_post_a_refused_key_less_and_less_often(void) {
  static const int minutes[] = {1, 2, 4, 8, 16, 16};
  struct service service = {.refusal = "NEEDS_CLERK"};
  set_key_variable("KEY");
  lic_client *client = open_with(&service);
  for (size_t i = 0; i < sizeof minutes / sizeof *minutes; i++) {
    for (int check = 0; check < 12 * minutes[i]; check++) {
      CHECK(health_after_check(client, NULL) == LIC_HEALTH_UNAVAILABLE);
      CHECK(atomic_get(&service.requests) == (int64_t)i + 1);
    }
  }
  lic_close(client);
  set_key_variable("");
}

void test_hosted(void) {
  checks_of_the_health_post_a_refused_key_less_and_less_often();
  one_of_twelve_checks_of_the_health_posts_the_key();
  a_borrow_passes_servers_that_lack_its_feature();
  asks_again_for_a_sale_that_is_being_moved();
  the_poll_of_a_waiting_checkout_does_not_post_the_key("NEEDS_CLERK");
  the_poll_of_a_waiting_checkout_does_not_post_the_key(NULL);
  a_cancellation_cuts_the_pause_before_a_repeat_short();
  saves_the_known_fields();
  threads_share_a_refresh_whose_pause_doubles();
  a_refresh_keeps_only_the_pause_of_the_last_hour();
  follows_a_move_and_explains_refusals();
  a_refused_call_asks_during_the_pause(false);
  a_refused_call_asks_during_the_pause(true);
  takes_the_key_in_the_variable();
}
