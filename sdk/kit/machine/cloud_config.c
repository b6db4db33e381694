/* cloud_config.c - a node's bootstrap as "#cloud-config", see cloud_config.h */
#include "sdk/kit/machine/cloud_config.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "sdk/kit/machine/minify.h"
#include "sdk/kit/machine/script.h"
#include "sdk/kit/quote.h"

static void add_files(struct buffer *text, const struct setup_files *list)
{
    for (size_t i = 0; i < list->count; i++) {
        buffer_add(text, i ? ", {\"path\": " : "{\"path\": ");
        quote_json(text, list->files[i].path);
        buffer_add(text, ", \"permissions\": ");
        quote_json(text, list->files[i].mode);
        buffer_add(text, ", \"content\": ");
        quote_json(text, list->files[i].content);
        buffer_add(text, "}");
    }
}

static void add_boot_command(struct buffer *text, const char *script)
{
    text->failed |= !script;
    buffer_add(text, "[\"sh\", \"-c\", ");
    quote_json(text, script ? script : "");
    buffer_add(text, "]");
}

/* For sh -c, with the account and its key. Images may refuse root, and a cloud's agent rewrites the keys of the
 * accounts that it knows. The key is in /run, so that it lasts only while the user data name it. The number is one that
 * useradd and systemd give to nobody, so that all other accounts keep theirs. */
static const char login_script[] =
    "umask 022; id $0 >/dev/null 2>&1 || useradd -rN -u 60900 -K SYS_UID_MAX=60900 -d /run/$0 -p '*' $0; mkdir -p "
    "/run/$0/.ssh; "
    "echo \"$1\" >/run/$0/.ssh/authorized_keys; umask 337; echo \"$0 ALL=NOPASSWD:ALL\" >/etc/sudoers.d/$0";
#define LOGIN_KEY_WORD 4

/* It is the first command of each boot: a node whose other commands fail can still be looked into. */
static void add_login_command(struct buffer *text, const char *user, const char *key)
{
    buffer_add(text, "[\"sh\", \"-c\", ");
    quote_json(text, login_script);
    buffer_add(text, ", ");
    quote_json(text, user ? user : "");
    buffer_add(text, ", ");
    quote_json(text, key);
    buffer_add(text, "], ");
}

/* prepare: the script that prepares each boot. login_key: NULL if the bootstrap has no "login". */
static const char *render(struct memories_call *call, const struct cloud_config *config, const struct setup_files *list,
                          const char *prepare, const char *login_key)
{
    struct buffer text = plugin_buffer(call);
    buffer_add(&text, "#cloud-config\n{");
    if (config->names) {
        buffer_add(&text, "\"preserve_hostname\": true");
    } else {
        buffer_add(&text, "\"hostname\": ");
        quote_json(&text, config->hostname);
        buffer_add(&text, ", \"manage_etc_hosts\": \"localhost\"");
    }
    if (config->swap_bytes)
        buffer_printf(&text, ", \"swap\": {\"filename\": \"/swapfile\", \"size\": %lld, \"maxsize\": %lld}",
                      (long long)config->swap_bytes, (long long)config->swap_bytes);
    buffer_add(&text, ", \"write_files\": ["); /* their scripts come last, and are compressed with those that follow */
    add_files(&text, list);
    buffer_add(&text, "], \"bootcmd\": [");
    if (login_key)
        add_login_command(&text, json_get_string(json_get(config->bootstrap, "login"), "user"), login_key);
    add_boot_command(&text, cloud_boot_name(call, config));
    buffer_add(&text, ", ");
    add_boot_command(&text, prepare);
    buffer_add(&text,
               "], \"runcmd\": [[\"systemctl\", \"daemon-reload\"], [\"systemctl\", \"enable\", "
               "\"" CLOUD_SCRIPT_UNIT "\"], [\"systemctl\", \"start\", \"--no-block\", \"" CLOUD_SCRIPT_UNIT "\"]]}\n");
    return buffer_text(&text);
}

int32_t cloud_config_render(struct memories_call *call, const struct cloud_config *config, const char **text)
{
    AUTO_JSON json_object *bootstrap = setup_resolve(call, config->bootstrap, config->access_address);
    if (!bootstrap)
        return plugin_no_memory(call);
    struct cloud_config resolved = *config;
    resolved.bootstrap = bootstrap;
    const struct setup setup = { .call = call, .layout = &layout_default, .config = &resolved };
    struct setup_files list;
    int32_t code = setup_list_files(&setup, &list);
    if (code)
        return code;

    const char *prepare = cloud_boot_prepare(call, &resolved);
    if (config->has_short_stand_in && !setup_minify(&setup, &list, &prepare))
        return plugin_no_memory(call);

    const char *reference = json_get_string(json_get(bootstrap, "login"), "secret"), *login_key = NULL;
    if (reference)
        login_key = config->stand_in ? config->stand_in(call, reference) : plugin_host->secret(call, reference, NULL);
    if (reference && !login_key)
        return config->stand_in ? plugin_no_memory(call) : MEMORIES_NOT_FOUND; /* the host has told why */
    *text = render(call, &resolved, &list, prepare, login_key);
    return *text ? MEMORIES_OK : plugin_no_memory(call);
}

static const char *disk_finder(struct memories_call *call, const char *device)
{
    struct buffer text = plugin_buffer(call);
    buffer_add(&text, "find_data_disk() { printf '%s\\n' ");
    quote_shell(&text, device);
    buffer_add(&text, "; }");
    return buffer_text(&text);
}

int32_t linux_cloud_config(struct memories_call *call, const struct linux_node *node, const char **text)
{
    if (!node->hostname || node->layout)
        return plugin_fail(call, MEMORIES_INVALID, NULL, NULL,
                           "linux_cloud_config() requires the node's field `hostname`, and does not accept the field "
                           "`layout`");
    if (node->metadata && (!strchr(node->metadata, ':') || node->metadata[strspn(node->metadata, "0123456789.:")]))
        return plugin_fail(call, MEMORIES_INVALID, NULL, NULL, "\"%s\" is not an IPv4 address with a port",
                           node->metadata);
    const struct cloud_config config = {
        .hostname = node->hostname,
        .bootstrap = node->bootstrap,
        .access_address = node->access_address,
        .find_data_disk = node->data_device ? disk_finder(call, node->data_device) : NULL,
        .closed = node->metadata,
        .installs_logrotate = true,
        .first = node->at_boot,
        .files = node->files,
        .file_count = node->file_count,
    };
    if (node->data_device && !config.find_data_disk)
        return plugin_no_memory(call);
    return cloud_config_render(call, &config, text);
}

/* A part of the bootstrap that may well be what is too large. */
static void tell_large(struct buffer *text, const char *kind, const char *name, size_t bytes)
{
    if (bytes >= 512)
        buffer_printf(text, "%s%s%s (%zu bytes)", text->length ? ", " : "", kind, name ? name : "?", bytes);
}

const char *cloud_config_large_parts(struct memories_call *call, const struct cloud_config *config)
{
    struct buffer text = plugin_buffer(call);
    json_object *commands = json_get_array(config->bootstrap, "commands");
    json_object *services = json_get_array(config->bootstrap, "services");
    json_each(json_get_array(config->bootstrap, "files"), file) {
        const char *content = json_get_string(file, "content");
        tell_large(&text, "", json_get_string(file, "path"), content ? strlen(content) : 0);
    }
    for (size_t i = 0; i < json_count(commands); i++)
        tell_large(&text, "command ", SHORT_TEXT(32, "%zu", i + 1),
                   strlen(json_object_to_json_string(json_at(commands, i))));
    json_each(services, service)
        tell_large(&text, "service ", setup_name_of(service), strlen(json_object_to_json_string(service)));
    for (size_t i = 0; i < config->file_count; i++)
        tell_large(&text, "", config->files[i].path, strlen(config->files[i].content));
    return buffer_text(&text);
}

/* ---- Back ---- */

static const char *content_of(json_object *written, const char *path)
{
    return path ? json_get_string(json_find(written, "path", path), "content") : NULL;
}

int cloud_config_secrets(struct memories_call *call, const char *text, json_object *bootstrap, json_object *secrets)
{
    static const char head[] = "#cloud-config\n";
    json_object *files = json_get_array(bootstrap, "files");
    if (strncmp(text, head, strlen(head)) != 0)
        return 0;
    AUTO_JSON json_object *document = json_tokener_parse(text + strlen(head));
    json_object *written = json_get_array(document, "write_files");
    const char *login_key = json_string_at(json_at(json_get_array(document, "bootcmd"), 0), LOGIN_KEY_WORD);
    int failed = login_key ? json_set_string(secrets, "secret:login/public_key", login_key) : 0;
    json_each(files, file) {
        const char *secret = json_get_string(file, "secret");
        const char *path = secret ? layout_expand(call, &layout_default, json_get_string(file, "path")) : NULL;
        const char *content = content_of(written, path);
        failed |= secret && !path;
        failed |= json_set_optional_string(secrets, secret, content);
    }
    return failed;
}
