/*
 * client.h - sends the provider's requests to Azure
 *
 * It adds access tokens to what rest_exchange does. It renews them before they expire, and once when Azure refuses
 * one. Any number of threads may use one client.
 */
#ifndef AZURE_CLIENT_H
#define AZURE_CLIENT_H

#include "plugins/common/cloud/api/client.h"
#include "plugins/common/cloud/api/rest.h"
#include "plugins/common/cloud/api/url.h"
#include "plugins/providers/azure/api/failure.h"
#include "plugins/providers/azure/api/service.h"
#include "plugins/providers/azure/credentials/credentials.h"

/* ---- request.c: how Azure's REST APIs differ from others (rest.h) ----
 *
 * The provider's slots use client.h. */

/*
 * A change is followed by sending { service, "GET", reply.poll } until there is no poll, or an error: also an answer
 * with HTTP status 200 that says "Failed" is one. The last document is then the operation's or the object's, whichever
 * the service has: GET the object for what came of it.
 */

/* The cloud and the tokens of a request. */
struct azure_setting {
    const struct azure_cloud *cloud;
    const char *tokens[AZURE_SERVICE_COUNT]; /* for the services that are asked */
};

/* `service` of its requests: enum azure_service. `path`: "/subscriptions/S/resourceGroups/G?api-version=…", or a whole
 * URL that the service gave, a poll or a next page: one of another host gets an error, and no token. Its setting:
 * struct azure_setting. */
extern const struct rest_api azure_api;

/* ---- client.c ---- */

struct azure_client {
    struct rest_client common; /* first: its operations know the client by it */
    bool may_register;         /* may register missing resource providers; set before the first call */
    struct azure_settings settings;
    struct kept_token tokens[AZURE_SERVICE_COUNT]; /* a token is for one service */
    char *only_subscription; /* the only one that the credentials can see; NULL: not asked for yet */
};

/* subscription: the configuration's, or NULL. Call azure_client_clear afterwards, also after a failure. */
int azure_client_init(struct azure_client *client, const char *subscription);
void azure_client_clear(struct azure_client *client);

/* The settings, read at the first call. NULL: reported. They stay the same for the life of the client. */
const struct azure_settings *azure_client_settings(struct azure_client *client, struct memories_call *call);

/* Whether the Resource Manager is that of one of Microsoft's own clouds. */
bool azure_client_is_at_microsoft(struct azure_client *client, struct memories_call *call);

/* An access token in the call's memory. refused: one that is to be replaced, or NULL. Failures are reported. */
int32_t azure_client_token(struct azure_client *client, struct memories_call *call, enum azure_service service,
                           const char *refused, struct access_token *token);

/* The id of the subscription to work in: the configuration's, the environment's, that of az, or the only one that there
 * is. In the call's or the client's memory; NULL: reported. *source may be NULL. */
const char *azure_subscription(struct azure_client *client, struct memories_call *call, const char **source);

/* As rest_exchange. */
int32_t azure_send(struct azure_client *client, struct memories_call *call, const struct rest_request *requests,
                   size_t count, struct rest_reply *replies);

/* A list of the Resource Manager. */
static inline struct rest_list azure_list_at(const char *path)
{
    return (struct rest_list){ .request = { .method = "GET", .path = path }, .member = "value" };
}

/* As rest_collect. */
static inline int32_t azure_collect(struct azure_client *client, struct memories_call *call, struct rest_list *lists,
                                    size_t count)
{
    return rest_collect(&client->common, call, lists, count);
}

#endif
