/* engine.c - makes plans and runs them until the resources are as desired */
#include "core/engine/engine.h"

#include <string.h>

#include <openssl/evp.h>

#include "common/base/array.h"
#include "common/base/clock.h"
#include "common/base/hex.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/engine/executor.h"
#include "core/store/resource.h"

#define ROUNDS_MAX 3
#define TOKEN_GROUPS_MAX 1000

void engine_token(const char *deployment, const char *key, uint32_t generation, uint32_t group, char token[41])
{
    unsigned char hash[EVP_MAX_MD_SIZE] = { 0 };
    AUTO_FREE char *text = text_format("%s\n%s\n%u\n%u", deployment, key, generation, group);
    if (text)
        EVP_Digest(text, strlen(text), hash, NULL, EVP_sha256(), NULL);
    hex_write(hash, 20, token);
}

/* ---- Running a plan ---- */

static int pass_gate(struct executor *executor)
{
    struct engine *engine = executor->engine;
    AUTO_JSON json_object *held = json_object_new_object();
    for (size_t i = 0; i < executor->count; i++) {
        const char *node = executor->tasks[i].operation->node;
        if (executor->tasks[i].held && node && json_set_bool(held, node, true))
            return error_no_memory(&executor->error);
    }
    engine->held_nodes = held;
    int failed = engine->gate(engine->user_data, &executor->error);
    engine->held_nodes = NULL;
    return failed;
}

static const char *node_of(const struct task *task)
{
    return task->operation->node ? task->operation->node : task->key;
}

/* Lets the operations of these nodes ({node: true}; NULL: all) begin. */
static void release(struct executor *executor, json_object *nodes)
{
    array_each(executor->tasks, executor->count, task) {
        if (!task->held || (nodes && !json_get(nodes, node_of(task))))
            continue;
        task->held = false;
        executor->held--;
        executor->in_turn++;
    }
}

/* {node: true} of those whose turn it is, out of the ones that need no other node's change first. New reference. */
static json_object *choose_turn(struct executor *executor)
{
    struct engine *engine = executor->engine;
    AUTO_JSON json_object *nodes = json_object_new_object();
    size_t most = engine->choose_turn ? SIZE_MAX : engine->max_unavailable;
    for (size_t i = 0; nodes && i < executor->count && (size_t)json_object_object_length(nodes) < most; i++) {
        const struct task *task = &executor->tasks[i];
        if (task->held && task->state == TASK_READY && json_set_bool(nodes, node_of(task), true))
            return error_null(&executor->error);
    }
    AUTO_JSON json_object *names = nodes ? json_keys(nodes) : NULL;
    if (!names)
        return error_null(&executor->error);
    return engine->choose_turn && json_count(names) ? engine->choose_turn(names, engine->user_data, &executor->error)
                                                    : STEAL(nodes);
}

/* Releases the next running nodes that are to be changed, when the deployment works again after the change of the nodes
 * before them. */
static void release_turn(struct executor *executor)
{
    struct engine *engine = executor->engine;
    if (!executor->held || executor->in_turn || executor->failing || engine_is_cancelled(engine))
        return;
    /* The calls below block this thread, so that other operations under way would not be seen to end. */
    if (executor->running || executor_has_open_tasks(executor))
        return;
    AUTO_JSON json_object *nodes =
        executor->has_changed_nodes && engine->gate && pass_gate(executor) ? NULL : choose_turn(executor);
    executor->has_changed_nodes = true;
    if (nodes)
        release(executor, nodes);
    else
        executor->failing = true;
}

/* Nodes can't be changed in turns when an operation needs all of them at once: a network that is replaced, say, waits
 * for every node in it. Then all are released together. */
static bool release_all(struct executor *executor)
{
    struct engine *engine = executor->engine;
    if (!executor->held || executor->failing)
        return false;
    release(executor, NULL);
    struct engine_event event = { .kind = MEMORIES_EVENT_WARNING,
                                  .text = "all nodes are changed at the same time, because a resource that "
                                          "they all depend on is also being changed" };
    if (engine->on_event)
        engine->on_event(&event, engine->user_data);
    return true;
}

/* The number that is part of the recorded token. With the next number a new token is made, which was never used. */
static uint32_t recorded_group(const struct engine *engine, const struct plan_operation *operation)
{
    char token[41];
    for (uint32_t group = 0; operation->token && group < TOKEN_GROUPS_MAX; group++) {
        engine_token(engine->deployment, operation->key, operation->generation, group, token);
        if (!strcmp(token, operation->token))
            return group;
    }
    return 0;
}

static void prepare_tasks(struct executor *executor)
{
    const struct plan *plan = executor->plan;
    for (size_t i = 0; i < plan->count; i++) {
        const struct plan_operation *operation = &plan->operations[i];
        struct task *task = &executor->tasks[i];
        task->operation = operation;
        task->key = operation->key;
        task->type = operation->type;
        task->waits_for = operation->wait_count;
        task->state = operation->wait_count ? TASK_WAITING : TASK_READY;
        task->held = operation->unit && executor->engine->max_unavailable;
        executor->held += task->held;
        executor->has_changed_nodes |=
            operation->node &&
            (operation->kind == OPERATION_START || (operation->kind == OPERATION_CREATE && !operation->replaces));
        task->outputs = json_ref(operation->outputs);
        /* A provider gets the inputs as well, in case it has lost its own definition of what it switches or tells. */
        bool removes = operation->kind == OPERATION_DELETE;
        task->sought = task->outputs && removes ? NULL : operation->made_of;
        /* A creation with a recorded token was begun by an earlier run: that was its first try. If it was accepted
         * and then refused, it begins again with the next token: the service would answer this one as before. */
        bool was_begun = operation->kind == OPERATION_CREATE && operation->token;
        task->may_exist = was_begun && resource_doubt(operation->recorded);
        bool is_spent = was_begun && !task->may_exist && resource_outputs(operation->recorded);
        task->group = recorded_group(executor->engine, operation) + is_spent;
        task->attempt = task->may_exist ? 1 : 0;
        task->has_old_token = task->may_exist;
    }
}

/* Whether operations are left, but none is running and none can begin. Then the loop would wait for ever. */
static bool is_stuck(const struct executor *executor)
{
    return !executor->running && !executor_has_open_tasks(executor);
}

static void take_job(struct executor *executor, struct job *job)
{
    if (job->failed)
        executor_fail_job(executor, job);
    struct moment moment = executor_moment();
    /* Good answers first, so that all tasks which are tried again see the same progress, and stay in one batch. */
    for (size_t i = 0; !job->failed && i < job->count; i++)
        if (!job->answers[i].error)
            executor_settle(executor, job->tasks[i], &job->answers[i], job->poll, moment);
    for (size_t i = 0; !job->failed && i < job->count; i++)
        if (job->answers[i].error)
            executor_settle(executor, job->tasks[i], &job->answers[i], job->poll, moment);
    job_free(job);
}

static void run_to_end(struct executor *executor)
{
    const struct engine *engine = executor->engine;
    while (executor->finished < executor->count || executor->running) {
        release_turn(executor);
        if (!engine_is_cancelled(engine) && executor_start_due(executor))
            executor_fail(executor, NULL);
        if (!executor->running && engine_is_cancelled(engine))
            break;
        if (is_stuck(executor) && !release_all(executor))
            break;
        struct job *job = executor_next_completed(executor, executor_next_look(executor));
        if (job)
            take_job(executor, job);
    }
}

static int fail_out_of_time(const struct executor *executor, memories_error **error)
{
    const struct engine *engine = executor->engine;
    error_set(error, MEMORIES_TIMEOUT, "%zu of %zu operations were not %s within %lld s",
              executor->count - executor->finished, executor->count, executor->setback ? "done" : "begun",
              (long long)(engine->patience_ms / 1000));
    if (executor->setback)
        error_cause(error, "%s", memories_error_message(executor->setback));
    error_deployment_hint(error, "continue with: memories resume %s", engine->deployment);
    return MEMORIES_TIMEOUT;
}

static int execute(struct executor *executor, memories_error **error)
{
    const struct engine *engine = executor->engine;
    run_to_end(executor);
    /* If the caller has asked to stop, the first error says so, and errors of operations are chained to it. */
    if (engine_is_cancelled(engine) && (executor->failing || executor->finished < executor->count)) {
        engine_cancelled(engine, error);
        error_chain(error, STEAL(executor->error));
        return MEMORIES_CANCELLED;
    }
    if (executor->error)
        return error_move(error, STEAL(executor->error));
    if (executor->finished == executor->count)
        return 0;
    if (engine_is_late(engine, clock_monotonic_ms()))
        return fail_out_of_time(executor, error);
    if (executor->failing)
        return error_no_memory(error);
    return error_set(error, MEMORIES_INTERNAL,
                     "internal error: the plan of %s can't continue, although some of its operations "
                     "are unfinished",
                     engine->deployment);
}

int engine_execute(struct engine *engine, struct plan *plan, json_object *recorded, bool stopped, bool goes_on,
                   memories_error **error)
{
    struct executor executor;
    int failed = executor_init(&executor, engine, plan->count, recorded, error);
    executor.plan = plan;
    executor.stopped = stopped;
    executor.goes_on = goes_on;
    if (!failed) {
        prepare_tasks(&executor);
        failed = execute(&executor, error);
    }
    executor_clear(&executor);
    return failed;
}

json_object *engine_type_of(const struct plugin *provider, const char *type)
{
    return json_get(json_get(provider->description, "resource_types"), type);
}

const char *engine_data_disk_node(const struct plugin *provider, json_object *resource)
{
    json_object *type = engine_type_of(provider, resource_type(resource));
    return json_get_bool(type, "is_data_disk", false) ? json_get_string(resource_inputs(resource), "node") : NULL;
}

const char *engine_owner_node(const struct plugin *provider, json_object *resource)
{
    json_object *type = engine_type_of(provider, resource_type(resource));
    if (json_get_bool(type, "ends_with_node", false))
        return json_get_string(resource_inputs(resource), "node");
    return engine_data_disk_node(provider, resource);
}

const char *engine_node_of(const struct plugin *provider, json_object *resource)
{
    const char *owner = engine_owner_node(provider, resource);
    return owner ? owner : resource_node(resource);
}

static bool is_excepted(const struct engine *engine, json_object *resource, json_object *keys)
{
    const char *node = engine_node_of(engine->provider, resource);
    bool is = node && json_get(engine->except.nodes, node);
    json_each_string_while(resource_dependencies(resource), dependency, !is)
        is = json_get(keys, dependency);
    return is;
}

/* The resources that this run may change. The keys of the others are added to `keys`. New reference. */
static json_object *touchable(const struct engine *engine, json_object *resources, json_object *keys)
{
    json_object *left = json_ref(resources);
    for (size_t before = SIZE_MAX; left && json_count(left) != before;) {
        json_object *fewer = json_object_new_array();
        before = json_count(left);
        for (size_t i = 0; fewer && i < before; i++) {
            json_object *resource = json_object_array_get_idx(left, i);
            bool is_out = is_excepted(engine, resource, keys);
            if (is_out ? json_set_bool(keys, resource_key(resource), true) : json_add(fewer, json_ref(resource))) {
                json_object_put(STEAL(fewer));
            }
        }
        json_replace(&left, fewer);
    }
    return left;
}

/* {key: true} of what the recorded resources in `keys` depend on. New reference. */
static json_object *needed_by(json_object *recorded, json_object *keys)
{
    AUTO_JSON json_object *needed = json_object_new_object();
    json_each(recorded, resource) {
        json_object *depends_on = resource_dependencies(resource);
        json_each_string_while(depends_on, dependency, json_get(keys, resource_key(resource)))
            if (json_set_bool(needed, dependency, true))
                return NULL;
    }
    return STEAL(needed);
}

/* Like touchable, for recorded resources. One that is not desired any more, such as a static address, stays as long as
 * a node that is left out uses it. */
static json_object *touchable_recorded(const struct engine *engine, json_object *recorded, json_object *desired,
                                       json_object *keys)
{
    AUTO_JSON json_object *candidates = touchable(engine, recorded, keys);
    AUTO_JSON json_object *needed = needed_by(recorded, keys), *wanted = json_index(desired, "key");
    AUTO_JSON json_object *left = candidates && needed && wanted ? json_object_new_array() : NULL;
    json_each_while(candidates, resource, left) {
        const char *key = resource_key(resource);
        if ((json_get(wanted, key) || !json_get(needed, key)) && json_add(left, json_ref(resource)))
            return NULL;
    }
    return STEAL(left);
}

static struct plan *make_plan(struct engine *engine, json_object *desired, json_object *recorded, bool stopped,
                              memories_error **error)
{
    AUTO_JSON json_object *generations = store_generation_map(engine->store, engine->deployment, error);
    AUTO_JSON json_object *keys = json_object_new_object();
    AUTO_JSON json_object *wanted = engine->except.nodes ? touchable(engine, desired, keys) : json_ref(desired);
    AUTO_JSON json_object *judged = json_except(recorded, "key", engine->except.keys);
    AUTO_JSON json_object *there =
        engine->except.nodes ? touchable_recorded(engine, judged, desired, keys) : json_ref(judged);
    if (!generations)
        return NULL;
    if (!keys || (desired && !wanted) || !there)
        return error_null(error);
    struct plan_request request = { .desired = wanted,
                                    .recorded = there,
                                    .generations = generations,
                                    .generation_floor = engine->generation_floor,
                                    .outworn = engine->except.outworn,
                                    .resource_types = json_get(engine->provider->description, "resource_types"),
                                    .stopped = stopped,
                                    .kept_running = engine->except.kept_running,
                                    .can_update = engine->provider->ops.provider.update != NULL };
    return plan_make(&request, error);
}

static int does_not_settle(const struct engine *engine, const struct plan_operation *operation, memories_error **error)
{
    error_set(error, MEMORIES_INTERNAL,
              "%s does not reach its planned state: after %d rounds of changes, the %s operation on %s is "
              "still pending (%s)",
              engine->deployment, ROUNDS_MAX, operation_name(operation->kind), operation->key, operation->reason);
    error_hint(error, "this is a defect of the provider %s", engine->provider->name);
    return MEMORIES_INTERNAL;
}

static int approve(struct engine *engine, const struct plan *plan, memories_error **error)
{
    return engine->approve ? engine->approve(plan, engine->user_data, error) : 0;
}

/* The observed state at the beginning of a run. Resources that are pending or in doubt are always read. New reference.
 */
static json_object *look_first(struct engine *engine, json_object *desired, bool stopped, memories_error **error)
{
    if (engine->except.reads_nothing)
        return store_resource_list(engine->store, engine->deployment, error);
    AUTO_JSON json_object *seen =
        engine->is_seen ? store_resource_list(engine->store, engine->deployment, error) : NULL;
    bool settled = seen;
    json_each_while(seen, resource, settled) {
        enum resource_state state = resource_state(resource);
        settled = !resource_doubt(resource) && state != RESOURCE_PENDING && state != RESOURCE_PLANNED;
    }
    if (settled || (engine->is_seen && !seen))
        return STEAL(seen);
    return engine_refresh_awaiting(engine, desired, stopped, error);
}

static bool only_switches(const struct plan *plan)
{
    for (size_t i = 0; i < plan->count; i++)
        if (plan->operations[i].kind != OPERATION_STOP && plan->operations[i].kind != OPERATION_START)
            return false;
    return true;
}

/* One plan is enough unless an operation has changed outputs that other resources take: the next plan has their
 * updates. */
int engine_run(struct engine *engine, json_object *desired, bool stopped, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    AUTO_JSON json_object *recorded = look_first(engine, desired, stopped, &problem);
    bool settled = false;
    for (int round = 0; recorded && !settled && !problem; round++) {
        AUTO_PLAN struct plan *plan = make_plan(engine, desired, recorded, stopped, &problem);
        settled = plan && !plan->count;
        if (plan && !settled && round == ROUNDS_MAX)
            does_not_settle(engine, &plan->operations[0], &problem);
        else if (plan && !settled && !approve(engine, plan, &problem) &&
                 !engine_execute(engine, plan, recorded, stopped, !desired || only_switches(plan), &problem)) {
            /* When nothing was recorded before, no resource can have taken outputs that are different now. */
            settled = !json_count(recorded);
            json_replace(&recorded, settled ? NULL : store_resource_list(engine->store, engine->deployment, &problem));
        }
    }
    return settled ? 0 : error_move(error, STEAL(problem));
}
