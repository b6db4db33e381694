/*
 * swarmed.h - what all parts of the swarmed topology share; each folder has a header of its name
 *
 * The engine is Docker Swarm. swarm.c asks the nodes' Docker Engines by way of requests.c, status.c judges what they
 * say, and check.c judges an update before it begins. docs/topologies/swarmed.md tells the whole.
 *
 *     plan/       turns a configuration into a spec
 *     nodes/      `converge` and `release`: nodes join the swarm, rest, and leave
 *     services/   what runs in it: definitions, files, logins, tasks and their logs
 *     images/     brings images to the nodes, builds those of the worker and the models, and removes old ones
 *     gateways/   behind a load balancer: keeps the gateways, and replaces tasks by what these say
 *     server/     asks the services of the Memories Server
 *     volumes/    `backup` and `restore`, and what a change would leave behind
 *
 * Docker's API is at docs.docker.com/engine/api: 1.41 is the oldest that is used here.
 */
#ifndef PLUGINS_TOPOLOGIES_SWARMED_H
#define PLUGINS_TOPOLOGIES_SWARMED_H

#include <json-c/json.h>
#include <stddef.h>
#include <stdint.h>

#include <memories/plugin.h>

#include "common/base/array.h"
#include "common/product/notes.h"
#include "common/product/workload.h"
#include "plugins/common/server.h"
#include "plugins/common/tar.h"
#include "plugins/common/worker.h"
#include "plugins/topologies/swarmed/images/tar_stream.h"
#include "sdk/kit/balancer.h"
#include "sdk/kit/spec.h"

#define ENGINE_PORT 2376
#define ENGINE_SOCKET "unix:///run/docker.sock"
#define SWARM_PORT 2377
#define GOSSIP_PORT 7946
#define VXLAN_PORT 4789
#define ETHERNET_MTU 1500
/* As a protocol of IP, by which an encrypted network goes from node to node. */
#define ESP_PROTOCOL "50"

/* What each `revision` of the spec has brought. */
enum {
    REVISION_ENGINES = 1, /* an engine has one containerd, time to stop, and limits for its containers */
    REVISION_NOTES = 2,   /* the default services keep notes */
    REVISION_GUARD = 3,   /* memories-db begins a store only by order, and the servers tell their lineage */
    REVISION_LATEST = REVISION_GUARD,
};

/* The role of workers, the beginning of their names ("worker-1"), and the name in the certificate that they share. */
#define WORKERS "worker"

/* Docker gives this label to the containers of a service. */
#define SERVICE_LABEL "com.docker.swarm.service.name"
/* The labels that memories gives to the swarm, its services, its nodes and its images. */
#define LABEL_AUTHORITY "memories.authority"
#define LABEL_BROKEN "memories.broken"
#define LABEL_DEPLOYMENT "memories.deployment"
#define LABEL_DEFINITION "memories.definition"
#define LABEL_FILES "memories.files"
#define LABEL_FORMER "memories.former"
#define LABEL_GATEWAY "memories.gateway"
#define LABEL_IMAGES "memories.images"
#define LABEL_LAYERS "memories.layers"
#define LABEL_LEAVING "memories.leaving"
#define LABEL_LINEAGE "memories.lineage"
#define LABEL_LOGIN "memories.login"
#define LABEL_RECREATED "memories.recreated" /* by volumes/recreate.py, until the next update */
#define LABEL_RESTART "memories.restart"
#define LABEL_ROUND "memories.round"
#define LABEL_ROUTES "memories.routes"
#define LABEL_TAKEN_BACK "memories.taken-back"
#define LABEL_VERSION "memories.version" /* of a workload's service: jobs wait until it is their shipment's */

/* The network that the services reach each other in, and the one in its place that is encrypted between nodes. */
#define SERVICE_NETWORK "memories"
#define ENCRYPTED_NETWORK "memories-encrypted"
/* Each node has a network of this name for itself, in which its worker reaches its models. */
#define MODEL_NETWORK "memories-models"

/* The image that comes with memories. */
#define BUILTIN_IMAGE "memories-server"
/* The gateways' images, with and without lego and the public authorities' roots. */
#define GATEWAY_IMAGE "memories-gateway"
#define GATEWAY_SLIM_IMAGE "memories-gateway-slim"
/* Where gateways keep the certificates that they order. Peers have the same, so the volume does not count as data. */
#define GATEWAY_VOLUME "memories-certificates"
#define GATEWAY_STATE "/certificates"

/* Where containers have Docker's secrets. */
#define SECRETS_DIRECTORY "/run/secrets/"

/* The services of the Memories Server. The database's volume has its name. */
#define SERVER_API "memories-api"
#define SERVER_WORKER WORKER_NAME
#define SERVER_DATABASE NOTES_VOLUME
/* The database is on one of these nodes: see server_database_node. */
#define SERVER_DATABASE_WORKER "worker-1"
#define SERVER_DATABASE_MANAGER "manager-1"
/* In their containers. */
#define SERVER_PROGRAM "/memories-server"
#define SERVER_DATA "/data"
#define SERVER_TOKENS_PATH SECRETS_DIRECTORY "tokens"
#define SERVER_DIGESTS_PATH SECRETS_DIRECTORY "digests"
/* In the containers of the worker and the models. */
#define BUNDLES_DIRECTORY "/bundles"
#define WORKER_CACHE "/cache"
#define WORKER_USER_ID 65534

/* For how long a task of memories-api without the notes is waited for. */
#define NOTES_MS 120000
/* Between a task that runs and the next one's turn. Without it Docker may have ended the next one already when it
 * learns that the first has failed. */
#define UPDATE_DELAY_MS 500

/* The largest secret, and the largest config of Docker 20.10 (MaxSecretSize and MaxConfigSize in SwarmKit). */
#define FILE_BYTES_MAX (500 * 1024 - 1)

/* Slots. */
int32_t swarmed_plan(struct memories_call *call, const char *request);
int32_t swarmed_converge(struct memories_call *call, const char *request);
int32_t swarmed_status(struct memories_call *call, const char *request);
int32_t swarmed_release(struct memories_call *call, const char *request);
int32_t swarmed_service_logs(struct memories_call *call, const char *request);
int32_t swarmed_backup(struct memories_call *call, const char *request);
int32_t swarmed_restore(struct memories_call *call, const char *request);

/* One node, and what its engine says. Strings live until the slot returns. */
struct swarm_node {
    const char *name;
    const char *role;            /* wanted: "manager" or "worker"; NULL: the node is not wanted any more */
    const char *state;           /* of its machine: "ready", "stopped", … */
    const char *address;         /* by which this machine reaches it; NULL: it has none */
    const char *private_address; /* by which the nodes know each other */
    const char *base;            /* "https://name:port", as in the certificate, which TLS checks, */
    const char *connect;         /* and "address:port", which is dialled; NULL when the node has no address */
    json_object *info;           /* the engine's answer to /info; owned; NULL: none */
    const char *swarm_state;     /* inactive, pending, active, error or locked; NULL without an answer */
    const char *node_id;         /* in the swarm */
    bool is_manager;             /* now */
    bool is_unseen;              /* the provider can't tell its state now: `state` is the recorded one */
    bool is_too_old;             /* its engine does not speak the API that is used here */
    bool is_late;                /* it accepts connections, but answers too late: managers do so in an election */
    const char *problem;         /* why it does not answer, or what its engine complains about */
    json_object *listed;         /* its entry in the swarm's list of nodes; borrowed from swarm.nodes_listed */
};

struct swarm {
    struct memories_call *call;
    json_object *request; /* owned */
    json_object *spec;
    const char *deployment;
    const char *reason;
    int64_t elapsed_ms;
    struct swarm_node *nodes; /* in the order of the request */
    size_t count;
    const struct swarm_node *manager; /* one that can speak for the swarm; NULL: none */
    const char *version;              /* "/v1.41": begins every path */
    uint32_t timeout_ms;              /* of one request to a manager; 0: as long as an election takes */
    json_object *nodes_listed;        /* what swarm_read got from the manager; owned */
    struct swarm_node **namesakes;    /* by position in nodes_listed: the node of that id or name; NULL: none */
    json_object *positions;           /* {id in nodes_listed: position in nodes}; owned */
    json_object *services_listed;
    json_object *tasks_listed;
    json_object *networks_listed;    /* those of deployments */
    struct gateway_report *gateways; /* NULL: they have not been asked */
    size_t gateway_count;
    json_object *put_off;      /* {service: true} whose change has to wait for others; owned, or NULL */
    json_object *stopped;      /* {service: true} that were removed for a backup; owned, or NULL */
    json_object *progress;     /* for the answer, see swarm_note_progress; owned, or NULL */
    int64_t former_tasks;      /* that paced updates have yet to replace */
    const char *fault;         /* why the result is degraded although nothing is left to wait for; or NULL */
    const char *builtin_image; /* the id that image_of has chosen for it; NULL: none yet */
    const char *gateway_image; /* the same for the gateways */
    const char *route_image;   /* and for those to a used deployment, which never need lego */
    const char *problem;       /* why the manager gave no lists */
    const char *waiting;       /* why converge or release can't go on yet; NULL: it can */
    bool out_of_memory;
};

/* The text itself, or "" for NULL, which counts as out of memory: the slot then fails at its end. */
const char *swarm_keep(struct swarm *swarm, const char *text);
/* plugin_format with the same rule. */
const char *swarm_format(struct swarm *swarm, const char *format, ...) PRINTF_LIKE(2, 3);

/* Parses a request of converge, release or status and asks every engine what it is. Call swarm_close afterwards, also
 * after a failure. */
int32_t swarm_open(struct swarm *swarm, struct memories_call *call, const char *request);
/* The two halves of that. */
int32_t swarm_begin(struct swarm *swarm, struct memories_call *call, const char *request);
int32_t swarm_ask(struct swarm *swarm);
void swarm_close(struct swarm *swarm);
#define AUTO_SWARM __attribute__((cleanup(swarm_close)))

/* Lists the swarm's nodes, services, tasks and networks through the manager. Without a usable answer `problem` says
 * why. */
int32_t swarm_read(struct swarm *swarm);

/* requests.c: a request to a node's engine: `path` without the version; `body` may be NULL. */
struct memories_http_request swarm_request(struct swarm *swarm, const struct swarm_node *node, const char *method,
                                           const char *path, const char *body);
/* The same with a document as body; NULL counts as out of memory. */
struct memories_http_request swarm_post(struct swarm *swarm, const struct swarm_node *node, const char *path,
                                        json_object *body);

/* The one that makes a node's engine leave the swarm, whatever its role. */
struct memories_http_request swarm_leave(struct swarm *swarm, const struct swarm_node *node);

int32_t swarm_send(struct swarm *swarm, struct memories_http_request request,
                   const struct memories_http_response **response);
/* 200 to 299; that, or 404. */
bool swarm_accepted(const struct memories_http_response *response);
bool swarm_removed(const struct memories_http_response *response);
/* The body of an answer 200, as a new reference; NULL for any other answer, or none. */
json_object *swarm_document(const struct memories_http_response *response);

/* Requests that are sent all at once, in the call's memory. Begins with `swarm` and zeros. */
struct batch {
    struct swarm *swarm;
    uint32_t timeout_ms; /* of each request; 0: its own */
    struct memories_http_request *requests;
    const struct swarm_node **nodes;                 /* that each is about */
    const struct memories_http_response **responses; /* after batch_send */
    size_t count, capacity;
    bool failed; /* memory has run out, which batch_send reports */
};

void batch_add(struct batch *batch, const struct swarm_node *node, struct memories_http_request request);
/* Adds a request without a body to that node. */
void batch_ask(struct batch *batch, const struct swarm_node *node, const char *method, const char *path);
int32_t batch_send(struct batch *batch);

/* The same request without a body to each of the nodes, all at once. A path that is NULL counts as out of memory. */
int32_t swarm_ask_all(struct swarm *swarm, const struct swarm_node *const *nodes, size_t count, const char *method,
                      const char *path, const struct memories_http_response ***responses);

/* All nodes were off, or members have got new machines: these and their engines start now. */
bool swarm_comes_back(const struct swarm *swarm);

bool swarm_is_encrypted(const struct swarm *swarm);
/* *is_alone: the node hears no other one, so that it knows only the names of its own tasks. */
int32_t swarm_ask_gossip(struct swarm *swarm, const struct swarm_node *node, bool *is_alone);

/* What to wait for, remembered for the answer of the slot. */
void swarm_wait(struct swarm *swarm, const char *format, ...) PRINTF_LIKE(2, 3);
/* Waits for `what`, because of `problem` (NULL: none is known now). The message keeps the problem's first wording: it
 * may differ from try to try, or be missing between two tries, and another message would begin another wait. */
void swarm_wait_steadily(struct swarm *swarm, const char *what, const char *problem);
/* Sets a member of the answer's "progress", which later calls find in their request. Each change begins the core's time
 * limit again. */
void swarm_note_progress(struct swarm *swarm, const char *key, int64_t value);
/* For how long all calls so far have waited for the same. */
int64_t swarm_waits_for_ms(const struct swarm *swarm);

/* A change of a listed node: role and availability (NULL: as it is), and its labels. */
struct node_change {
    json_object *listed;
    const char *role;
    const char *availability;
    bool leaving;
    bool has_gateway;
};
int32_t swarm_update_nodes(struct swarm *swarm, const struct node_change *changes, size_t count);

/* How many nodes should be managers, how many of them make a majority, and how many answer as managers. Those that are
 * only late count as well: managers are during an election. */
struct managers {
    size_t count;
    size_t needed;
    size_t answering;
};
struct managers swarm_count_managers(const struct swarm *swarm);

/* No engine is in a swarm: it has not been formed yet, or nothing of it is left. */
bool swarm_is_absent(const struct swarm *swarm);

struct swarm_node *swarm_find(struct swarm *swarm, const char *name);
/* What to tell of a node that the managers list under another name; else NULL. */
const char *swarm_name_problem(struct swarm *swarm, const struct swarm_node *node);
bool swarm_wants_manager(const struct swarm_node *node);
/* Its machine does not run, or the managers count it as down. */
bool swarm_node_is_gone(const struct swarm_node *node);
/* The node of a listed task; NULL: it has none, or one that is not of the deployment. */
const struct swarm_node *swarm_node_of(const struct swarm *swarm, json_object *task);

/* A label of any of Docker's objects that has "Labels"; NULL: it has no such. */
const char *label_in(json_object *holder, const char *label);
/* The path that changes an entry of the list of "nodes" or "services", unless it has changed since. */
const char *swarm_update_path(struct swarm *swarm, const char *kind, json_object *listed);

/* Members of an entry of the swarm's list of nodes. */
const char *listed_hostname(json_object *listed);
const char *listed_role(json_object *listed);
const char *listed_state(json_object *listed);
const char *listed_availability(json_object *listed);
bool listed_is_member(json_object *listed); /* whether it is a manager that votes; its role is what it should become */
bool listed_is_leader(json_object *listed);
bool listed_is_leaving(json_object *listed);
bool listed_has_gateway(json_object *listed);

/* The swarm's settings ("Spec") and their version, as the manager has told them; or NULL. */
json_object *swarm_cluster(const struct swarm *swarm);
/* The same, but without them the slot waits. */
json_object *swarm_find_cluster(struct swarm *swarm);
/* Sends them back, changed. Docker refuses that if the swarm has changed since. *problem: why it refused, or NULL. */
int32_t swarm_update_cluster(struct swarm *swarm, json_object *cluster, const char *query, const char **problem);

/* check.c: answers a request of converge that has "check". The engines have not been asked yet. */
int32_t swarm_check_update(struct swarm *swarm);

/* plan/builder.c: NULL for a spec without a workload. */
json_object *swarm_builder_shipment(json_object *spec);

/* plan/plan_server.c: the node whose volume has the notes. */
const char *server_database_node(json_object *spec);

/* encode.c: 32 digits that stand for the text in this deployment. NULL for NULL, and without memory. */
const char *encode_fingerprint(const struct swarm *swarm, const char *text);
/* The same in every deployment. */
const char *encode_digest(struct memories_call *call, const char *text);

#endif
