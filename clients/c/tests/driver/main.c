#include <stdio.h>
#include <stdlib.h>

#include "driver.h"

void driver_print(struct driver *driver, struct buffer *object) {
  json_close(object, '}');
  monitor_lock(&driver->monitor);
  puts(buffer_text(object));
  fflush(stdout);
  monitor_unlock(&driver->monitor);
  buffer_free(object);
}

static void run_command(void *argument) {
  struct command *command = argument;
  struct buffer answer = {0};
  lic_error error;
  json_open(&answer, NULL, '{');
  json_put_number(&answer, "id", json_number(&command->fields, "id"));
  if (driver_carry_out(command, &answer, &error) != LIC_OK) {
    json_put_text(&answer, "error", error.code);
    json_put_optional_text(&answer, "reason", error.reason);
    json_put_text(&answer, "message", error.message);
  }
  driver_print(command->driver, &answer);
  monitor_lock(&command->driver->monitor);
  command->is_done = true;
  monitor_notify_all(&command->driver->monitor);
  monitor_unlock(&command->driver->monitor);
}

/** With the lock. */
static void reap_commands(struct driver *driver) {
  for (struct command **at = &driver->commands; *at != NULL;) {
    struct command *command = *at;
    if (command->is_done) {
      *at = command->next;
      thread_join(&command->thread);
      json_free(&command->fields);
      free(command);
    } else {
      at = &command->next;
    }
  }
}

static void start_command(struct driver *driver, const struct buffer *line) {
  struct command *command = calloc(1, sizeof *command);
  if (command == NULL || !json_parse(&command->fields, buffer_text(line), line->length, JSON_MESSAGE)) abort();
  monitor_lock(&driver->monitor);
  reap_commands(driver);
  command->driver = driver;
  command->next = driver->commands;
  driver->commands = command;
  if (!thread_start(&command->thread, run_command, command)) abort();
  monitor_unlock(&driver->monitor);
}

static void end_commands(struct driver *driver) {
  monitor_lock(&driver->monitor);
  for (reap_commands(driver); driver->commands != NULL; reap_commands(driver)) {
    for (const struct command *one = driver->commands; one != NULL; one = one->next) lic_cancel(one->canceller);
    monitor_wait(&driver->monitor, NEVER_MS);
  }
  monitor_unlock(&driver->monitor);
}

static void free_driver(struct driver *driver) {
  for (size_t i = 0; i < NUMBERS_MAX; i++) lic_close(driver->clients[i]);
  for (size_t i = 0; i < NUMBERS_MAX; i++) {
    lic_checkin(driver->slots[i].seat);
    lic_close(driver->slots[i].own_client);
  }
  monitor_free(&driver->monitor);
  free(driver);
}

int main(void) {
  struct driver *driver = calloc(1, sizeof *driver);
  if (driver == NULL) return EXIT_FAILURE;
  monitor_init(&driver->monitor);
  struct buffer line = {0};
  for (int character = 0; (character = getchar()) != EOF;) {
    buffer_add_char(&line, (char)character);
    if (character != '\n') continue;
    start_command(driver, &line);
    buffer_free(&line);
  }
  buffer_free(&line);
  end_commands(driver);
  free_driver(driver);
  return EXIT_SUCCESS;
}
