#include "refresh/poster.h"

#include <string.h>

#include "activation/service.h"
#include "base/failure.h"
#include "client/waiting.h"
#include "system/forks.h"
#include "system/machine.h"

enum { REQUEST_MS = 30000, HURRIED_REQUEST_MS = 10000, HTTP_OK = 200, HTTP_PROXY_REFUSAL = 407 };

/** One way to the service, and its result. */
struct leg {
  /** NULL for the direct way. */
  const struct proxy *proxy;
  int64_t until_ms;
  struct post_outcome outcome;
  /** Empty if there is a whole answer. Two causes fit into one message, with the advice before them. */
  char cause[320];
};

int lic_post_is_cancelled(const lic_post *post) {
  return post == NULL || atomic_get(&((const struct posting *)(const void *)post)->is_abandoned) != 0;
}

void lic_post_fail_as(lic_post *post, lic_post_fault fault, const char *cause) {
  struct posting *posting = (void *)post;
  if (posting == NULL || posting->cause[0] != '\0') return;
  if (cause == NULL || cause[0] == '\0') cause = "there is no answer";
  proxy_hide_credentials(posting->cause, sizeof posting->cause, cause, &posting->proxy);
  posting->outcome.fault = fault;
}

void lic_post_fail(lic_post *post, const char *cause) { lic_post_fail_as(post, LIC_POST_OTHER, cause); }

void lic_post_retry_after(lic_post *post, const char *value) {
  struct posting *posting = (void *)post;
  if (posting != NULL) posting->outcome.retry_after_ms = retries_read_retry_after_ms(value);
}

int lic_post_receive(lic_post *post, const void *bytes, size_t length) {
  struct posting *posting = (void *)post;
  if (lic_post_is_cancelled(post)) return 0;
  if (length > RECORD_BYTES_MAX - posting->answer.length) lic_post_fail(post, "the response exceeds 4 MiB");
  if (posting->cause[0] == '\0' && bytes != NULL) buffer_add(&posting->answer, bytes, length);
  return posting->cause[0] == '\0' && !posting->answer.has_failed;
}

/** `function` points to the pointer to a function: ISO C has no cast from one to an address. */
static void pin_library_of(const void *function) {
  const void *address = NULL;
  memcpy(&address, function, sizeof address);
  if (address != NULL) system_pin_library_at(address);
}

bool poster_init(struct poster *poster, const lic_options *options, lic_error *error) {
  struct proxy_settings *proxies = &poster->proxies;
  poster->context = options->post_context;
  if (!proxy_parse(&proxies->of_option, options->activation_proxy, "activation_proxy", error)) return false;
  if (options->activation == NULL) return true;
  if (!service_check_url(options->activation, &poster->service, error) || !site_check_vendor(options->vendor, error))
    return false;
  if (options->post == NULL) return fail_argument(error, "post", "is required with \"activation\"");
  if (options->post_context != NULL && options->free_post_context == NULL)
    return fail_argument(error, "free_post_context",
                         "is required with \"post_context\", which may outlast lic_close()");
  if (!proxy_is_set(&proxies->of_option)) proxy_read(&proxies->of_option, options->proxy);
  proxies->find_proxy = options->find_proxy;
  poster->post = options->post;
  pin_library_of(&poster->post);
  pin_library_of(&proxies->find_proxy);
  return route_read_variables(proxies, machine_is_privileged() ? NULL : system_variable) || fail_without_memory(error);
}

static void run(void *argument) {
  struct posting *posting = argument;
  lic_client *client = posting->client;
  struct poster *poster = &client->poster;
  thread_accept_runtime_signals();
  // The function looks a name up, and its HTTP library has locks too.
  forks_begin_lookup();
  posting->outcome.status = poster->post(poster->context, &posting->post);
  forks_end_lookup();
  if (posting->outcome.status <= 0) lic_post_fail(&posting->post, NULL);
  client_lock(client);
  posting->has_returned = true;
  bool is_last = --poster->running_count == 0 && poster->is_stopped;
  client_wake_waiters(client);
  monitor_unlock(&client->monitor);
  if (is_last && poster->free_context != NULL) poster->free_context(poster->context);
  client_release(client);
}

void poster_reap_and_unlock(lic_client *client, bool stops) {
  struct posting *ended = NULL;
  for (struct posting **at = &client->poster.postings; !client->poster.is_stopped && *at != NULL;) {
    struct posting *posting = *at;
    if (posting->has_returned && lic_post_is_cancelled(&posting->post)) {
      *at = posting->next;
      posting->next = ended;
      ended = posting;
    } else {
      if (stops) thread_detach(&posting->thread);
      at = &posting->next;
    }
  }
  if (stops) client->poster.is_stopped = true;
  monitor_unlock(&client->monitor);
  for (struct posting *posting = ended; posting != NULL; posting = posting->next) thread_join(&posting->thread);
  postings_free(ended);
}

/** With the lock. Returns NULL after a failure. */
static struct posting *start(lic_client *client, const struct exchange *exchange, const struct leg *leg) {
  struct poster *poster = &client->poster;
  struct posting *posting = calloc(1, sizeof *posting);
  if (posting == NULL) return NULL;
  posting->client = client;
  posting->canceller = exchange->canceller;
  BUFFER_JOIN(&posting->url, client->activations.url.bytes, exchange->path);
  buffer_add_text(&posting->body, buffer_text(&exchange->body));
  if (leg->proxy != NULL) {
    posting->proxy = *leg->proxy;
    proxy_write_url(&posting->proxy_url, leg->proxy);
  }
  const char *proxy_url = buffer_text(&posting->proxy_url);
  int32_t timeout_ms = (int32_t)greater(leg->until_ms - client->clock.now.monotonic_ms, 1);
  posting->post = (lic_post){sizeof(lic_post), posting->url.bytes, posting->body.bytes, proxy_url, timeout_ms};
  if (exchange->body.has_failed || posting->url.has_failed || posting->body.has_failed ||
      posting->proxy_url.has_failed || !thread_start(&posting->thread, run, posting)) {
    postings_free(posting);
    return NULL;
  }
  client_retain(client);
  poster->running_count++;
  posting->next = poster->postings;
  poster->postings = posting;
  return posting;
}

static bool is_over(const lic_client *client, const void *subject) {
  const struct posting *posting = subject;
  lic_error ignored;
  return posting->has_returned || !waiting_may_continue(client, posting->canceller, &ignored);
}

/** With the lock. Returns false if the request can't go on. */
static bool travel(lic_client *client, struct exchange *exchange, struct leg *leg, lic_error *error) {
  if (!waiting_may_continue(client, exchange->canceller, error)) return false;
  struct posting *posting = start(client, exchange, leg);
  if (posting == NULL) return fail(error, "SYSTEM", "The license client lacks the memory or a thread for a request.");
  client_await(client, is_over, posting, leg->until_ms);
  atomic_set(&posting->is_abandoned, true);
  if (!posting->has_returned) {
    client->poster.cancelled_ms = client->clock.now.monotonic_ms;
    text_format(leg->cause, sizeof leg->cause, "no response after %d s", (posting->post.timeout_ms + 500) / 1000);
    return waiting_may_continue(client, exchange->canceller, error);
  }
  leg->outcome = posting->outcome;
  if (leg->outcome.status == HTTP_PROXY_REFUSAL) lic_post_fail(&posting->post, "the response has HTTP status 407");
  text_copy(leg->cause, sizeof leg->cause, posting->cause);
  buffer_free(&exchange->answer);
  exchange->answer = posting->answer;
  posting->answer = (struct buffer){0};
  return !exchange->answer.has_failed || fail_without_memory(error);
}

static void add_advice(lic_error *error, const char *advice) {
  size_t used = strlen(error->message);
  if (advice[0] != '\0') text_format(error->message + used, sizeof error->message - used, " %s", advice);
}

/** A network's login page can't show the service's certificate, or redirects to itself. */
static bool suggests_login_page(const struct post_outcome *outcome) {
  return outcome->fault == LIC_POST_CERTIFICATE || outcome->status / 100 == 3;
}

static bool fail_with_advice(const char *url, const struct leg *leg, const struct route *route, lic_error *error) {
  service_fail(url, leg->cause, error);
  if (suggests_login_page(&leg->outcome)) add_advice(error, SIGN_IN_ADVICE);
  if (leg->outcome.status <= 0) add_advice(error, route->advice);
  return false;
}

static int64_t limit_ms(const struct exchange *exchange) {
  return exchange->is_hurried ? HURRIED_REQUEST_MS : REQUEST_MS;
}

/** With the lock. */
static bool await_answer(lic_client *client, struct exchange *exchange, const struct route *route, struct leg *leg,
                         lic_error *error) {
  const char *url = client->activations.url.bytes;
  if (client->site.is_offline) return service_fail(url, "the product has opened its client offline", error);
  int64_t until_ms = leg->until_ms;
  leg->proxy = route->proxy;
  if (route->has_fallback) leg->until_ms -= limit_ms(exchange) / 2;
  if (!travel(client, exchange, leg, error)) return false;
  if (!route->has_fallback || (leg->outcome.status > 0 && leg->outcome.status != HTTP_PROXY_REFUSAL))
    return leg->cause[0] == '\0' || fail_with_advice(url, leg, route, error);
  const struct leg first = *leg;
  *leg = (struct leg){.until_ms = until_ms};
  if (!travel(client, exchange, leg, error)) return false;
  if (leg->cause[0] == '\0') return true;
  // A network that allows only its proxy leaves nothing to learn from the direct way.
  if (leg->outcome.status <= 0 && leg->outcome.fault == LIC_POST_OTHER) leg->outcome.fault = first.outcome.fault;
  char causes[sizeof error->message];
  text_format(causes, sizeof causes, "through the proxy of %s, %s; directly, %s", route->origin, first.cause,
              leg->cause);
  service_fail(url, causes, error);
  if (suggests_login_page(&leg->outcome)) add_advice(error, SIGN_IN_ADVICE);
  return false;
}

static bool post_once(lic_client *client, struct exchange *exchange, struct post_outcome *outcome, lic_error *error) {
  const struct poster *poster = &client->poster;
  struct leg leg = {.until_ms = system_now().monotonic_ms + limit_ms(exchange)};
  struct proxy of_system = {0};
  if (!client->site.is_offline && route_needs_system(&poster->proxies, &poster->service))
    route_ask_system(&poster->proxies, client->activations.url.bytes, &of_system);
  struct route route = route_choose(&poster->proxies, &poster->service, &of_system);
  client_lock(client);
  bool is_answered = await_answer(client, exchange, &route, &leg, error);
  poster_reap_and_unlock(client, false);
  *outcome = leg.outcome;
  return is_answered && (outcome->status == HTTP_OK || service_read_refusal(client->activations.url.bytes,
                                                                            outcome->status, &exchange->answer, error));
}

static bool post_with_retries(lic_client *client, struct exchange *exchange, lic_error *error) {
  int64_t until_ms = system_now().monotonic_ms + client->timeout_ms;
  for (int retry_count = 0;; retry_count++) {
    struct post_outcome outcome;
    if (post_once(client, exchange, &outcome, error)) return true;
    if (!failure_is(error, "ACTIVATION_UNAVAILABLE") || !retries_allow(exchange->retries, &outcome)) return false;
    int64_t next_ms = system_now().monotonic_ms + retries_backoff_ms(retry_count, &outcome);
    if (next_ms > until_ms) return false;
    // If the pause is cut short, the next round reports why, and posts nothing.
    waiting_pause(client, exchange->canceller, next_ms);
  }
}

bool poster_exchange(lic_client *client, struct exchange *exchange, lic_error *error) {
  bool is_done = post_with_retries(client, exchange, error);
  buffer_free(&exchange->body);
  monitor_lock(&client->monitor);
  if (is_done || (error->status != LIC_CANCELLED && !failure_is(error, "ACTIVATION_UNAVAILABLE"))) {
    client->poster.answer_count++;
  }
  monitor_unlock(&client->monitor);
  return is_done;
}

void poster_stop(lic_client *client) {
  const struct poster *poster = &client->poster;
  monitor_lock(&client->monitor);
  bool is_unused = poster->running_count == 0;
  poster_reap_and_unlock(client, true);
  if (is_unused && poster->free_context != NULL) poster->free_context(poster->context);
}
