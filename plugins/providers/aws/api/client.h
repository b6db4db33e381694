/*
 * client.h - how the provider's slots speak to AWS
 *
 * Over aws_exchange it has the credentials, which it renews before they expire, and what is put right at once and once:
 * a clock that goes wrong, and credentials that AWS says have expired. Any number of threads may use one client.
 */
#ifndef AWS_CLIENT_H
#define AWS_CLIENT_H

#include <pthread.h>

#include "plugins/common/cloud/credentials/token.h"
#include "plugins/providers/aws/credentials/credentials.h"

struct aws_client {
    pthread_mutex_t lock; /* guards all of it */
    char *profile;        /* that the configuration names, or NULL */
    bool loaded;
    struct settings settings;
    struct kept_token credentials;
    int64_t clock_offset_ms;
};

/* Call aws_client_clear afterwards, also after a failure. */
int aws_client_init(struct aws_client *client, const char *profile);
void aws_client_clear(struct aws_client *client);

/* The settings, read at the first call. NULL: reported. They stay the same for the life of the client. */
const struct settings *aws_client_settings(struct aws_client *client, struct memories_call *call);

/* What a call signs with: a copy, so that another thread may renew what the client has. */
struct aws_signer {
    struct aws_setting setting;
    struct aws_identity identity;
    const char *source; /* where the credentials come from */
};

/* For requests that aws_send can't put into words. Failures are reported. */
int32_t aws_client_signer(struct aws_client *client, struct memories_call *call, const char *region,
                          struct aws_signer *signer);
/* Sets the clock or renews the credentials, if the reply's code and date say that this may help. */
int32_t aws_client_correct(struct aws_client *client, struct memories_call *call, const struct aws_signer *signer,
                           const struct aws_reply *reply, bool *is_corrected);

/* As aws_exchange. */
int32_t aws_send(struct aws_client *client, struct memories_call *call, const char *region,
                 const struct aws_request *requests, size_t count, struct aws_reply *replies);

/* A list that is read to its end, page by page. */
struct aws_list {
    const struct aws_service *service;
    const char *action;
    json_object *parameters;     /* owned; NULL: none */
    const char *member;          /* of the reply, that holds the list */
    const char *token_parameter; /* "NextToken" */
    const char *token_member;    /* "nextToken" */
    bool keeps_pages;            /* after an error too, and another aws_collect goes on behind them */
    json_object *items;          /* out, owned: all of them; NULL when there was an error */
    size_t pages;                /* out: how many there were, which is how many calls it took */
    const char *code;            /* out, as in struct aws_reply */
    struct memories_error_detail error;
};

/* Reads all lists, each round of pages at once. Call aws_lists_clear afterwards, also after a failure. */
int32_t aws_collect(struct aws_client *client, struct memories_call *call, const char *region, struct aws_list *lists,
                    size_t count);
void aws_lists_clear(struct aws_list *lists, size_t count);

#endif
