// Holds a seat until its input ends, and prints the seat's state for each line of input.
//
//   LIC_SERVERS=lic1.example.com LIC_VENDOR_KEY=ed25519:... hold FEATURE [SECONDS_TO_WAIT]
//
// The exit code is 3 if the seat was ever lost. A real product has its vendor key compiled in.
#include <lic.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>

enum { EXIT_LOST = 3 };

static void note_change(void *was_lost, lic_seat *seat, lic_state state) {
  (void)seat;
  if (state != LIC_HOLDING) *(bool *)was_lost = true;
}

static void work(lic_seat *seat, bool *was_lost) {
  static const char *const states[] = {[LIC_HOLDING] = "holding", [LIC_LOST] = "lost", [LIC_ENDED] = "ended"};
  printf("granted %s\n", lic_seat_id(seat));
  for (int character = 0; fflush(stdout) == 0 && character != EOF;) {
    character = getchar();
    lic_state state = lic_seat_state(seat);
    note_change(was_lost, seat, state);
    if (character == '\n') puts(states[state]);
  }
}

int main(int argc, char **argv) {
  bool was_lost = false;
  // Another thread sets it. lic_checkin() waits for that thread.
  bool was_told_of_loss = false;
  lic_options options = {.size = sizeof options, .vendor = "acme", .vendor_keys = getenv("LIC_VENDOR_KEY")};
  lic_request request = {
      .size = sizeof request,
      .feature = argc > 1 ? argv[1] : NULL,
      .wait_ms = argc > 2 ? (int32_t)(1000 * strtol(argv[2], NULL, 10)) : 0,
      .on_change = note_change,
      .context = &was_told_of_loss,
  };
  lic_client *client = NULL;
  lic_seat *seat = NULL;
  lic_error error;
  if (lic_open(&options, &client, &error) || lic_checkout(client, &request, &seat, &error)) {
    fprintf(stderr, "%s (%s)\n", error.message, error.code);
    lic_close(client);
    return EXIT_FAILURE;
  }
  work(seat, &was_lost);
  lic_checkin(seat);
  lic_close(client);
  return was_lost || was_told_of_loss ? EXIT_LOST : EXIT_SUCCESS;
}
