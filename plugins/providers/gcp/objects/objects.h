/*
 * objects.h - how objects of Google Cloud are made, looked at, changed and removed: what all kinds have in common
 *
 * A kind is a row of kinds/kinds.h. Each object has a name that is its own within its scope, so that none can be made
 * twice: that a name is taken means that an earlier request has made the object, or that it is somebody else's, which
 * its description tells (marks.h). Every change is an operation of Google's, which goes on after the reply and may end
 * in an error; as long as it does, its path is among the outputs.
 *
 * Outputs of all kinds: {"path": "projects/P/global/networks/N", "operation": "projects/P/global/operations/O"}.
 */
#ifndef GCP_OBJECTS_H
#define GCP_OBJECTS_H

#include "plugins/common/cloud/objects/errand.h"
#include "plugins/providers/gcp/gcp.h"

/* The provider that a batch is of. */
static inline struct gcp *gcp_of(const struct objects *objects)
{
    return (struct gcp *)objects->cloud;
}

enum gcp_scope {
    GCP_GLOBAL,
    GCP_REGIONAL,
    GCP_ZONAL,
    GCP_PROJECT, /* directly in the project */
    GCP_LOCATION /* as regional, in the words of newer services */
};

/* Compute Engine answers a change with an operation; the other services have done it when they answer. */
struct kind {
    const char *type; /* first: the common code knows a kind by it */
    enum gcp_service service;
    enum gcp_scope scope;
    const char *collection;   /* "networks" */
    const char *api_name;     /* what the API calls the collection in its scope; NULL: the same */
    const char *member;       /* of a list's reply, that holds it; NULL: "items" */
    const char *id_parameter; /* of the creating request, that takes the name; NULL: it stands in the body */
    const char *changes;      /* the updateMask of a PATCH, for services that need one */
    bool is_nameless;         /* Google names it: the same request makes another one */
    bool has_fingerprint;     /* a PATCH must have the one that the object has now */
    bool is_forced;           /* it is removed although others refer to it, and they lose the reference */
    /* What its path ends with; NULL: its name. */
    const char *(*last_part)(struct memories_call *call, const char *project, const char *name);
    /* The body of the creating request. Compute Engine's get name and marks besides. */
    int (*fill)(const struct objects *objects, const struct object *object, json_object *body);
    /* Fills the body of a PATCH request; NULL: nothing can be updated in place. */
    int (*fill_change)(const struct objects *objects, const struct object *object, json_object *body);
    /* Outputs of its own; NULL: none. */
    int (*tell)(json_object *seen, json_object *outputs);
    /* Derives the observed state from the object; NULL: an existing object is ready. */
    void (*judge)(json_object *seen, struct observed *observed);
    /* Adds the names of the inputs that differ from the existing object. NULL: there is nothing to compare. */
    int (*compare)(const struct object *object, json_object *seen, json_object *names);
    /* Adds the calls that create objects of this kind; NULL: one request each, and one that waits for it. */
    int (*count_calls)(struct memories_call *call, json_object *operations, json_object *calls);
    /* The next step of a change that takes several, found due by a look; it answers, or leaves it to the caller. NULL:
     * there are none. */
    int32_t (*advance)(struct objects *objects, struct object *object, json_object *seen);
    /* An object could not be created: notes the zone or image that was the reason, so that the preflight chooses
     * another, and sets the code of the error. NULL: the preflight chooses nothing for this kind. */
    void (*take_refusal)(const struct objects *objects, const struct object *object,
                         struct memories_error_detail *error);
    /* Adds {path: true} for each object that this one uses, and that Google does not delete before it; NULL: there is
     * none. */
    int (*refer)(json_object *seen, json_object *referred);
    /* The kind whose `refer` shows that an object of this kind exists; NULL: there is none. */
    const struct kind *witness;
    /* Answers for all objects of this kind without a list, and adds what they refer to. */
    int32_t (*read_all)(struct objects *objects, json_object *referred);
    /* In place of the common way; NULL: the common way. */
    int32_t (*create_all)(struct objects *objects);
    int32_t (*update_all)(struct objects *objects);
    int32_t (*destroy_all)(struct objects *objects);
};

/* ---- Batches ---- */

/* For struct cloud_ops. */
int32_t objects_open(struct objects *objects);
int32_t objects_create(struct objects *objects);
int32_t objects_read(struct objects *objects);
int32_t objects_update(struct objects *objects);
int32_t objects_destroy(struct objects *objects);
extern const struct machine_lookup machine_lookup;
/* In nodes/. */
int32_t objects_power(struct objects *objects);
int32_t objects_forget(struct objects *objects);

/* ---- Paths, in the call's memory; NULL: no memory ---- */

/* "projects/P/regions/R/subnetworks"; place: the zone, or region. */
const char *kind_collection(struct memories_call *call, const struct kind *kind, const char *project,
                            const char *place);
/* The same of an object: "projects/P/global/networks", "projects/P/zones/Z/instances"; zone NULL: that of the object.
 */
const char *object_collection(const struct objects *objects, const struct object *object, const char *zone);
/* The path of an object in a reply: "projects/P/alertPolicies/123". Borrowed. */
const char *seen_path(json_object *seen);
/* A sink may tell its bare name only: adds what seen_path needs. 0, or MEMORIES_NO_MEMORY. */
int seen_complete(struct memories_call *call, const struct kind *kind, const char *project, json_object *seen);

/* ---- For kinds with ways of their own ---- */

/* The GET of an object on record. */
struct rest_request object_reading(const struct objects *objects, const struct object *object);
/* The POST of "PATH/VERB" to Compute Engine. */
struct rest_request compute_action(struct memories_call *call, const char *path, const char *verb, json_object *body);
/* Answers after a request that changes an object on record. */
take_fn object_take_change;
/* The same for one that creates it, unless its name is taken. For each object that is left without an answer,
 * objects_adopt finds out who has its name, and answers. */
void object_take_creation(struct objects *objects, struct object *object, const char *path,
                          const struct rest_reply *reply);
int32_t objects_adopt(struct objects *objects);
/* The `update_all` of a kind that has `advance`. */
int32_t objects_update_in_steps(struct objects *objects);
/* Compute Engine learns of a new service account late. If an instance was refused for the deployment's own account, the
 * error becomes one after which the core tries again, until the instance's time is up. */
void object_await_account(const struct objects *objects, const struct object *object,
                          struct memories_error_detail *error);
/* PENDING, as long as this operation of Google's goes on. path: the object's; NULL: that on record. */
void object_answer_operation(const struct objects *objects, struct object *object, const char *path,
                             json_object *operation);
/* The same with other outputs, which are taken over; NULL: no memory. */
void object_answer_pending(const struct objects *objects, struct object *object, json_object *outputs,
                           json_object *operation);

/* ---- Lists ---- */

/* All objects of these kinds that bear marks: of the deployment, or (NULL) of all. A list that failed has its error.
 * Call rest_lists_clear afterwards, also after a failure. */
int32_t kinds_list(struct gcp *gcp, struct memories_call *call, const char *project, const char *deployment,
                   const struct kind *const *wanted, size_t count, struct rest_list *lists);

#endif
