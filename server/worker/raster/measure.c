/* measure.c - the statistics of a measure over a place, see raster.h */
#include <math.h>
#include <sys/param.h>

#include "server/worker/raster/scene.h"

static void summarize(const struct scene *scene, const struct cut *cut, struct statistics *statistics)
{
    const double *first = scene->values[0], *last = scene->values[scene_band_count(scene->reading->formula) - 1];
    double sum = 0, squares = 0, minimum = INFINITY, maximum = -INFINITY;
    for (size_t i = 0; i < cut->count; i++) {
        double result = scene_result(scene, i);
        statistics->pixels += !cut->is_wanted || cut->is_wanted[i];
        if (!isfinite(result))
            continue;
        statistics->clear++;
        statistics->negative += first[i] < 0 || last[i] < 0;
        sum += result;
        minimum = MIN(minimum, result);
        maximum = MAX(maximum, result);
    }
    if (!statistics->clear)
        return;
    double mean = sum / (double)statistics->clear;
    for (size_t i = 0; i < cut->count; i++) {
        double result = scene_result(scene, i);
        if (isfinite(result))
            squares += (result - mean) * (result - mean);
    }
    statistics->mean = mean;
    statistics->deviation = sqrt(squares / (double)statistics->clear);
    statistics->minimum = minimum;
    statistics->maximum = maximum;
}

int raster_measure(const struct reading *reading, struct statistics *statistics, struct problem *problem)
{
    *statistics = (struct statistics){ 0 };
    if (reading->formula == FORMULA_COLOR)
        return problem_invalid(
            problem, "measure",
            "a measure with the formula `color` has no numeric value; request its picture with f=png");
    AUTO_SCENE struct scene scene;
    AUTO_CUT struct cut cut = { 0 };
    const struct grid *grid;
    if (scene_open(&scene, reading, false, problem) || scene_first_grid(&scene, &grid, problem))
        return problem->status;
    if (reading->outline ? cut_outline(grid, reading, scene.wgs84, &cut, statistics, problem)
                         : cut_box(grid, &reading->box, scene.wgs84, &cut, &statistics->window, problem))
        return problem->status;
    if (!cut.count)
        return 0;
    if (scene_read(&scene, &cut, problem))
        return problem->status;
    summarize(&scene, &cut, statistics);
    if (!isfinite(statistics->deviation))
        return problem_set(problem, 502, "bad_source",
                           "the satellite scene has pixel values too large to add up; if they represent missing data, "
                           "set `nodata` to that value in the source's configuration");
    return 0;
}
