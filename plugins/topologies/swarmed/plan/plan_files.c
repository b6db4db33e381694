/* plan_files.c - `files` and `secrets` of a service in the configuration to those of the spec */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/product/specifiers.h"
#include "plugins/topologies/swarmed/plan/plan.h"
#include "plugins/topologies/swarmed/services/services.h"
#include "sdk/kit/plugin.h"

#define DEFAULT_MODE "0444"

struct files {
    struct spec *spec;
    json_object *service; /* of the spec */
    size_t index;         /* of the service */
    json_object *paths;   /* {path: true} of what is mounted in its containers */
};

static int32_t check_content(struct files *files, json_object *asked, const char *where, const char *path)
{
    struct memories_call *call = files->spec->call;
    const char *content = json_get_string(asked, "content");
    if (!content == !json_get(asked, "source"))
        return plugin_fail(call, MEMORIES_INVALID, where,
                           "set `content` to the file's text, or `source` to the path of a local file", "%s has %s",
                           path, content ? "both content and source" : "neither content nor source");
    return content ? files_check_size(call, where, path, strlen(content)) : MEMORIES_OK;
}

static bool is_plain_path(const char *path)
{
    const char *last = strrchr(path, '/') + 1;
    return *last && strcmp(last, ".") != 0 && strcmp(last, "..") != 0 && !strstr(path, "//") && !strstr(path, "/./") &&
           !strstr(path, "/../");
}

static int32_t check_path(struct files *files, const char *where, const char *path)
{
    struct memories_call *call = files->spec->call;
    if (!is_plain_path(path))
        return plugin_fail(call, MEMORIES_INVALID, where,
                           "write the path without double slashes, without `.` or `..` components, and without a "
                           "trailing slash",
                           "%s is not a valid file path", path);
    if (json_get(files->paths, path))
        return plugin_fail(call, MEMORIES_INVALID, where, "give each file a unique path",
                           "another file, secret or volume of the service is already mounted at %s", path);
    files->spec->failed |= json_set_bool(files->paths, path, true);
    return MEMORIES_OK;
}

/* Docker shows the content of a config to its clients, and writes it to the nodes' disks. So a file whose content is
 * `secret:NAME`, or has a secret inside, becomes one of the secrets. */
static void add_file(struct files *files, json_object *asked, const char *key, const char *path)
{
    static const char *const keys[] = { "content", "source", "uid", "gid", NULL };
    const char *content = json_get_string(asked, "content"), *mode = json_get_string(asked, "mode");
    if (content && ((text_begins_with(content, "secret:") && !strchr(content, '/')) || specifiers_find_secret(content)))
        key = "secrets";
    json_object *file = json_add_new_object(json_ensure_array(files->service, key));
    files->spec->failed |= json_fill(file, JSON_TEXT("path", path), JSON_TEXT("mode", mode ? mode : DEFAULT_MODE));
    files->spec->failed |= json_take_members(file, asked, keys);
}

static int32_t add_all(struct files *files, json_object *service, const char *key)
{
    struct memories_call *call = files->spec->call;
    json_object *list = json_get_array(service, key);
    for (size_t i = 0; i < json_count(list); i++) {
        json_object *asked = json_at(list, i);
        const char *name = json_get_string(asked, "name");
        const char *path = name ? plugin_format(call, SECRETS_DIRECTORY "%s", name) : json_get_string(asked, "path");
        const char *where = plan_service_key(call, service, files->index, plugin_format(call, "%s[%zu]", key, i));
        if (!path || !where)
            return plugin_no_memory(call);
        int32_t code = FIRST_FAILURE(check_path(files, where, path), check_content(files, asked, where, path));
        if (code)
            return code;
        add_file(files, asked, key, path);
    }
    return MEMORIES_OK;
}

int32_t plan_files(struct spec *spec, json_object *asked, size_t index, json_object *service)
{
    AUTO_JSON json_object *paths = json_name_set(json_get(asked, "volumes"), "path");
    struct files files = { .spec = spec, .service = service, .index = index, .paths = paths };
    spec->failed |= !paths;
    return FIRST_FAILURE(add_all(&files, asked, "files"), add_all(&files, asked, "secrets"));
}

json_object *plan_secret(struct spec *spec, json_object *service, const char *path, const char *content)
{
    json_object *file = json_add_new_object(json_ensure_array(service, "secrets"));
    spec->failed |= json_fill(file, JSON_TEXT("path", path), JSON_TEXT("mode", "0400"), JSON_TEXT("content", content));
    return file;
}
