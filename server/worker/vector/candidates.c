/* candidates.c - the ids that a file's spatial index gives for a box, see walk.h */
#include "server/worker/vector/walk.h"

#include <cpl_string.h>

#include "common/base/array.h"
#include "common/base/buffer.h"
#include "common/base/cleanup.h"

#define KEPT_IDS_MIN 32                /* fewer are found again at little cost */
#define KEPT_IDS_MAX ((size_t)4 << 20) /* in all lists but the newest */

void candidates_release(struct candidates **candidates)
{
    struct candidates *list = STEAL(*candidates);
    if (list && atomic_fetch_sub(&list->references, 1) == 1) {
        free(list->ids);
        free(list);
    }
}

size_t candidates_seek(const struct candidates *candidates, int64_t id)
{
    size_t low = 0;
    for (size_t high = candidates->count; low < high;) {
        size_t middle = low + (high - low) / 2;
        if (candidates->ids[middle] < id)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

/* ---- Asking the index ---- */

static int add_id(struct candidates *list, int64_t id, struct problem *problem)
{
    if (!ARRAY_RESERVE(list->ids, list->capacity, list->count + 1))
        return problem_no_memory(problem);
    list->ids[list->count++] = id;
    return 0;
}

static int add_ids(struct candidates *list, OGRLayerH features, bool is_in_field, const struct walk *walk,
                   struct problem *problem)
{
    for (;;) {
        AUTO_FEATURE OGRFeatureH feature = NULL;
        int status = layer_read_next(features, &feature, problem);
        if (!feature)
            return status;
        int64_t id = is_in_field ? OGR_F_GetFieldAsInteger64(feature, 0) : OGR_F_GetFID(feature);
        if (add_id(list, id, problem) || walk_check_time(walk, problem))
            return problem->status;
    }
}

/* The R*Tree alone (OGC 12-128, annex F.3), since a spatial filter would read each feature. The ids are asked for as
 * text, or else GDAL takes the width of all from the first one. */
static int ask_geopackage(struct candidates *list, struct layer *layer, const OGREnvelope *rectangle,
                          const struct walk *walk, struct problem *problem)
{
    char *table = CPLEscapeString(OGR_L_GetName(layer->features), -1, CPLES_SQLI);
    char *column = CPLEscapeString(OGR_L_GetGeometryColumn(layer->features), -1, CPLES_SQLI);
    AUTO_BUFFER struct buffer query = { 0 };
    buffer_printf(&query,
                  "SELECT CAST(id AS TEXT) FROM \"rtree_%s_%s\" "
                  "WHERE maxx >= %.17g AND minx <= %.17g AND maxy >= %.17g AND miny <= %.17g",
                  table, column, rectangle->MinX, rectangle->MaxX, rectangle->MinY, rectangle->MaxY);
    CPLFree(table);
    CPLFree(column);
    if (query.failed)
        return problem_no_memory(problem);
    OGRLayerH result = GDALDatasetExecuteSQL(layer->dataset, query.data, NULL, NULL);
    if (!result)
        return dataset_explain(NULL, "the file's spatial index is damaged", problem);
    int status = add_ids(list, result, true, walk, problem);
    GDALDatasetReleaseResultSet(layer->dataset, result);
    return status;
}

static int ask_with_filter(struct candidates *list, struct layer *layer, const OGREnvelope *rectangle,
                           const struct walk *walk, struct problem *problem)
{
    OGR_L_SetSpatialFilterRect(layer->features, rectangle->MinX, rectangle->MinY, rectangle->MaxX, rectangle->MaxY);
    OGR_L_ResetReading(layer->features);
    int status = add_ids(list, layer->features, false, walk, problem);
    OGR_L_SetSpatialFilter(layer->features, NULL);
    return status;
}

/* ---- Keeping lists ---- */

/* Overwrites the list at `index`. */
static void put_first(struct kept_candidates *kept, size_t index, struct candidates *list)
{
    for (; index; index--)
        kept->lists[index] = kept->lists[index - 1];
    kept->lists[0] = list;
    atomic_fetch_add(&list->references, 1);
}

static bool is_same_box(const struct box *a, const struct box *b)
{
    return a->west == b->west && a->south == b->south && a->east == b->east && a->north == b->north;
}

static struct candidates *recall(struct kept_candidates *kept, const struct box *box)
{
    struct candidates *list = NULL;
    LOCK_SCOPE(&kept->mutex);
    for (size_t i = 0; !list && i < kept->count; i++)
        if (is_same_box(&kept->lists[i]->box, box))
            put_first(kept, i, list = kept->lists[i]);
    return list;
}

static void keep(struct kept_candidates *kept, struct candidates *list)
{
    LOCK_SCOPE(&kept->mutex);
    size_t staying = 0;
    for (size_t ids = 0; staying < kept->count && staying < KEPT_LISTS_MAX - 1; staying++)
        if ((ids += kept->lists[staying]->count) > KEPT_IDS_MAX)
            break;
    while (kept->count > staying)
        candidates_release(&kept->lists[--kept->count]);
    put_first(kept, kept->count++, list);
}

void candidates_clear_kept(struct kept_candidates *kept)
{
    while (kept->count)
        candidates_release(&kept->lists[--kept->count]);
}

int candidates_find(struct kept_candidates *kept, struct layer *layer, const struct walk *walk,
                    const OGREnvelope *rectangles, size_t rectangle_count, struct candidates **candidates,
                    struct problem *problem)
{
    if ((*candidates = recall(kept, walk->box)))
        return 0;
    AUTO_CANDIDATES struct candidates *list = malloc(sizeof *list);
    if (!list)
        return problem_no_memory(problem);
    *list = (struct candidates){ .box = *walk->box, .references = 1 };
    for (size_t i = 0; i < rectangle_count; i++)
        if ((layer->is_geopackage ? ask_geopackage : ask_with_filter)(list, layer, &rectangles[i], walk, problem))
            return problem->status;
    list->count = array_sort_unique(list->ids, list->count, sizeof *list->ids, compare_int64);
    if (list->count >= KEPT_IDS_MIN)
        keep(kept, list);
    *candidates = STEAL(list);
    return 0;
}
