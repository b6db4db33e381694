/* certificate_store.c - loads, finds, saves and deletes records; see record.h */
#include "node/acme/record.h"

#include <errno.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/entries.h"
#include "common/base/fs.h"
#include "common/base/text.h"

#define SUFFIX ".json"
#define ATTEMPTS_COUNT_FOR_S (7 * 24 * 3600)

static void add(struct certificate_store *store, struct record *record)
{
    record->next = store->first;
    store->first = record;
}

static void load_file(struct certificate_store *store, int directory, const char *name)
{
    size_t length;
    AUTO_FREE char *text = fs_read(directory, name, RECORD_BYTES_MAX, &length);
    struct record *record = text ? record_read(text, length) : NULL;
    if (!record || strncmp(record->id, name, RECORD_ID_LENGTH))
        acme_log(name, "the certificate file in %s is ignored: %s", store->path,
                 text ? "the file is damaged" : strerror(errno));
    else if (!certificate_store_find_id(store, record->id))
        add(store, STEAL(record));
    record_free(record);
}

bool certificate_store_load(struct certificate_store *store, const char *path)
{
    if (store->path && !strcmp(store->path, path))
        return true;
    char *copy = strdup(path);
    if (!copy)
        return false;
    free(store->path);
    store->path = copy;
    AUTO_DIR DIR *listing = opendir(path);
    for (const struct dirent *entry; (entry = entries_next(listing));)
        if (strlen(entry->d_name) > RECORD_ID_LENGTH && !strcmp(entry->d_name + RECORD_ID_LENGTH, SUFFIX))
            load_file(store, dirfd(listing), entry->d_name);
    return true;
}

static void drop(struct record **link)
{
    struct record *record = *link;
    *link = record->next;
    record_free(record);
}

void certificate_store_clear(struct certificate_store *store)
{
    while (store->first)
        drop(&store->first);
    free(STEAL(store->path));
}

static char *file_of(const char *path, const struct record *record)
{
    return text_format("%s/%s" SUFFIX, path, record->id);
}

int certificate_store_save(const char *path, const struct record *record)
{
    AUTO_BUFFER struct buffer text = { 0 };
    AUTO_FREE char *file = file_of(path, record);
    record_write(record, &text);
    if (!file || text.failed)
        return ENOMEM;
    int error = fs_make_directory(path, 0700, FS_SYNC_NAME, NULL);
    return error ? error : fs_replace(file, text.data, text.length, FS_OWNER_ONLY, FS_DURABLE | FS_SOLE_WRITER, NULL);
}

struct record *certificate_store_find_id(const struct certificate_store *store, const char *id)
{
    struct record *record = store->first;
    while (record && strcmp(record->id, id))
        record = record->next;
    return record;
}

struct record *certificate_store_find(const struct certificate_store *store, const char *directory,
                                      const struct wanted_certificate *wanted)
{
    struct record *record = store->first;
    while (record && (strcmp(record->key, wanted->key) || !record_is_for(record, directory, &wanted->names)))
        record = record->next;
    return record;
}

/* Begins with the chain of the deployment's predecessor, while that is valid and of the same authority. */
static void inherit_chain(struct record *record, const char *inherited)
{
    const char *chain = text_after(text_after(inherited, record->directory), "\n");
    struct validity validity;
    if (chain && x509_read_validity(chain, &validity) && clock_now_ms() / 1000 < validity.not_after)
        record->is_unsaved = order_state_set_chain(&record->orders, chain, record->key, validity.not_before);
}

struct record *certificate_store_ensure(struct certificate_store *store, const char *directory,
                                        const struct wanted_certificate *wanted)
{
    struct record *record = certificate_store_find(store, directory, wanted);
    if (record || !(record = record_new(directory, &wanted->names, wanted->key)))
        return record;
    for (const struct record *former = store->first; former; former = former->next)
        if (record_is_for(former, directory, &wanted->names) &&
            attempts_merge(&record->orders.attempts, &former->orders.attempts)) {
            record->orders.failure = former->orders.failure;
            memcpy(record->orders.verdicts, former->orders.verdicts, sizeof record->orders.verdicts);
        }
    inherit_chain(record, wanted->inherited);
    add(store, record);
    return record;
}

static int64_t end_of(const struct record *record)
{
    return record ? record->orders.lifetime.validity.not_after : 0;
}

/* An expired certificate still serves if there is no other: this clock may be wrong. */
const struct record *certificate_store_find_serving(const struct certificate_store *store, const char *directory,
                                                    const struct record *own, const char *name, int64_t now)
{
    const struct record *best = NULL, *of_directory = NULL;
    if (end_of(own) > now && order_state_serves(&own->orders, name))
        return own;
    for (const struct record *record = store->first; record; record = record->next) {
        if (!record_covers(record, name) || !order_state_serves(&record->orders, name))
            continue;
        if (end_of(record) > end_of(best))
            best = record;
        if (end_of(record) > end_of(of_directory) && !strcmp(record->directory, directory))
            of_directory = record;
    }
    return end_of(of_directory) > now ? of_directory : best;
}

static bool has_new_key(const struct certificate_store *store, const struct record *former)
{
    for (const struct record *record = store->first; record; record = record->next)
        if (record->is_wanted && record->orders.chain && !record->is_unsaved &&
            record_is_for(record, former->directory, &former->names))
            return true;
    return false;
}

/* Even an expired certificate stays while it serves, so that its name is known as expired. */
static bool is_serving(const struct certificate_store *store, const struct record *former, int64_t now)
{
    for (const struct record *own = store->first; own; own = own->next)
        for (size_t i = 0; own->is_wanted && i < own->names.count; i++)
            if (certificate_store_find_serving(store, own->directory, own, own->names.items[i], now) == former)
                return true;
    return false;
}

static bool is_useless(const struct certificate_store *store, const struct record *record, int64_t now)
{
    const struct attempt *last = attempts_last(&record->orders.attempts);
    bool has_ended = end_of(record) < now && (!last || last->at + ATTEMPTS_COUNT_FOR_S < now);
    return (has_ended || has_new_key(store, record)) && !is_serving(store, record, now);
}

void certificate_store_sweep(struct certificate_store *store, int64_t now)
{
    for (struct record **link = &store->first; *link;) {
        AUTO_FREE char *file =
            !(*link)->is_wanted && is_useless(store, *link, now) ? file_of(store->path, *link) : NULL;
        if (file && (!unlink(file) || errno == ENOENT))
            drop(link);
        else
            link = &(*link)->next;
    }
}
