#include <lic.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>

static atomic_bool has_changed;

static void note_change(void *context, lic_seat *seat, lic_state state) { has_changed = 1; }

static int fail(const lic_error *error) {
  fprintf(stderr, "%s (%s)\n", error->message, error->code);
  return 1;
}

int main(int argc, char **argv) {
  lic_error error;
  if (strcmp(argv[1], "--host-id") == 0) {
    char id[LIC_HOST_ID_SIZE];
    if (lic_host_id(id, &error)) return fail(&error);
    puts(id);
    return 0;
  }
  lic_options options = {
      .size = sizeof options, .vendor = "acme", .vendor_keys = "@VENDOR_KEY@", .local_licenses = 1, .trial = "@TRIAL@"};
  lic_request request = {.size = sizeof request, .feature = argv[1], .on_change = note_change};
  lic_client *client;
  lic_seat *seat;
  if (lic_open(&options, &client, &error) || lic_checkout(client, &request, &seat, &error)) return fail(&error);
  printf("granted %s\n", lic_seat_source(seat));
  fflush(stdout);
  while (getchar() != EOF) continue;
  int was_kept = lic_holds(seat) && !has_changed;
  lic_checkin(seat);
  lic_close(client);
  return was_kept ? 0 : 3;
}
