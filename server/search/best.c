/* best.c - keeps the best few of many notes, see best.h */
#include "server/search/best.h"

#include "common/base/array.h"

static bool is_worse(const struct scored *a, const struct scored *b)
{
    if (a->score != b->score)
        return a->score < b->score;
    return a->time_us != b->time_us ? a->time_us < b->time_us : a->position < b->position;
}

static void add(struct best *best, struct scored note)
{
    size_t at = best->count++;
    for (; at && is_worse(&note, &best->notes[(at - 1) / 2]); at = (at - 1) / 2)
        best->notes[at] = best->notes[(at - 1) / 2];
    best->notes[at] = note;
}

static void replace_worst(struct best *best, struct scored note)
{
    size_t at = 0;
    for (size_t child = 1; child < best->count; at = child, child = 2 * at + 1) {
        if (child + 1 < best->count && is_worse(&best->notes[child + 1], &best->notes[child]))
            child++;
        if (!is_worse(&best->notes[child], &note))
            break;
        best->notes[at] = best->notes[child];
    }
    best->notes[at] = note;
}

bool best_would_keep(const struct best *best, struct scored note)
{
    return best->count < best->limit || is_worse(&best->notes[0], &note);
}

void best_offer(struct best *best, struct scored note)
{
    if (best->count < best->limit)
        add(best, note);
    else if (is_worse(&best->notes[0], &note))
        replace_worst(best, note);
}

static int compare_scored(const void *a, const void *b)
{
    return is_worse(a, b) - is_worse(b, a);
}

void scored_sort(struct scored *notes, size_t count)
{
    array_sort(notes, count, sizeof *notes, compare_scored);
}
