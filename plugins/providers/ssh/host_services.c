/* host_services.c - the firewall, the router and the record of metrics that a node brings to its host, see
 * host_services.h
 *
 * Their units are STEM.NAME.service, since the core takes each STEM-NAME.service for a program of the node. */
#include "host_services.h"

#define OWN_FILES_MAX 8
#define HOST_GUARD "/usr/local/lib/memories_%s/guard"

extern const char script_ssh_sampler[];

/* The firewall knows the services' sockets by this slice (ssh_guard.sh), so a ruleset that was saved needs it too. */
#define SLICE_UNIT "[Unit]\nDescription=memories: the services of a deployment\nBefore=nftables.service\n"
#define SLICE "Slice=system-memories_%s.slice\n"

/* It has no ExecStop, since containers may outlive the services. */
#define FIREWALL_UNIT                                                                                   \
    "[Unit]\nDescription=memories: the firewall of a deployment\nAfter=nftables.service\n\n[Service]\n" \
    "Type=oneshot\nRemainAfterExit=yes\nExecStart=sh " HOST_GUARD " memories_%s " HOST_RULES " once\n" SLICE

/* At a boot the services don't wait for the bootstrap, but for this. */
#define SERVICE_DROP_IN \
    "[Unit]\nRequires=memories_%s.firewall.service\nAfter=memories_%s.firewall.service\n\n[Service]\n" SLICE

/* It comes first, since the firewall's rules name the router's account. */
static const char join_at_boot[] =
    "said=$(exec 2>&1\n" HOST_LOCK "[ ! -e $own/sites ] || sh $own/router join $name <$own/sites) ||\n"
    "    { echo \"$said\" | tee /run/$name.reason; kill $$; exit 1; }\n";

/* Without its firewall the bootstrap must not go on. The sampler ends when the node is stopped. The timer of a new
 * logrotate would wait for the next boot. The services need not wait for these. */
static const char at_boot[] =
    "systemctl start system-$name.slice\n"
    "flock $own sh $own/guard $name $own/firewall.nft once ||\n"
    "    { echo \"the firewall's rules can't be loaded\"; kill $$; exit 1; }\n"
    "keep() {\n"
    "    unit=$name.$1.service\n"
    "    shift\n"
    "    systemctl --quiet is-active $unit ||\n"
    "        systemd-run --quiet --no-block --collect --unit $unit -p Restart=always -p RestartSec=5 \"$@\"\n"
    "}\n"
    "{\n"
    "    keep guard sh $own/guard $name $own/firewall.nft\n"
    "    keep sampler -p PartOf=$name-bootstrap.service sh $own/sampler $samples\n"
    "    ! systemctl --quiet is-enabled logrotate.timer || systemctl start --no-block logrotate.timer\n"
    "} &\n";

static const char at_removal[] =
    "[ ! -e $own/router ] || sh $own/router leave $name || exit\n"
    "systemctl stop $name.guard.service $name.sampler.service $name.firewall.service system-$name.slice 2>/dev/null\n"
    "systemctl reset-failed $name.firewall.service 2>/dev/null\n"
    "! nft list table inet $name >/dev/null 2>&1 || nft delete table inet $name\n";

/* It follows ssh_web_servers.sh in the script `changes`, which the core runs with the node's stem for a status. */
const char host_changes[] =
    "saved_rulesets | sed \"s|.*|~firewall & " SAVED_RULESET_RISK "; " SAVED_RULESET_REMEDY " &|\"\n"
    "if nft list tables >/dev/null 2>&1 && ! nft list chain inet $1 admit 2>&1 | grep -qw drop &&\n"
    "    grep -qs 'chain admit' /usr/local/lib/$1/firewall.nft && systemctl --quiet is-active $1-bootstrap; then\n"
    "    echo \"~firewall its firewall is not loaded, so its ports may be open; see why: journalctl -u $1.guard\"\n"
    "fi\n"
    "cd /var/lib/memories.guests/$1 && grep -Eqs '^port (80|443)( |/tcp)' reserved sites || exit 0\n"
    "[ ! -e sites ] || sh /usr/local/lib/$1/router rival $1 |\n"
    "    sed 's/^/~port the sites answer only at port 443, and certificates may not be renewed, because /'\n"
    "waiting_web_servers |\n"
    "    sed 's/.*/~web_server & would take port 80 or 443 at the next boot; run there: systemctl disable --now &/'\n";

static bool add_files(struct memories_call *call, struct linux_node *node, const char *rules, const char *sites)
{
    const char *layout = node->layout;
    json_object *services = json_get_array(node->bootstrap, "services");
    struct linux_file *files =
        plugin_allocate(call, (node->file_count + OWN_FILES_MAX + json_count(services)) * sizeof *files);
    if (!files)
        return false;
    size_t count = 0;
    for (; count < node->file_count; count++)
        files[count] = node->files[count];
    files[count++] = (struct linux_file){ .path = plugin_format(call, HOST_RULES, layout), .content = rules };
    files[count++] =
        (struct linux_file){ .path = plugin_format(call, HOST_GUARD, layout), .content = script_ssh_guard };
    files[count++] = (struct linux_file){ .path = plugin_format(call, "/usr/local/lib/memories_%s/sampler", layout),
                                          .content = script_ssh_sampler };
    files[count++] =
        (struct linux_file){ .path = plugin_format(call, "/etc/systemd/system/memories_%s.firewall.service", layout),
                             .content = plugin_format(call, FIREWALL_UNIT, layout, layout, layout, layout) };
    files[count++] = (struct linux_file){ .path = plugin_format(call, "/usr/local/lib/memories_%s/changes", layout),
                                          .content = HOST_CHANGES(call) };
    files[count++] =
        (struct linux_file){ .path = plugin_format(call, "/etc/systemd/system/system-memories_%s.slice", layout),
                             .content = SLICE_UNIT };
    if (sites) {
        files[count++] = (struct linux_file){ .path = plugin_format(call, "/usr/local/lib/memories_%s/router", layout),
                                              .content = script_ssh_router };
        files[count++] = (struct linux_file){ .path = plugin_format(call, "/usr/local/lib/memories_%s/sites", layout),
                                              .content = sites };
    }
    for (size_t i = 0; i < json_count(services); i++)
        files[count++] = (struct linux_file){
            .path = plugin_format(call, "/etc/systemd/system/memories_%s-%s.service.d/firewall.conf", layout,
                                  json_get_string(json_at(services, i), "name")),
            .content = plugin_format(call, SERVICE_DROP_IN, layout, layout, layout),
        };
    node->files = files;
    node->file_count = count;
    for (size_t i = 0; i < count; i++)
        if (!files[i].path || !files[i].content)
            return false;
    return true;
}

static int add_package(json_object *bootstrap, const char *name, const char *command)
{
    json_object *packages = json_ensure_array(bootstrap, "packages");
    if (json_find(packages, "name", name))
        return 0;
    json_object *package = json_add_new_object(packages);
    return json_set_string(package, "name", name) || json_add_string(json_set_new_array(package, "commands"), command);
}

/* Topologies count on the first four, which a cloud's image has. The shipment would install lego, but by a second run
 * of apt. */
static int add_packages(json_object *bootstrap, json_object *inputs)
{
    static const struct {
        const char *name, *command;
        const char *input; /* the node needs it only with this */
    } packages[] = {
        { "python3", "python3", NULL },     { "iproute2", "ss", NULL },
        { "logrotate", "logrotate", NULL }, { "ca-certificates", "update-ca-certificates", NULL },
        { "nftables", "nft", NULL },        { "haproxy", "haproxy", "sites" },
        { "lego", "lego", "acme" },
    };
    int failed = 0;
    for (size_t i = 0; !failed && i < sizeof packages / sizeof *packages; i++)
        if (!packages[i].input || json_get(inputs, packages[i].input))
            failed = add_package(bootstrap, packages[i].name, packages[i].command);
    return failed;
}

int32_t host_services_add(struct memories_call *call, struct linux_node *node, json_object *inputs)
{
    const char *layout = node->layout;
    const char *rules = json_get_string(inputs, "firewall"), *sites = json_get_string(inputs, "sites");
    if (!rules)
        return plugin_fail(call, MEMORIES_INVALID, NULL, NULL,
                           "the node resource lacks the input field with its firewall rules");
    node->at_boot = plugin_format(call, HOST_PLACES "samples=" HOST_SAMPLES "\n%s%s%s", layout, layout,
                                  sites ? join_at_boot : "", at_boot, node->at_boot ? node->at_boot : "");
    node->at_removal = plugin_format(call, "(:\n%s\n) || exit\n" HOST_PLACES "%s",
                                     node->at_removal ? node->at_removal : "", layout, at_removal);
    bool is_whole = node->at_boot && node->at_removal && add_files(call, node, rules, sites) &&
                    !add_packages(node->bootstrap, inputs);
    return is_whole ? MEMORIES_OK : plugin_no_memory(call);
}
