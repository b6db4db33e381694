/* download.c - a map whose file comes from a URL, see map.h */
#include "server/worker/vector/map.h"

#include <fcntl.h>
#include <inttypes.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>

#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/condition.h"
#include "common/base/entries.h"
#include "common/base/fnv.h"
#include "common/base/io.h"
#include "common/service/support/problem.h"
#include "server/worker/fetch/fetch.h"

#define DOWNLOAD_MIB_MAX 256
#define DOWNLOAD_BYTES_MAX ((int64_t)DOWNLOAD_MIB_MAX << 20)
#define DOWNLOAD_TIMEOUT_MS (10 * 60 * 1000)
#define DOWNLOAD_SILENCE_MS 30000
#define RETRY_MIN_S 1 /* it doubles with each failure */
#define RETRY_MAX_S 600
#define FILE_PREFIX_FORMAT "map.%s."

struct download {
    const struct source_settings *settings;
    struct layer_choice choice;
    int64_t refresh_s;
    struct buffer path, new_path;
    atomic_bool is_closing;

    pthread_mutex_t mutex; /* for all that follows */
    pthread_cond_t changed;
    struct map *map;
    struct problem problem; /* of the last fetch */
    pthread_t thread;
    bool has_thread, is_fetching;
    int64_t began_ms, due_ms; /* of the monotonic clock */
    int64_t retry_s;
};

/* ---- The thread ---- */

static int cannot_write(const struct download *download, struct problem *problem)
{
    return FAIL(problem, "can't write %s: %m", download->new_path.data);
}

static int fetch_file(const struct download *download, struct problem *problem)
{
    AUTO_FETCH struct fetch fetch = {
        .reach = &download->settings->reach,
        .url = download->settings->url,
        .deadline_ms = clock_monotonic_ms() + DOWNLOAD_TIMEOUT_MS,
        .silence_ms = DOWNLOAD_SILENCE_MS,
        .bytes_max = DOWNLOAD_BYTES_MAX,
    };
    if (fetch_begin(&fetch, problem))
        return problem->status;
    if (fetch.status != 200)
        return problem_set(
            problem, 502, "source_failed", "the download of the source's file returned status %d; %s", fetch.status,
            fetch.status / 100 == 3 ? "redirects are not followed, so give the final address as `url`" : "check `url`");
    if (fetch.total_bytes > DOWNLOAD_BYTES_MAX)
        return problem_set(problem, 502, "reply_too_large",
                           "the source's file has more than %d MiB; download the file yourself, and set the source's "
                           "`path` instead of its `url`",
                           DOWNLOAD_MIB_MAX);
    AUTO_FD int fd = open(download->new_path.data, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    if (fd < 0)
        return cannot_write(download, problem);
    for (;;) {
        if (write_all(fd, fetch.reply.data, fetch.reply.length))
            return cannot_write(download, problem);
        fetch.reply.length = 0;
        if (fetch.is_whole)
            return fsync(fd) ? cannot_write(download, problem) : 0;
        if (fetch_continue(&fetch, problem))
            return problem->status;
    }
}

/* Only a file that can be read replaces the former one. */
static int fetch_map(const struct download *download, struct map **result, struct problem *problem)
{
    AUTO_MAP struct map *map = NULL;
    if (fetch_file(download, problem))
        return problem->status;
    if (map_open(download->new_path.data, &download->choice, &map, problem))
        return problem_set(problem, 502, "source_failed", "the file at `url` can't be used: %s", problem->message);
    if (rename(download->new_path.data, download->path.data))
        return cannot_write(download, problem);
    *result = STEAL(map);
    return 0;
}

/* Serves the file of an earlier run. Returns for how many seconds it is still fresh. */
static int64_t load_kept_file(struct download *download)
{
    struct stat file;
    struct map *map;
    if (stat(download->path.data, &file) ||
        map_open(download->path.data, &download->choice, &map, &(struct problem){ 0 }))
        return 0;
    pthread_mutex_lock(&download->mutex);
    download->map = map;
    pthread_cond_broadcast(&download->changed);
    pthread_mutex_unlock(&download->mutex);
    int64_t age_s = time(NULL) - file.st_mtime;
    return age_s < 0 ? 0 : download->refresh_s - age_s;
}

static void *refresh(void *context)
{
    struct download *download = context;
    struct problem problem = { 0 };
    struct map *map = NULL;
    int64_t fresh_s = download->map ? 0 : load_kept_file(download); /* only this thread changes the map */
    bool has_failed = fresh_s <= 0 && fetch_map(download, &map, &problem);
    unlink(download->new_path.data);

    pthread_mutex_lock(&download->mutex);
    AUTO_MAP struct map *former = map ? download->map : NULL;
    if (map) {
        download->map = map;
        fresh_s = download->refresh_s;
    }
    download->problem = has_failed ? problem : (struct problem){ 0 };
    download->due_ms =
        clock_monotonic_ms() + 1000 * (has_failed ? MIN(download->retry_s, download->refresh_s) : fresh_s);
    download->retry_s = has_failed ? MIN(2 * download->retry_s, RETRY_MAX_S) : RETRY_MIN_S;
    download->is_fetching = false;
    pthread_cond_broadcast(&download->changed);
    pthread_mutex_unlock(&download->mutex);
    return NULL;
}

/* ---- Requests ---- */

static void refresh_if_due(struct download *download)
{
    if (download->is_fetching || clock_monotonic_ms() < download->due_ms)
        return;
    if (download->has_thread)
        pthread_join(download->thread, NULL);
    download->began_ms = clock_monotonic_ms();
    download->is_fetching = download->has_thread = !pthread_create(&download->thread, NULL, refresh, download);
    if (!download->has_thread)
        problem_no_memory(&download->problem);
}

int download_get(struct download *download, int64_t patience_ms, struct map **map, struct problem *problem)
{
    LOCK_SCOPE(&download->mutex);
    refresh_if_due(download);
    int64_t left_ms = download->began_ms + patience_ms - clock_monotonic_ms();
    struct timespec deadline = condition_deadline(left_ms > 0 ? left_ms : 0);
    while (!download->map && download->is_fetching &&
           !pthread_cond_timedwait(&download->changed, &download->mutex, &deadline))
        continue;
    *map = map_retain(download->map);
    if (!*map && download->problem.status)
        *problem = download->problem;
    else if (!*map)
        problem_set(problem, 503, "source_loading", "the source's file is still being fetched; try again later");
    return *map ? 0 : problem->status;
}

int download_check(struct download *download, struct problem *problem)
{
    pthread_mutex_lock(&download->mutex);
    struct problem last = download->problem;
    pthread_mutex_unlock(&download->mutex);
    if (!last.status)
        return 0;
    return problem_set(problem, last.status, last.code,
                       "an older copy is served instead of the current data, since the refresh of the source's file "
                       "has failed: %s",
                       last.message);
}

/* ---- Opening ---- */

/* Those of a former URL of this source, and what an interrupted fetch has left. */
static void delete_other_files(const struct download *download)
{
    char prefix[NAME_MAX];
    snprintf(prefix, sizeof prefix, FILE_PREFIX_FORMAT, download->settings->name);
    const char *own = strrchr(download->path.data, '/') + 1;
    AUTO_DIR DIR *directory = opendir(download->choice.directory);
    for (struct dirent *entry; (entry = entries_next(directory));)
        if (!strncmp(entry->d_name, prefix, strlen(prefix)) && strcmp(entry->d_name, own))
            unlinkat(dirfd(directory), entry->d_name, 0);
}

int download_open(const struct source_settings *settings, const struct layer_choice *choice, int64_t refresh_s,
                  struct download **result, struct problem *problem)
{
    struct download *download = malloc(sizeof *download);
    if (!download)
        return problem_no_memory(problem);
    *download = (struct download){
        .settings = settings,
        .choice = *choice,
        .refresh_s = refresh_s,
        .mutex = PTHREAD_MUTEX_INITIALIZER,
        .retry_s = RETRY_MIN_S,
    };
    download->choice.is_cancelled = &download->is_closing;
    condition_init(&download->changed);
    buffer_printf(&download->path, "%s/" FILE_PREFIX_FORMAT "%016" PRIx64, choice->directory, settings->name,
                  fnv1a_64(FNV1A_64_START, settings->url, strlen(settings->url)));
    if (!download->path.failed)
        buffer_printf(&download->new_path, "%s.new", download->path.data);
    if (download->path.failed || download->new_path.failed) {
        download_close(download);
        return problem_no_memory(problem);
    }
    delete_other_files(download);
    *result = download;
    return 0;
}

void download_close(struct download *download)
{
    if (!download)
        return;
    download->is_closing = true;
    if (download->has_thread)
        pthread_join(download->thread, NULL);
    map_release(&download->map);
    buffer_clear(&download->path);
    buffer_clear(&download->new_path);
    pthread_cond_destroy(&download->changed);
    free(download);
}
