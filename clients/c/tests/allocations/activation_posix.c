// activation-allocations STEP: makes each STEPth allocation fail in turn, during an activation, a refresh and a
// deactivation. It needs the variables of the group `activation` of the program `api`.
#include "service.h"
#include "system/system.h"

/** The allocation that counts this down to zero fails. */
static struct atomic countdown;

void *__real_calloc(size_t count, size_t size);
void *__real_realloc(void *bytes, size_t size);

void *__wrap_calloc(size_t count, size_t size) {
  return atomic_add(&countdown, -1) == 1 ? NULL : __real_calloc(count, size);
}

void *__wrap_realloc(void *bytes, size_t size) {
  return atomic_add(&countdown, -1) == 1 ? NULL : __real_realloc(bytes, size);
}

static lic_client *open_client(void) {
  lic_options options = {
      .size = sizeof options,
      .vendor = "acme",
      .vendor_keys = getenv("LIC_VENDOR_KEY"),
      .activation = "https://vendor.example",
      .post = answer_with,
      .post_context = make_record(JSON_WHOLE_MAX).bytes,
      .free_post_context = free,
  };
  lic_client *client = NULL;
  CHECK(lic_open(&options, &client, NULL) == LIC_OK);
  return client;
}

static void note(void *is_saved, const lic_activation *activation) { *(bool *)is_saved = activation != NULL; }

/** Returns whether the calls had that many allocations. `witness` is a client that never lacks memory. */
static bool fail_allocation(lic_client *witness, int64_t number) {
  lic_client *client = open_client();
  atomic_set(&countdown, number);
  bool is_activated = lic_activate(client, "KEY", NULL, NULL, NULL, NULL) == LIC_OK;
  bool is_refreshed = is_activated && lic_refresh(client, NULL, NULL) == LIC_OK;
  bool is_released = is_refreshed && lic_deactivate(client, NULL, NULL, NULL) == LIC_OK;
  bool has_failed = atomic_set(&countdown, 0) <= 0;
  lic_close(client);
  bool is_saved = false;
  CHECK(lic_list_activations(witness, note, &is_saved, NULL) == LIC_OK);
  CHECK(is_released ? !is_saved : has_failed);
  if (is_activated && !is_refreshed) CHECK(is_saved);
  if (is_saved) CHECK(lic_deactivate(witness, NULL, NULL, NULL) == LIC_OK);
  return has_failed;
}

int main(int argc, char **argv) {
  CHECK(argc == 2);
  lic_client *witness = open_client();
  // OpenSSL sets itself up only once, so the first run has all its memory.
  CHECK(!fail_allocation(witness, INT32_MAX));
  int64_t number = 1;
  while (fail_allocation(witness, number)) number += strtol(argv[1], NULL, 10);
  CHECK(number > 100);
  lic_close(witness);
  return EXIT_SUCCESS;
}
