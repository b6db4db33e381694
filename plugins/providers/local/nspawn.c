/* nspawn.c - isolation: machine, see nspawn.h */
#include "plugins/providers/local/nspawn.h"

#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "plugins/providers/local/definition.h"
#include "plugins/providers/local/fabric.h"
#include "plugins/providers/local/files.h"
#include "plugins/providers/local/node/base.h"
#include "plugins/providers/local/node/node_client.h"
#include "plugins/providers/local/program.h"
#include "plugins/providers/local/rootless.h"
#include "sdk/kit/machine/setup.h"

#define ROOT "/var/lib/memories/machine-root"
#define ROOT_MAKER "memories-machine-root"
/* The version of the root file system, as in memories-machine-root. */
#define ROOT_VERSION 1
#define ROOT_VERSION_FILE "etc/memories-machine-root"
/* The time that systemd needs to switch a machine off, in addition to the services' own time. */
#define SHUTDOWN_MS 20000

/* The last line of the bootstrap's log begins like this (sdk/kit/machine/script.c). */
#define SAID "memories: "
#define DONE SAID "done"

/* ---- what there must be ---- */

static const char *wanted_root(void)
{
    return text_of_variable("MEMORIES_MACHINE_ROOT");
}

void nspawn_hint(struct problem *problem, const char *options)
{
    struct problem ignored = { 0 };
    AUTO_FREE char *maker = local_helper(ROOT_MAKER, &ignored);
    const char *directory = wanted_root();
    problem_hint(problem, "create the root file system, as root: %s%s%s%s%s", maker ? maker : ROOT_MAKER,
                 *options ? " " : "", options, directory ? " " : "", directory ? directory : "");
}

char *nspawn_root(struct problem *problem)
{
    const char *directory = wanted_root() ? wanted_root() : ROOT;
    AUTO_FREE char *root = realpath(directory, NULL);
    AUTO_FREE char *path = root ? text_format("%s/" ROOT_VERSION_FILE, root) : NULL;
    struct problem ignored = { 0 };
    AUTO_FREE char *version = local_file_read(path, NULL, &ignored);
    int number = version ? atoi(version) : 0;
    if (number == ROOT_VERSION)
        return STEAL(root);
    if (!number)
        problem_set(problem, MEMORIES_UNSUPPORTED, "there is no root file system for `isolation: machine` in %s",
                    directory);
    else
        problem_set(problem, MEMORIES_UNSUPPORTED,
                    "the root file system for `isolation: machine`, %s, is too %s: it has version %d, but "
                    "version %d is required",
                    directory, number < ROOT_VERSION ? "old" : "new", number, ROOT_VERSION);
    nspawn_hint(problem, "");
    return NULL;
}

int32_t nspawn_check(struct problem *problem)
{
    AUTO_FREE char *search_path = node_search_path();
    if (!search_path)
        return problem_no_memory(problem);
    if (rootless()) {
        problem_set(problem, MEMORIES_UNSUPPORTED, "isolation: machine requires root");
        return problem_hint(problem, "run as root, or remove the key `isolation`");
    }
    AUTO_FREE char *program = local_program_find("systemd-nspawn", search_path);
    if (!program) {
        problem_set(problem, MEMORIES_UNSUPPORTED, "isolation: machine requires the program systemd-nspawn");
        return problem_hint(problem, "install it: apt-get install systemd-container");
    }
    return fabric_probe(true, problem);
}

/* Searches a list of dpkg or apt, whose paragraphs begin with the package's name. */
static bool lists_package(const char *root, const char *list, const char *package)
{
    struct problem ignored = { 0 };
    AUTO_FREE char *path = text_format("%s/%s", root, list);
    AUTO_FREE char *line = text_format("\nPackage: %s\n", package);
    AUTO_FREE char *text = local_file_read(path, NULL, &ignored);
    return text && line && (strstr(text, line) || !strncmp(text, line + 1, strlen(line) - 1));
}

bool nspawn_has_package(const char *root, const char *package)
{
    return setup_brings(package) || lists_package(root, "srv/packages/Packages", package) ||
           lists_package(root, "var/lib/dpkg/status", package);
}

/* ---- node.json ---- */

/* The script starts the machine again when it has restarted itself, which systemd-nspawn tells by its exit status. In
 * version 2, a cgroup that contains processes can't give controllers to cgroups below it. So systemd-nspawn gets a
 * cgroup of its own, in which it creates the machine's. */
#define GROUP "/sys/fs/cgroup/machine"
static const char boot_script[] = "trap : TERM\n"
                                  "until (\n"
                                  "    [ ! -e /sys/fs/cgroup/cgroup.controllers ] ||\n"
                                  "        { mkdir -p " GROUP " && echo 0 >" GROUP "/cgroup.procs; }\n"
                                  "    exec systemd-nspawn \"$@\"\n"
                                  "); status=$?; [ $status -ne 133 ]; do :; done\n"
                                  "exit $status";

/* The machine has the rights of the host's root, except for the clock; containers in it need the key ring and BPF. It
 * shares the supervisor's network. The last arguments are for the machine's systemd: it writes its state to the
 * console, and does not trigger events of the host's devices. */
static int add_command(json_object *service, const char *machine)
{
    static const char *const words[] = { "sh",
                                         "-c",
                                         boot_script,
                                         "sh",
                                         NULL, /* its name */
                                         "--quiet",
                                         "--boot",
                                         "--register=no",
                                         "--keep-unit",
                                         "--directory=" NODE_MACHINE_ROOT,
                                         "--network-namespace-path=/proc/self/ns/net",
                                         "--resolv-conf=off",
                                         "--timezone=off",
                                         "--link-journal=no",
                                         "--capability=all",
                                         "--drop-capability=CAP_SYS_TIME",
                                         "--system-call-filter=add_key keyctl bpf",
                                         "--console=read-only",
                                         "--kill-signal=SIGRTMIN+3",
                                         "systemd.show_status=1",
                                         "systemd.mask=systemd-udev-trigger.service" };
    json_object *command = json_set_new_array(service, "command");
    int failed = 0;
    for (size_t i = 0; i < ARRAY_COUNT(words); i++)
        failed |= json_add_string(command, words[i] ? words[i] : machine);
    return failed |
           json_set_string(json_set_new_object(service, "environment"), "SYSTEMD_NSPAWN_API_VFS_WRITABLE", "yes");
}

int nspawn_define(json_object *definition, json_object *inputs, const char *space)
{
    /* A node's name may contain characters that a host name may not. This host name is used until cloud-init sets the
     * node's. */
    AUTO_FREE char *option = text_format("--machine=%s-%lld", space, (long long)json_get_int(inputs, "port", 0));
    if (!option)
        return MEMORIES_NO_MEMORY;
    json_object *bootstrap = json_get_object(inputs, "bootstrap");
    json_object *machine = json_set_new_object(definition, "machine");
    int failed = json_set_string(machine, "root", json_get_string(inputs, "machine_root"));
    failed |= json_set(machine, "bootstrap", json_ref(bootstrap));
    uint32_t stop_timeout_ms = definition_stop_timeout_ms(machine);
    json_object *supervised = json_set_new_object(definition, "bootstrap");
    json_object *service = json_add_new_object(json_set_new_array(supervised, "services"));
    failed |= json_set_string(service, "name", "console");
    failed |= add_command(service, option);
    failed |= json_set_string(service, "restart", "never");
    failed |= json_set_int(service, "stop_timeout_ms", (int64_t)stop_timeout_ms + SHUTDOWN_MS);
    return failed | json_set(supervised, "ports", json_ref(json_get_array(bootstrap, "ports")));
}

/* ---- what the machine is told ---- */

/* The instance id never changes, because cloud-init treats a machine with another id as a new one. */
static int32_t write_meta_data(json_object *definition, const char *node_directory, struct problem *problem)
{
    AUTO_FREE char *path = text_format("%s/config/meta-data", node_directory);
    AUTO_FREE char *text =
        text_format("instance-id: %s-%lld\nlocal-hostname: %s\n", json_get_string(definition, "instance_id"),
                    (long long)json_get_int(definition, "generation", 0), json_get_string(definition, "name"));
    if (!path || !text)
        return problem_no_memory(problem);
    return local_exists(path) ? 0 : local_file_write(path, text, strlen(text), 0600, false, problem);
}

int32_t nspawn_write_seed(struct memories_call *call, json_object *definition, const char *node_directory,
                          bool *changed, struct problem *problem)
{
    const char *name = json_get_string(definition, "name"), *text = NULL;
    const struct cloud_config config = {
        .hostname = name,
        .bootstrap = json_get_object(json_get_object(definition, "machine"), "bootstrap"),
    };
    if (cloud_config_render(call, &config, &text))
        return problem_set(problem, MEMORIES_FAILED, "can't generate the user data of %s", name);
    struct problem ignored = { 0 };
    AUTO_FREE char *path = text_format("%s/config/user-data", node_directory);
    AUTO_FREE char *present = local_file_read(path, NULL, &ignored);
    *changed |= !present || strcmp(present, text) != 0;
    if (local_file_write(path, text, strlen(text), 0600, false, problem))
        return problem->code;
    return write_meta_data(definition, node_directory, problem);
}

/* ---- how far it is ---- */

uint32_t nspawn_state(const char *node_directory, struct problem *problem)
{
    AUTO_FREE char *log = text_format("%s/log/" NODE_BOOT_LOG, node_directory);
    AUTO_FREE char *said = log ? local_file_last_lines(log, 1, NULL) : NULL;
    if (said && !strcmp(said, DONE))
        return MEMORIES_STATE_READY;
    if (!said || strncmp(said, SAID, strlen(SAID)) != 0)
        return MEMORIES_STATE_PENDING;
    problem_set(problem, MEMORIES_FAILED, "the node's bootstrap failed");
    problem_cause(problem, "%s", said + strlen(SAID));
    problem_hint(problem,
                 "the full output is in %s; use --keep-on-failure so that the failed node and this file are "
                 "not deleted",
                 log);
    return MEMORIES_STATE_BROKEN;
}
