/* warnings.h - notes on what a deployment will not do as its configuration suggests */
#ifndef CORE_BLUEPRINT_WARNINGS_H
#define CORE_BLUEPRINT_WARNINGS_H

#include "core/blueprint/blueprint.h"

/* They add to the blueprint's notes, after `plan` and after `prepare`. Non-zero: no memory. */
int warnings_of_spec(const struct plugin *provider, struct blueprint *blueprint);
int warnings_of_choices(struct blueprint *blueprint);

#endif
