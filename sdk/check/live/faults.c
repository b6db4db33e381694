/* faults.c - the live cases in which requests fail, and nodes hang, die or are replaced; see live.h */
#include "sdk/check/live/live.h"

#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>

#include "common/base/cleanup.h"
#include "common/base/entries.h"
#include "common/base/fs.h"
#include "core/base/json.h"
#include "sdk/check/watch/probe.h"

enum { REPLACED_MAX = 3 };

void live_requests(struct live *live)
{
    health_with_failing_requests(&live->scene);
    leaks_in_slot(&live->scene, "status");
    leaks_in_slot(&live->scene, "converge");
    AUTO_JSON json_object *release = scene_release_request(&live->scene, "ready");
    json_set_bool(release, "check", true);
    check_try(live->check, check_slot("release"), NULL, release);
    live_works(live, "after simulated request failures and a dry run of the slot `release`");
}

/* ---- The processes of a node (docs/internals/local-node.md) ------------------------------------------------------ */

/* The process that listens at the node's socket; 0 if none does. The path to it may be too long for an address. */
static pid_t find_supervisor(struct live *live)
{
    json_object *node = json_find(json_get(live->scene.real, "nodes"), "name", live->node);
    AUTO_FD int data = open(json_get_string_or(json_get(node, "outputs"), "data_directory", ""), O_PATH | O_CLOEXEC);
    AUTO_FD int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    struct sockaddr_un address = { .sun_family = AF_UNIX };
    struct ucred peer = { 0 };
    snprintf(address.sun_path, sizeof address.sun_path, "/proc/self/fd/%d/../control.sock", data);
    if (connect(fd, (struct sockaddr *)&address, sizeof address) ||
        getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){ sizeof peer }) || peer.pid <= 1) {
        check_fail(live->check, NULL, NULL, "the check can't find the supervisor process of node %s", live->node);
        return 0;
    }
    return peer.pid;
}

/* Children come before their parents, whose death would give them to another. */
static void signal_descendants(pid_t ancestor, int signal)
{
    AUTO_DIR DIR *processes = ancestor ? opendir("/proc") : NULL;
    for (struct dirent *entry; (entry = entries_next(processes));) {
        pid_t pid = atoi(entry->d_name), parent = 0;
        AUTO_FREE char *path = pid ? text_format("%d/stat", pid) : NULL;
        AUTO_FREE char *line = path ? fs_read(dirfd(processes), path, 4096, NULL) : NULL;
        const char *behind_name = line ? strrchr(line, ')') : NULL;
        if (behind_name && sscanf(behind_name, ") %*c %d", &parent) == 1 && parent == ancestor) {
            signal_descendants(pid, signal);
            kill(pid, signal);
        }
    }
}

/* ---- The cases --------------------------------------------------------------------------------------------------- */

/* The names of the nodes, with the leader first. New reference. */
static json_object *victims(struct live *live)
{
    AUTO_JSON json_object *all = json_names(json_get(live->scene.spec, "nodes"), "name");
    json_object *names = json_object_new_array();
    if (json_get_string(live->status, "leader"))
        json_add_string(names, json_get_string(live->status, "leader"));
    json_add_missing(names, all);
    return names;
}

static const char *is_noticed(struct live *live)
{
    if (live_look(live))
        return live->problem;
    const char *problem = health_problem(live->status, live->node);
    if (problem || json_says(live->status, "status", "running"))
        return live_say(live, "%s %s", live->node, problem ? problem : "is down, but the status is \"running\"");
    return live_unlisted(
        live, json_find(json_get(live->scene.spec, "nodes"), "name", json_get_string(live_current_copy(live), "node")));
}

/* Whether clients are still served is the topology's business. But if they are, it must not say otherwise. */
static const char *is_not_overstated(struct live *live)
{
    if (live_look(live))
        return live->problem;
    bool is_up =
        json_says(live->status, "status", "degraded") && json_find_true(json_get(live->status, "members"), "healthy");
    return is_up || !live->write || live_write(live)
               ? NULL
               : "the deployment accepts test writes, so its status should be \"degraded\" with at least one "
                 "healthy member, but it is not";
}

void live_hang(struct live *live)
{
    AUTO_JSON json_object *names = victims(live);
    live->node = json_string_at(names, json_count(names) - 1);
    pid_t supervisor = find_supervisor(live);
    signal_descendants(supervisor, SIGSTOP);
    /* For a topology that never asks its nodes, the core looks at the programs. */
    if (probe_counts().requests && live_await(live, is_noticed, "while the programs of a node hang"))
        live_await(live, is_not_overstated, "while the programs of a node hang");
    signal_descendants(supervisor, SIGKILL);
    live_works(live, "after the programs of a node were killed, and should have been restarted");
}

static const char *is_noticed_off(struct live *live)
{
    const char *problem = is_noticed(live);
    json_object *node = json_find(json_get(live->scene.real, "nodes"), "name", live->node);
    return json_says(node, "state", "ready") ? "the node's processes have not ended" : problem;
}

static bool kill_node(struct live *live, const char *name)
{
    live->node = name;
    pid_t supervisor = find_supervisor(live);
    if (!supervisor)
        return false;
    kill(supervisor, SIGSTOP); /* so that it restarts nothing */
    signal_descendants(supervisor, SIGKILL);
    kill(supervisor, SIGKILL);
    return live_await(live, is_noticed_off, "after a node was killed");
}

void live_kill(struct live *live)
{
    AUTO_JSON json_object *names = victims(live);
    if (kill_node(live, json_string_at(names, 0)) &&
        live_did(live, "heal", memories_heal(live->context, live->id, NULL, 0, &live->error)))
        live_works(live, "after a node was killed and healed");
}

static bool releases(struct live *live, const char *name)
{
    AUTO_JSON json_object *request = scene_release_request(&live->scene, "ready");
    json_add_string(json_set_new_array(request, "leaving"), name);
    AUTO_JSON json_object *answer = check_call(live->check, check_slot("release"), NULL, request, NULL);
    return json_get_bool(answer, "done", false) || json_count(json_get(answer, "released"));
}

/* With rollout.replace, `heal` does not call the slot; `scale` would. */
static const char *is_released(struct live *live)
{
    bool is_untried = live->check->plugin->ops.topology.release &&
                      json_get_bool(json_get(live->scene.spec, "rollout"), "replace", true);
    return !is_untried || (!live_look(live) && releases(live, live->node))
               ? NULL
               : "the slot `release` does not allow the node to be removed";
}

/* A node without its definition is lost. One that was only killed would be started again. */
static bool lose_node(struct live *live, const char *name)
{
    json_object *node = json_find(json_get(live->scene.real, "nodes"), "name", name);
    const char *data = json_get_string_or(json_get(node, "outputs"), "data_directory", "");
    AUTO_FREE char *definition = text_format("%s/../node.json", data);
    return definition && kill_node(live, name) && !unlink(definition) &&
           live_await(live, is_released, "after a node was lost");
}

/* The node is replaced next, so it does no harm if this call begins to release it. */
static void release_to_nobody(struct live *live, const char *name)
{
    json_object *node = json_find(json_get(live->scene.real, "nodes"), "name", name);
    probe_reset_counts();
    probe = (struct probe){ .is_live = true, .http = PROBE_HTTP_UNREACHABLE, .spares_node = true, .only_node = node };
    bool is_done = releases(live, name);
    probe = (struct probe){ .is_live = true };
    if (is_done && probe_counts().failed_requests && json_says(live_current_copy(live), "node", name))
        check_fail(live->check, "release", "release a node only after other nodes have taken over its data",
                   "the plugin allows node %s to be removed, although that node has the data and no other node "
                   "responds",
                   name);
}

/* The second one is lost when it is replaced, if a majority is left without it. */
void live_replace(struct live *live)
{
    AUTO_JSON json_object *names = victims(live);
    size_t replaced = 0;
    json_each_string_while(names, name, replaced < REPLACED_MAX && !live->check->failed) {
        struct memories_heal_options options = MEMORIES_HEAL_OPTIONS_INIT;
        options.nodes = (const char *const[]){ name, NULL };
        if (!live_has_other_copies(live, name))
            continue;
        if (!replaced)
            release_to_nobody(live, name);
        if (live->check->failed || (replaced == 1 && json_count(names) > 2 && !lose_node(live, name)))
            break;
        memories_deployment *healed = memories_heal(live->context, live->id, &options, 0, &live->error);
        if (!live_was_refused(live) && live_did(live, "heal --node", healed))
            replaced += live_works(live, "after a node was replaced");
    }
    check_not_applicable(
        live->check, replaced
                         ? NULL
                         : "the check could not replace any node: either none can be removed, or no node has data that "
                           "is known to have a copy on another node");
}
