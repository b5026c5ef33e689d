#include "logic/processes.h"

#include "json/write.h"
#include "license/crypto.h"

static bool name_machine(const struct processes *processes, char machine[SECRET_SIZE]) {
  struct buffer lines = {0};
  buffer_add_text(&lines, "lic-machine-1\n");
  bool is_named = processes->add_scope(&lines) && crypto_hash_base64url(machine, &lines);
  buffer_free(&lines);
  return is_named;
}

bool processes_put_own(const struct processes *processes, struct buffer *hello) {
  char machine[SECRET_SIZE];
  if (processes == NULL || processes->own_id() < 1 || !name_machine(processes, machine)) return false;
  json_open(hello, "process", '{');
  json_put_text(hello, "machine", machine);
  json_put_whole(hello, "id", processes->own_id());
  json_close(hello, '}');
  return true;
}

/** To kill(), 0 and negative numbers would mean groups of processes. */
static bool is_process_id(const struct json *value) {
  bool is_in_range = value->type == JSON_NUMBER && value->number >= 1 && value->number <= INT32_MAX;
  return is_in_range && value->number == (double)(long)value->number;
}

struct buffer processes_answer(const struct processes *processes, const struct json *question) {
  const struct json *ids = json_list(question, "ids");
  struct buffer answer = {0};
  json_open(&answer, NULL, '{');
  json_put_text(&answer, "t", "processesEnded");
  json_put_number(&answer, "number", json_number(question, "number"));
  json_open(&answer, "ids", '[');
  for (size_t i = 0; i < ids->count && i < PROCESSES_MAX; i++) {
    if (!is_process_id(&ids->items[i])) continue;
    long id = (long)ids->items[i].number;
    if (id != processes->own_id() && processes->is_dead(id)) json_put_whole(&answer, NULL, id);
  }
  json_close(&answer, ']');
  json_close(&answer, '}');
  return answer;
}
