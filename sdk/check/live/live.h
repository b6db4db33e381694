/*
 * live.h - the cases of `check --live`, which take one real deployment on `local` through its life
 *
 * Each case is a process, as all others are, and the topology's calls are watched in the same way. It finds the
 * deployment in the run's state directory, and has to leave it working: after a failure the later cases are skipped.
 * Functions that return false have reported a failure, or found that there was one.
 */
#ifndef SDK_CHECK_LIVE_LIVE_H
#define SDK_CHECK_LIVE_LIVE_H

#include "operations/session/session.h"
#include "sdk/check/scene.h"

#define LIVE_NAME "live"
#define MARK_BYTES 32

struct live {
    struct check *check;
    memories_context *context;
    const char *id;                    /* the deployment that is looked at: LIVE_NAME, or a copy of it */
    const char *write, *read, *change; /* the author's; each may be NULL */
    const char *user;                  /* the deployment on whose node the commands run; NULL: on this machine */
    const char *node;                  /* the one that the case has harmed, or NULL */
    memories_error *error;             /* for the library's calls; live_did and live_result take it */
    size_t padding;                    /* so many digits stand before each new mark */
    const char *via;                   /* an address that replaces those of all nodes in the variables; or NULL */
    char mark[MARK_BYTES];             /* the last one that this case has written */
    char *marks;                       /* what the last reading has printed */
    json_object *written;              /* {set of data: its revision after that mark} */
    int64_t revision;                  /* the same as one number, before a mark */
    char problem[1024];
    /* As of the last live_look. The scene has the real nodes, for calls of slots that the core does not know of. */
    struct session *session;
    struct scene scene;
    json_object *status; /* as the topology has answered it */
};

/* ---- deployment.c ---- */

/* Runs a case. Each but the first begins with a new mark. */
void live_run(struct check *check, const struct check_case *check_case);
/* For child_fork: deletes all deployments of the run, without the topology. data: the subject. */
int live_remove(int report, void *data);

/* Take over the result of a public call, which is NULL if it has failed. what: "heal". */
bool live_did(struct live *live, const char *what, memories_deployment *result);
json_object *live_result(struct live *live, const char *what, char *json);
/* Whether the call has refused what this topology can't do. If so, the error is dropped. */
bool live_was_refused(struct live *live);
/* A configuration for `local`; text: the content of `config`, or NULL for the file of --config. NULL: see live->error.
 */
memories_config *live_config(struct live *live, const char *topology, const char *name, const char *text);

/* Says what is not yet as it should be; NULL if all is. */
typedef const char *live_condition(struct live *live);
PRINTF_LIKE(2, 3) const char *live_say(struct live *live, const char *format, ...);
/* Tries until the condition holds or the time is over. when: "after heal". */
bool live_await(struct live *live, live_condition *condition, const char *when);

/* Conditions: the topology gives a status; a new mark is written; the last one is read. */
const char *live_look(struct live *live);
const char *live_write(struct live *live);
const char *live_read(struct live *live);

/* ---- status.c ---- */

/* Waits until the status is true of a deployment that works, the mark is read, and a new one can be written. */
bool live_works(struct live *live, const char *when);
const char *live_is_well(struct live *live);
/* Waits until the mark is read, and all copies have it. */
bool live_await_copies(struct live *live, const char *when);
/* Says if a node of the role of this one, which has a copy, is missing among the copies of the last status. */
const char *live_unlisted(struct live *live, json_object *holder);
/* Whether the last status promises that the mark outlives this node. */
bool live_has_other_copies(const struct live *live, const char *node);
/* A current copy of the first set of data that has one, in the last status; or NULL. */
json_object *live_current_copy(const struct live *live);
/* Looks, and adds up the highest revisions of all sets. */
int64_t live_revision(struct live *live);
/* A slot that may change nothing leaves the revision as it is. Takes the request over. */
void live_expect_no_change(struct live *live, const char *slot, json_object *request);

/* ---- The cases: changes.c, faults.c, data.c ---- */

void live_deploy(struct live *live);
void live_plan(struct live *live);
void live_stop(struct live *live);
void live_update(struct live *live);
void live_scale(struct live *live);
void live_actions(struct live *live);
void live_uses(struct live *live);
void live_delete(struct live *live);

void live_requests(struct live *live);
void live_hang(struct live *live);
void live_kill(struct live *live);
void live_replace(struct live *live);

void live_mark(struct live *live);
void live_backup(struct live *live);
void live_restore(struct live *live);
void live_loss(struct live *live);

#endif
