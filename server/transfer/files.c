/*
 * files.c - takes a workload's files between the backups of a standalone and a swarm, see transfer.h
 *
 * A swarm's archive has each volume in one piece, so the source is read once for each place.
 */
#include <sys/stat.h>
#include <time.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/product/container_ids.h"
#include "common/product/transfer.h"
#include "common/product/workload.h"
#include "server/transfer/members.h"

#define DATA_DIRECTORY_MODE 0750
/* The user of an image that a swarm builds by a language's recipe. */
#define RECIPE_USER 65532

struct pass {
    struct transfer *transfer;
    const char *place;
    bool has_root; /* the directory of the place is written */
    struct census census;
    uint64_t user, group; /* of the first file in %d that a standalone's container owns; or 0 */
};

/* ---- The source ---- */

/* The only test for it, so that the account and the copy agree. */
static bool is_taken(const struct location *location, const void *context)
{
    const struct transfer *transfer = context;
    if (strcmp(location->place, WORKLOAD_VOLUME))
        return text_is_among(location->place, transfer->volumes.items, transfer->volumes.count);

    return transfer->has_data_directory && !member_is_record(location) && !member_store_kind(location) &&
           strcmp(location->path, WORKLOAD_VOLUMES);
}

static int check_hard_link(const struct pax_member *member, void *transfer, struct problem *problem)
{
    if (member->kind != PAX_HARD_LINK)
        return 0;

    const struct location location = member_locate(transfer, member->name);
    const struct location original = member_locate(transfer, member->link);
    if (!is_taken(&location, transfer) || (is_taken(&original, transfer) && !strcmp(original.place, location.place)))
        return 0;
    return FAIL(problem, "%.150s is a hard link to %.150s, which is in another volume; replace it by a copy",
                member->name, member->link);
}

static int find_container_user(const struct pax_member *member, void *context, struct problem *problem)
{
    struct pass *pass = context;
    const struct location location = member_locate(pass->transfer, member->name);
    if (!pass->user && member->user >= CONTAINER_FIRST_ID && member->kind == PAX_FILE &&
        !strcmp(location.place, WORKLOAD_VOLUME) && is_taken(&location, pass->transfer)) {
        pass->user = member->user;
        pass->group = member->group;
    }
    return 0;
}

/* ---- The target ---- */

/* New string. */
static char *name_in_target(const struct pass *pass, const char *path, bool is_directory)
{
    const char *end = is_directory && *path ? "/" : "";
    if (pass->transfer->to == SWARMED)
        return text_format(BUILDER "/%s/%s%s", pass->place, path, end);
    if (strcmp(pass->place, WORKLOAD_VOLUME))
        return text_format("./" WORKLOAD_VOLUMES "/%s/%s%s", pass->place, path, end);
    return text_format("./%s%s", path, end);
}

/* A standalone shifts the ids of its containers. Its other files, such as %d itself, are those of a node's account. */
static void set_owner_in_swarm(const struct pass *pass, struct pax_member *member)
{
    if (member->user < CONTAINER_FIRST_ID && pass->user && !strcmp(pass->place, WORKLOAD_VOLUME)) {
        member->user = pass->user;
        member->group = pass->group;
    }

    if (member->user >= CONTAINER_FIRST_ID) {
        member->user -= CONTAINER_FIRST_ID;
        member->group = member->group >= CONTAINER_FIRST_ID ? member->group - CONTAINER_FIRST_ID : 0;
        return;
    }

    /* The image is not built yet, so its user is unknown. Only the workload's containers reach the volume. */
    uint64_t of_owner = member->mode & S_IRWXU;
    if (pass->transfer->is_in_container || strcmp(pass->place, WORKLOAD_VOLUME))
        member->mode |= of_owner >> 3 | of_owner >> 6;
    member->user = member->group = RECIPE_USER;
}

/* The node gives all files without shifted ids to the workload's account. */
static void set_owner_on_standalone(const struct pass *pass, const char *path, struct pax_member *member)
{
    bool is_in_volume = strcmp(pass->place, WORKLOAD_VOLUME);
    if (is_in_volume || (pass->transfer->is_in_container && text_begins_with(path, WORKLOAD_KEPT "/"))) {
        member->user += CONTAINER_FIRST_ID;
        member->group += CONTAINER_FIRST_ID;
    } else if (!*path) {
        member->mode = DATA_DIRECTORY_MODE;
    }
}

static int write_member(const struct pass *pass, const struct pax_member *member, const char *path,
                        struct problem *problem)
{
    const struct transfer *transfer = pass->transfer;
    AUTO_FREE char *name = name_in_target(pass, path, member->kind == PAX_DIRECTORY), *link = NULL;
    struct pax_member moved = *member;
    moved.name = name;
    if (transfer->to == SWARMED)
        set_owner_in_swarm(pass, &moved);
    else
        set_owner_on_standalone(pass, path, &moved);

    if (member->kind == PAX_HARD_LINK) {
        if (check_hard_link(member, pass->transfer, problem))
            return problem->status;
        moved.link = link = name_in_target(pass, member_locate(transfer, member->link).path, false);
    }

    if (!moved.name || !moved.link)
        return problem_no_memory(problem);
    return pax_write(transfer->output, &moved, &transfer->source, problem);
}

static int take_member(const struct pax_member *member, void *context, struct problem *problem)
{
    struct pass *pass = context;
    const struct location location = member_locate(pass->transfer, member->name);
    if (strcmp(location.place, pass->place) || !is_taken(&location, pass->transfer) || member_is_special(member))
        return 0;

    if (!*location.path && pass->has_root)
        return FAIL(problem, "the volume %s is on several nodes, and those nodes' files can't be merged", pass->place);
    pass->has_root |= !*location.path;

    if (member->kind != PAX_DIRECTORY)
        census_add(&pass->census, location.path, (int64_t)member->bytes);
    return pass->transfer->to ? write_member(pass, member, location.path, problem) : 0;
}

static int take_place(struct pass *pass, const char *place, struct problem *problem)
{
    pass->place = place;
    pass->has_root = false;
    return pax_walk(&pass->transfer->source, take_member, pass, problem);
}

/* A standalone's archive replaces all of %d, and so needs that directory even if the swarm had none. */
static int write_directory(const struct transfer *transfer, const char *name, struct problem *problem)
{
    const struct pax_member member = {
        .name = name, .kind = PAX_DIRECTORY, .mode = DATA_DIRECTORY_MODE, .time = (uint64_t)time(NULL)
    };
    return transfer->to == STANDALONE ? pax_write(transfer->output, &member, NULL, problem) : 0;
}

int transfer_files(struct transfer *transfer, struct problem *problem)
{
    struct pass pass = { .transfer = transfer };
    int status = members_account(transfer, is_taken, transfer, problem);
    if (status)
        return status;
    if (transfer->is_list)
        return members_walk(transfer, check_hard_link, transfer, problem);

    if (transfer->to == SWARMED && transfer->is_in_container)
        status = pax_walk(&transfer->source, find_container_user, &pass, problem);

    if (!status && transfer->has_data_directory)
        status = take_place(&pass, WORKLOAD_VOLUME, problem);
    if (!status && !pass.has_root)
        status = write_directory(transfer, "./", problem);

    for (size_t i = 0; !status && i < transfer->volumes.count; i++)
        status = take_place(&pass, transfer->volumes.items[i], problem);
    if (!status && transfer->to)
        status = pax_write_end(transfer->output, problem);
    if (status)
        return status;

    char digest[CENSUS_DIGEST_BYTES];
    if (json_fill(transfer->report, JSON_INT("files", pass.census.names), JSON_INT("bytes", pass.census.total),
                  JSON_TEXT("digest", census_digest(&pass.census, digest))))
        return problem_no_memory(problem);
    return 0;
}
