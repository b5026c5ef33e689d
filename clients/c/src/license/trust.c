#include "license/trust.h"

#include <stdlib.h>
#include <string.h>

#include "base/failure.h"
#include "json/write.h"

static bool are_all(const char *list, const char *separators, bool (*is_valid)(const char *)) {
  char entry[KEY_SIZE];
  while (text_next_entry(&list, separators, entry, sizeof entry)) {
    if (!is_valid(entry)) return false;
  }
  return true;
}

static char *copy_option(const char *text) { return text_duplicate(text == NULL ? "" : text); }

bool trust_init(struct trust *trust, const lic_options *options, lic_error *error) {
  *trust = (struct trust){
      .vendor = copy_option(options->vendor),
      .vendor_keys = copy_option(options->vendor_keys),
      .revoked_licenses = copy_option(options->revoked_licenses),
      .revoked_server_keys = copy_option(options->revoked_server_keys),
  };
  if (trust->vendor == NULL || trust->vendor_keys == NULL || trust->revoked_licenses == NULL ||
      trust->revoked_server_keys == NULL) {
    return fail_without_memory(error);
  }
  if (text_consists_of(trust->vendor_keys, KEY_SEPARATORS) ||
      !are_all(trust->vendor_keys, KEY_SEPARATORS, crypto_is_key)) {
    lic_error cause;
    if (!crypto_check_offered(trust->vendor_keys, &cause)) {
      return fail(error, cause.code, "The vendor's key can't be used: %s.", cause.message);
    }
    return fail_argument(error, "vendor_keys", "must be the text in vendor.pub (ed25519:... or rsa:...), or several");
  }
  if (are_all(trust->revoked_server_keys, KEY_SEPARATORS, crypto_is_identity_key)) return true;
  return fail_argument(error, "revoked_server_keys", "must have one key (ed25519:...) on each line");
}

void trust_free(struct trust *trust) {
  while (trust->licenses != NULL) {
    struct license *license = trust->licenses;
    trust->licenses = license->next;
    license_free(license);
  }
  free(trust->vendor);
  free(trust->vendor_keys);
  free(trust->revoked_licenses);
  free(trust->revoked_server_keys);
}

bool trust_check_revoked(const struct trust *trust, const struct license *license, const char *server_key,
                         lic_error *error) {
  char entry[KEY_SIZE];
  for (const char *list = trust->revoked_licenses; text_next_entry(&list, "\n", entry, sizeof entry);) {
    if (license_has_id(license, entry)) {
      return fail(error, "LICENSE_REVOKED", "the vendor has revoked its license %s", entry);
    }
  }
  for (const char *list = trust->revoked_server_keys; text_next_entry(&list, KEY_SEPARATORS, entry, sizeof entry);) {
    if (text_equal(entry, server_key)) {
      return fail(error, "LICENSE_REVOKED", "the vendor has revoked the server key %s", entry);
    }
  }
  return true;
}

bool trust_is_foreign(const struct trust *trust, const char *license_text) {
  size_t length = strlen(license_text);
  struct json file = {0};
  bool is_foreign = trust->vendor[0] != '\0' && length <= LICENSE_BYTES_MAX &&
                    json_parse_next(&file, &license_text, license_text + length, JSON_LICENSE) &&
                    !text_equal(json_text_or(&file, "vendor", trust->vendor), trust->vendor);
  json_free(&file);
  return is_foreign;
}

const struct license *trust_license(const struct trust *trust, const char *hash) {
  const struct license *license = trust->licenses;
  while (license != NULL && !text_equal(license->hash, hash)) license = license->next;
  return license;
}

static bool is_signed(const struct json *welcome, const char *key) {
  struct buffer message = {0};
  buffer_add_text(&message, "lic-welcome-1\n");
  json_write_canonical(&message, welcome, json_member(welcome, "signature"), json_member(welcome, "license"));
  bool is_valid = crypto_is_identity_key(key) && crypto_verifies(key, &message, json_text(welcome, "signature"));
  buffer_free(&message);
  return is_valid;
}

/** NULL if a server of the license has signed the greeting. */
static const char *flaw_of(const struct json *welcome, const struct license *license, const struct greeting *greeting) {
  const char *key = json_text(json_member(welcome, "server"), "key");
  if (greeting->nonce[0] == '\0' || !json_is(welcome, "nonce", greeting->nonce)) {
    return "it answered with the nonce of another connection";
  }
  if (!json_is(welcome, "licenseHash", license->hash)) return "its license does not match the announced hash";
  if (!license_names_server(license, key)) return "its license does not list its identity key";
  if (!is_signed(welcome, key)) return "its signature does not match its identity key";
  if (text_equal(json_text(welcome, "certificateSha256"), greeting->certificate_hash)) return NULL;
  return "it did not sign the certificate of this connection, which may be intercepted";
}

static bool check_server(const struct trust *trust, const struct json *welcome, const struct license *license,
                         const struct greeting *greeting, lic_error *error) {
  const char *flaw = flaw_of(welcome, license, greeting);
  const char *key = json_text(json_member(welcome, "server"), "key");
  if (flaw == NULL) return trust_check_revoked(trust, license, key, error);
  return crypto_check_offered(key, error) && fail(error, "SERVER_NOT_TRUSTED", "%s", flaw);
}

const struct license *trust_check_welcome(struct trust *trust, const struct json *welcome,
                                          const struct greeting *greeting, lic_error *error) {
  const struct license *known = trust_license(trust, json_text(welcome, "licenseHash"));
  if (known != NULL) return check_server(trust, welcome, known, greeting, error) ? known : NULL;
  struct license *license = license_verify(json_text(welcome, "license"), trust->vendor_keys, error);
  if (license == NULL || !check_server(trust, welcome, license, greeting, error)) {
    license_free(license);
    return NULL;
  }
  license->next = trust->licenses;
  trust->licenses = license;
  return license;
}
