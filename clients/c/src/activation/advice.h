// What the error of a call says about activations (docs/reference/activation.md, Advice in errors).
#ifndef LIC_ACTIVATION_ADVICE_H
#define LIC_ACTIVATION_ADVICE_H

#include "activation/activations.h"

/** Rewrites the error that a call without the need for servers has made of these attempts. */
void advice_add(struct activations *activations, const struct attempts *attempts, lic_error *error);

#endif
