/* login.c - asks the provider for the way into a node, see login.h */
#include "operations/session/login.h"

#include "common/base/child.h"
#include "common/base/clock.h"
#include "common/product/rules.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/loader/schemas.h"
#include "core/store/resource.h"
#include "operations/blueprint/login_plan.h"
#include "operations/bootstrap/explicit.h"
#include "operations/bootstrap/shipment.h"
#include "operations/pki/login_key.h"
#include "operations/session/secrets.h"
#include "operations/tunnel/tunnels.h"

/* For so long after its creation a machine counts as new. */
#define NEW_FOR_MS (15 * 60 * 1000)
/* A firewall that drops the packets of port 22 delays a look at the programs by this much. */
#define OPTIONAL_CONNECT_S 2

extern const char schema_enter[];

/* A provider that does not tell how its way fails uses ssh, unless its nodes are on this machine. */
static void read_failures(struct login *login, const struct plugin *provider)
{
    json_object *told = json_get_object(login->answer, "failures");
    bool is_ssh = !told && !json_get_bool(provider->description, "local_data", false);
    login->exit_code = is_ssh ? 255 : (int)json_get_int(told, "exit_code", 0);
    login->denied = is_ssh ? "Permission denied (" : json_get_string(told, "denied");
    login->untrusted = is_ssh ? "Host key verification failed" : json_get_string(told, "untrusted");
    login->hint = is_ssh ? "port 22 must be open, and ssh must be able to log in without a prompt"
                         : json_get_string(told, "hint");
}

/* Only `service_units` has always promised that `enter` runs programs in %d. */
static int add_command(json_object *request, const struct session *session, const struct login_request *asked)
{
    json_object *words = json_set_new_array(request, "command");
    json_object *node = json_find(record_nodes(session->record), "name", json_get_string(asked->node, "name"));
    bool needs_words = !asked->restart && !json_get(session->provider->description, "service_units");
    const char *service = asked->service;
    return !words || (needs_words && explicit_add_login_words(words, node, &service)) ||
           json_add_all(words, asked->words) || (service && json_set_string(request, "service", service));
}

bool login_has_own_key(const struct session *session)
{
    return login_is_planned(record_spec(session->record)) && !login_key_is_lost(session->secrets);
}

static int require_key(struct session *session, memories_error **error)
{
    json_object *config = record_config(session->record);
    if (!json_get(session->provider->description, LOGIN_KEY) || login_has_own_key(session) ||
        login_is_named(session->provider, config))
        return 0;

    json_object *spec = record_spec(session->record);
    const char *users_key =
        json_get_string_or(json_get(session->provider->description, LOGIN_KEY), "instead_of", "key");
    if (login_is_planned(spec))
        error_set(error, MEMORIES_UNSUPPORTED, "can't log in to the nodes: the login key is lost");
    else
        error_set(error, MEMORIES_UNSUPPORTED,
                  "can't log in to the nodes: the deployment has no login key, and the configuration has no %s",
                  users_key);

    if (session_refuse_lost_secrets(session, NULL)) {
        error_hint(error,
                   "the certificates are lost too, so first give all nodes new keys, with downtime: memories rotate %s "
                   "--ca",
                   session->id);
        return MEMORIES_UNSUPPORTED;
    }

    bool is_default = login_is_planned(spec) || rule_applies(spec, RULE_LOGIN_KEY);
    error_hint(error, "`memories update %s%s` gives the nodes a login key, with a restart that keeps their data%s",
               session->id, json_get_bool(config, LOGIN_KEY, is_default) ? "" : " --set " LOGIN_KEY "=true",
               is_default ? "" : " (with `defaults: \"1.1\"`, a deployment gets a login key by default)");
    return MEMORIES_UNSUPPORTED;
}

static int add_own_key(json_object *request, const struct session *session, bool is_optional)
{
    json_object *login = json_set_new_object(request, "login");
    return json_set_string(login, "user", LOGIN_USER) || login_key_tell_files(session->secrets, login) ||
           (is_optional && json_set_int(login, "connect_timeout_s", OPTIONAL_CONNECT_S));
}

/* For `enter` and `tunnel`, whose documents are the same. request: has its "command". *answer: a new reference, also
 * after an error. */
static int ask_slot(struct session *session, const char *name, json_object *request, const struct login_request *asked,
                    json_object **answer, memories_error **error)
{
    static pthread_mutex_t schema_lock = PTHREAD_MUTEX_INITIALIZER;
    if (json_fill(request, JSON_INT("version", 1), JSON_REF("resource", asked->node),
                  JSON_BOOL("terminal", asked->has_terminal), JSON_BOOL("unattended", asked->is_unattended),
                  JSON_BOOL("new_machine", asked->is_new_machine)) ||
        (login_has_own_key(session) && add_own_key(request, session, asked->is_optional)) ||
        json_set_optional_string(request, "restart", asked->restart))
        return error_no_memory(error);
    int failed = call_instance_document(session->provider, &session->environment, name, session->instance, request,
                                        answer, error);
    if (failed)
        return failed;
    if (!json_get_array(*answer, "command"))
        return error_set(error, MEMORIES_INTERNAL, "provider %s: the callback `%s` returned no command",
                         session->provider->name, name);
    LOCK_SCOPE(&schema_lock);
    return document_check(schema_enter, *answer, session->provider, name, error);
}

int login_ask(struct login *login, struct session *session, const struct login_request *asked, memories_error **error)
{
    const struct plugin *provider = session->provider;
    if (!provider->ops.provider.enter)
        return error_with_hint(error, MEMORIES_UNSUPPORTED,
                               "the provider's plugin lacks the function `enter` (added in version 1.2 of the plugin "
                               "interface): get a newer plugin, or log in by other means",
                               "provider %s %s can't run programs on its nodes", provider->name, provider->version);
    int failed = require_key(session, error);
    if (failed)
        return failed;
    AUTO_JSON json_object *request = json_object_new_object();
    if (add_command(request, session, asked))
        return error_no_memory(error);
    if ((failed = ask_slot(session, "enter", request, asked, &login->answer, error)))
        return failed;
    json_object *command = json_get_array(login->answer, "command");
    if (!json_count(command))
        return error_set(error, MEMORIES_INTERNAL,
                         "provider %s: `enter` returned no command for logging in to the node", provider->name);
    read_failures(login, provider);
    login->arguments = child_arguments(command);
    return login->arguments ? 0 : error_no_memory(error);
}

int login_add_words(json_object *words, bool is_shipped, const char *const *command)
{
    int failed = is_shipped && (json_add_string(words, "sh") || json_add_string(words, "-c") ||
                                json_add_string(words, WITH_SHIPPED_VARIABLES) || json_add_string(words, "sh"));
    for (; !failed && *command; command++)
        failed = json_add_string(words, *command);
    return failed;
}

bool login_is_new_machine(const struct session *session, json_object *node)
{
    bool is_young = json_get_int(json_get_object(node, "outputs"), "created_ms", 0) > clock_now_ms() - NEW_FOR_MS;
    return session->options.reason != FOR_NOTHING && session->lease &&
           (is_young || session->options.reason == FOR_DEPLOY);
}

void login_forget_attempts(struct session *session)
{
    session->command.has_wanted_login = false;
}

int login_for_topology(struct session *session, json_object *node, json_object *planned,
                       const struct memories_command *command, struct login *login, memories_error **error)
{
    json_object *services = json_get_array(json_get_object(planned, "bootstrap"), "services");
    session->command.has_wanted_login = true;
    if (session->plugins.unopened)
        return error_set(error, MEMORIES_UNSUPPORTED, "%s", memories_error_message(session->plugins.unopened));
    if (!json_says(node, "state", "ready"))
        return error_set(error, MEMORIES_TRANSIENT, "%s is not running", command->node);
    if (planned && command->service && !json_find(services, "name", command->service))
        return error_set(error, MEMORIES_NOT_FOUND, "%s has no service \"%s\"", command->node, command->service);
    AUTO_JSON json_object *words = json_object_new_array();
    if (login_add_words(words, !planned || shipment_of(planned), command->words))
        return error_no_memory(error);
    const struct login_request request = { node, words, command->service, .is_unattended = true,
                                           .is_new_machine = login_is_new_machine(session, node) };
    return login_ask(login, session, &request, error);
}

json_object *login_for_tunnel(json_object *node, json_object *words, void *user_data, memories_error **error)
{
    struct session *session = user_data;
    const struct login_request asked = { node, .is_unattended = true,
                                         .is_new_machine = login_is_new_machine(session, node) };
    AUTO_JSON json_object *request = json_build(JSON_REF("command", words)), *answer = NULL;
    if (!request)
        return error_null(error);
    if (ask_slot(session, "tunnel", request, &asked, &answer, error))
        return NULL;
    return STEAL(answer);
}

json_object *login_for_forwarder(struct session *session, json_object *node, memories_error **error)
{
    const struct login_request asked = { node, .is_unattended = true };
    AUTO_JSON json_object *words = tunnels_relay_words(), *answer = NULL;
    AUTO_JSON json_object *request = json_build(JSON_REF("command", words), JSON_BOOL("background", true));
    if (!words || !request)
        return error_null(error);
    if (ask_slot(session, "tunnel", request, &asked, &answer, error))
        return NULL;

    if (json_count(json_get(answer, "command")))
        return json_ref(json_get(answer, "command"));
    error_set(error, MEMORIES_UNSUPPORTED, "the provider has no tunnel through which to connect to the node %s",
              json_get_string(node, "name"));
    return NULL;
}
