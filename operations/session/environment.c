/* environment.c - the environment variables that programs need to connect to a deployment, see report.h */
#include "operations/session/addresses.h"

#include <ctype.h>
#include <string.h>

#include "common/base/buffer.h"
#include "common/product/specifiers.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/base/secret.h"
#include "core/store/resource.h"
#include "operations/pki/client_links.h"
#include "operations/pki/tokens.h"
#include "operations/session/resources.h"
#include "operations/session/topology_request.h"

struct environment {
    struct session *session;
    json_object *document;               /* the answer of this call */
    json_object *variables;              /* "variables" of the answer */
    json_object *addresses;              /* {node: the address by which this machine reaches it} */
    json_object *choices;                /* the provider's, with the static public addresses */
    json_object *files;                  /* as secrets_client_files returns it; NULL: there are none */
    const struct environment_user *user; /* NULL: the variables are for this machine */
    bool lacks_token;                    /* the present variable needs one that is not on this machine */
};

/* ---- Addresses ---- */

/* The host name or address for a node that a client can use. A client that checks certificates accepts only the names
 * and addresses in the node's certificate. Clouds tell a public address too late for that, unless it is a static one;
 * then the client has to use the node's name, which this machine must be able to resolve. */
static const char *host_of(struct environment *environment, const char *node)
{
    json_object *choice = json_get_object(json_get_object(environment->choices, "nodes"), node);
    const char *address = json_get_string(environment->addresses, node);
    if (!address || json_says(choice, "address", address) ||
        json_has_string(json_get_array(choice, "addresses"), address))
        return address;
    return json_set_string(json_ensure_object(environment->document, "hosts"), node, address) ? NULL : node;
}

static int read_addresses(struct environment *environment, json_object *resources)
{
    json_each(resources, resource) {
        const char *node = resource_node(resource);
        const char *address = json_get_string(resource_outputs(resource), "address");
        if (node && address && json_set_string(environment->addresses, node, address))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

/* ---- The topology's variables ---- */

static bool is_variable(const char *name)
{
    for (const char *at = name; *at; at++)
        if (!isalpha((unsigned char)*at) && *at != '_' && (at == name || !isdigit((unsigned char)*at)))
            return false;
    return *name;
}

/* The path of the file for a reference such as "secret:client/key". */
static char *path_of(struct environment *environment, const char *reference, memories_error **error)
{
    static const struct {
        const char *reference, *file;
    } known[] = { { "secret:ca/certificate", "ca_certificate" },
                  { "secret:client/certificate", "client_certificate" },
                  { "secret:client/key", "client_key" } };
    if (!environment->files) {
        error_set(error, MEMORIES_NOT_FOUND, "this machine has no client certificate for connecting to %s",
                  environment->session->id);
        error_hint(error, "on the machine that created the deployment, find the deployment's files under secrets/ in "
                          "the state directory, and copy them to the same place on this machine");
        return NULL;
    }
    if (!strcmp(reference, "secret:client/docker"))
        return client_links_make(environment->files, error);
    for (size_t i = 0; i < ARRAY_COUNT(known); i++)
        if (!strcmp(reference, known[i].reference))
            return text_format("%s", json_get_string(environment->files, known[i].file));
    return NULL;
}

/* suffix: a colon and a word. */
static bool cut_suffix(char *text, const char *suffix)
{
    char *last = strrchr(text, ':');
    bool has_it = text_equals(last, suffix);
    if (has_it)
        *last = '\0';
    return has_it;
}

/* The client's key manages the deployment, so it stays on this machine. */
static int add_for_user(struct environment *environment, struct buffer *text, const char *reference,
                        memories_error **error)
{
    const struct environment_user *user = environment->user;
    if (!strcmp(reference, "secret:ca/certificate")) {
        buffer_add(text, user->authority);
        return 0;
    }
    if (!text_begins_with(reference, SECRET_TOKEN))
        return error_with_hint(
            error, MEMORIES_INVALID,
            "to share the administrative key anyway, take the files that `memories env` lists, and pass "
            "them to the other deployment as secrets",
            "can't use %s from another deployment: that deployment's programs would need the "
            "administrative key to connect",
            environment->session->id);
    const char *token = secrets_get(environment->session->secrets, reference, NULL, error);
    if (!token)
        return MEMORIES_FAILED;
    AUTO_FREE char *name = text_format("%s%d", user->prefix, json_object_object_length(user->secrets) + 1);
    if (!name || json_set_string(user->secrets, name, token))
        return error_no_memory(error);
    buffer_printf(text, "%%{secret:%s}", name);
    return 0;
}

/* Adds what a reference stands for: a token's value, or a file's path. */
static bool add_secret(struct environment *environment, struct buffer *text, const char *reference, bool is_for_url,
                       memories_error **error)
{
    if (environment->user)
        return !add_for_user(environment, text, reference, error);
    if (text_begins_with(reference, SECRET_TOKEN)) {
        const char *token = secrets_get(environment->session->secrets, reference, NULL, NULL);
        environment->lacks_token |= !token;
        buffer_add(text, token ? token : "");
        return true;
    }
    AUTO_FREE char *path = path_of(environment, reference, error);
    if (path && is_for_url)
        buffer_add_encoded(text, path, strlen(path), "/");
    else if (path)
        buffer_add(text, path);
    return path;
}

/* inner: what stands between the braces; rest: what follows them. */
static bool add_specifier(struct environment *environment, struct buffer *text, char *inner, const char *rest,
                          memories_error **error)
{
    if (secret_looks_like_one(inner))
        return add_secret(environment, text, inner, cut_suffix(inner, ":url"), error);
    const char *host =
        cut_suffix(inner, ":address") ? json_get_string(environment->addresses, inner) : host_of(environment, inner);
    specifiers_add_address(text, host ? host : "", rest);
    return host;
}

/* NULL without an error: the text has an unknown specifier, or names a node without an address. */
static char *resolve(struct environment *environment, const char *value, memories_error **error)
{
    AUTO_BUFFER struct buffer text = { 0 };
    if (secret_looks_like_one(value))
        return add_secret(environment, &text, value, false, error) ? buffer_take(&text) : NULL;
    for (const char *at; (at = strchr(value, '%'));) {
        buffer_add_bytes(&text, value, (size_t)(at - value));
        const char *end = at[1] == '{' ? strchr(at, '}') : NULL;
        AUTO_FREE char *inner = end ? strndup(at + 2, (size_t)(end - at - 2)) : NULL;
        if (at[1] == '%')
            buffer_add(&text, environment->user && environment->user->has_specifiers ? "%%" : "%");
        else if (!inner || !add_specifier(environment, &text, inner, end + 1, error))
            return NULL;
        value = end ? end + 1 : at + 2;
    }
    buffer_add(&text, value);
    return buffer_take(&text);
}

/* A variable that is null must not be set. Nor is one whose token is not on this machine, so that no other deployment's
 * is sent in its place. */
static int add_variables(struct environment *environment, json_object *given, memories_error **error)
{
    json_each_member(given, name, json) {
        const char *value = json_object_is_type(json, json_type_string) ? json_object_get_string(json) : NULL;
        AUTO_ERROR memories_error *problem = NULL;
        environment->lacks_token = false;
        AUTO_FREE char *whole = value ? resolve(environment, value, &problem) : NULL;
        if (problem)
            return error_move(error, STEAL(problem));
        if (!is_variable(name) || (json && !whole))
            return error_set(error, MEMORIES_INTERNAL,
                             "topology %s: its environment document contains %s=%s, but docs/sdk/documents.md does not "
                             "allow that variable name or value",
                             environment->session->topology->name, name, value ? value : "");
        if (json_set_string(environment->variables, name, environment->lacks_token ? NULL : whole))
            return error_no_memory(error);
    }
    return 0;
}

/* The steps of a route's check may refer to tokens, as variables do. */
static int resolve_steps(struct environment *environment, memories_error **error)
{
    json_each(json_get(json_get(environment->document, "route"), "check_steps"), step) {
        json_each_member(step, verb, value) {
            AUTO_FREE char *whole = value ? resolve(environment, json_object_get_string(value), error) : NULL;
            if (!whole || !json_object_set_string(value, whole))
                return error_set(error, MEMORIES_INTERNAL,
                                 "topology %s: the `route` in its environment document has an invalid step \"%s\"",
                                 environment->session->topology->name, verb);
        }
    }
    return 0;
}

/* ---- Those that every deployment has ---- */

/* The variable for a service's URL: MEMORIES_SERVICE_WEB_API for web-api. Names of services are DNS labels, so two
 * services never get the same variable. */
static int add_service(struct environment *environment, json_object *list, json_object *service)
{
    const char *name = json_get_string(service, "name");
    json_object *addresses = json_get_array(service, "addresses"), *entry = json_object_new_object();
    if (!name || json_add(list, entry) || json_set_string(entry, "name", name) ||
        json_set(entry, "addresses", addresses ? json_ref(addresses) : json_object_new_array()))
        return MEMORIES_NO_MEMORY;
    if (!json_count(addresses))
        return 0;
    AUTO_FREE char *variable = text_format("MEMORIES_SERVICE_%s", name);
    for (char *at = variable; at && *at; at++)
        *at = isalnum((unsigned char)*at) ? (char)toupper((unsigned char)*at) : '_';
    return variable ? json_set_string(environment->variables, variable, json_string_at(addresses, 0))
                    : MEMORIES_NO_MEMORY;
}

static int add_common(struct environment *environment, json_object *answer)
{
    static const char *const files[][2] = { { "MEMORIES_CA_CERTIFICATE", "ca_certificate" },
                                            { "MEMORIES_CLIENT_CERTIFICATE", "client_certificate" },
                                            { "MEMORIES_CLIENT_KEY", "client_key" } };
    json_object *record = environment->session->record, *services = json_get_array(answer, "services");
    json_object *endpoints = json_get_array(record_result(record), "endpoints");
    json_object *list = json_object_new_array();
    int failed =
        json_set(environment->document, "endpoints", endpoints ? json_ref(endpoints) : json_object_new_array()) ||
        json_set(environment->document, "services", list) ||
        json_take_members(environment->document, record_choices(record), (const char *const[]){ "access", NULL }) ||
        json_set_string(environment->variables, "MEMORIES_DEPLOYMENT", environment->session->id);
    if (!failed && json_count(endpoints))
        failed = json_set_string(environment->variables, "MEMORIES_ENDPOINT", json_string_at(endpoints, 0));
    json_each_while(services, service, !failed)
        failed = add_service(environment, list, service);
    if (!failed && environment->files)
        failed = json_set(environment->document, "client", json_ref(environment->files));
    for (size_t i = 0; !failed && environment->files && i < ARRAY_COUNT(files); i++)
        failed = json_set_string(environment->variables, files[i][0], json_get_string(environment->files, files[i][1]));
    return failed;
}

json_object *environment_describe(struct session *session, const struct environment_user *user, memories_error **error)
{
    AUTO_JSON json_object *resources = session_refresh(session, error);
    AUTO_JSON json_object *answer = session_topology_ask(session, resources, NULL, 0, user ? user->told : NULL, error);
    AUTO_JSON json_object *choices =
        answer ? static_ips_choices(session, record_choices(session->record), error) : NULL;
    if (!choices)
        return NULL;
    AUTO_JSON json_object *document = json_object_new_object();
    AUTO_JSON json_object *addresses = json_object_new_object();
    AUTO_JSON json_object *files = secrets_client_files(session->secrets);
    json_object *variables = json_object_new_object();
    struct environment environment = { session, document, variables, addresses, choices, files, user, false };
    if (json_set_string(document, "deployment_id", session->id) || json_set_string(document, "id", session->id) ||
        json_set_string(document, "status", json_get_string(answer, "status")) ||
        json_set(document, "variables", variables) || !addresses || read_addresses(&environment, resources) ||
        (user ? json_take_members(document, answer, (const char *const[]){ "account", "route", "note", NULL })
              : add_common(&environment, answer)))
        return error_null(error);
    int failed = add_variables(&environment, json_get_object(answer, "environment"), error);
    return failed || resolve_steps(&environment, error) ? NULL : STEAL(document);
}
