/* preserve.c - keeps a deployment's design under other versions, see preserve.h */
#include "operations/blueprint/preserve.h"

#include <string.h>

#include "core/base/error.h"
#include "core/engine/graph.h"
#include "core/store/resource.h"
#include "operations/blueprint/merge.h"
#include "operations/bootstrap/notes.h"
#include "operations/config/config.h"
#include "operations/record/record.h"
#include "operations/record/software.h"

#define NAMES_SHOWN_MAX 3

int preserve_refuse(const struct blueprint *blueprint, const char *cause, memories_error **error)
{
    if (!cause)
        return error_no_memory(error);

    const char *id = record_id(blueprint->preserved);
    json_object *recorded = software_plugin(blueprint->preserved, MEMORIES_PLUGIN_TOPOLOGY);
    error_set(error, MEMORIES_CONFLICT,
              "the installed topology %s %s can't perform this operation without changing the setup of the "
              "existing nodes of %s",
              blueprint->topology->name, blueprint->topology->version, id);
    error_cause(error, "%s", cause);
    error_hint(error,
               "install the version that set up the deployment (%s), or review `memories plan %s` and run: memories "
               "update %s",
               json_get_string_or(recorded, "version", "not recorded"), id, id);
    return MEMORIES_CONFLICT;
}

/* ---- Which nodes there are ---- */

static json_object *nodes_of(json_object *spec)
{
    return json_get_array(spec, "nodes");
}

/* path: such as "swarm.workers". */
static int set_unless_given(json_object *config, const char *path, json_object *value)
{
    AUTO_JSON json_object *steps = NULL;
    if (key_path_parse(path, &steps, NULL) || !json_count(steps))
        return 0;

    size_t last = json_count(steps) - 1;
    for (size_t i = 0; config && i < last; i++) {
        json_object *step = json_at(steps, i);
        const char *key = json_object_get_string(step);
        if (json_object_is_type(step, json_type_int))
            config = json_at(config, json_object_get_uint64(step));
        else
            config = json_get(config, key) ? json_get(config, key) : json_set_new_object(config, key);
    }

    const char *name = json_string_at(steps, last);
    if (!json_object_is_type(config, json_type_object) || json_get(config, name))
        return 0;
    return json_set(config, name, json_ref(value));
}

int preserve_put_counts(json_object *request, json_object *counts)
{
    json_each_member(counts, path, count)
        if (set_unless_given(json_get(request, "config"), path, count))
            return MEMORIES_NO_MEMORY;
    return 0;
}

int preserve_find_counts(json_object *counts, json_object *recorded, json_object *baseline)
{
    json_each_member(spec_scaling_groups(baseline), role, group) {
        json_object *count = json_get(json_get(spec_scaling_groups(recorded), role), "count");
        const char *path = json_get_string(group, "config");
        if (!path || !count || json_equal(count, json_get(group, "count")))
            continue;
        if (json_set(counts, path, json_ref(count)))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

bool preserve_has_same_nodes(json_object *recorded, json_object *baseline)
{
    AUTO_JSON json_object *recorded_names = json_name_set(nodes_of(recorded), "name");
    AUTO_JSON json_object *baseline_names = json_name_set(nodes_of(baseline), "name");
    return recorded_names && json_equal(recorded_names, baseline_names);
}

/* ---- New nodes get the design of their siblings, the existing nodes of the same role ---- */

struct siblings {
    json_object *first, *last; /* as recorded; NULL if there are none */
};

static struct siblings find_siblings(json_object *record, json_object *node)
{
    struct siblings siblings = { 0 };
    json_each(record_nodes(record), other) {
        if (!json_equal(json_get(other, "role"), json_get(node, "role")))
            continue;
        if (!siblings.first)
            siblings.first = other;
        siblings.last = other;
    }
    return siblings;
}

/* The sibling, changed as far as the installed version designs the two nodes differently. New reference. */
static json_object *derive_node(json_object *node, json_object *sibling, json_object *baseline, json_object *conflicts)
{
    json_object *replanned = json_find(nodes_of(baseline), "name", json_get_string(sibling, "name"));
    return merge_changes(sibling, replanned, node, conflicts);
}

static size_t count_mentions(json_object *node, const char *word)
{
    size_t count = 0;
    if (!word || !*word)
        return 0;
    for (const char *at = json_object_to_json_string(node); at && (at = strstr(at, word)); at++)
        count++;
    return count;
}

/* A setting that the installed version no longer has is copied as it is, and may be meant for the sibling alone. */
static bool copies_identity(json_object *derived, json_object *node, json_object *sibling, json_object *record)
{
    const char *name = json_get_string(sibling, "name");
    const char *address = json_get_string(json_get(choice_nodes(record_choices(record)), name), "address");
    return count_mentions(derived, name) > count_mentions(node, name) ||
           count_mentions(derived, address) > count_mentions(node, address);
}

/* *derived: a new reference, or NULL if the siblings do not determine the node's design. */
static int derive_from_siblings(json_object *node, json_object *record, json_object *baseline, json_object **derived)
{
    struct siblings siblings = find_siblings(record, node);
    *derived = NULL;
    if (!siblings.first)
        return 0;

    AUTO_JSON json_object *conflicts = json_object_new_array();
    AUTO_JSON json_object *from_first = derive_node(node, siblings.first, baseline, conflicts);
    AUTO_JSON json_object *from_last = derive_node(node, siblings.last, baseline, conflicts);
    if (!conflicts || !from_first || !from_last)
        return MEMORIES_NO_MEMORY;

    if (json_count(conflicts) || !json_equal(from_first, from_last))
        return 0;
    if (siblings.first == siblings.last && copies_identity(from_first, node, siblings.first, record))
        return 0;
    *derived = STEAL(from_first);
    return 0;
}

/* underived: gets the names of the new nodes that stay as the installed version has designed them. */
static int derive_new_nodes(json_object *spec, json_object *record, json_object *baseline, json_object *underived)
{
    json_object *nodes = nodes_of(spec);
    for (size_t i = 0; i < json_count(nodes); i++) {
        json_object *node = json_at(nodes, i), *derived;
        const char *name = json_get_string(node, "name");
        if (json_find(record_nodes(record), "name", name))
            continue;

        if (derive_from_siblings(node, record, baseline, &derived))
            return MEMORIES_NO_MEMORY;
        if (derived)
            json_object_array_put_idx(nodes, i, derived);
        else if (json_add_string(underived, name))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

/* ---- The spec ---- */

/* A new node keeps its planned bootstrap for now: the recorded ones contain their nodes' addresses. */
static int outline_new_node(json_object *nodes, size_t index, const struct blueprint *blueprint)
{
    json_object *node = json_at(nodes, index);
    json_object *sibling = find_siblings(blueprint->preserved, node).last;
    if (!sibling || json_find(record_nodes(blueprint->preserved), "name", json_get_string(node, "name")))
        return 0;

    AUTO_JSON json_object *derived = derive_node(node, sibling, blueprint->baseline, NULL);
    if (!derived || json_set_optional_ref(derived, "bootstrap", json_get(node, "bootstrap")))
        return MEMORIES_NO_MEMORY;
    return json_object_array_put_idx(nodes, index, STEAL(derived));
}

int preserve_outline(struct blueprint *blueprint, memories_error **error)
{
    if (!blueprint->preserved)
        return 0;

    json_replace(&blueprint->planned, STEAL(blueprint->spec));
    blueprint->spec = merge_changes(record_spec(blueprint->preserved), blueprint->baseline, blueprint->planned, NULL);
    if (!blueprint->spec)
        return error_no_memory(error);

    json_object *nodes = nodes_of(blueprint->spec);
    for (size_t i = 0; i < json_count(nodes); i++)
        if (outline_new_node(nodes, i, blueprint))
            return error_no_memory(error);
    return 0;
}

static int note_underived(struct blueprint *blueprint, json_object *underived)
{
    AUTO_FREE char *names = json_join(underived, NULL, ", ", NAMES_SHOWN_MAX);
    if (!names)
        return MEMORIES_NO_MEMORY;

    AUTO_FREE char *text =
        text_format("the installed topology %s %s sets up only the new nodes (%s); the other nodes keep their "
                    "current setup until the next update",
                    blueprint->topology->name, blueprint->topology->version, names);
    return notes_add(blueprint->notes, NULL, text);
}

int preserve_spec(struct blueprint *blueprint, json_object *baseline, memories_error **error)
{
    json_object *record = blueprint->preserved;

    /* Warnings are no part of the design, and a reworded one must not cause a conflict. */
    if (json_set_optional_ref(baseline, "warnings", json_get(record_spec(record), "warnings")))
        return error_no_memory(error);
    if (json_equal(baseline, record_spec(record)))
        return 0;

    AUTO_JSON json_object *conflicts = json_object_new_array(), *underived = json_object_new_array();
    AUTO_JSON json_object *merged = merge_changes(record_spec(record), baseline, blueprint->spec, conflicts);
    if (!conflicts || !underived || !merged)
        return error_no_memory(error);
    if (json_count(conflicts)) {
        AUTO_FREE char *cause =
            text_format("%s must change, but the installed topology plugin would set it up differently than "
                        "the version that deployed it",
                        json_string_at(conflicts, 0));
        return preserve_refuse(blueprint, cause, error);
    }

    if (derive_new_nodes(merged, record, baseline, underived))
        return error_no_memory(error);
    if (json_count(underived) && note_underived(blueprint, underived))
        return error_no_memory(error);

    json_replace(&blueprint->spec, STEAL(merged));
    return 0;
}

/* ---- The resources ---- */

/* Each is an index by key. */
struct resources {
    json_object *recorded, *baseline, *lowered, *merged;
};

static int add_merged(const struct resources *resources, const char *key)
{
    json_object *lowered = json_get(resources->lowered, key);
    AUTO_JSON json_object *conflicts = json_object_new_array();
    AUTO_JSON json_object *merged =
        merge_changes(json_get(resources->recorded, key), json_get(resources->baseline, key), lowered, conflicts);
    if (!conflicts || !merged)
        return MEMORIES_NO_MEMORY;
    return json_set(resources->merged, key, json_ref(json_count(conflicts) ? lowered : merged));
}

/* Adds a resource that only the installed provider has, because another one needs it. */
static int add_dependency(const char *key, void *user_data)
{
    const struct resources *resources = user_data;
    json_object *needed = json_get(resources->lowered, key);
    if (!needed || json_get(resources->merged, key))
        return 0;
    return FIRST_FAILURE(json_set(resources->merged, key, json_ref(needed)),
                         graph_each_dependency(needed, add_dependency, user_data));
}

/* A recorded resource that the installed provider never lowers stays, unless its node leaves. */
static int add_unknown(const struct resources *resources, json_object *spec)
{
    json_each_member(resources->recorded, key, resource) {
        const char *node = resource_node(resource);
        if (json_get(resources->baseline, key) || json_get(resources->lowered, key))
            continue;
        if (node && !json_find(nodes_of(spec), "name", node))
            continue;
        if (json_set_new(resources->merged, key, json_copy(resource)))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

static int merge_resources(struct resources *resources, json_object *spec)
{
    json_each_member(resources->lowered, key, unused) {
        bool is_new_in_version = json_get(resources->baseline, key) && !json_get(resources->recorded, key);
        if (!is_new_in_version && add_merged(resources, key))
            return MEMORIES_NO_MEMORY;
    }

    json_each_member(resources->lowered, name, lowered)
        if (graph_each_dependency(json_get(resources->merged, name), add_dependency, resources))
            return MEMORIES_NO_MEMORY;
    return add_unknown(resources, spec);
}

int preserve_resources(struct blueprint *blueprint, json_object *baseline)
{
    AUTO_JSON json_object *recorded = json_index(record_resources(blueprint->preserved), "key");
    AUTO_JSON json_object *before = json_index(baseline, "key"), *lowered = json_index(blueprint->resources, "key");
    AUTO_JSON json_object *merged = json_object_new_object(), *list = json_object_new_array();
    struct resources resources = { recorded, before, lowered, merged };
    if (!recorded || !before || !lowered || !merged || !list || merge_resources(&resources, blueprint->spec))
        return MEMORIES_NO_MEMORY;

    json_each_member(merged, key, resource)
        if (json_add(list, json_ref(resource)))
            return MEMORIES_NO_MEMORY;
    json_replace(&blueprint->resources, STEAL(list));
    return 0;
}
