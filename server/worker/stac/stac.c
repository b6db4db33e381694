/* stac.c - opens and describes a source of the kind stac, and keeps track of whether it is well */
#include <stdlib.h>

#include "common/base/cleanup.h"
#include "server/worker/stac/source.h"

#define SEARCHES_MAX 8        /* at once: each holds a page and its scenes */
#define PAGES_CACHE_DIVISOR 4 /* pages are large and soon stale, so they get a share of their own */

static void close_source(void *context)
{
    struct stac_source *source = context;
    if (!source)
        return;
    cache_destroy(source->results);
    cache_destroy(source->catalogue.pages);
    recipe_clear(&source->recipe);
    free(source);
}

static int open_source(const struct source_settings *settings, const struct source_surroundings *surroundings,
                       void **opened, struct problem *problem)
{
    if (!settings->url)
        return problem_invalid(problem, "url",
                               "a source of the kind `stac` needs the URL of a STAC API's landing page");
    struct stac_source *source = malloc(sizeof *source);
    if (!source)
        return problem_no_memory(problem);
    size_t cache_bytes = (size_t)surroundings->cache_bytes, pages_bytes = cache_bytes / PAGES_CACHE_DIVISOR;
    *source = (struct stac_source){
        .settings = settings,
        .catalogue = { .url = settings->url, .reach = &settings->reach, .pages = cache_create(pages_bytes) },
        .results = cache_create(cache_bytes - pages_bytes),
        .searches = SLOTS_INITIALIZER(SEARCHES_MAX),
        .mutex = PTHREAD_MUTEX_INITIALIZER,
    };
    int status = source->results && source->catalogue.pages ? recipe_read(settings->entry, &source->recipe, problem)
                                                            : problem_no_memory(problem);
    if (status)
        close_source(source);
    else
        *opened = source;
    return status;
}

static void describe_measure(const struct recipe *recipe, const struct measure *measure, struct buffer *members)
{
    buffer_add_member(members, "{\"name\":", measure->name);
    buffer_printf(members, ",\"formula\":\"%s\",\"bands\":[", formula_name(measure->formula));
    for (size_t i = 0; i < measure->band_count; i++)
        buffer_add_member(members, i ? "," : "", recipe->bands[measure->bands[i]]);
    buffer_add(members, "]}");
}

static int describe(void *context, struct buffer *members, struct problem *problem)
{
    struct stac_source *source = context;
    const struct recipe *recipe = &source->recipe;
    buffer_add_member(members, ",\"collection\":", recipe->collection);
    buffer_add(members, ",\"measures\":[");
    for (size_t i = 0; i < recipe->measure_count; i++) {
        buffer_add(members, i ? "," : "");
        describe_measure(recipe, &recipe->measures[i], members);
    }
    buffer_add(members, "]");
    LOCK_SCOPE(&source->mutex);
    *problem = source->trouble;
    return problem->status;
}

/* Returns the status. A client's own mistake says nothing of the source. */
static int note_outcome(struct stac_source *source, const struct request *request, int status)
{
    if (status && status != 502 && status != 504)
        return status;
    LOCK_SCOPE(&source->mutex);
    source->trouble = status ? request->problem : (struct problem){ 0 };
    return status;
}

static int answer_items(void *source, struct request *request)
{
    return note_outcome(source, request, stac_answer_items(source, request));
}

static int answer_item(void *source, struct request *request, const char *id)
{
    return note_outcome(source, request, stac_answer_item(source, request, id));
}

static int answer_value(void *source, struct request *request, const char *place)
{
    return note_outcome(source, request, stac_answer_value(source, request, place));
}

const struct source_kind stac_kind = {
    .name = "stac",
    .open = open_source,
    .close = close_source,
    .describe = describe,
    .answer_items = answer_items,
    .answer_item = answer_item,
    .answer_value = answer_value,
};
