/* transfer.c - a request as libcurl gets it, see transfer.h */
#include "server/worker/fetch/transfer.h"

#include <inttypes.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/clock.h"

#define HEAD_BYTES_MAX (64 * 1024)
#define CONNECT_TIMEOUT_MS 10000L
#define RECEIVE_BYTES (128 * 1024L) /* at a time */

static bool admit(struct transfer *transfer, const char *address)
{
    if (reach_allows_address(&transfer->reach, transfer->url.host, address))
        return true;
    snprintf(transfer->refused_address, sizeof transfer->refused_address, "%s", address);
    return false;
}

/* For each address of the host, before a packet goes to it. */
static curl_socket_t open_socket(void *data, curlsocktype purpose, struct curl_sockaddr *peer)
{
    char address[INET6_ADDRSTRLEN];
    if (getnameinfo(&peer->addr, peer->addrlen, address, sizeof address, NULL, 0, NI_NUMERICHOST) ||
        !admit(data, address))
        return CURL_SOCKET_BAD;
    return socket(peer->family, peer->socktype | SOCK_CLOEXEC, peer->protocol);
}

/* Before the request is sent: a connection that was kept may have been opened for another reach. */
static int check_connection(void *data, char *address, char *own_address, int port, int own_port)
{
    return admit(data, address) ? CURL_PREREQFUNC_OK : CURL_PREREQFUNC_ABORT;
}

static size_t refuse_size(struct transfer *transfer, const char *part, size_t bytes_max)
{
    problem_set(&transfer->problem, 502, "reply_too_large", "the %s from %s is longer than the limit of %zu bytes",
                part, transfer->shown.text, bytes_max);
    return 0;
}

static size_t take_header(char *line, size_t one, size_t count, void *data)
{
    struct transfer *transfer = data;
    transfer->heard_ms = clock_monotonic_ms();
    transfer->head_bytes += count;
    if (transfer->head_bytes > HEAD_BYTES_MAX)
        return refuse_size(transfer, "header of the reply", HEAD_BYTES_MAX);
    long status = 0;
    curl_easy_getinfo(transfer->easy, CURLINFO_RESPONSE_CODE, &status);
    if (count && (*line == '\r' || *line == '\n') && status >= 200) {
        transfer->has_head = true;
        transfer->fetch->status = (int)status;
    }
    return count;
}

static size_t take_body(char *bytes, size_t one, size_t count, void *data)
{
    struct transfer *transfer = data;
    struct fetch *fetch = transfer->fetch;
    transfer->heard_ms = clock_monotonic_ms();
    if (transfer->body_bytes + count > fetch->bytes_max)
        return refuse_size(transfer, "reply", fetch->bytes_max);
    transfer->body_bytes += count;
    buffer_add_bytes(&fetch->reply, bytes, count);
    if (!fetch->reply.failed)
        return count;
    problem_no_memory(&transfer->problem);
    return 0;
}

/* libcurl follows no redirect and reads no .netrc unless it is told to. */
static bool set_guard(struct transfer *transfer)
{
    CURL *easy = transfer->easy;
    return !curl_easy_setopt(easy, CURLOPT_CURLU, transfer->url.parsed) && !curl_easy_setopt(easy, CURLOPT_PROXY, "") &&
           !curl_easy_setopt(easy, CURLOPT_OPENSOCKETFUNCTION, open_socket) &&
           !curl_easy_setopt(easy, CURLOPT_OPENSOCKETDATA, transfer) &&
           !curl_easy_setopt(easy, CURLOPT_PREREQFUNCTION, check_connection) &&
           !curl_easy_setopt(easy, CURLOPT_PREREQDATA, transfer) &&
           !curl_easy_setopt(easy, CURLOPT_HEADERFUNCTION, take_header) &&
           !curl_easy_setopt(easy, CURLOPT_HEADERDATA, transfer) &&
           !curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, take_body) &&
           !curl_easy_setopt(easy, CURLOPT_WRITEDATA, transfer);
}

static bool set_authorities(CURL *easy, const char *authority)
{
    const char *file = secure_getenv("SSL_CERT_FILE");
    if (!authority && !(file && *file))
        return true;
    curl_easy_setopt(easy, CURLOPT_CAPATH, NULL);
    if (!authority)
        return !curl_easy_setopt(easy, CURLOPT_CAINFO, file);
    struct curl_blob blob = { .data = (void *)authority, .len = strlen(authority), .flags = CURL_BLOB_COPY };
    return !curl_easy_setopt(easy, CURLOPT_CAINFO, NULL) && !curl_easy_setopt(easy, CURLOPT_CAINFO_BLOB, &blob);
}

static void set_habits(struct transfer *transfer)
{
    CURL *easy = transfer->easy;
    curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, transfer->error);
    curl_easy_setopt(easy, CURLOPT_USERAGENT, "memories-worker");
    curl_easy_setopt(easy, CURLOPT_HTTP_VERSION, (long)CURL_HTTP_VERSION_1_1);
    curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(easy, CURLOPT_TCP_KEEPALIVE, 1L);
    curl_easy_setopt(easy, CURLOPT_CONNECTTIMEOUT_MS, CONNECT_TIMEOUT_MS);
    curl_easy_setopt(easy, CURLOPT_BUFFERSIZE, RECEIVE_BYTES);
#if CURL_AT_LEAST_VERSION(7, 87, 0)
    curl_easy_setopt(easy, CURLOPT_QUICK_EXIT, 1L); /* past the deadline, don't wait for a name server */
#endif
}

static bool add_header(struct transfer *transfer, const char *beginning, const char *rest)
{
    AUTO_BUFFER struct buffer line = { 0 };
    buffer_printf(&line, "%s%s", beginning, rest);
    struct curl_slist *headers = line.failed ? NULL : curl_slist_append(transfer->headers, line.data);
    if (headers)
        transfer->headers = headers;
    return headers;
}

static bool set_body(struct transfer *transfer, const struct buffer *body)
{
    return add_header(transfer, "Content-Type: ", "application/json") && add_header(transfer, "Expect:", "") &&
           !curl_easy_setopt(transfer->easy, CURLOPT_POSTFIELDSIZE_LARGE, (curl_off_t)body->length) &&
           !curl_easy_setopt(transfer->easy, CURLOPT_COPYPOSTFIELDS, body->data ? body->data : "");
}

static bool set_request(struct transfer *transfer, const struct fetch *fetch)
{
    if ((fetch->body && !set_body(transfer, fetch->body)) ||
        (fetch->bearer && !add_header(transfer, "Authorization: Bearer ", fetch->bearer)) ||
        curl_easy_setopt(transfer->easy, CURLOPT_HTTPHEADER, transfer->headers))
        return false;
    if (!fetch->count)
        return !curl_easy_setopt(transfer->easy, CURLOPT_ACCEPT_ENCODING, "gzip");
    char range[sizeof "9223372036854775807-9223372036854775807"];
    snprintf(range, sizeof range, "%" PRId64 "-%" PRId64, fetch->offset, fetch->offset + fetch->count - 1);
    return !curl_easy_setopt(transfer->easy, CURLOPT_RANGE, range);
}

struct transfer *transfer_new(const struct fetch *fetch)
{
    struct transfer *transfer = malloc(sizeof *transfer);
    if (!transfer)
        return NULL;
    *transfer = (struct transfer){
        .shown = url_shown(fetch->url),
        .reach = *fetch->reach,
        .easy = curl_easy_init(),
        .heard_ms = clock_monotonic_ms(),
    };
    if (transfer->easy && !url_parse(fetch->url, &transfer->url) && set_guard(transfer) &&
        set_authorities(transfer->easy, fetch->reach->authority) && set_request(transfer, fetch)) {
        set_habits(transfer);
        transfer->multi = pool_take(&transfer->url);
        if (transfer->multi && !curl_multi_add_handle(transfer->multi, transfer->easy))
            return transfer;
    }
    transfer_free(transfer);
    return NULL;
}

void transfer_free(struct transfer *transfer)
{
    if (transfer->multi)
        curl_multi_remove_handle(transfer->multi, transfer->easy); /* closes the connection of an unfinished reply */
    curl_easy_cleanup(transfer->easy);
    curl_slist_free_all(transfer->headers);
    if (transfer->multi)
        pool_give_back(transfer->multi, &transfer->url);
    url_clear(&transfer->url);
    free(transfer);
}

static void explain(struct transfer *transfer, CURLcode code)
{
    const char *url = transfer->shown.text, *reason = *transfer->error ? transfer->error : curl_easy_strerror(code);
    struct problem *problem = &transfer->problem;
    if (*transfer->refused_address && (code == CURLE_COULDNT_CONNECT || code == CURLE_ABORTED_BY_CALLBACK))
        problem_set(problem, 502, "out_of_reach",
                    "%s is not fetched: its host has the address %s, which is not public; if that is intended, add "
                    "the address to allow_addresses",
                    url, transfer->refused_address);
    else if (code == CURLE_PEER_FAILED_VERIFICATION)
        problem_set(problem, 502, "unreachable",
                    "%s is not trusted: %s; if the server uses a private certificate authority, set `authority` "
                    "to that CA certificate",
                    url, reason);
    else if (code == CURLE_OPERATION_TIMEDOUT)
        problem_set(problem, 504, "timeout", "%s does not respond: %s; try again later", url, reason);
    else if (transfer->has_head)
        problem_set(problem, 502, "bad_reply", "the reply from %s was interrupted: %s; try again", url, reason);
    else
        problem_set(problem, 502, "unreachable", "%s sent no reply: %s; check the address, or try again later", url,
                    reason);
}

void transfer_step(struct fetch *fetch)
{
    struct transfer *transfer = fetch->transfer;
    transfer->fetch = fetch;
    int count;
    CURLMcode failure = curl_multi_perform(transfer->multi, &count);
    const CURLMsg *end = curl_multi_info_read(transfer->multi, &count);
    if (!failure && !end)
        return;
    transfer->has_ended = true;
    CURLcode code = end ? end->data.result : CURLE_OUT_OF_MEMORY;
    if (!code && !transfer->has_head)
        code = CURLE_WEIRD_SERVER_REPLY;
    if (code && !transfer->problem.status)
        explain(transfer, code);
}
