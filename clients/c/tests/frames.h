// The frames of a link, for tests that play the server.
#ifndef LIC_TESTS_FRAMES_H
#define LIC_TESTS_FRAMES_H

#include "base/buffer.h"

enum { FRAME_HEADER_BYTES = 5 };

static inline void frame_add(struct buffer *inbox, const char *message, size_t length) {
  unsigned char header[FRAME_HEADER_BYTES] = {[4] = 1};
  for (unsigned i = 0; i < 4; i++) header[i] = (unsigned char)(length >> (24 - 8 * i));
  buffer_add(inbox, header, sizeof header);
  buffer_add(inbox, message, length);
}

/** Moves the payload of the first frame to `payload`. */
static inline void frame_take(struct buffer *outbox, struct buffer *payload) {
  size_t length = 0;
  for (size_t i = 0; i < 4; i++) length = length << 8U | (unsigned char)outbox->bytes[i];
  buffer_add(payload, outbox->bytes + FRAME_HEADER_BYTES, length);
  buffer_drop(outbox, FRAME_HEADER_BYTES + length);
}

#endif
