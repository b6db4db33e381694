/* sites_orders.c - which certificates the gateways order, and from whom, see sites.h */
#include <arpa/inet.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "common/base/cleanup.h"
#include "common/base/fnv.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "sdk/kit/sites.h"

#define PRODUCTION "https://acme-v02.api.letsencrypt.org/directory"
#define STAGING "https://acme-staging-v02.api.letsencrypt.org/directory"
#define OTHERWISE                                                                             \
    "; or give each site a `certificate`, or configure a private certificate authority with " \
    "config.network.acme.directory and root"

static json_object *asked_of(const struct spec *spec)
{
    return json_get(json_get(spec->config, "network"), "acme");
}

/* ---- Certificates ---- */

static bool is_covered(json_object *certificates, const char *name)
{
    json_each(certificates, certificate)
        if (json_has_string(json_get(certificate, "names"), name))
            return true;
    return false;
}

/* For those of the site's names that have none yet. Their order has no effect on its id, and so on its key. */
static void add_certificate(struct spec *spec, json_object *certificates, json_object *site)
{
    const char *names[GATEWAY_NAMES_MAX];
    size_t count = 0;
    json_each_string(json_get_array(site, "names"), entry)
        if (!is_covered(certificates, entry))
            names[count++] = entry;
    if (!count || json_get(site, "certificate"))
        return;
    qsort(names, count, sizeof *names, text_compare_elements);
    uint64_t hash = FNV1A_64_START;
    for (size_t i = 0; i < count; i++)
        hash = fnv1a_64(hash, names[i], strlen(names[i]) + 1);
    json_object *certificate = json_add_new_object(certificates);
    spec->failed |= json_set_format(certificate, "id", "%016" PRIx64, hash);
    spec_add_words(spec, json_set_new_array(certificate, "names"), names, count);
}

/* Sites without a path come first, so that a path which is added to a name takes no new certificate. */
static void add_certificates(struct spec *spec, json_object *certificates)
{
    json_object *sites = sites_of(spec->document);
    json_each(sites, site)
        if (!json_get(site, "path"))
            add_certificate(spec, certificates, site);
    json_each(sites, site)
        add_certificate(spec, certificates, site);
}

/* ---- The authority ---- */

static const char *directory_of(const struct spec *spec)
{
    const char *asked = json_get_string(asked_of(spec), "directory");
    return !asked || !strcmp(asked, "production") ? PRODUCTION : !strcmp(asked, "staging") ? STAGING : asked;
}

static bool is_lets_encrypt(const struct spec *spec)
{
    return !strcmp(directory_of(spec), PRODUCTION) || !strcmp(directory_of(spec), STAGING);
}

static bool is_public(const struct spec *spec)
{
    return is_lets_encrypt(spec) || !json_get(asked_of(spec), "root");
}

/* A public authority asks at port 80, from addresses that it does not tell. */
static int32_t check_reach(struct spec *spec)
{
    json_object *balancer = json_get(spec->document, "load_balancer"), *ports = json_get_array(balancer, "ports");
    if (json_get_bool(balancer, "internal", false))
        return plugin_fail(spec->call, MEMORIES_INVALID, "config.network.load_balancer.internal",
                           "remove this key" OTHERWISE,
                           "a public certificate authority can't reach an internal load balancer");
    if (balancer_is_direct(spec) && !spec->public_ip)
        return plugin_fail(spec->call, MEMORIES_INVALID, "config.network.public_ip",
                           "give the nodes public addresses, or add config.network.load_balancer" OTHERWISE,
                           "a public certificate authority can't reach nodes without public addresses");
    json_each(ports, port)
        if (json_get_int(port, "port", 0) == SITE_HTTP_PORT &&
            !json_has_string(json_get(port, "source_ranges"), SPEC_ANYWHERE))
            return plugin_fail(
                spec->call, MEMORIES_INVALID, "config.network.security.rules",
                "open port 80, which serves only certificate challenges and redirects, to " SPEC_ANYWHERE OTHERWISE,
                "a firewall rule restricts port 80, but a public certificate authority must reach that port from any "
                "address");
    return MEMORIES_OK;
}

static int32_t check_names(struct spec *spec, json_object *names)
{
    json_each_string(names, name)
        if (!strchr(name, '.'))
            return plugin_fail(spec->call, MEMORIES_INVALID, sites_where(spec),
                               "write the fully qualified name, such as shop.example.org" OTHERWISE,
                               "a public certificate authority does not accept a name without a dot, such as \"%s\"",
                               name);
    return MEMORIES_OK;
}

static bool is_resolver(const char *text)
{
    char address[INET6_ADDRSTRLEN], digits[6], more;
    bool is_ipv6 = *text == '[';
    if (sscanf(text, is_ipv6 ? "[%45[^]]]:%5[0-9]%c" : "%45[^:]:%5[0-9]%c", address, digits, &more) != 2)
        return false;
    unsigned long port = strtoul(digits, NULL, 10);
    return port && port <= UINT16_MAX && inet_pton(is_ipv6 ? AF_INET6 : AF_INET, address, &(struct in6_addr){ 0 }) == 1;
}

static int32_t check(struct spec *spec, json_object *certificates)
{
    const char *resolver = json_get_string(asked_of(spec), "resolver");
    if (resolver && !is_resolver(resolver))
        return plugin_fail(spec->call, MEMORIES_INVALID, "config.network.acme.resolver",
                           "write ADDRESS:PORT, such as \"10.0.0.2:53\" or \"[fd00::2]:53\"",
                           "\"%s\" is not an IP address with a port", resolver);
    if (!is_public(spec))
        return MEMORIES_OK;
    int32_t code = check_reach(spec);
    json_each_while(certificates, certificate, !code)
        code = check_names(spec, json_get(certificate, "names"));
    return code;
}

static void tell_terms(struct spec *spec)
{
    if (is_lets_encrypt(spec))
        spec_warn(spec,
                  "certificates are ordered from Let's Encrypt%s: by deploying you accept its terms of service "
                  "(https://letsencrypt.org/repository/)",
                  strcmp(directory_of(spec), STAGING) ? "" : "'s staging service, which browsers do not trust");
    else
        spec_warn(spec,
                  "certificates are ordered from %s: by deploying you accept the terms of service of that "
                  "certificate authority",
                  directory_of(spec));
    if (is_public(spec) && json_get_bool(spec->request, "on_this_machine", false))
        spec_warn(spec, "the deployment's address is reachable only from this computer: a public certificate "
                        "authority can reach the deployment only if you forward the ports 80 and 443 to it");
}

/* ---- The gateways' settings ---- */

static void add_authority(struct spec *spec, json_object *acme)
{
    spec->failed |= json_set_string(acme, "directory", directory_of(spec)) ||
                    json_take_members(acme, asked_of(spec), (const char *const[]){ "resolver", NULL });
}

static void add_account(struct balancer_setup *plan, struct spec *spec, const struct balancer_options *options,
                        json_object *acme, const char *first_name)
{
    static const char *const secrets[][2] = {
        { "account_key", SITES_ACCOUNT_KEY },
        { "thumbprint", SITES_THUMBPRINT },
        { "peer_key", SITES_PEER_KEY },
    };
    const char *email = json_get_string(asked_of(spec), "email"), *root = json_get_string(asked_of(spec), "root");
    email = email ? email : plugin_format(spec->call, "hostmaster@%s", first_name);
    spec->failed |= !email || json_set_string(acme, "email", email);
    for (size_t i = 0; i < ARRAY_COUNT(secrets); i++)
        spec->failed |= json_set_string(acme, secrets[i][0], balancer_add_secret(plan, spec, options, secrets[i][1]));
    if (root) {
        spec->failed |= json_set_string(acme, "root", balancer_add_file(plan, spec, options, "acme-root.pem", root));
        plan->files[plan->file_count - 1].is_source = true;
    }
}

static void add_order(struct balancer_setup *plan, struct spec *spec, const struct balancer_options *options,
                      json_object *acme, json_object *certificate)
{
    const char *id = json_get_string(certificate, "id");
    const char *key = plugin_format(spec->call, SITES_KEY_FORMAT, id);
    const char *request = plugin_format(spec->call, SITES_REQUEST_FORMAT, id);
    json_object *order = json_add_new_object(json_ensure_array(acme, "certificates"));
    spec->failed |= json_set(order, "names", json_ref(json_get(certificate, "names")));
    spec->failed |= json_set_string(order, "key", balancer_add_secret(plan, spec, options, key));
    spec->failed |= json_set_string(order, "request", balancer_add_secret(plan, spec, options, request));
}

int32_t sites_add_orders(struct balancer_setup *plan, struct spec *spec, const struct balancer_options *options,
                         json_object *settings)
{
    AUTO_JSON json_object *certificates = json_object_new_array();
    add_certificates(spec, certificates);
    if (spec->failed)
        return plugin_no_memory(spec->call);
    if (!json_count(certificates))
        return MEMORIES_OK;
    int32_t code = check(spec, certificates);
    if (code)
        return code;
    json_object *planned = json_set_new_object(json_get(spec->document, "load_balancer"), "acme");
    add_authority(spec, planned);
    spec->failed |= json_set(planned, "certificates", json_ref(certificates));

    json_object *acme = json_set_new_object(settings, "acme");
    add_authority(spec, acme);
    add_account(plan, spec, options, acme, json_string_at(json_get(json_at(certificates, 0), "names"), 0));
    spec->failed |= !json_set_new_array(acme, "peers");
    json_each(certificates, certificate)
        add_order(plan, spec, options, acme, certificate);
    tell_terms(spec);
    return MEMORIES_OK;
}
