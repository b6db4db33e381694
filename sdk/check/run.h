/* run.h - the parts of a run of the suite, around the processes of its cases */
#ifndef SDK_CHECK_RUN_H
#define SDK_CHECK_RUN_H

#include "sdk/check/check.h"
#include "sdk/tool/child.h"

/* ---- subject.c: the configuration that a plugin is checked with, and the spec that a provider has to deploy ---- */

/* Sets `config` and `spec` for the subject's file. The caller frees them, also after a failure. */
int subject_read(struct check_subject *subject, const struct check_options *options, memories_error **error);

/* ---- case_process.c: the child process of a case: loads the plugin, runs the case, and reports ----
 *
 * It writes lines of JSON: {"finding": …}, {"skip": reason}, {"inapplicable": reason}, {"deployment": id} when
 * objects may exist from now on, {"removed": id} when they are deleted, {"secret": …}, {"crash": …}, and at the end
 * {"end": true, "complete": whether it has taken all its steps}. outcome.c reads them. */

struct case_work {
    const struct check_subject *subject;
    const struct check_case *check_case;
    const char *obstacle; /* the case because of which this one is skipped, or NULL */
};

/* Loads the plugin, and begins to watch it. False after a failure, which is reported. */
bool case_process_begin(struct check *check, const struct check_subject *subject, int report);

/* For child_fork. data: a struct case_work. */
int case_process_run(int report, void *data);
/* The same for the first case, which only loads the plugin and reports what it is. data: the subject. */
int case_process_load(int report, void *data);

/* ---- outcome.c: what the process of a case has reported, printed and left behind ---- */

struct outcome {
    const struct check_case *check_case;
    json_object *needles; /* the secrets that the plugin has got */
    json_object *sample;  /* the keys that were added to the configuration, or NULL */
    json_object *findings;
    json_object *plugin;
    char *skip;
    char *inapplicable;
    char *crash; /* what is known about the crash, or NULL */
    char *crash_slot;
    char *waits;       /* the resource that the child was waiting for at the end, or NULL */
    json_object *left; /* deployments that may still exist */
    bool ended;
    bool is_complete; /* no failure has kept the case from any of its steps */
};

/* Fills in all but check_case. Call outcome_clear afterwards, also after a failure. Non-zero: no memory. */
int outcome_read(struct outcome *outcome, struct child_end *end, uint32_t timeout_ms);
void outcome_clear(struct outcome *outcome);

/* rule: NULL for that of the case. slot and hint may be NULL. Non-zero: no memory. */
int outcome_add_failure(struct outcome *outcome, const char *rule, const char *slot, const char *message,
                        const char *hint);

/* Adds the case to the document of check_run, and counts it. Non-zero: no memory. */
int outcome_record(const struct outcome *outcome, json_object *document);

/* ---- leftovers.c: deletes the objects that a case has left behind, in another child process ---- */

/* Objects that can't be deleted become failures of the outcome: they may cost money. */
int leftovers_remove(const struct check_subject *subject, struct outcome *outcome, uint32_t timeout_ms,
                     memories_error **error);

/* ---- repeats.c: tells a mistake once, although every case that makes the call has seen it ---- */

/* Of equal failures that name a rule of their own, keeps the one in the case that is closest to it. The other cases
 * pass, or are skipped if the mistake has cut them short. Non-zero: no memory. */
int repeats_merge(struct outcome *outcomes, size_t count);

#endif
