// product checkout|borrow|open|return VENDOR_KEY BORROW_FILE [TRIAL]: prints "ok", or the error's code and message.
#include <lic.h>
#include <stdio.h>
#include <string.h>

static lic_status act(lic_client *client, const char *action, const char *file, lic_error *error) {
  lic_request request = {.size = sizeof request, .feature = "cad"};
  lic_seat *seat = NULL;
  if (strcmp(action, "checkout") == 0) return lic_checkout(client, &request, &seat, error);
  if (strcmp(action, "return") == 0) return lic_return_borrow(client, file, error);
  request.borrow_file = file;
  if (strcmp(action, "open") == 0) return lic_open_borrow(client, &request, &seat, error);
  request.borrow_ms = 3600000;
  return lic_borrow(client, &request, &seat, error);
}

int main(int argc, char **argv) {
  if (argc < 4) return 2;
  lic_options options = {.size = sizeof options, .vendor = "acme", .vendor_keys = argv[2], .trial = argv[4]};
  lic_client *client = NULL;
  lic_error error;
  if (lic_open(&options, &client, &error) || act(client, argv[1], argv[3], &error)) {
    printf("%s %s\n", error.code, error.message);
  } else {
    puts("ok");
  }
  lic_close(client);
  return 0;
}
