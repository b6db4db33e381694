/* care_change.c - an update of nothing but the keys healing, backup, notify and protect, see update.h */
#include "operations/change/update.h"

#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/blueprint/omitted_parts.h"
#include "operations/change/last_good.h"
#include "operations/change/releases.h"
#include "operations/config/care_keys.h"
#include "operations/preview/differences.h"
#include "operations/preview/plan_details.h"
#include "operations/record/care.h"
#include "operations/session/events.h"
#include "operations/session/recording.h"

static json_object *other_keys(const struct session *session, json_object *config)
{
    return care_keys_without(config, session->topology->description, session->provider->description);
}

int care_change_design(struct session *session, const struct update *update, struct blueprint *blueprint,
                       memories_error **error)
{
    json_object *record = session->record, *recorded = record_config(record);
    bool has_same_keys = json_same_members(recorded, update->config);
    if (update->reason != FOR_UPDATE || update->drift || !record_is_at_rest(record) ||
        (has_same_keys && !update->secrets))
        return 0;
    json_object *archive = care_archive_key(update->config); /* that is the nodes' business */
    if (!json_equal(archive, care_archive_key(recorded)) || (archive && update->secrets) || update->takeover)
        return 0;
    AUTO_JSON json_object *before = other_keys(session, recorded), *after = other_keys(session, update->config);
    if (!before || !after)
        return error_no_memory(error);
    if (!json_equal(before, after))
        return 0;
    const memories_config config = { .file = (char *)update->file,
                                     .config = update->config,
                                     .secrets = update->secrets };
    int failed = blueprint_with_care(session->topology, session->provider, record, &config, blueprint, error);
    if (!failed)
        failed = omitted_parts_check_agent(session->context, session->topology, session->provider, blueprint, error);
    if (failed)
        return failed;
    AUTO_JSON json_object *design = blueprint_design(blueprint);
    AUTO_JSON json_object *marked = config_changes_mark_secrets(after, record_secrets(record), blueprint->secrets);
    if (!design || !marked)
        return error_no_memory(error);
    blueprint->only_care = json_equal(marked, after) && !releases_are_same(record, design);
    return 0;
}

int care_change_record(struct session *session, const struct update *update, const struct blueprint *blueprint,
                       memories_error **error)
{
    AUTO_JSON json_object *changes = json_object_new_object();
    if (record_set_config(changes, json_ref(blueprint->config)) ||
        record_set_secrets(changes, json_ref(blueprint->secrets)) || session_put_sources(session, changes) ||
        set_values_put(update->set_values, changes, session->record))
        return error_no_memory(error);
    session_say_new_notes(session, blueprint->notes);
    plan_details_say(session, blueprint);
    int failed = last_good_replace(session, update, blueprint, changes, error);
    if (failed)
        return failed;
    /* The nodes run what has worked before, so there is nothing to try. */
    if (pending_put(changes, session->record, PENDING_UNTRIED, NULL) ||
        pending_put(changes, session->record, PENDING_ROLLED_BACK, NULL))
        return error_no_memory(error);
    return session_update(session, STEAL(changes), error);
}
