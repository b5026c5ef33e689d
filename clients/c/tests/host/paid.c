// A paid single seat in one.lic, with 350 days left. renewed.txt is a later edition, which is permanent.
#include <unistd.h>

#include "host.h"

void test_paid_full_disk(void) {
  lic_client *client = open_client();
  lic_client *other = open_client();
  lic_seat *seat = take_seat(client);
  set_disk_full(true);
  for (pass(client, 61); !lic_holds(seat);) pass(client, 0);
  expect_failure(other, "NO_SEATS");
  lic_checkin(seat);
  // The file still lists the first client, which is not silent yet.
  CHECK(lic_checkout(other, &one, &seat, NULL) == LIC_OK);
  set_disk_full(false);
  expect_failure(client, "NO_SEATS");
  finish(other, seat);
  finish(client, take_seat(client));
}

void test_paid_without_store(void) {
  CHECK(setenv("LIC_LOG", "log", 1) == 0);
  lic_client *client = open_with_store("one.lic/store");
  lic_client *other = open_with_store("one.lic/store");
  lic_seat *seat = take_seat(client);
  expect_failure(other, "NO_SEATS");
  finish(client, seat);
  finish(other, take_seat(other));
  CHECK(file_has("log", "one.lic/store can't be used: Not a directory"));
}

void test_wrong_year(void) {
  lic_client *client = open_client();
  finish(client, take_seat(client));
  faults.wall_jump_s = 365L * DAY_S;
  client = open_client();
  expect_failure(client, "EXPIRED");
  lic_close(client);
  faults.wall_jump_s = -10L * DAY_S;
  client = open_client();
  expect_failure(client, "EXPIRED");
  faults.wall_jump_s = 0;
  finish(client, take_seat(client));
}

void test_new_edition(void) {
  lic_client *client = open_client();
  lic_seat *seat = take_seat(client);
  CHECK(rename("renewed.txt", "one.lic") == 0);
  expect_failure(client, "NO_SEATS");
  for (pass(client, 365L * DAY_S); lic_seat_state(seat) == LIC_LOST;) pass(client, 0);
  finish(client, seat);
}
