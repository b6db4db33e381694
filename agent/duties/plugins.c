/* plugins.c - the duty that reports a missing plugin at once: unlike an outage, that does not end by itself */
#include "agent/duties/duties.h"

#define KEY "plugins"

void plugins_run(struct visit *visit)
{
    const char *missing = visit_missing_plugins(visit);
    if (missing)
        incident_begin(visit_subject(visit), KEY, "the agent can't check, heal or back up the deployment: %s", missing);
    else if (visit->care)
        incident_end(visit_subject(visit), KEY);
}
