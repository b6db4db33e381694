/* warnings.h - notes on what a deployment will not do as its configuration suggests */
#ifndef OPERATIONS_BLUEPRINT_WARNINGS_H
#define OPERATIONS_BLUEPRINT_WARNINGS_H

#include "operations/blueprint/blueprint.h"

/* They add to the blueprint's notes, after `plan` and after `prepare`. Non-zero: no memory. */
int warnings_of_spec(const struct plugin *provider, struct blueprint *blueprint);
int warnings_of_choices(struct blueprint *blueprint);

#endif
