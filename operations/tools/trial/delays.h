/* delays.h - how long a trial has waited for what, by the events of its calls */
#ifndef OPERATIONS_TOOLS_TRIAL_DELAYS_H
#define OPERATIONS_TOOLS_TRIAL_DELAYS_H

#include <json-c/json.h>

#include <memories/memories.h>

/* The phases of one step. Begins with zeros. */
struct phases {
    json_object *list; /* [{"operation", "ms"}] */
    int64_t began_ms;  /* of the last one */
};

/* A phase lasts until another one begins, or another kind of operation on resources. */
void phases_note(struct phases *phases, const struct memories_event *event);
/* Ends the last phase, and hands the list over. NULL if there was none. */
json_object *phases_take(struct phases *phases);

/* {"create", "first_boot", "health", "visibility", "drain", …} in milliseconds, as far as these steps have measured
 * them. New reference. */
json_object *delays_of(json_object *steps);

#endif
