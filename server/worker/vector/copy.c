/* copy.c - the features of a file without a spatial index, read once, see map.h */
#include "server/worker/vector/map.h"

#include <fcntl.h>
#include <math.h>
#include <string.h>
#include <sys/mman.h>

#include "common/base/array.h"
#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "common/base/io.h"
#include "common/service/support/problem.h"

#define COPY_GIB_MAX 2
#define COPY_FEATURES_MAX 4000000
#define PIECE_BYTES ((size_t)256 << 10)
#define FEATURES_PER_STRAY_MIN 100 /* with more strays than that, the system is wrong, and not a few features */

/* Rounding to floats keeps the order of numbers, so boxes that meet still do. */
struct rough_box {
    float west, south, east, north;
};

struct entry {
    int64_t id;
    size_t offset; /* of the values and the shape, each with a NUL */
    struct rough_box box;
};

struct copy {
    struct entry *entries; /* sorted by id */
    size_t count, capacity;
    char *texts; /* the file, mapped */
    size_t text_bytes;
};

struct copying {
    struct copy *copy;
    struct layer *layer;
    const struct layer_choice *choice;
    struct contents *contents;
    int fd;
    struct buffer piece, shape;
    size_t stray_count; /* features with a position that is not on Earth */
    size_t first_stray;
    size_t shapeless_count;
    struct problem complaint; /* GDAL drops a geometry that it can't read, and goes on */
};

static const struct box no_box = { INFINITY, INFINITY, -INFINITY, -INFINITY };

static struct rough_box roughen(const struct box *box)
{
    return (struct rough_box){ (float)box->west, (float)box->south, (float)box->east, (float)box->north };
}

/* ---- Copying ---- */

static int cannot_write(const struct copying *copying, struct problem *problem)
{
    return FAIL(problem, "can't write a copy of the features into %s: %m", copying->choice->directory);
}

static int open_file(struct copying *copying, struct problem *problem)
{
    AUTO_BUFFER struct buffer path = { 0 };
    buffer_printf(&path, "%s/features.XXXXXX", copying->choice->directory);
    if (path.failed)
        return problem_no_memory(problem);
    if ((copying->fd = mkostemp(path.data, O_CLOEXEC)) < 0 || unlink(path.data))
        return cannot_write(copying, problem);
    return 0;
}

static int write_piece(struct copying *copying, struct problem *problem)
{
    if (write_all(copying->fd, copying->piece.data, copying->piece.length))
        return cannot_write(copying, problem);
    copying->copy->text_bytes += copying->piece.length;
    copying->piece.length = 0;
    return 0;
}

static int make_room(struct copy *copy, struct problem *problem)
{
    if (copy->count == COPY_FEATURES_MAX || copy->text_bytes >> 30 >= COPY_GIB_MAX)
        return FAIL(problem,
                    "a file without a spatial index is limited to %d features and %d GiB (measured as GeoJSON); "
                    "convert it: ogr2ogr -t_srs EPSG:4326 new.gpkg FILE",
                    COPY_FEATURES_MAX, COPY_GIB_MAX);
    return ARRAY_RESERVE(copy->entries, copy->capacity, copy->count + 1) ? 0 : problem_no_memory(problem);
}

static void widen(struct box *box, const struct box *by)
{
    *box = (struct box){ fmin(box->west, by->west), fmin(box->south, by->south), fmax(box->east, by->east),
                         fmax(box->north, by->north) };
}

static struct box box_around(const char *shape)
{
    struct box box = no_box, bounds[2];
    for (size_t i = 0, count = *shape ? place_bounds(shape, bounds) : 0; i < count; i++)
        widen(&box, &bounds[i]);
    return box;
}

static int add_feature(struct copying *copying, OGRFeatureH feature, struct problem *problem)
{
    struct copy *copy = copying->copy;
    struct buffer *piece = &copying->piece, *shape = &copying->shape;
    if (make_room(copy, problem))
        return problem->status;
    if (!shape_write(shape, feature, &copying->layer->projection) && !copying->stray_count++)
        copying->first_stray = copy->count;
    if (shape->failed)
        return problem_no_memory(problem);
    copying->shapeless_count += !shape->length;
    struct box box = box_around(shape->data);
    widen(&copying->contents->box, &box);
    copy->entries[copy->count++] =
        (struct entry){ OGR_F_GetFID(feature), copy->text_bytes + piece->length, roughen(&box) };

    fields_add_values(piece, &copying->contents->fields, feature);
    buffer_add_bytes(piece, "", 1);
    buffer_add_bytes(piece, shape->data, shape->length + 1);
    if (piece->failed)
        return problem_no_memory(problem);
    return piece->length < PIECE_BYTES ? 0 : write_piece(copying, problem);
}

static int add_features(struct copying *copying, struct problem *problem)
{
    const atomic_bool *is_cancelled = copying->choice->is_cancelled;
    OGR_L_ResetReading(copying->layer->features);
    while (!is_cancelled || !*is_cancelled) {
        AUTO_FEATURE OGRFeatureH feature = NULL;
        if (layer_read_next(copying->layer->features, &feature, problem))
            return problem->status;
        if (!feature)
            return write_piece(copying, problem);
        if (CPLGetLastErrorType() >= CE_Failure && !copying->complaint.status)
            dataset_explain(NULL, "the file has geometries that can't be read", &copying->complaint);
        if (add_feature(copying, feature, problem))
            return problem->status;
    }
    return FAIL(problem, "the worker is stopping");
}

static int check_strays(const struct copying *copying, struct problem *problem)
{
    if (copying->complaint.status && copying->shapeless_count * FEATURES_PER_STRAY_MIN > copying->copy->count)
        return FAIL(problem, "%s", copying->complaint.message);
    if (copying->stray_count * FEATURES_PER_STRAY_MIN <= copying->copy->count)
        return 0;
    return FAIL(problem,
                "%zu of %zu features have coordinates that are not on Earth, starting with feature number "
                "%zu; put the longitude or easting first in each position, or set `crs` if the file's "
                "reference system is wrong",
                copying->stray_count, copying->copy->count, copying->first_stray + 1);
}

static int map_file(struct copying *copying, struct problem *problem)
{
    struct copy *copy = copying->copy;
    char *texts = copy->count ? mmap(NULL, copy->text_bytes, PROT_READ, MAP_SHARED, copying->fd, 0) : NULL;
    if (texts == MAP_FAILED)
        return FAIL(problem, "can't map the copy of the features into memory: %m");
    copy->texts = texts;
    return 0;
}

static int compare_ids(const void *one, const void *other)
{
    const struct entry *a = one, *b = other;
    return (a->id > b->id) - (a->id < b->id);
}

static int compare_offsets(const void *one, const void *other)
{
    const struct entry *a = one, *b = other;
    return (a->offset > b->offset) - (a->offset < b->offset);
}

static bool do_ids_rise(const struct copy *copy)
{
    for (size_t i = 1; i < copy->count; i++)
        if (copy->entries[i - 1].id >= copy->entries[i].id)
            return false;
    return true;
}

/* GeoJSON may have any ids. If one comes twice, all features are numbered from 0. */
static void sort_entries(struct copy *copy)
{
    if (!do_ids_rise(copy))
        qsort(copy->entries, copy->count, sizeof *copy->entries, compare_ids);
    if (do_ids_rise(copy))
        return;
    qsort(copy->entries, copy->count, sizeof *copy->entries, compare_offsets);
    for (size_t i = 0; i < copy->count; i++)
        copy->entries[i].id = (int64_t)i;
}

int copy_create(struct layer *layer, const struct layer_choice *choice, struct contents *contents, struct copy **result,
                struct problem *problem)
{
    struct copy *copy = calloc(1, sizeof *copy);
    if (!copy)
        return problem_no_memory(problem);
    struct copying copying = { .copy = copy, .layer = layer, .choice = choice, .contents = contents, .fd = -1 };
    contents->box = no_box;
    bool has_failed = open_file(&copying, problem) || add_features(&copying, problem) ||
                      check_strays(&copying, problem) || map_file(&copying, problem);
    cleanup_fd(&copying.fd);
    buffer_clear(&copying.piece);
    buffer_clear(&copying.shape);
    if (has_failed) {
        copy_destroy(copy);
        return problem->status;
    }
    sort_entries(copy);
    contents->count = (int64_t)copy->count;
    contents->has_box = contents->box.west <= contents->box.east;
    *result = copy;
    return 0;
}

void copy_destroy(struct copy *copy)
{
    if (!copy)
        return;
    if (copy->texts)
        munmap(copy->texts, copy->text_bytes);
    free(copy->entries);
    free(copy);
}

/* ---- Walking ---- */

/* The index of the first entry whose id is not less than this one. */
static size_t seek(const struct copy *copy, int64_t id)
{
    size_t low = 0;
    for (size_t high = copy->count; low < high;) {
        size_t middle = low + (high - low) / 2;
        if (copy->entries[middle].id < id)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static bool meet(const struct rough_box *a, const struct rough_box *b)
{
    return (a->west <= b->east) & (a->east >= b->west) & (a->south <= b->north) & (a->north >= b->south);
}

int copy_walk(const struct copy *copy, struct walk *walk, struct problem *problem)
{
    struct box parts[2] = { no_box, no_box };
    if (walk->box)
        box_split(walk->box, parts);
    struct rough_box one = roughen(&parts[0]), other = roughen(&parts[1]);
    for (size_t i = seek(copy, walk->first_id); i < copy->count && !walk->is_over; i++) {
        const struct entry *entry = &copy->entries[i];
        if (entry->id > walk->last_id)
            break;
        if (walk->box && !meet(&entry->box, &one) && !meet(&entry->box, &other))
            continue;
        const char *values = copy->texts + entry->offset;
        if (walk_admits_values(walk, values))
            walk_offer(walk, &(struct row){ entry->id, values, values + strlen(values) + 1 });
        if (walk_check_time(walk, problem))
            return problem->status;
    }
    return 0;
}
