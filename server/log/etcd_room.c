/* etcd_room.c - how full etcd is, and how many more notes fit; see etcd.h */
#include <inttypes.h>
#include <sys/statvfs.h>

#include "common/base/clock.h"
#include "common/product/room.h"
#include "server/log/etcd.h"

#define MEASURE_INTERVAL_MS 1000
/* With fewer notes, the size of the database says little about theirs. */
#define SAMPLE_NOTES_MIN 100
/* What etcd has beyond this multiple of the store's size are other keys, or old revisions. */
#define STORE_MULTIPLE_MAX 3
#define NOTE_BYTES_STEP 32

int etcd_measure(struct etcd *etcd, struct problem *problem)
{
    AUTO_BUFFER struct buffer body = { 0 };
    buffer_add(&body, "{}");
    AUTO_JSON json_object *reply = NULL;
    if (etcd_ask(etcd, "/v3/maintenance/status", &body, &reply, problem))
        return problem_set(problem, 503, "unavailable", "%s", problem->message);
    etcd->used_bytes = etcd_get_number(reply, "dbSizeInUse");
    return 0;
}

/* True for one of the threads that ask at the same time. */
static bool claim_measurement(struct etcd *etcd)
{
    int64_t now_ms = clock_monotonic_ms(), measured_ms = etcd->measured_ms;
    return now_ms - measured_ms >= MEASURE_INTERVAL_MS &&
           atomic_compare_exchange_strong(&etcd->measured_ms, &measured_ms, now_ms);
}

int etcd_check_quota(struct etcd *etcd, bool for_embeddings, struct problem *problem)
{
    int percent = for_embeddings ? ROOM_EMBEDDINGS_PERCENT : ROOM_NOTES_PERCENT;
    int64_t limit_bytes = room_limit_bytes(etcd->quota_bytes, percent);
    /* No refusal rests on an old figure: somebody may just have done what the last one said. */
    if ((claim_measurement(etcd) || etcd->used_bytes >= limit_bytes) && etcd_measure(etcd, problem))
        return problem->status;
    int64_t used_bytes = etcd->used_bytes;
    if (used_bytes < limit_bytes)
        return 0;
    return problem_set(problem, 507, "no_space",
                       "etcd uses %" PRId64 " of its %" PRId64
                       " MiB, and the server stops writing %s when etcd is %d %% full" ETCD_FULL_ADVICE,
                       used_bytes >> 20, etcd->quota_bytes >> 20, for_embeddings ? "embeddings" : "notes", percent);
}

static int64_t estimate_note_bytes(struct store *store, int64_t used_bytes)
{
    struct store_figures figures = store_figures(store);
    if (figures.notes < SAMPLE_NOTES_MIN)
        return ROOM_USUAL_NOTE_BYTES;
    int64_t most_bytes = STORE_MULTIPLE_MAX * figures.bytes;
    int64_t mean_bytes = (used_bytes < most_bytes ? used_bytes : most_bytes) / figures.notes;
    return (mean_bytes / NOTE_BYTES_STEP + 1) * NOTE_BYTES_STEP;
}

/* The space for a copy of the present database has to stay free. */
static int64_t estimate_disk_notes(const char *directory, int64_t used_bytes, int64_t note_bytes)
{
    struct statvfs disk;
    if (!directory || statvfs(directory, &disk))
        return INT64_MAX;
    int64_t free_bytes = (int64_t)disk.f_bavail * (int64_t)disk.f_frsize - used_bytes;
    return free_bytes > 0 ? room_round(free_bytes / ROOM_DISK_PERCENT * 100 / note_bytes) : 0;
}

bool etcd_room(struct log *log, const char *directory, struct log_room *room)
{
    struct etcd *etcd = (struct etcd *)log;
    int64_t used_bytes = etcd->used_bytes;
    if (!used_bytes || !follower_figures(log).is_in_touch)
        return false;
    room->note_bytes = estimate_note_bytes(log->store, used_bytes);
    room->quota_notes = room_notes_left(etcd->quota_bytes, used_bytes, room->note_bytes);
    room->disk_notes = estimate_disk_notes(directory, used_bytes, room->note_bytes);
    return true;
}
