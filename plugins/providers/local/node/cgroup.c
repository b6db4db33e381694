/* cgroup.c - a node's cgroup in every hierarchy that is mounted, see cgroup.h */
#include "plugins/providers/local/node/cgroup.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>

#include "common/base/array.h"
#include "common/base/clock.h"
#include "common/base/entries.h"
#include "common/base/fs.h"
#include "common/base/text.h"
#include "plugins/providers/local/node/base.h"
#include "plugins/providers/local/node/record.h"

#define LEAF "supervisor"

/* The weight of one program, which is also that of a new cgroup: cpu.shares in v1, cpu.weight in v2. */
#define PROGRAM_SHARES 1024
#define PROGRAM_WEIGHT 100
/* cpu.weight ends at 10000. */
#define PROGRAMS_MAX 100

/* mountinfo writes blanks and backslashes as \ooo. */
static void unescape(char *text)
{
    char *to = text;
    for (const char *from = text; *from; to++) {
        unsigned int byte;
        if (from[0] == '\\' && sscanf(from + 1, "%3o", &byte) == 1) {
            *to = (char)byte;
            from += 4;
        } else {
            *to = *from++;
        }
    }
    *to = '\0';
}

/* The options of a v1 mount that name the hierarchy: "rw,cpu,cpuacct,release_agent=/x" -> "cpu,cpuacct". */
static char *controllers_of(char *options)
{
    static const char *const others[] = {
        "rw", "ro", "xattr", "noprefix", "clone_children", "cpuset_v2_mode", "none", "favordynmods"
    };
    char *result = calloc(1, strlen(options) + 1);
    for (char *state, *option = strtok_r(options, ",", &state); result && option;
         option = strtok_r(NULL, ",", &state)) {
        if (text_begins_with(option, "release_agent=") || text_is_among(option, others, ARRAY_COUNT(others)))
            continue;
        if (*result)
            strcat(result, ",");
        strcat(result, option);
    }
    return result;
}

static char *read_value(const char *directory, const char *name)
{
    AUTO_FD int opened = open(directory, O_PATH | O_DIRECTORY | O_CLOEXEC);
    return opened < 0 ? NULL : fs_read(opened, name, SIZE_MAX, NULL);
}

static int write_value(const char *directory, const char *name, const char *value)
{
    AUTO_FD int opened = open(directory, O_PATH | O_DIRECTORY | O_CLOEXEC);
    return opened < 0 ? -1 : node_write_file(opened, name, value);
}

static char *unified_controllers(const char *mount)
{
    char *content = read_value(mount, "cgroup.controllers");
    if (!content)
        return strdup("");
    content[strcspn(content, "\n")] = '\0';
    return content;
}

static bool known(const struct cgroups *groups, bool unified, const char *controllers)
{
    for (size_t i = 0; i < groups->count; i++)
        if (groups->items[i].unified == unified && (unified || !strcmp(groups->items[i].controllers, controllers)))
            return true;
    return false;
}

/* One line of mountinfo: "32 31 0:29 / /sys/fs/cgroup/cpu rw,relatime - cgroup cgroup rw,cpu". */
static int add_mount(struct cgroups *groups, char *line)
{
    char *tail = strstr(line, " - ");
    if (!tail || (strncmp(tail, " - cgroup ", 10) && strncmp(tail, " - cgroup2 ", 11)))
        return 0;
    char mount[PATH_MAX], options[1024];
    if (sscanf(line, "%*s %*s %*s %*s %4095s", mount) != 1 || sscanf(tail, " - %*s %*s %1023s", options) != 1)
        return 0;
    unescape(mount);
    bool unified = !strncmp(tail, " - cgroup2 ", 11);
    AUTO_FREE char *controllers = unified ? unified_controllers(mount) : controllers_of(options);
    if (!controllers)
        return -1;
    if (known(groups, unified, controllers))
        return 0;
    struct cgroup_hierarchy *items = reallocarray(groups->items, groups->count + 1, sizeof *items);
    if (!items)
        return -1;
    groups->items = items;
    struct cgroup_hierarchy added = { .mount = strdup(mount), .unified = unified, .controllers = STEAL(controllers) };
    groups->items[groups->count++] = added;
    return added.mount ? 0 : -1;
}

int cgroups_read(struct cgroups *groups)
{
    *groups = (struct cgroups){ NULL, 0 };
    AUTO_FREE char *mounts = fs_read(AT_FDCWD, "/proc/self/mountinfo", SIZE_MAX, NULL);
    if (!mounts)
        return -1;
    for (char *state, *line = strtok_r(mounts, "\n", &state); line; line = strtok_r(NULL, "\n", &state))
        if (add_mount(groups, line)) {
            cgroups_free(groups);
            return -1;
        }
    return 0;
}

void cgroups_free(struct cgroups *groups)
{
    for (size_t i = 0; i < groups->count; i++) {
        free(groups->items[i].mount);
        free(groups->items[i].controllers);
    }
    free(groups->items);
    *groups = (struct cgroups){ NULL, 0 };
}

/* True when `list` ("cpu,cpuacct" or "cpu memory") has the word. */
static bool has_word(const char *list, const char *word)
{
    size_t length = strlen(word);
    for (const char *at = list; (at = strstr(at, word)); at += length)
        if ((at == list || strchr(", ", at[-1])) && strchr(", ", at[length]))
            return true;
    return false;
}

static void copy_value(const char *from_directory, const char *to_directory, const char *name)
{
    AUTO_FREE char *value = read_value(from_directory, name);
    if (value)
        write_value(to_directory, name, value);
}

/* Copies the settings that a new cgroup needs before it can have processes or controllers. */
static void prepare_level(const struct cgroup_hierarchy *hierarchy, const char *parent, const char *directory)
{
    if (!hierarchy->unified && has_word(hierarchy->controllers, "cpuset")) {
        copy_value(parent, directory, "cpuset.cpus");
        copy_value(parent, directory, "cpuset.mems");
    }
    if (!hierarchy->unified && has_word(hierarchy->controllers, "memory"))
        write_value(directory, "memory.use_hierarchy", "1");
}

/* Each controller is written by itself, so that a missing one does not prevent the others. */
static void delegate_controllers(const struct cgroup_hierarchy *hierarchy, const char *directory)
{
    if (!hierarchy->unified)
        return;
    char controllers[512], word[64];
    snprintf(controllers, sizeof controllers, "%s", hierarchy->controllers);
    for (char *state, *name = strtok_r(controllers, " ", &state); name; name = strtok_r(NULL, " ", &state)) {
        snprintf(word, sizeof word, "+%s", name);
        write_value(directory, "cgroup.subtree_control", word);
    }
}

/* The directory of the cgroup `path`. */
static void locate(const struct cgroup_hierarchy *hierarchy, const char *path, bool is_flat, char directory[PATH_MAX])
{
    char *name = SHORT_TEXT(NODE_CGROUP_LENGTH_MAX + 1, "%s", path);
    for (char *slash; is_flat && (slash = strchr(name, '/'));)
        *slash = '.';
    snprintf(directory, PATH_MAX, "%s/%s", hierarchy->mount, name);
}

static bool may_be_flat(const struct cgroup_hierarchy *hierarchy, const char *path)
{
    return has_word(hierarchy->controllers, "cpu") && strlen(path) <= NAME_MAX;
}

/* Whether init or this process is in the root cgroup. Other members say nothing, for the kernel's threads always are.
 */
static bool has_programs_in_root(const struct cgroup_hierarchy *hierarchy)
{
    AUTO_FREE char *members = read_value(hierarchy->mount, "cgroup.procs");
    for (char *state, *line = members ? strtok_r(members, "\n", &state) : NULL; line;
         line = strtok_r(NULL, "\n", &state))
        if (atoi(line) == 1 || atoi(line) == getpid())
            return true;
    return false;
}

/* Creates `directory` and each level above it. An empty level may disappear in between, when another node is deleted.
 */
static int make_levels(const struct cgroup_hierarchy *hierarchy, const char *directory)
{
    for (int attempt = 0;; attempt++) {
        int result = 0;
        for (size_t length = strlen(hierarchy->mount); directory[length] && !result;) {
            const char *parent = SHORT_TEXT(PATH_MAX, "%.*s", (int)length, directory);
            length += 1 + strcspn(directory + length + 1, "/");
            const char *level = SHORT_TEXT(PATH_MAX, "%.*s", (int)length, directory);
            delegate_controllers(hierarchy, parent);
            result = mkdir(level, 0755) && errno != EEXIST ? -1 : 0;
            if (!result)
                prepare_level(hierarchy, parent, level);
        }
        if (!result || errno != ENOENT || attempt == 100)
            return result;
    }
}

/* The file is missing if the kernel does not schedule by groups, or the controller could not be delegated. Then the
 * node's programs compete by themselves, which is what the weight is for. */
static int set_weight(const struct cgroup_hierarchy *hierarchy, const char *directory, uint32_t programs)
{
    if (!has_word(hierarchy->controllers, "cpu"))
        return 0;
    const char *value =
        SHORT_TEXT(16, "%u", MIN(programs, PROGRAMS_MAX) * (hierarchy->unified ? PROGRAM_WEIGHT : PROGRAM_SHARES));
    return write_value(directory, hierarchy->unified ? "cpu.weight" : "cpu.shares", value) && errno != ENOENT ? -1 : 0;
}

static int limit_processors(const struct cgroup_hierarchy *hierarchy, const char *directory, uint32_t vcpus)
{
    long present = sysconf(_SC_NPROCESSORS_ONLN);
    if (!vcpus || (present > 0 && vcpus >= (unsigned long)present) || !has_word(hierarchy->controllers, "cpu"))
        return 0;
    const char *value = SHORT_TEXT(64, hierarchy->unified ? "%u00000 100000" : "%u00000", vcpus);
    return write_value(directory, hierarchy->unified ? "cpu.max" : "cpu.cfs_quota_us", value);
}

static void first_note(struct problem *note, int number, const char *what, const char *directory)
{
    if (!note->code)
        problem_set_errno(note, number, "can't %s cgroup %s", what, directory);
}

void cgroups_join(struct cgroups *groups, const char *path, struct cgroup_share share, struct problem *note)
{
    note->code = MEMORIES_OK;
    array_each(groups->items, groups->count, hierarchy) {
        hierarchy->is_flat = may_be_flat(hierarchy, path) && has_programs_in_root(hierarchy);
        char directory[PATH_MAX];
        locate(hierarchy, path, hierarchy->is_flat, directory);
        if (make_levels(hierarchy, directory)) {
            first_note(note, errno, "make", directory);
            continue;
        }
        if (set_weight(hierarchy, directory, share.programs))
            first_note(note, errno, "set the CPU weight of", directory);
        if (limit_processors(hierarchy, directory, share.vcpus))
            first_note(note, errno, "limit the CPUs of", directory);
        hierarchy->joined = !write_value(directory, "cgroup.procs", "0");
        if (!hierarchy->joined)
            first_note(note, errno, "enter", directory);
    }
}

void cgroups_step_down(const struct cgroups *groups, const char *path)
{
    array_each(groups->items, groups->count, hierarchy) {
        if (!hierarchy->unified || !hierarchy->joined || !*hierarchy->controllers)
            continue;
        char directory[PATH_MAX], leaf[PATH_MAX + sizeof "/" LEAF];
        locate(hierarchy, path, hierarchy->is_flat, directory);
        snprintf(leaf, sizeof leaf, "%s/" LEAF, directory);
        if (mkdir(leaf, 0755) && errno != EEXIST)
            continue;
        if (write_value(leaf, "cgroup.procs", "0"))
            continue;
        delegate_controllers(hierarchy, directory);
    }
}

/* Opens the node's cgroup in the hierarchy that has `controller`; -1: this process did not join such a hierarchy. */
static int open_meter(const struct cgroups *groups, const char *path, const char *controller, bool *unified)
{
    array_each(groups->items, groups->count, hierarchy) {
        if (!hierarchy->joined || !has_word(hierarchy->controllers, controller))
            continue;
        char directory[PATH_MAX];
        locate(hierarchy, path, hierarchy->is_flat, directory);
        *unified = hierarchy->unified;
        return open(directory, O_PATH | O_DIRECTORY | O_CLOEXEC);
    }
    return -1;
}

void cgroup_meters_open(const struct cgroups *groups, const char *path, struct cgroup_meters *meters)
{
    *meters = (struct cgroup_meters){ .cpu = -1, .memory = -1 };
    if (!path)
        return;
    meters->cpu = open_meter(groups, path, "cpuacct", &meters->cpu_unified);
    if (meters->cpu < 0)
        meters->cpu = open_meter(groups, path, "cpu", &meters->cpu_unified);
    meters->memory = open_meter(groups, path, "memory", &meters->memory_unified);
}

void cgroup_meters_close(struct cgroup_meters *meters)
{
    cleanup_fd(&meters->cpu);
    cleanup_fd(&meters->memory);
}

/* Kills the processes of this one cgroup. */
static void kill_members(int directory)
{
    AUTO_FREE char *members = fs_read(directory, "cgroup.procs", SIZE_MAX, NULL);
    for (char *state, *line = members ? strtok_r(members, "\n", &state) : NULL; line;
         line = strtok_r(NULL, "\n", &state))
        if (atoi(line) > 0)
            kill(atoi(line), SIGKILL);
}

typedef void child_fn(int parent, const char *name, int child);

static void each_child(int directory, child_fn *act)
{
    int copy = openat(directory, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    AUTO_DIR DIR *entries = copy < 0 ? NULL : fdopendir(copy);
    for (struct dirent *entry; (entry = entries_next(entries));) {
        if (entry->d_type != DT_DIR || entry->d_name[0] == '.')
            continue;
        AUTO_FD int child = openat(directory, entry->d_name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
        if (child >= 0)
            act(directory, entry->d_name, child);
    }
}

static void thaw_tree(int parent, const char *name, int directory)
{
    node_write_file(directory, "freezer.state", "THAWED");
    each_child(directory, thaw_tree);
}

static void thaw_at(const struct cgroup_hierarchy *hierarchy, const char *path, bool is_flat)
{
    char directory[PATH_MAX];
    locate(hierarchy, path, is_flat, directory);
    AUTO_FD int opened = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (opened >= 0)
        thaw_tree(-1, NULL, opened);
}

void cgroups_thaw(const struct cgroups *groups, const char *path)
{
    array_each(groups->items, groups->count, hierarchy) {
        if (!has_word(hierarchy->controllers, "freezer"))
            continue;
        thaw_at(hierarchy, path, false);
        if (may_be_flat(hierarchy, path))
            thaw_at(hierarchy, path, true);
    }
}

static void kill_tree(int parent, const char *name, int directory)
{
    kill_members(directory);
    each_child(directory, kill_tree);
}

static void remove_child(int parent, const char *name, int directory)
{
    each_child(directory, remove_child);
    unlinkat(parent, name, AT_REMOVEDIR);
}

/* Removes the cgroup at `path` with all below it; 0, or -1 with errno. */
static int remove_tree(const char *path)
{
    AUTO_FD int directory = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (directory < 0)
        return errno == ENOENT ? 0 : -1;
    /* v2 kills a whole tree in one step. v1 needs several rounds. */
    if (node_write_file(directory, "cgroup.kill", "1"))
        kill_tree(-1, NULL, directory);
    each_child(directory, remove_child);
    return rmdir(path) && errno != ENOENT ? -1 : 0;
}

static int32_t remove_at(const struct cgroup_hierarchy *hierarchy, const char *path, bool is_flat, int64_t deadline_ms,
                         struct problem *error)
{
    char directory[PATH_MAX];
    locate(hierarchy, path, is_flat, directory);
    /* While its processes end, a cgroup can't be deleted (EBUSY), and v1 does not tell when they have ended. */
    while (remove_tree(directory)) {
        if (errno != EBUSY || clock_monotonic_ms() > deadline_ms)
            return problem_set_errno(error, errno, "can't remove cgroup %s", directory);
        poll(NULL, 0, 2);
    }
    for (char *slash; (slash = strrchr(directory, '/')) > directory + strlen(hierarchy->mount);) {
        *slash = '\0';
        if (rmdir(directory) && errno != ENOENT)
            break;
    }
    return MEMORIES_OK;
}

int32_t cgroups_remove(const struct cgroups *groups, const char *path, int64_t deadline_ms, struct problem *error)
{
    int32_t failed = MEMORIES_OK;
    array_each_while(groups->items, groups->count, hierarchy, !failed) {
        failed = remove_at(hierarchy, path, false, deadline_ms, error);
        if (!failed && may_be_flat(hierarchy, path))
            failed = remove_at(hierarchy, path, true, deadline_ms, error);
    }
    return failed;
}

bool cgroup_path_valid(const char *path)
{
    if (!*path || *path == '/' || strlen(path) > NODE_CGROUP_LENGTH_MAX)
        return false;
    for (const char *word = path;; word++) {
        size_t length = strcspn(word, "/");
        if (!length || *word == '.')
            return false;
        for (size_t i = 0; i < length; i++)
            if (word[i] <= ' ' || word[i] == 127)
                return false;
        word += length;
        if (!*word)
            return true;
    }
}
