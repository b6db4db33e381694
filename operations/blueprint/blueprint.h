/*
 * blueprint.h - from a configuration to resources: check, plan, prepare, lower
 *
 * Nothing here changes anything, in the cloud or in the store.
 */
#ifndef OPERATIONS_BLUEPRINT_BLUEPRINT_H
#define OPERATIONS_BLUEPRINT_BLUEPRINT_H

#include <json-c/json.h>

#include "core/loader/call.h"
#include "operations/context/context.h"

struct blueprint {
    json_object *secrets; /* {name: value}. The caller sets those on record, or NULL; blueprint_plan replaces them by
                             those that are needed now */
    json_object *earlier; /* the caller sets the spec that the deployment has now; NULL: it is new */
    json_object *proven;  /* the caller sets the choices that have last worked, if they are to come back; or NULL */
    const char *reason;   /* the caller sets why the design is made: "update", "scale", …; NULL: for the first time */
    bool is_new_config;   /* the caller sets whether it is that of an update, and not of its way back; only then
                             existing nodes may get the latest `revision` of the topology */
    bool revokes;         /* the caller sets whether nodes leave now whose certificates can be revoked */
    bool is_first;        /* blueprint_lower sets whether it is that of a new deployment */
    bool only_care;       /* it differs from the record only in what the agent does (operations/change/care_change.c) */
    json_object *config;  /* the configuration that it is made of */
    json_object *request; /* the request of the topology's `plan`: {"config", …} */
    json_object *spec;    /* the topology's answer, with the specifiers of addresses replaced */
    json_object *choices; /* what the provider's `prepare` has chosen */
    json_object *notes;   /* [{"where", "text"}]: warnings for the operator */
    json_object *resources; /* array of resources, the answer of the provider's `lower` */
    json_object *check; /* what the topology says of the update to this design (operations/change/update.h); or NULL */
    json_object *machine; /* for `prepare`: who works on a shared deployment (operations/team/sharing.h); or NULL */
    /* Borrowed. The caller sets the names of the nodes that get new machines, and of those among them whose former
     * machines are given up; or NULL. */
    json_object *replaced, *given_up;
    /* Borrowed, for `prepare`. The caller sets the names of the nodes that get the configured image, and {key: [input]}
     * of the drift that is repaired; or NULL. */
    json_object *renewed, *repaired;
    json_object *system_changes; /* of `prepare`: {node: {"from", "to"}} of those that get another system; or NULL */
    /* Where uses_read has read the deployments of config.uses; or NULL. */
    memories_context *others;
    const char *name; /* with it: this deployment's, or NULL; borrowed */
    /* Borrowed, for used.h. The caller sets the spec on record, if `earlier` may be a former one. */
    json_object *present;
    /* Borrowed, for `prepare`. The caller sets the configuration on record if this one takes its place; or NULL. */
    json_object *present_config;
    json_object *kept; /* borrowed; the caller sets the addresses that it keeps (kept.h), or NULL */
    /* Borrowed. The caller sets the record whose design is to be kept (preserve.h), or NULL. blueprint_plan resets it
     * if the installed versions made that design. */
    json_object *preserved;
    json_object *baseline, *planned; /* with it: the topology's answers to the recorded request, and to this one */
    /* Borrowed. The caller sets the record of the deployment whose place a new one takes; or NULL. */
    json_object *predecessor;
    json_object *pins; /* of ready images, which a new record gets from a backup or its predecessor; or NULL */
    /* What blueprint_plan was given, to plan again with other ports. */
    const memories_context *context;
    const struct plugin *topology, *provider;
};
void blueprint_clear(struct blueprint *blueprint);

/* The spec without the members that are the topology's own, because its ABI is older than their meaning. New reference;
 * NULL without memory. */
json_object *blueprint_known_members(const struct plugin *topology, json_object *spec);
#define AUTO_BLUEPRINT __attribute__((cleanup(blueprint_clear)))

/* Checks the configuration against the schema and the topology's own rules. Fills spec (the specifiers of addresses are
 * still there) and notes. membership: of the record (operations/change/membership.h); NULL: no node has come or gone
 * yet. context: has the bundles that the configuration refers to; NULL: there are none. */
int blueprint_plan(const memories_context *context, const struct plugin *topology, const struct plugin *provider,
                   const struct call_environment *environment, const memories_config *config, json_object *membership,
                   struct blueprint *blueprint, memories_error **error);

/* The two halves of blueprint_plan, for callers that add to the request in between (uses_read). */
int blueprint_begin(const memories_context *context, const struct plugin *topology, const struct plugin *provider,
                    const struct call_environment *environment, const memories_config *config, json_object *membership,
                    struct blueprint *blueprint, memories_error **error);
int blueprint_plan_request(const struct call_environment *environment, const memories_config *config,
                           struct blueprint *blueprint, memories_error **error);

/* Asks only `prepare`, which sets the choices and adds to the notes. */
int blueprint_prepare(const struct plugin *provider, void *instance, const struct call_environment *environment,
                      json_object *earlier_choices, struct blueprint *blueprint, memories_error **error);
/* To be called after blueprint_plan: asks `prepare` and `lower`. earlier_choices stay as they are; NULL: there are
 * none. */
int blueprint_lower(const struct plugin *provider, void *instance, const struct call_environment *environment,
                    json_object *earlier_choices, struct blueprint *blueprint, memories_error **error);

/* Whether the nodes of a provider run on the deploying machine. */
bool blueprint_is_on_this_machine(const struct plugin *provider);

/* Makes the resources again, after a change of the choices that does not concern the nodes. The spec stays as it is. */
int blueprint_lower_again(const struct plugin *provider, void *instance, const struct call_environment *environment,
                          struct blueprint *blueprint, memories_error **error);

/* The blueprint that is on record for a deployment, without notes. */
int blueprint_recorded(json_object *record, struct blueprint *blueprint, memories_error **error);

/* The same with a configuration that differs only in the keys of operations/config/care_keys.h, and with its secrets.
 */
int blueprint_with_care(const struct plugin *topology, const struct plugin *provider, json_object *record,
                        const memories_config *config, struct blueprint *blueprint, memories_error **error);

/* Sets spec, choices, resources, secrets and notes in a record, or in its changes. Non-zero: no memory. */
int blueprint_put(const struct blueprint *blueprint, json_object *record);
/* The record of a deployment that is created now, with the goal "running". New reference; NULL without memory. */
json_object *blueprint_new_record(const struct blueprint *blueprint, const char *id, const memories_config *config,
                                  const char *status);
/* {"config", "secrets", "spec"} as a record has them, to be compared with one. New reference; NULL without memory. */
json_object *blueprint_design(const struct blueprint *blueprint);

/* A valid configuration without the values that the schemas of both plugins mark as secret. New reference. */
json_object *blueprint_redact(const struct plugin *topology, const struct plugin *provider, json_object *config,
                              memories_error **error);

/* To be called after blueprint_lower: the spec and resources that the configuration leads to if its secrets are hidden,
 * for people to see. Both stay NULL if a plugin can't work without the secrets. reveals: only the values of
 * `secret:NAME` are hidden. */
int blueprint_show(const struct plugin *topology, const struct plugin *provider, void *instance,
                   const struct call_environment *environment, const struct blueprint *blueprint, bool reveals,
                   struct blueprint *shown, memories_error **error);

#endif
