/* catalogue.c - requests to a STAC API, see catalogue.h */
#include "server/worker/stac/catalogue.h"

#include <math.h>
#include <string.h>

#include "common/base/clock.h"
#include "common/base/fnv.h"
#include "server/worker/fetch/fetch.h"
#include "server/worker/stac/item.h"

#define PAGE_BYTES_MAX ((size_t)16 << 20)
#define PAGE_LIFE_MS 30000
#define FORM_LIFE_MS 600000 /* then the better forms are tried again */
#define EMPTY_PAGES_MAX 5   /* in a row, each with a link onwards */

void paging_clear(struct paging *paging)
{
    buffer_clear(&paging->url);
    buffer_clear(&paging->body);
    buffer_clear(&paging->first_body);
    buffer_clear(&paging->reply);
}

/* ---- One request ---- */

/* Sends the paging's request. *http_status is that of the reply, or 0 if there is none. */
static int send_request(struct paging *paging, int *http_status, struct problem *problem)
{
    AUTO_FETCH struct fetch fetch = {
        .reach = paging->catalogue->reach,
        .url = paging->url.data,
        .body = paging->body.length ? &paging->body : NULL,
        .deadline_ms = paging->deadline_ms,
        .watched_fd = paging->watched_fd,
        .bytes_max = PAGE_BYTES_MAX,
        .is_repeatable = true,
    };
    *http_status = 0;
    if (fetch_all(&fetch, problem))
        return problem->status;
    *http_status = fetch.status;
    paging->reply = fetch.reply;
    fetch.reply = (struct buffer){ 0 };
    return 0;
}

static int explain_refusal(const struct paging *paging, int http_status, struct problem *problem)
{
    struct json_span reply = { paging->reply.data, paging->reply.length };
    struct word words = span_word(span_either(span_member(reply, "description"), span_member(reply, "detail")));
    const char *advice = http_status == 429 || http_status >= 500 ? "try again later"
                         : http_status == 401 || http_status == 403
                             ? "only catalogues without a login can be used as a source"
                             : "check `url` and `collection` in the source's configuration";
    return problem_set(problem, 502, "catalogue_failed", "the catalogue %s responded with status %d%s%s; %s",
                       url_shown(paging->url.data).text, http_status, *words.text ? ": " : "", words.text, advice);
}

/* An answer that repeats an earlier one ends the paging, and so do many without items. */
static void judge_page(struct paging *paging)
{
    struct json_span items = paging->page.items;
    uint64_t hash = fnv1a_64(FNV1A_64_START, items.bytes, items.length);
    bool is_empty = !span_item(items, 0).bytes, is_repeated = false;
    for (size_t i = 0; i < paging->page_count && !is_empty; i++)
        is_repeated |= paging->seen[i] == hash;
    paging->seen[paging->page_count++] = hash;
    paging->bytes += paging->reply.length;
    paging->empty_count = is_empty ? paging->empty_count + 1 : 0;
    paging->is_last = !paging->page.next.bytes || is_repeated || paging->empty_count == EMPTY_PAGES_MAX;
    if (is_repeated)
        paging->page.items = (struct json_span){ 0 };
}

static int get_page(struct paging *paging, int *http_status, struct problem *problem)
{
    *http_status = 0;
    if (paging->url.failed || paging->body.failed)
        return problem_no_memory(problem);
    AUTO_BUFFER struct buffer key = { 0 };
    buffer_add_string(&key, paging->url.data);
    buffer_add_string(&key, paging->body.data);
    buffer_clear(&paging->reply);
    bool is_kept = cache_find(paging->catalogue->pages, &key, &paging->reply);
    if (!is_kept && send_request(paging, http_status, problem))
        return problem->status;
    if (!is_kept && *http_status != 200)
        return explain_refusal(paging, *http_status, problem);
    if (item_page_read(&paging->reply, paging->url.data, &paging->page, problem))
        return problem->status;
    if (!is_kept)
        cache_keep(paging->catalogue->pages, &key, paging->reply.data, paging->reply.length,
                   clock_monotonic_ms() + PAGE_LIFE_MS);
    judge_page(paging);
    return 0;
}

/* ---- The first page, in the best form that the catalogue takes ---- */

static void begin_url(struct paging *paging)
{
    const char *url = paging->catalogue->url;
    size_t length = strlen(url);
    paging_clear(paging);
    buffer_add_bytes(&paging->url, url, length - (length && url[length - 1] == '/'));
}

static int unknown_collection(const struct catalogue *catalogue, const char *collection, struct problem *problem)
{
    return problem_set(problem, 502, "unknown_collection",
                       "the catalogue %s has no collection \"%.60s\"; check the source's url, and choose a "
                       "collection from the catalogue's list at /collections",
                       url_shown(catalogue->url).text, collection);
}

static bool refuses_route(int http_status)
{
    return http_status == 404 || http_status == 405;
}

static bool refuses_form(int http_status)
{
    return refuses_route(http_status) || http_status == 400 || http_status == 403 || http_status == 415 ||
           http_status == 422 || http_status == 501;
}

int paging_begin(struct paging *paging, const struct item_query *query, struct problem *problem)
{
    struct catalogue *catalogue = paging->catalogue;
    enum query_form first = clock_monotonic_ms() < catalogue->form_until_ms ? catalogue->form : 0;
    struct problem refusal = { 0 };
    for (enum query_form form = first; form < FORM_COUNT; form++) {
        int http_status;
        begin_url(paging);
        query_write(query, form, &paging->url, &paging->body);
        int status = get_page(paging, &http_status, problem);
        if (!status && form != first) {
            catalogue->form = form;
            catalogue->form_until_ms = clock_monotonic_ms() + FORM_LIFE_MS;
        }
        if (!status && paging->body.length)
            buffer_add(&paging->first_body, paging->body.data);
        if (!refuses_form(http_status))
            return paging->first_body.failed ? problem_no_memory(problem) : status;
        if (!refusal.status && !refuses_route(http_status))
            refusal = *problem;
    }
    catalogue->form_until_ms = 0;
    *problem = refusal;
    return refusal.status ? refusal.status : unknown_collection(catalogue, query->collection, problem);
}

int paging_continue(struct paging *paging, struct problem *problem)
{
    int http_status;
    int status = item_page_follow(&paging->page, &paging->first_body, &paging->url, &paging->body, problem);
    return status ? status : get_page(paging, &http_status, problem);
}

/* ---- Collections ---- */

/* For catalogues that have a search, but no pages for their collections. */
static bool has_any_item(struct paging *paging, const char *collection)
{
    struct item_query query = { .collection = collection,
                                .period = { .begins_us = INT64_MIN, .ends_us = INT64_MAX },
                                .cloud_cover_max = NAN,
                                .page_items = 1 };
    if (paging_begin(paging, &query, &(struct problem){ 0 }))
        return false;
    struct json_span item = span_item(paging->page.items, 0);
    struct word its_collection = span_word(span_member(item, "collection"));
    return item.bytes && (!*its_collection.text || !strcmp(its_collection.text, collection));
}

int catalogue_check_collection(struct catalogue *catalogue, const char *collection, int64_t deadline_ms,
                               struct problem *problem)
{
    if (catalogue->has_collection)
        return 0;
    AUTO_PAGING struct paging paging = { .catalogue = catalogue, .deadline_ms = deadline_ms };
    int http_status;
    begin_url(&paging);
    buffer_add(&paging.url, "/collections/");
    link_add_escaped(&paging.url, collection);
    if (paging.url.failed)
        return problem_no_memory(problem);
    if (send_request(&paging, &http_status, problem) || (http_status != 200 && http_status != 404))
        return 0; /* the search has been answered, and that stands */
    if (http_status == 404 && !has_any_item(&paging, collection))
        return unknown_collection(catalogue, collection, problem);
    catalogue->has_collection = true;
    return 0;
}
