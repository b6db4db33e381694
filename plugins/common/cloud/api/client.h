/*
 * client.h - a provider's client for REST APIs: its settings, its requests, and lists that are read to their end
 *
 * A provider's client is a struct that begins with this one, and adds its settings and tokens (credentials/token.h).
 * Any number of threads may use one client.
 */
#ifndef PLUGINS_COMMON_CLOUD_CLIENT_H
#define PLUGINS_COMMON_CLOUD_CLIENT_H

#include <pthread.h>

#include "plugins/common/cloud/api/rest.h"

/* A list that is read to its end, page by page. */
struct rest_list {
    struct rest_request request;
    const char *member; /* of each page, that holds the list; NULL: the reply is not a list, and is the only item */
    json_object *items; /* out, owned: those of all pages; NULL when there was an error */
    /* Out, owned: the places that did not answer, such as ["zones/us-central1-b"]. Their objects are missing from
     * `items`, but may exist. NULL: there are none. */
    json_object *unreachable;
    size_t pages;    /* out: how many there were, which is how many calls it took */
    unsigned reason; /* out, as in struct rest_reply */
    struct memories_error_detail error;
};

struct rest_client;

struct rest_client_ops {
    /* Reads the settings of the vendor's tools. A failure is reported, and leaves none behind. */
    int32_t (*load_settings)(struct rest_client *client, struct memories_call *call);
    /* As rest_exchange, with the client's credentials. */
    int32_t (*send)(struct rest_client *client, struct memories_call *call, const struct rest_request *requests,
                    size_t count, struct rest_reply *replies);
    /* The path of a list's first page. NULL: it is that of the list's request. */
    const char *(*first_path)(struct memories_call *call, const struct rest_list *list);
    /* Adds the items of a page to the list, and turns the page's request into that for the next page; after the last
     * page its path becomes NULL. The request owns a reference to its body. 0, or MEMORIES_NO_MEMORY. */
    int (*read_page)(struct memories_call *call, struct rest_list *list, json_object *page,
                     struct rest_request *request);
    const char *creating_method; /* of requests that create an object: "POST" */
};

struct rest_client {
    const struct rest_client_ops *ops;
    char *given_account;  /* the project or subscription that the configuration names, or NULL */
    pthread_mutex_t lock; /* guards what follows, and what the provider keeps besides */
    bool has_settings;
};

/* Call rest_client_clear afterwards, also after a failure. 0, or MEMORIES_NO_MEMORY. */
int rest_client_init(struct rest_client *client, const struct rest_client_ops *ops, const char *given_account);
void rest_client_clear(struct rest_client *client);

/* Reads the settings unless the client has them. They stay the same for its life. Failures are reported. */
int32_t rest_client_load_settings(struct rest_client *client, struct memories_call *call);

/* Reads all lists, each round of pages at once. Call rest_lists_clear afterwards, also after a failure. */
int32_t rest_collect(struct rest_client *client, struct memories_call *call, struct rest_list *lists, size_t count);
void rest_lists_clear(struct rest_list *lists, size_t count);

#endif
