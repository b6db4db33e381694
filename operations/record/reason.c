/* reason.c - why a deployment is worked on, see reason.h */
#include "operations/record/reason.h"

#include <stddef.h>

const struct reason_traits reasons[] = {
    /* word, status, unseen, has_new_config, changes_nodes */
    [FOR_NOTHING] = { NULL, NULL, NULL, false, false },
    [FOR_DEPLOY] = { "deploy", NULL, "starting", false, false },
    [FOR_UPDATE] = { "update", "updating", "starting", true, true },
    [FOR_ROLL_BACK] = { "update", "updating", "starting", true, true },
    [FOR_SCALE] = { "scale", "scaling", "scaling", false, false },
    [FOR_HEAL] = { "heal", "healing", "healing", false, false },
    [FOR_ROTATE] = { "update", NULL, "starting", false, true },
    [FOR_START] = { "start", NULL, "starting", false, false },
    [FOR_RESTART] = { "restart", NULL, "starting", false, false },
    [FOR_RESTORE] = { "restore", NULL, "starting", false, false },
    [FOR_RESUME] = { "resume", NULL, "starting", false, false },
    [FOR_STOP] = { "stop", NULL, NULL, false, false },
    [FOR_DELETE] = { "delete", NULL, NULL, false, false },
};
