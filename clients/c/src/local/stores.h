// Finds and reads the stores of a license (docs/reference/license-store.md, Where it is).
#ifndef LIC_LOCAL_STORES_H
#define LIC_LOCAL_STORES_H

#include "lic.h"
#include "license/local_store.h"

/** Absolute paths, or empty. They are fixed when a client opens, since the environment may change under its threads. */
struct store_roots {
  /** The store that the product names. */
  struct buffer named;
  /** Where programs keep their state. */
  struct buffer machines;
  struct buffer users;
};

/** `named` may be NULL. False if there is no memory; free the roots in either case. */
bool store_roots_init(struct store_roots *roots, const char *named);
void store_roots_free(struct store_roots *roots);

/** In the order in which they are tried. */
enum store_kind { STORE_NAMED, STORE_OF_MACHINE, STORE_OF_USER, STORE_IN_MEMORY, STORE_KINDS };

struct stores {
  const struct json *license;
  /** Empty for a store that does not apply. That of the memory is its key. */
  struct buffer paths[STORE_KINDS];
};

/** Free the stores in either case. */
bool stores_find(struct stores *stores, const struct store_roots *roots, const struct json *license, lic_error *error);
void stores_free(struct stores *stores);

/** Free `text` and the store's content in either case. */
bool stores_read(const struct stores *stores, enum store_kind kind, struct buffer *text, struct local_store *store,
                 lic_error *error);

/** The store if it is readable and has a record of the license, or else an empty one. The caller frees its content. */
struct local_store stores_record_in(const struct stores *stores, enum store_kind kind);

/** The same for the first store with a record. */
struct local_store stores_first_record(const struct stores *stores);

/** Makes the error STORE_FAILED of an error number. */
bool store_fail(const char *path, int cause, lic_error *error);

#endif
