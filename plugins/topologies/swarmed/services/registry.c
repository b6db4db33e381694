/*
 * registry.c - logins for the registries from which nodes pull images
 *
 * Docker keeps the header X-Registry-Auth of a service's creation or update with the service, and gives it to each node
 * that gets a task. It never tells it again, so a label of the service has its fingerprint. Another login alone
 * replaces no task that runs (IsTaskDirty in SwarmKit's manager/orchestrator/task.go).
 */
#include <string.h>
#include <strings.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/topologies/swarmed/images/images.h"
#include "plugins/topologies/swarmed/services/services.h"
#include "sdk/kit/http.h"
#include "sdk/kit/plugin.h"

#define DOCKER_HUB "docker.io"
#define DOCKER_HUB_ADDRESS "https://index.docker.io/v1/"

/* ---- The plan ---- */

static const char *usual_name(const char *server)
{
    return !strcasecmp(server, "index." DOCKER_HUB) ? DOCKER_HUB : server;
}

/* What stands before the first slash is a registry if it has a dot or a port, or is localhost. NULL: no memory. */
static const char *server_of(struct memories_call *call, const char *image)
{
    size_t length = strcspn(image, "/");
    bool names_one = image[length] && (strcspn(image, ".:") < length || !strncmp(image, "localhost/", length + 1));
    return names_one ? plugin_format(call, "%.*s", (int)length, image) : DOCKER_HUB;
}

static json_object *find_login(json_object *logins, const char *server)
{
    json_each(logins, login)
        if (!strcasecmp(usual_name(json_get_string(login, "server")), usual_name(server)))
            return login;
    return NULL;
}

int32_t registry_plan(struct spec *spec)
{
    json_object *logins = json_get_array(spec->config, "registries");
    for (size_t i = 0; i < json_count(logins); i++) {
        const char *server = json_get_string(json_at(logins, i), "server");
        if (find_login(logins, server) != json_at(logins, i))
            return plugin_fail(spec->call, MEMORIES_INVALID,
                               plugin_format(spec->call, "config.registries[%zu].server", i),
                               "list each registry only once in config.registries", "%s already has a login", server);
    }
    json_each_while(json_get_array(spec->document, "services"), service, logins) {
        const char *server = spec->failed ? NULL : server_of(spec->call, json_get_string(service, "image"));
        if (!server)
            return plugin_no_memory(spec->call);
        json_object *login =
            image_is_archive(service) || image_has_programs(service) ? NULL : find_login(logins, server);
        spec->failed |= json_set_optional_ref(service, "registry", login);
    }
    return MEMORIES_OK;
}

/* ---- The swarm ---- */

/* Docker's AuthConfig for a service of the spec; "{}" if it has no login. NULL: no memory. */
static const char *login_text(struct swarm *swarm, json_object *service)
{
    json_object *login = json_get_object(service, "registry");
    if (!login)
        return "{}";
    const char *server = json_get_string(login, "server");
    AUTO_JSON json_object *body = json_build(
        JSON_TEXT("username", json_get_string(login, "username")),
        JSON_TEXT("password", json_get_string(login, "password")),
        JSON_TEXT("serveraddress", strcasecmp(usual_name(server), DOCKER_HUB) ? server : DOCKER_HUB_ADDRESS));
    return body ? plugin_copy(swarm->call, json_object_to_json_string_ext(body, JSON_C_TO_STRING_PLAIN)) : NULL;
}

int registry_label(struct swarm *swarm, json_object *service, json_object *labels)
{
    if (!json_get(service, "registry"))
        return 0;
    const char *fingerprint = encode_fingerprint(swarm, login_text(swarm, service));
    return fingerprint ? json_set_string(labels, LABEL_LOGIN, fingerprint) : MEMORIES_NO_MEMORY;
}

void registry_add_login(struct swarm *swarm, json_object *service, struct memories_http_request *request)
{
    const char *text = login_text(swarm, service);
    const char *encoded = text ? plugin_base64(swarm->call, text, strlen(text), BASE64_URL) : NULL;
    const char **headers = plugin_allocate(swarm->call, 3 * sizeof *headers);
    const char *header = encoded ? plugin_format(swarm->call, "X-Registry-Auth: %s", encoded) : NULL;
    if (!headers || !header) {
        request->url = NULL; /* http_send_all reports it */
        return;
    }
    headers[0] = "Content-Type: application/json";
    headers[1] = header;
    headers[2] = NULL;
    request->headers = headers;
}

/* An update without the header keeps the former login, so an empty one takes its place. */
void registry_add_header(struct swarm *swarm, json_object *listed, json_object *definition,
                         struct memories_http_request *request)
{
    if (label_in(definition, LABEL_LOGIN) || label_in(service_listed_spec(listed), LABEL_LOGIN))
        registry_add_login(swarm, service_of_spec(swarm, json_get_string(definition, "Name")), request);
}

/* Engines pass the refusal of a registry on with status 401, or with 500 and its words. */
static bool is_refusal(const struct memories_http_response *response, const char *problem)
{
    return response->status == 401 || (response->status == 500 && strcasestr(problem, "unauthorized"));
}

/* A manager that does not reach the registry proves nothing: the workers may. Other work than a deployment or an update
 * must go on with a login that has expired, for the nodes may have the image. */
int32_t registry_try_login(struct swarm *swarm, json_object *listed, json_object *definition)
{
    const char *name = json_get_string(definition, "Name"), *fingerprint = label_in(definition, LABEL_LOGIN);
    bool is_asked_for = text_equals(swarm->reason, "deploy") || text_equals(swarm->reason, "update");
    if (!is_asked_for || !fingerprint || text_equals(fingerprint, label_in(service_listed_spec(listed), LABEL_LOGIN)))
        return MEMORIES_OK;
    json_object *service = service_of_spec(swarm, name), *login = json_get_object(service, "registry");
    const char *text = login_text(swarm, service);
    if (!text)
        return plugin_no_memory(swarm->call);
    const struct memories_http_response *response;
    int32_t code = swarm_send(swarm, swarm_request(swarm, swarm->manager, "POST", "/auth", text), &response);
    if (code || !is_refusal(response, swarm_keep(swarm, http_problem(swarm->call, response))))
        return code;
    return plugin_fail(swarm->call, MEMORIES_FAILED, name,
                       "correct the login in config.registries; if the password is written as secret:NAME, pass its "
                       "value with --secret NAME=FILE",
                       "the registry %s refuses the login of user %s", json_get_string(login, "server"),
                       json_get_string(login, "username"));
}
