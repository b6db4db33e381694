/* client.c - requests to a trial's deployment, see trial_steps.h */
#include "operations/tools/trial/trial_steps.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"

/* Longer than a node gateway holds a request. */
#define REQUEST_MS 100000
#define PEM_BYTES_MAX 65536
#define SCHEME "https://"
#define DEFAULT_CERTIFICATE_NAME "memories-gateway"

static int read_pem(json_object *variables, const char *name, char **pem, memories_error **error)
{
    const char *path = json_get_string(variables, name);
    *pem = path ? file_read(path, PEM_BYTES_MAX, NULL, error) : NULL;
    return path && !*pem ? MEMORIES_FAILED : 0;
}

/* Opens it without the server's address. Returns the document of memories_environment. New reference. */
static json_object *open_for_any(struct client *client, const struct trial *trial, memories_error **error)
{
    AUTO_JSON json_object *environment = trial_document(memories_environment(trial->context, trial->id, error), error);
    json_object *variables = json_get_object(environment, "variables");
    if (!environment || read_pem(variables, "MEMORIES_CA_CERTIFICATE", &client->authority, error) ||
        read_pem(variables, "MEMORIES_CLIENT_CERTIFICATE", &client->certificate, error) ||
        read_pem(variables, "MEMORIES_CLIENT_KEY", &client->key, error))
        return NULL;
    client->cancel = &trial->context->cancel;
    client->http = http_client_new(error);
    return client->http ? STEAL(environment) : NULL;
}

int client_open(struct client *client, const struct trial *trial, memories_error **error)
{
    AUTO_JSON json_object *environment = open_for_any(client, trial, error);
    if (!environment)
        return MEMORIES_FAILED;
    json_object *variables = json_get_object(environment, "variables");
    const char *url = json_get_string(variables, "MEMORIES_SERVER_URL");
    const char *token = json_get_string(variables, "MEMORIES_SERVER_TOKEN");
    if (!url || !token || !client->authority)
        return error_set(error, MEMORIES_FAILED,
                         "the deployment has no Memories Server to which the trial could send requests");
    client->url = strdup(url);
    client->authorization = text_format("Authorization: Bearer %s", token);
    return client->url && client->authorization ? 0 : error_no_memory(error);
}

void client_close(struct client *client)
{
    http_client_free(client->http);
    free(client->url);
    free(client->authorization);
    free(client->authority);
    free(client->certificate);
    free(client->key);
}

static int read_reply(const struct memories_http_request *request, const struct memories_http_response *response,
                      char **body, memories_error **error)
{
    if (!response->status)
        return error_set(error, MEMORIES_FAILED, "%s %s got no response: %s", request->method, request->url,
                         response->error);
    if (response->status / 100 != 2) {
        error_set(error, MEMORIES_FAILED, "%s %s returned the status %d", request->method, request->url,
                  response->status);
        error_cause(error, "%.300s", response->body);
        return MEMORIES_FAILED;
    }
    *body = strdup(response->body);
    return *body ? 0 : error_no_memory(error);
}

/* header: a further one, or NULL. *body: new string. */
static int fetch(struct client *client, struct memories_http_request request, const char *header, char **body,
                 memories_error **error)
{
    if (!request.url)
        return error_no_memory(error);
    const char *const headers[] = { "Connection: close", "Content-Type: application/json", header, NULL };
    const struct http_identity identity = { client->authority, client->certificate, client->key };
    const struct memories_http_request *const requests[] = { &request };
    request.size = sizeof request;
    request.timeout_ms = REQUEST_MS;
    request.headers = headers;
    request.body_bytes = request.body ? (uint32_t)strlen(request.body) : 0;
    request.identity = "deployment";
    struct http_responses responses;
    int failed = FIRST_FAILURE(http_send(client->http, NULL, requests, 1, &identity, client->cancel, &responses, error),
                               read_reply(&request, responses.items, body, error));
    http_responses_free(&responses);
    return failed;
}

static int ask(struct client *client, struct memories_http_request request, const char *authorization,
               json_object **reply, memories_error **error)
{
    AUTO_FREE char *body = NULL;
    int failed = fetch(client, request, authorization, &body, error);
    if (failed || !reply)
        return failed;
    *reply = json_parse(body, request.url, error);
    return *reply ? 0 : MEMORIES_FAILED;
}

int client_ask_server(struct client *client, const char *method, const char *path, const char *body,
                      json_object **reply, memories_error **error)
{
    AUTO_FREE char *url = text_format("%s%s", client->url, path);
    const struct memories_http_request request = { .method = method, .url = url, .body = body };
    return ask(client, request, client->authorization, reply, error);
}

int client_ask_engine(struct client *client, json_object *member, const char *method, const char *path,
                      const char *body, json_object **reply, memories_error **error)
{
    const char *name = json_get_string(member, "name"), *address = json_get_string(member, "address");
    if (!address || strncmp(address, SCHEME, strlen(SCHEME)) != 0)
        return error_set(error, MEMORIES_FAILED, "the Docker Engine of %s has no address", name);
    /* All workers share a certificate. */
    AUTO_FREE char *url = text_format(SCHEME "%s%s", json_says(member, "role", "worker") ? "worker" : name, path);
    const struct memories_http_request request = {
        .method = method, .url = url, .body = body, .connect_to = address + strlen(SCHEME)
    };
    return ask(client, request, NULL, reply, error);
}

/* The site's name has no DNS record, so the gateway shows its default certificate. */
char *client_read_page(const struct trial *trial, const char *path, memories_error **error)
{
    AUTO_CLIENT struct client client = { 0 };
    AUTO_JSON json_object *environment = open_for_any(&client, trial, error);
    AUTO_JSON json_object *record = environment ? store_deployment_find(trial->context->store, trial->id, error) : NULL;
    if (!record)
        return NULL;
    json_object *site = json_at(json_get_array(record_result(record), "dns_records"), 0);
    if (!site || !client.authority) {
        error_set(error, MEMORIES_FAILED, "the deployment has no site to which the trial could send requests");
        return NULL;
    }
    AUTO_FREE char *url = text_format(SCHEME DEFAULT_CERTIFICATE_NAME "%s", path);
    AUTO_FREE char *host = text_format("Host: %s", json_get_string(site, "name"));
    AUTO_FREE char *address = text_format("%s:443", json_get_string(site, "value"));
    const struct memories_http_request request = { .method = "GET", .url = url, .connect_to = address };
    char *page = NULL;
    if (!host || !address)
        return error_null(error);
    return fetch(&client, request, host, &page, error) ? NULL : page;
}
