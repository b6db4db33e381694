/* build.c - plans workload.build, see standalone.h */
#include "plugins/topologies/standalone/standalone.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "common/product/packages.h"
#include "common/product/specifiers.h"

#define KEY "config.workload.build"
#define TIMEOUT_S 1800

/* python3-venv has no command: a host may have python3 without it. */
static const struct {
    const char *language, *package, *command;
} tools[] = {
    { "python", "python3-venv", NULL },
    { "node", "nodejs", "node" },
    { "node", "npm", "npm" },
};

/* The number of names in a path; -1 if it is absolute or has "..". */
static int depth_of(const char *path)
{
    int depth = 0;
    if (*path == '/')
        return -1;
    for (size_t length; *path; path += length + (path[length] == '/')) {
        length = strcspn(path, "/");
        if (length == 2 && !strncmp(path, "..", 2))
            return -1;
        depth += length > 1 || (length && *path != '.');
    }
    return depth;
}

/* asked: one path, or a list. */
static int32_t add_paths(struct spec *spec, json_object *paths, json_object *asked, int least_depth, const char *where)
{
    bool is_list = json_object_is_type(asked, json_type_array);
    for (size_t i = 0; i < (is_list ? json_count(asked) : 1); i++) {
        const char *path = json_object_get_string(is_list ? json_at(asked, i) : asked);
        if (depth_of(path) < least_depth || strchr(path, '%'))
            return plugin_fail(spec->call, MEMORIES_INVALID, where, "write it like static/css, without a placeholder",
                               "expected a path below workload.directory, found \"%s\"", path);
        spec->failed |= json_add_string(paths, path);
    }
    return MEMORIES_OK;
}

static int32_t check_build(struct spec *spec, json_object *workload, json_object *asked, const char *language)
{
    json_object *command = json_get(asked, "command");
    if (!json_get(workload, "directory"))
        return plugin_fail(spec->call, MEMORIES_INVALID, KEY, "add workload.directory, as in directory: .",
                           "there is no directory to build");
    if (!language && !command)
        return plugin_fail(spec->call, MEMORIES_INVALID, KEY, "add one of them, or both",
                           "expected language or command, found neither");
    if (json_get(asked, "output") && !command)
        return plugin_fail(spec->call, MEMORIES_INVALID, KEY ".output", "add command, or leave output out",
                           "there is no command that makes it");
    const char *text = json_object_to_json_string(asked);
    if (text && (strstr(text, "\"secret:") || specifiers_find_secret(text)))
        return plugin_fail(spec->call, MEMORIES_INVALID, KEY,
                           "put private packages into workload.directory, or use the secret in workload.release",
                           "a build gets no secrets, since it runs the code of all its dependencies");
    return command_check(spec, command, KEY ".command");
}

int32_t build_plan(struct spec *spec, json_object *workload, json_object *bootstrap)
{
    json_object *asked = json_get_object(workload, "build");
    const char *language = asked ? json_get_string(asked, "language") : json_get_string(workload, "build");
    if (!asked && !language)
        return MEMORIES_OK;
    int32_t code = check_build(spec, workload, asked, language);
    if (code)
        return code;
    for (size_t i = 0; i < ARRAY_COUNT(tools); i++)
        if (text_equals(language, tools[i].language))
            spec->failed |= packages_require(bootstrap, tools[i].package, tools[i].command);
    json_object *build = json_set_new_object(json_get(bootstrap, "shipment"), "build");
    spec->failed |= json_set_int(build, "timeout_s", json_get_int(asked, "timeout_s", TIMEOUT_S));
    spec->failed |= json_set_bool(build, "in_backups", json_get_bool(asked, "in_backups", true));
    if (language)
        spec->failed |= json_set_string(build, "language", language);
    if (json_get(asked, "command"))
        spec->failed |= json_set_new(build, "command", command_of(spec, json_get(asked, "command")));
    if (json_get(asked, "environment"))
        spec->failed |= json_set(build, "environment", json_ref(json_get(asked, "environment")));
    if (json_get(asked, "inputs"))
        code = add_paths(spec, json_set_new_array(build, "inputs"), json_get(asked, "inputs"), 0, KEY ".inputs");
    if (!code && json_get(asked, "output"))
        code = add_paths(spec, json_set_new_array(build, "outputs"), json_get(asked, "output"), 1, KEY ".output");
    return code;
}
