/* pending.c - the work that a deployment's record has pending, see pending.h */
#include "operations/record/pending.h"

#include "core/base/error.h"
#include "core/store/resource.h"
#include "operations/record/record.h"

/* The names are part of the store's format. */
static const struct {
    const char *name;
    bool outlives_design, outlives_replacement;
} kinds[] = {
    [PENDING_REPLACING] = { "replacing", false, false },  [PENDING_SURVIVOR] = { "force_new_cluster", false, false },
    [PENDING_ABANDONED] = { "abandoned", false, false },  [PENDING_HELD] = { "held", true, false },
    [PENDING_RESTORING] = { "restoring", true, true },    [PENDING_RESTART] = { "restart", true, true },
    [PENDING_UNTRIED] = { "untried", false, true },       [PENDING_ROLLED_BACK] = { "rolled_back", false, false },
    [PENDING_SOURCES] = { "sources", true, true },        [PENDING_SHIPPED] = { "shipped", false, false },
    [PENDING_FORGETTING] = { "giving_up", false, false }, [PENDING_FORGOTTEN] = { "forgotten", false, true },
    [PENDING_ORIGIN] = { "origin", false, true },         [PENDING_ARRIVED] = { "server_arrived", true, true },
    [PENDING_ACTION] = { "action", true, true },          [PENDING_MOVE] = { "move", true, true },
    [PENDING_REFERENCES] = { "references", true, true },  [PENDING_REBUILDING] = { "rebuilding", true, true },
    [PENDING_GROWING] = { "growing", true, true },        [PENDING_TOOLS] = { "tools", true, true },
    [PENDING_SOFTWARE] = { "software", true, true },      [PENDING_PROGRAMS] = { "own_programs", true, true },
    [PENDING_UNDONE] = { "undone", true, true },          [PENDING_RETIRING] = { "retiring", true, true },
    [PENDING_UNCHECKED] = { "unchecked", true, true },    [PENDING_RESTORED] = { "restored", false, true },
    [PENDING_TAKEOVER] = { "takeover", true, true },      [PENDING_FAILURE] = { "after_failure", false, false },
    [PENDING_MIGRATION] = { "migration", true, true },    [PENDING_SET_VALUES] = { "set_values", true, true },
};

json_object *pending_get(json_object *record, enum pending work)
{
    return json_get(record_membership(record), kinds[work].name);
}

int pending_put(json_object *changes, json_object *record, enum pending work, json_object *value)
{
    json_object *recorded = record_membership(record);
    if (!record_membership(changes))
        record_set_membership(changes, recorded ? json_copy(recorded) : json_object_new_object());
    json_object *membership = record_membership(changes);
    if (value || !membership)
        return json_set(membership, kinds[work].name, value);
    json_object_object_del(membership, kinds[work].name);
    return 0;
}

int pending_carry_over(json_object *changes, json_object *record)
{
    int failed = 0;
    for (enum pending work = 0; !failed && work < ARRAY_COUNT(kinds); work++)
        if (kinds[work].outlives_design)
            failed = pending_put(changes, record, work, json_ref(pending_get(record, work)));
    return failed;
}

int pending_end_replacement(json_object *changes, json_object *record)
{
    int failed = 0;
    for (enum pending work = 0; !failed && work < ARRAY_COUNT(kinds); work++)
        if (!kinds[work].outlives_replacement)
            failed = pending_put(changes, record, work, NULL);
    return failed;
}

const char *pending_action_name(json_object *record)
{
    return json_get_string(pending_get(record, PENDING_ACTION), "name");
}

bool pending_is_restoring(json_object *record, const char *phase)
{
    return json_says(pending_get(record, PENDING_RESTORING), "phase", phase);
}

bool pending_changes_programs(json_object *record)
{
    json_object *untried = pending_get(record, PENDING_UNTRIED);
    return json_get_bool(untried, "new_programs", false) || json_get_bool(untried, "former_programs", false);
}

bool pending_restarts_nodes(json_object *record)
{
    return json_get_array(pending_get(record, PENDING_RESTART), "nodes");
}

int pending_refuse_moving(json_object *record, memories_error **error)
{
    json_object *mark = pending_get(record, PENDING_MOVE);
    if (!mark)
        return 0;
    const char *id = record_id(record), *verb = json_get_string(mark, "verb");
    error_set(error, MEMORIES_CONFLICT, "the %s of %s is not finished", verb, id);
    error_where(error, "%s", json_get_string(mark, "address"));
    if (text_equals(verb, "push"))
        error_hint(error, "finish pushing the deployment to that shared state: memories state push %s", id);
    else
        error_hint(error, "finish pulling the deployment from that shared state: memories state pull %s", id);
    return MEMORIES_CONFLICT;
}
