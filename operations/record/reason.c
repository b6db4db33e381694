/* reason.c - why a deployment is worked on, see reason.h */
#include "operations/record/reason.h"

const struct reason_traits reasons[] = {
    [FOR_NOTHING] = { 0 },
    [FOR_DEPLOY] = { .word = "deploy", .unseen = "starting", .is_untried = true },
    [FOR_UPDATE] = { .word = "update",
                     .status = "updating",
                     .unseen = "starting",
                     .has_new_config = true,
                     .changes_nodes = true,
                     .is_untried = true },
    [FOR_ROLL_BACK] = { .word = "update",
                        .status = "updating",
                        .unseen = "starting",
                        .has_new_config = true,
                        .changes_nodes = true },
    [FOR_SCALE] = { .word = "scale", .status = "scaling", .unseen = "scaling" },
    [FOR_HEAL] = { .word = "heal", .status = "healing", .unseen = "healing", .repairs = true },
    [FOR_ROTATE] = { .word = "update", .unseen = "starting", .changes_nodes = true },
    [FOR_START] = { .word = "start", .unseen = "starting" },
    [FOR_RESTART] = { .word = "restart", .unseen = "starting" },
    [FOR_RESTORE] = { .word = "restore", .unseen = "starting" },
    [FOR_RESUME] = { .word = "resume", .unseen = "starting" },
    [FOR_STOP] = { .word = "stop", .is_urgent = true },
    [FOR_DELETE] = { .word = "delete", .is_urgent = true },
};
