/* assets.h - finds the files of the bands that a recipe names among an item's assets */
#ifndef SERVER_WORKER_STAC_ASSETS_H
#define SERVER_WORKER_STAC_ASSETS_H

#include "server/worker/stac/item.h"
#include "server/worker/stac/recipe.h"

struct asset {
    const char *url;                 /* absolute; NULL: the item has no such band */
    const char *other_type;          /* its media type, if that is not GeoTIFF's; otherwise NULL */
    double scale, offset, nodata;    /* as the item has them; or NAN */
    const struct preset_band *known; /* or NULL */
};

struct asset_search {
    const struct recipe *recipe;
    const struct reach *reach; /* chooses among several addresses of one file */
    const char *page_url;      /* where the item was found */
};

/* Gives the scene an asset for each of the recipe's bands. Fails only if memory runs out. */
int assets_find(const struct asset_search *search, const struct item_parts *parts, struct arena *arena,
                struct item *scene, struct problem *problem);

/* ---- calibration.c: decides which scale and offset turn the numbers in a band's file into values ---- */

/* For the recipe's band of this index. *offset_from is a literal that says what has decided the offset. */
struct band calibrate(const struct recipe *recipe, const struct item *scene, size_t index, const char **offset_from);

#endif
