/* forms.c - the short forms of a workload, see workload.h */
#include "plugins/common/workload/workload.h"

#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/fnv.h"
#include "common/base/json.h"

#define HTTP_PORT 80
#define HTTPS_PORT 443
/* Below the ports of gateways, and those that the kernel hands out. */
#define LOCAL_PORT_FIRST 10000
#define LOCAL_PORT_COUNT 10000

/* ---- Commands ---- */

static const char *text_of(json_object *value)
{
    return json_object_is_type(value, json_type_string) ? json_object_get_string(value) : NULL;
}

json_object *command_of(struct spec *spec, json_object *value)
{
    const char *line = text_of(value);
    if (!line)
        return json_ref(value);
    const char *place = shell_line_exec_place(line);
    if (place)
        line = plugin_format(spec->call, "%.*sexec %s", (int)(place - line), line, place);
    AUTO_JSON json_object *words = json_object_new_array();
    int failed = !line || json_add_string(words, "sh") || json_add_string(words, "-c") || json_add_string(words, line);
    spec->failed |= failed;
    return failed ? NULL : STEAL(words);
}

int32_t command_check(struct spec *spec, json_object *value, const char *where)
{
    const char *line = text_of(value);
    if (line && *line == '[' && !strstr(line, " ] ")) /* --set takes for a text what is not YAML */
        return plugin_fail(spec->call, MEMORIES_INVALID, where, "in a list, put items such as \"%p/server\" in quotes",
                           "expected a list or a shell command line, found a string that begins like a list");
    for (const char *at = line ? strchr(line, '%') : NULL; at && at[1]; at = strchr(at + 2, '%'))
        if (!strncmp(at, "%{secret", strlen("%{secret")))
            return plugin_fail(spec->call, MEMORIES_INVALID, where,
                               "put the secret into a variable of `environment`, and write \"$NAME\" in the command",
                               "a command written as one string can't contain a secret, because the shell would "
                               "interpret the value as code");
    return MEMORIES_OK;
}

static int32_t expand_command(struct spec *spec, json_object *holder, const char *key, const char *where)
{
    json_object *value = json_get(holder, key);
    int32_t code = command_check(spec, value, where);
    if (!code && text_of(value))
        spec->failed |= json_set_new(holder, key, command_of(spec, value));
    return code;
}

/* ---- The program that serves the web ---- */

/* Many programs listen on all addresses. So deployments that may share this machine's network need ports of their own,
 * as do those that share a host. */
int forms_choose_port(struct spec *spec, int usual, int first, int count)
{
    if (!spec->deployment || !json_get_bool(spec->request, "on_this_machine", false))
        return spec_use_inner_port(spec, usual);
    return first + (int)(fnv1a_32(spec->deployment) % (unsigned)count);
}

/* A plan that is only shown has no command lines, so its request tells the outcome. */
static bool mentions_port(const struct spec *spec, json_object *program)
{
    const char *line = json_get_string(program, "command");
    return line && (json_get(spec->request, "overlaps") || strstr(line, "$PORT") || strstr(line, "${PORT"));
}

static int32_t read_port(struct spec *spec, const char *typed, int *port)
{
    char *end;
    long number = strtol(typed, &end, 10);
    if (*end || number < 1 || number > UINT16_MAX)
        return plugin_fail(spec->call, MEMORIES_INVALID, "config.workload",
                           "remove the variable PORT, or list the port in config.workload.ports",
                           "expected a number from 1 to 65535 in the variable PORT");
    *port = (int)number;
    return MEMORIES_OK;
}

/* A container's own port is apart from the node's, so a site may have the number that the image listens on. Returns
 * the node's port; 0 if it is yet to be chosen. */
static int serve_from_container(struct spec *spec, json_object *workload, json_object *program, int port, int typed)
{
    json_object *container = json_get(program, CONTAINER);
    spec->failed |= json_set_bool(container, "serves_web", true) || json_set_int(container, "usual_port", port) ||
                    json_set_int(container, "port", json_get_int(container, "port", typed));

    /* A ready image may have a database among its files, which two versions must not share. */
    if (build_dockerfile(workload) && json_get_bool(container, "is_workloads", false))
        spec->failed |= json_set_bool(program, "takes_port", true);

    bool is_sites = (port == HTTP_PORT || port == HTTPS_PORT) && json_get(json_get(spec->config, "network"), "domain");
    return is_sites ? 0 : port;
}

/* A program whose port the user has named may have that number built in. */
static int32_t serve_web(struct spec *spec, json_object *workload, json_object *program)
{
    const char *typed = json_get_string(json_get(program, "environment"), "PORT");
    if (!typed)
        typed = json_get_string(json_get(workload, "environment"), "PORT");
    json_object *ports = json_ensure_array(workload, "ports");
    int port = json_count(ports) ? json_object_get_int(json_at(ports, 0))
                                 : (int)json_get_int(json_get(workload, "health"), "port", 0);
    bool has_container = json_get(program, CONTAINER);
    int typed_port = 0;
    int32_t code = typed && (has_container || !json_count(ports)) ? read_port(spec, typed, &typed_port) : MEMORIES_OK;
    if (code)
        return code;

    if (typed && !json_count(ports))
        port = typed_port;
    if (has_container)
        port = serve_from_container(spec, workload, program, port, typed_port);
    else if (!typed && (!port || mentions_port(spec, program)))
        spec->failed |= json_set_bool(program, "takes_port", true);
    if (!port && json_get(workload, ON_CLUSTER))
        port = (int)json_get_int(spec->request, "inherited_port", WEB_PORT);
    else if (!port)
        port = forms_choose_port(spec, WEB_PORT, LOCAL_PORT_FIRST, LOCAL_PORT_COUNT);

    spec->failed |= json_set_bool(program, "serves_web", true);
    spec->failed |= !ports || json_object_array_put_idx(ports, 0, json_object_new_int(port));
    const char *number = typed && !has_container ? typed : plugin_format(spec->call, "%d", port);
    spec->failed |= !number || json_set_string(json_ensure_object(program, "environment"), "PORT", number);
    /* An application need not have a page at /, or show it to everybody. But it must not fail there. */
    json_object *health = json_ensure_object(workload, "health");
    if (!json_get(health, "path") && !json_get(health, "port"))
        spec->failed |= json_set_string(health, "path", "/") || json_set_int(health, "status_below", 500);
    return MEMORIES_OK;
}

/* A single command has no name that would tell. */
static bool is_web(struct spec *spec, json_object *workload, json_object *program)
{
    if (program != workload)
        return json_says(program, "name", WEB);
    if (json_get(program, CONTAINER) && (json_get(workload, "port") || !build_dockerfile(workload)))
        return true;
    return mentions_port(spec, program) || (balancer_is_wanted(spec) && !json_get(workload, "ports"));
}

/* ---- Services ---- */

static int32_t expand_program(struct spec *spec, json_object *workload, json_object *program, bool is_in_map,
                              const char *where)
{
    json_object *container = json_get(program, CONTAINER);
    if (!json_get(program, "command"))
        return plugin_fail(spec->call, MEMORIES_INVALID, where, "add the key `command` or `image`",
                           "expected `command` or `image`, found neither");

    bool is_short = is_in_map || json_get_string(program, "command") || container;
    bool has_ready_image = json_get(container, "image") || json_get(container, "archive");
    if (json_get(workload, "directory") && (is_short || json_get(workload, "build")) && !has_ready_image)
        spec->failed |= json_set_string(program, "directory_of_start", "%p");
    int32_t code = is_short && is_web(spec, workload, program) ? serve_web(spec, workload, program) : MEMORIES_OK;
    if ((container || build_dockerfile(workload)) && json_says(program, "command", IMAGE_COMMAND))
        SPEC_ADD_WORDS(spec, json_set_new_array(program, "command"), IMAGE_COMMAND);
    return code ? code : expand_command(spec, program, "command", where);
}

static int add_named(json_object *list, const char *name, json_object *value)
{
    bool is_whole = json_object_is_type(value, json_type_object);
    json_object *service = is_whole ? json_copy(value) : json_object_new_object();
    return json_add(list, service) || json_set_string(service, "name", name) ||
           (!is_whole && json_set(service, "command", json_ref(value)));
}

/* `web` comes first: the first service owns the data, and lends `release` its account and variables. */
static int list_services(json_object *workload)
{
    AUTO_JSON json_object *map = json_ref(json_get(workload, "services"));
    json_object *list = json_set_new_array(workload, "services");
    int failed = json_get(map, WEB) && add_named(list, WEB, json_get(map, WEB));
    json_each_member(map, name, value) {
        failed = failed || (strcmp(name, WEB) && add_named(list, name, value));
    }
    return failed;
}

int32_t forms_expand(struct spec *spec, json_object *workload)
{
    struct memories_call *call = spec->call;
    if (images_has_own(workload) && !json_get(workload, "services") && !json_get(workload, "command"))
        spec->failed |= json_set_string(json_set_new_object(workload, "services"), WEB, IMAGE_COMMAND);
    bool is_map = json_get_object(workload, "services");
    if (is_map && list_services(workload))
        return plugin_no_memory(call);
    json_object *services = json_get_array(workload, "services");
    int32_t code = FIRST_FAILURE(images_expand(spec, workload),
                                 expand_command(spec, workload, "release", "config.workload.release"));
    if (!code && json_get(workload, "command"))
        code = expand_program(spec, workload, workload, false, "config.workload.command");
    for (size_t i = 0; !code && i < json_count(services); i++) {
        json_object *service = json_at(services, i);
        const char *where = is_map
                                ? plugin_format(call, "config.workload.services.%s", json_get_string(service, "name"))
                                : plugin_format(call, "config.workload.services[%zu].command", i);
        code = expand_program(spec, workload, service, is_map, where);
    }
    if (!code)
        code = images_publish(spec, workload);
    return !code && spec->failed ? plugin_no_memory(call) : code;
}
