/* cache.c - Redis as one more service, see standalone.h */
#include "plugins/topologies/standalone/standalone.h"

#include "common/base/json.h"
#include "common/product/packages.h"
#include "common/product/specifiers.h"

#define SERVICE "memories-cache"
#define CACHE_PORT 8439
/* On this machine: above the ports of the versions that overlap, and those that the kernel hands out. */
#define LOCAL_PORT_FIRST 61000
#define LOCAL_PORT_COUNT 4000
/* Redis reads its settings from a pipe, so that the password is in no file and no argument. It may take a quarter of
 * the memory, and then drops only keys that would expire: the others may be a queue's. */
#define START                                                                                            \
    "mkdir -p .redis && cd .redis && exec redis-server - <<END\n"                                        \
    "bind 127.0.0.1\nport $PORT\nrequirepass $REDISCLI_AUTH\nsave 60 1\nmaxmemory-policy volatile-lru\n" \
    "maxmemory $(($(getconf _PHYS_PAGES) / 4 * $(getconf PAGE_SIZE)))\nEND\n"

static const char *port_of(struct spec *spec)
{
    return plugin_format(spec->call, "%d", forms_choose_port(spec, CACHE_PORT, LOCAL_PORT_FIRST, LOCAL_PORT_COUNT));
}

/* Clients do not agree on a URL for a Unix socket. */
int32_t cache_expand(struct spec *spec, json_object *workload)
{
    if (!json_get(workload, "cache"))
        return MEMORIES_OK;
    if (json_find(json_get_array(workload, "services"), "name", SERVICE))
        return plugin_fail(spec->call, MEMORIES_INVALID, "config.workload.services", "give the service another name",
                           SERVICE " is the service of workload.cache");
    json_object *variables = json_ensure_object(workload, "environment");
    const char *port = port_of(spec);
    const char *url = port ? plugin_format(spec->call, "redis://default:" NODE_PASSWORD "@127.0.0.1:%s/0", port) : NULL;
    if (json_get(variables, "REDIS_URL"))
        spec_warn(spec, "workload.environment has a REDIS_URL, which goes before that of workload.cache");
    else
        spec->failed |= !url || json_set_string(variables, "REDIS_URL", url);
    spec->failed |= packages_require(workload, "redis-server", "redis-server");
    return MEMORIES_OK;
}

/* It stops last, since a worker puts its job back into the queue. */
void cache_add_service(struct spec *spec, json_object *workload, json_object *services)
{
    if (!json_get(workload, "cache"))
        return;
    json_each(services, service)
        if (!json_get(service, "stops_before"))
            spec->failed |= json_set_string(service, "stops_before", SERVICE);
    json_object *service = json_add_new_object(services), *variables = json_set_new_object(service, "environment");
    spec->failed |= json_set_string(service, "name", SERVICE) || json_set_string(service, "restart", "always") ||
                    json_set_string(variables, "PORT", port_of(spec)) ||
                    json_set_string(variables, "REDISCLI_AUTH", NODE_PASSWORD);
    spec_set_user(spec, service, workload);
    SPEC_ADD_WORDS(spec, json_set_new_array(service, "command"), "sh", "-c", START);
}
