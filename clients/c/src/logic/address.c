#include "logic/address.h"

#include <stdlib.h>
#include <string.h>

#include "base/failure.h"

#define SEPARATORS WHITE_SPACE ",;"

enum { DEFAULT_PORT = 7411, PORT_MAX = 65535, PORT_DIGITS_MAX = 5, ENTRY_SIZE = 2 * HOST_SIZE };

static enum address_kind read_scheme(const char **at) {
  char scheme[4] = "";
  size_t length = strspn(*at, LETTERS);
  if (!text_starts_with(*at + length, "://")) return ADDRESS_TLS;
  for (size_t i = 0; i < length && length < sizeof scheme; i++) scheme[i] = text_lower((*at)[i]);
  *at += length + strlen("://");
  if (text_equal(scheme, "tls")) return ADDRESS_TLS;
  bool is_known = text_equal(scheme, "tcp") || text_equal(scheme, "ws") || text_equal(scheme, "wss");
  return is_known ? ADDRESS_OTHER_SCHEME : ADDRESS_MALFORMED;
}

static bool read_port(const char **at, int *port) {
  size_t digits = strspn(*at, DIGITS);
  if (digits == 0 || digits > PORT_DIGITS_MAX) return false;
  *port = (int)strtol(*at, NULL, 10);
  *at += digits;
  return *port >= 1 && *port <= PORT_MAX;
}

static bool read_host(const char **at, char host[HOST_SIZE]) {
  bool has_brackets = **at == '[';
  const char *start = *at + has_brackets;
  size_t length = strspn(start, has_brackets ? DIGITS "abcdefABCDEF:." : LETTERS DIGITS "_.-");
  // A number alone is a port whose host is missing.
  if (length >= HOST_SIZE || strspn(start, DIGITS) == length) return false;
  if (has_brackets ? start[length] != ']' : *start == '.' || *start == '-') return false;
  memcpy(host, start, length);
  host[length] = '\0';
  *at = start + length + has_brackets;
  return true;
}

enum address_kind address_parse(struct address *address, const char *text) {
  enum address_kind kind = read_scheme(&text);
  address->port = DEFAULT_PORT;
  size_t digits = strspn(text, DIGITS);
  bool has_port = digits > 0 && text[digits] == '@';
  if (has_port && !read_port(&text, &address->port)) return ADDRESS_MALFORMED;
  if (*text == '@') text++;
  if (!read_host(&text, address->host)) return ADDRESS_MALFORMED;
  if (*text == ':' && !has_port) {
    text++;
    if (!read_port(&text, &address->port)) return ADDRESS_MALFORMED;
  }
  return text_equal(text, "") || text_equal(text, "/") ? kind : ADDRESS_MALFORMED;
}

bool address_equal(const struct address *one, const struct address *other) {
  return one->port == other->port && text_equal(one->host, other->host);
}

bool address_list_has(const struct address_list *list, const struct address *address) {
  size_t at = 0;
  while (at < list->count && !address_equal(&list->addresses[at], address)) at++;
  return at < list->count;
}

struct address_text address_format(const struct address *address) {
  struct address_text out;
  bool has_brackets = strchr(address->host, ':') != NULL;
  text_format(out.text, sizeof out.text, "tls://%s%s%s:%d", has_brackets ? "[" : "", address->host,
              has_brackets ? "]" : "", address->port);
  return out;
}

/** Turns comments into spaces, and also each colon before `port@`, which separates FlexNet's lists on Unix. */
static void blank_out(char *text) {
  for (char *at = text; *at != '\0'; at++) {
    if (*at == '#') memset(at, ' ', strcspn(at, "\r\n"));
    if (*at == ':' && at[1 + strspn(at + 1, DIGITS)] == '@') *at = ' ';
  }
}

static bool read_entries(struct address_list *list, const char *text, const char *source, lic_error *error) {
  char entry[ENTRY_SIZE];
  bool has_entries = false;
  while (text_next_entry(&text, SEPARATORS, entry, sizeof entry)) {
    struct address address;
    enum address_kind kind = address_parse(&address, entry);
    has_entries = true;
    if (kind == ADDRESS_MALFORMED) {
      return fail(error, "ADDRESS_INVALID",
                  "\"%.80s\" in %s is not a server address. Use host, host:port or port@host. Put IPv6 addresses in "
                  "brackets.",
                  entry, source);
    }
    if (kind != ADDRESS_TLS) continue;
    if (list->count == ADDRESSES_MAX) {
      return fail(error, "ADDRESS_INVALID", "There are more than %d addresses in %s.", ADDRESSES_MAX, source);
    }
    list->addresses[list->count++] = address;
  }
  if (list->count > 0 || !has_entries) return true;
  return fail(error, "ADDRESS_INVALID", "This product connects only with TLS. Use a tls:// address in %s.", source);
}

bool address_list_parse(struct address_list *list, const char *text, const char *source, lic_error *error) {
  list->count = 0;
  char *copy = text_duplicate(text);
  if (copy == NULL) return fail_without_memory(error);
  blank_out(copy);
  bool is_valid = read_entries(list, copy, source, error);
  free(copy);
  return is_valid;
}
