/* explicit.c - makes a bootstrap bring along what it relies on, see explicit.h */
#include "operations/bootstrap/explicit.h"

#include <ctype.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/text.h"
#include "common/product/gateway.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/bootstrap/shipment.h"

#define MEMBER "memories_explicit"
#define DATA_VARIABLE "MEMORIES_DATA_DIRECTORY"
#define ACCOUNT_BYTES 32
#define LOW_PORTS_SINCE_MINOR 3

/* These scripts become the inputs of nodes, so a change restarts or replaces nodes. They have no per cent sign. */

#define SET_PATH "export PATH=\"${PATH:+$PATH:}/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin\"; "
#define ENTER_DATA "mkdir -p \"$1\" \"$2\" 2>/dev/null; cd \"$1\" && shift 2 && exec \"$@\""
/* The root of a user namespace may have no other ids to give. */
#define IS_ROOT "[ \"$(id -u)\" = 0 ] && grep -q '^ *0 *0 ' /proc/self/uid_map"

/* DATA LOGS PROGRAM… */
static const char start_command[] = SET_PATH ENTER_DATA;
static const char start_service[] = SET_PATH "export HOME=\"${HOME:-$1}\" LANG=\"${LANG:-C.UTF-8}\"; " ENTER_DATA;

/* NAME PROGRAM…. It takes a namespace, because the machine's own name may be that of other nodes, or of the user's. */
static const char take_name[] = "[ \"$(uname -n)\" != \"$1\" ] && unshare --uts true 2>/dev/null &&\n"
                                "    exec unshare --uts sh -c 'hostname \"$0\"; exec \"$@\"' \"$@\"\n"
                                "shift; exec \"$@\"";

/* DATA. The provider gives these files to the first account, and to the group of all. */
static const char share_data[] = SET_PATH "find \"$1/\" -xdev -mindepth 1 -user 0 ! -type l -exec chmod g=u {} +";

/* ACCOUNT */
static const char create_account[] =
    SET_PATH IS_ROOT " || exit 0\n"
                     "id \"$1\" >/dev/null 2>&1 ||\n"
                     "    useradd --system --user-group --no-create-home --home-dir / --shell /usr/sbin/nologin \"$1\"";

/* ACCOUNT CAPABILITIES CONFIGURATION DATA FILE… -- PROGRAM…; DATA may be empty. It gives the files away at each start,
 * because updates and restores write them as root. */
static const char enter_account[] =
    "account=$1 capabilities=$2 configuration=$3 data=$4; shift 4\n"
    "group=$(" IS_ROOT " && id -g \"$account\")\n"
    "while path=$1; shift; [ \"$path\" != -- ]; do\n"
    "    [ \"$group\" ] || continue\n"
    "    find \"$path\" ! -perm -004 -exec chgrp \"$group\" {} \\; -exec chmod g+r {} \\;\n"
    "    while path=$(dirname \"$path\"); case $path/ in \"$configuration\"/*) ;; *) false ;; esac; do\n"
    "        chmod o+x \"$path\"\n"
    "    done\n"
    "done\n"
    "[ \"$group\" ] || exec \"$@\"\n"
    "[ -z \"$data\" ] || chown -hR --from=0 \"$account:$group\" \"$data/\" 2>/dev/null\n"
    "exec setpriv --reuid \"$account\" --regid \"$group\" --init-groups --no-new-privs \\\n"
    "    --inh-caps \"$capabilities\" --ambient-caps \"$capabilities\" \"$@\"";

/* PROGRAM… */
static const char start_login[] = "cd \"${" DATA_VARIABLE ":-.}\" && exec \"$@\"";

static json_object *part_of(json_object *node, const char *part)
{
    return json_get(json_get(node, "bootstrap"), part);
}

static bool is_explicit(json_object *node, const char *part)
{
    return json_get_bool(json_get(node, MEMBER), part, false);
}

/* The name that the updater expects too. False if the service has no account, or none with a plain name. */
static bool name_account(const char *service, const char *user, char account[ACCOUNT_BYTES])
{
    if (!user || !strcmp(user, "root"))
        return false;
    int length = strcmp(user, "own") ? snprintf(account, ACCOUNT_BYTES, "%s", user)
                                     : snprintf(account, ACCOUNT_BYTES, "memories-%s", service);
    return length < ACCOUNT_BYTES && !account[strspn(account, "abcdefghijklmnopqrstuvwxyz0123456789_-")];
}

/* ---- Deciding ---- */

/* The `user` that the bootstrap itself has to give a service, or NULL. A topology demands an account by both `user` and
 * `default_user`. A provider that does not know `low_ports` would keep its account from the ports. */
static const char *user_to_supply(json_object *service, json_object *planned, const struct plugin *provider)
{
    if (!json_get(service, "user"))
        return json_get(planned, "default_user") ? json_get_string(planned, "user") : NULL;
    bool lacks_ports = json_get_bool(service, "low_ports", false) && provider->abi_minor < LOW_PORTS_SINCE_MINOR;
    return lacks_ports ? json_get_string(service, "user") : NULL;
}

static int decide_accounts(json_object *decision, json_object *node, json_object *planned,
                           const struct plugin *provider)
{
    json_object *services = part_of(node, "services");
    int failed = 0;
    for (size_t i = 0; !failed && i < json_count(services); i++) {
        char account[ACCOUNT_BYTES];
        const char *name = json_get_string(json_at(services, i), "name");
        const char *user = user_to_supply(json_at(services, i), json_at(part_of(planned, "services"), i), provider);
        if (name_account(name, user, account))
            failed = json_set_string(json_ensure_object(decision, "users"), name, user);
    }
    return failed;
}

static int add_port(json_object *ports, json_object *port)
{
    return port && !json_has(ports, port) && json_add(ports, json_ref(port));
}

/* A topology tells the ports of its own services. These are the ports of what the core has added. */
static int list_ports(json_object *ports, json_object *shipment, json_object *balancer)
{
    int failed = !ports || add_port(ports, json_get(shipment, "port")) ||
                 json_add_missing(ports, json_get_array(json_get(shipment, "overlap"), "ports"));
    if (failed || !shipment_has_gateway(shipment))
        return failed;
    AUTO_JSON json_object *check = json_object_new_int64(json_get_int(balancer, "check_port", GATEWAY_CHECK_PORT));
    json_object *routes = json_get_array(balancer, "ports");
    failed = !check || add_port(ports, check);
    json_each_while(routes, route, !failed)
        failed = add_port(ports, json_get(route, "node_port"));
    return failed;
}

/* A new port of a shipment must not replace the node, so the list changes only together with the services. */
static int decide_ports(json_object *decision, json_object *node, json_object *earlier, json_object *balancer)
{
    json_object *former = json_get(json_get(earlier, MEMBER), "ports");
    if (former && json_equal(part_of(node, "services"), part_of(earlier, "services")))
        return json_set(decision, "ports", json_ref(former));
    return shipment_of(node) && list_ports(json_set_new_array(decision, "ports"), shipment_of(node), balancer);
}

/* A part that is deployed keeps its form, so that neither a new core nor a provider's new promise touches a node. */
static bool must_be_explicit(json_object *node, json_object *earlier, const char *part, const struct plugin *provider)
{
    if (is_explicit(earlier, part))
        return true;
    return json_count(part_of(node, part)) && !json_get_bool(provider->description, "plain_bootstraps", false) &&
           !json_equal(part_of(node, part), part_of(earlier, part));
}

static int decide_node(json_object *node, json_object *planned, json_object *earlier, json_object *balancer,
                       const struct plugin *provider)
{
    json_object_object_del(node, MEMBER);
    if (must_be_explicit(node, earlier, "commands", provider) &&
        json_set_bool(json_ensure_object(node, MEMBER), "commands", true))
        return MEMORIES_NO_MEMORY;
    if (!must_be_explicit(node, earlier, "services", provider))
        return 0;
    json_object *decision = json_ensure_object(node, MEMBER);
    return json_set_bool(decision, "services", true) || decide_accounts(decision, node, planned, provider) ||
           decide_ports(decision, node, earlier, balancer);
}

int explicit_decide(json_object *spec, json_object *planned, json_object *earlier, json_object *replaced,
                    const struct plugin *provider)
{
    AUTO_JSON json_object *before = json_index(json_get_array(earlier, "nodes"), "name");
    json_object *nodes = json_get_array(spec, "nodes");
    int failed = !before;
    json_each_string_while(replaced, node, !failed)
        json_object_object_del(before, node);
    for (size_t i = 0; !failed && i < json_count(nodes); i++) {
        json_object *node = json_at(nodes, i);
        failed =
            decide_node(node, json_at(json_get(planned, "nodes"), i), json_get(before, json_get_string(node, "name")),
                        json_get(spec, "load_balancer"), provider);
    }
    return failed ? MEMORIES_NO_MEMORY : 0;
}

int explicit_copy(json_object *spec, json_object *from)
{
    AUTO_JSON json_object *others = json_index(json_get_array(from, "nodes"), "name");
    int failed = !others;
    json_each_while(json_get_array(spec, "nodes"), node, !failed)
        failed = json_take_members(node, json_get(others, json_get_string(node, "name")),
                                   (const char *const[]){ MEMBER, NULL });
    return failed ? MEMORIES_NO_MEMORY : 0;
}

json_object *explicit_without(json_object *spec)
{
    json_object *copy = json_copy(spec), *nodes = json_get_array(copy, "nodes");
    json_each(nodes, node)
        json_object_object_del(node, MEMBER);
    return copy;
}

bool explicit_has_any(json_object *spec)
{
    return json_find_having(json_get_array(spec, "nodes"), MEMBER);
}

/* ---- Rewriting ---- */

/* Adds `sh -c SCRIPT memories ARGUMENT…`. arguments: the last one is NULL. */
static int add_script(json_object *words, const char *script, const char *const *arguments)
{
    int failed = json_add_string(words, "sh") || json_add_string(words, "-c") || json_add_string(words, script) ||
                 json_add_string(words, "memories");
    for (; !failed && *arguments; arguments++)
        failed = json_add_string(words, *arguments);
    return failed;
}

/* Appends an empty command to a node's bootstrap. NULL without memory. */
static json_object *add_command(json_object *node)
{
    json_object *words = json_object_new_array();
    return json_add(json_ensure_array(json_get(node, "bootstrap"), "commands"), words) ? NULL : words;
}

static size_t count_sharing_accounts(json_object *services)
{
    size_t count = 0;
    json_each(services, service)
        count +=
            json_get(service, "user") && !json_says(service, "user", "root") && !json_get_bool(service, "apart", false);
    return count;
}

static int rewrite_commands(json_object *node)
{
    AUTO_JSON json_object *planned = json_ref(part_of(node, "commands"));
    int failed = !json_set_new_array(json_get(node, "bootstrap"), "commands");
    for (size_t i = 0; !failed && i < json_count(planned); i++) {
        json_object *words = add_command(node);
        failed = add_script(words, start_command, (const char *const[]){ "%d", "%l", NULL }) ||
                 json_add_all(words, json_at(planned, i));
    }
    if (failed || !json_count(planned) || count_sharing_accounts(part_of(node, "services")) < 2)
        return failed;
    return add_script(add_command(node), share_data, (const char *const[]){ "%d", NULL });
}

static int add_modes(json_object *files)
{
    int failed = 0;
    json_each_while(files, file, !failed)
        if (!json_get(file, "mode"))
            failed = json_set_string(file, "mode", json_get(file, "secret") ? "0600" : "0644");
    return failed;
}

/* file: it has a mode. */
static bool may_read(json_object *service, json_object *file)
{
    const char *path = json_get_string(file, "path"), *owner = json_get_string(file, "service");
    if (!text_begins_with(path, "%c/") || text_begins_with(path, SHIPMENT_PRIVATE))
        return false;
    if (strtol(json_get_string(file, "mode"), NULL, 8) & 04)
        return true;
    return owner ? json_says(service, "name", owner) : !json_get_bool(service, "apart", false);
}

/* The account is created by a command, because the receiver looks for it before the service may have started. */
static int supply_account(json_object *words, json_object *node, json_object *service, const char *account)
{
    json_object *files = part_of(node, "files");
    const char *capabilities = json_get_bool(service, "low_ports", false) ? "+net_bind_service" : "-all";
    const char *data = json_get_bool(service, "apart", false) ? "" : "%d";
    int failed = add_script(add_command(node), create_account, (const char *const[]){ account, NULL }) ||
                 add_script(words, enter_account, (const char *const[]){ account, capabilities, "%c", data, NULL });
    json_each_while(files, file, !failed)
        if (may_read(service, file))
            failed = json_add_string(words, json_get_string(file, "path"));
    json_object_object_del(service, "user");
    return failed || json_add_string(words, "--");
}

/* A shell may drop a variable such as "discovery.type". */
static bool has_odd_variable(json_object *service)
{
    static const char plain[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz_0123456789";
    json_each_member(json_get(service, "environment"), name, value) {
        if (value && (name[strspn(name, plain)] || isdigit((unsigned char)*name)))
            return true;
    }
    return false;
}

static int add_start(json_object *words, json_object *node, json_object *service, bool is_isolated)
{
    bool is_apart = json_get_bool(service, "apart", false);
    const char *data = is_apart ? "/" : "%d", *logs = is_apart ? "/" : "%l";
    if (!has_odd_variable(service))
        return add_script(words, start_service, (const char *const[]){ data, logs, NULL }) ||
               (is_isolated &&
                add_script(words, take_name, (const char *const[]){ json_get_string(node, "name"), NULL }));
    return add_script(add_command(node), start_command, (const char *const[]){ data, logs, "true", NULL }) ||
           json_add_string(words, "env") || json_add_string(words, "-C") || json_add_string(words, data);
}

static int rewrite_service(json_object *node, json_object *service, bool is_isolated)
{
    char account[ACCOUNT_BYTES];
    const char *name = json_get_string(service, "name");
    const char *user = json_get_string(json_get(json_get(node, MEMBER), "users"), name);
    AUTO_JSON json_object *planned = json_ref(json_get_array(service, "command"));
    json_object *words = json_set_new_array(service, "command");
    return add_start(words, node, service, is_isolated) ||
           (name_account(name, user, account) &&
            (supply_account(words, node, service, account) || shipment_rename_user(node, name, user))) ||
           json_add_all(words, planned) ||
           json_set_string(json_ensure_object(service, "environment"), DATA_VARIABLE, "%d");
}

/* A low port in `ports` lets each account listen on such ports, unless its service says otherwise. The gateway's ports
 * must not give that right to the application. */
static int add_ports(json_object *node)
{
    json_object *added = json_get(json_get(node, MEMBER), "ports"), *services = part_of(node, "services");
    bool must_deny =
        json_has_int_below(added, IPPORT_RESERVED) && !json_has_int_below(part_of(node, "ports"), IPPORT_RESERVED);
    int failed = 0;
    json_each_while(services, service, must_deny && !failed)
        if (!json_get(service, "low_ports"))
            failed = json_set_bool(service, "low_ports", false);
    return failed || (added && json_add_missing(json_ensure_array(json_get(node, "bootstrap"), "ports"), added));
}

static int rewrite_node(json_object *node, json_object *spec)
{
    int failed = is_explicit(node, "commands") && rewrite_commands(node);
    if (is_explicit(node, "services")) {
        json_object *services = part_of(node, "services");
        failed = failed || add_modes(part_of(node, "files")) || add_ports(node);
        json_each_while(services, service, !failed)
            failed = rewrite_service(node, service, json_get_bool(spec, "isolated", false));
    }
    json_object_object_del(node, MEMBER);
    return failed;
}

json_object *explicit_apply(json_object *spec)
{
    if (!explicit_has_any(spec))
        return json_ref(spec);
    AUTO_JSON json_object *copy = json_copy(spec);
    json_each(json_get_array(copy, "nodes"), node)
        if (rewrite_node(node, copy))
            return NULL;
    return STEAL(copy);
}

/* ---- Logins ---- */

int explicit_add_login_words(json_object *words, json_object *node, const char **service)
{
    json_object *services = is_explicit(node, "services") ? part_of(node, "services") : NULL;
    for (size_t i = 0; !*service && i < json_count(services); i++)
        if (!json_first_entry(json_get(json_at(services, i), "environment")))
            *service = json_get_string(json_at(services, i), "name");
    return services && *service && add_script(words, start_login, (const char *const[]){ NULL });
}
