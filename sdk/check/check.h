/*
 * check.h - the conformance suite: each case checks one thing that a plugin must do
 *
 * Each case runs in a child process of its own (run.c), which loads the plugin and reports what it finds. A crash, a
 * hang or an exit is reported too. Everything here except the table of cases is used in such a child process.
 */
#ifndef SDK_CHECK_CHECK_H
#define SDK_CHECK_CHECK_H

#include <json-c/json.h>
#include <stdatomic.h>

#include "core/loader/call.h"
#include "core/loader/loader.h"
#include "sdk/check/rules.h"

/* The deployment that the spec was planned for. Each deployment of a case gets an id of its own in place of this one,
 * because names of networks and other objects are made from it, and may only exist once. */
#define CHECK_PLANNED_DEPLOYMENT "check-plan-20260225-123456"

/* The value of secrets that the check itself puts into configurations and bootstraps. */
#define CHECK_CANARY "zQ7xKv9RwT2mYp4HcJ8nLd5G"

/* The value of other texts, which need quoting. */
#define CHECK_AWKWARD_TEXT "it's a \"text\" with a \\"

/* What is checked, and the data for it. */
struct check_subject {
    const char *file;      /* absolute */
    json_object *config;   /* for `open` and `plan`; never NULL */
    json_object *spec;     /* what a provider has to deploy */
    const char *state_dir; /* used by this check only */
    const char *address;   /* of a place, in its normal form; or NULL */
    const struct check_options *options;
};

struct live;
struct scene;

/* How far a case takes the deployments of a machine driver. */
enum driver_depth {
    DRIVER_MACHINES, /* nothing connects to them */
    DRIVER_LOGINS,
    DRIVER_NODES,
};

struct check {
    const struct check_subject *subject;
    const struct plugin *plugin;
    struct call_environment environment; /* its user_data is this struct */
    atomic_int cancel;
    struct http_client *http;
    int report;
    bool failed, skipped;
    char *inapplicable; /* why the case does not concern this plugin, or NULL */
    enum driver_depth driver_depth;
    char *progress; /* the last message of an operation while the check logs in to machines, or NULL */
    /* The output of a slot that sends logs. */
    size_t streamed;
    size_t streamed_lines, streamed_headers;
    size_t stream_end;   /* the number of the piece after which the listener wants no more; 0: all pieces are wanted */
    char *streamed_node; /* a node in the output that does not belong to the deployment, or NULL */
    json_object *stream_nodes; /* the names of nodes that may be in the output */
};

struct check_case {
    const char *name;    /* "create-again" */
    const char *rule;    /* the one that its failures break, unless they name another */
    const char *title;   /* what the plugin must do: "the same token again gives the same object" */
    uint32_t kind;       /* the kind of plugins that it is for; 0: both */
    bool before_load;    /* the case only reads the file: check->plugin is NULL */
    void (*setup)(void); /* called before the plugin is loaded; may be NULL */
    void (*run)(struct check *check);
    void (*live)(struct live *live); /* in place of `run`, see live/live.h */
    bool needs_library;              /* it is about the code in this process, and so not for a program */
};
extern const struct check_case check_cases[];
extern const size_t check_case_count;

/* Writes a line to a report at once and as one piece. It does not use stdio, which asks the kernel about the
 * descriptor: the process of a pure slot may not do that. */
void check_report(int report, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* The results of a case. check_fail: the plugin breaks the case's rule; check_break: another one. check_advise: it
 * could do something better. check_skip: why nothing could be found out. check_not_applicable: the case does not
 * concern this plugin. slot and hint may be NULL. A result is false for a failure, and true for advice.
 */
bool check_fail(struct check *check, const char *slot, const char *hint, const char *format, ...)
    __attribute__((format(printf, 4, 5)));
void check_break(struct check *check, const char *rule, const char *slot, const char *hint, const char *format, ...)
    __attribute__((format(printf, 5, 6)));
bool check_advise(struct check *check, const char *slot, const char *hint, const char *format, ...)
    __attribute__((format(printf, 4, 5)));
void check_skip(struct check *check, const char *format, ...) __attribute__((format(printf, 2, 3)));
void check_not_applicable(struct check *check, const char *reason);
/* A slot failed that should not fail: its error becomes the finding. Frees the error. */
bool check_fail_error(struct check *check, const char *slot, memories_error *error);
/* The same for an error that may not be the plugin's fault. Without an account or a network the case is skipped. */
void check_judge_error(struct check *check, const char *slot, memories_error *error);
/* Checks that an error which was asked for is complete. Does not free it. */
void check_told_error(struct check *check, const char *slot, const memories_error *error);
/* Whether the core has made this error of an answer that breaks plugin.h. */
bool check_is_defect(const memories_error *error);
/* For a call that may fail: its error, if there is one, must be complete and no defect. */
void check_refusal(struct check *check, const char *slot, const memories_error *error);
/* Reports that the check itself has no memory. Returns false. */
bool check_no_memory(struct check *check);

/* tracebacks.c: a finding that quotes the message of a remembered error gets that error's output. The second function
 * returns a new string, or NULL. */
void tracebacks_remember(const memories_error *error);
char *tracebacks_find(const char *finding);

/* ---- Calling (ask.c) --------------------------------------------------------------------------------------------- */

/* The slots that take a document, so that cases can go through all of them. */
struct check_document_slot {
    const char *name;
    uint32_t kind;
    bool instance; /* the slot of a provider that is called with an instance */
    bool pure;
    bool may_refuse; /* the slot may fail, if it says why */
};
extern const struct check_document_slot check_document_slots[];
extern const size_t check_document_slot_count;

/* Calls a slot with a document. NULL with *error if it failed. instance: NULL for a topology. If a slot gives no
 * result, returns an empty object. */
json_object *check_call(struct check *check, const struct check_document_slot *slot, void *instance,
                        json_object *request, memories_error **error);
/* Calls a slot that may refuse, and drops its result. */
void check_try(struct check *check, const struct check_document_slot *slot, void *instance, json_object *request);
bool check_has_slot(const struct check *check, const struct check_document_slot *slot);
/* Finds a slot by its name. */
const struct check_document_slot *check_slot(const char *name);
/* Both together, and reports failures: NULL after check_fail. If a slot may fail and does, returns an empty object. */
json_object *check_ask(struct check *check, const char *slot, void *instance, json_object *request);

/* Opens an instance for a deployment (NULL: none). After a failure, which is reported, returns false. */
bool check_open(struct check *check, const char *deployment, void **instance);
void check_close(struct check *check, void *instance);

/* The certificates and keys of a deployment, which slots of both kinds may ask for. NULL after a failure, which is
 * reported. */
struct secrets *check_secrets(struct check *check, const char *deployment, json_object *spec, json_object *choices);
/* Where they are. New string; NULL without memory. */
char *check_secrets_directory(const struct check *check, const char *deployment);

/* Requests as in docs/sdk/documents.md. New references. */
json_object *check_request(struct check *check, const char *deployment);
json_object *check_plan_request(struct check *check, const char *deployment);

/* The core's schema of configurations, joined with the plugin's. For schema_free. */
struct schema *check_config_schema(const struct check *check, memories_error **error);
/* Whether `document` satisfies a schema of the core. Reports what is wrong. */
bool check_schema(struct check *check, const char *slot, const char *schema, const char *name, json_object *document);

/* ---- The cases' files -------------------------------------------------------------------------------------------- */

/* file.c */
void case_metadata(struct check *check);
void case_linking(struct check *check);
/* common.c */
/* What describe says now, without the loader's defaults. NULL after a failure, which is reported. */
json_object *check_describe(struct check *check);
void setup_old_core(void);
void case_old_core(struct check *check);
void case_describe(struct check *check);
void case_pure(struct check *check);
void case_versions(struct check *check);
void case_bad_requests(struct check *check);
void case_no_memory(struct check *check);
void case_borrowed(struct check *check);
void case_threads(struct check *check);
void case_cancel(struct check *check);
/* lowering.c */
void check_no_key(struct check *check, const char *slot, const char *what, json_object *document);
void check_addresses(struct check *check, json_object *spec, json_object *choices);
void case_prepare(struct check *check);
void case_lower(struct check *check);
/* objects.c */
void case_read_unknown(struct check *check);
void case_create(struct check *check);
void case_create_again(struct check *check);
void case_found_again(struct check *check);
void case_update(struct check *check);
void case_power(struct check *check);
void case_destroy(struct check *check);
void case_apart(struct check *check);
/* nodes.c */
void case_bootstrap(struct check *check);
void case_scrubbing(struct check *check);
void case_addresses(struct check *check);
void case_logins(struct check *check);
/* ports.c, packages.c, accounts.c */
void case_firewall(struct check *check);
void case_forwarding(struct check *check);
void case_packages(struct check *check);
void case_accounts(struct check *check);
/* discovery.c */
void case_instances(struct check *check);
void case_discover(struct check *check);
/* telemetry.c */
void case_metrics(struct check *check);
void case_logs(struct check *check);
/* topology.c */
void check_step_answer(struct check *check, const char *slot, json_object *answer, const char *state);
/* Each port in these variables of a status, as JSON, has to let other deployments in. */
void check_client_ports(struct check *check, json_object *spec, const char *variables);
void case_keys(struct check *check);
/* `restore` of this file has to fail where its targets can't be written, and to leave the file. */
void check_restore_of(struct scene *scene, const char *file);
void case_restore(struct check *check);
void case_plan(struct check *check);
void case_converge(struct check *check);
void case_status(struct check *check);
void case_release(struct check *check);
void case_http(struct check *check);
/* choices.c */
void case_choices(struct check *check);
/* world.c */
void case_life(struct check *check);
void case_names(struct check *check);
void case_large_batch(struct check *check);
void case_generations(struct check *check);
/* failures.c */
void case_refusals(struct check *check);
void case_outage(struct check *check);
void case_secrets(struct check *check);
/* health.c */
/* What a status wrongly says of a node that does not answer, such as "is healthy"; NULL if nothing. */
const char *health_problem(json_object *status, const char *node);
void health_with_failing_requests(struct scene *scene);
void case_health(struct check *check);
void case_stateless(struct check *check);
void case_actions(struct check *check);
/* place.c */
void case_place(struct check *check);
/* leaks.c */
void leaks_in_slot(struct scene *scene, const char *slot);
void case_leaks(struct check *check);

/* ---- Running (run.c) --------------------------------------------------------------------------------------------- */

struct check_options {
    const char *config_file; /* NULL: none */
    const char *plugin_path; /* for the topology that a configuration names */
    const char *only;        /* names of cases, separated by commas; NULL: all */
    const char *address;     /* of a place that is checked instead of machines; or NULL */
    uint32_t timeout_ms;     /* of one case, or of one step of a live case */
    bool may_log_in;         /* to machines that are not on this one */
    bool is_live;
    const char *write, *read, *change; /* for live cases; NULL: as the description says */
};

/* Runs the suite. Returns the document that --json prints: {"file", "plugin", "slots", "cases": [{"name", "title",
 * "rule", "outcome", "reason", "findings": [{"severity", "rule", "slot", "other_slots", "message", "hint",
 * "output"}]}], "passed", "failed", "skipped", "inapplicable"}. NULL after an error or an interrupt. */
typedef void check_progress_fn(const char *case_name);
json_object *check_run(const char *file, const struct check_options *options, check_progress_fn *on_case,
                       memories_error **error);

/* The absolute path of a plugin's file. New string; NULL with errno. */
char *check_locate(const char *file);

/* slots.c: [{"name", "need": "required" | "recommended" | "optional", "present", "without": what is lost}]. */
json_object *check_slots(const struct plugin *plugin);

#endif
