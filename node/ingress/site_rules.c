/* site_rules.c - the rules and tables for sites, see site_rules.h */
#include "node/ingress/site_rules.h"

#include <string.h>

#include "common/base/array.h"
#include "node/ingress/configuration.h"
#include "node/ingress/servers.h"

#define CHALLENGES "/.well-known/acme-challenge/"

/* Any gateway can answer for any order (RFC 8555, 8.3), also for a name that only the others know yet. Challenges come
 * by HTTPS too if a CDN in front redirects everything. */
static void write_challenges(struct buffer *text, const char *thumbprint)
{
    if (thumbprint)
        buffer_printf(text,
                      "    http-request return content-type text/plain hdr Cache-Control no-store status 200 "
                      "lf-string %%[path,field(4,/)].%s if { path_beg " CHALLENGES " } "
                      "{ path,field(4,/,0) -m reg '^[A-Za-z0-9_-]{1,255}$' }\n",
                      thumbprint);
}

/* Sets txn.host to the client's host, and txn.name to that if a site has just that name, otherwise to the wildcard for
 * it. Redirects and applications put Host into links, so one such as "shop.example:@elsewhere.example" belongs to no
 * site. */
static void write_naming(struct buffer *text)
{
    buffer_add(text, "    acl is_named var(txn.name),map_str(" SITE_NAMES_FILE ") -m found\n"
                     "    http-request set-var(txn.name) req.fhdr(host),field(1,:),rtrim(.),lower,set-var(txn.host) "
                     "if { req.fhdr(host) -m reg '^[A-Za-z0-9_-][A-Za-z0-9_.-]*(:[0-9]*)?$' }\n"
                     "    http-request set-var(txn.name) var(txn.name),regsub(^[^.]+,*) unless is_named\n");
}

/* `is_plain` is a condition: the visitor has come without TLS. */
static void write_redirect(struct buffer *text, const char *is_plain)
{
    buffer_printf(text,
                  "    http-request redirect code 308 location https://%%[var(txn.host)]%%[pathq] "
                  "if %s { var(txn.name),map_str(" SITE_NAMES_FILE
                  ") -m str 1 }\n" ANSWER(503, "no-certificate") " if %s is_named\n",
                  is_plain, is_plain);
}

/* By HTTP/2 a browser asks one connection for all names of its certificate. Behind a router that goes by the name of
 * the handshake, one that is not exactly ours may be another gateway's. */
static void write_misdirection(struct buffer *text)
{
    buffer_add(
        text,
        ANSWER(421, "misdirected") " if { fc_http_major 2 } !{ ssl_fc_sni,rtrim(.),lower,strcmp(txn.host) eq 0 } "
                                   "{ ssl_fc_has_sni } !{ var(txn.host),map_str(" SITE_NAMES_FILE ") -m found }\n");
}

/* Most requests need none of the rules below, which cost a twentieth of their time. */
static void write_shortcut(struct buffer *text, const struct settings *settings)
{
    buffer_printf(text,
                  "    http-request set-var(txn.entry) req.fhdr(host),map_str(" SITE_SHORTCUTS_FILE ")%s\n"
                  "    http-request allow if { var(txn.entry) -m found }\n",
                  settings->trusted_proxies ? " unless { var(txn.scheme) -m str http }" : "");
}

void site_rules_write(struct buffer *text, const struct settings *settings, bool is_tls, bool is_behind_router)
{
    write_challenges(text, settings->acme.thumbprint);
    if (is_tls)
        write_shortcut(text, settings);
    write_naming(text);
    if (!is_tls)
        write_redirect(text, "!{ var(txn.scheme) -m str https }");
    else if (settings->trusted_proxies)
        write_redirect(text, "{ var(txn.scheme) -m str http }");
    if (is_tls && is_behind_router)
        write_misdirection(text);
    buffer_add(text, "    http-request set-var(txn.path) path\n"
                     "    use_backend %[var(txn.entry)] if { var(txn.entry) -m found }\n"
                     "    use_backend %[var(txn.name),concat(,txn.path,/),map_beg(" SITE_ROUTES_FILE ")]\n"
                     "    default_backend unknown\n");
}

void site_rules_write_common(struct buffer *text)
{
    buffer_add(text, "\nbackend unknown\n    mode http\n" ANSWER(404, "no-site") "\n");
}

void site_rules_write_names(struct buffer *text, const struct sites *sites)
{
    for (size_t i = 0; i < sites->name_count; i++)
        buffer_printf(text, "%s %d\n", sites->names[i].name, sites->names[i].pair != NULL);
}

static bool has_paths(const struct settings *settings, const char *name)
{
    array_each(settings->routes, settings->route_count, route)
        if (text_is_among(name, route->names, route->name_count) && *route->path)
            return true;
    return false;
}

void site_rules_write_shortcuts(struct buffer *text, const struct settings *settings)
{
    array_each(settings->routes, settings->route_count, route)
        for (size_t i = 0; i < route->name_count; i++)
            if (*route->names[i] != '*' && !route->redirect_to && !has_paths(settings, route->names[i]))
                buffer_printf(text, "%s " BACKEND_NAME "\n", route->names[i], mode_name(MODE_ENTRY), route->id);
}

static void write_route(struct buffer *text, const struct ingress_route *route)
{
    for (size_t i = 0; i < route->name_count; i++)
        buffer_printf(text, "%s%s/ " BACKEND_NAME "\n", route->names[i], route->path, mode_name(MODE_ENTRY), route->id);
}

/* The first line that fits counts, so longer paths come first. The slash at their end keeps "/apix" from "/api". */
void site_rules_write_routes(struct buffer *text, const struct settings *settings)
{
    for (size_t length = GATEWAY_PATH_BYTES_MAX + 1; length--;)
        for (size_t i = 0; i < settings->route_count; i++)
            if (route_is_site(&settings->routes[i]) && strlen(settings->routes[i].path) == length)
                write_route(text, &settings->routes[i]);
}
