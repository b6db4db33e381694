/* server.h - the Memories Server in a topology: the key `server`, and what a running one says of itself */
#ifndef PLUGINS_COMMON_SERVER_H
#define PLUGINS_COMMON_SERVER_H

#include "sdk/kit/balancer.h"
#include "sdk/kit/spec.h"

#define SERVER_PORT 8000
/* The port by which a node gets programs and files (docs/internals/shipping.md). */
#define RECEIVER_PORT SPEC_RECEIVER_PORT

/* ---- Planning ---- */

/* What config.server asks for. Its texts last until the slot returns. */
struct server_plan {
    struct spec *spec;
    const char *tokens; /* the content of the file for --tokens */
    bool is_guarded;
    const char *site_certificate; /* that of the file for --site-certificate; or NULL */
};

/* Checks config.server, which may be missing, and names in the spec the tokens that the core is to make. With
 * `has_replicas` there is also the token "replica", whose value is "secret:token/replica". */
int32_t server_plan_read(struct server_plan *plan, struct spec *spec, bool has_replicas);
/* The same for server_add_to_node. */
int32_t server_plan_read_for_nodes(struct server_plan *plan, struct spec *spec);
/* Before server_add_to_node, for a primary: it begins no second store by itself. The spec gets the token with which
 * that is ordered, as memories_server.order_token.content. */
void server_plan_guard(struct server_plan *plan);

/* Whether only the deployment's own programs use the token of this name. */
bool server_token_is_internal(const char *name);

/* Adds to a command --gateway and those of its options that name no file; behind a balancer also --proxy-port and
 * --hold. */
void server_add_gateway_options(const struct server_plan *plan, json_object *command);
/* Sets a variable in the service's object `field` for each rule that differs from the server's own default. */
void server_add_rules(struct spec *spec, json_object *service, const char *field);

/* Adds the server to a node's bootstrap as a service of its own, with its worker if one is wanted. Returns the array
 * that takes further arguments. */
json_object *server_add_to_node(const struct server_plan *plan, json_object *bootstrap, const char *role);
/* Adds only the service, with /healthz and /v1/info. */
void server_add_bare(struct spec *spec, json_object *bootstrap, const char *role);

/* ---- Behind a load balancer ---- */

/* A server that stops lets its clients finish. It must not be killed before this time. */
#define SERVER_STOP_TIMEOUT_MS 30000

bool server_is_balanced(const struct spec *spec);
/* Whether a node's server leaves SERVER_PORT to its gateway. */
bool server_steps_aside(const struct spec *spec);
/* The port on which a node's server listens. */
int server_node_port(const struct spec *spec);
/* After spec_network: opens that port, if it is not SERVER_PORT. */
void server_open_aside(struct spec *spec);
/* "host:port" at which a gateway finds the server of this host, which is a name, an address or a specifier. */
const char *server_target(struct spec *spec, const char *host);
/* For balancer_plan. */
struct balancer_offer server_offer(struct spec *spec, const char *host);
/* For a primary, which only its replicas reach: adds --hold to its command, if there is a balancer. */
void server_add_hold_option(struct spec *spec, json_object *command);
/* After server_add_to_node: at the node's stop, this earlier service runs until the server's clients have finished. */
void server_stop_before(struct spec *spec, json_object *bootstrap, const char *service);
/* After spec_network, where gateways reach the servers of other nodes: lets in the deployment's own network, and nobody
 * else. Whoever reaches that port can claim any address. */
void server_open_proxy_port(struct spec *spec);

/* ---- Looking ---- */

/* Whether the nodes of this spec are to keep notes. */
bool server_is_planned(json_object *spec);

/* What server_node_port was for this spec. */
int server_planned_port(json_object *spec);

enum server_state {
    SERVER_READY,
    SERVER_WAITING,  /* it does not answer, or is not in touch with its log */
    SERVER_MISSING,  /* it lacks something, and answers only /healthz and /v1/info */
    SERVER_STAND_IN, /* another program answers these two in its place */
};

/* Which notes a server has. */
struct server_copy {
    const char *lineage; /* NULL: none, or it does not tell */
    int64_t revision;
    bool is_absent;    /* a primary has none, and waits for the order to begin a store */
    bool is_detached;  /* a replica keeps notes that its log does not continue */
    bool is_displaced; /* a primary's files were removed or replaced while it ran */
};

struct server_health {
    enum server_state state;
    const char *reason; /* NULL if it is ready; otherwise when memory has run out */
    const char *worker; /* why its worker does not answer; NULL if it does, or there is none */
    struct server_copy copy;
};

/* Judges the answer to GET /healthz. */
struct server_health server_judge(struct memories_call *call, const struct memories_http_response *response);

/* ---- Which notes they are: the set SERVER_DATA_SET of docs/sdk/documents.md, "Data: lineage and revision" ---- */

#define SERVER_DATA_SET "notes"

/* What the request has on record of that set; NULL: nothing. Borrowed. */
json_object *server_recorded(json_object *request);
/* Whether a person has ordered that the servers go on with what the primary has, or with a new store. */
bool server_is_ordered(json_object *request);
/* Whether a primary without notes may begin a store, provided that no replica has any. */
bool server_may_begin(json_object *request);
/* Whether its notes are absent, detached or displaced: waiting does not help. */
bool server_needs_person(const struct server_health *health);
/* For `status`: adds a copy to the set. */
int server_add_copy(json_object *document, const char *node, const struct server_copy *copy, bool is_primary);

/* ---- Waiting and warning ---- */

/* For `converge`: why the server of this node has to be waited for; NULL if it need not. */
const char *server_awaited(json_object *request, const char *node, const struct server_health *health);
/* For its last answer: logs as a warning what the server says that it lacks. */
void server_log_lack(struct memories_call *call, json_object *request, const char *node,
                     const struct server_health *health);

/* For `status`: adds to the warnings of the document what a node lacks, if its server answers but keeps no notes. */
int server_add_warning(struct memories_call *call, json_object *request, const char *node,
                       const struct server_health *health, json_object *document);

/* For `status`: adds MEMORIES_SERVER_URL and the tokens to the document's environment. authority: "address:port" of a
 * gateway; or NULL. */
int server_add_environment(struct memories_call *call, json_object *spec, const char *authority, json_object *document);
/* Before that, on a cluster: another deployment that uses the server gets none of the variables by which the cluster is
 * managed, and a note if its URL is that of one node. 0 or non-zero. */
int server_answer_user(json_object *request, json_object *document);

#endif
