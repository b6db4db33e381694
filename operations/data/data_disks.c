/* data_disks.c - the disks that outlive their machines, see data_disks.h */
#include "operations/data/data_disks.h"

#include "common/base/array.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/engine/effect.h"
#include "core/store/resource.h"
#include "operations/data/attached_disks.h"
#include "operations/session/resources.h"
#include "operations/session/verdict.h"

static bool is_gone(json_object *resource)
{
    return resource_state(resource) == RESOURCE_LOST || resource_state(resource) == RESOURCE_BROKEN;
}

json_object *data_disks_sound(const struct session *session, json_object *recorded)
{
    AUTO_JSON json_object *disks = json_object_new_object();
    json_each(recorded, disk) {
        const char *node = engine_data_disk_node(session->provider, disk);
        bool is_sound = json_get(disk, "outputs") && !is_gone(disk) && !json_says(disk, "doubt", "delete");
        if (node && is_sound && json_set(disks, node, json_ref(disk)))
            return NULL;
    }
    return STEAL(disks);
}

static int judge_attachment(const struct session *session, json_object *machine, json_object *status)
{
    if (json_get_bool(resource_outputs(machine), "data_disk_attached", true))
        return 0;
    AUTO_FREE char *why = text_format("the data disk of %s is not attached; `memories update %s` attaches it",
                                      resource_node(machine), session->id);
    return verdict_report(status, PART_NODE, CONDITION_DEGRADED, why);
}

static int warn_of_attachment(const struct session *session, json_object *machine, json_object *status)
{
    AUTO_FREE char *warning = NULL;
    int failed = attached_disk_describe(session, machine, &warning);
    return failed || !warning ? failed : verdict_warn(status, warning);
}

int data_disks_judge_status(const struct session *session, json_object *recorded, json_object *status)
{
    AUTO_JSON json_object *disks = data_disks_sound(session, recorded), *nodes = json_object_new_array();
    int failed = disks && nodes ? 0 : MEMORIES_NO_MEMORY;
    json_each_while(recorded, machine, !failed) {
        const char *node = resource_node(machine);
        failed = warn_of_attachment(session, machine, status);
        if (!failed && node && json_get(disks, node) && session_type_is(session, machine, "is_node"))
            failed = is_gone(machine) ? json_add_string(nodes, node) : judge_attachment(session, machine, status);
    }
    if (failed || !json_count(nodes))
        return failed;
    AUTO_FREE char *names = json_join(nodes, NULL, ", ", 3);
    AUTO_FREE char *why = names ? text_format("the data of %s is kept on %s, and `memories heal %s` creates %s", names,
                                              json_count(nodes) > 1 ? "their disks" : "its disk", session->id,
                                              json_count(nodes) > 1 ? "new machines" : "a new machine")
                                : NULL;
    return verdict_report(status, PART_NODE, CONDITION_DEGRADED, why);
}

int data_disks_note_plan(struct session *session, const struct plan *plan, memories_error **error)
{
    array_each(plan->operations, plan->count, operation) {
        session->command.has_successors |=
            operation->kind == OPERATION_CREATE && operation->node && operation->generation > 1;
        if (operation->kind != OPERATION_CREATE ||
            !json_get_bool(engine_type_of(session->provider, operation->type), "is_data_disk", false))
            continue;
        if (!session->command.blank_disks)
            session->command.blank_disks = json_object_new_object();
        if (json_set_bool(session->command.blank_disks, operation->key, true))
            return error_no_memory(error);
    }
    return 0;
}

/* ---- Sizes ---- */

static int note_kept_size(struct blueprint *blueprint, const char *node, int64_t present, int64_t wanted)
{
    AUTO_FREE char *where = text_format("node %s", node);
    AUTO_FREE char *text =
        text_format("the node's disk stays at %lld GB instead of the configured %lld GB: a disk can't shrink",
                    (long long)present, (long long)wanted);
    json_object *note = where && text ? json_add_new_object(blueprint->notes) : NULL;
    return json_set_string(note, "where", where) | json_set_string(note, "text", text);
}

static int keep_size(struct blueprint *blueprint, const char *node, json_object *wanted, json_object *recorded,
                     const char *path)
{
    const char *name;
    json_object *before = effect_holder_of(resource_inputs(recorded), path, &name);
    json_object *after = effect_holder_of(json_get(wanted, "inputs"), path, &name);
    int64_t present = json_get_int(before, name, 0), size = json_get_int(after, name, present);
    return size < present ? json_set_int(after, name, present) | note_kept_size(blueprint, node, present, size) : 0;
}

int data_disks_keep_sizes(struct session *session, struct blueprint *blueprint, json_object *asked,
                          memories_error **error)
{
    AUTO_JSON json_object *resources = session_recorded(session, error);
    AUTO_JSON json_object *by_key = json_index(resources, "key");
    if (!resources)
        return MEMORIES_FAILED;
    int failed = by_key ? 0 : MEMORIES_NO_MEMORY;
    json_each(blueprint->resources, wanted) {
        json_object *recorded = json_get(by_key, json_get_string(wanted, "key"));
        json_object *paths =
            json_get_array(engine_type_of(session->provider, json_get_string(wanted, "type")), "grows");
        const char *of_disk = engine_data_disk_node(session->provider, wanted),
                   *node = of_disk ? of_disk : json_get_string(wanted, "node");
        bool is_certain =
            resource_outputs(recorded) && !resource_doubt(recorded) && resource_state(recorded) != RESOURCE_LOST;
        if (!node || json_get(asked, node) || !is_certain)
            continue;
        json_each_string(paths, path)
            failed |= keep_size(blueprint, node, wanted, recorded, path);
    }
    return failed ? error_no_memory(error) : 0;
}
