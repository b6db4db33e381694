/* deploy.c - validate, schema, plan, deploy */
#include "operations/api/change/deploy.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "common/base/clock.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/loader/name.h"
#include "core/store/resource.h"
#include "operations/api/export.h"
#include "operations/api/outcome.h"
#include "operations/archive/source.h"
#include "operations/archiver/archiver.h"
#include "operations/backup/backup_secrets.h"
#include "operations/backup/offsite.h"
#include "operations/backup/restore.h"
#include "operations/backup/restore_record.h"
#include "operations/backup/surroundings.h"
#include "operations/blueprint/rebuild.h"
#include "operations/bootstrap/bootstrap.h"
#include "operations/bootstrap/notes.h"
#include "operations/change/releases.h"
#include "operations/change/set_values.h"
#include "operations/config/config.h"
#include "operations/logs/kept_logs.h"
#include "operations/packing/packing.h"
#include "operations/preview/plan_details.h"
#include "operations/realize/deletion.h"
#include "operations/realize/realize.h"
#include "operations/record/defaults.h"
#include "operations/record/maintenance.h"
#include "operations/session/events.h"
#include "operations/session/lease.h"
#include "operations/session/options.h"
#include "operations/session/recording.h"
#include "operations/shared/shared.h"
#include "operations/status/report.h"
#include "operations/team/sharing.h"
#include "operations/transfer/transfer.h"
#include "operations/uses/uses.h"

/* Deployments of the same second get a counter at the end of their ids, up to this number. */
#define SAME_SECOND_MAX 1000

/* consensus-local-20260225-123456, with -2, -3, … from the second try on. */
static char *make_id(const char *topology, const char *provider, int64_t now_ms, unsigned attempt)
{
    char stamp[32];
    time_t seconds = (time_t)(now_ms / 1000);
    struct tm parts;
    gmtime_r(&seconds, &parts);
    strftime(stamp, sizeof stamp, "%Y%m%d-%H%M%S", &parts);
    return attempt < 2 ? text_format("%s-%s-%s", topology, provider, stamp)
                       : text_format("%s-%s-%s-%u", topology, provider, stamp, attempt);
}

/* Loads both plugins, and settles the values whose meaning only their schemas tell. */
static int load_pair(memories_context *context, memories_config *config, const struct plugin **topology,
                     const struct plugin **provider, memories_error **error)
{
    int failed = config_settle_pair(config, error);
    if (failed)
        return failed;

    memories_error *problems = NULL, *of_provider = NULL;
    *topology = context_topology(context, config->topology, config->config, &problems);
    *provider = context_provider(context, config->provider, config->config, &of_provider);
    error_chain(&problems, of_provider);
    if (problems)
        return error_move(error, problems);

    return FIRST_FAILURE(context_settle_typed(context, config, config->topology, config->provider, error),
                         defaults_choose(context, config, NULL, error),
                         packing_replace_paths(context, config, config->topology, config->provider, NULL, error));
}

int memories_validate(memories_context *context, const memories_config *given, char **json, memories_error **error)
{
    context_begin(context);
    PACKING(context, PACK_TO_LOOK);
    AUTO_ERROR memories_error *problem = NULL;
    AUTO_CONFIG memories_config *config = config_copy_to_deploy(given, &problem);
    const struct plugin *topology, *provider;
    if (!config || export_fill(context, config, &problem) || load_pair(context, config, &topology, &provider, &problem))
        return error_move(error, STEAL(problem));
    AUTO_FREE char *id = make_id(config->topology, config->provider, clock_now_ms(), 1);
    const struct call_environment environment = context_environment(context, id);
    AUTO_BLUEPRINT struct blueprint blueprint = { 0 };
    if (blueprint_plan(context, topology, provider, &environment, config, NULL, &blueprint, &problem) ||
        architecture_check(blueprint.config, blueprint.spec, provider->description, NULL, false, blueprint.notes,
                           &problem))
        return error_move(error, STEAL(problem));
    AUTO_JSON json_object *answer = json_object_new_object();
    bool has_accounts = json_get_bool(provider->description, "accounts", true);
    int failed = (!has_accounts && bootstrap_settle_users(blueprint.spec, NULL, NULL, blueprint.notes)) ||
                 json_fill(answer, JSON_BOOL("valid", true), JSON_TEXT("topology", config->topology),
                           JSON_TEXT("provider", config->provider), JSON_REF("notes", blueprint.notes));
    if (!failed && json)
        failed = !(*json = json_text(answer));
    return failed ? error_no_memory(error) : 0;
}

char *memories_schema(memories_context *context, const char *topology, const char *provider, memories_error **error)
{
    context_begin(context);
    const struct plugin *topology_plugin = context_topology(context, topology, NULL, error);
    const struct plugin *provider_plugin = topology_plugin ? context_provider(context, provider, NULL, error) : NULL;
    AUTO_JSON json_object *config =
        provider_plugin ? config_schema_combine(topology_plugin->description, provider_plugin->description, error)
                        : NULL;
    AUTO_JSON json_object *file = config ? config_schema_file(topology, provider, config, error) : NULL;
    char *text = file ? json_pretty(file) : NULL;
    return file && !text ? error_null(error) : text;
}

/* Whether a deployment has this id or name, or once had this id: the audit trails of two deployments must not mix. */
static bool id_is_used(memories_context *context, const char *id)
{
    if (shared_knows(context, id))
        return true;
    struct store *store = context->store;
    AUTO_JSON json_object *trail = store_audit_list(store, id, STORE_ALL, NULL);
    AUTO_JSON json_object *record = store_deployment_find(store, id, NULL);
    const char *name = record_name(record);
    return json_count(trail) || (record && !strcmp(record_id(record), id)) || (name && !strcmp(name, id));
}

static char *make_free_id(memories_context *context, const memories_config *config, memories_error **error)
{
    struct store *store = context_store(context, error);
    int64_t now_ms = clock_now_ms();
    for (unsigned attempt = 1; store && attempt <= SAME_SECOND_MAX; attempt++) {
        AUTO_FREE char *id = make_id(config->topology, config->provider, now_ms, attempt);
        if (!id)
            error_no_memory(error);
        if (!id || !id_is_used(context, id))
            return STEAL(id);
    }
    if (store)
        error_set(error, MEMORIES_CONFLICT,
                  "can't generate a deployment id: %d deployments were already created within this "
                  "second",
                  SAME_SECOND_MAX);
    return NULL;
}

/* What the backup has built and pinned stays valid, also with a configuration from a file. */
static int keep_rebuild_of_backup(memories_config *config, memories_error **error)
{
    AUTO_BACKUP_FILE struct backup_file file = { .fd = -1 };
    int failed = backup_source_read(config->backup_file, &file, error);
    if (failed)
        return failed;
    return rebuild_keep(config->config, json_get(file.header, "config")) ? error_no_memory(error) : 0;
}

/* The new deployment runs the ready images that have served with its data, wherever their tags point now. */
static int inherit_pins(const memories_config *config, struct blueprint *blueprint, memories_error **error)
{
    AUTO_BACKUP_FILE struct backup_file file = { .fd = -1 };
    int failed = config->backup ? backup_source_read(config->backup_file, &file, error) : 0;
    if (failed)
        return failed;

    json_object *of_predecessor = pending_get(blueprint->predecessor, PENDING_TOOLS);
    blueprint->pins = surroundings_select_pins(config->backup ? json_get_object(file.header, "pins") : of_predecessor);
    return blueprint->pins ? 0 : error_no_memory(error);
}

static int warn_of_version(json_object *header, const struct plugin *plugin, json_object *notes)
{
    const char *kind = plugin_kind_name(plugin->kind);
    const char *original = json_get_string(json_get(header, "plugin_versions"), kind);
    if (!original || !json_says(header, kind, plugin->name) || text_equals(original, plugin->version))
        return 0;

    AUTO_FREE char *text =
        text_format("the backup's deployment was set up by %s %s %s, but version %s is installed, so node counts and "
                    "other settings that the configuration omits may differ",
                    kind, plugin->name, original, plugin->version);
    return notes_warn(notes, NULL, text);
}

/* A backup contains no design, so the installed plugins make a new one. */
static int warn_of_versions(const memories_config *config, const struct plugin *topology, const struct plugin *provider,
                            json_object *notes, memories_error **error)
{
    AUTO_BACKUP_FILE struct backup_file file = { .fd = -1 };
    int failed = backup_source_read(config->backup_file, &file, error);
    if (failed)
        return failed;

    failed = warn_of_version(file.header, topology, notes) || warn_of_version(file.header, provider, notes);
    return failed ? error_no_memory(error) : 0;
}

/* The caller's configuration as a new deployment gets it: with the values that it refers to, and its backup open. */
static memories_config *complete(memories_context *context, const memories_config *given, memories_error **error)
{
    AUTO_CONFIG memories_config *config = config_copy_to_deploy(given, error);
    if (!config || export_fill(context, config, error))
        return NULL;
    if (maintenance_keep(config->config, NULL))
        return error_null(error);
    if (!config->backup)
        return STEAL(config);

    if (!config->backup_file)
        config->backup_file = memories_backup_file_open(context, config->backup, error);
    return !config->backup_file || keep_rebuild_of_backup(config, error) ? NULL : STEAL(config);
}

/* A backup of another topology is replaced by one of the deployment's own. */
static int convert_backup(struct session *session, memories_config *config, const struct blueprint *blueprint,
                          uint32_t flags, memories_error **error)
{
    const struct transfer_target target = { config->config, blueprint->spec, .is_new = true };
    memories_backup_file *converted = transfer_convert(session, &target, config->backup_file, flags, error);
    if (!converted)
        return MEMORIES_FAILED;

    memories_backup_file_free(config->backup_file);
    config->backup_file = converted;
    return 0;
}

/* How the nodes will be entered follows from the record, which is not written yet. */
static int check_restore(struct session *session, memories_config *config, const struct blueprint *blueprint,
                         uint32_t flags, memories_error **error)
{
    if (convert_backup(session, config, blueprint, flags, error))
        return MEMORIES_FAILED;

    session->record = blueprint_new_record(blueprint, session->id, config, "deploying");
    int failed = session->record
                     ? restore_method_of(session)->check(session, blueprint->spec, config->backup_file, error)
                     : error_no_memory(error);
    json_object_put(STEAL(session->record));
    return failed;
}

static int plan_new(memories_context *context, const char *id, const struct plugin *topology,
                    const struct plugin *provider, memories_config *config, struct blueprint *blueprint,
                    memories_error **error)
{
    if (!config->backup && secret_entries_require(context, config, blueprint->secrets, error))
        return MEMORIES_INVALID;

    const struct call_environment environment = context_environment(context, id);
    int failed =
        FIRST_FAILURE(blueprint_begin(context, topology, provider, &environment, config, NULL, blueprint, error),
                      uses_read(blueprint, context, config->name, config, error),
                      blueprint_plan_request(&environment, config, blueprint, error),
                      offsite_check_config(context, topology, provider, config->config, error),
                      inherit_pins(config, blueprint, error));

    if (!failed && config->backup)
        failed = FIRST_FAILURE(backup_secrets_adopt(context, id, config, blueprint->secrets, error),
                               warn_of_versions(config, topology, provider, blueprint->notes, error));
    return failed;
}

/* Designs a new deployment: a session and a blueprint, under an id that is free, which the provider checks too. The
 * configuration is checked before the provider is opened, because opening it may need credentials. */
static struct session *design(memories_context *context, memories_config *config, uint32_t flags,
                              struct blueprint *blueprint, memories_error **error)
{
    const struct plugin *topology, *provider;
    if (load_pair(context, config, &topology, &provider, error) ||
        (config->backup && transfer_check(topology, provider, config->config, config->backup_file, error)))
        return NULL;
    AUTO_FREE char *id = make_free_id(context, config, error);
    struct session *session = NULL;
    if (id && !plan_new(context, id, topology, provider, config, blueprint, error))
        session = session_new(context, id, config->name, config->topology, config->provider, config->config, error);
    if (session) {
        session_set_reason(session, FOR_DEPLOY);
        if (!sharing_put_machine(session, blueprint, error) &&
            !blueprint_lower(provider, session->instance, &session->environment, NULL, blueprint, error) &&
            !(config->backup && check_restore(session, config, blueprint, flags, error)))
            return session;
    }
    blueprint_clear(blueprint);
    session_free(session);
    return NULL;
}

struct session *deploy_design(memories_context *context, memories_config *config, struct blueprint *blueprint,
                              memories_error **error)
{
    if (blueprint->predecessor && rebuild_keep(config->config, record_config(blueprint->predecessor)))
        return error_null(error);
    if (maintenance_keep(config->config, blueprint->predecessor))
        return error_null(error);
    return export_fill(context, config, error) ? NULL : design(context, config, 0, blueprint, error);
}

char *memories_plan(memories_context *context, const memories_config *given, memories_error **error)
{
    context_begin(context);
    PACKING(context, PACK_TO_LOOK);
    AUTO_CONFIG memories_config *config = complete(context, given, error);
    if (!config)
        return NULL;
    AUTO_BLUEPRINT struct blueprint blueprint = { 0 };
    AUTO_SESSION struct session *session = design(context, config, MEMORIES_ALLOW_DATA_LOSS, &blueprint, error);
    return session ? session_plan_text(session, &blueprint, NULL, error) : NULL;
}

static int put_set_values(const struct session *session, const memories_config *config, json_object *record,
                          memories_error **error)
{
    AUTO_SET_VALUES struct set_values values = { 0 };
    if (set_values_follow(session, config, config->config, &values, error))
        return MEMORIES_FAILED;
    return set_values_put(&values, record, record) ? error_no_memory(error) : 0;
}

/* Designs the deployment and puts it on record, under an id that is free. The session has the lease. */
static struct session *design_and_record(memories_context *context, memories_config *config, uint32_t flags,
                                         struct blueprint *blueprint, memories_error **error)
{
    for (;;) {
        struct session *session = design(context, config, flags, blueprint, error);
        if (!session)
            return NULL;
        AUTO_JSON json_object *record = blueprint_new_record(blueprint, session->id, config, "deploying");
        AUTO_ERROR memories_error *problem = NULL;
        int failed = record && !session_put_sources(session, record) ? 0 : error_no_memory(&problem);
        if (!failed && releases_put_first_origin(session, record))
            failed = error_no_memory(&problem);
        if (!failed)
            failed = archiver_put_takeover(record, record, flags, &problem);
        if (!failed)
            failed = put_set_values(session, config, record, &problem);
        if (!failed && config->backup)
            failed = restore_put_wanted(session, record, config->backup_file, &problem);
        if (!failed && !session_begin(session, record, &problem))
            return session;
        if (config->backup)
            restore_drop_wanted(session, record, config->backup_file);
        /* another process has taken the id in the meantime */
        bool is_used = memories_error_code(problem) == MEMORIES_CONFLICT && id_is_used(context, session->id);
        session_free(session);
        blueprint_clear(blueprint);
        if (!is_used) {
            error_move(error, STEAL(problem));
            return NULL;
        }
    }
}

/* Removes advice on how to go on with a deployment that does not exist any more. logs: the file that its logs were
 * copied to, or NULL. */
static void advise_removed(const char *logs, memories_error **error)
{
    for (memories_error **one = error; one && *one; one = &(*one)->next) {
        if ((*one)->hint_needs_deployment) {
            free(STEAL((*one)->hint));
            (*one)->hint_needs_deployment = false;
            error_hint(one, "the failed deployment has been removed%s%s; to investigate, deploy with --keep-on-failure",
                       logs ? ", its logs are kept in " : "", logs ? logs : "");
        } else if ((*one)->output && logs) {
            AUTO_FREE char *advice = STEAL((*one)->hint);
            error_hint(one, "%s%sits logs are kept in %s", advice ? advice : "", advice ? "; " : "", logs);
        }
        free(STEAL((*one)->deployment_id));
    }
}

/* Removes everything that a failed first deployment created. The caller gets the first error. */
static void roll_back(struct session *session, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    session_say(session, MEMORIES_EVENT_PHASE, "roll back", "removing the resources that were created");
    session_set_timeout(session, 0);
    AUTO_FREE char *logs = kept_logs_save(session, *error);
    if (!session_set_goal(session, "deleted", "deleting", &problem) && !session_realize(session, true, &problem)) {
        advise_removed(logs, error);
        return;
    }
    AUTO_FREE char *left = deletion_list_left(session);
    memories_error *more = NULL;
    error_set(&more, memories_error_code(problem), "removing the failed deployment also failed; remaining: %s",
              left ? left : "?");
    error_cause(&more, "%s", memories_error_message(problem));
    error_hint(&more, "finish with: memories delete %s", session->id);
    error_chain(&more, STEAL(problem));
    error_chain(error, more);
}

memories_deployment *memories_deploy(memories_context *context, const memories_config *given, uint32_t flags,
                                     memories_error **error)
{
    PACKING(context, PACK_TO_KEEP);
    packing_remember_secrets(context, given);
    const uint32_t used =
        MEMORIES_KEEP_ON_FAILURE | MEMORIES_TAKE_OVER_ARCHIVE | MEMORIES_LEAVE_ARCHIVE | MEMORIES_ALLOW_DATA_LOSS;
    AUTO_CONFIG memories_config *config =
        context_begin_change(context, flags, used, error) ? NULL : complete(context, given, error);
    if (!config)
        return NULL;
    AUTO_ERROR memories_error *problem = NULL;
    struct blueprint blueprint = { 0 };
    AUTO_SESSION struct session *session = design_and_record(context, config, flags, &blueprint, error);
    if (!session)
        return NULL;
    session_audit(session, "deploy", session_shown_config(session, config->config));
    session_say_notes(session, blueprint.notes);
    unattended_say(session, NULL);
    blueprint_clear(&blueprint);

    memories_deployment *deployment = NULL;
    int failed = session_realize(session, !(flags & MEMORIES_NO_WAIT), &problem);
    if (!failed)
        deployment = outcome_of(session->record, &problem);
    else if (session->lease && failed != MEMORIES_CANCELLED && failed != MEMORIES_BUSY &&
             !(flags & MEMORIES_KEEP_ON_FAILURE))
        roll_back(session, &problem);
    error_move(error, STEAL(problem));
    return deployment;
}
