/*
 * paging.c - gives a page of hits, see paging.h
 *
 * Each write changes all scores a little, so no score marks a place among the hits. A cursor therefore keeps the whole
 * order of its first search. Its text is "NAME-RANK": asking for a page again gives the same page.
 */
#include "server/search/paging.h"

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/fnv.h"
#include "common/service/json/json_value.h"
#include "server/budget/allowance.h"
#include "server/budget/budget.h"
#include "server/search/private.h"
#include "server/store/rows.h"

#define CURSOR_START "start"
#define RANK_DIGITS_MAX 4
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
                           "\"" CURSOR_START "\" is expected for the first page, and then the last next_cursor");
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
    if (rank && *outcome->cursor)
        buffer_printf(answer, ",\"next_cursor\":\"%s-%zu\"", outcome->cursor, rank);
    else if (rank)
        buffer_printf(answer, ",\"next_offset\":%zu", rank);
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

/* ---- The first page of a cursor ---- */

struct opening {
    struct cursor *cursor;
    struct page *page;
};

static int keep_hit(const struct hit *hit, void *context, struct problem *problem)
{
    const struct opening *opening = context;
    struct cursor *cursor = opening->cursor;
    if (!ARRAY_RESERVE(cursor->hits, cursor->capacity, cursor->count + 1))
        return problem_no_memory(problem);

    cursor->hits[cursor->count++] = (struct kept_hit){ .revision = hit->note.revision,
                                                       .updated_us = hit->note.updated_us,
                                                       .score = hit->score,
                                                       .id_at = (uint32_t)cursor->ids.length,
                                                       .by_text = hit->by_text,
                                                       .by_vector = hit->by_vector };
    buffer_add_bytes(&cursor->ids, hit->note.id, strlen(hit->note.id) + 1);
    return cursor->ids.failed ? problem_no_memory(problem) : offer_hit(hit, opening->page, problem);
}

static int open_cursor(struct search *search, struct query query, struct page *page, struct search_outcome *outcome,
                       struct problem *problem)
{
    AUTO_CURSOR struct cursor *cursor = cursor_new(query.filter.space, query.fingerprint);
    if (!cursor)
        return problem_no_memory(problem);
    query.limit = LIMIT_MAX;
    if (search_run(search, &query, keep_hit, &(struct opening){ cursor, page }, outcome, problem))
        return problem->status;

    cursor->is_approximate = outcome->is_approximate;
    cursor->is_at_limit = outcome->is_at_limit;
    memcpy(outcome->cursor, cursor->name, sizeof cursor->name);
    if (cursor->count > 1) /* the caller may show less than the page */
        cursors_keep(&search->cursors, cursor, clock_monotonic_ms());
    return 0;
}

/* ---- Its further pages ---- */

struct revisit {
    const struct cursor *cursor;
    size_t rank;
    struct page *page;
    bool is_changed;    /* the note was written again, */
    int64_t updated_us; /* at this time */
};

static const char *kept_id(const struct revisit *revisit)
{
    return revisit->cursor->ids.data + revisit->cursor->hits[revisit->rank].id_at;
}

static int offer_kept(const struct revisit *revisit, const struct note *note, struct problem *problem)
{
    const struct kept_hit *kept = &revisit->cursor->hits[revisit->rank];
    struct hit hit = { .note = *note,
                       .score = kept->score,
                       .by_text = kept->by_text,
                       .by_vector = kept->by_vector,
                       .rank = revisit->rank };
    hit.note.vector = NULL;
    hit.note.dimensions = 0;
    return offer_hit(&hit, revisit->page, problem);
}

static int offer_if_unchanged(const struct note *note, void *context, struct problem *problem)
{
    struct revisit *revisit = context;
    const struct kept_hit *kept = &revisit->cursor->hits[revisit->rank];
    revisit->is_changed = note->revision != kept->revision || note->updated_us != kept->updated_us;
    revisit->updated_us = note->updated_us;
    return revisit->is_changed ? 0 : offer_kept(revisit, note, problem);
}

static int offer_if_found(const struct hit *hit, void *context, struct problem *problem)
{
    const struct revisit *revisit = context;
    return strcmp(hit->note.id, kept_id(revisit)) ? 0 : offer_kept(revisit, &hit->note, problem);
}

/* A changed note keeps its place if it is still a hit. Only the notes of its instant are searched, so none outranks it.
 */
static int search_changed(struct search *search, const struct query *asked, struct revisit *revisit,
                          struct problem *problem)
{
    const struct period then = { .begins_us = revisit->updated_us, .ends_us = revisit->updated_us };
    const struct clause conditions = { .filters = &asked->filter, .filter_count = 1 };
    struct query query = *asked;
    query.limit = LIMIT_MAX;
    query.may_approximate = false;
    if (revisit->updated_us)
        query.filter = (struct filter){ .space = asked->filter.space,
                                        .updated = &then,
                                        .clauses = &conditions,
                                        .clause_count = filter_conditions(&asked->filter) > 0 };

    allowance_release(); /* a search may wait for the index */
    size_t page_bytes = revisit->page->bytes;
    int status = search_run(search, &query, offer_if_found, revisit, &(struct search_outcome){ 0 }, problem);
    allowance_take(page_bytes);
    return status;
}

static int revisit_hit(struct search *search, const struct query *query, struct revisit revisit,
                       struct problem *problem)
{
    for (int64_t searched_us = -1;; searched_us = revisit.updated_us) {
        int status =
            store_get(search->store, query->filter.space, kept_id(&revisit), offer_if_unchanged, &revisit, problem);
        if (status || !revisit.is_changed || revisit.updated_us == searched_us)
            return status == 404 ? 0 : status;

        size_t count = revisit.page->count;
        if (search_changed(search, query, &revisit, problem))
            return problem->status;
        if (revisit.page->count > count || revisit.page->next_rank)
            return 0;
        /* It is no hit any more, unless it was written once more meanwhile. */
    }
}

/* 0 if the text is not that of a cursor. */
static size_t rank_in(const char *text)
{
    if (strspn(text, "0123456789abcdef") != CURSOR_NAME_DIGITS || text[CURSOR_NAME_DIGITS] != '-')
        return 0;
    const char *rank = text + CURSOR_NAME_DIGITS + 1;
    size_t digits = strspn(rank, "0123456789");
    return digits <= RANK_DIGITS_MAX && !rank[digits] ? strtoul(rank, NULL, 10) : 0;
}

static int follow_cursor(struct search *search, const struct query *query, struct page *page,
                         struct search_outcome *outcome, struct problem *problem)
{
    size_t rank = rank_in(query->cursor);
    if (!rank)
        return not_a_cursor(problem);
    AUTO_CURSOR struct cursor *cursor = cursors_find(&search->cursors, query->cursor, clock_monotonic_ms());
    if (!cursor)
        return problem_set(problem, 410, "cursor_gone",
                           "this server does not have the cursor: another server has made it, this one has restarted, "
                           "or it was unused for %d minutes or displaced by newer ones; begin again with \"cursor\": "
                           "\"" CURSOR_START "\", and send all pages to one server",
                           CURSOR_IDLE_MINUTES);
    if (strcmp(cursor->space, query->filter.space) || cursor->fingerprint != query->fingerprint)
        return problem_invalid(problem, "cursor",
                               "it belongs to another search; repeat the space and all members of the first page, of "
                               "which only the limit may change");
    if (rank >= cursor->count)
        return not_a_cursor(problem);

    *outcome = (struct search_outcome){ .revision = store_checkpoint(search->store).revision,
                                        .is_approximate = cursor->is_approximate,
                                        .is_at_limit = cursor->is_at_limit };
    memcpy(outcome->cursor, cursor->name, sizeof cursor->name);
    for (; rank < cursor->count && !page->next_rank; rank++)
        if (revisit_hit(search, query, (struct revisit){ .cursor = cursor, .rank = rank, .page = page }, problem))
            return problem->status;
    return 0;
}

/* ---- Any page ---- */

int search_page(struct search *search, const struct query *query, hit_taker *take, void *context,
                struct search_outcome *outcome, struct problem *problem)
{
    struct page page = { .take = take, .context = context, .limit = query->limit };
    int status;
    if (!query->cursor)
        status = search_run(search, query, offer_hit, &page, outcome, problem);
    else if (paging_goes_on(query))
        status = follow_cursor(search, query, &page, outcome, problem);
    else
        status = open_cursor(search, *query, &page, outcome, problem);
    allowance_release();

    if (!status && page.next_rank) {
        outcome->next_offset = page.next_rank;
        outcome->is_page_cut = page.count < page.limit;
        outcome->is_at_limit = false;
    }
    return status;
}
