// Names the client's process to the servers, and tells them which processes of this machine have ended, so that a
// restarted product gets the seats of its crashed predecessor (guarantee L11 Crashed processes).
#ifndef LIC_LOGIC_PROCESSES_H
#define LIC_LOGIC_PROCESSES_H

#include <stdbool.h>

#include "base/buffer.h"
#include "json/json.h"

enum {
  /** Further ids of a question are ignored. */
  PROCESSES_MAX = 32,
};

/** What the logic asks the system. All is read anew each time, since the host may have been renamed. */
struct processes {
  /** Adds the boot's id, the namespace and the host name, with line feeds between them. False if it can't be sure. */
  bool (*add_scope)(struct buffer *scope);
  long (*own_id)(void);
  /** For an id from 1 to INT32_MAX. False if the system does not know. */
  bool (*is_dead)(long id);
};

/** Adds the field `process` to a hello, and returns whether it has. `processes` may be NULL. */
bool processes_put_own(const struct processes *processes, struct buffer *hello);

/** The answer to `checkProcesses`. The caller owns it. */
struct buffer processes_answer(const struct processes *processes, const struct json *question);

#endif
