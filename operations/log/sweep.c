/*
 * sweep.c - removes the objects of logs that the catalog lacks
 *
 * Their writer may only be slow. So a new epoch begins first, after which it can't enter its log any more.
 */
#include "common/base/array.h"
#include "core/base/error.h"
#include "operations/log/objects.h"
#include "operations/log/team_private.h"

#define ORPHAN_AGE_MS (24 * 60 * 60 * 1000)
#define SAMPLE_OBJECTS 3000

static int end_epoch(struct catalog *catalog, const void *wish, memories_error **error)
{
    catalog->epoch = catalog->version;
    return 0;
}

static int find_orphans(struct team *team, const struct object_batch *lists, bool all, struct object_batch *deletions,
                        memories_error **error)
{
    AUTO_CATALOG struct catalog catalog = { 0 };
    int code = team_catalog(team, &catalog, error);
    for (const struct place_request *list = lists->requests; !code && list < lists->requests + lists->count; list++) {
        array_each(list->objects, list->object_count, object) {
            char mark[TEAM_MARK_BYTES];
            if ((all || object->modified_ms < list->now_ms - ORPHAN_AGE_MS) && layout_mark_of(object->name, mark) &&
                !catalog_find_mark(&catalog, mark))
                objects_add(deletions, PLACE_DELETE, object->name);
        }
    }
    return code;
}

int team_sweep(struct team *team, bool all, struct place_limits limits, memories_error **error)
{
    AUTO_BATCH struct object_batch lists = { 0 }, suspects = { 0 }, deletions = { 0 };
    size_t limit = all ? 0 : SAMPLE_OBJECTS;
    objects_add_request(&lists, (struct place_request){ .verb = PLACE_LIST, .name = LAYOUT_LOGS, .limit = limit });
    objects_add_request(&lists, (struct place_request){ .verb = PLACE_LIST, .name = LAYOUT_FILES, .limit = limit });
    int code = FIRST_FAILURE(objects_send(team->place, &lists, limits, error),
                             find_orphans(team, &lists, all, &suspects, error));
    if (code || suspects.count == 0)
        return code;
    return FIRST_FAILURE(team_change(team, end_epoch, NULL, limits, error),
                         find_orphans(team, &lists, all, &deletions, error),
                         objects_send(team->place, &deletions, limits, error));
}
