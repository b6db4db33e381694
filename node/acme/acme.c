/* acme.c - gives each wanted certificate a keeper, and hands out what the keepers have; see acme.h */
#include "node/acme/acme.h"

#include <inttypes.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/condition.h"
#include "common/base/fnv.h"
#include "common/service/support/failure.h"
#include "node/acme/keeper.h"
#include "node/acme/offer.h"

#define CLIENTS_AT_ONCE 4
#define KEEPER_STACK_BYTES (1 << 20)

struct acme {
    struct commons commons;
    struct keeper *keepers;
    uint64_t digest; /* of the settings that are followed */
};

static void unlock(struct acme **acme)
{
    pthread_mutex_unlock(&(*acme)->commons.lock);
}

/* Until the end of the scope. */
#define HOLD_LOCK(held)                        \
    pthread_mutex_lock(&(held)->commons.lock); \
    __attribute__((cleanup(unlock), unused)) struct acme *locked_ = (held)

/* ---- Keepers ---- */

static int start_thread(struct keeper *keeper)
{
    pthread_attr_t attributes;
    pthread_attr_init(&attributes);
    pthread_attr_setstacksize(&attributes, KEEPER_STACK_BYTES);
    int error = pthread_create(&keeper->thread, &attributes, keeper_run, keeper);
    pthread_attr_destroy(&attributes);
    return error;
}

static int assign(struct acme *acme, const struct wanted_certificate *wanted, struct problem *problem)
{
    struct record *record = shelf_ensure(&acme->commons.shelf, acme->commons.snapshot->settings.directory, wanted);
    struct keeper **link = &acme->keepers;
    while (*link && (*link)->record != record)
        link = &(*link)->next;
    if (*link) {
        (*link)->wanted = wanted;
        return 0;
    }
    AUTO_FREE struct keeper *keeper = record ? malloc(sizeof *keeper) : NULL;
    if (!keeper)
        return problem_no_memory(problem);
    *keeper = (struct keeper){ .commons = &acme->commons, .record = record, .wanted = wanted };
    int error = start_thread(keeper);
    if (error)
        return FAIL(problem, "can't start a thread for a certificate: %s", strerror(error));
    record->is_wanted = true;
    *link = STEAL(keeper);
    return 0;
}

/* Takes the snapshot over, which may be NULL. An order goes on if its certificate is still wanted. */
static int hand_out(struct acme *acme, struct snapshot *snapshot, struct problem *problem)
{
    HOLD_LOCK(acme);
    int status = 0;
    snapshot_release(acme->commons.snapshot);
    acme->commons.snapshot = snapshot;
    for (struct keeper *keeper = acme->keepers; keeper; keeper = keeper->next)
        keeper->wanted = NULL;
    for (size_t i = 0; snapshot && i < snapshot->settings.certificate_count; i++)
        if (assign(acme, &snapshot->settings.certificates[i], problem))
            status = problem->status;
    for (struct keeper *keeper = acme->keepers; keeper; keeper = keeper->next)
        keeper->cancel = !keeper->wanted;
    pthread_cond_broadcast(&acme->commons.has_news);
    return status;
}

static void join_cancelled(struct acme *acme)
{
    for (struct keeper **link = &acme->keepers, *keeper; (keeper = *link);) {
        if (!keeper->cancel) {
            link = &keeper->next;
            continue;
        }
        pthread_join(keeper->thread, NULL);
        HOLD_LOCK(acme);
        keeper->record->is_wanted = keeper->record->is_leader = false;
        *link = keeper->next;
        free(keeper);
    }
}

/* The files are read again. If they have changed meanwhile, so will the settings in force, and there is no snapshot. */
static struct snapshot *take_snapshot(const struct acme_settings *settings)
{
    struct snapshot *snapshot = calloc(1, sizeof *snapshot);
    struct problem ignored;
    if (!snapshot)
        return NULL;
    snapshot->users = 1;
    if (acme_settings_read(&(struct json_member){ "acme", settings->source }, &snapshot->arena, &snapshot->settings,
                           &ignored) ||
        snapshot->settings.digest != settings->digest)
        snapshot_release(STEAL(snapshot));
    return snapshot;
}

int acme_follow(struct acme *acme, const struct acme_settings *settings, struct problem *problem)
{
    if (settings->digest == acme->digest) {
        HOLD_LOCK(acme);
        shelf_sweep(&acme->commons.shelf, clock_now_ms() / 1000);
        return 0;
    }
    struct snapshot *snapshot = settings->digest ? take_snapshot(settings) : NULL;
    if (settings->digest && !snapshot)
        return 0;
    int status = hand_out(acme, snapshot, problem);
    join_cancelled(acme);
    acme->digest = status ? ~settings->digest : settings->digest;
    return status;
}

struct acme *acme_new(void)
{
    struct acme *acme = calloc(1, sizeof *acme);
    if (!acme)
        return NULL;
    pthread_mutex_init(&acme->commons.lock, NULL);
    condition_init(&acme->commons.has_news);
    sem_init(&acme->commons.free_clients, 0, CLIENTS_AT_ONCE);
    acme->commons.self = (int64_t)arc4random() << 20 ^ arc4random();
    return acme;
}

void acme_free(struct acme *acme)
{
    struct problem ignored;
    if (!acme)
        return;
    hand_out(acme, NULL, &ignored);
    join_cancelled(acme);
    shelf_clear(&acme->commons.shelf);
    sem_destroy(&acme->commons.free_clients);
    pthread_cond_destroy(&acme->commons.has_news);
    pthread_mutex_destroy(&acme->commons.lock);
    free(acme);
}

void acme_set_draining(struct acme *acme, bool is_draining)
{
    acme->commons.is_draining = is_draining;
}

bool acme_has_asked_peers(struct acme *acme)
{
    HOLD_LOCK(acme);
    for (const struct keeper *keeper = acme->keepers; keeper; keeper = keeper->next)
        if (!keeper->has_asked_peers && keeper->record->progress.term.validity.not_after <= clock_now_ms() / 1000)
            return false;
    return acme->commons.snapshot;
}

/* ---- Pairs ---- */

static const char *copy_pair(const struct record *record, struct arena *arena)
{
    AUTO_FREE char *pair = text_format("%s\n%s\n", record->progress.chain, record->key);
    return pair ? arena_copy(arena, pair, strlen(pair)) : NULL;
}

static bool supply_pairs(const struct shelf *shelf, const char *directory, struct wanted_certificate *wanted,
                         struct arena *arena)
{
    const struct record *own = shelf_find(shelf, directory, wanted), *previous = NULL;
    const char **pairs = arena_take(arena, wanted->names.count, sizeof *pairs);
    if (!pairs)
        return false;
    for (size_t i = 0; i < wanted->names.count; i++) {
        const struct record *record =
            shelf_find_serving(shelf, directory, own, wanted->names.items[i], clock_now_ms() / 1000);
        pairs[i] = !record ? NULL : record == previous ? pairs[i - 1] : copy_pair(record, arena);
        if (record && !pairs[i])
            return false;
        previous = record;
    }
    wanted->pairs = pairs;
    return true;
}

static uint64_t digest_pairs(const struct shelf *shelf, const struct acme_settings *settings)
{
    uint64_t digest = settings->digest;
    for (size_t i = 0; i < settings->certificate_count; i++) {
        const struct wanted_certificate *wanted = &settings->certificates[i];
        const struct record *own = shelf_find(shelf, settings->directory, wanted);
        for (size_t k = 0; k < wanted->names.count; k++) {
            const struct record *record =
                shelf_find_serving(shelf, settings->directory, own, wanted->names.items[k], clock_now_ms() / 1000);
            if (!record)
                continue;
            digest = fnv1a_64(digest, record->id, sizeof record->id);
            digest = fnv1a_64(digest, &record->progress.term, sizeof record->progress.term);
        }
    }
    return digest;
}

bool acme_has_new_pairs(struct acme *acme, const struct acme_settings *settings)
{
    HOLD_LOCK(acme);
    return digest_pairs(&acme->commons.shelf, settings) != settings->pairs_digest;
}

int acme_supply(struct acme *acme, struct acme_settings *settings, struct arena *arena, uint64_t *digest,
                struct problem *problem)
{
    if (!settings->digest)
        return 0;
    HOLD_LOCK(acme);
    bool is_whole = shelf_load(&acme->commons.shelf, settings->state);
    for (size_t i = 0; is_whole && i < settings->certificate_count; i++)
        is_whole = supply_pairs(&acme->commons.shelf, settings->directory, &settings->certificates[i], arena);
    settings->pairs_digest = digest_pairs(&acme->commons.shelf, settings);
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

static void write_item(const struct text_list *names, bool is_own, struct validity validity,
                       const struct outlook *outlook, struct buffer *text)
{
    buffer_add(text, text->length ? ",{" : "{");
    record_write_names(names, text);
    buffer_printf(text, ",\"own\":%s", is_own ? "true" : "false");
    write_time("not_before", validity.not_before, text);
    write_time("not_after", validity.not_after, text);
    write_time("next_try", outlook->next_try, text);
    buffer_printf(text, ",\"failures\":%u,\"cause\":", outlook->failures);
    buffer_add_string(text, cause_name(outlook->trouble.cause));
    buffer_add(text, ",\"problem\":");
    buffer_add_string(text, outlook->trouble.cause ? outlook->trouble.text : NULL);
    buffer_add(text, "}");
}

/* Of the name that is worst off. */
static struct validity find_validity(const struct shelf *shelf, const struct record *own)
{
    struct validity worst = { 0 };
    for (size_t i = 0; i < own->names.count; i++) {
        const struct record *serving =
            shelf_find_serving(shelf, own->directory, own, own->names.items[i], clock_now_ms() / 1000);
        if (!serving)
            return (struct validity){ 0 };
        if (!i || serving->progress.term.validity.not_after < worst.not_after)
            worst = serving->progress.term.validity;
    }
    return worst;
}

void acme_write_status(struct acme *acme, struct buffer *text)
{
    HOLD_LOCK(acme);
    for (const struct keeper *keeper = acme->keepers; keeper; keeper = keeper->next)
        write_item(&keeper->wanted->names, false, find_validity(&acme->commons.shelf, keeper->record), &keeper->outlook,
                   text);
}

void acme_write_own_status(const struct text_list *names, const char *pair, const char *fault, struct buffer *text)
{
    struct validity validity;
    struct outlook outlook = { 0 };
    if (!pair || !x509_read_validity(pair, &validity))
        validity = (struct validity){ 0 };
    if (fault)
        trouble_set(&outlook.trouble, CAUSE_CLIENT, "%s", fault);
    write_item(names, true, validity, &outlook, text);
}

/* An unknown id gets an empty offer, by which the asker sees that this gateway has the same keys. */
bool acme_write_offer(struct acme *acme, const char *question, struct buffer *text)
{
    struct record unknown = { 0 };
    HOLD_LOCK(acme);
    if (!acme->commons.snapshot || strlen(question) <= RECORD_ID_LENGTH || question[RECORD_ID_LENGTH] != '/')
        return false;
    memcpy(unknown.id, question, RECORD_ID_LENGTH);
    const struct record *record = shelf_find_id(&acme->commons.shelf, unknown.id);
    offer_write(record ? record : &unknown, acme->commons.self, acme->commons.snapshot->settings.peer_key,
                question + RECORD_ID_LENGTH + 1, text);
    return true;
}
