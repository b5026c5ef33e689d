// What the messages of a session mean for its calls and grants.
#ifndef LIC_LOGIC_ANSWERS_H
#define LIC_LOGIC_ANSWERS_H

#include "logic/calls.h"

/** Whether the type of an answer fits its request. */
bool answers_fit(const struct call *call, const struct json *answer);

/** The answer to a call in flight. */
void answers_to_call(struct calls *calls, struct call *call, const struct json *answer);

/** An `error` that is final for a call in flight. */
void answers_refusal(struct call *call, const struct json *error);

/** A message without an id. It may be handled more than once. */
void answers_notice(struct calls *calls, const struct json *notice);

/** A list of grants that the servers want back. */
void answers_ending(struct calls *calls, const struct json *ends);

/** The answer to a resume, which lists everything that still exists. */
void answers_resumed(struct calls *calls, const struct json *answer);

/** The session is over: its grants end, and its queued checkouts are made again. */
void answers_session_ended(struct calls *calls, const char *reason);

#endif
