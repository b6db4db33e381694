/*
 * objects.h - how objects of AWS are made, looked at, changed and removed: what all kinds have in common
 *
 * A kind is a row of kinds/kinds.h. Those whose creating request takes a client token are safe to ask for twice. Of the
 * others, a request without an answer may have made one: before the next try it is looked for by its marks, for as long
 * as AWS may need to show it.
 */
#ifndef AWS_OBJECTS_H
#define AWS_OBJECTS_H

#include "plugins/common/cloud/objects/objects.h"
#include "plugins/providers/aws/objects/snapshot.h"

/* ---- steps.c: changes that take several requests, with a look before each ----
 *
 * After a look at a batch, a kind's `next_step` tells what is due for each object. These requests are sent together. */

struct object_step {
    struct objects *objects;
    const struct snapshot *snapshot;
    struct object *object;
    struct observed observed;
    struct aws_request request; /* its parameters are owned; no action: none */
    void (*take)(struct object_step *step, const struct aws_reply *reply); /* NULL: step_conclude */
    int failed;                                                            /* memory ran out */
};

/* Makes a request to EC2 the step. Returns its empty parameters, borrowed. */
json_object *step_begin(struct object_step *step, const char *action, const char *progress);
/* The object is pending, and is looked at again soon. Returns true. */
bool step_wait(struct object_step *step);
/* True: this list has failed, and so has the object now. */
bool step_lacks_list(struct object_step *step, enum snapshot_list list);
/* After a refusal the object has failed; otherwise it is looked at again. */
void step_conclude(struct object_step *step, const struct aws_reply *reply);

/* Sends the requests of those steps that have one, and hands out the replies. */
int32_t steps_send(struct objects *objects, struct object_step *steps, size_t count);

/* ---- objects.c ---- */

/* The provider that a batch is of. */
static inline struct aws *aws_of(const struct objects *objects)
{
    return (struct aws *)objects->cloud;
}

struct holder;

/* Which resource of its deployment a listed object is. */
struct identity {
    const char *key, *token;
    const char *node; /* its name; NULL: it is not a node */
};

/* A parameter of a request or a member of a reply, and the input or output that has its value. */
struct parameter {
    const char *name, *member;
};

/* Most kinds need no functions: AWS shows them by an id or by their marks, and they are ready when they are shown. */
struct kind {
    const char *type;     /* first: the common code knows a kind by it */
    const char *tag_type; /* in EC2's tag specifications; NULL: it has no tags of its own */
    bool has_token;       /* the creating request takes a client token */
    bool is_sole;         /* there can't be another one like it: a second request creates nothing */
    const char *id;       /* the output with its id; NULL: "id" */
    enum snapshot_list list;
    const char *listed_by;      /* the input or output with the name that the list is asked for; NULL: it needs none */
    const char *listed_by_each; /* instead: the one with an array of such names */
    /* A second list, which tells whose an object without outputs is, and the name that it is asked for. LIST_NONE: the
     * first one is enough. */
    enum snapshot_list owner_list;
    const char *(*owner_listed_by)(const struct objects *objects, const struct object *object);
    const struct aws_service *service;
    const char *create;    /* actions; */
    const char *update;    /* NULL: only its name can change in place, which is a tag */
    const char *destroy;   /* NULL: it is deleted with another object */
    uint32_t calls_per_s;  /* AWS's limit for creating and updating, where that is low; 0: calls are not paced */
    bool is_denied_in_use; /* AWS answers a deletion as if the credentials were wrong while something uses the object */
    bool takes_tags;       /* the creating request has the parameter Tags, as with other services than EC2 */
    bool takes_time;       /* it is pending after its creation, and after its deletion */
    const char *duplicate_code; /* by which AWS says that it is there already; NULL: one of the usual ones */
    /* The parameters of the creating request, without marks and token: those inputs that it has, then what `fill` adds.
     */
    struct parameter created_with[4];
    int (*fill)(const struct objects *objects, const struct object *object, json_object *parameters);
    /* Learns how AWS has answered the creating request. NULL: it need not. */
    void (*note_creation)(const struct objects *objects, const struct object *object, const struct aws_reply *reply);
    int (*fill_update)(const struct objects *objects, const struct object *object, json_object *parameters);
    /* Those of the deleting request, in the same way. */
    struct parameter deleted_by[2];
    int (*fill_destroy)(const struct object *object, json_object *parameters);
    const struct holder *holders; /* what may still use it when AWS refuses to delete it; NULL: it is not asked */
    /* Its outputs are the inputs in `kept`, then "id", which AWS calls `id_member`, `told`, and what `tell` adds. */
    const char *kept[3];
    const char *id_member;
    struct parameter told;
    int (*tell)(json_object *seen, json_object *outputs);
    const char *reply_member; /* of the reply to its creation, that has it or an array of it; NULL: the reply is it */
    /* It is the item of its list that fits `found_by`, or that element of this item's array `part_in` that fits
     * `part_by`. */
    struct parameter found_by, part_by;
    const char *part_in;
    /* Finds it in another way. Without either, it is found by its id, or without one by its marks. */
    json_object *(*find)(const struct snapshot *snapshot, const struct object *object);
    /* Its observed state; NULL: it is ready when it is found. */
    void (*look)(const struct snapshot *snapshot, const struct object *object, struct observed *observed);
    /* Reads whose a listed object is that has other tags than the common ones. False: it is gone. NULL: it has the
     * common ones. */
    bool (*identify)(struct memories_call *call, json_object *seen, struct identity *identity);
    /* The inputs that are compared with the object in the snapshot. `compare` adds the names of others that differ. */
    struct parameter compared[2];
    int (*compare)(const struct snapshot *snapshot, const struct object *object, json_object *names);
    /* Adds the calls that planned operations take, all of this kind; NULL: the common way. */
    int (*count_calls)(struct memories_call *call, json_object *operations, json_object *calls);
    /* For an object with inputs and outputs: adds what its next step needs of a list, as for snapshot_add_by_id. The
     * snapshot has the lists before that one. NULL: nothing. */
    int (*want)(const struct objects *objects, const struct snapshot *snapshot, const struct object *object,
                enum snapshot_list list, json_object *ids);
    /* For an object with inputs that is ready or stopped: whether it lacks something; see steps.c. NULL: it never does.
     */
    bool (*next_step)(struct object_step *step);
    /* After that, the steps that are taken for one object after the other; changes what was observed. The object
     * may have no inputs. NULL: there are none. */
    int32_t (*advance)(struct objects *objects, struct object *object, struct observed *observed);
    /* In place of all that; NULL: the common way. */
    int32_t (*create_all)(struct objects *objects);
    int32_t (*destroy_all)(struct objects *objects);
    int32_t (*update_all)(struct objects *objects);
};

/* ---- Batches ---- */

/* For struct cloud_ops. */
int32_t objects_open(struct objects *objects);
int32_t objects_create(struct objects *objects);
int32_t objects_read(struct objects *objects);
int32_t objects_update(struct objects *objects);
int32_t objects_destroy(struct objects *objects);
int32_t objects_power(struct objects *objects);
/* nodes/forget.c: of nodes. */
int32_t objects_forget(struct objects *objects);

/* ---- For kinds with ways of their own ---- */

/* Sends requests in the batch's region, as aws_send. */
int32_t objects_send(struct objects *objects, const struct aws_request *requests, size_t count,
                     struct aws_reply *replies);
/* The same for one, whose reply takes the place of an earlier one or of { 0 }. parameters NULL: no memory. */
int32_t objects_request(struct objects *objects, const struct aws_service *service, const char *action,
                        json_object *parameters, struct aws_reply *reply);

/* Adds the marks to an array, as {"Key", "Value"} pairs. */
int object_add_tags(const struct objects *objects, const struct object *object, json_object *tags);
/* Whether these are the marks of this object; one without a token is any that has its key. */
bool object_is_marked(const struct object *object, json_object *tags);

/* A request about each object, and what is done with the reply. */
struct errand {
    /* False: nothing is asked about this one. A request without parameters: memory has run out. */
    bool (*compose)(struct objects *objects, struct object *object, struct aws_request *request);
    void (*take)(struct objects *objects, struct object *object, const struct aws_reply *reply);
    bool creates; /* its requests leave their objects in doubt until they are answered */
};
/* Sends the requests about all that has not been answered together. */
int32_t objects_ask(struct objects *objects, const struct errand *errand);
/* Looks for those that are sought, if any are; take owns the outputs that were observed. */
int32_t objects_look_for(struct objects *objects,
                         bool (*is_sought)(const struct objects *objects, const struct object *object),
                         void (*take)(struct objects *objects, struct object *object, struct observed *observed));

/* Answers what a look has shown; an object that is gone may tell why. */
void object_answer_look(const struct objects *objects, struct object *object, struct observed *observed);

/* Fails unless the credentials are of the deployment's account, in which alone "not found" means "gone". */
int32_t objects_check_account(struct objects *objects);

/* Lists the present state of all objects of the batch. */
int32_t objects_snapshot(struct objects *objects, struct snapshot *snapshot);

/* ---- holders.c: what still uses an object that AWS refuses to delete ---- */

/* A list of what may be in an object, or use it. The rows of a kind end with an empty one. */
struct holder {
    const char *member; /* the output, or input, with the id that is asked about */
    const char *filter; /* of the request, that takes this id */
    const char *action, *list, *id, *noun;
};
#define HOLDERS_MAX 5 /* lists of a kind */
#define HOLDERS_INTERFACES "DescribeNetworkInterfaces", "networkInterfaceSet", "networkInterfaceId", "network interface"
#define HOLDERS_GROUPS "DescribeSecurityGroups", "securityGroupInfo", "groupId", "security group"

/* Asks AWS. "" when nothing is found or it can't be asked; NULL: no memory. */
const char *object_holders(struct objects *objects, const struct object *object);

/* ---- api/denial.c: tells a missing permission from an object that is not there ----
 *
 * The published policy allows changes only to objects with a deployment's tag. An object that is deleted, or not
 * visible yet, has no tags, so EC2 may answer "not authorized" where it would otherwise answer "not found". */

/* If `reply` is such a denial, asks for the objects that `request` names. If one of them is not listed, the reply gets
 * a code of the kind FAILURE_NOT_FOUND. Otherwise the request is sent once more, and *reply is the new reply:
 * the object may have become visible in the meantime. Returns a code only if nothing could be sent. */
int32_t denial_examine(struct objects *objects, const struct aws_request *request, struct aws_reply *reply);

#endif
