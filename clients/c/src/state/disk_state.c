#include "state/disk_state.h"

#include "base/failure.h"

bool disk_init(struct disk *disk, const char *license_store, lic_error *error) {
  return store_roots_init(&disk->roots, license_store) || fail_without_memory(error);
}

void disk_free(struct disk *disk) {
  store_roots_free(&disk->roots);
  local_holders_free(disk->holders);
  borrow_marks_free(disk->marks);
}
