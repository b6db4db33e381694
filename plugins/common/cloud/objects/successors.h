/*
 * successors.h - keeps a change from the machine that has taken the name of a deleted one
 *
 * For clouds whose requests address a machine by its name, which all generations of a node share.
 */
#ifndef PLUGINS_COMMON_CLOUD_SUCCESSORS_H
#define PLUGINS_COMMON_CLOUD_SUCCESSORS_H

#include "plugins/common/cloud/objects/errand.h"

struct machine_lookup {
    /* Lists the machines of the deployment. */
    int32_t (*list)(struct objects *objects, struct rest_list *list);
    /* The request for the machine that has the object's name now. */
    struct rest_request (*get)(const struct objects *objects, const struct object *object);
    /* What the output instance_id is taken from. */
    const char *(*id_of)(json_object *seen);
};

/* Answers ABSENT for each object with an instance_id whose name belongs to another machine. That takes one list, and a
 * request for each machine that it lacks. Where both fail the record holds, so that machines can be stopped and deleted
 * while they can't be read. It does nothing for a cloud without `machines` (slots.h). */
int32_t objects_spare_successors(struct objects *objects);

#endif
