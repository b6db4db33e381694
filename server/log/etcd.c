/* etcd.c - the log in etcd, and what a read waits for; see etcd.h */
#include "server/log/etcd.h"

#include "common/base/clock.h"
#include "common/base/condition.h"

#define DEFAULT_QUOTA_BYTES ((int64_t)2 << 30) /* etcd's */
/* Each member keeps its last 5,000 transactions in memory, whatever their size. */
#define BULK_BYTES ((size_t)64 << 10)
/* A member without a leader then refuses requests at once, and ends its watches. */
#define REQUIRE_LEADER "Grpc-Metadata-Hasleader: true\r\n"

static int catch_up(struct log *log, int64_t revision, struct problem *problem)
{
    struct etcd *etcd = (struct etcd *)log;
    struct follower *follower = &etcd->follower;
    int64_t deadline_ms = clock_monotonic_ms() + CATCH_UP_TIMEOUT_MS;
    struct etcd_present present;
    struct goal goal;
    int status;
    do {
        if (revision == REVISION_LATEST && follower_check_attached(follower, problem))
            return problem->status;
        if (follower_figures(log).is_detached) /* no newer notes will come */
            return follower_await(follower, &(struct goal){ .checkpoint.revision = revision }, deadline_ms, problem);
        /* An edit must not begin with a copy that follower_check_copy has not passed. */
        status = follower_await(follower, &(struct goal){ .needs_touch = revision == REVISION_LATEST }, deadline_ms,
                                problem);
        if (status)
            return status;
        goal = (struct goal){ .checkpoint = follower_reached(follower) };
        status = etcd_ask_present(etcd, deadline_ms, &present, problem);
    } while (status && follower_pause(follower, deadline_ms));
    if (status)
        return problem_set(problem, 503, "unavailable", "can't determine whether this server has the latest notes: %s",
                           problem->message);
    /* etcd's own revision may be that of another key, for which no event comes. */
    goal.checkpoint.revision = revision > present.revision ? revision : etcd_needed_revision(&present);
    return follower_await(follower, &goal, deadline_ms, problem);
}

static void release(struct etcd *etcd)
{
    pthread_cond_destroy(&etcd->questions.answered);
    pthread_mutex_destroy(&etcd->questions.mutex);
    free(etcd);
}

static void close_etcd(struct log *log)
{
    follower_stop((struct follower *)log);
    release((struct etcd *)log);
}

int log_open_etcd(struct store *store, const char *address, int64_t quota_bytes, const char *node, struct log **log,
                  struct problem *problem)
{
    static const struct log_kind kind = {
        .change = etcd_change,
        .catch_up = catch_up,
        .figures = follower_figures,
        .interrupt = follower_interrupt,
        .close = close_etcd,
        .hold = follower_hold,
        .take_turn = etcd_take_turn,
        .end_turn = etcd_end_turn,
        .room = etcd_room,
        .bulk_bytes = BULK_BYTES,
    };
    struct etcd *etcd = malloc(sizeof *etcd);
    if (!etcd)
        return problem_no_memory(problem);
    int64_t revision = store_checkpoint(store).revision;
    *etcd = (struct etcd){
        .follower = { .log = { .kind = &kind, .store = store },
                      .name = "etcd",
                      .reads_need_touch = true,
                      .follow = etcd_follow },
        .questions.mutex = PTHREAD_MUTEX_INITIALIZER,
        .head_revision = store_newest_revision(store), /* the checkpoint may be that of a key without the head */
        .watch_revision = revision,
        .node = node ? node : "",
        .quota_bytes = quota_bytes > 0 ? quota_bytes : DEFAULT_QUOTA_BYTES,
    };
    condition_init(&etcd->questions.answered);
    int status = follower_start(&etcd->follower, address, REQUIRE_LEADER, problem);
    if (status)
        release(etcd);
    else
        *log = &etcd->follower.log;
    return status;
}
