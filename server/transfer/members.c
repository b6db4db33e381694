/*
 * members.c - where each member of a backup's archive belongs, and the account of those that stay behind
 *
 *     place          standalone         swarmed
 *     %d             ./                 NODE/memories-workload/
 *     volume NAME    ./.volumes/NAME/   NODE/NAME/
 *     a moved one    ./PATH/            NODE/NAME/
 *     the notes      ./                 NODE/memories-db/
 */
#include "server/transfer/members.h"

#include <stdlib.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/product/notes.h"
#include "common/product/transfer.h"
#include "common/product/workload.h"
#include "server/transfer/unseen.h"

/* ---- Places ---- */

/* name: "PLACE" or "PLACE/PATH" */
static struct location split(const char *name)
{
    size_t length = strcspn(name, "/");
    struct location location = { .path = name + length + (name[length] == '/') };
    snprintf(location.place, sizeof location.place, "%.*s", (int)length, name);
    return location;
}

/* The deepest directory counts, as with mounts. The path is NULL if none has the name. */
static struct location locate_moved(const struct transfer *transfer, const char *name)
{
    struct location best = { 0 };
    for (size_t i = 0; i < transfer->moves.count; i++) {
        const char *move = transfer->moves.items[i], *colon = strchr(move, ':');
        const char *path = colon ? workload_path_within(name, colon + 1) : NULL;
        if (!path || (best.path && path <= best.path))
            continue;

        best.path = path;
        snprintf(best.place, sizeof best.place, "%.*s", (int)(colon - move), move);
    }
    return best;
}

/* A standalone may still have the files of an earlier volume whose name a moved directory gets. */
static struct location locate_in_volumes(const struct transfer *transfer, const char *name)
{
    struct location location = split(name);
    int length = (int)strcspn(name, "/");
    for (size_t i = 0; i < transfer->moves.count; i++) {
        const char *rest = text_after(transfer->moves.items[i], location.place);
        if (rest && *rest == ':')
            snprintf(location.place, sizeof location.place, "%.*s that no service mounts", length, name);
    }
    return location;
}

struct location member_locate(const struct transfer *transfer, const char *name)
{
    const char *in_node = strchr(name, '/'), *in_volumes = text_after(name, WORKLOAD_VOLUMES "/");
    if (transfer->from == SWARMED)
        return in_node ? split(in_node + 1) : (struct location){ "", name };
    if (!transfer->takes_files)
        return (struct location){ NOTES_VOLUME, name };

    const struct location moved = locate_moved(transfer, name);
    if (moved.path)
        return moved;
    return in_volumes ? locate_in_volumes(transfer, in_volumes) : (struct location){ WORKLOAD_VOLUME, name };
}

bool member_is_record(const struct location *location)
{
    bool is_in_data = !strcmp(location->place, WORKLOAD_VOLUME) || !strcmp(location->place, NOTES_VOLUME);
    return is_in_data && text_begins_with(location->path, ".memories-");
}

const char *member_store_kind(const struct location *location)
{
    const struct location first = split(location->path);
    if (strcmp(location->place, WORKLOAD_VOLUME))
        return NULL;
    if (!strcmp(first.place, ".database"))
        return TRANSFER_LOSS_DATABASE;
    return !strcmp(first.place, ".redis") ? TRANSFER_LOSS_CACHE : NULL;
}

bool member_is_special(const struct pax_member *member)
{
    return member->kind == PAX_SOCKET || member->kind == PAX_CHARACTER_DEVICE || member->kind == PAX_BLOCK_DEVICE;
}

/* ---- Walks ---- */

/* type: as find prints it. */
static char kind_of_type(char type)
{
    switch (type) {
    case 'h':
        return PAX_HARD_LINK;
    case 'l':
        return PAX_SYMBOLIC_LINK;
    case 'c':
        return PAX_CHARACTER_DEVICE;
    case 'b':
        return PAX_BLOCK_DEVICE;
    case 's':
        return PAX_SOCKET;
    default:
        return PAX_FILE;
    }
}

/* entry: "TYPE BYTES NAME" */
static bool read_entry(const char *entry, const char *link, struct pax_member *member)
{
    if (!*entry || entry[1] != ' ')
        return false;

    char *end;
    *member = (struct pax_member){ .kind = kind_of_type(*entry), .bytes = strtoull(entry + 2, &end, 10), .link = link };
    member->name = end + 1;
    return *end == ' ';
}

/* As in an archive, the first name of an inode is the file, and the others lead to that name. */
static int resolve_inode(json_object *first_names, struct pax_member *member, struct problem *problem)
{
    const char *inode = member->link, *first = json_get_string(first_names, inode);
    if (first) {
        member->link = first;
        member->bytes = 0;
        return 0;
    }

    member->kind = PAX_FILE;
    member->link = "";
    return json_set_string(first_names, inode, member->name) ? problem_no_memory(problem) : 0;
}

/* A NUL ends each entry, and the target of a link that follows it. */
static int walk_list(const struct source *source, pax_visitor *visit, void *context, struct problem *problem)
{
    int copy = dup(source->fd);
    FILE *list = copy < 0 ? NULL : fdopen(copy, "r");
    if (!list)
        return FAIL(problem, "can't read the list of files: %m");
    rewind(list);

    int status = 0;
    AUTO_FREE char *entry = NULL, *link = NULL;
    AUTO_JSON json_object *first_names = json_object_new_object();
    for (size_t room = 0, link_room = 0; !status && getdelim(&entry, &room, '\0', list) > 0;) {
        struct pax_member member;
        if (getdelim(&link, &link_room, '\0', list) <= 0 || !read_entry(entry, link, &member))
            status = FAIL(problem, "the list of files is damaged");
        else if (member.kind == PAX_HARD_LINK)
            status = resolve_inode(first_names, &member, problem);
        if (!status)
            status = visit(&member, context, problem);
    }

    if (!status && !feof(list))
        status = FAIL(problem, "can't read the list of files: %m");
    fclose(list);
    return status;
}

int members_walk(const struct transfer *transfer, pax_visitor *visit, void *context, struct problem *problem)
{
    return (transfer->is_list ? walk_list : pax_walk)(&transfer->source, visit, context, problem);
}

/* ---- The account ---- */

struct account {
    struct transfer *transfer;
    member_test *is_taken;
    const void *context;
    int64_t files, bytes, taken_bytes;
};

/* A plural. It may be written into `text`. */
static const char *name_kind(const struct transfer *transfer, const struct location *location, char *text, size_t room)
{
    const char *place = location->place;
    if (member_store_kind(location))
        return member_store_kind(location);
    if (!strcmp(place, WORKLOAD_VOLUME))
        return "files in %d and the kept paths";
    if (!strcmp(place, NOTES_VOLUME) && transfer->takes_files)
        return "files with the notes of the Memories Server";
    if (!strcmp(place, NOTES_VOLUME) && text_begins_with(location->path, "notes.aside-"))
        return "files of stores that the server has set aside";
    if (!strcmp(place, NOTES_VOLUME))
        return "other files in the server's data directory";
    if (!*place)
        return "files outside of the volumes";

    if (*place == '.')
        snprintf(text, room, "files in the VOLUMEs of the image of service %s", place + 1);
    else
        snprintf(text, room, "files in the volume %s", place);
    return text;
}

/* NULL if the configuration can't help. */
static const char *advise(const struct transfer *transfer, const struct location *location)
{
    if (!transfer->takes_files || !*location->place || !strcmp(location->place, NOTES_VOLUME))
        return NULL;
    if (text_equals(member_store_kind(location), TRANSFER_LOSS_DATABASE))
        return "if the database has moved to a PostgreSQL cluster, remove its old files with `memories exec ID -- rm "
               "-r .database/live`";
    if (member_store_kind(location))
        return NULL;
    if (!strcmp(location->place, WORKLOAD_VOLUME))
        return "list the paths to preserve in workload.keep, or make the workload store its files in the "
               "data directory (written as %d in the configuration)";
    if (*location->place == '.')
        return "for each path that the service's image declares as a VOLUME, give the service a new volume "
               "at that path";
    return "give the workload a volume with the same name as the volume in the backup";
}

static int enter_member(const struct pax_member *member, void *context, struct problem *problem)
{
    struct account *account = context;
    if (member->kind == PAX_DIRECTORY || (member->kind == PAX_SOCKET && !account->transfer->takes_files))
        return 0;

    const struct location location = member_locate(account->transfer, member->name);
    account->files++;
    account->bytes += (int64_t)member->bytes;
    if (member_is_record(&location))
        return 0;
    if (account->is_taken(&location, account->context)) {
        account->taken_bytes += (int64_t)member->bytes;
        return account->transfer->takes_files ? unseen_account(account->transfer, member, &location, problem) : 0;
    }

    char text[PLACE_BYTES + 64];
    const char *kind = name_kind(account->transfer, &location, text, sizeof text);
    return transfer_advise(account->transfer, kind, advise(account->transfer, &location), problem);
}

int members_account(struct transfer *transfer, member_test *is_taken, const void *context, struct problem *problem)
{
    struct account account = { .transfer = transfer, .is_taken = is_taken, .context = context };
    if (members_walk(transfer, enter_member, &account, problem))
        return problem->status;

    if (transfer->is_list && json_fill(transfer->report, JSON_INT("files", account.files),
                                       JSON_INT("bytes", account.bytes), JSON_INT("taken_bytes", account.taken_bytes)))
        return problem_no_memory(problem);
    return 0;
}
