/* doubt.c - creations whose result is not known, see doubt.h */
#include "plugins/common/cloud/objects/doubt.h"

#include <pthread.h>
#include <stdlib.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"

/* Clouds show most objects within a second or two. One that is not shown after this time, or after a quarter of the
 * time in which the cloud promises to show everything, is created again: a deployment should not wait for minutes. */
#define LOOKED_FOR_MS 5000

/* The values that a token can have besides the time since which it is in doubt. */
#define NOT_MADE 0
#define UNKNOWN (-1)
#define SEEN (-2)

struct doubts {
    pthread_mutex_t lock; /* guards what follows */
    json_object *known;   /* {token: since when it is in doubt, or one of the above} */
    int64_t consistent_after_ms;
};

struct doubts *doubts_new(int64_t consistent_after_ms)
{
    AUTO_FREE struct doubts *doubts = calloc(1, sizeof *doubts);
    if (!doubts || !(doubts->known = json_object_new_object()))
        return NULL;
    pthread_mutex_init(&doubts->lock, NULL);
    doubts->consistent_after_ms = consistent_after_ms;
    return STEAL(doubts);
}

void doubts_free(struct doubts *doubts)
{
    if (!doubts)
        return;
    json_object_put(doubts->known);
    pthread_mutex_destroy(&doubts->lock);
    free(doubts);
}

/* An empty token means any object of a key, so that there is nothing to remember. When memory runs out the token stays
 * unknown, which is safe. */
static void note(struct doubts *doubts, const char *token, int64_t what)
{
    if (!token || !*token)
        return;
    LOCK_SCOPE(&doubts->lock);
    if (json_set_int(doubts->known, token, what))
        json_object_object_del(doubts->known, token);
}

static int64_t known(struct doubts *doubts, const char *token)
{
    LOCK_SCOPE(&doubts->lock);
    return token ? json_get_int(doubts->known, token, UNKNOWN) : UNKNOWN;
}

void doubts_begin(struct doubts *doubts, const char *token, uint32_t attempt)
{
    if (attempt <= 1)
        note(doubts, token, NOT_MADE);
}

void doubts_note_request(struct doubts *doubts, const char *token, bool may_have_made, int64_t now_ms)
{
    /* A request that was refused does not tell what earlier ones have done. */
    if (may_have_made)
        note(doubts, token, now_ms > NOT_MADE ? now_ms : 1);
}

void doubts_note_seen(struct doubts *doubts, const char *token)
{
    note(doubts, token, SEEN);
}

bool doubts_is_not_made(struct doubts *doubts, const char *token)
{
    return known(doubts, token) == NOT_MADE;
}

bool doubts_is_open(struct doubts *doubts, const char *token, uint32_t attempt)
{
    return attempt > 1 && known(doubts, token) != NOT_MADE;
}

uint32_t doubts_wait_ms(struct doubts *doubts, const char *token, int64_t now_ms)
{
    int64_t since = known(doubts, token);
    int64_t quarter_ms = doubts->consistent_after_ms / 4;
    int64_t looked_for_ms = quarter_ms < LOOKED_FOR_MS ? quarter_ms : LOOKED_FOR_MS;
    if (since == UNKNOWN)
        note(doubts, token, since = now_ms > NOT_MADE ? now_ms : 1);
    return since > NOT_MADE && now_ms - since < looked_for_ms ? DOUBTS_LOOK_MS : 0;
}

bool doubts_may_be_hidden(struct doubts *doubts, const char *token, int64_t created_ms, int64_t now_ms)
{
    int64_t age_ms = now_ms - created_ms;
    return created_ms && age_ms >= 0 && age_ms < doubts->consistent_after_ms && known(doubts, token) != SEEN;
}
