/*
 * configuration.c - the sections of HAProxy's file, see configuration.h
 *
 *     http:  "port-N" ───────────────────────────────────> "entry-N" ──> "http-N" ─┐
 *     auto:  "port-N" ─┬─> "sorted-N" ──> "requests-N" ──> "entry-N" ──> "http-N" ─┼─> targets, else fallbacks,
 *                      └───────────────────────────────────────────────> "tcp-N" ──┤   else the queue (placeholder.c)
 *     tcp:   "port-N" ─────────────────────────────────────────────────> "tcp-N" ──┤
 *     sites: "port-N" ── name, path (site_rules.h) ──────> "entry-N" ──> "http-N" ─┘
 *
 * An entry (entry.c) sends most requests of a busy route to the targets itself.
 */
#include "node/ingress/configuration.h"

#include <sys/socket.h>

#include "common/product/gateway.h"
#include "node/ingress/generation.h"
#include "node/ingress/pairs.h"
#include "node/ingress/site_rules.h"

#define PORT_CLIENTS_MAX 8192ul
#define CONNECTIONS_MAX 32768ul
#define SPARE_CONNECTIONS_MAX 4096ul /* their descriptors are for the checks of servers that are added later */
#define CLIENT_TIMEOUT_EXTRA_S 60u   /* beyond the time in the queue, where a TCP client counts as silent */
#define OWN_FILES 192ul              /* for listeners, placeholders and threads */
#define VERIFY_OPTIONS "verify required ca-file " FALLBACK_AUTHORITY_FILE
#define SPARE_SLOTS_MIN 8
#define SPARE_KEPT_SLOTS 2
#define SPARE_KEPT_SLOTS_OF_NAME 14 /* whose addresses are not known yet, and change */
#define KEPT_SLOTS_MAX 128          /* their list has to fit one command */
#define PROXY_HOPS_MAX 4
#define UNUSED_ADDRESS "127.0.0.1:1" /* of a disabled server, which is not even checked */

/* How much of a body a client of HTTP/2 may send ahead. HAProxy's own 64 KiB make uploads from afar slow. But what a
 * target does not take stalls the whole connection unless the relay's buffers hold it, and a proxy's connection has
 * many visitors. */
#define WINDOW_BYTES (1 << 20)
#define SHARED_WINDOW_BYTES (1 << 17)

/* Most clients keep their session's state themselves (RFC 5077), so only some of TLS 1.2 use the cache. It is allocated
 * at the start, and HAProxy's default takes 4 MB. */
#define CACHED_SESSIONS_MAX 2000

/* A connection takes two descriptors. */
static unsigned long connections_max(const struct haproxy_setup *setup)
{
    unsigned long possible = (setup->open_files - OWN_FILES) / 2, wanted = CONNECTIONS_MAX + SPARE_CONNECTIONS_MAX;
    return possible < wanted ? possible : wanted;
}

static unsigned long shared_connections(const struct haproxy_setup *setup)
{
    return connections_max(setup) * CONNECTIONS_MAX / (CONNECTIONS_MAX + SPARE_CONNECTIONS_MAX);
}

/* Each port has its share, so that the clients of one can't keep out those of another. A request may take a further
 * connection to the relay, and a client of `auto` one for its sorting. */
static unsigned long port_clients_max(const struct haproxy_setup *setup, enum protocol protocol)
{
    static const unsigned taken[] = { [PROTOCOL_TCP] = 1, [PROTOCOL_HTTP] = 2, [PROTOCOL_AUTO] = 3 };
    unsigned long share = shared_connections(setup) / setup->settings->port_count / taken[protocol];
    return share < PORT_CLIENTS_MAX ? share : PORT_CLIENTS_MAX;
}

/* Sets ALPN to the protocols that sites offer. By HTTP/2, HAProxy ends a truncated response like a complete one unless
 * it has the fix "mux-h2: Properly handle full or truncated HTX messages on shut". Version 2.4 knows no `&&`. */
static const char protocol_choice[] = ".if version_atleast(3.2)\n"
                                      "    setenv ALPN h2,http/1.1\n"
                                      ".elif version_atleast(3.1)\n"
                                      ".elif version_atleast(3.0.9)\n"
                                      "    setenv ALPN h2,http/1.1\n"
                                      ".elif version_atleast(2.9)\n"
                                      ".elif version_atleast(2.8.15)\n"
                                      "    setenv ALPN h2,http/1.1\n"
                                      ".endif\n"
                                      "    presetenv ALPN http/1.1\n";

/* HAProxy adds a descriptor for each server in the file, and has to start even if that is over the limit. The
 * workaround keeps WebSockets on connections of their own. HAProxy's own HTTP client is never used, but would load all
 * public authorities. */
static void write_global(struct buffer *text, const struct haproxy_setup *setup)
{
    buffer_printf(text,
                  "global\n"
                  "    maxconn %lu\n"
                  "    no strict-limits\n"
                  "    nbthread %u\n"
                  "    stats socket unix@" RUNTIME_SOCKET " level admin\n"
                  "    stats timeout 1m\n"
                  "    ssl-default-bind-options ssl-min-ver TLSv1.2\n"
                  "    ssl-load-extra-files none\n"
                  "    set-var " CLOSING_VARIABLE " bool(false)\n"
                  "    tune.http.maxhdr 256\n"
                  "    tune.h2.initial-window-size %d\n"
                  "    tune.ssl.cachesize %d\n"
                  ".if version_atleast(2.6)\n"
                  "    h2-workaround-bogus-websocket-clients\n"
                  "    httpclient.ssl.verify none\n"
                  ".endif\n",
                  connections_max(setup), haproxy_count_threads(),
                  setup->settings->trusted_proxies ? SHARED_WINDOW_BYTES : WINDOW_BYTES, CACHED_SESSIONS_MAX);
    answers_write_global(text, &setup->settings->maintenance);
    buffer_add(text, protocol_choice);
    site_policy_write_global(text, setup->settings);
}

/* TCP keep-alive probes keep a silent client known to a cloud's balancer. Google's forgets it after a minute, and sends
 * its next packet to another member if the healthy ones have changed. Probes also end the requests to a target whose
 * machine has died. `abortonclose` is no default: a client that has closed its half of the connection may still want
 * the answer. */
static void write_defaults(struct buffer *text, const struct settings *settings)
{
    buffer_printf(text,
                  "\ndefaults\n"
                  "    backlog %d\n"
                  "    timeout client %us\n"
                  "    timeout client-fin 30s\n"
                  "    timeout http-request 30s\n"
                  "    timeout http-keep-alive 3m\n"
                  "    timeout queue %us\n"
                  "    timeout connect 3s\n"
                  "    timeout check 5s\n"
                  "    timeout server 1h\n"
                  "    timeout tunnel 1h\n"
                  "    option clitcpka\n"
                  "    clitcpka-idle 30s\n"
                  "    clitcpka-intvl 10s\n"
                  "    clitcpka-cnt 9\n"
                  "    option srvtcpka\n"
                  "    srvtcpka-idle 4s\n"
                  "    srvtcpka-intvl 2s\n"
                  "    srvtcpka-cnt 4\n"
                  "    balance roundrobin\n"
                  "    option allbackups\n"
                  "    option redispatch 1\n"
                  "    retries 8\n",
                  SOMAXCONN, settings->hold_s + CLIENT_TIMEOUT_EXTRA_S, settings->hold_s);
    answers_write_defaults(text);
}

/* A connection's first line decides whether it is HTTP, so that a head that is broken, too large or too slow can't pass
 * with a false X-Forwarded-For. HTTP goes through a socket to a frontend of its own. With `switch-mode`, HAProxy drops
 * a connection whose client has closed its half before the switch is complete. */
static void write_protocol_detection(struct buffer *text, unsigned port)
{
    buffer_printf(text,
                  "    tcp-request inspect-delay 1s\n"
                  "    tcp-request content accept if HTTP\n"
                  "    use_backend sorted-%u if { req.payload(0,0) -m reg '^[^ ]+ [^ ]+ HTTP/1[.]' }\n"
                  "    default_backend " BACKEND_NAME "\n"
                  "\nbackend sorted-%u\n"
                  "    server requests unix@requests-%u.sock send-proxy-v2\n"
                  "\nfrontend requests-%u\n"
                  "    mode http\n"
                  "    bind unix@requests-%u.sock accept-proxy\n",
                  port, mode_name(MODE_TCP), port, port, port, port, port);
}

/* With `auto`, a client that can speak nothing but HTTP/2, as with gRPC, gets that, and its connection is passed on. */
static void write_tls(struct buffer *text, const struct ingress_route *route)
{
    buffer_printf(text, " ssl crt " ROUTE_PAIR_FILE, route->id);
    if (route->protocol != PROTOCOL_TCP)
        buffer_add(text, route->protocol == PROTOCOL_HTTP ? " alpn http/1.1" : " alpn http/1.1,h2");
}

/* Leaves the line `bind` open, for end_bind. */
static void begin_frontend(struct buffer *text, const struct haproxy_setup *setup, unsigned port,
                           enum protocol protocol)
{
    const struct settings *settings = setup->settings;
    buffer_printf(text,
                  "\nfrontend " FRONTEND_PREFIX "%u\n"
                  "    mode %s\n"
                  "    maxconn %lu\n"
                  "    bind fd@%d",
                  port, mode_name(protocol == PROTOCOL_HTTP ? MODE_HTTP : MODE_TCP), port_clients_max(setup, protocol),
                  setup->listeners[settings_find_port(settings, port) - settings->ports]);
}

static void end_bind(struct buffer *text, const struct haproxy_setup *setup, bool are_all_proxied)
{
    buffer_add(text, are_all_proxied ? " accept-proxy\n" : "\n");
    if (setup->maps_ipv4 && !are_all_proxied)
        buffer_add(text, "    tcp-request connection set-src src,regsub(^::ffff:,)\n"
                         "    tcp-request connection set-dst dst,regsub(^::ffff:,)\n");
    if (setup->proxy_from && !are_all_proxied)
        buffer_printf(text, "    tcp-request connection expect-proxy layer4 if { src %s }\n", setup->proxy_from);
}

/* X-Forwarded-For is read from its end, where the nearest proxy has written, as far as trusted ones have written it.
 * Before HAProxy 2.6 a source that a request has set stays with its connection. HAProxy reads IPv4 with a port,
 * but not [IPv6]:PORT. */
static void write_proxy_rules(struct buffer *text)
{
    buffer_add(text, "    tcp-request session set-var(sess.peer) src\n"
                     "    acl is_from_proxy var(sess.peer) -m ip -f " PROXIES_FILE "\n"
                     "    http-request set-var(txn.scheme) req.hdr(x-forwarded-proto,-1),lower if is_from_proxy "
                     "{ req.hdr(x-forwarded-proto,-1) -i http https }\n"
                     "    http-request replace-value X-Forwarded-For '^\\[([0-9A-Fa-f:.]+)\\](:[0-9]+)?$' '\\1' "
                     "if is_from_proxy\n"
                     "    http-request set-src var(sess.peer) if is_from_proxy\n");
    for (int hop = 1; hop <= PROXY_HOPS_MAX; hop++) {
        buffer_printf(text, "    http-request set-src req.hdr(x-forwarded-for,-%d) if is_from_proxy", hop);
        for (int nearer = 1; nearer < hop; nearer++)
            buffer_printf(text, " { req.hdr(x-forwarded-for,-%d) -m ip -f " PROXIES_FILE " }", nearer);
        buffer_add(text, "\n");
    }
}

/* The pattern matches each byte plain or percent-encoded. url_dec would fail on a malformed escape elsewhere in the
 * path, and so let the request pass. */
static void write_hidden_file(struct buffer *text, const char *name)
{
    buffer_add(text, "    http-request return status 404 if { url -i -m reg '^([^?]*(/|%2f))?");
    for (const unsigned char *at = (const unsigned char *)name; *at; at++)
        buffer_printf(text, "(?:\\x%02x|%%%02x)", *at, *at);
    buffer_add(text, "([/;?#]|%2f|$)' }\n");
}

/* For each frontend that takes requests from clients. */
static void write_client_rules(struct buffer *text, const struct haproxy_setup *setup)
{
    buffer_add(text, "    option disable-h2-upgrade\n" ENTRY_HISTORY "\n"
                     "    http-after-response set-header Connection close if { var(" CLOSING_VARIABLE ") -m bool } "
                     "{ status ge 200 }\n");
    request_log_write_rules(text, setup->settings->log_detail, setup->request_log);
    if (setup->settings->trusted_proxies)
        write_proxy_rules(text);
    for (size_t i = 0; i < setup->settings->hidden_file_count; i++)
        write_hidden_file(text, setup->settings->hidden_files[i]);
}

static void write_forwarding(struct buffer *text, const char *scheme, unsigned public_port)
{
    forwarding_write_rules(text);
    buffer_printf(text,
                  "    http-request add-header X-Forwarded-Proto %s\n"
                  "    http-request add-header X-Forwarded-Port %u\n",
                  scheme, public_port);
}

/* Without `idle-close-on-response`, the end of a frontend would close its idle connections of HTTP/1, on which a
 * request may be on its way. */
static void write_site_frontend(struct buffer *text, const struct haproxy_setup *setup, bool is_tls)
{
    const struct sites *sites = &setup->settings->sites;
    begin_frontend(text, setup, is_tls ? sites->https_port : sites->http_port, PROTOCOL_HTTP);
    if (is_tls)
        buffer_printf(text, " ssl crt-list " SITE_PAIRS_FILE " alpn %s",
                      setup->is_draining || !setup->settings->offers_http2 ? "http/1.1" : "\"$ALPN\"");
    end_bind(text, setup, sites->accepts_proxy_protocol);
    buffer_add(text, ".if version_atleast(2.6)\n    option idle-close-on-response\n.endif\n");
    write_client_rules(text, setup);
    write_forwarding(text, "https", SITES_PUBLIC_PORT);
    site_rules_write(text, setup->settings, is_tls, sites->accepts_proxy_protocol || setup->proxy_from);
}

static void write_port_frontend(struct buffer *text, const struct haproxy_setup *setup,
                                const struct ingress_route *route)
{
    bool has_http = route_has_mode(route, MODE_HTTP);
    begin_frontend(text, setup, route->id, route->protocol);
    if (route->certificate)
        write_tls(text, route);
    end_bind(text, setup, false);
    if (route->protocol == PROTOCOL_AUTO)
        write_protocol_detection(text, route->id);
    if (has_http) {
        write_client_rules(text, setup);
        write_forwarding(text, route->certificate ? "https" : "http", route->public_port);
    }
    if (has_http && setup->settings->trusted_proxies)
        buffer_add(
            text, "    http-request set-header X-Forwarded-Proto %[var(txn.scheme)] if { var(txn.scheme) -m found }\n");
    buffer_printf(text, "    default_backend " BACKEND_NAME "\n", mode_name(has_http ? MODE_ENTRY : MODE_TCP),
                  route->id);
}

/* Events in answer to a POST are one result in pieces: they end, and their client can't ask for them again. */
static void write_stream_rules(struct buffer *text)
{
    buffer_add(text, "    http-response set-var(txn.stream) srv_name "
                     "if { status 101 } || { res.hdr(content-type) -i -m beg text/event-stream } { method GET }\n"
                     "    http-response track-sc0 be_name,concat(/,txn.stream) table " STREAMS_TABLE
                     " if { var(txn.stream) -m found }\n");
}

static void write_streams_table(struct buffer *text)
{
    buffer_printf(text,
                  "\nbackend " STREAMS_TABLE "\n    stick-table type string len %d size %lu expire 1m store conn_cur\n",
                  SERVER_PATH_BYTES, CONNECTIONS_MAX);
}

/* One connection that fails takes a server out, so that the next attempt goes elsewhere or waits. */
static const char *check_options(enum role role)
{
    return role == ROLE_CANDIDATE ? GATEWAY_PRIMARY_CHECKS : "inter 1s downinter 250ms fall 2 on-error mark-down";
}

static void write_transport(struct buffer *text, enum role role, bool is_verified)
{
    if (role & ROLE_PROXY_PROTOCOL)
        buffer_add(text, " send-proxy-v2 check-send-proxy");
    if (role & ROLE_TLS)
        buffer_printf(text, " ssl check-ssl %s", is_verified || role & ROLE_FALLBACK ? VERIFY_OPTIONS : "verify none");
}

void ingress_write_server(struct buffer *text, const struct server *server)
{
    buffer_printf(text, " %s minconn %d maxconn %d " GATEWAY_CHECKS " %s%s", server->address, SERVER_REQUESTS_MAX,
                  SERVER_REQUESTS_MAX, check_options(server->role), server->role & ROLE_FALLBACK ? " backup" : "");
    write_transport(text, server->role, server->is_verified);
}

/* HAProxy 2.4 can't add a server with a check while it runs, so it gets unused ones: enough for each role to double.
 * Those with TLS are costly, and only for the roles in use. */
static void write_spare_slots(struct buffer *text, const struct initial_servers *initial, bool is_verified)
{
    size_t number = initial->working.count;
    buffer_add(text, ".if version_before(2.6)\n"
                     "    server " OLD_VERSION_MARK " " UNUSED_ADDRESS " disabled\n");
    for (enum role role = 0; role < ROLE_COUNT; role++) {
        if (role & (ROLE_TLS | ROLE_CANDIDATE) && !servers_count_role(&initial->wanted, role))
            continue;
        size_t count = SPARE_SLOTS_MIN + 2 * servers_count_role(&initial->wanted, role) -
                       servers_count_role(&initial->working, role);
        while (count--) {
            buffer_printf(text, "    server " SERVER_NAME, role_name(role), number++);
            ingress_write_server(text, &(struct server){ role, UNUSED_ADDRESS, .is_verified = is_verified });
            buffer_add(text, " disabled\n");
        }
    }
    buffer_add(text, ".endif\n");
}

static void write_servers(struct buffer *text, const struct initial_servers *initial, bool is_verified)
{
    for (size_t i = 0; i < initial->working.count; i++) {
        struct server server = initial->working.items[i];
        server.is_verified = is_verified;
        buffer_printf(text, "    server " SERVER_NAME, role_name(server.role), i);
        ingress_write_server(text, &server);
        buffer_add(text, "\n");
    }
    write_spare_slots(text, initial, is_verified);
}

/* Without retry_reads only attempts to connect are repeated here, so no request reaches a target twice. The client of
 * "http-N" is an entry, which closes only if its own has cancelled the request. */
static void write_backend(struct buffer *text, const struct settings *settings, const struct ingress_route *route,
                          enum mode mode, const struct initial_servers *initial)
{
    buffer_printf(text, "\nbackend " BACKEND_NAME "\n    mode %s\n", mode_name(mode), route->id, mode_name(mode));
    if (mode == MODE_HTTP) {
        buffer_add(text, "    option http-server-close\n    http-reuse never\n    option abortonclose\n");
        write_stream_rules(text);
    }
    if (mode == MODE_HTTP && settings->retries_reads)
        buffer_add(text, "    retry-on conn-failure empty-response\n"
                         "    http-request disable-l7-retry unless { method GET HEAD OPTIONS }\n");
    if (route->compresses)
        site_policy_write_exemption(text);
    if (route->compresses && route_follows_name(route) && settings->reuses_connections)
        site_policy_write_detour_failure(text);
    placeholder_write_rules(text);
    if (route->has_steps)
        buffer_add(text, route->check);
    else if (route->check)
        http_check_write_rules(text, route->check, route->check_host, route->primary_check_port);
    /* A statement may be silent for hours; this is near HAProxy's limit. */
    if (route->primary_check_port || route->leads_to_database)
        buffer_add(text, "    timeout tunnel 24d\n");
    if (initial)
        write_servers(text, initial, route->verifies_targets);
    placeholder_write_frontend(text, mode, route->id);
}

/* Each has its own line: HAProxy 3.0.11 ignores `pool-conn-name` in `server-template` and `default-server`. */
static void write_entry_servers(struct buffer *text, const struct ingress_route *route, size_t count,
                                const char *options)
{
    for (size_t number = 1; number <= count; number++) {
        buffer_printf(
            text, "    server " SERVER_NAME " " UNUSED_ADDRESS " disabled backup pool-purge-delay 100ms tcp-ut 12s%s",
            role_name(route_role(route)), number, options);
        write_transport(text, route_role(route), route->verifies_targets);
        buffer_add(text, "\n");
    }
}

/* An entry's servers have no checks: they follow those of "http-N". They are in the file, since one that is added later
 * can't have `tcp-ut`, which ends the wait on a kept connection to a machine that has died. An idle connection is
 * closed long before any target would close it, and so never blocks one that serves one at a time. */
static void write_entry(struct buffer *text, const struct haproxy_setup *setup, const struct ingress_route *route,
                        const struct initial_servers *initial)
{
    entry_write_backend(text, route, setup->settings, port_clients_max(setup, route->protocol));
    write_stream_rules(text);
    if (!initial || !setup->settings->reuses_connections)
        return;
    size_t count = 2 * servers_count_role(&initial->wanted, route_role(route)) + SPARE_KEPT_SLOTS;
    if (route_follows_name(route))
        count += SPARE_KEPT_SLOTS_OF_NAME;
    if (count > KEPT_SLOTS_MAX)
        count = KEPT_SLOTS_MAX;

    buffer_add(text, IF_WRITES_GO_DIRECTLY);
    write_entry_servers(text, route, count, " pool-conn-name var(" POOL_VARIABLE ")");
    buffer_add(text, ".else\n");
    write_entry_servers(text, route, count, "");
    buffer_add(text, ".endif\n");
}

/* A server that is added later can only name a file that HAProxy has read at its start. */
static void write_authority(struct buffer *text)
{
    buffer_add(text, "\nbackend authority\n    server unused " UNUSED_ADDRESS " disabled ssl " VERIFY_OPTIONS "\n");
}

void ingress_write_configuration(struct buffer *text, const struct haproxy_setup *setup,
                                 const struct initial_servers *initial)
{
    const struct settings *settings = setup->settings;
    write_global(text, setup);
    write_defaults(text, settings);
    placeholder_write_common(text);
    write_streams_table(text);
    if (settings->fallback_authority)
        write_authority(text);
    entry_write_relay(text, shared_connections(setup) / 2);
    if (settings->sites.https_port) {
        write_site_frontend(text, setup, false);
        write_site_frontend(text, setup, true);
        site_rules_write_common(text);
    }
    for (size_t i = 0; i < settings->route_count; i++) {
        if (!route_is_site(&settings->routes[i]))
            write_port_frontend(text, setup, &settings->routes[i]);
        for (enum mode mode = 0; mode < MODE_ENTRY; mode++)
            if (route_has_mode(&settings->routes[i], mode))
                write_backend(text, settings, &settings->routes[i], mode, initial ? &initial[i] : NULL);
        if (route_has_mode(&settings->routes[i], MODE_ENTRY))
            write_entry(text, setup, &settings->routes[i], initial ? &initial[i] : NULL);
    }
}
