// Writes the messages of a session. The caller owns the result.
#ifndef LIC_LOGIC_REQUESTS_H
#define LIC_LOGIC_REQUESTS_H

#include "base/buffer.h"
#include "logic/session.h"

/** The current copy of a request in flight. `awaited` is the lowest unanswered number. */
struct buffer requests_call(const struct session *session, const struct call *call, double awaited);

struct buffer requests_resume(const struct session *session);

struct buffer requests_heartbeat(const struct session *session);

/** A heartbeat of no session, which any server refuses (docs/reference/protocol.md, Probing a connection). */
struct buffer requests_probe(void);

#endif
