/*
 * installations.c - passes nodes, the firewall and the router on to the code of ssh, see driver.h
 *
 * Wherever these resources name a host, its member `login` has the outputs of the machine. So every request brings what
 * a login needs, also on a machine of the team that has never seen the deployment.
 */
#include "sdk/driver/driver.h"

#include "plugins/providers/ssh/login.h"

static batch_slot *const ssh_slots[] = { [VERB_CREATE] = nodes_create,
                                         [VERB_READ] = nodes_read,
                                         [VERB_UPDATE] = nodes_update,
                                         [VERB_DESTROY] = nodes_destroy,
                                         [VERB_POWER] = nodes_power };

/* ---- Nodes ---- */

struct task {
    struct memories_call *call;
    struct driver *driver;
    enum verb verb;
    size_t index;
    struct memories_operation operation; /* as the code of ssh gets it */
    json_object *inputs, *outputs;
    json_object *machine; /* a copy of their `login`; NULL if the node was never given a machine */
    bool is_answered;
};

static int32_t answer(struct task *task, uint32_t state)
{
    bool keeps_login = state == MEMORIES_STATE_STOPPED && task->outputs;
    if (keeps_login && json_set(task->outputs, "login", json_ref(task->machine)))
        return plugin_no_memory(task->call);

    task->is_answered = true;
    return plugin_operation_result(task->call, task->index, state, keeps_login ? json_ref(task->outputs) : NULL,
                                   POLL_MS);
}

static int32_t answer_error(struct task *task, const struct memories_error_detail *error)
{
    task->is_answered = true;
    return plugin_host->operation_failed(task->call, task->index, error);
}

/* The core repeats the operation until the type's time limit. */
static int32_t await_boot(struct task *task)
{
    struct memories_error_detail error;
    functions_fail(task->call, &error, MEMORIES_TRANSIENT, LOGIN_RENTED_ADVICE, "machine %s is still starting",
                   json_get_string(task->machine, "name"));
    error.retry_after_ms = POLL_MS;
    return answer_error(task, &error);
}

static int32_t refuse(struct task *task, const char *state, const char *command)
{
    struct memories_error_detail error;
    const char *hint = plugin_format(task->call, "run: memories %s %s", command, task->driver->ssh->deployment);
    functions_fail(task->call, &error, MEMORIES_CONFLICT, hint, "machine %s %s", json_get_string(task->machine, "name"),
                   state);
    return answer_error(task, &error);
}

static int32_t answer_for_off(struct task *task)
{
    bool is_stop = task->verb == VERB_POWER && !task->operation.power_on;
    if (task->verb == VERB_READ || is_stop)
        return answer(task, task->outputs ? MEMORIES_STATE_STOPPED : MEMORIES_STATE_UNKNOWN);
    if (!task->operation.power_on)
        return refuse(task, "is stopped, so its node can't be changed", "start");

    const struct memories_error_detail error = changes_switch(task->call, task->driver, task->machine, true);
    if (error.code)
        return answer_error(task, &error);

    provider_remember(task->driver->ssh, "booting", json_get_string(task->machine, "name"), "");
    return await_boot(task);
}

/* Answers what the machine's state decides. If the service does not answer, a login still can. */
static int32_t consult_machine(struct task *task)
{
    const char *name = json_get_string(task->machine, "name");
    const struct observation observed = observe_machine(task->call, task->driver, task->machine, false);
    bool is_deleted = provider_recall(task->call, task->driver->ssh, "deleted", name);
    if (observed.error.code == MEMORIES_CANCELLED)
        return MEMORIES_CANCELLED;
    if (observed.error.code)
        return is_deleted ? answer_error(task, &observed.error) : MEMORIES_OK;

    struct memories_error_detail error;
    if (is_deleted && observed.presence != MACHINE_GONE)
        return changes_is_deletion_late(task->call, task->driver, name, &error) ? answer_error(task, &error)
                                                                                : answer(task, MEMORIES_STATE_PENDING);

    bool is_starting =
        task->verb != VERB_READ && task->operation.power_on &&
        (json_get(task->machine, "off") || provider_recall(task->call, task->driver->ssh, "booting", name));
    switch (observed.presence) {
    case MACHINE_GONE:
        return task->verb == VERB_READ ? answer(task, MEMORIES_STATE_ABSENT) : refuse(task, "no longer exists", "heal");
    case MACHINE_OFF:
        return answer_for_off(task);
    case MACHINE_CHANGING:
    case MACHINE_SILENT:
        return is_starting ? await_boot(task) : MEMORIES_OK;
    default:
        return MEMORIES_OK;
    }
}

/* The keys reach the machine before its node changes, so that a rotation and a new `ssh_keys` need no new machine. */
static int32_t install_keys(struct task *task)
{
    struct memories_call *call = task->call;
    const char *reference = json_get_string(json_get(json_get(task->inputs, "bootstrap"), "login"), "secret");
    const char *key = reference ? plugin_host->secret(call, reference, NULL) : NULL;
    if (reference && !key)
        return MEMORIES_NOT_FOUND;

    struct login login = { .ssh = json_get_string(task->machine, "name"),
                           .script = access_keys_script(call, task->driver, key, json_get(task->inputs, "ssh_keys")) };
    int32_t code = login.script ? login_run(call, task->driver->ssh, &login, 1) : plugin_no_memory(call);
    if (code || !login.result->exit_code)
        return code;

    struct memories_error_detail error;
    functions_fail(call, &error, login_code(&login), LOGIN_RENTED_ADVICE, "can't install the login keys on %s: %s",
                   login.ssh, login_problem(call, &login));
    return answer_error(task, &error);
}

/* Gives the code of ssh the present way to the machine, which then gets into the node's outputs. */
static int hand_over(struct task *task)
{
    /* The machine is switched off next, and then its silence proves nothing. */
    bool is_stop = task->verb == VERB_POWER && !task->operation.power_on && memories_kit_own_driver->power;
    if (is_stop && json_set_bool(task->machine, "off", true))
        return MEMORIES_NO_MEMORY;

    json_object *const documents[] = { task->inputs, task->outputs };
    for (size_t i = 0; i < sizeof documents / sizeof *documents; i++)
        if (documents[i] && json_set(documents[i], "login", json_ref(task->machine)))
            return MEMORIES_NO_MEMORY;

    task->operation.inputs = plugin_json_text(task->call, task->inputs);
    task->operation.outputs = plugin_json_text(task->call, task->outputs);
    return access_register(task->call, task->driver, task->machine);
}

/* A node ends with its machine, so it needs no login for that. The core deletes the machine's resource next. */
static int32_t destroy_node(struct task *task)
{
    bool is_gone;
    const struct memories_error_detail error = changes_delete(task->call, task->driver, task->machine, &is_gone);
    if (error.code)
        return answer_error(task, &error);
    return answer(task, is_gone ? MEMORIES_STATE_ABSENT : MEMORIES_STATE_PENDING);
}

static int32_t prepare_task(struct task *task)
{
    const char *name = json_get_string(task->machine, "name");
    if (!name && (task->verb == VERB_DESTROY || task->verb == VERB_READ))
        return answer(task, MEMORIES_STATE_ABSENT);
    if (task->verb == VERB_DESTROY)
        return destroy_node(task);

    const char *id = json_get_string(task->inputs, "instance_id");
    if (!name || (task->verb == VERB_CREATE && !json_says(task->machine, "instance_id", id))) {
        task->is_answered = true;
        return plugin_operation_fail(
            task->call, task->index, MEMORIES_CONFLICT, task->operation.key, "run the command again",
            "the node was planned before its machine existed, so the plan does not match the current "
            "machine");
    }

    int32_t code = consult_machine(task);
    if (code || task->is_answered)
        return code;
    if (hand_over(task))
        return plugin_no_memory(task->call);
    return task->verb == VERB_CREATE || task->verb == VERB_UPDATE ? install_keys(task) : MEMORIES_OK;
}

static int begin_task(struct task *task)
{
    task->inputs = task->operation.inputs ? json_tokener_parse(task->operation.inputs) : NULL;
    task->outputs = task->operation.outputs ? json_tokener_parse(task->operation.outputs) : NULL;

    json_object *login = json_get(task->outputs && task->verb != VERB_CREATE ? task->outputs : task->inputs, "login");
    task->machine = json_copy(login);
    discovery_note_origin(task->driver, login);
    return login && !task->machine ? MEMORIES_NO_MEMORY : 0;
}

static int32_t work_on_nodes(struct driver *driver, struct memories_call *call, enum verb verb,
                             const struct memories_operation *const *operations, size_t count)
{
    struct task *tasks = plugin_allocate(call, count * sizeof *tasks);
    const struct memories_operation **left = plugin_allocate(call, count * sizeof *left);
    if (!tasks || !left)
        return plugin_no_memory(call);

    int32_t code = MEMORIES_OK;
    for (size_t i = 0; !code && i < count; i++) {
        tasks[i] = (struct task){ call, driver, verb, i, .operation = *operations[i] };
        code = begin_task(&tasks[i]) ? plugin_no_memory(call) : prepare_task(&tasks[i]);
        left[i] = tasks[i].is_answered ? NULL : &tasks[i].operation;
    }
    if (!code)
        code = ssh_slots[verb](driver->ssh, call, left, count);

    for (size_t i = 0; i < count; i++) {
        json_object_put(tasks[i].inputs);
        json_object_put(tasks[i].outputs);
        json_object_put(tasks[i].machine);
    }
    return code;
}

/* ---- The firewall and the router ---- */

static int register_hosts(struct driver *driver, struct memories_call *call, const char *text)
{
    AUTO_JSON json_object *document = text ? json_tokener_parse(text) : NULL;
    json_object *hosts = json_get(document, "hosts");
    int failed = 0;
    for (size_t i = 0; !failed && i < json_count(hosts); i++) {
        json_object *login = json_get(json_at(hosts, i), "login");
        const char *name = json_get_string(login, "name");
        if (name && !provider_recall(call, driver->ssh, "options", name)) /* a node's way may be newer */
            failed = access_register(call, driver, login);
    }
    return failed;
}

int32_t installations_work(struct driver *driver, struct memories_call *call, enum verb verb,
                           const struct memories_operation *const *operations, size_t count)
{
    if (text_equals(operations[0]->type, NODE_TYPE))
        return work_on_nodes(driver, call, verb, operations, count);

    for (size_t i = 0; i < count; i++)
        if (register_hosts(driver, call, operations[i]->inputs) || register_hosts(driver, call, operations[i]->outputs))
            return plugin_no_memory(call);
    return ssh_slots[verb](driver->ssh, call, operations, count);
}

/* ---- Requests about nodes ---- */

static int32_t pass_on(struct driver *driver, struct memories_call *call, const char *text, document_slot *slot)
{
    AUTO_JSON json_object *request = plugin_parse(call, text, "request about nodes");
    if (!request)
        return MEMORIES_INVALID;

    json_object *resources = json_get_array(request, "resources");
    int failed = access_register(call, driver, json_get(json_get(json_get(request, "resource"), "outputs"), "login"));
    for (size_t i = 0; i < json_count(resources); i++)
        failed |= access_register(call, driver, json_get(json_get(json_at(resources, i), "outputs"), "login"));
    return failed ? plugin_no_memory(call) : slot(driver->ssh, call, text);
}

int32_t installations_enter(void *instance, struct memories_call *call, const char *request)
{
    return pass_on(instance, call, request, nodes_enter);
}

int32_t installations_tunnel(void *instance, struct memories_call *call, const char *request)
{
    return pass_on(instance, call, request, nodes_tunnel);
}

int32_t installations_metrics(void *instance, struct memories_call *call, const char *request)
{
    return pass_on(instance, call, request, provider_metrics);
}
