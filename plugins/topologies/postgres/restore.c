/*
 * restore.c - makes the nodes' directories out of a backup
 *
 * The first node gets the dump as its seed, and the others will clone what it makes of that. etcd starts empty,
 * since all that Patroni keeps there is about the former data.
 *
 * A target may lie in a directory of a service's account, which can put a symbolic link in its place at any time. So it
 * is opened once, and written through that descriptor only.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

#include "data.h"

#define COPY_BYTES (16 << 20)
#define LOADER "loader.py"

/* For the launchers of earlier releases, which don't have it. */
extern const char script_loader[];

struct restore {
    struct memories_call *call;
    const char *dump;       /* the path of the seed; NULL for a node that gets none */
    const char *etcd_flags; /* the content of ETCD_FLAGS */
};

/* Returns 0, or an errno value. */
typedef int fill_function(const struct restore *restore, int directory);

static int create_file(int directory, const char *name)
{
    return openat(directory, name, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
}

/* A provider gives what is restored to one service's account, and the others get at it by their group. */
static int share(int directory, const char *name, mode_t mode)
{
    return fchmodat(directory, name, mode, 0) ? errno : 0;
}

/* `number`, or else why the file can't be closed. */
static int finish(int file, int number)
{
    return close(file) && !number ? errno : number;
}

static int write_file(int directory, const char *name, const char *text)
{
    int file = create_file(directory, name);
    return file < 0 ? errno : finish(file, dprintf(file, "%s\n", text) < 0 ? errno : 0);
}

static int fill_etcd(const struct restore *restore, int directory)
{
    if (mkdirat(directory, "member", 0700) || mkdirat(directory, "member/wal", 0700) ||
        mkdirat(directory, SPEC_ETCD_PERMIT, 0700))
        return errno;
    return write_file(directory, ETCD_FLAGS, restore->etcd_flags);
}

static int copy(struct memories_call *call, int from, int to)
{
    for (ssize_t count; (count = sendfile(to, from, NULL, COPY_BYTES));) {
        if (count < 0 && errno != EINTR)
            return errno;
        if (plugin_host->cancelled(call))
            return ECANCELED;
    }
    return 0;
}

static int add_seed(const struct restore *restore, int directory)
{
    int number = write_file(directory, LOADER, script_loader);
    if (number)
        return number;
    int dump = open(restore->dump, O_RDONLY | O_CLOEXEC);
    if (dump < 0)
        return errno;
    int seed = create_file(directory, SEED);
    number = finish(dump, seed < 0 ? errno : finish(seed, copy(restore->call, dump, seed)));
    if (!number)
        number = share(directory, LOADER, 0660);
    return number ? number : share(directory, SEED, 0660);
}

static int fill_postgres(const struct restore *restore, int directory)
{
    int number = restore->dump ? add_seed(restore, directory) : 0;
    return number ? number : share(directory, ".", 0770);
}

static bool is_private(int directory)
{
    struct stat info;
    return !fstat(directory, &info) && info.st_uid == geteuid() && !(info.st_mode & (S_IWGRP | S_IWOTH));
}

static int32_t make_target(const struct restore *restore, const char *path, fill_function *fill)
{
    if (!path)
        return plugin_fail(restore->call, MEMORIES_INTERNAL, NULL, NULL,
                           "the restore request lacks a target directory for the node's data");
    int target = mkdir(path, 0700) ? -1 : open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    int number = target < 0 ? errno : finish(target, is_private(target) ? fill(restore, target) : EEXIST);
    if (number == ECANCELED)
        return MEMORIES_CANCELLED;
    return number ? plugin_fail_errno(restore->call, number, NULL, NULL, "can't create %s", path) : MEMORIES_OK;
}

/* The members' own flags tell how they once came together, which may have been with nodes that have left. */
static int32_t found_etcd(struct restore *restore, json_object *request)
{
    json_object *nodes = json_get_array(request, "nodes");
    int port = postgres_port(json_get(json_get(request, "spec"), "postgres"), PORT_ETCD_PEER);
    struct buffer flags = plugin_buffer(restore->call);
    buffer_printf(&flags, "--initial-cluster-state=new --initial-cluster-token=%s --initial-cluster",
                  json_get_string(request, "token"));
    for (size_t i = 0; i < json_count(nodes); i++) {
        const char *name = json_get_string(json_at(nodes, i), "name");
        const char *address = json_get_string(json_get(json_at(nodes, i), "outputs"), "private_address");
        if (!name || !address)
            return plugin_fail(restore->call, MEMORIES_CONFLICT, name, "replace the node first: memories heal",
                               "the node has no address");
        buffer_printf(&flags, strchr(address, ':') ? "%c%s=https://[%s]:%d" : "%c%s=https://%s:%d", i ? ',' : '=', name,
                      address, port);
    }
    restore->etcd_flags = buffer_text(&flags);
    return restore->etcd_flags ? MEMORIES_OK : plugin_no_memory(restore->call);
}

/* An empty seed would begin an empty database. */
static int32_t check_dump(struct memories_call *call, const char *path)
{
    FILE *file = fopen(path, "re");
    if (!file)
        return plugin_fail_errno(call, errno, NULL, NULL, "can't open %s", path);
    bool is_gzip = getc(file) == 0x1f && getc(file) == 0x8b;
    fclose(file);
    return is_gzip ? MEMORIES_OK
                   : plugin_fail(call, MEMORIES_INVALID, NULL, "use another backup",
                                 "the backup contains no database dump");
}

int32_t postgres_restore(struct memories_call *call, const char *text)
{
    AUTO_JSON json_object *request = plugin_parse(call, text, "request of restore");
    if (!request)
        return MEMORIES_INTERNAL;
    struct restore restore = { .call = call, .dump = json_get_string(request, "file") };
    if (!json_get_string(request, "token"))
        return plugin_fail(
            call, MEMORIES_INTERNAL, NULL, NULL,
            "the restore request has no token (the field `token`, which identifies the restore operation)");
    int32_t code = restore.dump ? check_dump(call, restore.dump) : MEMORIES_OK; /* or an archive has the seed */
    if (!code)
        code = found_etcd(&restore, request);
    json_object *nodes = json_get_array(request, "nodes");
    for (size_t i = 0; !code && i < json_count(nodes); i++) {
        json_object *targets = json_get(json_get(request, "targets"), json_get_string(json_at(nodes, i), "name"));
        code = make_target(&restore, json_get_string(targets, "%d/etcd"), fill_etcd);
        if (!code)
            code = make_target(&restore, json_get_string(targets, "%d/postgres"), fill_postgres);
        restore.dump = NULL;
    }
    return code ? code : plugin_result(call, json_object_new_object());
}
