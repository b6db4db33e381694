/* draft.c - what this machine has recorded while a log could not be used, see replica.h */
#include "operations/shared/replica.h"

#include <errno.h>
#include <string.h>
#include <sys/file.h>

#include "common/base/fs.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/file_lock.h"
#include "operations/shared/cache.h"
#include "operations/shared/summary.h"

/* ---- The file ---- */

#define MAGIC "memdraft1"

/* The image of the rows follows, and then the changes. */
struct header {
    char magic[16];
    struct log_position position;
    uint64_t image_bytes;
};

struct draft {
    struct log_position position;
    struct log_payload image, changes;
};

static bool parse(const struct buffer *file, struct draft *draft)
{
    struct header header;
    if (file->failed || file->length < sizeof header)
        return false;
    memcpy(&header, file->data, sizeof header);
    size_t rest = file->length - sizeof header;
    if (memcmp(header.magic, MAGIC, sizeof MAGIC) != 0 || header.image_bytes > rest)
        return false;
    const char *image = file->data + sizeof header;
    size_t image_bytes = (size_t)header.image_bytes;
    *draft = (struct draft){ header.position, { image, image_bytes }, { image + image_bytes, rest - image_bytes } };
    return true;
}

/* *file stays empty if there is no draft. */
static int read_file(const struct replica *replica, struct buffer *file, memories_error **error)
{
    size_t bytes = 0;
    AUTO_FREE char *path = cache_path(replica->state, CACHE_DRAFTS, &replica->log);
    if (!path)
        return error_no_memory(error);
    AUTO_FREE char *content = fs_read(AT_FDCWD, path, LOG_PAYLOAD_MAX, &bytes);
    if (!content)
        return errno == ENOENT ? 0 : error_set_errno(error, errno, "can't read %s", path);
    buffer_add_bytes(file, content, bytes);
    if (file->failed)
        return error_no_memory(error);
    if (parse(file, &(struct draft){ 0 }))
        return 0;
    return error_with_hint(error, MEMORIES_CONFLICT,
                           "to continue without the changes that were not uploaded, run: memories state reset",
                           "the file %s is damaged; it contains changes that were made with --from-cache and not "
                           "uploaded yet",
                           path);
}

bool draft_exists(const struct replica *replica)
{
    AUTO_FREE char *path = cache_path(replica->state, CACHE_DRAFTS, &replica->log);
    return !path || !access(path, F_OK);
}

static bool is_shown(const struct replica *replica, const struct buffer *file)
{
    return file->length == replica->draft.length &&
           (!file->length || !memcmp(file->data, replica->draft.data, file->length));
}

/* Whoever changes or removes a draft holds this lock, until state_unlock. */
static int lock_drafts(const struct state *state, int *lock, memories_error **error)
{
    AUTO_FREE char *path = text_format("%s/" CACHE_DRAFTS, state->directory);
    int failed = path ? directory_make(path, 0700, error) : error_no_memory(error);
    if (failed)
        return failed;
    *lock = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    return file_lock(*lock, LOCK_EX, path, error);
}

/* ---- The rows ---- */

void draft_hide(struct replica *replica)
{
    buffer_clear(&replica->draft_base);
    if (replica->draft.length)
        rows_discard(replica->store, NULL);
    buffer_clear(&replica->draft);
    if (cache_number(replica->state, &replica->log) > replica->position.number)
        cache_read(replica->state, &replica->log, replica->store, &replica->position);
}

static int show(struct replica *replica, memories_error **error)
{
    AUTO_BUFFER struct buffer file = { 0 };
    struct draft draft;
    int failed = read_file(replica, &file, error);
    if (failed || (file.length && is_shown(replica, &file)))
        return failed;
    draft_hide(replica);
    replica_outdate(replica);
    if (!parse(&file, &draft) || (failed = rows_load(replica->store, draft.image.bytes, draft.image.count, error)))
        return failed;
    replica->position = draft.position;
    if ((failed = rows_apply(replica->store, draft.changes.bytes, draft.changes.count, error))) {
        rows_discard(replica->store, NULL);
        return failed;
    }
    replica->draft = file;
    file = (struct buffer){ 0 };
    return 0;
}

void draft_show(struct replica *replica)
{
    show(replica, NULL);
}

/* ---- Transactions ---- */

int draft_begin(struct replica *replica, memories_error **error)
{
    struct draft draft;
    int failed = show(replica, error);
    buffer_clear(&replica->draft_base);
    if (failed || !parse(&replica->draft, &draft))
        return failed ? failed : rows_save(replica->store, &replica->draft_base, error);
    buffer_add_bytes(&replica->draft_base, draft.image.bytes, draft.image.count);
    return replica->draft_base.failed ? error_no_memory(error) : 0;
}

static int write_file(struct replica *replica, memories_error **error)
{
    const struct buffer *image = &replica->draft_base;
    const struct header header = { .magic = MAGIC, .position = replica->position, .image_bytes = image->length };
    AUTO_FREE char *path = cache_path(replica->state, CACHE_DRAFTS, &replica->log);
    AUTO_BUFFER struct buffer file = { 0 };
    buffer_add_bytes(&file, &header, sizeof header);
    buffer_add_bytes(&file, image->data, image->length);
    int failed = path && !file.failed ? rows_pending(replica->store, &file, error) : error_no_memory(error);
    if (failed || is_shown(replica, &file) || file.length == sizeof header + image->length ||
        (failed = file_write(path, file.data, file.length, 0600, true, error)))
        return failed;
    buffer_clear(&replica->draft);
    replica->draft = file;
    file = (struct buffer){ 0 };
    replica_outdate(replica);
    return 0;
}

int draft_commit(struct replica *replica, memories_error **error)
{
    AUTO_STATE_LOCK int lock = -1;
    AUTO_BUFFER struct buffer file = { 0 };
    int failed = FIRST_FAILURE(lock_drafts(replica->state, &lock, error), read_file(replica, &file, error),
                               is_shown(replica, &file) ? write_file(replica, error) : COMMIT_OVERTAKEN);
    if (failed) {
        rows_discard(replica->store, NULL);
        draft_hide(replica);
        draft_show(replica);
    }
    return failed;
}

/* ---- Back to the log ---- */

static int refuse_busy(const struct replica *replica, const char *who, memories_error **error)
{
    error_set(error, MEMORIES_BUSY, "this machine's changes to %s (made with --from-cache) can't be uploaded to %s yet",
              replica->log.id, place_address(replica->state->place));
    error_cause(error, "%s is still working on the deployment", who);
    error_hint(error, "try again when that operation has finished");
    return MEMORIES_BUSY;
}

static int refuse_conflict(const struct replica *replica, const struct summary *theirs, memories_error **error)
{
    const char *id = replica->log.id;
    error_set(error, MEMORIES_CONFLICT, "%s has conflicting changes in this machine's cache and in %s", id,
              place_address(replica->state->place));
    summary_blame(theirs, error);
    error_hint(error,
               "choose one version: `memories state reset` keeps the team's version, and `memories state push %s "
               "--from-cache` keeps this machine's; the nodes may run the discarded version until the next update",
               id);
    return MEMORIES_CONFLICT;
}

/* Makes what is to be sent pending. Of a draft that has changed nothing that others rely on, as after a backup, the
 * events fit behind any work. */
static int merge(struct replica *replica, const struct draft *draft, memories_error **error)
{
    AUTO_SUMMARY struct summary base = { 0 }, ours = { 0 }, theirs = { 0 };
    const struct log_payload payloads[] = { draft->image, draft->changes };
    if (summary_of_payloads(replica, payloads, 1, &base, error) ||
        summary_of_payloads(replica, payloads, 2, &ours, error) || summary_of_replica(replica, &theirs, error))
        return MEMORIES_FAILED;
    if (record_is_leased(ours.record))
        return refuse_busy(replica, "a command on this machine", error);
    if (summary_includes(&theirs, &ours)) /* it was sent before; or it has no event, and so no work */
        return 0;
    if (record_is_leased(theirs.record))
        return refuse_busy(replica, "somebody else", error);
    if (summary_desires_same(&theirs, &base))
        return FIRST_FAILURE(rows_redo(replica->store, draft->changes.bytes, draft->changes.count, error),
                             rows_raise_fence(replica->store, summary_fence(&theirs), error));
    if (summary_desires_same(&ours, &base) || summary_desires_same(&ours, &theirs))
        return rows_redo_audit(replica->store, draft->changes.bytes, draft->changes.count, error);
    return refuse_conflict(replica, &theirs, error);
}

int draft_send(struct replica *replica, memories_error **error)
{
    AUTO_STATE_LOCK int lock = -1;
    AUTO_BUFFER struct buffer file = { 0 };
    struct draft draft;
    if (!draft_exists(replica))
        return 0;
    AUTO_FREE char *path = cache_path(replica->state, CACHE_DRAFTS, &replica->log);
    int failed = path ? lock_drafts(replica->state, &lock, error) : error_no_memory(error);
    if (failed || (failed = read_file(replica, &file, error)) || !parse(&file, &draft))
        return failed;
    do {
        if (!(failed = merge(replica, &draft, error)))
            failed = replica_send(replica, error);
        rows_discard(replica->store, NULL);
    } while (failed == COMMIT_OVERTAKEN && !(failed = replica_catch_up(replica, state_limits(replica->state), error)));
    if (failed)
        return failed;
    state_warn(replica->state, replica->log.id,
               "this machine's changes to %s (made with --from-cache) are now uploaded to %s", replica->log.id,
               place_address(replica->state->place));
    return unlink(path) ? error_set_errno(error, errno, "can't remove %s", path) : 0;
}
