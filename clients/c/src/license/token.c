#include "license/token.h"

#include <math.h>
#include <string.h>

#include "base/failure.h"
#include "base/instant.h"
#include "json/shape.h"
#include "json/write.h"

static const struct field token_shape[] = {
    {"licBorrow", FIELD_WHOLE, FIELD_REQUIRED, NULL},
    {"borrow", FIELD_NAME, FIELD_REQUIRED, NULL},
    {"feature", FIELD_NAME, FIELD_REQUIRED, NULL},
    {"version", FIELD_NAME, FIELD_REQUIRED, NULL},
    {"count", FIELD_COUNT, FIELD_REQUIRED, NULL},
    {"host", FIELD_NAME, FIELD_REQUIRED, NULL},
    {"sinceMs", FIELD_WHOLE, FIELD_REQUIRED, NULL},
    {"untilMs", FIELD_WHOLE, FIELD_REQUIRED, NULL},
    {"licenses", FIELD_TEXTS, FIELD_REQUIRED, NULL},
    {"server", FIELD_NAME, FIELD_REQUIRED, NULL},
    {"signature", FIELD_TEXT, FIELD_REQUIRED, NULL},
    {"user", FIELD_TEXT, FIELD_REQUIRED, NULL},
    {"instance", FIELD_TEXT, FIELD_REQUIRED, NULL},
    {"vendorData", FIELD_TEXT, FIELD_OPTIONAL, NULL},
    {0},
};

/** Another field may be a restriction that this client would ignore. */
static bool has_only_known_fields(const struct json *object) {
  size_t known = 0;
  for (const struct field *field = token_shape; field->key != NULL; field++)
    known += json_member(object, field->key) != NULL;
  return known == object->count;
}

static bool refuse(lic_error *error, const char *code, const char *why) {
  return fail(error, code, "The borrowed seat cannot be used: %s. Borrow again while a license server is reachable.",
              why);
}

/** Borrowing again would not help if the algorithm is unavailable. */
static bool refuse_for(lic_error *error, const lic_error *cause) {
  if (!failure_is(cause, "CRYPTO_UNSUPPORTED")) return refuse(error, cause->code, cause->message);
  return fail(error, cause->code, "The borrowed seat cannot be verified: %s.", cause->message);
}

static struct license *verify_licenses(const struct json *texts, const struct trust *trust, lic_error *error) {
  struct buffer joined = {0};
  for (size_t i = 0; i < texts->count; i++) buffer_add_text(&joined, texts->items[i].text);
  struct license *license = license_verify(joined.has_failed ? "" : buffer_text(&joined), trust->vendor_keys, error);
  buffer_free(&joined);
  return license;
}

static bool is_signed(const struct json *object) {
  const char *key = json_text(object, "server");
  struct buffer message = {0};
  json_write_canonical(&message, object, json_member(object, "signature"), NULL);
  bool is_valid = crypto_is_identity_key(key) && crypto_verifies(key, &message, json_text(object, "signature"));
  buffer_free(&message);
  return is_valid;
}

static bool read_token(struct token *token, const struct json *object, const struct trust *trust, lic_error *error) {
  if (!json_has_shape(object, token_shape) || !has_only_known_fields(object) || json_number(object, "licBorrow") != 1 ||
      strlen(json_text(object, "borrow")) != ID_SIZE - 1) {
    return refuse(error, "BORROW_INVALID", "its token is malformed");
  }
  lic_error cause;
  token->license = verify_licenses(json_list(object, "licenses"), trust, &cause);
  if (token->license == NULL) return refuse_for(error, &cause);
  if (!license_names_server(token->license, json_text(object, "server"))) {
    return refuse(error, "BORROW_SIGNATURE", "its license does not list the server that signed it");
  }
  if (!is_signed(object)) {
    if (!crypto_check_offered(json_text(object, "server"), &cause)) return refuse_for(error, &cause);
    return refuse(error, "BORROW_SIGNATURE", "it was modified after it was signed");
  }
  text_copy(token->id, sizeof token->id, json_text(object, "borrow"));
  text_copy(token->host, sizeof token->host, json_text(object, "host"));
  text_copy(token->server_key, sizeof token->server_key, json_text(object, "server"));
  offer_read(&token->offer, object);
  return true;
}

bool token_verify(struct token *token, const char *text, const struct trust *trust, lic_error *error) {
  *token = (struct token){0};
  struct json object;
  if (!json_parse(&object, text, strlen(text), JSON_LICENSE)) {
    return refuse(error, "BORROW_INVALID", "its token is not JSON");
  }
  bool is_valid = read_token(token, &object, trust, error);
  json_free(&object);
  return is_valid;
}

void token_free(struct token *token) {
  license_free(token->license);
  token->license = NULL;
}

/** A number is part of an address, which has no domain. */
static size_t length_without_domain(const char *name) {
  size_t label = strcspn(name, ".:");
  return name[label] == '.' && strspn(name, DIGITS) < label ? label : strlen(name);
}

bool token_is_for_host(const struct token *token, const char *host) {
  size_t length = length_without_domain(host);
  if (length != length_without_domain(token->host)) return false;
  for (size_t i = 0; i < length; i++) {
    if (text_lower(host[i]) != text_lower(token->host[i])) return false;
  }
  return true;
}

bool token_check(const struct token *token, const struct token_check *check, struct covered *covered,
                 lic_error *error) {
  if (!token_is_for_host(token, check->host)) {
    return fail(error, "BORROW_OTHER_HOST",
                "The seat was borrowed for host %s, not %s. Use the original host, or return the seat and "
                "borrow again.",
                token->host, check->host);
  }
  lic_error cause;
  if (!trust_check_revoked(check->trust, token->license, token->server_key, &cause)) {
    return fail(error, cause.code, "The borrowed seat cannot be used: %s. Ask the vendor for a new license.",
                cause.message);
  }
  struct claim claim = {.kind = CLAIM_BORROW, .wanted = check->wanted, .offer = &token->offer, .now_ms = check->now_ms};
  struct refusal refusal;
  return coverage_check(&token->license->entitlements, &claim, covered, &refusal) ||
         fail_not_covered(error, "the borrow", &refusal);
}

bool token_is_never_returnable(const struct token *token) {
  const struct offer *offer = &token->offer;
  bool has_issuer = false;
  struct source source = {0};
  const struct entitlements *entitlements = &token->license->entitlements;
  const char *version = entitlements_serving_version(entitlements, offer->feature, offer->version);
  while (version != NULL && entitlements_next_source(entitlements, offer->feature, version, &source)) {
    const struct json *terms = json_member(source.pool.parts->terms, "borrow");
    if (terms == NULL) continue;
    if (offer->count * (source.price > 0 ? source.price : 1) <= json_number_or(terms, "returnsMax", INFINITY))
      return false;
    has_issuer = true;
  }
  return has_issuer;
}
