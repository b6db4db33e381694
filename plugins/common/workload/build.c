/* build.c - plans workload.build, see workload.h */
#include "plugins/common/workload/workload.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "common/product/packages.h"
#include "common/product/rules.h"
#include "common/product/specifiers.h"

#define KEY "config.workload.build"
#define TIMEOUT_S 1800
#define DOCKERFILE "dockerfile"

/* What a kind of build needs of the distribution. python3-venv has no command: a host may have python3 without it. */
static const struct {
    const char *language, *package, *command;
    bool is_runtime; /* `tools` brings another */
} packages[] = {
    { "python", "python3-venv", NULL, true },
    { "node", "nodejs", "node", true },
    { "node", "npm", "npm", true },
    { "ruby", "build-essential", "make", false },
    { "rust", "build-essential", "cc", false },
    { DOCKERFILE, "podman", "podman", false },
    { DOCKERFILE, "uidmap", "newuidmap", false },
};

/* Frameworks put variables with such names into their pages. */
static const char *const public_prefixes[] = {
    "EXPO_PUBLIC_", "GATSBY_", "NEXT_PUBLIC_", "NG_APP_", "NUXT_PUBLIC_", "PUBLIC_", "REACT_APP_", "VITE_", "VUE_APP_",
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

static int32_t check_path(struct spec *spec, const char *path, int least_depth, const char *where)
{
    if (!path || (depth_of(path) >= least_depth && !strchr(path, '%')))
        return MEMORIES_OK;
    return plugin_fail(spec->call, MEMORIES_INVALID, where,
                       "write a relative path such as static/css, without a placeholder",
                       "expected a path below workload.directory, found \"%s\"", path);
}

/* asked: one path, or a list. */
static int32_t add_paths(struct spec *spec, json_object *paths, json_object *asked, int least_depth, const char *where)
{
    bool is_list = json_object_is_type(asked, json_type_array);
    int32_t code = MEMORIES_OK;
    for (size_t i = 0; !code && i < (is_list ? json_count(asked) : 1); i++) {
        const char *path = json_object_get_string(is_list ? json_at(asked, i) : asked);
        code = check_path(spec, path, least_depth, where);
        spec->failed |= json_add_string(paths, path);
    }
    return code;
}

static bool has_secret(json_object *value)
{
    const char *text = json_object_to_json_string(value);
    return text && (strstr(text, "\"secret:") || specifiers_find_secret(text));
}

static int32_t check_build(struct spec *spec, json_object *workload, json_object *asked, const char *language)
{
    json_object *command = json_get(asked, "command");
    if (!language && !command && !json_get_object(asked, "tools"))
        return plugin_fail(spec->call, MEMORIES_INVALID, KEY,
                           "add `language`, `command` or both to the build, or add `dockerfile`",
                           "expected `language` or `command`, found neither");
    if (build_dockerfile(workload) && (json_get(asked, "language") || command || json_get(asked, "tools") ||
                                       json_get(asked, "inputs") || json_get(workload, "static")))
        return plugin_fail(spec->call, MEMORIES_INVALID, KEY,
                           "remove the keys that conflict with `dockerfile`, and put the equivalent build steps in the "
                           "Dockerfile",
                           "`dockerfile` can't be combined with `language`, `tools`, `command`, `inputs` or "
                           "`workload.static`");
    if (json_get(asked, "target") && !build_dockerfile(workload))
        return plugin_fail(spec->call, MEMORIES_INVALID, KEY ".target",
                           "add `dockerfile` to the build, or remove `target`",
                           "`target` names a Dockerfile stage, but the build has no `dockerfile`");
    if (json_get(asked, "output") && !command)
        return plugin_fail(spec->call, MEMORIES_INVALID, KEY ".output",
                           "add `command` to the build, or remove `output`",
                           "`output` is set, but the build has no `command` that creates the output");
    json_each_member(asked, key, value) {
        if (strcmp(key, "secrets") && has_secret(value))
            return plugin_fail(
                spec->call, MEMORIES_INVALID, KEY,
                "list the secret in build.secrets, which is available only while dependencies are "
                "installed",
                "a build can't use secrets outside build.secrets, because the build runs the code of all its "
                "dependencies");
    }
    int32_t code = check_path(spec, build_dockerfile(workload), 1, KEY "." DOCKERFILE);
    return code ? code : command_check(spec, command, KEY ".command");
}

/* A file without `tools` may have a PUBLIC_URL for other ends, which must not change its build. */
static void add_public_variables(struct spec *spec, json_object *workload, json_object *build)
{
    json_each_member(json_get(workload, "environment"), name, value) {
        if (text_begins_with(name, "PUBLIC_") && !json_get(build, "tools") && !json_get(build, DOCKERFILE))
            continue;
        for (size_t i = 0; i < ARRAY_COUNT(public_prefixes); i++) {
            if (!text_begins_with(name, public_prefixes[i]) || json_get(json_get(build, "environment"), name))
                continue;
            if (has_secret(value))
                spec_warn(spec,
                          "%s is a secret, so it is not passed to the build; if the built pages need it, write its "
                          "value as plain text (with defaults: \"1.0\" a build gets only build.environment)",
                          name);
            else
                spec->failed |= json_set(json_ensure_object(build, "public"), name, json_ref(value));
        }
    }
}

/* It would steer the build's own tools, or leads to another program of this node. */
static bool is_for_running(const char *name)
{
    static const char *const names[] = { "HOME", "NODE_OPTIONS", "PATH", "PORT", "TMPDIR", NULL };
    return text_is_listed(name, names) || text_begins_with(name, "LD_") || text_begins_with(name, "PG") ||
           text_begins_with(name, "MEMORIES_");
}

/* With the node's address in its key, a backup's build would fit no other node. */
static bool is_withheld(json_object *value)
{
    const char *text = json_object_get_string(value);
    return has_secret(value) || strstr(text, NODE_PASSWORD) || strstr(text, "%a") || strstr(text, "%r");
}

/* Withheld variables are only named, for the error of a build that needs one. */
static void add_plain_variables(struct spec *spec, json_object *workload, json_object *build)
{
    json_each_member(json_get(workload, "environment"), name, value) {
        if (json_get(json_get(build, "environment"), name) || json_get(json_get(build, "public"), name) ||
            is_for_running(name))
            continue;

        if (is_withheld(value))
            spec->failed |= json_add_string(json_ensure_array(build, "withheld"), name);
        else
            spec->failed |= json_set(json_ensure_object(build, "plain"), name, json_ref(value));
    }
}

static int32_t add_build(struct spec *spec, json_object *workload, json_object *bootstrap)
{
    static const char *const taken[] = { "environment", "secrets", "mirrors", "target", NULL };
    json_object *asked = json_get_object(workload, "build"), *tools = json_get(asked, "tools");
    const char *dockerfile = build_dockerfile(workload);
    const char *language =
        dockerfile ? DOCKERFILE : json_get_string(asked ? asked : workload, asked ? "language" : "build");
    int32_t code = check_build(spec, workload, asked, language);
    if (code)
        return code;
    for (size_t i = 0; i < ARRAY_COUNT(packages); i++)
        if (text_equals(language, packages[i].language) && !(tools && packages[i].is_runtime))
            spec->failed |= packages_require(bootstrap, packages[i].package, packages[i].command);
    json_object *build = json_set_new_object(json_get(bootstrap, "shipment"), "build");
    spec->failed |= json_set_int(build, "timeout_s", json_get_int(asked, "timeout_s", TIMEOUT_S)) ||
                    json_set_bool(build, "in_backups", json_get_bool(asked, "in_backups", true)) ||
                    json_take_members(build, asked, taken);
    if (language)
        spec->failed |=
            json_set_string(build, dockerfile ? DOCKERFILE : "language", dockerfile ? dockerfile : language);
    if (tools)
        spec->failed |= json_set_all(json_set_new_object(build, "tools"), json_get_object(asked, "tools"));
    if (json_get(asked, "command"))
        spec->failed |= json_set_new(build, "command", command_of(spec, json_get(asked, "command")));
    if (rule_applies(spec->request, RULE_BUILD_VARIABLES))
        add_public_variables(spec, workload, build);
    if (later_rule_applies(spec->request, RULE_PLAIN_BUILD_VARIABLES))
        add_plain_variables(spec, workload, build);
    if (dockerfile && images_have_containers(spec, workload))
        spec->failed |= json_set_bool(build, "for_containers", true);
    if (json_get(asked, "inputs"))
        code = add_paths(spec, json_set_new_array(build, "inputs"), json_get(asked, "inputs"), 0, KEY ".inputs");
    if (!code && json_get(asked, "output"))
        code = add_paths(spec, json_set_new_array(build, "outputs"), json_get(asked, "output"), 1, KEY ".output");
    return code;
}

int32_t build_plan(struct spec *spec, json_object *workload, json_object *bootstrap)
{
    static const char *const keys[] = { "static", "keep", "build" };
    json_object *shipment = json_get(bootstrap, "shipment");
    bool has_files = json_get(workload, "directory") || (images_has_own(workload) && !json_get(workload, "build"));
    for (size_t i = 0; !has_files && i < ARRAY_COUNT(keys); i++)
        if (json_get(workload, keys[i]))
            return plugin_fail(spec->call, MEMORIES_INVALID, plugin_format(spec->call, "config.workload.%s", keys[i]),
                               "add workload.directory, for example `directory: .`",
                               "there is no directory to %s: workload.directory is not set", i ? keys[i] : "serve");
    if (!has_files)
        return MEMORIES_OK;
    spec->failed |= json_take_members(shipment, workload, (const char *const[]){ "static", "keep", NULL });
    int32_t code = check_path(spec, json_get_string(workload, "static"), 0, "config.workload.static");
    json_each_string_while(json_get(workload, "keep"), path, !code)
        code = check_path(spec, path + (*path == '/' && images_has_own(workload)), 1, "config.workload.keep");
    return code || !json_get(workload, "build") ? code : add_build(spec, workload, bootstrap);
}
