/* reading.c - reads one note, pages of notes, and what is known about many, see store.h */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "server/store/rows.h"
#include "server/store/select.h"

int store_get(struct store *store, const char *space, const char *id, note_taker *take, void *context,
              struct problem *problem)
{
    AUTO_READER struct reader *reader = NULL;
    if (reader_borrow(store, &reader, problem))
        return problem->status;
    struct database *database = &reader->database;
    int64_t number = rows_find_note(database, rows_find_space(database, space), id);
    if (!number && !database->failure)
        return problem_set(problem, 404, "not_found", "there is no memory \"%s\"", id);
    AUTO_ARENA struct arena arena = { 0 };
    struct note note;
    if (!rows_read_indexed_note(database, number, true, &arena, &note))
        return database_problem(database, problem);
    reader_return(&reader);
    return take(&note, context, problem);
}

/* Ids that ascend, as those of most imports do, are all seen to be new by one query. */
static bool has_ids_among(struct database *database, int64_t space, const char *const *ids, size_t count)
{
    const char *least = NULL, *greatest = NULL;
    for (size_t i = 0; i < count; i++) {
        least = ids[i] && (!least || strcmp(ids[i], least) < 0) ? ids[i] : least;
        greatest = ids[i] && (!greatest || strcmp(ids[i], greatest) > 0) ? ids[i] : greatest;
    }
    return least && database_run(database, "SELECT 1 FROM note WHERE space = ? AND id BETWEEN ? AND ? LIMIT 1", "itt",
                                 space, least, greatest);
}

int store_get_each(struct store *store, const char *space, const char *const *ids, size_t count,
                   void (*take)(const struct note *note, size_t index, void *context), void *context,
                   struct problem *problem)
{
    AUTO_READER struct reader *reader = NULL;
    if (reader_borrow(store, &reader, problem))
        return problem->status;
    struct database *database = &reader->database;
    int64_t space_number = rows_find_space(database, space);
    for (size_t i = has_ids_among(database, space_number, ids, count) ? 0 : count; i < count; i++) {
        AUTO_ARENA struct arena arena = { 0 };
        struct note note;
        int64_t number = ids[i] ? rows_find_note(database, space_number, ids[i]) : 0;
        if (number && rows_read_indexed_note(database, number, true, &arena, &note))
            take(&note, i, context);
    }
    return database_problem(database, problem);
}

int64_t store_newest_revision(struct store *store)
{
    AUTO_READER struct reader *reader = NULL;
    if (reader_borrow(store, &reader, &(struct problem){ 0 }))
        return 0;
    return database_run(&reader->database, "SELECT max(revision) FROM note", "");
}

/* ---- Pages ---- */

struct page {
    struct database *database;
    struct listing *listing;
    const char *after;
    note_taker *take;
    void *context;
    struct problem *problem;
    size_t count, bytes;
    int64_t skipped; /* unknown notes behind the last one that was given; they may belong to the next page */
    int status;
};

static void skip_unknown(struct page *page, const struct note *note)
{
    const struct filter *filter = &page->listing->filter;
    if (!page->skipped++ && filter->unknowns && !filter->unknowns->count)
        filter_explain(filter, note, &filter->unknowns->reason);
}

static void count_skipped(struct page *page)
{
    if (page->listing->filter.unknowns)
        page->listing->filter.unknowns->count += page->skipped;
    page->skipped = 0;
}

/* Gives the caller the note if it passes the filter. Returns whether the page goes on. */
static bool offer(struct page *page, int64_t number)
{
    struct listing *listing = page->listing;
    AUTO_ARENA struct arena arena = { 0 };
    struct note note;
    bool is_filtered = filter_conditions(&listing->filter);
    if (!rows_read_indexed_note(page->database, number, listing->with_vectors && !is_filtered, &arena, &note))
        return false;

    enum truth truth = filter_judge(&listing->filter, &note);
    if (truth == TRUTH_UNKNOWN)
        skip_unknown(page, &note);
    if (truth != TRUTH_TRUE)
        return true;

    listing->has_more = page->count == listing->limit || page->bytes >= PAGE_BYTES;
    if (listing->has_more ||
        (listing->with_vectors && is_filtered && !rows_read_indexed_note(page->database, number, true, &arena, &note)))
        return false;

    count_skipped(page);
    page->count++;
    page->bytes += rows_note_bytes(&note);
    page->status = page->take(&note, page->context, page->problem);
    return !page->status;
}

/* For filters that many notes pass: tries the notes of the space in the order of their ids. */
static void list_by_ids(struct page *page, const struct selection *selection)
{
    sqlite3_stmt *rows =
        database_query(page->database, "SELECT number FROM note WHERE space = ? AND id > ? ORDER BY id", "it",
                       selection->space, page->after);
    while (database_step(page->database, rows) && offer(page, sqlite3_column_int64(rows, 0)))
        continue;
}

struct entry {
    const char *id;
    int64_t number;
};

static int compare_entries(const void *left, const void *right)
{
    return strcmp(((const struct entry *)left)->id, ((const struct entry *)right)->id);
}

/* For filters that few notes pass: sorts them. */
static void list_selection(struct page *page, const struct selection *selection)
{
    struct database *database = page->database;
    AUTO_ARENA struct arena arena = { 0 };
    struct entry *entries = arena_take(&arena, selection->count, sizeof *entries);
    size_t count = 0;
    for (size_t i = 0; entries && i < selection->count; i++) {
        int64_t number = selection->numbers[i];
        sqlite3_stmt *row =
            database_query(database, "SELECT id FROM note WHERE number = ? AND id > ?", "it", number, page->after);
        const char *id = database_step(database, row) ? database_text(database, row, 0) : NULL;
        if (!id)
            continue;
        entries[count] = (struct entry){ arena_copy(&arena, id, strlen(id)), number };
        if (!entries[count++].id)
            entries = NULL;
    }
    if (!entries) {
        database_fail(database, SQLITE_NOMEM);
        return;
    }
    qsort(entries, count, sizeof *entries, compare_entries);
    for (size_t i = 0; i < count && offer(page, entries[i].number); i++)
        continue;
}

int store_list(struct store *store, struct listing *listing, note_taker *take, void *context, struct problem *problem)
{
    AUTO_READER struct reader *reader = NULL;
    if (reader_borrow(store, &reader, problem))
        return problem->status;
    if (listing->filter.unknowns)
        listing->filter.unknowns->count = 0;
    listing->has_more = false;
    listing->revision = reader->state.checkpoint.revision;
    struct page page = { .database = &reader->database,
                         .listing = listing,
                         .after = listing->after ? listing->after : "",
                         .take = take,
                         .context = context,
                         .problem = problem };

    /* If m of n notes pass, sorting reads m of them, and going by ids limit * n / m. They are equal at this m. */
    size_t budget = (size_t)sqrt(((double)listing->limit + 1) * (double)reader->state.notes);
    AUTO_SELECTION struct selection selection = { 0 };
    if (select_within(page.database, &listing->filter, 2 * budget, &selection) && !selection.is_whole_space)
        list_selection(&page, &selection);
    else
        list_by_ids(&page, &selection);
    if (!listing->has_more)
        count_skipped(&page);
    return page.status ? page.status : database_problem(page.database, problem);
}

/* ---- Summaries ---- */

static void extend_box(struct summary *summary, struct box box)
{
    const struct box *known = summary->has_box ? &summary->box : &box;
    summary->box = (struct box){ fmin(known->west, box.west), fmin(known->south, box.south),
                                 fmax(known->east, box.east), fmax(known->north, box.north) };
    summary->has_box = true;
}

static void extend_period(struct summary *summary, struct period period)
{
    if (!summary->has_period || period.begins_us < summary->period.begins_us)
        summary->period.begins_us = period.begins_us;
    if (!summary->has_period || period.ends_us > summary->period.ends_us)
        summary->period.ends_us = period.ends_us;
    summary->has_period = true;
}

static void extend_by_space(struct database *database, int64_t space, struct summary *summary)
{
    sqlite3_stmt *row =
        database_query(database,
                       "SELECT min(west), min(south), max(ifnull(east, west)), max(ifnull(north, south))"
                       " FROM place WHERE is_recent IN (0, 1) AND space = ?",
                       "i", space);
    if (database_step(database, row) && sqlite3_column_type(row, 0) != SQLITE_NULL)
        extend_box(summary, (struct box){ sqlite3_column_double(row, 0), sqlite3_column_double(row, 1),
                                          sqlite3_column_double(row, 2), sqlite3_column_double(row, 3) });
    row = database_query(database, "SELECT min(begins), max(ends), max(ends > begins) FROM period WHERE space = ?", "i",
                         space);
    if (!database_step(database, row) || sqlite3_column_type(row, 0) == SQLITE_NULL)
        return;
    extend_period(
        summary, (struct period){ .begins_us = sqlite3_column_int64(row, 0), .ends_us = sqlite3_column_int64(row, 1) });
    summary->has_spans = sqlite3_column_int(row, 2);
}

static void extend_by_note(struct database *database, int64_t number, struct summary *summary)
{
    AUTO_ARENA struct arena arena = { 0 };
    struct note note;
    if (!rows_read_indexed_note(database, number, false, &arena, &note))
        return;
    struct box bounds[2];
    for (size_t i = 0, count = note.place ? place_bounds(note.place, bounds) : 0; i < count; i++)
        extend_box(summary, bounds[i]);
    if (note.time)
        extend_period(summary, note.period);
    summary->has_spans |= note.time && note.period.ends_us > note.period.begins_us;
}

int store_summarize(struct store *store, const struct filter *filter, bool with_extent, struct summary *summary,
                    struct problem *problem)
{
    AUTO_READER struct reader *reader = NULL;
    AUTO_SELECTION struct selection selection = { 0 };
    if (reader_borrow(store, &reader, problem) || reader_select(reader, filter, &selection, problem))
        return problem->status;
    *summary = (struct summary){ .count = (int64_t)selection.count };
    if (!with_extent)
        return 0;
    if (selection.is_whole_space)
        extend_by_space(&reader->database, selection.space, summary);
    else
        for (size_t i = 0; i < selection.count; i++)
            extend_by_note(&reader->database, selection.numbers[i], summary);
    return database_problem(&reader->database, problem);
}

int store_tag_names(struct store *store, const char *space, size_t limit, struct arena *arena, const char ***names,
                    size_t *count, struct problem *problem)
{
    AUTO_READER struct reader *reader = NULL;
    if (reader_borrow(store, &reader, problem))
        return problem->status;
    if (!(*names = arena_take(arena, limit, sizeof **names)))
        return problem_no_memory(problem);
    struct database *database = &reader->database;
    int64_t number = rows_find_space(database, space);
    /* One seek for each name, however many notes have it. */
    for (*count = 0; *count < limit; ++*count) {
        sqlite3_stmt *row = database_query(database, "SELECT name FROM tag WHERE space = ? AND name > ? ORDER BY name",
                                           "it", number, *count ? (*names)[*count - 1] : "");
        const char *name = database_step(database, row) ? database_text(database, row, 0) : NULL;
        if (!name)
            break;
        if (!((*names)[*count] = arena_copy(arena, name, strlen(name))))
            return problem_no_memory(problem);
    }
    return database_problem(database, problem);
}

int store_spaces(struct store *store, struct space_listing *listing, struct arena *arena, struct problem *problem)
{
    AUTO_READER struct reader *reader = NULL;
    if (reader_borrow(store, &reader, problem))
        return problem->status;
    if (!(listing->spaces = arena_take(arena, listing->limit, sizeof *listing->spaces)))
        return problem_no_memory(problem);
    struct database *database = &reader->database;
    sqlite3_stmt *rows = database_query(
        database, "SELECT name, notes FROM space WHERE name > ? AND name = ifnull(?, name) AND notes ORDER BY name",
        "tt", listing->after ? listing->after : "", listing->only);
    listing->revision = reader->state.checkpoint.revision;
    listing->count = 0;
    while ((listing->has_more = database_step(database, rows)) && listing->count < listing->limit)
        listing->spaces[listing->count++] =
            (struct listed_space){ rows_copy_column(database, rows, 0, arena), sqlite3_column_int64(rows, 1) };
    return database_problem(database, problem);
}

int store_find_lists(struct store *store, const char *space, const char *const *names, size_t count, bool *has_lists,
                     struct problem *problem)
{
    AUTO_READER struct reader *reader = NULL;
    if (reader_borrow(store, &reader, problem))
        return problem->status;
    struct database *database = &reader->database;
    int64_t number = rows_find_space(database, space);
    for (size_t i = 0; i < count; i++)
        has_lists[i] = database_run(database, "SELECT 1 FROM listed_tag WHERE space = ? AND name = ? LIMIT 1", "it",
                                    number, names[i]);
    return database_problem(database, problem);
}
