/* report.c - keeps what programs have printed when they failed, see backups.h */
#include "agent/backups/backups.h"

#include "agent/base/files.h"
#include "agent/visit/act.h"

/* Beside the saved state, so that it goes with the deployment. */
static char *path_of(const struct visit *visit)
{
    return text_format("%s/deployments/%s/%s.log", visit->settings->directory, visit->id, visit->duty);
}

void report_failure(struct visit *visit, const char *why, const char *output)
{
    AUTO_FREE char *path = path_of(visit);
    bool is_kept = path && output && *output && file_replace(path, output) == 0;
    if (path && !is_kept)
        unlink(path);
    act_fail(visit, "%s%s%s", why ? why : "out of memory", is_kept ? "; the program's last output is in " : "",
             is_kept ? path : "");
}

void report_forget(struct visit *visit)
{
    AUTO_FREE char *path = act_attempts(visit) ? path_of(visit) : NULL;
    if (path)
        unlink(path);
    act_forget(visit);
}
