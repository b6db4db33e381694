/* log_merge.c - lines of many logs, put in the order of their times, see log_merge.h */
#include "operations/api/inspect/log_merge.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "common/base/array.h"
#include "common/base/clock.h"
#include "common/base/io.h"
#include "core/base/error.h"

#define MEMORY_BYTES (32u << 20)
/* How many bytes of each piece are read at once; more for a longer line. */
#define READ_BYTES (32u << 10)

/* A line in memory or in the file. Behind the struct are node, log and text, each with a NUL. */
struct record {
    int64_t time_ms;
    uint32_t node_bytes, log_bytes, text_bytes;
    uint32_t reserved;
};

struct place {
    int64_t time_ms;
    size_t offset; /* the record's place in memory, which is also its place in the order of arrival */
};

/* A sorted piece of the file, while it is read. */
struct piece {
    off_t at, end;
    char *bytes;
    size_t first, count, capacity; /* the part of it that is in `bytes` */
};

struct log_merge {
    char *directory;
    size_t limit;
    char *bytes;
    size_t length, capacity;
    struct place *places;
    size_t count, places_capacity;
    int fd; /* the file; -1 while everything is in memory */
    off_t file_bytes;
    struct piece *pieces; /* the pieces, in the order in which they were written */
    size_t piece_count;
};

struct log_merge *log_merge_new(const char *directory)
{
    AUTO_FREE struct log_merge *merge = calloc(1, sizeof *merge);
    if (!merge)
        return NULL;
    *merge = (struct log_merge){ .directory = strdup(directory), .limit = MEMORY_BYTES, .fd = -1 };
    return merge->directory ? STEAL(merge) : NULL;
}

static void forget_file(struct log_merge *merge)
{
    for (size_t i = 0; i < merge->piece_count; i++)
        free(merge->pieces[i].bytes);
    free(STEAL(merge->pieces));
    cleanup_fd(&merge->fd);
    merge->piece_count = 0;
    merge->file_bytes = 0;
}

void log_merge_free(struct log_merge *merge)
{
    if (!merge)
        return;
    forget_file(merge);
    free(merge->bytes);
    free(merge->places);
    free(merge->directory);
    free(merge);
}

void log_merge_set_limit(struct log_merge *merge, size_t bytes)
{
    merge->limit = bytes;
}

size_t log_merge_bytes(const struct log_merge *merge)
{
    return merge->length + merge->count * sizeof *merge->places;
}

/* ---- In memory ---- */

static int by_time(const void *one, const void *other)
{
    const struct place *a = one, *b = other;
    if (a->time_ms != b->time_ms)
        return a->time_ms < b->time_ms ? -1 : 1;
    return a->offset < b->offset ? -1 : a->offset > b->offset;
}

static void sort(struct log_merge *merge)
{
    array_sort(merge->places, merge->count, sizeof *merge->places, by_time);
}

/* The size of a record, rounded up so that the next one is aligned. */
static size_t record_bytes(const struct record *record)
{
    size_t bytes = sizeof *record + record->node_bytes + record->log_bytes + record->text_bytes;
    return (bytes + alignof(struct record) - 1) / alignof(struct record) * alignof(struct record);
}

/* ---- The file ---- */

static int open_file(struct log_merge *merge, memories_error **error)
{
    if (merge->fd >= 0)
        return 0;
    AUTO_FREE char *path = text_format("%s/logs-XXXXXX", merge->directory);
    if (!path)
        return error_no_memory(error);
    merge->fd = mkostemp(path, O_CLOEXEC);
    if (merge->fd < 0)
        return error_set_errno(error, errno, "can't create a temporary file in %s for sorting the log lines",
                               merge->directory);
    unlink(path);
    return 0;
}

/* Writes everything in memory to the file, as a sorted piece. */
static int spill(struct log_merge *merge, memories_error **error)
{
    if (open_file(merge, error))
        return MEMORIES_FAILED;
    AUTO_FREE char *sorted = malloc(merge->length);
    if (!sorted)
        return error_no_memory(error);
    sort(merge);
    size_t length = 0;
    for (size_t i = 0; i < merge->count; i++) {
        const struct record *record = (const void *)(merge->bytes + merge->places[i].offset);
        memcpy(sorted + length, record, record_bytes(record));
        length += record_bytes(record);
    }
    off_t begin = merge->file_bytes;
    if (write_all(merge->fd, sorted, length))
        return error_set_errno(error, errno, "can't write the log lines to a temporary file in %s for sorting",
                               merge->directory);
    merge->file_bytes += (off_t)length;
    if (!ARRAY_APPEND(merge->pieces, merge->piece_count, (struct piece){ .at = begin, .end = merge->file_bytes }))
        return error_no_memory(error);
    merge->length = merge->count = 0;
    return 0;
}

/* Reads at least `wanted` bytes of the piece, or the rest of it. */
static int fill(struct log_merge *merge, struct piece *piece, size_t wanted, memories_error **error)
{
    if (piece->count >= wanted || piece->at == piece->end)
        return 0;
    if (piece->count)
        memmove(piece->bytes, piece->bytes + piece->first, piece->count);
    piece->first = 0;
    if (!ARRAY_RESERVE(piece->bytes, piece->capacity, MAX(wanted, READ_BYTES)))
        return error_no_memory(error);
    size_t count = MIN(piece->capacity - piece->count, (size_t)(piece->end - piece->at));
    ssize_t got = read_all_at(merge->fd, piece->bytes + piece->count, count, (uint64_t)piece->at);
    if (got != (ssize_t)count)
        return error_set_errno(error, got < 0 ? errno : EIO,
                               "can't read the log lines from the temporary file for sorting");
    piece->count += count;
    piece->at += got;
    return 0;
}

/* The first record of a piece; *record is NULL when the piece is finished. */
static int first_record(struct log_merge *merge, struct piece *piece, const struct record **record,
                        memories_error **error)
{
    *record = NULL;
    if (fill(merge, piece, sizeof **record, error))
        return MEMORIES_FAILED;
    if (!piece->count)
        return 0;
    size_t whole = record_bytes((const void *)(piece->bytes + piece->first));
    if (fill(merge, piece, whole, error))
        return MEMORIES_FAILED;
    *record = (const void *)(piece->bytes + piece->first);
    return 0;
}

/* ---- Out ---- */

static int hand_out(const struct record *record, memories_log_line_fn *on_line, void *user_data)
{
    const char *node = (const char *)(record + 1), *log = node + record->node_bytes;
    const char *timestamp = CLOCK_TEXT(record->time_ms, true);
    const struct memories_log_line line = {
        .size = sizeof line,
        .node = node,
        .log = log,
        .timestamp = timestamp,
        .time_ms = record->time_ms,
        .text = log + record->log_bytes,
        .length = record->text_bytes - 1,
    };
    return on_line(&line, user_data);
}

static int by_arrival(const void *one, const void *other)
{
    const struct place *a = one, *b = other;
    return a->offset < b->offset ? -1 : a->offset > b->offset;
}

/* Moves the remaining records to the front, in the order of their arrival. */
static void compact(struct log_merge *merge)
{
    merge->length = 0;
    array_sort(merge->places, merge->count, sizeof *merge->places, by_arrival);
    for (size_t i = 0; i < merge->count; i++) {
        size_t bytes = record_bytes((const void *)(merge->bytes + merge->places[i].offset));
        memmove(merge->bytes + merge->length, merge->bytes + merge->places[i].offset, bytes);
        merge->places[i].offset = merge->length;
        merge->length += bytes;
    }
}

static int emit_memory(struct log_merge *merge, int64_t until_ms, memories_log_line_fn *on_line, void *user_data)
{
    size_t done = 0;
    int stopped = 0;
    if (!merge->count)
        return 0;
    sort(merge);
    for (; done < merge->count && merge->places[done].time_ms <= until_ms && !stopped; done++)
        stopped = hand_out((const void *)(merge->bytes + merge->places[done].offset), on_line, user_data);
    merge->count -= done;
    memmove(merge->places, merge->places + done, merge->count * sizeof *merge->places);
    compact(merge);
    return stopped;
}

/* The first record of each piece, as a heap with the earliest one on top. */
struct heap_entry {
    const struct record *record;
    size_t piece;
};

static bool is_before(const struct heap_entry *one, const struct heap_entry *other)
{
    if (one->record->time_ms != other->record->time_ms)
        return one->record->time_ms < other->record->time_ms;
    return one->piece < other->piece;
}

static void sink(struct heap_entry *heap, size_t count, size_t at)
{
    for (;;) {
        size_t least = at;
        for (size_t child = 2 * at + 1; child <= 2 * at + 2 && child < count; child++)
            if (is_before(&heap[child], &heap[least]))
                least = child;
        if (least == at)
            return;
        struct heap_entry moved = heap[at];
        heap[at] = heap[least];
        heap[least] = moved;
        at = least;
    }
}

static int emit_file(struct log_merge *merge, memories_log_line_fn *on_line, void *user_data, int *stopped,
                     memories_error **error)
{
    AUTO_FREE struct heap_entry *heap = calloc(merge->piece_count, sizeof *heap);
    size_t count = 0;
    if (!heap)
        return error_no_memory(error);
    for (size_t i = 0; i < merge->piece_count; i++) {
        heap[count].piece = i;
        if (first_record(merge, &merge->pieces[i], &heap[count].record, error))
            return MEMORIES_FAILED;
        count += heap[count].record != NULL;
    }
    for (size_t i = count / 2; i-- > 0;)
        sink(heap, count, i);
    while (count && !*stopped) {
        struct piece *piece = &merge->pieces[heap[0].piece];
        *stopped = hand_out(heap[0].record, on_line, user_data);
        size_t bytes = record_bytes(heap[0].record);
        piece->first += bytes;
        piece->count -= bytes;
        if (first_record(merge, piece, &heap[0].record, error))
            return MEMORIES_FAILED;
        if (!heap[0].record)
            heap[0] = heap[--count];
        sink(heap, count, 0);
    }
    return 0;
}

int log_merge_emit(struct log_merge *merge, int64_t until_ms, memories_log_line_fn *on_line, void *user_data,
                   int *stopped, memories_error **error)
{
    *stopped = 0;
    if (!merge->piece_count) {
        *stopped = emit_memory(merge, until_ms, on_line, user_data);
        return 0;
    }
    int failed =
        FIRST_FAILURE(merge->count ? spill(merge, error) : 0, emit_file(merge, on_line, user_data, stopped, error));
    forget_file(merge);
    return failed;
}

int log_merge_add(struct log_merge *merge, int64_t time_ms, const char *node, const char *log, const char *text,
                  size_t length, memories_error **error)
{
    struct record record = { time_ms, (uint32_t)strlen(node) + 1, (uint32_t)strlen(log) + 1, (uint32_t)length + 1, 0 };
    if (merge->count && log_merge_bytes(merge) + record_bytes(&record) > merge->limit && spill(merge, error))
        return MEMORIES_FAILED;
    if (!ARRAY_RESERVE(merge->bytes, merge->capacity, merge->length + record_bytes(&record)) ||
        !ARRAY_RESERVE(merge->places, merge->places_capacity, merge->count + 1))
        return error_no_memory(error);
    char *at = merge->bytes + merge->length;
    merge->places[merge->count++] = (struct place){ time_ms, merge->length };
    merge->length += record_bytes(&record);
    memset(merge->bytes + merge->length - alignof(struct record), 0, alignof(struct record));
    at = mempcpy(at, &record, sizeof record);
    at = mempcpy(at, node, record.node_bytes);
    at = mempcpy(at, log, record.log_bytes);
    at = mempcpy(at, text, length);
    *at = '\0';
    return 0;
}
