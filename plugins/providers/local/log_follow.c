/* log_follow.c - follows logs with inotify, see log_reader.h */
#include "plugins/providers/local/log_reader.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/inotify.h>
#include <unistd.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "plugins/providers/local/balancer/balancer.h"
#include "plugins/providers/local/files.h"
#include "sdk/kit/plugin.h"

/* How often a cancellation is checked while nothing is written. */
#define CANCEL_POLL_MS 200

/* A node's log directory. */
struct watched {
    int watch; /* -1: the node was deleted, and may be created again */
    char *node;
    char *directory;
};

/* The directory of all nodes is watched, too, because nodes may be created later. */
struct watching {
    struct log_reader *reader;
    const char *wanted; /* the only node that is asked for; NULL: all */
    int inotify;
    int nodes; /* the watch of the directory of all nodes; -1: there is none yet */
    struct watched *items;
    size_t count, capacity;
    bool is_incomplete; /* a node has no log directory yet: each turn looks for it */
};

static void watching_clear(struct watching *watching)
{
    for (size_t i = 0; i < watching->count; i++) {
        free(watching->items[i].node);
        free(watching->items[i].directory);
    }
    free(watching->items);
    cleanup_fd(&watching->inotify);
}

static struct watched *find_watched(const struct watching *watching, int watch)
{
    for (size_t i = 0; i < watching->count; i++)
        if (watching->items[i].watch == watch)
            return &watching->items[i];
    return NULL;
}

static struct watched *add_node(struct watching *watching, const char *node)
{
    if (!ARRAY_RESERVE(watching->items, watching->capacity, watching->count + 1))
        return NULL;
    struct watched *one = &watching->items[watching->count];
    *one = (struct watched){ -1, strdup(node), log_directory(watching->reader->local, node) };
    if (!one->node || !one->directory) {
        free(one->node);
        free(one->directory);
        return NULL;
    }
    watching->count++;
    return one;
}

/* A node that was created again has another directory. The watch of the former one may still exist, because an open
 * file keeps the directory. Text that was written before the watch is read after it has begun. */
static int32_t watch_node(struct watching *watching, const char *node, struct problem *problem)
{
    struct watched *watched = ARRAY_FIND(watching->items, watching->count, node, node);
    if (!watched)
        watched = add_node(watching, node);
    if (!watched)
        return problem_no_memory(problem);
    int before = watched->watch;
    watched->watch = inotify_add_watch(watching->inotify, watched->directory, IN_MODIFY | IN_CREATE | IN_MOVED_TO);
    if (watched->watch < 0 && errno == ENOENT)
        watching->is_incomplete = true;
    else if (watched->watch < 0)
        return problem_set_errno(problem, errno, "can't watch %s", watched->directory);
    if (watched->watch < 0 || watched->watch == before)
        return 0;
    AUTO_LOCAL_NAMES struct local_names files = { 0 };
    if (local_directory_list(watched->directory, &files, problem))
        return problem->code;
    for (size_t i = 0; i < files.count && !watching->reader->stopped; i++)
        log_reader_send_new(watching->reader, watched->node, watched->directory, files.names[i]);
    return 0;
}

static int32_t look_for_nodes(struct watching *watching, struct problem *problem)
{
    AUTO_FREE char *directory = local_nodes_directory(watching->reader->local);
    AUTO_LOCAL_NAMES struct local_names nodes = { 0 };
    if (!directory)
        return problem_no_memory(problem);
    if (watching->nodes < 0)
        watching->nodes = inotify_add_watch(watching->inotify, directory, IN_CREATE | IN_MOVED_TO);
    if (watching->nodes < 0 && errno != ENOENT)
        return problem_set_errno(problem, errno, "can't watch %s", directory);
    watching->is_incomplete = watching->nodes < 0;
    if (local_directory_list(directory, &nodes, problem))
        return problem->code;
    for (size_t i = 0; i < nodes.count && !problem->code && !watching->reader->stopped; i++)
        if (!watching->wanted || !strcmp(nodes.names[i], watching->wanted))
            watch_node(watching, nodes.names[i], problem);
    if (!problem->code && !watching->wanted && balancer_exists(watching->reader->local))
        watch_node(watching, LOG_BALANCER_NAME, problem);
    return problem->code;
}

/* No watch tells when the balancer is created. */
static bool has_new_balancer(const struct watching *watching)
{
    const struct watched *watched = ARRAY_FIND(watching->items, watching->count, node, LOG_BALANCER_NAME);
    return !watching->wanted && (!watched || watched->watch < 0) && balancer_exists(watching->reader->local);
}

static void handle_event(struct watching *watching, const struct inotify_event *event)
{
    struct log_reader *reader = watching->reader;
    struct watched *watched = find_watched(watching, event->wd);
    bool is_over = event->mask & IN_IGNORED; /* the directory is gone */
    if (event->wd == watching->nodes || is_over)
        watching->is_incomplete = true;
    if (is_over && event->wd == watching->nodes)
        watching->nodes = -1;
    if (is_over && watched)
        watched->watch = -1;
    else if (event->len && watched)
        log_reader_send_new(reader, watched->node, watched->directory, event->name);
    /* There were too many events, and some were dropped. So all directories are read again. */
    if (event->mask & IN_Q_OVERFLOW) {
        watching->is_incomplete = true;
        log_reader_send_all_new(reader);
    }
}

static void handle_events(struct watching *watching)
{
    alignas(struct inotify_event) char buffer[16384];
    ssize_t got = read(watching->inotify, buffer, sizeof buffer);
    for (char *at = buffer; got > 0 && at < buffer + got && !watching->reader->stopped;) {
        const struct inotify_event *event = (const struct inotify_event *)at;
        handle_event(watching, event);
        at += sizeof *event + event->len;
    }
}

int32_t log_follow(struct log_reader *reader, const char *wanted, struct problem *problem)
{
    struct watching watching = {
        .reader = reader, .wanted = wanted, .inotify = inotify_init1(IN_CLOEXEC | IN_NONBLOCK), .nodes = -1
    };
    if (watching.inotify < 0)
        return problem_set_errno(problem, errno, "can't watch the logs");
    look_for_nodes(&watching, problem);
    if (reader->has_times && !problem->code && !reader->stopped) /* the text from here on is new */
        reader->stopped = plugin_host->stream(reader->call, "", "", 0) != 0;
    while (!problem->code && !reader->stopped && !plugin_host->cancelled(reader->call)) {
        struct pollfd ready = { .fd = watching.inotify, .events = POLLIN };
        if (poll(&ready, 1, CANCEL_POLL_MS) > 0)
            handle_events(&watching);
        if (watching.is_incomplete || has_new_balancer(&watching))
            look_for_nodes(&watching, problem);
    }
    watching_clear(&watching);
    return problem->code;
}
