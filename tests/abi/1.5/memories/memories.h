/*
 * memories/memories.h - deploy and manage services from C
 *
 * A program makes a context, loads a configuration, deploys it, and manages what it deployed:
 *
 *     memories_error *error = NULL;
 *     memories_context *context = memories_context_new(NULL, &error);
 *     memories_config *config = memories_config_load(context, "consensus.yaml", &error);
 *     memories_deployment *deployment = memories_deploy(context, config, 0, &error);
 *     puts(memories_deployment_leader_node(deployment));
 *
 * Errors. Functions that make an object return NULL on failure; the others return 0 or a negative code of
 * memories/plugin.h. Both fill *error when `error` is not NULL; the caller frees it with memories_error_free. A pointer
 * that already holds an error is not overwritten: pass one that is NULL.
 *
 * Ownership. What memories_…_new, _load, _deploy and the other makers return belongs to the caller, who frees it with
 * the type's _free function; every _free accepts NULL, and accessors answer for NULL as for an object without that
 * field. Strings returned by accessors belong to the object asked and live as long as it does. Strings to be freed by
 * the caller are `char *` (not const) and go to memories_free.
 *
 * Arguments. NULL where a function needs something, flags and options that this version does not know, and options
 * without their size are refused with MEMORIES_INVALID before anything is done. (Until 1.2 they were ignored, or
 * crashed.)
 *
 * Threads. One context is used by one thread at a time; different contexts are independent and may be used at the same
 * time. memories_cancel may be called from any thread and from a signal handler. Objects other than a context may be
 * read from several threads. Event and log callbacks run on the context's thread or one of its workers, one at a time.
 *
 * fork(). A context works in the process that made it. In a child each call with it fails with MEMORIES_INVALID;
 * memories_context_free frees its memory there, and memories_context_new makes one that works. Call fork() while no
 * other thread is inside this library.
 *
 * Several contexts and processes may work with the same state directory: each deployment is worked on by one at a time,
 * and the others get MEMORIES_BUSY, or wait (memories_context_set_busy_timeout, memories_context_set_purpose).
 *
 * "Since 1.2" is the interface's version, MEMORIES_ABI_MAJOR and MEMORIES_ABI_MINOR of memories/plugin.h, not that of
 * the package. What doesn't name one is there since 1.0.
 */
#ifndef MEMORIES_MEMORIES_H
#define MEMORIES_MEMORIES_H

#include <stddef.h>
#include <stdint.h>

#include <memories/plugin.h> /* the return codes */
#include <memories/version.h>

MEMORIES_BEGIN_DECLS

#if defined(__GNUC__)
#define MEMORIES_API __attribute__((visibility("default")))
#else
#define MEMORIES_API
#endif

/* The functions that return these objects say what they are. */
typedef struct memories_error memories_error;
typedef struct memories_context memories_context;
typedef struct memories_config memories_config;
typedef struct memories_backup_file memories_backup_file;
typedef struct memories_deployment memories_deployment;
typedef struct memories_deployment_list memories_deployment_list;
typedef struct memories_cluster_status memories_cluster_status;
typedef struct memories_metrics memories_metrics;
typedef struct memories_services memories_services;

/* ---- Version ----------------------------------------------------------------------------------------------------- */

/* The version of the library, such as "1.2.0". It may differ from the header's MEMORIES_VERSION. */
MEMORIES_API const char *memories_version(void);

/* The same as a number, see MEMORIES_VERSION_NUMBER of memories/version.h. Since 1.2. */
MEMORIES_API uint32_t memories_version_number(void);

/* ---- Who works on a deployment ----------------------------------------------------------------------------------- */

/* Filled by memories_error_holder and similar functions. The strings belong to the object that was asked. Start from
 * MEMORIES_HOLDER_INIT. Since 1.2. */
struct memories_holder {
    uint32_t size;     /* sizeof(struct memories_holder) */
    uint32_t pid;      /* the process that works on the deployment */
    const char *user;  /* the user who runs it */
    const char *host;  /* the machine where it runs */
    const char *since; /* when it has begun (RFC 3339) */
};
/* The value to begin with. */
#define MEMORIES_HOLDER_INIT                                \
    {                                                       \
        sizeof(struct memories_holder), 0, NULL, NULL, NULL \
    }

/* ---- Errors ------------------------------------------------------------------------------------------------------ */

/* The code, see memories/plugin.h; 0 for NULL. */
MEMORIES_API int memories_error_code(const memories_error *error);
/* One sentence that says what failed, and why. Never NULL. */
MEMORIES_API const char *memories_error_message(const memories_error *error);
/* The place of the problem: a path in the configuration, a file and line, a resource's key, or a node. NULL if it has
 * none. */
MEMORIES_API const char *memories_error_where(const memories_error *error);
/* The cause in the words of the system or service; the id of the service's request; and what to do next. NULL if
 * unknown. */
MEMORIES_API const char *memories_error_cause(const memories_error *error);
MEMORIES_API const char *memories_error_request_id(const memories_error *error);
MEMORIES_API const char *memories_error_hint(const memories_error *error);
/* The same advice for programs that use the library: in place of "continue with: memories resume ID" it says "continue
 * with: memories_resume ID". NULL if there is none. The caller frees it with memories_free. Since 1.2. */
MEMORIES_API char *memories_error_program_hint(const memories_error *error);
/* Takes a hint or a warning apart, for a program or a language binding that gives advice in words of its own. Returns
 * [{"text"}], whose texts together are the hint. A part that is a command also has "command" (its verb), "arguments"
 * and "options": [{"name", "value"}], without dashes. A flag has no "value"; null is one that the hint leaves open.
 * What follows "--" is the option "command". A part that names options alone has only "options". Values in capitals
 * are placeholders. Commands of other programs are plain text. NULL for NULL. The caller frees it with memories_free.
 * Since 1.2. */
MEMORIES_API char *memories_hint_parts(const char *hint);
/* The last lines of the programs that have caused the error, each under a line with the program's name; NULL if there
 * are none. They may contain secrets, so the library stores them nowhere. Since 1.2. */
MEMORIES_API const char *memories_error_output(const memories_error *error);
/* The service's HTTP status, or 0. */
MEMORIES_API int memories_error_http_status(const memories_error *error);
/* 1 if the same call may work later. */
MEMORIES_API int memories_error_retryable(const memories_error *error);
/* The deployment that was being worked on, if it still exists: memories_resume goes on with it, memories_delete deletes
 * it. NULL if nothing is left. */
MEMORIES_API const char *memories_error_deployment_id(const memories_error *error);
/* For MEMORIES_BUSY: who works on the deployment. Returns 1 if this is known, and fills *holder unless it is NULL;
 * otherwise 0. Since 1.2. */
MEMORIES_API int memories_error_holder(const memories_error *error, struct memories_holder *holder);
/* All of this as lines for a person, or as one JSON object. The caller frees it with memories_free. */
MEMORIES_API char *memories_error_text(const memories_error *error);
MEMORIES_API char *memories_error_json(const memories_error *error);
/* The next error that was found together with this one, or NULL: a configuration often has several. It belongs to
 * `error`. */
MEMORIES_API const memories_error *memories_error_next(const memories_error *error);
/* The name of a code: "invalid", "busy". */
MEMORIES_API const char *memories_code_name(int code);
/* Frees it. */
MEMORIES_API void memories_error_free(memories_error *error);

/* Frees a `char *` that this library returned. */
MEMORIES_API void memories_free(void *pointer);

/* ---- Context ----------------------------------------------------------------------------------------------------- */

/* Something that the engine does. The strings are valid only during the call. */
struct memories_event {
    uint32_t size;          /* sizeof(struct memories_event) */
    uint32_t kind;          /* MEMORIES_EVENT_… */
    const char *deployment; /* the deployment's id, or NULL */
    const char *operation;  /* "create", "update", "delete", "stop", "start", "read", "converge", … or NULL */
    const char *key;        /* the resource's key, or NULL */
    const char *type;       /* the resource's type, or NULL */
    const char *text;       /* one line for a person */
    uint32_t done;          /* number of operations that this call has finished; never gets smaller */
    /* Number of operations of this call that are known so far; 0: none yet; never gets smaller. */
    uint32_t total;
    int64_t elapsed_ms;   /* since the call began */
    const char *json;     /* the event as one JSON object */
    double progress;      /* of the whole call, from 0 to 1, for a progress bar; never gets smaller. Since 1.2 */
    uint64_t bytes_done;  /* while files are sent to a node: how many bytes have arrived. Since 1.2 */
    uint64_t bytes_total; /* how many bytes are to be sent; 0: the event is not about a transfer. Since 1.2 */
};
#define MEMORIES_EVENT_PHASE 1u    /* a new phase: "converge", "release", "roll back", … */
#define MEMORIES_EVENT_STARTED 2u  /* an operation has begun */
#define MEMORIES_EVENT_PROGRESS 3u /* an operation is not finished yet */
#define MEMORIES_EVENT_DONE 4u     /* an operation has succeeded */
#define MEMORIES_EVENT_FAILED 5u   /* an operation has failed */
#define MEMORIES_EVENT_RETRY 6u    /* an operation will be tried again */
#define MEMORIES_EVENT_WARNING 7u  /* something the operator should know */
#define MEMORIES_EVENT_LOG 8u      /* a line of a plugin's log */

/* Called from the threads that do the work, one call at a time. The only function of this library that it may call is
 * memories_cancel. */
typedef void memories_event_fn(const struct memories_event *event, void *user_data);

/* Every field may be NULL or 0, which means the default. Start from MEMORIES_CONTEXT_OPTIONS_INIT. */
struct memories_context_options {
    uint32_t size;         /* sizeof(struct memories_context_options) */
    uint32_t flags;        /* 0 */
    const char *state_dir; /* default: $MEMORIES_STATE_DIR, else $XDG_STATE_HOME/memories, else
                              ~/.local/state/memories */
    /* Directories, separated by colons; default: $MEMORIES_PLUGIN_PATH, else the installed directory. */
    const char *plugin_path;
    memories_event_fn *on_event; /* gets an event for everything that is done */
    void *user_data;             /* passed to on_event */
};
/* The defaults. */
#define MEMORIES_CONTEXT_OPTIONS_INIT                                      \
    {                                                                      \
        sizeof(struct memories_context_options), 0, NULL, NULL, NULL, NULL \
    }
/* The same as a function, for languages that can't use C's macros. Since 1.2. */
static inline struct memories_context_options memories_context_options_init(void)
{
    struct memories_context_options options = MEMORIES_CONTEXT_OPTIONS_INIT;
    return options;
}

/* The store is opened, and plugins are loaded, when they are first needed. options may be NULL. */
MEMORIES_API memories_context *memories_context_new(const struct memories_context_options *options,
                                                    memories_error **error);
/* Frees it. */
MEMORIES_API void memories_context_free(memories_context *context);

/* Asks the present call to stop at the next safe point. The call then returns MEMORIES_CANCELLED, and the deployment
 * can be resumed. May be called from a signal handler. It has no effect on the next call. */
MEMORIES_API void memories_cancel(memories_context *context);

/* Sets a time limit in seconds for each of the following calls. When it ends, the call fails with MEMORIES_TIMEOUT:
 * nothing new begins, everything that has begun is on record, and memories_resume goes on with it. If memories_deploy
 * fails, removing what it has created is not limited. An update that goes back gets the same time again for that, and
 * no limit if the time was over. 0, the default: each operation, and the time until the whole
 * works, may take as long as the provider says for its types (on local 10 minutes). Since 1.2. */
MEMORIES_API void memories_context_set_timeout(memories_context *context, uint32_t seconds);

/* Sets how many seconds each of the following calls waits if another context or process is working on the deployment,
 * before it fails with MEMORIES_BUSY. 0, the default: it fails at once. Since 1.2. */
MEMORIES_API void memories_context_set_busy_timeout(memories_context *context, uint32_t seconds);

/* With a value other than 0, the following plans, exports and events of updates show arguments, variables and the
 * contents of files, which are hidden by default because they may be secrets. The value of a `secret:NAME` stays
 * hidden, and nothing more is stored. Since 1.2. */
MEMORIES_API void memories_context_set_reveal(memories_context *context, int reveal);

/* ---- Configuration ----------------------------------------------------------------------------------------------- */

/* Reads a YAML or JSON file, which contains either topology, provider, name and config, or only the config. "-" is
 * standard input. The syntax is checked here; the content is checked when the configuration is used. Then the files
 * and directories that it names are read too (docs/internals/shipping.md). A relative path in the file begins in the file's
 * directory; one from standard input, memories_config_parse or memories_config_set in the working directory. */
MEMORIES_API memories_config *memories_config_load(memories_context *context, const char *path, memories_error **error);
/* The same for a text in memory. name: for errors, which also have the line. Since 1.2 it may be "", for a text that no
 * person has written: then errors only name the keys. */
MEMORIES_API memories_config *memories_config_parse(memories_context *context, const char *text, size_t bytes,
                                                    const char *name, memories_error **error);
/* The configuration in a backup, for a new deployment: memories_deploy gives it the backup's data and secrets.
 * MEMORIES_DENIED: it contains secrets, which can only be read with the key of the state directory where the backup was
 * made; or the file is sealed, and needs memories_config_load_backup_file. Since 1.2. */
MEMORIES_API memories_config *memories_config_load_backup(memories_context *context, const char *path,
                                                          memories_error **error);
/* Makes memories_deploy begin with the data of this backup, whatever configuration it was made with. A `secret:NAME`
 * gets the backup's value unless memories_config_set_secret gives one; memories_deploy fails with MEMORIES_DENIED if
 * that value can't be read. Since 1.2. */
MEMORIES_API int memories_config_set_backup(memories_config *config, const char *path, memories_error **error);
/* The same two for a backup that is open. The configuration has a reference of its own to it. Since 1.2. */
MEMORIES_API memories_config *memories_config_load_backup_file(memories_context *context, memories_backup_file *file,
                                                               memories_error **error);
MEMORIES_API int memories_config_set_backup_file(memories_config *config, memories_backup_file *file,
                                                 memories_error **error);
/* Change parts of the configuration. value of _set: "path=value" as on the command line, for example
 * config.network.cidr=10.1.0.0/16; "config." may be left out. A key with dots stands in brackets: a["b.c"]. Where
 * the schema wants text, the value is kept as it is, unless it is all in quotes; elsewhere it is read as YAML.
 * `null` removes a key that can't be null.
 * So a value that is not YAML is refused only when the configuration is used. */
MEMORIES_API int memories_config_set_topology(memories_config *config, const char *topology, memories_error **error);
MEMORIES_API int memories_config_set_provider(memories_config *config, const char *provider, memories_error **error);
MEMORIES_API int memories_config_set_name(memories_config *config, const char *name, memories_error **error);
MEMORIES_API int memories_config_set(memories_config *config, const char *assignment, memories_error **error);
/* Sets the value of a secret. In the configuration `secret:NAME` stands for it: as a variable, an argument or the
 * content of a file. value: NULL for a new random one with 32 letters and digits. A secret that is not set keeps the
 * deployment's present value; in a new deployment it gets a random one. If the configuration does not refer to the
 * secret, the call that uses the configuration fails with MEMORIES_INVALID. A file gets the value byte for byte; a
 * variable or an argument gets it without a byte order mark and the line end at its end, and with LF for CR LF.
 * MEMORIES_INVALID: it is empty, or not UTF-8. Since 1.2. */
MEMORIES_API int memories_config_set_secret(memories_config *config, const char *name, const char *value,
                                            memories_error **error);
/* The same for what was read from a file. UTF-16 with a byte order mark is taken too, but not for the content of a
 * file. MEMORIES_INVALID also if it has a NUL character. Since 1.2. */
MEMORIES_API int memories_config_set_secret_bytes(memories_config *config, const char *name, const void *bytes,
                                                  size_t count, memories_error **error);
/* Reads many secrets from a dotenv file of at most 256 KiB; "-" is standard input. NAME=VALUE gives `secret:NAME` its
 * value, exactly. A later file overrides an earlier one, and memories_config_set_secret overrides both. The call that
 * uses the configuration names the entries that nothing refers to in a warning, and does not store them. It fails with
 * MEMORIES_INVALID if no entry is used, or if a used value is empty or ambiguous. The file is never shipped to nodes.
 * After a failure the configuration is unchanged. Errors name the line, never a value. Since 1.5. */
MEMORIES_API int memories_config_load_secrets(memories_config *config, const char *path, memories_error **error);
/* The same for the content of such a file. name: what errors call it. Since 1.5. */
MEMORIES_API int memories_config_parse_secrets(memories_config *config, const void *bytes, size_t count,
                                               const char *name, memories_error **error);
/* NULL if unknown. If MEMORIES_PROVIDER is set in the environment, memories_deploy uses that provider instead (since
 * 1.2). Without any provider a new deployment is on "local" (since 1.2), and an update keeps the deployment's. */
MEMORIES_API const char *memories_config_topology(const memories_config *config);
MEMORIES_API const char *memories_config_provider(const memories_config *config);
MEMORIES_API const char *memories_config_name(const memories_config *config);
/* The whole configuration. The caller frees it with memories_free. */
MEMORIES_API char *memories_config_json(const memories_config *config);
/* The same as a YAML file, from which memories_config_load reads the same configuration: text that looks like a number,
 * a date or a word such as `yes` is in quotes. NULL without memory. The caller frees it with memories_free. Since 1.2.
 */
MEMORIES_API char *memories_config_yaml(const memories_config *config);
/* The configuration that is on record for a deployment, with its topology, provider and name. In place of each value
 * that may be a secret it has `secret:ID/FINGERPRINT`. Every function that gets a configuration puts the value in
 * again, as long as deployment ID has it. After memories_context_set_reveal it has the values themselves. Since 1.2. */
MEMORIES_API memories_config *memories_export(memories_context *context, const char *id, memories_error **error);
/* The configuration of the topology swarmed for a Compose file, with the variables of the environment and of .env
 * beside it. "-" is standard input. Returns {"yaml": the text, for memories_config_parse; "configuration": the same as
 * a document; "notes": [{"key", "text", "hint"}]: what could not be carried over as it is, and what to do about it;
 * "secrets": [{"name", "key", "required", "file"}]: the `secret:NAME` in the place of passwords, whether a random value
 * would not do, and the file that has the value, or null}. Paths in it are relative to the working directory, unless
 * `path` is absolute. The caller frees it with memories_free. Since 1.2. */
MEMORIES_API char *memories_import(memories_context *context, const char *path, memories_error **error);
/* The same for the topology "swarmed" or "standalone". Releases up to 1.1.0 lack this function. */
MEMORIES_API char *memories_import_as(memories_context *context, const char *path, const char *topology,
                                      memories_error **error);
/* Changes to the configuration that is on record, for memories_update and memories_plan_update: memories_config_set
 * changes single values, and everything else stays, even if others have changed it meanwhile. Since 1.2. */
MEMORIES_API memories_config *memories_config_recorded(memories_error **error);
/* Frees it. */
MEMORIES_API void memories_config_free(memories_config *config);

/* Checks the configuration against the schema and the rules of its topology and provider. Changes nothing. Returns 0,
 * or MEMORIES_INVALID with all errors (memories_error_next). *json, if not NULL: {"valid": true, "topology",
 * "provider", "notes": [settings that will be recorded but have no effect]}. */
MEMORIES_API int memories_validate(memories_context *context, const memories_config *config, char **json,
                                   memories_error **error);

/* The JSON Schema of a configuration file for this topology and provider. The caller frees it with memories_free. */
MEMORIES_API char *memories_schema(memories_context *context, const char *topology, const char *provider,
                                   memories_error **error);

/* What memories_deploy would do: {"deployment_id", "spec", "resources", "operations", "notes"}. If the provider can
 * tell, also "calls": {"total", "calls": [{"step", "action", "count"}], "more"}: how many calls of its API this takes
 * if all goes well, and when it will be more. On a cloud also "billed": [{"text", "count"}], and the text
 * "billed_by_use". The caller frees it with memories_free. */
MEMORIES_API char *memories_plan(memories_context *context, const memories_config *config, memories_error **error);

/* What memories_update would do to a deployment: the same document, its "operations" starting from what is there
 * now. Since 1.1. Since 1.2 it also has "data_loss": [{"node", "key", "paths", "reason", "gone"}], the nodes that are
 * replaced with the data on them (without MEMORIES_ALLOW_DATA_LOSS the update is refused); and, of a topology that runs
 * services, "services": [{"service", "change": "add" | "change" | "remove", "inputs": [names], "restarts"}]. An
 * operation or a service that changes has "changes": [{"input", "before", "after", "secret", "text"}], the old and the
 * new value of each input; where "secret" is true, values are left out; an entry with "effect": true has none, and
 * tells what the node does about the change. "restarts": [{"node", "key", "turn", "replaced"}] are the running nodes
 * that are changed: those of a turn together, when the turn before works again. "deleted_data", like "data_loss", are
 * nodes that are taken away with what they store. An entry of "data_loss" with "left_behind": true is a "volume" that
 * stays on its node, but that no service has any more. "settings", like "changes", are those of the cluster itself; it
 * may be missing. "config_changes", like "changes", are the keys of the configuration that differ, or whose secret
 * does. One that names a directory has "files": {"added", "changed", "removed": how many; "first": [{"change",
 * "path"}]}. An entry of any of these with "repeated": true says what another one says too. "has_effect" is false if
 * the update would change nothing but the record, and "only_care" true if its one effect is on memories_care.
 * "unshipped" is true if the nodes lack files or settings that are on record. memories_update tells the same as
 * events: MEMORIES_EVENT_PHASE with the operation "change", and for data MEMORIES_EVENT_WARNING with "loss" or
 * "left behind". Each entry of "billed" also has its present count as "before". "drift" is the answer of memories_drift
 * (care.h), unless that is empty. */
MEMORIES_API char *memories_plan_update(memories_context *context, const char *id, const memories_config *config,
                                        memories_error **error);

/* ---- Deploying and managing -------------------------------------------------------------------------------------- */

#define MEMORIES_KEEP_ON_FAILURE 1u /* deploy: if it fails, keep what was created, to look at it or to resume */
/* Return before the work is finished. memories_deploy and memories_start return when all nodes are created and switched
 * on; the status stays "starting" until memories_resume has waited until the deployment works. memories_stop,
 * memories_restart, memories_delete and changes that remove nodes are only checked and recorded: nothing happens until
 * memories_resume is called. There is one exception: if a cloud's firewall has another address for this machine,
 * memories_update lets the present one in first. If nodes have yet to leave after an interrupted change, or to restart
 * for the revocation of such nodes' keys, memories_start leaves all work to memories_resume too. */
#define MEMORIES_NO_WAIT 2u
/* Update, scale, heal, start, resume: nodes that hold data may be replaced, and their data are lost. Without this flag
 * such a change is refused, and the error names the nodes. The flag is valid for this change only, also if it is
 * interrupted and resumed. Since 1.2.
 * Deploy, restore: a backup of another topology is used even if some of its data have no place. Releases up to 1.1.0
 * take no such backup. */
#define MEMORIES_ALLOW_DATA_LOSS 4u
/* update: if the deployment does not work afterwards, go back to the last configuration with which it did, with its
 * secrets. The call still fails with the error of the update, which has the last lines of the programs that caused it.
 * Its hint, or another error after it, says whether the return has worked. There is no return if it would replace nodes
 * that hold data, or if the update was cancelled. The flag is recorded with the update: after MEMORIES_NO_WAIT or an
 * interruption, memories_resume and memories_start go back in the same way. Until the next update, scale or heal the
 * deployment's JSON says why, in "rolled_back".
 * Without this flag the new configuration stays on record, to be corrected or resumed; only if the provider's refusal
 * of it keeps a node off, memories_resume and memories_start go back all the same. Since 1.2. */
#define MEMORIES_ROLL_BACK 8u
/* update: the same, but only if the deployment was running before, and does not become healthy with the new
 * configuration, or a node does not start with it. After other failures of the provider, or when the context's time
 * limit is over, the new configuration stays, so that memories_resume can finish the update. `memories update` uses
 * this flag by default. Since 1.2. */
#define MEMORIES_ROLL_BACK_UNHEALTHY 16u
/* delete, and heal of named nodes: what can't be deleted is given up: it goes from the record, and may stay at the
 * provider. A deletion needs no working plugins for that. The context's time limit holds for each attempt. Each such
 * resource is told as MEMORIES_EVENT_WARNING with the operation "forgotten", as an event "forgotten" of the audit
 * trail, and until the next update, scale or heal in the deployment's JSON: "forgotten": [{"key", "type", "node",
 * "outputs", "provider", "reason", "message", "may_hold": ["programs", "data", "keys", "secrets"], "secret_names"}]. A
 * node with the only copy of data needs MEMORIES_ALLOW_DATA_LOSS too. The flag is recorded, for memories_resume. Calls
 * with a purpose (care.h) never give anything up. Since 1.3. */
#define MEMORIES_FORGET 32u
/* update: continue even if this library or a plugin is older than the version that designed the deployment. Without
 * the flag, an older version refuses changes with MEMORIES_UNSUPPORTED. Releases up to 1.1.0 refuse this flag. */
#define MEMORIES_ALLOW_DOWNGRADE 256u
/* update: also undo what was changed outside of memories, as far as that replaces nothing ("drift" in
 * memories_plan_update). Releases up to 1.1.0 refuse this flag. */
#define MEMORIES_REPAIR 2048u
/* update: build again and resolve the tags of images again, to get newer base images and packages. This makes a new
 * release even if the configuration stays. MEMORIES_INVALID: the deployment has neither a build nor an image on a
 * standalone node. Releases up to 1.1.0 refuse this flag. */
#define MEMORIES_REBUILD 4096u

/* Deploys, and waits until the topology says that the deployment works. If this fails, everything that was created is
 * deleted again, unless MEMORIES_KEEP_ON_FAILURE is set. If the deletion fails too, the error says what is left. */
MEMORIES_API memories_deployment *memories_deploy(memories_context *context, const memories_config *config,
                                                  uint32_t flags, memories_error **error);

/* Changes an existing deployment to a new configuration. If the topology asks for it, the nodes are changed one after
 * the other. */
MEMORIES_API memories_deployment *memories_update(memories_context *context, const char *id,
                                                  const memories_config *config, uint32_t flags,
                                                  memories_error **error);

/* Goes back to the last configuration with which a deployment worked before the present one, with its secrets: after an
 * update that has failed, or that was not wanted. MEMORIES_CONFLICT: there is none. Since 1.2. */
MEMORIES_API memories_deployment *memories_roll_back(memories_context *context, const char *id, uint32_t flags,
                                                     memories_error **error);

/* The last releases of a deployment, at least ten if it has had as many. A release is a configuration, with the values
 * of its secrets, that has worked; scaling and healing change the present one and make no other. Returns
 * {"deployment_id", "releases"}, the oldest first, each with "number", and as far as they are known "at", "actor",
 * "reason" ("deploy", "recover", "update" or "rollback"), "restores" (the release that a roll-back has brought back),
 * "changes" ([{"input", "text"}], the first 20, without secrets), "more_changes" (how many more), "scaled" and
 * "current". If the recorded configuration has not worked yet, it is "untried", in the same form, and no release is
 * current. The caller frees it with memories_free. Since 1.2. */
MEMORIES_API char *memories_releases(memories_context *context, const char *id, memories_error **error);

/* Goes to a release, with its secrets, like an update; that makes a new release. number 0: the one before the present
 * one; after an update that has failed, the last that worked. If the deployment was scaled since, it keeps its numbers
 * of nodes, within the limits of that release. Without MEMORIES_ALLOW_DATA_LOSS it is refused if data would be lost.
 * MEMORIES_NOT_FOUND: there is no such release. MEMORIES_CONFLICT: there is no earlier one. Since 1.2. */
MEMORIES_API memories_deployment *memories_roll_back_to(memories_context *context, const char *id, uint32_t number,
                                                        uint32_t flags, memories_error **error);
/* What that would do, as the document of memories_plan_update. Since 1.2. */
MEMORIES_API char *memories_plan_roll_back(memories_context *context, const char *id, uint32_t number,
                                           memories_error **error);

/* In all calls below, `id` is a deployment's id, its name, or an unambiguous beginning of its id. The id or name of a
 * deployment that was deleted is never taken for such a beginning. */

/* How many nodes of one kind a deployment is to have: for example "worker" or "manager" of a swarm. */
struct memories_group_size {
    const char *group; /* the nodes' role */
    uint32_t count;    /* the wanted number */
};

/* Adds or removes nodes. First it checks whether nodes can leave: the limits of the configuration, the majority, and
 * room for their tasks; MEMORIES_CONFLICT says why they can't. Then other nodes take over their tasks, and each node is
 * deleted as soon as it is free. If the call is cancelled, memories_resume goes on, or another memories_scale goes
 * back. MEMORIES_INVALID: there is no such group, or the number is out of its limits. Since 1.1. */
MEMORIES_API memories_deployment *memories_scale(memories_context *context, const char *id,
                                                 const struct memories_group_size *sizes, size_t size_count,
                                                 uint32_t flags, memories_error **error);

/* The named nodes begin without their data, also where these are on disks that outlive their machines. Since 1.3. */
#define MEMORIES_HEAL_NEW_DISKS 1u

/* Start from MEMORIES_HEAL_OPTIONS_INIT. */
struct memories_heal_options {
    uint32_t size;  /* sizeof(struct memories_heal_options) */
    uint32_t flags; /* MEMORIES_HEAL_NEW_DISKS, or 0 */
    /* Names, the last element is NULL: these nodes are replaced whatever their state is; NULL: the lost nodes are
     * replaced. */
    const char *const *nodes;
    /* If a cluster has lost its majority for ever: the node that starts a new cluster with its data. The other nodes of
     * its role are replaced, and data that only they had are lost. NULL: no new cluster. */
    const char *force_new_cluster;
    /* One for each of `nodes`, the last element is NULL: the provider's id of a disk that becomes this node's data
     * disk, such as one from a snapshot. NULL: the nodes keep theirs. Releases up to 1.1.0 refuse this field. */
    const char *const *disks;
};
/* The defaults. */
#define MEMORIES_HEAL_OPTIONS_INIT                                \
    {                                                             \
        sizeof(struct memories_heal_options), 0, NULL, NULL, NULL \
    }
/* The same as a function, for languages that can't use C's macros. Since 1.2. */
static inline struct memories_heal_options memories_heal_options_init(void)
{
    struct memories_heal_options options = MEMORIES_HEAL_OPTIONS_INIT;
    return options;
}

/* Replaces nodes whose machines are lost or broken, switches on those that are off, and waits until the whole works.
 * The node that has a swarm's notes is replaced only with MEMORIES_ALLOW_DATA_LOSS. options may be NULL. Since 1.1. */
MEMORIES_API memories_deployment *memories_heal(memories_context *context, const char *id,
                                                const struct memories_heal_options *options, uint32_t flags,
                                                memories_error **error);

/* What memories_heal would do: {"deployment_id", "replaced": [names of nodes], "keep_data": [those of them that keep
 * their data disks], "data_loss": [{"node", "reason"}]}. The last are the nodes that have the only copy of something;
 * memories_heal tells them as MEMORIES_EVENT_WARNING with the operation "loss". Changes nothing. Free the result with
 * memories_free. Since 1.2. */
MEMORIES_API char *memories_plan_heal(memories_context *context, const char *id,
                                      const struct memories_heal_options *options, memories_error **error);

/* Also replaces the certificate authority: afterwards no certificate that the old one has signed is accepted. If the
 * old one's key is lost, as after memories_recover, all nodes get new certificates at the same time, and the cluster
 * pauses. */
#define MEMORIES_ROTATE_AUTHORITY 1u
/* In place of keys and certificates: gives a database new passwords, and updates the deployments that use it. It fails
 * with MEMORIES_CONFLICT at one that can't be updated, and the next such call goes on from there. Since 1.4. */
#define MEMORIES_ROTATE_PASSWORDS 2u
/* With that: goes on without such a user, which can't connect until it is updated. Since 1.4. */
#define MEMORIES_ROTATE_CUT_OFF 4u

/* Start from MEMORIES_ROTATE_OPTIONS_INIT. Since 1.2. */
struct memories_rotate_options {
    uint32_t size;  /* sizeof(struct memories_rotate_options) */
    uint32_t flags; /* MEMORIES_ROTATE_…, or 0 */
};
/* The defaults. */
#define MEMORIES_ROTATE_OPTIONS_INIT              \
    {                                             \
        sizeof(struct memories_rotate_options), 0 \
    }
/* The same as a function. */
static inline struct memories_rotate_options memories_rotate_options_init(void)
{
    struct memories_rotate_options options = MEMORIES_ROTATE_OPTIONS_INIT;
    return options;
}

/* Gives all nodes and clients new keys and certificates. The nodes are changed in turns, so that a healthy cluster goes
 * on working. The client's files (memories_deployment_client_key_file and the others) get new content. A program that
 * has read the old ones can go on using them, except after a change of the authority. MEMORIES_CONFLICT: not all nodes
 * are healthy. MEMORIES_UNSUPPORTED: the nodes have no certificates, or can't get new ones. options may be NULL. Since
 * 1.2. */
MEMORIES_API memories_deployment *memories_rotate(memories_context *context, const char *id,
                                                  const struct memories_rotate_options *options, uint32_t flags,
                                                  memories_error **error);

/* For nodes that do not work anyway: all are switched at the same time, and nothing else is changed or waited for, so
 * that it does not matter whether others are lost or hang. The call returns when the machines run. If it is cancelled,
 * they may be left off. When the nodes work again, memories_resume does the rest, such as certificates for new
 * addresses. Not with `service` or MEMORIES_NO_WAIT. */
#define MEMORIES_RESTART_AT_ONCE 1u

/* Start from MEMORIES_RESTART_OPTIONS_INIT. Since 1.2. */
struct memories_restart_options {
    uint32_t size;            /* sizeof(struct memories_restart_options) */
    uint32_t flags;           /* MEMORIES_RESTART_AT_ONCE, or 0 */
    const char *const *nodes; /* names, the last element is NULL; NULL: all nodes */
    /* Only this service, on all nodes that have it; NULL: the nodes with everything that they run. */
    const char *service;
};
/* The defaults. */
#define MEMORIES_RESTART_OPTIONS_INIT                          \
    {                                                          \
        sizeof(struct memories_restart_options), 0, NULL, NULL \
    }
/* The same as a function. */
static inline struct memories_restart_options memories_restart_options_init(void)
{
    struct memories_restart_options options = MEMORIES_RESTART_OPTIONS_INIT;
    return options;
}

/* Switches nodes off and on again, in turns like an update, so that a healthy cluster goes on working. If a service is
 * named, only that is restarted, on one node after the other; of a swarm's service the tasks are replaced.
 * MEMORIES_NOT_FOUND: there is no such node or service. MEMORIES_UNSUPPORTED: the topology or the provider can't
 * restart a single service, or nobody can log in to the nodes. options may be NULL. Since 1.2. */
MEMORIES_API memories_deployment *memories_restart(memories_context *context, const char *id,
                                                   const struct memories_restart_options *options, uint32_t flags,
                                                   memories_error **error);

/* defragment: remove no old revisions, even if the cluster stays full. Since 1.2. */
#define MEMORIES_DEFRAGMENT_KEEP_REVISIONS 1u

/* Gives the free room in the databases of a cluster back, one member after the other, the leader last. Of a cluster
 * that is full it removes the old revisions first, and lets it take writes again. flags: MEMORIES_DEFRAGMENT_….
 * Returns {"deployment_id", "members": [{"name", "before_bytes", "after_bytes"}]}, with "compacted_revision" if
 * revisions were removed. The caller frees it with memories_free. MEMORIES_CONFLICT: not all members work.
 * MEMORIES_QUOTA: the cluster is still full. MEMORIES_UNSUPPORTED: the topology has nothing to defragment. Since 1.2.
 */
MEMORIES_API char *memories_defragment(memories_context *context, const char *id, uint32_t flags,
                                       memories_error **error);

/* Makes the gateways respond to all HTTP requests for the application with status 503 and a maintenance page, until
 * memories_maintenance_off. The application keeps running. Updates, rollbacks and restarts leave the page as it is.
 * message: plain text for the built-in page, or NULL. page_file: an HTML file of at most 64 KiB in place of that page,
 * or NULL. Succeeds only when every gateway has confirmed that it serves the page. Returns {"deployment_id", "state":
 * "on", "since", "message", "changed"}, which the caller frees with memories_free. MEMORIES_UNSUPPORTED: no gateway
 * passes HTTP to an application, or a gateway is too old. Since 1.5. */
MEMORIES_API char *memories_maintenance_on(memories_context *context, const char *id, const char *message,
                                           const char *page_file, memories_error **error);
/* Lets requests reach the application again. Returns the same JSON, with "state": "off". Since 1.5. */
MEMORIES_API char *memories_maintenance_off(memories_context *context, const char *id, memories_error **error);

/* migrate: only tell what would be done. Since 1.5. */
#define MEMORIES_MIGRATE_DRY_RUN 1u

/* Hands a standalone over to a new deployment of another topology, which gets its name, data, secrets, tokens,
 * certificate authority, database role and users. The old one stays, stopped, under another name. Writes pause
 * meanwhile. A failure is rolled back unless the new one may have taken writes; memories_resume finishes interrupted
 * work. flags: MEMORIES_MIGRATE_DRY_RUN; MEMORIES_ALLOW_DATA_LOSS continues although some data are left behind.
 * Returns the document of memories-migrate(1), which the caller frees with memories_free. Since 1.5. */
MEMORIES_API char *memories_migrate(memories_context *context, const char *id, const memories_config *config,
                                    uint32_t flags, memories_error **error);
/* Goes back to the old deployment, and returns it. id: either of the two. The new one is stopped, and keeps what was
 * written since; if it stores data, that needs MEMORIES_ALLOW_DATA_LOSS. Since 1.5. */
MEMORIES_API memories_deployment *memories_migrate_undo(memories_context *context, const char *id, uint32_t flags,
                                                        memories_error **error);

/* Switches all nodes off. They keep their data and their identity. This function and those below return the deployment
 * as it is after the work; with MEMORIES_NO_WAIT, before it. */
MEMORIES_API memories_deployment *memories_stop(memories_context *context, const char *id, uint32_t flags,
                                                memories_error **error);
/* Switches all nodes on again, and waits until the deployment works. */
MEMORIES_API memories_deployment *memories_start(memories_context *context, const char *id, uint32_t flags,
                                                 memories_error **error);
/* Deletes the deployment with everything that was created for it, also its data. MEMORIES_NOT_FOUND: it does not exist,
 * or does not exist any more. MEMORIES_CONFLICT: it is a database that others use, and MEMORIES_ALLOW_DATA_LOSS is not
 * given. */
MEMORIES_API memories_deployment *memories_delete(memories_context *context, const char *id, uint32_t flags,
                                                  memories_error **error);

/* Finishes the work of a process that was interrupted, so that the deployment gets the state that was last asked for.
 * If there is nothing to do, it succeeds. An update that fails now is rolled back if it has asked for that. */
MEMORIES_API memories_deployment *memories_resume(memories_context *context, const char *id, uint32_t flags,
                                                  memories_error **error);

/* Start from MEMORIES_BACKUP_OPTIONS_INIT. Since 1.2. */
struct memories_backup_options {
    uint32_t size;  /* sizeof(struct memories_backup_options) */
    uint32_t flags; /* MEMORIES_ALLOW_DATA_LOSS: a backup without data may replace one that has some */
    /* Seals the file: all of it is encrypted, and it needs nothing of this state directory to be restored. NULL: the
     * data are in clear, and the secrets need this state directory's key. */
    const char *passphrase;
};
/* The defaults. */
#define MEMORIES_BACKUP_OPTIONS_INIT                    \
    {                                                   \
        sizeof(struct memories_backup_options), 0, NULL \
    }
/* The same for languages that can't use the macro. Since 1.2. */
static inline struct memories_backup_options memories_backup_options_init(void)
{
    struct memories_backup_options options = MEMORIES_BACKUP_OPTIONS_INIT;
    return options;
}

/* Writes a deployment's data and configuration to a file that only this user can read. A consensus cluster goes on
 * working; other services are off while their files are read. Links are followed; "-" is standard output.
 * An existing file is replaced when the new one is on disk. MEMORIES_CONFLICT: that file is not a backup, or it has
 * data that the deployment has lost. If the data were read and the deployment does not start again, the call fails, but
 * the file is written. options may be NULL.
 * Returns {"deployment_id", "file", "bytes", "sealed", "keep": [{"path", "why"}], "warnings": [text]}, with "empty":
 * true if the deployment has no data, "lost": true if the backup lacks data that are lost, "unconfirmed": true if
 * it is of a copy that may lack the latest writes, "data" and "losses" as in the file's header (docs/internals/formats.md), and
 * what the topology says about the data, such as etcd's "revision". "keep" has the other files that a restoration
 * needs. The caller frees it with memories_free. MEMORIES_UNSUPPORTED: this topology has no backups. Since 1.2. */
MEMORIES_API char *memories_backup(memories_context *context, const char *id, const char *file,
                                   const struct memories_backup_options *options, memories_error **error);

/* Opens a backup, to look at it or to unseal it before it is restored. path: "-" is standard input. What comes from a
 * pipe is read to its end, into a file in the state directory that memories_backup_file_free removes. Use it only with
 * contexts of that state directory; once it is not sealed, several threads may. Since 1.2. */
MEMORIES_API memories_backup_file *memories_backup_file_open(memories_context *context, const char *path,
                                                             memories_error **error);
/* Decrypts a sealed backup into such a file, and does nothing to another. MEMORIES_DENIED: the passphrase is wrong, and
 * another may be tried. MEMORIES_INVALID: the file is damaged. Since 1.2. */
MEMORIES_API int memories_backup_file_unseal(memories_context *context, memories_backup_file *file,
                                             const char *passphrase, memories_error **error);
/* {"deployment_id", "name", "topology", "provider", "created_at", "memories"}: whose backup it is, of when, and which
 * version wrote it. NULL while it is sealed. The text belongs to the file. Since 1.2. */
MEMORIES_API const char *memories_backup_file_json(const memories_backup_file *file);
/* NULL is allowed. Since 1.2. */
MEMORIES_API void memories_backup_file_free(memories_backup_file *file);

/* Start from MEMORIES_RESTORE_OPTIONS_INIT. Since 1.2. */
struct memories_restore_options {
    uint32_t size;  /* sizeof(struct memories_restore_options) */
    uint32_t flags; /* MEMORIES_NO_WAIT: only records the restoration; memories_resume does it */
};
/* The defaults. */
#define MEMORIES_RESTORE_OPTIONS_INIT              \
    {                                              \
        sizeof(struct memories_restore_options), 0 \
    }
/* The same for languages that can't use the macro. Since 1.2. */
static inline struct memories_restore_options memories_restore_options_init(void)
{
    struct memories_restore_options options = MEMORIES_RESTORE_OPTIONS_INIT;
    return options;
}

/* Replaces a deployment's data by those of a backup, and waits until it works with them. If it does not, the old data
 * come back, and the call fails. An incomplete file is refused before anything is changed. options may be NULL.
 * Warnings tell whose backup it is and of when, and name the secrets that had other values then.
 * MEMORIES_UNSUPPORTED: this topology or provider can't do it. To create a new deployment from a backup, use
 * memories_config_load_backup. Since 1.2. */
MEMORIES_API memories_deployment *memories_restore(memories_context *context, const char *id, const char *file,
                                                   const struct memories_restore_options *options,
                                                   memories_error **error);
/* The same for a backup that is open. Since 1.2. */
MEMORIES_API memories_deployment *memories_restore_file(memories_context *context, const char *id,
                                                        memories_backup_file *file,
                                                        const struct memories_restore_options *options,
                                                        memories_error **error);

/* Asks the context or process that works on a deployment, with the same state directory, to stop. Its call fails with
 * MEMORIES_CANCELLED within about a second, as after memories_cancel, and memories_resume goes on with the work. This
 * function returns at once. If nobody works on the deployment, it succeeds. Since 1.2. */
MEMORIES_API int memories_interrupt(memories_context *context, const char *id, memories_error **error);

/* Whether a provider can work from this machine, as the provider says: {"provider", "well", "checks": [{"name",
 * "status": "ok" | "warning" | "failed", "text", "hint"}]}, without secrets. config: names the provider, and if needed
 * its region, profile and so on. Changes nothing. MEMORIES_UNSUPPORTED: the provider can't tell. The caller frees it
 * with memories_free. Since 1.1. */
MEMORIES_API char *memories_doctor(memories_context *context, const memories_config *config, memories_error **error);

/* Only says what would be created, and what it costs at most. */
#define MEMORIES_TRIAL_DRY_RUN 1u

/* Start from MEMORIES_TRIAL_OPTIONS_INIT. Since 1.2. */
struct memories_trial_options {
    uint32_t size;  /* sizeof(struct memories_trial_options) */
    uint32_t flags; /* MEMORIES_TRIAL_DRY_RUN, or 0 */
    /* The stages of the full trial: "server", "swarm", "cluster", "private", "application", "postgres", or "all"; the
     * last element is NULL. NULL: the short trial. Since 1.3. */
    const char *const *stages;
};
/* The defaults. */
#define MEMORIES_TRIAL_OPTIONS_INIT                    \
    {                                                  \
        sizeof(struct memories_trial_options), 0, NULL \
    }
/* The same for languages that can't use the macro. Since 1.2. */
static inline struct memories_trial_options memories_trial_options_init(void)
{
    struct memories_trial_options options = MEMORIES_TRIAL_OPTIONS_INIT;
    return options;
}

/* Tries a provider on the account that config leads to: deploys one node under the name trial-PROVIDER, loses answers
 * on purpose, stops, starts and changes it, finds it again with an empty store, removes it, and looks whether anything
 * is left. config: as for memories_doctor; what it does not say of the machine is as small as the provider knows.
 * Begins nothing new after an hour, or the time of memories_context_set_timeout; cancelled, it removes what it made.
 * Returns {"provider", "plugin", "name", "cost": {"currency", "per_hour"} or null where nobody knows, "limit_s",
 * "resources": [{"type", "title", "count"}], "notes"} and, unless it is a dry run, "memories", "abi", "deployment_id",
 * "began_at", "well", "steps": [{"name", "status": "ok" | "failed" | "skipped", "text", "ms", "error"}], "incidents":
 * retries, failures and warnings, and "remove_with": null, or the command that removes what is left. Nothing in it
 * names the account. options may be NULL. To memories_free. Since 1.2.
 * With `stages`, each stage is such a trial with a deployment trial-PROVIDER-STAGE and an hour of its own. What
 * concerns one deployment is then in its entry of "stages", with "stage", "summary", "minutes", "status": "planned" |
 * "ok" | "failed" | "not tried", "error" and "delays_ms" (memories-doctor(1)). A failed stage does not end the others.
 */
MEMORIES_API char *memories_trial(memories_context *context, const memories_config *config,
                                  const struct memories_trial_options *options, memories_error **error);

/* All resources that a provider finds by the tags of deployments, whether these are on record here or not:
 * [{"deployment_id", "type", "provider", "recorded", "resources": [{"key", "type", "state", "outputs"}]}]. config:
 * names the provider, and if needed its region, account and so on; it needs no topology. MEMORIES_UNSUPPORTED: the
 * provider can't do it. The caller frees it with memories_free. Since 1.1. */
MEMORIES_API char *memories_discover(memories_context *context, const memories_config *config, memories_error **error);

/* Puts an existing deployment on record that has no record here, because the state directory was lost, or because it
 * was deployed elsewhere. id: the whole id, as from memories_discover; config: the configuration that it was deployed
 * with. Creates and changes nothing. Afterwards every call can be used with it. The notes, and a plan, say what the
 * configuration would change. The key of its certificate authority exists only in the lost state directory. Without it
 * no nodes can be added; the notes say this too. MEMORIES_NOT_FOUND: nothing of it exists; MEMORIES_CONFLICT: it is on
 * record; MEMORIES_UNSUPPORTED: the provider can't do it. Since 1.1. */
MEMORIES_API memories_deployment *memories_recover(memories_context *context, const char *id,
                                                   const memories_config *config, memories_error **error);

/* The present state of a deployment. */
MEMORIES_API memories_deployment *memories_show(memories_context *context, const char *id, memories_error **error);

/* All deployments, the oldest first. */
MEMORIES_API memories_deployment_list *memories_list(memories_context *context, memories_error **error);
/* The number of deployments in the list. */
MEMORIES_API size_t memories_deployment_list_count(const memories_deployment_list *list);
/* The deployment at this index, which belongs to the list. NULL after the end. */
MEMORIES_API const memories_deployment *memories_deployment_list_at(const memories_deployment_list *list, size_t index);
/* The whole list as a JSON array. */
MEMORIES_API const char *memories_deployment_list_json(const memories_deployment_list *list);
/* Frees it. */
MEMORIES_API void memories_deployment_list_free(memories_deployment_list *list);

/* The fields of a deployment. Fields that its topology does not have are NULL or 0. */
MEMORIES_API const char *memories_deployment_id(const memories_deployment *deployment);
MEMORIES_API const char *memories_deployment_name(const memories_deployment *deployment);
MEMORIES_API const char *memories_deployment_type(const memories_deployment *deployment); /* the topology */
MEMORIES_API const char *memories_deployment_provider(const memories_deployment *deployment);
/* One of: deploying, running, degraded, updating, scaling, healing, restoring, rotating, resuming, stopping, stopped,
 * starting, deleting, deleted, failed, interrupted; or unknown, in place of running, if a plugin is missing */
MEMORIES_API const char *memories_deployment_status(const memories_deployment *deployment);
/* RFC 3339, UTC: 2026-02-25T12:34:56Z */
MEMORIES_API const char *memories_deployment_created_at(const memories_deployment *deployment);
/* The recorded resources. NULL after the end. */
MEMORIES_API size_t memories_deployment_resource_count(const memories_deployment *deployment);
MEMORIES_API const char *memories_deployment_resource_key(const memories_deployment *deployment, size_t index);
MEMORIES_API const char *memories_deployment_resource_type(const memories_deployment *deployment, size_t index);
MEMORIES_API const char *memories_deployment_resource_state(const memories_deployment *deployment, size_t index);
/* standalone */
MEMORIES_API const char *memories_deployment_instance_id(const memories_deployment *deployment);
MEMORIES_API const char *memories_deployment_public_ip(const memories_deployment *deployment);
/* consensus */
MEMORIES_API const char *memories_deployment_leader_node(const memories_deployment *deployment);
MEMORIES_API size_t memories_deployment_follower_node_count(const memories_deployment *deployment);
MEMORIES_API const char *memories_deployment_follower_node(const memories_deployment *deployment, size_t index);
/* swarmed */
MEMORIES_API size_t memories_deployment_manager_node_count(const memories_deployment *deployment);
MEMORIES_API const char *memories_deployment_manager_node(const memories_deployment *deployment, size_t index);
MEMORIES_API size_t memories_deployment_worker_node_count(const memories_deployment *deployment);
MEMORIES_API const char *memories_deployment_worker_node(const memories_deployment *deployment, size_t index);
/* The number of workers after memories_scale; 0 if unknown. Since 1.1. */
MEMORIES_API uint64_t memories_deployment_worker_count(const memories_deployment *deployment);
MEMORIES_API uint64_t memories_deployment_manager_count(const memories_deployment *deployment);
/* Who works on the deployment now, for results of memories_show and memories_list. Returns 1, and fills *holder unless
 * it is NULL; 0: nobody. Since 1.2. */
MEMORIES_API int memories_deployment_holder(const memories_deployment *deployment, struct memories_holder *holder);
/* What the operator should know, for example settings that have no effect with this provider, and the key of the
 * configuration that it is about (NULL: none). Since 1.2. */
MEMORIES_API size_t memories_deployment_note_count(const memories_deployment *deployment);
MEMORIES_API const char *memories_deployment_note(const memories_deployment *deployment, size_t index);
MEMORIES_API const char *memories_deployment_note_where(const memories_deployment *deployment, size_t index);
/* The addresses for clients: "https://10.0.0.5:2379" of etcd's members, "https://10.0.0.5:2376" of a swarm's managers,
 * the address or URL of a standalone workload. They are those after the last change; memories_status has the present
 * ones. Since 1.2. */
MEMORIES_API size_t memories_deployment_endpoint_count(const memories_deployment *deployment);
MEMORIES_API const char *memories_deployment_endpoint(const memories_deployment *deployment, size_t index);
/* Files (PEM) with which a client proves that it may connect, and checks whom it has reached. NULL if this machine has
 * none. When they are renewed, their names stay the same. Since 1.2. */
MEMORIES_API const char *memories_deployment_ca_certificate_file(const memories_deployment *deployment);
MEMORIES_API const char *memories_deployment_client_certificate_file(const memories_deployment *deployment);
MEMORIES_API const char *memories_deployment_client_key_file(const memories_deployment *deployment);
/* The whole deployment as one JSON object. */
MEMORIES_API const char *memories_deployment_json(const memories_deployment *deployment);
/* Frees it. */
MEMORIES_API void memories_deployment_free(memories_deployment *deployment);

/* What was done to a deployment, the oldest first: [{"at", "event", "actor", "detail"}]. The caller frees it with
 * memories_free. */
MEMORIES_API char *memories_audit(memories_context *context, const char *id, memories_error **error);
/* The same with only the last `count` entries. Since 1.2. */
MEMORIES_API char *memories_audit_last(memories_context *context, const char *id, uint32_t count,
                                       memories_error **error);

/* Gets one event of a deployment, in the form of an entry of memories_audit. If it returns non-zero, the call ends. */
typedef int memories_audit_fn(const char *entry, void *user_data);
/* Sends what was done to a deployment to on_entry, entry by entry. last: only this many of the last entries; 0: all.
 * follow: goes on with everything that any process does, until the deployment is deleted or memories_cancel is called,
 * which is not an error. An operation comes when it begins, and again when "state" in its "detail" changes. Since 1.2.
 */
MEMORIES_API int memories_events(memories_context *context, const char *id, uint32_t last, int follow,
                                 memories_audit_fn *on_entry, void *user_data, memories_error **error);

/* The value of a secret to which the deployment's configuration refers as `secret:NAME`. MEMORIES_NOT_FOUND: it does
 * not refer to this name. The caller frees it with memories_free. Since 1.2. */
MEMORIES_API char *memories_secret(memories_context *context, const char *id, const char *name, memories_error **error);

/* What programs need to connect to a deployment: {"deployment_id", "status", "endpoints", "services": [{"name",
 * "addresses"}], "client": the files of memories_deployment_client_key_file and the other functions, "variables"}.
 * "variables" are for the environment of other programs: MEMORIES_ENDPOINT and others, ETCDCTL_… for consensus,
 * DOCKER_… for a swarm. A variable that is null must not be set. "hosts": {node: address} is there only if "variables"
 * contain names of nodes, because their certificates do; then this machine has to resolve these names. The caller frees
 * it with memories_free. Since 1.2.
 *
 * If only a login reaches a client's port, this call starts background processes that forward it, "variables" have
 * their loopback addresses, and "forwarded" is {the node's ADDRESS:PORT: the local one}. See memories-env(1). */
MEMORIES_API char *memories_environment(memories_context *context, const char *id, memories_error **error);

#define MEMORIES_EXEC_INPUT 1u    /* the program gets this process's standard input */
#define MEMORIES_EXEC_TERMINAL 2u /* this input is a terminal */

/* Start from MEMORIES_EXEC_OPTIONS_INIT. */
struct memories_exec_options {
    uint32_t size;              /* sizeof(struct memories_exec_options) */
    uint32_t flags;             /* MEMORIES_EXEC_… */
    const char *node;           /* NULL: the first node that is ready, or that runs the service */
    const char *service;        /* run it in one of this service's containers, or on a node that has it as a program */
    const char *const *command; /* program and arguments, the last element is NULL; NULL: a shell */
};
/* The defaults. */
#define MEMORIES_EXEC_OPTIONS_INIT                                \
    {                                                             \
        sizeof(struct memories_exec_options), 0, NULL, NULL, NULL \
    }
/* The same as a function, for languages that can't use C's macros. */
static inline struct memories_exec_options memories_exec_options_init(void)
{
    struct memories_exec_options options = MEMORIES_EXEC_OPTIONS_INIT;
    return options;
}

/* The command that runs a program on a node of a deployment: {"node", "command": [program and arguments]}, and for a
 * service "service" and "container". Run this command on this machine: its input, output and exit code are the
 * program's. This function itself runs nothing. options may be NULL. MEMORIES_UNSUPPORTED: the provider can't do it, or
 * the configuration lets nobody log in. The caller frees it with memories_free. Since 1.2. */
MEMORIES_API char *memories_exec_command(memories_context *context, const char *id,
                                         const struct memories_exec_options *options, memories_error **error);

/* ---- Looking inside ---------------------------------------------------------------------------------------------- */

/* The present state of the cluster, from its members. It is not an error if the cluster is stopped or can't be reached:
 * the status says so. */
MEMORIES_API memories_cluster_status *memories_status(memories_context *context, const char *id,
                                                      memories_error **error);
/* The same after the members have compared their data, for which each reads all of it. One whose data differ is not
 * healthy, also in later calls of memories_status. Since 1.3. */
MEMORIES_API memories_cluster_status *memories_verify(memories_context *context, const char *id,
                                                      memories_error **error);
/* The deployment's id. */
MEMORIES_API const char *memories_cluster_status_deployment_id(const memories_cluster_status *status);
/* One of: running, degraded (some members are not healthy), unavailable (no majority), stopped, … */
MEMORIES_API const char *memories_cluster_status_status(const memories_cluster_status *status);
/* The leader's node id, or NULL while there is none. */
MEMORIES_API const char *memories_cluster_status_leader(const memories_cluster_status *status);
/* The term of Raft; 0 if there is none. */
MEMORIES_API uint64_t memories_cluster_status_term(const memories_cluster_status *status);
MEMORIES_API uint64_t memories_cluster_status_committed_index(const memories_cluster_status *status);
MEMORIES_API uint64_t memories_cluster_status_applied_index(const memories_cluster_status *status);
/* Who works on the deployment now, like memories_deployment_holder. Since 1.2. */
MEMORIES_API int memories_cluster_status_holder(const memories_cluster_status *status, struct memories_holder *holder);
/* The members. After the end the functions return NULL (healthy: 0). */
MEMORIES_API size_t memories_cluster_status_member_count(const memories_cluster_status *status);
MEMORIES_API const char *memories_cluster_status_member_name(const memories_cluster_status *status, size_t index);
MEMORIES_API const char *memories_cluster_status_member_role(const memories_cluster_status *status, size_t index);
MEMORIES_API const char *memories_cluster_status_member_address(const memories_cluster_status *status, size_t index);
MEMORIES_API int memories_cluster_status_member_healthy(const memories_cluster_status *status, size_t index);
/* The whole status as one JSON object. */
MEMORIES_API const char *memories_cluster_status_json(const memories_cluster_status *status);
/* Frees it. */
MEMORIES_API void memories_cluster_status_free(memories_cluster_status *status);

/* The services that a topology runs on its nodes, with the present state of their tasks. MEMORIES_UNSUPPORTED: the
 * topology has no services. All functions memories_services_… exist since 1.1. */
MEMORIES_API memories_services *memories_services_get(memories_context *context, const char *id,
                                                      memories_error **error);
/* The number of services, and their names. */
MEMORIES_API size_t memories_services_count(const memories_services *services);
MEMORIES_API const char *memories_services_name(const memories_services *services, size_t index);
/* The wanted number of tasks, and the number of those that run. */
MEMORIES_API uint64_t memories_services_replicas(const memories_services *services, size_t index);
MEMORIES_API uint64_t memories_services_running(const memories_services *services, size_t index);
/* One of: running, starting, stopped, "degraded (2 of 3)" */
MEMORIES_API const char *memories_services_status(const memories_services *services, size_t index);
/* Why the service does not run, or NULL. */
MEMORIES_API const char *memories_services_message(const memories_services *services, size_t index);
/* "address:port" at which the service can be reached from this machine. */
MEMORIES_API size_t memories_services_address_count(const memories_services *services, size_t index);
MEMORIES_API const char *memories_services_address(const memories_services *services, size_t index, size_t address);
/* All services as a JSON array. */
MEMORIES_API const char *memories_services_json(const memories_services *services);
/* Frees it. */
MEMORIES_API void memories_services_free(memories_services *services);

/* One decision of memories_autoscale: {"at", "action": "none" | "up" | "down", "reason", "group", "count", "wanted",
 * "min", "max", "utilization", "target", "nodes", "period_s", "dry_run"}. If the function returns non-zero, the call
 * ends. */
typedef int memories_autoscale_fn(const char *decision, void *user_data);

#define MEMORIES_AUTOSCALE_ONCE 1u    /* make one decision */
#define MEMORIES_AUTOSCALE_DRY_RUN 2u /* decide, but change nothing */

/* Start from MEMORIES_AUTOSCALE_OPTIONS_INIT. */
struct memories_autoscale_options {
    uint32_t size;                      /* sizeof(struct memories_autoscale_options) */
    uint32_t flags;                     /* MEMORIES_AUTOSCALE_… */
    uint32_t interval_s;                /* seconds between two decisions; 0: 15 */
    uint32_t period_s;                  /* the load is the mean over this many seconds; 0: 60 */
    memories_autoscale_fn *on_decision; /* may be NULL */
    void *user_data;                    /* passed to on_decision */
};
/* The defaults. */
#define MEMORIES_AUTOSCALE_OPTIONS_INIT                                \
    {                                                                  \
        sizeof(struct memories_autoscale_options), 0, 0, 0, NULL, NULL \
    }
/* The same as a function, for languages that can't use C's macros. Since 1.2. */
static inline struct memories_autoscale_options memories_autoscale_options_init(void)
{
    struct memories_autoscale_options options = MEMORIES_AUTOSCALE_OPTIONS_INIT;
    return options;
}

/* Keeps the load of a deployment's nodes near config.scaling.target_cpu_utilization with memories_scale, until it is
 * cancelled (which is not an error). It changes nothing while other work is done on the deployment, during the
 * cooldowns, or if the load is within a tenth of the target. The audit trail has the decisions with their numbers.
 * options may be NULL. Since 1.1. */
MEMORIES_API int memories_autoscale(memories_context *context, const char *id,
                                    const struct memories_autoscale_options *options, memories_error **error);

/* Metrics of a deployment: the mean over its nodes for cpu_utilization (Percent), the sum for the others. names: NULL
 * or a NULL-terminated list (NULL: all). start_time, end_time: RFC 3339, or NULL for one hour ago and now.
 * period_seconds: length of one point; 0: 300. */
MEMORIES_API memories_metrics *memories_metrics_get(memories_context *context, const char *id, const char *const *names,
                                                    const char *start_time, const char *end_time,
                                                    uint32_t period_seconds, memories_error **error);
/* The number of metrics; and the name, the unit and the points of each. Timestamps are RFC 3339. */
MEMORIES_API size_t memories_metrics_count(const memories_metrics *metrics);
MEMORIES_API const char *memories_metrics_name(const memories_metrics *metrics, size_t metric);
MEMORIES_API size_t memories_metrics_point_count(const memories_metrics *metrics, size_t metric);
MEMORIES_API const char *memories_metrics_timestamp(const memories_metrics *metrics, size_t metric, size_t point);
MEMORIES_API double memories_metrics_value(const memories_metrics *metrics, size_t metric, size_t point);
MEMORIES_API const char *memories_metrics_unit(const memories_metrics *metrics, size_t metric, size_t point);
/* All metrics as one JSON object. */
MEMORIES_API const char *memories_metrics_json(const memories_metrics *metrics);
/* Frees it. */
MEMORIES_API void memories_metrics_free(memories_metrics *metrics);

/* Returns the deployment as soon as memories_show would return this status: running, stopped, degraded, starting,
 * failed, interrupted or deleted. MEMORIES_TIMEOUT: the time of memories_context_set_timeout is over. Without a time
 * limit it waits until it is cancelled. MEMORIES_FAILED: the last change has failed, and nobody works on the
 * deployment. Since 1.2. */
MEMORIES_API memories_deployment *memories_wait(memories_context *context, const char *id, const char *status,
                                                memories_error **error);

/* ---- Plugins ----------------------------------------------------------------------------------------------------- */

/* All plugins that were found, and why some were refused: [{"kind", "name", "version", "abi", "path", "licence",
 * "status": "ok" | "failed", "error", …}]. The caller frees it with memories_free. */
MEMORIES_API char *memories_plugins(memories_context *context, memories_error **error);

/* Makes this context use the plugin in a process of its own. If the plugin crashes, only the call fails, and the
 * deployment can be resumed. This is slower, and no protection against a hostile plugin. A configuration can ask for it
 * too (`isolate`, memories.yaml(5)). plugin: its name ("local"), or with its kind ("provider-local"). Since 1.1. */
MEMORIES_API int memories_isolate_plugin(memories_context *context, const char *plugin, memories_error **error);

/* The next two functions help to find mistakes, and to test what happens after errors. Since 1.1. They concern the
 * whole process, and only plugins that were not used yet: otherwise MEMORIES_CONFLICT. */

/* Writes each call between the core and a plugin to `fd`, as lines of JSON without secrets (described in
 * docs/sdk/plugins.md). The caller keeps fd, and has to leave it open as long as the process runs. */
MEMORIES_API int memories_trace_plugin(memories_context *context, const char *plugin, int fd, memories_error **error);
/* Makes a call fail. text: "PLUGIN:SLOT:N:ERROR", for example "provider-local:create:2:transient". The Nth call of this
 * slot, from 1, fails with ERROR (see memories_code_name), and the plugin is not called. With ":after" at the end, for
 * slots that get batches, the plugin does its work, and its answers are lost. */
MEMORIES_API int memories_fault_plugin(memories_context *context, const char *fault, memories_error **error);

MEMORIES_END_DECLS

#include <memories/actions.h> /* the verbs that a topology adds */
#include <memories/care.h>    /* for programs that look after deployments */
#include <memories/logs.h>    /* the logs of a deployment */

#endif
