#include "activation/poster.h"

#include <string.h>

#include "activation/service.h"
#include "api/waiting.h"
#include "base/failure.h"
#include "system/forks.h"

enum { REQUEST_MS = 30000, HTTP_OK = 200 };

struct posting {
  /** It is the first member, so the product's pointer is that of the posting. */
  lic_post post;
  lic_client *client;
  struct buffer url;
  struct buffer body;
  /** The caller has stopped waiting, and reads the posting no more. */
  struct atomic is_abandoned;

  // Only the function writes these, until it has returned.
  struct buffer answer;
  char cause[SENTENCE_SIZE];
  int32_t status;

  // Guarded by the client's lock.
  struct posting *next;
  const lic_canceller *canceller;
  struct thread thread;
  bool has_returned;
};

int lic_post_is_cancelled(const lic_post *post) {
  return post == NULL || atomic_get(&((const struct posting *)(const void *)post)->is_abandoned) != 0;
}

void lic_post_fail(lic_post *post, const char *cause) {
  struct posting *posting = (void *)post;
  if (posting == NULL || posting->cause[0] != '\0') return;
  text_copy(posting->cause, sizeof posting->cause, cause == NULL || cause[0] == '\0' ? "there is no answer" : cause);
}

int lic_post_receive(lic_post *post, const void *bytes, size_t length) {
  struct posting *posting = (void *)post;
  if (lic_post_is_cancelled(post)) return 0;
  if (length > RECORD_BYTES_MAX - posting->answer.length) lic_post_fail(post, "the answer has more than 4 MiB");
  if (posting->cause[0] == '\0' && bytes != NULL) buffer_add(&posting->answer, bytes, length);
  return posting->cause[0] == '\0' && !posting->answer.has_failed;
}

/** The URL always gets its port, since HTTP libraries differ in their default. */
static void write_proxy(struct buffer *url, const char *given, const struct address *address) {
  const char *at = strrchr(given, '@');
  buffer_add(url, given, at == NULL ? strlen("http://") : (size_t)(at + 1 - given));
  buffer_add_text(url, address_format(address).text + strlen("tls://"));
}

bool poster_init(struct poster *poster, const lic_options *options, const struct proxy *proxy, lic_error *error) {
  bool is_loopback = false;
  poster->context = options->post_context;
  if (options->activation == NULL) return true;
  if (!service_check_url(options->activation, &is_loopback, error) || !site_check_vendor(options->vendor, error))
    return false;
  if (options->post == NULL) return fail_argument(error, "post", "is required with \"activation\"");
  if (options->post_context != NULL && options->free_post_context == NULL)
    return fail_argument(error, "free_post_context",
                         "is required with \"post_context\", which may outlast lic_close()");
  size_t length = strlen(options->activation);
  while (options->activation[length - 1] == '/') length--;
  buffer_add(&poster->url, options->activation, length);
  if (!is_loopback && proxy->address.port != 0) write_proxy(&poster->proxy, options->proxy, &proxy->address);
  poster->post = options->post;
  // ISO C has no cast from a function to an address.
  const void *address = NULL;
  memcpy(&address, &poster->post, sizeof address);
  system_pin_library_at(address);
  return (!poster->url.has_failed && !poster->proxy.has_failed) || fail_without_memory(error);
}

static void free_postings(struct posting *first) {
  for (struct posting *next = NULL; first != NULL; first = next) {
    next = first->next;
    buffer_free(&first->url);
    buffer_free(&first->body);
    buffer_free(&first->answer);
    free(first);
  }
}

void poster_free(struct poster *poster) {
  free_postings(poster->postings);
  buffer_free(&poster->url);
  buffer_free(&poster->proxy);
}

static void run(void *argument) {
  struct posting *posting = argument;
  lic_client *client = posting->client;
  struct poster *poster = &client->poster;
  thread_accept_runtime_signals();
  // The function looks a name up, and its HTTP library has locks too.
  forks_begin_lookup();
  posting->status = poster->post(poster->context, &posting->post);
  forks_end_lookup();
  if (posting->status <= 0) lic_post_fail(&posting->post, NULL);
  client_lock(client);
  posting->has_returned = true;
  bool is_last = --poster->running_count == 0 && poster->is_stopped;
  client_wake_waiters(client);
  monitor_unlock(&client->monitor);
  if (is_last && poster->free_context != NULL) poster->free_context(poster->context);
  client_release(client);
}

/** With the lock, which it releases: frees what nobody uses. Joining lets a thread's destructors end before an exit. */
static void reap_and_unlock(lic_client *client, bool stops) {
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
  free_postings(ended);
}

/** With the lock. Returns NULL after a failure. */
static struct posting *start(lic_client *client, const struct exchange *exchange) {
  struct poster *poster = &client->poster;
  struct posting *posting = calloc(1, sizeof *posting);
  if (posting == NULL) return NULL;
  posting->client = client;
  posting->canceller = exchange->canceller;
  BUFFER_JOIN(&posting->url, poster->url.bytes, exchange->path);
  buffer_add_text(&posting->body, buffer_text(&exchange->body));
  posting->post =
      (lic_post){sizeof(lic_post), posting->url.bytes, posting->body.bytes, buffer_text(&poster->proxy), REQUEST_MS};
  if (exchange->body.has_failed || posting->url.has_failed || posting->body.has_failed ||
      !thread_start(&posting->thread, run, posting)) {
    free_postings(posting);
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

/** With the lock. */
static bool await_answer(lic_client *client, struct exchange *exchange, int32_t *status, lic_error *error) {
  const char *url = client->poster.url.bytes;
  if (client->site.is_offline) return service_fail(url, "the product has opened its client offline", error);
  struct posting *posting = start(client, exchange);
  if (posting == NULL) return fail(error, "SYSTEM", "The license client lacks the memory or a thread for a request.");
  client_await(client, is_over, posting, client->clock.now.monotonic_ms + REQUEST_MS);
  atomic_set(&posting->is_abandoned, true);
  if (!posting->has_returned) {
    return waiting_may_continue(client, exchange->canceller, error) &&
           service_fail(url, "there is no answer after 30 s", error);
  }
  *status = posting->status;
  exchange->answer = posting->answer;
  posting->answer = (struct buffer){0};
  if (exchange->answer.has_failed) return fail_without_memory(error);
  return posting->cause[0] == '\0' || service_fail(url, posting->cause, error);
}

bool poster_exchange(lic_client *client, struct exchange *exchange, lic_error *error) {
  int32_t status = 0;
  client_lock(client);
  bool is_answered =
      waiting_may_continue(client, exchange->canceller, error) && await_answer(client, exchange, &status, error);
  reap_and_unlock(client, false);
  buffer_free(&exchange->body);
  return is_answered &&
         (status == HTTP_OK || service_read_refusal(client->poster.url.bytes, status, &exchange->answer, error));
}

void poster_stop(lic_client *client) {
  const struct poster *poster = &client->poster;
  monitor_lock(&client->monitor);
  bool is_unused = poster->running_count == 0;
  reap_and_unlock(client, true);
  if (is_unused && poster->free_context != NULL) poster->free_context(poster->context);
}
