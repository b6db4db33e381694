/* versions.c - the outside programs that nodes rely on, and the versions of them that will do, see preflight.h */
#include "preflight.h"

#include <ctype.h>
#include <string.h>

#include "sites.h"

/* docs/internals/ssh.md has this table with the reasons, and tests/manual.py compares the two. */
static const struct program {
    const char *title, *command, *package;
    const char *oldest, *newest_tried; /* "": any */
    bool is_for_all;                   /* every node needs it */
    const char *in_ubuntu_22_04;       /* if that is too old: a fresh host has no lists in which apt would find it */
} programs[] = {
    { "Linux", "uname", "linux", "5.3", "", true, NULL },
    { "systemd", "systemctl", "systemd", "244", "262", true, NULL },
    { "OpenSSH", "sshd", "openssh-server", "", "10.6", true, NULL },
    { "Python", "python3", "python3", "3.9", "3.14", true, NULL },
    { "nftables", "nft", "nftables", "0.9.2", "1.1", true, NULL },
    { "HAProxy", "haproxy", "haproxy", "2.4", "3.2", false, NULL },
    { "lego", "lego", "lego", "4.1", "4.35", false, NULL },
    { "etcd", "etcd", "etcd-server", "3.4", "3.5", false, "3.3" },
    { "Docker", "dockerd", "docker.io", "20.10", "26", false, NULL },
    { "PostgreSQL", "postgres", "postgresql", "14", "18", false, NULL },
    { "Patroni", "patroni", "patroni", "3.0", "4.1", false, "2.1" },
    { 0 },
};

int versions_compare(const char *version, const char *bound)
{
    size_t length = strlen(bound);
    if (!length || !version || !isdigit((unsigned char)*version))
        return 0;
    return !strncmp(version, bound, length) && !isdigit((unsigned char)version[length]) ? 0
                                                                                        : strverscmp(version, bound);
}

bool versions_names_package(json_object *spec, const char *package)
{
    json_object *nodes = json_get_array(spec, "nodes");
    for (size_t i = 0; i < json_count(nodes); i++)
        if (json_find(json_get_array(json_get(json_at(nodes, i), "bootstrap"), "packages"), "name", package))
            return true;
    return false;
}

/* HAProxy and lego are installed later, and so are not among the spec's packages. */
static bool is_needed(json_object *spec, const struct program *program)
{
    json_object *nodes = json_get_array(spec, "nodes");
    bool has_server = json_get(spec, "memories_server") && versions_names_package(spec, "memories-server");
    bool has_proxy = has_server || sites_are_shared(spec);
    for (size_t i = 0; i < json_count(nodes); i++)
        has_proxy |= json_get(json_get(json_at(nodes, i), "bootstrap"), "memories_gateway") != NULL;
    bool orders = json_count(json_get(json_get(json_get(spec, "load_balancer"), "acme"), "certificates"));
    bool is_of_proxy = text_equals(program->command, "haproxy") || (orders && text_equals(program->command, "lego"));
    return program->is_for_all || versions_names_package(spec, program->package) || (has_proxy && is_of_proxy);
}

void versions_ask(const struct preflight *preflight, struct buffer *script)
{
    for (const struct program *program = programs; program->title; program++)
        if (!preflight->request || is_needed(json_get(preflight->request, "spec"), program))
            buffer_printf(script, " %s:%s", program->command, program->package);
}

static void judge_program(const struct preflight *preflight, struct host *host, const struct program *program)
{
    struct memories_call *call = preflight->call;
    const char *installed = host_fact(call, host, plugin_format(call, "version %s", program->command));
    const char *offered = host_fact(call, host, plugin_format(call, "candidate %s", program->package));
    const char *version = installed ? installed : offered, *source = installed ? "" : ", which apt would install,";
    if (!version && text_equals(host_fact(call, host, "system"), "ubuntu 22.04"))
        version = program->in_ubuntu_22_04;
    /* An update is not held up by a program that the node runs with already. */
    bool is_in_use = is_needed(json_get(preflight->request, "former_spec"), program);
    enum severity severity = is_in_use ? FINDING_UNFIT : preflight->request ? FINDING_CLASH : FINDING_WARNING;
    if (versions_compare(version, program->oldest) < 0)
        preflight_add(preflight, host, severity,
                      plugin_format(call,
                                    "install %s %s or later on the host, or use Debian 12, Ubuntu 24.04 or a later "
                                    "release",
                                    program->title, program->oldest),
                      "%s %s%s is too old", program->title, version, source);
    else if (versions_compare(version, program->newest_tried) > 0 && !preflight_own_node(preflight, host))
        preflight_add(preflight, host, FINDING_NOTE, "this is only a note: the untested version is used anyway",
                      "%s %s%s is newer than the tested version %s", program->title, version, source,
                      program->newest_tried);
}

void versions_judge(const struct preflight *preflight, struct host *host)
{
    for (const struct program *program = programs; program->title; program++)
        if (!preflight->request || is_needed(json_get(preflight->request, "spec"), program))
            judge_program(preflight, host, program);
}
