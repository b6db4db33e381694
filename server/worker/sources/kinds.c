/* kinds.c - the kinds of sources that this worker is built with, see sources.h */
#include "server/worker/sources/sources.h"

#include <string.h>

#ifdef HAVE_GDAL

#include "server/worker/gdal/dataset.h"

static const struct source_kind *const kinds[] = {
    &vector_kind,
    &stac_kind,
    NULL,
};

int kinds_set_up(struct problem *problem)
{
    return dataset_set_up(problem);
}

void kinds_tear_down(void)
{
    dataset_tear_down();
}

int kinds_find(const char *name, const struct source_kind **kind, struct problem *problem)
{
    for (size_t i = 0; (*kind = kinds[i]); i++)
        if (!strcmp(name, (*kind)->name))
            return 0;
    return problem_invalid(problem, "kind", "expected `vector` or `stac`");
}

#else

static int refuse(struct problem *problem)
{
    return problem_set(problem, 501, "no_gdal",
                       "this worker is built without GDAL, which sources need: apt-get install libgdal-dev, build "
                       "and install memories again, and deploy with the new installation");
}

static int open_nothing(const struct source_settings *settings, const struct source_surroundings *surroundings,
                        void **source, struct problem *problem)
{
    return 0;
}

static void close_nothing(void *source)
{
}

static int describe_nothing(void *source, struct buffer *members, struct problem *problem)
{
    return refuse(problem);
}

static int refuse_request(void *source, struct request *request)
{
    return refuse(&request->problem);
}

static int refuse_item(void *source, struct request *request, const char *id)
{
    return refuse(&request->problem);
}

static const struct source_kind absent_kind = {
    .open = open_nothing,
    .close = close_nothing,
    .describe = describe_nothing,
    .answer_items = refuse_request,
    .answer_item = refuse_item,
    .answer_value = refuse_item,
};

int kinds_set_up(struct problem *problem)
{
    return 0;
}

void kinds_tear_down(void)
{
}

int kinds_find(const char *name, const struct source_kind **kind, struct problem *problem)
{
    *kind = &absent_kind;
    return 0;
}

#endif
