/* site_probe.c - asks sites by their names, see site_probe.h */
#include "operations/status/site_probe.h"

#include <netdb.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/text.h"
#include "common/product/gateway.h"

#define TIMEOUT_MS 3000

static const char *authority_of(const struct session *session)
{
    return secrets_get(session->secrets, "secret:ca/certificate", NULL, NULL);
}

/* At a node's address only the way to the gateway is in question: that tells of its certificates and programs itself.
 * So the handshake ends at the certificate, which is not the deployment's, and no slow page holds a status up. */
int site_probe_add(struct site_probe *probe, const char *name, const char *host, int port, bool needs_record)
{
    static const char *const headers[] = { "Connection: close", NULL };
    AUTO_FREE char *url = text_format("%s://%s/", port == 443 ? "https" : "http", name);
    struct memories_http_request *request = arena_take(&probe->arena, 1, sizeof *request);
    if (!url || !request || probe->count == SITE_PROBE_MAX)
        return MEMORIES_NO_MEMORY;
    bool has_address = !text_equals(host, name);
    *request = (struct memories_http_request){
        .size = sizeof *request,
        .method = "HEAD",
        .url = arena_copy(&probe->arena, url, strlen(url)),
        .headers = headers,
        .connect_to = has_address ? arena_copy(&probe->arena, host, strlen(host)) : NULL,
        .identity = has_address && port == 443 && authority_of(probe->session) ? "deployment" : NULL,
        .timeout_ms = TIMEOUT_MS,
    };
    probe->names[probe->count] = needs_record ? arena_copy(&probe->arena, name, strlen(name)) : "";
    probe->requests[probe->count] = request;
    return !probe->names[probe->count++] || !request->url || (has_address && !request->connect_to);
}

/* At port 80 a gateway redirects, or has no certificate yet (node/ingress/site_rules.c). Unlike web servers it sends no
 * Server. A name may lead to a CDN, which answers with a server's error if it can't get to the site. */
static bool has_arrived(const struct memories_http_request *request, const struct memories_http_response *response)
{
    if (strstr(text_find_header(response->headers, "proxy-status") ?: "", MAINTENANCE_DETAILS))
        return true;

    bool is_waiting = response->status == 503 && text_equals(text_find_header(response->headers, "retry-after"), "60");
    if (!text_begins_with(request->url, "https") && request->connect_to)
        return (is_waiting || response->status == 308) && !text_find_header(response->headers, "server");
    if (!text_begins_with(request->url, "https"))
        return is_waiting || (response->status && response->status < 400);
    if (response->status)
        return request->connect_to || response->status < 500;
    return response->sent || response->error_code == MEMORIES_DENIED;
}

/* 0, or the error_code of an address that is not asked. Connecting a datagram socket sends nothing. */
static int32_t find_obstacle(const char *name, const char *address)
{
    const struct addrinfo wanted = { .ai_family = strchr(address, ':') ? AF_INET6 : AF_INET,
                                     .ai_socktype = SOCK_DGRAM };
    struct addrinfo *found;
    if (getaddrinfo(name, "443", &wanted, &found))
        return MEMORIES_NOT_FOUND;
    int32_t code = MEMORIES_NOT_FOUND;
    char text[NI_MAXHOST];
    AUTO_FD int fd = socket(wanted.ai_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    for (const struct addrinfo *each = found; each; each = each->ai_next)
        if (!getnameinfo(each->ai_addr, each->ai_addrlen, text, sizeof text, NULL, 0, NI_NUMERICHOST) &&
            text_equals(text, address))
            code = fd < 0 || connect(fd, each->ai_addr, each->ai_addrlen) ? MEMORIES_UNSUPPORTED : 0;
    freeaddrinfo(found);
    return code;
}

static void *run(void *user_data)
{
    struct site_probe *probe = user_data;
    const struct call_environment *environment = &probe->session->environment;
    const struct http_identity trust = { .ca_certificate = authority_of(probe->session) };
    const struct memories_http_request *sent[SITE_PROBE_MAX];
    struct memories_http_response *results = probe->results;
    size_t count = 0;
    for (size_t i = 0; i < probe->count; i++)
        if (!*probe->names[i] ||
            !(results[i].error_code = find_obstacle(probe->names[i], probe->requests[i]->connect_to)))
            sent[count++] = probe->requests[i];
    probe->has_results = !count || !http_send(environment->http, NULL, sent, count, &trust, environment->cancel,
                                              &probe->responses, NULL);
    for (size_t i = 0, k = 0; probe->has_results && i < probe->count; i++)
        if (!results[i].error_code) {
            results[i] = probe->responses.items[k++];
            results[i].error_code = has_arrived(probe->requests[i], &results[i]) ? 0 : MEMORIES_FAILED;
        }
    return NULL;
}

void site_probe_start(struct site_probe *probe)
{
    if (probe->count && !(probe->is_running = !pthread_create(&probe->thread, NULL, run, probe)))
        run(probe);
}

const struct memories_http_response *site_probe_await(struct site_probe *probe)
{
    if (probe->is_running)
        pthread_join(probe->thread, NULL);
    probe->is_running = false;
    return probe->has_results ? probe->results : NULL;
}

void site_probe_clear(struct site_probe *probe)
{
    site_probe_await(probe);
    http_responses_free(&probe->responses);
    arena_clear(&probe->arena);
}
