/* recipe.h - what a source's settings and its preset say: which scenes count, and what is computed of their bands */
#ifndef SERVER_WORKER_STAC_RECIPE_H
#define SERVER_WORKER_STAC_RECIPE_H

#include <json-c/json.h>

#include "server/worker/raster/raster.h"
#include "server/worker/stac/presets.h"

#define MEASURES_MAX 32
#define RECIPE_BANDS_MAX 32
#define MEASURE_BANDS_MAX 3

struct measure {
    const char *name;
    enum formula formula;
    size_t bands[MEASURE_BANDS_MAX]; /* indexes into the recipe's */
    size_t band_count;
};

/* Its texts last as long as it and the entry do. Numbers that were not given are NAN. */
struct recipe {
    const struct preset *preset; /* or NULL */
    const char *collection;
    struct measure measures[MEASURES_MAX];
    size_t measure_count;
    const char *bands[RECIPE_BANDS_MAX]; /* the names that measures and mask have for assets, each once */
    size_t band_count;
    bool has_mask;
    size_t mask_band;
    struct mask mask; /* without its URL */
    double scale, offset, nodata, cloud_cover_max;
    int64_t timeout_ms;

    json_object *preset_keys;
};

/* The problem's `where` is the key. A recipe that has failed has to be cleared too. */
int recipe_read(json_object *entry, struct recipe *recipe, struct problem *problem);
void recipe_clear(struct recipe *recipe);

/* NULL if there is none of this name. */
const struct measure *recipe_find_measure(const struct recipe *recipe, const char *name);

const char *formula_name(enum formula formula);

#endif
