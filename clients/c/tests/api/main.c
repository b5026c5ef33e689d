// Runs one group of tests: api GROUP. It writes its files into the working directory.
#include "api.h"

lic_client *open_client(const char *servers) {
  lic_options options = {.size = sizeof options, .vendor = "acme", .servers = servers, .timeout_ms = 60000};
  options.vendor_keys = getenv("LIC_VENDOR_KEY");
  lic_client *client = NULL;
  lic_error error;
  CHECK_FOR(error.message, lic_open(&options, &client, &error) == LIC_OK);
  return client;
}

lic_request request_for(const char *feature) { return (lic_request){.size = sizeof(lic_request), .feature = feature}; }

lic_seat *take(lic_client *client, const lic_request *request) {
  lic_seat *seat = NULL;
  lic_error error;
  CHECK_FOR(error.message, lic_checkout(client, request, &seat, &error) == LIC_OK);
  return seat;
}

void signal_init(struct signal *signal) {
  monitor_init(&signal->monitor);
  signal->count = 0;
}

void signal_raise(struct signal *signal) {
  monitor_lock(&signal->monitor);
  signal->count++;
  monitor_notify_all(&signal->monitor);
  monitor_unlock(&signal->monitor);
}

void signal_await(struct signal *signal, int count) {
  monitor_lock(&signal->monitor);
  while (signal->count < count) monitor_wait(&signal->monitor, NEVER_MS);
  monitor_unlock(&signal->monitor);
  monitor_free(&signal->monitor);
}

int main(int argc, char **argv) {
  static const struct {
    const char *name;
    void (*test)(void);
  } groups[] = {
      {"threads", test_threads},       {"borrows", test_borrows},         {"system", test_system},
      {"trial", test_trial},           {"single-seat", test_single_seat}, {"sources", test_sources},
      {"activation", test_activation}, {"hosted", test_hosted},           {"boot", test_boot},
  };
  for (size_t i = 0; argc == 2 && i < sizeof groups / sizeof *groups; i++) {
    if (!text_equal(groups[i].name, argv[1])) continue;
    groups[i].test();
    return EXIT_SUCCESS;
  }
  fputs("Usage: api GROUP\n", stderr);
  return EXIT_FAILURE;
}
