/*
 * unseen.c - names the files that no path leads to, links that would dangle, and special files; see unseen.h
 *
 * All but the special files are transferred anyway, so that a later update can still show them.
 */
#include "server/transfer/unseen.h"

#include "common/base/cleanup.h"
#include "common/base/text.h"
#include "common/product/workload.h"

#define TEXT_BYTES 512
/* In a standalone's container, a kept file is a link to there (node/updater/volumes.py). */
#define KEPT_INSIDE "/.memories-kept"

/* ---- Kept paths ---- */

/* SQLite puts its other files beside the place of a kept database. */
static bool belongs_to(const char *path, const char *kept)
{
    static const char *const beside[] = { "-wal", "-shm", "-journal" };
    const char *rest = text_after(path, kept);
    return rest && (!*rest || *rest == '/' || text_is_among(rest, beside, ARRAY_COUNT(beside)));
}

/* A path with ".." has the place of its absolute form, whose beginning only the image knows. */
static bool is_reached_by(const char *path, const char *kept)
{
    const char *end = kept;
    for (const char *at = kept; (at = strstr(at, "../")); at++)
        if (at == kept || at[-1] == '/')
            end = at + strlen("../");
    if (belongs_to(path, end))
        return true;

    for (const char *slash = path; end != kept && (slash = strchr(slash, '/')); slash++)
        if (belongs_to(slash + 1, end))
            return true;
    return false;
}

static int account_kept(struct transfer *transfer, const char *path, struct problem *problem)
{
    json_each_string(transfer->keep, kept)
        if (kept && is_reached_by(path, kept))
            return 0;

    const char *remedy =
        transfer->is_in_container
            ? ", or mount one new volume in all services, at the path that their images declare as a VOLUME"
            : "";
    return transfer_advise(
        transfer,
        SHORT_TEXT(TEXT_BYTES, "paths to the files in %%d/" WORKLOAD_KEPT "/%.*s", (int)strcspn(path, "/"), path),
        SHORT_TEXT(TEXT_BYTES,
                   "the programs would not see files such as %.200s, so add their path to workload.keep, "
                   "exactly as the earlier configuration listed that path%s",
                   path, remedy),
        problem);
}

/* A standalone's programs have %d as their home, where their tools leave these. */
static bool is_cache(const char *path)
{
    return workload_path_within(path, ".cache") || workload_path_within(path, ".npm");
}

/* ---- Links ---- */

/* An image has the same paths in both topologies. Without one, the programs saw the node's own. */
static bool would_dangle(const struct transfer *transfer, const struct location *location, const char *target)
{
    static const char *const system[] = { "/bin", "/dev", "/etc", "/lib", "/proc", "/sbin", "/usr" };
    if (*target != '/')
        return false;
    if (transfer->previous_data && workload_path_within(target, transfer->previous_data))
        return true;
    if (transfer->is_in_container || strcmp(location->place, WORKLOAD_VOLUME))
        return workload_path_within(target, KEPT_INSIDE);

    for (size_t i = 0; i < ARRAY_COUNT(system); i++)
        if (workload_path_within(target, system[i]))
            return false;
    return true;
}

/* ---- All of it ---- */

int unseen_account(struct transfer *transfer, const struct pax_member *member, const struct location *location,
                   struct problem *problem)
{
    if (member_is_special(member))
        return transfer_advise(
            transfer, "sockets and devices",
            SHORT_TEXT(TEXT_BYTES,
                       "remove sockets and device files such as %.200s, or make the program create them in /tmp",
                       member->name),
            problem);

    if (member->kind == PAX_SYMBOLIC_LINK && would_dangle(transfer, location, member->link) &&
        transfer_advise(transfer, "targets of absolute links",
                        SHORT_TEXT(TEXT_BYTES,
                                   "symbolic links such as %.200s (to %.200s) would dangle, so make them relative",
                                   member->name, member->link),
                        problem))
        return problem->status;

    if (strcmp(location->place, WORKLOAD_VOLUME))
        return 0;
    const char *kept = text_after(location->path, WORKLOAD_KEPT "/");
    if (kept)
        return account_kept(transfer, kept, problem);
    if (!transfer->sees_only_kept || is_cache(location->path))
        return 0;
    return transfer_advise(
        transfer, "paths to the files in %d",
        SHORT_TEXT(TEXT_BYTES,
                   "the programs would not see files such as %.200s, so pass the data directory (%%d) to the "
                   "programs in an environment variable",
                   location->path),
        problem);
}
