/* sites_read.c - checks config.network.domain and sites, and puts them into the spec, see sites.h */
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "sdk/kit/site_name.h"
#include "sdk/kit/sites.h"

#define PREFERRED_PORT "preferred_site_port" /* kept in the request */

struct reader {
    struct spec *spec;
    const struct balancer_options *options;
    json_object *sites; /* of the spec; the last one is being read */
    size_t name_count;
};

static json_object *asked_for(const struct spec *spec, const char *key)
{
    return json_get(json_get(spec->config, "network"), key);
}

bool sites_are_wanted(const struct spec *spec)
{
    return asked_for(spec, "domain") || json_count(asked_for(spec, "sites"));
}

const char *sites_where(const struct spec *spec)
{
    return asked_for(spec, "domain") ? "config.network.domain" : "config.network.sites";
}

json_object *sites_of(json_object *spec)
{
    return json_get_array(json_get(spec, "load_balancer"), "sites");
}

/* ---- Where a site leads ---- */

void sites_prefer_port(struct spec *spec, int port)
{
    spec->failed |= json_set_int(spec->request, PREFERRED_PORT, port);
}

static int port_of(const struct spec *spec, json_object *asked, int otherwise)
{
    return (int)json_get_int(asked, "to", json_get_int(spec->request, PREFERRED_PORT, otherwise));
}

bool sites_lead_to(const struct spec *spec, int port)
{
    json_each(asked_for(spec, "sites"), entry)
        if (port_of(spec, entry, port) == port)
            return true;
    return asked_for(spec, "domain") && port_of(spec, NULL, port) == port;
}

static int32_t read_port(const struct reader *reader, json_object *asked, json_object *site, const char *where)
{
    struct memories_call *call = reader->spec->call;
    const struct balancer_options *options = reader->options;
    int port = port_of(reader->spec, asked, options->offer_count == 1 ? options->offers[0].port : 0);
    const struct balancer_offer *offer = balancer_find_offer(options, port);
    if (!port)
        return plugin_fail(call, MEMORIES_INVALID, where,
                           plugin_format(call, "specify the site's target port, as in sites: [{names: [%s], to: %d}]",
                                         json_string_at(json_get(site, "names"), 0), options->offers[0].port),
                           "the site specifies no target port, and the deployment has %zu ports to choose from",
                           options->offer_count);
    if (!offer)
        return balancer_refuse_port(call, options, where, port);
    static const char *const keys[] = { "path", "check", "proxy_protocol" };
    for (size_t i = 0; offer->is_server && i < ARRAY_COUNT(keys); i++)
        if (json_get(site, keys[i]))
            return plugin_fail(call, MEMORIES_INVALID, where, "remove the key",
                               "a site that routes to the Memories Server does not accept the key `%s`", keys[i]);
    reader->spec->failed |= json_set_int(site, "to", port);
    return MEMORIES_OK;
}

/* ---- Its names ---- */

/* The certificate is chosen before the path is known. */
static int32_t check_repetition(const struct reader *reader, json_object *site, const char *name, const char *where)
{
    struct memories_call *call = reader->spec->call;
    const char *path = json_get_string(site, "path");
    for (size_t i = 0; i < json_count(reader->sites); i++) {
        json_object *other = json_at(reader->sites, i);
        if (!json_has_string(json_get(other, "names"), name))
            continue;
        if (json_equal(json_get(other, "path"), json_get(site, "path")))
            return plugin_fail(
                call, MEMORIES_INVALID, where,
                !i && asked_for(reader->spec, "domain")
                    ? "list the host name only once: the key `domain` already creates a site with this host name, "
                      "so remove `domain`"
                    : "list the host name only once, or give each site that uses the host name a different `path`",
                "%s%s is listed twice", name, path ? path : "");
        if (!json_equal(json_get(other, "certificate"), json_get(site, "certificate")))
            return plugin_fail(call, MEMORIES_INVALID, where,
                               "give all sites with this host name the same `certificate`, or none",
                               "%s has a different certificate in an earlier site of the configuration", name);
    }
    return MEMORIES_OK;
}

static int32_t read_name(struct reader *reader, json_object *site, const char *typed, const char *where)
{
    struct memories_call *call = reader->spec->call;
    const char *name = NULL;
    int32_t code = site_name_read(call, typed, where, &name);
    if (code || (code = check_repetition(reader, site, name, where)))
        return code;
    if (*name == '*' && !json_get(site, "certificate"))
        return plugin_fail(call, MEMORIES_INVALID, where,
                           plugin_format(call,
                                         "list each name, or supply your own certificate: sites: "
                                         "[{names: [\"%s\"], certificate: \"secret:NAME\"}]",
                                         name),
                           "no certificate can be ordered for the wildcard %s", name);
    if (++reader->name_count > GATEWAY_NAMES_MAX)
        return plugin_fail(call, MEMORIES_INVALID, where,
                           "use a wildcard host name, or split the sites across several deployments",
                           "the sites can have at most %d host names in total", GATEWAY_NAMES_MAX);
    return json_add_string(json_ensure_array(site, "names"), name) ? plugin_no_memory(call) : MEMORIES_OK;
}

/* ---- Redirects ---- */

bool site_only_redirects(json_object *site)
{
    const char *target = json_get_string(site, "redirect_to");
    return target && !json_has_string(json_get(site, "names"), target);
}

static int32_t read_redirect(struct spec *spec, json_object *site, const char *where)
{
    const char *target = json_get_string(site, "redirect_to");
    int32_t code = target ? site_name_read(spec->call, target, where, &target) : MEMORIES_OK;
    if (code || !target)
        return code;
    AUTO_JSON json_object *names = json_ref(json_get(site, "names"));
    if (*target == '*')
        return plugin_fail(spec->call, MEMORIES_INVALID, where,
                           "specify the single host name that visitors should be redirected to",
                           "the target of a redirect can't be the wildcard %s", target);
    if (json_count(names) == 1 && json_has_string(names, target))
        return plugin_fail(spec->call, MEMORIES_INVALID, where,
                           "add the names that should be redirected to the site's list `names`",
                           "%s is the site's only host name, so there is no other name to redirect to it", target);
    json_object *ordered = json_set_new_array(site, "names");
    spec->failed |= (json_has_string(names, target) && json_add_string(ordered, target)) ||
                    json_add_missing(ordered, names) || json_set_string(site, "redirect_to", target);
    return spec->failed ? plugin_no_memory(spec->call) : MEMORIES_OK;
}

/* As a gateway chooses: the name or else its wildcard, and then the longest path. NULL: no site takes the request. */
static json_object *find_site(struct spec *spec, const char *name, const char *path)
{
    json_object *sites = sites_of(spec->document), *found = NULL;
    bool is_listed = false;
    json_each(sites, site)
        is_listed |= json_has_string(json_get(site, "names"), name);
    spec->failed |= !is_listed && !(name = plugin_format(spec->call, "*%s", name + strcspn(name, ".")));
    const char *found_rest = path; /* what follows the path of the site that was found */
    json_each_while(sites, site, name) {
        const char *own = json_get_string(site, "path"), *rest = own ? text_after(path, own) : path;
        if (rest && (!*rest || *rest == '/') && rest >= found_rest && json_has_string(json_get(site, "names"), name)) {
            found = site;
            found_rest = rest;
        }
    }
    return found;
}

/* A name that a request for this one and this path comes back to again and again; or NULL. */
static const char *find_loop(struct spec *spec, const char *name, const char *path)
{
    for (size_t hops = 0; name && hops <= GATEWAY_SITES_MAX; hops++) {
        json_object *site = find_site(spec, name, path);
        const char *next = json_get_string(site, "redirect_to");
        name = text_equals(next, name) && !site_only_redirects(site) ? NULL : next;
    }
    return name;
}

/* Refuses loops. Afterwards the first name of the first site is one that serves, if any does: checks and endpoints take
 * that one. */
static int32_t settle_redirects(struct spec *spec)
{
    json_object *sites = sites_of(spec->document);
    size_t count = json_count(sites);
    for (size_t i = 0; i < count * count; i++) { /* each target with each path */
        const char *path = json_get_string(json_at(sites, i / count), "path");
        const char *name = find_loop(spec, json_get_string(json_at(sites, i % count), "redirect_to"), path ? path : "");
        if (name)
            return plugin_fail(
                spec->call, MEMORIES_INVALID, "config.network.sites",
                "choose one host name to serve the content; in the site that lists that name, either remove "
                "the key `redirect_to` or set it to that same name",
                "the redirects form a loop: %s%s redirects back to itself", name, path ? path : "");
    }
    for (size_t i = 0; count--;) /* those that only redirect go to the end */
        if (site_only_redirects(json_at(sites, i)))
            spec->failed |= json_add(sites, json_ref(json_at(sites, i))) || json_object_array_del_idx(sites, i, 1);
        else
            i++;
    return MEMORIES_OK;
}

/* ---- All of it ---- */

/* "/api/" is "/api", and "/" is no path. */
static int32_t read_path(struct spec *spec, const char *typed, json_object *site, const char *where)
{
    char *path = plugin_format(spec->call, "%s%s", typed, typed[strlen(typed) - 1] == '/' ? "" : "/");
    if (!path)
        return plugin_no_memory(spec->call);
    if (strstr(path, "//") || strstr(path, "/./") || strstr(path, "/../"))
        return plugin_fail(spec->call, MEMORIES_INVALID, where, "write a path such as /api",
                           "the path %s contains a segment that is empty or consists only of dots", typed);
    path[strlen(path) - 1] = '\0';
    if (*path)
        spec->failed |= json_set_string(site, "path", path);
    return MEMORIES_OK;
}

static int32_t read_site(struct reader *reader, json_object *asked, size_t index)
{
    static const char *const kept[] = { "certificate", "check", "proxy_protocol", "hsts_s", SITE_HTTP_KEYS, NULL };
    struct memories_call *call = reader->spec->call;
    const char *where = plugin_format(call, "config.network.sites[%zu]", index), *path = json_get_string(asked, "path");
    json_object *site = json_add_new_object(reader->sites), *names = json_get_array(asked, "names");
    if (!where || !json_set_new_array(site, "names") || json_take_members(site, asked, kept))
        return plugin_no_memory(call);
    int32_t code = path && *path ? read_path(reader->spec, path, site, where) : MEMORIES_OK;
    for (size_t i = 0; !code && i < json_count(names); i++)
        code = read_name(reader, site, json_string_at(names, i), plugin_format(call, "%s.names[%zu]", where, i));
    if (code || (code = read_redirect(reader->spec, site, plugin_format(call, "%s.redirect_to", where))))
        return code;
    return read_port(reader, asked, site, where);
}

static int32_t read_domain(struct reader *reader, const char *typed)
{
    json_object *site = json_add_new_object(reader->sites);
    int32_t code = read_name(reader, site, typed, sites_where(reader->spec));
    return code ? code : read_port(reader, NULL, site, sites_where(reader->spec));
}

int32_t sites_read(struct spec *spec, const struct balancer_options *options)
{
    struct reader reader = { spec, options, json_set_new_array(json_get(spec->document, "load_balancer"), "sites"), 0 };
    json_object *domain = asked_for(spec, "domain"), *listed = asked_for(spec, "sites");
    if (json_count(listed) + (domain != NULL) > GATEWAY_SITES_MAX)
        return plugin_fail(spec->call, MEMORIES_INVALID, "config.network.sites",
                           "combine the host names that route to the same port into one site",
                           "a deployment can have at most %d sites", GATEWAY_SITES_MAX);
    int32_t code = domain ? read_domain(&reader, json_object_get_string(domain)) : MEMORIES_OK;
    for (size_t i = 0; !code && i < json_count(listed); i++)
        code = read_site(&reader, json_at(listed, i), i);
    if (!code)
        code = settle_redirects(spec);
    return !code && spec->failed ? plugin_no_memory(spec->call) : code;
}
