/*
 * backups.h - the duties that make, thin out, copy and prove backups; agent/schedule/lanes.c has their order
 *
 * What they have achieved is in the state of the duty "backup". Times are those of clock_ms, and numbers those of
 * series.h:
 *
 *     "directory"                                  where the last backup went
 *     "last_ms", "last_file", "last_bytes"         that backup: when it began, its path, and its size
 *     "last_number", "last_is_empty"
 *     "took_ms"                                    how long it took, in real time
 *     "ailing_number"                              the first of those in a row that push out only each other
 *     "copied_ms", "sent_number"                   when a copy has last ended well, and of which backup
 *     "copied_number"                              up to which backup none waits for its copy
 *     "proven_ms", "proven_number", "proven_of_ms" when a proof has last ended well, of which backup, and when that
 * began
 */
#ifndef AGENT_BACKUPS_BACKUPS_H
#define AGENT_BACKUPS_BACKUPS_H

#include <pthread.h>

#include "agent/visit/visit.h"

#define BACKUP_DUTY "backup"
#define ARCHIVE_PROOF_DUTY "archive_proof"

/* Until a duty that has to wait looks again. */
#define BACKUPS_RETRY_MS (15 * SECOND_MS)
/* Between two visits at most. Their pauses don't count the time that the machine sleeps, or by which its clock is set.
 */
#define BACKUPS_LOOK_MS (5 * MINUTE_MS)

void backup_run(struct visit *visit);
void copy_run(struct visit *visit);
void proof_run(struct visit *visit);
void archive_proof_run(struct visit *visit);
/* In the watch lane. */
void overdue_run(struct visit *visit);

/* What the configuration asks for; NULL: no backups. */
static inline json_object *backups_wish(const struct visit *visit)
{
    return json_get_object(visit->care, "backup");
}

/* The state that is described above. */
static inline json_object *backups_done(const struct visit *visit)
{
    return json_get_object(visit->saved->document, BACKUP_DUTY);
}

/* Whether "directory" answers, and is there. If not, that is one incident for all the duties, and no attempt of theirs.
 */
bool backups_are_reachable(const struct visit *visit);

/* ---- The decisions ---- */

/* How long it is until the next backup; 0: it is due. */
int64_t backup_due_in_ms(json_object *wish, json_object *done, int64_t now_ms);

enum readiness { BACKUP_NOW, BACKUP_LATER, BACKUP_IMPOSSIBLE };
/* recorded: the status on record. seen: the present one; NULL: it is not known. has_waited: the deployment has had its
 * time to get well. */
enum readiness backup_readiness(const char *recorded, const char *seen, bool has_waited);

/* Whether a backup waits for its copy. */
bool copy_is_due(json_object *wish, json_object *done);
/* A word of `backup.copy` with the path for %f, and a per cent sign for %%. New string; NULL: no memory. */
char *copy_expand(const char *word, const char *path);

/* Whether the last backup is one to prove. */
bool proof_is_due(json_object *wish, json_object *done);
bool archive_proof_is_due(json_object *wish, json_object *state, int64_t now_ms);

/* ---- report.c: keeps what programs have printed when they failed: it may contain secrets, so no incident can have
 * it ---- */

/* act_fail, with the name of a file that gets `output` if there is any. why: NULL if memory has run out. */
void report_failure(struct visit *visit, const char *why, const char *output);
/* act_forget, and that file goes. */
void report_forget(struct visit *visit);

/* ---- slots.c: keeps all deployments from beginning the same costly work at once, as they would after a downtime ----
 *
 * A few may work at a time. Slow ones don't hold up the rest: one more may begin whenever none has for a while. */

struct slots {
    pthread_mutex_t lock;
    unsigned taken;
    int64_t taken_ms; /* of the last */
};
#define SLOTS_INIT                        \
    {                                     \
        .lock = PTHREAD_MUTEX_INITIALIZER \
    }

/* false: not now; the visit is repeated soon. */
bool slots_take(struct slots *slots, struct visit *visit);
void slots_give_back(struct slots *slots);

#endif
