// Wrong arguments, and structs of other versions of the header. The client is offline, so it answers immediately.
#include <string.h>

#include "base/failure.h"
#include "check.h"
#include "unit.h"

#define KEY "ed25519:iojj3XQJ8ZX9UtstPLpdcspnCb8dlBIb83SIAbQPb1w"

static const lic_options offline = {.size = sizeof offline, .vendor_keys = KEY, .offline = 1};

static void check_refused(const lic_error *error, const char *argument) {
  CHECK_FOR(error->message, error->status == LIC_INVALID && failure_is(error, "INVALID_ARGUMENT"));
  CHECK_FOR(error->message, text_equal(error->reason, argument));
}

static void refuses_options(void) {
  const size_t size = sizeof(lic_options);
  const struct {
    const char *argument;
    lic_options options;
  } cases[] = {
      {"options", {.vendor_keys = KEY}},
      {"vendor_keys", {.size = size, .servers = "a"}},
      {"vendor_keys", {.size = size, .vendor_keys = KEY ",ed25519:short"}},
      {"vendor", {.size = size, .vendor_keys = KEY}},
      {"vendor", {.size = size, .vendor_keys = KEY, .vendor = "../acme"}},
      {"user", {.size = size, .vendor_keys = KEY, .user = "\xE4nne"}},
      {"booking", {.size = size, .vendor_keys = KEY, .booking = "secret"}},
      {"revoked_server_keys", {.size = size, .vendor_keys = KEY, .revoked_server_keys = "ed25519:9jjZ"}},
      {"timeout_ms", {.size = size, .vendor_keys = KEY, .timeout_ms = -1}},
  };
  for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
    lic_client *client = NULL;
    lic_error error;
    CHECK(lic_open(&cases[i].options, &client, &error) == LIC_INVALID && client == NULL);
    check_refused(&error, cases[i].argument);
    CHECK(strstr(error.message, "secret") == NULL);
  }
}

static void refuses_requests(lic_client *client) {
  const size_t size = sizeof(lic_request);
  char long_name[NAME_CHARS_MAX + 2] = "";
  memset(long_name, 'a', NAME_CHARS_MAX + 1);
  const struct {
    const char *argument;
    lic_request request;
  } cases[] = {
      {"request", {.feature = "solve"}},
      {"feature", {.size = size}},
      {"feature", {.size = size, .feature = long_name}},
      {"version", {.size = size, .feature = "solve", .version = "v2"}},
      {"released_at", {.size = size, .feature = "solve", .released_at = "24.11.2026"}},
      {"count", {.size = size, .feature = "solve", .count = 1000001}},
      {"count_min", {.size = size, .feature = "solve", .count = 2, .count_min = 3}},
      {"wait_ms", {.size = size, .feature = "solve", .wait_ms = 86400001}},
      {"user", {.size = size, .feature = "solve", .user = ""}},
      {"user", {.size = size, .feature = "solve", .user = long_name}},
      {"project", {.size = size, .feature = "solve", .project = ""}},
      {"label", {.size = size, .feature = "solve", .label = "\xE4"}},
  };
  for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
    lic_seat *seat = NULL;
    lic_error error;
    CHECK(lic_checkout(client, &cases[i].request, &seat, &error) == LIC_INVALID && seat == NULL);
    check_refused(&error, cases[i].argument);
  }
}

static void refuses_combinations(lic_client *client) {
  lic_request two[2] = {{.size = sizeof *two, .feature = "solve"}, {.size = sizeof *two, .feature = "solve"}};
  lic_seat *seats[2];
  lic_error error;
  lic_checkout_all(client, two, 2, seats, &error);
  check_refused(&error, "feature");
  two[1].wait_ms = 1;
  lic_checkout_all(client, two, 2, seats, &error);
  check_refused(&error, "wait_ms");
  lic_checkout_all(client, two, 0, seats, &error);
  check_refused(&error, "count");
  lic_borrow(client, two, NULL, &error);
  check_refused(&error, "borrow_ms");
  lic_return_borrow(client, NULL, &error);
  check_refused(&error, "borrow_file");
  CHECK(lic_checkout(NULL, two, seats, NULL) == LIC_INVALID && !lic_holds(NULL));
}

static void limits_a_label(lic_client *client) {
  char label[LABEL_CHARS_MAX + 2] = "";
  memset(label, 'a', LABEL_CHARS_MAX + 1);
  lic_request request = {.size = sizeof request, .feature = "render", .label = label};
  lic_error error;
  lic_consume(client, &request, NULL, &error);
  check_refused(&error, "label");
  request.label = label + 1;
  CHECK(lic_consume(client, &request, NULL, NULL) == LIC_UNAVAILABLE);
}

static void takes_one_holder_for_all_features(lic_client *client) {
  lic_request two[2] = {{.size = sizeof *two, .feature = "solve"}, {.size = sizeof *two, .feature = "mesh"}};
  lic_seat *seats[2];
  lic_error error;
  two[1].user = "bob";
  lic_checkout_all(client, two, 2, seats, &error);
  check_refused(&error, "user");
  two[0].user = "bob";
  two[0].project = "apollo";
  CHECK(lic_checkout_all(client, two, 2, seats, NULL) == LIC_UNAVAILABLE);
}

/** What follows the struct of an earlier header is no user. */
static void takes_requests_without_holders(lic_client *client) {
  lic_request request = {.size = offsetof(lic_request, user), .feature = "solve", .user = ""};
  lic_seat *seat = NULL;
  CHECK(lic_checkout(client, &request, &seat, NULL) == LIC_UNAVAILABLE);
}

/** AddressSanitizer would report a read beyond the short structs. */
static void takes_smaller_structs(lic_client *client) {
  struct {
    size_t size;
    const char *vendor;
    const char *vendor_keys;
    const char *servers;
  } options = {sizeof options, NULL, KEY, "lic1.example.com"};
  struct {
    size_t size;
    const char *feature;
  } requests[] = {{sizeof *requests, "solve"}, {sizeof *requests, "mesh"}};
  lic_client *older = NULL;
  lic_seat *seats[2];
  CHECK(lic_open((const void *)&options, &older, NULL) == LIC_OK);
  lic_close(older);
  CHECK(lic_checkout_all(client, (const void *)requests, 2, seats, NULL) == LIC_UNAVAILABLE);
}

static void takes_larger_structs_whose_new_members_are_zero(lic_client *client) {
  struct {
    lic_request known;
    int64_t added;
  } requests[] = {{{.size = sizeof *requests, .feature = "solve"}, 0},
                  {{.size = sizeof *requests, .feature = "mesh"}, 0}};
  lic_seat *seats[2];
  lic_error error;
  CHECK(lic_checkout_all(client, (const void *)requests, 2, seats, &error) == LIC_UNAVAILABLE);
  requests[1].added = 1;
  lic_checkout_all(client, (const void *)requests, 2, seats, &error);
  check_refused(&error, "request");
}

void test_arguments(void) {
  lic_client *client = NULL;
  CHECK(lic_open(&offline, &client, NULL) == LIC_OK && text_equal(lic_version(), LIC_VERSION));
  refuses_options();
  refuses_requests(client);
  refuses_combinations(client);
  limits_a_label(client);
  takes_one_holder_for_all_features(client);
  takes_requests_without_holders(client);
  takes_smaller_structs(client);
  takes_larger_structs_whose_new_members_are_zero(client);
  lic_close(client);
}
