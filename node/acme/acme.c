/* acme.c - gives each wanted certificate a renewer, and hands out the renewers' certificates; see acme.h */
#include "node/acme/acme.h"

#include <inttypes.h>
#include <string.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/condition.h"
#include "common/base/fnv.h"
#include "common/service/support/problem.h"
#include "node/acme/peers.h"
#include "node/acme/renewer.h"

#define LEGO_SLOTS 4
#define RENEWER_STACK_BYTES (1 << 20)

struct acme {
    struct renewer_context context;
    struct renewer *renewers;
    uint64_t digest; /* of the settings that are followed */
};

/* ---- Renewers ---- */

static int start_thread(struct renewer *renewer)
{
    pthread_attr_t attributes;
    pthread_attr_init(&attributes);
    pthread_attr_setstacksize(&attributes, RENEWER_STACK_BYTES);
    int error = pthread_create(&renewer->thread, &attributes, renewer_run, renewer);
    pthread_attr_destroy(&attributes);
    return error;
}

static int assign(struct acme *acme, const struct wanted_certificate *wanted, struct problem *problem)
{
    struct record *record =
        certificate_store_ensure(&acme->context.store, acme->context.snapshot->settings.directory, wanted);
    struct renewer **link = &acme->renewers;
    while (*link && (*link)->record != record)
        link = &(*link)->next;
    if (*link) {
        (*link)->wanted = wanted;
        return 0;
    }
    AUTO_FREE struct renewer *renewer =
        record ? calloc(1, sizeof *renewer + record->names.count * sizeof *renewer->names) : NULL;
    if (!renewer)
        return problem_no_memory(problem);
    *renewer = (struct renewer){ .context = &acme->context, .record = record, .wanted = wanted };
    int error = start_thread(renewer);
    if (error)
        return FAIL(problem, "can't start a thread for a certificate: %s", strerror(error));
    record->is_wanted = true;
    *link = STEAL(renewer);
    return 0;
}

/* Takes the snapshot over, which may be NULL. An order goes on if its certificate is still wanted. */
static int apply_snapshot(struct acme *acme, struct snapshot *snapshot, struct problem *problem)
{
    LOCK_SCOPE(&acme->context.lock);
    int status = 0;
    snapshot_release(acme->context.snapshot);
    acme->context.snapshot = snapshot;
    for (struct renewer *renewer = acme->renewers; renewer; renewer = renewer->next)
        renewer->wanted = NULL;
    for (size_t i = 0; snapshot && i < snapshot->settings.certificate_count; i++)
        if (assign(acme, &snapshot->settings.certificates[i], problem))
            status = problem->status;
    for (struct renewer *renewer = acme->renewers; renewer; renewer = renewer->next)
        renewer->cancel = !renewer->wanted;
    pthread_cond_broadcast(&acme->context.has_news);
    return status;
}

static void join_cancelled(struct acme *acme)
{
    for (struct renewer **link = &acme->renewers, *renewer; (renewer = *link);) {
        if (!renewer->cancel) {
            link = &renewer->next;
            continue;
        }
        pthread_join(renewer->thread, NULL);
        LOCK_SCOPE(&acme->context.lock);
        renewer->record->is_wanted = renewer->record->is_leader = false;
        *link = renewer->next;
        free(renewer);
    }
}

/* Reads the settings' files again. NULL if they have changed meanwhile: the next round then brings new settings. */
static struct snapshot *take_snapshot(const struct acme_settings *settings)
{
    struct snapshot *snapshot = calloc(1, sizeof *snapshot);
    if (!snapshot)
        return NULL;
    snapshot->users = 1;
    if (acme_settings_read(&(struct json_member){ "acme", settings->source }, &snapshot->arena, &snapshot->settings,
                           &(struct problem){ 0 }) ||
        snapshot->settings.digest != settings->digest)
        snapshot_release(STEAL(snapshot));
    return snapshot;
}

int acme_follow(struct acme *acme, const struct acme_settings *settings, struct problem *problem)
{
    if (settings->digest == acme->digest) {
        LOCK_SCOPE(&acme->context.lock);
        certificate_store_sweep(&acme->context.store, clock_now_ms() / 1000);
        return 0;
    }
    struct snapshot *snapshot = settings->digest ? take_snapshot(settings) : NULL;
    if (settings->digest && !snapshot)
        return 0;
    int status = apply_snapshot(acme, snapshot, problem);
    join_cancelled(acme);
    acme->digest = status ? ~settings->digest : settings->digest;
    return status;
}

struct acme *acme_new(void)
{
    struct acme *acme = calloc(1, sizeof *acme);
    if (!acme)
        return NULL;
    pthread_mutex_init(&acme->context.lock, NULL);
    condition_init(&acme->context.has_news);
    sem_init(&acme->context.lego_slots, 0, LEGO_SLOTS);
    acme->context.sender_id = (int64_t)arc4random() << 20 ^ arc4random();
    return acme;
}

void acme_free(struct acme *acme)
{
    if (!acme)
        return;
    apply_snapshot(acme, NULL, &(struct problem){ 0 });
    join_cancelled(acme);
    certificate_store_clear(&acme->context.store);
    sem_destroy(&acme->context.lego_slots);
    pthread_cond_destroy(&acme->context.has_news);
    pthread_mutex_destroy(&acme->context.lock);
    free(acme);
}

void acme_set_draining(struct acme *acme, bool is_draining)
{
    acme->context.is_draining = is_draining;
}

bool acme_has_asked_peers(struct acme *acme)
{
    LOCK_SCOPE(&acme->context.lock);
    for (const struct renewer *renewer = acme->renewers; renewer; renewer = renewer->next)
        if (!renewer->has_asked_peers && renewer->record->orders.lifetime.validity.not_after <= clock_now_ms() / 1000)
            return false;
    return acme->context.snapshot;
}

/* ---- Pairs ---- */

static const char *copy_pair(const struct record *record, struct arena *arena)
{
    AUTO_FREE char *pair = text_format("%s\n%s\n", record->orders.chain, record->key);
    return pair ? arena_copy(arena, pair, strlen(pair)) : NULL;
}

static bool supply_pairs(const struct certificate_store *store, const char *directory,
                         struct wanted_certificate *wanted, struct arena *arena)
{
    const struct record *own = certificate_store_find(store, directory, wanted), *previous = NULL;
    const char **pairs = arena_take(arena, wanted->names.count, sizeof *pairs);
    if (!pairs)
        return false;
    for (size_t i = 0; i < wanted->names.count; i++) {
        const struct record *record =
            certificate_store_find_serving(store, directory, own, wanted->names.items[i], clock_now_ms() / 1000);
        pairs[i] = !record ? NULL : record == previous ? pairs[i - 1] : copy_pair(record, arena);
        if (record && !pairs[i])
            return false;
        previous = record;
    }
    wanted->pairs = pairs;
    return true;
}

static uint64_t digest_pairs(const struct certificate_store *store, const struct acme_settings *settings)
{
    uint64_t digest = settings->digest;
    array_each(settings->certificates, settings->certificate_count, wanted) {
        const struct record *own = certificate_store_find(store, settings->directory, wanted);
        for (size_t k = 0; k < wanted->names.count; k++) {
            const struct record *record = certificate_store_find_serving(store, settings->directory, own,
                                                                         wanted->names.items[k], clock_now_ms() / 1000);
            if (!record)
                continue;
            digest = fnv1a_64(digest, record->id, sizeof record->id);
            digest = fnv1a_64(digest, &record->orders.lifetime, sizeof record->orders.lifetime);
        }
    }
    return digest;
}

bool acme_has_new_pairs(struct acme *acme, const struct acme_settings *settings)
{
    LOCK_SCOPE(&acme->context.lock);
    return digest_pairs(&acme->context.store, settings) != settings->pairs_digest;
}

int acme_supply(struct acme *acme, struct acme_settings *settings, struct arena *arena, uint64_t *digest,
                struct problem *problem)
{
    if (!settings->digest)
        return 0;
    LOCK_SCOPE(&acme->context.lock);
    bool is_whole = certificate_store_load(&acme->context.store, settings->state);
    for (size_t i = 0; is_whole && i < settings->certificate_count; i++)
        is_whole = supply_pairs(&acme->context.store, settings->directory, &settings->certificates[i], arena);
    settings->pairs_digest = digest_pairs(&acme->context.store, settings);
    *digest = fnv1a_64(*digest, &settings->pairs_digest, sizeof settings->pairs_digest);
    return is_whole ? 0 : problem_no_memory(problem);
}

/* ---- Answers ---- */

static void write_time(const char *name, int64_t time, struct buffer *text)
{
    if (time)
        buffer_printf(text, ",\"%s\":%" PRId64, name, time);
    else
        buffer_printf(text, ",\"%s\":null", name);
}

/* Leaves the object open. */
static void begin_item(const struct text_list *names, bool is_own, struct validity validity,
                       struct renewal_status status, const struct diagnosis *diagnosis, struct buffer *text)
{
    buffer_add(text, text->length ? ",{" : "{");
    record_write_names(names, text);
    buffer_printf(text, ",\"own\":%s", is_own ? "true" : "false");
    write_time("not_before", validity.not_before, text);
    write_time("not_after", validity.not_after, text);
    write_time("next_try", status.next_try, text);
    buffer_printf(text, ",\"failures\":%u,\"cause\":", status.failures);
    buffer_add_string(text, cause_name(diagnosis->cause));
    buffer_add_member(text, ",\"problem\":", diagnosis->cause ? diagnosis->text : NULL);
}

/* The item has the validity that ends first, none if a name has none, and the first problem. */
static void write_renewer(const struct certificate_store *store, const struct renewer *renewer, struct buffer *text)
{
    static const struct order_state none;
    const struct record *own = renewer->record;
    const struct diagnosis *first = &none.failure;
    int64_t now = clock_now_ms() / 1000, renewal = order_state_renewal(&own->orders, now);
    struct validity worst = { 0, INT64_MAX };
    AUTO_BUFFER struct buffer each = { 0 };
    for (size_t i = 0; i < own->names.count; i++) {
        const struct record *serving =
            certificate_store_find_serving(store, own->directory, own, own->names.items[i], now);
        const struct order_state *orders = serving ? &serving->orders : &none;
        begin_item(&(struct text_list){ own->names.items + i, 1 }, false, orders->lifetime.validity,
                   serving == own && renewal > now ? (struct renewal_status){ renewal, 0 } : renewer->status,
                   &renewer->names[i].diagnosis, &each);
        buffer_printf(&each, ",\"id\":\"%s\"}", orders->id);
        worst = orders->lifetime.validity.not_after < worst.not_after ? orders->lifetime.validity : worst;
        first = first->cause ? first : &renewer->names[i].diagnosis;
    }
    begin_item(&renewer->wanted->names, false, worst, renewer->status, first, text);
    buffer_printf(text, ",\"by_name\":[%s]}", each.failed ? "" : each.data);
}

void acme_write_status(struct acme *acme, struct buffer *text)
{
    LOCK_SCOPE(&acme->context.lock);
    for (const struct renewer *renewer = acme->renewers; renewer; renewer = renewer->next)
        write_renewer(&acme->context.store, renewer, text);
}

void acme_write_own_status(const struct text_list *names, const char *pair, const char *fault, struct buffer *text)
{
    struct validity validity;
    struct diagnosis diagnosis = { 0 };
    if (!pair || !x509_read_validity(pair, &validity))
        validity = (struct validity){ 0 };
    if (fault)
        diagnosis_set(&diagnosis, CAUSE_CLIENT, "%s", fault);
    begin_item(names, true, validity, (struct renewal_status){ 0 }, &diagnosis, text);
    buffer_add(text, "}");
}

/* An unknown id gets an empty report, by which the asker sees that this gateway has the same keys. */
bool acme_write_peer_report(struct acme *acme, const char *question, struct buffer *text)
{
    struct record unknown = { 0 };
    LOCK_SCOPE(&acme->context.lock);
    if (!acme->context.snapshot || strlen(question) <= RECORD_ID_LENGTH || question[RECORD_ID_LENGTH] != '/')
        return false;
    memcpy(unknown.id, question, RECORD_ID_LENGTH);
    const struct record *record = certificate_store_find_id(&acme->context.store, unknown.id);
    peer_report_write(record ? record : &unknown, acme->context.sender_id, acme->context.snapshot->settings.peer_key,
                      question + RECORD_ID_LENGTH + 1, text);
    return true;
}

bool acme_take_advice(struct acme *acme, const char *message)
{
    LOCK_SCOPE(&acme->context.lock);
    const struct snapshot *snapshot = acme->context.snapshot;
    const char *text = snapshot ? peer_report_open_advice(message, snapshot->settings.peer_key) : NULL;
    for (struct record *record = acme->context.store.first; text && record; record = record->next) {
        const char *time = text_after(text, record->orders.id);
        if (time && *time == '/')
            record->orders.advised_at = strtoll(time + 1, NULL, 10);
    }
    acme->context.advice_count += text != NULL;
    pthread_cond_broadcast(&acme->context.has_news);
    return text;
}
