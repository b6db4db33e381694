/* swarm_scheduling.c - how many tasks a service has, where they run, and what they may use, see swarm.h */
#include <math.h>
#include <string.h>

#include "operations/tools/compose/swarm.h"

#define REPLICAS_MAX 10000
#define MANAGERS_MAX 7
#define WORKERS_MAX 1000

/* A value that may stand in `deploy`, at this path, or under an older key of the service. */
struct setting {
    const char *text, *key;
};

static struct setting take_setting(struct import_service *service, json_object *mapping, const char *path,
                                   const char *name, const char *older)
{
    struct import *import = service->import;
    const char *text = import_take_text(import, mapping, name);
    if (text || !older)
        return (struct setting){ text, import_format(import, "%s.%s.%s", service->key, path, name) };
    return (struct setting){ import_take_text(import, service->from, older),
                             import_format(import, "%s.%s", service->key, older) };
}

/* ---- Resources ---- */

static json_object *amount_of(struct import_service *service, const char *kind)
{
    return json_ensure_object(json_ensure_object(service->to, "resources"), kind);
}

/* For Docker 0 is no limit. */
static void carry_amount(struct import_service *service, const char *kind, const char *older_cpus,
                         const char *older_memory)
{
    struct import *import = service->import;
    json_object *amount = json_get(json_get(json_get(service->from, "deploy"), "resources"), kind);
    const char *path = import_format(import, "deploy.resources.%s", kind);
    struct setting cpus = take_setting(service, amount, path, "cpus", older_cpus);
    struct setting memory = take_setting(service, amount, path, "memory", older_memory);
    double number = 0, bytes = 0;
    if (cpus.text && (!compose_read_number(cpus.text, &number) || number > 1024))
        import_note_wrong(import, cpus.key, "a number of CPUs such as 0.5");
    else if (number > 0)
        import_check(import, json_set_new(amount_of(service, kind), "cpus", json_new_double(fmax(number, 0.001))));
    if (memory.text && (!compose_read_bytes(memory.text, &bytes) || bytes > 16e12))
        import_note_wrong(import, memory.key, "a size such as 512m");
    else if (bytes > 0)
        import_check(import, json_set_int(amount_of(service, kind), "memory_mb", (int64_t)fmax(ceil(bytes / 1e6), 6)));
}

/* ---- Placement ---- */

static const char *without_spaces(struct import *import, const char *text)
{
    struct buffer result = { 0 };
    for (; text && *text; text++)
        if (*text != ' ')
            buffer_add_bytes(&result, text, 1);
    return import_finish(import, &result);
}

static bool is_about_platform(const char *text)
{
    static const char *const starts[] = { "node.platform.os==", "node.platform.os!=", "node.platform.arch==",
                                          "node.platform.arch!=" };
    for (size_t i = 0; i < ARRAY_COUNT(starts); i++) {
        const char *value = strncmp(text, starts[i], strlen(starts[i])) ? "" : text + strlen(starts[i]);
        if (*value && !value[strspn(value, "abcdefghijklmnopqrstuvwxyz0123456789_")])
            return true;
    }
    return false;
}

/* The names and labels of another swarm's nodes would leave the service without any node here. */
static void carry_constraints(struct import_service *service)
{
    struct import *import = service->import;
    json_object *from = json_get(json_get(service->from, "deploy"), "placement");
    json_object *list = import_take_list(import, from, "constraints");
    for (size_t i = 0; i < json_count(list); i++) {
        const char *text = without_spaces(import, compose_text(json_object_array_get_idx(list, i)));
        const char *role = compose_is_among(text, "node.role==manager node.role!=worker")   ? "manager"
                           : compose_is_among(text, "node.role==worker node.role!=manager") ? "worker"
                                                                                            : NULL;
        if (!role && !is_about_platform(text)) {
            import_note(import, import_format(import, "%s.deploy.placement.constraints[%zu]", service->key, i),
                        "set the service's key `placement.node`; or label the nodes, and add the constraint under "
                        "`placement.constraints`",
                        "not imported: the constraint can't match, because the nodes of a new swarm have different "
                        "names, and no labels");
            continue;
        }
        json_object *placement = json_ensure_object(service->to, "placement");
        if (role)
            import_check(import, json_set_string(placement, "role", role));
        else
            import_check(import, json_add_string(json_ensure_array(placement, "constraints"), text));
    }
}

/* ---- Tasks ---- */

/* A volume is on one node, and services that share one need the same. A node publishes a port for one task only. */
static int64_t place(struct import_service *service, int64_t replicas, const char *key)
{
    struct import *import = service->import;
    bool on_managers = compose_is_among(json_get_string(json_get(service->to, "placement"), "role"), "manager");
    bool has_volumes = json_get(service->to, "volumes");
    int64_t room = has_volumes ? 1 : on_managers ? MANAGERS_MAX : WORKERS_MAX;
    if (has_volumes)
        import_check(import, json_set_string(json_ensure_object(service->to, "placement"), "node",
                                             on_managers ? "manager-1" : "worker-1"));
    if (!json_get(service->to, "ports"))
        return replicas;
    if (replicas > room) {
        import_note(import, key, "to run more replicas, publish the port through a proxy in front of the service",
                    "the number of replicas is lowered to %lld: each replica needs a separate node to publish "
                    "its port%s",
                    (long long)room, has_volumes ? ", and the volumes are on a single node" : "");
        replicas = room;
    }
    int64_t *nodes = on_managers ? &import->managers : &import->workers;
    if (replicas > *nodes)
        *nodes = on_managers ? replicas | 1 : replicas; /* an odd number of managers */
    return replicas;
}

static void carry_replicas(struct import_service *service)
{
    struct import *import = service->import;
    json_object *deploy = json_get(service->from, "deploy");
    const char *mode = json_get_string(deploy, "mode");
    if (compose_is_among(mode, "global replicated"))
        mode = import_take_text(import, deploy, "mode");
    if (compose_is_among(mode, "global")) {
        import_check(import, json_set_string(service->to, "mode", "global"));
        return;
    }
    struct setting setting = take_setting(service, deploy, "deploy", "replicas", "scale");
    int64_t replicas = 1;
    if (setting.text && !compose_read_integer(setting.text, REPLICAS_MAX, &replicas))
        import_note_wrong(import, setting.key, "a number of at most 10000");
    replicas = place(service, replicas, setting.key);
    if (replicas != 1)
        import_check(import, json_set_int(service->to, "replicas", replicas));
}

/* What the swarm does in any case. */
static void take_matters_of_course(struct import_service *service)
{
    struct import *import = service->import;
    json_object *deploy = json_get(service->from, "deploy");
    if (compose_is_among(json_get_string(service->from, "restart"), "always unless-stopped"))
        import_take(import, service->from, "restart");
    if (compose_is_among(json_get_string(json_get(deploy, "restart_policy"), "condition"), "any"))
        import_take(import, json_get(deploy, "restart_policy"), "condition");
    if (compose_is_among(json_get_string(deploy, "endpoint_mode"), "dnsrr"))
        import_take(import, deploy, "endpoint_mode");
}

void swarm_carry_scheduling(struct import_service *service)
{
    carry_constraints(service);
    carry_replicas(service);
    carry_amount(service, "limits", "cpus", "mem_limit");
    carry_amount(service, "reservations", NULL, "mem_reservation");
    take_matters_of_course(service);
}
