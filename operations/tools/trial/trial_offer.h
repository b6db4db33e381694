/* trial_offer.h - what a trial of a provider would deploy, and what that costs at most */
#ifndef OPERATIONS_TOOLS_TRIAL_TRIAL_OFFER_H
#define OPERATIONS_TOOLS_TRIAL_TRIAL_OFFER_H

#include "operations/tools/trial/trial_steps.h"

/* ---- stages.c: what the short trial and each stage of the full one deploy, and their steps ---- */

struct stage_deployment {
    const char *topology; /* NULL: the stage has no such deployment. The other members may be NULL in any case */
    const char *example;  /* the name of an installed example, whose keys and files it has */
    const char *config;   /* YAML, for any provider */
    const char *change;   /* YAML: what the step "reconfigure" or "grow" changes */
};

struct stage {
    const char *name;
    const char *summary;
    struct stage_deployment deployments[TRIAL_ROLES];
    bool needs_description; /* it is only for providers that name it */
    const struct trial_step *steps;
};

#define TRIAL_STAGES 6
extern const struct stage trial_stages[TRIAL_STAGES];
extern const struct trial_step trial_short_steps[];

static inline bool stage_has(const struct stage *stage, enum trial_role role)
{
    return role < TRIAL_ROLES && stage->deployments[role].topology;
}

/* names: of stages, or "all"; the last one is NULL. */
int stages_choose(const char *const *names, bool chosen[TRIAL_STAGES], memories_error **error);

/* ---- trial_offer.c ---- */

/* After this time with one deployment no new step begins, unless the caller has set another limit. */
#define TRIAL_LIMIT_MS 3600000

/* The workload of the node: memories-server, which answers with this role. New reference. */
json_object *trial_workload(const char *role);

/* The provider that is tried, and where. */
struct trial_target {
    memories_config *config; /* a copy of the caller's, with a name. The other members are borrowed */
    const struct plugin *provider;
    json_object *described; /* "trial" of its description, or NULL */
    json_object *cost;      /* {"currency", "per_hour"} of the short trial; NULL: no cost is known */
};

/* Fills a target that begins with zeros. The caller has to free its `config` in any case. */
int trial_target_open(struct trial_target *target, memories_context *context, const memories_config *given,
                      memories_error **error);
/* What the provider's description says of a stage, or its "fallback". NULL: it says nothing. */
json_object *trial_described(const struct trial_target *target, const struct stage *stage, bool is_fallback);

/* The configuration of a deployment. The caller's keys count first, then the description's, the stage's and its
 * example's. described: of trial_described. is_changed: as "reconfigure" or "grow" leaves it. It lacks `uses`, which
 * can't be planned before the other deployment exists. */
memories_config *trial_short_config(const struct trial_target *target, memories_error **error);
memories_config *trial_stage_config(const struct trial_target *target, const struct stage *stage, enum trial_role role,
                                    json_object *described, bool is_changed, memories_error **error);

/* {"provider", "plugin", "topology", "name", "limit_s", "cost", "resources": [{"type", "title", "count"}], "notes"}.
 * Asks the provider whether this deployment is possible, and changes nothing. New reference. */
json_object *trial_short_offer(memories_context *context, const struct trial_target *target, memories_error **error);
/* The same for the named stages: {"provider", "plugin", "name", "limit_s", "minutes", "cost", "stages"}. */
json_object *trial_stages_offer(memories_context *context, const struct trial_target *target, const char *const *names,
                                memories_error **error);

#endif
