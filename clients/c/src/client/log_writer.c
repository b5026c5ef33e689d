#include "client/log_writer.h"
#include "client/client.h"
#include "client/worker.h"

static bool has_lines(const lic_client *client) { return client->log.lines.length > 0; }

static void write_lines(lic_client *client) {
  struct buffer lines = client->log.lines;
  client->log.lines = (struct buffer){0};
  monitor_unlock(&client->monitor);
  log_write(&client->log, &lines);
  client_lock(client);
}

bool log_writer_start(lic_client *client, lic_error *error) {
  return client->log.target.length == 0 ||
         worker_start(&client->disk.log_writer, client, (struct job){has_lines, write_lines}, error);
}

bool log_writer_is_idle(const lic_client *client) {
  return !client->disk.log_writer.has_thread || (!client->disk.log_writer.is_working && !has_lines(client));
}
