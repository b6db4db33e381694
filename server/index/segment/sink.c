/* sink.c - takes the bytes of a new segment, see sink.h. A file is not written through a mapping, in which a full disk
 * would be a signal. */
#include "server/index/segment/sink.h"

#include <errno.h>
#include <sys/param.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/io.h"
#include "server/index/segment/folder.h"
#include "server/index/segment/processor.h"

/* Where Linux caches a file in pieces as large as its writes, one page fault then maps a huge page of it. */
#define WRITE_BYTES ((size_t)2 << 20)

struct sink {
    int directory, file;
    const atomic_bool *is_cancelled;
    int error;
    uint8_t *bytes; /* those that are not in the file yet */
    size_t count, capacity;
    size_t length;                 /* of all so far */
    struct section_place *section; /* the present one, in the footer; or NULL */
    uint32_t *checksums;
    size_t checksums_capacity;
    uint64_t room; /* that is left for the file */
    struct segment_footer footer;
};

static const uint8_t zeros[CHECKED_BLOCK_BYTES];

struct sink *sink_new(int directory, const atomic_bool *is_cancelled)
{
    struct sink *sink = malloc(sizeof *sink);
    if (!sink)
        return NULL;
    *sink = (struct sink){ .directory = directory, .file = -1, .is_cancelled = is_cancelled };
    if (directory == ON_HEAP)
        return sink;
    if (!(sink->room = folder_room(directory)))
        sink_fail(sink, ENOSPC);
    else if ((sink->file = folder_create(directory, &sink->footer.name)) < 0)
        sink_fail(sink, errno);
    return sink;
}

void sink_fail(struct sink *sink, int error)
{
    if (!sink->error)
        sink->error = error;
}

bool sink_is_sound(struct sink *sink)
{
    if (sink->is_cancelled && *sink->is_cancelled)
        sink_fail(sink, ECANCELED);
    return !sink->error;
}

static void write_to_file(struct sink *sink, const void *bytes, size_t length)
{
    if (length > sink->room)
        sink_fail(sink, ENOSPC);
    if (sink_is_sound(sink) && write_all(sink->file, bytes, length))
        sink_fail(sink, errno);
    sink->room -= length;
}

static void write_blocks(struct sink *sink)
{
    if (!ARRAY_RESERVE(sink->checksums, sink->checksums_capacity, sink->length / CHECKED_BLOCK_BYTES))
        sink_fail(sink, ENOMEM);
    for (size_t at = 0; !sink->error && at < sink->count; at += CHECKED_BLOCK_BYTES)
        sink->checksums[sink->footer.blocks++] = checksum(sink->bytes + at, CHECKED_BLOCK_BYTES);
    write_to_file(sink, sink->bytes, sink->count);
    sink->count = 0;
}

void sink_write(struct sink *sink, const void *bytes, size_t length)
{
    sink->length += length;
    for (size_t done = 0, step; done < length && !sink->error; done += step) {
        step = sink->file < 0 ? length : MIN(length - done, WRITE_BYTES - sink->count);
        if (!ARRAY_RESERVE(sink->bytes, sink->capacity, sink->count + step)) {
            sink_fail(sink, ENOMEM);
            return;
        }
        memcpy(sink->bytes + sink->count, (const uint8_t *)bytes + done, step);
        sink->count += step;
        if (sink->file >= 0 && sink->count == WRITE_BYTES)
            write_blocks(sink);
    }
}

size_t sink_offset(const struct sink *sink)
{
    return sink->length - sink->section->offset;
}

void sink_align(struct sink *sink, size_t alignment)
{
    sink_write(sink, zeros, -sink_offset(sink) % alignment);
}

static void end_section(struct sink *sink)
{
    if (sink->section)
        sink->section->length = sink_offset(sink);
    sink_write(sink, zeros, -sink->length % (sink->file < 0 ? SECTION_ALIGNMENT : CACHE_LINE_BYTES));
}

void sink_begin(struct sink *sink, enum section_kind kind)
{
    end_section(sink);
    sink->section = &sink->footer.places[kind];
    sink->section->offset = sink->length;
}

static struct segment *finish_on_heap(struct sink *sink)
{
    if (!sink_is_sound(sink))
        return NULL;
    sink->bytes = realloc(sink->bytes, MAX(sink->count, 1)) ?: sink->bytes;
    struct segment *segment = segment_new(sink->bytes, sink->count, sink->footer.places, &sink->footer.summary);
    if (segment)
        sink->bytes = NULL;
    else
        sink_fail(sink, ENOMEM);
    return segment;
}

static struct segment *finish_file(struct sink *sink)
{
    struct segment_footer *footer = &sink->footer;
    sink_write(sink, zeros, CHECKED_BLOCK_BYTES - sink->length % CHECKED_BLOCK_BYTES);
    write_blocks(sink);
    write_to_file(sink, sink->checksums, footer->blocks * sizeof *sink->checksums);
    footer->format = SEGMENT_FORMAT;
    footer->checksum = checksum(footer, offsetof(struct segment_footer, checksum));
    write_to_file(sink, footer, sizeof *footer);
    if (close(sink->file))
        sink_fail(sink, errno);
    struct segment *segment = sink->error ? NULL : segment_open(sink->directory, footer->name);
    if (!segment) {
        sink_fail(sink, errno);
        folder_remove(sink->directory, footer->name);
        return NULL;
    }
    segment->checks.is_verified = true;
    return segment;
}

struct segment *sink_finish(struct sink *sink, const struct segment_summary *summary)
{
    end_section(sink);
    sink->footer.summary = *summary;
    struct segment *segment = sink->file < 0 ? finish_on_heap(sink) : finish_file(sink);
    int error = sink->error;
    free(sink->bytes);
    free(sink->checksums);
    free(sink);
    errno = error;
    return segment;
}
