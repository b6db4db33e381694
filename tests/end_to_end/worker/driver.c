/*
 * driver.c - calls the worker's lower floors for guard.py and rasters.py, with limits that no client could choose
 *
 * Each line of its input is a JSON object, whose "call" names a function below. Each gets one line of JSON in return.
 */
#include <cpl_vsi.h>
#include <ogr_srs_api.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/json.h"
#include "server/worker/fetch/fetch.h"
#include "server/worker/gdal/dataset.h"
#include "server/worker/raster/raster.h"

#define TIMEOUT_MS 300000

struct call {
    json_object *asked, *result;
    struct reach reach;
    int64_t deadline_ms;
    struct problem problem;
};

static const char *text_of(json_object *object, const char *key)
{
    return json_object_get_string(json_get(object, key));
}

static double number_at(json_object *array, size_t index)
{
    return json_object_get_double(json_object_array_get_idx(array, index));
}

static int call_fetch(struct call *call)
{
    AUTO_BUFFER struct buffer body = { 0 };
    if (text_of(call->asked, "body"))
        buffer_add(&body, text_of(call->asked, "body"));
    AUTO_FETCH struct fetch fetch = {
        .reach = &call->reach,
        .url = text_of(call->asked, "url"),
        .body = body.data ? &body : NULL,
        .bearer = text_of(call->asked, "bearer"),
        .offset = json_get_int(call->asked, "offset", 0),
        .count = json_get_int(call->asked, "count", 0),
        .deadline_ms = call->deadline_ms,
        .silence_ms = json_get_int(call->asked, "silence_ms", 0),
        .bytes_max = (size_t)json_get_int(call->asked, "bytes_max", 1 << 20),
    };
    int status = fetch_all(&fetch, &call->problem);
    json_set_int(call->result, "status", fetch.status);
    json_set_int(call->result, "total_bytes", fetch.total_bytes);
    json_set_string(call->result, "reply", fetch.reply.data ? fetch.reply.data : "");
    return status;
}

static struct reading reading_of(struct call *call)
{
    json_object *bands = json_get(call->asked, "bands"), *box = json_get(call->asked, "bbox");
    json_object *nodata = json_get(call->asked, "nodata"), *scale = json_get(call->asked, "scale");
    static const enum formula by_count[] = { FORMULA_BAND, FORMULA_NORMALIZED_DIFFERENCE, FORMULA_COLOR };
    struct reading reading = {
        .formula = by_count[json_count(bands) - 1],
        .mask = { text_of(call->asked, "mask"), (uint64_t)json_get_int(call->asked, "classes", 0),
                  (uint32_t)json_get_int(call->asked, "bits", 0) },
        .box = { number_at(box, 0), number_at(box, 1), number_at(box, 2), number_at(box, 3) },
        .reach = &call->reach,
        .deadline_ms = call->deadline_ms,
    };
    for (size_t i = 0; i < json_count(bands); i++)
        reading.bands[i] = (struct band){
            .url = json_object_get_string(json_object_array_get_idx(bands, i)),
            .scale = scale ? json_object_get_double(scale) : 1,
            .offset = json_object_get_double(json_get(call->asked, "offset")),
            .has_nodata = nodata != NULL,
            .nodata = json_object_get_double(nodata),
        };
    return reading;
}

static int call_measure(struct call *call)
{
    struct reading reading = reading_of(call);
    struct statistics is;
    AUTO_ARENA struct arena arena = { 0 };
    const char *place = text_of(call->asked, "place");
    if ((place && outline_read(place, &arena, &reading.outline, &call->problem)) ||
        raster_measure(&reading, &is, &call->problem))
        return call->problem.status;
    json_set_int(call->result, "pixels", is.pixels);
    json_set_int(call->result, "clear", is.clear);
    json_set_int(call->result, "negative", is.negative);
    json_object *window = json_set_new_array(call->result, "window");
    const int numbers[] = { is.window.column, is.window.row, is.window.width, is.window.height };
    for (size_t i = 0; i < ARRAY_COUNT(numbers); i++)
        json_add(window, json_object_new_int(numbers[i]));
    json_set(call->result, "mean", json_object_new_double(is.mean));
    json_set(call->result, "deviation", json_object_new_double(is.deviation));
    json_set(call->result, "minimum", json_object_new_double(is.minimum));
    json_set(call->result, "maximum", json_object_new_double(is.maximum));
    return 0;
}

static int call_draw(struct call *call)
{
    struct reading reading = reading_of(call);
    AUTO_BUFFER struct buffer png = { 0 };
    if (raster_draw(&reading, (int)json_get_int(call->asked, "size", 0), &png, &call->problem))
        return call->problem.status;
    FILE *file = fopen(text_of(call->asked, "path"), "we");
    if (!file || !fwrite(png.data, png.length, 1, file) || fclose(file))
        abort();
    return 0;
}

static int call_open_vector(struct call *call)
{
    AUTO_DATASET GDALDatasetH dataset = NULL;
    return dataset_open_vector(text_of(call->asked, "path"), &dataset, &call->problem);
}

/* What a driver of GDAL could do with a name that it has found in a file. */
static int call_open_as_gdal(struct call *call)
{
    VSILFILE *file = VSIFOpenL(text_of(call->asked, "path"), "rb");
    json_set_bool(call->result, "is_open", file);
    if (file)
        VSIFCloseL(file);
    return 0;
}

static int call_describe_gdal(struct call *call)
{
    json_object *drivers = json_set_new_array(call->result, "drivers");
    for (int i = 0; i < GDALGetDriverCount(); i++)
        json_add_string(drivers, GDALGetDriverShortName(GDALGetDriver(i)));
    json_set_bool(call->result, "has_proj_network", OSRGetPROJEnableNetwork());
    return 0;
}

static size_t texts_of(json_object *array, const char **texts, size_t room)
{
    size_t count = 0;
    for (; count < json_count(array) && count < room; count++)
        texts[count] = json_object_get_string(json_object_array_get_idx(array, count));
    return count;
}

static void answer(const char *line)
{
    static const struct {
        const char *name;
        int (*function)(struct call *call);
    } calls[] = {
        { "fetch", call_fetch },
        { "measure", call_measure },
        { "draw", call_draw },
        { "open_vector", call_open_vector },
        { "open_as_gdal", call_open_as_gdal },
        { "describe_gdal", call_describe_gdal },
    };
    AUTO_JSON json_object *asked = json_tokener_parse(line), *result = json_object_new_object();
    const char *prefixes[4], *addresses[4];
    struct call call = {
        .asked = asked,
        .result = result,
        .reach = { prefixes, texts_of(json_get(asked, "prefixes"), prefixes, ARRAY_COUNT(prefixes)), addresses,
                   texts_of(json_get(asked, "addresses"), addresses, ARRAY_COUNT(addresses)),
                   text_of(asked, "authority") },
        .deadline_ms = clock_monotonic_ms() + json_get_int(asked, "timeout_ms", TIMEOUT_MS),
    };
    for (size_t i = 0; i < ARRAY_COUNT(calls); i++) {
        if (strcmp(calls[i].name, text_of(asked, "call")) || !calls[i].function(&call))
            continue;
        AUTO_BUFFER struct buffer error = { 0 };
        buffer_printf(&error, "%d %s: %s", call.problem.status, call.problem.code, call.problem.message);
        json_set_string(result, "error", error.data);
    }
    puts(json_object_to_json_string_ext(result, JSON_C_TO_STRING_PLAIN));
    fflush(stdout);
}

static void interrupt(int number)
{
    fetch_interrupt();
}

int main(void)
{
    struct problem problem;
    if (fetch_set_up(&problem) || dataset_set_up(&problem)) {
        fprintf(stderr, "%s\n", problem.message);
        return EXIT_FAILURE;
    }
    signal(SIGUSR1, interrupt);
    AUTO_FREE char *line = NULL;
    for (size_t room = 0; getline(&line, &room, stdin) > 0;)
        answer(line);
    dataset_tear_down();
    fetch_tear_down();
    return EXIT_SUCCESS;
}
