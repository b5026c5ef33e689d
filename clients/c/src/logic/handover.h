// Hands a call's seats or units to the product, once a license covers them and their lease is confirmed.
#ifndef LIC_LOGIC_HANDOVER_H
#define LIC_LOGIC_HANDOVER_H

#include "logic/calls.h"

/** Advances a call in STAGE_CHECKING: it succeeds, fails, is repeated, or waits for a license. */
void handover_try(struct calls *calls, struct call *call);

#endif
