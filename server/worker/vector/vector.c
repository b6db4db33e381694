/* vector.c - sources of the kind "vector": their settings, and where their map comes from */
#include <inttypes.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/json.h"
#include "server/worker/vector/map.h"

#define REFRESH_DEFAULT_S (24 * 3600)
#define REFRESH_MAX_S (365 * 24 * 3600)
/* For a file that is being fetched. The list of all sources must not wait long for one of them. */
#define LIST_PATIENCE_MS 1000
#define REQUEST_PATIENCE_MS (SOURCE_TIMEOUT_MS / 2)

/* It has one of these. */
struct source {
    struct map *map;
    struct download *download;
};

static int read_text(json_object *entry, const char *key, const char **text, struct problem *problem)
{
    *text = json_get_string(entry, key);
    return json_get(entry, key) && !(*text && **text) ? problem_invalid(problem, key, "expected a string") : 0;
}

static int open_download(struct source *source, const struct source_settings *settings,
                         const struct layer_choice *choice, struct problem *problem)
{
    json_object *given = json_get(settings->entry, "refresh_s");
    int64_t refresh_s = given ? json_get_int(settings->entry, "refresh_s", 0) : REFRESH_DEFAULT_S;
    if (refresh_s < 1 || refresh_s > REFRESH_MAX_S)
        return problem_invalid(problem, "refresh_s", "expected a number of seconds from 1 to %d", REFRESH_MAX_S);
    return download_open(settings, choice, refresh_s, &source->download, problem);
}

static int open_source(const struct source_settings *settings, const struct source_surroundings *surroundings,
                       void **result, struct problem *problem)
{
    struct layer_choice choice = { .directory = surroundings->directory };
    const char *path;
    if (read_text(settings->entry, "path", &path, problem) ||
        read_text(settings->entry, "layer", &choice.name, problem) ||
        read_text(settings->entry, "crs", &choice.crs, problem) ||
        (choice.crs && projection_check_crs(choice.crs, problem)))
        return problem->status;
    if (!path == !settings->url)
        return problem_invalid(problem, NULL, "a vector source needs either `path` or `url`");
    AUTO_FREE struct source *source = calloc(1, sizeof *source);
    if (!source)
        return problem_no_memory(problem);
    if (path ? map_open(path, &choice, &source->map, problem) : open_download(source, settings, &choice, problem))
        return problem->status;
    *result = STEAL(source);
    return 0;
}

static void close_source(void *opened)
{
    struct source *source = opened;
    map_release(&source->map);
    download_close(source->download);
    free(source);
}

static int get_map(struct source *source, int64_t patience_ms, struct map **map, struct problem *problem)
{
    if (source->download)
        return download_get(source->download, patience_ms, map, problem);
    *map = map_retain(source->map);
    return 0;
}

static int describe(void *opened, struct buffer *members, struct problem *problem)
{
    struct source *source = opened;
    AUTO_MAP struct map *map = NULL;
    if (get_map(source, LIST_PATIENCE_MS, &map, problem))
        return problem->status;
    const struct contents *contents = map_contents(map);
    const struct box *box = &contents->box;
    buffer_add(members, ",\"fields\":");
    fields_describe(members, &contents->fields);
    if (contents->has_box)
        buffer_printf(members, ",\"bbox\":[%.15g,%.15g,%.15g,%.15g]", box->west, box->south, box->east, box->north);
    buffer_printf(members, ",\"count\":%" PRId64, contents->count);
    return source->download ? download_check(source->download, problem) : 0;
}

static int answer_items(void *source, struct request *request)
{
    int64_t deadline_ms = clock_monotonic_ms() + SOURCE_TIMEOUT_MS;
    AUTO_MAP struct map *map = NULL;
    int status = get_map(source, REQUEST_PATIENCE_MS, &map, &request->problem);
    return status ? status : items_answer_page(map, deadline_ms, request);
}

static int answer_item(void *source, struct request *request, const char *id)
{
    int64_t deadline_ms = clock_monotonic_ms() + SOURCE_TIMEOUT_MS;
    AUTO_MAP struct map *map = NULL;
    int status = get_map(source, REQUEST_PATIENCE_MS, &map, &request->problem);
    return status ? status : items_answer_one(map, deadline_ms, request, id);
}

static int find_place(void *source, struct request *request, const char *id, const char **place)
{
    int64_t deadline_ms = clock_monotonic_ms() + REQUEST_PATIENCE_MS; /* the value takes its own time after this */
    AUTO_MAP struct map *map = NULL;
    int status = get_map(source, REQUEST_PATIENCE_MS / 2, &map, &request->problem);
    return status ? status : items_find_place(map, deadline_ms, request, id, place);
}

const struct source_kind vector_kind = {
    .name = "vector",
    .open = open_source,
    .close = close_source,
    .describe = describe,
    .answer_items = answer_items,
    .answer_item = answer_item,
    .find_place = find_place,
};
