/* recipe.h - what a source's settings and its preset say: which scenes count, and what is computed of their bands */
#ifndef SERVER_WORKER_STAC_RECIPE_H
#define SERVER_WORKER_STAC_RECIPE_H

#include <json-c/json.h>

#include "server/worker/raster/raster.h"

/* ---- presets.c: what is known of a satellite's products, whichever catalogue has them ---- */

#define PRESET_NAMES "sentinel-2 and landsat"

struct preset_band {
    const char *name;         /* the common name of STAC's extension "eo" */
    const char *other_name;   /* or NULL */
    const char *number;       /* as the product's own files have it */
    const char *older_number; /* on Landsat 4 to 7, where the same numbers mean other bands; NULL: there is none */
    double scale, offset;
    bool has_baseline_offset; /* the offset is that of Sentinel-2 since the processing baseline 04.00 */
};

struct preset {
    const char *name;
    const char *keys; /* JSON: the keys of a source that it gives */
    const struct preset_band *bands;
    double nodata;
};

/* NULL if there is none of this name. */
const struct preset *preset_find(const char *name);

/* By any of its names. NULL if there is none, or no preset. */
const struct preset_band *preset_find_band(const struct preset *preset, const char *name, bool is_older_landsat);

/* ---- recipe.c ---- */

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
