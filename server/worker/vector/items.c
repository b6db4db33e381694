/* items.c - answers the routes for the features of a map, see map.h */
#include "server/worker/vector/map.h"

#include <inttypes.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/text.h"
#include "server/notes/filter.h"

#define GEOJSON_MEDIA_TYPE "application/geo+json"
#define PAGE_LIMIT_DEFAULT 100
#define PAGE_BYTES_MAX ((size_t)4 << 20) /* unless it has one feature only */
#define ID_BYTES 24

/* A field with such a name can't be filtered by. */
static const char *const own_parameters[] = { "bbox", "datetime", "limit", "after", "skipGeometry" };

struct page {
    struct request *request;
    const struct contents *contents;
    size_t limit;
    bool skips_geometry;

    size_t count;
    int64_t last_id;
    bool has_more;
    const char *place; /* for items_find_place */
};

/* ---- Parameters ---- */

static bool parse_id(const char *text, int64_t *id)
{
    struct json_reader reader = json_reader_of(text, strlen(text));
    return json_reader_integer(&reader, id) && reader.at == reader.end;
}

static int refuse_name(const struct fields *fields, struct problem *problem)
{
    AUTO_BUFFER struct buffer names = { 0 };
    for (size_t i = 0; i < ARRAY_COUNT(own_parameters); i++)
        buffer_printf(&names, "%s%s", i ? ", " : "", own_parameters[i]);
    for (size_t i = 0; i < fields->count; i++)
        buffer_printf(&names, "%s%s", i ? ", " : ", and the fields ", fields->items[i].name);
    if (names.failed)
        return problem_no_memory(problem);
    return problem_invalid(problem, NULL, "this source has no such parameter or field; it accepts %s", names.data);
}

static int read_condition(struct page *page, const struct parameter *parameter, struct condition *condition)
{
    const struct fields *fields = &page->contents->fields;
    const struct field *field = fields_find(fields, parameter->name);
    struct problem *problem = &page->request->problem;
    AUTO_BUFFER struct buffer line = { 0 };
    if (!field)
        return refuse_name(fields, problem);
    if (field_parse_value(field, parameter->value, &line, problem))
        return problem->status;
    condition->field = (size_t)(field - fields->items);
    condition->line = arena_copy(&page->request->arena, line.data, line.length);
    return condition->line ? 0 : problem_no_memory(problem);
}

static int read_own(struct page *page, const struct parameter *parameter, struct walk *walk)
{
    struct problem *problem = &page->request->problem;
    const char *name = parameter->name, *value = parameter->value;
    if (!strcmp(name, "bbox")) {
        struct box *box = arena_take(&page->request->arena, 1, sizeof *box);
        walk->box = box;
        return box ? box_or_point_parse(value, box, problem) : problem_no_memory(problem);
    }
    if (!strcmp(name, "datetime")) /* features without a time match each period (OGC 17-069r4, requirement 26) */
        return period_parse(value, &(struct period){ 0 }, problem);
    if (!strcmp(name, "after")) {
        if (!parse_id(value, &walk->first_id) || walk->first_id == INT64_MAX)
            return problem_invalid(
                problem, NULL, "\"%.60s\" is not a feature's id; to get the next page, follow the link `next`", value);
        walk->first_id++;
    }
    if (!strcmp(name, "skipGeometry") && !(page->skips_geometry = !strcmp(value, "true")) && strcmp(value, "false"))
        return problem_invalid(problem, NULL, "true or false is expected");
    return 0;
}

static int read_parameters(struct page *page, struct walk *walk)
{
    struct request *request = page->request;
    struct condition *conditions = arena_take(&request->arena, request->parameter_count + 1, sizeof *conditions);
    if (!conditions)
        return problem_no_memory(&request->problem);
    walk->conditions = conditions;
    for (size_t i = 0; i < request->parameter_count; i++) {
        const struct parameter *parameter = &request->parameters[i];
        for (size_t earlier = 0; earlier < i; earlier++)
            if (!strcmp(parameter->name, request->parameters[earlier].name))
                return problem_invalid(&request->problem, parameter->name,
                                       "this parameter appears twice; give it once");
        if (text_is_among(parameter->name, own_parameters, ARRAY_COUNT(own_parameters))
                ? read_own(page, parameter, walk)
                : read_condition(page, parameter, &conditions[walk->condition_count++]))
            return problem_within(&request->problem, "%s", parameter->name);
    }
    return api_read_limit(request, PAGE_LIMIT_DEFAULT, &page->limit);
}

/* ---- Answers ---- */

static void add_feature(const struct page *page, const struct row *row)
{
    struct buffer *answer = &page->request->answer;
    buffer_printf(answer, "%s{\"type\":\"Feature\",\"id\":%" PRId64 ",\"geometry\":", page->count ? "," : "", row->id);
    buffer_add(answer, *row->shape && !page->skips_geometry ? row->shape : "null");
    buffer_add(answer, ",\"properties\":");
    fields_add_properties(answer, &page->contents->fields, row->values);
    buffer_add(answer, "}");
}

static bool take_row(const struct row *row, void *context)
{
    struct page *page = context;
    struct buffer *answer = &page->request->answer;
    size_t length_before = answer->length;
    if ((page->has_more = page->count == page->limit))
        return false;
    add_feature(page, row);
    if ((page->has_more = page->count && answer->length > PAGE_BYTES_MAX)) {
        answer->length = length_before;
        return false;
    }
    page->count++;
    page->last_id = row->id;
    return !answer->failed;
}

/* Only where that costs nothing: counting would read all features for the first page. */
static void add_number_matched(const struct page *page, const struct walk *walk)
{
    struct buffer *answer = &page->request->answer;
    if (!walk->box && !walk->condition_count)
        buffer_printf(answer, ",\"numberMatched\":%" PRId64, page->contents->count);
    else if (walk->first_id == INT64_MIN && !page->has_more)
        buffer_printf(answer, ",\"numberMatched\":%zu", page->count);
}

static void add_links(const struct page *page)
{
    struct buffer *answer = &page->request->answer;
    if (!page->has_more) {
        buffer_add(answer, ",\"links\":[]");
        return;
    }
    const char *after = SHORT_TEXT(ID_BYTES, "%" PRId64, page->last_id);
    buffer_printf(
        answer, ",\"after\":\"%s\",\"links\":[{\"rel\":\"next\",\"type\":\"" GEOJSON_MEDIA_TYPE "\",\"href\":", after);
    api_add_link(answer, page->request, "after", after);
    buffer_add(answer, "}]");
}

static struct walk walk_for(struct page *page, int64_t first_id, int64_t last_id, int64_t deadline_ms)
{
    return (struct walk){
        .first_id = first_id, .last_id = last_id, .deadline_ms = deadline_ms, .take = take_row, .context = page
    };
}

int items_answer_page(struct map *map, int64_t deadline_ms, struct request *request)
{
    struct page page = { .request = request, .contents = map_contents(map) };
    struct walk walk = walk_for(&page, INT64_MIN, INT64_MAX, deadline_ms);
    buffer_add(&request->answer, "{\"type\":\"FeatureCollection\",\"features\":[");
    if (read_parameters(&page, &walk) || map_walk(map, &walk, &request->problem))
        return request->problem.status;
    buffer_printf(&request->answer, "],\"numberReturned\":%zu", page.count);
    add_number_matched(&page, &walk);
    add_links(&page);
    buffer_add(&request->answer, "}\n");
    request->content_type = GEOJSON_MEDIA_TYPE;
    return 0;
}

/* ---- One feature ---- */

static int visit_one(struct map *map, int64_t deadline_ms, struct page *page, const char *id,
                     bool (*take)(const struct row *row, void *page))
{
    struct problem *problem = &page->request->problem;
    int64_t number = 0;
    bool is_id = parse_id(id, &number);
    struct walk walk = walk_for(page, number, number, deadline_ms);
    walk.take = take;
    if (is_id && map_walk(map, &walk, problem))
        return problem->status;
    if (!page->count)
        return problem_set(problem, 404, "not_found",
                           "this source has no feature with the id \"%.60s\"; to find a feature by a field, request "
                           "items?FIELD=VALUE",
                           id);
    return 0;
}

int items_answer_one(struct map *map, int64_t deadline_ms, struct request *request, const char *id)
{
    struct page page = { .request = request, .contents = map_contents(map), .limit = 1 };
    if (api_check_parameters(request, NULL) || visit_one(map, deadline_ms, &page, id, take_row))
        return request->problem.status;
    buffer_add(&request->answer, "\n");
    request->content_type = GEOJSON_MEDIA_TYPE;
    return 0;
}

static bool take_place(const struct row *row, void *context)
{
    struct page *page = context;
    page->place = arena_copy(&page->request->arena, row->shape, strlen(row->shape));
    page->count++;
    return false;
}

int items_find_place(struct map *map, int64_t deadline_ms, struct request *request, const char *id, const char **place)
{
    struct page page = { .request = request };
    if (visit_one(map, deadline_ms, &page, id, take_place))
        return request->problem.status;
    *place = page.place;
    return *place ? 0 : problem_no_memory(&request->problem);
}
