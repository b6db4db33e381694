/* sites_redirect.c - checks the sites' key redirect_to, see sites.h */
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "sdk/kit/site_name.h"
#include "sdk/kit/sites.h"

bool site_only_redirects(json_object *site)
{
    const char *target = json_get_string(site, "redirect_to");
    return target && !json_has_string(json_get(site, "names"), target);
}

int32_t sites_read_redirect(struct spec *spec, json_object *site, const char *where)
{
    const char *target = json_get_string(site, "redirect_to");
    int32_t code = target ? site_name_read(spec->call, target, where, &target) : MEMORIES_OK;
    if (code || !target)
        return code;
    AUTO_JSON json_object *names = json_ref(json_get(site, "names"));
    if (*target == '*')
        return plugin_fail(spec->call, MEMORIES_INVALID, where, "write the one name at which visitors shall arrive",
                           "a redirect can't lead to the wildcard %s", target);
    if (json_count(names) == 1 && json_has_string(names, target))
        return plugin_fail(spec->call, MEMORIES_INVALID, where, "add the names that shall lead there to `names`",
                           "the site has no other name than %s, so nothing is redirected", target);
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
    for (size_t i = 0; i < json_count(sites); i++)
        is_listed |= json_has_string(json_get(json_at(sites, i), "names"), name);
    spec->failed |= !is_listed && !(name = plugin_format(spec->call, "*%s", name + strcspn(name, ".")));
    const char *found_rest = path; /* what follows the path of the site that was found */
    for (size_t i = 0; name && i < json_count(sites); i++) {
        const char *own = json_get_string(json_at(sites, i), "path"), *rest = own ? text_after(path, own) : path;
        if (rest && (!*rest || *rest == '/') && rest >= found_rest &&
            json_has_string(json_get(json_at(sites, i), "names"), name)) {
            found = json_at(sites, i);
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

int32_t sites_settle_redirects(struct spec *spec)
{
    json_object *sites = sites_of(spec->document);
    size_t count = json_count(sites);
    for (size_t i = 0; i < count * count; i++) { /* each target with each path */
        const char *path = json_get_string(json_at(sites, i / count), "path");
        const char *name = find_loop(spec, json_get_string(json_at(sites, i % count), "redirect_to"), path ? path : "");
        if (name)
            return plugin_fail(spec->call, MEMORIES_INVALID, "config.network.sites",
                               "list the name that shall serve in a site whose redirect_to is that name, or absent",
                               "the redirects make a loop: %s%s leads back to itself", name, path ? path : "");
    }
    for (size_t i = 0; count--;) /* those that only redirect go to the end */
        if (site_only_redirects(json_at(sites, i)))
            spec->failed |= json_add(sites, json_ref(json_at(sites, i))) || json_object_array_del_idx(sites, i, 1);
        else
            i++;
    return MEMORIES_OK;
}
