/*
 * features.c - OGC API Features, Part 1 (OGC 17-069r4), below /ogc: the service, and what all collections share
 *
 * All links are absolute: at a relative one, GDAL and QGIS stop without a word.
 */
#include "server/api/features.h"

#include <inttypes.h>
#include <string.h>

#define CONFORMANCE "http://www.opengis.net/spec/ogcapi-features-1/1.0/conf/"
#define JSON_MEDIA_TYPE "application/json"
#define GEOJSON_MEDIA_TYPE "application/geo+json"
#define SCHEMA_MEDIA_TYPE "application/schema+json"
#define COLLECTIONS_PATH "/ogc/collections"
#define ITEMS_PATH "/items"
#define SCHEMA_PATH "/schema"

/* ---- Parts of answers ---- */

/* RFC 3339; null for an open end, and for one that its offset has moved beyond the years of four digits. */
static void add_instant(struct buffer *buffer, int64_t instant_us)
{
    char text[INSTANT_BYTES];
    buffer_add_string(buffer, instant_write(instant_us, text) ? text : NULL);
}

/* Begins the member "links" with the one to this document, which is the request's URL. */
static void begin_links(struct request *request)
{
    buffer_printf(&request->answer, "\"links\":[{\"rel\":\"self\",\"type\":\"%s\",\"href\":", request->content_type);
    api_add_link(&request->answer, request, NULL, NULL);
    buffer_add(&request->answer, "}");
}

/* A link to `path` below the collection, or below the server if that is NULL. It keeps the request's space. */
static void add_link(struct request *request, const char *relation, const char *type,
                     const struct collection *collection, const char *path)
{
    AUTO_BUFFER struct buffer url = { 0 };
    buffer_add(&url, request->base_url);
    if (collection)
        buffer_printf(&url, COLLECTIONS_PATH "/%s", collection->id);
    buffer_add(&url, path);
    if (request->is_space_parameter)
        buffer_printf(&url, "?space=%s", request->space);

    struct buffer *answer = &request->answer;
    answer->failed |= url.failed;
    bool is_first = answer->failed || answer->data[answer->length - 1] == '[';
    buffer_printf(answer, "%s{\"rel\":\"%s\",\"type\":\"%s\",\"href\":", is_first ? "" : ",", relation, type);
    buffer_add_string(answer, url.data);
    buffer_add(answer, "}");
}

static void add_extent(struct buffer *answer, const struct summary *extent)
{
    const struct box *box = &extent->box;
    buffer_add(answer, "\"extent\":{");
    if (extent->has_box)
        buffer_printf(answer, "\"spatial\":{\"bbox\":[[%.15g,%.15g,%.15g,%.15g]]}%s", box->west, box->south, box->east,
                      box->north, extent->has_period ? "," : "");
    if (extent->has_period) {
        buffer_add(answer, "\"temporal\":{\"interval\":[[");
        add_instant(answer, extent->period.begins_us);
        buffer_add(answer, ",");
        add_instant(answer, extent->period.ends_us);
        buffer_add(answer, "]]}");
    }
    buffer_add(answer, "}");
}

static int add_collection(struct request *request, const struct collection *collection)
{
    struct buffer *answer = &request->answer;
    struct summary extent;
    int status = collection->find_extent(request, collection, &extent);
    if (status)
        return status;
    buffer_printf(answer, "{\"id\":\"%s\",\"itemType\":\"feature\",\"title\":", collection->id);
    buffer_add_string(answer, collection->title);
    buffer_add_member(answer, ",\"description\":", collection->description);
    buffer_add(answer, ",");
    add_extent(answer, &extent);
    buffer_add(answer, ",\"links\":[");
    add_link(request, "self", JSON_MEDIA_TYPE, collection, "");
    add_link(request, "items", GEOJSON_MEDIA_TYPE, collection, ITEMS_PATH);
    add_link(request, "describedBy", SCHEMA_MEDIA_TYPE, collection, SCHEMA_PATH); /* GDAL 3.6 needs the capital */
    buffer_add(answer, "]}");
    return 0;
}

/* ---- Parameters ---- */

/* The standard has no `f`, but many clients send it. */
static int check_format(struct request *request)
{
    const char *format = request_parameter(request, "f");
    if (!format || !strcmp(format, "json") || !strcmp(format, "geojson"))
        return 0;
    return problem_invalid(&request->problem, "f",
                           "this route supports only the formats json and geojson; to view a map, open /ui");
}

/* For all but the list of items. */
static int check_parameters(struct request *request)
{
    int status = api_check_parameters(request, (const char *[]){ "f", "revision", NULL });
    return status ? status : check_format(request);
}

/* ---- Routes ---- */

static int answer_landing_page(struct request *request)
{
    buffer_add(&request->answer, "{\"title\":\"Memories\",\"description\":\"Notes with places and times\",");
    begin_links(request);
    add_link(request, "service-desc", OPENAPI_MEDIA_TYPE, NULL, "/openapi.json");
    add_link(request, "conformance", JSON_MEDIA_TYPE, NULL, "/ogc/conformance");
    add_link(request, "data", JSON_MEDIA_TYPE, NULL, COLLECTIONS_PATH);
    buffer_add(&request->answer, "]}\n");
    return check_parameters(request);
}

static int answer_conformance(struct request *request)
{
    buffer_add(&request->answer,
               "{\"conformsTo\":[\"" CONFORMANCE "core\",\"" CONFORMANCE "geojson\",\"" CONFORMANCE "oas30\"]}\n");
    return check_parameters(request);
}

/* The notes are listed also while the worker is away. */
static int answer_collections(struct request *request)
{
    const struct collection *sources = NULL;
    size_t count;
    if (check_parameters(request))
        return request->problem.status;
    if (sources_collections(request, &sources, &count))
        request->problem = (struct problem){ 0 };
    buffer_add(&request->answer, "{\"collections\":[");
    int status = add_collection(request, &memories_collection);
    for (size_t i = 0; !status && i < count; i++) {
        buffer_add(&request->answer, ",");
        status = add_collection(request, &sources[i]);
    }
    buffer_add(&request->answer, "],");
    begin_links(request);
    buffer_add(&request->answer, "]}\n");
    return status;
}

/* Without it, GDAL guesses the fields' types from the first page, and loses what does not fit them later. */
static int answer_schema(struct request *request, const struct collection *collection)
{
    request->content_type = SCHEMA_MEDIA_TYPE;
    buffer_add(&request->answer, "{\"$schema\":\"http://json-schema.org/draft-07/schema#\",\"type\":\"object\","
                                 "\"properties\":{\"properties\":{\"type\":\"object\",\"properties\":{");
    int status = collection->add_fields(request, collection);
    buffer_add(&request->answer, "}}}}\n");
    return status;
}

static int answer_items(struct request *request, const struct collection *collection)
{
    struct buffer *answer = &request->answer;
    struct feature_page page = { .matched = -1 };
    request->content_type = GEOJSON_MEDIA_TYPE;
    buffer_add(answer, "{\"type\":\"FeatureCollection\",\"features\":[");
    if (check_format(request) || collection->add_page(request, collection, &page))
        return request->problem.status;
    buffer_printf(answer, "],\"numberReturned\":%zu,", page.returned);
    if (page.matched >= 0)
        buffer_printf(answer, "\"numberMatched\":%" PRId64 ",", page.matched);
    begin_links(request);
    if (page.after) {
        buffer_add(answer, ",{\"rel\":\"next\",\"type\":\"" GEOJSON_MEDIA_TYPE "\",\"href\":");
        api_add_link(answer, request, "after", page.after);
        buffer_add(answer, "}");
    }
    buffer_add(answer, "]");
    api_add_warnings(answer, &page.warnings);
    buffer_add(answer, "}\n");
    return 0;
}

static int answer_item(struct request *request, const struct collection *collection, const char *id)
{
    request->content_type = GEOJSON_MEDIA_TYPE;
    buffer_add(&request->answer, "{");
    int status = collection->add_feature(request, collection, id);
    buffer_add(&request->answer, ",");
    begin_links(request);
    add_link(request, "collection", JSON_MEDIA_TYPE, collection, "");
    buffer_add(&request->answer, "]}\n");
    return status;
}

static bool has_id(const struct collection *collection, const char *id, size_t length)
{
    return strlen(collection->id) == length && !memcmp(collection->id, id, length);
}

/* NULL with the request's problem. */
static const struct collection *find_collection(struct request *request, const char *id, size_t length)
{
    const struct collection *sources;
    size_t count;
    if (has_id(&memories_collection, id, length))
        return &memories_collection;
    if (sources_collections(request, &sources, &count))
        return NULL;
    for (size_t i = 0; i < count; i++)
        if (has_id(&sources[i], id, length))
            return &sources[i];
    problem_set(&request->problem, 404, "not_found", "there is no such collection; " COLLECTIONS_PATH " lists them");
    return NULL;
}

static int answer_below_collections(struct request *request)
{
    const char *name = request->argument, *path = strchrnul(name, '/');
    const struct collection *collection = find_collection(request, name, (size_t)(path - name));
    if (!collection)
        return request->problem.status;
    /* Links escape the slashes in the argument, which is right only for a feature's id. */
    request->argument = strncmp(path, ITEMS_PATH "/", strlen(ITEMS_PATH "/")) ? NULL : path + strlen(ITEMS_PATH "/");
    if (!strcmp(path, ITEMS_PATH))
        return answer_items(request, collection);
    if (check_parameters(request))
        return request->problem.status;
    if (!*path)
        return add_collection(request, collection);
    if (!strcmp(path, SCHEMA_PATH))
        return answer_schema(request, collection);
    if (request->argument)
        return answer_item(request, collection, request->argument);
    return problem_set(&request->problem, 404, "not_found",
                       "not found; the paths below a collection are " ITEMS_PATH ", " ITEMS_PATH
                       "/ID and " SCHEMA_PATH);
}

const struct route features_routes[] = {
    { .method = "GET", .path = "/ogc", .right = RIGHT_READ, .answer = answer_landing_page },
    { .method = "GET", .path = "/ogc/", .right = RIGHT_READ, .answer = answer_landing_page }, /* as OWSLib asks */
    { .method = "GET", .path = "/ogc/conformance", .right = RIGHT_READ, .answer = answer_conformance },
    { .method = "GET", .path = COLLECTIONS_PATH, .right = RIGHT_READ, .answer = answer_collections },
    { .method = "GET", .path = COLLECTIONS_PATH "/*", .right = RIGHT_READ, .answer = answer_below_collections },
    { 0 },
};
