/* query.c - requests for items (STAC API 1.0: Item Search, with the extensions Sort and Query), see query.h */
#include "worker/stac/query.h"

#include <math.h>

#include "worker/stac/links.h"
#include "worker/stac/numbers.h"

#define SECOND_US 1000000
#define MARGIN_DEGREES 1e-6

/* The ids decide between scenes of one time: a catalogue that pages by the keys of its order would skip some. */
#define ORDER_FOR_POST \
    "[{\"field\":\"properties.datetime\",\"direction\":\"desc\"},{\"field\":\"id\",\"direction\":\"desc\"}]"
#define ORDER_FOR_GET "-properties.datetime,-id"

static bool is_point(const struct box *box)
{
    return box->west == box->east && box->south == box->north;
}

/* Not every catalogue takes a box without an area. */
static void add_box(struct buffer *buffer, const struct box *box)
{
    double x = box->west == box->east ? MARGIN_DEGREES : 0, y = box->south == box->north ? MARGIN_DEGREES : 0;
    numbers_add(buffer,
                (double[]){ fmax(box->west - x, -180), fmax(box->south - y, -90), fmin(box->east + x, 180),
                            fmin(box->north + y, 90) },
                4);
}

/* In whole seconds, since catalogues keep times with different precision. Stays empty if both ends are open. */
static void add_period(struct buffer *buffer, struct period period)
{
    char begin[INSTANT_BYTES], end[INSTANT_BYTES];
    bool has_begin = period.begins_us != INT64_MIN &&
                     instant_write(period.begins_us - (period.begins_us % SECOND_US + SECOND_US) % SECOND_US, begin);
    bool has_end = period.ends_us != INT64_MAX &&
                   instant_write(period.ends_us + (SECOND_US - period.ends_us % SECOND_US) % SECOND_US, end);
    if (has_begin || has_end)
        buffer_printf(buffer, "%s/%s", has_begin ? begin : "..", has_end ? end : "..");
}

static void add_cloud_filter(struct buffer *buffer, double cloud_cover_max)
{
    buffer_add(buffer, "{\"eo:cloud_cover\":{\"lte\":");
    numbers_add(buffer, &cloud_cover_max, 1);
    buffer_add(buffer, "}}");
}

static void write_body(const struct item_query *query, const char *period, bool with_extensions, struct buffer *body)
{
    buffer_printf(body, "{\"limit\":%zu,\"collections\":[", query->page_items);
    buffer_add_string(body, query->collection);
    buffer_add(body, "]");
    if (query->id) {
        buffer_add(body, ",\"ids\":[");
        buffer_add_string(body, query->id);
        buffer_add(body, "]");
    }
    if (query->box && is_point(query->box)) {
        buffer_add(body, ",\"intersects\":{\"type\":\"Point\",\"coordinates\":[");
        numbers_add(body, (double[]){ query->box->west, query->box->south }, 2);
        buffer_add(body, "]}");
    } else if (query->box) {
        buffer_add(body, ",\"bbox\":[");
        add_box(body, query->box);
        buffer_add(body, "]");
    }
    if (period)
        buffer_printf(body, ",\"datetime\":\"%s\"", period);
    if (with_extensions)
        buffer_add(body, ",\"sortby\":" ORDER_FOR_POST);
    if (with_extensions && !isnan(query->cloud_cover_max)) {
        buffer_add(body, ",\"query\":");
        add_cloud_filter(body, query->cloud_cover_max);
    }
    buffer_add(body, "}");
}

/* Without a value it adds nothing. */
static void add_parameter(struct buffer *url, const char *name, const char *value)
{
    if (!value)
        return;
    buffer_printf(url, "&%s=", name);
    link_add_escaped(url, value);
}

static void write_url(const struct item_query *query, const char *period, enum query_form form, struct buffer *url)
{
    if (form == FORM_COLLECTION_ITEMS) {
        buffer_add(url, "/collections/");
        link_add_escaped(url, query->collection);
        buffer_printf(url, "/items?limit=%zu", query->page_items);
    } else {
        buffer_printf(url, "/search?limit=%zu", query->page_items);
        add_parameter(url, "collections", query->collection);
        add_parameter(url, "ids", query->id);
    }
    AUTO_BUFFER struct buffer box = { 0 }, clouds = { 0 };
    if (query->box)
        add_box(&box, query->box);
    if (form == FORM_GET_WITH_EXTENSIONS && !isnan(query->cloud_cover_max))
        add_cloud_filter(&clouds, query->cloud_cover_max);
    add_parameter(url, "bbox", box.data);
    add_parameter(url, "datetime", period);
    add_parameter(url, "sortby", form == FORM_GET_WITH_EXTENSIONS ? ORDER_FOR_GET : NULL);
    add_parameter(url, "query", clouds.data);
    url->failed |= box.failed || clouds.failed;
}

void query_write(const struct item_query *query, enum query_form form, struct buffer *url, struct buffer *body)
{
    AUTO_BUFFER struct buffer period = { 0 };
    add_period(&period, query->period);
    if (form == FORM_POST_WITH_EXTENSIONS || form == FORM_POST) {
        buffer_add(url, "/search");
        write_body(query, period.data, form == FORM_POST_WITH_EXTENSIONS, body);
    } else {
        write_url(query, period.data, form, url);
    }
    url->failed |= period.failed;
}
