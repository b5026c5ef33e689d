#include "system/host_facts.h"

#include "base/text.h"

void host_facts_add(struct host_facts *facts, enum fact_kind kind, const char *value) {
  if (text_consists_of(value, WHITE_SPACE)) return;
  buffer_add_text(&facts->values[kind], value);
  buffer_add_char(&facts->values[kind], '\n');
}

void host_facts_free(struct host_facts *facts) {
  for (size_t i = 0; i < FACT_KINDS; i++) buffer_free(&facts->values[i]);
  buffer_free(&facts->removable);
}
