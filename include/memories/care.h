/*
 * memories/care.h - for programs that look after deployments without a person, as memories-agent(1) does
 *
 * A program includes memories/memories.h, which includes this file and describes the rules for all functions.
 * Everything here exists since 1.2.
 */
#ifndef MEMORIES_CARE_H
#define MEMORIES_CARE_H

#include <memories/memories.h>

MEMORIES_BEGIN_DECLS

/* The absolute path of the context's state directory, which need not exist yet. */
MEMORIES_API const char *memories_context_state_dir(const memories_context *context);

/* Declares that this process looks after the deployments of the state directory, until the context is freed or the
 * process ends; it then has to call memories_status for each about once a minute. Meanwhile that does not warn that
 * nobody does, and memories_list relies on what it has found. In this process, providers keep temporary credentials
 * between calls, and memories_status does not log in to a cluster's healthy members to ask whether a restart is due.
 * Calls that only read may lack another machine's change of shared state for 15 seconds, memories_records
 * for 90, and a new deployment for three minutes.
 * MEMORIES_BUSY: another process has declared it. */
MEMORIES_API int memories_care_begin(memories_context *context, memories_error **error);

/* All deployments as they are on record, the oldest first. Asks no provider and no node. Each entry has the members of
 * one of memories_list, and "goal" ("running", "stopped" or "deleted": what was asked for last) and "revision" (a
 * number that grows whenever somebody begins to work on the deployment). While nobody does, "last_work" tells of the
 * work that began last, if that is known: {"program": that of its purpose, if it had one, "is_before_boot": whether it
 * began before this machine was started, or on another one, "previous_program": the other program whose work it
 * followed, if its purpose had a revision}. The caller frees it with memories_free. */
MEMORIES_API char *memories_records(memories_context *context, memories_error **error);

/* What a deployment's configuration asks of such a program, with defaults filled in, times in seconds, and the values
 * of secrets. A member is missing if nothing of its kind is asked for:
 *
 *     "is_cheap"  whether asking for the status costs nothing
 *     "reports_drift"  true: memories_drift compares the deployment with the provider's objects
 *     "healing"   {"after_s"}
 *     "scaling"   true: the number of nodes is to follow the load (memories_autoscale)
 *     "backup"    {"every_s", "keep", "to", "prove_every_s", "prove_isolation", "passphrase", "copy_timeout_s",
 *                 "copy": [program and arguments]}
 *     "notify"    {"webhook", "mail": [addresses]}
 *     "alerts"    those of `monitoring.alerts` of which the provider tells nobody: [{"type", "threshold",
 *                 "duration_s", "notify": [addresses]}]. memories_status has those that are raised, unless
 *     "alerts_need_metrics" is true: then memories_alerts has them
 *     "log_keep_s"  older text of logs is deleted when they are read (memories_logs), also of nodes that are off
 *     "abandoned" the private addresses of machines that were given up. If memories_discover shows a node running at
 *                 one, memories_resume stops it
 *     "missing_plugins"  a text that says which plugins can't be loaded. Calls that need them fail meanwhile
 *
 * Since 1.4, "keep_s" or "keep_by": {"last", "hourly", "daily", "weekly", "monthly", "yearly"} may replace "keep".
 *
 * "to" is absolute. In "copy", %f stands for the file and %% for a per cent sign. The caller frees the text with
 * memories_free. */
MEMORIES_API char *memories_care(memories_context *context, const char *id, memories_error **error);

/* Judges `monitoring.alerts` by the provider's metrics, for which it asks once for each alert. One is raised on a node
 * whose mean over the last `duration` is above the threshold. Returns {"alerts": [{"node", "type", "threshold",
 * "duration_s", "value", "since", "message"}]}, and a "warning" if some can't be judged. MEMORIES_UNSUPPORTED: the
 * provider has no metrics. The caller frees it with memories_free. */
MEMORIES_API char *memories_alerts(memories_context *context, const char *id, memories_error **error);

/* What was changed outside of memories, as in a cloud's console: [{"key", "type", "text", "opens_port", "repairable"}].
 * An update with MEMORIES_REPAIR undoes the repairable changes. The caller frees the text with memories_free. Releases
 * up to 1.1.0 lack this function. */
MEMORIES_API char *memories_drift(memories_context *context, const char *id, memories_error **error);

/* Why a program works on a deployment of its own accord. Start from MEMORIES_PURPOSE_INIT. */
struct memories_purpose {
    uint32_t size;       /* sizeof(struct memories_purpose) */
    uint32_t flags;      /* 0 */
    const char *program; /* a short name: "agent" */
    const char *reason;  /* one line without secrets: "replacing node2, which has been lost for 2m" */
    uint64_t revision;   /* the one of memories_records on which the decision rests; 0: any */
};
/* The value to begin with. */
#define MEMORIES_PURPOSE_INIT                             \
    {                                                     \
        sizeof(struct memories_purpose), 0, NULL, NULL, 0 \
    }
/* The same as a function, for languages that can't use C's macros. */
static inline struct memories_purpose memories_purpose_init(void)
{
    struct memories_purpose purpose = MEMORIES_PURPOSE_INIT;
    return purpose;
}

/* Gives the following calls that work on an existing deployment a purpose; NULL ends it. Such a call
 *
 * - fails with MEMORIES_BUSY and changes nothing if somebody else has begun to work on the deployment since `revision`;
 * - writes its reason to the audit trail, as memories_remark does, and shows it in the deployment's "holder";
 * - gives way to calls without a purpose: they wait for it, at least ten minutes, and memories_stop and memories_delete
 *   interrupt it. */
MEMORIES_API int memories_context_set_purpose(memories_context *context, const struct memories_purpose *purpose,
                                              memories_error **error);

/* The longest program, and the longest reason or remark. */
#define MEMORIES_PROGRAM_BYTES_MAX 64
#define MEMORIES_REMARK_BYTES_MAX 2000

/* Adds the event "remark" to a deployment's audit trail, with the detail {"program", "text"}. It needs no lease. The
 * text is stored as it is, so it must not contain secrets. */
MEMORIES_API int memories_remark(memories_context *context, const char *id, const char *program, const char *text,
                                 memories_error **error);

/* The kind of a remark which says that a backup or an archive has passed a restore test. The subject is its path or
 * address. memories_backups_describe shows the time of the remark as "tested_at". */
#define MEMORIES_REMARK_RESTORE_TEST "restore_test"

/* Like memories_remark, and adds "kind" and "subject" to the detail, so that programs need not parse the text. Either
 * may be NULL. The kind has the length limit of a program, the subject that of a remark. Since 1.5. */
MEMORIES_API int memories_remark_about(memories_context *context, const char *id, const char *program, const char *kind,
                                       const char *subject, const char *text, memories_error **error);

/* How many warnings a deployment may have. */
#define MEMORIES_WARNINGS_MAX 20

/* Sets what memories_status adds to a deployment's "warnings" in other processes, as long as one looks after the state
 * directory (memories_care_begin). id: the whole id. texts: as for remarks, the last element is NULL; NULL: none. If
 * nothing changes it costs next to nothing, so call it after each look. */
MEMORIES_API int memories_care_warn(memories_context *context, const char *id, const char *const *texts,
                                    memories_error **error);

MEMORIES_END_DECLS

#endif
