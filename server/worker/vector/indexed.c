/* indexed.c - features that are read from their file for each request, see map.h */
#include "server/worker/vector/map.h"

#include <cpl_string.h>
#include <inttypes.h>
#include <math.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/condition.h"
#include "common/service/support/problem.h"

/* All are opened at once, since another file may have the path later. */
#define READER_COUNT 4
#define EXTENT_MARGIN_DEGREES 0.1

struct reader {
    struct layer layer;
    bool is_busy;
};

struct indexed {
    const struct contents *contents;
    OGREnvelope extent;
    struct kept_candidates kept;

    pthread_mutex_t mutex;
    pthread_cond_t freed;
    struct reader readers[READER_COUNT];
};

/* One walk, with its reader. */
struct visit {
    struct indexed *indexed;
    struct layer *layer;
    struct walk *walk;
    struct buffer values, shape;
};

/* ---- Opening ---- */

static bool has_index(const struct layer *layer)
{
    return OGR_L_TestCapability(layer->features, OLCFastSpatialFilter) &&
           OGR_L_TestCapability(layer->features, OLCRandomRead);
}

int indexed_open(struct layer *layer, const char *path, const struct layer_choice *choice, struct contents *contents,
                 struct indexed **result, struct problem *problem)
{
    OGREnvelope extent;
    struct box box;
    *result = NULL;
    if (!has_index(layer) || OGR_L_GetExtent(layer->features, &extent, true) != OGRERR_NONE ||
        !projection_find_box(&layer->projection, &extent, &box))
        return 0;
    contents->has_box = true;
    contents->box = box;
    if ((contents->count = OGR_L_GetFeatureCount(layer->features, true)) < 0)
        return dataset_explain(NULL, "the file is damaged", problem);

    struct indexed *indexed = malloc(sizeof *indexed);
    if (!indexed)
        return problem_no_memory(problem);
    *indexed = (struct indexed){
        .contents = contents,
        .extent = extent,
        .kept.mutex = PTHREAD_MUTEX_INITIALIZER,
        .mutex = PTHREAD_MUTEX_INITIALIZER,
        .readers[0].layer = *layer,
    };
    *layer = (struct layer){ 0 };
    condition_init(&indexed->freed);
    for (size_t i = 1; i < READER_COUNT; i++)
        if (layer_open(&indexed->readers[i].layer, path, choice, problem)) {
            indexed_close(indexed);
            return problem->status;
        }
    *result = indexed;
    return 0;
}

void indexed_close(struct indexed *indexed)
{
    if (!indexed)
        return;
    for (size_t i = 0; i < READER_COUNT; i++)
        layer_close(&indexed->readers[i].layer);
    candidates_clear_kept(&indexed->kept);
    pthread_cond_destroy(&indexed->freed);
    free(indexed);
}

/* ---- Readers ---- */

static struct reader *find_idle_reader(struct indexed *indexed)
{
    for (size_t i = 0; i < READER_COUNT; i++)
        if (!indexed->readers[i].is_busy)
            return &indexed->readers[i];
    return NULL;
}

/* NULL at the deadline. */
static struct reader *take_reader(struct indexed *indexed, int64_t deadline_ms)
{
    struct timespec deadline = condition_deadline(deadline_ms - clock_monotonic_ms());
    struct reader *reader;
    LOCK_SCOPE(&indexed->mutex);
    while (!(reader = find_idle_reader(indexed)) &&
           !pthread_cond_timedwait(&indexed->freed, &indexed->mutex, &deadline))
        continue;
    if (reader)
        reader->is_busy = true;
    return reader;
}

static void return_reader(struct indexed *indexed, struct reader *reader)
{
    LOCK_SCOPE(&indexed->mutex);
    reader->is_busy = false;
    pthread_cond_signal(&indexed->freed);
}

/* ---- Walking ---- */

static int offer(struct visit *visit, OGRFeatureH feature, struct problem *problem)
{
    visit->values.length = 0;
    fields_add_values(&visit->values, &visit->indexed->contents->fields, feature);
    if (visit->values.failed)
        return problem_no_memory(problem);
    if (walk_admits_values(visit->walk, visit->values.data)) {
        shape_write(&visit->shape, feature, &visit->layer->projection);
        if (visit->shape.failed)
            return problem_no_memory(problem);
        walk_offer(visit->walk, &(struct row){ OGR_F_GetFID(feature), visit->values.data, visit->shape.data });
    }
    return walk_check_time(visit->walk, problem);
}

static int offer_id(struct visit *visit, int64_t id, struct problem *problem)
{
    AUTO_FEATURE OGRFeatureH feature = NULL;
    int status = layer_read(visit->layer->features, id, &feature, problem);
    return feature ? offer(visit, feature, problem) : status;
}

/* The features of FlatGeobuf are numbered from 0. */
static int walk_numbered(struct visit *visit, struct problem *problem)
{
    const struct walk *walk = visit->walk;
    int64_t id = walk->first_id < 0 ? 0 : walk->first_id;
    for (; id < visit->indexed->contents->count && id <= walk->last_id && !walk->is_over; id++)
        if (offer_id(visit, id, problem))
            return problem->status;
    return 0;
}

static int offer_filtered(struct visit *visit, struct problem *problem)
{
    for (int64_t previous_id = INT64_MIN; !visit->walk->is_over;) {
        AUTO_FEATURE OGRFeatureH feature = NULL;
        int status = layer_read_next(visit->layer->features, &feature, problem);
        if (!feature)
            return status;
        if (OGR_F_GetFID(feature) <= previous_id)
            return FAIL(problem,
                        "the layer is a database view whose ids are not in order; save it as a table in the source's "
                        "file");
        previous_id = OGR_F_GetFID(feature);
        if (offer(visit, feature, problem))
            return problem->status;
    }
    return 0;
}

/* The ids of a GeoPackage are the key of its table, and may have any gaps. */
static int walk_table(struct visit *visit, struct problem *problem)
{
    OGRLayerH features = visit->layer->features;
    char *key = CPLEscapeString(OGR_L_GetFIDColumn(features), -1, CPLES_SQLI);
    AUTO_BUFFER struct buffer filter = { 0 };
    buffer_printf(&filter, "\"%s\" BETWEEN %" PRId64 " AND %" PRId64, key, visit->walk->first_id, visit->walk->last_id);
    CPLFree(key);
    if (filter.failed)
        return problem_no_memory(problem);
    if (OGR_L_SetAttributeFilter(features, filter.data) != OGRERR_NONE)
        return dataset_explain(NULL, "the file is damaged", problem);
    OGR_L_ResetReading(features);
    int status = offer_filtered(visit, problem);
    OGR_L_SetAttributeFilter(features, NULL);
    return status;
}

static int walk_candidates(struct visit *visit, const OGREnvelope *rectangles, size_t count, struct problem *problem)
{
    const struct walk *walk = visit->walk;
    AUTO_CANDIDATES struct candidates *list = NULL;
    if (candidates_find(&visit->indexed->kept, visit->layer, walk, rectangles, count, &list, problem))
        return problem->status;
    size_t at = candidates_seek(list, walk->first_id);
    for (; at < list->count && list->ids[at] <= walk->last_id && !walk->is_over; at++)
        if (offer_id(visit, list->ids[at], problem))
            return problem->status;
    return 0;
}

/* False if nothing is left. */
static bool clip_box(struct box *box, const struct box *to)
{
    *box = (struct box){ fmax(box->west, to->west - EXTENT_MARGIN_DEGREES),
                         fmax(box->south, to->south - EXTENT_MARGIN_DEGREES),
                         fmin(box->east, to->east + EXTENT_MARGIN_DEGREES),
                         fmin(box->north, to->north + EXTENT_MARGIN_DEGREES) };
    return box->west <= box->east && box->south <= box->north;
}

static bool covers(const OGREnvelope *outer, const OGREnvelope *inner)
{
    return outer->MinX <= inner->MinX && outer->MaxX >= inner->MaxX && outer->MinY <= inner->MinY &&
           outer->MaxY >= inner->MaxY;
}

/* Where the index is to be asked for the walk's box. False if it would spare nothing. The extent that a file declares
 * may be out of date, so a box is clipped to it only if the system does not reach so far. */
static bool find_rectangles(const struct visit *visit, OGREnvelope rectangles[2], size_t *count)
{
    const struct projection *projection = &visit->layer->projection;
    struct box parts[2];
    *count = 0;
    for (size_t i = 0, part_count = box_split(visit->walk->box, parts); i < part_count; i++) {
        OGREnvelope *rectangle = &rectangles[*count];
        if (!projection_find_rectangle(projection, &parts[i], rectangle)) {
            if (!clip_box(&parts[i], &visit->indexed->contents->box))
                continue;
            if (!projection_find_rectangle(projection, &parts[i], rectangle))
                return false;
        }
        if (covers(rectangle, &visit->indexed->extent))
            return false;
        ++*count;
    }
    return true;
}

static int walk_layer(struct visit *visit, struct problem *problem)
{
    OGREnvelope rectangles[2];
    size_t count;
    if (visit->walk->box && find_rectangles(visit, rectangles, &count))
        return walk_candidates(visit, rectangles, count, problem);
    return visit->layer->is_geopackage ? walk_table(visit, problem) : walk_numbered(visit, problem);
}

int indexed_walk(struct indexed *indexed, struct walk *walk, struct problem *problem)
{
    struct reader *reader = take_reader(indexed, walk->deadline_ms);
    if (!reader)
        return problem_set(problem, 503, "source_busy", "other requests are reading this source; try again later");
    struct visit visit = { .indexed = indexed, .layer = &reader->layer, .walk = walk };
    int status = walk_layer(&visit, problem);
    return_reader(indexed, reader);
    buffer_clear(&visit.values);
    buffer_clear(&visit.shape);
    return status;
}
