#include "seats/disk.h"
#include "base/failure.h"
#include "client/disk_queue.h"
#include "client/worker.h"
#include "refresh/refresher.h"
#include "seats/borrowed.h"
#include "seats/transaction.h"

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
  struct local_holder *holder = disk_first_due(client);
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
  return worker_start(&client->disk.writer, client, (struct job){disk_has_work, disk_work}, error);
}

void disk_stop(lic_client *client) {
  worker_stop(&client->disk.writer);
  worker_stop(&client->disk.log_writer);
}
