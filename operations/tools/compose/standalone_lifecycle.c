/* standalone_lifecycle.c - how a standalone's service is restarted and stopped, or runs once, see standalone.h */
#include <string.h>

#include "operations/tools/compose/standalone.h"

/* ---- Restart and stop ---- */

static void set_restart(struct import_service *service, const char *policy)
{
    import_check(service->import, json_set_string(service->to, "restart", policy));
}

/* The value stays in `mapping`, for a note, unless all of it is carried over. */
static void carry_restart(struct import_service *service, json_object *mapping, const char *name)
{
    const char *policy = json_get_string_or(mapping, name, "");
    if (compose_is_among(policy, "no none false"))
        set_restart(service, "never");
    else if (text_after(policy, "on-failure"))
        set_restart(service, "on-failure");

    if (compose_is_among(policy, "no none false on-failure always unless-stopped any"))
        import_take(service->import, mapping, name);
}

static void take_if(struct import *import, json_object *mapping, const char *name, const char *value)
{
    if (json_says(mapping, name, value))
        import_take(import, mapping, name);
}

void standalone_carry_lifecycle(struct import_service *service)
{
    struct import *import = service->import;
    json_object *deploy = json_get(service->from, "deploy");
    carry_restart(service, json_get(deploy, "restart_policy"), "condition");
    carry_restart(service, service->from, "restart");
    stop_carry(service);

    take_if(import, service->from, "scale", "1");
    take_if(import, deploy, "replicas", "1");
    take_if(import, deploy, "mode", "replicated");
}

/* ---- A service that runs once ---- */

static bool has_same(const struct import_service *one, const struct import_service *other, const char *key)
{
    return json_equal(json_get(one->to, key), json_get(other->to, key));
}

/* The service in whose container `release` runs: the first one with the workload's image, or else the first one. */
static const struct import_service *find_owner(const struct import_workload *workload)
{
    for (size_t i = 0; i < workload->count; i++)
        if (!json_get(workload->services[i].to, "image"))
            return &workload->services[i];
    return &workload->services[0];
}

/* Why the service can't be `release`, or NULL. */
static const char *find_obstacle(const struct import_workload *workload, const struct import_service *service,
                                 const struct import_service *owner)
{
    if (json_get(workload->to, "release"))
        return "the key `release` is already set to another command";
    if (owner->runs_once || !has_same(service, owner, "image"))
        return "the `release` command can't run in this service's image";
    if (!has_same(service, owner, "entrypoint"))
        return "the `release` command can't use this service's entry point";
    if (!json_get(service->to, "command"))
        return "the service has no command that could be used for the key `release`";
    return NULL;
}

static void note_difference(const struct import_service *service, const struct import_service *owner, const char *name)
{
    struct import *import = service->import;
    const char *owner_name = json_get_string_or(owner->to, "name", "");
    import_note(import, import_format(import, "%s.%s", service->key, name),
                import_format(import, "if the `release` command needs this setting, add the setting to the service %s",
                              owner_name),
                "not imported: the `release` command runs with the settings of the service %s, which has a "
                "different value for this key",
                owner_name);
}

static void note_differences(const struct import_service *service, const struct import_service *owner)
{
    static const char *const keys[] = { "user", "working_dir" };
    for (size_t i = 0; i < ARRAY_COUNT(keys); i++)
        if (!has_same(service, owner, keys[i]))
            note_difference(service, owner, keys[i]);

    json_each_member(json_get(service->to, "environment"), name, value) {
        if (!json_equal(value, json_get(json_get(owner->to, "environment"), name)))
            note_difference(service, owner, import_format(service->import, "environment.%s", name));
    }

    json_object *volumes = json_get(service->to, "volumes");
    if (volumes && !json_has_strings(json_get(owner->to, "volumes"), volumes))
        note_difference(service, owner, "volumes");
    if (json_get(service->to, "publish"))
        note_difference(service, owner, "ports");
}

bool standalone_make_release(struct import_workload *workload, struct import_service *service)
{
    struct import *import = workload->import;
    const struct import_service *owner = find_owner(workload);
    const char *obstacle = find_obstacle(workload, service, owner);
    if (obstacle) {
        set_restart(service, "on-failure");
        import_note(import, service->key,
                    "make sure that the other services can start before this service has finished",
                    "the service is run at each startup and retried until it succeeds, and no other service "
                    "waits for it to finish: %s",
                    obstacle);
        return false;
    }

    import_check(import, json_set(workload->to, "release", json_ref(json_get(service->to, "command"))));
    import_note(import, service->key, "make sure that the command is safe to run repeatedly",
                "the service's command was imported as `release`, which runs once for each version, in a container "
                "of %s",
                json_get_string_or(owner->to, "name", ""));
    note_differences(service, owner);
    return true;
}
