/* effect.c - what the change of one input does to a resource, see effect.h */
#include "core/engine/effect.h"

#include <stdio.h>
#include <string.h>

#include "common/base/text.h"
#include "core/base/json.h"

/* Members that lie deeper are judged with the object that has them. */
#define PATH_BYTES 256

/* Whether a list of the type has this path, or that of an object around it. */
static bool is_listed(json_object *type, const char *list, const char *path)
{
    json_each_string(json_get_array(type, list), entry) {
        size_t length = strlen(entry);
        if (!strncmp(path, entry, length) && (!path[length] || path[length] == '.'))
            return true;
    }
    return false;
}

static void judge_part(json_object *type, const char *path, json_object *before, json_object *after,
                       struct effect *effect)
{
    effect->replaces |= is_listed(type, "replace_on", path);
    effect->interrupts |= !is_listed(type, "changes_running", path);
    if (!is_listed(type, "grows", path))
        return;
    /* A part that appears is another disk. A whole input is missing only where it is unknown, as after a recovery. */
    if (!after || (!before && strchr(path, '.')))
        effect->replaces = true;
    else if (json_object_get_double(after) > json_object_get_double(before))
        effect->grows = true;
    else
        effect->shrinks = true;
}

static void judge(json_object *type, const char *path, json_object *before, json_object *after, struct effect *effect);

/* Whether the member differs. */
static bool judge_member(json_object *type, const char *path, const char *name, json_object *before, json_object *after,
                         struct effect *effect)
{
    char inner[PATH_BYTES];
    if (json_equal(json_get(before, name), json_get(after, name)))
        return false;
    if ((size_t)snprintf(inner, sizeof inner, "%s.%s", path, name) < sizeof inner)
        judge(type, inner, json_get(before, name), json_get(after, name), effect);
    else
        judge_part(type, path, before, after, effect);
    return true;
}

static void judge(json_object *type, const char *path, json_object *before, json_object *after, struct effect *effect)
{
    bool is_in_members = false;
    json_each_member(after, name, value)
        is_in_members |= judge_member(type, path, name, before, after, effect);
    json_each_member(before, former, former_value)
        is_in_members |= !json_get(after, former) && judge_member(type, path, former, before, after, effect);
    if (!is_in_members)
        judge_part(type, path, before, after, effect);
}

struct effect effect_of_change(json_object *type, const char *input, json_object *before, json_object *after)
{
    struct effect effect = { 0 };
    judge(type, input, before, after, &effect);
    return effect;
}

json_object *effect_holder_of(json_object *inputs, const char *path, const char **name)
{
    for (const char *dot; (dot = strchr(path, '.')); path = dot + 1)
        inputs = json_get(inputs, SHORT_TEXT(PATH_BYTES, "%.*s", (int)(dot - path), path));
    *name = path;
    return inputs;
}
