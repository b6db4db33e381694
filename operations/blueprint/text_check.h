/* text_check.h - finds texts of a configuration that would not reach a program as their author means them */
#ifndef OPERATIONS_BLUEPRINT_TEXT_CHECK_H
#define OPERATIONS_BLUEPRINT_TEXT_CHECK_H

#include "operations/blueprint/blueprint.h"

/* After the blueprint's secrets are settled: refuses a %{secret:NAME} that is misspelt or misplaced, and adds warnings
 * to the notes. Messages name the key, and nothing of its text. */
int text_check(const memories_config *config, struct blueprint *blueprint, memories_error **error);

#endif
