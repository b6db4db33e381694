/* discovery.c - the slots discover and doctor: machines by their labels, and the nodes on them, see driver.h */
#include "sdk/driver/driver.h"

struct search {
    struct memories_call *call;
    struct driver *driver;
    json_object *request, *result;
    const char *deployment; /* NULL: all */
    json_object *found;     /* the machines, as resources */
    json_object *entries;   /* those that have answered a login, as hosts */
};

void discovery_note_origin(struct driver *driver, json_object *document)
{
    const char *origin = json_get_string(document, "origin");
    if (origin)
        provider_remember(driver->ssh, "origin", "own", origin);
}

/* ---- Machines ---- */

/* Two state directories can give out one id in the same second. */
static bool is_sought(const struct search *search, json_object *listed)
{
    const char *deployment = listing_label(listed, LABEL_DEPLOYMENT);
    const char *origin = provider_recall(search->call, search->driver->ssh, "origin", "own");
    if (!deployment || !listing_label(listed, LABEL_NODE))
        return false;
    if (!search->deployment)
        return true;
    return text_equals(deployment, search->deployment) &&
           (!origin || text_equals(origin, listing_label(listed, LABEL_ORIGIN)));
}

static const char *state_of(json_object *listed, json_object *machine)
{
    if (json_says(listed, "state", "stopped"))
        return "stopped";
    return json_get(machine, "host_key") ? "ready" : "pending";
}

/* The recorded outputs if the request has them, so that the host key stays the pinned one. New reference. */
static json_object *known_machine(const struct search *search, json_object *listed, const char *key)
{
    const char *name = json_get_string(listed, "name");
    json_object *recorded = json_get(json_find(json_get(search->request, "resources"), "key", key), "outputs");
    if (json_says(recorded, "name", name))
        return json_copy(recorded);

    AUTO_JSON json_object *machine = json_object_new_object();
    int failed = json_set_string(machine, "name", name) ||
                 json_set_string(machine, "origin", listing_label(listed, LABEL_ORIGIN)) ||
                 json_set_string(machine, "instance_id", json_get_string(listed, "id"));
    return failed ? NULL : json_ref(machine);
}

/* An instance that has worked on resources is asked for orphans, which are deleted without a login. */
static bool is_recovery(const struct search *search)
{
    return search->deployment && !provider_recall(search->call, search->driver->ssh, "origin", "worked");
}

static int32_t meet(const struct search *search, json_object *machine)
{
    const struct observation observed = observe_machine(search->call, search->driver, machine, true);
    const char *name = json_get_string(machine, "name");
    if (observed.error.code)
        return plugin_host->fail(search->call, &observed.error);
    if (observed.presence == MACHINE_RUNNING)
        return design_add_host(search->call, search->driver, search->entries, machine) ? plugin_no_memory(search->call)
                                                                                       : MEMORIES_OK;

    if (!provider_recall(search->call, search->driver->ssh, "unmet", name))
        plugin_log(search->call, MEMORIES_LOG_WARNING,
                   "the node on machine %s can't be recovered now: %s. Either delete the machine, or, to keep "
                   "the node, fix the SSH login and run `memories recover` with another state directory",
                   name, observed.reason ? observed.reason : "the machine is not running");
    provider_remember(search->driver->ssh, "unmet", name, "");
    return MEMORIES_OK;
}

static int32_t add_machine(const struct search *search, json_object *listed)
{
    const char *key = plugin_format(search->call, MACHINE_KEY_PREFIX "%s", listing_label(listed, LABEL_NODE));
    AUTO_JSON json_object *machine = key ? known_machine(search, listed, key) : NULL;
    if (!machine)
        return plugin_no_memory(search->call);

    int32_t code = is_recovery(search) ? meet(search, machine) : MEMORIES_OK;
    if (code)
        return code;

    json_object *resource = json_add_new_object(search->found);
    int failed = json_set_string(resource, "deployment", listing_label(listed, LABEL_DEPLOYMENT)) ||
                 json_set_string(resource, "key", key) || json_set_string(resource, "type", MACHINE_TYPE) ||
                 json_set_string(resource, "state", state_of(listed, machine)) ||
                 json_set_string(resource, "token", listing_label(listed, LABEL_TOKEN)) ||
                 json_set(resource, "outputs", json_ref(machine));
    return failed ? plugin_no_memory(search->call) : MEMORIES_OK;
}

/* ---- The nodes on them ---- */

/* Gives the choices and the node's outputs their machine. */
static int attach_machine(const struct search *search, json_object *resource)
{
    json_object *machine = json_get(resource, "outputs"), *choices = json_ensure_object(search->result, "choices");
    const char *node = text_after(json_get_string(resource, "key"), MACHINE_KEY_PREFIX);
    if (json_take_members(choices, machine, (const char *const[]){ "origin", "account", NULL }))
        return MEMORIES_NO_MEMORY;
    if (!json_get(machine, "host_key"))
        return 0;

    json_object *place = json_ensure_object(json_ensure_object(choices, "nodes"), node);
    json_object *outputs = json_get(json_find(json_get(search->result, "resources"), "node", node), "outputs");
    return json_set_string(place, "address_resource", json_get_string(resource, "key")) ||
           json_set(place, "assigned", json_ref(machine)) || (outputs && json_set(outputs, "login", json_ref(machine)));
}

/* By this key the core knows that the deployment had one. */
static int add_login_key(const struct search *search)
{
    for (size_t i = 0; i < json_count(search->found); i++) {
        json_object *machine = json_get(json_at(search->found, i), "outputs");
        if (!json_get(machine, "host_key"))
            continue;

        const struct contact contact =
            access_contact(search->call, search->driver, machine, json_get_string(machine, "address"), NULL);
        if (!contact.problem)
            return contact.login_key &&
                   json_set_string(json_ensure_object(search->result, "secrets"), LOGIN_KEY_SECRET, contact.login_key);
    }
    return 0;
}

static int32_t add_nodes(const struct search *search)
{
    bool has_hosts = json_count(search->entries) && search->driver->logs_in;
    int32_t code = has_hosts ? discover_on_hosts(search->call, search->driver->ssh, search->entries, search->request,
                                                 search->result)
                             : MEMORIES_OK;
    if (code)
        return code;

    int failed = has_hosts && json_get(search->request, "resources") && add_login_key(search);
    for (size_t i = 0; search->deployment && i < json_count(search->found); i++)
        failed |= attach_machine(search, json_at(search->found, i));
    return failed ? plugin_no_memory(search->call) : MEMORIES_OK;
}

int32_t discovery_discover(void *instance, struct memories_call *call, const char *text)
{
    AUTO_JSON json_object *request = plugin_parse(call, text, "request of discover");
    if (!request)
        return MEMORIES_INVALID;

    struct memories_error_detail error;
    AUTO_JSON json_object *listing = listing_get(call, instance, true, &error);
    if (!listing)
        return plugin_host->fail(call, &error);

    AUTO_JSON json_object *result = json_object_new_object();
    AUTO_JSON json_object *found = json_object_new_array(), *entries = json_object_new_array();
    const struct search search = { call,  instance, request, result, json_get_string(request, "deployment"),
                                   found, entries };
    json_object *machines = json_get(listing, "machines");
    int32_t code = MEMORIES_OK;
    for (size_t i = 0; !code && i < json_count(machines); i++)
        if (is_sought(&search, json_at(machines, i)))
            code = add_machine(&search, json_at(machines, i));
    if (!code)
        code = add_nodes(&search);
    if (code)
        return code;

    const char *account = json_get_string(listing, "account");
    int failed =
        json_add_all(json_ensure_array(result, "resources"), found) ||
        json_set_string(result, "place", account ? plugin_format(call, "the account %s", account) : "this account");
    return plugin_result(call, failed ? NULL : json_ref(result));
}

/* ---- doctor ---- */

static int32_t examine(struct doctor *doctor, void *instance)
{
    struct memories_call *call = doctor_call(doctor);
    struct memories_error_detail error;
    AUTO_JSON json_object *listing = listing_get(call, instance, true, &error);
    if (!listing)
        return plugin_host->fail(call, &error);

    const char *account = json_get_string(listing, "account");
    doctor_add(doctor, "service", "ok",
               plugin_format(call, "the hosting service responds%s%s; machines created by memories: %zu",
                             account ? " for the account " : "", account ? account : "",
                             json_count(json_get(listing, "machines"))),
               NULL);

    int32_t code = doctor_tell(doctor);
    return code ? code : access_require_ssh(call);
}

int32_t discovery_doctor(void *instance, struct memories_call *call, const char *request)
{
    return doctor_run(call, request, examine, instance);
}
