// The license directory, changed files, and the paths in settings.
#include <string.h>

#include "api.h"
#include "local/license_files.h"
#include "system/files.h"

#define COMMA_PATH "C# tools, Inc" SLASH "seat.lic"

static void write_file(const char *name, const char *text) {
  struct buffer path = {0};
  struct buffer draft = {0};
  struct buffer content = {0};
  CHECK(file_absolute_path(name, &path) == 0);
  BUFFER_JOIN(&draft, path.bytes, ".draft");
  buffer_add_text(&content, text);
  CHECK_FOR(name, file_replace(path.bytes, draft.bytes, &content) == 0);
  buffer_free(&path);
  buffer_free(&draft);
  buffer_free(&content);
}

static void expect_denial(lic_client *client, const char *code, const char *words) {
  lic_request request = request_for("solve");
  lic_seat *seat = NULL;
  lic_error error;
  lic_checkout(client, &request, &seat, &error);
  CHECK_FOR(error.message, failure_is(&error, code) && strstr(error.message, words) != NULL);
}

static lic_client *open_with(const char *servers) {
  return open_local((lic_options){.servers = servers, .local_licenses = 1, .license_store = "sources.store"});
}

static void expect_path(const char *servers, const char *path) {
  lic_client *client = open_with(servers);
  lic_request request = request_for("solve");
  lic_seat *seat = take(client, &request);
  CHECK_FOR(lic_seat_source_path(seat), strstr(lic_seat_source_path(seat), path) != NULL);
  lic_checkin(seat);
  lic_close(client);
}

static void expect_refusal(lic_client *client, const char *text, size_t length, const char *code) {
  char path[LIC_PATH_SIZE] = "unset";
  lic_error error;
  lic_install(client, text, length, path, &error);
  CHECK_FOR(error.message, failure_is(&error, code) && path[0] == '\0');
}

static void installs_all_or_nothing(lic_client *client, const struct buffer *license) {
  struct buffer text = {0};
  BUFFER_JOIN(&text, license->bytes, license->bytes);
  *strstr(text.bytes + license->length, "small") = 'S';
  expect_refusal(client, text.bytes, text.length, "LICENSE_SIGNATURE");
  while (text.length <= LICENSE_FILE_BYTES_MAX) buffer_add_text(&text, license->bytes);
  expect_refusal(client, text.bytes, LICENSE_FILE_BYTES_MAX + 1, "LICENSE_UNREADABLE");
  expect_refusal(client, NULL, 0, "LICENSE_INVALID");
  expect_refusal(client, NULL, 1, "INVALID_ARGUMENT");
  expect_denial(client, "SERVERS_NOT_CONFIGURED", "acme" SLASH "licenses");
  buffer_free(&text);
}

static void installs_a_mail_in_utf16(lic_client *client, const char *license, char *path) {
  struct buffer mail = {0};
  struct buffer wide = {0};
  struct buffer saved = {0};
  lic_error error;
  BUFFER_JOIN(&mail, "Dear customer,\n", license, "Best regards");
  buffer_add_text(&wide, "\xFF\xFE");
  for (size_t i = 0; i < mail.length; i++) buffer_add(&wide, (char[]){mail.bytes[i], 0}, 2);
  CHECK_FOR(error.message, lic_install(client, wide.bytes, wide.length, path, &error) == LIC_OK);
  CHECK(file_read(path, LICENSE_FILE_BYTES_MAX, &saved) == 0 && text_equal(saved.bytes, license));
  CHECK(lic_install(client, mail.bytes, mail.length, NULL, NULL) == LIC_OK);
  buffer_free(&mail);
  buffer_free(&wide);
  buffer_free(&saved);
}

static void a_seat_outlasts_its_file(lic_client *client, const char *path) {
  lic_request request = request_for("solve");
  lic_seat *seat = take(client, &request);
  write_file(path, "{\n\"lic\": 1,\n\"id\": \"bro\nken\"}");
  expect_denial(client, "LICENSE_INVALID", "line 3");
  CHECK(file_remove(path) == 0);
  expect_denial(client, "SERVERS_NOT_CONFIGURED", "ACME_LICENSE_SERVERS");
  CHECK(lic_holds(seat) && text_equal(lic_seat_source_path(seat), path));
  lic_checkin(seat);
}

static void finds_a_file_beside_the_setting(const char *directory, const char *license) {
  char setting[LIC_PATH_SIZE];
  char beside[LIC_PATH_SIZE];
  text_format(setting, sizeof setting, "%slicense-servers.conf", directory);
  text_format(beside, sizeof beside, "%sK\xC3\xB6ln.lic", directory);
  write_file(setting, "K\xF6ln.lic # in Windows-1252\r\n");
  write_file(beside, license);
  expect_path(NULL, beside);
#ifdef __linux__
  // The file's name has the same bytes as the setting, as under a locale with Latin-1.
  CHECK(file_remove(beside) == 0);
  memcpy(beside + strlen(directory), "K\xF6ln.lic", sizeof "K\xF6ln.lic");
  write_file(beside, license);
  expect_path(NULL, beside);
#endif
  CHECK(file_remove(setting) == 0 && file_remove(beside) == 0);
}

static void the_health_follows_a_file(const char *license) {
  lic_client *client = open_with("./watched.lic");
  lic_error error;
  CHECK(health_after_check(client, &error) == LIC_HEALTH_UNAVAILABLE && failure_is(&error, "LICENSE_UNREADABLE"));
  CHECK(lic_connect(client, NULL, &error) == LIC_INVALID && failure_is(&error, "LICENSE_UNREADABLE"));
  write_file("watched.lic", license);
  CHECK(health_after_check(client, &error) == LIC_HEALTH_AVAILABLE && error.status == LIC_OK);
  CHECK(file_remove("." SLASH "watched.lic") == 0 && health_after_check(client, NULL) == LIC_HEALTH_UNAVAILABLE);
  lic_close(client);
}

void test_sources(void) {
  struct buffer license = read_trial();
  char path[LIC_PATH_SIZE];
  lic_client *client = open_with(NULL);
  installs_all_or_nothing(client, &license);
  installs_a_mail_in_utf16(client, license.bytes, path);
  expect_path("./missing", path);
  a_seat_outlasts_its_file(client, path);
  lic_close(client);

  char *rest = strstr(path, "licenses" SLASH "installed-TRIAL.lic");
  CHECK_FOR(path, rest != NULL);
  *rest = '\0';
  finds_a_file_beside_the_setting(path, license.bytes);
  the_health_follows_a_file(license.bytes);
  write_file(COMMA_PATH, license.bytes);
  expect_path(COMMA_PATH, COMMA_PATH);
  expect_path("./missing, \"" COMMA_PATH "\" # bought in May", COMMA_PATH);
  buffer_free(&license);
}
