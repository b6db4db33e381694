/*
 * restore.c - creates the data directories of a new cluster out of a snapshot
 *
 * etcd's own program does this, on this machine. It checks the snapshot's digest first, if there is one.
 *
 * A target may lie in a directory of etcd's account, which can put a symbolic link in its place at any time. So the
 * target is opened once, and root writes into it through that descriptor only.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/base/array.h"
#include "common/base/child.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/product/bundle.h"
#include "plugins/topologies/consensus/consensus.h"
#include "sdk/kit/plugin.h"

/* The data directory, as in plan.c. */
#define DATA "%d/etcd"
/* etcd's program wants to create its directory itself. It does that inside the target, under this name. */
#define INNER "new"

/* "node1=https://10.0.0.1:2380,…" */
static const char *list_members(const struct cluster *cluster)
{
    const char *list = "";
    array_each_while(cluster->members, cluster->count, member, list)
        list = plugin_format(cluster->call, "%s%s%s=%s", list, *list ? "," : "", member->name, member->peer_url);
    return list;
}

/* A member's own database (backup.c) is whole pages, without a digest behind them. */
static bool lacks_digest(const char *file)
{
    struct stat info;
    return !stat(file, &info) && info.st_size > 0 && info.st_size % 4096 == 0;
}

struct watch {
    struct memories_call *call;
    atomic_int is_cancelled;
};

static void look_at_call(void *user_data)
{
    struct watch *watch = user_data;
    watch->is_cancelled = plugin_host->cancelled(watch->call);
}

static const char *last_line(char *text)
{
    for (size_t length = strlen(text); length && strchr("\r\n ", text[length - 1]);)
        text[--length] = '\0';
    const char *newline = strrchr(text, '\n');
    return newline ? newline + 1 : text;
}

/* etcd 3.6 has the command in etcdutl only, 3.4 in etcdctl only. */
static int32_t unpack_snapshot(struct cluster *cluster, const struct member *member, const char *file,
                               const char *token, const char *members, int target)
{
    struct memories_call *call = cluster->call;
    struct watch watch = { .call = call };
    struct child_result result;
    const char *inner = "/proc/self/fd/3/" INNER;
    const char *arguments[] = { NULL, /* one of the programs below */
                                "snapshot",
                                "restore",
                                file,
                                "--name",
                                member->name,
                                "--initial-cluster",
                                members,
                                "--initial-cluster-token",
                                token,
                                "--initial-advertise-peer-urls",
                                member->peer_url,
                                "--data-dir",
                                inner,
                                lacks_digest(file) ? "--skip-hash-check" : NULL,
                                NULL };
    const struct child child = { .arguments = arguments,
                                 .held = target,
                                 .on_look = look_at_call,
                                 .user_data = &watch,
                                 .cancel = &watch.is_cancelled,
                                 .has_own_environment = true,
                                 .is_unattended = true };
    AUTO_FREE char *bundled = bundle_programs();
    const char *programs[] = { "etcdutl", "etcdctl", bundled ? plugin_format(call, "%s/etcdctl", bundled) : NULL,
                               NULL };
    for (const char **program = programs; *program; program++) {
        arguments[0] = *program;
        if (child_run(&child, &result) != ENOENT)
            break;
    }

    if (result.end == CHILD_WELL)
        return MEMORIES_OK;
    if (plugin_host->cancelled(call))
        return MEMORIES_CANCELLED;
    if (result.start_error == ENOENT)
        return plugin_fail(call, MEMORIES_UNSUPPORTED, NULL,
                           "install etcd's client on this machine: apt-get install etcd-client",
                           "restoring a snapshot requires etcdutl or etcdctl, and neither is installed");
    if (result.start_error)
        return plugin_fail_errno(call, result.start_error, NULL, NULL, "can't run %s", arguments[0]);
    return plugin_fail(call, MEMORIES_INVALID, member->name, "use a complete backup", "%s refuses the snapshot: %s",
                       arguments[0], last_line(result.words));
}

static int32_t raise_revision(struct cluster *cluster, const struct member *member, int target, int64_t now_ms)
{
    struct memories_call *call = cluster->call;
    const char *file = plugin_format(call, "/proc/self/fd/%d/" INNER "/member/snap/db", target);
    bool is_raised = false;
    int32_t code = file ? revision_raise(call, file, now_ms, &is_raised) : plugin_no_memory(call);
    if (!code && !is_raised && member == cluster->members)
        plugin_log(
            call, MEMORIES_LOG_WARNING,
            "revision numbers continue from the snapshot's revision: restart clients that watch keys, or they will "
            "miss changes");
    return code;
}

/* Creates a directory that nobody else can write to, and opens it. Returns -1 with errno. */
static int create_target(const char *path)
{
    struct stat info;
    int target = mkdir(path, 0700) ? -1 : open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    if (target < 0 || (!fstat(target, &info) && info.st_uid == geteuid() && !(info.st_mode & (S_IWGRP | S_IWOTH))))
        return target;
    close(target);
    errno = EEXIST; /* another directory has taken its place */
    return -1;
}

static int32_t make_directory(struct cluster *cluster, const struct member *member, const char *file, const char *token,
                              const char *members, const char *path, int64_t now_ms)
{
    AUTO_FD int target = create_target(path);
    if (target < 0)
        return plugin_fail_errno(cluster->call, errno, member->name, NULL, "can't create %s", path);
    int32_t code = FIRST_FAILURE(unpack_snapshot(cluster, member, file, token, members, target),
                                 raise_revision(cluster, member, target, now_ms));
    if (!code && (renameat(target, INNER "/member", target, "member") || unlinkat(target, INNER, AT_REMOVEDIR)))
        return plugin_fail_errno(cluster->call, errno, member->name, NULL, "can't complete %s", path);
    return code;
}

int32_t consensus_restore(struct memories_call *call, const char *request)
{
    AUTO_CLUSTER struct cluster cluster;
    int32_t code = consensus_read(&cluster, call, request);
    if (code)
        return code;
    const char *file = json_get_string(cluster.request, "file"), *token = json_get_string(cluster.request, "token");
    json_object *targets = json_get_object(cluster.request, "targets");
    const char *members = list_members(&cluster);
    int64_t now_ms = plugin_host->now_ms(call);
    if (!members)
        return plugin_no_memory(call);
    array_each_while(cluster.members, cluster.count, member, !code) {
        const char *directory = json_get_string(json_get_object(targets, member->name), DATA);
        if (!file || !token || !directory || !member->peer_url)
            return plugin_fail(
                call, MEMORIES_INTERNAL, member->name, NULL,
                "the restore request lacks the snapshot file, the token that identifies the restore, or a "
                "member's address or target directory");
        code = make_directory(&cluster, member, file, token, members, directory, now_ms);
    }
    return code ? code : plugin_result(call, json_object_new_object());
}
