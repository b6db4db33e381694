/* fabric_probe.c - tries whether this machine can create networks, see fabric.h */
#include <pwd.h>

#include "common/base/cleanup.h"
#include "plugins/providers/local/fabric_change.h"
#include "plugins/providers/local/node/base.h"
#include "plugins/providers/local/program.h"
#include "plugins/providers/local/rootless.h"

#define TRIED_NETWORK                                                               \
    "ip link add mem0 type bridge && ip link add mem1 type veth peer name mem2 && " \
    "ip link set mem2 master mem0 && exec nft -f -"

/* Tries to create a network and a node, and then an overlay, as container engines use it. */
static const char rootless_trial[] = "mount -t tmpfs tmpfs /run && ip netns add mem3 && "
                                     "unshare --mount --uts --ipc --pid --fork sh -c "
                                     "'mount -t proc proc /proc && mount -t sysfs sysfs /sys' && " TRIED_NETWORK;
static const char overlay_trial[] = "mount -t tmpfs tmpfs /run && cd /run && mkdir a b c d && "
                                    "mount -t overlay overlay -o lowerdir=a,upperdir=b,workdir=c d";

static int32_t try_rootless(const char *script, const char *rules, const char *purpose, bool isolated,
                            struct problem *problem)
{
    AUTO_FREE char *program = local_helper("memories-rootless", problem);
    if (!program)
        return problem->code;
    const char *const trial[] = { program, "run", "sh", "-c", script, NULL };
    struct local_run run = { .arguments = trial, .input = rules };
    if (local_run(&run, purpose, problem) == 0)
        return 0;
    problem->code = MEMORIES_UNSUPPORTED;
    rootless_hint(problem, rootless_remedy(""), isolated);
    return problem->code;
}

static int32_t probe_rootless(const char *rules, bool isolated, struct problem *problem)
{
    char entry[4096];
    struct passwd found, *user = NULL; /* getpwuid is not safe with threads */
    getpwuid_r(getuid(), &found, entry, sizeof entry, &user);
    if (rootless_check("", user ? user->pw_name : NULL, getuid(), isolated, problem) ||
        try_rootless(rootless_trial, rules, "create namespaces with a bridge, a veth pair and nft rules without root",
                     isolated, problem))
        return problem->code;
    return isolated ? try_rootless(overlay_trial, NULL, "mount an overlay in a user namespace", true, problem) : 0;
}

int32_t fabric_probe(bool isolated, struct problem *problem)
{
    static const char *const programs[] = { "ip", "nft", "unshare" };
    for (size_t i = 0; i < ARRAY_COUNT(programs); i++) {
        AUTO_FREE char *path = local_program_find(programs[i], NODE_SYSTEM_PATH);
        if (path)
            continue;
        problem_set(problem, MEMORIES_UNSUPPORTED, "running nodes in Linux namespaces requires the program %s",
                    programs[i]);
        local_hint_package(problem, programs[i]);
        return problem->code;
    }
    static const char *const trial[] = { "unshare", "--net", "--mount", "--uts",       "--ipc", "--pid",
                                         "--fork",  "sh",    "-c",      TRIED_NETWORK, NULL };
    AUTO_JSON json_object *firewall = json_object_new_object();
    AUTO_FREE char *filter = firewall_ruleset(firewall, "10.0.0.0/8", problem);
    AUTO_FREE char *rules = filter && firewall ? text_format("%s%s", fabric_rules, filter) : NULL;
    if (!rules)
        return problem_no_memory(problem);
    if (rootless())
        return probe_rootless(rules, isolated, problem);
    struct local_run run = { .arguments = trial, .input = rules };
    if (local_run(&run, "create a network namespace with a bridge, a veth pair and nft rules", problem) == 0)
        return 0;
    problem->code = MEMORIES_UNSUPPORTED;
    return problem_hint(problem,
                        "the kernel (or the container in which memories runs) doesn't allow this operation: set "
                        "`isolation: process` in the configuration");
}
