#include "logic/proxy.h"
#include <stdlib.h>
#include <string.h>
#include "base/base64url.h"
#include "base/failure.h"

#define HEX_DIGITS "0123456789ABCDEF"

enum {
  HEADER_BYTES_MAX = 16384,
  HTTP_PORT = 80,
  /** A shorter password is hidden only as a whole word, since it is a part of too many. */
  DISTINCT_BYTES_MIN = 4,
};

/** Reads one byte of credentials, and advances past it. */
static char next_byte(const char **at) {
  const char *text = *at;
  bool is_escape = text[0] == '%' && strspn(text + 1, HEX_DIGITS "abcdef") >= 2;
  *at += is_escape ? 3 : 1;
  if (!is_escape) return text[0];
  return (char)strtol((char[]){text[1], text[2], '\0'}, NULL, 16);
}

/** Writes the decoded text and a zero byte. Returns its length, since it may have zero bytes itself. */
static size_t decode(char *bytes, const char *text) {
  size_t length = 0;
  while (*text != '\0') bytes[length++] = next_byte(&text);
  bytes[length] = '\0';
  return length;
}

static void encode_credentials(char *out, const char *text) {
  const char *colon = strchr(text, ':');
  while (*text != '\0') {
    bool is_separator = text == colon;
    char byte = next_byte(&text);
    if (is_separator || (byte != '\0' && strchr(LETTERS DIGITS "-._~", byte) != NULL)) {
      *out++ = byte;
    } else {
      *out++ = '%';
      *out++ = HEX_DIGITS[(unsigned char)byte / 16];
      *out++ = HEX_DIGITS[(unsigned char)byte % 16];
    }
  }
  if (colon == NULL) *out++ = ':';
  *out = '\0';
}

static void read_credentials(struct proxy *proxy, const char *text) {
  if (text[0] == '\0' || text[0] == ':') return;
  encode_credentials(proxy->encoded, text);
  char bytes[CREDENTIALS_BYTES_MAX + 2];
  size_t length = decode(bytes, proxy->encoded);
  char *base64 = proxy->credentials;
  base64url_encode(base64, (const unsigned char *)bytes, length);
  for (length = 0; base64[length] != '\0'; length++) {
    if (base64[length] == '-') base64[length] = '+';
    if (base64[length] == '_') base64[length] = '/';
  }
  while (length % 4 != 0) base64[length++] = '=';
  base64[length] = '\0';
}

static void drop_last(char *text, char character) {
  char *last = strrchr(text, character);
  if (last != NULL && last[1] == '\0') *last = '\0';
}

static bool read_address(struct address *address, char *text) {
  drop_last(text, '/');
  drop_last(text, ':');
  if (strchr(text, '/') != NULL || address_parse(address, text) != ADDRESS_TLS) return false;
  const char *colon = strrchr(text, ':');
  if (colon == NULL || strchr(colon, ']') != NULL) address->port = HTTP_PORT;
  return true;
}

/** It changes the text, which has no white space around it. */
static const char *read_trimmed(struct proxy *proxy, char *text) {
  for (const char *at = text; *at != '\0'; at++) {
    if ((unsigned char)*at < ' ' || *at == '\x7f') return "it has a control character";
  }
  size_t scheme_length = strspn(text, LETTERS) == 0 ? 0 : strspn(text, LETTERS DIGITS "+.-");
  if (scheme_length > 0 && text_starts_with(text + scheme_length, "://")) {
    for (size_t i = 0; i < scheme_length; i++) text[i] = text_lower(text[i]);
    if (!text_starts_with(text, "http://")) return "only http:// proxies are supported";
    text += strlen("http://");
  }
  char *end = strrchr(text, '@');
  if (end != NULL) {
    if (end - text > CREDENTIALS_BYTES_MAX) return "its credentials are too long";
    *end = '\0';
    read_credentials(proxy, text);
  }
  if (!read_address(&proxy->address, end == NULL ? text : end + 1)) return "it does not end with a valid host and port";
  return NULL;
}

const char *proxy_read(struct proxy *proxy, const char *url) {
  *proxy = (struct proxy){0};
  if (url == NULL) return NULL;
  url += strspn(url, WHITE_SPACE);
  size_t length = strlen(url);
  while (length > 0 && strchr(WHITE_SPACE, url[length - 1]) != NULL) length--;
  char text[LIC_PROXY_SIZE];
  if (length == 0) return NULL;
  if (length >= sizeof text) return "it is too long";
  memcpy(text, url, length);
  text[length] = '\0';
  const char *problem = read_trimmed(proxy, text);
  if (problem != NULL) *proxy = (struct proxy){0};
  return problem;
}

bool proxy_parse(struct proxy *proxy, const char *url, const char *option, lic_error *error) {
  const char *problem = proxy_read(proxy, url);
  if (problem == NULL) return true;
  char rule[SENTENCE_SIZE];
  text_format(rule, sizeof rule, "must be http://[user:password@]host:port, but %s", problem);
  return fail_argument(error, option, rule);
}

void proxy_write_url(struct buffer *out, const struct proxy *proxy) {
  struct address_text url = address_format(&proxy->address);
  BUFFER_JOIN(out, "http://", proxy->encoded, proxy->encoded[0] == '\0' ? "" : "@", url.text + strlen("tls://"));
}

static bool is_in_word(char character) { return character != '\0' && strchr(LETTERS DIGITS, character) != NULL; }

/** How many bytes at this place of the text are a secret. */
static size_t secret_length(const char *text, const char *at, const struct proxy *proxy, const char *password) {
  const char *encoded_password = strchr(proxy->encoded, ':') + 1;
  // An HTTP library may have cut its message within the URL.
  if (text_starts_with(proxy->encoded, at) && strchr(at, ':') != NULL) return strlen(at);
  const char *secrets[] = {proxy->encoded, proxy->credentials, encoded_password, password};
  for (size_t i = 0; i < sizeof secrets / sizeof *secrets; i++) {
    size_t length = strlen(secrets[i]);
    if (length == 0 || !text_starts_with(at, secrets[i])) continue;
    bool is_word = (at == text || !is_in_word(at[-1])) && !is_in_word(at[length]);
    if (is_word || length >= DISTINCT_BYTES_MIN) return length;
  }
  return 0;
}

void proxy_hide_credentials(char *target, size_t size, const char *text, const struct proxy *proxy) {
  if (proxy->encoded[0] == '\0') {
    text_copy(target, size, text);
    return;
  }
  char password[CREDENTIALS_BYTES_MAX + 1];
  decode(password, strchr(proxy->encoded, ':') + 1);
  struct buffer hidden = {0};
  for (const char *at = text; *at != '\0' && hidden.length < size && !hidden.has_failed;) {
    size_t length = secret_length(text, at, proxy, password);
    if (length == 0) buffer_add_char(&hidden, *at++);
    if (length > 0) buffer_add_text(&hidden, "***");
    at += length;
  }
  text_copy(target, size, hidden.has_failed ? "there is not enough memory" : buffer_text(&hidden));
  buffer_free(&hidden);
}

void proxy_write_request(struct buffer *out, const struct proxy *proxy, const struct address *server) {
  struct address_text url = address_format(server);
  const char *target = url.text + strlen("tls://");
  BUFFER_JOIN(out, "CONNECT ", target, " HTTP/1.1\r\nHost: ", target, "\r\n");
  buffer_add_text(out, "User-Agent: lic-c/" LIC_VERSION "\r\n");
  if (proxy->credentials[0] != '\0') BUFFER_JOIN(out, "Proxy-Authorization: Basic ", proxy->credentials, "\r\n");
  buffer_add_text(out, "\r\n");
}

int proxy_status(const struct buffer *answer) {
  const char *text = buffer_text(answer);
  // Another service, such as SSH, may send a greeting and then wait.
  if (!text_starts_with(text, "HTTP/") && !text_starts_with("HTTP/", text)) return PROXY_MALFORMED;
  bool is_whole = strstr(text, "\n\r\n") != NULL || strstr(text, "\n\n") != NULL;
  if (!is_whole) return answer->length > HEADER_BYTES_MAX ? PROXY_MALFORMED : PROXY_INCOMPLETE;
  if (!text_starts_with(text, "HTTP/1.0 ") && !text_starts_with(text, "HTTP/1.1 ")) return PROXY_MALFORMED;
  const char *status = text + strlen("HTTP/1.1 ");
  return strspn(status, DIGITS) == 3 && *status != '0' ? (int)strtol(status, NULL, 10) : PROXY_MALFORMED;
}
