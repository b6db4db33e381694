/* sweep.h - removes the bundles that nothing refers to, their objects, and what a killed process has left */
#ifndef OPERATIONS_BUNDLE_SWEEP_H
#define OPERATIONS_BUNDLE_SWEEP_H

#include <json-c/json.h>

#include <memories/memories.h>

/* Fills `needed` as bundle_collect does. It is called when nobody can add a bundle any more. */
typedef int sweep_needed_fn(json_object *needed, void *user_data, memories_error **error);

/* Does nothing while an intake is open: who closes one sweeps afterwards. Nothing that may be needed is removed after a
 * failure. */
int sweep_bundles(const char *state_dir, sweep_needed_fn *find_needed, void *user_data, memories_error **error);

#endif
