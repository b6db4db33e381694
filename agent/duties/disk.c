/* disk.c - the duty that tells when the disk of the state directory is nearly full */
#include <sys/statvfs.h>

#include "agent/duties/duties.h"

#define MIB (UINT64_C(1) << 20)
/* Room is scarce below a twentieth, unless that is still plenty. It has to double for the incident to end. */
#define SCARCE_DIVISOR 20
#define PLENTY_BYTES (2048 * MIB)
#define PLENTY_FILES 10000
#define RELIEF_FACTOR 2

static uint64_t scarce_below(uint64_t total, uint64_t plenty)
{
    return total / SCARCE_DIVISOR < plenty ? total / SCARCE_DIVISOR : plenty;
}

/* All deployments share the disk, so the incident is the agent's. */
void disk_run(struct visit *visit)
{
    const struct subject agent = { 0 };
    const char *directory = visit->settings->state_dir;
    struct statvfs disk;
    if (statvfs(directory, &disk) != 0)
        return;
    uint64_t free_bytes = (uint64_t)disk.f_bavail * disk.f_frsize, all_bytes = (uint64_t)disk.f_blocks * disk.f_frsize;
    uint64_t least_bytes = scarce_below(all_bytes, PLENTY_BYTES),
             least_files = scarce_below(disk.f_files, PLENTY_FILES);
    if (free_bytes < least_bytes)
        incident_begin(
            agent, visit->duty,
            "the disk of %s is nearly full: %ju of %ju MiB are free; free some space, because deployments can't be "
            "changed or healed when this disk is full",
            directory, (uintmax_t)(free_bytes / MIB), (uintmax_t)(all_bytes / MIB));
    else if (disk.f_favail < least_files)
        incident_begin(agent, visit->duty, "the disk of %s has inodes for only %ju more files; remove some files",
                       directory, (uintmax_t)disk.f_favail);
    else if (free_bytes >= RELIEF_FACTOR * least_bytes && disk.f_favail >= RELIEF_FACTOR * least_files)
        incident_end(agent, visit->duty);
}
