/* refresh.c - reads the observed state of resources, and the results of operations that were interrupted */
#include <stdlib.h>
#include <string.h>

#include "common/base/clock.h"
#include "common/base/variadic.h"
#include "common/product/state.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/engine/executor.h"
#include "core/engine/graph.h"
#include "core/store/resource.h"

bool resource_in_doubt(json_object *resource, enum operation_kind kind)
{
    return text_equals(resource_doubt(resource), operation_name(kind));
}

/* Whether a resource was never seen to exist. When it is not in doubt either, its creation was refused. */
static bool is_unmade(json_object *resource)
{
    return resource_state(resource) == RESOURCE_PLANNED;
}

static bool was_refused(json_object *resource)
{
    return is_unmade(resource) && !resource_doubt(resource);
}

/* The state that a read found, in the store's words. An update without a result stays in doubt, since reading can't
 * tell what it did. So does a creation without a result whose object is not shown: it may be hidden for a while. */
static const char *found_state(json_object *resource, uint32_t state, bool wanted, bool *keep_doubt)
{
    bool gone = state == MEMORIES_STATE_ABSENT,
         unseen = is_unmade(resource) || resource_in_doubt(resource, OPERATION_CREATE);
    *keep_doubt = gone ? unseen : state == MEMORIES_STATE_PENDING || resource_in_doubt(resource, OPERATION_UPDATE);
    if (!gone)
        return state_name(state);
    if (unseen)
        return wanted || !was_refused(resource) ? "planned" : "absent";
    return resource_in_doubt(resource, OPERATION_DELETE) ? "absent" : "lost";
}

/* Whether the record says that an earlier operation has not ended. */
static bool is_unfinished(json_object *resource)
{
    return is_unmade(resource) || resource_doubt(resource) || resource_state(resource) == RESOURCE_PENDING;
}

struct refresh {
    struct executor executor;
    json_object *resources;
    json_object *recorded;  /* {key: resource} of them */
    json_object *wanted;    /* {key: desired resource} */
    memories_error *unread; /* winding down: the first failure of a read */
    size_t unread_count;
    struct journal_outcome *changes;
    size_t change_count;
    memories_error **error;
};

static json_object *resource_of(const struct refresh *refresh, const struct task *task)
{
    return json_object_array_get_idx(refresh->resources, (size_t)(task - refresh->executor.tasks));
}

static int note_found(struct refresh *refresh, struct task *task, const struct operation_answer *answer)
{
    json_object *resource = resource_of(refresh, task);
    bool keep_doubt;
    if (answer->state == MEMORIES_STATE_UNKNOWN)
        return json_set_bool(resource, "unseen", true) ? error_no_memory(refresh->error) : 0;
    const char *state = found_state(resource, answer->state, task->awaited, &keep_doubt);
    bool seen = answer->state != MEMORIES_STATE_ABSENT && resource_in_doubt(resource, OPERATION_CREATE);
    bool same = !strcmp(state, resource_state_name(resource)) &&
                (!answer->outputs || json_equal(answer->outputs, resource_outputs(resource))) &&
                (keep_doubt || !resource_doubt(resource));
    if (same)
        return 0;
    if (json_fill(resource, JSON_TEXT("state", state), JSON_OPTIONAL_REF("outputs", answer->outputs)) ||
        (!keep_doubt && json_set(resource, "doubt", NULL)))
        return error_no_memory(refresh->error);
    refresh->changes[refresh->change_count++] = (struct journal_outcome){
        .key = task->key, .state = state, .outputs = resource_outputs(resource), .keep_doubt = keep_doubt, .seen = seen
    };
    return 0;
}

static memories_error *still_pending(const struct engine *engine, const struct task *task)
{
    memories_error *error = NULL;
    error_set(&error, MEMORIES_TIMEOUT, "%s was still not ready after %lld s", task->key,
              (long long)(engine_timeout_ms(engine, task->type) / 1000));
    error_deployment_hint(&error, "run the command again to wait longer, or see why with: memories status %s",
                          engine->deployment);
    return error;
}

/* Some providers do the rest of an operation step by step while they are read, and get the inputs for that. */
static void go_on(const struct refresh *refresh, struct task *task)
{
    task->sought = json_get_object(resource_of(refresh, task), "inputs");
    task->power_on = !refresh->executor.stopped;
}

/* What is on record is enough to stop or delete a resource. Not so if the provider refuses the call as a whole: with
 * the credentials of another account, everything would seem to be deleted already. */
static void fail_read(struct refresh *refresh, struct task *task, struct operation_answer *answer)
{
    struct executor *executor = &refresh->executor;
    json_object *resource = resource_of(refresh, task);
    int code = memories_error_code(answer->error);
    bool locks_out = answer->is_of_call && code == MEMORIES_DENIED;
    task->state = TASK_FAILED;
    error_where(&answer->error, "%s", task->key);
    if (locks_out)
        ERROR_MARK(&answer->error, locks_out);
    if (!executor->engine->winds_down || locks_out || code == MEMORIES_CANCELLED || code == MEMORIES_NO_MEMORY ||
        engine_is_late(executor->engine, clock_monotonic_ms()))
        executor_fail(executor, STEAL(answer->error));
    else if (json_set_bool(resource, "unread", true))
        executor_fail(executor, NULL);
    else if (!refresh->unread_count++)
        refresh->unread = STEAL(answer->error);
}

PRINTF_LIKE(3, 4) static void report(const struct engine *engine, uint32_t kind, const char *format, ...)
{
    AUTO_FREE char *text = VARIADIC_TEXT(format);
    if (engine->on_event && text)
        engine->on_event(&(struct engine_event){ .kind = kind, .operation = "read", .text = text }, engine->user_data);
}

/* Neither the probe nor its output, which has lines of logs, may get on record. */
static int take_probe_output(json_object *resource, json_object *outputs)
{
    int failed = json_set(resource, "probe_output", json_ref(json_get(outputs, "probe_output")));
    json_object_object_del(outputs, "probe_output");
    json_object_object_del(outputs, "probe");
    return failed;
}

/* False: the resource is awaited and still pending, so that it is read again. */
static bool settle_read(struct refresh *refresh, struct task *task, struct operation_answer *answer,
                        struct moment moment)
{
    struct executor *executor = &refresh->executor;
    json_object *resource = resource_of(refresh, task);
    /* What keeps an object from being created, such as a missing permission, often keeps it from being read too. */
    if (answer->error && !memories_error_retryable(answer->error) && was_refused(resource) && !task->outputs)
        operation_answer_clear(answer);
    bool waits = !answer->error && task->awaited &&
                 (answer->state == MEMORIES_STATE_PENDING ||
                  (answer->state == MEMORIES_STATE_UNKNOWN && is_unfinished(resource)));
    if (waits && moment.now_ms > task->deadline_ms)
        answer->error = still_pending(executor->engine, task);
    else if (waits)
        task_limit_unseen(executor->engine, task, answer);
    if (answer->error) {
        if (!executor_retry(executor, task, answer->error, true, moment))
            fail_read(refresh, task, answer);
        return true;
    }
    if (waits) {
        task_set_outputs(task, answer->outputs);
        task_count_again(task);
        if (task->may_go_on) {
            go_on(refresh, task);
            task->generation = (uint32_t)resource_generation(resource);
        }
        task_poll_later(task, answer, moment);
        return false;
    }
    task->state = TASK_DONE;
    /* "Unchanged" may refer to outputs that an earlier read of this wait has given, which are not on record yet. */
    if (task->awaited && !answer->outputs && answer->state != MEMORIES_STATE_ABSENT)
        answer->outputs = json_ref(task->outputs);
    bool is_probed = executor->engine->probe && answer->outputs;
    if ((is_probed && take_probe_output(resource, answer->outputs)) || note_found(refresh, task, answer))
        executor_fail(executor, NULL);
    return true;
}

/* Tells that a service asks to slow down, which may take minutes. */
static void report_slowed(const struct engine *engine, const struct job *job)
{
    const memories_error *error = NULL;
    for (size_t i = 0; !error && i < job->count; i++)
        if (job->tasks[i]->state != TASK_FAILED && memories_error_code(job->answers[i].error) == MEMORIES_THROTTLED)
            error = job->answers[i].error;
    if (error)
        report(engine, MEMORIES_EVENT_PROGRESS, "%s (trying again)", memories_error_message(error));
}

static int read_all(struct refresh *refresh)
{
    struct executor *executor = &refresh->executor;
    while (executor->running ||
           (executor_has_open_tasks(executor) && !engine_is_cancelled(executor->engine) && !executor->failing)) {
        if (!executor->failing && executor_start_due(executor))
            executor_fail(executor, NULL);
        struct job *job = executor_next_completed(executor, executor_next_look(executor));
        if (!job)
            continue;
        if (job->failed)
            executor_fail_job(executor, job);
        struct moment moment = executor_moment();
        const struct task *awaited = NULL;
        for (size_t i = 0; !job->failed && i < job->count; i++)
            if (!settle_read(refresh, job->tasks[i], &job->answers[i], moment) && !awaited)
                awaited = job->tasks[i];
        report_slowed(executor->engine, job);
        job_free(job);
        if (awaited) /* of many, only the first is named */
            report(executor->engine, MEMORIES_EVENT_PROGRESS, "waiting for %s, which is not ready yet", awaited->key);
    }
    if (refresh->unread) {
        AUTO_FREE char *reason = error_reason(refresh->unread);
        report(executor->engine, MEMORIES_EVENT_WARNING,
               "continuing with the recorded state of %s%s, because the current state can't be read: %s",
               memories_error_where(refresh->unread), refresh->unread_count > 1 ? " and others" : "",
               reason ? reason : "");
    }
    if (executor->error)
        return error_move(refresh->error, STEAL(executor->error));
    if (engine_is_cancelled(executor->engine))
        return engine_cancelled(executor->engine, refresh->error);
    return executor->failing ? error_no_memory(refresh->error) : 0;
}

static json_object *recorded_outputs(const char *key, void *user_data)
{
    const struct refresh *refresh = user_data;
    return json_get_object(json_get(refresh->recorded, key), "outputs");
}

/* Whether the unfinished operation on record leads to what is desired now. */
static bool is_still_wanted(struct refresh *refresh, json_object *resource)
{
    json_object *wanted = json_get(json_get(refresh->wanted, resource_key(resource)), "inputs");
    AUTO_JSON json_object *resolved = NULL;
    if (resource_in_doubt(resource, OPERATION_DELETE) || resource_in_doubt(resource, OPERATION_FORGET) ||
        resource_in_doubt(resource, refresh->executor.stopped ? OPERATION_START : OPERATION_STOP))
        return false;
    if (reference_resolve(wanted, recorded_outputs, refresh, &resolved, NULL))
        return false;
    /* Release 1.0 has recorded the value of an `$input`. */
    AUTO_JSON json_object *filled = reference_fill_inputs(resolved, refresh->executor.inputs);
    return json_equal(resolved, resource_inputs(resource)) || json_equal(filled, resource_inputs(resource));
}

/* A recovery records an input that differs as null. An `$input` then gets the value that is desired. */
static int share_desired_inputs(struct refresh *refresh, const char *key)
{
    json_object *wanted = json_get(json_get(refresh->wanted, key), "inputs");
    json_each_member(json_get(refresh->executor.inputs, key), name, value) {
        if (!value && json_get(wanted, name))
            return json_set(refresh->executor.inputs, key, json_ref(wanted)) ? error_no_memory(refresh->error) : 0;
    }
    return 0;
}

/* A refresh goes on only with what is still wanted. It finishes a creation, because no plan does that. An update, start
 * or stop is left to the next plan, which reports a refusal, unless the resource turns out to be pending. A creation
 * with other inputs is not waited for: its next step may be the one that was refused. */
static void prepare_unfinished(struct refresh *refresh, struct task *task, json_object *resource)
{
    bool is_wanted = is_still_wanted(refresh, resource);
    if (!resource_in_doubt(resource, OPERATION_CREATE))
        task->may_go_on = is_wanted;
    else if (is_wanted)
        go_on(refresh, task);
    else
        task->awaited = !task->outputs;
}

static void prepare_read(struct refresh *refresh, size_t at)
{
    json_object *resource = json_object_array_get_idx(refresh->resources, at);
    struct task *task = &refresh->executor.tasks[at];
    const char *token = resource_token(resource);
    task->key = resource_key(resource);
    task->type = resource_type(resource);
    task->state = TASK_READY;
    task->outputs = json_ref(resource_outputs(resource));
    task->sought = task->outputs ? NULL : resource_inputs(resource);
    task->deadline_ms = engine_deadline_ms(refresh->executor.engine, task->type, clock_monotonic_ms());
    task->awaited = json_get(refresh->wanted, task->key) != NULL;
    if (token)
        strncpy(task->token, token, sizeof task->token - 1);
    if (task->awaited && resource_doubt(resource))
        prepare_unfinished(refresh, task, resource);
}

static int add_probe(struct refresh *refresh, struct task *task)
{
    const struct engine *engine = refresh->executor.engine;
    json_object *type = json_get(json_get(engine->provider->description, "resource_types"), task->type);
    if (!engine->probe || !task->outputs || !json_get_bool(type, "is_node", false))
        return 0;
    AUTO_JSON json_object *recorded = task->outputs;
    task->outputs = json_copy(recorded);
    return json_set_string(task->outputs, "probe", engine->probe) ? error_no_memory(refresh->error) : 0;
}

/* The record keeps its state: giving it up may still be refused. */
static int pass_over_forgotten(struct refresh *refresh, size_t at)
{
    json_object *resource = json_object_array_get_idx(refresh->resources, at);
    const char *node = resource_node(resource);
    if (!node || !json_has_string(refresh->executor.engine->forgetting, node))
        return 0;
    refresh->executor.tasks[at].state = TASK_DONE;
    return json_set_string(resource, "state", "lost") ? error_no_memory(refresh->error) : 0;
}

/* The list without resources that do not exist any more. */
static json_object *without_absent(json_object *resources)
{
    AUTO_JSON json_object *left = json_object_new_array();
    json_each(resources, resource)
        if (!text_equals(resource_state_name(resource), "absent") && json_add(left, json_ref(resource)))
            return NULL;
    return STEAL(left);
}

/* Waits for pending resources among the `wanted` ones; others are returned in the state that they have. */
json_object *engine_refresh_awaiting(struct engine *engine, json_object *wanted, bool stopped, memories_error **error)
{
    AUTO_JSON json_object *resources = store_resource_list(engine->store, engine->deployment, error);
    if (!resources)
        return NULL;
    AUTO_JSON json_object *wanted_by_key = json_index(wanted, "key"), *by_key = json_index(resources, "key");
    if (!wanted_by_key || !by_key)
        return error_null(error);
    struct refresh refresh = { .resources = resources, .recorded = by_key, .wanted = wanted_by_key, .error = error };
    size_t count = json_count(resources);
    int failed = executor_init(&refresh.executor, engine, count, resources, error);
    refresh.executor.stopped = stopped;
    refresh.changes = calloc(count + 1, sizeof *refresh.changes);
    if (!failed && !refresh.changes)
        failed = error_no_memory(error);
    for (size_t i = 0; !failed && i < count; i++) {
        prepare_read(&refresh, i);
        failed = FIRST_FAILURE(share_desired_inputs(&refresh, refresh.executor.tasks[i].key),
                               pass_over_forgotten(&refresh, i), add_probe(&refresh, &refresh.executor.tasks[i]));
    }
    if (!failed)
        failed = read_all(&refresh);
    if (!failed && engine->fence && refresh.change_count)
        failed = store_journal_outcome(engine->store, engine->deployment, engine->fence, refresh.changes,
                                       refresh.change_count, error);
    json_object *fresh = failed ? NULL : without_absent(resources);
    if (!failed && !fresh)
        error_no_memory(error);
    free(refresh.changes);
    memories_error_free(refresh.unread);
    executor_clear(&refresh.executor);
    return fresh;
}

json_object *engine_refresh(struct engine *engine, memories_error **error)
{
    return engine_refresh_awaiting(engine, NULL, false, error);
}
