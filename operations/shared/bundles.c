/* bundles.c - the bundles of a shared deployment, see bundles.h */
#include "operations/shared/bundles.h"

#include <errno.h>
#include <fcntl.h>

#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "operations/archive/bundles.h"
#include "operations/log/log.h"
#include "operations/shared/shared.h"

/* ---- Sets of bundles: objects whose keys are digests ---- */

static int collect(json_object *config, void *digests)
{
    return bundle_collect(config, digests);
}

static json_object *named_in(json_object *document, memories_error **error)
{
    AUTO_JSON json_object *digests = json_object_new_object();
    return !digests || bundle_collect(document, digests) ? error_null(error) : STEAL(digests);
}

static json_object *on_record(struct replica *replica, memories_error **error)
{
    AUTO_JSON json_object *digests = named_in(NULL, error);
    return !digests || store_config_each(replica->store, collect, digests, error) ? NULL : STEAL(digests);
}

static size_t count_of(json_object *digests)
{
    return (size_t)json_object_object_length(digests);
}

/* A new array of borrowed strings; NULL without memory. */
static const char **names_of(json_object *digests)
{
    const char **names = calloc(count_of(digests) + 1, sizeof *names), **next = names;
    json_each_member(names ? digests : NULL, digest, unused)
        *next++ = digest;
    return names;
}

static bool is_here(const memories_context *context, const char *digest)
{
    AUTO_FREE char *path = bundle_manifest_path(context->state_dir, digest);
    return path && !access(path, F_OK);
}

static void drop_those_here(const memories_context *context, json_object *digests)
{
    json_each_member(digests, digest, unused)
        if (is_here(context, digest))
            json_object_object_del(digests, digest);
}

static void warn(const struct replica *replica, const char *what, const memories_error *problem)
{
    AUTO_FREE char *reason = error_reason(problem);
    state_warn(replica->state, replica->log.id, "%s: %s", what, reason ? reason : "out of memory");
}

/* ---- Files on their way ---- */

/* They lie where a sweep removes what a killed process has left, and the intake holds that off meanwhile. */
struct transit {
    struct intake *intake;
    char *directory;
    struct log_file *files;
    size_t count;
};

static void transit_close(struct transit *transit)
{
    if (transit->directory)
        directory_remove(transit->directory, NULL);
    for (size_t i = 0; i < transit->count; i++)
        free((char *)transit->files[i].path);
    free(transit->files);
    free(transit->directory);
    intake_close(transit->intake);
}
#define AUTO_TRANSIT __attribute__((cleanup(transit_close)))

static int transit_open(struct transit *transit, const char *state_dir, json_object *digests, memories_error **error)
{
    AUTO_FREE char *bundles = bundle_directory(state_dir);
    AUTO_FREE char *incoming = bundles ? text_format("%s/incoming", bundles) : NULL;
    transit->directory = incoming ? text_format("%s/XXXXXX", incoming) : NULL;
    transit->files = calloc(count_of(digests) + 1, sizeof *transit->files);
    if (!transit->directory || !transit->files)
        return error_no_memory(error);
    if (!(transit->intake = intake_open(state_dir, error)) || directory_make(incoming, 0700, error))
        return MEMORIES_FAILED;
    if (!mkdtemp(transit->directory))
        return error_set_errno(error, errno, "can't create a directory in %s", incoming);
    json_each_member(digests, digest, unused) {
        char *path = text_format("%s/%s", transit->directory, digest);
        if (!path)
            return error_no_memory(error);
        transit->files[transit->count++] = (struct log_file){ digest, path };
    }
    return 0;
}

/* ---- Up ---- */

static int write_archive(memories_context *context, const struct log_file *file, memories_error **error)
{
    AUTO_JSON json_object *header = json_object_new_object();
    int failed = header ? backup_bundles_list(header, context->state_dir, file->name, error) : error_no_memory(error);
    if (failed)
        return failed;
    AUTO_FD int fd = open(file->path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (fd < 0)
        return error_set_errno(error, errno, "can't create %s", file->path);
    struct backup_writer *writer = backup_writer_new(fd, file->path, header, NULL, 0, error);
    if (!writer)
        return MEMORIES_FAILED;
    bool is_damaged = false;
    failed = backup_bundles_write(writer, header, context->state_dir, &context->cancel, &is_damaged, error);
    if (!failed)
        failed = backup_writer_finish(writer, error);
    backup_writer_free(writer);
    if (failed || !is_damaged)
        return failed;
    error_set(error, MEMORIES_FAILED,
              "a stored application file is damaged: a file of the bundle %.12s does not match "
              "its checksum",
              file->name);
    error_hint(error,
               "rename the directory %s/bundles, and run `memories update` with the configuration file that "
               "refers to the application's files",
               context->state_dir);
    return MEMORIES_FAILED;
}

static int upload(struct replica *replica, json_object *digests, memories_error **error)
{
    memories_context *context = replica->state->context;
    if (!count_of(digests))
        return 0;
    context_say(context, MEMORIES_EVENT_PHASE, NULL, "state", "uploading files to the shared state");
    AUTO_TRANSIT struct transit transit = { 0 };
    int failed = transit_open(&transit, context->state_dir, digests, error);
    for (size_t i = 0; !failed && i < transit.count; i++)
        failed = write_archive(context, &transit.files[i], error);
    return failed ? failed
                  : log_files_put(&replica->log, replica_number(replica), transit.files, transit.count,
                                  transit.directory, state_limits(replica->state), error);
}

int shared_upload_bundles(struct store *store, json_object *config, memories_error **error)
{
    struct replica *replica = store_replica(store);
    if (!replica || !config)
        return 0;
    AUTO_JSON json_object *known = on_record(replica, error), *digests = named_in(config, error);
    if (!known || !digests)
        return MEMORIES_FAILED;
    replica->may_have_unused_files |= count_of(known) > 0;
    /* A text that only looks like a reference, such as a variable's value, has no bundle. */
    json_each_member(digests, digest, unused)
        if (json_object_object_get_ex(known, digest, NULL) || !is_here(replica->state->context, digest))
            json_object_object_del(digests, digest);
    return upload(replica, digests, error);
}

static int collect_releases(struct store *store, const char *id, json_object *digests, memories_error **error)
{
    AUTO_JSON json_object *origins = store_release_origins(store, id, error);
    int failed = origins ? 0 : MEMORIES_FAILED;
    json_each_while(origins, origin, !failed) {
        AUTO_JSON json_object *release = NULL;
        failed = store_release_find(store, id, json_get_int(origin, "number", 0), &release, error);
        if (!failed && bundle_collect(record_config(release), digests))
            failed = error_no_memory(error);
    }
    return failed;
}

int bundles_upload_all(struct replica *replica, struct store *from, memories_error **error)
{
    AUTO_JSON json_object *record = store_deployment_find(from, replica->log.id, error);
    AUTO_JSON json_object *digests = record ? named_in(record_config(record), error) : NULL;
    if (!digests || collect_releases(from, replica->log.id, digests, error))
        return MEMORIES_FAILED;
    json_each_member(digests, digest, unused) {
        AUTO_ERROR memories_error *problem = NULL;
        AUTO_MANIFEST struct manifest manifest = { 0 };
        if (manifest_load(replica->state->context->state_dir, digest, &manifest, &problem) != MEMORIES_NOT_FOUND)
            continue;
        warn(replica, "the shared state will lack the application files of one release", problem);
        json_object_object_del(digests, digest);
    }
    return upload(replica, digests, error);
}

/* Those on record that the log lacks, and that the state directory has, or lacks too. */
static json_object *not_in_log(struct replica *replica, bool are_here, memories_error **error)
{
    AUTO_JSON json_object *digests = on_record(replica, error);
    json_each_member(digests, digest, unused)
        if (is_here(replica->state->context, digest) != are_here)
            json_object_object_del(digests, digest);
    if (!digests || !count_of(digests))
        return STEAL(digests);
    size_t count = count_of(digests);
    AUTO_FREE const char **names = names_of(digests);
    AUTO_FREE bool *is_there = calloc(count, sizeof *is_there);
    if (!names || !is_there)
        return error_null(error);
    if (log_files_find(&replica->log, names, count, is_there, state_limits(replica->state), error))
        return NULL;
    for (size_t i = 0; i < count; i++)
        if (is_there[i])
            json_object_object_del(digests, names[i]);
    return STEAL(digests);
}

int bundles_count_lacking(struct replica *replica, size_t *count, memories_error **error)
{
    AUTO_JSON json_object *digests = not_in_log(replica, true, error);
    *count = digests ? count_of(digests) : 0;
    return digests ? 0 : MEMORIES_FAILED;
}

int bundles_put_back(struct replica *replica, memories_error **error)
{
    AUTO_JSON json_object *digests = not_in_log(replica, true, error);
    AUTO_JSON json_object *lost = digests ? not_in_log(replica, false, error) : NULL;
    if (lost && count_of(lost))
        state_warn(replica->state, replica->log.id,
                   "%s still lacks the shipped files of %zu of its releases: run the same command on a machine that "
                   "shipped those files",
                   replica->log.id, count_of(lost));
    return lost ? upload(replica, digests, error) : MEMORIES_FAILED;
}

/* ---- Down ---- */

static int read_archive(memories_context *context, const struct log_file *file, struct intake *intake,
                        memories_error **error)
{
    AUTO_BACKUP_FILE struct backup_file archive = { .fd = -1 };
    AUTO_MANIFEST struct manifest manifest = { 0 };
    int failed =
        FIRST_FAILURE(backup_file_open(&archive, file->path,
                                       "a bundle of the shared state (a stored copy of application files)", error),
                      backup_bundles_read(&archive, file->name, intake, &context->cancel, &manifest, error));
    return failed == MEMORIES_NOT_FOUND
               ? error_set(error, MEMORIES_FAILED,
                           "the shared state contains a different bundle of application files instead of "
                           "%.12s",
                           file->name)
               : failed;
}

static int fetch(struct replica *replica, json_object *digests, memories_error **error)
{
    memories_context *context = replica->state->context;
    drop_those_here(context, digests);
    if (!count_of(digests))
        return 0;
    if (memories_error_code(replica->trouble) == MEMORIES_TRANSIENT) /* another wait would end in the same way */
        return error_move(error, error_copy(replica->trouble));
    context_say(context, MEMORIES_EVENT_PHASE, NULL, "state", "downloading files from the shared state");
    AUTO_TRANSIT struct transit transit = { 0 };
    int failed = FIRST_FAILURE(transit_open(&transit, context->state_dir, digests, error),
                               log_files_get(&replica->log, transit.files, transit.count, transit.directory,
                                             state_limits(replica->state), error));
    for (size_t i = 0; !failed && i < transit.count; i++)
        failed = read_archive(context, &transit.files[i], transit.intake, error);
    return failed;
}

int bundles_fetch_all(struct replica *replica, memories_error **error)
{
    AUTO_JSON json_object *digests = on_record(replica, error);
    return digests ? fetch(replica, digests, error) : MEMORIES_FAILED;
}

/* As with a copy that the state directory has lost, only the work that reads a bundle fails without it. */
static int fetch_or_warn(struct replica *replica, json_object *digests, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    int failed = fetch(replica, digests, &problem);
    if (!failed || failed == MEMORIES_CANCELLED || (failed != MEMORIES_FAILED && !replica->trouble))
        return error_move(error, STEAL(problem));
    warn(replica, "files that the configuration refers to can't be downloaded", problem);
    return 0;
}

int bundles_salvage(struct replica *replica, memories_error **error)
{
    AUTO_JSON json_object *digests = on_record(replica, error);
    int failed = digests ? 0 : MEMORIES_FAILED;
    json_each_member(digests, digest, unused) {
        AUTO_JSON json_object *one = json_object_new_object();
        if (!failed)
            failed = json_set(one, digest, NULL) ? error_no_memory(error) : fetch_or_warn(replica, one, error);
    }
    return failed;
}

static int fetch_its_part(struct replica *replica, json_object *wanted, memories_error **error)
{
    AUTO_JSON json_object *digests = on_record(replica, error);
    if (!digests)
        return MEMORIES_FAILED;
    json_each_member(digests, digest, unused)
        if (!json_object_object_get_ex(wanted, digest, NULL))
            json_object_object_del(digests, digest);
    return fetch_or_warn(replica, digests, error);
}

int shared_fetch_bundles(const memories_context *context, json_object *document, memories_error **error)
{
    if (!context->shared)
        return 0;
    AUTO_JSON json_object *wanted = named_in(document, error);
    int failed = wanted ? 0 : MEMORIES_NO_MEMORY;
    drop_those_here(context, wanted);
    for (struct replica *its = context->shared->replicas; !failed && its && count_of(wanted); its = its->next)
        failed = its->is_new ? 0 : fetch_its_part(its, wanted, error);
    return failed;
}

/* ---- What stays ---- */

int shared_collect_bundles(memories_context *context, json_object *digests, memories_error **error)
{
    struct state *state;
    AUTO_FREE struct log *logs = NULL;
    size_t count = 0;
    if (state_of(context, &state, NULL) || !state) /* only copies are at stake */
        return 0;
    int failed = team_logs(state->team, &logs, &count, error);
    for (size_t i = 0; !failed && i < count; i++) {
        if (logs[i].end != LOG_LIVE)
            continue;
        struct replica *replica = replica_of(state, &logs[i], error);
        failed = replica ? store_config_each(replica->store, collect, digests, error) : MEMORIES_FAILED;
    }
    return failed;
}

void shared_sweep_bundles(struct store *store)
{
    struct replica *replica = store_replica(store);
    if (!replica || !replica->may_have_unused_files || replica_is_offline(replica))
        return;
    replica->may_have_unused_files = false;
    AUTO_ERROR memories_error *problem = NULL;
    int64_t at = replica_number(replica);
    AUTO_JSON json_object *digests = on_record(replica, &problem);
    AUTO_FREE const char **kept = digests ? names_of(digests) : NULL;
    if (kept && !store_refresh(store, NULL)) /* the lease was still ours at that entry */
        log_files_sweep(&replica->log, at, kept, count_of(digests), state_limits(replica->state), &problem);
    if (problem)
        warn(replica, "files of earlier versions could not be removed from the shared state", problem);
}

int bundles_rekey(struct replica *replica, memories_error **error)
{
    int64_t at = replica_number(replica);
    AUTO_JSON json_object *digests = on_record(replica, error);
    AUTO_TRANSIT struct transit transit = { 0 };
    if (!digests || transit_open(&transit, replica->state->context->state_dir, digests, error))
        return MEMORIES_FAILED;
    AUTO_FREE const char **kept = names_of(digests);
    return FIRST_FAILURE(kept ? store_refresh(replica->store, error) : error_no_memory(error),
                         log_files_rekey(&replica->log, at, kept, count_of(digests), transit.directory,
                                         state_limits(replica->state), error));
}
