/* remote_file.c - a file on another server, see remote_file.h */
#include "server/worker/gdal/remote_file.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "server/worker/fetch/fetch.h"

#define READ_AHEAD_BYTES 16384 /* as a rule this holds all tables of a cloud-optimised GeoTIFF */
#define GAP_BYTES_MAX 64       /* between neighbours; such a file has 8 bytes between its tiles */
#define PIECES_MAX 4096

struct piece {
    int64_t offset;
    struct buffer bytes;
};

static int64_t end_of(const struct piece *piece)
{
    return piece->offset + (int64_t)piece->bytes.length;
}

/* The index of the piece that holds this byte, or else of the next one. */
static size_t find_piece(const struct remote_file *file, int64_t offset)
{
    size_t low = 0, high = file->piece_count;
    while (low < high) {
        size_t middle = (low + high) / 2;
        if (end_of(&file->pieces[middle]) <= offset)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static int check_version(struct remote_file *file, struct fetch *fetch, struct problem *problem)
{
    const char *tag = fetch_header(fetch, "ETag");
    if (!tag)
        tag = fetch_header(fetch, "Last-Modified");
    AUTO_BUFFER struct buffer version = { 0 };
    buffer_printf(&version, "%" PRId64 " %s", fetch->total_bytes, tag ? tag : "");
    if (!file->piece_count && !version.failed) {
        buffer_add(&file->version, version.data);
        file->total_bytes = fetch->total_bytes;
    }
    if (version.failed || file->version.failed)
        return problem_no_memory(problem);
    if (strcmp(version.data, file->version.data))
        return problem_set(problem, 502, "source_changed", "%s has changed while it was read; try again",
                           url_shown(file->url).text);
    return 0;
}

static int fetch_range(struct remote_file *file, struct fetch *fetch, struct problem *problem)
{
    if (fetch_begin(fetch, problem))
        return problem->status;
    if (fetch->status == 416 && file->piece_count)
        return check_version(file, fetch, problem); /* it has become shorter */
    if (fetch->status != 200 && fetch->status != 206)
        return problem_set(problem, 502, "bad_source", "the request for %s returned the status %d; %s",
                           url_shown(file->url).text, fetch->status,
                           fetch->status >= 500 || fetch->status == 429
                               ? "try again later"
                               : "the file must exist, and be readable without an access key");
    if (fetch->total_bytes < 0)
        return problem_set(problem, 502, "bad_reply", "the server of %s does not report the file's length",
                           url_shown(file->url).text);
    int status = check_version(file, fetch, problem);
    while (!status && !fetch->is_whole)
        status = fetch_continue(fetch, problem);
    if (!status && (int64_t)fetch->reply.length != MIN(fetch->count, file->total_bytes - fetch->offset))
        return problem_set(problem, 502, "bad_reply",
                           "the reply from %s has fewer bytes than its header declares; try again",
                           url_shown(file->url).text);
    return status;
}

static int add_piece(struct remote_file *file, size_t index, struct byte_range range)
{
    struct allowance *allowance = file->allowance;
    struct problem *problem = &allowance->problem;
    if (range.count > allowance->left_bytes || file->piece_count == PIECES_MAX)
        return problem_set(problem, 400, "window_too_large",
                           "this bounding box needs more than %d MiB or %d byte ranges from %s and the satellite "
                           "scene's other files; request a smaller box",
                           (int)(SOURCE_BYTES_MAX >> 20), PIECES_MAX, url_shown(file->url).text);
    AUTO_FETCH struct fetch fetch = {
        .reach = allowance->reach,
        .url = file->url,
        .offset = range.offset,
        .count = range.count,
        .deadline_ms = allowance->deadline_ms,
        .watched_fd = allowance->watched_fd,
        .bytes_max = (size_t)range.count,
        .is_repeatable = true, /* S3 asks for that after its occasional 500 and 503 */
    };
    if (fetch_range(file, &fetch, problem))
        return problem->status;
    struct piece *pieces = reallocarray(file->pieces, file->piece_count + 1, sizeof *pieces);
    if (!pieces)
        return problem_no_memory(problem);
    file->pieces = pieces;
    memmove(&pieces[index + 1], &pieces[index], (file->piece_count++ - index) * sizeof *pieces);
    pieces[index] = (struct piece){ range.offset, fetch.reply };
    allowance->left_bytes -= (int64_t)fetch.reply.length;
    fetch.reply = (struct buffer){ 0 };
    return 0;
}

/* Fetches what is missing from `offset` to `end`, and as far as `ahead` if the last request can take it along. */
static bool fill(struct remote_file *file, int64_t offset, int64_t end, int64_t ahead)
{
    while (offset < end && !file->allowance->problem.status) {
        size_t index = find_piece(file, offset);
        int64_t next = index < file->piece_count ? file->pieces[index].offset : file->total_bytes;
        if (next <= offset)
            offset = end_of(&file->pieces[index]);
        else
            add_piece(file, index, (struct byte_range){ offset, MIN(next, MAX(end, ahead)) - offset });
    }
    return !file->allowance->problem.status;
}

static bool check_range(struct remote_file *file, struct byte_range range)
{
    struct problem *problem = &file->allowance->problem;
    bool is_inside = range.offset >= 0 && range.count >= 0 && range.count <= file->total_bytes - range.offset;
    if (!is_inside && !problem->status)
        problem_set(problem, 502, "bad_source",
                    "%s is cut off or damaged: it refers to more than its %" PRId64 " bytes", url_shown(file->url).text,
                    file->total_bytes);
    return !problem->status;
}

bool remote_file_open(struct remote_file *file)
{
    return !file->allowance->problem.status && !add_piece(file, 0, (struct byte_range){ 0, READ_AHEAD_BYTES });
}

void remote_file_clear(struct remote_file *file)
{
    for (size_t i = 0; i < file->piece_count; i++)
        buffer_clear(&file->pieces[i].bytes);
    free(file->pieces);
    buffer_clear(&file->version);
    *file = (struct remote_file){ 0 };
}

bool remote_file_read(struct remote_file *file, struct byte_range range, void *bytes)
{
    if (!check_range(file, range))
        return false;
    int64_t at = range.offset, end = range.offset + range.count;
    if (!fill(file, at, end, at + MIN(READ_AHEAD_BYTES, file->total_bytes - at)))
        return false;
    for (size_t index = find_piece(file, at); at < end; index++) {
        const struct piece *piece = &file->pieces[index];
        int64_t count = MIN(end, end_of(piece)) - at;
        memcpy((char *)bytes + (at - range.offset), piece->bytes.data + (at - piece->offset), (size_t)count);
        at += count;
    }
    return true;
}

static int compare_offsets(const void *one, const void *other)
{
    const struct byte_range *a = one, *b = other;
    return (a->offset > b->offset) - (a->offset < b->offset);
}

bool remote_file_prefetch(struct remote_file *file, struct byte_range *ranges, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (!check_range(file, ranges[i]))
            return false;
    qsort(ranges, count, sizeof *ranges, compare_offsets);
    for (size_t i = 0; i < count;) {
        int64_t offset = ranges[i].offset, end = offset;
        for (; i < count && ranges[i].offset - end <= GAP_BYTES_MAX; i++)
            end = MAX(end, ranges[i].offset + ranges[i].count);
        if (!fill(file, offset, end, end))
            return false;
    }
    return true;
}
