/*
 * store.h - deployments, their resources, the journal and the audit trail
 *
 * The files in this folder keep them in one SQLite file (0600, WAL, synchronous=FULL). A deployment that several
 * machines share has a store of its own (replica.h), for which "on disk" means: in its log.
 *
 * Several processes may use a store at the same time. To work on a deployment a process needs its lease. Every write
 * for this work has the lease's fencing number, and fails with MEMORIES_BUSY if another process has taken over the
 * lease.
 */
#ifndef CORE_STORE_STORE_H
#define CORE_STORE_STORE_H

#include <json-c/json.h>
#include <stdint.h>

#include <memories/memories.h>

#include "core/store/members.h"

struct lease;
struct store;

/* Opens or creates DIRECTORY/memories.db, and memories.key, the key that encrypts what may be secret (seal.h). Refuses
 * a file that a newer memories has written. Several threads may use the store.
 *
 * harmless_keys: the keys of a configuration whose values stay readable in the audit trail when a store of an early
 * format is upgraded (clean.c); a static list that ends with NULL. NULL: none. */
struct store *store_open(const char *directory, const char *const *harmless_keys, memories_error **error);
/* Prepares it for being open for months, during which the disk may become full. */
void store_stay_open(struct store *store);
void store_close(struct store *store);

bool store_is_shared(const struct store *store);
/* For those who keep reading or hold a lease: a shared store learns what other processes have written, at most every
 * few seconds. MEMORIES_BUSY: the lease that was taken through this store is lost. */
int store_refresh(struct store *store, memories_error **error);
/* Whether the lease that was taken through a shared store has run out. Sends no request; safe from any thread. */
bool store_has_lost_lease(struct store *store);
/* The clock of all times in the store: this machine's, or that of the place where it is shared. */
int64_t store_now_ms(const struct store *store);

/* ---- Deployments: a record is one JSON object, with accessors in members.h ----
 * {"id", "name" or null, "topology", "provider", "status", "goal": "running"|"stopped"|"deleted",
 *  "created_at_ms", "updated_at_ms", "generation", "config", "spec", "choices", "resources" (as lowered), "result",
 *  "notes",
 *  "membership": nodes that came after the others, and those that are being replaced (operations/change/membership.h),
 *  "scaled": {"up_ms", "down_ms"}: when nodes were last added, and last removed,
 *  "secrets": {name: value}: the secrets to which the configuration refers as `secret:NAME`,
 *  "recovered": what is known of a deployment that was found without a record (memories_recover), or null};
 * what is read has "revision" besides, which grows with each lease, and "leased": whether a living process works on it,
 * and if so "holder": {"pid", "user", "host", "since"}, with "program" and "reason" if the work has a purpose;
 * if not, "last_work" as in memories_records */

/* Adds the record together with its resources, which exist already, and its files (files.c), in one transaction.
 * MEMORIES_CONFLICT if the id or the name is in use. */
int store_deployment_adopt(struct store *store, json_object *record, json_object *resources, json_object *files,
                           memories_error **error);
/* Adds the record, without a lease, and all else that `from` has of it, in one transaction. files: as in replica.h. */
int store_deployment_copy(struct store *from, struct store *to, json_object *record, json_object *files,
                          memories_error **error);
/* Finds a deployment by its id, its name, or the beginning of its id. MEMORIES_NOT_FOUND, or MEMORIES_INVALID with the
 * names of all that fit. */
json_object *store_deployment_find(struct store *store, const char *id, memories_error **error);
/* An array of all deployments, the oldest first. brief: only id, name, topology, provider, status, goal, times and
 * membership, which has the pending work. */
json_object *store_deployment_list(struct store *store, bool brief, memories_error **error);
/* Changes the members that are in `changes`. */
int store_deployment_update(struct store *store, const char *id, int64_t fence, json_object *changes,
                            memories_error **error);
/* The same for two deployments in one transaction, so that the second can take the name of the first. */
int store_deployment_update_both(struct store *store, const struct lease *first, json_object *first_changes,
                                 const struct lease *second, json_object *second_changes, memories_error **error);
/* Removes the record, its resources and its journal. The audit trail stays for a while. */
int store_deployment_delete(struct store *store, const char *id, int64_t fence, memories_error **error);

/* 16 hex digits by which two texts of a deployment's record can be compared. Without the store's key they tell nothing
 * about the text. */
#define STORE_FINGERPRINT_BYTES 17
int store_fingerprint(struct store *store, const char *deployment, const char *text,
                      char fingerprint[STORE_FINGERPRINT_BYTES], memories_error **error);

/* ---- Releases: configurations with which a deployment has worked (operations/change/releases.h) ----
 * {"config", "secrets", "spec", "choices", "origin": {"number", …}}. The origin is not encrypted. */

#define STORE_RELEASES_MAX 10
#define STORE_LATEST_RELEASE 0

/* Replaces a release of the same number, and removes all but the last STORE_RELEASES_MAX. spared: the number of one
 * that stays all the same, because it is about to be recorded again; or 0. */
int store_release_keep(struct store *store, const char *deployment, int64_t fence, json_object *release, int64_t spared,
                       memories_error **error);
/* *release: a new reference, or NULL if there is none. */
int store_release_find(struct store *store, const char *deployment, int64_t number, json_object **release,
                       memories_error **error);
/* An array of the origins, the oldest first. */
json_object *store_release_origins(struct store *store, const char *deployment, memories_error **error);

/* Calls back with each configuration, which may be NULL, that a deployment has or can go back to. The callback must not
 * use the store, and returns non-zero if it has no memory. */
typedef int store_config_fn(json_object *config, void *user_data);
int store_config_each(struct store *store, store_config_fn *visit, void *user_data, memories_error **error);

/* ---- Lineages: which data a deployment has (operations/session/lineages.h) ---- */

/* {} if nothing is on record. */
json_object *store_lineages_find(struct store *store, const char *deployment, memories_error **error);
/* Needs no lease. MEMORIES_BUSY: the record has another revision by now. MEMORIES_CONFLICT: the store has other
 * lineages than `former`. */
int store_lineages_replace(struct store *store, const char *deployment, int64_t revision, json_object *former,
                           json_object *lineages, memories_error **error);

/* ---- Leases ---- */

struct lease {
    char *deployment;
    int64_t fence; /* larger after every change of the owner */
};
/* The revision of a record with this fencing number, and the reverse. A revision is never 0, though a recovered record
 * has had no lease. */
static inline int64_t lease_revision(int64_t fence)
{
    return fence + 1;
}
static inline int64_t lease_fence_of(int64_t revision)
{
    return revision - 1;
}
/* How long a lease in this store should last. */
int64_t store_lease_ms(const struct store *store);
/* Takes the lease for `ttl_ms`. If the owner was a process on this machine that has died, the lease is free at once;
 * otherwise when its time has ended. MEMORIES_BUSY names the owner, and since when it has the lease. */
int store_lease_take(struct store *store, const char *deployment, int64_t ttl_ms, struct lease **lease,
                     memories_error **error);
/* Work that a program does of its own accord (memories_context_set_purpose). All zero: there is no such purpose. */
struct lease_purpose {
    json_object *remark; /* {"program", "text"} */
    int64_t revision;    /* that the record must have; 0: any */
};
/* store_lease_take for such work. The revision is moved on, so that the same purpose serves for the next lease. */
int store_lease_take_for(struct store *store, const char *deployment, struct lease_purpose *purpose, int64_t ttl_ms,
                         struct lease **lease, memories_error **error);
int store_lease_renew(struct store *store, const struct lease *lease, int64_t ttl_ms, memories_error **error);
/* store_lease_interrupt asks the owner, if there is one, to stop its work. The other function tells the owner whether
 * it was asked. */
int store_lease_interrupt(struct store *store, const char *deployment, memories_error **error);
bool store_lease_is_interrupted(struct store *store, const struct lease *lease);
/* Gives the lease back and frees it. */
void store_lease_release(struct store *store, struct lease *lease);
/* Adds the record of a new deployment and takes its lease in one transaction, so that nobody sees a record without a
 * lease. */
int store_deployment_begin(struct store *store, json_object *record, int64_t ttl_ms, struct lease **lease,
                           memories_error **error);
/* Writes the last changes of the work and gives the lease back in one transaction: whoever sees the changes finds the
 * lease free. */
int store_deployment_settle(struct store *store, struct lease *lease, json_object *changes, memories_error **error);

/* ---- Resources and journal ----
 * A resource: {"key", "type", "node" or null, "state": "planned"|"pending"|"ready"|"stopped"|"broken"|
 *  "lost" (recorded, but gone),
 *  "generation", "token", "inputs" (as the provider got them: outputs of others put in), "outputs", "depends_on",
 *  "doubt": operation whose result is not known, or null} */

/* An array in the order in which the resources were created. */
json_object *store_resource_list(struct store *store, const char *deployment, memories_error **error);
/* A value that stays equal until a node is added, removed or changed, or the deployment gets another configuration. It
 * is only meant to be compared. */
json_object *store_node_versions(struct store *store, const char *deployment, memories_error **error);
/* {key: the last generation that was ever begun}. With it, a resource that is created again gets a new token. */
json_object *store_generation_map(struct store *store, const char *deployment, memories_error **error);

/* An operation that is about to be done. */
struct journal_entry {
    const char *key;
    const char *type;
    const char *node; /* NULL if the resource belongs to no node */
    const char *operation; /* "create", "update", "delete", "stop", "start", "forget" */
    const char *token;
    uint32_t generation;
    uint32_t attempt;
    json_object *inputs; /* create and update: the inputs that the provider gets; otherwise NULL */
    json_object *depends_on; /* create and update: array of keys, which give the order of a later deletion */
    bool is_aside;    /* as in struct journal_outcome */
    int64_t sequence; /* set by store_journal_intent */
};
/* Adds resources that exist already. One whose key is on record gets only their state, doubt, inputs and outputs. */
int store_resource_adopt(struct store *store, const char *deployment, int64_t fence, json_object *resources,
                         memories_error **error);

/* Writes all intents in one transaction, which is on disk when the function returns. Marks the resources as in doubt,
 * and adds those that are created. */
int store_journal_intent(struct store *store, const char *deployment, int64_t fence, struct journal_entry *entries,
                         size_t count, memories_error **error);

struct journal_outcome {
    int64_t sequence;
    const char *key;
    const char *state; /* the resource's new state; "absent" removes its record; NULL: unknown, the record stays */
    json_object *outputs; /* NULL: the recorded outputs stay */
    const memories_error *error; /* NULL: the operation has succeeded */
    bool keep_doubt; /* the operation is not finished (pending), or its result is unknown */
    bool is_aside;   /* a stop or start beside an unfinished creation or update, which stays in doubt */
    bool in_doubt;   /* with an error: the object may have been created all the same */
    bool seen;       /* an object was found whose creation had got no answer */
};
/* Writes all outcomes in one transaction, which is on disk when the function returns; in a shared store, with the
 * next intent. sequence 0: the outcome comes from a refresh and has no line in the journal. */
int store_journal_outcome(struct store *store, const char *deployment, int64_t fence,
                          const struct journal_outcome *outcomes, size_t count, memories_error **error);

/* For `last`: all entries. */
#define STORE_ALL (-1)

/* The last lines of a deployment's journal, oldest first: array of {"sequence","key","operation","token","generation","attempt",
 * "state":"intent"|"pending"|"done"|"failed","error","at_ms","finished_at_ms"}. */
json_object *store_journal_list(struct store *store, const char *deployment, int64_t last, memories_error **error);

/* The lines from this sequence number on, in the same form. */
json_object *store_journal_from(struct store *store, const char *deployment, int64_t sequence, memories_error **error);

/* ---- Doubts: creations that got no answer, and have not been seen since ----
 * They follow from the journal: an intent stays one when its process died, or was never answered. */

/* The creations in doubt: array of {"key", "token", "at_ms": the time of the last request}. */
json_object *store_doubt_list(struct store *store, const char *deployment, memories_error **error);
/* Removes these doubts (as listed): the objects were found, or the provider can't hide them any longer. */
int store_doubt_end(struct store *store, const char *deployment, int64_t fence, json_object *doubts,
                    memories_error **error);

/* ---- Secrets outside the store ---- */

/* Encrypts a text with the store's key (seal.h), as hexadecimal digits; and decrypts it. New strings. */
char *store_seal(struct store *store, const char *text, memories_error **error);
char *store_unseal(struct store *store, const char *sealed, memories_error **error);

/* ---- Audit trail ---- */

/* user@host of this process. Borrowed. */
const char *store_actor(const struct store *store);
int store_audit_add(struct store *store, const char *deployment, const char *event, json_object *detail,
                    memories_error **error);
/* The last entries, the oldest first: array of {"at","event","actor","detail"}. Also for a deployment that was deleted,
 * by its full id. */
json_object *store_audit_list(struct store *store, const char *deployment, int64_t last, memories_error **error);
/* The same with only the last entry "backup" that has a URL and the last that has none; the later comes first. */
json_object *store_audit_last_backup(struct store *store, const char *deployment, memories_error **error);
/* The id of the deployment with this name that was deleted last, according to the "name" in the detail of its entry
 * "deleted". If there is none, or the store can't be read, a copy of `name`. New string; NULL: no memory. */
char *store_audit_find_deleted(struct store *store, const char *name);
/* Whether a deployment with this whole id or name was deleted. */
int store_audit_knows_deleted(struct store *store, const char *id_or_name, bool *knows, memories_error **error);
/* The entries after number *after (0: all). *after becomes the number of the last one. */
json_object *store_audit_after(struct store *store, const char *deployment, int64_t *after, memories_error **error);

/* ---- How much history is kept; the store removes the rest by itself (docs/operating/store.md) ---- */

/* The last entries of a deployment's audit trail, beside its first one. */
#define STORE_AUDIT_KEPT 2000
/* The last lines of its journal, beside those that generations and doubts follow from. */
#define STORE_JOURNAL_KEPT 2000
/* A line stays this long however many there are, so that whoever follows the events gets each. */
#define STORE_JOURNAL_FRESH_MS (10 * 60 * 1000)
/* Of the deployments that were deleted last: how many keep their audit trails, and how many the entry "deleted". */
#define STORE_DELETED_TRAILS_KEPT 100
#define STORE_DELETED_NAMES_KEPT 10000

/* ---- Crash tests ----
 * Test builds (database.c compiled with -DMEMORIES_CRASH_POINTS, see tests/tests.mk) kill themselves with SIGKILL at the
 * point MEMORIES_CRASH_AT: odd points stand just before a commit, even ones just after it. */

#endif
