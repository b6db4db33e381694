/* stages.h - what the short trial and each stage of the full one deploy, and their steps */
#ifndef OPERATIONS_TOOLS_TRIAL_STAGES_H
#define OPERATIONS_TOOLS_TRIAL_STAGES_H

#include "operations/tools/trial/trial_steps.h"

struct stage {
    const char *name;
    const char *summary;
    const char *topology;
    const char *config;     /* YAML, for any provider */
    const char *change;     /* YAML: what the step "reconfigure" changes */
    bool needs_description; /* it is only for providers that name it */
    const struct trial_step *steps;
};

#define TRIAL_STAGES 4
extern const struct stage trial_stages[TRIAL_STAGES];
extern const struct trial_step trial_short_steps[];

/* names: of stages, or "all"; the last one is NULL. */
int stages_choose(const char *const *names, bool chosen[TRIAL_STAGES], memories_error **error);

#endif
