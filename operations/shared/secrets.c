/* secrets.c - the keys, certificates and tokens of a shared deployment, see secrets.h */
#include "operations/shared/secrets.h"

#include <errno.h>
#include <openssl/sha.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>

#include "common/base/entries.h"
#include "common/base/fs.h"
#include "core/base/crypto.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/file_lock.h"
#include "core/base/json.h"
#include "operations/place/place.h"
#include "operations/shared/replica.h"
#include "operations/shared/shared.h"

#define PREFIX "secrets/" /* before the path in the directory, in the name of a row */
#define AUTHORITY_KEY PREFIX "ca.key"
#define ROTATION_STEP PREFIX "rotation"
#define STAMP_FILE ".shared"
#define FILE_BYTES_MAX (1 << 20)

/* ---- The directory ---- */

static int read_tree(const char *path, const char *prefix, json_object *files, memories_error **error);

static int read_entry(const char *parent, const char *prefix, const char *entry, json_object *files,
                      memories_error **error)
{
    struct stat status;
    AUTO_FREE char *path = text_format("%s/%s", parent, entry);
    if (!path)
        return error_no_memory(error);
    if (lstat(path, &status))
        return errno == ENOENT ? 0 : error_set_errno(error, errno, "can't read %s", path);
    AUTO_FREE char *name = text_format("%s%s%s", prefix, entry, S_ISDIR(status.st_mode) ? "/" : "");
    if (!name)
        return error_no_memory(error);
    if (S_ISDIR(status.st_mode))
        return read_tree(path, name, files, error);
    if (!S_ISREG(status.st_mode)) /* each machine makes the links for Docker's clients itself */
        return 0;
    char *text = file_read(path, FILE_BYTES_MAX, NULL, error);
    int failed = !text ? MEMORIES_FAILED : json_set_string(files, name, text) ? error_no_memory(error) : 0;
    text_wipe(&text);
    return failed;
}

static int read_tree(const char *path, const char *prefix, json_object *files, memories_error **error)
{
    AUTO_JSON json_object *names = directory_names(path);
    if (!names)
        return errno == ENOENT ? 0 : error_set_errno(error, errno, "can't list %s", path);
    int failed = 0;
    json_each_string_while(names, name, !failed)
        if (place_is_name(name))
            failed = read_entry(path, prefix, name, files, error);
    return failed;
}

json_object *shared_secrets_read(const memories_context *context, const char *id, memories_error **error)
{
    AUTO_FREE char *directory = context_secrets_directory(context, id);
    AUTO_JSON json_object *files = json_object_new_object();
    if (!directory || !files)
        return error_null(error);
    return read_tree(directory, PREFIX, files, error) ? NULL : STEAL(files);
}

/* text NULL: the file is removed. */
static int write_file(const char *directory, const char *name, const char *text, memories_error **error)
{
    if (!place_is_name(name))
        return error_set(error, MEMORIES_FAILED, "the shared state refers to a file outside of %s", directory);
    AUTO_FREE char *path = text_format("%s/%s", directory, name + strlen(PREFIX));
    return file_put(path, text, false, error);
}

/* {name: text, or null} that turns `before` into `after`. New reference. */
static json_object *changes_between(json_object *before, json_object *after, memories_error **error)
{
    AUTO_JSON json_object *changes = json_object_new_object();
    bool failed = !changes;
    json_each_member(after, name, text)
        failed = failed || (!json_equal(json_get(before, name), text) && json_set(changes, name, json_ref(text)));
    json_each_member(before, former, unused)
        failed = failed || (!json_get(after, former) && json_set(changes, former, NULL));
    return failed ? error_null(error) : STEAL(changes);
}

/* ---- The stamp ---- */

/* Each member is a text of fixed length, so the file has the same bytes, and numbers compare as texts. */
struct stamp {
    char mark[TEAM_MARK_BYTES];
    char number[24];                           /* of an entry of that log */
    char digest[2 * SHA256_DIGEST_LENGTH + 1]; /* of the rows at that entry */
};

static int stamp_rows(struct replica *replica, json_object *rows, struct stamp *stamp, memories_error **error)
{
    const char *text = json_object_to_json_string_ext(rows, JSON_C_TO_STRING_PLAIN);
    *stamp = (struct stamp){ 0 };
    if (!text || !sha256_hex(text, strlen(text), stamp->digest, sizeof stamp->digest))
        return error_no_memory(error);
    memcpy(stamp->mark, replica->log.mark, sizeof stamp->mark);
    snprintf(stamp->number, sizeof stamp->number, "%020lld", (long long)replica_number(replica));
    return 0;
}

/* All zero if there is none. */
static struct stamp read_stamp(int directory)
{
    size_t bytes = 0;
    AUTO_FREE struct stamp *found = (struct stamp *)fs_read(directory, STAMP_FILE, FILE_BYTES_MAX, &bytes);
    return found && bytes == sizeof *found ? *found : (struct stamp){ 0 };
}

static char *stamp_path(const memories_context *context, const char *id)
{
    AUTO_FREE char *directory = context_secrets_directory(context, id);
    return directory ? text_format("%s/" STAMP_FILE, directory) : NULL;
}

static bool has_stamp(const memories_context *context, const char *id)
{
    AUTO_FREE char *path = stamp_path(context, id);
    return path && !access(path, F_OK);
}

/* ---- From the rows to the directory ---- */

static bool is_leased(struct replica *replica)
{
    AUTO_JSON json_object *records = store_deployment_list(replica->store, true, NULL);
    return !json_count(records) || record_is_leased(json_at(records, 0));
}

/* Whether nobody had the lease a moment ago. Who has taken it since has a later entry. */
static bool is_at_rest(struct replica *replica)
{
    return replica_is_fresh(replica) && !is_leased(replica);
}

static bool may_rewrite(struct replica *replica, const struct stamp *found, const struct stamp *stamp)
{
    if (replica->is_holder)
        return !store_has_lost_lease(replica->store);
    if (replica->draft.length && is_leased(replica)) /* a draft has no numbers that could tell who is ahead */
        return false;
    if (memcmp(found->mark, stamp->mark, sizeof stamp->mark) != 0)
        return true;
    return memcmp(found->number, stamp->number, sizeof stamp->number) <= 0 &&
           (memcmp(found->digest, stamp->digest, sizeof stamp->digest) != 0 || is_at_rest(replica));
}

/* After a recovery without the authority's key, people are told to copy it in, alone or with the other files. */
static bool brings_authority(json_object *files, json_object *rows)
{
    return json_get(files, AUTHORITY_KEY) && !json_get(rows, AUTHORITY_KEY) && !json_get(rows, ROTATION_STEP);
}

static int rewrite(struct replica *replica, const char *directory, json_object *rows, memories_error **error)
{
    AUTO_JSON json_object *files = shared_secrets_read(replica->state->context, replica->log.id, error);
    AUTO_JSON json_object *changes = files ? changes_between(files, rows, error) : NULL;
    if (!changes)
        return MEMORIES_FAILED;
    int failed = 0;
    json_each_member(changes, name, text)
        if (!failed && (text || !brings_authority(files, rows)))
            failed = write_file(directory, name, json_object_get_string(text), error);
    return failed;
}

static int load_locked(struct replica *replica, const char *directory, int lock, json_object *rows,
                       memories_error **error)
{
    struct stamp stamp, found = read_stamp(lock);
    int failed = stamp_rows(replica, rows, &stamp, error);
    if (failed || !may_rewrite(replica, &found, &stamp))
        return failed;
    failed = rewrite(replica, directory, rows, error);
    if (failed || !memcmp(&found, &stamp, sizeof stamp))
        return failed;
    AUTO_FREE char *path = stamp_path(replica->state->context, replica->log.id);
    return path ? file_write(path, &stamp, sizeof stamp, 0600, false, error) : error_no_memory(error);
}

int shared_load_secrets(struct store *store, memories_error **error)
{
    struct replica *replica = store_replica(store);
    if (!replica)
        return 0;
    AUTO_JSON json_object *rows = store_file_list(store, replica->log.id, PREFIX, error);
    if (!rows || !json_object_object_length(rows))
        return rows ? 0 : MEMORIES_FAILED;
    AUTO_FREE char *directory = context_secrets_directory(replica->state->context, replica->log.id);
    if (!directory)
        return error_no_memory(error);
    if (directory_make(directory, 0700, error))
        return MEMORIES_FAILED;
    AUTO_FD int lock = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    int failed = file_lock(lock, LOCK_EX, directory, error);
    if (failed)
        return failed;
    failed = load_locked(replica, directory, lock, rows, error);
    flock(lock, LOCK_UN); /* a child that another thread has forked would keep it */
    return failed;
}

/* ---- And back ---- */

int shared_save_secrets(struct store *store, memories_error **error)
{
    struct replica *replica = store_replica(store);
    if (!replica)
        return 0;
    const memories_context *context = replica->state->context;
    const char *id = replica->log.id;
    AUTO_JSON json_object *rows = store_file_list(store, id, PREFIX, error);
    AUTO_JSON json_object *files = rows ? shared_secrets_read(context, id, error) : NULL;
    AUTO_JSON json_object *changes = files ? changes_between(rows, files, error) : NULL;
    if (!changes || !json_object_object_length(changes))
        return changes ? 0 : MEMORIES_FAILED;
    if (json_object_object_length(rows) && !has_stamp(context, id)) {
        error_set(error, MEMORIES_FAILED, "the keys of %s were removed from %s during the operation", id,
                  context->state_dir);
        error_deployment_hint(error, "the shared state still has the keys; continue with: memories resume %s", id);
        return MEMORIES_FAILED;
    }
    int failed = store_file_change(store, id, replica->fence, changes, error);
    return failed ? failed : shared_load_secrets(store, error); /* for the stamp */
}

/* ---- When it is no longer shared ---- */

int shared_secrets_keep(const memories_context *context, const char *id, memories_error **error)
{
    AUTO_FREE char *path = stamp_path(context, id);
    return file_put(path, NULL, false, error);
}

int shared_secrets_remove_all(memories_context *context, memories_error **error)
{
    AUTO_JSON json_object *own = store_deployment_list(context->store, true, error);
    AUTO_FREE char *path = context_secrets_directory(context, "");
    if (!own || !path)
        return own ? error_no_memory(error) : MEMORIES_FAILED;
    AUTO_DIR DIR *directory = opendir(path);
    if (!directory)
        return errno == ENOENT ? 0 : error_set_errno(error, errno, "can't list %s", path);
    int failed = 0;
    for (const struct dirent *entry; !failed && (entry = readdir(directory));) {
        AUTO_FREE char *copy = context_secrets_directory(context, entry->d_name);
        if (*entry->d_name != '.' && has_stamp(context, entry->d_name) && !json_find(own, "id", entry->d_name))
            failed = copy ? directory_remove(copy, error) : error_no_memory(error);
    }
    return failed;
}
