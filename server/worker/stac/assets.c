/*
 * assets.c - finds the assets of bands, see assets.h
 *
 * Catalogues have different keys for one band: `red` (Earth Search), `B04` (Planetary Computer), `B04_10m`
 * (Copernicus), `SR_B4.TIF` (USGS, formerly). They describe it in `eo:bands` and `raster:bands` (STAC 1.0), in `bands`
 * or in the asset itself (1.1), or by an index into the item's `eo:bands` (0.7).
 */
#include "server/worker/stac/assets.h"

#include <ctype.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "common/base/cleanup.h"

#define ASSETS_MAX 500 /* that are looked at in one item */
#define ALTERNATES_MAX 8
#define FIRST_NEWER_LANDSAT 8

enum { HREF, ALTERNATE, TYPE, GSD, BANDS, EO_BANDS, RASTER_BANDS, MEMBER_COUNT };
static const char *const member_names[MEMBER_COUNT] = {
    "href", "alternate", "type", "gsd", "bands", "eo:bands", "raster:bands",
};

/* How an asset fits a band. Later ones are better. */
enum fit { FIT_NONE, FIT_BY_BAND_NAME, FIT_BY_STEM, FIT_BY_OTHER_KEY, FIT_BY_KEY };

struct candidate {
    struct json_span asset, members[MEMBER_COUNT];
    struct word key, stem;              /* "B04_10m", "B04" */
    struct word band_name, common_name; /* empty for a file of several bands */
    double resolution_m;
    bool is_geotiff;
    enum fit fit;
};

/* ---- Choosing an asset ---- */

/* Cuts off an ending such as ".TIF" or "_10m". Returns the metres of the latter; or NAN. */
static double cut_ending(char *key)
{
    char *ending = strrchr(key, '.'), *unit;
    if (ending && !strncasecmp(ending, ".tif", strlen(".tif")))
        *ending = '\0';
    if (!(ending = strrchr(key, '_')) && !(ending = strrchr(key, '-')))
        return NAN;
    double metres = (double)strtoul(ending + 1, &unit, 10);
    if (!isdigit((unsigned char)ending[1]) || strcasecmp(unit, "m"))
        return NAN;
    *ending = '\0';
    return metres;
}

static void read_band_names(struct candidate *candidate, struct json_span item_bands)
{
    struct json_span bands = span_either(candidate->members[EO_BANDS], candidate->members[BANDS]);
    if (span_item(bands, 1).bytes)
        return;
    struct json_span band = span_either(span_item(bands, 0), candidate->asset);
    double index = span_number(band);
    if (index >= 0 && index < ASSETS_MAX)
        band = span_item(item_bands, (size_t)index);
    static const char *const names[] = { "name", "common_name", "eo:common_name" };
    struct json_span values[ARRAY_COUNT(names)];
    span_members(band, names, ARRAY_COUNT(names), values);
    candidate->band_name = span_word(values[0]);
    candidate->common_name = span_word(span_either(values[1], values[2]));
}

static struct candidate read_candidate(struct json_span key, struct json_span asset, struct json_span item_bands)
{
    struct candidate candidate = { .asset = asset, .key = span_name(key), .stem = span_name(key) };
    span_members(asset, member_names, MEMBER_COUNT, candidate.members);
    candidate.resolution_m = cut_ending(candidate.stem.text);
    if (isnan(candidate.resolution_m))
        candidate.resolution_m = span_number(candidate.members[GSD]);
    struct word type = span_word(candidate.members[TYPE]);
    candidate.is_geotiff = !*type.text || strcasestr(type.text, "tif");
    read_band_names(&candidate, item_bands);
    return candidate;
}

static enum fit fit_of(const struct candidate *candidate, const char *name, const struct preset_band *known,
                       bool is_older_landsat)
{
    if (!strcasecmp(candidate->key.text, name))
        return FIT_BY_KEY;
    const char *names[] = {
        name,
        known ? known->name : NULL,
        known ? known->other_name : NULL,
        known ? (is_older_landsat ? known->older_number : known->number) : NULL,
    };
    enum fit best = FIT_NONE;
    for (size_t i = 0; i < ARRAY_COUNT(names); i++) {
        if (!names[i])
            continue;
        if (!strcasecmp(candidate->key.text, names[i]))
            return FIT_BY_OTHER_KEY;
        if (!strcasecmp(candidate->stem.text, names[i]))
            best = FIT_BY_STEM;
        else if (!best && (!strcasecmp(candidate->common_name.text, names[i]) ||
                           !strcasecmp(candidate->band_name.text, names[i])))
            best = FIT_BY_BAND_NAME;
    }
    return best;
}

static bool is_better(const struct candidate *one, const struct candidate *other)
{
    if (!one->fit || !other->fit)
        return one->fit;
    if (one->is_geotiff != other->is_geotiff)
        return one->is_geotiff;
    return one->fit != other->fit ? one->fit > other->fit : one->resolution_m < other->resolution_m;
}

/* Platforms are written like "landsat-7" or "LANDSAT_7", and ids begin like "LE07". */
static bool is_of_older_landsat(const struct item *scene)
{
    const char *name = scene->platform ? scene->platform : scene->id;
    bool is_landsat = !strncasecmp(name, "landsat", strlen("landsat")) || !strncmp(name, "LT0", strlen("LT0")) ||
                      !strncmp(name, "LE0", strlen("LE0"));
    unsigned long number = strtoul(name + strcspn(name, "0123456789"), NULL, 10);
    return is_landsat && number && number < FIRST_NEWER_LANDSAT;
}

/* ---- Reading the chosen one ---- */

/* False if memory runs out. */
static bool read_url(struct json_span href, const char *base, struct arena *arena, const char **url)
{
    return span_text(href, URL_BYTES_MAX, arena, url) && (!*url || (*url = link_resolve(base, *url, arena)));
}

/* Higher is better. */
static int rank_of_url(const char *url, const struct reach *reach)
{
    return !url ? 0 : !link_is_http(url) ? 1 : reach_check(reach, url, &(struct problem){ 0 }) ? 2 : 3;
}

/* Of `href` and those of the extension "alternate-assets". False if memory runs out. */
static bool choose_url(const struct candidate *chosen, const struct reach *reach, const char *base, struct arena *arena,
                       const char **url)
{
    AUTO_ARENA struct arena scratch = { 0 };
    const char *best, *other;
    if (!read_url(chosen->members[HREF], base, &scratch, &best))
        return false;
    struct json_reader alternates = span_enter(chosen->members[ALTERNATE], JSON_KIND_OBJECT);
    struct json_span name, alternate;
    for (int i = 0; i < ALTERNATES_MAX && span_next_member(&alternates, &name, &alternate); i++) {
        if (!read_url(span_member(alternate, "href"), base, &scratch, &other))
            return false;
        if (rank_of_url(other, reach) > rank_of_url(best, reach))
            best = other;
    }
    return !best || (*url = arena_copy(arena, best, strlen(best)));
}

/* In STAC 1.1 a band inherits from its asset, and that from the item's properties. */
static void read_numbers(const struct candidate *chosen, struct json_span properties, struct asset *asset)
{
    static const char *const older_names[] = { "scale", "offset", "nodata" };
    static const char *const names[] = { "raster:scale", "raster:offset", "nodata" };
    const struct json_span places[] = {
        span_item(chosen->members[RASTER_BANDS], 0),
        span_item(chosen->members[BANDS], 0),
        chosen->asset,
        properties,
    };
    double *numbers[] = { &asset->scale, &asset->offset, &asset->nodata };
    for (size_t place = 0; place < ARRAY_COUNT(places); place++) {
        struct json_span values[ARRAY_COUNT(names)];
        span_members(places[place], place ? names : older_names, ARRAY_COUNT(names), values);
        for (size_t i = 0; i < ARRAY_COUNT(names); i++)
            if (isnan(*numbers[i]))
                *numbers[i] = span_number(values[i]);
    }
}

/* Relative addresses begin at the item's own, if it has one that can be fetched. NULL if memory runs out. */
static const char *read_base(struct json_span links, const char *page_url, struct arena *arena)
{
    const char *self;
    if (!read_url(span_member(links_find(links, "self"), "href"), page_url, arena, &self))
        return NULL;
    return self && link_is_http(self) ? self : page_url;
}

/* ---- Items ---- */

static void choose(const struct recipe *recipe, const struct item_parts *parts, bool is_older_landsat,
                   const struct asset *assets, struct candidate *chosen)
{
    struct json_span item_bands = span_member(parts->properties, "eo:bands"), key, asset;
    struct json_reader reader = span_enter(parts->assets, JSON_KIND_OBJECT);
    for (int count = 0; count < ASSETS_MAX && span_next_member(&reader, &key, &asset); count++) {
        struct candidate candidate = read_candidate(key, asset, item_bands);
        for (size_t i = 0; i < recipe->band_count; i++) {
            candidate.fit = fit_of(&candidate, recipe->bands[i], assets[i].known, is_older_landsat);
            if (is_better(&candidate, &chosen[i]))
                chosen[i] = candidate;
        }
    }
}

int assets_find(const struct asset_search *search, const struct item_parts *parts, struct arena *arena,
                struct item *scene, struct problem *problem)
{
    const struct recipe *recipe = search->recipe;
    AUTO_ARENA struct arena scratch = { 0 };
    const char *base = read_base(parts->links, search->page_url, &scratch);
    struct asset *assets = arena_take(arena, recipe->band_count, sizeof *assets);
    if (!base || !assets)
        return problem_no_memory(problem);
    bool is_older_landsat = is_of_older_landsat(scene);
    for (size_t i = 0; i < recipe->band_count; i++)
        assets[i] = (struct asset){ .scale = NAN,
                                    .offset = NAN,
                                    .nodata = NAN,
                                    .known = preset_find_band(recipe->preset, recipe->bands[i], is_older_landsat) };

    struct candidate chosen[RECIPE_BANDS_MAX] = { 0 };
    choose(recipe, parts, is_older_landsat, assets, chosen);
    for (size_t i = 0; i < recipe->band_count; i++) {
        if (!choose_url(&chosen[i], search->reach, base, arena, &assets[i].url) ||
            (!chosen[i].is_geotiff && !span_text(chosen[i].members[TYPE], WORD_BYTES, arena, &assets[i].other_type)))
            return problem_no_memory(problem);
        read_numbers(&chosen[i], parts->properties, &assets[i]);
        scene->bytes += sizeof *assets + (assets[i].url ? strlen(assets[i].url) : 0);
    }
    scene->assets = assets;
    return 0;
}
