/* scene.h - the files of one reading, and their values at the pixels of a cut */
#ifndef SERVER_WORKER_RASTER_SCENE_H
#define SERVER_WORKER_RASTER_SCENE_H

#include <math.h>

#include "server/worker/raster/cut.h"

#define BANDS_MAX 3
#define ROUNDING_SHARE 1e-6 /* of an offset; some have passed through a float */

struct scene_file {
    struct geotiff geotiff;
    struct grid grid;
};

/* It must not move. Files are opened when they are needed, and each only once. */
struct scene {
    const struct reading *reading;
    bool is_picture; /* overviews will do */
    struct allowance allowance;
    OGRSpatialReferenceH wgs84;
    struct scene_file files[BANDS_MAX + 1];
    size_t file_count;

    /* After scene_read, for each pixel of the cut. NaN: it is not wanted, not clear or has no data. */
    double *values[BANDS_MAX];
    bool has_bytes; /* the bands have 8 bits */
    bool has_slot;
};

/* One that has failed has to be closed too. */
int scene_open(struct scene *scene, const struct reading *reading, bool is_picture, struct problem *problem);
void scene_close(struct scene *scene);
#define AUTO_SCENE __attribute__((cleanup(scene_close)))

int scene_first_grid(struct scene *scene, const struct grid **grid, struct problem *problem);
/* Once, for a cut that is not empty. */
int scene_read(struct scene *scene, const struct cut *cut, struct problem *problem);

static inline size_t scene_band_count(enum formula formula)
{
    return formula == FORMULA_BAND ? 1 : formula == FORMULA_COLOR ? 3 : 2;
}

/* The formula at a pixel; not finite if that is not clear. */
static inline double scene_result(const struct scene *scene, size_t i)
{
    if (scene->reading->formula == FORMULA_BAND)
        return scene->values[0][i];
    const struct band *bands = scene->reading->bands;
    double a = scene->values[0][i], b = scene->values[1][i];
    /* Where the offsets cancel the numbers, rounding leaves a sum like 1e-17 in place of 0. */
    bool is_sum_zero = fabs(a + b) <= ROUNDING_SHARE * (fabs(bands[0].offset) + fabs(bands[1].offset));
    return is_sum_zero ? NAN : (a - b) / (a + b);
}

#endif
