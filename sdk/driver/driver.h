/*
 * driver.h - an ordinary provider that is made of a machine driver and the code of the provider ssh
 *
 * Each node has two resources. "machine/NODE" is the rented machine, and the node's `address_resource`. "node/NODE" is
 * the installation on it, as on a host of ssh. This folder uses only the kit's public functions, because it is a
 * separate member of libmemories-kit.a.
 */
#ifndef SDK_DRIVER_DRIVER_H
#define SDK_DRIVER_DRIVER_H

#include <memories/kit/driver.h>

#include "plugins/providers/ssh/provider.h"

#define MACHINE_TYPE "driver.machine"
#define MACHINE_KEY_PREFIX "machine/"
#define SSH_PORT 22
#define LOGIN_KEY_SECRET "secret:login/public_key"

#define POLL_MS 2000
#define UNLISTED_HINT                                                                                       \
    "check the driver's credentials and configuration; if the machine is permanently gone, remove it from " \
    "the records with the option --forget "                                                                 \
    "of heal or delete"

#define LABEL_DEPLOYMENT "memories-id" /* short, since a tag may have only 50 characters */
#define LABEL_NODE "memories-node"
#define LABEL_TOKEN "memories-token"
#define LABEL_ORIGIN "memories-origin" /* see claim_origin */
#define LABEL_PROOF "memories-proof"   /* see access.c */

/* Defined by MEMORIES_KIT_DRIVER, or by the host of plugins that are programs. */
extern __attribute__((visibility("hidden"))) const struct memories_kit_driver *const memories_kit_own_driver;

struct driver {
    struct provider *ssh;     /* has the request of open, and the instance's memory */
    json_object *description; /* the author's */
    int64_t lag_ms;           /* how long a list may lack a new machine */
    bool logs_in;             /* false only for `memories-plugin check` */

    pthread_mutex_t switching; /* a machine and its node may both ask for its power */
    pthread_mutex_t lock;      /* for calls of the author's functions, and for the list */
    char *list;                /* the last result of `list`, or NULL */
    int64_t listed_ms;
};

/* ---- functions.c: calls the author's functions ---- */

/* The slot init. */
int32_t functions_init(const struct memories_host *host, struct memories_call *call);

/* Errors are held back, so that the caller can decide what they mean. The texts are in the call's memory. */
struct attempt {
    struct memories_error_detail error; /* its code is 0 after a success */
    const char *result;
};

/* Calls a function with the driver's configuration added to `request`. The caller holds driver->lock. */
struct attempt functions_call(struct memories_call *call, struct driver *driver, const char *name,
                              memories_kit_driver_function *function, json_object *request);
/* The same for a function that changes a machine. It takes the lock, and outdates the list. */
struct attempt functions_change(struct memories_call *call, struct driver *driver, const char *name,
                                memories_kit_driver_function *function, json_object *request);

/* Whether the error says that the service has done nothing. */
bool functions_is_refusal(const struct memories_error_detail *error);

/* An error of the kit's own. Returns its code. */
int32_t functions_fail(struct memories_call *call, struct memories_error_detail *error, int32_t code, const char *hint,
                       const char *format, ...) MEMORIES_PRINTF(5, 6);

/* ---- listing.c: the service's machines ---- */

/* The checked result of `list`, with only the machines that have this kit's names or labels. It may be a moment old,
 * unless `is_fresh`. New reference; NULL with *error. */
json_object *listing_get(struct memories_call *call, struct driver *driver, bool is_fresh,
                         struct memories_error_detail *error);
/* The same for this result of `list`. */
json_object *listing_check(struct memories_call *call, const char *text, struct memories_error_detail *error);
/* The entry for a machine's outputs: by its name, or by its id and labels if it was renamed. Borrowed; or NULL. */
json_object *listing_find(const struct driver *driver, json_object *listing, json_object *machine);
const char *listing_label(json_object *machine, const char *label);
/* Whether the list is known to be another account's than the machine's. *error says so. */
bool listing_refuse_other_account(struct memories_call *call, json_object *listing, json_object *machine,
                                  struct memories_error_detail *error);

/* The name of the machine that is created with these inputs and this token. NULL: no memory. */
const char *listing_name(struct memories_call *call, json_object *inputs, const char *token);

/* ---- access.c: logins. `machine` is the outputs of a machine resource. ---- */

/* The script that lets the deployment in to a new machine. ssh_keys: an array of further public keys. */
const char *access_user_data(struct memories_call *call, const struct driver *driver, const char *login_key,
                             json_object *ssh_keys, const char *proof);
/* The part of that script that sets the keys. */
const char *access_keys_script(struct memories_call *call, const struct driver *driver, const char *login_key,
                               json_object *ssh_keys);
/* The public keys of this user's default identities. New reference; NULL: no memory. */
json_object *access_own_keys(struct memories_call *call);

/* Lets the code of ssh reach the machine by its name. Nothing happens for NULL. Non-zero: no memory. */
int access_register(struct memories_call *call, struct driver *driver, json_object *machine);

/* Fails unless this machine's ssh can pin host keys. It has reported its error. */
int32_t access_require_ssh(struct memories_call *call);

struct contact {
    const char *problem;   /* NULL: the machine has answered, and is the right one */
    bool is_absent;        /* with a problem: nobody answers at the address, or another machine does */
    const char *host_key;  /* "ssh-ed25519 AAAA…" */
    const char *login_key; /* the deployment's public key that it has; or NULL */
    const char *addresses; /* its own, each between spaces */
    const char *source;    /* the one of its default route, or NULL */
};

/* Logs in at this address. If the machine has no host key yet, it has to know `proof`. */
struct contact access_contact(struct memories_call *call, struct driver *driver, json_object *machine,
                              const char *address, const char *proof);

/* ---- observation.c: what has become of a machine ---- */

enum presence {
    MACHINE_GONE,
    MACHINE_CHANGING, /* being created, switched or deleted, or not listed yet */
    MACHINE_OFF,
    MACHINE_SILENT, /* it runs, and has yet to answer a login since it was created, started or moved */
    MACHINE_RUNNING,
    MACHINE_FAILED,
    MACHINE_UNLISTED, /* it is missing in the list, but may exist */
};

struct observation {
    enum presence presence;
    const char *reason;                 /* with SILENT, FAILED and UNLISTED */
    struct memories_error_detail error; /* if its code is not 0, nothing else is known */
};

/* Brings `machine` up to date, which needs at least its "name". may_meet: a first login is tried if that is due. */
struct observation observe_machine(struct memories_call *call, struct driver *driver, json_object *machine,
                                   bool may_meet);

/* ---- changes.c. An error's code is 0 if the service has accepted the request. ---- */

struct memories_error_detail changes_switch(struct memories_call *call, struct driver *driver, json_object *machine,
                                            bool is_on);
/* *is_gone: nothing is left to wait for. */
struct memories_error_detail changes_delete(struct memories_call *call, struct driver *driver, json_object *machine,
                                            bool *is_gone);
/* For a machine that is still listed: whether its deletion was accepted too long ago. *error says so. */
bool changes_is_deletion_late(struct memories_call *call, struct driver *driver, const char *name,
                              struct memories_error_detail *error);

/* ---- The slots ---- */

enum verb { VERB_CREATE, VERB_READ, VERB_UPDATE, VERB_DESTROY, VERB_POWER };

/* machines.c */
int32_t machines_work(struct driver *driver, struct memories_call *call, enum verb verb,
                      const struct memories_operation *const *operations, size_t count);
/* The request of `create`, without `config`. login_key may be NULL. New reference; NULL: no memory. */
json_object *machines_order(struct memories_call *call, struct driver *driver, const char *name, json_object *inputs,
                            const char *whole_token, const char *login_key);

/* installations.c: the resources of the provider ssh */
int32_t installations_work(struct driver *driver, struct memories_call *call, enum verb verb,
                           const struct memories_operation *const *operations, size_t count);
document_slot installations_enter, installations_tunnel, installations_metrics;

/* design.c */
document_slot design_prepare, design_lower;
/* A machine as an entry of config.hosts, which access_register has made reachable. Non-zero: no memory. */
int design_add_host(struct memories_call *call, struct driver *driver, json_object *entries, json_object *machine);

/* direct.c: the slot doctor, which also lets memories-plugin call the author's functions */
document_slot direct_doctor;

/* discovery.c */
document_slot discovery_discover, discovery_doctor;
/* Tells the instance which of the deployments with its id it serves, by a document with "origin". */
void discovery_note_origin(struct driver *driver, json_object *document);

#endif
