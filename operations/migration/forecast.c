/* forecast.c - whether a migration can work, and what it will do; see migration.h */
#include "core/base/json.h"
#include "operations/backup/node_data.h"
#include "operations/backup/restore.h"
#include "operations/backup/restore_record.h"
#include "operations/bootstrap/shipment.h"
#include "operations/migration/endpoints.h"
#include "operations/migration/migration.h"
#include "operations/migration/survey.h"
#include "operations/record/find.h"
#include "operations/session/recording.h"
#include "operations/shared/shared.h"
#include "operations/uses/uses.h"

/* What the parts of the pause take. */
struct pace {
    int64_t restart_s;  /* the source stops, and the target starts */
    int64_t logins_s;   /* that is done on other machines */
    int64_t services_s; /* a cluster's manager starts its services */
    int64_t install_s;  /* a host becomes a node */
    int64_t build_s;    /* an image is built */
    int64_t bytes_per_s, files_per_s;
};

/* With hosts that have their packages, in one data centre with this machine. */
static const struct pace usual = { 2, 8, 10, 4, 5, 20 << 20, 2000 };
/* With packages to download, and data that pass a home's link twice. */
static const struct pace slow = { 15, 20, 40, 60, 120, 2 << 20, 200 };

/* It leaves room for a suffix. */
#define NAME_STEM_MAX 48

/* ---- The source ---- */

/* No transaction spans two shared deployments, so both could end up with the name, or in charge. */
static int refuse_shared(const struct session *source, memories_error **error)
{
    static const char remaining[] = "run `memories state leave`, migrate, and then share the new deployment with "
                                    "`memories state join ADDRESS` and `memories state push`";
    if (store_is_shared(source->store)) {
        error_set(error, MEMORIES_UNSUPPORTED, "%s can't be migrated while it is in the shared state", source->id);
        error_hint(error, "run `memories state pull` for it and for each deployment that it uses; then %s", remaining);
        return MEMORIES_UNSUPPORTED;
    }
    if (!shared_is_configured(source->context))
        return 0;

    return error_with_hint(error, MEMORIES_UNSUPPORTED, remaining,
                           "%s can't be migrated while this machine creates new deployments in a shared state",
                           source->id);
}

static int check_authority(struct session *source, memories_error **error)
{
    if (secrets_rotation(source->secrets) == ROTATION_NONE && secrets_have_authority(source->secrets))
        return 0;
    error_set(error, MEMORIES_CONFLICT, "the certificate authority of %s is lost, or is being rotated", source->id);
    error_hint(error, "first run: memories rotate %s%s", source->id,
               secrets_have_authority(source->secrets) ? "" : " --ca");
    return MEMORIES_CONFLICT;
}

static int check_users(struct session *source, memories_error **error)
{
    AUTO_JSON json_object *users = uses_find_users(source);
    json_each(users, user)
        if (json_has_string(json_get(uses_get(record_spec(user), "used"), "names"), source->id))
            return error_with_hint(
                error, MEMORIES_CONFLICT,
                "in the configuration of the deployment that uses this one, replace this deployment's id "
                "under the key `uses` with the deployment's name, and apply the change with `memories update`",
                "%s refers to %s by its id, but the new deployment gets a different id", uses_name_of(user),
                source->id);
    return users ? 0 : error_no_memory(error);
}

int migration_check_source(struct session *source, const char *topology, memories_error **error)
{
    if (text_equals(topology, source->topology->name))
        return error_with_hint(error, MEMORIES_INVALID, "change the deployment with: memories update ID FILE",
                               "%s already has the topology %s", source->id, topology);
    if (!restore_has_files(source->topology))
        return error_with_hint(error, MEMORIES_UNSUPPORTED,
                               "back up the deployment, and deploy the backup: memories deploy FILE --from "
                               "BACKUP",
                               "only a standalone deployment can be migrated, but the topology of %s is %s", source->id,
                               source->topology->name);

    return FIRST_FAILURE(refuse_shared(source, error), session_refuse_deleted(source, error),
                         session_require_running(source, error), uses_require_rest(source, error),
                         restore_check_provider(source->provider, error), check_authority(source, error),
                         check_users(source, error), restore_method_of(source)->check_halt(source, error));
}

/* ---- The forecast ---- */

/* NAME-SUFFIX, with a number if that is taken. 0 or non-zero. */
static int put_free_name(struct session *source, const char *suffix, json_object *forecast, const char *member)
{
    const char *name = record_name(source->record);
    for (unsigned number = 1; name; number++) {
        AUTO_FREE char *stem = text_format("%.*s-%s", NAME_STEM_MAX, name, suffix);
        AUTO_FREE char *numbered = stem ? text_format("%s-%u", stem, number) : NULL;
        if (!numbered)
            return MEMORIES_NO_MEMORY;

        const char *candidate = number == 1 ? stem : numbered;
        AUTO_JSON json_object *holder = find_record(source->context, candidate, NULL);
        if (!text_equals(record_name(holder), candidate))
            return json_set_string(forecast, member, candidate);
    }
    return 0;
}

/* Otherwise the application keeps all its data elsewhere, and going back loses nothing. */
static bool stores_data(const struct session *source, json_object *spec)
{
    json_each(json_get_array(spec, "services"), service)
        if (json_count(json_get(service, "volumes")) &&
            !text_begins_with(json_get_string(service, "name"), "memories-"))
            return true;
    return record_own_program(source->record);
}

/* Nodes on this machine whose data are files would serve without them; they start within seconds anyway. */
static bool can_build_beside(const struct session *target, const struct blueprint *design)
{
    if (node_data_are_here(target->provider) && !restore_is_live(target->topology))
        return false;
    return json_count(json_get(design->choices, "inherited")) < json_count(json_get(design->spec, "nodes"));
}

static int64_t estimate_pause_s(const struct session *target, const struct blueprint *design, json_object *found,
                                const struct pace *pace)
{
    int64_t seconds = pace->restart_s + json_get_int(found, "bytes", 0) / pace->bytes_per_s +
                      json_get_int(found, "files", 0) / pace->files_per_s;
    if (!node_data_are_here(target->provider))
        seconds += pace->logins_s;
    if (restore_is_live(target->topology))
        seconds += pace->services_s;
    if (json_count(json_get(design->choices, "inherited")) && !node_data_are_here(target->provider))
        seconds += pace->install_s;

    json_object *first = shipment_of(json_at(json_get(design->spec, "nodes"), 0));
    if (!can_build_beside(target, design) && shipment_builds(first))
        seconds += pace->build_s;
    return seconds;
}

static int put_users(struct session *source, json_object *forecast)
{
    AUTO_JSON json_object *users = uses_find_users(source);
    json_object *names = json_set_new_array(forecast, "users");
    int failed = !users || !names;
    json_each_while(users, user, !failed)
        failed = json_add_string(names, uses_name_of(user));
    return failed;
}

static int check_target(const struct session *source, const struct session *target, const struct blueprint *design,
                        memories_error **error)
{
    const struct transfer_side from =
        transfer_side_of_spec(source->topology->name, record_config(source->record), record_spec(source->record));
    const struct transfer_side to = transfer_side_of_spec(target->topology->name, design->config, design->spec);
    if (transfer_content_of(from, to) == TRANSFER_NOTHING)
        return error_with_hint(
            error, MEMORIES_INVALID,
            "give the new configuration the same `server` or `workload` section that the old deployment "
            "has",
            "the data of %s can't be transferred to this configuration", source->id);

    if (transfer_note_changes(from, to, true, design->notes))
        return error_no_memory(error);
    return restore_is_live(target->topology) ? 0 : restore_check_provider(target->provider, error);
}

json_object *migration_forecast(struct session *source, struct session *target, const struct blueprint *design,
                                memories_error **error)
{
    if (check_target(source, target, design, error))
        return NULL;

    const struct transfer_target wanted = { design->config, design->spec, .is_new = true };
    AUTO_JSON json_object *found = survey_take(source, target, &wanted, error);
    if (!found)
        return NULL;

    bool keeps_endpoints;
    if (endpoints_compare(source->record, design, &keeps_endpoints))
        return error_null(error);

    json_object *inherited = json_get(design->choices, "inherited"), *losses = json_get(found, "losses");
    AUTO_JSON json_object *forecast = json_build(
        JSON_TEXT("previous_id", source->id), JSON_OPTIONAL_TEXT("name", record_name(source->record)),
        JSON_TEXT("topology", target->topology->name), JSON_REF("data_bytes", json_get(found, "bytes")),
        JSON_INT("expected_pause_s", estimate_pause_s(target, design, found, &usual)),
        JSON_INT("slow_pause_s", estimate_pause_s(target, design, found, &slow)),
        JSON_BOOL("keeps_address", json_count(inherited) && keeps_endpoints), JSON_OPTIONAL_REF("inherited", inherited),
        JSON_BOOL("builds_beside", can_build_beside(target, design)),
        JSON_BOOL("has_data", stores_data(source, design->spec)), JSON_NEW("losses", transfer_name_losses(losses)),
        JSON_NEW("announced", json_keys(losses)));
    if (!forecast || put_users(source, forecast) || put_free_name(source, "previous", forecast, "source_name") ||
        put_free_name(source, "next", forecast, "target_name"))
        return error_null(error);
    return STEAL(forecast);
}
