// What a product asks for, and what a server says that it has granted.
#ifndef LIC_LICENSE_CLAIM_H
#define LIC_LICENSE_CLAIM_H

#include <stdint.h>

#include "base/text.h"
#include "json/json.h"

/** Whom a request is for. Texts that were not given are empty. */
struct holder {
  char user[NAME_SIZE];
  char project[NAME_SIZE];
  char label[LABEL_SIZE];
};

/** The request for one feature. Texts that were not given are empty. */
struct wanted {
  char feature[NAME_SIZE];
  char version[NAME_SIZE];
  char released_at[NAME_SIZE];
  char display[NAME_SIZE];
  char share_key[NAME_SIZE];
  int32_t count;
  /** Equal to `count` unless fewer will do. */
  int32_t count_min;
  /** The same for all features of a request. */
  struct holder holder;
};

/** A grant, a consumption or a borrow as a server states it. None of it is trusted. */
struct offer {
  char feature[NAME_SIZE];
  char version[NAME_SIZE];
  int32_t count;
  /** The suite or token pool that it takes from; empty if none. */
  char takes_feature[NAME_SIZE];
  char takes_version[NAME_SIZE];
  /** Of a consumption; 0 if never. */
  int64_t resets_at_ms;
  /** Of a borrow. */
  int64_t since_ms;
  int64_t until_ms;
};

/** Reads an object whose `count` is a FIELD_COUNT. */
void offer_read(struct offer *offer, const struct json *object);

/** A renewal concerns a held grant, and may exceed the licensed count. */
enum claim_kind { CLAIM_GRANT, CLAIM_CONSUMPTION, CLAIM_BORROW, CLAIM_RENEWAL };

struct tally;

/** An offer with everything that it is checked against, except for the license. */
struct claim {
  enum claim_kind kind;
  const struct wanted *wanted;
  const struct offer *offer;
  /** The client's wall clock. */
  int64_t now_ms;
  /** What the client holds already; NULL if that does not count. */
  struct tally *held;
};

#endif
