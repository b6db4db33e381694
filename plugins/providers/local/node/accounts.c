/* accounts.c - the accounts of a node's services, and what belongs to them, see accounts.h */
#include "plugins/providers/local/node/accounts.h"

#include <errno.h>
#include <fcntl.h>
#include <fts.h>
#include <grp.h>
#include <limits.h>
#include <linux/capability.h>
#include <pwd.h>
#include <sched.h>
#include <stdio.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/fnv.h"
#include "common/base/fs.h"
#include "common/base/io.h"
#include "common/base/json.h"
#include "common/product/container_ids.h"

#define GROUP "memories"
/* Ids that neither adduser nor systemd gives out (https://systemd.io/UIDS-GIDS/), and that a container has. */
#define FIRST_ID 60706U
#define ID_COUNT 478U

/* ---- Which ---- */

const struct account *accounts_find(const struct accounts *accounts, const char *name)
{
    return ARRAY_FIND(accounts->items, accounts->count, name, name);
}

static bool has_uid(const struct accounts *accounts, uid_t uid)
{
    for (size_t i = 0; i < accounts->count; i++)
        if (accounts->items[i].uid == uid)
            return true;
    return false;
}

/* An id that is free for a user and for a group; 0: there is none. It follows from the name, so that files
 * keep their owners when other accounts come and go. */
static unsigned choose_id(const struct accounts *accounts, const char *name)
{
    uint32_t hash = fnv1a_32(name);
    for (unsigned i = 0; i < ID_COUNT; i++) {
        unsigned id = FIRST_ID + (hash % ID_COUNT + i) % ID_COUNT;
        if (!getpwuid(id) && !getgrgid(id) && !has_uid(accounts, id))
            return id;
    }
    return 0;
}

static int32_t refuse_without_id(const char *name, struct problem *error)
{
    problem_set(error, MEMORIES_FAILED, "no user or group id from %u to %u is free for %s", FIRST_ID,
                FIRST_ID + ID_COUNT - 1, name);
    return problem_hint(error, "create the service's user account or group on this machine yourself");
}

/* Adds either the accounts that are apart, or the other ones. */
static int32_t add_accounts(struct accounts *accounts, const struct node_definition *definition, bool are_apart,
                            struct problem *error)
{
    for (size_t i = 0; i < definition->service_count; i++) {
        const char *name = definition->services[i].user;
        if (!name || definition->services[i].is_apart != are_apart || accounts_find(accounts, name))
            continue;
        const struct passwd *known = getpwnam(name);
        struct account account = { .name = name, .is_added = !known, .is_apart = are_apart };
        account.has_low_ports = definition->services[i].has_low_ports;
        account.uid = known ? known->pw_uid : choose_id(accounts, name);
        account.gid = known ? known->pw_gid : are_apart ? account.uid : accounts->group;
        if (account.is_added && !account.uid)
            return refuse_without_id(name, error);
        accounts->items[accounts->count++] = account;
    }
    return MEMORIES_OK;
}

static int32_t find_accounts(struct accounts *accounts, const struct node_definition *definition, struct problem *error)
{
    const struct group *group = getgrnam(GROUP);
    accounts->group = group ? group->gr_gid : choose_id(accounts, GROUP);
    if (!accounts->group)
        return refuse_without_id("the group " GROUP, error);
    accounts->items = calloc(definition->service_count, sizeof *accounts->items);
    if (!accounts->items)
        return problem_no_memory(error);
    int32_t failed = add_accounts(accounts, definition, false, error);
    accounts->sharing = accounts->count;
    return failed ? failed : add_accounts(accounts, definition, true, error);
}

void accounts_clear(struct accounts *accounts)
{
    free(accounts->items);
    *accounts = (struct accounts){ 0 };
}

/* ---- The node's mounts ---- */

/* Without other namespaces the node still gets what the machine mounts later. */
static int32_t part_mounts(struct problem *error)
{
    if (!unshare(CLONE_NEWNS) && !mount("none", "/", "none", MS_REC | MS_SLAVE, NULL))
        return MEMORIES_OK;
    problem_set_errno(error, errno, "can't set up the mounts that the node needs to run a service as another user");
    return problem_hint(error, "run as root on a machine that allows a mount namespace, or set `user: root`");
}

/* The directories get the modes that they have on a cloud, unless an account has chosen another one. */
static int open_directory(const char *node_path, const char *name)
{
    char source[PATH_MAX + 16], target[sizeof NODE_OPEN_DIRECTORY + 16];
    struct stat info;
    snprintf(source, sizeof source, "%s/%s", node_path, name);
    snprintf(target, sizeof target, NODE_OPEN_DIRECTORY "/%s", name);
    if (mkdir(target, 0700) || mount(source, target, "none", MS_BIND | MS_REC, NULL) || stat(target, &info))
        return -1;
    return info.st_uid ? 0 : chmod(target, (info.st_mode & 07777) | 0755);
}

static int32_t open_directories(const struct accounts *accounts, const char *path, struct problem *error)
{
    if ((mkdir(NODE_OPEN_DIRECTORY, 0700) && errno != EEXIST) ||
        mount("tmpfs", NODE_OPEN_DIRECTORY, "tmpfs", MS_NOSUID | MS_NODEV, "mode=755") ||
        mkdir(ACCOUNTS_ROOT_HOME, 0700) || open_directory(path, "config") || open_directory(path, "data") ||
        open_directory(path, "log") || chown(NODE_OPEN_DIRECTORY "/log", 0, accounts->group) ||
        chmod(NODE_OPEN_DIRECTORY "/log", 01775))
        return problem_set_errno(error, errno, "can't put the directories of %s into " NODE_OPEN_DIRECTORY, path);
    return MEMORIES_OK;
}

/* A new file that begins with the lines of `original`; -1 with errno. */
static int copy_table(const char *original, const char *copy)
{
    size_t length;
    AUTO_FREE char *lines = fs_read(AT_FDCWD, original, SIZE_MAX, &length);
    AUTO_FD int file = lines ? open(copy, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644) : -1;
    if (file < 0 || fchmod(file, 0644) || write_all(file, lines, length) ||
        (length && lines[length - 1] != '\n' && write_all(file, "\n", 1)))
        return -1;
    return fcntl(file, F_DUPFD_CLOEXEC, 0);
}

static int add_group(const struct accounts *accounts)
{
    if (getgrnam(GROUP))
        return 0;
    AUTO_FD int file = copy_table("/etc/group", NODE_OPEN_DIRECTORY "/group");
    if (file < 0 || dprintf(file, GROUP ":x:%u:\n", accounts->group) < 0)
        return -1;
    return mount(NODE_OPEN_DIRECTORY "/group", "/etc/group", "none", MS_BIND, NULL);
}

static int add_users(const struct accounts *accounts)
{
    AUTO_FD int file = -1;
    array_each(accounts->items, accounts->count, account) {
        if (!account->is_added)
            continue;
        if (file < 0)
            file = copy_table("/etc/passwd", NODE_OPEN_DIRECTORY "/passwd");
        if (file < 0 || dprintf(file, "%s:*:%u:%u::" NODE_OPEN_DIRECTORY "/data:/usr/sbin/nologin\n", account->name,
                                account->uid, account->gid) < 0)
            return -1;
    }
    return file < 0 ? 0 : mount(NODE_OPEN_DIRECTORY "/passwd", "/etc/passwd", "none", MS_BIND, NULL);
}

int32_t accounts_furnish(struct accounts *accounts, const struct node_definition *definition, const char *path,
                         struct problem *error)
{
    *accounts = (struct accounts){ .has_low_port = definition->has_low_port, .definition = definition };
    if (!definition->has_users)
        return MEMORIES_OK;
    int32_t failed =
        FIRST_FAILURE(find_accounts(accounts, definition, error), !definition->namespaces ? part_mounts(error) : 0,
                      open_directories(accounts, path, error));
    if (!failed && (add_group(accounts) || add_users(accounts)))
        failed = problem_set_errno(error, errno, "can't add the services' accounts to the node's /etc");
    return failed;
}

/* ---- What is theirs ---- */

typedef int give_function(const struct accounts *accounts, const FTSENT *entry);

/* A process of the account may have survived, and have put a link in the file's place by now. */
static int change_mode(const char *path, mode_t mode)
{
    return fchmodat(AT_FDCWD, path, mode, AT_SYMLINK_NOFOLLOW);
}

/* Several accounts share by their group. What one has closed to the group stays closed: programs insist on it. */
static int give_data(const struct accounts *accounts, const FTSENT *entry)
{
    const char *path = entry->fts_accpath;
    const struct stat *info = entry->fts_statp;
    bool is_foreign = !has_uid(accounts, info->st_uid);
    mode_t present = info->st_mode & 07777, mode = present;
    if (is_foreign && lchown(path, accounts->items[0].uid, accounts->group))
        return -1;
    if (accounts->sharing == 1 || S_ISLNK(info->st_mode))
        return 0;
    if (is_foreign || (mode & (S_IRGRP | S_IWGRP)) == S_IRGRP)
        mode = (mode & 01707) | (mode & S_IRWXU) >> 3;
    if (S_ISDIR(info->st_mode) && mode & S_IWGRP)
        mode |= S_ISGID;
    return mode == present ? 0 : change_mode(path, mode);
}

/* The service that alone may read the file at this path; or NULL. */
static const struct service_definition *find_owner(const struct node_definition *definition, const char *path)
{
    const char *name = NULL;
    json_each_while(definition->files, file, !name)
        if (json_says(file, "path", path))
            name = json_get_string(file, "service");
    return ARRAY_FIND(definition->services, definition->service_count, name, name);
}

static int give_configuration(const struct accounts *accounts, const FTSENT *entry)
{
    const char *path = entry->fts_accpath;
    const struct stat *info = entry->fts_statp;
    const struct service_definition *owner = find_owner(accounts->definition, entry->fts_path);
    mode_t mode = info->st_mode & 07777;
    if (S_ISDIR(info->st_mode) && !info->st_uid)
        return change_mode(path, mode | 0755);
    if (owner && S_ISREG(info->st_mode))
        return owner->user ? lchown(path, accounts_find(accounts, owner->user)->uid, (gid_t)-1) : 0;
    if (!accounts->sharing || !S_ISREG(info->st_mode) || mode & S_IROTH || has_uid(accounts, info->st_uid))
        return 0;
    if (lchown(path, accounts->items[0].uid, accounts->group))
        return -1;
    return accounts->sharing > 1 ? change_mode(path, (mode & 0777) | S_IRGRP) : 0;
}

static bool keeps_owners(const struct stat *info)
{
    return info->st_uid >= CONTAINER_FIRST_ID || (info->st_uid == BUILDER_ID && S_ISDIR(info->st_mode));
}

/* It follows no link that a service may have laid: root would give away what it points to. */
static int32_t give_tree(const struct accounts *accounts, char *root, give_function *give, struct problem *error)
{
    char *roots[] = { root, NULL };
    FTS *tree = fts_open(roots, FTS_PHYSICAL | FTS_XDEV, NULL);
    if (!tree)
        return problem_set_errno(error, errno, "can't list %s", root);
    int32_t failed = MEMORIES_OK;
    for (FTSENT *entry; (entry = fts_read(tree));) {
        int number = entry->fts_errno;
        if (!number && keeps_owners(entry->fts_statp))
            fts_set(tree, entry, FTS_SKIP);
        else if (!number && entry->fts_info != FTS_DP && give(accounts, entry))
            number = errno;
        if (number && !failed)
            failed = problem_set_errno(error, number, "can't change the owner of %s to %s", entry->fts_path,
                                       accounts->items[0].name);
    }
    fts_close(tree);
    return failed;
}

int32_t accounts_give_files(const struct accounts *accounts, struct problem *error)
{
    char configuration[] = NODE_OPEN_DIRECTORY "/config", data[] = NODE_OPEN_DIRECTORY "/data";
    if (!accounts->count)
        return MEMORIES_OK;
    int32_t failed = give_tree(accounts, configuration, give_configuration, error);
    return accounts->sharing && give_tree(accounts, data, give_data, error) ? error->code : failed;
}

/* ---- Becoming one ---- */

/* An ambient capability lasts through exec. */
static int keep_low_ports(void)
{
    struct __user_cap_header_struct header = { .version = _LINUX_CAPABILITY_VERSION_3 };
    const uint32_t mask = CAP_TO_MASK(CAP_NET_BIND_SERVICE);
    struct __user_cap_data_struct sets[_LINUX_CAPABILITY_U32S_3] = { { mask, mask, mask } };
    return syscall(SYS_capset, &header, sets) ? -1
                                              : prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, CAP_NET_BIND_SERVICE, 0, 0);
}

int accounts_become(const struct accounts *accounts, const struct account *account)
{
    bool has_low_port = account->is_apart ? account->has_low_ports : accounts->has_low_port;
    if (accounts->sharing > 1 && !account->is_apart)
        umask(002);
    if (initgroups(account->name, account->is_apart ? account->gid : accounts->group) || setgid(account->gid) ||
        prctl(PR_SET_KEEPCAPS, has_low_port, 0, 0, 0) || setuid(account->uid) || (has_low_port && keep_low_ports()))
        return -1;
    return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
}
