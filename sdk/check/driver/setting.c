/* setting.c - which cases apply to a machine driver, and how their deployments differ, see driver.h */
#include "sdk/check/driver/driver.h"

#include <string.h>

#include "common/base/text.h"
#include "core/base/json.h"
#include "operations/blueprint/login_plan.h"
#include "operations/pki/login_key.h"
#include "operations/pki/pki.h"

/* A rehearsal's id ends with so many random digits. */
#define MARK_DIGITS 8
/* Of --timeout, for a machine to start, stop or go. */
#define PATIENCE_FACTOR 3

/* ---- Cases ---- */

/* The general cases that reach the author's code. */
static const char *const with_machines[] = { "metadata", "linking", "describe", "instances", "prepare",
                                             "secrets",  "leaks",   "borrowed", "no-memory", "cancel",
                                             "threads",  "place",   NULL };
static const char *const with_nodes[] = { "bootstrap", "firewall", "forwarding", "packages", "accounts", NULL };

static const struct substitute {
    const char *name;
    const char *reason;
} substitutes[] = {
    { "create", "for a machine driver, see the case driver-create, which replaces this test case" },
    { "create-again", "for a machine driver, see the case driver-lost, which replaces this test case" },
    { "found-again", "for a machine driver, see the case driver-lost, which replaces this test case" },
    { "power", "for a machine driver, see the case driver-power, which replaces this test case" },
    { "destroy", "for a machine driver, see the case driver-delete, which replaces this test case" },
    { "discover", "for a machine driver, see the case driver-create, which replaces this test case" },
    { "apart", "for a machine driver, see the case driver-delete, which replaces this test case" },
    { "names", "for a machine driver, see the case driver-create, which replaces this test case" },
    { "large-batch", "for a machine driver, see the case driver-pages, which replaces this test case" },
    { "outage", "for a machine driver, see the case driver-outage, which replaces this test case" },
};

bool driver_is(const struct plugin *plugin)
{
    return plugin && json_get_bool(plugin->description, "is_driver", false);
}

const char *driver_exemption(const char *case_name, const struct check_options *options)
{
    if (text_is_listed(case_name, with_nodes) || text_equals(case_name, "driver-login"))
        return options->may_log_in ? NULL : "this test case requires a real machine: see the option --log-in";
    if (text_is_listed(case_name, with_machines) || text_begins_with(case_name, DRIVER_CASE_PREFIX))
        return NULL;

    const struct substitute *substitute = ARRAY_FIND(substitutes, ARRAY_COUNT(substitutes), name, case_name);
    return substitute ? substitute->reason
                      : "a machine driver does not need this case, because the plugin kit implements the tested "
                        "behavior";
}

bool driver_is_gate(const char *case_name)
{
    static const char *const gates[] = { "driver-create", "driver-pages", "driver-lag", "driver-address", NULL };
    return text_is_listed(case_name, gates);
}

enum driver_depth driver_depth_of(const char *case_name, const struct check_options *options)
{
    if (!options->may_log_in)
        return DRIVER_MACHINES;
    if (text_is_listed(case_name, with_nodes))
        return DRIVER_NODES;
    return text_equals(case_name, "driver-login") ? DRIVER_LOGINS : DRIVER_MACHINES;
}

/* ---- Deployments ---- */

static const char *mark_of(const char *deployment)
{
    size_t length = strlen(deployment);
    return length > MARK_DIGITS ? deployment + length - MARK_DIGITS : deployment;
}

bool driver_owns(const char *deployment, json_object *machine)
{
    const char *name = json_get_string_or(machine, "name", "");
    const char *labels = json_object_to_json_string(json_get(machine, "labels"));
    return (strcasestr(name, "check") && strcasestr(name, mark_of(deployment))) ||
           (labels && strcasestr(labels, deployment));
}

static int add_login(const struct check *check, const char *deployment, json_object *request)
{
    AUTO_FREE char *directory = check_secrets_directory(check, deployment);
    struct secrets *secrets = directory ? secrets_open(directory, deployment, NULL) : NULL;
    json_object *login = json_set_new_object(request, "login");
    int failed = !secrets || json_set_string(login, "user", LOGIN_USER) || login_key_tell_paths(secrets, login);

    secrets_free(secrets);
    return failed;
}

/* The kit puts the name into that of each machine, where driver_owns finds it. */
int driver_complete_opening(const struct check *check, json_object *request)
{
    const char *deployment = json_get_string(request, "deployment");
    if (!driver_is(check->plugin))
        return 0;

    bool logs_in = deployment && check->driver_depth != DRIVER_MACHINES;
    if (json_fill(request, JSON_INT("consistent_after_s", driver_lag_ms(check) / 1000),
                  JSON_BOOL("without_logins", !logs_in)))
        return MEMORIES_NO_MEMORY;
    if (deployment && json_set_format(request, "name", "check-%s", mark_of(deployment)))
        return MEMORIES_NO_MEMORY;
    return logs_in ? add_login(check, deployment, request) : 0;
}

/* Each machine is paid for, and the general cases need only one. */
int driver_complete_spec(const struct check *check, json_object **spec, bool has_chosen_nodes)
{
    if (!driver_is(check->plugin))
        return 0;
    if (!has_chosen_nodes && check->driver_depth != DRIVER_NODES)
        json_replace(spec, rehearsal_spec_with(*spec, (const char *[]){ "node1", NULL }));

    int failed = json_set_bool(*spec, "login_key", true);
    json_each_while(json_get(*spec, "nodes"), node, !failed)
        failed = json_fill(json_get(node, "bootstrap"),
                           JSON_OBJECT("login", JSON_TEXT("user", LOGIN_USER), JSON_TEXT("secret", SECRET_LOGIN)));
    return failed;
}

json_object *driver_select_resources(const struct check *check, json_object *resources)
{
    if (!driver_is(check->plugin) || check->driver_depth == DRIVER_NODES)
        return json_ref(resources);

    AUTO_JSON json_object *machines = json_object_new_array();
    json_each(resources, resource)
        if (json_says(resource, "type", DRIVER_MACHINE_TYPE) && json_add(machines, json_ref(resource)))
            return NULL;
    return STEAL(machines);
}

int64_t driver_lag_ms(const struct check *check)
{
    return 1000 * json_get_int(check->plugin->description, "consistent_after_s", 0);
}

int64_t driver_patience_ms(const struct check *check)
{
    return PATIENCE_FACTOR * (int64_t)check->subject->options->timeout_ms;
}
