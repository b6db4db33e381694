/* data_check.c - holds the data that a status tells of against the record, see data_check.h */
#include "operations/data/data_check.h"

#include <string.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/context/care_lock.h"
#include "operations/data/data_disks.h"
#include "operations/record/lineage.h"
#include "operations/session/events.h"
#include "operations/session/lineages.h"
#include "operations/session/options.h"
#include "operations/session/resources.h"
#include "operations/session/verdict.h"
#include "operations/shared/shared.h"

#define PATHS_NAMED 5

static bool tells_data(const struct session *session)
{
    return json_get_bool(session->topology->description, "tells_data", false);
}

bool data_check_is_possible(const struct session *session)
{
    return session->topology->ops.topology.status &&
           (tells_data(session) || json_get_bool(session->topology->description, "data_are_files", false));
}

/* ---- The copies ---- */

/* 66 is EX_NOINPUT. Plain files may be those of a user's program, whose exit codes mean what it likes. */
bool data_check_is_emptied(const struct session *session, json_object *program)
{
    return tells_data(session) && !json_get_bool(session->topology->description, "data_are_files", false) &&
           json_says(program, "exit", "exit 66");
}

json_object *data_check_emptied_nodes(const struct session *session, json_object *status)
{
    AUTO_JSON json_object *emptied = json_object_new_object();
    json_each(json_get_array(status, "programs"), program) {
        const char *node = json_get_string(program, "node");
        if (node && data_check_is_emptied(session, program) && json_set_bool(emptied, node, true))
            return NULL;
    }
    return STEAL(emptied);
}

/* Adds the nodes whose machines are in this state, unless a data disk has outlived them. */
static int add_nodes_in(const struct session *session, json_object *resources, enum resource_state state,
                        json_object *nodes)
{
    AUTO_JSON json_object *disks = data_disks_sound(session, resources);
    int failed = nodes && disks ? 0 : MEMORIES_NO_MEMORY;
    json_each(resources, resource) {
        const char *node = resource_node(resource);
        if (node && !json_get(disks, node) && resource_state(resource) == state &&
            session_type_is(session, resource, "is_node"))
            failed |= json_set_bool(nodes, node, true);
    }
    return failed;
}

/* The copies of a set that name their nodes, with what the core knows of them. */
static json_object *complete(json_object *told, json_object *bare, json_object *gone)
{
    AUTO_JSON json_object *copies = json_object_new_array();
    json_each(told, copy) {
        const char *node = json_get_string(copy, "node");
        bool is_bare = node && json_get(bare, node) && !json_get_string(copy, "lineage");
        if (node && json_get(gone, node) && json_set_bool(copy, "needs_machine", true))
            return NULL;
        if ((is_bare && json_set(copy, "lineage", NULL)) || (node && json_add(copies, json_ref(copy))))
            return NULL;
    }
    return STEAL(copies);
}

/* ---- The record ---- */

/* What is seen before work has ended may not be what it leaves. */
static bool may_adopt(const struct session *session, unsigned flags)
{
    const char *status = record_status(session->record);
    return flags & DATA_CHECK_AFTER_WORK || !strcmp(status, "running") || !strcmp(status, "starting");
}

/* Whether to read the marker on another machine. files: the recorded set, or NULL. */
static bool is_worth_a_login(const struct session *session, json_object *files, unsigned flags)
{
    /* Restored files have no marker, so their loss would go unnoticed until the next backup. */
    bool is_restored = session->options.reason == FOR_RESTORE || json_get(session->command.lineages, "origin");
    if (flags & (DATA_CHECK_LOG_IN | DATA_CHECK_SAW_LOST) || (flags & DATA_CHECK_AFTER_WORK && is_restored))
        return true;

    /* With earlier defaults, only a backup or a restore creates the marker. */
    if (!files && !verdict_is_strict(session->record))
        return false;

    bool is_listed = flags & (DATA_CHECK_SAW_FILES | DATA_CHECK_SAW_NO_FILES);
    bool has_kept = flags & DATA_CHECK_SAW_KEPT && marker_expects_kept(session->record);
    if (marker_lacks_kept(files) || (is_listed && has_kept != json_get_bool(files, "has_kept", false)))
        return true;

    bool had_files = json_get_bool(files, "has_files", false);
    if (flags & DATA_CHECK_SAW_FILES)
        return !had_files;
    return flags & DATA_CHECK_SAW_NO_FILES ? had_files : marker_is_emptied(files);
}

/* {name: copies}, as the topology tells them or else the marker. */
static json_object *find_copies(struct session *session, json_object *resources, json_object *status, unsigned flags)
{
    json_object *files = json_get(lineages_sets(session), MARKER_SET);
    bool may_create = may_adopt(session, flags) && (!json_get(files, "lineage") || lineage_is_lost(files));
    bool may_log_in = is_worth_a_login(session, files, flags);
    json_object *own = json_get_object(status, "data");
    AUTO_JSON json_object *told = own ? json_ref(own) : marker_tell(session, resources, may_create, may_log_in);
    AUTO_JSON json_object *bare =
        data_check_emptied_nodes(session, status); /* they can't tell that they have no data */
    AUTO_JSON json_object *gone = json_object_new_object(), *by_name = json_object_new_object();
    if (add_nodes_in(session, resources, RESOURCE_LOST, bare) ||
        add_nodes_in(session, resources, RESOURCE_LOST, gone) ||
        add_nodes_in(session, resources, RESOURCE_BROKEN, gone))
        return NULL;
    json_each_member(told, name, set) {
        if (json_set_new(by_name, name, complete(json_get_array(set, "copies"), bare, gone)))
            return NULL;
    }
    return told ? STEAL(by_name) : NULL;
}

/* Sets that a change has done away with. A loss ends so only by a person's new configuration. */
static void drop_unnamed(const struct session *session, json_object *sets, json_object *by_name)
{
    json_each_member(sets, name, set) {
        if (!json_get(by_name, name) && (!lineage_is_lost(set) || session_traits(session)->has_new_config))
            json_object_object_del(sets, name);
    }
}

/* The backup from which data were restored is their last one, until another is made. */
static int add_set(json_object *lineages, const char *name, json_object *set)
{
    json_object *origin = json_get(lineages, "origin");
    return json_set_optional_ref(set, "backup", origin) |
           json_set(json_ensure_object(lineages, "sets"), name, json_ref(set));
}

/* What is to be on record after this look. */
static json_object *observe(const struct session *session, json_object *by_name, unsigned flags)
{
    AUTO_JSON json_object *lineages = json_copy(session->command.lineages);
    json_each_member(by_name, name, copies) {
        json_object *known = json_get_object(json_get(lineages, "sets"), name);
        AUTO_JSON json_object *set = known ? json_ref(known) : json_object_new_object();
        if (!set || lineage_observe(set, copies, may_adopt(session, flags)))
            return NULL;
        bool may_have_dump =
            pending_get(session->record, PENDING_HELD); /* of a backup's hook, which removes it again */
        if (!may_have_dump && marker_observe(set, copies))
            return NULL;
        if (!known && json_get(set, "lineage") && add_set(lineages, name, set))
            return NULL;
    }
    if (flags & DATA_CHECK_AFTER_WORK) {
        drop_unnamed(session, json_get(lineages, "sets"), by_name);
        json_object_object_del(lineages, "origin");
    }
    return STEAL(lineages);
}

static void audit_losses(struct session *session, json_object *former)
{
    json_each_member(lineages_sets(session), name, set) {
        bool was_lost = lineage_is_lost(json_get(json_get(former, "sets"), name));
        if (lineage_is_lost(set) != was_lost)
            session_audit(session, was_lost ? "data found" : "data lost", json_object_new_string(name));
    }
}

/* In shared state a write costs several round trips. Who merely looks leaves it to changes and to the agent to record
 * that the data have grown. */
static bool can_wait(const struct session *session, json_object *observed)
{
    if (session->lease || !store_is_shared(session->store))
        return false;
    AUTO_JSON json_object *unmoved = json_copy(observed);
    json_each_member(json_get(unmoved, "sets"), name, set) {
        json_object *revision = json_get(json_get(lineages_sets(session), name), "revision");
        if (revision && json_set(set, "revision", json_ref(revision)))
            return false;
    }
    return json_equal(unmoved, session->command.lineages);
}

/* Returns what holds. That is `observed` also if it can't be recorded, as on a full disk; but not if somebody has
 * begun to change the data meanwhile. */
static json_object *record(struct session *session, json_object *observed)
{
    bool is_growth = can_wait(session, observed);
    if (is_growth && !care_lock_is_ours())
        return observed;
    AUTO_JSON json_object *former = json_ref(session->command.lineages);
    shared_mark_notes(session->store, is_growth);
    int failed = lineages_keep(session, observed, NULL);
    shared_mark_notes(session->store, false);
    if (!failed)
        audit_losses(session, former);
    return failed == MEMORIES_BUSY ? session->command.lineages : observed;
}

/* ---- The status ---- */

static int blame_members(json_object *status, json_object *set)
{
    const char *damage = json_get_string(set, "damage");
    AUTO_FREE char *why = damage ? text_format("its data has %s", damage)
                                 : strdup("this member's data differs from the data of other members");
    int failed = 0;
    json_each_string(json_get(set, "damaged"), node) {
        json_object *member = json_find(json_get_array(status, "members"), "name", node);
        if (json_get_bool(member, "healthy", false))
            failed |= json_set_bool(member, "reached", true) | verdict_blame(member, why);
    }
    return failed;
}

static char *describe_emptied(const char *id, json_object *set)
{
    AUTO_FREE char *paths = json_join(json_get(set, "lost_paths"), NULL, ", ", PATHS_NAMED);
    if (paths && *paths)
        return text_format("the files listed under `workload.keep` are gone from %%d/" MARKER_KEPT
                           " (%s); restore them with `memories restore %s FILE`, or accept the loss with "
                           "`memories exec %s -- rm " MARKER_KEPT_LIST "`",
                           paths, id, id);
    if (marker_lacks_kept(set))
        return text_format("the files listed under `workload.keep` are gone from %%d/" MARKER_KEPT
                           "; restore them with `memories restore %s FILE`, or accept the loss by recreating the kept "
                           "paths (`workload.keep`) in that directory",
                           id);
    return text_format("all files in the data directory are gone, except hidden files; restore them with `memories "
                       "restore %s FILE`, or accept the loss with `memories exec %s -- touch empty`",
                       id, id);
}

/* The application itself may have deleted its last file, so that does not count as a loss, which would block commands.
 */
static int report_present(const struct session *session, json_object *status, json_object *set)
{
    if (!marker_is_emptied(set)) {
        bool is_seen = json_get(set, "lineage") && lineage_best(set, json_get(set, "copies"));
        return is_seen ? verdict_note(status, PART_DATA, CONDITION_OK, NULL) : 0;
    }

    AUTO_FREE char *why = describe_emptied(session->id, set);
    const char *state = verdict_suspicion(session->record);
    if (json_says(status, "status", "stopped"))
        return verdict_note(status, PART_DATA, state, why);
    return verdict_report(status, PART_DATA, state, why);
}

/* Of many sets in trouble, the whole's message tells only of the first. */
static int report(const struct session *session, json_object *status, json_object *lineages, json_object *by_name)
{
    json_object *sets = json_get(lineages, "sets");
    AUTO_JSON json_object *data = sets ? json_copy(sets) : json_object_new_object();
    int failed = data ? 0 : MEMORIES_NO_MEMORY;
    int64_t losses = json_get_int(lineages, "losses", 0);
    bool is_told = false;
    json_each_member(by_name, seen, copies)
        failed |= json_set(json_ensure_object(data, seen), "copies", json_ref(copies));
    json_each_member(data, name, set) {
        if (!lineage_is_lost(set) && !json_get(set, "damaged")) {
            failed |= report_present(session, status, set);
            continue;
        }
        const char *damage = json_get_string(json_get(json_get(status, "data"), name), "damage");
        failed |= damage && json_get(set, "damaged") ? json_set_string(set, "damage", damage) : 0;
        const char *title = words_for_set(session->record, name);
        AUTO_FREE char *message =
            words_of_trouble(session->id, title, set, json_get(record_spec(session->record), "archive"));
        if (!message)
            return MEMORIES_NO_MEMORY;
        failed |= json_set_string(set, "message", message) | blame_members(status, set);
        if (is_told)
            failed |= verdict_note(status, PART_DATA, CONDITION_DEGRADED, message);
        else
            failed |= verdict_report(status, PART_DATA, CONDITION_DEGRADED, message);
        is_told = true;
        losses += lineage_is_lost(set) ? lineage_losses(set) : 0;
    }
    failed |= losses ? json_set_int(status, "losses", losses) : 0;
    json_object_object_del(status, "data");
    return failed || !json_first_entry(data) ? failed : json_set(status, "data", STEAL(data));
}

int data_check(struct session *session, json_object *resources, json_object *status, unsigned flags,
               memories_error **error)
{
    if (!data_check_is_possible(session) || (json_get(status, "data") && !tells_data(session)))
        return 0;
    if (lineages_are_suspended(session))
        return report(session, status, NULL, NULL) ? error_no_memory(error) : 0;
    if (!session->lease && record_is_leased(session->record))
        return report(session, status, session->command.lineages, NULL) ? error_no_memory(error) : 0;
    AUTO_JSON json_object *by_name = find_copies(session, resources, status, flags);
    AUTO_JSON json_object *observed = by_name ? observe(session, by_name, flags) : NULL;
    if (!observed || report(session, status, record(session, observed), by_name))
        return error_no_memory(error);
    return 0;
}
