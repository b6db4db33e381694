/* etcd_present.c - the linearizable question that comes before each read, see etcd.h */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "common/base/clock.h"
#include "common/base/condition.h"
#include "common/base/json.h"
#include "common/product/notes.h"
#include "server/log/etcd.h"

#define HISTORY_OF_CLUSTER "%016" PRIx64 "-"

void etcd_name_history(uint64_t cluster, char history[HISTORY_BYTES])
{
    /* A load does not learn of earlier deletions, so no two loads may share a name. It is short enough for the
     * store to append two revisions of 16 digits, which a restored cluster has. */
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    snprintf(history, HISTORY_BYTES, HISTORY_OF_CLUSTER "%08" PRIx32 "%04lx", cluster, (uint32_t)now.tv_sec,
             now.tv_nsec >> 14);
}

int64_t etcd_needed_revision(const struct etcd_present *present)
{
    return present->is_headless ? present->revision : present->head_revision;
}

/* Reads the first key from the head up to `end`, or the head alone. */
static int ask_first_key(struct etcd *etcd, const char *end, int64_t deadline_ms, struct etcd_present *present,
                         struct problem *problem)
{
    AUTO_BUFFER struct buffer body = { 0 };
    etcd_add_text(&body, "{\"keys_only\":true,\"limit\":\"1\",\"key\":", ETCD_HEAD, "");
    if (end)
        etcd_add_text(&body, ",\"range_end\":", end, "");
    buffer_add(&body, "}");
    AUTO_CALL struct call call = { "/v3/kv/range", &body, .deadline_ms = deadline_ms, .is_repeatable = true };
    AUTO_JSON json_object *reply = NULL;
    if (etcd_call(etcd, &call, &reply, problem))
        return problem_set(problem, 503, "unavailable", "%s", problem->message);

    json_object *header = json_get_object(reply, "header"), *first = json_at(json_get_array(reply, "kvs"), 0);
    const char *cluster = json_get_string(header, "cluster_id");
    AUTO_ARENA struct arena arena = { 0 };
    size_t key_bytes;
    const char *key = etcd_get_bytes(first, "key", &arena, &key_bytes);
    if (!key)
        return problem_no_memory(problem);
    bool is_head = key_bytes == strlen(ETCD_HEAD) && !strcmp(key, ETCD_HEAD);
    *present = (struct etcd_present){
        .cluster = cluster ? strtoull(cluster, NULL, 10) : 0,
        .revision = etcd_get_number(header, "revision"),
        .head_revision = is_head ? etcd_get_number(first, "mod_revision") : 0,
        .is_headless = !is_head && (first || store_figures(etcd->follower.log.store).notes),
    };
    return 0;
}

static int ask(struct etcd *etcd, int64_t deadline_ms, struct etcd_present *present, struct problem *problem)
{
    /* etcd counts all keys of a range, whatever the limit. So the range is the second choice. */
    int status = ask_first_key(etcd, NULL, deadline_ms, present, problem);
    if (status || present->head_revision)
        return status;
    return ask_first_key(etcd, ETCD_PREFIX_END, deadline_ms, present, problem);
}

/* With the mutex, which is free meanwhile. */
static void ask_for_all(struct etcd *etcd, int64_t deadline_ms)
{
    struct etcd_questions *questions = &etcd->questions;
    struct etcd_present present = { 0 };
    struct problem problem = { 0 };
    questions->begun++;
    pthread_mutex_unlock(&questions->mutex);
    ask(etcd, deadline_ms, &present, &problem);
    pthread_mutex_lock(&questions->mutex);
    questions->ended++;
    questions->present = present;
    questions->problem = problem;
    pthread_cond_broadcast(&questions->answered);
}

/* A question that is under way may have been answered before this call, so only a later one counts. */
static int share_question(struct etcd *etcd, int64_t deadline_ms, struct etcd_present *present, struct problem *problem)
{
    struct etcd_questions *questions = &etcd->questions;
    LOCK_SCOPE(&questions->mutex);
    uint64_t mine = questions->begun + 1;
    for (int64_t left_ms; questions->ended < mine && (left_ms = deadline_ms - clock_monotonic_ms()) > 0;) {
        if (questions->begun == questions->ended)
            ask_for_all(etcd, deadline_ms);
        else
            condition_wait(&questions->answered, &questions->mutex, left_ms);
    }
    int status = questions->problem.status;
    *present = questions->present;
    if (questions->ended < mine)
        status = problem_set(problem, 503, "unavailable", "got no reply from etcd in time");
    else if (status)
        *problem = questions->problem;
    return status;
}

int etcd_check_past(struct etcd *etcd, const struct checkpoint *seen, int64_t seen_head_revision,
                    const struct etcd_present *present, struct problem *problem)
{
    if (!text_begins_with(seen->history, SHORT_TEXT(HISTORY_BYTES, HISTORY_OF_CLUSTER, present->cluster)))
        return problem_set(problem, 410, "gone",
                           "etcd is now a different cluster than the one that this server loaded its notes from");
    if (present->revision < seen->revision || (present->head_revision && present->head_revision < seen_head_revision) ||
        store_is_forked(etcd->follower.log.store))
        return problem_set(problem, 410, ETCD_GONE_BACK, "etcd has been rolled back to an earlier state");
    return 0;
}

int etcd_ask_present(struct etcd *etcd, int64_t deadline_ms, struct etcd_present *present, struct problem *problem)
{
    /* What was seen before the question can't be newer than its answer. */
    struct checkpoint seen = follower_reached(&etcd->follower);
    int64_t seen_head_revision = etcd->head_revision;
    int status = share_question(etcd, deadline_ms, present, problem);
    return status || !*seen.history ? status : etcd_check_past(etcd, &seen, seen_head_revision, present, problem);
}

int etcd_ask_order(struct etcd *etcd, struct problem *problem)
{
    char lineage[HISTORY_BYTES], key[sizeof SERVER_RELOAD_KEYS + HISTORY_BYTES];
    snprintf(key, sizeof key, SERVER_RELOAD_KEYS "%s", store_lineage(etcd->follower.log.store, lineage));
    AUTO_BUFFER struct buffer body = { 0 };
    etcd_add_text(&body, "{\"key\":", key, "}");
    AUTO_JSON json_object *found = NULL, *deleted = NULL;
    struct problem ignored;
    if (etcd_ask(etcd, "/v3/kv/range", &body, &found, &ignored) || !etcd_get_number(found, "count"))
        return problem->status;
    etcd_post(etcd, "/v3/kv/deleterange", &body, &deleted, &ignored); /* a key that stays is for no other store */
    return problem_set(problem, 410, LOG_REPLACED, "%s, and a reload of the notes was requested", problem->message);
}
