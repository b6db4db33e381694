/* backup_lineage.c - which data a backup has, see backup_output.h */
#include "operations/backup/backup_output.h"

#include <stdlib.h>

#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/data/data_check.h"
#include "operations/data/inventory.h"
#include "operations/data/outside_files.h"
#include "operations/record/lineage.h"
#include "operations/session/cancel.h"
#include "operations/session/resources.h"
#include "operations/session/topology_request.h"
#include "operations/status/inspect.h"

/* Whether a backup of this copy has all that the last one of the set had. */
static bool carries_on(json_object *set, json_object *source)
{
    return source && source == lineage_best(set, json_get_array(set, "copies")) &&
           json_get_int(source, "revision", 0) >= json_get_int(json_get(set, "backup"), "revision", 0);
}

/* A copy may be behind the last backup although nothing counts as lost: it has lagged, and the others are away. */
static int weigh_source(struct backup_lineage *lineage, const char *name, json_object *set)
{
    /* The copy that the backup will have: of lost data the best one, or else what has taken their place. */
    json_object *copies = json_get_array(set, "copies"), *best = lineage_best(set, copies);
    json_object *source = best ? best : json_find_true(copies, "current");
    bool is_lost = lineage_is_lost(set);
    bool is_seen = json_get_bool(source, "current", false) && lineage_kind_of(set, source) != COPY_UNKNOWN;
    if (!is_lost && marker_is_emptied(set) && !lineage->gone) {
        lineage->gone = json_object_new_array();
        if (marker_list_gone(set, lineage->gone))
            return MEMORIES_NO_MEMORY;
    }

    lineage->is_unconfirmed |= lineage->gone || (json_get(set, "revision") && !is_seen);
    bool lacks = (is_lost || json_get(source, "revision")) && json_get(set, "lineage") && !carries_on(set, source);
    lineage->losses += lacks ? lineage_losses(set) : 0;
    if (lacks && !lineage->loss) {
        lineage->loss = is_lost ? text_format("%s", json_get_string(set, "message"))
                                : text_format("the copy of the data on %s is older than the last backup (%s)",
                                              json_get_string(source, "node"), name);
        if (!lineage->loss)
            return MEMORIES_NO_MEMORY;
    }
    static const char *const seen[] = { "lineage", "revision", NULL }, *const presumed[] = { "lineage", NULL };
    json_object *known = source || is_lost ? source : set;
    if (!json_get_string(known, "lineage"))
        return 0;
    return json_take_members(json_set_new_object(lineage->data, name), known, source ? seen : presumed);
}

static int find_omitted(struct backup_lineage *lineage, struct session *session, json_object *resources,
                        json_object *status, memories_error **error)
{
    if (outside_files_search(session, resources, status))
        return error_no_memory(error);

    lineage->omitted = inventory_omitted(session, resources, status);
    return lineage->omitted ? 0 : error_no_memory(error);
}

int backup_lineage_find(struct backup_lineage *lineage, struct session *session, memories_error **error)
{
    *lineage = (struct backup_lineage){ 0 };
    bool has_failed = text_equals(record_status(session->record), "failed");
    if (!data_check_is_possible(session) && !has_failed) {
        AUTO_JSON json_object *recorded = session_recorded(session, error);
        return recorded ? find_omitted(lineage, session, recorded, NULL, error) : MEMORIES_FAILED;
    }

    AUTO_JSON json_object *resources = session_refresh(session, error);
    AUTO_JSON json_object *status =
        resources ? inspect_status(session, resources, INSPECT_VERIFY | INSPECT_FOR_BACKUP, error) : NULL;
    if (!status)
        return MEMORIES_FAILED;

    lineage->follows_failure = has_failed && !json_says(status, "status", "running");
    lineage->is_unconfirmed = lineage->follows_failure;
    lineage->asks_when_held = json_get_bool(status, "ask_when_held", false);
    lineage->warnings = json_ref(json_get_array(status, "backup_warnings"));
    lineage->data = json_object_new_object();
    lineage->losses = json_get_int(session->command.lineages, "losses", 0);
    int failed = !lineage->data;
    json_each_member(json_get_object(status, "data"), name, set)
        failed |= weigh_source(lineage, name, set);
    return failed ? error_no_memory(error) : find_omitted(lineage, session, resources, status, error);
}

static int add_unchecked(struct backup_lineage *lineage, const struct session *session, const memories_error *problem)
{
    const char *node = json_get_string(json_at(record_nodes(session->record), 0), "name");
    AUTO_JSON json_object *entries = json_object_new_array();
    if (json_add_object(entries, JSON_TEXT("name", "the latest writes"), JSON_TEXT("node", node),
                        JSON_TEXT("message", memories_error_message(problem)), JSON_BOOL("unchecked", true)))
        return MEMORIES_NO_MEMORY;
    return inventory_add_excluded(lineage->omitted, entries);
}

int backup_lineage_ask_held(struct backup_lineage *lineage, struct session *session, memories_error **error)
{
    if (!lineage->asks_when_held)
        return 0;

    AUTO_ERROR memories_error *problem = NULL;
    AUTO_JSON json_object *resources = session_recorded(session, &problem);
    AUTO_JSON json_object *answer = session_topology_ask(session, resources, NULL, STATUS_HELD, NULL, &problem);
    if (!answer && !session_can_go_on(session, problem)) {
        error_chain(error, STEAL(problem));
        return MEMORIES_FAILED;
    }

    if (!answer && add_unchecked(lineage, session, problem))
        return error_no_memory(error);
    if (inventory_add_excluded(lineage->omitted, json_get_array(answer, INVENTORY_EXCLUDED)))
        return error_no_memory(error);
    return 0;
}

void backup_lineage_clear(struct backup_lineage *lineage)
{
    json_object_put(STEAL(lineage->data));
    json_object_put(STEAL(lineage->omitted));
    json_object_put(STEAL(lineage->gone));
    free(STEAL(lineage->loss));
    json_object_put(STEAL(lineage->warnings));
}

int backup_lineage_put(const struct backup_lineage *lineage, json_object *document)
{
    if (lineage->gone && json_fill(document, JSON_BOOL("emptied", true), JSON_REF("gone", lineage->gone)))
        return MEMORIES_NO_MEMORY;
    return (json_first_entry(lineage->data) ? json_set(document, "data", json_ref(lineage->data)) : 0) |
           (lineage->losses ? json_set_int(document, "losses", lineage->losses) : 0);
}
