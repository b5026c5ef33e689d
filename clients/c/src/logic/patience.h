// How long a client waits for a silent connection before it dials that server again, if a request is urgent. A laptop
// that changes networks gets neither a FIN nor a reset, so silence is the only sign.
#ifndef LIC_LOGIC_PATIENCE_H
#define LIC_LOGIC_PATIENCE_H

#include "logic/session.h"

enum { PATIENCE_MS_MIN = 1000 };

/** From the oldest unanswered message on; NEVER_MS if nothing is in a hurry. `timeout_ms` is that of the calls. */
int64_t patience_ms(const struct session *session, int64_t timeout_ms);

#endif
