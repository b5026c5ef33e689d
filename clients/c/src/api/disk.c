#include "api/disk.h"
#include "api/seat.h"
#include "api/transaction.h"
#include "base/failure.h"

bool disk_init(struct disk *disk, const char *license_store, lic_error *error) {
  return store_roots_init(&disk->roots, license_store) || fail_without_memory(error);
}

void disk_free(struct disk *disk) {
  store_roots_free(&disk->roots);
  local_holders_free(disk->holders);
  borrow_marks_free(disk->marks);
}

/** The holder that has waited longest, so that a slow disk starves none. */
static struct local_holder *first_due(const lic_client *client) {
  struct local_holder *first = client->disk.holders;
  for (struct local_holder *holder = first; holder != NULL; holder = holder->next) {
    if (holder->due_ms < first->due_ms) first = holder;
  }
  return first != NULL && first->due_ms <= client->clock.now.monotonic_ms ? first : NULL;
}

static bool has_work(const lic_client *client) {
  return client->disk.marks != NULL || first_due(client) != NULL ||
         client->refresher.due_ms <= client->clock.now.monotonic_ms;
}

bool disk_is_idle(const lic_client *client, const void *unused) {
  (void)unused;
  if (client->is_stopping || client->disk.is_stalled) return true;
  for (const struct local_holder *holder = client->disk.holders; holder != NULL; holder = holder->next) {
    if (holder->is_busy) return false;
  }
  return !client->disk.writer.is_working && !has_work(client);
}

void disk_await(lic_client *client) {
  client_wake_waiters(client);
  client_await(client, disk_is_idle, NULL, client->clock.now.monotonic_ms + RELEASE_WAIT_MS);
  client->disk.is_stalled = client->disk.writer.is_working;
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
  struct local_holder *holder = first_due(client);
  lic_error error;
  client->disk.marks = NULL;
  monitor_unlock(&client->monitor);
  for (const struct borrow_mark *mark = marks; mark != NULL; mark = mark->next) save_mark(client, mark);
  borrow_marks_free(marks);
  refresher_review(client);
  bool is_done = holder == NULL || transaction_renew(client, holder, &error);
  client_lock(client);
  if (!is_done) log_add(&client->log, "renewal failed: %s", error.message);
  client->disk.is_stalled = false;
  clock_step_again(&client->clock);
}

bool disk_start(lic_client *client, lic_error *error) {
  return worker_start(&client->disk.writer, client, (struct job){has_work, disk_work}, error);
}

void disk_stop(lic_client *client) {
  worker_stop(&client->disk.writer);
  worker_stop(&client->disk.log_writer);
}
