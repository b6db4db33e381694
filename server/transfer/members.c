/*
 * members.c - where each member of a backup's archive belongs, and the account of those that stay behind
 *
 *     place          standalone         swarmed
 *     %d             ./                 NODE/memories-workload/
 *     volume NAME    ./.volumes/NAME/   NODE/NAME/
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

/* ---- Places ---- */

/* name: "PLACE" or "PLACE/PATH" */
static struct location split(const char *name)
{
    size_t length = strcspn(name, "/");
    struct location location = { .path = name + length + (name[length] == '/') };
    snprintf(location.place, sizeof location.place, "%.*s", (int)length, name);
    return location;
}

struct location member_locate(const struct transfer *transfer, const char *name)
{
    const char *in_node = strchr(name, '/'), *in_volumes = text_after(name, VOLUMES "/");
    if (transfer->from == SWARMED)
        return in_node ? split(in_node + 1) : (struct location){ "", name };
    if (!transfer->takes_files)
        return (struct location){ NOTES_VOLUME, name };
    return in_volumes ? split(in_volumes) : (struct location){ WORKLOAD_VOLUME, name };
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

/* ---- Walks ---- */

/* Each entry is "BYTES NAME", and ends with a NUL. */
static int walk_list(const struct source *source, pax_visitor *visit, void *context, struct problem *problem)
{
    int copy = dup(source->fd);
    FILE *list = copy < 0 ? NULL : fdopen(copy, "r");
    if (!list)
        return FAIL(problem, "can't read the list of files: %m");
    rewind(list);

    int status = 0;
    AUTO_FREE char *entry = NULL;
    for (size_t room = 0; !status && getdelim(&entry, &room, '\0', list) > 0;) {
        char *end;
        struct pax_member member = { .kind = PAX_FILE, .bytes = strtoull(entry, &end, 10) };
        member.name = end + 1;
        status = *end == ' ' ? visit(&member, context, problem) : FAIL(problem, "the list of files is damaged");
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

static int enter_member(const struct pax_member *member, void *context, struct problem *problem)
{
    struct account *account = context;
    if (member->kind == PAX_DIRECTORY)
        return 0;

    const struct location location = member_locate(account->transfer, member->name);
    account->files++;
    account->bytes += (int64_t)member->bytes;
    if (member_is_record(&location))
        return 0;
    if (account->is_taken(&location, account->context)) {
        account->taken_bytes += (int64_t)member->bytes;
        return 0;
    }

    char text[PLACE_BYTES + 64];
    return transfer_leave_out(account->transfer, name_kind(account->transfer, &location, text, sizeof text), 1,
                              problem);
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
