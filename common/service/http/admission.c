/* admission.c - judges a request by its head, before its body is read: route, Host, Origin, token, query and space */
#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>

#include "common/base/utf8.h"
#include "common/service/http/exchange.h"
#include "common/service/http/relayed.h"
#include "common/service/http/tokens.h"

#define HOST_BYTES_MAX 261 /* a name of DNS and a port */
#define DIGITS "0123456789"
#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

/* A copy without percent-encoding; NULL if memory runs out. Clears *is_text unless it is UTF-8 without NUL. */
static char *decode(struct arena *arena, const char *encoded, bool *is_text)
{
    char *text = arena_copy(arena, encoded, strlen(encoded));
    if (!text)
        return NULL;
    size_t length = MHD_http_unescape(text);
    *is_text &= length == strlen(text) && utf8_is_valid(text, length);
    return text;
}

/* ---- The route ---- */

/* The target may be a whole URL (RFC 9112, section 3.2.2). */
static const char *path_of(const char *target)
{
    const char *scheme_end = target + strspn(target, LETTERS);
    return strncmp(scheme_end, "://", strlen("://")) ? target : strchrnul(scheme_end + strlen("://"), '/');
}

/* What stands for the route's "*", or the empty end of the path; NULL if the path does not fit. */
static const char *match(const struct route *route, const char *path)
{
    size_t fixed = strcspn(route->path, "*");
    if (strncmp(route->path, path, fixed))
        return NULL;
    return (route->path[fixed] == '*') == (path[fixed] != '\0') ? path + fixed : NULL;
}

/* Sets the route if this table has one for the method. Other methods of the path are added to `allowed`. */
static void search_table(struct exchange *exchange, const struct route *table, struct buffer *allowed)
{
    struct request *request = &exchange->request;
    for (const struct route *route = table; route->path && !exchange->route; route++) {
        const char *argument = match(route, request->path);
        if (argument && !strcmp(route->method, request->method)) {
            exchange->route = route;
            request->argument = *argument ? argument : NULL;
        } else if (argument) {
            buffer_printf(allowed, "%s%s%s", allowed->length ? ", " : "", route->method,
                          strcmp(route->method, "GET") ? "" : ", HEAD");
        }
    }
}

/* These two answers are older than the shape that other errors have, and monitors know them. */
static int settle_unknown(struct exchange *exchange)
{
    struct request *request = &exchange->request;
    bool is_get = !strcmp(request->method, "GET");
    request->status = is_get ? 404 : 405;
    buffer_add(&request->answer, is_get ? "{\"error\":\"not found\"}" : "{\"error\":\"method not allowed\"}");
    if (!is_get)
        request_add_header(request, "Allow", "GET, HEAD");
    exchange->is_settled = true;
    return 0;
}

static int find_route(struct exchange *exchange)
{
    const struct service_settings *settings = &exchange->service->settings;
    struct request *request = &exchange->request;
    AUTO_BUFFER struct buffer allowed = { 0 };
    search_table(exchange, settings->probes, &allowed);
    exchange->is_probe = exchange->route || allowed.length;
    for (const struct route *const *table = settings->tables; *table; table++)
        search_table(exchange, *table, &allowed);
    if (exchange->route)
        return 0;
    if (exchange->is_probe || !allowed.length)
        return settle_unknown(exchange);
    request_add_header(request, "Allow", "%s", allowed.data);
    return problem_set(&request->problem, 405, "method_not_allowed", "this path accepts only %s", allowed.data);
}

/* ---- Host and Origin ---- */

/* The length of the name or address with which a Host begins; 0 unless the whole is NAME[:PORT]. */
static size_t host_name_bytes(const char *host)
{
    size_t length = *host == '[' ? 1 + strspn(host + 1, DIGITS "abcdefABCDEF:.") : strspn(host, DIGITS LETTERS ".-_");
    if (*host == '[' && host[length++] != ']')
        return 0;
    const char *rest = host + length;
    if (*rest == ':')
        rest += 1 + strspn(rest + 1, DIGITS);
    return *rest || rest - host > HOST_BYTES_MAX ? 0 : length;
}

static bool is_base_url(const char *url)
{
    bool has_scheme = !strncmp(url, "http://", strlen("http://")) || !strncmp(url, "https://", strlen("https://"));
    return has_scheme && host_name_bytes(strstr(url, "://") + strlen("://"));
}

/* Whether nobody can make this host mean another machine by a record of DNS. */
static bool is_fixed_host(const char *host)
{
    size_t length = host_name_bytes(host);
    return *host == '[' || strspn(host, DIGITS ".") == length ||
           (length == strlen("localhost") && !strncasecmp(host, "localhost", length));
}

/* A browser sends no Origin with a GET to the page's own site, nor for another site's pictures, scripts and links. With
 * those it does send a password that it remembers. */
static int check_private(struct exchange *exchange, const char *host)
{
    struct request *request = &exchange->request;
    const char *site = request_header(request, "Sec-Fetch-Site");
    if (!is_fixed_host(host))
        return problem_set(&request->problem, 403, "foreign_host",
                           "the Host header is not accepted: address this server as localhost, or by its IP address");
    if (exchange->route->right != RIGHT_NONE && site && strcmp(site, "same-origin") && strcmp(site, "none"))
        return problem_set(&request->problem, 403, "foreign_origin",
                           "web pages from other sites may not call this server");
    return 0;
}

/* Only the server's own pages may call it from a browser. Without TLS a name proves nothing: it may be that of a
 * foreign site, which has pointed it here (DNS rebinding). */
static int check_site(struct exchange *exchange)
{
    struct request *request = &exchange->request;
    const char *host = request_header(request, "Host"), *origin = request_header(request, "Origin");
    if (!host || !host_name_bytes(host))
        return problem_invalid(&request->problem, "Host", "expected a Host header with NAME or NAME:PORT");
    const char *scheme = request_header(&exchange->request, "X-Forwarded-Proto");
    bool is_tls = exchange->service->settings.is_behind_gateway && scheme && !strcmp(scheme, "https");
    char url[sizeof "https://" + HOST_BYTES_MAX];
    snprintf(url, sizeof url, "%s://%s", is_tls ? "https" : "http", host);
    const char *relayed = exchange->service->settings.is_relayed ? request_header(request, BASE_URL_HEADER) : NULL;
    if (relayed && !is_base_url(relayed))
        return problem_invalid(&request->problem, BASE_URL_HEADER,
                               "expected a base URL of the form http://NAME[:PORT] or https://NAME[:PORT]");
    if (!(request->base_url = relayed ? relayed : arena_copy(&request->arena, url, strlen(url))))
        return problem_no_memory(&request->problem);
    if (origin && strcasecmp(origin, url))
        return problem_set(&request->problem, 403, "foreign_origin",
                           "web pages from other sites may not call this server");
    if (origin && !is_tls && !is_fixed_host(host))
        return problem_set(&request->problem, 403, "foreign_origin",
                           "a web page may call this server by a host name only over https; use https, or the IP "
                           "address of the server");
    return exchange->service->settings.is_private ? check_private(exchange, host) : 0;
}

/* ---- The token ---- */

static bool is_loopback(const struct sockaddr_storage *peer)
{
    const struct in6_addr *v6 = &((const struct sockaddr_in6 *)peer)->sin6_addr;
    if (peer->ss_family == AF_INET)
        return ntohl(((const struct sockaddr_in *)peer)->sin_addr.s_addr) >> IN_CLASSA_NSHIFT == IN_LOOPBACKNET;
    return peer->ss_family == AF_INET6 &&
           (IN6_IS_ADDR_LOOPBACK(v6) || (IN6_IS_ADDR_V4MAPPED(v6) && v6->s6_addr[12] == IN_LOOPBACKNET));
}

/* A gateway has judged that itself. */
static bool may_send_token(const struct exchange *exchange)
{
    const struct service_settings *settings = &exchange->service->settings;
    struct sockaddr_storage peer = { 0 };
    socklen_t size = sizeof peer;
    return settings->is_behind_gateway || settings->takes_plain_tokens ||
           (!getpeername(exchange->client->fd, (struct sockaddr *)&peer, &size) && is_loopback(&peer));
}

/* GIS clients send a password only when they are asked for Basic. A browser would then open a dialog, even for the
 * request of a script, which is known by its Sec-Fetch-Mode or its bearer token. */
static int ask_for_token(struct exchange *exchange, const char *authorization)
{
    struct request *request = &exchange->request;
    const char *mode = request_header(request, "Sec-Fetch-Mode");
    bool is_script = (mode && strcmp(mode, "navigate")) ||
                     (authorization && !strncasecmp(authorization, "Bearer", strlen("Bearer")));
    request_add_header(request, "WWW-Authenticate", "%s realm=\"memories\"",
                       is_script || !may_send_token(exchange) ? "Bearer" : "Basic");
    if (authorization)
        return problem_set(&request->problem, 401, "invalid_token", "the token is not recognized");
    return problem_set(&request->problem, 401, "missing_token",
                       "this request requires a token: send it as Authorization: Bearer TOKEN, or as the password of "
                       "Basic authentication");
}

static int check_token(struct exchange *exchange, const struct token **token)
{
    struct request *request = &exchange->request;
    const char *authorization = request_header(request, "Authorization");
    if (exchange->route->right == RIGHT_NONE)
        return 0;
    if (authorization && !may_send_token(exchange))
        return problem_set(&request->problem, 403, "https_required",
                           "tokens are not accepted over plain HTTP from other machines: use https, which the server "
                           "offers with --gateway, and replace this token if others may have seen it");
    if (!authorization || !(*token = tokens_find(exchange->service->settings.tokens, authorization)))
        return ask_for_token(exchange, authorization);
    request->right = (*token)->right;
    if (request->right < exchange->route->right)
        return problem_set(&request->problem, 403, "insufficient_right",
                           "this request requires a token with the access right %s",
                           right_name(exchange->route->right));
    return 0;
}

/* ---- The query ---- */

struct query_reader {
    struct request *request;
    struct parameter *parameters;
    const char *space;
    int status;
};

static enum MHD_Result take_parameter(void *context, enum MHD_ValueKind kind, const char *name, const char *value)
{
    struct query_reader *reader = context;
    struct request *request = reader->request;
    bool is_text = true;
    name = decode(&request->arena, name, &is_text);
    value = decode(&request->arena, value ? value : "", &is_text);
    if (!name || !value)
        reader->status = problem_no_memory(&request->problem);
    else if (!is_text)
        reader->status = problem_invalid(&request->problem, name, "a parameter must be UTF-8 without NUL characters");
    else if (!strcmp(name, "space") && reader->space)
        reader->status = problem_invalid(&request->problem, name, "the query parameter \"space\" is given twice");
    else if (!strcmp(name, "space"))
        reader->space = value;
    else if (*name || *value)
        reader->parameters[request->parameter_count++] = (struct parameter){ name, value };
    return reader->status ? MHD_NO : MHD_YES;
}

static int read_query(struct exchange *exchange, const char **space)
{
    struct request *request = &exchange->request;
    int count = MHD_get_connection_values(exchange->connection, MHD_GET_ARGUMENT_KIND, NULL, NULL);
    if (count <= 0)
        return 0;
    struct query_reader reader = { .request = request };
    request->parameters = reader.parameters = arena_take(&request->arena, (size_t)count, sizeof *reader.parameters);
    if (!reader.parameters)
        return problem_no_memory(&request->problem);
    MHD_get_connection_values(exchange->connection, MHD_GET_ARGUMENT_KIND, take_parameter, &reader);
    *space = reader.space;
    return reader.status;
}

static int choose_space(struct exchange *exchange, const struct token *token, const char *asked)
{
    struct request *request = &exchange->request;
    bool asks_for_all = text_equals(asked, "*") && exchange->route->takes_all_spaces;
    if (asked && !asks_for_all && !space_is_name(asked))
        return problem_invalid(&request->problem, "space",
                               "a space's name must consist of 1 to 63 letters, digits and . _ @ - (a space is a named "
                               "collection of notes)");
    if (token && *token->space) {
        request->space = token->space;
        if (asked && strcmp(asked, token->space))
            return problem_set(&request->problem, 403, "foreign_space",
                               "this token is not valid for the requested space (a named collection of notes)");
        return 0;
    }
    request->space = asked && !asks_for_all ? asked : DEFAULT_SPACE;
    request->is_for_all_spaces = asks_for_all;
    request->has_all_spaces = true;
    request->is_space_parameter = asked;
    return 0;
}

int admission_check(struct exchange *exchange, const char *method, const char *target)
{
    struct request *request = &exchange->request;
    const struct token *token = NULL;
    const char *space = NULL;
    bool is_text = true;
    exchange->is_head = !strcmp(method, "HEAD");
    request->method = exchange->is_head ? "GET" : method;
    if (!(request->path = decode(&request->arena, path_of(target), &is_text)))
        return problem_no_memory(&request->problem);
    int status = find_route(exchange);
    if (status || exchange->is_settled || exchange->is_probe)
        return status;
    if (check_site(exchange) || check_token(exchange, &token) || read_query(exchange, &space))
        return request->problem.status;
    if (!is_text)
        return problem_invalid(&request->problem, NULL, "the path must be UTF-8 without NUL characters");
    return choose_space(exchange, token, space);
}
