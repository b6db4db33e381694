/* notes.c - takes the notes of a backup through a store, and counts those of each space; see transfer.h */
#include <fcntl.h>
#include <sys/stat.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/product/transfer.h"
#include "server/store/files.h"
#include "server/transfer/transfer.h"

#define PAGE_SPACES 1000
/* The report names so many. Its digest covers all. */
#define NAMED_SPACES_MAX 20

/* As a primary's, because a replica would drop a damaged store, or one of an earlier format. */
static int open_extracted(const char *directory, struct store **store, struct problem *problem)
{
    AUTO_FD int place = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (place < 0)
        return files_problem(problem, "open", directory);

    struct files files = { .directory = place };
    if (files_bytes(&files, DATABASE_FILE))
        files_suspect(&files); /* all of it is checked first */
    return store_open(directory, STORE_PRIMARY, store, problem);
}

static int load(struct transfer *transfer, const char *directory, struct store **store, struct problem *problem)
{
    if (mkdir(directory, 0700))
        return files_problem(problem, "create", directory);

    if (transfer->from == CONSENSUS)
        return FIRST_FAILURE(store_open(directory, STORE_REPLICA, store, problem),
                             notes_from_snapshot(transfer, *store, problem));
    return FIRST_FAILURE(notes_from_tar(transfer, directory, problem), open_extracted(directory, store, problem));
}

static int count_spaces(struct store *store, json_object *report, struct problem *problem)
{
    struct census census = { 0 };
    json_object *named = json_set_new_object(report, "first_spaces");
    AUTO_FREE char *after = NULL;

    for (bool has_more = true; has_more;) {
        AUTO_ARENA struct arena arena = { 0 };
        struct space_listing page = { .after = after, .limit = PAGE_SPACES };
        if (store_spaces(store, &page, &arena, problem))
            return problem->status;

        for (size_t i = 0; i < page.count; i++) {
            census_add(&census, page.spaces[i].name, page.spaces[i].notes);
            if (census.names <= NAMED_SPACES_MAX && json_set_int(named, page.spaces[i].name, page.spaces[i].notes))
                return problem_no_memory(problem);
        }

        has_more = page.has_more;
        free(STEAL(after));
        if (has_more && !text_keep(&after, page.spaces[page.count - 1].name))
            return problem_no_memory(problem);
    }

    char digest[CENSUS_DIGEST_BYTES];
    if (json_fill(report, JSON_INT("notes", census.total), JSON_INT("spaces", census.names),
                  JSON_TEXT("digest", census_digest(&census, digest)),
                  JSON_INT("revision", store_checkpoint(store).revision)))
        return problem_no_memory(problem);
    return 0;
}

int transfer_notes(struct transfer *transfer, struct problem *problem)
{
    if (transfer->is_list)
        return notes_from_tar(transfer, NULL, problem);

    char directory[PATH_MAX];
    struct store *store = NULL;
    int status =
        FIRST_FAILURE(transfer_path(transfer, "notes", directory, problem), load(transfer, directory, &store, problem),
                      count_spaces(store, transfer->report, problem));
    if (!status && transfer->to == CONSENSUS)
        status = notes_to_snapshot(transfer, store, problem);
    store_close(store);

    if (!status && (transfer->to == STANDALONE || transfer->to == SWARMED))
        status = notes_to_tar(transfer, directory, problem);
    return status;
}
