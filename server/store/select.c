/*
 * select.c - finds the notes that pass a filter, see select.h
 *
 * Nothing tells beforehand which condition is the narrowest. So the index of each is read in turn, with a budget that
 * grows, until one comes to its end. The work stays in proportion to that one. Inner filters multiply these
 * attempts, so together they may cost only as much as reading each note, which is done instead once they have.
 *
 * A scan keeps the notes for which its condition is at least unknown, or else only those for which it is true. Under
 * "not" the two change places.
 */
#include "server/store/select.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "server/notes/nfc.h"
#include "server/store/rows.h"

#define FIRST_BUDGET 512 /* rows of an index */
#define BUDGET_GROWTH 4
#define NOTE_COST 16 /* reading a note costs as much as this many rows of an index */

/* Of all scans of the outermost filter. */
struct shared {
    size_t budget;    /* what is left of it */
    bool has_unknown; /* without that, it makes no difference which notes the scans keep */
};

/* The reading of one condition's index. */
struct scan {
    struct database *database;
    int64_t space;
    size_t budget; /* what is left of it; 0: the scan has given up */
    struct shared *shared;
    bool keeps_unknown;
    int64_t *numbers;
    size_t count, capacity;
};

static void spend(struct scan *scan, size_t cost)
{
    scan->shared->budget -= MIN(cost, scan->shared->budget);
    scan->budget = scan->shared->budget && cost < scan->budget ? scan->budget - cost : 0;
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

static bool accepts(struct scan *scan, enum truth truth)
{
    scan->shared->has_unknown |= truth == TRUTH_UNKNOWN;
    return truth >= (scan->keeps_unknown ? TRUTH_UNKNOWN : TRUTH_TRUE);
}

/* ---- The indexes ---- */

static const char *const values_sql[] = {
    "SELECT number, value FROM tag WHERE space = ? AND name = ? AND value >= ? ORDER BY value",
    "SELECT number, value FROM listed_tag WHERE space = ? AND name = ? AND value >= ? ORDER BY value",
};

/* Sets `from` to a text behind all that begin with these bytes. */
static void skip_beginning(struct scan *scan, struct buffer *from, const char *text, size_t length)
{
    buffer_truncate(from, 0);
    buffer_add_bytes(from, text, length);
    buffer_add(from, "\xFF");
    if (from->failed)
        database_fail(scan->database, SQLITE_NOMEM);
}

/* The index has the values in the order of their bytes. That is not the order of numbers or times, so a range reads
 * all. The spellings of one value lie apart too, but most of what is between them can be skipped. */
static void scan_values(struct scan *scan, const char *sql, const char *name, struct tag_test test)
{
    const struct tag *wanted = test.wanted;
    AUTO_BUFFER struct buffer from = { 0 };
    bool is_unique = wanted && value_is_unique(wanted);
    sqlite3_stmt *rows = database_query(scan->database, sql, "itt", scan->space, name, is_unique ? wanted->value : "");
    for (const char *value; next_row(scan, rows) && (value = database_text(scan->database, rows, 1));) {
        enum truth truth = test_judge(test, value, strlen(value));
        if (accepts(scan, truth))
            keep(scan, sqlite3_column_int64(rows, 0));
        if (truth != TRUTH_FALSE || test.range)
            continue;
        if (is_unique)
            return;

        size_t mismatch = value_mismatch(wanted, value);
        if (mismatch) {
            skip_beginning(scan, &from, value, mismatch);
            rows = database_query(scan->database, sql, "itt", scan->space, name, from.data);
        }
    }
}

static void scan_spelling(struct scan *scan, const char *name, struct tag_test test)
{
    for (size_t i = 0; i < ARRAY_COUNT(values_sql); i++)
        scan_values(scan, values_sql[i], name, test);
}

/* The test applies to each spelling of its name. */
static void scan_tag(struct scan *scan, struct tag_test test)
{
    const char *name = test.name;
    if (nfc_is_unique(name)) {
        scan_spelling(scan, name, test);
        return;
    }

    AUTO_BUFFER struct buffer after = { 0 };
    for (;;) {
        sqlite3_stmt *row =
            database_query(scan->database, "SELECT name FROM tag WHERE space = ? AND name > ? ORDER BY name", "it",
                           scan->space, after.data ? after.data : "");
        const char *found = next_row(scan, row) ? database_text(scan->database, row, 0) : NULL;
        if (!found)
            return;
        if (nfc_equals(name, found, &after.failed))
            scan_spelling(scan, found, test);

        size_t mismatch = nfc_mismatch(name, found);
        skip_beginning(scan, &after, found, mismatch ? mismatch : strlen(found));
        if (!mismatch) /* a longer name may still be one */
            buffer_truncate(&after, strlen(found));
    }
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
    scan->keeps_unknown ^= clause->is_negated;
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
        scan_tag(scan, test_of_value(&clause->tags[i]));
    if (clause->range)
        scan_tag(scan, test_of_range(clause->range));

    scan->keeps_unknown ^= clause->is_negated;
    if (clause->is_negated)
        complement(scan);
}

/* Whether the budget was enough. The conditions are numbered: the tags, the clauses, and those of the others that are
 * there. */
static bool scan_condition(struct scan *scan, const struct filter *filter, size_t condition, size_t budget)
{
    scan->budget = MIN(budget, scan->shared->budget);
    scan->count = 0;
    size_t other = filter->tag_count + filter->clause_count;
    if (condition < filter->tag_count)
        scan_tag(scan, test_of_value(&filter->tags[condition]));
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

static void test_each_note(struct scan *scan, const struct filter *filter, struct selection *selection)
{
    size_t kept = 0;
    for (size_t i = 0; i < selection->count; i++) {
        AUTO_ARENA struct arena arena = { 0 };
        struct note note;
        if (rows_read_indexed_note(scan->database, selection->numbers[i], false, &arena, &note) &&
            accepts(scan, filter_judge(filter, &note)))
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
            test_each_note(scan, filter, selection);
            return;
        }
        intersect(selection, scan);
    }
}

/* Whether what is left of the outer scan's budget was enough. */
static bool scan_filter(const struct scan *outer, const struct filter *filter, struct selection *selection)
{
    struct scan scan = { outer->database, outer->space, .shared = outer->shared,
                         .keeps_unknown = outer->keeps_unknown };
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

/* The scan has its database, its budget, `keeps_unknown`, and a place for what is shared. */
static bool select_by_indexes(struct scan *scan, const struct filter *filter, struct selection *selection)
{
    scan->space = rows_find_space(scan->database, filter->space);
    size_t notes = (size_t)database_run(scan->database, "SELECT notes FROM space WHERE number = ?", "i", scan->space);
    scan->shared->budget = filter->clause_count ? MIN(notes, scan->budget) * NOTE_COST : SIZE_MAX;
    bool is_whole = !filter_conditions(filter);
    *selection = (struct selection){ .space = scan->space, .is_whole_space = is_whole, .count = is_whole ? notes : 0 };
    return is_whole || scan_filter(scan, filter, selection);
}

bool select_within(struct database *database, const struct filter *filter, size_t budget, struct selection *selection)
{
    struct scan scan = { database, .budget = budget, .shared = &(struct shared){ 0 }, .keeps_unknown = true };
    return select_by_indexes(&scan, filter, selection);
}

/* Returns whether a condition was unknown for some note. */
static bool select_all(struct database *database, const struct filter *filter, bool keeps_unknown,
                       struct selection *selection)
{
    struct shared shared = { 0 };
    struct scan scan = { database, .budget = SIZE_MAX, .shared = &shared, .keeps_unknown = keeps_unknown };
    if (!select_by_indexes(&scan, filter, selection)) {
        shared.budget = SIZE_MAX;
        complement(&scan);
        sort_numbers(&scan);
        selection->numbers = scan.numbers;
        selection->count = scan.count;
        test_each_note(&scan, filter, selection);
    }
    return shared.has_unknown;
}

static void find_unknowns(struct database *database, const struct filter *filter, const struct selection *passing)
{
    AUTO_SELECTION struct selection possible = { 0 };
    select_all(database, filter, true, &possible);
    if (database->failure || possible.count <= passing->count)
        return;

    size_t first = 0;
    while (first < passing->count && passing->numbers[first] == possible.numbers[first])
        first++;
    AUTO_ARENA struct arena arena = { 0 };
    struct note note;
    if (rows_read_indexed_note(database, possible.numbers[first], false, &arena, &note))
        filter_explain(filter, &note, &filter->unknowns->reason);
    filter->unknowns->count = (int64_t)(possible.count - passing->count);
}

int reader_select(struct reader *reader, const struct filter *filter, struct selection *selection,
                  struct problem *problem)
{
    bool has_unknown = select_all(&reader->database, filter, false, selection);
    if (filter->unknowns)
        filter->unknowns->count = 0;
    if (filter->unknowns && has_unknown)
        find_unknowns(&reader->database, filter, selection);

    if (reader->database.failure)
        selection_clear(selection);
    return database_problem(&reader->database, problem);
}

void selection_clear(struct selection *selection)
{
    free(selection->numbers);
    *selection = (struct selection){ 0 };
}
