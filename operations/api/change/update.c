/* update.c - memories_update and its plan */
#include <string.h>

#include <memories/backups.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/api/export.h"
#include "operations/api/outcome.h"
#include "operations/backup/offsite.h"
#include "operations/blueprint/rebuild.h"
#include "operations/change/change.h"
#include "operations/change/redesign.h"
#include "operations/change/rollback.h"
#include "operations/change/set_values.h"
#include "operations/change/update.h"
#include "operations/config/config.h"
#include "operations/node/private_store.h"
#include "operations/packing/packing.h"
#include "operations/preview/service_changes.h"
#include "operations/record/find.h"
#include "operations/record/migration.h"
#include "operations/session/events.h"
#include "operations/session/lease.h"
#include "operations/session/options.h"
#include "operations/session/protection.h"
#include "operations/session/recording.h"
#include "operations/session/resources.h"
#include "operations/session/versions.h"
#include "operations/status/outside_changes.h"

static int check_fixed(json_object *record, const memories_config *config, memories_error **error)
{
    const char *id = record_id(record), *provider = record_provider(record);
    static const char move[] =
        "to move a deployment to another environment: memories update ID --set " ENVIRONMENT_KEY "=NAME";
    if (!config->assignments && environment_require_same(config, record_config(record), id, move, error))
        return MEMORIES_INVALID;
    /* the deployment may be on another provider than its configuration names, see config_provider_for_all */
    const char *for_all = config_provider_for_all();
    bool is_redirected = for_all && !strcmp(for_all, provider);
    const struct {
        const char *what, *wanted, *present;
    } fixed[] = { { "topology", config->topology, record_topology(record) },
                  { "provider", is_redirected ? provider : config->provider, provider } };
    for (size_t i = 0; i < ARRAY_COUNT(fixed); i++) {
        if (!fixed[i].wanted || !strcmp(fixed[i].wanted, fixed[i].present))
            continue;
        error_set(error, MEMORIES_INVALID, "the %s of %s is %s and can't be changed to %s", fixed[i].what, id,
                  fixed[i].present, fixed[i].wanted);
        config_name_file(config, error);
        if (config->topology && !text_equals(config->topology, record_topology(record)))
            error_hint(error, "migrate to a new deployment with: memories migrate %s FILE", id);
        else
            error_hint(error, "deploy the configuration as a new deployment");
        return MEMORIES_INVALID;
    }
    return 0;
}

/* A shipment's answer has them too, but only after the files are packed. */
static void learn_node_passwords(memories_context *context, json_object *record)
{
    if (!private_files_need_node(context, record))
        return;

    AUTO_SESSION struct session *session = session_for_record(context, record, NULL);
    AUTO_JSON json_object *resources = session ? session_recorded(session, NULL) : NULL;
    json_object *node = json_find_having(resources, "node");
    if (node)
        json_replace(&context->packing->node_passwords, private_store_read(session, node, "cache.json"));
}

/* A session with the whole configuration that `config` means for the deployment, which is *wanted, a new reference. */
static struct session *open_update(memories_context *context, const char *id, memories_config *config,
                                   json_object **wanted, memories_error **error)
{
    AUTO_JSON json_object *record = config ? find_record(context, id, error) : NULL;
    *wanted = NULL;
    if (!record || check_fixed(record, config, error))
        return NULL;

    learn_node_passwords(context, record);
    *wanted = export_settle(context, config, record, error);
    if (!*wanted)
        return NULL;
    if (rebuild_keep(*wanted, record_config(record)))
        return error_null(error);

    return session_for_config(context, record, *wanted, error);
}

static bool changes_only_protection(const struct session *session, const memories_config *config, json_object *wanted)
{
    json_object *recorded = record_config(session->record);
    if (config->secrets || protection_is_in(session, wanted) == protection_is_in(session, recorded))
        return false;

    AUTO_JSON json_object *same = json_copy(wanted);
    return same && !protection_keep(session, same) && json_equal(same, recorded);
}

/* The way out of a failure may lose data, so the protection can be turned off while no other update would succeed. */
static memories_deployment *set_protection(struct session *session, json_object *wanted, memories_error **error)
{
    AUTO_JSON json_object *changes = json_object_new_object();
    if (record_set_config(changes, json_ref(wanted)))
        return error_null(error);
    if (session_update(session, STEAL(changes), error))
        return NULL;

    session_audit(session, "update", json_build(JSON_BOOL(PROTECT_KEY, protection_is_in(session, wanted))));
    session_unlock(session);
    return outcome_of(session->record, error);
}

/* Otherwise an older file, or an update that fails, would end the protection unnoticed. */
static int check_protection(const struct session *session, json_object *wanted, bool is_only_protection,
                            memories_error **error)
{
    bool is_asked = is_only_protection && json_get(wanted, PROTECT_KEY);
    if (is_asked || protection_is_in(session, wanted))
        return 0;
    return protection_refuse(session, "an update whose new configuration omits the key `protect`", error);
}

static int find_drift(struct session *session, json_object **drift, memories_error **error)
{
    AUTO_JSON json_object *recorded = session_refresh(session, error);
    *drift = recorded ? outside_changes_find(session, recorded, error) : NULL;
    return *drift ? 0 : MEMORIES_FAILED;
}

/* opened: the configuration that the session began with. If `config` consists of changes to the recorded one, they are
 * applied to what is on record now. New reference. */
static json_object *settle_locked(struct session *session, memories_config *config, json_object *opened, uint32_t flags,
                                  memories_error **error)
{
    AUTO_JSON json_object *wanted =
        config->assignments ? export_settle(session->context, config, session->record, error) : json_ref(opened);
    if (!wanted)
        return NULL;

    int failed =
        flags & MEMORIES_REBUILD ? rebuild_renew(wanted) : rebuild_keep(wanted, record_config(session->record));
    return failed ? error_null(error) : STEAL(wanted);
}

static memories_deployment *update_locked(struct session *session, memories_config *config, json_object *opened,
                                          uint32_t flags, memories_error **error)
{
    AUTO_JSON json_object *wanted = settle_locked(session, config, opened, flags, error);
    if (!wanted || (!json_equal(wanted, opened) && session_use_config(session, wanted, error)) ||
        offsite_check_config(session->context, session->topology, session->provider, wanted, error))
        return NULL;

    bool is_only_protection = changes_only_protection(session, config, wanted);
    if (check_protection(session, wanted, is_only_protection, error))
        return NULL;

    bool is_migrating = migration_refuse_work(session->record, is_only_protection ? NULL : error);
    if (is_only_protection && (is_migrating || !record_is_at_rest(session->record)))
        return set_protection(session, wanted, error);
    if (is_migrating)
        return NULL;

    AUTO_JSON json_object *drift = NULL;
    if (flags & MEMORIES_REPAIR && find_drift(session, &drift, error))
        return NULL;

    AUTO_SET_VALUES struct set_values set_values = { 0 };
    if (set_values_follow(session, config, wanted, &set_values, error))
        return NULL;

    const struct update update = { .reason = FOR_UPDATE,
                                   .config = wanted,
                                   .drift = drift,
                                   .secrets = config->secrets,
                                   .set_values = &set_values,
                                   .file = config->file,
                                   .is_rebuild = flags & MEMORIES_REBUILD,
                                   .takeover = flags & MEMORIES_TAKE_OVER_ARCHIVE,
                                   .roll_back = flags & (MEMORIES_ROLL_BACK | MEMORIES_ROLL_BACK_UNHEALTHY) };
    int64_t generation = record_generation(session->record);
    AUTO_JSON json_object *former_result = json_ref(record_result(session->record));
    AUTO_JSON json_object *before = update.takeover ? NULL : json_copy(session->record);
    AUTO_ERROR memories_error *problem = NULL;
    int failed = change_carry_out(session, &update, flags, &problem);
    bool was_refused = record_generation(session->record) == generation;
    if (!was_refused)
        rollback_if_due(session, false, &problem);
    service_changes_say_addresses(session, former_result);
    error_move(error, STEAL(problem));
    if (failed)
        return NULL;
    return outcome_since(session, before, "this configuration and these files are already deployed", error);
}

memories_deployment *memories_update(memories_context *context, const char *id, const memories_config *given,
                                     uint32_t flags, memories_error **error)
{
    PACKING(context, PACK_TO_KEEP);
    packing_remember_secrets(context, given);
    const uint32_t used = MEMORIES_ALLOW_DATA_LOSS | MEMORIES_ALLOW_DOWNGRADE | MEMORIES_ROLL_BACK |
                          MEMORIES_ROLL_BACK_UNHEALTHY | MEMORIES_TAKE_OVER_ARCHIVE | MEMORIES_REPAIR |
                          MEMORIES_REBUILD;
    if (context_begin_change(context, flags, used, error))
        return NULL;

    AUTO_CONFIG memories_config *config = config_copy(given, error);
    AUTO_JSON json_object *wanted = NULL;
    AUTO_SESSION struct session *session = open_update(context, id, config, &wanted, error);
    if (!session)
        return NULL;

    /* A migration bars other updates, but a protected deployment that it has retired must remain deletable. */
    if (changes_only_protection(session, config, wanted))
        session_pass_migration(session);
    if (session_lock(session, error) || session_refuse_deleted(session, error))
        return NULL;
    if (!(flags & MEMORIES_ALLOW_DOWNGRADE) && versions_check(session, error))
        return NULL;

    return update_locked(session, config, wanted, flags, error);
}

char *memories_plan_update(memories_context *context, const char *id, const memories_config *given,
                           memories_error **error)
{
    context_begin(context);
    PACKING(context, PACK_TO_LOOK);
    AUTO_CONFIG memories_config *config = config_copy(given, error);
    AUTO_JSON json_object *wanted = NULL;
    AUTO_SESSION struct session *session = open_update(context, id, config, &wanted, error);
    AUTO_SET_VALUES struct set_values set_values = { 0 };
    if (!session || set_values_follow(session, config, wanted, &set_values, error))
        return NULL;

    const struct update update = { .reason = FOR_UPDATE,
                                   .config = wanted,
                                   .secrets = config->secrets,
                                   .set_values = &set_values,
                                   .file = config->file };
    return redesign_plan_text(session, &update, error);
}
