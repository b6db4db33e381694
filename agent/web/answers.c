/* answers.c - keeps providers' answers for a while, see routes.h */
#include "agent/web/routes.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"

/* All zero is an unused one. */
struct kept {
    char *key, *text;
    int64_t until_ms;
};
/* The time of one that is being asked for. */
#define PENDING INT64_MAX

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t answered = PTHREAD_COND_INITIALIZER;
static struct kept all[ANSWERS_MAX];

static void forget(struct kept *kept)
{
    free(kept->key);
    free(kept->text);
    *kept = (struct kept){ 0 };
}

/* The one with this key, or else the one to make room. */
static struct kept *find(const char *key)
{
    struct kept *first_to_go = all;
    for (struct kept *kept = all; kept < all + ANSWERS_MAX; kept++) {
        if (kept->key && !strcmp(kept->key, key))
            return kept;
        if (kept->until_ms < first_to_go->until_ms)
            first_to_go = kept;
    }
    return first_to_go;
}

/* Adds the answer that is kept, and returns NULL; or else returns a pending place, which the caller has to settle. */
static struct kept *take_or_reserve(const char *key, struct buffer *answer)
{
    struct kept *kept;
    LOCK_SCOPE(&lock);
    while ((kept = find(key))->until_ms == PENDING)
        pthread_cond_wait(&answered, &lock);
    bool is_known = kept->key && !strcmp(kept->key, key) && clock_monotonic_ms() < kept->until_ms;
    if (is_known) {
        buffer_add(answer, kept->text);
    } else {
        forget(kept);
        *kept = (struct kept){ .key = strdup(key), .until_ms = PENDING };
    }
    return is_known ? NULL : kept;
}

/* text: NULL if there is nothing to keep. */
static void settle(struct kept *kept, const char *text, int64_t keep_ms)
{
    LOCK_SCOPE(&lock);
    kept->text = text ? strdup(text) : NULL;
    kept->until_ms = clock_monotonic_ms() + keep_ms;
    if (!kept->text)
        forget(kept);
    pthread_cond_broadcast(&answered);
}

int answers_get(const char *key, int64_t keep_ms, answer_fn *ask, void *question, struct buffer *answer,
                struct problem *problem)
{
    struct kept *reserved = take_or_reserve(key, answer);
    if (!reserved)
        return 0;
    int status = ask(question, answer, problem);
    settle(reserved, status || answer->failed ? NULL : answer->data, keep_ms);
    return status;
}

static void forget_before(int64_t ms)
{
    LOCK_SCOPE(&lock);
    for (struct kept *kept = all; kept < all + ANSWERS_MAX; kept++)
        if (kept->until_ms < ms)
            forget(kept);
}

void answers_expire(void)
{
    forget_before(clock_monotonic_ms());
}

void answers_clear(void)
{
    forget_before(PENDING);
}
