#include "license/host_id.h"
#include <string.h>
#include "base/text.h"
#include "license/crypto.h"

enum {
  DEVICES_MAX = 4,
  /** Emulated disks of many machines share shorter serial numbers. */
  SERIAL_DIGITS_MIN = 6,
  MAC_DIGITS = 12,
  VALUE_SIZE = 512,
  /** A letter, 16 digits and a zero byte. */
  PART_SIZE = 18,
};

static const char *const kind_names[] = {"machine", "product", "cards", "disks", "cards"};

static bool normalize_serial(char *value) {
  size_t digits = 0;
  for (const char *at = value + (text_starts_with(value, "t10.") ? 4 : 0); *at != '\0';) {
    size_t spaces = strspn(at, WHITE_SPACE);
    digits += strchr(DIGITS, *at) != NULL;
    *value++ = (char)(spaces > 0 ? ' ' : *at);
    at += spaces > 0 ? spaces : 1;
  }
  *value = '\0';
  return digits >= SERIAL_DIGITS_MIN;
}

/** Returns false for a value that many machines share, or that software has assigned. */
static bool normalize(char *value, enum fact_kind kind) {
  if (kind == FACT_DISKS) return normalize_serial(value);
  bool is_address = kind == FACT_CARDS || kind == FACT_MACS;
  char *end = value;
  for (const char *at = value; *at != '\0'; at++) {
    if (strchr(is_address ? ":.-" : "-{}", *at) == NULL) *end++ = text_lower(*at);
  }
  *end = '\0';
  if (text_consists_of(value, "0") || text_consists_of(value, "f")) return false;
  if (!is_address) return !text_is_among(value, "uninitialized 03000200040005000006000700080009");
  return end - value == MAC_DIGITS && text_consists_of(value, DIGITS "abcdef") &&
         (kind == FACT_CARDS || strchr("048c", value[1]) != NULL);
}

/** An address is spelled differently among the cards and among the interfaces that are up. */
static bool is_removable(const struct host_facts *facts, enum fact_kind kind, const char *value) {
  char own[VALUE_SIZE];
  char other[VALUE_SIZE];
  text_copy(own, sizeof own, value);
  normalize(own, kind);
  for (const char *list = buffer_text(&facts->removable); text_next_entry(&list, "\n", other, sizeof other);) {
    normalize(other, kind);
    if (text_equal(own, other)) return true;
  }
  return false;
}

/** The facts without those of removable devices, for host_facts_free(). */
static struct host_facts built_in(const struct host_facts *facts) {
  struct host_facts rest = {0};
  char value[VALUE_SIZE];
  for (enum fact_kind kind = FACT_MACHINE; kind < FACT_KINDS; kind++) {
    for (const char *list = buffer_text(&facts->values[kind]); text_next_entry(&list, "\n", value, sizeof value);) {
      if (kind < FACT_CARDS || !is_removable(facts, kind, value)) host_facts_add(&rest, kind, value);
    }
  }
  return rest;
}

bool host_facts_cards_vary(const struct host_facts *facts) {
  struct host_facts rest = built_in(facts);
  bool vary = rest.values[FACT_CARDS].length == 0;
  host_facts_free(&rest);
  return vary;
}

static void hash_fact(char hash[HASH_SIZE], const char *purpose, const char *kind, const char *value) {
  struct buffer text = {0};
  BUFFER_JOIN(&text, purpose, " ", kind, " ", value);
  hash[0] = '\0';
  crypto_hash(hash, buffer_text(&text), text.length);
  buffer_free(&text);
}

/** Advances `last`, which begins empty, through the sorted and distinct values, or their parts of a host id. */
static bool next_value(char last[VALUE_SIZE], const struct buffer *values, enum fact_kind kind, bool as_part) {
  char least[VALUE_SIZE] = "";
  char value[VALUE_SIZE];
  for (const char *list = buffer_text(values); text_next_entry(&list, "\n", value, sizeof value);) {
    if (!normalize(value, kind)) continue;
    if (as_part) {
      char hash[HASH_SIZE];
      hash_fact(hash, "lic-host-fact", kind_names[kind], value);
      text_format(value, sizeof value, "%c%.16s", kind_names[kind][0], hash);
    }
    if (strcmp(value, last) > 0 && (least[0] == '\0' || strcmp(value, least) < 0))
      text_copy(least, sizeof least, value);
  }
  text_copy(last, VALUE_SIZE, least);
  return last[0] != '\0';
}

static bool next_part(char part[VALUE_SIZE], const struct host_facts *facts, enum fact_kind kind) {
  if (kind == FACT_CARDS && facts->values[kind].length == 0) kind = FACT_MACS;
  return next_value(part, &facts->values[kind], kind, true);
}

void host_id_of(char id[LIC_HOST_ID_SIZE], const struct host_facts *facts) {
  struct host_facts rest = built_in(facts);
  id[0] = '\0';
  for (enum fact_kind kind = FACT_MACHINE; kind < FACT_MACS; kind++) {
    char part[VALUE_SIZE] = "";
    for (size_t i = 0; i < DEVICES_MAX && next_part(part, &rest, kind); i++) {
      size_t length = strlen(id);
      text_format(id + length, LIC_HOST_ID_SIZE - length, "%s%s", length == 0 ? "host:" : ".", part);
    }
  }
  host_facts_free(&rest);
}

/** Each kind has a vote if both the id and the machine have it. */
static bool has_majority(const char *parts, const struct host_facts *facts) {
  int balance = 0;
  for (enum fact_kind kind = FACT_MACHINE; kind < FACT_MACS; kind++) {
    int vote = 0;
    char named[PART_SIZE + 1];
    for (char part[VALUE_SIZE] = ""; next_part(part, facts, kind);) {
      for (const char *list = parts; vote < 1 && text_next_entry(&list, ".", named, sizeof named);) {
        if (named[0] == part[0]) vote = text_equal(named, part) ? 1 : -1;
      }
    }
    balance += vote;
  }
  return balance > 0;
}

static bool is_single_fact(const char *id, const struct buffer *values, enum fact_kind kind) {
  const char *name = kind == FACT_MACS ? "mac" : kind_names[kind];
  struct buffer all = {0};
  char text[VALUE_SIZE] = "";
  char hash[HASH_SIZE];
  while (next_value(text, values, kind, false)) BUFFER_JOIN(&all, all.length == 0 ? "" : " ", text);
  hash_fact(hash, "lic-host-id", name, buffer_text(&all));
  text_format(text, sizeof text, "%s:%.32s", name, hash);
  bool matches = all.length > 0 && text_equal(id, text);
  buffer_free(&all);
  return matches;
}

static bool fits(const char *id, const struct host_facts *facts) {
  const struct buffer *values = facts->values;
  if (!text_starts_with(id, "host:")) {
    return is_single_fact(id, &values[FACT_MACHINE], FACT_MACHINE) ||
           is_single_fact(id, &values[FACT_PRODUCT], FACT_PRODUCT) ||
           is_single_fact(id, &values[FACT_MACS], FACT_MACS) || is_single_fact(id, &values[FACT_CARDS], FACT_MACS);
  }
  // The interfaces that are up never count against a machine: a laptop changes them with its dock.
  struct host_facts undocked = *facts;
  undocked.values[FACT_MACS] = (struct buffer){0};
  return has_majority(id + strlen("host:"), facts) || has_majority(id + strlen("host:"), &undocked);
}

bool host_id_matches(const char *id, const struct host_facts *facts) {
  struct host_facts rest = built_in(facts);
  bool matches = fits(id, facts) || fits(id, &rest);
  host_facts_free(&rest);
  return matches;
}
