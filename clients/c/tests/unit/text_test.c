#include "base/base64url.h"
#include "base/dates.h"
#include "base/failure.h"
#include "check.h"
#include "license/crypto.h"
#include "license/license_text.h"
#include "logic/address.h"
#include "unit.h"

/** The addresses of a list, each followed by a space, or else the code of the error. */
static void check_list(const char *text, const char *expected) {
  struct address_list list;
  struct buffer found = {0};
  lic_error error;
  if (address_list_parse(&list, text, "the test", &error)) {
    for (size_t i = 0; i < list.count; i++) {
      buffer_add_text(&found, address_format(&list.addresses[i]).text);
      buffer_add_char(&found, ' ');
    }
  } else {
    buffer_add_text(&found, error.code);
  }
  CHECK_FOR(text, text_equal(buffer_text(&found), expected));
  buffer_free(&found);
}

static void reads_lists_of_servers(void) {
  static const char *const malformed[] = {"7411",           "a:0", "a:65536",  "a:",  "1@a:2", "::1",
                                          "[::1",           "[]",  "http://a", "a/b", "-a",    "tcp://a",
                                          "wss://a,tcp://b"};
  check_list("a, b:1;2@c\r\nTLS://[::1]:3/ @d", "tls://a:7411 tls://b:1 tls://c:2 tls://[::1]:3 tls://d:7411 ");
  check_list("1@a:2@b:@c", "tls://a:1 tls://b:2 tls://c:7411 ");
  check_list("# the site's servers\nwss://a b # not c\n", "tls://b:7411 ");
  check_list(" # nothing", "");
  for (size_t i = 0; i < sizeof malformed / sizeof *malformed; i++) check_list(malformed[i], "ADDRESS_INVALID");
  struct buffer many = {0};
  for (int i = 0; i <= ADDRESSES_MAX; i++) buffer_add_text(&many, "a ");
  check_list(buffer_text(&many), "ADDRESS_INVALID");
  buffer_free(&many);
}

static void reads_and_writes_dates(void) {
  static const char *const malformed[] = {"",
                                          "2026-1-01",
                                          "2026-02-29",
                                          "2026-13-01",
                                          "2026-01-01T",
                                          "2026-01-01T24:00Z",
                                          "2026-01-01T10:00:00",
                                          "2026-01-01T10:00:00.Z",
                                          "2026-01-01x"};
  CHECK(date_start_ms("1970-01-01") == 0 && date_end_ms("1970-01-01") == DAY_MS);
  CHECK(date_end_ms("2028-02-29T12:30:15.5Z") == 1835440215500);
  CHECK(text_equal(date_format_end(date_end_ms("2028-12-31")).text, "2028-12-31 UTC"));
  CHECK(text_equal(date_format_end(date_end_ms("2100-03-01T09:05Z")).text, "2100-03-01 09:05 UTC"));
  CHECK(text_equal(date_format_day(NEVER_MS).text, "9999-12-31 UTC"));
  for (size_t i = 0; i < sizeof malformed / sizeof *malformed; i++) {
    CHECK_FOR(malformed[i], date_start_ms(malformed[i]) == NO_DATE);
  }
}

static void keys_have_one_spelling_and_no_small_order(void) {
  static const char *const refused[] = {"ed25519:iojj3XQJ8ZX9UtstPLpdcspnCb8dlBIb83SIAbQPb1x",
                                        "ed25519:iojj3XQJ8ZX9UtstPLpdcspnCb8dlBIb83SIAbQPb1w=",
                                        "ed25519:AQAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA",
                                        "ed25519:JuiVj8KyJ7BFw_SJ8u-Y8NXfrAXTxjM5sTgCiG1T_AU",
                                        "ed25519:xxdqcD1N2E-6PAt2DRBnDyogU_osOczGTsf9d5KsA3o",
                                        "ed25519:7f_______________________________________38",
                                        "rsa:",
                                        "rsa:AAAA",
                                        ""};
  CHECK(crypto_is_key("ed25519:iojj3XQJ8ZX9UtstPLpdcspnCb8dlBIb83SIAbQPb1w"));
  for (size_t i = 0; i < sizeof refused / sizeof *refused; i++) CHECK_FOR(refused[i], !crypto_is_key(refused[i]));
}

static void messages_stay_text(void) {
  lic_error error;
  fail(&error, "REFUSED", "%s", "a\x1B[2J\n\xE2\x80\xA8\xFF\xC3\xA4");
  CHECK_FOR(error.message, text_equal(error.message, "a?[2J?????\xC3\xA4"));
  char cut[3];
  text_copy(cut, sizeof cut, "a\xC3\xA4");
  CHECK(text_equal(cut, "a"));
}

static void a_text_has_a_limited_number_of_licenses(void) {
  struct buffer text = {0};
  struct buffer one = {0};
  lic_error error;
  for (int i = 0; i < TEXT_LICENSES_MAX + 2; i++) buffer_add_text(&text, "{\"lic\":1}");
  struct license_finder finder = {.text = text.bytes};
  for (int i = 0; i < TEXT_LICENSES_MAX; i++) CHECK(license_text_next(&finder, &one, &error) && error.status == LIC_OK);
  CHECK(license_text_next(&finder, &one, &error) && failure_is(&error, "LICENSE_INVALID"));
  CHECK(!license_text_next(&finder, &one, &error));
  buffer_free(&text);
}

void test_text(void) {
  a_text_has_a_limited_number_of_licenses();
  reads_lists_of_servers();
  reads_and_writes_dates();
  keys_have_one_spelling_and_no_small_order();
  messages_stay_text();
}
