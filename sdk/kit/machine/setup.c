/* setup.c - the files that make a machine a node, see setup.h */
#include "sdk/kit/machine/setup.h"

#include <string.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "sdk/kit/machine/accounts.h"
#include "sdk/kit/machine/script.h"
#include "sdk/kit/quote.h"

/* Those that add_own_files may add. */
#define OWN_FILES_MAX 10

extern const char script_memory_guard[], script_gpu[];

/* memories_server.py and short_stand_in.py: packages that no distribution has come as a file. */
extern const char script_memories_server[], script_short_stand_in[];
static const struct {
    const char *package, *path, *content, *short_stand_in;
} own_packages[] = {
    { "memories-server", "/usr/local/bin/memories-server", script_memories_server, script_short_stand_in },
};

/* The spec's schema sees to it that there is one. */
const char *setup_name_of(json_object *element)
{
    return json_get_string_or(element, "name", "");
}

bool setup_brings(const char *package)
{
    return ARRAY_FIND(own_packages, ARRAY_COUNT(own_packages), package, package);
}

bool setup_has_docker(json_object *bootstrap)
{
    json_each(json_get_array(bootstrap, "packages"), package)
        if (!strcmp(setup_name_of(package), "docker.io"))
            return true;
    return false;
}

/* Replaces %r in all strings of a value. The other specifiers stay, also %%. */
static int put_access_address(struct memories_call *call, json_object *value, const char *address)
{
    int failed = 0;
    json_each(value, element)
        failed |= put_access_address(call, element, address);
    json_each_member(value, name, member)
        failed |= put_access_address(call, member, address);
    if (!json_object_is_type(value, json_type_string) || !strstr(json_object_get_string(value), "%r"))
        return failed;
    struct buffer text = plugin_buffer(call);
    for (const char *at = json_object_get_string(value); *at;) {
        size_t length = at[0] == '%' && at[1] ? 2 : 1;
        if (length == 2 && at[1] == 'r')
            buffer_add(&text, address);
        else
            buffer_add_bytes(&text, at, length);
        at += length;
    }
    const char *whole = buffer_text(&text);
    return whole && json_object_set_string(value, whole) ? 0 : MEMORIES_NO_MEMORY;
}

json_object *setup_resolve(struct memories_call *call, json_object *bootstrap, const char *access_address)
{
    if (!bootstrap)
        return json_object_new_object();
    if (!access_address)
        return json_ref(bootstrap);
    AUTO_JSON json_object *copy = NULL;
    if (json_object_deep_copy(bootstrap, &copy, NULL) || put_access_address(call, copy, access_address))
        return NULL;
    return STEAL(copy);
}

/* ---- The files ---- */

/* What grows for ever fills the disk. Where services may write beside their logs, logrotate wants to be told who it is.
 */
static const char *logrotate(struct memories_call *call, const struct layout *layout, json_object *services)
{
    bool has_users = json_find_having(services, "user");
    return plugin_format(call,
                         "%s/*.log {\n    size 10M\n    rotate 3\n    copytruncate\n"
                         "    missingok\n    notifempty\n%s}\n",
                         layout->logs, has_users ? "    su root root\n" : "");
}

/* References are "secret:node/node1/key", "secret:node/node1/certificate". */
static bool is_certificate(json_object *file)
{
    const char *secret = json_get_string(file, "secret"), *slash = secret ? strrchr(secret, '/') : NULL;
    return slash && !strcmp(slash, "/certificate");
}

/* A path or a content of NULL, for want of memory, is noticed in the end. */
static void add(struct setup_files *list, const char *path, const char *content, const char *mode)
{
    list->files[list->count++] = (struct linux_file){ .path = path, .content = content, .mode = mode };
}

/* The content stands there, or is a secret, which is asked for now. */
static int32_t add_asked_file(const struct setup *setup, struct setup_files *list, json_object *file)
{
    struct memories_call *call = setup->call;
    const char *secret = json_get_string(file, "secret"), *mode = json_get_string(file, "mode");
    const char *content = json_get_string(file, "content");
    if (!secret)
        content = layout_expand(call, setup->layout, content ? content : "");
    else if (setup->config->stand_in)
        content = setup->config->stand_in(call, secret);
    else if (!(content = plugin_host->secret(call, secret, NULL)))
        return MEMORIES_NOT_FOUND; /* the host has told why */
    if (!mode)
        mode = secret ? "0600" : "0644";
    add(list, layout_expand(call, setup->layout, json_get_string(file, "path")), content, mode);
    return MEMORIES_OK;
}

static void add_units(const struct setup *setup, struct setup_files *list, json_object *services)
{
    const struct cloud_config *config = setup->config;
    json_each(services, service)
        add(list, layout_unit_path(setup->call, setup->layout, setup_name_of(service)),
            setup_service_unit(setup->call, setup->layout, config->bootstrap, service, config->find_data_disk), "0644");
    json_each_while(services, service, layout_hides_variables(setup->layout))
        add(list, layout_variables_path(setup->call, setup->layout, setup_name_of(service)),
            setup_service_variables(setup->call, setup->layout, service), "0600");
}

/* Such a service is a launcher, whose command has the stand-in's behind the service's name
 * (docs/internals/shipping.md). */
static bool is_stand_in(json_object *bootstrap, const char *program)
{
    json_object *command = json_get(json_find(json_get_array(bootstrap, "services"), "name", program), "command");
    for (size_t i = 0; i + 3 < json_count(command); i++)
        if (text_equals(json_string_at(command, i), "launch"))
            return text_equals(json_string_at(command, i + 3), program);
    return false;
}

static void add_packages(struct setup_files *list, const struct cloud_config *config, json_object *packages)
{
    for (size_t i = 0; i < ARRAY_COUNT(own_packages); i++) {
        const char *name = own_packages[i].package;
        bool is_short = config->has_short_stand_in && is_stand_in(config->bootstrap, name);
        if (json_find(packages, "name", name))
            add(list, own_packages[i].path, is_short ? own_packages[i].short_stand_in : own_packages[i].content,
                "0755");
    }
}

static void add_script(const struct setup *setup, struct setup_files *list, const char *name, const char *content)
{
    add(list, plugin_format(setup->call, "%s/%s", setup->layout->scripts, name), content, "0755");
}

static void add_own_files(const struct setup *setup, struct setup_files *list, json_object *services)
{
    struct memories_call *call = setup->call;
    const struct layout *layout = setup->layout;
    json_object *bootstrap = setup->config->bootstrap;
    if (setup_accounts_count(layout, services))
        add_script(setup, list, "accounts", setup_accounts_script(call, layout, bootstrap));
    add(list, plugin_format(call, "/etc/logrotate.d/%s", layout->stem), logrotate(call, layout, services), "0644");
    add(list, plugin_format(call, "/etc/needrestart/conf.d/%s.conf", layout->stem),
        setup_service_exemptions(call, layout, services), "0644");
    if (!setup->is_guest && !setup->config->is_compact)
        add(list, UNIT_DIRECTORY "/cloud-init-local.service.d/memories.conf",
            "[Service]\nExecStartPre=-rm -f " BOOT_RESERVE "\n", "0644");
    if (setup_needs_guard(setup->config))
        add_script(setup, list, GUARD_SCRIPT_NAME, script_memory_guard);
    if (setup->config->has_gpu)
        add(list, GPU_SCRIPT, script_gpu, "0644");
    add(list, layout_unit_path(call, layout, "bootstrap"), setup_script_unit(setup), "0644");
    if (setup->config->is_taken) /* the script has the commands */
        return;
    add_script(setup, list, "bootstrap", setup_script(setup));
    if (setup->config->may_forget)
        add(list, KEEP_SCRIPT, setup_keep_script(call, json_get_array(bootstrap, "files"), services), "0755");
    if (setup->is_guest)
        add_script(setup, list, "guest", setup_guest_script(call, layout));
}

int32_t setup_list_files(const struct setup *setup, struct setup_files *list)
{
    const struct cloud_config *config = setup->config;
    json_object *files = json_get_array(config->bootstrap, "files");
    json_object *services = json_get_array(config->bootstrap, "services");
    json_object *packages = json_get_array(config->bootstrap, "packages");
    size_t most =
        json_count(files) + 2 * json_count(services) + json_count(packages) + config->file_count + OWN_FILES_MAX;
    *list = (struct setup_files){ .files = plugin_allocate(setup->call, most * sizeof *list->files) };
    if (!list->files)
        return plugin_no_memory(setup->call);
    json_each(files, file) {
        if (config->is_taken && !is_certificate(file))
            continue;
        int32_t code = add_asked_file(setup, list, file);
        if (code)
            return code;
    }
    if (!config->is_taken) /* passwords may stand in arguments and variables */
        add_units(setup, list, services);
    add_packages(list, config, packages);
    for (size_t i = 0; i < config->file_count; i++)
        add(list, config->files[i].path, config->files[i].content,
            config->files[i].mode ? config->files[i].mode : "0644");
    add_own_files(setup, list, services);
    for (size_t i = 0; i < list->count; i++)
        if (!list->files[i].path || !list->files[i].content)
            return plugin_no_memory(setup->call);
    return MEMORIES_OK;
}

/* ---- What root runs on a node for `enter` ---- */

/* The words after these run with the service's variables. */
static int add_variables(struct memories_call *call, const struct layout *layout, const char *service,
                         json_object *words)
{
    if (layout_hides_variables(layout))
        return json_add_string(words, "sh") || json_add_string(words, "-ac") ||
               json_add_string(words, "command . \"$0\" || exit 127; exec \"$@\"") ||
               json_add_string(words, layout_variables_path(call, layout, service));
    return json_add_string(words, "bash") || json_add_string(words, "-c") ||
           json_add_string(words, quote_unit_variables) ||
           json_add_string(words, layout_unit_path(call, layout, service));
}

int setup_enter(struct memories_call *call, const struct layout *layout, json_object *request, json_object *words)
{
    const char *restarted = json_get_string(request, "restart"), *service = json_get_string(request, "service");
    json_object *command = json_get_array(request, "command");
    if (restarted)
        return json_add_string(words, "systemctl") || json_add_string(words, "restart") ||
               json_add_string(words, "--") ||
               json_add_string(words, plugin_format(call, "%s-%s.service", layout->stem, restarted));
    return (service && add_variables(call, layout, service, words)) || json_add_all(words, command);
}
