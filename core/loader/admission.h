/* admission.h - which addresses a deployment's nodes let in, to explain why a node does not answer */
#ifndef CORE_LOADER_ADMISSION_H
#define CORE_LOADER_ADMISSION_H

#include <json-c/json.h>
#include <stdatomic.h>
#include <stddef.h>

#include <memories/memories.h>

struct admission {
    char *blocks;                /* "198.51.100.7/32, 10.0.0.0/8"; NULL: all addresses, or unknown */
    char *advice;                /* how to let this machine in, or NULL */
    bool is_new;                 /* a first deployment: its nodes may not answer yet because they are starting */
    atomic_bool has_asked;       /* a plugin has sent a request in this step */
    atomic_bool has_met_silence; /* a request without an identity got no connection in this step */
    atomic_bool is_let_in;       /* a node has answered this process */
    atomic_bool is_left_out;     /* there was a request to a node that got no connection */
};

/* Reads the addresses from a deployment's record, in place of earlier ones. */
void admission_learn(struct admission *admission, json_object *record);
void admission_clear(struct admission *admission);

/* Forgets the requests of the previous call of a slot that is repeated. */
void admission_begin_step(struct admission *admission);

/* Adds to the errors of requests without an answer which addresses the nodes let in. Nothing is added if a node has
 * answered this process, or if the nodes may still be starting. */
void admission_explain(struct admission *admission, const struct memories_http_request *const *requests,
                       struct memories_http_response *responses, size_t count);

/* `before`, followed by the addresses that the nodes let in, and by the advice. Requires `blocks`. New string. */
char *admission_describe(const struct admission *admission, const char *before);

/* If no node has ever answered: that the firewall may be the reason why the deployment did not become ready. New
 * string; NULL if it is not, if admission_explain has said so, or without memory. */
char *admission_reason(struct admission *admission);

#endif
