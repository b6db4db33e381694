/*
 * discovery.h - the slot `discover` of a cloud's provider (docs/sdk/documents.md)
 *
 * It finds the objects of deployments by their marks, without a record. When it is asked about resources that were
 * found like this, it tells which of their inputs differ from the objects, and the secrets in their machines' user
 * data.
 */
#ifndef PLUGINS_COMMON_CLOUD_DISCOVERY_H
#define PLUGINS_COMMON_CLOUD_DISCOVERY_H

#include "plugins/common/cloud/objects/objects.h"

struct discovery {
    struct cloud *cloud;
    struct memories_call *call;
    const char *deployment; /* NULL: all are looked for */
    const char *account;    /* where they are looked for: a project or a subscription, as far as the cloud needs it, */
    const char *region;     /* and a region */
    const char *place;      /* the same for people, set by `find`: "the project p1"; NULL: no memory */
    /* Members of the result, borrowed. */
    json_object *resources;
    json_object *choices;           /* while `find` looks for one deployment; else NULL */
    json_object *changed, *secrets; /* during `compare` */
    json_object *differences;       /* in their place, if the request is for "drift" */
    int failed;                     /* memory ran out */
};

/* Failures are reported. */
struct discovery_steps {
    /* Finds out where to look. One of the other two follows. */
    int32_t (*locate)(struct discovery *discovery);
    /* Adds the objects with marks, and the choices that they were created from. */
    int32_t (*find)(struct discovery *discovery);
    /* Notes what differs for the resources of the request, and their secrets. */
    int32_t (*compare)(struct discovery *discovery, json_object *resources);
};

int32_t discovery_run(struct cloud *cloud, struct memories_call *call, const char *request,
                      const struct discovery_steps *steps);

/* An object with marks. */
struct found_resource {
    const char *deployment, *key, *type;
    const char *token; /* NULL: it shows none */
    const char *node;  /* its name; NULL: it is not a node */
    uint32_t state;    /* MEMORIES_STATE_… */
};

/* outputs: taken over; NULL: no memory. */
void discovery_add(struct discovery *discovery, const struct found_resource *found, json_object *outputs);

/* Adds "bootstrap" to the names of differing inputs, unless the fingerprint on a machine, which may be NULL, is the
 * wanted one. wanted NULL: no memory. */
void discovery_compare_bootstrap(struct discovery *discovery, const char *present, const char *wanted,
                                 json_object *names);
/* Adds a difference with its own text to the names of differing inputs. input: one, or a path into one, whose update
 * repairs it; NULL: none does. Returns the entry, for more members of "differences"; NULL: no memory. */
json_object *difference_add(json_object *names, const char *input, const char *format, ...) PRINTF_LIKE(3, 4);
/* These return 0 or MEMORIES_NO_MEMORY. The first adds a difference if both texts are there and differ. what: "the
 * type". The second adds one for a disk that is larger than wanted, which stays so. */
int difference_add_text(json_object *names, const char *input, const char *what, const char *present,
                        const char *wanted);
int difference_add_growth(json_object *names, const char *disk, int64_t present_gb, int64_t wanted_gb);

/* Notes what differs for a resource: names of inputs, and entries of difference_add. */
void discovery_note_changed(struct discovery *discovery, const char *key, json_object *names);

#endif
