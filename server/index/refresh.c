/* refresh.c - makes a draft agree with the store, see refresh.h */
#include "server/index/refresh.h"

#include <stdio.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "server/budget/allowance.h"
#include "server/budget/budget.h"
#include "server/index/merge.h"
#include "server/store/rows.h"

#define READS_PER_READER 2048 /* rows of an index */
#define BUILDER_GROWTH 3      /* of its bytes, by spare capacity and while it is written */
#define READS_PER_NOTE 16     /* indexing a note takes as long as so many */

bool numbers_add(struct numbers *numbers, int64_t number)
{
    if (!ARRAY_RESERVE(numbers->items, numbers->capacity, numbers->count + 1))
        return false;
    numbers->items[numbers->count++] = number;
    return true;
}

void numbers_clear(struct numbers *numbers)
{
    free(numbers->items);
    *numbers = (struct numbers){ 0 };
}

static void numbers_sort(struct numbers *numbers)
{
    array_sort(numbers->items, numbers->count, sizeof *numbers->items, compare_uint64);
}

/* The functions that return a bool have set the problem when it is false. */
static bool has_memory(const struct refresh *refresh, bool has_succeeded)
{
    if (!has_succeeded)
        problem_no_memory(refresh->problem);
    return has_succeeded;
}

/* Follows each use of the reader. */
static bool count_reads(struct refresh *refresh, size_t reads)
{
    if (database_problem(&refresh->reader->database, refresh->problem))
        return false;
    if (refresh->factory->is_cancelled)
        return !problem_set(refresh->problem, 503, "unavailable", "the server is stopping; try again later");
    if (refresh->is_pinned || (refresh->reads += reads) < READS_PER_READER)
        return true;
    refresh->reads = 0;
    reader_return(&refresh->reader);
    return !reader_borrow(refresh->factory->store, &refresh->reader, refresh->problem);
}

static int64_t read_stamp(struct reader *reader, int64_t number)
{
    if (!reader->state.embeddable)
        return 0;
    return database_run(&reader->database, "SELECT revision FROM embedding WHERE number = ?", "i", number);
}

/* Its number is 0 if the note is gone. */
static struct order read_order(struct reader *reader, int64_t number)
{
    struct order order = { 0 };
    sqlite3_stmt *row =
        database_query(&reader->database, "SELECT revision, position FROM note WHERE number = ?", "i", number);
    if (database_step(&reader->database, row))
        order = (struct order){ sqlite3_column_int64(row, 0), sqlite3_column_int64(row, 1), number };
    sqlite3_reset(row);
    return order;
}

/* ---- Comparing ---- */

static bool list_stored(struct refresh *refresh, struct numbers *stored)
{
    char after[NOTE_ID_BYTES_MAX + 1] = "";
    for (size_t count = READS_PER_READER; count == READS_PER_READER;) {
        struct database *database = &refresh->reader->database;
        sqlite3_stmt *rows =
            database_query(database, "SELECT number, id FROM note WHERE space = ? AND id > ? ORDER BY id", "it",
                           refresh->space, after);
        for (count = 0; count < READS_PER_READER && database_step(database, rows); count++)
            if (!numbers_add(stored, sqlite3_column_int64(rows, 0)))
                database_fail(database, SQLITE_NOMEM);
        if (count == READS_PER_READER)
            snprintf(after, sizeof after, "%s", database_text(database, rows, 1) ?: "");
        sqlite3_reset(rows);
        if (!count_reads(refresh, count))
            return false;
    }
    numbers_sort(stored);
    return true;
}

/* The index of a number in a sorted list, or its count. */
static size_t find_number(const struct numbers *numbers, int64_t number, size_t guess)
{
    if (!numbers->count)
        return 0;
    if (guess < numbers->count && numbers->items[guess] == number)
        return guess;
    const int64_t *found = bsearch(&number, numbers->items, numbers->count, sizeof number, compare_uint64);
    return found ? (size_t)(found - numbers->items) : numbers->count;
}

/* Marks in `indexed` which of the stored notes the part has. */
static bool compare_part(struct refresh *refresh, const struct part *part, const struct numbers *stored,
                         uint64_t *indexed, struct numbers *differing)
{
    bool has_embeddings = database_run(&refresh->reader->database, "SELECT 1 FROM embedding LIMIT 1", "");
    size_t at = 0;
    FOR_EACH_SLOT(slot, subset_bits(part->live), part_slots(part)) {
        int64_t number = segment_number(part_segment(part), slot);
        bits_add(indexed, at = find_number(stored, number, at + 1));
        bool agrees =
            at < stored->count && part_stamp(part, slot) == (has_embeddings ? read_stamp(refresh->reader, number) : 0);
        if (!has_memory(refresh, agrees || numbers_add(differing, number)) || !count_reads(refresh, 1))
            return false;
    }
    return true;
}

int refresh_compare(struct refresh *refresh, struct numbers *differing)
{
    AUTO_NUMBERS struct numbers stored = { 0 };
    if (!list_stored(refresh, &stored))
        return refresh->problem->status;
    AUTO_FREE uint64_t *indexed = calloc(bits_words(stored.count + 1), sizeof *indexed);
    if (!indexed)
        return problem_no_memory(refresh->problem);
    for (size_t i = 0; i < refresh->draft->count; i++)
        if (!compare_part(refresh, &refresh->draft->parts[i], &stored, indexed, differing))
            return refresh->problem->status;
    for (size_t i = 0; i < stored.count; i++)
        if (!bits_has(indexed, i) && !numbers_add(differing, stored.items[i]))
            return problem_no_memory(refresh->problem);
    return 0;
}

/* ---- What is to be done ---- */

struct work {
    struct order *missing; /* the notes to add */
    size_t count, capacity;
    struct numbers outdated; /* the notes to patch: the index of the part * SEGMENT_NOTES_MAX + the slot */
};

static void work_clear(struct work *work)
{
    free(work->missing);
    numbers_clear(&work->outdated);
}

static bool add_missing(struct work *work, struct order order)
{
    if (!order.number)
        return true;
    if (!ARRAY_RESERVE(work->missing, work->capacity, work->count + 1))
        return false;
    work->missing[work->count++] = order;
    return true;
}

/* A note that is gone is removed at once. False if memory runs out. */
static bool examine(struct refresh *refresh, int64_t number, struct work *work)
{
    uint32_t slot;
    struct part *part = snapshot_find(refresh->draft, number, &slot);
    struct order order = read_order(refresh->reader, number);
    if (!part)
        return add_missing(work, order);
    if (order.number && part_stamp(part, slot) == read_stamp(refresh->reader, number))
        return true;
    if (!part->stale_since_ms)
        part->stale_since_ms = refresh->changed_ms;
    return order.number ? numbers_add(&work->outdated, (part - refresh->draft->parts) * SEGMENT_NOTES_MAX + slot)
                        : part_remove(part, slot);
}

/* Takes the allowance for what it has gained since the last call. An empty one is never full. */
static bool is_full(const struct refresh *refresh, struct builder *builder, size_t notes)
{
    if (!notes) {
        allowance_release(); /* that of the builder before */
        return false;
    }

    size_t bytes = builder->bytes + inverted_bytes(&builder->inverted);
    bool is_allowed = allowance_take(BUILDER_GROWTH * (bytes - builder->allowed_bytes));
    builder->allowed_bytes = bytes;
    return !is_allowed || notes >= 2 * refresh->factory->settings.batch_notes || bytes >= BUILDER_BYTES_MAX;
}

static struct segment *build(const struct refresh *refresh, struct builder *builder)
{
    return segment_factory_make(refresh->factory, MEDIUM_ANY, builder->bytes, builder_write, builder);
}

/* ---- Patching ---- */

/* False if memory runs out. */
static bool add_embedding(struct reader *reader, struct builder *builder, uint32_t slot, int64_t number)
{
    AUTO_ARENA struct arena arena = { 0 };
    struct change embedding;
    return !embeddings_read(&reader->database, number, &arena, &embedding) ||
           builder_embed(builder, slot, &embedding.note);
}

/* Makes one patch of the outdated notes from *next on. */
static bool patch_some(struct refresh *refresh, const struct numbers *outdated, size_t *next)
{
    int64_t at = outdated->items[*next] / SEGMENT_NOTES_MAX;
    struct part *part = &refresh->draft->parts[at];
    AUTO_BUILDER struct builder builder = { .summary.count = part_slots(part) };
    AUTO_FREE uint64_t *slots = calloc(bits_words(part_slots(part)), sizeof *slots);
    if (!has_memory(refresh, slots))
        return false;
    for (size_t first = *next; *next < outdated->count && outdated->items[*next] / SEGMENT_NOTES_MAX == at &&
                               !is_full(refresh, &builder, *next - first);
         ++*next) {
        uint32_t slot = (uint32_t)(outdated->items[*next] % SEGMENT_NOTES_MAX);
        bits_add(slots, slot);
        if (!has_memory(refresh,
                        add_embedding(refresh->reader, &builder, slot, segment_number(part_segment(part), slot))) ||
            !count_reads(refresh, READS_PER_NOTE))
            return false;
    }
    struct segment *patch = build(refresh, &builder);
    if (!has_memory(refresh, patch && part_patch(part, patch, slots)))
        return false;
    size_t first = policy_patch_merge(part);
    return has_memory(refresh,
                      first == part->layer_count - 1 || merge_patches(refresh->factory, part, first, MEDIUM_ANY));
}

/* ---- Adding ---- */

/* Drops the parts without notes, and those among whose notes a missing one belongs, as when a replica copies etcd's
 * keys: all their notes are missing then. */
static bool make_way(struct refresh *refresh, struct work *work)
{
    array_sort(work->missing, work->count, sizeof *work->missing, order_compare);
    for (size_t i = refresh->draft->count, end = work->count; i--;) {
        const struct part *part = &refresh->draft->parts[i];
        const struct segment *segment = part_segment(part);
        while (end && order_compare(&work->missing[end - 1], &segment->summary.last) > 0)
            end--;
        if (part_notes(part) && (!end || order_compare(&work->missing[end - 1], &segment->summary.first) < 0))
            continue;
        FOR_EACH_SLOT(slot, subset_bits(part->live), part_slots(part))
            if (!has_memory(refresh, add_missing(work, read_order(refresh->reader, segment_number(segment, slot)))) ||
                !count_reads(refresh, 1))
                return false;
        snapshot_drop(refresh->draft, i, 1);
    }
    array_sort(work->missing, work->count, sizeof *work->missing, order_compare);
    return true;
}

/* A note that has gone meanwhile is passed over. False if memory runs out. */
static bool add_note(struct refresh *refresh, struct builder *builder, int64_t number)
{
    AUTO_ARENA struct arena arena = { 0 };
    struct database *database = &refresh->reader->database;
    struct note note;
    if (!rows_read_note(database, number, false, &arena, &note))
        return true;
    bool is_embedded = read_stamp(refresh->reader, number);
    if (!is_embedded)
        rows_read_vector(database, number, &arena, &note);
    return builder_add(builder, refresh->factory->splitter, number, &note) &&
           (!is_embedded || add_embedding(refresh->reader, builder, builder->summary.count - 1, number));
}

static bool is_before_part(const struct snapshot *draft, const struct order *order, size_t at)
{
    return at == draft->count || order_compare(order, &part_segment(&draft->parts[at])->summary.first) < 0;
}

static bool merge_light_parts(struct refresh *refresh)
{
    for (struct span span; (span = policy_light_merge(&refresh->factory->settings, refresh->draft)).count;)
        if (!has_memory(refresh, merge_in_draft(refresh->factory, refresh->draft, span.first, span.count, MEDIUM_ANY)))
            return false;
    return true;
}

/* Makes one segment of the missing notes from *next on. */
static bool add_some(struct refresh *refresh, const struct work *work, size_t *next)
{
    struct snapshot *draft = refresh->draft;
    size_t at = draft->count;
    while (at && is_before_part(draft, &work->missing[*next], at - 1))
        at--;
    AUTO_BUILDER struct builder builder = { 0 };
    for (; *next < work->count && is_before_part(draft, &work->missing[*next], at) &&
           !is_full(refresh, &builder, builder.summary.count);
         ++*next)
        if (!has_memory(refresh, add_note(refresh, &builder, work->missing[*next].number)) ||
            !count_reads(refresh, READS_PER_NOTE))
            return false;
    if (!builder.summary.count)
        return true;
    /* A batch counts as heavy, or a large space of short notes would be built on the heap. */
    if (builder.summary.count >= refresh->factory->settings.batch_notes)
        builder.bytes += refresh->factory->settings.light_bytes;
    struct segment *segment = build(refresh, &builder);
    return has_memory(refresh, segment && snapshot_insert(draft, at, part_of(segment)));
}

/* Segments stay on the heap while the disk is full. */
static bool fits_memory(const struct refresh *refresh)
{
    return snapshot_footprint(refresh->draft).bytes <= budget_of(SHARE_ALL) / 2 ||
           !problem_set(refresh->problem, 507, "disk_full",
                        "the search index of this space fits neither the server's disk nor its memory; delete notes, "
                        "or free some disk space");
}

int refresh_notes(struct refresh *refresh, struct numbers *numbers)
{
    __attribute__((cleanup(work_clear))) struct work work = { 0 };
    bool is_sound = true;
    numbers_sort(numbers);
    for (size_t i = 0; is_sound && i < numbers->count; i++)
        if (!i || numbers->items[i] != numbers->items[i - 1])
            is_sound = has_memory(refresh, examine(refresh, numbers->items[i], &work)) && count_reads(refresh, 1);
    numbers_clear(numbers);

    numbers_sort(&work.outdated);
    for (size_t next = 0; is_sound && next < work.outdated.count;)
        is_sound = patch_some(refresh, &work.outdated, &next);
    is_sound = is_sound && make_way(refresh, &work);
    for (size_t next = 0; is_sound && next < work.count;)
        is_sound = add_some(refresh, &work, &next) && fits_memory(refresh);
    return is_sound && merge_light_parts(refresh) ? 0 : refresh->problem->status;
}
