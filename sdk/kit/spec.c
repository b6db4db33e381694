/* spec.c - the frame of a spec, its nodes and their machines, see spec.h; the network is in spec_network.c */
#include "sdk/kit/spec.h"

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/variadic.h"
#include "sdk/kit/balancer.h"

/* The keys that describe a machine, in the words of all clouds. Each provider reads those that it knows. */
static const char *const machine_keys[] = {
    "instance_type", "machine_type", "vm_size", "region", "location", "zone", "storage", "storage_size",
};

int32_t spec_begin(struct spec *spec, struct memories_call *call, const char *request, const char *topology)
{
    *spec = (struct spec){ .call = call };
    spec->request = plugin_parse(call, request, "request of plan");
    if (!spec->request)
        return MEMORIES_INTERNAL;
    spec->config = json_get_object(spec->request, "config");
    spec->deployment = json_get_string(spec->request, "deployment");
    if (!spec->deployment)
        return plugin_fail(call, MEMORIES_INTERNAL, NULL, NULL,
                           "the request to the topology's `plan` callback specifies no deployment");
    spec->document = json_object_new_object();
    spec->failed |= json_fill(spec->document, JSON_INT("version", DOCUMENT_VERSION), JSON_TEXT("topology", topology));
    spec->failed |= json_set(spec->document, "network", NULL); /* keeps the place: documents are read by people too */
    spec->nodes = json_set_new_array(spec->document, "nodes");
    spec->warnings = json_object_new_array();
    return MEMORIES_OK;
}

void spec_release(struct spec *spec)
{
    json_object_put(spec->request);
    json_object_put(spec->document);
    json_object_put(spec->warnings);
}

static int copy_member(json_object *to, const char *key, json_object *first, json_object *second)
{
    json_object *value = json_get(first, key);
    if (!value)
        value = json_get(second, key);
    return json_set_optional_ref(to, key, value);
}

json_object *spec_add_node(struct spec *spec, const char *name, const char *role, json_object *node_spec)
{
    json_object *node = json_add_new_object(spec->nodes);
    spec->failed |= name ? json_set_string(node, "name", name) : MEMORIES_NO_MEMORY;
    spec->failed |= json_set_string(node, "role", role);
    json_object *machine = json_set_new_object(node, "machine");
    for (size_t i = 0; i < ARRAY_COUNT(machine_keys); i++)
        spec->failed |= copy_member(machine, machine_keys[i], node_spec, spec->config);
    spec->failed |= copy_member(node, "hardware", node_spec, spec->config);
    spec->failed |= json_fill(node, JSON_TEXT("subnet", spec->subnet), JSON_BOOL("public_ip", spec->public_ip));
    return json_set_new_object(node, "bootstrap");
}

/* A new entry of a list in the last node's bootstrap, with its first member. */
static json_object *add_entry(struct spec *spec, const char *list, const char *key, const char *value)
{
    json_object *bootstrap = json_get(json_at(spec->nodes, json_count(spec->nodes) - 1), "bootstrap");
    json_object *entry = json_add_new_object(json_ensure_array(bootstrap, list));
    spec->failed |= !value || json_set_string(entry, key, value);
    return entry;
}

json_object *memories_kit_spec_add_package(struct spec *spec, const char *name, const char *command)
{
    json_object *package = add_entry(spec, "packages", "name", name);
    SPEC_ADD_WORDS(spec, json_set_new_array(package, "commands"), command);
    return package;
}

json_object *memories_kit_spec_add_file(struct spec *spec, const char *path, const char *content)
{
    json_object *file = add_entry(spec, "files", "path", path);
    struct buffer literal = plugin_buffer(spec->call);
    for (const char *at = content; at && *at; at++)
        buffer_add_bytes(&literal, *at == '%' ? "%%" : at, *at == '%' ? 2 : 1);
    spec->failed |= !content || !buffer_text(&literal) || json_set_string(file, "content", buffer_text(&literal));
    return file;
}

json_object *memories_kit_spec_add_secret_file(struct spec *spec, const char *path, const char *reference)
{
    json_object *file = add_entry(spec, "files", "path", path);
    spec->failed |= !reference || json_set_string(file, "secret", reference) || json_set_string(file, "mode", "0600");
    return file;
}

json_object *memories_kit_spec_add_service(struct spec *spec, const char *name, const char *const *words)
{
    json_object *service = add_entry(spec, "services", "name", name), *command = json_set_new_array(service, "command");
    for (; *words; words++)
        spec->failed |= json_add_string(command, *words);
    spec->failed |= json_set_string(service, "restart", "always");
    spec_set_user(spec, service, NULL);
    return service;
}

void spec_add_data(struct spec *spec, const char *place)
{
    json_object *node = json_at(spec->nodes, json_count(spec->nodes) - 1);
    spec->failed |= json_add_string(json_ensure_array(node, "data"), place);
}

void spec_keep_data(struct spec *spec)
{
    spec->failed |= json_set_bool(json_at(spec->nodes, json_count(spec->nodes) - 1), "lasting_data", true);
}

void spec_expect_clients(struct spec *spec)
{
    if (spec->static_ips)
        spec->failed |= json_set_bool(json_at(spec->nodes, json_count(spec->nodes) - 1), "static_ip", true);
}

void spec_limit_certificate(struct spec *spec)
{
    spec->failed |= json_set_string(json_at(spec->nodes, json_count(spec->nodes) - 1), "certificate_use", "server");
}

/* Without a configured user the spec names only a default, so that services which an earlier version has deployed as
 * root stay root. */
void spec_set_user(struct spec *spec, json_object *service, json_object *from)
{
    const char *user = json_get_string(from, "user");
    spec->failed |= json_set_string(service, user ? "user" : "default_user", user ? user : "own");
}

void spec_require_isolation(struct spec *spec)
{
    spec->failed |= json_set_bool(spec->document, "isolated", true);
}

int64_t spec_revision(struct spec *spec, int64_t latest)
{
    int64_t asked = json_get_int(spec->request, "revision", latest), revision = asked < latest ? asked : latest;
    if (revision)
        spec->failed |= json_set_int(spec->document, "revision", revision);
    return revision;
}

void spec_add_words(struct spec *spec, json_object *array, const char *const *words, size_t count)
{
    for (size_t i = 0; i < count; i++)
        spec->failed |= json_add_string(array, words[i]);
}

void spec_warn(struct spec *spec, const char *format, ...)
{
    char text[512];
    VARIADIC_WRITE(text, sizeof text, format);
    spec->failed |= json_add_string(spec->warnings, text);
}

const char *spec_log_level(const struct spec *spec)
{
    const char *level = json_get_string(json_get_object(spec->config, "logging"), "level");
    return !level ? "info" : !strcmp(level, "warning") ? "warn" : level;
}

int32_t spec_finish(struct spec *spec)
{
    balancer_introduce_peers(spec);
    if (json_get(json_get(spec->config, "network"), "acme") &&
        !json_get(json_get(spec->document, "load_balancer"), "acme"))
        spec_warn(spec, "network.acme has no effect: no host name in network.domain or network.sites needs a "
                        "certificate to be ordered");
    spec->failed |= copy_member(spec->document, "monitoring", spec->config, NULL);
    spec->failed |= copy_member(spec->document, "logging", spec->config, NULL);
    spec->failed |= json_set(spec->document, "warnings", json_ref(spec->warnings));
    return plugin_result(spec->call, spec->failed ? NULL : STEAL(spec->document));
}
