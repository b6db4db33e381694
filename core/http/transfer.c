/* transfer.c - one request and its answer, in curl's terms, see transfer.h */
#include "core/http/transfer.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "common/product/bundle.h"
#include "core/base/error.h"

#define CONNECT_TIMEOUT_MS 10000
#define RESPONSE_MAX_BYTES (16u << 20)
#define HEADERS_MAX_BYTES (64u << 10)

/* ---- Sending ---- */

static size_t on_send(char *buffer, size_t size, size_t count, void *user_data)
{
    struct transfer *transfer = user_data;
    size_t left = transfer->request->body_bytes - transfer->sent_bytes, room = size * count;
    if (transfer->request->next_body) {
        int64_t given = transfer->request->next_body(transfer->request->user_data, buffer, room);
        transfer->broken_off = given < 0 || (uint64_t)given > room;
        return transfer->broken_off ? CURL_READFUNC_ABORT : (size_t)given;
    }
    size_t length = left < room ? left : room;
    memcpy(buffer, transfer->request->body + transfer->sent_bytes, length);
    transfer->sent_bytes += length;
    return length;
}

/* If a connection that was used before ends without an answer, curl would send the request a second time. A caller that
 * creates something has to know that the result is unknown. */
static int on_send_again(void *user_data, curl_off_t offset, int origin)
{
    return CURL_SEEKFUNC_FAIL;
}

/* ---- Receiving ---- */

static bool is_answered_well(const struct transfer *transfer)
{
    long status = 0;
    curl.easy_getinfo(transfer->easy, CURLINFO_RESPONSE_CODE, &status);
    return status == 200;
}

static size_t on_body(char *bytes, size_t size, size_t count, void *user_data)
{
    struct transfer *transfer = user_data;
    size_t length = size * count;
    if (transfer->request->on_body && is_answered_well(transfer)) {
        transfer->refused = transfer->request->on_body(transfer->request->user_data, bytes, length) != 0;
        return transfer->refused ? 0 : length;
    }
    if (transfer->body.length + length > transfer->max_bytes) {
        transfer->too_large = true;
        return 0;
    }
    buffer_add_bytes(&transfer->body, bytes, length);
    return transfer->body.failed ? 0 : length;
}

/* Collects the header lines of the last reply, with names in lower case. Lines of an interim reply (1xx) are dropped.
 */
static size_t on_header(char *bytes, size_t size, size_t count, void *user_data)
{
    struct transfer *transfer = user_data;
    size_t length = size * count, kept = length;
    if (length > 5 && !strncmp(bytes, "HTTP/", 5)) {
        buffer_clear(&transfer->header_lines);
        transfer->header_count = 0;
        return length;
    }
    while (kept && isspace((unsigned char)bytes[kept - 1]))
        kept--;
    const char *colon = memchr(bytes, ':', kept);
    if (!colon)
        return length;
    if (transfer->header_lines.length + kept + 1 > HEADERS_MAX_BYTES) {
        transfer->too_large = true;
        return 0;
    }
    size_t at = transfer->header_lines.length;
    buffer_add_bytes(&transfer->header_lines, bytes, kept);
    buffer_add_bytes(&transfer->header_lines, "", 1);
    if (transfer->header_lines.failed)
        return 0;
    for (size_t i = 0; i < (size_t)(colon - bytes); i++)
        transfer->header_lines.data[at + i] = (char)tolower((unsigned char)bytes[i]);
    transfer->header_count++;
    return length;
}

/* ---- Setting up ---- */

/* Whether the URL must not go through a proxy: this machine, and the clouds' metadata services. */
static bool is_local_host(const char *url)
{
    CURLU *parsed = curl.url();
    char *host = NULL;
    bool local = false;
    if (parsed && !curl.url_set(parsed, CURLUPART_URL, url, 0) && !curl.url_get(parsed, CURLUPART_HOST, &host, 0))
        local = !strcasecmp(host, "localhost") || !strncmp(host, "127.", 4) || !strncmp(host, "169.254.", 8) ||
                !strcmp(host, "[::1]") || !strncasecmp(host, "[fe80:", 6) || !strncasecmp(host, "[fd00:ec2::", 11);
    curl.free(host);
    curl.url_cleanup(parsed);
    return local;
}

static void set_blob(CURL *easy, CURLoption option, const char *pem)
{
    struct curl_blob blob = { .data = (void *)(uintptr_t)pem, .len = strlen(pem), .flags = CURL_BLOB_COPY };
    curl.easy_setopt(easy, option, &blob);
}

static int set_identity(struct transfer *transfer, const struct memories_http_request *request,
                        const struct http_identity *identity, memories_error **error)
{
    CURL *easy = transfer->easy;
    AUTO_FREE char *ca_file = bundle_ca_file(BUNDLE_CURL_CA_FILE);
    if (ca_file)
        curl.easy_setopt(easy, CURLOPT_PROXY_CAINFO, ca_file);
    if (ca_file && !request->identity)
        curl.easy_setopt(easy, CURLOPT_CAINFO, ca_file);
    if (!request->identity)
        return 0;

    if (strcmp(request->identity, "deployment") != 0 || !identity)
        return error_set(error, MEMORIES_INVALID, "the TLS identity \"%s\" is not available", request->identity);
    set_blob(easy, CURLOPT_CAINFO_BLOB, identity->ca_certificate);
    if (identity->certificate && identity->key) {
        set_blob(easy, CURLOPT_SSLCERT_BLOB, identity->certificate);
        set_blob(easy, CURLOPT_SSLKEY_BLOB, identity->key);
    }
    curl.easy_setopt(easy, CURLOPT_CAPATH, NULL); /* only certificates of the deployment's own authority are accepted */
    return 0;
}

static void set_safety(CURL *easy)
{
    curl.easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
    curl.easy_setopt(easy, CURLOPT_TCP_KEEPALIVE, 1L); /* each minute: a cloud's network forgets idle connections */
    sockets_guard_transfer(easy);
    curl.easy_setopt(easy, CURLOPT_PROTOCOLS_STR, "http,https");
    curl.easy_setopt(easy, CURLOPT_FOLLOWLOCATION, 0L);
    curl.easy_setopt(easy, CURLOPT_SSL_VERIFYPEER, 1L);
    curl.easy_setopt(easy, CURLOPT_SSL_VERIFYHOST, 2L);
    curl.easy_setopt(easy, CURLOPT_SSLVERSION, (long)CURL_SSLVERSION_TLSv1_2);
}

static int set_headers(struct transfer *transfer, const struct memories_http_request *request)
{
    /* with large bodies curl would send "Expect: 100-continue", and wait a second if the server does not answer it */
    transfer->headers = curl.slist_append(NULL, "Expect:");
    if (transfer->headers && request->next_body && !curl.slist_append(transfer->headers, "Transfer-Encoding: chunked"))
        return MEMORIES_NO_MEMORY;
    for (const char *const *header = request->headers; transfer->headers && header && *header; header++)
        if (!curl.slist_append(transfer->headers, *header))
            return MEMORIES_NO_MEMORY;
    if (!transfer->headers)
        return MEMORIES_NO_MEMORY;
    curl.easy_setopt(transfer->easy, CURLOPT_HTTPHEADER, transfer->headers);
    return 0;
}

static int set_target(struct transfer *transfer, const struct memories_http_request *request)
{
    CURL *easy = transfer->easy;
    bool is_raw = transfer->route.manner == HTTP_PROBE || transfer->route.is_exchange;
    const char *scheme = text_begins_with(request->url, "tls:") ? "https" : "http";
    AUTO_FREE char *url = is_raw ? text_format("%s%s", scheme, strchr(request->url, ':')) : strdup(request->url);
    if (!url)
        return MEMORIES_NO_MEMORY;
    curl.easy_setopt(easy, CURLOPT_URL, url);
    if (request->connect_to) {
        AUTO_FREE char *rule = route_connect_rule(request->connect_to);
        transfer->connect_to = rule ? curl.slist_append(NULL, rule) : NULL;
        if (!transfer->connect_to)
            return MEMORIES_NO_MEMORY;
        curl.easy_setopt(easy, CURLOPT_CONNECT_TO, transfer->connect_to);
    }
    if (request->unix_socket)
        curl.easy_setopt(easy, CURLOPT_UNIX_SOCKET_PATH, request->unix_socket);
    if (transfer->route.proxy) {
        curl.easy_setopt(easy, CURLOPT_PROXY, transfer->route.proxy);
        curl.easy_setopt(easy, CURLOPT_NOPROXY, ""); /* whatever the variable no_proxy says */
    } else if (request->connect_to || request->unix_socket || request->identity || transfer->only_connects || is_raw ||
               is_local_host(request->url))
        curl.easy_setopt(easy, CURLOPT_PROXY, "");
    return 0;
}

static void set_body(struct transfer *transfer, const struct memories_http_request *request)
{
    CURL *easy = transfer->easy;
    const char *method = request->method ? request->method : "GET";
    if (request->body || request->next_body || !strcmp(method, "POST") || !strcmp(method, "PUT") ||
        !strcmp(method, "PATCH")) {
        curl.easy_setopt(easy, CURLOPT_POST, 1L);
        curl.easy_setopt(easy, CURLOPT_POSTFIELDSIZE_LARGE,
                         request->next_body ? (curl_off_t)-1 : (curl_off_t)request->body_bytes);
        curl.easy_setopt(easy, CURLOPT_READFUNCTION, on_send);
        curl.easy_setopt(easy, CURLOPT_READDATA, transfer);
        curl.easy_setopt(easy, CURLOPT_SEEKFUNCTION, on_send_again);
        /* Without a body curl does not go back to its beginning, and so does not call on_send_again. There, only a new
         * connection prevents a second request. */
        curl.easy_setopt(easy, CURLOPT_FRESH_CONNECT, request->body_bytes ? 0L : 1L);
    }
    if (!strcmp(method, "HEAD"))
        curl.easy_setopt(easy, CURLOPT_NOBODY, 1L);
    curl.easy_setopt(easy, CURLOPT_CUSTOMREQUEST, method);
}

static void set_only_connect(CURL *easy, bool stays_open)
{
    curl.easy_setopt(easy, CURLOPT_CONNECT_ONLY, 1L);
    curl.easy_setopt(easy, CURLOPT_FRESH_CONNECT, 1L);
    curl.easy_setopt(easy, CURLOPT_FORBID_REUSE, (long)!stays_open);
    curl.easy_setopt(easy, CURLOPT_SSL_ENABLE_ALPN, 0L);
}

int transfer_set_up(struct transfer *transfer, const struct memories_http_request *request,
                    const struct http_identity *identity, memories_error **error)
{
    long timeout = transfer->timeout_ms = request->timeout_ms ? (long)request->timeout_ms : HTTP_TIMEOUT_MS;
    if (transfer->route.manner == HTTP_PROBE && !transfer->route.proxy)
        return 0;
    CURL *easy = transfer->easy = curl.easy_init();
    transfer->request = request;
    if (!easy || set_headers(transfer, request) || set_target(transfer, request))
        return error_no_memory(error);
    set_safety(easy);
    set_body(transfer, request);
    if (transfer->only_connects || transfer->route.manner == HTTP_PROBE || transfer->route.is_exchange)
        set_only_connect(easy, transfer->route.is_exchange);
    if (request->on_body || request->next_body) {
        curl.easy_setopt(easy, CURLOPT_LOW_SPEED_LIMIT, 1L);
        curl.easy_setopt(easy, CURLOPT_LOW_SPEED_TIME, (timeout + 999) / 1000);
    } else
        curl.easy_setopt(easy, CURLOPT_TIMEOUT_MS, timeout);
    curl.easy_setopt(easy, CURLOPT_CONNECTTIMEOUT_MS, timeout < CONNECT_TIMEOUT_MS ? timeout : CONNECT_TIMEOUT_MS);
    /* With HTTP/2, one connection can carry all requests to a host. Whether the host has it becomes known with TLS
     * only. Without TLS, the requests would wait for the first answer for nothing. */
    curl.easy_setopt(easy, CURLOPT_PIPEWAIT, strncmp(request->url, "https:", 6) ? 0L : 1L);
    curl.easy_setopt(easy, CURLOPT_ACCEPT_ENCODING, "");
    curl.easy_setopt(easy, CURLOPT_USERAGENT, "memories/" PACKAGE_VERSION);
    curl.easy_setopt(easy, CURLOPT_ERRORBUFFER, transfer->words);
    curl.easy_setopt(easy, CURLOPT_WRITEFUNCTION, on_body);
    curl.easy_setopt(easy, CURLOPT_WRITEDATA, transfer);
    curl.easy_setopt(easy, CURLOPT_HEADERFUNCTION, on_header);
    curl.easy_setopt(easy, CURLOPT_HEADERDATA, transfer);
    curl.easy_setopt(easy, CURLOPT_PRIVATE, transfer);
    transfer->max_bytes = request->max_response_bytes ? request->max_response_bytes : RESPONSE_MAX_BYTES;
    return set_identity(transfer, request, identity, error);
}

void transfer_clear(struct transfer *transfer)
{
    curl.easy_cleanup(transfer->easy);
    free(transfer->route.proxy);
    curl.slist_free_all(transfer->headers);
    curl.slist_free_all(transfer->connect_to);
    buffer_clear(&transfer->body);
    buffer_clear(&transfer->header_lines);
}

/* ---- Answering ---- */

static int32_t code_of(const struct transfer *transfer, CURLcode result)
{
    switch (result) {
    case CURLE_OPERATION_TIMEDOUT:
        return MEMORIES_TIMEOUT;
    case CURLE_PEER_FAILED_VERIFICATION:
    case CURLE_SSL_CERTPROBLEM:
    case CURLE_SSL_ISSUER_ERROR:
    case CURLE_SSL_INVALIDCERTSTATUS:
    case CURLE_SSL_CACERT_BADFILE:
        return MEMORIES_DENIED;
    case CURLE_RECV_ERROR:
    case CURLE_SEND_ERROR:
        /* With TLS 1.3 a server refuses a client's certificate only after the handshake (RFC 8446, 4.4.2.4). */
        return strstr(transfer->words, "alert") ? MEMORIES_DENIED : MEMORIES_TRANSIENT;
    case CURLE_URL_MALFORMAT:
    case CURLE_UNSUPPORTED_PROTOCOL:
        return MEMORIES_INVALID;
    case CURLE_OUT_OF_MEMORY:
        return MEMORIES_NO_MEMORY;
    case CURLE_ABORTED_BY_CALLBACK:
        return MEMORIES_FAILED;
    case CURLE_WRITE_ERROR:
        return transfer->too_large || transfer->refused ? MEMORIES_FAILED : MEMORIES_NO_MEMORY;
    default:
        return MEMORIES_TRANSIENT;
    }
}

static const char *const *header_array(struct transfer *transfer)
{
    char **headers = calloc(transfer->header_count + 1, sizeof *headers);
    const char *at = transfer->header_lines.data;
    for (size_t i = 0; headers && i < transfer->header_count; i++) {
        headers[i] = strdup(at);
        at += strlen(at) + 1;
    }
    return (const char *const *)headers;
}

/* curl's message contains the time that has passed, or complains about a name that it had no time to look up. */
static void tell_timeout(struct transfer *transfer)
{
    curl_off_t connected_us = 0;
    curl.easy_getinfo(transfer->easy, CURLINFO_CONNECT_TIME_T, &connected_us);
    long connect_ms = transfer->timeout_ms < CONNECT_TIMEOUT_MS ? transfer->timeout_ms : CONNECT_TIMEOUT_MS;
    snprintf(transfer->words, sizeof transfer->words, "no %s within %ld ms", connected_us ? "answer" : "connection",
             connected_us ? transfer->timeout_ms : connect_ms);
}

/* Removes the time from "Failed to connect to HOST port 1 after 3 ms: …". Otherwise the same error would look new each
 * time. */
static void leave_out_time(char *words)
{
    char *after = strstr(words, " after ");
    char *digits = after ? after + strlen(" after ") : NULL;
    size_t length = digits ? strspn(digits, "0123456789") : 0;
    if (length && !strncmp(digits + length, " ms:", 4))
        memmove(after, digits + length + 3, strlen(digits + length + 3) + 1);
}

static void fill_failure(struct transfer *transfer, CURLcode result)
{
    struct memories_http_response *response = transfer->response;
    response->error_code = code_of(transfer, result);
    if (result == CURLE_OPERATION_TIMEDOUT)
        tell_timeout(transfer);
    else
        leave_out_time(transfer->words);
    const char *words = transfer->too_large ? "the response is larger than allowed"
                        : transfer->refused
                            ? "the caller stopped reading the response, so the HTTP transfer was aborted"
                        : transfer->broken_off             ? "the request was aborted"
                        : result == CURLE_SEND_FAIL_REWIND ? "the connection was closed before a response arrived"
                        : *transfer->words                 ? transfer->words
                                                           : curl.easy_strerror(result);
    response->error = strdup(words);
}

static void fill_answer(struct transfer *transfer)
{
    struct memories_http_response *response = transfer->response;
    long status = 0;
    curl.easy_getinfo(transfer->easy, CURLINFO_RESPONSE_CODE, &status);
    response->status = transfer->route.is_exchange ? 200 : (int32_t)status;
    response->body_bytes = (uint32_t)transfer->body.length;
    response->body = buffer_take(&transfer->body);
    response->headers = header_array(transfer);
    static const char *const names[] = { "x-amzn-requestid", "x-amz-request-id", "x-ms-request-id",
                                         "x-ms-correlation-request-id", "x-goog-request-id" };
    const char *id = NULL;
    for (size_t i = 0; !id && i < ARRAY_COUNT(names); i++)
        id = text_find_header(response->headers, names[i]);
    response->request_id = id;
}

void transfer_fill_response(struct transfer *transfer, CURLcode result, bool cancelled)
{
    /* Whether the server may have received a request that got no answer. */
    long bytes = 0;
    curl.easy_getinfo(transfer->easy, CURLINFO_REQUEST_SIZE, &bytes);
    transfer->response->sent = bytes > 0 || (transfer->route.is_exchange && transfer->sent_bytes);
    if (cancelled) {
        transfer->response->error_code = MEMORIES_CANCELLED;
        transfer->response->error = strdup("cancelled");
    } else if (result == CURLE_OK)
        fill_answer(transfer);
    else
        fill_failure(transfer, result);
}
