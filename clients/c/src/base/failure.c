#include "base/failure.h"

static lic_status status_of(const char *code) {
  static const struct {
    const char *code;
    lic_status status;
  } statuses[] = {
      {"NOT_COVERED", LIC_DENIED},
      {"WAIT_OVER", LIC_DENIED},
      {"HOST_ID_MISMATCH", LIC_DENIED},
      {"CLOCK_SET_BACK", LIC_DENIED},
      {"LOCAL_LICENSES_DISABLED", LIC_DENIED},
      {"LICENSE_KEY_INVALID", LIC_DENIED},
      {"ACTIVATION_UNAVAILABLE", LIC_UNAVAILABLE},
      {"NO_SERVER", LIC_UNAVAILABLE},
      {"NO_QUORUM", LIC_UNAVAILABLE},
      {"BUSY", LIC_UNAVAILABLE},
      {"TIMEOUT", LIC_UNAVAILABLE},
      {"SERVER_NOT_TRUSTED", LIC_NOT_TRUSTED},
      {"LICENSE_REVOKED", LIC_NOT_TRUSTED},
      {"LICENSE_SIGNATURE", LIC_NOT_TRUSTED},
      {"BORROW_SIGNATURE", LIC_NOT_TRUSTED},
      {"INVALID_ARGUMENT", LIC_INVALID},
      {"ADDRESS_INVALID", LIC_INVALID},
      {"SERVERS_NOT_CONFIGURED", LIC_INVALID},
      {"LICENSE_UNREADABLE", LIC_INVALID},
      {"CANCELLED", LIC_CANCELLED},
      {"CLOSED", LIC_CANCELLED},
      {"SEAT_LOST", LIC_SEAT_LOST},
  };
  for (size_t i = 0; i < sizeof statuses / sizeof *statuses; i++) {
    if (text_equal(statuses[i].code, code)) return statuses[i].status;
  }
  return LIC_FAILED;
}

void failure_clear(lic_error *error) {
  error->status = LIC_OK;
  error->code[0] = error->reason[0] = error->message[0] = error->details[0] = '\0';
}

bool fail(lic_error *error, const char *code, const char *format, ...) {
  failure_clear(error);
  error->status = status_of(code);
  text_format(error->code, sizeof error->code, "%s", code);
  va_list arguments;
  va_start(arguments, format);
  text_format_list(error->message, sizeof error->message, format, arguments);
  va_end(arguments);
  return false;
}

bool fail_argument(lic_error *error, const char *argument, const char *problem) {
  fail(error, "INVALID_ARGUMENT", "\"%s\" %s.", argument, problem);
  text_copy(error->reason, sizeof error->reason, argument);
  return false;
}

bool fail_without_memory(lic_error *error) { return fail(error, "SYSTEM", "There is not enough memory."); }

bool failure_is(const lic_error *error, const char *code) { return text_equal(error->code, code); }
