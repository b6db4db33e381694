/* plugins.c - the duty that reports a missing plugin at once: unlike an outage, that does not end by itself */
#include "agent/duties/duties.h"

#define KEY "plugins"

static void report(struct visit *visit, const char *consequence)
{
    const char *missing = visit_missing_plugins(visit);
    if (missing)
        incident_begin(visit_subject(visit), KEY, "%s: %s", consequence, missing);
    else if (visit->care)
        incident_end(visit_subject(visit), KEY);
}

void plugins_run(struct visit *visit)
{
    report(visit, "the agent can't check, heal or back up the deployment");
}

void plugins_run_standing_by(struct visit *visit)
{
    report(visit, "a standby agent would be unable to check, heal or back up the deployment");
}
