/* graph.c - what lowered resources depend on, see graph.h */
#include "core/engine/graph.h"

#include <stdlib.h>

#include "common/base/buffer.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"

/* {key: position} of an array of resources. New reference; NULL with an error for a key that is there twice. */
static json_object *graph_index(json_object *resources, memories_error **error)
{
    AUTO_JSON json_object *index = json_object_new_object();
    for (size_t i = 0; i < json_count(resources); i++) {
        const char *key = json_get_string(json_object_array_get_idx(resources, i), "key");
        if (json_object_object_get_ex(index, key, NULL)) {
            error_set(error, MEMORIES_INVALID, "two resources have the key %s", key);
            error_hint(error,
                       "this is a defect in the provider plugin's function `lower`, which translates the deployment "
                       "specification into resources");
            return NULL;
        }
        if (json_set_int(index, key, (int64_t)i))
            return error_null(error);
    }
    return STEAL(index);
}

int graph_each_key(json_object *array, reference_fn *found, void *user_data)
{
    int failed = 0;
    json_each_string_while(array, element, !failed)
        failed = found(element, user_data);
    return failed;
}

int graph_each_dependency(json_object *resource, reference_fn *found, void *user_data)
{
    int failed = graph_each_key(resource_dependencies(resource), found, user_data);
    return failed ? failed : reference_each(resource_inputs(resource), found, user_data);
}

struct graph_walk {
    json_object *resources;
    json_object *index;
    unsigned char *state; /* 0: not visited, 1: being visited, 2: done */
    struct buffer path;   /* "a -> b -> c", for the error message */
    memories_error **error;
};

static int visit(const char *key, void *user_data)
{
    struct graph_walk *walk = user_data;
    json_object *position = json_get(walk->index, key);
    if (!position) {
        error_set(walk->error, MEMORIES_INVALID, "a resource depends on %s, which does not exist", key);
        error_where(walk->error, "%s", walk->path.data ? walk->path.data : key);
        return MEMORIES_INVALID;
    }
    size_t at = (size_t)json_object_get_int64(position), length = walk->path.length;
    if (walk->state[at] == 2)
        return 0;
    buffer_printf(&walk->path, "%s%s", length ? " -> " : "", key);
    if (walk->state[at] == 1)
        return error_set(walk->error, MEMORIES_INVALID, "resources have a circular dependency: %s",
                         walk->path.failed ? key : walk->path.data);
    walk->state[at] = 1;
    int failed = graph_each_dependency(json_at(walk->resources, at), visit, walk);
    walk->state[at] = 2;
    if (!failed)
        buffer_truncate(&walk->path, length);
    return failed;
}

int graph_check(json_object *resources, json_object *resource_types, memories_error **error)
{
    AUTO_JSON json_object *index = graph_index(resources, error);
    if (!index)
        return MEMORIES_INVALID;
    AUTO_FREE unsigned char *state = calloc(json_count(resources) + 1, 1);
    if (!state)
        return error_no_memory(error);
    struct graph_walk walk = { resources, index, state, { 0 }, error };
    int failed = 0;
    json_each_while(resources, resource, !failed) {
        const char *key = resource_key(resource), *type = resource_type(resource);
        if (json_get(resource_types, type))
            failed = visit(key, &walk);
        else
            failed = error_set(error, MEMORIES_INVALID,
                               "resource %s has the type %s, which its provider does not support", key, type);
    }
    buffer_clear(&walk.path);
    return failed;
}
