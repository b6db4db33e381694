/* losses.c - answers that are lost on purpose, see engine.h */
#include "core/engine/engine.h"

#include <pthread.h>
#include <stdlib.h>

#include "core/base/error.h"

struct losses {
    pthread_mutex_t lock;
    json_object *types; /* {type: true}: the types whose first answers were lost */
    size_t count;
};

struct losses *losses_new(void)
{
    AUTO_FREE struct losses *losses = calloc(1, sizeof *losses);
    if (!losses || !(losses->types = json_object_new_object()))
        return NULL;
    pthread_mutex_init(&losses->lock, NULL);
    return STEAL(losses);
}

void losses_free(struct losses *losses)
{
    if (!losses)
        return;
    pthread_mutex_destroy(&losses->lock);
    json_object_put(losses->types);
    free(losses);
}

static void lose(struct operation_answer *answer)
{
    memories_error *error = NULL;
    error_set(&error, MEMORIES_TRANSIENT, "this response was dropped on purpose for testing; the request is repeated");
    if (!error)
        return; /* without memory for the error the answer stays */
    error->effect = MEMORIES_EFFECT_UNKNOWN;
    operation_answer_clear(answer);
    answer->answered = true;
    answer->error = error;
}

void losses_take(struct losses *losses, const char *type, struct operation_answer *answers, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (answers[i].error)
            return;
    LOCK_SCOPE(&losses->lock);
    if (!json_get(losses->types, type) && !json_set_bool(losses->types, type, true)) {
        for (size_t i = 0; i < count; i++)
            lose(&answers[i]);
        losses->count += count;
    }
}

size_t losses_count(struct losses *losses)
{
    LOCK_SCOPE(&losses->lock);
    return losses->count;
}
