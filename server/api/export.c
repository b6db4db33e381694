/*
 * export.c - streams notes as a file, see bulk.h
 *
 * Each page is a read of its own, so that a slow client holds no transaction open.
 */
#include <inttypes.h>
#include <stdio.h>

#include "common/service/http/tokens.h"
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
    bool is_of_all_spaces, is_over;
    struct buffer *part;
    char last_id[NOTE_ID_BYTES_MAX + 1], after[NOTE_ID_BYTES_MAX + 1];
    char space[SPACE_BYTES_MAX + 1]; /* the present one of all */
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
        if (stream->is_of_all_spaces) {
            buffer_add_member(stream->part, "\"space\":", stream->space);
            buffer_add(stream->part, ",");
        }
        note_write_members(stream->part, note, VECTOR_AS_NUMBERS);
        buffer_printf(stream->part, ",\"revision\":%" PRId64 "}\n", note->revision);
    }
    stream->sent++;
    snprintf(stream->last_id, sizeof stream->last_id, "%s", note->id);
    return stream->part->failed ? problem_no_memory(problem) : 0;
}

/* Ends the stream if there is none. */
static int enter_next_space(struct stream *stream, struct problem *problem)
{
    AUTO_ARENA struct arena arena = { 0 };
    struct space_listing next = { .after = stream->space, .limit = 1 };
    if (store_spaces(stream->store, &next, &arena, problem))
        return problem->status;

    stream->is_over = !next.count;
    if (next.count)
        snprintf(stream->space, sizeof stream->space, "%s", next.spaces->name);
    stream->listing.filter.space = stream->space;
    stream->listing.after = NULL;
    return 0;
}

static int add_page(struct buffer *part, struct stream *stream, struct problem *problem)
{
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
    if (part->failed)
        return problem_no_memory(problem);

    bool has_next = stream->is_over && stream->is_of_all_spaces && stream->sent < stream->wanted;
    return has_next ? enter_next_space(stream, problem) : 0;
}

/* An empty part would end the answer, and a filter may leave nothing of a space. */
static int add_part(struct buffer *part, void *context, struct problem *problem)
{
    struct stream *stream = context;
    for (int64_t sent = stream->sent; !stream->is_over && stream->sent == sent;)
        if (add_page(part, stream, problem))
            return problem->status;
    return 0;
}

/* Only a token of all spaces may learn of others. */
static int describe_spaces(struct request *request, struct store *store, struct warnings *warnings)
{
    request_add_header(request, "Memories-Spaces", "%s", request->is_for_all_spaces ? "*" : request->space);
    if (!request->has_all_spaces || request->is_for_all_spaces)
        return 0;

    struct space_listing first_two = { .limit = 2 };
    if (store_spaces(store, &first_two, &request->arena, &request->problem))
        return request->problem.status;

    if (first_two.count > 1 || (first_two.count && strcmp(first_two.spaces->name, request->space)))
        api_warn(warnings, "this export does not include the notes of other spaces; export all with space=*&f=jsonl in "
                           "the URL");
    return 0;
}

/* The header comes before the first page, so they are counted apart. */
static int count_unknowns(struct stream counter, struct problem *problem)
{
    struct filter *filter = &counter.listing.filter;
    struct unknowns *all = filter->unknowns, own;
    filter->unknowns = &own;
    if (counter.is_of_all_spaces && enter_next_space(&counter, problem))
        return problem->status;

    while (!counter.is_over) {
        if (store_summarize(counter.store, filter, false, &(struct summary){ 0 }, problem))
            return problem->status;
        if (own.count && !all->count)
            all->reason = own.reason;
        all->count += own.count;

        counter.is_over = !counter.is_of_all_spaces;
        if (!counter.is_over && enter_next_space(&counter, problem))
            return problem->status;
    }
    return 0;
}

static int add_headers(struct request *request, const struct stream *stream)
{
    const struct filter *filter = &stream->listing.filter;
    struct warnings warnings = { 0 };
    if (describe_spaces(request, stream->store, &warnings) ||
        ((filter->tag_count || filter->clause_count) && count_unknowns(*stream, &request->problem)))
        return request->problem.status;

    api_warn_of_filter(&warnings, filter, "left out");
    api_add_warning_header(request, &warnings);
    return 0;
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
    stream->is_of_all_spaces = request->is_for_all_spaces;
    if (add_headers(request, stream) || (stream->is_of_all_spaces && enter_next_space(stream, &request->problem)))
        return request->problem.status;

    if (format == BULK_CSV && begin_table(request, stream))
        return request->problem.status;
    if (format == BULK_GEOJSON)
        buffer_add(&request->answer, "{\"type\":\"FeatureCollection\",\"features\":[");
    /* The first page is read now, while a problem can still have its status. */
    if (add_part(&request->answer, stream, &request->problem))
        return request->problem.status;
    request->content_type = content_types[format];
    request->produce = stream->is_over ? NULL : add_part;
    request->produce_context = stream;
    return 0;
}
