/*
 * job.c - one call of the provider for a batch of operations: intents, call, outcomes
 */
#include <stdlib.h>
#include <string.h>

#include "common/base/clock.h"
#include "common/product/state.h"
#include "core/base/error.h"
#include "core/engine/executor.h"

#define LAST_LOOK_MS 2000 /* for a call after the deadline of its operations */

bool task_may_repeat(const struct task *task, const memories_error *error)
{
    switch (memories_error_code(error)) {
    case MEMORIES_THROTTLED:
    case MEMORIES_TRANSIENT:
    case MEMORIES_TIMEOUT:
        return true;
    case MEMORIES_CAPACITY: /* a new object may find room elsewhere; one that exists stays where it is */
        return task->operation && task->operation->kind == OPERATION_CREATE;
    default:
        return false;
    }
}

bool task_is_refused_late(const struct task *task, const memories_error *error)
{
    return task->operation->kind == OPERATION_CREATE && error->effect == MEMORIES_EFFECT_REFUSED && !task->may_exist;
}

static const struct memories_operation *const *operations_of(struct job *job, struct memories_operation *storage,
                                                             const struct memories_operation **pointers)
{
    for (size_t i = 0; i < job->count; i++) {
        struct task *task = job->tasks[i];
        const struct plan_operation *planned = task->operation;
        bool power_on =
            planned ? planned->kind == OPERATION_START || (planned->kind != OPERATION_STOP && !job->executor->stopped)
                    : task->power_on;
        storage[i] = (struct memories_operation){ .size = sizeof storage[i],
                                                  .generation = planned ? planned->generation : task->generation,
                                                  .attempt = task->attempt,
                                                  .power_on = power_on,
                                                  .key = task->key,
                                                  .type = task->type,
                                                  .token = task->token,
                                                  .inputs = task->inputs_text,
                                                  .outputs = task->outputs_text };
        pointers[i] = &storage[i];
    }
    return pointers;
}

static const char *slot_of(const struct job *job)
{
    if (job->poll)
        return "read";
    switch (job->tasks[0]->operation->kind) {
    case OPERATION_CREATE:
        return "create";
    case OPERATION_UPDATE:
        return "update";
    case OPERATION_DELETE:
        return "destroy";
    case OPERATION_FORGET:
        return "forget_secrets";
    default:
        return "power";
    }
}

static void forward_log(const char *plugin, int32_t level, const char *text, void *user_data)
{
    const struct job *job = user_data;
    const struct call_environment *environment = job->executor->engine->environment;
    if (environment->on_log)
        environment->on_log(plugin, level, text, environment->user_data);
}

static void forward_progress(size_t index, const char *text, void *user_data)
{
    const struct job *job = user_data;
    if (index >= job->count)
        return;

    struct task *task = job->tasks[index];
    executor_report(job->executor, MEMORIES_EVENT_PROGRESS, task, NULL, text);

    LOCK_SCOPE(&job->executor->lock); /* a plugin may report from several threads */
    free(task->progress);
    task->progress = text ? strdup(text) : NULL;
}

/* A call may take as long as its operations. */
static int64_t longest_silence_ms(const struct job *job)
{
    int64_t now_ms = clock_monotonic_ms(), until_ms = now_ms;
    for (size_t i = 0; i < job->count; i++)
        until_ms = job->tasks[i]->deadline_ms > until_ms ? job->tasks[i]->deadline_ms : until_ms;
    return until_ms - now_ms + LAST_LOOK_MS;
}

static int call_provider(struct job *job, memories_error **error)
{
    const struct engine *engine = job->executor->engine;
    struct call_environment environment = *engine->environment;
    environment.on_log = forward_log;
    environment.on_late_failure = NULL; /* it expects the caller's user_data */
    environment.on_progress = forward_progress;
    environment.user_data = job;
    if (environment.silence_ms)
        environment.silence_ms = longest_silence_ms(job);
    AUTO_FREE struct memories_operation *storage = calloc(job->count, sizeof *storage);
    AUTO_FREE const struct memories_operation **pointers = calloc(job->count, sizeof *pointers);
    if (!storage || !pointers)
        return error_no_memory(error);
    return call_batch(engine->provider, &environment, slot_of(job), engine->instance,
                      operations_of(job, storage, pointers), job->count, job->answers, error);
}

static int write_intents(struct job *job, memories_error **error)
{
    const struct engine *engine = job->executor->engine;
    AUTO_FREE struct journal_entry *entries = calloc(job->count, sizeof *entries);
    if (!entries)
        return error_no_memory(error);
    for (size_t i = 0; i < job->count; i++) {
        const struct task *task = job->tasks[i];
        entries[i] = (struct journal_entry){ .key = task->key,
                                             .type = task->type,
                                             .node = task->operation->node,
                                             .operation = operation_name(task->operation->kind),
                                             .token = task->token,
                                             .generation = task->operation->generation,
                                             .attempt = task->attempt,
                                             .inputs = task->inputs,
                                             .depends_on = task->operation->depends_on_keys,
                                             .is_aside = task->operation->is_aside };
    }
    int failed = store_journal_intent(engine->store, engine->deployment, engine->fence, entries, job->count, error);
    for (size_t i = 0; !failed && i < job->count; i++)
        job->tasks[i]->sequence = entries[i].sequence;
    return failed;
}

/* See executor.h. */
bool operation_is_settled(enum operation_kind kind, uint32_t state)
{
    switch (kind) {
    case OPERATION_DELETE:
        return state == MEMORIES_STATE_ABSENT;
    case OPERATION_STOP:
        return state == MEMORIES_STATE_STOPPED;
    case OPERATION_START:
        return state == MEMORIES_STATE_READY;
    default:
        return state == MEMORIES_STATE_READY || state == MEMORIES_STATE_STOPPED;
    }
}

/* Whether the operation may still succeed, so that it is read again. A new object may be invisible for a while, and an
 * object that was just deleted or switched may still show its old state. */
static bool is_under_way(enum operation_kind kind, uint32_t state, bool polled)
{
    switch (state) {
    case MEMORIES_STATE_PENDING:
        return true;
    case MEMORIES_STATE_ABSENT:
        return polled && kind == OPERATION_CREATE;
    case MEMORIES_STATE_READY:
    case MEMORIES_STATE_STOPPED:
    case MEMORIES_STATE_UNKNOWN:
        return polled;
    default:
        return polled && kind == OPERATION_DELETE;
    }
}

static memories_error *wrong_state(const struct task *task, uint32_t state)
{
    memories_error *error = NULL;
    error_set(&error, MEMORIES_FAILED, "the %s operation on %s ended in the state %s",
              operation_name(task->operation->kind), task->key, state_name(state));
    error_where(&error, "%s", task->key);
    error_deployment_hint(&error, "see the logs with: memories logs; run the command again to continue");
    return error;
}

static memories_error *too_late(const struct engine *engine, const struct task *task)
{
    memories_error *error = NULL;
    error_set(&error, MEMORIES_TIMEOUT, "the %s operation on %s did not finish within %lld s",
              operation_name(task->operation->kind), task->key,
              (long long)(engine_timeout_ms(engine, task->type) / 1000));
    error_where(&error, "%s", task->key);
    if (task->progress)
        error_cause(&error, "%s", task->progress);
    error_deployment_hint(&error, "the operation may still finish; run the command again to continue");
    return error;
}

static memories_error *gone_again(const struct task *task)
{
    memories_error *error = NULL;
    error_set(&error, MEMORIES_FAILED, "the parts of %s that an earlier run created no longer exist at the provider",
              task->key);
    if (error)
        error->effect = MEMORIES_EFFECT_REFUSED;
    return error;
}

int engine_report_unseen(const struct engine *engine, const char *key, memories_error **error)
{
    error_set(error, MEMORIES_FAILED, "provider %s has been unable to reach the machine for %lld s",
              engine->provider->name, (long long)(engine->unseen_limit_ms / 1000));
    error_where(error, "%s", key);
    error_deployment_hint(error,
                          "when the machine responds again, continue with: memories resume %s; if the machine is "
                          "permanently gone, run `memories heal` or `memories delete` with --forget",
                          engine->deployment);
    return MEMORIES_FAILED;
}

void task_limit_unseen(const struct engine *engine, struct task *task, struct operation_answer *answer)
{
    int64_t now_ms = clock_monotonic_ms();
    if (answer->state != MEMORIES_STATE_UNKNOWN)
        task->unseen_since_ms = 0;
    else if (!task->unseen_since_ms)
        task->unseen_since_ms = now_ms;
    else if (engine->unseen_limit_ms && now_ms - task->unseen_since_ms >= engine->unseen_limit_ms)
        engine_report_unseen(engine, task->key, &answer->error);
}

static bool is_overdue(const struct task *task)
{
    return task->has_old_token && task->shown_by_ms && clock_monotonic_ms() > task->shown_by_ms;
}

/* Replaces states in which an operation can't end by errors, so that journal and coordinator agree. */
static void judge_answers(struct job *job)
{
    for (size_t i = 0; i < job->count; i++) {
        struct operation_answer *answer = &job->answers[i];
        struct task *task = job->tasks[i];
        enum operation_kind kind = task->operation->kind;
        if (answer->error || operation_is_settled(kind, answer->state))
            continue;
        if (!is_under_way(kind, answer->state, job->poll))
            answer->error = wrong_state(task, answer->state);
        else if (answer->state == MEMORIES_STATE_ABSENT && is_overdue(task))
            answer->error = gone_again(task);
        else if (clock_monotonic_ms() > task->deadline_ms)
            answer->error = too_late(job->executor->engine, task);
        else
            task_limit_unseen(job->executor->engine, task, answer);
    }
}

/* Whether a failed creation has certainly created nothing: after a lack of capacity, or when it was refused and no
 * earlier request can have had an effect. */
static bool is_refused(const struct job *job, const struct task *task, const memories_error *error)
{
    if (task->operation->kind != OPERATION_CREATE)
        return false;
    if (task_is_refused_late(task, error))
        return true;
    switch (memories_error_code(error)) {
    case MEMORIES_CAPACITY:
        return true;
    case MEMORIES_QUOTA: /* in a poll, the others may be errors of the read */
        return !task->may_exist;
    case MEMORIES_INVALID:
    case MEMORIES_DENIED:
    case MEMORIES_UNSUPPORTED:
        return !job->poll && !task->may_exist;
    default:
        return false;
    }
}

/* Whether a creation without a good answer may have created the object. */
static bool is_in_doubt(const struct job *job, const struct task *task, const memories_error *error)
{
    return error && !job->poll && task->operation->kind == OPERATION_CREATE &&
           (error->effect == MEMORIES_EFFECT_UNKNOWN || memories_error_code(error) == MEMORIES_CANCELLED);
}

/* Whether a deletion removed an object that was in doubt: then the answer has its outputs. */
static bool is_found(const struct task *task, const struct operation_answer *answer)
{
    return task->operation->kind == OPERATION_DELETE && !answer->error && answer->outputs && !task->outputs;
}

static int write_outcomes(struct job *job, memories_error **error)
{
    const struct engine *engine = job->executor->engine;
    AUTO_FREE struct journal_outcome *outcomes = calloc(job->count, sizeof *outcomes);
    if (!outcomes)
        return error_no_memory(error);
    size_t count = 0;
    for (size_t i = 0; i < job->count; i++) {
        const struct operation_answer *answer = &job->answers[i];
        const struct task *task = job->tasks[i];
        bool settled = !answer->error && operation_is_settled(task->operation->kind, answer->state);
        bool refused = answer->error && is_refused(job, task, answer->error);
        if (job->poll && !answer->error && !settled)
            continue; /* nothing has changed */
        if (job->poll && !refused && task_may_repeat(task, answer->error) && clock_monotonic_ms() <= task->deadline_ms)
            continue; /* only the read has failed, not the operation */
        outcomes[count++] = (struct journal_outcome){ .sequence = task->sequence,
                                                      .key = task->key,
                                                      .state = refused         ? "planned"
                                                               : answer->error ? NULL
                                                               : settled       ? state_name(answer->state)
                                                                               : "pending",
                                                      .outputs = answer->outputs,
                                                      .error = answer->error,
                                                      .keep_doubt = !answer->error && !settled,
                                                      .is_aside = task->operation->is_aside,
                                                      .in_doubt = is_in_doubt(job, task, answer->error),
                                                      .seen = is_found(task, answer) };
    }
    return count ? store_journal_outcome(engine->store, engine->deployment, engine->fence, outcomes, count, error) : 0;
}

static void complete(struct job *job)
{
    struct executor *executor = job->executor;
    LOCK_SCOPE(&executor->lock);
    job->next = executor->completed;
    executor->completed = job;
    pthread_cond_signal(&executor->completion);
}

/* A refresh changes nothing, so it needs no journal. */
void *job_run(void *argument)
{
    struct job *job = argument;
    bool journalled = job->executor->plan != NULL;
    if (journalled && !job->poll)
        job->failed = write_intents(job, &job->error);
    if (!job->failed)
        job->failed = call_provider(job, &job->error);
    if (!job->failed && journalled) {
        struct losses *losses = job->executor->engine->losses;
        if (losses && !job->poll && job->tasks[0]->operation->kind == OPERATION_CREATE)
            losses_take(losses, job->tasks[0]->type, job->answers, job->count);
        judge_answers(job);
        job->failed = write_outcomes(job, &job->error);
    }
    complete(job);
    return NULL;
}

void job_free(struct job *job)
{
    for (size_t i = 0; job->answers && i < job->count; i++)
        operation_answer_clear(&job->answers[i]);
    memories_error_free(job->error);
    free(job->answers);
    free(job->tasks);
    free(job);
}
