/* client.c - how the provider's slots speak to Google Cloud, see client.h */
#include "plugins/providers/gcp/api/client.h"

#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "sdk/kit/plugin.h"

/* Before its end by this much a token is renewed. The metadata server gives the same one again until five minutes
 * before that, so that it makes no sense to ask earlier; Google's own libraries take the same time. */
#define RENEW_MS 225000

/* ---- Settings and token ---- */

static int32_t load_settings(struct rest_client *common, struct memories_call *call)
{
    struct gcp_client *client = (struct gcp_client *)common;
    int32_t code = gcp_settings_load(&client->settings, call);
    if (code)
        gcp_settings_clear(&client->settings);
    return code;
}

const struct gcp_settings *gcp_client_settings(struct gcp_client *client, struct memories_call *call)
{
    return rest_client_load_settings(&client->common, call) ? NULL : &client->settings;
}

int32_t gcp_client_token(struct gcp_client *client, struct memories_call *call, const char *refused,
                         struct access_token *identity)
{
    *identity = (struct access_token){ 0 };
    int32_t code = rest_client_load_settings(&client->common, call);
    LOCK_SCOPE(&client->common.lock);
    if (!code && !token_lasts(&client->token, call, RENEW_MS, refused)) {
        struct access_token found;
        code = FIRST_FAILURE(gcp_credentials_find(call, &client->settings, &found),
                             token_keep(&client->token, call, &found));
    }
    return code ? code : token_copy(&client->token, call, identity);
}

/* The id of a project whose number alone is known, as with external accounts; NULL: Google does not tell it. */
static const char *find_project_id(struct gcp_client *client, struct memories_call *call, const char *number)
{
    const struct rest_request request = { .service = GCP_RESOURCES,
                                          .method = "GET",
                                          .path = plugin_format(call, "projects/%s", number) };
    struct rest_reply reply;
    const char *id = gcp_send(client, call, &request, 1, &reply) ? NULL : json_get_string(reply.document, "projectId");
    id = plugin_copy(call, id);
    rest_replies_clear(&reply, 1);
    LOCK_SCOPE(&client->common.lock);
    if (id && client->token.project && !strcmp(client->token.project, number)) {
        text_wipe(&client->token.project);
        text_keep(&client->token.project, id);
    }
    return id;
}

const char *gcp_project(struct gcp_client *client, struct memories_call *call, const char **source)
{
    struct access_token identity;
    const char *ignored;
    source = source ? source : &ignored;
    *source = "the configuration";
    if (client->common.given_account)
        return client->common.given_account;
    struct setting value = gcp_settings_project();
    *source = value.source;
    if (value.text)
        return value.text;
    if (gcp_client_token(client, call, NULL, &identity))
        return NULL;
    *source = identity.source;
    if (identity.project && !identity.project[strspn(identity.project, "0123456789")])
        identity.project = find_project_id(client, call, identity.project);
    if (identity.project)
        return identity.project;
    *source = "gcloud's configuration";
    const char *project = gcp_setting(&client->settings, "core", "project");
    if (!project)
        plugin_fail(call, MEMORIES_INVALID, "config.project_id",
                    "add `project_id: ID` to the configuration, set GOOGLE_CLOUD_PROJECT, or run: gcloud config set "
                    "project ID",
                    "no Google Cloud project is specified");
    return project;
}

/* ---- Sending ---- */

static struct gcp_setting setting_of(struct gcp_client *client, const struct access_token *identity)
{
    const char *project = client->common.given_account ? client->common.given_account : gcp_settings_project().text;
    return (struct gcp_setting){ .settings = &client->settings,
                                 .token = identity->text,
                                 .quota_project = identity->quota_project,
                                 .project = project ? project : identity->project };
}

int32_t gcp_send(struct gcp_client *client, struct memories_call *call, const struct rest_request *requests,
                 size_t count, struct rest_reply *replies)
{
    struct access_token identity;
    memset(replies, 0, count * sizeof *replies);
    int32_t code = gcp_client_token(client, call, NULL, &identity);
    if (code)
        return code;
    const struct gcp_setting setting = setting_of(client, &identity);
    code = batch_fits(call, &setting, requests, count)
               ? batch_exchange(call, &setting, requests, count, replies)
               : rest_exchange(call, &gcp_api, &setting, requests, count, replies);
    bool is_refused = false;
    for (size_t i = 0; !code && i < count; i++)
        is_refused |= rest_is_refused(&replies[i]);
    if (!is_refused)
        return code;
    code = gcp_client_token(client, call, setting.token, &identity);
    if (code || !strcmp(identity.text, setting.token))
        return code;
    const struct gcp_setting other = setting_of(client, &identity);
    return rest_repeat_refused(call, &gcp_api, &other, requests, count, replies);
}

/* ---- Lists ---- */

static int note_unreachable(struct rest_list *list, const char *place)
{
    if (!list->unreachable)
        list->unreachable = json_object_new_array();
    return json_add_string(list->unreachable, place);
}

/* {"zones/a": {"instances": […]}, "zones/b": {"warning": {"code": "UNREACHABLE"}}} */
static int take_places(struct rest_list *list, json_object *places)
{
    int failed = 0;
    json_each_member(places, place, content) {
        const char *warning = json_get_string(json_get_object(content, "warning"), "code");
        if (warning && strcmp(warning, "NO_RESULTS_ON_PAGE") != 0)
            failed |= note_unreachable(list, place);
        if (!json_object_is_type(content, json_type_object))
            continue;
        json_each_member(content, name, objects)
            failed |= *name ? json_add_all(list->items, objects) : 0;
    }
    return failed;
}

/* Without the parameter, one place that does not answer fails the whole list. */
static const char *first_path(struct memories_call *call, const struct rest_list *list)
{
    const char *path = list->request.path;
    return path && strstr(path, "/aggregated/") ? url_query(call, path, "returnPartialSuccess", "true", NULL) : path;
}

static int ask_for_page(struct memories_call *call, const struct rest_list *list, const char *token,
                        struct rest_request *request)
{
    if (!request->body) {
        request->path = url_query(call, first_path(call, list), "pageToken", token, NULL);
        return request->path ? 0 : MEMORIES_NO_MEMORY;
    }
    json_replace(&request->body, json_copy(list->request.body));
    return json_set_string(request->body, "pageToken", token);
}

static int read_page(struct memories_call *call, struct rest_list *list, json_object *page,
                     struct rest_request *request)
{
    json_object *items = json_get(page, list->member), *unreachable = json_get_array(page, "unreachables");
    const char *token = json_get_string(page, "nextPageToken");
    int failed =
        json_object_is_type(items, json_type_object) ? take_places(list, items) : json_add_all(list->items, items);
    json_each_string(unreachable, place)
        failed |= note_unreachable(list, place);
    if (token && *token)
        return failed | ask_for_page(call, list, token, request);
    request->path = NULL;
    return failed;
}

/* ---- The client ---- */

static int32_t send_requests(struct rest_client *common, struct memories_call *call,
                             const struct rest_request *requests, size_t count, struct rest_reply *replies)
{
    return gcp_send((struct gcp_client *)common, call, requests, count, replies);
}

static const struct rest_client_ops ops = {
    .load_settings = load_settings,
    .send = send_requests,
    .first_path = first_path,
    .read_page = read_page,
    .creating_method = "POST",
};

int gcp_client_init(struct gcp_client *client, const char *project)
{
    *client = (struct gcp_client){ 0 };
    return rest_client_init(&client->common, &ops, project);
}

void gcp_client_clear(struct gcp_client *client)
{
    token_forget(&client->token);
    gcp_settings_clear(&client->settings);
    rest_client_clear(&client->common);
}
