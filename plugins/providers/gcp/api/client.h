/*
 * client.h - how the provider's slots speak to Google Cloud
 *
 * Over rest_exchange it has the access token, which it renews before it expires, and once when Google refuses it. Any
 * number of threads may use one client.
 */
#ifndef GCP_CLIENT_H
#define GCP_CLIENT_H

#include "plugins/common/cloud/api/client.h"
#include "plugins/providers/gcp/api/request.h"
#include "plugins/providers/gcp/credentials/credentials.h"

struct gcp_client {
    struct rest_client common; /* first: its operations know the client by it */
    struct gcp_settings settings;
    struct kept_token token;
};

/* project: the configuration's, or NULL. Call gcp_client_clear afterwards, also after a failure. */
int gcp_client_init(struct gcp_client *client, const char *project);
void gcp_client_clear(struct gcp_client *client);

/* The settings, read at the first call. NULL: reported. They stay the same for the life of the client. */
const struct gcp_settings *gcp_client_settings(struct gcp_client *client, struct memories_call *call);

/* The access token, and whose it is. refused: a token that Google has refused, which is replaced unless another thread
 * has done that; or NULL. Failures are reported. */
int32_t gcp_client_token(struct gcp_client *client, struct memories_call *call, const char *refused,
                         struct access_token *identity);

/* The id of the project to work in: the configuration's, the environment's, that of the credentials, gcloud's. In the
 * call's or the client's memory; NULL: reported. *source may be NULL. */
const char *gcp_project(struct gcp_client *client, struct memories_call *call, const char **source);

/* As rest_exchange. */
int32_t gcp_send(struct gcp_client *client, struct memories_call *call, const struct rest_request *requests,
                 size_t count, struct rest_reply *replies);

/* As rest_collect. A list's request is a GET, or a POST whose body takes the pageToken, as logging's entries:list does.
 * An aggregated list (…/aggregated/instances) becomes one array of the objects of all places. */
static inline int32_t gcp_collect(struct gcp_client *client, struct memories_call *call, struct rest_list *lists,
                                  size_t count)
{
    return rest_collect(&client->common, call, lists, count);
}

#endif
