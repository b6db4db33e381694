/* renewer.c - asks the peers, checks DNS, waits for its turn, and orders; see renewer.h */
#include "node/acme/renewer.h"

#include <string.h>
#include <sys/param.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/condition.h"
#include "common/base/fnv.h"
#include "common/product/gateway.h"
#include "node/acme/csr.h"
#include "node/acme/name_choice.h"
#include "node/acme/peers.h"
#include "node/acme/seconds.h"

#define FIRST_QUERY_MS 2000 /* a new container's network may need a moment */
#define FIRST_QUERY_PAUSE_MS 500
#define BUSY_PAUSE_S 1 /* while an order is near or under way */

/* What only the renewer's thread knows. */
struct work {
    struct renewer *renewer;
    struct record *record;
    const struct acme_settings *settings;
    const struct wanted_certificate *wanted;

    struct rank rank;
    bool is_claimed; /* by a peer */
    struct name_state *names;
    bool is_unreached; /* as in struct preflight, of any name */
    struct name_choice choice;
    int64_t checked_ms;                   /* when the preflight has run with these settings; or 0 */
    struct lifetime serving;              /* of the certificate that serves, which may be a former one */
    int64_t life_s;                       /* of this authority's certificates, or 0 */
    int64_t due_since_ms, ready_since_ms; /* 0 while no order is due, or none could begin */
    int64_t failing_since_ms;             /* since when a name has had a problem while no order is due; or 0 */
    struct diagnosis order_failure, disk_failure, client_failure;

    struct renewal_status status;
    int64_t pause_s;
};

void snapshot_release(struct snapshot *snapshot)
{
    if (!snapshot || --snapshot->users)
        return;
    arena_clear(&snapshot->arena);
    free(snapshot);
}

static void lock(const struct work *work)
{
    pthread_mutex_lock(&work->renewer->context->lock);
}

static void unlock(const struct work *work)
{
    pthread_mutex_unlock(&work->renewer->context->lock);
}

static void log_chain(const struct work *work, const char *origin)
{
    const char *end = CLOCK_TEXT(work->record->orders.lifetime.validity.not_after * 1000, false);
    acme_log(work->wanted->names.items[0], "received from %s; expires %s", origin, end);
}

/* ---- The record, the peers and DNS ---- */

static bool write_record(struct work *work, const struct record *record)
{
    int error = certificate_store_save(work->settings->state, record);
    work->disk_failure = (struct diagnosis){ 0 };
    return !error || diagnosis_set(&work->disk_failure, CAUSE_CLIENT,
                                   "can't write to %s on the node: %s. No certificate is ordered until the directory "
                                   "is writable",
                                   work->settings->state, strerror(error));
}

static void save(struct work *work)
{
    if ((!work->record->is_unsaved && !work->disk_failure.cause) || !write_record(work, work->record))
        return;
    lock(work);
    work->record->is_unsaved = false;
    unlock(work);
}

/* Looks at what serves each name. Returns when the first of them is due. */
static int64_t survey_names(struct work *work)
{
    const struct record *own = work->record, *first = own->orders.chain ? own : NULL;
    lock(work);
    int64_t now = now_s(), renewal = order_state_renewal(&own->orders, now), due = renewal;
    for (size_t i = 0; i < own->names.count; i++) {
        const struct record *serving = certificate_store_find_serving(&work->renewer->context->store, own->directory,
                                                                      own, own->names.items[i], now);
        work->names[i].is_due = serving != own || renewal <= now;
        work->names[i].is_valid = serving && serving->orders.lifetime.validity.not_after > now;
        work->names[i].is_settled = serving && !strcmp(serving->directory, own->directory) &&
                                    !record_is_for(serving, own->directory, &own->names) &&
                                    order_state_renewal(&serving->orders, now) > now;
        due = serving == own ? due : 0;
        first = first ? first : serving;
    }

    work->serving = first ? first->orders.lifetime : (struct lifetime){ 0 };
    work->life_s = first && !strcmp(first->directory, own->directory) ? schedule_life_s(&work->serving) : 0;
    unlock(work);
    return due;
}

/* The names that the next chain lacks keep the present one, in a record of their own. */
static void keep_dropped_names(struct work *work, const struct order_state *next)
{
    const struct order_state *present = &work->record->orders;
    const char *items[ACME_NAMES_MAX], *const *names = work->record->names.items;
    struct wanted_certificate dropped = { .names = { items, 0 }, .key = work->record->key };
    for (size_t i = 0; i < work->record->names.count; i++)
        if (order_state_serves(present, names[i]) && !order_state_serves(next, names[i]))
            items[dropped.names.count++] = names[i];
    if (!dropped.names.count || next->lifetime.validity.not_before < present->lifetime.validity.not_before)
        return;

    lock(work);
    struct record *kept = certificate_store_ensure(&work->renewer->context->store, work->record->directory, &dropped);
    struct record draft = *work->record;
    if (kept && order_state_set_chain(&kept->orders, present->chain, kept->key, present->lifetime.obtained_at)) {
        kept->orders.attempts = present->attempts; /* which keep it from the sweep */
        draft.names = dropped.names;
        memcpy(draft.id, kept->id, sizeof draft.id);
    }
    unlock(work);

    write_record(work, &draft);
}

/* Returns whether a peer had a newer certificate or further attempts. */
static bool ask_peers(struct work *work, bool asks_all)
{
    struct renewer *renewer = work->renewer;
    struct record *record = work->record;
    struct peer_reports reports;
    peers_ask(&(struct peer_query){ work->settings, record, renewer->context->sender_id, asks_all, &renewer->cancel },
              &reports);
    work->rank = reports.rank;
    work->is_claimed = reports.is_claimed;
    bool had_chain = reports.orders.chain;
    keep_dropped_names(work, &reports.orders);

    lock(work);
    record->is_leader = reports.rank.is_leader;
    record->is_unsaved |= attempts_clamp(&record->orders.attempts, now_s());
    bool has_news = order_state_merge(&record->orders, &reports.orders, now_s());
    record->is_unsaved |= has_news;
    unlock(work);

    if (had_chain && !reports.orders.chain)
        log_chain(work, "a peer");
    if (has_news)
        work->ready_since_ms = 0;
    order_state_clear(&reports.orders);
    save(work);
    return has_news;
}

static void ask_peers_first(struct work *work)
{
    int64_t deadline_ms = clock_monotonic_ms() + FIRST_QUERY_MS;
    for (;;) {
        ask_peers(work, false);
        if (work->rank.heard || !work->rank.silent || work->renewer->cancel || clock_monotonic_ms() > deadline_ms)
            break;
        clock_wait(FIRST_QUERY_PAUSE_MS, &work->renewer->cancel);
    }

    if (!work->record->orders.chain && work->settings->peers.count > SCHEDULE_LEADERS)
        ask_peers(work, true);
    lock(work);
    work->renewer->has_asked_peers = true;
    unlock(work);
}

/* Runs the preflight at most once in a regular pause, although passes come faster while an order is near. */
static void check_names(struct work *work)
{
    if (work->checked_ms && seconds_since(&work->checked_ms) < work->pause_s)
        return;

    work->is_unreached = false;
    for (size_t i = 0; i < work->record->names.count; i++) {
        struct preflight check = preflight_run(work->settings, work->record->names.items[i], &work->renewer->cancel);
        if (work->names[i].check.finding == FOUND_NO_RECORD || work->names[i].check.finding == FOUND_RIGHT)
            work->names[i].found_ms = clock_monotonic_ms();
        work->names[i].check = check;
        work->is_unreached |= check.is_unreached;
    }
    work->checked_ms = clock_monotonic_ms();
}

/* Records when the settings, DNS or the peers change: that may have mended the last failure, and ends its backoff. */
static void note_circumstances(struct work *work)
{
    struct record *record = work->record;
    int facts[ACME_NAMES_MAX + 2] = { work->is_unreached, work->rank.foreign > 0 };
    for (size_t i = 0; i < record->names.count; i++) {
        const struct preflight *check = &work->names[i].check;
        facts[i + 2] = check->status << 3 | check->leads_here << 2 | (int)check->finding;
    }

    uint32_t digest = (uint32_t)fnv1a_64(work->settings->digest, facts, sizeof facts);
    if (work->renewer->cancel || (digest == record->circumstances && record->changed_at <= now_s()))
        return;

    /* A change in the attempt's own second would not count as later, so the next pass records it. */
    const struct attempt *last = attempts_last(&record->orders.attempts);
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
    attempts_note(&draft.orders.attempts, attempt);
    diagnosis_set(&draft.orders.failure, CAUSE_CLIENT,
                  "a gateway crashed during the certificate order, which will be retried");
    if (!write_record(work, &draft))
        return false;

    lock(work);
    work->record->orders.attempts = draft.orders.attempts;
    work->record->orders.failure = draft.orders.failure;
    unlock(work);
    return true;
}

static void end_attempt(struct work *work, struct attempt attempt, struct order_state *result, const bool *are_refused)
{
    struct order_state *orders = &work->record->orders;
    keep_dropped_names(work, result);
    lock(work);
    bool blames_some = memchr(are_refused, true, ACME_NAMES_MAX);
    for (size_t i = 0; i < work->record->names.count; i++) {
        char *verdict = &orders->verdicts[i];
        if (work->names[i].is_chosen && result->chain)
            *verdict = work->names[i].check.finding == FOUND_WRONG ? VERDICT_OVERRULED : VERDICT_NONE;
        else if (!*verdict || are_refused[i] ||
                 (work->names[i].is_chosen && blames_some && *verdict == VERDICT_REFUSED))
            *verdict = are_refused[i] ? VERDICT_REFUSED : VERDICT_NONE;
    }

    if (result->chain)
        order_state_set_chain(orders, result->chain, work->record->key, now_s());
    orders->failure = result->failure;
    attempts_note(&orders->attempts, attempt);
    work->record->is_unsaved = true;
    unlock(work);

    save(work);
    if (result->chain)
        log_chain(work, "the certificate authority");
}

static void order(struct work *work, const struct lego *lego, const char *request)
{
    const struct wanted_certificate wanted = { .names = work->record->names, .request = request };
    struct attempt attempt = {
        .id = arc4random(), .outcome = OUTCOME_UNKNOWN, .at = now_s(), .subset = work->choice.subset
    };
    __attribute__((cleanup(order_state_clear))) struct order_state result = { .failure = work->record->orders.failure };
    bool are_refused[ACME_NAMES_MAX] = { false };
    AUTO_FREE char *chain = NULL;
    if (work->renewer->cancel || !begin_attempt(work, attempt))
        return;

    acme_log(work->wanted->names.items[0], "is being ordered%s",
             work->choice.subset ? ", without some of its domain names" : "");
    attempt.outcome =
        lego_order(lego, work->settings, &wanted, &work->renewer->cancel, &chain, are_refused, &result.failure);
    if (chain && !order_state_set_chain(&result, chain, work->record->key, now_s())) {
        attempt.outcome = OUTCOME_UNKNOWN;
        diagnosis_set(&result.failure, CAUSE_AUTHORITY,
                      "the certificate authority sent a certificate chain that is invalid or belongs to another key");
    }

    end_attempt(work, attempt, &result, are_refused);
    work->ready_since_ms = work->pause_s = 0;
}

static void set_claim(struct work *work, int64_t claimed_ms)
{
    lock(work);
    work->record->claimed_ms = claimed_ms;
    unlock(work);
}

static bool find_client(struct work *work, struct lego *lego, char **request)
{
    const char *chosen[ACME_NAMES_MAX];
    size_t count = 0;
    for (size_t i = 0; i < work->record->names.count; i++)
        if (work->names[i].is_chosen)
            chosen[count++] = work->record->names.items[i];

    *request = work->choice.subset ? csr_write(work->wanted->key, chosen, count) : strdup(work->wanted->request);
    work->client_failure = (struct diagnosis){ 0 };
    if (!*request || !x509_request_fits(*request, work->wanted->key))
        return diagnosis_set(
            &work->client_failure, CAUSE_CLIENT,
            "the site's certificate signing request does not match the site's key: run `memories rotate` "
            "to replace both");
    return lego_find(lego, &work->renewer->cancel, &work->client_failure);
}

/* Each gateway shows its claim before it looks at the others', so of two that begin together at least one sees both. */
static void claim_and_order(struct work *work)
{
    sem_t *lego_slots = &work->renewer->context->lego_slots;
    struct lego lego;
    AUTO_FREE char *request = NULL;
    if (sem_trywait(lego_slots)) {
        work->pause_s = BUSY_PAUSE_S;
        return;
    }

    if (find_client(work, &lego, &request)) {
        set_claim(work, clock_now_ms());
        if (ask_peers(work, true) || work->is_claimed)
            work->pause_s = BUSY_PAUSE_S;
        else
            order(work, &lego, request);
        set_claim(work, 0);
    }
    sem_post(lego_slots);
}

/* ---- Whether to order ---- */

static void wait_until(struct work *work, int64_t time)
{
    int64_t left_s = time - now_s();
    work->status.next_try = time;
    work->pause_s = MIN(work->pause_s, MAX(left_s, 1));
}

/* How long peers with other keys are still waited for. */
static int64_t rollout_left_s(struct work *work)
{
    return work->rank.foreign ? schedule_rollout_s(&work->serving, now_s()) - seconds_since(&work->due_since_ms) : 0;
}

static bool may_order(struct work *work)
{
    if (schedule_may_order(&work->rank, schedule_is_urgent(&work->serving, now_s())))
        return true;

    if (!work->rank.heard && rollout_left_s(work) <= 0)
        diagnosis_set(&work->order_failure, CAUSE_CLIENT,
                      "this gateway gets its certificate from the other gateways, but none of them responds: start "
                      "them, and allow the nodes to reach each other on port %d",
                      GATEWAY_CHECK_PORT);
    return false;
}

static bool is_backoff_over(struct work *work, const struct attempts *attempts)
{
    int64_t retry = schedule_retry(attempts, work->life_s, work->record->changed_at, work->serving.validity.not_after);
    int64_t rate_limit = schedule_rate_limit(&work->record->orders.attempts, work->choice.subset, work->life_s);
    if (MAX(retry, rate_limit) <= now_s())
        return true;

    if (!work->status.failures)
        diagnosis_set(&work->order_failure, CAUSE_AUTHORITY,
                      "certificates for these names were ordered too often recently, so the next order is delayed to "
                      "stay below the certificate authority's rate limits");
    wait_until(work, MAX(retry, rate_limit));
    return false;
}

static bool has_turn(struct work *work)
{
    int64_t delay_s =
        schedule_delay_s(&work->rank, &work->record->orders.lifetime, work->status.failures, !work->is_unreached);
    int64_t left_s = delay_s - seconds_since(&work->ready_since_ms);
    if (left_s <= 0)
        left_s = rollout_left_s(work);
    work->status.next_try = now_s() + MAX(left_s, 0);
    if (left_s > 0)
        work->pause_s = MIN(work->record->orders.chain ? work->pause_s : BUSY_PAUSE_S, left_s);
    return left_s <= 0;
}

/* Each set of names has its own backoff, and those that the authority has not refused come first. While a peer is
 * ordering, its attempt is no failure yet, and the status keeps the former failure. */
static bool should_order(struct work *work)
{
    work->pause_s = schedule_pause_s(work->life_s, seconds_since(&work->due_since_ms));
    if (work->is_claimed) {
        wait_until(work, now_s());
        return false;
    }

    check_names(work);
    note_circumstances(work);
    bool has_names = name_choice_update(&work->choice, &work->serving, work->life_s);
    const struct attempts same = attempts_of_subset(&work->record->orders.attempts, work->choice.subset);
    work->status = (struct renewal_status){ now_s() + work->pause_s, attempts_count_failures(&same) };
    work->order_failure = work->status.failures ? work->record->orders.failure : (struct diagnosis){ 0 };
    if (has_names && may_order(work) && is_backoff_over(work, &same))
        return has_turn(work);

    work->ready_since_ms = 0;
    return false;
}

/* ---- The loop ---- */

/* A doubt of the check is no problem of a name with a valid certificate, until the authority has the same. */
static struct diagnosis diagnose(const struct work *work, size_t index)
{
    const struct name_state *name = &work->names[index];
    const struct diagnosis *obstacle = &name->check.obstacle;
    char verdict = work->record->orders.verdicts[index];
    struct diagnosis told = { 0 };
    if (name->is_due && name->is_chosen && !name->is_settled)
        told = work->order_failure.cause ? work->order_failure : work->client_failure;
    if (name->is_due && !told.cause && verdict == VERDICT_REFUSED && name->check.finding != FOUND_NO_RECORD)
        told = work->record->orders.failure;
    bool is_harmless = name->is_valid && (name->check.finding == FOUND_DOUBTFUL ||
                                          (name->check.finding == FOUND_WRONG && verdict == VERDICT_OVERRULED));
    if (obstacle->cause && (!is_harmless || verdict == VERDICT_REFUSED))
        diagnosis_set(&told, obstacle->cause, "%s%s%s", obstacle->text, told.cause ? "; " : "", told.text);
    return work->disk_failure.cause ? work->disk_failure : told;
}

static void publish(const struct work *work)
{
    for (size_t i = 0; !work->renewer->cancel && !work->is_claimed && i < work->record->names.count; i++) {
        const struct diagnosis told = diagnose(work, i);
        if (told.cause && strcmp(told.text, work->names[i].diagnosis.text))
            acme_log(work->record->names.items[i], "%s", told.text);
        lock(work);
        work->names[i].diagnosis = told;
        unlock(work);
    }

    lock(work);
    work->renewer->status = work->status;
    unlock(work);
}

static bool has_problem(const struct work *work)
{
    for (size_t i = 0; i < work->record->names.count; i++)
        if (diagnose(work, i).cause)
            return true;
    return false;
}

/* DNS that has gone wrong is told at once, and not only when the renewal is due. A problem is checked as often as
 * before an order, so that its end is reported soon. */
static void await_renewal(struct work *work, int64_t renewal, int64_t now)
{
    work->status = (struct renewal_status){ .next_try = renewal };
    work->client_failure = (struct diagnosis){ 0 };
    if (work->due_since_ms)
        publish(work);
    work->due_since_ms = work->ready_since_ms = work->checked_ms = 0;
    check_names(work);

    work->pause_s = schedule_pause_s(work->life_s, now - renewal);
    if (has_problem(work))
        work->pause_s = MIN(work->pause_s, schedule_pause_s(work->life_s, seconds_since(&work->failing_since_ms)));
    else
        work->failing_since_ms = 0;
}

static void run_pass(struct work *work)
{
    if (work->renewer->has_asked_peers)
        ask_peers(work, false);
    else
        ask_peers_first(work);
    int64_t renewal = survey_names(work), now = now_s();
    if (now < renewal) {
        await_renewal(work, renewal, now);
    } else if (should_order(work) && !work->renewer->context->is_draining) {
        publish(work);
        claim_and_order(work);
    }
    publish(work);
}

void *renewer_run(void *argument)
{
    struct renewer *renewer = argument;
    struct renewer_context *context = renewer->context;
    struct work work = {
        .renewer = renewer,
        .record = renewer->record,
        .names = renewer->names,
        .choice = { .record = renewer->record, .names = renewer->names },
    };

    lock(&work);
    while (renewer->wanted) {
        struct snapshot *snapshot = context->snapshot;
        unsigned advice_count = context->advice_count;
        snapshot->users++;
        work.settings = &snapshot->settings;
        work.wanted = renewer->wanted;
        unlock(&work);
        run_pass(&work);
        lock(&work);
        const struct timespec deadline = condition_deadline(work.pause_s * 1000);
        while (context->snapshot == snapshot && context->advice_count == advice_count &&
               !pthread_cond_timedwait(&context->has_news, &context->lock, &deadline))
            continue;
        if (context->snapshot != snapshot)
            work.checked_ms = 0;
        snapshot_release(snapshot);
    }
    unlock(&work);
    return NULL;
}
