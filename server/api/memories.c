/* memories.c - the routes /v1/memories and /v1/search (docs/server/api.md) */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "server/api/api.h"
#include "server/api/bulk.h"
#include "server/notes/members.h"
#include "server/search/paging.h"

#define PAGE_NOTES_DEFAULT 100
#define REVISION_DIGITS_MAX 18

static const char *const only_revision[] = { "revision", NULL };

static void add_note_members(struct buffer *answer, const struct note *note, enum note_vector vector)
{
    note_write_members(answer, note, vector);
    buffer_printf(answer, ",\"revision\":%" PRId64, note->revision);
}

static void add_receipt_members(struct buffer *answer, const char *id, int64_t revision)
{
    buffer_add_member(answer, "\"id\":", id);
    buffer_printf(answer, ",\"revision\":%" PRId64, revision);
}

/* ---- One note ---- */

/* The revision in an entity tag, which may be weak or lack its quotes; EXPECT_PRESENT for "*"; otherwise 0. */
static int64_t revision_of_tag(const char *tag)
{
    if (!strcmp(tag, "*"))
        return EXPECT_PRESENT;
    tag += strncmp(tag, "W/", 2) ? 0 : 2;
    bool is_quoted = *tag == '"';
    tag += is_quoted;
    size_t digits = strspn(tag, "0123456789");
    return digits <= REVISION_DIGITS_MAX && !strcmp(tag + digits, is_quoted ? "\"" : "") ? strtoll(tag, NULL, 10) : 0;
}

static int read_head(struct request *request, int64_t *expected)
{
    if (api_check_parameters(request, NULL) || note_check_id(request->argument, &request->problem))
        return request->problem.status;
    const char *match = request_header(request, "If-Match"), *none_match = request_header(request, "If-None-Match");
    *expected = match ? revision_of_tag(match) : none_match ? EXPECT_ABSENT : EXPECT_ANYTHING;
    if (none_match && (match || strcmp(none_match, "*")))
        return problem_invalid(&request->problem, "If-None-Match",
                               "on a write, If-None-Match accepts only *, and can't be combined with If-Match");
    if (match && !*expected)
        return problem_invalid(&request->problem, "If-Match", "expected a single revision, such as \"812\", or *");
    return 0;
}

static int answer_receipt(struct request *request, int64_t revision, bool is_deletion)
{
    if (!is_deletion)
        request_add_header(request, "ETag", "\"%" PRId64 "\"", revision);
    buffer_add(&request->answer, "{");
    add_receipt_members(&request->answer, request->argument, revision);
    buffer_add(&request->answer, is_deletion ? ",\"deleted\":true}" : "}");
    return 0;
}

/* Makes the change to the note that the path names, and answers. */
static int change_one(struct request *request, struct change *change)
{
    const struct api *api = request->context;
    int64_t revision;
    change->note.space = request->space;
    change->note.id = request->argument;
    if (read_head(request, &change->expected) || log_change(api->log, change, 1, &revision, &request->problem))
        return request->problem.status;
    return answer_receipt(request, revision, change->is_deletion);
}

static int put_note(struct request *request)
{
    struct change change = { 0 };
    int status = note_parse(request->body, request->body_bytes, &request->arena, &change.note, &request->problem);
    if (status)
        return status;
    if (change.note.id && strcmp(change.note.id, request->argument))
        return problem_invalid(&request->problem, "id",
                               "the id in the body differs from the id in the URL; remove the id from the body");
    status = change_one(request, &change);
    if (!status && !change.existed)
        request->status = 201;
    return status;
}

static int patch_note(struct request *request)
{
    const struct json_span patch = { request->body, request->body_bytes };
    const char *type = request_header(request, "Content-Type");
    struct edit edit = { .id = request->argument, .patches = &patch, .patch_count = 1 };
    struct receipt receipt;
    request_add_header(request, "Accept-Patch", "application/merge-patch+json");
    if (type && strcasestr(type, "json-patch"))
        return problem_set(&request->problem, 415, "unsupported_media_type",
                           "send the fields to change, such as {\"text\": \"Hail\"}, as application/merge-patch+json");
    return FIRST_FAILURE(read_head(request, &edit.expected), api_edit_note(request, &edit, &receipt),
                         answer_receipt(request, receipt.revision, false));
}

static int delete_note(struct request *request)
{
    return change_one(request, &(struct change){ .is_deletion = true });
}

static int answer_note(const struct note *note, void *context, struct problem *problem)
{
    struct request *request = context;
    const char *none_match = request_header(request, "If-None-Match");
    int64_t known = none_match ? revision_of_tag(none_match) : 0;
    request_add_header(request, "ETag", "\"%" PRId64 "\"", note->revision);
    if (known == note->revision || known == EXPECT_PRESENT)
        request->status = 304; /* the body is not sent, but Content-Length has to be its length (RFC 9110, 8.6) */
    buffer_add(&request->answer, "{");
    add_note_members(&request->answer, note, VECTOR_AS_NUMBERS);
    buffer_add(&request->answer, "}");
    return 0;
}

static int get_note(struct request *request)
{
    const struct api *api = request->context;
    if (api_check_parameters(request, only_revision) || note_check_id(request->argument, &request->problem) ||
        api_catch_up(request))
        return request->problem.status;
    return store_get(api->store, request->space, request->argument, answer_note, request, &request->problem);
}

/* ---- Listing ---- */

struct page {
    struct buffer *answer;
    size_t count;
    char last_id[NOTE_ID_BYTES_MAX + 1];
};

static int add_to_page(const struct note *note, void *context, struct problem *problem)
{
    struct page *page = context;
    buffer_add(page->answer, page->count++ ? ",{" : "{");
    add_note_members(page->answer, note, VECTOR_LEFT_OUT);
    buffer_add(page->answer, "}");
    snprintf(page->last_id, sizeof page->last_id, "%s", note->id);
    return 0;
}

static int answer_page(struct request *request, struct listing *listing, bool is_limit_cut)
{
    const struct api *api = request->context;
    struct page page = { .answer = &request->answer };
    buffer_add(page.answer, "{\"memories\":[");
    if (store_list(api->store, listing, add_to_page, &page, &request->problem))
        return request->problem.status;
    buffer_printf(page.answer, "],\"revision\":%" PRId64 ",\"links\":[", listing->revision);
    if (listing->has_more) {
        buffer_add(page.answer, "{\"rel\":\"next\",\"href\":");
        api_add_link(page.answer, request, "after", page.last_id);
        buffer_add(page.answer, "}");
    }
    buffer_add(page.answer, "]");

    struct warnings warnings = { 0 };
    if (is_limit_cut)
        api_warn(&warnings, "the page size limit was reduced to %d; follow the link to the next page for more notes",
                 LIMIT_MAX);
    api_warn_of_filter(&warnings, &listing->filter, "left out of this page");
    api_add_warnings(page.answer, &warnings);
    buffer_add(page.answer, "}");
    return 0;
}

static int list_notes(struct request *request)
{
    struct listing listing = { .after = request_parameter(request, "after") };
    const char *name = request_parameter(request, "f");
    int64_t count = INT64_MAX;
    if (name && !text_is_listed(name, (const char *[]){ "json", "jsonl", "geojson", "csv", NULL }))
        return problem_invalid(&request->problem, "f", "\"%.60s\" is not a format; use json, jsonl, geojson or csv",
                               name);
    if (api_read_filter(request, (const char *[]){ "limit", "after", "f", NULL }, &listing.filter) ||
        api_read_limit(request, PAGE_NOTES_DEFAULT, &listing.limit) || api_read_number(request, "limit", 1, &count) ||
        api_accept_filter(request, &listing.filter) || api_catch_up(request))
        return request->problem.status;

    request_add_header(request, "Vary", "Accept");
    enum bulk_format format = text_equals(name, "geojson") ? BULK_GEOJSON
                              : text_equals(name, "csv")   ? BULK_CSV
                                                           : BULK_JSON_LINES;
    bool is_bulk = name ? strcmp(name, "json") : bulk_find_format(request_header(request, "Accept"), &format);
    if (request->is_for_all_spaces && (!is_bulk || format != BULK_JSON_LINES || listing.after))
        return problem_invalid(
            &request->problem, "space",
            "space=* (all spaces) is allowed only in an export with f=jsonl, and can't be combined with "
            "the parameter `after`");

    return is_bulk ? bulk_export(request, format, &listing, count)
                   : answer_page(request, &listing, request_parameter(request, "limit") && count > LIMIT_MAX);
}

/* ---- Several notes at once ---- */

#define BULK_HINT "to send any number of notes, use JSON Lines, with Content-Type: application/x-ndjson"

struct transaction {
    struct change changes[CHANGES_MAX];
    size_t count;
};

static int read_change(struct json_reader *reader, struct request *request, struct transaction *transaction)
{
    struct change *change = &transaction->changes[transaction->count];
    *change = (struct change){ .expected = EXPECT_ANYTHING };
    int status = note_read(reader, &request->arena, &change->note, &request->problem);
    if (status || (status = note_ensure_id(&change->note, &request->arena, &request->problem)))
        return status;
    change->note.space = request->space;
    for (size_t i = 0; i < transaction->count; i++)
        if (!strcmp(transaction->changes[i].note.id, change->note.id))
            return problem_invalid(
                &request->problem, "id",
                "the array element memories[%zu] has the same id as this note; include each note only once", i);
    return 0;
}

static int read_changes(struct json_reader *reader, struct request *request, struct transaction *transaction)
{
    if (!json_reader_enter(reader, JSON_KIND_ARRAY))
        return member_mismatch(reader, "an array of notes", &request->problem);
    for (; json_reader_item(reader); transaction->count++) {
        if (transaction->count == CHANGES_MAX)
            return problem_invalid(&request->problem, NULL, "there are more than %d notes; " BULK_HINT, CHANGES_MAX);
        if (read_change(reader, request, transaction))
            return problem_within(&request->problem, "[%zu]", transaction->count);
    }
    return 0;
}

static int not_a_transaction(struct problem *problem)
{
    return problem_invalid(problem, "memories",
                           "the body must be {\"memories\": [...]} with 1 to %d notes; or " BULK_HINT
                           ", or as GeoJSON, with application/geo+json",
                           CHANGES_MAX);
}

/* The other members of a page are ignored, so that it can be sent again. */
static int read_transaction(struct json_reader *reader, struct request *request, struct transaction *transaction)
{
    if (!json_reader_enter(reader, JSON_KIND_OBJECT))
        return not_a_transaction(&request->problem);
    for (struct json_span name; json_reader_member(reader, &name);) {
        if (json_span_is(name, "revision") || json_span_is(name, "links") || json_span_is(name, "warnings") ||
            json_span_is(name, "next_offset") || json_span_is(name, "next_cursor") || json_span_is(name, "exact"))
            json_reader_skip(reader, NULL);
        else if (!json_span_is(name, "memories") || transaction->count)
            return not_a_transaction(&request->problem);
        else if (read_changes(reader, request, transaction))
            return problem_within(&request->problem, "memories");
    }
    return transaction->count ? 0 : not_a_transaction(&request->problem);
}

/* A vector of short numbers grows when it is written as base64. */
static int check_transaction_size(const struct transaction *transaction, struct problem *problem)
{
    AUTO_BUFFER struct buffer scratch = { 0 };
    size_t bytes = 0;
    for (size_t i = 0; i < transaction->count; i++)
        bytes += note_written_bytes(&transaction->changes[i].note, &scratch);
    if (scratch.failed)
        return problem_no_memory(problem);
    if (bytes > TRANSACTION_BYTES_MAX)
        return problem_set(
            problem, 413, "too_large",
            "the notes have %zu bytes including their vectors as base64, but the limit is %zu; " BULK_HINT, bytes,
            TRANSACTION_BYTES_MAX);
    return 0;
}

static int post_transaction(struct request *request)
{
    const struct api *api = request->context;
    struct problem *problem = &request->problem;
    struct json_reader reader = json_reader_of(request->body, request->body_bytes);
    struct transaction transaction = { 0 };
    int64_t revision;
    if (json_reader_finish(&reader, read_transaction(&reader, request, &transaction), problem) ||
        check_transaction_size(&transaction, problem) ||
        log_change(api->log, transaction.changes, transaction.count, &revision, problem))
        return request->problem.status;
    size_t replaced = 0;
    for (size_t i = 0; i < transaction.count; i++) {
        replaced += transaction.changes[i].existed;
        buffer_add(&request->answer, i ? ",{" : "{\"memories\":[{");
        add_receipt_members(&request->answer, transaction.changes[i].note.id, revision);
        buffer_add(&request->answer, "}");
    }
    buffer_printf(&request->answer, "],\"replaced\":%zu,\"revision\":%" PRId64 "}", replaced, revision);
    return 0;
}

static int post_notes(struct request *request)
{
    enum bulk_format format;
    if (bulk_is_import(request, &format))
        return bulk_import(request, format);
    if (!request->body)
        return problem_set(&request->problem, 413, "too_large", "the body has more than %zu MiB; " BULK_HINT,
                           BODY_BYTES_MAX >> 20);
    int status = post_transaction(request);
    if (status == 400 && !strchr(request->body, '{'))
        problem_set(&request->problem, status, request->problem.code, "%s; send a table with Content-Type: text/csv",
                    request->problem.message);
    return status;
}

/* A condition that was ignored would delete more than the client means. */
static int check_deletion(struct request *request, const struct filter *filter)
{
    const char *all = request_parameter(request, "all");
    size_t conditions = filter_conditions(filter);
    if (request->body_bytes || request_header(request, "If-Match") || request_header(request, "If-None-Match"))
        return problem_invalid(&request->problem, NULL,
                               "this route accepts no body, If-Match or If-None-Match; give the filter in the URL");
    if (all && (conditions || strcmp(all, "true")))
        return problem_invalid(&request->problem, "all", "give either all=true or a filter");
    if (!all && !conditions)
        return problem_invalid(&request->problem, NULL,
                               "nothing is deleted without a filter, such as ?tag.user=ann; to delete all notes in the "
                               "space, use ?all=true");
    return 0;
}

static int delete_notes(struct request *request)
{
    struct deletion deletion = { .max_count = INT64_MAX };
    if (api_read_filter(request, (const char *[]){ "all", "dry_run", "max_count", NULL }, &deletion.filter) ||
        api_read_flag(request, "dry_run", &deletion.is_dry_run) ||
        api_read_number(request, "max_count", 0, &deletion.max_count) || check_deletion(request, &deletion.filter) ||
        api_catch_up(request) || api_delete_notes(request, &deletion))
        return request->problem.status;
    buffer_printf(&request->answer, "{\"count\":%" PRId64 ",\"deleted\":%" PRId64 ",\"revision\":%" PRId64 "%s",
                  deletion.count, deletion.is_dry_run ? 0 : deletion.count, deletion.revision,
                  deletion.is_dry_run ? ",\"dry_run\":true" : "");
    api_add_deletion_caveats(&request->answer, &deletion);
    buffer_add(&request->answer, "}");
    return 0;
}

/* ---- Searching ---- */

static int add_hit(const struct hit *hit, void *context, struct problem *problem)
{
    struct page *page = context;
    buffer_add(page->answer, page->count++ ? ",{" : "{");
    add_note_members(page->answer, &hit->note, VECTOR_LEFT_OUT);
    buffer_printf(page->answer, ",\"score\":%.7g,\"found_by\":[%s%s%s]}", hit->score, hit->by_text ? "\"text\"" : "",
                  hit->by_text && hit->by_vector ? "," : "", hit->by_vector ? "\"vector\"" : "");
    return 0;
}

static int search_notes(struct request *request)
{
    struct page page = { .answer = &request->answer };
    struct query query;
    struct searched searched;
    buffer_add(page.answer, "{\"memories\":[");
    if (api_check_parameters(request, only_revision) ||
        paging_parse_query((struct json_span){ request->body, request->body_bytes }, &request->arena, &query,
                           &request->problem) ||
        api_search(request, query, add_hit, &page, &searched))
        return request->problem.status;
    buffer_printf(page.answer, "],\"revision\":%" PRId64, searched.outcome.revision);
    paging_add_next(page.answer, &searched.outcome, searched.outcome.next_offset);
    api_add_caveats(page.answer, &searched);
    buffer_add(page.answer, "}");
    return 0;
}

const struct route memories_routes[] = {
    { .method = "GET", .path = "/v1/memories", .right = RIGHT_READ, .answer = list_notes, .takes_all_spaces = true },
    { .method = "POST",
      .path = "/v1/memories",
      .right = RIGHT_WRITE,
      .answer = post_notes,
      .is_bulk = true,
      .takes_all_spaces = true },
    { .method = "DELETE", .path = "/v1/memories", .right = RIGHT_WRITE, .answer = delete_notes },
    { .method = "GET", .path = "/v1/memories/*", .right = RIGHT_READ, .answer = get_note },
    { .method = "PUT", .path = "/v1/memories/*", .right = RIGHT_WRITE, .answer = put_note },
    { .method = "PATCH", .path = "/v1/memories/*", .right = RIGHT_WRITE, .answer = patch_note },
    { .method = "DELETE", .path = "/v1/memories/*", .right = RIGHT_WRITE, .answer = delete_note },
    { .method = "POST", .path = "/v1/search", .right = RIGHT_READ, .answer = search_notes },
    { 0 },
};
