/* workload.c - checks a workload, and answers questions about its long form; see workload.h */
#include "plugins/common/workload/workload.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/json_walk.h"
#include "common/base/text.h"
#include "common/product/gunicorn.h"
#include "sdk/kit/site_name.h"

/* ---- Specifiers ---- */

static int has_specifier(json_object *text, void *letter)
{
    const char *at = strchr(json_object_get_string(text), '%');
    while (at && at[1] && at[1] != *(const char *)letter)
        at = strchr(at + 2, '%');
    return at && at[1];
}

bool workload_has_specifier(json_object *value, char letter)
{
    return json_each_text(value, NULL, has_specifier, &letter);
}

struct walk {
    struct memories_call *call;
    bool has_directory;
    struct buffer path;
};

static int refuse_unknown(json_object *text, void *user_data)
{
    const struct walk *walk = user_data;
    const char *at = strchr(json_object_get_string(text), '%'), *known = walk->has_directory ? "acdlnpr%" : "acdlnr%";
    while (at && at[1] && (strchr(known, at[1]) || text_after(at, "%{secret") || text_after(at, "%{node1}")))
        at = strchr(at + 2, '%');
    if (!at || text_after(walk->path.data, "config.workload.backup.") ||
        text_after(walk->path.data, "config.workload.health."))
        return MEMORIES_OK;
    if (at[1] == 'p')
        return plugin_fail(walk->call, MEMORIES_INVALID, walk->path.data,
                           "set workload.directory, or write %% for a literal percent sign",
                           "%%p stands for the directory that is uploaded to the node, but workload.directory is not "
                           "set");
    return plugin_fail(walk->call, MEMORIES_INVALID, walk->path.data,
                       "write %% for a literal percent sign; the valid placeholders are %a %c %d %l %n %p %r and "
                       "%{secret:NAME}",
                       "the specifier %%%.*s is not known", at[1] > ' ' && at[1] <= '~', at + 1);
}

/* The core would refuse them only when it lowers, and without the key's name. */
static int32_t check_specifiers(struct spec *spec, json_object *workload)
{
    struct walk walk = { spec->call, json_get(workload, "directory"), plugin_buffer(spec->call) };
    buffer_add(&walk.path, "config.workload");
    int32_t code = json_each_text(workload, &walk.path, refuse_unknown, &walk);
    return walk.path.failed ? plugin_no_memory(spec->call) : code;
}

/* ---- Reading ---- */

static int32_t check_programs(struct spec *spec, json_object *workload)
{
    struct memories_call *call = spec->call;
    json_object *services = json_get_array(workload, "services");
    bool has_command = json_get(workload, "command");
    if (has_command && services)
        return plugin_fail(call, MEMORIES_INVALID, "config.workload", "move `command` into an entry of `services`",
                           "expected either `command` or `services`, found both");
    if (!has_command && !services)
        return plugin_fail(call, MEMORIES_INVALID, "config.workload",
                           "add the key `command`, or remove config.workload to run memories-server",
                           "expected `command` or `services`, found neither");
    AUTO_JSON json_object *names = json_object_new_object();
    for (size_t i = 0; i < json_count(services); i++) {
        const char *name = json_get_string(json_at(services, i), "name");
        json_object *earlier = json_get(names, name);
        if (earlier)
            return plugin_fail(call, MEMORIES_INVALID, plugin_format(call, "config.workload.services[%zu].name", i),
                               "give each service a unique name",
                               "\"%s\" is already the name of config.workload.services[%d]", name,
                               json_object_get_int(earlier));
        spec->failed |= json_set_int(names, name, (int64_t)i);
    }
    return MEMORIES_OK;
}

int32_t workload_read(struct spec *spec, json_object *workload)
{
    return FIRST_FAILURE(check_specifiers(spec, workload), static_site_expand(spec, workload),
                         forms_expand(spec, workload), check_programs(spec, workload));
}

/* A name is read as that of a site. What only a Host can be, such as an address or a name with a port, is kept. */
int32_t workload_read_health_host(struct spec *spec, json_object *workload, const char **host)
{
    static const char where[] = "config.workload.health.host";
    json_object *health = json_get(workload, "health");
    const char *typed = json_get_string(health, "host");
    *host = typed;
    if (!typed)
        return MEMORIES_OK;
    if (!json_get(health, "path"))
        return plugin_fail(spec->call, MEMORIES_INVALID, where, "add `path` to the health check, or remove `host`",
                           "a health check without a path only opens a connection, and sends no Host header");
    if (gateway_can_send_host(typed) && (strpbrk(typed, ":_") || !typed[strspn(typed, "0123456789.")]))
        return MEMORIES_OK;

    int32_t code = site_name_read(spec->call, typed, where, host);
    if (!code && **host == '*')
        return plugin_fail(spec->call, MEMORIES_INVALID, where,
                           "write a specific host name instead of the wildcard, such as www.example.com for "
                           "*.example.com",
                           "a wildcard can't be used as a Host header");
    return code;
}

/* ---- Programs ---- */

const char *workload_key(struct spec *spec, json_object *program, const char *key)
{
    const char *name = json_get_string(program, "name");
    return name ? plugin_format(spec->call, "config.workload.services.%s.%s", name, key)
                : plugin_format(spec->call, "config.workload.%s", key);
}

/* A service with an image of its own may only have files from the workload's directory. */
json_object *workload_find_application(json_object *services)
{
    json_each(services, service)
        if (json_get_bool(json_get(service, CONTAINER), "is_workloads", workload_has_specifier(service, 'p')))
            return service;

    json_object *web = json_find(services, "name", WEB);
    return json_get(web, CONTAINER) ? web : json_at(services, 0);
}

void workload_warn_of_gunicorn(struct spec *spec, json_object *service)
{
    const char *more = json_get_string(json_get(service, "environment"), "GUNICORN_CMD_ARGS");
    AUTO_FREE char *command = json_join(json_get(service, "command"), NULL, " ", SIZE_MAX);
    if (gunicorn_is_synchronous(command ? plugin_format(spec->call, "%s %s", command, more ? more : "") : NULL))
        spec_warn(spec,
                  "gunicorn in the service %s handles one request per worker at a time, so slow clients block all "
                  "others: add " GUNICORN_THREADS
                  " to its command, or -c gunicorn.conf.py if that file configures the workers",
                  json_get_string(service, "name"));
}
