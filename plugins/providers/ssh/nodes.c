/* nodes.c - the slots that work on nodes. A batch is one script on each of its hosts. */
#include <string.h>

#include "claim.h"
#include "firewall.h"
#include "host_services.h"
#include "sites.h"

#define WAIT_S 5 /* on the host, for a bootstrap: that saves round trips */
#define POLL_MS 200
#define SILENT_POLL_MS 2000
#define SILENT_POLL_MAX_MS 10000 /* `ufw limit` refuses for as long as it counts six connections in 30 s */
#define PROBE_BEGINS "\nmemories-probe\n"
#define PROBE_ENDS "\nmemories-probed\n"
#define RULES_FOLLOW "memories-rules "
#define PROBE_LENGTH_MAX 250000 /* characters; the whole answer has to fit into 1 MiB */

enum verb { CREATE, READ, UPDATE, DESTROY, POWER };

struct task {
    const struct memories_operation *operation;
    json_object *inputs, *outputs;
    const char *ssh, *layout;
    const char *claim; /* NULL: the record is lost, and the node is known by its key alone */
    enum linux_action action;
    bool is_due; /* the action has yet to run */
    struct login login;
    struct linux_report report;
};

struct batch {
    struct memories_call *call;
    struct provider *provider;
    enum verb verb;
    struct hosts hosts;
    struct task *tasks;
    size_t count;
};

/* ---- The scripts ---- */

static int32_t begin_task(struct batch *batch, struct task *task, const struct memories_operation *operation)
{
    static const enum linux_action actions[] = { [CREATE] = LINUX_INSTALL,
                                                 [READ] = LINUX_READ,
                                                 [UPDATE] = LINUX_INSTALL,
                                                 [DESTROY] = LINUX_REMOVE,
                                                 [POWER] = LINUX_STOP };
    *task = (struct task){ .operation = operation,
                           .inputs = operation->inputs ? json_tokener_parse(operation->inputs) : NULL,
                           .outputs = operation->outputs ? json_tokener_parse(operation->outputs) : NULL,
                           .action = batch->verb == POWER && operation->power_on ? LINUX_START : actions[batch->verb],
                           .is_due = true };
    json_object *place = task->outputs && batch->verb != CREATE ? task->outputs : task->inputs;
    /* The core records the inputs before it creates anything. */
    if (!operation->inputs && !operation->outputs && (batch->verb == READ || batch->verb == DESTROY)) {
        task->is_due = false;
        task->report.state = LINUX_ABSENT;
        return MEMORIES_OK;
    }
    task->layout = json_get_string(place, "layout");
    task->claim = json_get_string(place, "claim");
    if (!task->claim && operation->token && *operation->token)
        task->claim = claim_text(batch->call, batch->provider->deployment, operation->key, operation->token,
                                 json_get_string(place, "origin"));
    if (!task->layout || !json_get_string(place, "ssh"))
        return plugin_fail(batch->call, MEMORIES_INVALID, operation->key, NULL,
                           "the stored state does not record which host the node is on");
    return hosts_destination(batch->call, batch->provider, &batch->hosts, place, &task->ssh);
}

/* Whether a read belongs to an operation that is not finished. */
static bool is_awaited(const struct task *task)
{
    return task->inputs && task->outputs;
}

static const char *const *lines_of(struct memories_call *call, json_object *array)
{
    const char **lines = plugin_allocate(call, (json_count(array) + 1) * sizeof *lines);
    for (size_t i = 0; lines && i < json_count(array); i++)
        lines[i] = json_string_at(array, i);
    return lines;
}

/* The core's question about the programs goes with the read, so that a status takes one command. So does a checksum of
 * the firewall's rules. */
static int32_t add_probe(struct memories_call *call, const char *layout, const char *probe, struct login *login)
{
    struct buffer script = plugin_buffer(call);
    buffer_printf(&script, "rules_sum=$(cksum " HOST_RULES " 2>/dev/null) && echo \"" RULES_FOLLOW "$rules_sum\"\n",
                  layout);
    buffer_add(&script, "probed=$(timeout 10 sh -c ");
    quote_shell(&script, probe);
    buffer_printf(&script,
                  " </dev/null) && [ ${#probed} -le %d ] &&\n"
                  "printf '" PROBE_BEGINS "%%s" PROBE_ENDS "' \"$probed\"\n%s",
                  PROBE_LENGTH_MAX, login->script);
    login->script = buffer_text(&script);
    return login->script ? MEMORIES_OK : plugin_no_memory(call);
}

static int32_t write_script(struct batch *batch, const struct task *task, struct login *login)
{
    struct memories_call *call = batch->call;
    bool starts = task->action == LINUX_INSTALL || task->action == LINUX_START;
    struct linux_node node = { .layout = task->layout,
                               .claim = task->claim,
                               .wait_s = starts || (batch->verb == READ && is_awaited(task)) ? WAIT_S : 0 };
    if (task->action == LINUX_INSTALL) {
        node.bootstrap = json_get(task->inputs, "bootstrap");
        node.reserved = lines_of(call, json_get_array(task->inputs, "reserved"));
        node.is_stopped = !task->operation->power_on;
        if (!(node.label = claim_label(call, task->inputs)))
            return plugin_no_memory(call);
        int32_t code = host_services_add(call, &node, task->inputs);
        if (code)
            return code;
    }
    if (starts)
        provider_remember(batch->provider, "started", task->operation->key, "");
    *login = (struct login){ .ssh = task->ssh, .timeout_ms = task->action == LINUX_READ ? 0 : LOGIN_CHANGE_TIMEOUT_MS };
    const char *probe = json_get_string(task->outputs, "probe");
    int32_t code = linux_script(call, &node, task->action, &login->script);
    return code || !probe ? code : add_probe(call, task->layout, probe, login);
}

static int32_t run_due(struct batch *batch)
{
    struct login *logins = plugin_allocate(batch->call, (batch->count + 1) * sizeof *logins);
    if (!logins)
        return plugin_no_memory(batch->call);
    int32_t code = MEMORIES_OK;
    for (size_t i = 0; !code && i < batch->count; i++)
        if (batch->tasks[i].is_due)
            code = write_script(batch, &batch->tasks[i], &logins[i]);
    if (!code)
        code = login_run(batch->call, batch->provider, logins, batch->count);
    for (size_t i = 0; !code && i < batch->count; i++) {
        struct task *task = &batch->tasks[i];
        if (!task->is_due)
            continue;
        task->is_due = false;
        task->login = logins[i];
        code = linux_parse_report(batch->call, logins[i].result->output, &task->report);
    }
    return code;
}

static bool has_failed(const struct task *task)
{
    return task->report.state == LINUX_FAILED || task->report.state == LINUX_INTERRUPTED;
}

/* What an earlier command has left unfinished gets one more try: its cause may have been removed since. */
static int32_t resume_failed(struct batch *batch)
{
    for (struct task *task = batch->tasks; task < batch->tasks + batch->count; task++) {
        task->is_due = is_awaited(task) && has_failed(task) &&
                       !provider_recall(batch->call, batch->provider, "started", task->operation->key);
        if (task->is_due)
            task->action = LINUX_INSTALL;
    }
    return run_due(batch);
}

/* ---- The answers ---- */

/* The pause doubles with each read in a row that a host does not answer. */
static uint32_t next_silent_poll_ms(struct batch *batch, const struct task *task)
{
    const char *last = provider_recall(batch->call, batch->provider, "pause", task->ssh);
    unsigned long pause_ms = last ? 2 * strtoul(last, NULL, 10) : SILENT_POLL_MS;
    pause_ms = pause_ms < SILENT_POLL_MAX_MS ? pause_ms : SILENT_POLL_MAX_MS;
    provider_remember(batch->provider, "pause", task->ssh, plugin_format(batch->call, "%lu", pause_ms));
    return (uint32_t)pause_ms;
}

static int32_t answer_unknown(struct batch *batch, const struct task *task, size_t index)
{
    struct memories_call *call = batch->call;
    int32_t code = login_code(&task->login);
    const char *advice = NULL;
    if (batch->provider->are_rented)
        advice = "; " LOGIN_RENTED_ADVICE;
    else if (code == MEMORIES_TRANSIENT)
        advice = "; if the host is permanently lost, see \"A host does not answer\" in docs/providers/ssh.md";
    else if (code == MEMORIES_DENIED)
        advice = plugin_format(call, "; make `ssh %s true` work without a prompt", task->ssh);
    if (!provider_recall(call, batch->provider, "warned", task->ssh))
        plugin_log(call, MEMORIES_LOG_WARNING, "the state of %s on %s is unknown: %s%s", task->operation->key,
                   task->ssh, login_problem(call, &task->login), advice ? advice : "");
    provider_remember(batch->provider, "warned", task->ssh, "");
    return plugin_operation_result(call, index, MEMORIES_STATE_UNKNOWN, NULL, next_silent_poll_ms(batch, task));
}

static int32_t answer_unfinished(struct batch *batch, const struct task *task, size_t index)
{
    static const char *const verbs[] = {
        [LINUX_INSTALL] = "install", [LINUX_STOP] = "stop", [LINUX_START] = "start", [LINUX_REMOVE] = "remove"
    };
    struct memories_call *call = batch->call;
    int32_t code = login_code(&task->login);
    const char *hint = NULL;
    if (code != MEMORIES_FAILED && batch->provider->are_rented)
        hint = LOGIN_RENTED_ADVICE;
    else if (code != MEMORIES_FAILED)
        hint = plugin_format(call,
                             "continue when `ssh %s` works without a prompt; if the host is permanently lost, add "
                             "--forget to `memories heal` or `memories delete`",
                             task->ssh);
    return plugin_operation_fail(call, index, code, task->operation->key, hint, "can't %s the node on %s: %s",
                                 verbs[task->action], task->ssh, login_problem(call, &task->login));
}

static uint32_t state_of(const struct batch *batch, const struct task *task)
{
    struct claim found;
    if (!task->claim)
        return claim_parse(task->report.claim, &found) && text_equals(found.key, task->operation->key)
                   ? claim_state(&task->report)
                   : MEMORIES_STATE_ABSENT;
    /* The core has to record the outputs first. Its next read gets the failure, or goes on. */
    if (has_failed(task) && (!task->outputs || batch->verb == CREATE))
        return MEMORIES_STATE_PENDING;
    /* It has no services that could run. */
    if (has_failed(task) && task->action == LINUX_STOP)
        return MEMORIES_STATE_STOPPED;
    return claim_state(&task->report);
}

/* Takes `outputs` over, and adds the probe's output. Each read sets `indirect`: a team's machines differ in it. */
static int32_t answer_with(struct batch *batch, const struct task *task, size_t index, uint32_t state,
                           json_object *outputs)
{
    struct memories_call *call = batch->call;
    const char *begin = text_after(strstr(task->login.result->output, PROBE_BEGINS), PROBE_BEGINS);
    const char *end = begin && json_get(outputs, "probe") ? strstr(begin, PROBE_ENDS) : NULL;
    json_object_object_del(outputs, "indirect");
    if ((end && json_set_string(outputs, "probe_output", plugin_format(call, "%.*s\n", (int)(end - begin), begin))) ||
        (hosts_is_indirect(call, batch->provider, task->ssh, json_get_string(outputs, "address")) &&
         json_set_bool(outputs, "indirect", true))) {
        json_object_put(outputs);
        return plugin_no_memory(call);
    }
    return plugin_operation_result(call, index, state, outputs, POLL_MS);
}

static int32_t answer(struct batch *batch, const struct task *task, size_t index)
{
    struct memories_call *call = batch->call;
    const struct linux_report *report = &task->report;
    if (report->state == LINUX_UNKNOWN)
        return task->action == LINUX_READ ? answer_unknown(batch, task, index) : answer_unfinished(batch, task, index);
    if (task->ssh) /* a node without a record has no host */
        provider_remember(batch->provider, "pause", task->ssh, NULL);
    /* Somebody else's node is in its place. The search at the end of a deletion must not find that. */
    if (report->state == LINUX_ABSENT && claim_origins_differ(report->claim, task->claim))
        provider_remember(batch->provider, "foreign", report->claim, "");
    uint32_t state = report->state == LINUX_ABSENT ? MEMORIES_STATE_ABSENT : state_of(batch, task);
    if (has_failed(task) && is_awaited(task) && state == MEMORIES_STATE_READY)
        return plugin_operation_fail(call, index, MEMORIES_FAILED, task->operation->key, NULL,
                                     "the node on %s is not set up: %s", task->ssh, report->reason);
    if (report->state == LINUX_PENDING && *report->reason)
        plugin_host->progress(call, index, report->reason);
    if (state == MEMORIES_STATE_ABSENT)
        return plugin_operation_result(call, index, state, NULL, POLL_MS);
    json_object *outputs =
        task->outputs && task->action != LINUX_INSTALL
            ? json_ref(task->outputs)
            : claim_outputs(call, task->inputs, task->layout, task->claim ? task->claim : report->claim);
    return outputs ? answer_with(batch, task, index, state, outputs) : plugin_no_memory(call);
}

/* All hosts get the same rules, but for one that is silent then. */
static void compare_rules(const struct batch *batch)
{
    const char *first = NULL, *first_sum = NULL;
    for (const struct task *task = batch->tasks; task < batch->tasks + batch->count; task++) {
        const char *sum = task->login.result ? strstr(task->login.result->output, RULES_FOLLOW) : NULL;
        if (sum && !first_sum) {
            first = task->ssh;
            first_sum = sum;
        } else if (sum && strncmp(sum, first_sum, strcspn(sum, "\n")) != 0) {
            plugin_log(batch->call, MEMORIES_LOG_WARNING,
                       "%s and %s have different firewall rules, which may block a node's traffic: run memories "
                       "update %s",
                       first, task->ssh, batch->provider->deployment);
            return;
        }
    }
}

/* ---- The slots ---- */

/* The firewall and the router go with the nodes. The instance notes their deletion for the read that follows. */
static int32_t forget(void *instance, struct memories_call *call, const struct memories_operation *const *operations,
                      size_t count)
{
    int32_t code = MEMORIES_OK;
    for (size_t i = 0; !code && i < count; i++) {
        provider_remember(instance, "deleted", operations[i]->key, "yes");
        code = plugin_operation_result(call, i, MEMORIES_STATE_ABSENT, NULL, 0);
    }
    return code;
}

static int32_t work(void *instance, struct memories_call *call, enum verb verb,
                    const struct memories_operation *const *operations, size_t count)
{
    static batch_slot *const of_firewall[] = { [CREATE] = firewall_put,
                                               [READ] = firewall_read,
                                               [UPDATE] = firewall_put,
                                               [DESTROY] = forget,
                                               [POWER] = firewall_put };
    static batch_slot *const of_router[] = {
        [CREATE] = router_put, [READ] = router_read, [UPDATE] = router_put, [DESTROY] = forget, [POWER] = router_power
    };
    plugin_begin();
    const char *type = count && operations[0] ? operations[0]->type : NODE_TYPE;
    if (text_equals(type, FIREWALL_TYPE))
        return of_firewall[verb](instance, call, operations, count);
    if (text_equals(type, ROUTER_TYPE))
        return of_router[verb](instance, call, operations, count);
    struct batch batch = { .call = call, .provider = instance, .verb = verb, .count = count };
    batch.tasks = plugin_allocate(call, (count + 1) * sizeof *batch.tasks);
    if (!batch.tasks)
        return plugin_no_memory(call);
    int32_t code = MEMORIES_OK;
    for (size_t i = 0; !code && i < count; i++)
        if (operations[i])
            code = begin_task(&batch, &batch.tasks[i], operations[i]);
    if (!code)
        code = run_due(&batch);
    if (!code && verb == READ)
        code = resume_failed(&batch);
    if (!code && verb == READ)
        compare_rules(&batch);
    for (size_t i = 0; !code && i < count; i++)
        if (operations[i])
            code = answer(&batch, &batch.tasks[i], i);
    for (size_t i = 0; i < count; i++) {
        json_object_put(batch.tasks[i].inputs);
        json_object_put(batch.tasks[i].outputs);
    }
    return code;
}

int32_t nodes_create(void *instance, struct memories_call *call, const struct memories_operation *const *operations,
                     size_t count)
{
    return work(instance, call, CREATE, operations, count);
}

int32_t nodes_read(void *instance, struct memories_call *call, const struct memories_operation *const *operations,
                   size_t count)
{
    return work(instance, call, READ, operations, count);
}

int32_t nodes_update(void *instance, struct memories_call *call, const struct memories_operation *const *operations,
                     size_t count)
{
    return work(instance, call, UPDATE, operations, count);
}

int32_t nodes_destroy(void *instance, struct memories_call *call, const struct memories_operation *const *operations,
                      size_t count)
{
    return work(instance, call, DESTROY, operations, count);
}

int32_t nodes_power(void *instance, struct memories_call *call, const struct memories_operation *const *operations,
                    size_t count)
{
    return work(instance, call, POWER, operations, count);
}

static int32_t give_login(void *instance, struct memories_call *call, const char *text,
                          int32_t (*give)(struct memories_call *, json_object *, const struct ssh_login *))
{
    AUTO_JSON json_object *request = plugin_parse(call, text, "request for a login");
    if (!request)
        return MEMORIES_INVALID;
    json_object *outputs = json_get(json_get(request, "resource"), "outputs");
    struct login login = { 0 };
    int32_t code = hosts_destination(call, instance, &(struct hosts){ 0 }, outputs, &login.ssh);
    if (code || (code = login_configure(call, instance, &login, 1)))
        return code;
    if (!login.ssh)
        return plugin_fail(call, MEMORIES_CONFLICT, NULL, NULL, "the node is not assigned to a host yet");
    struct ssh_login way = login_way(call, instance, login.ssh, json_get_bool(request, "background", false));
    way.layout = json_get_string(outputs, "layout");
    return give(call, request, &way);
}

int32_t nodes_enter(void *instance, struct memories_call *call, const char *request)
{
    return give_login(instance, call, request, ssh_enter);
}

int32_t nodes_tunnel(void *instance, struct memories_call *call, const char *request)
{
    return give_login(instance, call, request, ssh_tunnel);
}
