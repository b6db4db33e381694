/*
 * select.c - finds the notes that pass a filter, see select.h
 *
 * Nothing tells beforehand which condition is the narrowest. So the index of each is read in turn, with a budget that
 * grows, until one comes to its end. The work stays in proportion to that one. Inner filters multiply these
 * attempts, so together they may cost only as much as reading each note, which is done instead once they have.
 */
#include "server/store/select.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "server/store/rows.h"

#define FIRST_BUDGET 512 /* rows of an index */
#define BUDGET_GROWTH 4
#define NOTE_COST 16 /* reading a note costs as much as this many rows of an index */

/* The reading of one condition's index. */
struct scan {
    struct database *database;
    int64_t space;
    size_t budget; /* what is left of it; 0: the scan has given up */
    size_t *total; /* what is left for all scans of the outermost filter */
    int64_t *numbers;
    size_t count, capacity;
};

static void spend(struct scan *scan, size_t cost)
{
    *scan->total -= MIN(cost, *scan->total);
    scan->budget = *scan->total && cost < scan->budget ? scan->budget - cost : 0;
}

static bool next_row(struct scan *scan, sqlite3_stmt *rows)
{
    if (!scan->budget || !database_step(scan->database, rows))
        return false;
    spend(scan, 1);
    return true;
}

static void keep(struct scan *scan, int64_t number)
{
    if (!ARRAY_RESERVE(scan->numbers, scan->capacity, scan->count + 1)) {
        database_fail(scan->database, SQLITE_NOMEM);
        return;
    }
    scan->numbers[scan->count++] = number;
}

/* ---- The indexes ---- */

static void scan_tag(struct scan *scan, const struct tag *tag)
{
    sqlite3_stmt *rows =
        database_query(scan->database,
                       "SELECT number FROM tag WHERE space = ?1 AND name = ?2 AND value = ?3"
                       " UNION ALL SELECT number FROM listed_tag WHERE space = ?1 AND name = ?2 AND value = ?3",
                       "itt", scan->space, tag->name, tag->value);
    while (next_row(scan, rows))
        keep(scan, sqlite3_column_int64(rows, 0));
}

/* The index has the values in the order of their bytes, which is not that of numbers or times. */
static void scan_range(struct scan *scan, const struct range *range)
{
    sqlite3_stmt *rows =
        database_query(scan->database,
                       "SELECT number, value FROM tag WHERE space = ?1 AND name = ?2"
                       " UNION ALL SELECT number, value FROM listed_tag WHERE space = ?1 AND name = ?2",
                       "it", scan->space, range->name);
    for (const char *value; next_row(scan, rows) && (value = database_text(scan->database, rows, 1));)
        if (range_has(range, value, strlen(value)))
            keep(scan, sqlite3_column_int64(rows, 0));
}

static const char created_sql[] = "SELECT number, created FROM supplement WHERE space = ? AND created BETWEEN ? AND ?";
static const char updated_sql[] = "SELECT number, updated FROM supplement WHERE space = ? AND updated BETWEEN ? AND ?";

static void scan_writings(struct scan *scan, const char *sql, const struct period *period)
{
    sqlite3_stmt *rows = database_query(scan->database, sql, "iii", scan->space, period->begins_us, period->ends_us);
    while (next_row(scan, rows))
        if (sqlite3_column_int64(rows, 1))
            keep(scan, sqlite3_column_int64(rows, 0));
}

static bool has_day(const struct period *period)
{
    return period->zones.begin.is_day || period->zones.end.is_day;
}

static bool has_offsets(struct scan *scan)
{
    return database_run(scan->database,
                        "SELECT 1 FROM note INDEXED BY note_with_offset WHERE space = ? AND " TIME_HAS_OFFSET
                        " LIMIT 1",
                        "i", scan->space);
}

/* For a note near an end of the period, where its zones may decide. */
static bool time_meets(struct scan *scan, int64_t number, struct period own, const struct period *period)
{
    if (own.begins_us != own.ends_us || has_day(period)) {
        sqlite3_stmt *row = database_query(scan->database, "SELECT time FROM note WHERE number = ?", "i", number);
        own.zones = rows_zones(database_step(scan->database, row) ? database_text(scan->database, row, 0) : NULL);
    }
    return period_meets(&own, period);
}

static void scan_period(struct scan *scan, const struct period *period)
{
    struct period_bounds bounds = period_bounds(period, has_day(period) && has_offsets(scan) ? OFFSET_MINUTES_MAX : 0);
    for (int64_t level = -1;;) {
        sqlite3_stmt *rows =
            database_query(scan->database, "SELECT level FROM period WHERE space = ? AND level > ? ORDER BY level",
                           "ii", scan->space, level);
        if (!next_row(scan, rows))
            return;
        level = sqlite3_column_int64(rows, 0);
        rows = database_query(
            scan->database,
            "SELECT number, begins, ends FROM period WHERE space = ? AND level = ? AND begins BETWEEN ? AND ?", "iiii",
            scan->space, level, period_earliest_us(&bounds.outer, (int)level), bounds.outer.ends_us);
        while (next_row(scan, rows)) {
            int64_t number = sqlite3_column_int64(rows, 0);
            struct period own = { .begins_us = sqlite3_column_int64(rows, 1),
                                  .ends_us = sqlite3_column_int64(rows, 2) };
            if (period_overlaps(&bounds.inner, own.begins_us, own.ends_us) ||
                (own.ends_us >= bounds.outer.begins_us && time_meets(scan, number, own, period)))
                keep(scan, number);
        }
    }
}

static bool shape_meets(struct scan *scan, int64_t number, const struct box *box)
{
    spend(scan, NOTE_COST);
    sqlite3_stmt *row = database_query(scan->database, "SELECT place FROM note WHERE number = ?", "i", number);
    const char *place = database_step(scan->database, row) ? database_text(scan->database, row, 0) : NULL;
    return place && place_meets(place, box);
}

static void scan_cells(struct scan *scan, int64_t is_recent, const struct box *box, const struct cell_range *range)
{
    /* Each row is the note's number if its bounds lie within the box, its negative if only the shape can tell, or 0. */
    sqlite3_stmt *rows = database_query(
        scan->database,
        "SELECT CASE WHEN west > ?7 OR south > ?8 THEN 0"
        " WHEN west >= ?5 AND south >= ?6 AND part = 0 AND (east IS NULL OR east <= ?7) AND (north IS NULL OR north <= "
        "?8)"
        " THEN number WHEN ifnull(east, west) >= ?5 AND ifnull(north, south) >= ?6 THEN -number ELSE 0 END"
        " FROM place WHERE is_recent = ?1 AND space = ?2 AND cell BETWEEN ?3 AND ?4",
        "iiiiffff", is_recent, scan->space, range->first, range->last, box->west, box->south, box->east, box->north);
    while (next_row(scan, rows)) {
        int64_t number = sqlite3_column_int64(rows, 0);
        if (number > 0 || (number < 0 && shape_meets(scan, -number, box)))
            keep(scan, llabs(number));
    }
}

/* The box does not cross 180°. */
static void scan_places(struct scan *scan, int64_t is_recent, const struct box *box)
{
    for (int level = 0;; level++) {
        sqlite3_stmt *row = database_query(
            scan->database, "SELECT cell FROM place WHERE is_recent = ? AND space = ? AND cell >= ? ORDER BY cell",
            "iii", is_recent, scan->space, grid_first_cell(level));
        if (!next_row(scan, row))
            return;
        level = grid_level(sqlite3_column_int64(row, 0));
        struct cell_range ranges[GRID_RANGES_MAX];
        for (size_t i = 0, count = grid_cover(box, level, ranges); i < count && scan->budget; i++)
            scan_cells(scan, is_recent, box, &ranges[i]);
    }
}

static void scan_box(struct scan *scan, const struct box *box)
{
    struct box parts[2];
    for (size_t i = 0, count = box_split(box, parts); i < count; i++) {
        scan_places(scan, false, &parts[i]);
        scan_places(scan, true, &parts[i]);
    }
}

/* ---- Sets of numbers ---- */

/* Sorts in linear time, if the numbers lie close enough together. */
static bool sort_by_bits(struct scan *scan)
{
    int64_t least = INT64_MAX, greatest = 0;
    for (size_t i = 0; i < scan->count; i++) {
        least = scan->numbers[i] < least ? scan->numbers[i] : least;
        greatest = scan->numbers[i] > greatest ? scan->numbers[i] : greatest;
    }
    uint64_t words = ((uint64_t)greatest - (uint64_t)least) / 64 + 1;
    AUTO_FREE uint64_t *bits = words / 8 < scan->count ? calloc((size_t)words, sizeof *bits) : NULL;
    if (!bits)
        return false;
    for (size_t i = 0; i < scan->count; i++)
        bits[(scan->numbers[i] - least) / 64] |= UINT64_C(1) << (scan->numbers[i] - least) % 64;
    scan->count = 0;
    for (size_t word = 0; word < words; word++)
        for (uint64_t rest = bits[word]; rest; rest &= rest - 1)
            scan->numbers[scan->count++] = least + 64 * (int64_t)word + __builtin_ctzll(rest);
    return true;
}

/* Leaves each number once: a place or a box may have two parts, and the first value of a list is in two indexes. */
static void sort_numbers(struct scan *scan)
{
    if (scan->count < 2 || sort_by_bits(scan))
        return;
    scan->count = array_sort_unique(scan->numbers, scan->count, sizeof *scan->numbers, compare_int64);
}

static void intersect(struct selection *selection, const struct scan *scan)
{
    size_t kept = 0;
    for (size_t i = 0, j = 0; i < selection->count && j < scan->count;) {
        if (selection->numbers[i] < scan->numbers[j])
            i++;
        else if (selection->numbers[i] > scan->numbers[j])
            j++;
        else
            selection->numbers[kept++] = selection->numbers[i++];
    }
    selection->count = kept;
}

/* ---- Conditions together ---- */

/* Replaces the scan's notes by all others of its space. */
static void complement(struct scan *scan)
{
    sort_numbers(scan);
    AUTO_FREE int64_t *excluded = STEAL(scan->numbers);
    size_t count = scan->count;
    scan->count = scan->capacity = 0;
    sqlite3_stmt *rows = database_query(scan->database, "SELECT number FROM note WHERE space = ?", "i", scan->space);
    while (next_row(scan, rows)) {
        int64_t number = sqlite3_column_int64(rows, 0);
        if (!count || !bsearch(&number, excluded, count, sizeof number, compare_int64))
            keep(scan, number);
    }
}

static bool scan_filter(const struct scan *outer, const struct filter *filter, struct selection *selection);

static void scan_clause(struct scan *scan, const struct clause *clause)
{
    for (size_t i = 0; i < clause->filter_count && scan->budget; i++) {
        AUTO_SELECTION struct selection passing = { 0 };
        if (!scan_filter(scan, &clause->filters[i], &passing))
            scan->budget = 0;
        spend(scan, passing.count);
        for (size_t j = 0; j < passing.count; j++)
            keep(scan, passing.numbers[j]);
        sort_numbers(scan); /* or filters that overlap would multiply the memory */
    }
    for (size_t i = 0; i < clause->tag_count && scan->budget; i++)
        scan_tag(scan, &clause->tags[i]);
    if (clause->range)
        scan_range(scan, clause->range);
    if (clause->is_negated)
        complement(scan);
}

/* Whether the budget was enough. The conditions are numbered: the tags, the clauses, and those of the others that are
 * there. */
static bool scan_condition(struct scan *scan, const struct filter *filter, size_t condition, size_t budget)
{
    scan->budget = MIN(budget, *scan->total);
    scan->count = 0;
    size_t other = filter->tag_count + filter->clause_count;
    if (condition < filter->tag_count)
        scan_tag(scan, &filter->tags[condition]);
    else if (condition < other)
        scan_clause(scan, &filter->clauses[condition - filter->tag_count]);
    else if (filter->period && condition == other++)
        scan_period(scan, filter->period);
    else if (filter->created && condition == other++)
        scan_writings(scan, created_sql, filter->created);
    else if (filter->updated && condition == other)
        scan_writings(scan, updated_sql, filter->updated);
    else
        scan_box(scan, filter->box);
    if (!scan->budget)
        return false;
    sort_numbers(scan);
    return true;
}

static bool scan_narrowest(struct scan *scan, const struct filter *filter, size_t budget_max, size_t *condition)
{
    size_t count = filter_conditions(filter);
    for (size_t budget = count == 1 ? budget_max : FIRST_BUDGET;; budget *= BUDGET_GROWTH) {
        if (budget > budget_max / BUDGET_GROWTH)
            budget = budget_max;
        for (*condition = 0; *condition < count; ++*condition)
            if (scan_condition(scan, filter, *condition, budget))
                return true;
        if (budget == budget_max)
            return false;
    }
}

static void test_each_note(struct database *database, const struct filter *filter, struct selection *selection)
{
    size_t kept = 0;
    for (size_t i = 0; i < selection->count; i++) {
        AUTO_ARENA struct arena arena = { 0 };
        struct note note;
        if (rows_read_indexed_note(database, selection->numbers[i], false, &arena, &note) &&
            filter_passes(filter, &note))
            selection->numbers[kept++] = selection->numbers[i];
    }
    selection->count = kept;
}

/* Applies all conditions but one: by their indexes, as long as that is cheaper than reading the notes. */
static void apply_others(struct scan *scan, const struct filter *filter, size_t applied, struct selection *selection)
{
    for (size_t condition = 0; condition < filter_conditions(filter) && selection->count; condition++) {
        if (condition == applied)
            continue;
        if (!scan_condition(scan, filter, condition, selection->count * (NOTE_COST / 2))) {
            spend(scan, selection->count * NOTE_COST);
            test_each_note(scan->database, filter, selection);
            return;
        }
        intersect(selection, scan);
    }
}

/* Whether what is left of the outer scan's budget was enough. */
static bool scan_filter(const struct scan *outer, const struct filter *filter, struct selection *selection)
{
    struct scan scan = { outer->database, outer->space, .total = outer->total };
    size_t narrowest;
    bool is_found = scan_narrowest(&scan, filter, outer->budget, &narrowest);
    if (is_found) {
        selection->numbers = STEAL(scan.numbers);
        selection->count = scan.count;
        scan.capacity = 0;
        apply_others(&scan, filter, narrowest, selection);
    }
    free(scan.numbers);
    return is_found;
}

bool select_within(struct database *database, const struct filter *filter, size_t budget, struct selection *selection)
{
    int64_t space = rows_find_space(database, filter->space);
    size_t notes = (size_t)database_run(database, "SELECT notes FROM space WHERE number = ?", "i", space);
    size_t total = filter->clause_count ? MIN(notes, budget) * NOTE_COST : SIZE_MAX;
    bool is_whole = !filter_conditions(filter);
    *selection = (struct selection){ .space = space, .is_whole_space = is_whole, .count = is_whole ? notes : 0 };
    return is_whole || scan_filter(&(struct scan){ database, space, budget, .total = &total }, filter, selection);
}

int reader_select(struct reader *reader, const struct filter *filter, struct selection *selection,
                  struct problem *problem)
{
    if (!select_within(&reader->database, filter, SIZE_MAX, selection)) {
        struct scan all = { &reader->database, selection->space, SIZE_MAX, .total = &(size_t){ SIZE_MAX } };
        complement(&all);
        sort_numbers(&all);
        selection->numbers = all.numbers;
        selection->count = all.count;
        test_each_note(&reader->database, filter, selection);
    }
    if (reader->database.failure)
        selection_clear(selection);
    return database_problem(&reader->database, problem);
}

void selection_clear(struct selection *selection)
{
    free(selection->numbers);
    *selection = (struct selection){ 0 };
}
