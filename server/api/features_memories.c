/*
 * features_memories.c - the notes of a space as the collection "memories"
 *
 * A GIS takes its columns from the first page. So each feature has a field for each tag of the whole space.
 */
#include <stdio.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "server/api/features.h"
#include "server/notes/feature.h"

#define PAGE_LIMIT_DEFAULT 100
#define PAGE_BYTES_MAX ((size_t)4 << 20) /* the store's own limit does not count the empty fields */

struct table {
    struct request *request;
    struct store *store;
    struct tag_fields fields;
    size_t row_count;
    char last_id[NOTE_ID_BYTES_MAX + 1];
    bool is_cut;
};

static int open_table(struct request *request, struct table *table)
{
    const struct api *api = request->context;
    *table = (struct table){ .request = request, .store = api->store };
    struct tag_fields *fields = &table->fields;
    if (api_catch_up(request) || store_tag_names(table->store, request->space, TAG_FIELDS_MAX, &request->arena,
                                                 &fields->names, &fields->count, &request->problem))
        return request->problem.status;
    return store_find_lists(table->store, request->space, fields->names, fields->count, fields->are_arrays,
                            &request->problem);
}

static int find_extent(struct request *request, const struct collection *collection, struct summary *extent)
{
    const struct api *api = request->context;
    return FIRST_FAILURE(api_catch_up(request), store_summarize(api->store, &(struct filter){ .space = request->space },
                                                                true, extent, &request->problem));
}

static int add_fields(struct request *request, const struct collection *collection)
{
    struct table table;
    struct summary extent;
    if (open_table(request, &table) || find_extent(request, collection, &extent))
        return request->problem.status;
    feature_write_flat_schema(&request->answer, &table.fields, !extent.has_spans);
    return 0;
}

static int add_members(const struct note *note, void *context, struct problem *problem)
{
    struct table *table = context;
    feature_write_flat_members(&table->request->answer, note, &table->fields);
    return table->request->answer.failed ? problem_no_memory(problem) : 0;
}

static int add_row(const struct note *note, void *context, struct problem *problem)
{
    struct table *table = context;
    struct buffer *answer = &table->request->answer;
    table->is_cut = answer->length > PAGE_BYTES_MAX;
    if (table->is_cut)
        return 0;
    snprintf(table->last_id, sizeof table->last_id, "%s", note->id);
    buffer_add(answer, table->row_count++ ? ",{" : "{");
    int status = add_members(note, table, problem);
    buffer_add(answer, "}");
    return status;
}

/* Only the first page tells how many notes pass: counting them for each page would take quadratic time. */
static int count_matches(struct table *table, const struct listing *listing, struct feature_page *page)
{
    if (listing->after)
        return 0;
    struct summary summary = { .count = (int64_t)page->returned };
    int status =
        page->after ? store_summarize(table->store, &listing->filter, false, &summary, &table->request->problem) : 0;
    page->matched = summary.count;
    return status;
}

static int add_page(struct request *request, const struct collection *collection, struct feature_page *page)
{
    static const char *const others[] = { "limit", "after", "f", NULL };
    struct listing listing = { .after = request_parameter(request, "after") };
    struct table table;
    if (api_read_filter(request, others, &listing.filter) || api_accept_filter(request, &listing.filter) ||
        api_read_limit(request, PAGE_LIMIT_DEFAULT, &listing.limit) || open_table(request, &table) ||
        store_list(table.store, &listing, add_row, &table, &request->problem))
        return request->problem.status;
    page->returned = table.row_count;
    if ((listing.has_more || table.is_cut) &&
        !(page->after = arena_copy(&request->arena, table.last_id, strlen(table.last_id))))
        return problem_no_memory(&request->problem);
    if (count_matches(&table, &listing, page))
        return request->problem.status;
    api_warn_of_filter(&page->warnings, &listing.filter, listing.after ? "left out of this page" : "left out");
    return 0;
}

static int add_feature(struct request *request, const struct collection *collection, const char *id)
{
    struct table table;
    int status = open_table(request, &table);
    return status ? status : store_get(table.store, request->space, id, add_members, &table, &request->problem);
}

const struct collection memories_collection = {
    .id = "memories",
    .title = "Memories",
    .description = "The notes of your space, with a field for each tag",
    .find_extent = find_extent,
    .add_fields = add_fields,
    .add_page = add_page,
    .add_feature = add_feature,
};
