/* errand.h - sends a request for each object of a batch, or each group of them, and hands over the replies */
#ifndef PLUGINS_COMMON_CLOUD_ERRAND_H
#define PLUGINS_COMMON_CLOUD_ERRAND_H

#include "plugins/common/cloud/api/client.h"
#include "plugins/common/cloud/objects/objects.h"

typedef void take_fn(struct objects *objects, struct object *object, const struct rest_reply *reply);
/* The name of an object's group, such as the change that it waits for; NULL: it takes no part. */
typedef const char *group_fn(const struct objects *objects, const struct object *object);

struct errand {
    /* Fills in the request for an object, or leaves it empty if none is needed. The body is taken over. A request
     * without a path means that memory ran out. Failures are reported, and then nothing is sent. */
    int32_t (*compose)(struct objects *objects, struct object *object, struct rest_request *request);
    take_fn *take;
    /* A group shares the request of its first object, and each of them takes the reply. NULL: each has its own. */
    group_fn *group_of;
};

/* Sends the requests for all objects without an answer at the same time. */
int32_t objects_run_errand(struct objects *objects, const struct errand *errand);
/* Sends one request now, whose body stays the caller's. */
int32_t object_run_request(struct objects *objects, struct object *object, struct rest_request request, take_fn *take);

/* Sorts the objects without an answer into groups: from each that `is_first`, `next` leads to the others. */
int32_t objects_group(struct objects *objects, group_fn *group_of);

/* As rest_exchange and rest_collect, by the cloud's client. */
int32_t objects_exchange(struct objects *objects, const struct rest_request *requests, size_t count,
                         struct rest_reply *replies);
int32_t objects_collect(struct objects *objects, struct rest_list *lists, size_t count);

/* The part of a `take` that is the same for all clouds: each answers for a reply with an error, and returns whether it
 * has. in_use_ms: when a deletion is tried again that something else stands in the way of. */
bool object_creation_fails(const struct objects *objects, struct object *object, const struct rest_reply *reply);
bool object_removal_fails(const struct objects *objects, struct object *object, const struct rest_reply *reply,
                          uint32_t in_use_ms);

/* ---- successors.c: keeps a change from the machine that has taken the name of a deleted one ----
 *
 * For clouds whose requests address a machine by its name, which all generations of a node share. */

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
