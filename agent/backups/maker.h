/*
 * maker.h - makes one backup in a process of its own
 *
 * A thread that hangs could not be ended, and would keep the deployment's lease with its services off. Killing the
 * process frees the lease, and the duty "resume" starts them again. The process is this program once more, and ends
 * with the agent.
 */
#ifndef AGENT_BACKUPS_MAKER_H
#define AGENT_BACKUPS_MAKER_H

#include "agent/visit/visit.h"

/* Its command line is this, and the deployment's id. */
#define MAKER_OPTION "--backup-of"

struct making {
    const char *directory, *path;
    const char *passphrase; /* or NULL */
    int64_t limit_ms;       /* in real time */

    enum making_end {
        MAKING_DONE,
        MAKING_FAILED,     /* the file may be whole all the same */
        MAKING_CALLED_OFF, /* as for ACT_POSTPONED */
        MAKING_LATE,
        MAKING_STALLED, /* the directory must not be touched */
    } end;
    json_object *result; /* of memories_backup, when it is done */
    char *why;           /* otherwise; NULL: no memory */
};

/* Within an act, whose reason it passes on. */
void maker_run(const struct visit *visit, struct making *making);
void making_clear(struct making *making);
#define AUTO_MAKING __attribute__((cleanup(making_clear)))

/* The other process. Returns its exit status. */
int maker_main(const char *id);

#endif
