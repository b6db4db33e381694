/*
 * release_command.h - spec.release: a command that runs once before the application's services change
 *
 * A *run* names one execution by the release's key and by the database that its variables lead to. The *job* is the
 * service that executes a run, and the *history* lists the runs that have succeeded. Both are in the swarm, so any
 * later command continues where a killed one has stopped.
 */
#ifndef PLUGINS_TOPOLOGIES_SWARMED_RELEASE_COMMAND_H
#define PLUGINS_TOPOLOGIES_SWARMED_RELEASE_COMMAND_H

#include "plugins/topologies/swarmed/swarmed.h"

#define RELEASE_SERVICE "memories-release"
#define LABEL_RELEASE "memories.release"   /* of the job: its run */
#define LABEL_RELEASED "memories.released" /* of the swarm: the history */

/* ---- release_command.c: when it runs, and what its outcome means ---- */

/* Waits for an existing job, and records its outcome. Fails if that stops the spec's version.
 * *is_due: the command has yet to run. */
int32_t release_command_settle(struct swarm *swarm, bool *is_due);
/* Whether a service of the spec is created while the command is due, because the command may need it. */
bool release_command_may_need(const struct swarm *swarm, json_object *service);
/* Creates the job, unless something has to be awaited first. The slot waits in any case. */
int32_t release_command_start(struct swarm *swarm);

/* A step of converge: watches the job of an earlier call even while nodes are missing. */
int32_t release_command_follow(struct swarm *swarm);

/* A backup removes the services with volumes, and creates them again as the spec has them. It must not while the
 * command is due: then converge stops nothing, and the slot `backup` fails by the second function. */
bool release_command_bars_backup(struct swarm *swarm);
int32_t release_command_check_backup(struct swarm *swarm);
/* Before a backup or a restore: removes a job that holds volumes. A restore makes the command due again. */
int32_t release_command_free_volumes(struct swarm *swarm);

/* ---- release_job.c ---- */

enum release_outcome {
    RELEASE_ABSENT,
    RELEASE_RUNNING,
    RELEASE_OVERDUE,     /* still runs after its timeout */
    RELEASE_UNCONFIRMED, /* has ended, and its engine has yet to tell how */
    RELEASE_SUCCEEDED,
    RELEASE_FAILED,
    RELEASE_NOT_STARTED,
    RELEASE_UNKNOWN,
};

struct release_job {
    enum release_outcome outcome;
    json_object *listed;           /* borrowed, as is the task */
    json_object *task;             /* NULL: it has none */
    const struct swarm_node *node; /* NULL: it is gone */
    const char *run;
    const char *problem; /* completes "the release command …"; NULL while it runs, and after a success */
    int64_t running_ms;
};

struct release_job release_job_find(struct swarm *swarm);
/* Docker makes up an exit code for a container that was lost with its node. Asks the job's engine, and then changes
 * the outcome to RELEASE_UNKNOWN. Without an answer it is RELEASE_UNCONFIRMED, and the slot waits. */
int32_t release_job_confirm(struct swarm *swarm, struct release_job *job);
/* Corrects the job's entry of services_report if its outcome is unknown, whatever Docker says. */
int32_t release_job_report(struct swarm *swarm, json_object *services);
/* The node for a new job; NULL: there is none, and the slot waits. */
const struct swarm_node *release_job_choose_node(struct swarm *swarm, json_object *service);
int32_t release_job_create(struct swarm *swarm, json_object *service, const struct swarm_node *node, const char *run);
/* Returns when its container has ended. */
int32_t release_job_stop(struct swarm *swarm, const struct release_job *job);
/* Passes the end of its output on to the operator. */
int32_t release_job_log_output(struct swarm *swarm, const struct release_job *job, int32_t level);
int32_t release_job_remove(struct swarm *swarm, const struct release_job *job);

/* ---- release_history.c ---- */

/* The run of spec.release; "" if the spec has none. */
const char *release_run_of(struct swarm *swarm);
bool release_runs_share_database(const char *one, const char *two);

/*
 * *history: to be put; NULL while the slot waits for it.
 *
 *     "runs"       the oldest first
 *     "current"    that of the version which was allowed to start last
 *     "restored"   true: the volumes may have other data since
 *     "reported"   the id of a job whose failure a command has reported
 */
int32_t release_history_read(struct swarm *swarm, json_object **history);
/* Makes a run the current one. Non-zero: no memory. */
int release_history_add(json_object *history, const char *run);
/* Whether a later run than this one has succeeded. */
bool release_history_is_ahead_of(json_object *history, const char *run);
/* *is_written stays false if Docker refuses it; then the slot waits. */
int32_t release_history_write(struct swarm *swarm, json_object *history, bool *is_written);

#endif
