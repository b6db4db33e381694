/*
 * files.c - takes a workload's files between the backups of a standalone and a swarm, see transfer.h
 *
 *     place          standalone         swarmed
 *     %d             ./                 manager-1/memories-workload/
 *     volume NAME    ./.volumes/NAME/   manager-1/NAME/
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
#include "server/transfer/pax.h"

#define VOLUMES ".volumes"
#define KEPT ".kept"
#define PLACE_BYTES 256
#define DATA_DIRECTORY_MODE 0750
/* The user of an image that a swarm builds by a language's recipe. */
#define RECIPE_USER 65532

/* Where a member belongs, whatever the topology. */
struct location {
    char place[PLACE_BYTES]; /* the name of a volume */
    const char *path;        /* within it; "" is the place itself */
};

struct pass {
    struct transfer *transfer;
    const char *place;
    bool has_root; /* the directory of the place is written */
    struct census census;
    uint64_t user, group; /* of the first file in %d that a standalone's container owns; or 0 */
};

/* ---- The source ---- */

/* The records of the node, and the data of `database` and `cache`, which the core names by the configuration. */
static bool is_nodes_own(const char *path)
{
    size_t length = strcspn(path, "/");
    const char *first = SHORT_TEXT(32, "%.*s", (int)length, path);
    return text_begins_with(first, ".memories-") || !strcmp(first, ".database") || !strcmp(first, ".redis");
}

/* name: "PLACE" or "PLACE/PATH" */
static void split(const char *name, struct location *location)
{
    size_t length = strcspn(name, "/");
    snprintf(location->place, sizeof location->place, "%.*s", (int)length, name);
    location->path = name + length + (name[length] == '/');
}

/* Returns false for what is not the workload's. */
static bool locate(enum topology topology, const char *name, struct location *location)
{
    const char *in_volumes = text_after(name, VOLUMES "/"), *in_node = strchr(name, '/');
    if (topology == STANDALONE && in_volumes)
        split(in_volumes, location);
    else if (topology == STANDALONE)
        *location = (struct location){ TRANSFER_DATA_VOLUME, name };
    else if (in_node)
        split(in_node + 1, location);
    else
        return false;

    bool is_in_data = !strcmp(location->place, TRANSFER_DATA_VOLUME);
    return !is_in_data || !(is_nodes_own(location->path) || !strcmp(location->path, VOLUMES));
}

static bool is_wanted(const struct transfer *transfer, const char *place)
{
    if (!strcmp(place, TRANSFER_DATA_VOLUME))
        return transfer->has_data_directory;
    return text_is_among(place, transfer->volumes.items, transfer->volumes.count);
}

static int find_homeless(const struct pax_member *member, void *context, struct problem *problem)
{
    struct transfer *transfer = context;
    struct location location;
    if (member->kind == PAX_DIRECTORY || !locate(transfer->from, member->name, &location) ||
        is_wanted(transfer, location.place))
        return 0;

    char kind[PLACE_BYTES + 64] = "files in %d and the kept paths";
    if (*location.place == '.')
        snprintf(kind, sizeof kind, "files in the VOLUMEs of the image of service %s", location.place + 1);
    else if (strcmp(location.place, TRANSFER_DATA_VOLUME))
        snprintf(kind, sizeof kind, "files in the volume %s", location.place);
    return transfer_leave_out(transfer, kind, 1, problem);
}

static int find_container_user(const struct pax_member *member, void *context, struct problem *problem)
{
    struct pass *pass = context;
    struct location location;
    if (!pass->user && member->user >= CONTAINER_FIRST_ID && locate(pass->transfer->from, member->name, &location) &&
        !strcmp(location.place, TRANSFER_DATA_VOLUME) && member->kind == PAX_FILE) {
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
        return text_format(TRANSFER_DATA_NODE "/%s/%s%s", pass->place, path, end);
    if (strcmp(pass->place, TRANSFER_DATA_VOLUME))
        return text_format("./" VOLUMES "/%s/%s%s", pass->place, path, end);
    return text_format("./%s%s", path, end);
}

/* A standalone shifts the ids of its containers. Its other files, such as %d itself, are those of a node's account. */
static void set_owner_in_swarm(const struct pass *pass, struct pax_member *member)
{
    if (member->user < CONTAINER_FIRST_ID && pass->user && !strcmp(pass->place, TRANSFER_DATA_VOLUME)) {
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
    if (pass->transfer->is_in_container || strcmp(pass->place, TRANSFER_DATA_VOLUME))
        member->mode |= of_owner >> 3 | of_owner >> 6;
    member->user = member->group = RECIPE_USER;
}

/* The node gives all files without shifted ids to the workload's account. */
static void set_owner_on_standalone(const struct pass *pass, const char *path, struct pax_member *member)
{
    bool is_in_volume = strcmp(pass->place, TRANSFER_DATA_VOLUME);
    if (is_in_volume || (pass->transfer->is_in_container && text_begins_with(path, KEPT "/"))) {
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
        struct location original;
        if (!locate(transfer->from, member->link, &original) || strcmp(original.place, pass->place))
            return FAIL(problem, "%.150s is a hard link to %.150s, which is in another volume; replace it by a copy",
                        member->name, member->link);
        moved.link = link = name_in_target(pass, original.path, false);
    }

    if (!moved.name || !moved.link)
        return problem_no_memory(problem);
    return pax_write(transfer->output, &moved, &transfer->source, problem);
}

static int take_member(const struct pax_member *member, void *context, struct problem *problem)
{
    struct pass *pass = context;
    struct location location;
    if (!locate(pass->transfer->from, member->name, &location) || strcmp(location.place, pass->place))
        return 0;

    if (!*location.path && pass->has_root)
        return FAIL(problem, "the volume %s is on several nodes, whose files can't be merged", pass->place);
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
    int status = pax_walk(&transfer->source, find_homeless, transfer, problem);
    if (!status && transfer->to == SWARMED && transfer->is_in_container)
        status = pax_walk(&transfer->source, find_container_user, &pass, problem);

    if (!status && transfer->has_data_directory)
        status = take_place(&pass, TRANSFER_DATA_VOLUME, problem);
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
