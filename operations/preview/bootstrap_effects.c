/* bootstrap_effects.c - what a node does with a changed bootstrap, see differences.h */
#include "operations/preview/differences.h"

#include <memories/plugin.h>

#include "common/base/cleanup.h"
#include "common/base/text.h"
#include "core/base/json.h"
#include "core/store/resource.h"

static int add_line(json_object *lines, const char *input, const char *effect)
{
    AUTO_FREE char *text = input ? text_format("%s: %s", input, effect) : NULL;
    if (!text)
        return MEMORIES_NO_MEMORY;
    return json_add_object(lines, JSON_TEXT("input", input), JSON_TEXT("text", text), JSON_BOOL("effect", true));
}

static int add_commands(json_object *lines, bool follows, json_object *before, json_object *after)
{
    size_t same = 0;
    while (same < json_count(before) && same < json_count(after) &&
           json_equal(json_object_array_get_idx(before, same), json_object_array_get_idx(after, same)))
        same++;
    if (same == json_count(after))
        return same < json_count(before)
                   ? add_line(lines, "bootstrap.commands", "the effects of the removed commands are not undone")
                   : 0;
    AUTO_FREE char *input = text_format("bootstrap.commands[%zu]", same);
    return add_line(lines, input,
                    follows
                        ? "this command and the commands after it run before the services start"
                        : "the command may not run on existing nodes: this provider only guarantees that it runs on "
                          "new nodes");
}

/* member: what names the things of the list. The effect is another one for those that begin with a specifier. */
static int add_removed(json_object *lines, json_object *before, json_object *after, const char *list,
                       const char *member, const char *in_own_directory, const char *elsewhere)
{
    json_object *things = json_get_array(before, list);
    AUTO_JSON json_object *staying = json_index(json_get_array(after, list), member);
    int failed = staying ? 0 : MEMORIES_NO_MEMORY;
    json_each_while(things, thing, !failed) {
        const char *name = json_get_string(thing, member);
        if (!name || json_get(staying, name) || json_get(thing, "secret"))
            continue;
        AUTO_FREE char *input = text_format("bootstrap.%s[%s]", list, name);
        failed = add_line(lines, input, in_own_directory && name[0] == '%' ? in_own_directory : elsewhere);
    }
    return failed;
}

int bootstrap_effects_add(json_object *lines, json_object *provider, json_object *before, json_object *after)
{
    bool follows = json_get_bool(provider, "changes_bootstraps", false);
    if (!before || !after)
        return 0;
    return FIRST_FAILURE(
        add_commands(lines, follows, json_get_array(before, "commands"), json_get_array(after, "commands")),
        add_removed(lines, before, after, "files", "path",
                    follows ? "is deleted, unless a program has changed it" : NULL, "stays on the node"),
        add_removed(lines, before, after, "packages", "name", NULL, "stays installed"));
}
