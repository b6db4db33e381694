/* query.c - requests for items (STAC API 1.0: Item Search, with the extensions Sort and Query), see catalogue.h */
#include "server/worker/stac/catalogue.h"

#include <math.h>

#include "common/base/cleanup.h"
#include "server/worker/stac/item.h"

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
static struct box with_area(const struct box *box)
{
    double x = box->west == box->east ? MARGIN_DEGREES : 0, y = box->south == box->north ? MARGIN_DEGREES : 0;
    return (struct box){ fmax(box->west - x, -180), fmax(box->south - y, -90), fmin(box->east + x, 180),
                         fmin(box->north + y, 90) };
}

static void add_box(struct buffer *buffer, const struct box *box)
{
    struct box area = with_area(box);
    numbers_add(buffer, (double[]){ area.west, area.south, area.east, area.north }, 4);
}

/* Counterclockwise, by which OpenSearch tells the inside. */
static void add_polygon(struct buffer *buffer, const struct box *box)
{
    struct box area = with_area(box);
    const double ring[][2] = {
        { area.west, area.south }, { area.east, area.south }, { area.east, area.north },
        { area.west, area.north }, { area.west, area.south },
    };
    for (size_t i = 0; i < ARRAY_COUNT(ring); i++) {
        buffer_add(buffer, i ? "],[" : "[[[");
        numbers_add(buffer, ring[i], 2);
    }
    buffer_add(buffer, "]]]");
}

/* A box across 180° is cut there: given as `bbox`, pgSTAC takes it for the rest of its latitudes. */
static void add_place(struct buffer *body, const struct box *box)
{
    if (is_point(box)) {
        buffer_add(body, ",\"intersects\":{\"type\":\"Point\",\"coordinates\":[");
        numbers_add(body, (double[]){ box->west, box->south }, 2);
        buffer_add(body, "]}");
    } else if (box->west > box->east) {
        struct box parts[2];
        box_split(box, parts);
        buffer_add(body, ",\"intersects\":{\"type\":\"MultiPolygon\",\"coordinates\":[");
        add_polygon(body, &parts[0]);
        buffer_add(body, ",");
        add_polygon(body, &parts[1]);
        buffer_add(body, "]}");
    } else {
        buffer_add(body, ",\"bbox\":[");
        add_box(body, box);
        buffer_add(body, "]");
    }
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
        buffer_add_member(body, ",\"ids\":[", query->id);
        buffer_add(body, "]");
    }
    if (query->box)
        add_place(body, query->box);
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
