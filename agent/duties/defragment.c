/*
 * defragment.c - gives the free room in a cluster's databases back, and tells when the data themselves near the quota
 *
 * A member answers nothing during its turn, and uses free pages again anyway. So this is done only for much room, or to
 * stay away from the quota. Old revisions are data: whether they go is left to a person.
 *
 * State: "last_ms", when the last defragmentation has ended.
 */
#include "agent/duties/duties.h"

#include "agent/visit/act.h"

/* In per cent of the quota, or of the limit. From NEAR on the status warns. */
#define NEAR_PERCENT 80
#define CLEAR_PERCENT 70
#define WORTHWHILE_PERCENT 10
/* A workload may fill the free pages again after each compaction. */
#define NEAR_PAUSE_MS HOUR_MS
#define TIDY_PAUSE_MS DAY_MS
#define QUOTA_INCIDENT "defragment/quota"

static bool reaches(const struct room *room, int64_t bytes, int percent)
{
    return bytes * 100 >= room->quota_bytes * percent;
}

bool defragment_is_due(const struct room *room, int64_t last_ms, int64_t now_ms)
{
    /* etcd counts pages as free only at a later write, and a full one takes none. So there is no telling. */
    if (room->is_full)
        return true;
    int64_t free_bytes = room->size_bytes - room->used_bytes;
    if (!reaches(room, free_bytes, WORTHWHILE_PERCENT))
        return false;
    if (reaches(room, room->size_bytes, NEAR_PERCENT))
        return clock_has_passed(last_ms, now_ms, NEAR_PAUSE_MS);
    /* The clients of an only member would have to wait, for nothing but a smaller file. */
    return room->member_count > 1 && free_bytes >= room->used_bytes && clock_has_passed(last_ms, now_ms, TIDY_PAUSE_MS);
}

static double mib(int64_t bytes)
{
    return (double)bytes / (1 << 20);
}

static void tell_of_quota(struct visit *visit, const struct room *room)
{
    if (room->used_bytes * 100 >= room->limit_bytes * NEAR_PERCENT)
        incident_begin(visit_subject(visit), QUOTA_INCIDENT,
                       "the stored keys and their old revisions use %.1f MiB of the available %.1f MiB in the "
                       "database (`memories status %s` shows how to free space)",
                       mib(room->used_bytes), mib(room->limit_bytes), visit->id);
    else if (room->used_bytes * 100 < room->limit_bytes * CLEAR_PERCENT)
        incident_end(visit_subject(visit), QUOTA_INCIDENT);
}

static bool begin(struct visit *visit, const struct room *room)
{
    if (room->is_full)
        return act_begin(visit, "defragmenting, because the cluster is full and rejects writes");
    return act_begin(visit,
                     "defragmenting, because a database file takes %.1f MiB but holds only %.1f MiB of data; the "
                     "quota is %.1f MiB",
                     mib(room->size_bytes), mib(room->used_bytes), mib(room->quota_bytes));
}

static void defragment(struct visit *visit, const struct room *room)
{
    if (!begin(visit, room))
        return;
    memories_error *error = NULL;
    memories_free(memories_defragment(visit->context, visit->id, MEMORIES_DEFRAGMENT_KEEP_REVISIONS, &error));
    if (memories_error_code(error) == MEMORIES_QUOTA) /* tell_of_quota says that */
        act_refused(visit, error);
    else if (act_end(visit, error) == ACT_DONE)
        json_set_int(visit->state, "last_ms", clock_ms());
}

void defragment_run(struct visit *visit)
{
    if (!visit_has_goal(visit, "running")) {
        incident_end(visit_subject(visit), QUOTA_INCIDENT);
        act_forget(visit);
    }
    json_object *told = json_get_object(visit->status, "room");
    if (!told || !visit_is_undisturbed(visit))
        return;
    int64_t quota_bytes = json_get_int(told, "quota_bytes", 0);
    const struct room room = { .quota_bytes = quota_bytes,
                               .limit_bytes = json_get_int(told, "limit_bytes", quota_bytes),
                               .size_bytes = json_get_int(told, "size_bytes", 0),
                               .used_bytes = json_get_int(told, "used_bytes", 0),
                               .is_full = json_get_bool(told, "is_full", false),
                               .member_count = json_count(json_get_array(visit->status, "members")) };
    tell_of_quota(visit, &room);
    if (defragment_is_due(&room, json_get_int(visit->state, "last_ms", 0), visit->now_ms))
        defragment(visit, &room);
    else
        act_forget(visit);
}
