/* recipe.c - reads the keys of a source of the kind stac, see recipe.h */
#include "server/worker/stac/recipe.h"

#include <math.h>
#include <string.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "server/worker/settings/settings.h"

#define CLASS_MAX 63
#define BIT_MAX 31
#define MS_PER_S 1000

static const struct {
    const char *name;
    size_t band_count;
} formulas[] = {
    [FORMULA_BAND] = { "band", 1 },
    [FORMULA_NORMALIZED_DIFFERENCE] = { "normalized_difference", 2 },
    [FORMULA_COLOR] = { "color", 3 },
};

const char *formula_name(enum formula formula)
{
    return formulas[formula].name;
}

const struct measure *recipe_find_measure(const struct recipe *recipe, const char *name)
{
    return ARRAY_FIND(recipe->measures, recipe->measure_count, name, name);
}

/* NULL unless it is a string with something in it. */
static const char *name_of(json_object *value)
{
    return json_object_is_type(value, json_type_string) && *json_object_get_string(value)
               ? json_object_get_string(value)
               : NULL;
}

static int read_band(json_object *value, const char *where, struct recipe *recipe, size_t *index,
                     struct problem *problem)
{
    const char *name = name_of(value);
    if (!name)
        return problem_invalid(problem, where, "give the key of a STAC asset or the name of a band, such as \"red\"");
    for (*index = 0; *index < recipe->band_count; ++*index)
        if (!strcmp(recipe->bands[*index], name))
            return 0;
    if (recipe->band_count == RECIPE_BANDS_MAX)
        return problem_invalid(problem, where, "a source can use at most %d bands; split it into two sources",
                               RECIPE_BANDS_MAX);
    recipe->bands[recipe->band_count++] = name;
    return 0;
}

static int read_measure(json_object *entry, struct recipe *recipe, struct measure *measure, struct problem *problem)
{
    const char *name = json_get_string(entry, "formula");
    size_t formula = 0;
    while (formula < ARRAY_COUNT(formulas) && !(name && !strcmp(name, formulas[formula].name)))
        formula++;
    if (formula == ARRAY_COUNT(formulas))
        return problem_invalid(problem, "formula",
                               "give one of the formulas `band`, `normalized_difference` and `color`");
    measure->formula = (enum formula)formula;
    measure->band_count = formulas[formula].band_count;

    json_object *bands = json_get(entry, "bands");
    if (json_count(bands) != measure->band_count)
        return problem_invalid(problem, "bands", "the formula %s requires `bands` to be a list of length %zu", name,
                               measure->band_count);
    int status = 0;
    for (size_t i = 0; !status && i < measure->band_count; i++)
        status = read_band(json_object_array_get_idx(bands, i), "bands", recipe, &measure->bands[i], problem);
    return status;
}

/* Adds those whose names are still free. */
static int read_measures(json_object *measures, struct recipe *recipe, struct problem *problem)
{
    if (!measures)
        return 0;
    if (!json_object_is_type(measures, json_type_object))
        return problem_invalid(problem, "measures",
                               "expected an object that maps each measure's name to its `formula` and `bands`");
    json_each_member(measures, name, entry) {
        if (recipe_find_measure(recipe, name))
            continue;
        if (recipe->measure_count == MEASURES_MAX)
            return problem_invalid(problem, "measures",
                                   "a source can have at most %d measures, including the measures of its preset",
                                   MEASURES_MAX);
        struct measure *measure = &recipe->measures[recipe->measure_count++];
        measure->name = name;
        if (read_measure(entry, recipe, measure, problem))
            return problem_within(problem, "measures.%s", name);
    }
    return 0;
}

/* A list of small numbers, as a bit for each. 0 if it is anything else. */
static uint64_t set_of(json_object *list, int64_t most)
{
    uint64_t set = 0;
    json_each(list, value) {
        int64_t number = json_object_is_type(value, json_type_int) ? json_object_get_int64(value) : -1;
        if (number < 0 || number > most)
            return 0;
        set |= UINT64_C(1) << number;
    }
    return set;
}

static int read_mask(json_object *mask, struct recipe *recipe, struct problem *problem)
{
    if (!mask || (json_object_is_type(mask, json_type_boolean) && !json_object_get_boolean(mask)))
        return 0;
    json_object *classes = json_get(mask, "classes"), *bits = json_get(mask, "bits");
    if (!classes == !bits)
        return problem_invalid(
            problem, "mask",
            "set `mask` to an object with `asset` and either `classes` or `bits`, or to false for no mask");
    if (classes && !(recipe->mask.clear_classes = set_of(classes, CLASS_MAX)))
        return problem_invalid(problem, "mask.classes",
                               "list the mask classes that mark clear (usable) pixels, each from 0 to %d", CLASS_MAX);
    if (bits && !(recipe->mask.bad_bits = (uint32_t)set_of(bits, BIT_MAX)))
        return problem_invalid(problem, "mask.bits",
                               "list the mask bits that mark pixels as not clear (unusable), each from 0 to %d",
                               BIT_MAX);
    recipe->has_mask = true;
    return read_band(json_get(mask, "asset"), "mask.asset", recipe, &recipe->mask_band, problem);
}

static int read_number(json_object *entry, const char *key, double *number, struct problem *problem)
{
    json_object *value = json_get(entry, key);
    bool is_number = json_object_is_type(value, json_type_int) || json_object_is_type(value, json_type_double);
    *number = is_number ? json_object_get_double(value) : NAN;
    return value && !isfinite(*number) ? problem_invalid(problem, key, "give a number") : 0;
}

static int read_numbers(json_object *entry, struct recipe *recipe, struct problem *problem)
{
    double timeout_s;
    if (read_number(entry, "scale", &recipe->scale, problem) ||
        read_number(entry, "offset", &recipe->offset, problem) ||
        read_number(entry, "nodata", &recipe->nodata, problem) ||
        read_number(entry, "cloud_cover_max", &recipe->cloud_cover_max, problem) ||
        read_number(entry, "timeout_s", &timeout_s, problem))
        return problem->status;
    if (recipe->scale == 0)
        return problem_invalid(problem, "scale",
                               "a scale of 0 would make all pixels equal; use 1 to leave the pixel values unchanged");
    if (recipe->cloud_cover_max < 0 || recipe->cloud_cover_max > 100)
        return problem_invalid(problem, "cloud_cover_max", "give a percentage from 0 to 100");
    if (timeout_s < 1 || timeout_s * MS_PER_S > SOURCE_TIMEOUT_MS)
        return problem_invalid(problem, "timeout_s", "give a number of seconds from 1 to %d",
                               SOURCE_TIMEOUT_MS / MS_PER_S);
    recipe->timeout_ms = isnan(timeout_s) ? SOURCE_TIMEOUT_MS : (int64_t)(timeout_s * MS_PER_S);
    return 0;
}

static int read_preset(json_object *value, struct recipe *recipe, struct problem *problem)
{
    if (!value)
        return 0;
    if (!name_of(value) || !(recipe->preset = preset_find(name_of(value))))
        return problem_invalid(problem, "preset", "there is no preset \"%.60s\"; the presets are " PRESET_NAMES,
                               json_object_get_string(value));
    recipe->preset_keys = json_tokener_parse(recipe->preset->keys);
    return recipe->preset_keys ? 0 : problem_no_memory(problem);
}

static json_object *own_or_preset(json_object *entry, const struct recipe *recipe, const char *key)
{
    json_object *own = json_get(entry, key);
    return own ? own : json_get(recipe->preset_keys, key);
}

int recipe_read(json_object *entry, struct recipe *recipe, struct problem *problem)
{
    *recipe = (struct recipe){ 0 };
    if (read_preset(json_get(entry, "preset"), recipe, problem) || read_numbers(entry, recipe, problem) ||
        read_measures(json_get(entry, "measures"), recipe, problem) ||
        read_measures(json_get(recipe->preset_keys, "measures"), recipe, problem) ||
        read_mask(own_or_preset(entry, recipe, "mask"), recipe, problem))
        return problem->status;
    if (!(recipe->collection = name_of(own_or_preset(entry, recipe, "collection"))))
        return problem_invalid(
            problem, "collection",
            "set `collection` to the id of one of the STAC catalogue's collections, or set `preset`");
    return 0;
}

void recipe_clear(struct recipe *recipe)
{
    json_object_put(STEAL(recipe->preset_keys));
}
