/* contexts.c - lends contexts to the threads of requests, see routes.h */
#include "agent/web/routes.h"

#include <malloc.h>
#include <poll.h>

#include "agent/base/text.h"
#include "common/base/cleanup.h"
#include "common/base/clock.h"

/* For each use. */
#define LENT_MAX 6
/* A context keeps its connections and a cloud's token, so it is worth its memory while somebody looks. */
#define IDLE_MS 90000
/* A cancellation counts only for the call that is under way, so it is repeated. */
#define CANCEL_AGAIN_MS 20
#define QUESTION_TIMEOUT_S 45

struct slot {
    memories_context *context; /* or NULL */
    bool is_lent;
    int64_t returned_ms;
};

static const char *const busy_messages[CONTEXT_USE_COUNT] = {
    [CONTEXT_FOR_STORE] =
        "too many status pages are reading the deployment records at the same time; try again shortly",
    [CONTEXT_FOR_PROVIDER] = "the agent is waiting for too many responses from providers; try again shortly",
    [CONTEXT_FOR_LOGS] = "too many status pages are following logs; close one of them in your browser",
};

static const struct settings *agent_settings;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
/* The first free one of a use is lent, so that the others expire. */
static struct slot slots[CONTEXT_USE_COUNT * LENT_MAX];

void contexts_open(const struct settings *settings)
{
    agent_settings = settings;
}

static int fill(struct slot *slot, enum context_use use, struct problem *problem)
{
    AUTO_ERROR memories_error *error = NULL;
    slot->context = settings_new_context(agent_settings, &error);
    if (!slot->context)
        return FAIL(problem, "%s", memories_error_message(error));
    if (use != CONTEXT_FOR_LOGS)
        memories_context_set_timeout(slot->context, QUESTION_TIMEOUT_S);
    return 0;
}

memories_context *contexts_borrow(enum context_use use, struct problem *problem)
{
    struct slot *slot = &slots[use * LENT_MAX], *end = slot + LENT_MAX;
    LOCK_SCOPE(&lock);
    while (slot < end && slot->is_lent)
        slot++;
    memories_context *context = NULL;
    if (slot == end) {
        problem_set(problem, 503, "busy", "%s", busy_messages[use]);
    } else if (slot->context || !fill(slot, use, problem)) {
        slot->is_lent = true;
        context = slot->context;
    }
    return context;
}

void contexts_give_back(memories_context *context)
{
    LOCK_SCOPE(&lock);
    for (size_t i = 0; i < ARRAY_COUNT(slots); i++)
        if (slots[i].context == context)
            slots[i] = (struct slot){ .context = context, .returned_ms = clock_monotonic_ms() };
}

size_t contexts_count_lent(enum context_use use)
{
    size_t count = 0;
    LOCK_SCOPE(&lock);
    for (size_t i = 0; i < LENT_MAX; i++)
        count += slots[use * LENT_MAX + i].is_lent;
    return count;
}

void contexts_cancel_until(memories_context *context, pthread_t thread)
{
    while (pthread_tryjoin_np(thread, NULL)) {
        pthread_mutex_lock(&lock);
        for (size_t i = 0; i < ARRAY_COUNT(slots); i++)
            if (slots[i].is_lent && (!context || slots[i].context == context))
                memories_cancel(slots[i].context);
        pthread_mutex_unlock(&lock);
        poll(NULL, 0, CANCEL_AGAIN_MS);
    }
}

static void free_idle(int64_t before_ms)
{
    bool has_freed = false;
    pthread_mutex_lock(&lock);
    for (size_t i = 0; i < ARRAY_COUNT(slots); i++) {
        if (!slots[i].context || slots[i].is_lent || slots[i].returned_ms >= before_ms)
            continue;
        memories_context_free(STEAL(slots[i].context));
        has_freed = true;
    }
    pthread_mutex_unlock(&lock);
    if (has_freed)
        malloc_trim(0);
}

void contexts_expire(void)
{
    free_idle(clock_monotonic_ms() - IDLE_MS);
}

void contexts_close(void)
{
    free_idle(INT64_MAX);
}
