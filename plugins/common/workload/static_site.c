/* static_site.c - workload.static: nginx as the service `web`, see workload.h */
#include "plugins/common/workload/workload.h"

#include "common/base/json.h"
#include "common/product/packages.h"

#define KEY "config.workload.static"
#define TEMPLATE "%c/memories-static.conf"
/* nginx reads no variables, and two versions run at once. As root it would run its workers as nobody. It has -e since
 * version 1.19.5. */
#define START                                                                                                      \
    "PATH=$PATH:/usr/sbin; mkdir -p \"$WORK\"; sed s/@PORT@/$PORT/ \"$TEMPLATE\" >\"$WORK/$PORT.conf\"; "          \
    "[ $(id -u) != 0 ] || set -- -g 'user root;'; ! nginx -h 2>&1 | grep -q '^ *-e ' || set -- \"$@\" -e stderr; " \
    "exec nginx -p \"$WORK\" -c $PORT.conf \"$@\""

extern const char static_site_conf[]; /* static_site.conf */

int32_t static_site_expand(struct spec *spec, json_object *workload)
{
    if (!json_get(workload, "static"))
        return MEMORIES_OK;
    if (json_get(workload, "command") || json_get_array(workload, "services") ||
        json_get(json_get(workload, "services"), WEB))
        return plugin_fail(spec->call, MEMORIES_INVALID, KEY,
                           "remove either `static` or the key that conflicts with it; to run other programs beside the "
                           "static site, write `services` as a mapping, with names other than `web`",
                           "the key `static` defines the service " WEB
                           ", but the workload already has a command, a list of services or a service of "
                           "that name");
    json_object *service = json_set_new_object(json_ensure_object(workload, "services"), WEB);
    json_object *variables = json_set_new_object(service, "environment");
    json_object *file = json_add_new_object(json_ensure_array(workload, "files"));
    /* The second package has the unit of the distribution's own server, which the provider then disables. */
    bool failed = json_set_string(service, "command", START) || json_set_string(service, "stop_signal", "SIGQUIT") ||
                  json_set_string(variables, "WORK", "%l/.nginx") || json_set_string(variables, "TEMPLATE", TEMPLATE) ||
                  json_set_string(file, "path", TEMPLATE) || json_set_string(file, "content", static_site_conf) ||
                  packages_require(workload, "nginx", "nginx") || packages_require(workload, "nginx-common", "nginx");
    return failed ? plugin_no_memory(spec->call) : MEMORIES_OK;
}
