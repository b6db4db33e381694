/* sources.c - all sources of the settings, and the routes that lead to them; see sources.h */
#include "server/worker/sources/sources.h"

#include <stdlib.h>
#include <string.h>

#include "server/notes/filter.h"
#include "server/notes/place.h"

#define ITEM_PATH "/items/"

struct source {
    const struct source_settings *settings;
    const struct source_kind *kind;
    void *state;
};

struct sources {
    struct source_surroundings surroundings;
    bool has_kinds; /* GDAL is set up only where there is a source */
    size_t count;   /* of those that are open */
    struct source items[];
};

/* The path of a file that was shipped tells a reader nothing, and the source's name does. */
static int blame(const struct sources *sources, size_t index, struct problem *problem)
{
    struct problem cause = *problem;
    problem_set(problem, cause.status, cause.code, "the source %s: %s", sources->items[index].settings->name,
                cause.message);
    memcpy(problem->where, cause.where, sizeof problem->where);
    return problem_within(problem, "sources[%zu]", index);
}

static int open_all(struct sources *sources, const struct settings *settings, struct problem *problem)
{
    if (!settings->source_count)
        return 0;
    sources->surroundings.cache_bytes = settings->cache_bytes / (int64_t)settings->source_count;
    if (kinds_set_up(problem))
        return problem->status;
    sources->has_kinds = true;
    for (; sources->count < settings->source_count; sources->count++) {
        struct source *source = &sources->items[sources->count];
        source->settings = &settings->sources[sources->count];
        if (kinds_find(source->settings->kind, &source->kind, problem) ||
            source->kind->open(source->settings, &sources->surroundings, &source->state, problem))
            return blame(sources, sources->count, problem);
    }
    return 0;
}

int sources_open(const struct settings *settings, const char *directory, struct sources **opened,
                 struct problem *problem)
{
    struct sources *sources = calloc(1, sizeof *sources + settings->source_count * sizeof *sources->items);
    if (!sources)
        return problem_no_memory(problem);
    sources->surroundings.directory = directory;
    int status = open_all(sources, settings, problem);
    if (status)
        sources_close(sources);
    else
        *opened = sources;
    return status;
}

void sources_close(struct sources *sources)
{
    if (!sources)
        return;
    for (size_t i = 0; i < sources->count; i++)
        sources->items[i].kind->close(sources->items[i].state);
    if (sources->has_kinds)
        kinds_tear_down();
    free(sources);
}

int sources_check_files(struct sources *sources, struct problem *problem)
{
    for (size_t i = 0; i < sources->count; i++) {
        const struct source *source = &sources->items[i];
        AUTO_BUFFER struct buffer unused = { 0 };
        if (!source->settings->url && source->kind->describe(source->state, &unused, problem))
            return blame(sources, i, problem);
    }
    return 0;
}

/* ---- Routes ---- */

static void describe(const struct source *source, struct buffer *answer)
{
    const struct source_settings *settings = source->settings;
    const struct parameter texts[] = {
        { "name", settings->name },
        { "kind", settings->kind },
        { "title", settings->title },
        { "description", settings->description },
    };
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        buffer_printf(answer, "%c\"%s\":", i ? ',' : '{', texts[i].name);
        buffer_add_string(answer, texts[i].value);
    }
    struct problem problem;
    bool is_failing = source->kind->describe(source->state, answer, &problem);
    buffer_add(answer, is_failing ? ",\"status\":\"failing\",\"reason\":" : ",\"status\":\"ok\"");
    if (is_failing)
        buffer_add_string(answer, problem.message);
    buffer_add(answer, "}");
}

int sources_answer_list(struct sources *sources, struct request *request)
{
    if (api_check_parameters(request, NULL))
        return request->problem.status;
    buffer_add(&request->answer, "{\"sources\":[");
    for (size_t i = 0; i < sources->count; i++) {
        buffer_add(&request->answer, i ? "," : "");
        describe(&sources->items[i], &request->answer);
    }
    buffer_add(&request->answer, "]}");
    return 0;
}

static const struct source *find_source(const struct sources *sources, const char *name, size_t length)
{
    for (const struct source *source = sources->items; source < sources->items + sources->count; source++)
        if (!strncmp(source->settings->name, name, length) && !source->settings->name[length])
            return source;
    return NULL;
}

static int find_feature(const struct sources *sources, struct request *request, const char *name, const char **place)
{
    const char *slash = strchr(name, '/');
    if (!slash)
        return problem_invalid(&request->problem, NULL, "\"%.60s\" is not SOURCE/ID, such as parcels/17", name);
    const struct source *source = find_source(sources, name, (size_t)(slash - name));
    if (!source || !source->kind->find_place)
        return problem_set(
            &request->problem, 404, "not_found",
            "\"%.100s\" does not begin with the name of a source of the kind `vector`; /v1/sources lists "
            "the sources",
            name);
    return source->kind->find_place(source->state, request, slash + 1, place);
}

/* The worker has no notes, so the server sends the place of one as the body. */
static int read_note_place(struct request *request, const char **place)
{
    if (!request->body_bytes)
        return problem_invalid(&request->problem, NULL,
                               "the Memories Server did not send the note's location to the worker; the server and the "
                               "worker must be of the same release");
    struct json_reader reader = json_reader_of(request->body, request->body_bytes);
    return geometry_read(&reader, &request->arena, place, &request->problem);
}

static int answer_value(const struct sources *sources, const struct source *source, struct request *request)
{
    const char *feature = request_parameter(request, "feature"), *memory = request_parameter(request, "memory");
    const char *place = NULL;
    if (!!feature + !!memory + !!request_parameter(request, "bbox") > 1)
        return problem_invalid(
            &request->problem, feature ? "feature" : "memory",
            "a measurement is computed for one place; give only one of the parameters `bbox`, `feature` "
            "and `memory`");
    if (feature && find_feature(sources, request, feature, &place))
        return problem_within(&request->problem, "feature");
    if (memory && read_note_place(request, &place))
        return problem_within(&request->problem, "memory");
    return source->kind->answer_value(source->state, request, place);
}

/* The request's argument becomes an item's id, or nothing, so that links escape only the slashes in an id. */
int sources_answer(struct sources *sources, struct request *request)
{
    const char *name = request->argument, *rest = strchrnul(name, '/');
    const struct source *source = find_source(sources, name, (size_t)(rest - name));
    if (!source)
        return problem_set(&request->problem, 404, "not_found",
                           "there is no source \"%.*s\"; /v1/sources lists the sources",
                           (int)(rest - name < 64 ? rest - name : 64), name);
    const struct source_kind *kind = source->kind;
    bool is_item = !strncmp(rest, ITEM_PATH, strlen(ITEM_PATH)) && rest[strlen(ITEM_PATH)];
    request->argument = is_item ? rest + strlen(ITEM_PATH) : NULL;
    if (is_item && kind->answer_item)
        return kind->answer_item(source->state, request, request->argument);
    if (!strcmp(rest, "/items") && kind->answer_items)
        return kind->answer_items(source->state, request);
    if (!strcmp(rest, "/value") && kind->answer_value)
        return answer_value(sources, source, request);
    return problem_set(&request->problem, 404, "not_found", "not found; the only paths below /v1/sources/%s are:%s%s%s",
                       source->settings->name, kind->answer_items ? " items" : "", kind->answer_item ? " items/ID" : "",
                       kind->answer_value ? " value" : "");
}
