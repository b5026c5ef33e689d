#include "api/disk.h"
#include "api/seat.h"
#include "api/transaction.h"
#include "base/failure.h"

static struct local_source *first_due(const lic_client *client) {
  struct local_source *source = client->sources;
  while (source != NULL && source->due_ms > client->engine.clock.now.monotonic_ms) source = source->next;
  return source;
}

static bool has_work(const lic_client *client, const void *unused) {
  (void)unused;
  return client->is_stopping || client->disk.marks != NULL || client->log.lines.length > 0 || first_due(client) != NULL;
}

bool disk_is_idle(const lic_client *client, const void *unused) {
  if (client->is_stopping) return true;
  for (const struct local_source *source = client->sources; source != NULL; source = source->next) {
    if (source->is_busy) return false;
  }
  return !client->disk.is_working && !has_work(client, unused);
}

/** Also ends the seats of a borrow that another process has returned. */
static void save_mark(lic_client *client, const struct borrow_mark *mark) {
  monitor_lock(&client->marking);
  bool is_returned = !borrow_mark_save(mark);
  client_lock(client);
  for (const lic_seat *seat = client->seats; is_returned && seat != NULL; seat = seat->next) {
    struct borrowed *one = seat->borrowed;
    if (one == NULL || one->end_reason != NULL) continue;
    if (text_equal(one->path, mark->path) && text_equal(one->token_text, mark->token)) one->end_reason = "checkedIn";
  }
  monitor_unlock(&client->monitor);
  monitor_unlock(&client->marking);
}

void disk_work(lic_client *client) {
  struct borrow_mark *marks = client->disk.marks;
  struct local_source *source = first_due(client);
  struct buffer lines = client->log.lines;
  lic_error error;
  client->log.lines = (struct buffer){0};
  client->disk.marks = NULL;
  client->disk.is_working = true;
  monitor_unlock(&client->monitor);
  for (const struct borrow_mark *mark = marks; mark != NULL; mark = mark->next) save_mark(client, mark);
  borrow_marks_free(marks);
  bool is_done = source == NULL || transaction_run(client, source, NULL, &error);
  log_write(&client->log, &lines);
  client_lock(client);
  if (!is_done) log_add(&client->log, "renewal failed: %s", error.message);
  client->disk.is_working = false;
  clock_step_again(&client->engine.clock);
  client_wake_waiters(client);
}

static void run(void *argument) {
  lic_client *client = argument;
  client_lock(client);
  while (!client->is_stopping) {
    client_await(client, has_work, NULL, NEVER_MS);
    if (!client->is_stopping) disk_work(client);
  }
  monitor_unlock(&client->monitor);
  client_release(client);
  crypto_leave_thread();
}

bool disk_start(lic_client *client, lic_error *error) {
  monitor_lock(&client->monitor);
  if (!client->disk.has_thread && !client->is_closed && thread_start(&client->disk.thread, run, client)) {
    client->disk.has_thread = true;
    client_retain(client);
  }
  bool is_ready = client->disk.has_thread || client->is_closed;
  monitor_unlock(&client->monitor);
  return is_ready || fail(error, "SYSTEM", "The license client can't start the thread for its files.");
}

void disk_stop(lic_client *client) {
  if (!client->disk.has_thread) return;
  client_lock(client);
  bool is_stalled = client->disk.is_working;
  client_wake_waiters(client);
  monitor_unlock(&client->monitor);
  if (is_stalled) {
    thread_detach(&client->disk.thread);
  } else {
    thread_join(&client->disk.thread);
  }
}
