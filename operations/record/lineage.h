/*
 * lineage.h - the rules by which copies of data are held against what is on record
 *
 * docs/sdk/documents.md ("Data: lineage and revision") describes a set of data and its copies. On record a set has
 *
 *     "lineage", "revision"  whose they are, and the highest revision that the current copies have had in common
 *     "lost"                 true, with "best": the node with the best copy that was seen last, if there was one
 *     "went_back_to"         the revision at which a current copy was seen; later writes don't undo that
 *     "successor"            while it is lost: {"lineage", "revision"} of the data that have taken its place
 *     "relapses"             how often these were lost too
 *     "damaged"              the nodes whose copies differed when they were last compared
 *     "backup"               {"file", "at", "revision", "kind", "key", "stamp"}: the last one that has these data
 *     "other_backup"         the last one of another "kind"
 *
 * or only "given_up", or nothing before its data were first seen. These functions ask nobody and store nothing.
 */
#ifndef OPERATIONS_RECORD_LINEAGE_H
#define OPERATIONS_RECORD_LINEAGE_H

#include <stdint.h>

#include <json-c/json.h>

enum copy_kind {
    COPY_UNKNOWN,
    COPY_NONE,  /* the node is seen to have no data */
    COPY_OTHER, /* it has others than those on record */
    COPY_OWN,
};

enum copy_kind lineage_kind_of(json_object *set, json_object *copy);
bool lineage_is_lost(json_object *set);
/* Of a set that is lost or given up: how many losses that stands for. */
int64_t lineage_losses(json_object *set);

/* Updates the set by what its copies are now. may_adopt: a set without a lineage gets that of its copies, if they all
 * agree. 0 or MEMORIES_NO_MEMORY. */
int lineage_observe(json_object *set, json_object *copies, bool may_adopt);

/* The following two are for a set that has just observed these copies. */

/* The copy of the recorded data that has come furthest; NULL if none is seen. Borrowed. */
json_object *lineage_best(json_object *set, json_object *copies);
/* Whether nothing is lost with `copy`, because a node that is not in `leaving` ({node: true}) has as much. */
bool lineage_can_spare(json_object *set, json_object *copies, json_object *copy, json_object *leaving);

#endif
