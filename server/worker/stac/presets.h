/* presets.h - what is known of a satellite's products, whichever catalogue has them */
#ifndef SERVER_WORKER_STAC_PRESETS_H
#define SERVER_WORKER_STAC_PRESETS_H

#include <stdbool.h>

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

#endif
