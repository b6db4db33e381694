/*
 * read.c - reads logs, and checks that nothing in them was changed or removed
 *
 * A log is its newest snapshot, the entry of the same number, and all later entries. What has a lower number is never
 * read, even by a reader who lacks only that: a slow writer may have created it after the compaction.
 */
#include <openssl/crypto.h>
#include <openssl/sha.h>
#include <string.h>

#include "common/base/array.h"
#include "core/base/error.h"
#include "operations/log/log.h"
#include "operations/log/record.h"
#include "operations/log/team_private.h"

/* A compaction or a rekey during a read looks like damage. It is damage if so many reads find it, with the same
 * snapshot and keys. */
#define READS_OF_DAMAGE 3
#define READS_MAX 20
#define READ_BYTES_MAX (2 * (int64_t)LOG_PAYLOAD_MAX)

/* The work for one log. */
struct reading {
    struct log_read *read;
    const struct place_request *listing;
    struct log_position from;
    int64_t first, last; /* the entries to get */
    size_t request;      /* the index of the first one's; the snapshot's follows the last one's */
};

static void drop_entries(struct log_read *read)
{
    for (size_t i = 0; i < read->entry_count; i++) {
        void *bytes = (void *)(uintptr_t)read->entries[i].payload.bytes;
        OPENSSL_cleanse(bytes, read->entries[i].payload.count);
        free(bytes);
    }
    read->entry_count = 0;
}

void log_reads_clear(struct log_read *reads, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        drop_entries(&reads[i]);
        free(reads[i].entries);
        memories_error_free(reads[i].error);
        reads[i] = (struct log_read){ .log = reads[i].log, .from = reads[i].from, .tests_lock = reads[i].tests_lock };
    }
}

static int64_t oldest_entry(const struct log_read *read)
{
    return read->head.snapshot ? read->head.snapshot : 1;
}

/* ---- What the listing tells ---- */

static int name_gap(const struct reading *reading, const char *folder, int64_t gap)
{
    struct log_read *read = reading->read;
    const struct place_request *listing = reading->listing;
    struct place *place = read->log.team->place;
    bool has_earlier = false, has_any = false;
    for (size_t i = 0; i < listing->object_count; i++) {
        int64_t number = layout_number(listing->objects[i].name, folder, NULL);
        has_any |= number > 0;
        has_earlier |= number > 0 && number <= gap;
    }
    if (!has_any)
        return object_missing(place, folder, &read->error);
    struct object_name entry = layout_record(&read->log, gap, LAYOUT_ENTRY);
    if (has_earlier)
        return object_missing(place, entry.text, &read->error);
    AUTO_FREE char *either =
        text_format("%s or %s", layout_record(&read->log, gap + 1, LAYOUT_SNAPSHOT).text, entry.text);
    return object_missing(place, either ? either : entry.text, &read->error);
}

static int take_listing(struct reading *reading, const char *folder)
{
    struct log_read *read = reading->read;
    size_t count = (size_t)(reading->last - oldest_entry(read)) + 1;
    read->now_ms = reading->listing->now_ms;
    read->entries = calloc(count, sizeof *read->entries);
    if (!read->entries)
        return error_no_memory(&read->error);
    int64_t room = READ_BYTES_MAX;
    array_each(reading->listing->objects, reading->listing->object_count, object) {
        int64_t number = layout_number(object->name, folder, LAYOUT_ENTRY);
        if (number < oldest_entry(read) || number > reading->last)
            continue;
        if (object->bytes > (int64_t)PLACE_CONTENT_MAX || object->bytes > room)
            return object_damaged(read->log.team->place, object->name, "is too large", &read->error);
        room -= object->bytes;
    }
    return 0;
}

static int plan(struct reading *reading, struct object_batch *gets)
{
    struct log_read *read = reading->read;
    const struct log *log = &read->log;
    struct object_name folder = layout_log(log);
    memcpy(read->head.mark, log->mark, sizeof read->head.mark);
    if (memcmp(read->from.mark, log->mark, sizeof read->from.mark) == 0)
        reading->from = read->from;
    read->head.snapshot = layout_newest(reading->listing, folder.text, LAYOUT_SNAPSHOT);
    int64_t oldest = oldest_entry(read), newest = layout_newest(reading->listing, folder.text, LAYOUT_ENTRY);
    reading->first = reading->from.number > oldest ? reading->from.number : oldest;
    reading->last = newest > oldest ? newest : oldest;

    int64_t gap = layout_gap(reading->listing, folder.text, oldest, reading->last);
    if (gap)
        return name_gap(reading, folder.text, gap);
    if (reading->first > reading->last)
        return object_set_back(log->team->place, layout_record(log, reading->first, LAYOUT_ENTRY).text, "is missing",
                               &read->error);
    int code = take_listing(reading, folder.text);
    if (code)
        return code;
    reading->request = gets->count;
    for (int64_t number = reading->first; number <= reading->last; number++)
        objects_add(gets, PLACE_GET, layout_record(log, number, LAYOUT_ENTRY).text);
    if (read->head.snapshot > reading->from.number)
        objects_add(gets, PLACE_GET, layout_record(log, read->head.snapshot, LAYOUT_SNAPSHOT).text);
    return 0;
}

/* ---- The chain ---- */

/* is_chained: it has to follow the head so far. */
static int open_record(struct log_read *read, int64_t number, const struct place_request *object, bool is_chained,
                       struct log_record *record)
{
    int code = log_record_open(&read->log, number, object, record, &read->error);
    if (code)
        return code;
    if (is_chained && memcmp(record->trailer.follows, read->head.hash, LOG_HASH_BYTES) != 0)
        return object_damaged(read->log.team->place, object->name,
                              "does not follow the previous entry of the change log", &read->error);
    if (read->oldest_key == 0 || record->key < read->oldest_key)
        read->oldest_key = record->key;
    return 0;
}

static int hand_out(struct log_read *read, struct log_record *record, bool is_whole, struct place_limits limits)
{
    int code = log_record_complete(&read->log, record, limits, &read->error);
    if (code)
        return code;
    if (is_whole)
        drop_entries(read);
    struct log_entry *entry = &read->entries[read->entry_count++];
    *entry =
        (struct log_entry){ .payload.count = record->payload.length, .is_whole = is_whole, .position = read->head };
    entry->payload.bytes = buffer_take(&record->payload);
    return 0;
}

static int follow(const struct reading *reading, int64_t number, const struct place_request *objects,
                  struct place_limits limits)
{
    struct log_read *read = reading->read;
    const struct place_request *object = &objects[number - reading->first];
    AUTO_RECORD struct log_record entry = { 0 }, snapshot = { 0 };
    int code = open_record(read, number, object, number > reading->first, &entry);
    if (code)
        return code;
    if (!SHA256(object->found, object->found_bytes, read->head.hash))
        return error_no_memory(&read->error);
    read->head.number = number;
    read->end = (enum log_end)entry.trailer.end;

    if (number == reading->from.number) {
        if (memcmp(read->head.hash, reading->from.hash, LOG_HASH_BYTES) != 0)
            return object_set_back(read->log.team->place, object->name, "was replaced", &read->error);
        return 0;
    }
    if (number != read->head.snapshot)
        return hand_out(read, &entry, number == 1 || read->end != LOG_LIVE, limits);
    code = open_record(read, number, &objects[reading->last - reading->first + 1], true, &snapshot);
    return code ? code : hand_out(read, &snapshot, true, limits);
}

static int read_once(struct log_read *reads, size_t count, const struct place_request *preview,
                     struct place_limits limits, memories_error **error)
{
    struct place *place = reads->log.team->place;
    AUTO_BATCH struct object_batch lists = { 0 }, gets = { 0 };
    AUTO_FREE struct reading *readings = calloc(count, sizeof *readings);
    if (!readings)
        return error_no_memory(error);
    for (size_t i = 0; i < count; i++) {
        struct object_name folder = layout_log(&reads[i].log);
        readings[i].read = &reads[i];
        if (preview && layout_newest(preview, folder.text, NULL))
            readings[i].listing = preview;
        else
            objects_add(&lists, PLACE_LIST, folder.text);
    }
    int code = objects_send(place, &lists, limits, error);
    for (size_t i = 0, listed = 0; !code && i < count; i++) {
        if (!readings[i].listing)
            readings[i].listing = &lists.requests[listed++];
        plan(&readings[i], &gets);
    }
    if (!code)
        code = reads->tests_lock ? lock_test_beside(place, &gets, &reads->has_sound_lock, limits, error)
                                 : objects_send(place, &gets, limits, error);
    for (size_t i = 0; !code && i < count; i++)
        for (int64_t n = readings[i].first; n <= readings[i].last && !reads[i].error && reads[i].end == LOG_LIVE; n++)
            follow(&readings[i], n, &gets.requests[readings[i].request], limits);
    return code;
}

static bool looks_damaged(const struct log_read *read)
{
    return read->error && read->error->code == MEMORIES_FAILED;
}

static int read_again(struct log_read *read, struct place_limits limits, memories_error **error)
{
    struct team *team = read->log.team;
    for (int reads = 1, alike = 1; looks_damaged(read); reads++) {
        int64_t snapshot = read->head.snapshot;
        uint32_t keys = team_key_count(team);
        memories_error *failure = NULL;
        int code = team_require_log(&read->log, limits, &failure);
        if (!code && (alike == READS_OF_DAMAGE || reads == READS_MAX))
            break;
        log_reads_clear(read, 1);
        if (code == MEMORIES_NOT_FOUND) {
            read->error = failure;
            break;
        }
        code = code ? error_move(error, failure) : read_once(read, 1, NULL, limits, error);
        if (code)
            return code;
        alike = read->head.snapshot == snapshot && team_key_count(team) == keys ? alike + 1 : 1;
    }
    return 0;
}

int log_read(struct log_read *reads, size_t count, const struct place_request *preview, struct place_limits limits,
             memories_error **error)
{
    int code = count ? read_once(reads, count, preview, limits, error) : 0;
    for (size_t i = 0; !code && i < count; i++) {
        code = read_again(&reads[i], limits, error);
        if (reads[i].error)
            drop_entries(&reads[i]);
    }
    return code;
}

/* That the next entry is absent counts only if the last one is still there: a compaction deletes both. */
int log_poll(struct log_read *reads, size_t count, struct place_limits limits, memories_error **error)
{
    AUTO_BATCH struct object_batch gets = { 0 };
    for (size_t i = 0; i < count; i++)
        for (int64_t number = reads[i].from.number; number <= reads[i].from.number + 1; number++)
            objects_add(&gets, PLACE_GET, layout_record(&reads[i].log, number, LAYOUT_ENTRY).text);
    int code = count ? objects_send(reads->log.team->place, &gets, limits, error) : 0;
    for (size_t i = 0; !code && i < count; i++) {
        struct log_read *read = &reads[i];
        const struct place_request *objects = &gets.requests[2 * i];
        const struct reading reading = { .read = read, .from = read->from, .first = read->from.number };
        read->head = read->from;
        if (!(read->entries = calloc(1, sizeof *read->entries)))
            return error_no_memory(error);
        if (!follow(&reading, reading.first, objects, limits) && objects[1].outcome == PLACE_DONE)
            follow(&reading, reading.first + 1, objects, limits);
    }
    return code;
}

/* Of all entries but the first, only one of log_replace follows no other. */
static bool is_replacement(const struct log *log, int64_t number, const struct place_request *object)
{
    static const unsigned char none[LOG_HASH_BYTES];
    AUTO_RECORD struct log_record entry = { 0 };
    return number > 1 && !log_record_open(log, number, object, &entry, NULL) &&
           !memcmp(entry.trailer.follows, none, sizeof none);
}

int log_last_number(const struct log *log, int64_t *number, struct place_limits limits, memories_error **error)
{
    struct object_name folder = layout_log(log);
    AUTO_BATCH struct object_batch list = { 0 };
    objects_add(&list, PLACE_LIST, folder.text);
    int code = objects_send(log->team->place, &list, limits, error);
    for (size_t i = 0; !code && i < list.requests->object_count; i++) {
        AUTO_BATCH struct object_batch get = { 0 };
        objects_add(&get, PLACE_GET, list.requests->objects[i].name);
        if ((*number = layout_number(list.requests->objects[i].name, folder.text, NULL)) &&
            !(code = objects_send(log->team->place, &get, limits, error)) &&
            !is_replacement(log, *number, get.requests))
            return 0;
    }
    *number = 0;
    return code;
}
