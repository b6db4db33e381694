/*
 * http.c - the client, which runs many transfers at the same time, see http.h
 *
 * One thread does all transfers of a client. Callers put their transfers into a queue and wait. The thread owns the
 * curl multi handle and all active transfers, so that connections are shared and used again. It starts with the first
 * request.
 */
#include "core/http/http.h"

#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/resource.h>

#include "common/base/array.h"
#include "common/base/clock.h"
#include "common/base/condition.h"
#include "common/base/http_date.h"
#include "common/base/json.h"
#include "core/base/error.h"
#include "core/http/transfer.h"

/* The largest number of open connections: with it, 1,000 nodes can be asked in a few rounds. */
#define CONNECTIONS_MAX 256
/* Through a router a connection takes up to five files, and the program needs others. */
#define FILES_PER_CONNECTION 6
/* How often the thread checks for a cancellation. A signal handler may set it, which can't wake the thread. */
#define CANCEL_LOOK_MS 50

/* The transfers of one call of http_send; protected by the client's lock. */
struct batch {
    size_t left;
    bool cancelled;
};

struct http_client {
    CURLM *multi;
    pthread_t thread;
    pthread_mutex_t lock;
    pthread_cond_t completion;
    bool started;
    bool stopping;
    struct transfer *queued; /* new transfers, protected by the lock */
    struct transfer *active; /* only for the thread */
    struct http_observer *observer;
};

/* ---- The thread ---- */

static void activate(struct http_client *client, struct transfer *transfer)
{
    transfer->previous = NULL;
    transfer->next = client->active;
    if (client->active)
        client->active->previous = transfer;
    client->active = transfer;
}

static void deactivate(struct http_client *client, struct transfer *transfer)
{
    if (transfer->next)
        transfer->next->previous = transfer->previous;
    if (transfer->previous)
        transfer->previous->next = transfer->next;
    else
        client->active = transfer->next;
}

/* Removes a transfer from curl and wakes its caller, who may free it at once. */
static void finish(struct http_client *client, struct transfer *transfer, CURLcode result, bool cancelled)
{
    deactivate(client, transfer);
    transfer_fill_response(transfer, result, cancelled);
    curl.multi_remove_handle(client->multi, transfer->easy);
    LOCK_SCOPE(&client->lock);
    if (--transfer->batch->left == 0)
        pthread_cond_broadcast(&client->completion);
}

static void finish_completed(struct http_client *client)
{
    int left;
    for (CURLMsg *message; (message = curl.multi_info_read(client->multi, &left));) {
        struct transfer *transfer = NULL;
        if (message->msg != CURLMSG_DONE || curl.easy_getinfo(message->easy_handle, CURLINFO_PRIVATE, &transfer))
            continue;
        if (transfer->route.is_exchange && !message->data.result)
            transfer->deadline_ms = clock_monotonic_ms() + transfer->timeout_ms;
        else
            finish(client, transfer, message->data.result, false);
    }
}

/* libcurl watches neither the sockets nor the time limits of exchanges. */
static void exchange_and_wait(struct http_client *client)
{
    struct curl_waitfd waits[CONNECTIONS_MAX];
    unsigned count = 0;
    for (struct transfer *transfer = client->active, *next; transfer && count < CONNECTIONS_MAX; transfer = next) {
        next = transfer->next;
        CURLcode result = transfer->deadline_ms ? exchange_advance(transfer, &waits[count]) : CURLE_AGAIN;
        if (result != CURLE_AGAIN)
            finish(client, transfer, result, false);
        else if (transfer->deadline_ms)
            count++;
    }
    curl.multi_poll(client->multi, waits, count, count ? CANCEL_LOOK_MS : 60000, NULL);
}

static void finish_cancelled(struct http_client *client)
{
    for (struct transfer *transfer = client->active, *next; transfer; transfer = next) {
        next = transfer->next;
        pthread_mutex_lock(&client->lock);
        bool cancelled = transfer->batch->cancelled || client->stopping;
        pthread_mutex_unlock(&client->lock);
        if (cancelled)
            finish(client, transfer, CURLE_OK, true);
    }
}

static void take_queued(struct http_client *client)
{
    pthread_mutex_lock(&client->lock);
    struct transfer *queued = STEAL(client->queued);
    pthread_mutex_unlock(&client->lock);
    while (queued) {
        struct transfer *transfer = queued;
        queued = transfer->next;
        activate(client, transfer);
        if (curl.multi_add_handle(client->multi, transfer->easy) != CURLM_OK)
            finish(client, transfer, CURLE_OUT_OF_MEMORY, false);
    }
}

static bool is_stopping(struct http_client *client)
{
    LOCK_SCOPE(&client->lock);
    return client->stopping;
}

static void *drive(void *argument)
{
    struct http_client *client = argument;
    /* The thread gets no signals: they belong to the host program. This matters for SIGPIPE, because OpenSSL writes to
     * sockets that the other side has closed, and curl leaves the signal to its user (CURLOPT_NOSIGNAL). */
    sigset_t all;
    sigfillset(&all);
    pthread_sigmask(SIG_BLOCK, &all, NULL);
    while (!is_stopping(client)) {
        int running = 0;
        take_queued(client);
        finish_cancelled(client);
        curl.multi_perform(client->multi, &running);
        finish_completed(client);
        exchange_and_wait(client);
    }
    take_queued(client);
    finish_cancelled(client);
    return NULL;
}

/* ---- The client ---- */

struct http_client *http_client_new(memories_error **error)
{
    struct http_client *client = calloc(1, sizeof *client);
    if (!client)
        return error_null(error);
    pthread_mutex_init(&client->lock, NULL);
    condition_init(&client->completion);
    return client;
}

size_t http_connections_max(void)
{
    struct rlimit files;
    if (getrlimit(RLIMIT_NOFILE, &files) || files.rlim_cur / FILES_PER_CONNECTION >= CONNECTIONS_MAX)
        return CONNECTIONS_MAX;
    return files.rlim_cur / FILES_PER_CONNECTION + 1;
}

void http_set_observer(struct http_client *client, struct http_observer *observer)
{
    client->observer = observer;
}

struct http_observer *http_observer(const struct http_client *client)
{
    return client ? client->observer : NULL;
}

static int start(struct http_client *client, memories_error **error)
{
    int failed = curl_load(error);
    if (failed)
        return failed;
    LOCK_SCOPE(&client->lock);
    if (!client->started) {
        client->multi = curl.multi_init();
        if (client->multi) {
            sockets_guard_multi(client->multi);
            curl.multi_setopt(client->multi, CURLMOPT_MAX_TOTAL_CONNECTIONS, (long)http_connections_max());
            curl.multi_setopt(client->multi, CURLMOPT_MAXCONNECTS, (long)http_connections_max());
        }
        client->started = client->multi && pthread_create(&client->thread, NULL, drive, client) == 0;
        failed = client->started ? 0 : error_no_memory(error);
    }
    return failed;
}

void http_client_free(struct http_client *client)
{
    if (!client)
        return;
    if (client->started) {
        pthread_mutex_lock(&client->lock);
        client->stopping = true;
        pthread_mutex_unlock(&client->lock);
        curl.multi_wakeup(client->multi);
        pthread_join(client->thread, NULL);
    }
    if (client->multi)
        curl.multi_cleanup(client->multi);
    pthread_cond_destroy(&client->completion);
    pthread_mutex_destroy(&client->lock);
    free(client);
}

/* A probe without a proxy is no work for curl, and has no handle. */
static void start_all(struct http_client *client, struct http_router *router, struct transfer *transfers, size_t count,
                      const atomic_int *cancel)
{
    for (size_t i = 0; i < count; i++)
        if (transfers[i].route.proxy)
            router->await(router, transfers[i].route.address, cancel);
    pthread_mutex_lock(&client->lock);
    for (size_t i = 0; i < count; i++) {
        if (!transfers[i].easy)
            continue;
        transfers[i].batch->left++;
        transfers[i].next = client->queued;
        client->queued = &transfers[i];
    }
    pthread_mutex_unlock(&client->lock);
    curl.multi_wakeup(client->multi);
    for (size_t i = 0; i < count && !(cancel && atomic_load(cancel)); i++)
        if (!transfers[i].easy)
            route_probe(&transfers[i].route, (uint32_t)transfers[i].timeout_ms, transfers[i].response);
}

static bool wait_for(struct http_client *client, struct batch *batch, const atomic_int *cancel)
{
    LOCK_SCOPE(&client->lock);
    while (batch->left) {
        condition_wait(&client->completion, &client->lock, CANCEL_LOOK_MS);
        if (!batch->cancelled && cancel && atomic_load(cancel)) {
            batch->cancelled = true;
            curl.multi_wakeup(client->multi);
        }
    }
    /* The batch may have been over before the first look. */
    return batch->cancelled || (cancel && atomic_load(cancel));
}

/* What the requests of one call have in common. */
struct sending {
    struct http_client *client;
    struct http_router *router;
    const struct http_identity *identity;
    const atomic_int *cancel;
    bool only_connects;
};

static int run_batch(const struct sending *sending, const struct memories_http_request *const *requests, size_t count,
                     struct memories_http_response *responses, memories_error **error)
{
    struct batch batch = { 0 };
    AUTO_FREE struct transfer *transfers = calloc(count, sizeof *transfers);
    if (!transfers)
        return error_no_memory(error);
    int failed = 0;
    for (size_t i = 0; !failed && i < count; i++) {
        responses[i].size = sizeof responses[i];
        transfers[i].batch = &batch;
        transfers[i].response = &responses[i];
        transfers[i].only_connects = sending->only_connects;
        failed = FIRST_FAILURE(route_choose(&transfers[i].route, requests[i], sending->router, error),
                               transfer_set_up(&transfers[i], requests[i], sending->identity, error));
    }
    if (!failed) {
        start_all(sending->client, sending->router, transfers, count, sending->cancel);
        if (wait_for(sending->client, &batch, sending->cancel))
            failed = error_set(error, MEMORIES_CANCELLED, "stopped on request");
    }
    for (size_t i = 0; i < count; i++) {
        if (!failed && transfers[i].route.proxy)
            route_explain(&transfers[i].route, sending->router, transfers[i].response);
        transfer_clear(&transfers[i]);
    }
    return failed;
}

/* A router sets up the ways of a batch before it begins. So no request of that may have to wait for a connection. */
static int send_all(const struct sending *sending, const struct memories_http_request *const *requests, size_t count,
                    struct http_responses *responses, memories_error **error)
{
    *responses = (struct http_responses){ 0 };
    int failed = start(sending->client, error);
    if (failed)
        return failed;
    *responses = (struct http_responses){ calloc(count + 1, sizeof *responses->items), count };
    failed = responses->items ? 0 : error_no_memory(error);
    size_t most = sending->router ? http_connections_max() : count;
    for (size_t at = 0; !failed && at < count; at += most)
        failed = run_batch(sending, requests + at, count - at < most ? count - at : most, responses->items + at, error);
    if (failed)
        http_responses_free(responses);
    return failed;
}

int http_send(struct http_client *client, struct http_router *router,
              const struct memories_http_request *const *requests, size_t count, const struct http_identity *identity,
              const atomic_int *cancel, struct http_responses *responses, memories_error **error)
{
    return send_all(&(struct sending){ client, router, identity, cancel, false }, requests, count, responses, error);
}

int http_connect(struct http_client *client, struct http_router *router, json_object *endpoints, uint32_t timeout_ms,
                 const atomic_int *cancel, struct http_responses *responses, memories_error **error)
{
    size_t count = json_count(endpoints);
    AUTO_FREE struct memories_http_request *requests = calloc(count + 1, sizeof *requests);
    AUTO_FREE const struct memories_http_request **pointers = calloc(count + 1, sizeof *pointers);
    int failed = !requests || !pointers;
    *responses = (struct http_responses){ 0 };
    for (size_t i = 0; !failed && i < count; i++) {
        requests[i].url = text_format("http://%s", json_string_at(endpoints, i));
        requests[i].timeout_ms = timeout_ms;
        pointers[i] = &requests[i];
        failed = !requests[i].url;
    }
    failed = failed
                 ? error_no_memory(error)
                 : send_all(&(struct sending){ client, router, NULL, cancel, true }, pointers, count, responses, error);
    for (size_t i = 0; requests && i < count; i++)
        free((void *)(uintptr_t)requests[i].url);
    return failed;
}

void http_responses_free(struct http_responses *responses)
{
    array_each_while(responses->items, responses->count, response, responses->items) {
        text_free_list((char **)(uintptr_t)response->headers);
        free((void *)(uintptr_t)response->body);
        free((void *)(uintptr_t)response->error);
    }
    free(responses->items);
    *responses = (struct http_responses){ 0 };
}

/* ---- The time in the answers of services ---- */

static bool is_proved(const char *url)
{
    static const char *const beginnings[] = { "http://127.0.0.1", "http://localhost", "http://[::1]" };
    if (!strncasecmp(url, "https://", strlen("https://")))
        return true;
    for (size_t i = 0; i < ARRAY_COUNT(beginnings); i++) {
        size_t length = strlen(beginnings[i]);
        if (!strncasecmp(url, beginnings[i], length) && strchr(":/", url[length]))
            return true;
    }
    return false;
}

int64_t http_date_ms(const struct memories_http_request *request, const struct memories_http_response *response)
{
    const char *date = response->error_code ? NULL : text_find_header(response->headers, "date");
    return date && !text_find_header(response->headers, "age") && is_proved(request->url) ? http_date_parse(date) : 0;
}
