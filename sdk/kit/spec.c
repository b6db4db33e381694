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
        return plugin_fail(call, MEMORIES_INTERNAL, NULL, NULL, "the request of plan names no deployment");
    spec->document = json_object_new_object();
    spec->failed |= json_set_int(spec->document, "version", DOCUMENT_VERSION);
    spec->failed |= json_set_string(spec->document, "topology", topology);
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
    spec->failed |= json_set_string(node, "subnet", spec->subnet);
    spec->failed |= json_set_bool(node, "public_ip", spec->public_ip);
    return json_set_new_object(node, "bootstrap");
}

void spec_add_data(struct spec *spec, const char *place)
{
    json_object *node = json_at(spec->nodes, json_count(spec->nodes) - 1);
    json_object *data = json_get_array(node, "data");
    spec->failed |= json_add_string(data ? data : json_set_new_array(node, "data"), place);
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
        spec_warn(spec, "network.acme has no effect: no name of network.domain or network.sites needs a certificate");
    spec->failed |= copy_member(spec->document, "monitoring", spec->config, NULL);
    spec->failed |= copy_member(spec->document, "logging", spec->config, NULL);
    spec->failed |= json_set(spec->document, "warnings", json_ref(spec->warnings));
    return plugin_result(spec->call, spec->failed ? NULL : STEAL(spec->document));
}
