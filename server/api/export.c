/*
 * export.c - streams notes as a file, see bulk.h
 *
 * Each page is a read of its own, so that a slow client holds no transaction open.
 */
#include <inttypes.h>
#include <stdio.h>

#include "server/api/bulk.h"
#include "server/notes/feature.h"

#define PAGE_NOTES 200
#define TAG_COLUMNS_MAX 250

static const char *const content_types[] = {
    [BULK_JSON_LINES] = "application/x-ndjson",
    [BULK_GEOJSON] = "application/geo+json",
    [BULK_CSV] = "text/csv; charset=utf-8",
};

struct stream {
    struct store *store;
    enum bulk_format format;
    struct listing listing;
    struct tag_columns columns; /* of CSV */
    int64_t sent, wanted;
    bool is_over;
    struct buffer *part;
    char last_id[NOTE_ID_BYTES_MAX + 1], after[NOTE_ID_BYTES_MAX + 1];
};

static int add_note(const struct note *note, void *context, struct problem *problem)
{
    struct stream *stream = context;
    if (stream->format == BULK_GEOJSON) {
        buffer_add(stream->part, stream->sent ? ",\n{" : "\n{");
        feature_write_members(stream->part, note);
        buffer_add(stream->part, "}");
    } else if (stream->format == BULK_CSV) {
        table_write_row(stream->part, &stream->columns, note);
    } else {
        buffer_add(stream->part, "{");
        note_write_members(stream->part, note, VECTOR_AS_NUMBERS);
        buffer_printf(stream->part, ",\"revision\":%" PRId64 "}\n", note->revision);
    }
    stream->sent++;
    snprintf(stream->last_id, sizeof stream->last_id, "%s", note->id);
    return stream->part->failed ? problem_no_memory(problem) : 0;
}

static int add_page(struct buffer *part, void *context, struct problem *problem)
{
    struct stream *stream = context;
    if (stream->is_over)
        return 0;
    int64_t left = stream->wanted - stream->sent;
    stream->part = part;
    stream->listing.limit = left < PAGE_NOTES ? (size_t)left : PAGE_NOTES;
    if (store_list(stream->store, &stream->listing, add_note, stream, problem))
        return problem->status;
    snprintf(stream->after, sizeof stream->after, "%s", stream->last_id);
    stream->listing.after = stream->after;
    stream->is_over = !stream->listing.has_more || stream->sent == stream->wanted;
    if (stream->is_over && stream->format == BULK_GEOJSON)
        buffer_add(part, "\n]}\n");
    return part->failed ? problem_no_memory(problem) : 0;
}

static int begin_table(struct request *request, struct stream *stream)
{
    int status = store_tag_names(stream->store, request->space, TAG_COLUMNS_MAX, &request->arena,
                                 &stream->columns.names, &stream->columns.count, &request->problem);
    if (!status)
        table_write_header(&request->answer, &stream->columns);
    return status;
}

int bulk_export(struct request *request, enum bulk_format format, const struct listing *listing, int64_t count)
{
    const struct api *api = request->context;
    struct stream *stream = arena_take(&request->arena, 1, sizeof *stream);
    if (!stream)
        return problem_no_memory(&request->problem);
    *stream = (struct stream){ .store = api->store, .format = format, .listing = *listing, .wanted = count };
    stream->listing.with_vectors = format != BULK_CSV;
    if (format == BULK_CSV && begin_table(request, stream))
        return request->problem.status;
    if (format == BULK_GEOJSON)
        buffer_add(&request->answer, "{\"type\":\"FeatureCollection\",\"features\":[");
    /* The first page is read now, while a problem can still have its status. */
    if (add_page(&request->answer, stream, &request->problem))
        return request->problem.status;
    request->content_type = content_types[format];
    request->produce = stream->is_over ? NULL : add_page;
    request->produce_context = stream;
    return 0;
}
