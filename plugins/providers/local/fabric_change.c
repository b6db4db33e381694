/* fabric_change.c - names and locks a deployment's network, and runs ip(8) in it, see fabric_change.h */
#include "plugins/providers/local/fabric_change.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/vfs.h>

#include "common/base/cleanup.h"
#include "common/base/fnv.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/providers/local/files.h"
#include "plugins/providers/local/program.h"
#include "plugins/providers/local/rootless.h"
#include "plugins/providers/local/rootless/holder.h"

#define SPACES "/run/netns"

void fabric_names(const struct local *local, struct fabric_names *names)
{
    uint64_t hash = fnv1a_64(FNV1A_64_START, local->state, strlen(local->state));
    hash = fnv1a_64(hash ^ '/', local->deployment, strlen(local->deployment));
    /* The last step of MurmurHash3: without it, ids that differ only at their end would have similar names. */
    hash = (hash ^ hash >> 33) * 0xff51afd7ed558ccdu;
    hash ^= hash >> 33;
    hash &= ((uint64_t)1 << (4 * FABRIC_ID_DIGITS)) - 1;
    snprintf(names->space, sizeof names->space, "mem-%010llx", (unsigned long long)hash);
    snprintf(names->link, sizeof names->link, "mem%010llx", (unsigned long long)hash);
}

char *fabric_node_space(const struct fabric_names *names, const char *node)
{
    return text_format("%s-%s", names->space, node);
}

void fabric_bridge_name(struct block subnet, char name[BLOCK_TEXT_BYTES])
{
    snprintf(name, BLOCK_TEXT_BYTES, "b%08x-%u", subnet.address, subnet.prefix);
}

/* The names are in the holder's /run, if there is a holder. */
void fabric_find_spaces(struct fabric *fabric)
{
    pid_t pid = fabric->holder ? holder_pid(fabric->holder) : 0;
    snprintf(fabric->spaces, sizeof fabric->spaces, SPACES);
    if (fabric->holder && !pid)
        fabric->spaces[0] = '\0';
    else if (pid)
        snprintf(fabric->spaces, sizeof fabric->spaces, "/proc/%d/root" SPACES, pid);
}

int32_t fabric_begin(const struct local *local, struct fabric *fabric, struct problem *problem)
{
    *fabric = (struct fabric){ .directory = local_deployment_directory(local) };
    fabric_names(local, &fabric->names);
    fabric->holder = rootless() ? rootless_directory(local) : NULL;
    fabric_find_spaces(fabric);
    if (rootless() && !fabric->holder)
        return problem_no_memory(problem);

    AUTO_FREE char *path = fabric->directory ? text_format("%s/fabric.lock", fabric->directory) : NULL;
    if (!path)
        return problem_no_memory(problem);

    int fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
    if (fd < 0)
        return errno == ENOENT ? 0 : problem_set_errno(problem, errno, "can't open %s", path);

    fabric->lock = fd;
    return local_file_lock(fd, path, problem);
}

void fabric_end(struct fabric *fabric)
{
    if (fabric->lock)
        close(fabric->lock);
    free(fabric->holder);
    free(fabric->directory);
}

bool fabric_space_exists(const struct fabric *fabric, const char *space)
{
    AUTO_FREE char *path = *fabric->spaces ? text_format("%s/%s", fabric->spaces, space) : NULL;
    struct statfs info;
    return path && statfs(path, &info) == 0 && info.f_type == NSFS_MAGIC;
}

bool fabric_space_file_exists(const struct fabric *fabric, const char *space)
{
    AUTO_FREE char *path = *fabric->spaces ? text_format("%s/%s", fabric->spaces, space) : NULL;
    return path && local_exists(path);
}

/* ip reports "Command failed -:12". The message gets line 12 itself. */
static void quote_failed_line(struct problem *problem, const char *script)
{
    const char *at = strstr(problem->cause, "Command failed -:");
    unsigned long line = at ? strtoul(at + strlen("Command failed -:"), NULL, 10) : 0;
    if (!line)
        return;

    for (; line > 1 && *script; line--)
        script += strcspn(script, "\n") + (script[strcspn(script, "\n")] == '\n');
    char said[PROBLEM_TEXT_BYTES];
    snprintf(said, sizeof said, "%.*s", (int)(at - problem->cause), problem->cause);
    said[strcspn(said, "\n")] = '\0';
    problem_cause(problem, "%s: ip %.*s", said, (int)strcspn(script, "\n"), script);
}

int32_t fabric_run_ip(const struct fabric *fabric, bool inside, struct buffer *script, const char *purpose,
                      struct problem *problem)
{
    if (script->failed)
        return problem_no_memory(problem);
    if (!script->length)
        return 0;

    const char *here[] = { "ip", "-batch", "-", NULL };
    const char *there[] = { "ip", "-n", fabric->names.space, "-batch", "-", NULL };
    struct local_run run = { .arguments = inside ? there : here,
                             .input = script->data,
                             .directory = fabric->lock ? fabric->directory : NULL,
                             .holder = fabric->holder,
                             .held = fabric->lock };
    int32_t failed = local_run(&run, purpose, problem);
    if (failed)
        quote_failed_line(problem, script->data);
    return failed;
}

json_object *fabric_list_links(const struct fabric *fabric, struct problem *problem)
{
    const char *arguments[] = { "ip", "-n", fabric->names.space, "-j", "link", "show", NULL };
    struct local_run run = { .arguments = arguments, .holder = fabric->holder, .wants_output = true };
    if (local_run(&run, "list the links of the network's namespace", problem))
        return NULL;

    AUTO_FREE char *text = run.output;
    AUTO_JSON json_object *listed = json_tokener_parse(text);
    AUTO_JSON json_object *links = json_object_new_object();
    int failed = links ? 0 : MEMORIES_NO_MEMORY;
    json_each(listed, link) {
        const char *name = json_get_string(link, "ifname");
        json_object *known = name ? json_set_new_object(links, name) : NULL;
        failed |= json_set_string(known, "master", json_get_string(link, "master"));
        failed |= json_set_bool(known, "up", json_has_string(json_get_array(link, "flags"), "UP"));
    }
    if (!failed)
        return STEAL(links);

    problem_no_memory(problem);
    return NULL;
}
