/* paging.c - gives a page of hits, see paging.h */
#include "server/search/paging.h"

#include <sys/param.h>

#include "common/base/cleanup.h"
#include "common/base/fnv.h"
#include "common/service/json/json_value.h"
#include "server/budget/allowance.h"
#include "server/budget/budget.h"
#include "server/search/cursors.h"
#include "server/store/rows.h"

#define CURSOR_START "start"
#define SMALL_NOTE_BYTES 1024 /* the escapes of JSON are counted only in larger ones */

/* ---- The request ---- */

static uint64_t hash_span(struct json_span span)
{
    return fnv1a_64(FNV1A_64_START, span.bytes, span.length);
}

static uint64_t combine(uint64_t first, uint64_t second)
{
    return fnv1a_64(fnv1a_64(FNV1A_64_START, &first, sizeof first), &second, sizeof second);
}

/* Of the next value, whose syntax was checked. White space and the order of members don't count. */
static uint64_t fingerprint_of(struct json_reader *reader, bool is_query)
{
    struct json_span span = { 0 };
    uint64_t hash = 0;
    enum json_kind kind = json_reader_peek(reader);
    if (kind == JSON_KIND_OBJECT && json_reader_enter(reader, kind)) {
        while (json_reader_member(reader, &span)) {
            if (json_reader_null(reader))
                continue;
            uint64_t member = combine(hash_span(span), fingerprint_of(reader, false));
            hash += is_query && (json_span_is(span, "limit") || json_span_is(span, "offset")) ? 0 : member;
        }
    } else if (kind == JSON_KIND_ARRAY && json_reader_enter(reader, kind)) {
        while (json_reader_item(reader))
            hash = combine(hash, fingerprint_of(reader, false));
    } else if (json_reader_skip(reader, &span)) {
        hash = hash_span(span);
    }
    return hash;
}

static int not_a_cursor(struct problem *problem)
{
    return problem_invalid(problem, "cursor",
                           "\"" CURSOR_START
                           "\" is expected for the first page, and the previous response's next_cursor for "
                           "later pages");
}

int paging_parse_query(struct json_span json, struct arena *arena, struct query *query, struct problem *problem)
{
    /* Most searches have none, and are not read twice. */
    if (!memmem(json.bytes, json.length, "\"cursor\"", strlen("\"cursor\"")))
        return query_parse(json.bytes, json.length, arena, query, problem);

    JSON_MEMBERS(members, cursor);
    AUTO_BUFFER struct buffer others = { 0 };
    if (json_members_take(json, members.all, &others, problem))
        return problem->status;
    json_members_end(&others);
    const char *rest = others.failed ? NULL : arena_copy(arena, others.data, others.length);
    if (!rest)
        return problem_no_memory(problem);
    if (query_parse(rest, others.length, arena, query, problem))
        return problem->status;
    if (!members.cursor.value.length)
        return 0;

    if (!(query->cursor = json_member_text(&members.cursor, arena)))
        return not_a_cursor(problem);
    if (query->offset && !*query->cursor) { /* as from a model that fills in every argument */
        query->cursor = NULL;
        return 0;
    }
    if (query->offset)
        return problem_invalid(problem, "offset", "give either a cursor or an offset");
    struct json_reader reader = json_reader_of(rest, others.length);
    query->fingerprint = fingerprint_of(&reader, true);
    return 0;
}

bool paging_goes_on(const struct query *query)
{
    return query->cursor && *query->cursor && strcmp(query->cursor, CURSOR_START);
}

void paging_add_next(struct buffer *answer, const struct search_outcome *outcome, size_t rank)
{
    if (rank && outcome->cursor) {
        buffer_add(answer, ",\"next_cursor\":\"");
        cursor_write(answer, outcome->cursor, rank);
        buffer_add(answer, "\"");
    } else if (rank) {
        buffer_printf(answer, ",\"next_offset\":%zu", rank);
    }
}

/* ---- A page ---- */

struct page {
    hit_taker *take;
    void *context;
    size_t limit, count, bytes;
    size_t next_rank; /* of the first hit that it had no room for; or 0 */
};

static size_t written_bytes(const struct note *note)
{
    AUTO_BUFFER struct buffer scratch = { 0 };
    size_t bytes = rows_note_bytes(note);
    return bytes > SMALL_NOTE_BYTES ? note_written_bytes(note, &scratch) : bytes;
}

/* The first hit always has room. */
static int offer_hit(const struct hit *hit, void *context, struct problem *problem)
{
    struct page *page = context;
    if (page->next_rank)
        return 0;

    size_t bytes = written_bytes(&hit->note);
    bool has_room = page->count < page->limit && page->bytes + bytes <= budget_of(SHARE_PAGE) && allowance_take(bytes);
    if (!has_room && page->count) {
        page->next_rank = hit->rank;
        return 0;
    }
    page->count++;
    page->bytes += bytes;
    return page->take(hit, page->context, problem);
}

/* ---- A page of a cursor ---- */

struct walk {
    struct cursor *cursor;
    struct page *page;
};

/* Its rank counts the hits that were given before it. */
static int offer_if_new(const struct hit *hit, void *context, struct problem *problem)
{
    const struct walk *walk = context;
    struct cursor *cursor = walk->cursor;
    cursor->begun_us = MAX(cursor->begun_us, hit->note.created_us); /* another server's clock may be ahead */
    if (walk->page->next_rank || cursor_has(cursor, hit->note.id))
        return 0;

    struct hit ranked = *hit;
    ranked.rank = cursor->count;
    int status = offer_hit(&ranked, walk->page, problem);
    if (!walk->page->next_rank)
        cursor_add(cursor, hit->note.id);
    return status;
}

static int open_cursor(struct search *search, struct query query, struct walk *walk, struct search_outcome *outcome,
                       struct problem *problem)
{
    walk->cursor->begun_us = instant_now_us();
    query.limit = LIMIT_MAX;
    return search_run(search, &query, offer_if_new, walk, outcome, problem);
}

/* Searches again, without the notes that were created since: they would change the scores, and displace hits. */
static int follow_cursor(struct search *search, struct query query, struct walk *walk, struct search_outcome *outcome,
                         struct problem *problem)
{
    struct cursor *cursor = walk->cursor;
    if (!cursor_is_well_formed(query.cursor))
        return not_a_cursor(problem);
    if (!cursor_read(cursor, query.cursor))
        return problem_invalid(
            problem, "cursor",
            "the cursor belongs to another search, or has been changed; send the same space and fields "
            "as in the first request of the search (only `limit` may differ)");

    const struct period since = { .begins_us = cursor->begun_us + 1, .ends_us = INT64_MAX };
    const struct filter newer = { .created = &since };
    AUTO_FREE struct clause *clauses = calloc(query.filter.clause_count + 1, sizeof *clauses);
    if (!clauses)
        return problem_no_memory(problem);
    for (size_t i = 0; i < query.filter.clause_count; i++)
        clauses[i] = query.filter.clauses[i];
    clauses[query.filter.clause_count++] = (struct clause){ .filters = &newer, .filter_count = 1, .is_negated = true };
    query.filter.clauses = clauses;

    walk->page->limit = MIN(query.limit, LIMIT_MAX - cursor->count);
    query.limit = MIN(cursor->count + query.limit + 1, LIMIT_MAX); /* one more tells whether there is a next page */
    return search_run(search, &query, offer_if_new, walk, outcome, problem);
}

static int page_by_cursor(struct search *search, const struct query *query, struct arena *arena, struct page *page,
                          struct search_outcome *outcome, struct problem *problem)
{
    struct walk walk = { .cursor = arena_take(arena, 1, sizeof *walk.cursor), .page = page };
    if (!walk.cursor)
        return problem_no_memory(problem);
    const char *space = query->filter.space;
    *walk.cursor = (struct cursor){ .fingerprint = fnv1a_64(query->fingerprint, space, strlen(space)) };

    int status = paging_goes_on(query) ? follow_cursor(search, *query, &walk, outcome, problem)
                                       : open_cursor(search, *query, &walk, outcome, problem);
    outcome->cursor = walk.cursor;
    if (page->next_rank == LIMIT_MAX) { /* further hits have moved up, in the place of deleted ones */
        page->next_rank = 0;
        outcome->is_at_limit = true;
    }
    return status;
}

/* ---- Any page ---- */

int search_page(struct search *search, const struct query *query, struct arena *arena, hit_taker *take, void *context,
                struct search_outcome *outcome, struct problem *problem)
{
    struct page page = { .take = take, .context = context, .limit = query->limit };
    int status = query->cursor ? page_by_cursor(search, query, arena, &page, outcome, problem)
                               : search_run(search, query, offer_hit, &page, outcome, problem);
    allowance_release();

    if (!status && page.next_rank) {
        outcome->next_offset = page.next_rank;
        outcome->is_page_cut = page.count < page.limit;
        outcome->is_at_limit = false;
    }
    return status;
}
