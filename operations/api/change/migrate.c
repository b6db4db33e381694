/* migrate.c - memories_migrate: designs the deployment that takes another one's place; and the way back */
#include "core/base/argument.h"
#include "core/base/json.h"
#include "operations/api/change/deploy.h"
#include "operations/api/outcome.h"
#include "operations/change/releases.h"
#include "operations/config/config.h"
#include "operations/converge/admit.h"
#include "operations/migration/migration.h"
#include "operations/packing/packing.h"
#include "operations/session/events.h"
#include "operations/session/protection.h"
#include "operations/session/recording.h"
#include "operations/transfer/transfer.h"

/* The new deployment has the name and the environment of the one that it replaces. */
static int settle_config(const struct session *source, memories_config *config, memories_error **error)
{
    const char *name = record_name(source->record);
    if (config->backup || config->assignments)
        return error_set(error, MEMORIES_INVALID,
                         "a migration requires a complete configuration, and does not accept a backup in its place");
    if (config->name && !text_equals(config->name, name))
        return error_with_hint(
            error, MEMORIES_INVALID,
            "remove `name` from the configuration: the new deployment takes over the name of the old "
            "deployment",
            "the configuration has the name %s, which differs from the name of the deployment to "
            "migrate, %s",
            config->name, source->id);

    return FIRST_FAILURE(config_settle_pair(config, error),
                         environment_require_same(config, record_config(source->record), source->id,
                                                  "choose the deployment's environment with --env", error),
                         name ? memories_config_set_name(config, name, error) : 0);
}

static int refuse_losses(const struct session *source, json_object *losses, memories_error **error)
{
    AUTO_FREE char *list = json_join(losses, NULL, "; ", SIZE_MAX);
    error_set(error, MEMORIES_CONFLICT,
              "not all data of %s can be transferred to the new deployment; nothing was changed", source->id);
    error_cause(error, "%s", list ? list : "");
    error_hint(error, "change the configuration, or add --allow-data-loss to migrate without that data; the old "
                      "deployment keeps its data, except files that a container wrote outside its volumes");
    return MEMORIES_CONFLICT;
}

/* serving: the record of the new deployment; NULL for a dry run. */
static char *describe(json_object *forecast, json_object *notes, json_object *serving, memories_error **error)
{
    static const char *const foreseen[] = {
        "name",         "topology",      "previous_id", "data_bytes", "expected_pause_s",
        "slow_pause_s", "keeps_address", "users",       "losses",     NULL
    };
    static const char *const found[] = { "endpoints", "dns_records", NULL };
    AUTO_JSON json_object *result = json_build(
        JSON_OPTIONAL_TEXT("deployment_id", record_id(serving)), JSON_OPTIONAL_TEXT("status", record_status(serving)),
        JSON_OPTIONAL_REF("previous_name", json_get(forecast, "source_name")), JSON_REF("notes", notes),
        JSON_OPTIONAL_REF("pause_ms", json_get(pending_get(serving, PENDING_MIGRATION), "pause_ms")));
    if (!result || json_take_members(result, forecast, foreseen) ||
        json_take_members(result, record_result(serving), found))
        return error_null(error);
    return json_result(result, error);
}

static char *carry_out(struct session *source, struct session *target, const memories_config *config,
                       const struct blueprint *design, json_object *forecast, uint32_t flags, memories_error **error)
{
    json_object *losses = json_get(forecast, "losses");
    if (json_count(losses) && !(flags & MEMORIES_ALLOW_DATA_LOSS)) {
        refuse_losses(source, losses, error);
        return NULL;
    }

    AUTO_JSON json_object *record = blueprint_new_record(design, target->id, config, "deploying");
    if (!record || session_put_sources(target, record) || releases_put_first_origin(target, record))
        return error_null(error);

    session_say_notes(target, design->notes);
    json_each_string(losses, loss)
        session_printf(source, MEMORIES_EVENT_WARNING, "loss", "not transferred: %s", loss);
    session_printf(source, MEMORIES_EVENT_WARNING, "migrate",
                   "during the migration, writes will pause for about %d s (on slow hosts or networks, about %d "
                   "s), and the address %s",
                   (int)json_get_int(forecast, "expected_pause_s", 0), (int)json_get_int(forecast, "slow_pause_s", 0),
                   json_get_bool(forecast, "keeps_address", false) ? "stays" : "will change");
    AUTO_JSON json_object *serving = migration_begin(source, target, record, forecast, error);
    if (!serving)
        return NULL;
    return transfer_name_server(target, serving) ? error_null(error)
                                                 : describe(forecast, design->notes, serving, error);
}

static int check_protection(const struct session *source, const struct session *target, const struct blueprint *design,
                            memories_error **error)
{
    if (protection_is_in(target, design->config))
        return 0;
    return protection_refuse(source, "a migration whose new configuration omits the key `protect`", error);
}

char *memories_migrate(memories_context *context, const char *id, const memories_config *given, uint32_t flags,
                       memories_error **error)
{
    bool is_dry_run = flags & MEMORIES_MIGRATE_DRY_RUN;
    context_begin_writing(context);
    PACKING(context, is_dry_run ? PACK_TO_LOOK : PACK_TO_KEEP);
    if (argument_flags(flags, MEMORIES_MIGRATE_DRY_RUN | MEMORIES_ALLOW_DATA_LOSS, error))
        return NULL;
    packing_remember_secrets(context, given);

    AUTO_CONFIG memories_config *config = config_copy_to_deploy(given, error);
    AUTO_SESSION struct session *source = config ? session_find(context, id, error) : NULL;
    if (!source || (is_dry_run ? migration_refuse_work(source->record, error) : session_enter(source, error)))
        return NULL;
    if (!is_dry_run && protection_refuse_consent(source, flags, error))
        return NULL;
    if (settle_config(source, config, error) || migration_check_source(source, config->topology, error))
        return NULL;

    AUTO_JSON json_object *predecessor = json_ref(source->record); /* the forecast may read the record again */
    AUTO_BLUEPRINT struct blueprint design = { .secrets = json_ref(record_secrets(predecessor)),
                                               .predecessor = predecessor };
    AUTO_SESSION struct session *target = deploy_design(context, config, &design, error);
    if (!target || check_protection(source, target, &design, error))
        return NULL;

    AUTO_JSON json_object *forecast = migration_forecast(source, target, &design, error);
    if (!forecast)
        return NULL;

    if (is_dry_run)
        return describe(forecast, design.notes, NULL, error);
    return carry_out(source, target, config, &design, forecast, flags, error);
}

memories_deployment *memories_migrate_undo(memories_context *context, const char *id, uint32_t flags,
                                           memories_error **error)
{
    context_begin_writing(context);
    if (argument_flags(flags, MEMORIES_ALLOW_DATA_LOSS, error))
        return NULL;

    AUTO_SESSION struct session *session = session_find(context, id, error);
    AUTO_JSON json_object *serving = session ? migration_undo(session, flags, error) : NULL;
    return serving ? outcome_of(serving, error) : NULL;
}
