/* access.c - what the credentials may do in a subscription: missing resource providers and actions; see inspect.h */
#include <fnmatch.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/azure/inspect/inspect.h"

/* docs/providers/azure-role.json, a custom role as az takes it */
extern const char azure_role[];

/* A resource provider. The names of its actions begin with its own. */
static const struct area {
    const char *name;
    const char *use;         /* what does not work without it */
    const char *status;      /* of a check that fails: nothing can be deployed without machines */
    const char *role;        /* of Microsoft's own, with all of its actions */
    bool needs_registration; /* the others are in every subscription */
    const char *word;        /* it has only the actions with this word, which no other area has; or NULL */
} areas[] = {
    { "Microsoft.Compute", "deployments", "failed", "Contributor", true, NULL },
    { "Microsoft.Network", "deployments", "failed", "Contributor", true, NULL },
    { "Microsoft.Insights", "metrics and alerts", "warning", "Contributor", true, NULL },
    { "Microsoft.OperationalInsights", "logs", "warning", "Contributor", true, NULL },
    { "Microsoft.Network", "load balancers", "warning", "Contributor", false, "loadBalancer" },
    { "Microsoft.Compute", "consoles", "warning", "Contributor", false, "BootDiagnostics" },
    { "Microsoft.Resources", "deployments", "failed", "Contributor", false, NULL },
    { "Microsoft.ManagedIdentity", "managed_identity", "warning", "Managed Identity Operator", false, NULL },
    { "Microsoft.Features", "encryption at host", "warning", "Reader", false, NULL },
    { "Microsoft.Authorization", "permission check", "warning", "Reader", false, NULL },
};
#define AREAS ARRAY_COUNT(areas)

struct access {
    struct doctor *doctor;
    const char *subscription;
    const char *group; /* that deployments go into, or NULL */
    const struct access_token *identity;
    json_object *actions; /* of the role; borrowed from it */
};

/* Adds a check that could not be made. For a missing permission there is no hint, because the usual one is to run
 * `memories doctor azure`. */
static void add_error(struct doctor *doctor, const char *name, const char *status, unsigned reason,
                      const struct memories_error_detail *error)
{
    doctor_add_error(doctor, name, status, error, reason == REASON_PERMISSION ? NULL : error->hint);
}

/* ---- The subscription and its resource providers ---- */

/* "Enabled", else it has been disabled, is past due, or about to be deleted. */
static void check_state(const struct access *access, const struct rest_reply *reply)
{
    const char *state = json_get_string(reply->document, "state"),
               *name = json_get_string(reply->document, "displayName");
    if (reply->error.code)
        add_error(access->doctor, "subscription's state", "failed", reply->reason, &reply->error);
    else if (state && strcmp(state, "Enabled") != 0)
        doctor_add(access->doctor, "subscription's state", "failed",
                   plugin_format(access->doctor->call, "%s is %s", name ? name : access->subscription, state),
                   "see https://portal.azure.com, Subscriptions");
}

/* False: Azure does not answer, and would not for the other providers. */
static bool check_provider(const struct access *access, const struct area *area, const struct rest_reply *reply)
{
    struct memories_call *call = access->doctor->call;
    const char *state = json_get_string(reply->document, "registrationState");
    const char *name = plugin_format(call, "provider %s", area->name);
    if (!state) {
        add_error(access->doctor, "providers", "warning", reply->reason, &reply->error);
        return false;
    }
    if (!strcmp(state, "Registered"))
        doctor_add(access->doctor, name, "ok", "registered", NULL);
    else if (!strcmp(state, "Registering"))
        doctor_add(access->doctor, name, "warning", "registration is in progress", "wait a few minutes");
    else
        doctor_add(access->doctor, name, area->status,
                   plugin_format(call, "not registered in the subscription; required for: %s", area->use),
                   plugin_format(call,
                                 "register the resource provider, which takes a few minutes: az provider register "
                                 "--namespace %s --subscription %s",
                                 area->name, access->subscription));
    return true;
}

/* ---- Actions ---- */

static bool matches(json_object *patterns, const char *action)
{
    json_each_string(patterns, pattern)
        if (pattern && !fnmatch(pattern, action, FNM_NOESCAPE | FNM_CASEFOLD))
            return true;
    return false;
}

const char *azure_permissions_path(struct memories_call *call, const char *scope)
{
    return plugin_format(call, "%s/providers/Microsoft.Authorization/permissions?api-version=2022-04-01", scope);
}

/* An action that one role excludes may still be allowed by another. */
bool azure_permissions_allow(json_object *granted, const char *action)
{
    json_each(granted, role)
        if (matches(json_get_array(role, "actions"), action) && !matches(json_get_array(role, "notActions"), action))
            return true;
    return false;
}

/* A place in which actions have to be allowed. */
struct scope {
    const char *path; /* "/subscriptions/S/resourceGroups/G" */
    const char *name; /* is added to a check's name: " in the resource group G" */
    bool is_whole;    /* all actions have to be allowed here; else is_of_subscription tells where */
    bool is_group;
    json_object *granted;
};

/* Actions that rights in a resource group can't allow: they need rights in the subscription. All of them only read. */
static bool is_of_subscription(const char *action)
{
    static const char in_groups[] = "Microsoft.Resources/subscriptions/resourceGroups/";
    return strstr(action, "/locations/") || !strcmp(action, "Microsoft.Compute/skus/read") ||
           !strncmp(action, "Microsoft.Features/", strlen("Microsoft.Features/")) ||
           (!strncmp(action, in_groups, strlen("Microsoft.Resources/subscriptions/")) &&
            strncmp(action, in_groups, strlen(in_groups)) != 0);
}

static const char *hint_of(const struct access *access, const struct area *area, const struct scope *scope)
{
    const struct access_token *identity = access->identity;
    const char *who = identity->object ? identity->object : identity->principal ? identity->principal : "WHO";
    const char *role = scope->is_whole || scope->is_group ? area->role : "Reader";
    return plugin_format(
        access->doctor->call,
        "to assign a role with these actions, run: az role assignment create --assignee %s --role \"%s\" --scope %s",
        who, role, scope->path);
}

static bool is_of_area(const struct area *area, const char *action)
{
    for (size_t i = 0; i < AREAS; i++)
        if (areas[i].word && strcasestr(action, areas[i].word))
            return area == &areas[i];
    size_t length = strlen(area->name);
    return !area->word && !strncmp(action, area->name, length) && action[length] == '/';
}

static void check_actions(const struct access *access, const struct area *area, const struct scope *scope)
{
    struct memories_call *call = access->doctor->call;
    struct doctor_rights rights = { .missing = plugin_buffer(call) };
    json_each_string(access->actions, action) {
        bool is_here = scope->is_whole || scope->is_group != is_of_subscription(action);
        if (is_here && is_of_area(area, action))
            doctor_note_right(&rights, action, azure_permissions_allow(scope->granted, action));
    }
    const char *name = area->word ? area->use : area->name;
    if (rights.count)
        doctor_add_rights(access->doctor, &rights, plugin_format(call, "actions of %s%s", name, scope->name),
                          area->status, area->use, hint_of(access, area, scope));
}

static void check_scope(const struct access *access, struct scope *scope, const struct rest_list *list)
{
    scope->granted = list->items;
    if (list->error.code)
        add_error(access->doctor, plugin_format(access->doctor->call, "actions%s", scope->name),
                  list->reason == REASON_PERMISSION ? "failed" : "warning", list->reason, &list->error);
    for (size_t i = 0; !list->error.code && i < AREAS; i++)
        check_actions(access, &areas[i], scope);
}

/* To use an existing resource group, rights in this group are enough, with a few to read the subscription. A group that
 * does not exist yet has to be created, which needs rights in the subscription. */
static int32_t check_role(const struct access *access, struct azure_client *client)
{
    struct memories_call *call = access->doctor->call;
    struct scope scopes[] = { { .path = plugin_format(call, "/subscriptions/%s", access->subscription), .name = "" },
                              { .is_group = true } };
    struct rest_list lists[ARRAY_COUNT(scopes)] = { 0 };
    size_t count = access->group ? 2 : 1;
    if (access->group) {
        scopes[1].path = plugin_format(call, "%s/resourceGroups/%s", scopes[0].path, access->group);
        scopes[1].name = plugin_format(call, " in the resource group %s", access->group);
    }
    for (size_t i = 0; i < count; i++)
        lists[i] = azure_list_at(azure_permissions_path(call, scopes[i].path));
    int32_t code = azure_collect(client, call, lists, count);
    scopes[0].is_whole = !access->group || lists[1].reason == REASON_NOT_FOUND;
    if (!scopes[0].is_whole)
        scopes[0].name = " in the subscription";
    for (size_t i = 0; !code && i < count; i++)
        if (!scopes[i].is_group || !scopes[0].is_whole)
            check_scope(access, &scopes[i], &lists[i]);
    rest_lists_clear(lists, count);
    return code;
}

/* ---- Both ---- */

int32_t azure_check_access(struct doctor *doctor, struct azure_client *client, const char *subscription,
                           const char *group, const struct access_token *identity)
{
    struct memories_call *call = doctor->call;
    AUTO_JSON json_object *role = json_tokener_parse(azure_role);
    const struct access access = { doctor, subscription, group, identity, json_get_array(role, "Actions") };
    struct rest_request requests[AREAS + 1] = {
        { .method = "GET", .path = plugin_format(call, "/subscriptions/%s?api-version=2022-12-01", subscription) }
    };
    struct rest_reply replies[AREAS + 1];
    size_t count = 1;
    if (!access.actions)
        return plugin_no_memory(call);
    for (size_t i = 0; i < AREAS && areas[i].needs_registration; i++)
        requests[count++] = (struct rest_request){
            .method = "GET",
            .path = plugin_format(call, "/subscriptions/%s/providers/%s?api-version=2021-04-01", subscription,
                                  areas[i].name),
        };
    int32_t code = azure_send(client, call, requests, count, replies);
    if (!code)
        check_state(&access, &replies[0]);
    for (size_t i = 1; !code && i < count && check_provider(&access, &areas[i - 1], &replies[i]); i++)
        ;
    rest_replies_clear(replies, count);
    return code ? code : check_role(&access, client);
}
