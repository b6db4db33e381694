/* kept_logs.c - the last log lines of a deployment that failed and is removed, see kept_logs.h */
#include "operations/logs/kept_logs.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/base/buffer.h"
#include "common/base/entries.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/logs/provider_logs.h"
#include "operations/logs/service_logs.h"
#include "operations/session/filter.h"
#include "operations/session/log_request.h"
#include "operations/status/programs.h"

/* The number of lines of each log, the size of one file, and the number of files that are kept. */
#define LINES_KEPT 200
#define BYTES_KEPT (1 << 20)
#define FILES_KEPT 10

struct collector {
    struct buffer text;
    char *node; /* the node whose text came last */
    atomic_bool is_full;
};

static int keep(const char *node, const char *bytes, size_t count, void *user_data)
{
    struct collector *collector = user_data;
    if (!collector->node || strcmp(collector->node, node) != 0) {
        free(collector->node);
        collector->node = strdup(node);
        buffer_printf(&collector->text, "%s=== %s ===\n", collector->text.length ? "\n" : "", node);
    }
    size_t left = collector->text.length < BYTES_KEPT ? BYTES_KEPT - collector->text.length : 0;
    buffer_add_bytes(&collector->text, bytes, count < left ? count : left);
    atomic_store(&collector->is_full, count >= left || collector->text.failed);
    return atomic_load(&collector->is_full);
}

/* The logs of the topology's services come first: the Docker engines write much, and seldom why a service has failed.
 */
static void keep_services(struct session *session, struct collector *collector, const struct log_request *wanted)
{
    AUTO_SERVICE_LOGS struct service_logs services = { 0 };
    AUTO_ERROR memories_error *ignored = NULL;
    if (service_logs_has(session) && !service_logs_open(&services, session, wanted, keep, collector, &ignored))
        service_logs_ask(&services, &collector->is_full, &ignored);
}

/* Removes the oldest files. Another process that does the same at this moment removes the same ones. */
static void remove_oldest(const char *directory)
{
    for (;;) {
        AUTO_DIR DIR *entries = opendir(directory);
        char oldest[sizeof(((struct dirent *)0)->d_name)] = "";
        struct timespec oldest_time = { 0 };
        size_t count = 0;
        for (struct dirent *entry; (entry = entries_next(entries));) {
            struct stat info;
            if (fstatat(dirfd(entries), entry->d_name, &info, AT_SYMLINK_NOFOLLOW) || !S_ISREG(info.st_mode))
                continue;
            bool is_older = info.st_mtim.tv_sec < oldest_time.tv_sec ||
                            (info.st_mtim.tv_sec == oldest_time.tv_sec && info.st_mtim.tv_nsec < oldest_time.tv_nsec);
            if (!count++ || is_older) {
                memcpy(oldest, entry->d_name, strlen(entry->d_name) + 1);
                oldest_time = info.st_mtim;
            }
        }
        if (!entries || count <= FILES_KEPT || unlinkat(dirfd(entries), oldest, 0))
            return;
    }
}

static char *write_kept(const struct session *session, const char *text, size_t bytes)
{
    AUTO_FREE char *directory = text_format("%s/failed", session->context->state_dir);
    AUTO_FREE char *path = directory ? text_format("%s/%s.log", directory, session->id) : NULL;
    if (!path || directory_make(directory, 0700, NULL) || file_write(path, text, bytes, 0600, false, NULL))
        return NULL;
    remove_oldest(directory);
    return STEAL(path);
}

/* The logs as the nodes themselves have them. */
static void keep_units(struct session *session, struct collector *collector, const memories_error *problem)
{
    /* The error has such lines only if the nodes could be asked a moment ago. */
    bool can_ask = memories_error_output(problem);
    AUTO_JSON json_object *programs = can_ask ? programs_of_failed_units(session, problem, LINES_KEPT) : NULL;
    json_each(programs, program) {
        const char *lines = json_get_string(program, "last_lines");
        AUTO_FREE char *text = lines ? text_format("==> %s <==\n%s", json_get_string(program, "name"), lines) : NULL;
        if (text)
            keep(json_get_string(program, "node"), text, strlen(text), collector);
    }
}

/* A cloud's log service is not asked: its lines come minutes late, and each call is billed. Its nodes are, if the
 * deployment got as far as waiting for them. */
char *kept_logs_save(struct session *session, const memories_error *problem)
{
    bool is_cheap = json_get_bool(session->provider->description, "cheap_read", false);
    if (!is_cheap && !(problem && problem->is_from_converge))
        return NULL;
    struct collector collector = { 0 };
    struct call_environment environment = session->environment;
    environment.on_log = NULL;
    environment.on_stream = keep;
    environment.user_data = &collector;
    AUTO_ERROR memories_error *ignored = NULL; /* what was read before an error is kept */
    const struct log_request wanted = { .lines = LINES_KEPT };
    keep_services(session, &collector, &wanted);
    if (is_cheap)
        logs_of_nodes(session, &environment, &wanted, &ignored);
    else
        keep_units(session, &collector, problem);
    size_t bytes = collector.text.length;
    AUTO_FREE char *text = buffer_take(&collector.text);
    free(collector.node);
    return text && bytes ? write_kept(session, text, filter_bytes(session, text, bytes)) : NULL;
}
