/* inventory.c - lists a deployment's data, see inventory.h */
#include "operations/data/inventory.h"

#include "common/base/clock.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/blueprint/used.h"
#include "operations/data/coverage.h"
#include "operations/data/data_check.h"
#include "operations/data/written_files.h"
#include "operations/node/archive_status.h"
#include "operations/record/find.h"
#include "operations/record/lineage.h"
#include "operations/session/resources.h"
#include "operations/session/topology_request.h"

/* The name of data that their topology does not divide into sets. */
#define UNNAMED_SET "data"

/* ---- Where data are ---- */

static int add_holders(json_object *holders, json_object *spec)
{
    json_each(json_get_array(spec, "nodes"), node) {
        json_object *places = json_get_array(node, "data");
        if (json_count(places) && json_set(holders, json_get_string(node, "name"), json_ref(places)))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

json_object *inventory_holders(json_object *first, json_object *second)
{
    AUTO_JSON json_object *holders = json_object_new_object();
    return add_holders(holders, first) || add_holders(holders, second) ? NULL : STEAL(holders);
}

json_object *inventory_paths(const struct session *session, json_object *resource, json_object *places)
{
    json_object *types = json_get(session->provider->description, "resource_types");
    const char *directory = json_get_string(resource_outputs(resource), "data_directory");
    if (!directory && resource)
        directory = json_get_string(json_get(types, resource_type(resource)), "data_directory");

    AUTO_JSON json_object *paths = json_object_new_array();
    json_each_string(places, place) {
        const char *below = text_after(place, "%d");
        if (!below && json_add_string(paths, place))
            return NULL;
        if (below && directory && json_add_format(paths, "%s%s", directory, below))
            return NULL;
    }
    return STEAL(paths);
}

/* Without a status, a set named NODE/VOLUME is on that node, and any other may be on all that hold data. */
static json_object *presume_nodes(const char *name, json_object *holders)
{
    json_each_member(holders, node, places) {
        const char *rest = text_after(name, node);
        if (!rest || *rest != '/')
            continue;

        AUTO_JSON json_object *only = json_object_new_array();
        return json_add_string(only, node) ? NULL : STEAL(only);
    }
    return json_keys(holders);
}

/* ---- The sets of one deployment ---- */

static bool has_no_data_yet(json_object *set)
{
    json_object *copies = json_get_array(set, "copies");
    json_each(copies, copy)
        if (lineage_kind_of(set, copy) != COPY_NONE)
            return false;
    return copies && !json_get(set, "lineage");
}

/* A node may have several copies. */
static json_object *list_nodes(json_object *copies)
{
    AUTO_JSON json_object *all = json_names(copies, "node"), *nodes = json_object_new_array();
    return !all || json_add_missing(nodes, all) ? NULL : STEAL(nodes);
}

/* set: NULL if the topology reports none. */
static int add_set(json_object *items, const struct coverage *coverage, json_object *holders, const char *name,
                   json_object *set)
{
    if (has_no_data_yet(set))
        return 0;

    json_object *copies = json_get_array(set, "copies");
    json_object *nodes = copies ? list_nodes(copies) : presume_nodes(name, holders);
    return json_add_object(items, JSON_TEXT("name", name), JSON_TEXT("title", words_for_set(coverage->record, name)),
                           JSON_NEW("nodes", nodes), JSON_NEW("backups", coverage_list(coverage, set)));
}

static json_object *list_sets(struct store *store, json_object *record, json_object *status)
{
    AUTO_JSON json_object *lineages = store_lineages_find(store, record_id(record), NULL);
    AUTO_JSON json_object *holders = inventory_holders(record_spec(record), NULL);
    AUTO_JSON json_object *items = json_object_new_array();
    AUTO_JSON json_object *checked = json_object_new_object();
    if (!holders || !items || !checked)
        return NULL;

    const struct coverage coverage = { .record = record,
                                       .lineages = lineages,
                                       .archive = json_get(status, "archive"),
                                       .checked = store_is_shared(store) ? NULL : checked };
    json_object *sets = json_get_object(status, "data");
    if (!sets)
        sets = json_get_object(lineages, "sets");
    json_each_member(sets, name, set)
        if (add_set(items, &coverage, holders, name, set))
            return NULL;

    bool has_unnamed = !json_first_entry(sets) && json_first_entry(holders);
    return has_unnamed && add_set(items, &coverage, holders, UNNAMED_SET, NULL) ? NULL : STEAL(items);
}

json_object *inventory_own(const struct session *session, json_object *resources, json_object *status)
{
    AUTO_JSON json_object *items = list_sets(session->store, session->record, status);
    AUTO_JSON json_object *holders = inventory_holders(record_spec(session->record), NULL);
    AUTO_JSON json_object *machines = json_index(resources, "node");

    json_each(items, item) {
        json_object *paths = json_set_new_array(item, "paths");
        json_each_string(json_get(item, "nodes"), node) {
            AUTO_JSON json_object *own = inventory_paths(session, json_get(machines, node), json_get(holders, node));
            if (!own || json_add_missing(paths, own))
                return NULL;
        }
    }
    return STEAL(items);
}

/* ---- What its backups omit ---- */

int inventory_add_excluded(json_object *items, json_object *excluded)
{
    json_each(excluded, entry) {
        json_object *item = json_add_new_object(items);
        const char *field = json_get_bool(entry, "unchecked", false) ? "unchecked" : "excluded";
        if (json_get_bool(entry, "transient", false))
            field = "transient";

        int failed =
            FIRST_FAILURE(json_set_string(item, "name", json_get_string_or(entry, "name", UNNAMED_SET)),
                          json_add_string(json_set_new_array(item, "nodes"), json_get_string_or(entry, "node", "?")),
                          json_set_new(item, "backups", json_object_new_array()),
                          json_set_string(item, field, json_get_string_or(entry, "message", "backups omit them")));
        if (failed)
            return failed;
    }
    return 0;
}

/* Until when the archive of another deployment has its data, in seconds; 0 if it lags, or is not confirmed. */
static int64_t ask_archive(memories_context *context, json_object *record)
{
    if (!json_get(record_spec(record), "archive") || !record_has_goal(record, "running"))
        return 0;

    AUTO_SESSION struct session *other = session_for_record(context, record, NULL);
    AUTO_JSON json_object *resources = other ? session_recorded(other, NULL) : NULL;
    AUTO_JSON json_object *status = resources ? session_topology_glance(other, resources, 0) : NULL;
    if (!status)
        return 0;

    AUTO_JSON json_object *state = archive_status_ask(other, resources, status);
    return archive_status_lags(state) ? 0 : archive_status_seconds(state, "until");
}

/* A record that can't be read has its own warning in the status. */
static int add_used(json_object *items, memories_context *context, const char *id, bool may_ask)
{
    AUTO_JSON json_object *record = find_record(context, id, NULL);
    if (!record)
        return 0;

    int64_t until_s = may_ask ? ask_archive(context, record) : 0;
    AUTO_JSON json_object *status = json_object_new_object();
    json_object *archive = json_set_new_object(status, "archive");
    if (!archive || (until_s && json_set_string(archive, "until", CLOCK_TEXT(until_s * 1000, false))))
        return MEMORIES_NO_MEMORY;

    AUTO_JSON json_object *theirs = list_sets(find_store(context, record_id(record)), record, status);
    json_each(theirs, item)
        if (json_set_string(item, "deployment_id", id))
            return MEMORIES_NO_MEMORY;
    return theirs ? json_add_all(items, theirs) : MEMORIES_NO_MEMORY;
}

json_object *inventory_omitted(struct session *session, json_object *resources, json_object *status)
{
    AUTO_JSON json_object *items = json_object_new_array();
    AUTO_JSON json_object *written = written_files_find(session, resources);
    if (!written || inventory_add_excluded(items, written) ||
        inventory_add_excluded(items, json_get_array(status, INVENTORY_EXCLUDED)))
        return NULL;

    json_each_string(json_get(uses_get(record_spec(session->record), "used"), "ids"), id)
        if (add_used(items, session->context, id, status != NULL))
            return NULL;
    return STEAL(items);
}
