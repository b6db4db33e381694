/* keeper.c - asks the peers, checks DNS, waits for its turn, and orders; see keeper.h */
#include "node/acme/keeper.h"

#include <string.h>
#include <sys/param.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/condition.h"
#include "common/base/fnv.h"
#include "common/product/gateway.h"
#include "node/acme/lego.h"
#include "node/acme/log.h"
#include "node/acme/peers.h"
#include "node/acme/preflight.h"

#define FIRST_INQUIRY_MS 2000 /* a new container's network may need a moment */
#define FIRST_INQUIRY_PAUSE_MS 500
#define BUSY_PAUSE_S 1 /* while an order is near or under way */

/* What only the keeper's thread knows. */
struct work {
    struct keeper *keeper;
    struct record *record;
    const struct acme_settings *settings;
    const struct wanted_certificate *wanted;

    struct standing standing;
    bool is_claimed; /* by a peer */
    struct preflight preflight;
    int64_t checked_ms;                   /* when the preflight has run with these settings; or 0 */
    struct term serving;                  /* of the certificate that serves, which may be a former one */
    int64_t life_s;                       /* of this authority's certificates, or 0 */
    int64_t due_since_ms, ready_since_ms; /* 0 while it is not */
    struct trouble of_disk, of_client;

    struct outlook outlook;
    int64_t pause_s;
};

void snapshot_release(struct snapshot *snapshot)
{
    if (!snapshot || --snapshot->users)
        return;
    arena_clear(&snapshot->arena);
    free(snapshot);
}

static int64_t now_s(void)
{
    return clock_now_ms() / 1000;
}

/* Starts the watch if it stands. */
static int64_t seconds_since(int64_t *since_ms)
{
    if (!*since_ms)
        *since_ms = clock_monotonic_ms();
    return (clock_monotonic_ms() - *since_ms) / 1000;
}

static void lock(const struct work *work)
{
    pthread_mutex_lock(&work->keeper->commons->lock);
}

static void unlock(const struct work *work)
{
    pthread_mutex_unlock(&work->keeper->commons->lock);
}

static void log_chain(const struct work *work, const char *origin)
{
    char end[CLOCK_TEXT_BYTES];
    clock_format(work->record->progress.term.validity.not_after * 1000, false, end);
    acme_log(work->wanted->names.items[0], "has come from %s, and ends %s", origin, end);
}

/* ---- What is known ---- */

static bool write_record(struct work *work, const struct record *record)
{
    int error = shelf_save(work->settings->state, record);
    work->of_disk = (struct trouble){ 0 };
    return !error || trouble_set(&work->of_disk, CAUSE_CLIENT,
                                 "can't write in %s on the node: %s. It orders no certificate until it can",
                                 work->settings->state, strerror(error));
}

static void save(struct work *work)
{
    if ((!work->record->is_unsaved && !work->of_disk.cause) || !write_record(work, work->record))
        return;
    lock(work);
    work->record->is_unsaved = false;
    unlock(work);
}

/* With the lock. */
static void find_serving(struct work *work)
{
    const struct record *own = work->record, *serving = NULL;
    for (size_t i = 0; i < own->names.count && !serving; i++)
        serving = shelf_find_serving(&work->keeper->commons->shelf, own->directory, own, own->names.items[i], now_s());
    work->serving = serving ? serving->progress.term : (struct term){ 0 };
    bool is_comparable = !own->progress.chain && serving && !strcmp(serving->directory, own->directory);
    work->life_s = schedule_life_s(is_comparable ? &work->serving : &own->progress.term);
}

/* Returns whether they had news. */
static bool ask_peers(struct work *work, bool asks_all)
{
    struct keeper *keeper = work->keeper;
    struct record *record = work->record;
    struct hearsay hearsay;
    peers_ask(&(struct inquiry){ work->settings, record, keeper->commons->self, asks_all, &keeper->cancel }, &hearsay);
    work->standing = hearsay.standing;
    work->is_claimed = hearsay.is_claimed;
    bool had_chain = hearsay.progress.chain;

    lock(work);
    record->is_leader = hearsay.standing.is_leader;
    record->is_unsaved |= attempts_clamp(&record->progress.attempts, now_s());
    bool has_news = progress_merge(&record->progress, &hearsay.progress, now_s());
    record->is_unsaved |= has_news;
    find_serving(work);
    unlock(work);

    if (had_chain && !hearsay.progress.chain)
        log_chain(work, "a peer");
    if (has_news)
        work->ready_since_ms = 0;
    progress_clear(&hearsay.progress);
    save(work);
    return has_news;
}

static void ask_peers_first(struct work *work)
{
    int64_t deadline_ms = clock_monotonic_ms() + FIRST_INQUIRY_MS;
    for (;;) {
        ask_peers(work, false);
        if (work->standing.heard || !work->standing.silent || work->keeper->cancel ||
            clock_monotonic_ms() > deadline_ms)
            break;
        clock_wait(FIRST_INQUIRY_PAUSE_MS, &work->keeper->cancel);
    }
    if (!work->record->progress.chain && work->settings->peers.count > SCHEDULE_LEADERS)
        ask_peers(work, true);
    lock(work);
    work->keeper->has_asked_peers = true;
    unlock(work);
}

/* At most once in a regular pause, though there are more looks while an order is near. */
static void check_names(struct work *work)
{
    if (work->checked_ms && seconds_since(&work->checked_ms) < work->pause_s)
        return;
    preflight_run(work->settings, &work->wanted->names, &work->keeper->cancel, &work->preflight);
    work->checked_ms = clock_monotonic_ms();
}

/* A change may have mended what made the last order fail. */
static void note_circumstances(struct work *work)
{
    struct record *record = work->record;
    const bool facts[] = { work->preflight.obstacle.cause != CAUSE_NONE, work->preflight.is_unreached,
                           work->preflight.has_untested_ipv6, work->standing.foreign > 0 };
    uint32_t digest = (uint32_t)fnv1a_64(work->settings->digest, facts, sizeof facts);
    if (work->keeper->cancel || (digest == record->circumstances && record->changed_at <= now_s()))
        return;
    /* Within the attempt's own second it would not count as later: the next look notes it. */
    const struct attempt *last = attempts_last(&record->progress.attempts);
    if (last && last->at == now_s())
        return;
    lock(work);
    record->changed_at = record->circumstances ? now_s() : 0;
    record->circumstances = digest;
    record->is_unsaved = true;
    unlock(work);
    save(work);
}

/* ---- An order ---- */

/* The attempt is on the disk before the authority hears of it, so it counts however this process ends. */
static bool begin_attempt(struct work *work, struct attempt attempt)
{
    lock(work);
    struct record draft = *work->record;
    unlock(work);
    attempts_note(&draft.progress.attempts, attempt);
    trouble_set(&draft.progress.failure, CAUSE_CLIENT, "a gateway has died during the order, which will be repeated");
    if (!write_record(work, &draft))
        return false;
    lock(work);
    work->record->progress = draft.progress;
    unlock(work);
    return true;
}

static void end_attempt(struct work *work, struct attempt attempt, const char *chain, struct trouble *failure)
{
    struct record *record = work->record;
    lock(work);
    if (chain && !progress_set_chain(&record->progress, chain, record->key, now_s())) {
        attempt.outcome = OUTCOME_UNKNOWN;
        trouble_set(failure, CAUSE_AUTHORITY,
                    "the certificate authority has sent a chain that is broken, or for another key");
    }
    attempts_note(&record->progress.attempts, attempt);
    record->progress.failure = *failure;
    record->is_unsaved = true;
    unlock(work);
    save(work);
    if (attempt.outcome == OUTCOME_ISSUED)
        log_chain(work, "the authority");
}

static void order(struct work *work, const struct lego *lego)
{
    struct attempt attempt = { .id = arc4random(), .outcome = OUTCOME_UNKNOWN, .at = now_s() };
    struct trouble failure = { 0 };
    AUTO_FREE char *chain = NULL;
    if (work->keeper->cancel || !begin_attempt(work, attempt))
        return;
    acme_log(work->wanted->names.items[0], "is being ordered");
    attempt.outcome = lego_order(lego, work->settings, work->wanted, &work->keeper->cancel, &chain, &failure);
    if (failure.cause == CAUSE_PORT && work->preflight.has_untested_ipv6)
        trouble_set(&failure, CAUSE_AAAA, "if the name's AAAA record is stale, delete it; %s", failure.text);
    end_attempt(work, attempt, chain, &failure);
    work->ready_since_ms = work->pause_s = 0;
}

static void set_claim(struct work *work, int64_t claimed_ms)
{
    lock(work);
    work->record->claimed_ms = claimed_ms;
    unlock(work);
}

static bool find_client(struct work *work, struct lego *lego)
{
    work->of_client = (struct trouble){ 0 };
    if (!x509_request_fits(work->wanted->request, work->wanted->key))
        return trouble_set(&work->of_client, CAUSE_CLIENT,
                           "the site's request is not for its key: `memories rotate` replaces both");
    return lego_find(lego, &work->keeper->cancel, &work->of_client);
}

/* Each gateway shows its claim before it looks at the others', so of two that begin together at least one sees both. */
static void claim_and_order(struct work *work)
{
    sem_t *free_clients = &work->keeper->commons->free_clients;
    struct lego lego;
    if (sem_trywait(free_clients)) {
        work->pause_s = BUSY_PAUSE_S;
        return;
    }
    if (find_client(work, &lego)) {
        set_claim(work, clock_now_ms());
        if (ask_peers(work, true) || work->is_claimed)
            work->pause_s = BUSY_PAUSE_S;
        else
            order(work, &lego);
        set_claim(work, 0);
    }
    sem_post(free_clients);
}

/* ---- Whether to order ---- */

static void wait_until(struct work *work, int64_t time)
{
    int64_t left_s = time - now_s();
    work->outlook.next_try = time;
    work->pause_s = MIN(work->pause_s, MAX(left_s, 1));
}

/* How long peers with other keys are still waited for. */
static int64_t rollout_left_s(struct work *work)
{
    return work->standing.foreign ? schedule_rollout_s(&work->serving, now_s()) - seconds_since(&work->due_since_ms)
                                  : 0;
}

static bool is_unhindered(struct work *work)
{
    bool is_urgent = schedule_is_urgent(&work->serving, now_s());
    work->outlook.next_try = now_s() + work->pause_s;
    if (work->preflight.obstacle.cause && !(work->preflight.is_dns_silent && is_urgent))
        work->outlook.trouble = work->preflight.obstacle;
    if (work->preflight.obstacle.cause && !(work->preflight.is_doubtful && is_urgent))
        return false;
    if (schedule_may_order(&work->standing, is_urgent))
        return true;
    if (!work->standing.heard && rollout_left_s(work) <= 0)
        trouble_set(&work->outlook.trouble, CAUSE_CLIENT,
                    "no other gateway answers, and this one takes its certificate from "
                    "them: start them, and let the nodes reach each other at port %d",
                    GATEWAY_CHECK_PORT);
    return false;
}

static bool has_waited(struct work *work)
{
    const struct attempts *attempts = &work->record->progress.attempts;
    int64_t retry = schedule_retry(attempts, work->life_s, work->record->changed_at, work->serving.validity.not_after);
    int64_t allowance = schedule_allowance(attempts, work->life_s);
    if (MAX(retry, allowance) <= now_s())
        return true;
    if (!work->outlook.failures)
        trouble_set(&work->outlook.trouble, CAUSE_AUTHORITY,
                    "these names were ordered so often lately that the next order "
                    "waits, to stay below the certificate authority's rate limits");
    wait_until(work, MAX(retry, allowance));
    return false;
}

static bool has_turn(struct work *work)
{
    int64_t delay_s = schedule_delay_s(&work->standing, &work->record->progress.term, work->outlook.failures,
                                       !work->preflight.is_unreached);
    int64_t left_s = delay_s - seconds_since(&work->ready_since_ms);
    if (left_s <= 0)
        left_s = rollout_left_s(work);
    work->outlook.next_try = now_s() + MAX(left_s, 0);
    if (left_s > 0)
        work->pause_s = MIN(work->record->progress.chain ? work->pause_s : BUSY_PAUSE_S, left_s);
    return left_s <= 0;
}

/* While a peer is ordering, its attempt is no failure yet, and the one before it stays in the outlook. */
static void recall_failures(struct work *work)
{
    const struct progress *progress = &work->record->progress;
    if (!work->is_claimed) {
        work->outlook.failures = attempts_count_failures(&progress->attempts);
        work->outlook.trouble = progress->failure;
    }
    if (!work->outlook.failures)
        work->outlook.trouble = (struct trouble){ 0 };
}

static bool should_order(struct work *work)
{
    work->pause_s = schedule_pause_s(work->life_s, seconds_since(&work->due_since_ms));
    recall_failures(work);
    if (work->is_claimed) {
        wait_until(work, now_s());
        return false;
    }
    check_names(work);
    note_circumstances(work);
    if (is_unhindered(work) && has_waited(work))
        return has_turn(work);
    work->ready_since_ms = 0;
    return false;
}

/* ---- The loop ---- */

static void publish(const struct work *work)
{
    struct outlook outlook = work->outlook;
    if (work->keeper->cancel)
        return;
    if (work->of_disk.cause || (work->of_client.cause && !outlook.trouble.cause))
        outlook.trouble = work->of_disk.cause ? work->of_disk : work->of_client;
    if (outlook.trouble.cause && strcmp(outlook.trouble.text, work->keeper->outlook.trouble.text))
        acme_log(work->wanted->names.items[0], "%s", outlook.trouble.text);
    lock(work);
    work->keeper->outlook = outlook;
    unlock(work);
}

/* DNS that has gone wrong is told at once, and not only when the renewal is due. */
static void await_renewal(struct work *work, int64_t renewal, int64_t now)
{
    work->outlook = (struct outlook){ .next_try = renewal };
    work->of_client = (struct trouble){ 0 };
    if (work->due_since_ms)
        publish(work);
    work->due_since_ms = work->ready_since_ms = work->checked_ms = 0;
    check_names(work);
    if (!work->preflight.is_dns_silent)
        work->outlook.trouble = work->preflight.obstacle;
    work->pause_s = schedule_pause_s(work->life_s, now - renewal);
}

static void look(struct work *work)
{
    if (work->keeper->has_asked_peers)
        ask_peers(work, false);
    else
        ask_peers_first(work);
    int64_t now = now_s(), renewal = schedule_renewal(&work->record->progress.term, now);
    if (now < renewal) {
        await_renewal(work, renewal, now);
    } else if (should_order(work) && !work->keeper->commons->is_draining) {
        publish(work);
        claim_and_order(work);
    }
    publish(work);
}

void *keeper_run(void *argument)
{
    struct keeper *keeper = argument;
    struct commons *commons = keeper->commons;
    struct work work = { .keeper = keeper, .record = keeper->record };
    lock(&work);
    while (keeper->wanted) {
        struct snapshot *snapshot = commons->snapshot;
        snapshot->users++;
        work.settings = &snapshot->settings;
        work.wanted = keeper->wanted;
        unlock(&work);
        look(&work);
        lock(&work);
        const struct timespec deadline = condition_deadline(work.pause_s * 1000);
        while (commons->snapshot == snapshot && !pthread_cond_timedwait(&commons->has_news, &commons->lock, &deadline))
            continue;
        if (commons->snapshot != snapshot)
            work.checked_ms = 0;
        snapshot_release(snapshot);
    }
    unlock(&work);
    return NULL;
}
