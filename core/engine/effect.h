/* effect.h - what the change of one input does to a resource, by the description of its type */
#ifndef CORE_ENGINE_EFFECT_H
#define CORE_ENGINE_EFFECT_H

#include <json-c/json.h>

struct effect {
    bool replaces;   /* a part in "replace_on" differs, or one in "grows" comes or goes */
    bool shrinks;    /* a number in "grows" falls */
    bool grows;      /* one rises */
    bool interrupts; /* a part differs that is not in "changes_running" */
};

/* For an input that has changed. `before` or `after` is NULL if there is no such input then. The lists of the type have
 * names of inputs, or paths into them: "disks.root.size". */
struct effect effect_of_change(json_object *type, const char *input, json_object *before, json_object *after);

/* The object of the inputs that has the member *name, in which such a path ends. Borrowed; NULL if there is none. */
json_object *effect_holder_of(json_object *inputs, const char *path, const char **name);

#endif
