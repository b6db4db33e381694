/* fitness.c - whether a host can have a node, see preflight.h */
#include "host_services.h"
#include "preflight.h"

#include <stdlib.h>
#include <string.h>

#define SYSTEMS "use Debian 12 or Ubuntu 22.04, or a later one"
#define CLOCK_SKEW_MAX_S 30
#define COUNT(array) (sizeof(array) / sizeof *(array))

/* ---- The login ---- */

/* If no host lets this machine in, the fault is here, as on a colleague's new one, and an update could only wait.
 * Otherwise it may be the update that adds a spare for a host that is now somebody else's. */
static enum severity severity_of_refusal(const struct preflight *preflight)
{
    for (size_t i = 0; i < preflight->hosts->count; i++)
        if (preflight->hosts->list[i].guests)
            return FINDING_UNFIT;
    return FINDING_CLASH;
}

static void judge_login(const struct preflight *preflight, struct host *host)
{
    static const struct {
        const char *said, *text;
        const char *remedy, *rest; /* with a rest, the destination stands between them */
    } causes[] = {
        { "IDENTIFICATION HAS CHANGED", "its host key has changed",
          "find out why the key changed; if the host was reinstalled, `ssh ", "` shows how to remove the old key" },
        { "Host key verification failed", "its host key is not known", "run `ssh ",
          "` once, and compare the fingerprint" },
        { "Permission denied (", "the login is refused",
          "check the user, and load your key with ssh-add or install it with `ssh-copy-id ", "`" },
        { "Too many authentication failures", "the login is refused",
          "select the host's login key with IdentityFile and IdentitiesOnly in ~/.ssh/config", NULL },
        /* With ControlPersist, ssh discards the messages of a proxy. */
        { "closed by UNKNOWN port", "the host does not respond through its jump host or proxy", "make `ssh ",
          " true` work without a prompt" },
        { "sudo: not found", "sudo is missing", "log in as root, or install sudo on the host", NULL },
        { "must have a tty", "sudo requires a terminal", "log in as root, or remove requiretty from /etc/sudoers",
          NULL },
    };
    struct memories_call *call = preflight->call;
    const char *messages = host->login->result->messages, *problem = login_problem(call, host->login);
    const char *port, *destination = login_destination(call, host->ssh, &port);
    const char *typed = port ? plugin_format(call, "%s %s", port, destination) : destination;
    int32_t code = login_code(host->login);
    if (preflight->provider->are_rented) {
        preflight_add(preflight, host, FINDING_UNFIT, LOGIN_RENTED_ADVICE, "the login fails (%s)", problem);
        return;
    }
    for (size_t i = 0; i < COUNT(causes); i++) {
        if (!strstr(messages, causes[i].said))
            continue;
        const char *remedy =
            causes[i].rest ? plugin_format(call, "%s%s%s", causes[i].remedy, typed, causes[i].rest) : causes[i].remedy;
        preflight_add(preflight, host, severity_of_refusal(preflight), remedy, "%s", causes[i].text);
        return;
    }
    /* sudo's messages are translated, and some are mere warnings. */
    if (code == MEMORIES_FAILED && strstr(messages, "sudo") && !host_fact(call, host, "clock"))
        preflight_add(preflight, host, FINDING_UNFIT,
                      "log in as root, or put `USER ALL=(ALL) NOPASSWD: ALL` into a file of /etc/sudoers.d",
                      "the user can't become root (%s)", problem);
    else
        preflight_add(preflight, host, FINDING_UNFIT,
                      plugin_format(call, "make `ssh %s true` work without a prompt", typed), "it %s (%s)",
                      code == MEMORIES_FAILED ? "can't be examined" : "does not respond", problem);
}

/* ---- The system ---- */

static void judge_distribution(const struct preflight *preflight, struct host *host)
{
    const char *system = host_fact(preflight->call, host, "system");
    const char *debian = text_after(system, "debian "), *ubuntu = text_after(system, "ubuntu ");
    if (!system)
        system = "an unknown system";
    if (!host_fact(preflight->call, host, "userland"))
        preflight_add(preflight, host, FINDING_UNFIT, SYSTEMS, "the host runs %s, which lacks the package manager apt",
                      system);
    else if (versions_compare(debian, "12") < 0 || versions_compare(ubuntu, "22.04") < 0)
        preflight_add(preflight, host, FINDING_UNFIT, SYSTEMS, "%s is too old", system);
    else if (!debian && !ubuntu)
        preflight_add(preflight, host, FINDING_WARNING, "if the deployment fails, " SYSTEMS, "%s is not tested",
                      system);
}

static void judge_architecture(const struct preflight *preflight, struct host *host)
{
    const char *cpu = host_fact(preflight->call, host, "cpu"), *userland = host_fact(preflight->call, host, "userland");
    host->architecture = text_equals(cpu, "x86_64") ? "x86_64" : text_equals(cpu, "aarch64") ? "arm64" : NULL;
    if (!host->architecture)
        preflight_add(preflight, host, FINDING_UNFIT, "use a 64-bit system on x86-64 or arm64",
                      "its architecture is %s", cpu ? cpu : "unknown");
    else if (userland && !text_equals(userland, "amd64") && !text_equals(userland, "arm64"))
        preflight_add(preflight, host, FINDING_UNFIT, "install the system's 64-bit edition",
                      "the host's programs are 32-bit (%s)", userland);
}

static void judge_system(const struct preflight *preflight, struct host *host)
{
    struct memories_call *call = preflight->call;
    if (!text_begins_with(host->login->result->output, "\nmemories-fact "))
        preflight_add(preflight, host, FINDING_WARNING,
                      "make ~/.bashrc and similar files print text only in interactive shells",
                      "the host's login prints text, which would appear in the output of `memories exec` and "
                      "`memories run`");
    if (host_fact(call, host, "sudo_log"))
        preflight_add(preflight, host, FINDING_WARNING,
                      "log in as root, or add the tag NOLOG_INPUT to this user's rule in sudoers",
                      "sudoers has log_input enabled, so sudo may record the nodes' secrets");
    const char *saved = host_fact(call, host, "saved_ruleset");
    if (saved)
        preflight_add(preflight, host, FINDING_WARNING, plugin_format(call, SAVED_RULESET_REMEDY " %s", saved),
                      "%s " SAVED_RULESET_RISK, saved);
    if (!host_fact(call, host, "systemd"))
        preflight_add(preflight, host, FINDING_UNFIT, "use a machine that boots with systemd",
                      "systemd is not running");
    if (host_fact(call, host, "nftables"))
        preflight_add(preflight, host, FINDING_UNFIT,
                      "reboot the host if its kernel was upgraded; otherwise install a kernel with nftables",
                      "`nft list tables` fails");
    if (!host_fact(call, host, "memory_cgroup"))
        preflight_add(preflight, host, FINDING_WARNING,
                      "boot the host with cgroup_enable=memory (on a Raspberry Pi: in /boot/firmware/cmdline.txt)",
                      "the memory cgroup is disabled, so memory limits have no effect");
}

static void judge_clock(const struct preflight *preflight, struct host *host, int64_t began_s, int64_t ended_s)
{
    const char *fact = host_fact(preflight->call, host, "clock");
    long long clock_s = fact && *fact >= '0' ? strtoll(fact, NULL, 10) : 0;
    long long skew_s = clock_s < began_s ? began_s - clock_s : clock_s - ended_s;
    if (skew_s > CLOCK_SKEW_MAX_S)
        preflight_add(
            preflight, host, FINDING_UNFIT, "on the machine whose clock is wrong, run: timedatectl set-ntp true",
            "the host's clock is %lld s %s this machine's clock", skew_s, clock_s < began_s ? "behind" : "ahead of");
}

/* Programs listen on it, which they can't on the address of a router in front of the host. */
static void judge_address(const struct preflight *preflight, struct host *host)
{
    struct memories_call *call = preflight->call;
    const char *own = NULL;
    for (const char *cursor = host->login->result->output, *fact; (fact = facts_next(call, &cursor, "address"));) {
        if (text_equals(fact, host->address))
            return;
        if (!own && !text_begins_with(fact, "127.") && !text_equals(fact, "::1"))
            own = fact;
    }
    const char *remedy =
        own ? plugin_format(call, "set one of the host's own addresses, such as {ssh: \"%s\", address: %s}", host->ssh,
                            own)
            : "set the host's `address` in the configuration";
    if (!host->address)
        preflight_add(preflight, host, FINDING_UNFIT, remedy, "the host's address is unknown");
    else
        preflight_add(preflight, host, FINDING_CLASH, remedy,
                      "%s is not assigned to any interface of the host, which may be behind NAT", host->address);
}

/* ---- Somebody's engines ---- */

static const struct engine {
    const char *program, *package, *title, *units;
    bool is_alone; /* not even another deployment may have one */
} engines[] = {
    { "dockerd", "docker.io", "Docker", "docker.service docker.socket", true },
    { "etcd", "etcd-server", "etcd", "etcd.service", false },
};

/* A stopped Docker could not start again beside the node's. Without a deployment, it is unknown whether one matters. */
static void judge_engine(const struct preflight *preflight, struct host *host, const struct engine *engine)
{
    struct memories_call *call = preflight->call;
    enum severity severity = preflight->request ? FINDING_UNFIT : FINDING_WARNING;
    const char *remedy =
        plugin_format(call,
                      "use another host for a node with %s, or disable the host's existing installation (systemctl "
                      "disable --now %s) and move that installation's data elsewhere",
                      engine->title, engine->units);
    for (const char *cursor = host->login->result->output, *fact;
         (fact = facts_next(call, &cursor, engine->program));) {
        const char *runs = text_after(fact, "runs "), *enabled = text_after(fact, "enabled "),
                   *data = text_after(fact, "data ");
        bool is_of_node = text_begins_with(runs, "memories_");
        if (is_of_node && (!preflight->request || !engine->is_alone || preflight_is_own_unit(preflight, runs)))
            continue;
        if (runs)
            preflight_add(
                preflight, host, severity,
                is_of_node ? "use another host, or back up and delete the deployment that already runs on this host"
                           : remedy,
                "another %s is running on the host (%s)", engine->title, *runs == '-' ? "not in a systemd unit" : runs);
        else if (enabled)
            preflight_add(preflight, host, severity, remedy, "another %s starts at boot (%s)", engine->title, enabled);
        else if (data && !engine->is_alone)
            preflight_add(preflight, host, FINDING_WARNING,
                          "memories leaves the data of the host's existing installation unchanged; don't start that "
                          "installation on the node's ports",
                          "another %s has data in %s", engine->title, data);
        else if (data)
            preflight_add(preflight, host, severity, remedy, "another %s has data in %s", engine->title, data);
        return;
    }
}

/* If dockerd finds forwarding off, it sets the policy of FORWARD to DROP, which also holds for bridges. */
static void judge_for_docker(const struct preflight *preflight, struct host *host)
{
    static const char remedy[] = "put net.ipv4.ip_forward=1 into a file of /etc/sysctl.d, and run: sysctl --system";
    if (host->address && strchr(host->address, ':')) /* Docker's networks for it have no IPv6 */
        preflight_add(preflight, host, FINDING_CLASH,
                      "set the host's `address` to an IPv4 address; a private address is enough",
                      "a swarm needs IPv4, but the host's address is %s", host->address);
    const char *bridge = host_fact(preflight->call, host, "bridge");
    if (bridge)
        preflight_add(preflight, host, FINDING_UNFIT, remedy,
                      "IP forwarding is not enabled on the host, so Docker would block the traffic on its bridge %s",
                      bridge);
    else if (host_fact(preflight->call, host, "late_forwarding"))
        preflight_add(preflight, host, FINDING_WARNING, remedy,
                      "after a reboot, Docker may block the traffic that this host routes");
}

/* ---- All hosts ---- */

/* *twin: the earlier host with the same fact, or NULL. seen: {fact: destination}. */
static int find_twin(json_object *seen, const struct host *host, const char *fact, const char **twin)
{
    *twin = fact ? json_get_string(seen, fact) : NULL;
    return fact && *fact && !*twin ? json_set_string(seen, fact, host->ssh) : 0;
}

static void judge_twin(const struct preflight *preflight, struct host *host)
{
    if (text_equals(host->twin->ssh, host->ssh))
        preflight_add(preflight, host, FINDING_MISTAKE, "list each machine once", "the host is listed twice");
    else
        preflight_add(preflight, host, FINDING_MISTAKE,
                      preflight->provider->are_rented
                          ? "the hosting driver's list of machines must give each machine a different "
                            "`private_address`, or omit that field"
                          : "list each machine once; if these are two machines, give each its own `address`",
                      "the host has the same address as %s, %s", host->twin->ssh, host->address);
}

static int judge_identity(const struct preflight *preflight, struct host *host, json_object *seen)
{
    const char *same, *clone;
    int failed = find_twin(seen, host, host_fact(preflight->call, host, "boot"), &same) |
                 find_twin(seen, host, host_fact(preflight->call, host, "machine"), &clone);
    if (host->twin)
        return failed;
    if (same && clone)
        preflight_add(preflight, host, FINDING_UNFIT, "list each machine once", "the host is the same machine as %s",
                      same);
    else if (clone)
        preflight_add(preflight, host, FINDING_UNFIT,
                      "run on the host: rm -f /etc/machine-id /var/lib/dbus/machine-id && systemd-machine-id-setup "
                      "&& reboot",
                      "the host has the same machine id as %s", clone);
    return failed;
}

int32_t fitness_judge(const struct preflight *preflight, int64_t began_s, int64_t ended_s)
{
    struct host *first = preflight->hosts->list, *end = first + preflight->hosts->count;
    json_object *spec = json_get(preflight->request, "spec");
    AUTO_JSON json_object *seen = json_object_new_object();
    int failed = 0;
    for (struct host *host = first; host < end; host++) {
        if (host->twin) {
            judge_twin(preflight, host);
            continue;
        }
        /* Without systemd the facts are there, but no list of nodes. */
        if (!host_fact(preflight->call, host, "complete") ||
            (!host->guests && host_fact(preflight->call, host, "systemd"))) {
            judge_login(preflight, host);
            continue;
        }
        judge_distribution(preflight, host);
        judge_architecture(preflight, host);
        judge_system(preflight, host);
        versions_judge(preflight, host);
        if (versions_names_package(spec, "docker.io"))
            judge_for_docker(preflight, host);
        judge_clock(preflight, host, began_s, ended_s);
        judge_address(preflight, host);
        if (preflight_own_node(preflight, host))
            failed |= judge_identity(preflight, host, seen);
    }
    /* Of two twins, the one without a node is to blame. */
    for (struct host *host = first; host < end; host++)
        if (!preflight_own_node(preflight, host))
            failed |= judge_identity(preflight, host, seen);
    for (const struct engine *engine = engines; engine < engines + COUNT(engines); engine++) {
        bool matters = !preflight->request || versions_names_package(spec, engine->package);
        for (struct host *host = first; matters && host < end; host++)
            judge_engine(preflight, host, engine);
    }
    return failed ? plugin_no_memory(preflight->call) : MEMORIES_OK;
}
