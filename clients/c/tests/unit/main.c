// Runs one group of unit tests: unit GROUP [FILE_OF_VECTORS]
#include <fenv.h>
#include <locale.h>

#include "base/text.h"
#include "check.h"
#include "license/crypto.h"
#include "system/files.h"
#include "unit.h"

enum { VECTOR_BYTES_MAX = 16 * 1024 * 1024 };

static void test_cases(const char *path, void (*test_case)(const struct json *)) {
  struct buffer text = {0};
  struct json cases;
  CHECK_FOR(path, file_read(path, VECTOR_BYTES_MAX, &text) == 0);
  CHECK_FOR(path, json_parse(&cases, buffer_text(&text), text.length, JSON_MESSAGE) && cases.count > 0);
  for (size_t i = 0; i < cases.count; i++) test_case(&cases.items[i]);
  json_free(&cases);
  buffer_free(&text);
}

static const struct {
  const char *name;
  void (*test)(void);
  void (*test_case)(const struct json *);
} groups[] = {
    {"json", test_json, NULL},
    {"text", test_text, NULL},
    {"arguments", test_arguments, NULL},
    {"engine", test_engine, NULL},
    {"silence", test_silence, NULL},
    {"storm", test_storm, NULL},
    {"processes", test_processes, NULL},
    {"proxy", test_proxy, NULL},
    {"holders", test_holders, NULL},
    {"hosted", test_hosted, NULL},
    {"tally", test_tally, NULL},
    {"crowd", test_crowd, NULL},
    {"access-proofs", NULL, test_access_proof_case},
    {"canonical", NULL, test_canonical_case},
    {"coverage", NULL, test_coverage_case},
    {"welcomes", NULL, test_welcome_case},
    {"settings", NULL, test_setting_case},
    {"host-ids", NULL, test_host_id_case},
    {"proxies", NULL, test_proxy_case},
    {"local-decisions", NULL, test_decision_case},
    {"local-time", NULL, test_time_case},
    {"local-stores", NULL, test_store_case},
    {"license-texts", NULL, test_license_text_case},
    {"tokens", NULL, test_token_case},
    {"signatures", NULL, test_signature_case},
};

int main(int argc, char **argv) {
  // No result may depend on the program's locale or rounding.
  setlocale(LC_ALL, "");
  CHECK(fesetround(FE_UPWARD) == 0 && crypto_start());
  for (size_t i = 0; argc > 1 && i < sizeof groups / sizeof *groups; i++) {
    if (!text_equal(groups[i].name, argv[1]) || argc != (groups[i].test == NULL ? 3 : 2)) continue;
    if (groups[i].test != NULL) groups[i].test();
    if (groups[i].test_case != NULL) test_cases(argv[2], groups[i].test_case);
    return EXIT_SUCCESS;
  }
  fputs("Usage: unit GROUP [FILE_OF_VECTORS]\n", stderr);
  return EXIT_FAILURE;
}
