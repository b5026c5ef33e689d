#include "activation/service.h"

#include <stdlib.h>
#include <string.h>

#include "base/failure.h"
#include "json/write.h"
#include "license/license.h"

enum { KEY_ID_CHARS = 16, HTTP_PORT = 80, HTTPS_PORT = 443 };

#define REFUSALS                                                                                          \
  "LICENSE_KEY_INVALID LICENSE_KEY_UNKNOWN LICENSE_KEY_WRONG_KIND NO_PLACES MACHINE_RELEASED SALE_ENDED " \
  "NEEDS_CLERK NO_COMMON_VENDOR_KEY"

/** Only the plain spelling of an address counts, since an HTTP client may look another one up as a name. */
bool service_is_loopback(const struct address *service) {
  const char *host = service->host;
  if (!text_starts_with(host, "127.")) return text_is_among(host, "localhost ::1");
  host += strlen("127");
  for (int i = 0; i < 3; i++) {
    size_t digits = *host++ == '.' ? strspn(host, DIGITS) : 0;
    if (digits == 0 || (digits > 1 && *host == '0') || strtol(host, NULL, 10) > 255) return false;
    host += digits;
  }
  return *host == '\0';
}

static bool is_allowed(const char *url, struct address *service) {
  char origin[SENTENCE_SIZE] = "";
  for (size_t i = 0; url[i] != '\0'; i++) {
    if ((unsigned char)url[i] <= ' ' || strchr("?#\\\x7f", url[i]) != NULL) return false;
    if (i + 1 < sizeof origin) origin[i] = text_lower(url[i]);
  }
  bool is_secure = text_starts_with(origin, "https://");
  if (!is_secure && !text_starts_with(origin, "http://")) return false;
  char *authority = origin + strlen(is_secure ? "https://" : "http://");
  authority[strcspn(authority, "/")] = '\0';
  if (strchr(authority, '@') != NULL || address_parse(service, authority) != ADDRESS_TLS) return false;
  const char *colon = strrchr(authority, ':');
  if (colon == NULL || strchr(colon, ']') != NULL) service->port = is_secure ? HTTPS_PORT : HTTP_PORT;
  return is_secure || service_is_loopback(service);
}

bool service_check_url(const char *url, struct address *service, lic_error *error) {
  return is_allowed(url, service) ||
         fail_argument(error, "activation",
                       "must be an https URL without credentials, query or fragment; http is only for loopback");
}

bool service_next_key_id(const char **vendor_keys, char id[HASH_SIZE]) {
  char key[KEY_SIZE];
  if (!text_next_entry(vendor_keys, KEY_SEPARATORS, key, sizeof key)) return false;
  id[crypto_hash(id, key, strlen(key)) ? KEY_ID_CHARS : 0] = '\0';
  return true;
}

void service_put_key_ids(struct buffer *body, const char *vendor_keys) {
  char id[HASH_SIZE];
  json_open(body, "vendorKeys", '[');
  while (service_next_key_id(&vendor_keys, id)) {
    if (id[0] == '\0') body->has_failed = true;
    json_put_text(body, NULL, id);
  }
  json_close(body, ']');
}

bool service_fail(const char *url, const char *cause, lic_error *error) {
  return fail(error, "ACTIVATION_UNAVAILABLE", "The vendor's service at %s is unavailable: %s%s", url, cause,
              text_equal(strrchr(cause, '.'), ".") ? "" : ".");
}

bool service_read_refusal(const char *url, int status, const struct buffer *answer, lic_error *error) {
  struct json body;
  json_parse(&body, buffer_text(answer), answer->length, JSON_MESSAGE);
  const char *code = json_text(json_member(&body, "error"), "code");
  const char *message = json_text_or(json_member(&body, "error"), "message", NULL);
  if (message != NULL && text_is_among(code, REFUSALS)) {
    fail(error, code, "%s", message);
    error->status = LIC_DENIED;
  } else {
    char cause[SENTENCE_SIZE];
    text_format(cause, sizeof cause, "the response has HTTP status %d", status);
    service_fail(url, cause, error);
  }
  json_free(&body);
  return false;
}

bool service_is_final_refusal(const lic_error *error) {
  return text_is_among(error->code, "SALE_ENDED MACHINE_RELEASED LICENSE_KEY_UNKNOWN");
}
