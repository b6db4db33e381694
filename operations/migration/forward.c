/* forward.c - the phases from the source to the target, see steps.h */
#include "common/base/clock.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "operations/archive/source.h"
#include "operations/archiver/archiver.h"
#include "operations/backup/backup_output.h"
#include "operations/backup/node_data.h"
#include "operations/backup/restore.h"
#include "operations/backup/restore_record.h"
#include "operations/backup/surroundings.h"
#include "operations/converge/run.h"
#include "operations/migration/steps.h"
#include "operations/migration/survey.h"
#include "operations/node/private_store.h"
#include "operations/node/watchdog.h"
#include "operations/pki/sites.h"
#include "operations/realize/create.h"
#include "operations/realize/realize.h"
#include "operations/realize/ship.h"
#include "operations/session/events.h"
#include "operations/session/options.h"
#include "operations/session/recording.h"
#include "operations/session/resources.h"
#include "operations/session/secrets.h"
#include "operations/session/topology_request.h"
#include "operations/uses/uses.h"

/* ---- While the source serves ---- */

/* A certificate that is not found costs an order, during which its names are not served. */
static int inherit_chains(struct session *source, struct session *target, memories_error **error)
{
    json_object *orders = sites_orders_in(record_spec(target->record));
    if (!json_count(orders) || !json_count(sites_orders_in(record_spec(source->record))))
        return 0;

    AUTO_JSON json_object *resources = session_recorded(source, error);
    if (!resources)
        return MEMORIES_FAILED;

    AUTO_JSON json_object *records = private_store_read_certificates(source, json_find_having(resources, "node"));
    json_each(orders, order) {
        int failed = secrets_inherit_chain(target->secrets, json_get_string(order, "id"), records, error);
        if (failed == MEMORIES_NOT_FOUND)
            session_printf(target, MEMORIES_EVENT_WARNING, "migrate",
                           "%s has no certificate for the domain names of the site %s, so a new certificate is ordered",
                           source->id, json_string_at(json_get(order, "names"), 0));
        else if (failed)
            return failed;
    }
    return 0;
}

/* A cloud's machines install their packages after they are created. Where nodes take their data over the network, only
 * the shipment waits for that. */
static int await_nodes(struct session *target, json_object *later, memories_error **error)
{
    return json_first_entry(later) || restore_is_live(target->topology) ? 0 : node_data_await(target, error);
}

/* later: {node: true} of those that have to wait for the source's addresses or ports. */
static int build_beside(struct session *target, json_object *later, memories_error **error)
{
    session_say(target, MEMORIES_EVENT_PHASE, "migrate", "creating the new deployment alongside the old deployment");
    return FIRST_FAILURE(ship_foresee(target, error), session_prepare_secrets(target, error),
                         reservation_make(target, error), create_all_except(target, later, error),
                         uses_enter(target, error), await_nodes(target, later, error), ship_all(target, error));
}

int forward_prepare(struct migration *migration, memories_error **error)
{
    struct session *target = migration->target;
    AUTO_JSON json_object *later = json_name_set(json_get(migration->journal, "inherited"), NULL);
    if (!later)
        return error_no_memory(error);

    session_set_reason(target, FOR_DEPLOY);
    int failed = FIRST_FAILURE(secrets_inherit(target->secrets, migration->source->secrets, error),
                               inherit_chains(migration->source, target, error));
    if (!failed && json_get_bool(migration->journal, "builds_beside", false))
        failed = build_beside(target, later, error);
    return failed ? failed : forward_copy(migration, error);
}

/* ---- While nothing serves ---- */

/* The services stay off, also after a boot, until the main path runs for the source. */
static int hold_services(struct session *source, memories_error **error)
{
    json_object *state = restore_new_state(source, "read", NULL, NULL);
    if (!state)
        return error_no_memory(error);
    return FIRST_FAILURE(session_set_pending(source, PENDING_RESTORING, state, error),
                         node_data_insist(source, "hold", NULL, error));
}

static int halt_source(struct migration *migration, memories_error **error)
{
    struct session *source = migration->source;
    session_set_reason(source, FOR_STOP);
    if (migration_phase_of(migration->journal) == MIGRATION_PREPARE) {
        archiver_drain(source);
        if (json_set_int(migration->journal, "paused_at_ms", clock_now_ms()))
            return error_no_memory(error);
    }

    int failed = FIRST_FAILURE(watchdog_open(source, WATCHDOG_FINISH, &migration->watchdog, error),
                               handover_enter(migration, MIGRATION_COPY, error));
    if (failed)
        return failed;

    session_printf(source, MEMORIES_EVENT_PHASE, "migrate", "stopping %s: writes are paused from now on",
                   uses_name_of(source->record));
    if (node_data_are_here(source->provider))
        return session_run_engine(source, record_resources(source->record), true, error);
    return hold_services(source, error);
}

static int refuse_new_omissions(const struct migration *migration, json_object *omitted, memories_error **error)
{
    AUTO_JSON json_object *losses = json_object_new_object();
    if (surroundings_name_omitted(omitted, losses))
        return error_no_memory(error);
    return transfer_refuse_unannounced(losses, json_get(migration->journal, "announced"), error);
}

/* All that needs no pause is in the file before the source is halted. */
static int read_data(struct migration *migration, const char *path, memories_error **error)
{
    const struct memories_backup_options options = MEMORIES_BACKUP_OPTIONS_INIT;
    AUTO_BACKUP_OUTPUT struct backup_output output;
    int failed = backup_output_open(&output, migration->source, path, &options, error);
    output.is_private = true;
    return FIRST_FAILURE(failed, refuse_new_omissions(migration, output.lineage.omitted, error),
                         halt_source(migration, error), backup_data_read(migration->source, NULL, &output, error));
}

/* Leaves the target as `deploy --from` leaves a new record. */
static int order_restore(struct migration *migration, const char *path, memories_error **error)
{
    struct session *target = migration->target;
    const struct transfer_target wanted = { record_config(target->record), record_spec(target->record), .is_new = true,
                                            .announced = json_get(migration->journal, "announced") };
    AUTO_ERROR memories_error *problem = NULL;
    AUTO_BACKUP_SOURCE memories_backup_file *converted =
        survey_convert(migration->source, target, &wanted, path, &problem);
    if (!converted)
        return error_move(error, STEAL(problem));

    AUTO_JSON json_object *draft = json_object_new_object();
    int failed = FIRST_FAILURE(restore_method_of(target)->check(target, record_spec(target->record), converted, error),
                               restore_put_wanted(target, draft, converted, error));
    if (failed)
        return failed;

    /* The file is removed, so it must not count as the target's last backup. */
    json_object *state = pending_get(draft, PENDING_RESTORING);
    json_object_object_del(state, "origin");
    return session_set_pending(target, PENDING_RESTORING, json_ref(state), error);
}

int forward_copy(struct migration *migration, memories_error **error)
{
    AUTO_FD int lock = -1;
    AUTO_FREE char *parent = restore_directory(migration->source->context, error);
    AUTO_FREE char *directory = parent ? backup_private_directory(parent, &lock, error) : NULL;
    if (!directory)
        return MEMORIES_FAILED;

    AUTO_FREE char *path = text_format("%s/%s.backup", directory, migration->source->id);
    int failed = FIRST_FAILURE(path ? read_data(migration, path, error) : error_no_memory(error),
                               order_restore(migration, path, error));
    directory_remove(directory, NULL);
    return failed ? failed : handover_enter(migration, MIGRATION_START, error);
}

static int start_target(struct migration *migration, memories_error **error)
{
    if (record_has_goal(migration->target->record, "stopped")) {
        const char *name = uses_name_of(migration->target->record);
        error_set(error, MEMORIES_CONFLICT, "%s was stopped, so the migration can't be finished", name);
        error_hint(error, "start the deployment first: memories start %s", name);
        return MEMORIES_CONFLICT;
    }

    session_set_reason(migration->target, FOR_DEPLOY);
    int failed = session_realize(migration->target, true, error);
    if (failed)
        return failed;

    int64_t pause_ms = clock_now_ms() - json_get_int(migration->journal, "paused_at_ms", 0);
    failed = json_fill(migration->journal, JSON_INT("pause_ms", pause_ms),
                       JSON_TEXT("status", record_status(migration->target->record)));
    return failed ? error_no_memory(error) : 0;
}

/* A source that is not in the way is only held so far: to switch its machines off would prolong the pause. */
int forward_start(struct migration *migration, memories_error **error)
{
    bool is_in_the_way = migration->source && handover_shares_place(migration);
    return FIRST_FAILURE(is_in_the_way ? handover_vacate(migration, migration->source, error) : 0,
                         start_target(migration, error), handover_enter(migration, MIGRATION_FINISH, error));
}

/* Before the phase FINISH no other command can remove a service. So one that is absent has never had the data. */
static bool is_unserved(struct session *target)
{
    AUTO_JSON json_object *resources = session_recorded(target, NULL);
    AUTO_JSON json_object *status = resources ? session_topology_glance(target, resources, STATUS_FOR_MIGRATION) : NULL;
    return json_get_bool(status, "unserved", false);
}

/* Both restore methods start the programs in their phase "check". */
bool forward_may_have_writes(const struct migration *migration)
{
    enum migration_phase phase = migration_phase_of(migration->journal);
    if (!migration->target || !json_get_bool(migration->journal, "has_data", true))
        return false;
    if (phase == MIGRATION_PREPARE || phase == MIGRATION_COPY)
        return false;

    json_object *record = migration->target->record;
    if (pending_is_restoring(record, "wanted") || pending_is_restoring(record, "put"))
        return false;
    return phase != MIGRATION_START || !is_unserved(migration->target);
}

/* ---- When the target serves ---- */

static void say_missing_records(struct session *target, const char *verb, json_object *records, json_object *except)
{
    json_each(records, entry)
        if (!json_has(except, entry))
            session_printf(target, MEMORIES_EVENT_WARNING, "migrate", "%s the DNS record: %s %s %s", verb,
                           json_get_string(entry, "name"), json_get_string(entry, "type"),
                           json_get_string(entry, "value"));
}

static void say_address_changes(const struct migration *migration)
{
    struct session *target = migration->target;
    json_object *before = record_result(migration->source->record), *after = record_result(target->record);
    say_missing_records(target, "create", json_get(after, "dns_records"), json_get(before, "dns_records"));
    say_missing_records(target, "remove", json_get(before, "dns_records"), json_get(after, "dns_records"));
    if (handover_shares_place(migration) || json_count(json_get(after, "dns_records")))
        return;

    AUTO_FREE char *previous = json_join(json_get(before, "endpoints"), NULL, ", ", SIZE_MAX);
    session_printf(target, MEMORIES_EVENT_WARNING, "migrate",
                   "the address has changed: point the clients of %s, or their DNS record, to the address that "
                   "`memories env %s` prints",
                   previous ? previous : migration->source->id, uses_name_of(target->record));
}

static void say_pause(const struct migration *migration, const char *status)
{
    struct session *target = migration->target;
    const char *name = uses_name_of(target->record);
    double pause_s = (double)json_get_int(migration->journal, "pause_ms", 0) / 1000;
    if (text_equals(status, "running"))
        session_printf(target, MEMORIES_EVENT_WARNING, "migrate", "%s is serving again; writes paused for %.1f s", name,
                       pause_s);
    else
        session_printf(target, MEMORIES_EVENT_WARNING, "migrate",
                       "the new deployment %s has taken over after %.1f s, but is %s; for details, run: memories "
                       "status %s",
                       name, pause_s, status, name);
}

int forward_finish(struct migration *migration, memories_error **error)
{
    struct session *target = migration->target;
    int failed = json_get(migration->journal, "pause_ms") ? 0 : start_target(migration, error);
    if (failed)
        return failed;

    const char *status = json_get_string_or(migration->journal, "status", "running");
    say_pause(migration, status);
    if (migration->source)
        say_address_changes(migration);

    handover_update_users(target, json_get_string(migration->journal, "source"));
    handover_settle_stopped(migration->source);
    failed = handover_enter(migration, MIGRATION_DONE, error);
    if (failed)
        return failed;

    /* The store has "running" for a degraded deployment too. */
    return record_set_status(target->record, status) ? error_no_memory(error) : 0;
}
