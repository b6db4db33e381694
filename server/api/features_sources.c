/* features_sources.c - each of the worker's vector sources as a collection of its name */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/service/json/json_value.h"
#include "server/api/features.h"
#include "server/api/worker_sources.h"

/* The JSON Schema for each type of /v1/sources. Other fields may hold any value. */
static const struct {
    const char *type, *schema;
} schemas[] = {
    { "string", "\"type\":\"string\"," },
    { "integer", "\"type\":\"integer\"," },
    { "integer64", "\"type\":\"number\",\"multipleOf\":1," }, /* GDAL cuts an integer to 32 bits */
    { "number", "\"type\":\"number\"," },
    { "boolean", "\"type\":\"boolean\"," },
    { "date", "\"type\":\"string\",\"format\":\"date\"," },
    { "time", "\"type\":\"string\",\"format\":\"time\"," },
    { "date-time", "\"type\":\"string\",\"format\":\"date-time\"," },
    { "binary", "\"type\":\"string\",\"contentEncoding\":\"base64\"," },
    { "array", "\"type\":\"array\"," },
};

static int find_extent(struct request *request, const struct collection *collection, struct summary *extent)
{
    const struct worker_source *source = collection->context;
    struct json_reader reader = json_value_reader(source->box);
    struct box *box = &extent->box;
    double *const sides[] = { &box->west, &box->south, &box->east, &box->north };
    *extent = (struct summary){ .has_box = json_reader_enter(&reader, JSON_KIND_ARRAY) };
    for (size_t i = 0; extent->has_box && i < ARRAY_COUNT(sides); i++)
        if (!json_reader_item(&reader) || !json_reader_double(&reader, sides[i]))
            return worker_sources_misread(&request->problem);
    return 0;
}

/* ---- Fields ---- */

/* As in feature_write_flat_schema, those that GDAL would get wrong are left out. It finds them in the features. */
static int add_field(struct request *request, struct json_span field, bool is_first)
{
    JSON_MEMBERS(members, name, type);
    if (json_members_take(field, members.all, NULL, &request->problem) || !members.name.value.length)
        return worker_sources_misread(&request->problem);
    struct json_span name = members.name.value;
    if ((is_first && json_member_is(&members.name, "id")) || memchr(name.bytes, '/', name.length))
        return 0;
    const char *schema = "";
    for (size_t i = 0; i < ARRAY_COUNT(schemas); i++)
        if (json_member_is(&members.type, schemas[i].type))
            schema = schemas[i].schema;
    struct buffer *answer = &request->answer;
    buffer_add(answer, answer->failed || answer->data[answer->length - 1] == '{' ? "" : ",");
    buffer_add_bytes(answer, name.bytes, name.length);
    buffer_printf(answer, ":{%s\"nullable\":true}", schema);
    return 0;
}

/* A source whose file has not come yet is listed without fields. A request for a feature waits for it, or says why it
 * does not come. */
static int await_fields(struct request *request, const char *name, struct json_span *fields)
{
    const struct parameter parameters[] = { { "limit", "1" }, { "skipGeometry", "true" } };
    const struct source_question question = {
        .source = name,
        .route = "items",
        .parameters = parameters,
        .parameter_count = ARRAY_COUNT(parameters),
        .timeout_ms = SOURCE_PATIENCE_MS,
    };
    AUTO_BUFFER struct buffer unused = { 0 };
    struct worker_source *sources;
    size_t count;
    if (worker_sources_ask(request, &question, &unused, &request->problem) ||
        worker_sources_list(request, &sources, &count))
        return request->problem.status;
    for (size_t i = 0; i < count; i++)
        if (!strcmp(sources[i].name, name))
            *fields = sources[i].fields;
    return 0;
}

static int add_fields(struct request *request, const struct collection *collection)
{
    const struct worker_source *source = collection->context;
    struct json_member fields = { .value = source->fields };
    if (!fields.value.length && await_fields(request, source->name, &fields.value))
        return request->problem.status;
    struct json_reader reader = json_member_reader(&fields);
    if (!json_reader_enter(&reader, JSON_KIND_ARRAY))
        return worker_sources_misread(&request->problem);
    struct json_span field;
    for (size_t i = 0; json_reader_item(&reader) && json_reader_skip(&reader, &field); i++)
        if (add_field(request, field, i == 0))
            return request->problem.status;
    return 0;
}

/* ---- Features ---- */

/* Adds what stands between the brackets of an array or object. */
static int add_inside(struct request *request, struct json_span value, char bracket)
{
    if (value.length < 2 || *value.bytes != bracket)
        return worker_sources_misread(&request->problem);
    buffer_add_bytes(&request->answer, value.bytes + 1, value.length - 2);
    return 0;
}

static int ask_for_page(struct request *request, const char *name, struct buffer *answer)
{
    struct parameter *parameters = arena_take(&request->arena, request->parameter_count + 1, sizeof *parameters);
    if (!parameters)
        return problem_no_memory(&request->problem);
    struct source_question question = { name, "items", .parameters = parameters, .timeout_ms = SOURCE_PATIENCE_MS };
    for (size_t i = 0; i < request->parameter_count; i++)
        if (strcmp(request->parameters[i].name, "f") && strcmp(request->parameters[i].name, "revision"))
            parameters[question.parameter_count++] = request->parameters[i];
    return worker_sources_ask(request, &question, answer, &request->problem);
}

static int add_page(struct request *request, const struct collection *collection, struct feature_page *page)
{
    JSON_MEMBERS(members, features, numberReturned, numberMatched, after);
    AUTO_BUFFER struct buffer answer = { 0 };
    if (ask_for_page(request, collection->id, &answer))
        return request->problem.status;
    if (json_members_take(json_value_in(&answer), members.all, NULL, &request->problem))
        return worker_sources_misread(&request->problem);
    page->returned = (size_t)json_member_integer(&members.numberReturned, 0);
    page->matched = json_member_integer(&members.numberMatched, -1);
    if (members.after.value.length && !(page->after = json_member_text(&members.after, &request->arena)))
        return problem_no_memory(&request->problem);
    return add_inside(request, members.features.value, '[');
}

static int add_feature(struct request *request, const struct collection *collection, const char *id)
{
    const struct source_question question = { collection->id, "items/", id, .timeout_ms = SOURCE_PATIENCE_MS };
    AUTO_BUFFER struct buffer answer = { 0 };
    if (worker_sources_ask(request, &question, &answer, &request->problem))
        return request->problem.status;
    struct json_reader reader = json_reader_of(answer.length ? answer.data : "", answer.length);
    struct json_span feature;
    if (!json_reader_skip(&reader, &feature))
        return worker_sources_misread(&request->problem);
    return add_inside(request, feature, '{');
}

int sources_collections(struct request *request, const struct collection **found, size_t *count)
{
    struct worker_source *sources;
    size_t source_count;
    *count = 0;
    if (worker_sources_list(request, &sources, &source_count))
        return request->problem.status;
    struct collection *collections = arena_take(&request->arena, source_count + 1, sizeof *collections);
    if (!collections)
        return problem_no_memory(&request->problem);
    for (size_t i = 0; i < source_count; i++)
        if (sources[i].is_vector)
            collections[(*count)++] = (struct collection){
                .id = sources[i].name,
                .title = sources[i].title ? sources[i].title : sources[i].name,
                .description = sources[i].description ? sources[i].description : "",
                .context = &sources[i],
                .find_extent = find_extent,
                .add_fields = add_fields,
                .add_page = add_page,
                .add_feature = add_feature,
            };
    *found = collections;
    return 0;
}
