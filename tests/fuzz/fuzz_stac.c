/* fuzz_stac.c - any bytes as a catalogue's page: its items, their assets, and the request for the next page */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "server/worker/stac/assets.h"
#include "server/worker/stac/catalogue.h"
#include "server/worker/stac/item.h"

#define PAGE_URL "https://catalogue.test/search"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void require(bool holds)
{
    if (!holds)
        abort();
}

static bool is_json(const struct buffer *text)
{
    struct json_reader reader = json_reader_of(text->data, text->length);
    struct problem problem;
    json_reader_skip(&reader, NULL);
    return !json_reader_finish(&reader, 0, &problem);
}

static void try_item(struct json_span item, const struct recipe *recipe)
{
    const struct reach reach = { .prefixes = (const char *const[]){ PAGE_URL }, .prefix_count = 1 };
    AUTO_ARENA struct arena arena = { 0 };
    struct problem problem;
    struct item scene;
    struct item_parts parts;
    require(!item_read(item, &arena, &scene, &parts, &problem));
    if (!scene.id)
        return;
    require(scene.period.begins_us <= scene.time_us && scene.time_us <= scene.period.ends_us);
    require(item_coverage(&scene, &(struct box){ 179, -1, -179, 1 }) <= 1);
    require(!assets_find(&(struct asset_search){ recipe, &reach, PAGE_URL }, &parts, &arena, &scene, &problem));
    for (size_t i = 0; i < recipe->band_count; i++) {
        AUTO_BUFFER struct buffer shown = { 0 };
        const char *from;
        struct band band = calibrate(recipe, &scene, i, &from);
        link_add_shown(&shown, band.url ? band.url : "");
        require(isfinite(band.scale) && isfinite(band.offset) && is_json(&shown) && !strchr(shown.data, '?'));
    }
}

static void try_link(const struct item_page *page)
{
    AUTO_BUFFER struct buffer url = { 0 }, body = { 0 }, first_body = { 0 };
    struct problem problem;
    buffer_add(&url, PAGE_URL);
    buffer_add(&first_body, "{\"limit\":20,\"collections\":[\"c\"]}");
    require(item_page_follow(page, &first_body, &url, &body, &problem) || !body.length || is_json(&body));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    AUTO_BUFFER struct buffer text = { 0 };
    struct item_page page;
    struct problem problem;
    buffer_add_bytes(&text, data, size);
    if (item_page_read(&text, PAGE_URL, &page, &problem))
        return 0;
    try_link(&page);

    AUTO_JSON json_object *entry = json_tokener_parse(size % 2 ? "{'preset': 'landsat'}" : "{'preset': 'sentinel-2'}");
    struct recipe recipe;
    require(!recipe_read(entry, &recipe, &problem));
    struct json_reader items = span_enter(page.items, JSON_KIND_ARRAY);
    for (struct json_span item; span_next_item(&items, &item);)
        try_item(item, &recipe);
    recipe_clear(&recipe);
    return 0;
}
