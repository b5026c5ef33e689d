#include "check.h"
#include "license/crypto.h"
#include "unit.h"

void test_signature_case(const struct json *vector) {
  struct buffer message = {0};
  buffer_add_text(&message, json_text(vector, "message"));
  bool is_valid = crypto_verifies(json_text(vector, "key"), &message, json_text(vector, "signature"));
  CHECK_FOR(json_text(vector, "name"), is_valid == json_is_true(vector, "isValid"));
  buffer_free(&message);
}
