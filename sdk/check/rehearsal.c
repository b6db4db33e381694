/* rehearsal.c - opens, plans and ends a deployment on the provider that is being checked, see rehearsal.h */
#include "sdk/check/rehearsal.h"

#include <stdlib.h>
#include <string.h>

#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "common/base/text.h"
#include "core/base/json.h"
#include "core/engine/engine.h"
#include "core/engine/graph.h"
#include "operations/blueprint/late_addresses.h"
#include "operations/bootstrap/bootstrap.h"
#include "operations/pki/pki.h"
#include "sdk/check/driver/driver.h"

extern const char schema_choices[];
extern const char schema_resources[];

void rehearsal_select(struct rehearsal *rehearsal)
{
    rehearsal->check->environment.deployment = rehearsal->deployment;
    rehearsal->check->environment.secrets = rehearsal->secrets;
    rehearsal->check->environment.get_secret = secrets_get;
}

/* ---- Requests ---------------------------------------------------------------------------------------------------- */

static json_object *request_with(struct rehearsal *rehearsal, json_object *spec, json_object *choices)
{
    AUTO_JSON json_object *request = check_request(rehearsal->check, rehearsal->deployment);
    return json_fill(request, JSON_REF("spec", spec), JSON_REF("choices", choices)) ? NULL : STEAL(request);
}

json_object *rehearsal_prepare_request(struct rehearsal *rehearsal, json_object *choices)
{
    AUTO_JSON json_object *reopened = choices ? late_addresses_reopen(choices, NULL) : NULL;
    return choices && !reopened ? NULL : request_with(rehearsal, rehearsal->planned, reopened);
}

json_object *rehearsal_lower_request(struct rehearsal *rehearsal)
{
    return request_with(rehearsal, rehearsal->spec, rehearsal->choices);
}

json_object *rehearsal_resources(struct rehearsal *rehearsal)
{
    AUTO_JSON json_object *list = json_object_new_array();
    array_each(rehearsal->objects, rehearsal->count, object)
        if (json_add_object(list, JSON_TEXT("key", object->key), JSON_TEXT("type", object->type),
                            JSON_TEXT("node", object->node), JSON_REF("outputs", object->outputs)))
            return NULL;
    return STEAL(list);
}

/* ---- Planning ---------------------------------------------------------------------------------------------------- */

static json_object *spec_for(const char *deployment, json_object *planned)
{
    AUTO_FREE char *text = json_text(planned);
    AUTO_BUFFER struct buffer own = { 0 };
    const char *from = text ? text : "";
    for (const char *at; (at = strstr(from, CHECK_PLANNED_DEPLOYMENT)); from = at + strlen(CHECK_PLANNED_DEPLOYMENT))
        buffer_printf(&own, "%.*s%s", (int)(at - from), from, deployment);
    buffer_add(&own, from);
    return text && buffer_text(&own) ? json_parse(own.data, "the spec", NULL) : NULL;
}

static json_object *idle_bootstrap(const char *node)
{
    AUTO_FREE char *text = text_format(
        "{\"files\": [{\"path\": \"%%c/node.key\", \"secret\": \"secret:node/%s/key\", \"mode\": \"0600\"}],"
        " \"services\": [{\"name\": \"idle\", \"command\": [\"sleep\", \"infinity\"], \"restart\": \"always\","
        " \"environment\": {\"PASSWORD\": \"" CHECK_CANARY "\"}}]}",
        node);
    return text ? json_parse(text, "a bootstrap", NULL) : NULL;
}

json_object *rehearsal_spec_with(json_object *spec, const char *const *names)
{
    AUTO_JSON json_object *copy = json_copy(spec);
    json_object *nodes = json_set_new_array(copy, "nodes");
    if (!nodes)
        return NULL;
    json_object_object_del(copy, "load_balancer");
    for (; *names; names++) {
        json_object *node = json_copy(json_at(json_get(spec, "nodes"), 0));
        if (json_add(nodes, node) || json_set_string(node, "name", *names) ||
            json_set_new(node, "bootstrap", idle_bootstrap(*names)))
            return NULL;
    }
    return STEAL(copy);
}

/* more: further members of the request, or NULL. */
static bool prepare(struct rehearsal *rehearsal, json_object *earlier, json_object *more)
{
    struct check *check = rehearsal->check;
    if (!rehearsal->planned)
        return check_no_memory(rehearsal->check);
    if (!check->plugin->ops.provider.prepare) {
        rehearsal->choices = json_object_new_object();
    } else {
        AUTO_JSON json_object *request = rehearsal_prepare_request(rehearsal, earlier);
        if ((earlier && json_set_string(request, "reason", "scale")) || (more && json_set_all(request, more)))
            return check_no_memory(check);
        AUTO_JSON json_object *answer = request ? check_ask(check, "prepare", rehearsal->instance, request) : NULL;
        if (!answer || !check_schema(check, "prepare", schema_choices, "the result of `prepare`", answer))
            return false;
        rehearsal->choices = json_ref(json_get_object(answer, "choices"));
        if (late_addresses_fill(rehearsal->choices, earlier))
            return check_no_memory(check);
    }
    memories_error *error = NULL;
    rehearsal->spec = bootstrap_resolve(rehearsal->planned, rehearsal->choices, &error);
    if (!rehearsal->spec) {
        late_addresses_explain(check->plugin->name, rehearsal->planned, rehearsal->choices, &error);
        return check_fail_error(check, "prepare", error);
    }
    rehearsal->secrets = check_secrets(check, rehearsal->deployment, rehearsal->spec, rehearsal->choices);
    rehearsal_select(rehearsal);
    return rehearsal->secrets;
}

struct level_search {
    struct rehearsal *rehearsal;
    size_t level;
};

static int raise_level(const char *key, void *user_data)
{
    struct level_search *search = user_data;
    for (size_t i = 0; i < search->rehearsal->count; i++)
        if (!strcmp(search->rehearsal->objects[i].key, key) && search->rehearsal->objects[i].level >= search->level)
            search->level = search->rehearsal->objects[i].level + 1;
    return 0;
}

/* Finds the level of each object. There is no circle, so it takes at most as many rounds as there are objects. */
static void find_levels(struct rehearsal *rehearsal)
{
    for (size_t round = 0; round < rehearsal->count; round++) {
        for (size_t i = 0; i < rehearsal->count; i++) {
            struct object *object = &rehearsal->objects[i];
            struct level_search search = { rehearsal, 0 };
            json_each_string(json_get_array(json_at(rehearsal->resources, i), "depends_on"), dependency)
                raise_level(dependency, &search);
            reference_each(object->lowered, raise_level, &search);
            object->level = search.level;
            if (search.level >= rehearsal->levels)
                rehearsal->levels = search.level + 1;
        }
    }
}

static bool take_resources(struct rehearsal *rehearsal)
{
    rehearsal->count = json_count(rehearsal->resources);
    rehearsal->objects = calloc(rehearsal->count + 1, sizeof *rehearsal->objects);
    if (!rehearsal->objects)
        return check_no_memory(rehearsal->check);
    for (size_t i = 0; i < rehearsal->count; i++) {
        json_object *resource = json_object_array_get_idx(rehearsal->resources, i);
        struct object *object = &rehearsal->objects[i];
        *object = (struct object){ .key = json_get_string(resource, "key"),
                                   .type = json_get_string(resource, "type"),
                                   .node = json_get_string(resource, "node"),
                                   .lowered = json_get_object(resource, "inputs"),
                                   .generation = 1 };
        json_object *type = engine_type_of(rehearsal->check->plugin, object->type);
        object->is_node = json_get_bool(type, "is_node", false);
        object->power = json_get_bool(type, "power", false);
        engine_token(rehearsal->deployment, object->key, object->generation, 1, object->token);
    }
    find_levels(rehearsal);
    return true;
}

static bool lower(struct rehearsal *rehearsal)
{
    struct check *check = rehearsal->check;
    AUTO_JSON json_object *request = rehearsal_lower_request(rehearsal);
    AUTO_JSON json_object *answer = request ? check_ask(check, "lower", rehearsal->instance, request) : NULL;
    if (!answer || !check_schema(check, "lower", schema_resources, "the result of `lower`", answer))
        return false;
    rehearsal->resources = driver_select_resources(check, json_get_array(answer, "resources"));
    if (!rehearsal->resources)
        return check_no_memory(check);
    memories_error *error = NULL;
    if (!graph_check(rehearsal->resources, json_get_object(check->plugin->description, "resource_types"), &error))
        return take_resources(rehearsal);
    return check_fail_error(check, "lower", error);
}

bool rehearsal_begin_with(struct rehearsal *rehearsal, struct check *check, const char *name, const char *id,
                          const char *const *nodes)
{
    *rehearsal = (struct rehearsal){ .check = check, .power_on = true };
    AUTO_FREE char *unique = text_format("check-%s-%08x", name, arc4random());
    if (!unique || !text_keep(&rehearsal->deployment, id ? id : unique))
        return check_no_memory(check);
    AUTO_JSON json_object *spec = spec_for(unique, check->subject->spec);
    rehearsal->planned = nodes ? rehearsal_spec_with(spec, nodes) : STEAL(spec);
    if (driver_complete_spec(check, &rehearsal->planned, nodes))
        return check_no_memory(check);
    rehearsal_select(rehearsal);
    rehearsal->is_open = check_open(check, rehearsal->deployment, &rehearsal->instance);
    return rehearsal->is_open && prepare(rehearsal, NULL, NULL) && lower(rehearsal);
}

bool rehearsal_begin(struct rehearsal *rehearsal, struct check *check, const char *name)
{
    return rehearsal_begin_with(rehearsal, check, name, NULL, NULL);
}

void object_clear(struct object *object)
{
    json_object_put(STEAL(object->inputs));
    json_object_put(STEAL(object->outputs));
}

void rehearsal_next_generation(struct rehearsal *rehearsal, struct object *object)
{
    object_clear(object);
    object->tries = 0;
    engine_token(rehearsal->deployment, object->key, ++object->generation, 1, object->token);
}

static void clear_plan(struct rehearsal *rehearsal)
{
    secrets_free(STEAL(rehearsal->secrets));
    rehearsal->check->environment.secrets = NULL;
    array_each(rehearsal->objects, rehearsal->count, object)
        object_clear(object);
    free(STEAL(rehearsal->objects));
    rehearsal->count = rehearsal->levels = 0;
    json_object_put(STEAL(rehearsal->planned));
    json_object_put(STEAL(rehearsal->spec));
    json_object_put(STEAL(rehearsal->choices));
    json_object_put(STEAL(rehearsal->resources));
    json_object_put(STEAL(rehearsal->former));
}

bool rehearsal_plan_again(struct rehearsal *rehearsal, const char *const *nodes)
{
    return rehearsal_plan_spec(rehearsal, rehearsal_spec_with(rehearsal->planned, nodes));
}

bool rehearsal_plan_spec(struct rehearsal *rehearsal, json_object *planned)
{
    AUTO_JSON json_object *earlier = json_ref(rehearsal->choices);
    clear_plan(rehearsal);
    rehearsal->planned = planned;
    return prepare(rehearsal, earlier, NULL) && lower(rehearsal);
}

/* Moves the state of the objects into the next design. */
static bool carry_objects(struct rehearsal *rehearsal, struct rehearsal *next)
{
    array_each(rehearsal->objects, rehearsal->count, object)
        if (object->tries && !ARRAY_FIND(next->objects, next->count, key, object->key))
            return check_fail(
                rehearsal->check, "lower", "derive resource keys from node names, not from node addresses",
                "when the plugin is called again with the nodes' assigned addresses, its result omits %s, "
                "which already exists",
                object->key);

    /* Each object goes to its previous index, as far as that exists. */
    for (size_t i = 0; i < rehearsal->count; i++) {
        struct object *object = &rehearsal->objects[i];
        struct object *found = ARRAY_FIND(next->objects, next->count, key, object->key);
        if (!found)
            continue;

        struct object moved = *object;
        moved.lowered = found->lowered;
        moved.level = found->level;
        struct object *place = i < next->count ? &next->objects[i] : found;
        *found = *place;
        *place = moved;
        object->inputs = object->outputs = NULL;
    }
    return true;
}

static bool keep_resources(struct rehearsal *rehearsal)
{
    if (!rehearsal->former)
        rehearsal->former = json_object_new_array();
    return !json_add(rehearsal->former, json_ref(rehearsal->resources)) || check_no_memory(rehearsal->check);
}

bool rehearsal_design_again(struct rehearsal *rehearsal, json_object *choices, json_object *replaced)
{
    AUTO_JSON json_object *more =
        json_build(JSON_TEXT("reason", replaced ? "heal" : "addresses"), JSON_OPTIONAL_REF("replaced", replaced));
    if (!more)
        return check_no_memory(rehearsal->check);

    struct rehearsal next = { .check = rehearsal->check,
                              .deployment = rehearsal->deployment,
                              .instance = rehearsal->instance,
                              .planned = json_ref(rehearsal->planned) };
    bool good =
        prepare(&next, choices, more) && lower(&next) && keep_resources(rehearsal) && carry_objects(rehearsal, &next);

    if (good) {
        if (next.count > rehearsal->count) {
            free(rehearsal->objects);
            rehearsal->objects = STEAL(next.objects);
        } else {
            memcpy(rehearsal->objects, next.objects, next.count * sizeof *next.objects);
        }
        rehearsal->count = next.count;
        rehearsal->levels = next.levels;
        next.count = 0;

        json_replace(&rehearsal->spec, STEAL(next.spec));
        json_replace(&rehearsal->choices, STEAL(next.choices));
        json_replace(&rehearsal->resources, STEAL(next.resources));
        secrets_free(rehearsal->secrets);
        rehearsal->secrets = STEAL(next.secrets);
    }

    clear_plan(&next);
    rehearsal_select(rehearsal);
    return good;
}

bool rehearsal_reopen(struct rehearsal *rehearsal)
{
    check_close(rehearsal->check, rehearsal->instance);
    rehearsal->is_open = check_open(rehearsal->check, rehearsal->deployment, &rehearsal->instance);
    return rehearsal->is_open;
}

static bool remove_objects(struct rehearsal *rehearsal)
{
    if (driver_is(rehearsal->check->plugin))
        return driver_remove(rehearsal);

    bool gone = rehearsal_destroy(rehearsal);
    array_each_while(rehearsal->objects, rehearsal->count, object, gone)
        gone = object->state == MEMORIES_STATE_ABSENT;
    return gone;
}

void rehearsal_end(struct rehearsal *rehearsal)
{
    struct check *check = rehearsal->check;
    bool failed_before = check->failed;
    bool gone = rehearsal->made && rehearsal->is_open && remove_objects(rehearsal);
    if (gone && !(check->failed && !failed_before))
        check_report(check->report, "{\"removed\":\"%s\"}", rehearsal->deployment);
    if (rehearsal->is_open)
        check_close(check, rehearsal->instance);
    clear_plan(rehearsal);
    check->environment.deployment = NULL;
    free(rehearsal->deployment);
    *rehearsal = (struct rehearsal){ .check = check };
}
