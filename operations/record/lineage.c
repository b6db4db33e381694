/* lineage.c - the rules by which copies of data are held against what is on record, see lineage.h */
#include "operations/record/lineage.h"

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "core/store/resource.h"

#define NO_REVISION (-1)

static const char *lineage_of(json_object *set_or_copy)
{
    return json_get_string(set_or_copy, "lineage");
}

static int64_t revision_of(json_object *set_or_copy)
{
    return json_get_int(set_or_copy, "revision", NO_REVISION);
}

static bool is_current(json_object *copy)
{
    return json_get_bool(copy, "current", false);
}

static bool is_backup_only(json_object *copy)
{
    return json_get_bool(copy, "backup_only", false);
}

enum copy_kind lineage_kind_of(json_object *set, json_object *copy)
{
    if (!lineage_of(copy))
        return json_object_object_get_ex(copy, "lineage", NULL) ? COPY_NONE : COPY_UNKNOWN;
    return json_says(copy, "lineage", lineage_of(set)) ? COPY_OWN : COPY_OTHER;
}

bool lineage_is_lost(json_object *set)
{
    return json_get_bool(set, "lost", false);
}

int64_t lineage_losses(json_object *set)
{
    return 1 + json_get_int(set, "relapses", 0);
}

static bool lineage_is_damaged(json_object *set, json_object *copy)
{
    return json_has_string(json_get_array(set, "damaged"), json_get_string(copy, "node"));
}

/* ---- Observing ---- */

/* A current copy, if no other one casts doubt on it: it may be what nodes have begun after a loss. What a person has
 * given up casts none. */
static json_object *find_undisputed(json_object *set, json_object *copies)
{
    json_object *current = NULL;
    json_each_while(copies, copy, !current)
        if (is_current(copy) && lineage_of(copy))
            current = copy;
    json_each_while(copies, copy, current && !json_get(set, "given_up"))
        if (lineage_kind_of(current, copy) != COPY_OWN && (lineage_of(copy) || !is_backup_only(copy)))
            return NULL;
    return current;
}

/* What the copies of a set show, counted. */
struct tally {
    size_t full;     /* those from which the others can get their data back */
    size_t gone;     /* of these: seen to lack the recorded data */
    size_t whole;    /* current ones that have all that is on record */
    size_t wrong;    /* current ones that lack the recorded data */
    int64_t highest; /* the revision of the furthest current one that has them */
    int64_t common;  /* that which all whole ones have reached: a single one may be ahead because it is damaged */
};

static struct tally count(json_object *set, json_object *copies)
{
    struct tally tally = { .highest = NO_REVISION, .common = NO_REVISION };
    json_each(copies, copy) {
        enum copy_kind kind = lineage_kind_of(set, copy);
        bool lacks = kind == COPY_NONE || kind == COPY_OTHER;
        tally.full += !is_backup_only(copy);
        tally.gone += !is_backup_only(copy) && lacks;
        tally.wrong += is_current(copy) && lacks;
        if (kind != COPY_OWN || !is_current(copy))
            continue;
        bool is_whole = revision_of(copy) == NO_REVISION || revision_of(copy) >= revision_of(set);
        if (is_whole && (!tally.whole++ || revision_of(copy) < tally.common))
            tally.common = revision_of(copy);
        if (revision_of(copy) > tally.highest)
            tally.highest = revision_of(copy);
    }
    return tally;
}

static int note_damage(json_object *set, json_object *copies)
{
    AUTO_JSON json_object *damaged = json_object_new_array();
    int failed = damaged ? 0 : MEMORIES_NO_MEMORY;
    json_each(copies, copy)
        if (json_get_bool(copy, "damaged", lineage_is_damaged(set, copy)) && lineage_kind_of(set, copy) != COPY_NONE)
            failed |= json_add_string(damaged, json_get_string(copy, "node"));
    json_object_object_del(set, "damaged");
    return failed || !json_count(damaged) ? failed : json_set(set, "damaged", STEAL(damaged));
}

/* While no copy is current the data may only be away, unless half of those that could bring them back have lost them.
 */
static int note_progress(json_object *set, const struct tally *tally)
{
    if (json_get(set, "went_back_to"))
        return 0;
    if (tally->whole) {
        json_object_object_del(set, "lost");
        return tally->common > revision_of(set) ? json_set_int(set, "revision", tally->common) : 0;
    }
    if (tally->highest != NO_REVISION)
        return json_set_bool(set, "lost", true) | json_set_int(set, "went_back_to", tally->highest);
    return tally->wrong || (tally->gone && 2 * tally->gone >= tally->full) ? json_set_bool(set, "lost", true) : 0;
}

/* What is written after a loss can be lost too. */
static int note_successor(json_object *set, json_object *copies)
{
    static const char *const members[] = { "lineage", "revision", NULL };
    json_object *known = json_get(set, "successor"), *current = NULL;
    if (!lineage_is_lost(set)) {
        json_object_object_del(set, "successor");
        json_object_object_del(set, "relapses");
        return 0;
    }
    json_each_while(copies, copy, !current)
        if (is_current(copy) && lineage_kind_of(set, copy) != COPY_UNKNOWN)
            current = copy;
    if (!current)
        return 0;
    bool relapses = known && (lineage_kind_of(known, current) != COPY_OWN || revision_of(current) < revision_of(known));
    json_object_object_del(set, "successor");
    return (relapses ? json_set_int(set, "relapses", json_get_int(set, "relapses", 0) + 1) : 0) |
           (lineage_of(current) ? json_take_members(json_set_new_object(set, "successor"), current, members) : 0);
}

int lineage_observe(json_object *set, json_object *copies, bool may_adopt)
{
    json_object *adopted = may_adopt && !lineage_of(set) ? find_undisputed(set, copies) : NULL;
    if (adopted && json_set_string(set, "lineage", lineage_of(adopted)))
        return MEMORIES_NO_MEMORY;
    if (!lineage_of(set))
        return 0;
    json_object_object_del(set, "given_up");
    json_object_object_del(set, "best");
    const struct tally tally = count(set, copies);
    int failed = note_damage(set, copies) | note_progress(set, &tally);
    failed |= note_successor(set, copies);
    json_object *best = lineage_is_lost(set) ? lineage_best(set, copies) : NULL;
    return failed | (best ? json_set_string(set, "best", json_get_string(best, "node")) : 0);
}

/* ---- Comparing copies ---- */

/* A current copy that went back has the lineage on record, but other writes under the same revisions. */
static bool is_sound(json_object *set, json_object *copy)
{
    return !lineage_is_damaged(set, copy) && !(json_get(set, "went_back_to") && is_current(copy));
}

static bool is_better(json_object *copy, json_object *other)
{
    if (revision_of(copy) != revision_of(other))
        return revision_of(copy) > revision_of(other);
    return is_current(copy) && !is_current(other);
}

json_object *lineage_best(json_object *set, json_object *copies)
{
    json_object *best = NULL;
    json_each(copies, copy)
        if (lineage_kind_of(set, copy) == COPY_OWN && is_sound(set, copy) && (!best || is_better(copy, best)))
            best = copy;
    return best;
}

static bool stands_in_for(json_object *set, json_object *other, json_object *copy)
{
    if (!lineage_of(other) || !is_sound(set, other) || (is_backup_only(other) && !is_backup_only(copy)))
        return false;
    enum copy_kind relation = lineage_kind_of(other, copy);
    if (relation == COPY_OWN && revision_of(other) >= revision_of(copy))
        return true;
    if (!is_current(other) || lineage_is_lost(set))
        return false;
    return lineage_of(set) ? lineage_kind_of(set, other) == COPY_OWN : relation != COPY_OTHER;
}

bool lineage_can_spare(json_object *set, json_object *copies, json_object *copy, json_object *leaving)
{
    if (lineage_kind_of(set, copy) == COPY_NONE)
        return true;
    json_each(copies, other)
        if (!json_get(leaving, json_get_string(other, "node")) && stands_in_for(set, other, copy))
            return true;
    return false;
}
