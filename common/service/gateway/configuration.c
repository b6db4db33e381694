/*
 * configuration.c - the sections of HAProxy's file, see configuration.h
 *
 *     port ──> "sorter" ─┬─> "decrypter" ─┬─> "requests" ─┬─> "service"
 *                        └────────────────┤               ├─> "anonymous": the same, for requests without a token
 *                                         │               ├─> "abortable": for those that end with their client
 *                                         │               └─> "refuser"
 *                                         └─> "head_refuser"
 *     tunnel-N.sock ──> "tunnel-N" ──> an upstream, by TLS
 */
#include "common/service/gateway/configuration.h"

#include <string.h>
#include <sys/socket.h>

#include "common/service/gateway/haproxy.h"

#define CLIENTS_MAX 1024ul
#define SPARE_FILES 96ul   /* for listeners, health checks, resolvers and threads */
#define READING_TIMEOUTS 6 /* the sockets' buffers hide a reader's progress for a while */
#define CONNECTION_AGE_MAX_MS 2000

static const char word_ends[] = " \t\r\n#";

static bool has_tls(const struct gateway_settings *settings)
{
    return settings->identity.certificate || settings->site.certificate;
}

/* A client takes a connection in each frontend on its way, and the tunnels may take half as many as there are clients.
 * Each connection has two descriptors. */
static unsigned long files_per_client(const struct gateway_settings *settings)
{
    return has_tls(settings) ? 7 : 5;
}

static unsigned long clients_max(const struct gateway_settings *settings, const struct circumstances *circumstances)
{
    unsigned long clients = (circumstances->open_files - SPARE_FILES) / files_per_client(settings);
    return clients < CLIENTS_MAX ? clients : CLIENTS_MAX;
}

static void write_global(struct buffer *text, const struct gateway_settings *settings,
                         const struct circumstances *circumstances)
{
    buffer_printf(text,
                  "global\n"
                  "    maxconn %lu\n"
                  "    nbthread %u\n"
                  "    ssl-default-bind-options ssl-min-ver TLSv1.2\n"
                  "    ssl-default-server-options ssl-min-ver TLSv1.2\n"
                  "    ssl-load-extra-files key\n"
                  "    h1-case-adjust allow Allow\n"
                  "    h1-case-adjust cache-control Cache-Control\n"
                  "    h1-case-adjust content-length Content-Length\n"
                  "    h1-case-adjust content-type Content-Type\n",
                  clients_max(settings, circumstances) * files_per_client(settings) / 2, circumstances->threads);
}

/* Only a connection that could not be made is tried again: nothing has been sent then. An hour is for routes at work
 * and for streams that are silent; TCP keep-alives see to it that a cloud's network remembers these. */
static void write_defaults(struct buffer *text, bool aborts_on_close)
{
    buffer_add(text, "\ndefaults\n"
                     "    mode http\n"
                     "    retries 2\n"
                     "    retry-on conn-failure\n"
                     "    timeout connect 3s\n"
                     "    timeout queue 30s\n"
                     "    timeout client 1h\n"
                     "    timeout server 1h\n"
                     "    timeout client-fin 2s\n"
                     "    option tcpka\n"
                     "    clitcpka-idle 30s\n"
                     "    srvtcpka-idle 30s\n");
    if (aborts_on_close)
        buffer_add(text, "    option abortonclose\n");
    for (size_t i = 0; policy_error_status(i); i++)
        buffer_printf(text, "    errorfile %d " ERROR_FILE "\n", policy_error_status(i), policy_error_status(i));
}

/* Waits until a connection's first head is whole and valid, or can't become so; configuration.h says why. */
static void write_head_check(struct buffer *text)
{
    buffer_printf(text,
                  "    tcp-request content accept if HTTP\n"
                  "    tcp-request content reject if !{ req.len gt 0 } || { be_conn(head_refuser) ge %d }\n",
                  REFUSER_CONNECTIONS_MAX);
}

/* Ends a frontend. With `switch-mode` in place of the socket, HAProxy would drop a client that has already closed its
 * half of the connection. */
static void write_way_to_requests(struct buffer *text, const char *socket_name)
{
    buffer_printf(text,
                  "    use_backend %s if HTTP\n"
                  "    default_backend head_refuser\n"
                  "\nbackend %s\n"
                  "    mode tcp\n"
                  "    server requests unix@%s.sock send-proxy-v2\n",
                  socket_name, socket_name, socket_name);
}

/* Only HTTP/1.1: by HTTP/2 clients take a refused upload for a broken connection. The first certificate is the default.
 */
static void write_decrypter(struct buffer *text, const struct gateway_settings *settings)
{
    buffer_printf(text,
                  "\nbackend tls\n"
                  "    mode tcp\n"
                  "    server decrypter unix@tls.sock send-proxy-v2\n"
                  "\nfrontend decrypter\n"
                  "    mode tcp\n"
                  "    bind unix@tls.sock accept-proxy ssl alpn http/1.1%s%s\n"
                  "    timeout client %lds\n"
                  "    timeout client-fin %lds\n"
                  "    tcp-request inspect-delay %lds\n",
                  settings->identity.certificate ? " crt " CERTIFICATE_FILE : "",
                  settings->site.certificate ? " crt " SITE_CERTIFICATE_FILE : "",
                  READING_TIMEOUTS * settings->timeout_s, READING_TIMEOUTS * settings->timeout_s, settings->timeout_s);

    write_head_check(text);
    write_way_to_requests(text, DECRYPTED_SOCKET);
    buffer_add(text, "    timeout tunnel 1h\n"); /* replaces the handshake's limit */
}

/* TLS begins with the byte 0x16, and no method of HTTP does. One address gets half of the places at most. */
static void write_sorter(struct buffer *text, const struct gateway_settings *settings, unsigned long clients)
{
    buffer_add(text, "\nfrontend sorter\n");
    if (settings->proxy_listener >= 0)
        buffer_printf(text, "    bind fd@%d accept-proxy tcp-ut %lds\n", settings->proxy_listener,
                      READING_TIMEOUTS * settings->timeout_s);
    buffer_printf(text,
                  "    mode tcp\n"
                  "    bind fd@%d tcp-ut %lds\n"
                  "    maxconn %lu\n"
                  "    backlog %d\n"
                  "    stick-table type ipv6 size %lu expire 1s store conn_cur\n"
                  "    tcp-request session track-sc0 src\n"
                  "    tcp-request session reject if { sc0_conn_cur gt %lu }\n"
                  "    tcp-request inspect-delay %lds\n"
                  "    tcp-request content reject unless { req.len gt 0 }\n",
                  settings->listener, READING_TIMEOUTS * settings->timeout_s, clients, SOMAXCONN, 4 * clients,
                  clients / 2, settings->timeout_s);
    if (has_tls(settings))
        buffer_add(text, "    acl is_tls req.payload(0,1) -m bin 16\n"
                         "    tcp-request content accept if is_tls\n");
    write_head_check(text);

    if (has_tls(settings))
        buffer_add(text, "    use_backend tls if is_tls\n");
    write_way_to_requests(text, "plain");
}

/* A balancer that passes TLS on can't move a client to another server. So answers end connections: all before a stop,
 * and behind a balancer those of some age. */
static void write_last_answers(struct buffer *text, const struct gateway_settings *settings)
{
    buffer_add(text, "    http-after-response set-header Connection close if { var(proc.is_closing) -m found }\n");
    if (settings->proxy_listener >= 0)
        buffer_printf(text,
                      "    tcp-request session set-var(sess.began) date(0,ms)\n"
                      "    http-after-response set-header Connection close if { date(0,ms),sub(sess.began) ge %d }\n",
                      CONNECTION_AGE_MAX_MS);
}

static void write_closing(struct buffer *text)
{
    buffer_add(text, "\nfrontend closing\n"
                     "    bind unix@" CLOSING_SOCKET "\n"
                     "    http-request set-var(proc.is_closing) bool(true)\n"
                     "    http-request return status 200 if { fe_conn(sorter) gt 0 }\n"
                     "    http-request return status 204\n");
}

static void write_requests(struct buffer *text, const struct gateway_settings *settings)
{
    buffer_add(text, "\nfrontend requests\n"
                     "    bind unix@plain.sock accept-proxy\n");
    if (has_tls(settings))
        buffer_add(text, "    bind unix@" DECRYPTED_SOCKET ".sock accept-proxy name " DECRYPTED_SOCKET "\n");
    buffer_printf(text,
                  "    option disable-h2-upgrade\n"
                  "    option h1-case-adjust-bogus-client\n"
                  "    timeout http-request %lds\n"
                  "    timeout http-keep-alive 15s\n"
                  "    timeout client %lds\n"
                  "    default_backend service\n",
                  settings->timeout_s, READING_TIMEOUTS * settings->timeout_s);
    policy_write_rules(text, settings);
    write_last_answers(text, settings);
}

static bool is_in_hosts(const char *hosts, const char *name)
{
    for (const char *at = hosts; *at;) {
        size_t length = strcspn(at, *at == '#' ? "\n" : word_ends);
        if (length == strlen(name) && !strncasecmp(at, name, length))
            return true;
        at += length ? length : 1;
    }
    return false;
}

/* HAProxy's resolver asks DNS alone. The names of /etc/hosts are left to the C library, once. */
static bool needs_resolver(const struct endpoint *endpoint, const struct circumstances *circumstances)
{
    return endpoint->family == AF_UNSPEC && !endpoint_is_loopback(endpoint) &&
           !is_in_hosts(circumstances->hosts, endpoint->host);
}

static void write_address(struct buffer *text, const struct endpoint *endpoint,
                          const struct circumstances *circumstances)
{
    if (endpoint->family == AF_INET6)
        buffer_printf(text, "ipv6@%s:%u", endpoint->host, endpoint->port);
    else
        buffer_printf(text, "%s:%u", strcmp(endpoint->host, "localhost") ? endpoint->host : "127.0.0.1",
                      endpoint->port);
    if (needs_resolver(endpoint, circumstances))
        buffer_add(text, " resolvers names resolve-prefer ipv4 resolve-opts allow-dup-ip init-addr none");
}

static void write_resolver(struct buffer *text, const struct gateway_settings *settings,
                           const struct circumstances *circumstances)
{
    bool is_needed = false;
    for (size_t i = 0; i < GATEWAY_TUNNELS_MAX; i++)
        is_needed |= settings->tunnels[i].authority && needs_resolver(&settings->tunnels[i].upstream, circumstances);
    for (size_t i = 0; i < settings->server_count; i++)
        is_needed |= needs_resolver(&settings->servers[i], circumstances);
    if (is_needed)
        buffer_add(text, "\nresolvers names\n"
                         "    parse-resolv-conf\n"
                         "    accepted_payload_size 4096\n"
                         "    timeout resolve 1s\n"
                         "    timeout retry 1s\n"
                         "    hold valid 1s\n");
}

/* The service of this process never closes an idle connection, so any request may take one. */
static void write_own_service(struct buffer *text, const char *name, unsigned requests_max)
{
    buffer_printf(text,
                  "\nbackend %s\n"
                  "    http-reuse always\n"
                  "    server own unix@" GATEWAY_SERVICE_SOCKET " maxconn %u pool-max-conn %u\n",
                  name, requests_max, requests_max / 4);
}

static void write_other_service(struct buffer *text, const struct gateway_settings *settings,
                                const struct circumstances *circumstances)
{
    buffer_add(text, "\nbackend service\n"
                     "    balance roundrobin\n"
                     "    option redispatch 1\n"
                     "    timeout check 5s\n");
    policy_write_forwarding(text, settings);
    if (settings->health_path)
        http_check_write_rules(text, settings->health_path, "localhost", 0);
    for (size_t i = 0; i < settings->server_count; i++) {
        buffer_printf(text, "    server server-%zu ", i + 1);
        write_address(text, &settings->servers[i], circumstances);
        buffer_printf(text, " maxconn %u check inter 2s fastinter 500ms downinter 1s fall 2 rise 1\n",
                      settings->requests_max);
    }
}

static void write_refuser(struct buffer *text)
{
    buffer_add(text, "\nbackend refuser\n"
                     "    http-reuse never\n"
                     "    http-request set-uri /%[var(txn.refusal)]\n"
                     "    server refuser unix@" REFUSER_SOCKET "\n"
                     "\nbackend head_refuser\n"
                     "    mode tcp\n"
                     "    server refuser unix@" HEAD_REFUSER_SOCKET "\n");
}

/* A connection upstream lasts as long as the client's own, so the client knows how long it has been idle. The client
 * tries again by itself. */
static void write_tunnel(struct buffer *text, const struct gateway_settings *settings, size_t index,
                         const struct circumstances *circumstances)
{
    const struct gateway_tunnel *tunnel = &settings->tunnels[index];
    unsigned count = 0;
    for (size_t i = 0; i < GATEWAY_TUNNELS_MAX; i++)
        count += settings->tunnels[i].authority != NULL;
    buffer_printf(text,
                  "\nlisten tunnel-%zu\n"
                  "    bind unix@" GATEWAY_TUNNEL_SOCKET "\n"
                  "    maxconn %lu\n"
                  "    retries 0\n"
                  "    http-reuse never\n"
                  "    option abortonclose\n"
                  "    server upstream ",
                  index, index, clients_max(settings, circumstances) / 2 / count);
    write_address(text, &tunnel->upstream, circumstances);
    buffer_printf(text, " ssl alpn http/1.1 verify required ca-file " AUTHORITY_FILE " verifyhost %s sni str(%s)",
                  index, tunnel->name, tunnel->name);
    if (tunnel->client.certificate)
        buffer_printf(text, " crt " CLIENT_CERTIFICATE_FILE, index);
    buffer_add(text, "\n");
}

void configuration_write(struct buffer *text, const struct gateway_settings *settings,
                         const struct circumstances *circumstances)
{
    write_global(text, settings, circumstances);
    write_resolver(text, settings, circumstances);
    write_defaults(text, false);
    write_sorter(text, settings, clients_max(settings, circumstances));
    if (has_tls(settings))
        write_decrypter(text, settings);

    /* A frontend gets abortonclose only from defaults, and without it HAProxy 2.6 does not notice that a client has
     * closed (haproxy/haproxy#2344). Only this one backend acts on it. */
    write_defaults(text, !settings->server_count);
    write_requests(text, settings);
    if (!settings->server_count)
        write_own_service(text, "abortable", settings->requests_max / 4);
    write_defaults(text, false);
    write_refuser(text);
    write_closing(text);
    if (settings->server_count) {
        write_other_service(text, settings, circumstances);
    } else {
        write_own_service(text, "service", settings->requests_max);
        policy_write_call_rates(text, settings);
        write_own_service(text, "anonymous", settings->requests_max / 4);
    }
    for (size_t i = 0; i < GATEWAY_TUNNELS_MAX; i++)
        if (settings->tunnels[i].authority)
            write_tunnel(text, settings, i, circumstances);
}
