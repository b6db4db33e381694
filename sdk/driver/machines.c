/* machines.c - the slots that work on batches of machines, see driver.h */
#include "sdk/driver/driver.h"

#include <stdlib.h>
#include <string.h>

#define TOKEN_LABEL_LENGTH 16

struct task {
    struct memories_call *call;
    struct driver *driver;
    const struct memories_operation *operation;
    size_t index;
    json_object *inputs;
    json_object *machine; /* its outputs */
    const char *name;
};

/* ---- Answers ---- */

static int32_t answer(const struct task *task, uint32_t state)
{
    json_object *outputs = state == MEMORIES_STATE_ABSENT || state == MEMORIES_STATE_UNKNOWN ? NULL : task->machine;
    return plugin_operation_result(task->call, task->index, state, json_ref(outputs), POLL_MS);
}

/* Refused credentials fail the whole call: the core then never takes the machines for deleted. */
static int32_t answer_error(const struct task *task, struct memories_error_detail error)
{
    bool locks_out = error.code == MEMORIES_DENIED && error.effect == MEMORIES_EFFECT_NONE;
    if (error.code == MEMORIES_CANCELLED || (locks_out && task->operation->outputs))
        return plugin_host->fail(task->call, &error);
    return plugin_host->operation_failed(task->call, task->index, &error);
}

static int32_t answer_pending(const struct task *task, const char *reason)
{
    if (reason && !text_equals(reason, provider_recall(task->call, task->driver->ssh, "reason", task->name))) {
        provider_remember(task->driver->ssh, "reason", task->name, reason);
        plugin_host->progress(task->call, task->index,
                              plugin_format(task->call, "waiting for %s: %s", task->name, reason));
    }
    return answer(task, MEMORIES_STATE_PENDING);
}

static int32_t answer_unknown(const struct task *task, const char *reason)
{
    if (!provider_recall(task->call, task->driver->ssh, "unknown", task->name))
        plugin_log(task->call, MEMORIES_LOG_WARNING, "the state of machine %s is unknown: %s", task->name, reason);
    provider_remember(task->driver->ssh, "unknown", task->name, "");
    return answer(task, MEMORIES_STATE_UNKNOWN);
}

/* ---- Switching ---- */

static int32_t switch_and_wait(const struct task *task, bool is_on)
{
    const struct memories_error_detail error = changes_switch(task->call, task->driver, task->machine, is_on);
    return error.code ? answer_error(task, error) : answer(task, MEMORIES_STATE_PENDING);
}

static int32_t park(const struct task *task)
{
    plugin_log(task->call, MEMORIES_LOG_WARNING,
               "machine %s keeps running and is still billed, because stopping it could change its address, which "
               "the other nodes need",
               task->name);
    return json_set_bool(task->machine, "parked", true) ? plugin_no_memory(task->call)
                                                        : answer(task, MEMORIES_STATE_STOPPED);
}

/* ---- Reading ---- */

/* Only a machine that this kit has just created, and never logged in to, is sure to have no data. */
static bool is_new(const struct task *task)
{
    return json_get(task->machine, "created_ms") && !json_get(task->machine, "host_key");
}

static int32_t answer_gone(const struct task *task, bool is_awaited)
{
    if (!is_awaited || !is_new(task) || !provider_recall(task->call, task->driver->ssh, "accepted", task->name))
        return answer(task, MEMORIES_STATE_ABSENT);

    struct memories_error_detail error;
    functions_fail(task->call, &error, MEMORIES_FAILED,
                   "look for the machine in the hosting service's console, and delete it if it exists; the "
                   "driver's function `list` must return each machine under the name that it was created with",
                   "the hosting service accepted the order for machine %s but still does not list it after %lld s",
                   task->name, (long long)(task->driver->lag_ms / 1000));
    return answer_error(task, error);
}

/* is_awaited: an operation waits for the machine. */
static int32_t answer_observed(const struct task *task, const struct observation *observed, bool is_awaited)
{
    bool is_wanted_on = is_awaited && (task->operation->power_on || is_new(task));
    switch (observed->presence) {
    case MACHINE_GONE:
        return answer_gone(task, is_awaited);
    case MACHINE_CHANGING:
        return answer_pending(task, NULL);
    case MACHINE_OFF:
        if (is_wanted_on && memories_kit_own_driver->power)
            return switch_and_wait(task, true);
        return is_new(task) ? answer_pending(task, "the machine is stopped") : answer(task, MEMORIES_STATE_STOPPED);
    case MACHINE_SILENT:
        if (is_awaited || !json_get(task->machine, "host_key"))
            return answer_pending(task, is_awaited ? observed->reason : NULL);
        return answer_unknown(task, observed->reason);
    case MACHINE_RUNNING:
        return answer(task, json_get(task->machine, "parked") ? MEMORIES_STATE_STOPPED : MEMORIES_STATE_READY);
    case MACHINE_FAILED:
        return is_new(task) ? answer(task, MEMORIES_STATE_BROKEN) : answer_unknown(task, observed->reason);
    default:
        return answer_unknown(task, observed->reason);
    }
}

/* Without outputs, the machine is known only if the list has the name of the token. */
static struct observation observe(struct task *task, bool may_meet)
{
    const struct observation observed = observe_machine(task->call, task->driver, task->machine, may_meet);
    bool is_found = !task->operation->outputs && json_get(task->machine, "instance_id");
    if (is_found)
        json_set_int(task->machine, "created_ms", plugin_host->now_ms(task->call));
    return observed;
}

/* A machine whose order got no answer may appear after the core has stopped looking for it. */
static void warn_of_twins(const struct task *task)
{
    struct memories_error_detail ignored;
    AUTO_JSON json_object *listing = listing_get(task->call, task->driver, false, &ignored);
    json_object *machines = json_get(listing, "machines"), *own = listing_find(task->driver, listing, task->machine);
    static const char *const labels[] = { LABEL_DEPLOYMENT, LABEL_ORIGIN, LABEL_NODE };

    for (size_t i = 0; own && i < json_count(machines); i++) {
        json_object *other = json_at(machines, i);
        const char *id = json_get_string(other, "id");
        bool is_twin = other != own && !json_says(other, "state", "pending");
        for (size_t k = 0; k < sizeof labels / sizeof *labels; k++)
            is_twin &= text_equals(listing_label(own, labels[k]), listing_label(other, labels[k]));
        if (!is_twin || provider_recall(task->call, task->driver->ssh, "twin", id))
            continue;

        provider_remember(task->driver->ssh, "twin", id, "");
        plugin_log(task->call, MEMORIES_LOG_WARNING,
                   "machine %s (id %s) is billed but not used, because node %s uses machine %s. Delete the "
                   "unused machine in the hosting service's console",
                   json_get_string(other, "name"), id, listing_label(own, LABEL_NODE), task->name);
    }
}

static int32_t read_machine(struct task *task)
{
    bool is_awaited = task->inputs && task->operation->outputs;
    const struct observation observed = observe(task, is_awaited);
    if (observed.error.code)
        return answer_error(task, observed.error);

    struct memories_error_detail error;
    if (observed.presence != MACHINE_GONE && changes_is_deletion_late(task->call, task->driver, task->name, &error))
        return answer_error(task, error);
    if (observed.presence == MACHINE_RUNNING && !is_awaited && json_get(task->machine, "created_ms"))
        warn_of_twins(task);

    /* A request to switch off is not made while the service is still busy with the machine. */
    bool is_stopping = is_awaited && provider_recall(task->call, task->driver->ssh, "stopping", task->name);
    if (is_stopping && (observed.presence == MACHINE_RUNNING || observed.presence == MACHINE_SILENT))
        return switch_and_wait(task, false);
    return answer_observed(task, &observed, is_awaited);
}

/* ---- Creating ---- */

static const char *new_proof(struct memories_call *call)
{
    return plugin_format(call, "%08x%08x%08x%08x", arc4random(), arc4random(), arc4random(), arc4random());
}

json_object *machines_order(struct memories_call *call, struct driver *driver, const char *name, json_object *inputs,
                            const char *whole_token, const char *login_key)
{
    static const char *const of_node[] = { "role", "machine", "hardware", NULL };
    const char *node = json_get_string(inputs, "node"), *proof = new_proof(call);
    const char *token = plugin_format(call, "%.*s", TOKEN_LABEL_LENGTH, whole_token);
    const char *user_data = access_user_data(call, driver, login_key, json_get(inputs, "ssh_keys"), proof);
    if (!proof || !token || !user_data)
        return NULL;

    AUTO_JSON json_object *order = json_object_new_object();
    int failed = json_set_string(order, "name", name) || json_set_string(order, "user_data", user_data);

    json_object *labels = json_set_new_object(order, "labels");
    failed |= json_set_string(labels, LABEL_DEPLOYMENT, driver->ssh->deployment) ||
              json_set_string(labels, LABEL_NODE, node) || json_set_string(labels, LABEL_TOKEN, token) ||
              json_set_string(labels, LABEL_ORIGIN, json_get_string(inputs, "origin")) ||
              json_set_string(labels, LABEL_PROOF, proof);

    json_object *wishes = json_set_new_object(order, "node");
    failed |= json_set_string(wishes, "name", node) || json_take_members(wishes, inputs, of_node) ||
              !json_ensure_object(wishes, "machine") || !json_ensure_object(wishes, "hardware");
    return failed ? NULL : json_ref(order);
}

static int32_t send_order(const struct task *task)
{
    struct memories_call *call = task->call;
    struct provider *memory = task->driver->ssh;
    const char *login_key = NULL;
    if (json_get_bool(task->inputs, "login_key", false) &&
        !(login_key = plugin_host->secret(call, LOGIN_KEY_SECRET, NULL)))
        return MEMORIES_NOT_FOUND;

    AUTO_JSON json_object *order =
        machines_order(call, task->driver, task->name, task->inputs, task->operation->token, login_key);
    provider_remember(memory, "unsent", task->name, NULL);
    struct memories_error_detail error =
        functions_change(call, task->driver, "create", memories_kit_own_driver->create, order).error;
    if (!error.code) {
        provider_remember(memory, "accepted", task->name, "");
        return json_set_int(task->machine, "created_ms", plugin_host->now_ms(call))
                   ? plugin_no_memory(call)
                   : answer(task, MEMORIES_STATE_PENDING);
    }

    bool is_refused = functions_is_refusal(&error);
    provider_remember(memory, is_refused ? "unsent" : "failure", task->name, error.message);
    error.effect = is_refused ? MEMORIES_EFFECT_NONE : MEMORIES_EFFECT_UNKNOWN;
    return answer_error(task, error);
}

/* An earlier request may have created the machine. A second one goes out only under another token, and so another
 * name, when the list has had its time. The core keeps looking for the first machine, and deletes it if it appears. */
static int32_t await_earlier_order(const struct task *task)
{
    struct memories_call *call = task->call;
    struct provider *memory = task->driver->ssh;
    int64_t now_ms = plugin_host->monotonic_ms(call);
    const char *since = provider_recall(call, memory, "sought", task->name);
    if (!since)
        provider_remember(memory, "sought", task->name, plugin_format(call, "%lld", (long long)now_ms));

    struct memories_error_detail error;
    functions_fail(call, &error, MEMORIES_TRANSIENT, NULL,
                   "the outcome of the request to create machine %s is unknown, and the hosting service does not "
                   "list that machine",
                   task->name);
    error.cause = provider_recall(call, memory, "failure", task->name);
    if (since && now_ms - strtoll(since, NULL, 10) >= task->driver->lag_ms)
        error.effect = MEMORIES_EFFECT_HIDDEN;
    else
        error.retry_after_ms = (uint32_t)(POLL_MS + task->driver->lag_ms / 6);
    return answer_error(task, error);
}

/* listing: from before the batch's first request, which spares a list for each machine. */
static int32_t create_machine(struct task *task, json_object *listing)
{
    if (listing_find(task->driver, listing, task->machine)) {
        const struct observation observed = observe(task, true);
        if (observed.error.code)
            return answer_error(task, observed.error);
        return observed.presence == MACHINE_RUNNING ? answer(task, MEMORIES_STATE_READY) : answer_pending(task, NULL);
    }

    struct memories_error_detail error;
    if (listing_refuse_other_account(task->call, listing, task->machine, &error))
        return answer_error(task, error);
    if (provider_recall(task->call, task->driver->ssh, "unsent", task->name))
        return send_order(task);
    return await_earlier_order(task);
}

/* ---- Changing ---- */

static int32_t refuse_switching(const struct task *task, const char *reason)
{
    return plugin_operation_fail(task->call, task->index, MEMORIES_FAILED, task->operation->key, UNLISTED_HINT,
                                 "can't start or stop machine %s: %s", task->name, reason);
}

static int32_t destroy_machine(struct task *task)
{
    bool is_gone;
    const struct memories_error_detail error = changes_delete(task->call, task->driver, task->machine, &is_gone);
    if (error.code)
        return answer_error(task, error);
    return answer(task, is_gone ? MEMORIES_STATE_ABSENT : MEMORIES_STATE_PENDING);
}

static int32_t power_machine(struct task *task)
{
    bool is_on = task->operation->power_on;
    json_object_object_del(task->machine, "parked");
    provider_remember(task->driver->ssh, "stopping", task->name, NULL);

    const struct observation observed = observe(task, true);
    if (observed.error.code)
        return answer_error(task, observed.error);
    if (observed.presence == MACHINE_GONE)
        return refuse_switching(task, "the machine no longer exists");
    if (observed.presence == MACHINE_UNLISTED || observed.presence == MACHINE_FAILED)
        return refuse_switching(task, observed.reason);

    if (is_on || observed.presence == MACHINE_OFF)
        return answer_observed(task, &observed, true);
    if (json_get_bool(task->inputs, "stays_on", false))
        return park(task);

    provider_remember(task->driver->ssh, "stopping", task->name, "");
    return observed.presence == MACHINE_CHANGING ? answer_pending(task, NULL) : switch_and_wait(task, false);
}

/* ---- Batches ---- */

static int begin_task(struct task *task)
{
    const struct memories_operation *operation = task->operation;
    task->inputs = operation->inputs ? json_tokener_parse(operation->inputs) : NULL;
    task->machine = operation->outputs ? json_tokener_parse(operation->outputs) : json_object_new_object();
    if (!operation->outputs) {
        const char *name = listing_name(task->call, task->inputs, operation->token ? operation->token : "");
        if (!name || json_set_string(task->machine, "name", name) ||
            json_set_string(task->machine, "origin", json_get_string(task->inputs, "origin")) ||
            json_take_members(task->machine, task->inputs, (const char *const[]){ "account", NULL }))
            return MEMORIES_NO_MEMORY;
    }

    discovery_note_origin(task->driver, task->machine);
    task->name = plugin_copy(task->call, json_get_string(task->machine, "name"));
    return task->name ? 0 : MEMORIES_NO_MEMORY;
}

static int32_t run_task(struct task *task, enum verb verb, json_object *listing)
{
    switch (verb) {
    case VERB_CREATE:
        return create_machine(task, listing);
    case VERB_DESTROY:
        return destroy_machine(task);
    case VERB_POWER:
        return power_machine(task);
    default: /* no input changes a machine that exists */
        return read_machine(task);
    }
}

/* What a first try has not sent is safe to send in a later one. */
static int32_t begin_creations(struct task *tasks, size_t count, json_object **listing)
{
    for (struct task *task = tasks; task < tasks + count; task++) {
        bool is_first = !provider_recall(task->call, task->driver->ssh, "begun", task->name);
        if (is_first && task->operation->attempt <= 1)
            provider_remember(task->driver->ssh, "unsent", task->name, "");
        provider_remember(task->driver->ssh, "begun", task->name, "");
    }

    struct memories_error_detail error;
    *listing = listing_get(tasks->call, tasks->driver, false, &error);
    return *listing ? MEMORIES_OK : plugin_host->fail(tasks->call, &error);
}

int32_t machines_work(struct driver *driver, struct memories_call *call, enum verb verb,
                      const struct memories_operation *const *operations, size_t count)
{
    struct task *tasks = plugin_allocate(call, (count + 1) * sizeof *tasks);
    if (!tasks)
        return plugin_no_memory(call);

    int32_t code = MEMORIES_OK;
    for (size_t i = 0; !code && i < count; i++) {
        tasks[i] = (struct task){ .call = call, .driver = driver, .operation = operations[i], .index = i };
        code = begin_task(&tasks[i]) ? plugin_no_memory(call) : MEMORIES_OK;
    }

    if (verb != VERB_READ || operations[0]->outputs)
        provider_remember(driver->ssh, "origin", "worked", "");

    AUTO_JSON json_object *listing = NULL;
    if (!code && verb == VERB_CREATE)
        code = begin_creations(tasks, count, &listing);
    for (size_t i = 0; !code && i < count; i++)
        code = run_task(&tasks[i], verb, listing);

    for (size_t i = 0; i < count; i++) {
        json_object_put(tasks[i].inputs);
        json_object_put(tasks[i].machine);
    }
    return code;
}
