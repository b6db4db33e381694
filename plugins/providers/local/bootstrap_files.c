/* bootstrap_files.c - the files that a node's bootstrap names, see definition.h */
#include "plugins/providers/local/definition.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/local/files.h"
#include "plugins/providers/local/node/node_client.h"
#include "sdk/kit/plugin.h"

bool bootstrap_has_accounts(json_object *bootstrap)
{
    json_each(json_get_array(bootstrap, "services"), service) {
        const char *user = json_get_string(service, "user");
        if (user && strcmp(user, "root") != 0)
            return true;
    }
    return false;
}

/* ---- Where ---- */

static const char *below(const char *path, const char *directory)
{
    size_t length = strlen(directory);
    return path && !strncmp(path, directory, length) && path[length] == '/' ? path + length + 1 : NULL;
}

/* A file's path within the node's directory; NULL: it is outside. node.json may be from an older version, or changed by
 * hand, so its paths are checked again. */
static const char *place_of(const struct bootstrap_files *files, json_object *file)
{
    const char *path = json_get_string(file, "path"), *place = below(path, files->directory);
    place = place ? place : below(path, NODE_OPEN_DIRECTORY);
    bool is_inside = below(place, "config") || below(place, "data") || below(place, "log");
    return is_inside && !strstr(place, "/../") ? place : NULL;
}

/* -1 with errno. */
static int open_below(int parent, const char *name, bool has_accounts, bool creates)
{
    bool is_new = creates && !mkdirat(parent, name, 0700);
    if (!has_accounts)
        return openat(parent, name, O_PATH | O_DIRECTORY | O_CLOEXEC);
    int directory = openat(parent, name, O_RDONLY | O_DIRECTORY | O_CLOEXEC | O_NOFOLLOW);
    if (is_new && directory >= 0)
        fchmod(directory, 0755); /* as on a cloud, whatever the caller's umask is */
    return directory;
}

/* Opens the directory that has the file at `place`. A link on the way is not followed if an account may have laid it:
 * root would write wherever it points. -1 with errno. */
static int open_parent(const struct bootstrap_files *files, const char *place, bool creates)
{
    bool has_accounts = bootstrap_has_accounts(files->wanted) || bootstrap_has_accounts(files->former);
    AUTO_FREE char *parts = strndup(place, (size_t)(strrchr(place, '/') - place));
    int directory = parts ? open(files->directory, O_PATH | O_DIRECTORY | O_CLOEXEC) : -1;
    char *rest = parts;
    for (const char *name; directory >= 0 && (name = strtok_r(rest, "/", &rest));) {
        int next = open_below(directory, name, has_accounts, creates), number = errno;
        close(directory);
        directory = next;
        errno = number;
    }
    return directory;
}

static char *path_by(int parent, const char *place)
{
    return text_format("/proc/self/fd/%d%s", parent, strrchr(place, '/'));
}

/* ---- What ---- */

/* NULL: the file's secret does not exist. */
static const char *content_of(const struct bootstrap_files *files, json_object *file, size_t *bytes)
{
    const char *secret = json_get_string(file, "secret"), *content = json_get_string(file, "content");
    *bytes = content ? strlen(content) : 0;
    return secret ? plugin_host->secret(files->call, secret, bytes) : content ? content : "";
}

static int32_t write_file(const struct bootstrap_files *files, json_object *file, bool *changed,
                          struct problem *problem)
{
    const char *named = json_get_string(file, "path"), *mode = json_get_string(file, "mode");
    const char *place = place_of(files, file), *secret = json_get_string(file, "secret");
    if (!place) {
        problem_set(problem, MEMORIES_INVALID, "the file %s is outside the node's directories", named ? named : "");
        return problem_hint(problem, "the path of a file written during node setup must begin with %%c/, %%d/ or %%l/ "
                                     "(the node's configuration, data or log directory)");
    }
    size_t bytes;
    const char *content = content_of(files, file, &bytes);
    if (!content)
        return problem_set(problem, MEMORIES_NOT_FOUND, "there is no secret %s for the file %s", secret, named);
    AUTO_FD int parent = open_parent(files, place, true);
    if (parent < 0)
        return problem_set_errno(problem, errno, "can't create the directory for %s/%s", files->directory, place);
    AUTO_FREE char *path = path_by(parent, place);
    if (!path)
        return problem_no_memory(problem);
    bool is_same = local_file_equals(path, content, bytes);
    *changed |= !is_same;
    if (is_same ? files->is_in_use : secret && files->is_running)
        return 0;
    /* It need not be durable, because it is written again before each start. */
    mode_t bits = mode                                               ? (mode_t)strtoul(mode, NULL, 8) & 0777
                  : secret || !bootstrap_has_accounts(files->wanted) ? 0600
                                                                     : 0644;
    if (local_file_write(path, content, bytes, bits, false, problem))
        snprintf(problem->message, sizeof problem->message, "can't write %s/%s", files->directory, place);
    return problem->code;
}

static bool is_wanted(const struct bootstrap_files *files, const char *place)
{
    json_each(json_get_array(files->wanted, "files"), file)
        if (text_equals(place_of(files, file), place))
            return true;
    return false;
}

static int32_t remove_unwanted(const struct bootstrap_files *files, json_object *file, struct problem *problem)
{
    const char *place = place_of(files, file), *content = json_get_string(file, "content");
    AUTO_FD int parent = place && content && !is_wanted(files, place) ? open_parent(files, place, false) : -1;
    AUTO_FREE char *path = parent < 0 ? NULL : path_by(parent, place);
    if (path && local_file_equals(path, content, strlen(content)) && unlink(path))
        return problem_set_errno(problem, errno, "can't remove %s/%s", files->directory, place);
    return 0;
}

int32_t bootstrap_files_write(const struct bootstrap_files *files, bool *changed, struct problem *problem)
{
    json_object *former = json_get_array(files->former, "files"), *wanted = json_get_array(files->wanted, "files");
    json_each(former, file)
        if (remove_unwanted(files, file, problem))
            return problem->code;
    json_each(wanted, file)
        if (write_file(files, file, changed, problem))
            return problem->code;
    return 0;
}
