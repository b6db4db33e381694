/*
 * presets.c - Sentinel-2 Level-2A and Landsat Collection 2 Level-2, see recipe.h
 *
 * Sentinel-2's classes 4, 5 and 6 are vegetation, bare ground and water. Landsat's bits 0 to 4 are fill, the edge of a
 * cloud, cirrus, cloud and shadow.
 */
#include "server/worker/stac/recipe.h"

#include <string.h>
#include <strings.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"

#define SENTINEL_REFLECTANCE 0.0001, -0.1, true
#define LANDSAT_REFLECTANCE 0.0000275, -0.2, false
#define LANDSAT_KELVIN 0.00341802, 149, false

#define DIFFERENCE(name, a, b) "'" name "': {'formula': 'normalized_difference', 'bands': ['" a "', '" b "']}, "
#define COLOR "'color': {'formula': 'color', 'bands': ['red', 'green', 'blue']}"

static const struct preset_band sentinel_bands[] = {
    { "coastal", NULL, "B01", NULL, SENTINEL_REFLECTANCE },
    { "blue", NULL, "B02", NULL, SENTINEL_REFLECTANCE },
    { "green", NULL, "B03", NULL, SENTINEL_REFLECTANCE },
    { "red", NULL, "B04", NULL, SENTINEL_REFLECTANCE },
    { "rededge1", "rededge071", "B05", NULL, SENTINEL_REFLECTANCE },
    { "rededge2", "rededge075", "B06", NULL, SENTINEL_REFLECTANCE },
    { "rededge3", "rededge078", "B07", NULL, SENTINEL_REFLECTANCE },
    { "nir", NULL, "B08", NULL, SENTINEL_REFLECTANCE },
    { "nir08", NULL, "B8A", NULL, SENTINEL_REFLECTANCE },
    { "nir09", NULL, "B09", NULL, SENTINEL_REFLECTANCE },
    { "swir16", NULL, "B11", NULL, SENTINEL_REFLECTANCE },
    { "swir22", NULL, "B12", NULL, SENTINEL_REFLECTANCE },
    { 0 },
};

static const struct preset_band landsat_bands[] = {
    { "coastal", NULL, "SR_B1", NULL, LANDSAT_REFLECTANCE },
    { "blue", NULL, "SR_B2", "SR_B1", LANDSAT_REFLECTANCE },
    { "green", NULL, "SR_B3", "SR_B2", LANDSAT_REFLECTANCE },
    { "red", NULL, "SR_B4", "SR_B3", LANDSAT_REFLECTANCE },
    { "nir08", "nir", "SR_B5", "SR_B4", LANDSAT_REFLECTANCE },
    { "swir16", NULL, "SR_B6", "SR_B5", LANDSAT_REFLECTANCE },
    { "swir22", NULL, "SR_B7", "SR_B7", LANDSAT_REFLECTANCE },
    { "lwir11", "lwir", "ST_B10", "ST_B6", LANDSAT_KELVIN },
    { 0 },
};

/* json-c takes single quotes. */
/* clang-format off */
static const struct preset presets[] = {
    {
        .name = "sentinel-2",
        .keys = "{'collection': 'sentinel-2-c1-l2a', 'mask': {'asset': 'scl', 'classes': [4, 5, 6]}, 'measures': {"
                DIFFERENCE("ndvi", "nir", "red")
                DIFFERENCE("ndwi", "green", "nir")
                DIFFERENCE("ndmi", "nir08", "swir16")
                DIFFERENCE("nbr", "nir08", "swir22")
                COLOR "}}",
        .bands = sentinel_bands,
        .nodata = 0,
    },
    {
        .name = "landsat",
        .keys = "{'collection': 'landsat-c2-l2', 'mask': {'asset': 'qa_pixel', 'bits': [0, 1, 2, 3, 4]}, 'measures': {"
                DIFFERENCE("ndvi", "nir08", "red")
                DIFFERENCE("ndwi", "green", "nir08")
                DIFFERENCE("ndmi", "nir08", "swir16")
                DIFFERENCE("nbr", "nir08", "swir22")
                "'temperature': {'formula': 'band', 'bands': ['lwir11']}, "
                COLOR "}}",
        .bands = landsat_bands,
        .nodata = 0,
    },
};
/* clang-format on */

const struct preset *preset_find(const char *name)
{
    return ARRAY_FIND(presets, ARRAY_COUNT(presets), name, name);
}

/* Also with an ending, as in SR_B4.TIF and B04_10m. */
static bool is_called(const char *name, const char *known)
{
    return known && !strncasecmp(name, known, strlen(known)) && strchr("._-", name[strlen(known)]);
}

const struct preset_band *preset_find_band(const struct preset *preset, const char *name, bool is_older_landsat)
{
    for (const struct preset_band *band = preset ? preset->bands : NULL; band && band->name; band++)
        if (is_called(name, band->name) || is_called(name, band->other_name) ||
            is_called(name, is_older_landsat ? band->older_number : band->number))
            return band;
    return NULL;
}
