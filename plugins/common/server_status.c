/* server_status.c - what a running server says of itself, and how clients reach it, see server.h */
#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/json.h"
#include "common/base/text.h"
#include "common/product/notes.h"
#include "plugins/common/server.h"
#include "sdk/kit/http.h"

bool server_is_planned(json_object *spec)
{
    return json_get(spec, "memories_server");
}

int server_planned_port(json_object *spec)
{
    return (int)json_get_int(json_get(spec, "memories_server"), "port", SERVER_PORT);
}

static struct server_copy read_copy(struct memories_call *call, const char *header)
{
    const char *space = header ? strchr(header, ' ') : NULL;
    if (!space)
        return (struct server_copy){ .is_absent = text_equals(header, SERVER_LINEAGE_NONE) };
    char *remark;
    struct server_copy copy = { .lineage = plugin_format(call, "%.*s", (int)(space - header), header),
                                .revision = strtoll(space, &remark, 10) };
    copy.is_detached = !strcmp(remark, " " SERVER_LINEAGE_DETACHED);
    copy.is_displaced = !strcmp(remark, " " SERVER_LINEAGE_DISPLACED);
    return copy;
}

static struct server_health judge_state(struct memories_call *call, const struct memories_http_response *response)
{
    if (response->status < 200 || response->status > 299)
        return (struct server_health){ .state = SERVER_WAITING, .reason = http_problem(call, response) };
    const char *notes = header_find(response, "memories-notes"), *worker = header_find(response, "memories-worker");
    const char *reason;
    if (!notes || !strcmp(notes, "missing: " SERVER_WITHOUT_TOKEN))
        return (struct server_health){ .state = SERVER_STAND_IN,
                                       .reason = "the server program is not installed on the node yet" };
    if ((reason = text_after(notes, "missing: ")))
        return (struct server_health){ .state = SERVER_MISSING, .reason = reason };
    if ((reason = text_after(notes, "waiting: ")))
        return (struct server_health){ .state = SERVER_WAITING, .reason = reason };
    return (struct server_health){ .state = SERVER_READY, .worker = worker ? text_after(worker, "waiting: ") : NULL };
}

struct server_health server_judge(struct memories_call *call, const struct memories_http_response *response)
{
    struct server_health health = judge_state(call, response);
    health.copy = read_copy(call, header_find(response, "memories-lineage"));
    return health;
}

/* ---- Which notes they are ---- */

json_object *server_recorded(json_object *request)
{
    return json_get_object(json_get_object(request, "data"), SERVER_DATA_SET);
}

bool server_is_ordered(json_object *request)
{
    return json_get_bool(request, "restored", false) || json_get_bool(server_recorded(request), "given_up", false);
}

bool server_may_begin(json_object *request)
{
    return server_is_ordered(request) || json_get_bool(request, "never_worked", false) || !server_recorded(request);
}

bool server_needs_person(const struct server_health *health)
{
    return health->copy.is_absent || health->copy.is_detached || health->copy.is_displaced;
}

int server_add_copy(json_object *document, const char *node, const struct server_copy *copy, bool is_primary)
{
    json_object *set = json_ensure_object(json_ensure_object(document, "data"), SERVER_DATA_SET);
    json_object *entry = json_add_new_object(json_ensure_array(set, "copies"));
    int failed = json_fill(entry, JSON_TEXT("node", node), JSON_BOOL(is_primary ? "current" : "backup_only", true));
    if (copy->lineage || copy->is_absent)
        failed |= json_set_string(entry, "lineage", copy->lineage);
    return copy->lineage ? failed | json_set_int(entry, "revision", copy->revision) : failed;
}

/* ---- Waiting and warning ---- */

static const char *describe_lack(struct memories_call *call, json_object *request, const char *node,
                                 const struct server_health *health)
{
    const char *id = json_get_string(request, "deployment");
    if (health->state == SERVER_STAND_IN)
        return plugin_format(call,
                             "%s stores no notes, and serves only /healthz and /v1/info: %s; `memories start %s` "
                             "installs the server, or reports why it can't",
                             node, health->reason, id);
    return plugin_format(
        call,
        "%s stores no notes, and serves only /healthz and /v1/info: %s; after fixing that, run: memories "
        "restart %s",
        node, health->reason, id);
}

const char *server_awaited(json_object *request, const char *node, const struct server_health *health)
{
    bool is_shipped = json_get(json_get_object(request, "shipped"), node);
    /* It may get its server only when its turn comes. */
    if (json_get(json_get_object(request, "unchanged"), node))
        return NULL;
    if (health->state == SERVER_STAND_IN && is_shipped)
        return "the server is about to start";
    if (server_needs_person(health)) /* those that get an order are waited for by whoever gives it */
        return NULL;
    if (health->state == SERVER_WAITING)
        return health->reason ? health->reason : "no response";
    return is_shipped ? health->worker : NULL;
}

/* Why a server has not arrived is the core's to tell. */
void server_log_lack(struct memories_call *call, json_object *request, const char *node,
                     const struct server_health *health)
{
    const char *lack = health->state == SERVER_MISSING ? describe_lack(call, request, node, health) : NULL;
    if (server_needs_person(health) && health->reason)
        lack = plugin_format(call, "the server on %s: %s", node, health->reason);
    if (lack)
        plugin_log(call, MEMORIES_LOG_WARNING, "%s", lack);
}

int server_add_warning(struct memories_call *call, json_object *request, const char *node,
                       const struct server_health *health, json_object *document)
{
    if (health->state != SERVER_MISSING && health->state != SERVER_STAND_IN)
        return 0;
    return json_add_string(json_ensure_array(document, "warnings"), describe_lack(call, request, node, health));
}

/* MEMORIES_SERVER_TOKEN for the first token, MEMORIES_SERVER_TOKEN_FIELD_APP for field-app. */
static const char *variable_of(struct memories_call *call, const char *token)
{
    if (!strcmp(token, "first"))
        return "MEMORIES_SERVER_TOKEN";
    char *variable = plugin_format(call, "MEMORIES_SERVER_TOKEN_%s", token);
    for (char *at = variable; at && *at; at++)
        *at = *at == '-' ? '_' : (char)toupper((unsigned char)*at);
    return variable;
}

/* Behind a host's router the server's own port is closed, unless the configuration names operators. NULL: it is open.
 */
static const char *only_site(json_object *spec)
{
    json_object *balancer = json_get(spec, "load_balancer");
    if (!json_get(balancer, "shared") || json_find_int(json_get(balancer, "ports"), "to", SERVER_PORT) ||
        json_get(json_get(spec, "operators"), "source_ranges"))
        return NULL;
    const char *name =
        json_string_at(json_get(json_find_int(json_get(balancer, "sites"), "to", SERVER_PORT), "names"), 0);
    return text_begins_with(name, "*") ? NULL : name;
}

int server_answer_user(json_object *request, json_object *document)
{
    json_object *spec = json_get(request, "spec");
    if (!json_get(request, "user"))
        return 0;

    json_object_object_del(document, "environment");
    if (balancer_port_to(spec, SERVER_PORT) || only_site(spec) || json_count(json_get(spec, "nodes")) < 2)
        return 0;
    return json_set_format(document, "note",
                           "MEMORIES_SERVER_URL points to a single node of %s, so the application loses access to "
                           "the server if that node fails; add network.load_balancer to the cluster, and update the "
                           "application",
                           json_get_string(request, "deployment"));
}

int server_add_environment(struct memories_call *call, json_object *spec, const char *authority, json_object *document)
{
    json_object *environment = json_ensure_object(document, "environment");
    if (authority && only_site(spec))
        authority = only_site(spec);
    const char *url = authority ? plugin_format(call, "https://%s", authority) : NULL;
    int failed = (authority && !url) || json_set_string(environment, "MEMORIES_SERVER_URL", url);
    json_each_string_while(json_get_array(json_get(spec, "memories_server"), "tokens"), name, !failed) {
        const char *variable = variable_of(call, name), *reference = plugin_format(call, "secret:token/%s", name);
        if (!server_token_is_internal(name))
            failed = !variable || !reference || json_set_string(environment, variable, reference);
    }
    return failed;
}
