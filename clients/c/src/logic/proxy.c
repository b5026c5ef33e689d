#include "logic/proxy.h"
#include <stdlib.h>
#include <string.h>
#include "base/base64url.h"
#include "base/failure.h"

enum { HEADER_BYTES_MAX = 16384, HTTP_PORT = 80 };

static bool read_credentials(char *encoded, const char *at, const char *end) {
  unsigned char bytes[SENTENCE_SIZE];
  size_t length = 0;
  if (end - at >= SENTENCE_SIZE) return false;
  bool has_password = memchr(at, ':', (size_t)(end - at)) != NULL;
  for (; at < end; at += *at == '%' ? 3 : 1) {
    if (*at == '%' && strspn(at + 1, DIGITS "abcdefABCDEF") < 2) return false;
    bytes[length++] = (unsigned char)(*at == '%' ? strtol((char[]){at[1], at[2], '\0'}, NULL, 16) : *at);
  }
  if (!has_password) bytes[length++] = ':';
  base64url_encode(encoded, bytes, length);
  for (length = 0; encoded[length] != '\0'; length++) {
    if (encoded[length] == '-') encoded[length] = '+';
    if (encoded[length] == '_') encoded[length] = '/';
  }
  while (length % 4 != 0) encoded[length++] = '=';
  encoded[length] = '\0';
  return true;
}

static bool read_authority(struct proxy *proxy, const char *text) {
  const char *end = strrchr(text, '@');
  if (end != NULL && !read_credentials(proxy->credentials, text, end)) return false;
  const char *host = end == NULL ? text : end + 1;
  if (strstr(host, "://") != NULL || address_parse(&proxy->address, host) != ADDRESS_TLS) return false;
  const char *colon = strrchr(host, ':');
  if (colon == NULL || strchr(colon, ']') != NULL) proxy->address.port = HTTP_PORT;
  return true;
}

bool proxy_parse(struct proxy *proxy, const char *url, lic_error *error) {
  *proxy = (struct proxy){0};
  if (url == NULL || url[0] == '\0') return true;
  const char *scheme = "http://";
  for (; *scheme != '\0' && text_lower(*url) == *scheme; scheme++) url++;
  if (*scheme == '\0' && read_authority(proxy, url)) return true;
  return fail_argument(error, "proxy", PROXY_FORM);
}

void proxy_write_request(struct buffer *out, const struct proxy *proxy, const struct address *server) {
  struct address_text url = address_format(server);
  const char *target = url.text + strlen("tls://");
  BUFFER_JOIN(out, "CONNECT ", target, " HTTP/1.1\r\nHost: ", target, "\r\n");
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
