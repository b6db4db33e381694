/*
 * builtin.c - the images of server and gateways, and the worker's folder: the installation may have one for each CPU
 *
 * A service has one image on all of its nodes. Which of the installed ones that is belongs to what is pinned:
 *
 *     {"image_id": "sha256:…", "architecture": "arm64", "haproxy": "node"}
 *
 * Without "architecture" it is the one for this machine. An image for another processor has no HAProxy: the nodes
 * install their distribution's, and the containers get the node's /usr, read-only. So it is with lego and the roots.
 */
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "common/product/architecture.h"
#include "common/product/packages.h"
#include "common/product/sites.h"
#include "plugins/topologies/swarmed/gateways/gateways.h"
#include "plugins/topologies/swarmed/images/images.h"
#include "plugins/topologies/swarmed/services/services.h"

/* server/image.sh sets it. */
#define LABEL_HAPROXY "memories.haproxy"

static json_object *pinned_in(json_object *document, json_object *service)
{
    return json_get_object(json_get(document, "pinned"), json_get_string(service, "name"));
}

/* The call that pins has what is to stay beside its spec, and else the nodes' architecture. */
static const char *architecture_for(json_object *request, json_object *service)
{
    if (!json_get_bool(request, "pin", false))
        return json_get_string(pinned_in(json_get(request, "spec"), service), "architecture");
    json_object *kept = pinned_in(request, service);
    return json_get_string(kept ? kept : request, "architecture");
}

const char *builtin_path(struct memories_call *call, json_object *request, json_object *service, const char *name)
{
    AUTO_FREE char *path = architecture_path(architecture_for(request, service), name);
    return plugin_copy(call, path);
}

const char *builtin_remedy(struct memories_call *call, json_object *request, json_object *service, const char *package)
{
    AUTO_FREE char *remedy = architecture_package_remedy(architecture_for(request, service), package);
    return plugin_copy(call, remedy);
}

const char *builtin_archive(json_object *request, json_object *service)
{
    if (!service_has_gateway_image(service))
        return BUILTIN_IMAGE ".tar";
    const char *directory = architecture_choose(architecture_for(request, service), GATEWAY_SLIM_IMAGE ".tar");
    bool uses_nodes_lego = directory && !architecture_has(directory, GATEWAY_IMAGE ".tar");
    return service_orders_certificates(service) && !uses_nodes_lego ? GATEWAY_IMAGE ".tar" : GATEWAY_SLIM_IMAGE ".tar";
}

const char *builtin_package(json_object *service)
{
    return service_has_gateway_image(service) ? GATEWAY_PROGRAM : BUILTIN_IMAGE;
}

static int pin_text(json_object *result, json_object *service, const char *key, const char *value)
{
    if (!value)
        return 0;
    json_object *pinned = json_ensure_object(json_ensure_object(result, "pinned"), json_get_string(service, "name"));
    return json_set_string(pinned, key, value);
}

int builtin_pin_architecture(json_object *request, json_object *service, const char *name, json_object *result)
{
    const char *architecture = architecture_for(request, service);
    if (!pinned_in(request, service) && !architecture_has(architecture, name))
        return 0;
    return pin_text(result, service, "architecture", architecture);
}

int builtin_pin_haproxy(json_object *request, json_object *service, json_object *configuration, json_object *result)
{
    json_object *kept = pinned_in(request, service), *labels = json_get(json_get(configuration, "config"), "Labels");
    const char *whose = kept ? json_get_string(kept, "haproxy") : json_get_string(labels, LABEL_HAPROXY);
    if (!text_equals(whose, "node"))
        return 0;
    if (pin_text(result, service, "haproxy", whose) || packages_require(result, "haproxy", "haproxy"))
        return MEMORIES_NO_MEMORY;
    return service_orders_certificates(service) &&
           (packages_require(result, SITES_ACME_CLIENT, SITES_ACME_CLIENT) ||
            packages_require(result, "ca-certificates", "update-ca-certificates"));
}

static int mount_from_node(json_object *container, const char *path)
{
    return json_set_bool(container_add_mount(container, "bind", path, path), "ReadOnly", true);
}

int builtin_mount_haproxy(json_object *spec, json_object *service, json_object *container)
{
    if (!json_get(pinned_in(spec, service), "haproxy"))
        return 0;
    return mount_from_node(container, "/usr") ||
           (service_orders_certificates(service) && mount_from_node(container, "/etc/ssl/certs"));
}
