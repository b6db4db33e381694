/* page.c - pages of items, see catalogue.h */
#include "server/worker/stac/catalogue.h"

#include <string.h>
#include <strings.h>

#include "server/worker/stac/item.h"

#define LINK_BYTES_MAX ((size_t)64 << 10)

enum { HREF, METHOD, BODY, MERGE, HEADERS, MEMBER_COUNT };
static const char *const member_names[MEMBER_COUNT] = { "href", "method", "body", "merge", "headers" };

int item_page_read(const struct buffer *text, const char *url, struct item_page *page, struct problem *problem)
{
    struct json_reader reader = span_enter((struct json_span){ text->data, text->length }, JSON_KIND_OBJECT);
    *page = (struct item_page){ 0 };
    for (struct json_span name, value; span_next_member(&reader, &name, &value);)
        if (json_span_is(name, "features"))
            page->items = value;
        else if (json_span_is(name, "links"))
            page->next = links_find(value, "next");
    if (!reader.error && span_kind(page->items) == JSON_KIND_ARRAY)
        return 0;
    return problem_set(problem, 502, "bad_catalogue",
                       "the response of %s is not a GeoJSON FeatureCollection; the source's url must be the landing "
                       "page of a STAC API",
                       url_shown(url).text);
}

/* Adds those members of the object that `others` has not. */
static void add_members(struct buffer *body, struct json_span object, struct json_span others)
{
    struct json_reader reader = span_enter(object, JSON_KIND_OBJECT);
    for (struct json_span name, value; span_next_member(&reader, &name, &value);)
        if (!span_member(others, span_name(name).text).bytes)
            buffer_printf(body, "%s\"%.*s\":%.*s", body->length > 1 ? "," : "", (int)name.length, name.bytes,
                          (int)value.length, value.bytes);
}

/* A link without a body has all that is new in its URL. */
static void write_body(const struct json_span *link, const struct buffer *first_body, struct buffer *body)
{
    buffer_add(body, "{");
    if (span_is(link[MERGE], "true") || span_kind(link[BODY]) != JSON_KIND_OBJECT)
        add_members(body, (struct json_span){ first_body->data, first_body->length }, link[BODY]);
    add_members(body, link[BODY], (struct json_span){ 0 });
    buffer_add(body, "}");
}

static bool are_equal(const struct buffer *a, const struct buffer *b)
{
    return a->length == b->length && (!a->length || !memcmp(a->data, b->data, a->length));
}

int item_page_follow(const struct item_page *page, const struct buffer *first_body, struct buffer *url,
                     struct buffer *body, struct problem *problem)
{
    AUTO_ARENA struct arena arena = { 0 };
    struct json_span link[MEMBER_COUNT], name, value;
    const char *href;
    span_members(page->next, member_names, MEMBER_COUNT, link);
    if (!span_text(link[HREF], URL_BYTES_MAX, &arena, &href) ||
        (href && !(href = link_resolve(url->data, href, &arena))))
        return problem_no_memory(problem);
    if (!href || page->next.length > LINK_BYTES_MAX)
        return problem_set(problem, 502, "bad_catalogue",
                           "in the response of %s, the link to the next page has no address, or is too long; request a "
                           "shorter time period, so that the results fit on one page",
                           url_shown(url->data).text);

    AUTO_BUFFER struct buffer former_url = *url, former_body = *body;
    *url = *body = (struct buffer){ 0 };
    buffer_add(url, href);
    if (!strcasecmp(span_word(link[METHOD]).text, "POST"))
        write_body(link, first_body, body);
    if (url->failed || body->failed)
        return problem_no_memory(problem);
    struct json_reader headers = span_enter(link[HEADERS], JSON_KIND_OBJECT);
    if (are_equal(url, &former_url) && are_equal(body, &former_body) && span_next_member(&headers, &name, &value))
        return problem_set(problem, 502, "bad_catalogue",
                           "%s requires extra HTTP headers to get the next page, but the worker does not send them; "
                           "request a shorter time period, so that the results fit on one page",
                           url_shown(url->data).text);
    return 0;
}
