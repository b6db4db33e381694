/*
 * memories/plugin.h - the plugin ABI of memories, version 1.5
 *
 * A provider or topology plugin built against memories 1.x runs on every later 1.x core, unchanged and
 * un-recompiled. What keeps that promise:
 *   - the head of struct memories_plugin_descriptor never changes;
 *   - slots and fields are only ever appended, and each struct that crosses begins with its own size;
 *   - documents cross as JSON text, so no library's types are part of the ABI;
 *   - a plugin links neither the core nor the core's libraries: services come in struct memories_host.
 *
 * Ownership, once for all slots: what a slot receives is borrowed for the length of the call; what it gives back goes
 * through a host function, which copies. What a host function returns belongs to the host and lives until the slot
 * returns. Neither side ever frees the other's memory.
 *
 * Text is UTF-8 and NUL-terminated. Times are milliseconds. Sizes in documents carry their unit in the key's name.
 *
 * docs/sdk/plugins.md explains how to write a plugin; memories-provider(3), memories-topology(3) and memories-host(3) are
 * the reference; docs/sdk/documents.md describes every JSON document named here.
 */
#ifndef MEMORIES_PLUGIN_H
#define MEMORIES_PLUGIN_H

#include <stddef.h>
#include <stdint.h>

/* These enclose the declarations of each header, for C++. */
#ifdef __cplusplus
#define MEMORIES_BEGIN_DECLS extern "C" {
#define MEMORIES_END_DECLS }
#else
#define MEMORIES_BEGIN_DECLS
#define MEMORIES_END_DECLS
#endif

MEMORIES_BEGIN_DECLS

/* The plugin ABI of this header. */
#define MEMORIES_ABI_MAJOR 1u
#define MEMORIES_ABI_MINOR 5u

/* The first four bytes of every descriptor. */
#define MEMORIES_PLUGIN_MAGIC 0x4d454d50u

/* What a plugin is. */
#define MEMORIES_PLUGIN_PROVIDER 1u
#define MEMORIES_PLUGIN_TOPOLOGY 2u

/* How the core may call the plugin. Serialised: one call at a time, from any thread. Concurrent: any number of calls at
 * the same time, except during init. */
#define MEMORIES_THREADS_SERIALISED 0u
#define MEMORIES_THREADS_CONCURRENT 1u

/*
 * Return codes. A slot returns 0 or one of these. A slot that returns a negative code has told the reason through
 * memories_host.fail; without that, the core reports a defect of the plugin.
 * The code decides what the core does: THROTTLED, TRANSIENT and TIMEOUT are tried again with the same token, CAPACITY
 * with a new one; everything else fails at once.
 */
#define MEMORIES_OK 0
#define MEMORIES_FAILED (-1)       /* none of the codes below */
#define MEMORIES_INVALID (-2)      /* the configuration asks for something that is not possible */
#define MEMORIES_NOT_FOUND (-3)    /* something with this name does not exist */
#define MEMORIES_BUSY (-4)         /* another process works on the deployment */
#define MEMORIES_CANCELLED (-5)    /* the caller has asked to stop */
#define MEMORIES_CONFLICT (-6)     /* it exists already, or its state does not allow this */
#define MEMORIES_DENIED (-7)       /* credentials missing or refused, permission missing */
#define MEMORIES_QUOTA (-8)        /* a limit of the account */
#define MEMORIES_CAPACITY (-9)     /* the provider has no such machine here now */
#define MEMORIES_THROTTLED (-10)   /* the service asks for fewer requests */
#define MEMORIES_TRANSIENT (-11)   /* may work when it is tried again */
#define MEMORIES_TIMEOUT (-12)     /* a time limit has passed */
#define MEMORIES_UNSUPPORTED (-13) /* this plugin or machine can't do that */
#define MEMORIES_NO_MEMORY (-14)
#define MEMORIES_INTERNAL (-15)    /* a defect in memories or in a plugin */

/* The state of one resource, as a provider's answer to create, read, update, destroy and power. */
#define MEMORIES_STATE_ABSENT 0u   /* it does not exist (any more) */
#define MEMORIES_STATE_PENDING 1u  /* being created or changed: the core asks again with read */
#define MEMORIES_STATE_READY 2u    /* exists and, where that applies, runs */
#define MEMORIES_STATE_STOPPED 3u  /* exists, switched off */
#define MEMORIES_STATE_BROKEN 4u   /* exists but will not become ready: it is replaced */
/* Since 1.2, only in answers of read: the state can't be found out now, for example because a part of the cloud does
 * not answer. The core keeps the resource as it is on record. */
#define MEMORIES_STATE_UNKNOWN 5u

/* What a failed creation may have left: memories_error_detail.effect. The core looks for objects in doubt by their
 * tags, and does not count a deployment as deleted before they were seen, or can't be hidden any longer. */
#define MEMORIES_EFFECT_NONE 0u    /* nothing */
/* The object may exist, because there was no answer. The core tries again with the same token. */
#define MEMORIES_EFFECT_UNKNOWN 1u
/* An earlier try may have created an object that is not shown. The core tries again with a new token. */
#define MEMORIES_EFFECT_HIDDEN 2u
/* Since 1.3, from read: the creation that was accepted has failed, and has left nothing. If it needs an object that is
 * new, the core tries again with a new token. */
#define MEMORIES_EFFECT_REFUSED 3u

/* Levels of memories_host.log. */
#define MEMORIES_LOG_ERROR 3
#define MEMORIES_LOG_WARNING 4
#define MEMORIES_LOG_INFO 6
#define MEMORIES_LOG_DEBUG 7

/* One call from the core into a plugin: the plugin passes it to the functions of the host. Its content is private. It
 * is valid until the slot returns; until then other threads of the plugin may use it too. */
struct memories_call;

/* An error for memories_host.fail or memories_host.operation_failed. Unknown texts are NULL, unknown numbers 0. */
struct memories_error_detail {
    uint32_t size;           /* sizeof(struct memories_error_detail) */
    int32_t code;            /* one of the return codes */
    int32_t http_status;     /* the HTTP status of the service's answer */
    /* With THROTTLED, TRANSIENT or TIMEOUT: the core waits this long before it tries again, and then goes on trying
     * until the type's timeout_s. */
    uint32_t retry_after_ms;
    const char *message;     /* one sentence without a full stop that says what failed, and why */
    const char *where;       /* a config path ("config.network.cidr"), resource key, node or file */
    const char *cause;       /* the message of the service or system */
    const char *request_id;  /* the service's id for the failed request */
    const char *hint;        /* what to do next */
    uint32_t effect;         /* since 1.2, for a creation: MEMORIES_EFFECT_… */
    uint32_t reserved;       /* 0 */
};

/* One resource in a batch. create gets inputs and token; read gets outputs; update gets the wanted inputs and the
 * recorded outputs; destroy and power get outputs. If there are no outputs yet, because the answer to create was lost,
 * read and destroy get inputs and token instead. When read is asked about an operation that is not finished, it gets
 * the inputs as well. */
struct memories_operation {
    uint32_t size;       /* sizeof(struct memories_operation) as the core knows it */
    uint32_t generation; /* a number that grows each time the resource is replaced */
    uint32_t attempt;    /* the number of this try, from 1; if it is more than 1, an earlier process may have tried */
    /* In power: 1 to switch on, 0 to switch off; in create, and in read of an operation that is not finished: the
     * wanted power state. */
    uint32_t power_on;
    const char *key;     /* the resource's key within its deployment: "node/node1" */
    const char *type;    /* the resource's type: "local.node" */
    const char *token;   /* two requests with the same token must not create two objects */
    /* JSON object with outputs in place of references; in power the recorded inputs (since 1.2); NULL if there are
     * none. */
    const char *inputs;
    const char *outputs; /* JSON object from earlier answers; NULL if there is none */
};

/* One HTTP request, see memories_host.http. */
struct memories_http_request {
    uint32_t size;               /* sizeof(struct memories_http_request) */
    uint32_t timeout_ms;         /* time limit for the whole request; 0: the core's default (30 s) */
    uint32_t max_response_bytes; /* a longer answer is an error; 0: 16 MiB */
    uint32_t body_bytes;         /* length of body */
    const char *method;         /* "GET", "POST", … */
    /* https://name:port/path. Since 1.4 also tcp://ADDRESS:PORT, for any protocol: the core connects, and closes its
     * half of the connection. The status is 200 if the program then sends something or closes the other half. */
    const char *url;
    const char *const *headers; /* "Name: value", the last element is NULL; or NULL */
    const char *body;        /* NULL if there is none */
    /* IP address (or "IP:port") to connect to in place of the URL's host; TLS still checks the URL's name. */
    const char *connect_to;
    /* NULL: the system's certificate authorities, and no client certificate. "deployment": the deployment's own
     * authority and its client certificate, for requests to its nodes. */
    const char *identity;
    const char *unix_socket; /* path of a socket to connect to in place of an address */
    /* Since 1.2: gets the body of an answer with status 200 piece by piece, whatever its length is; the response then
     * has no body. If it returns non-zero, the transfer ends. It is called from a thread of the host, during the call
     * of memories_host.http. timeout_ms is then the longest time without any data. An isolated plugin gets the body in
     * one piece of up to max_response_bytes. NULL: not used. */
    int32_t (*on_body)(void *user_data, const char *bytes, size_t count);
    void *user_data; /* passed to on_body and next_body */
    /* Since 1.2: gives the request's body piece by piece, whatever its length is, in place of `body`. It writes up to
     * `room` bytes and returns their number. 0: this was all; negative: the request is stopped. It is called like
     * on_body, and timeout_ms has the same meaning. The body of an isolated plugin is sent in one piece of up to 256
     * MiB. NULL: not used. */
    int64_t (*next_body)(void *user_data, char *bytes, size_t room);
};

/* The answer to a request. status 0: there was no HTTP answer, and `error` says why. */
struct memories_http_response {
    uint32_t size;       /* sizeof(struct memories_http_response) as the core knows it */
    int32_t status;      /* the HTTP status, or 0 */
    uint32_t body_bytes; /* length of body */
    int32_t error_code;  /* 0 or a return code: TIMEOUT, TRANSIENT (unreachable, reset), DENIED (TLS), … */
    const char *body;    /* ends with a NUL after body_bytes */
    const char *error;   /* if status is 0: why there was no answer */
    const char *request_id; /* the service's id for the request, such as x-amzn-requestid; or NULL */
    const char *const *headers; /* "name: value" with names in lower case, the last element is NULL */
    uint32_t sent;     /* since 1.2: 1 if the request, or a part of it, was sent */
    uint32_t reserved; /* 0 */
};

/* Since 1.3. One command, see memories_host.run. */
struct memories_command {
    uint32_t size;             /* sizeof(struct memories_command) */
    uint32_t timeout_ms;       /* time limit from its start, with the login; 0: 30 s */
    uint32_t max_output_bytes; /* a longer standard output is an error; 0: 1 MiB */
    uint32_t input_bytes;      /* length of input */
    /* For topologies: the name of a node of the request, on which it runs like a command of `memories exec`. NULL: it
     * is a child of this process, with the user's environment. */
    const char *node;
    /* The program and its arguments; the last element is NULL. No shell interprets them. Other users of the machine can
     * see them, so secrets belong in `input`. */
    const char *const *words;
    const char *input;   /* its standard input, which is in no trace and on no disk; NULL: it is empty */
    const char *service; /* with `node`: the service of its bootstrap whose variables it gets; or NULL */
    /* Since 1.5: gets its standard output piece by piece, whatever its length is; the result then has no output. If it
     * returns non-zero, the command is ended. It is called during the call of memories_host.run. An isolated plugin
     * gets the output in one piece of up to max_output_bytes. An older core ignores it. NULL: not used. */
    int32_t (*on_output)(void *user_data, const char *bytes, size_t count);
    void *user_data; /* passed to on_output */
};

/* Since 1.3. How a command has ended. It has succeeded if exit_code is 0. */
struct memories_command_result {
    uint32_t size;     /* sizeof(struct memories_command_result) as the core knows it */
    int32_t exit_code; /* -1: it has none, and `error` says why */
    /* 0 if it has an exit code. Otherwise TIMEOUT, TRANSIENT (the node is off or unreachable), DENIED (the login),
     * NOT_FOUND (node, service or local program), UNSUPPORTED (no way in), FAILED, or any code of `enter`. */
    int32_t error_code;
    /* 1 if it is known to have started. With 0 it may have run all the same, if a connection was lost. */
    uint32_t reached;
    uint32_t output_bytes; /* length of output */
    uint32_t reserved;     /* 0 */
    const char *output;    /* its standard output, with a NUL after output_bytes; never NULL */
    const char *messages;  /* the last 4 KiB of its standard error; never NULL */
    const char *error;     /* if exit_code is -1: why */
};

/* The services of the core. init gets this table, which is valid as long as the process. Fields are only added at the
 * end: a plugin that uses a field later than 1.0 first checks `size` (MEMORIES_HAS), or says so with abi_minor_needed.
 */
struct memories_host {
    uint32_t size;      /* sizeof(struct memories_host) as the core knows it */
    uint32_t abi_minor; /* the minor version of the core that is running */

    /* Memory that is valid until the slot returns. It is zeroed, and the plugin never frees it. NULL without memory. */
    void *(*allocate)(struct memories_call *call, size_t bytes);

    /* A line for the operator. It must not contain secrets. */
    void (*log)(struct memories_call *call, int32_t level, const char *text);

    /* Says why the slot is about to fail. Returns detail->code, so that `return host->fail(call, &detail);` is
     * possible. Only the first error of a call counts. */
    int32_t (*fail)(struct memories_call *call, const struct memories_error_detail *detail);

    /* 1 if the caller has asked to stop: then return MEMORIES_CANCELLED at the next safe point. */
    int32_t (*cancelled)(struct memories_call *call);

    /* Milliseconds since 1970 (UTC), and of a clock that never jumps. */
    int64_t (*now_ms)(struct memories_call *call);
    int64_t (*monotonic_ms)(struct memories_call *call);

    /* The value of a secret to which the spec refers ("secret:node/node1/key"). To be called just before it is used.
     * NULL if there is no such secret; the error is reported already. *bytes may be NULL. */
    const char *(*secret)(struct memories_call *call, const char *reference, size_t *bytes);

    /* Sends all requests at the same time, and returns when each has been answered or has failed. After 0 no
     * responses[i] is NULL. Returns an error only if nothing could be sent, or the call was cancelled
     * (MEMORIES_CANCELLED). It does not try again: if the slot returns TRANSIENT or THROTTLED, the core repeats the
     * whole slot. */
    int32_t (*http)(struct memories_call *call, const struct memories_http_request *const *requests, size_t count,
                    const struct memories_http_response **responses);

    /* Returns the slot's JSON document. A second call replaces the first document. */
    int32_t (*result)(struct memories_call *call, const char *json);

    /* Sends a piece of a long answer, such as logs. Non-zero: stop, the listener wants no more. */
    int32_t (*stream)(struct memories_call *call, const char *node, const char *bytes, size_t count);

    /* For batches: the answer for operations[index]. outputs: JSON object, or NULL to keep the recorded one.
     * poll_after_ms: after PENDING, when to ask again. */
    int32_t (*operation_result)(struct memories_call *call, size_t index, uint32_t state, const char *outputs,
                                uint32_t poll_after_ms);
    /* For batches: operations[index] has failed. */
    int32_t (*operation_failed)(struct memories_call *call, size_t index, const struct memories_error_detail *detail);

    /* What is being done for operations[index] now, for people. */
    void (*progress)(struct memories_call *call, size_t index, const char *text);

    /* Since 1.2. Frees `first`, which came from allocate, and everything that the functions above have returned in this
     * call after it. It is for slots that run for days, such as logs with "follow". No other thread may use this
     * memory. */
    void (*release)(struct memories_call *call, const void *first);

    /* Since 1.3. Runs the commands side by side, and returns when each has ended or failed. After 0 no results[i] is
     * NULL. Returns an error, which is reported already, only if nothing could be run, or the call was cancelled
     * (MEMORIES_CANCELLED). It does not try again. Pure slots may not call it. */
    int32_t (*run)(struct memories_call *call, const struct memories_command *const *commands, size_t count,
                   const struct memories_command_result **results);
};

/* Whether the struct of this type at `pointer` is new enough to have `field`. */
#define MEMORIES_HAS(pointer, type, field) \
    ((pointer)->size >= offsetof(struct type, field) + sizeof((pointer)->field))

/* The slots of a provider. R: required; o: optional, with what does not work without it. An instance is opened for one
 * deployment. Several threads call its slots at the same time only with MEMORIES_THREADS_CONCURRENT. */
struct memories_provider_ops {
    uint32_t size;     /* sizeof(struct memories_provider_ops) */
    uint32_t reserved; /* 0 */

    /* o  Called once, before all other slots. */
    int32_t (*init)(const struct memories_host *host, struct memories_call *call);

    /* R  Result: the provider's description, with the schema for its part of the configuration, its types of resources,
     *    and what it can do. Pure. */
    int32_t (*describe)(struct memories_call *call);

    /* R  Opens an instance. request: {"version", "deployment", "state_dir", "config", …}. */
    int32_t (*open)(struct memories_call *call, const char *request, void **instance);
    /* R  Closes the instance. */
    void (*close)(void *instance);

    /* o  Called before anything is changed: checks credentials, sizes and quota, and chooses addresses and zones if the
     *    spec has none. It only reads. request: {"spec", "choices": earlier ones or null}. Result: {"choices",
     *    "notes"}. */
    int32_t (*prepare)(void *instance, struct memories_call *call, const char *request);

    /* R  Turns the spec into resources. Pure: the same request gives the same result, and there is no I/O. request:
     *    {"spec", "choices"}. */
    int32_t (*lower)(void *instance, struct memories_call *call, const char *request);

    /* R  All operations of a batch have the same type. Each is answered by operation_result or operation_failed. If a
     *    token was used before, the answer is the object that it created then. */
    int32_t (*create)(void *instance, struct memories_call *call, const struct memories_operation *const *operations,
                      size_t count);
    /* R  The present state. If an operation has no outputs, the object is found by deployment, key and token; if the
     *    token is empty, because the deployment's record is lost, by deployment and key. An operation with both inputs
     *    and outputs is not finished: its next step may be done here, because only one process at a time asks. */
    int32_t (*read)(void *instance, struct memories_call *call, const struct memories_operation *const *operations,
                    size_t count);
    /* o  Changes objects in place. Without it every change replaces the object. */
    int32_t (*update)(void *instance, struct memories_call *call, const struct memories_operation *const *operations,
                      size_t count);
    /* R  Deletes objects. If an object does not exist any more, the answer is ABSENT. If the operation had no outputs,
     *    outputs in the answer say that the object was found: then its creation is not in doubt any more. */
    int32_t (*destroy)(void *instance, struct memories_call *call, const struct memories_operation *const *operations,
                       size_t count);
    /* o  Switches machines on or off. They keep their data and identity. Without it there is no stop and start. */
    int32_t (*power)(void *instance, struct memories_call *call, const struct memories_operation *const *operations,
                     size_t count);

    /* o  Finds all objects of a deployment (request: {"deployment": id}), or of all deployments (null), without any
     *    record. Result: {"resources": […], "choices": those that prepare has made for this deployment, as far as they
     *    can be seen}. If the request has "resources", the result also has {"changed", "secrets"} of them
     *    (docs/sdk/documents.md). Without it, or without choices, a lost store can't be recovered. */
    int32_t (*discover)(void *instance, struct memories_call *call, const char *request);

    /* o  Measurements of the nodes. request: {"metrics", "start_ms", "end_ms", "period_s", "resources"}. Result:
     *    {"metrics": {name: [points]}}. */
    int32_t (*metrics)(void *instance, struct memories_call *call, const char *request);

    /* o  Sends the text of logs. request: {"node" or null, "lines", "follow", "resources"}; since 1.2 it has more
     *    members if the description has "log_timestamps" (docs/sdk/documents.md). */
    int32_t (*logs)(void *instance, struct memories_call *call, const char *request);

    /* o  Since 1.1. Whether the provider can work from this machine: which account it uses, in which place, and what is
     *    missing. It only reads, and names no secrets. request: {}. Result: {"checks": [{"name", "status": "ok" |
     *    "warning" | "failed", "text", "hint"}]}; the checks that were made count even if the slot then fails. Without
     *    it there is no `memories doctor`. */
    int32_t (*doctor)(void *instance, struct memories_call *call, const char *request);

    /* o  Since 1.1. How many calls of the service's API a new deployment takes if all goes well. It sends no requests.
     *    request: {"choices", "operations": [{"operation", "key", "type", "inputs" as lowered}]}; the instance has just
     *    answered prepare. Since 1.2 also for changes, if the description says so (docs/sdk/documents.md). Result:
     *    {"calls": [{"step", "action", "count"}], "more"}. Without it `memories plan --calls` is refused. */
    int32_t (*estimate)(void *instance, struct memories_call *call, const char *request);

    /* o  Since 1.2. The state of the programs on the nodes, from the service that keeps them running. It only reads,
     *    and only what costs nothing. request: {"lines", "resources"}. Result: {"programs": [{"node", "name", "state",
     *    "exit", "restarts", "short_runs", "up_ms", "last_lines"}]} (docs/sdk/documents.md). Without it, only a topology
     *    that asks the program itself notices that it keeps ending. */
    int32_t (*programs)(void *instance, struct memories_call *call, const char *request);

    /* o  Since 1.2. The command that runs a program on a node from this machine. request: {"resource": the node's,
     *    "command": [words], "terminal"}. Result: {"command": [words]}; its input, output and exit code are the
     *    program's. The slot itself runs nothing. Without it there is no `memories exec`. */
    int32_t (*enter)(void *instance, struct memories_call *call, const char *request);

    /* o  Since 1.2. Removes the nodes' keys and passwords from what the service shows of its machines. The nodes have their
     *    files, and have to boot without them from now on. Is called for nodes whose output "holds_secrets" is true, as soon as
     *    the topology says that they work. Operations have the inputs and outputs on record; each is answered as in update.
     *    Without it: the service goes on showing the secrets. */
    int32_t (*forget_secrets)(void *instance, struct memories_call *call,
                              const struct memories_operation *const *operations, size_t count);

    /* o  Since 1.3. Creates, reads, lists and deletes objects at an address whose scheme the description has in
     *    "schemes". The instance was opened with that "place", and for no deployment. request: {"operations",
     *    "timeout_ms"}. Result: {"results"}, one for each (docs/sdk/documents.md). Without it the provider keeps neither
     *    shared state nor backups. */
    int32_t (*objects)(void *instance, struct memories_call *call, const char *request);

    /* o  Since 1.4. The command through which all requests of the core and of topologies reach a node, so that none of
     *    its ports has to be open to this machine. Request and result are those of `enter`, whose function may serve
     *    here too, but the program needs no privileges. An empty "command": this node is reached directly. Without it
     *    this machine connects to the nodes' addresses. */
    int32_t (*tunnel)(void *instance, struct memories_call *call, const char *request);
};

/* A topology. It keeps nothing between calls: what it needs is in the request. */
struct memories_topology_ops {
    uint32_t size;     /* sizeof(struct memories_topology_ops) */
    uint32_t reserved; /* 0 */

    /* o  Called once, before all other slots. */
    int32_t (*init)(const struct memories_host *host, struct memories_call *call);

    /* R  Result: {"summary", "schema": …}. Pure. */
    int32_t (*describe)(struct memories_call *call);

    /* R  Turns the configuration into a spec. Pure: the same request gives the same result, and there is no I/O.
     *    request: {"deployment", "config"}. */
    int32_t (*plan)(struct memories_call *call, const char *request);

    /* o  Called when the nodes run, until they work as a whole. It does one step, and never takes longer than one round
     *    of requests. request: {"deployment", "spec", "nodes", "reason", "elapsed_ms", "waiting_for" and "waiting_ms":
     *    the last answer's message, and for how long it has been the same}. Result: {"done": false, "message",
     *    "poll_after_ms"}, and the core calls again, or {"done": true, "result": {the fields that deploy returns}}. */
    int32_t (*converge)(struct memories_call *call, const char *request);

    /* o  The present state of the whole. Result: {"status", "members": […], …}. */
    int32_t (*status)(struct memories_call *call, const char *request);

    /* ---- since 1.1 ---- */

    /* o  Called until nodes can be deleted or replaced: the other nodes take over their tasks, and forget them. It does
     *    one step. request: as for converge, with the leaving nodes also in "nodes", and "leaving": [names]. Result:
     *    {"done", "released": [names that may be deleted now], "message", "poll_after_ms"}. With "check": true it
     *    changes nothing, and only fails if these nodes can't leave. Without it nodes are deleted at once. */
    int32_t (*release)(struct memories_call *call, const char *request);

    /* o  Since 1.2. Sends the logs of the services that the topology runs on its nodes. request: as for status, with
     *    the nodes that are asked for in "nodes", "lines", and the "cursor" of the last answer. Result: {"cursor":
     *    {name: anything}}, with which the next call goes on. Without it there are only the provider's logs. */
    int32_t (*service_logs)(struct memories_call *call, const char *request);

    /* o  Since 1.2. Sends the deployment's data as one file, in a format of the topology. It changes nothing. request:
     *    as for status. Result: what people should know about the data, such as {"revision"}. */
    int32_t (*backup)(struct memories_call *call, const char *request);

    /* o  Since 1.2. Makes the data of each node from such a file, beside its present data: the core replaces them while
     *    the nodes are off. request: as for status, with "file": its path, "token": another one for each restoration,
     *    "targets": {node: {place as in the spec's "data": path that does not exist yet}}. Without both slots there are
     *    no backups. */
    int32_t (*restore)(struct memories_call *call, const char *request);

    /* o  Since 1.3. Does one step of an action that the description has in "actions". request: as for converge, with
     *    "action", its checked "arguments", and "token": another one each time that a user asks for an action, and the
     *    same one when it is resumed. Result: as of converge. Any step may be asked for again after a crash. Without it
     *    there is no `memories action`. */
    int32_t (*act)(struct memories_call *call, const char *request);
};

/* What a plugin's query function returns: static, never freed. */
struct memories_plugin_descriptor {
    /* These fields never change, and are read before all others. */
    uint32_t magic;            /* MEMORIES_PLUGIN_MAGIC */
    uint32_t abi_major;        /* MEMORIES_ABI_MAJOR it was built against */
    uint32_t abi_minor;        /* MEMORIES_ABI_MINOR it was built against */
    uint32_t abi_minor_needed; /* the oldest minor of a core that it runs on */
    uint32_t kind;             /* MEMORIES_PLUGIN_PROVIDER or _TOPOLOGY */
    uint32_t descriptor_size;  /* sizeof(struct memories_plugin_descriptor) */
    uint32_t ops_size;         /* sizeof of the ops struct */
    uint32_t reserved;         /* 0 */
    /* Since 1.0. */
    const char *name;     /* [a-z][a-z0-9_]{0,30}, equal to the file's: provider-NAME.so, topology-NAME.so */
    const char *version;  /* the plugin's own */
    const char *licence;  /* SPDX expression */
    const char *homepage; /* may be NULL */
    uint32_t thread_model; /* MEMORIES_THREADS_… */
    uint32_t flags;        /* 0 */
    const void *ops;       /* struct memories_provider_ops or memories_topology_ops */
};

/* The entry point, the one symbol that a plugin shows: KIND_NAME_LTX_memories_plugin_query. */
typedef const struct memories_plugin_descriptor *memories_plugin_query_fn(void);

/* For the macros below: symbols that are visible outside of the plugin, and texts that tools find in the file. */
#if defined(__GNUC__)
#define MEMORIES_PLUGIN_EXPORT __attribute__((visibility("default")))
#define MEMORIES_PLUGIN_SECTION __attribute__((used, section(".memories.plugin")))
#else
#define MEMORIES_PLUGIN_EXPORT
#define MEMORIES_PLUGIN_SECTION
#endif

/* The entry point is found by its name, which C++ must not decorate. */
#ifdef __cplusplus
#define MEMORIES_PLUGIN_LINKAGE extern "C"
#else
#define MEMORIES_PLUGIN_LINKAGE
#endif

/* The value of a macro as text. */
#define MEMORIES_STRINGIFY_(x) #x
#define MEMORIES_STRINGIFY(x) MEMORIES_STRINGIFY_(x)

/* The block by which a tool recognises a plugin without running it: lines of key=value after the marker, and an empty
 * line at the end. */
#define MEMORIES_PLUGIN_MARKER "@(#)memories-plugin\n"

/* The block by which a tool shows a plugin's description, with its configuration schema, without running the plugin: JSON
 * after the marker, up to the NUL. */
#define MEMORIES_DESCRIPTION_MARKER "@(#)memories-description\n"

/*
 * Emits that block, and `name_` as a pointer to its text, so that tools and the slot `describe` say the same. Optional.
 * At file scope, once:
 *
 *     MEMORIES_PLUGIN_DESCRIPTION(example_description, "{\"version\": 1, \"summary\": \"an example\", \"schema\": {}}")
 *
 * and then, in describe: return host->result(call, example_description);
 */
#define MEMORIES_PLUGIN_DESCRIPTION(name_, text_)                                                                      \
    MEMORIES_PLUGIN_SECTION static const char name_##_block[] = MEMORIES_DESCRIPTION_MARKER text_;                     \
    static const char *const name_ = name_##_block + sizeof MEMORIES_DESCRIPTION_MARKER - 1;

/*
 * Emits the metadata block, the descriptor and the entry point. At file scope, once:
 *
 *     MEMORIES_PLUGIN(provider, example, "1.0.0", "Apache-2.0", "https://example.org/", MEMORIES_THREADS_SERIALISED, 0,
 *                     &example_ops, sizeof example_ops)
 *
 * kind_: provider or topology; name_: the plugin's name, unquoted; needs_: the oldest core minor it runs on, digits alone
 * or a macro that stands for them.
 */
#define MEMORIES_PLUGIN(kind_, name_, version_, licence_, homepage_, threads_, needs_, ops_, ops_size_)                \
    MEMORIES_PLUGIN_SECTION static const char memories_metadata_##kind_##_##name_[] =                                  \
        MEMORIES_PLUGIN_MARKER "kind=" #kind_ "\nname=" #name_ "\nversion=" version_ "\nlicence=" licence_             \
                               "\nabi=1." MEMORIES_ABI_MINOR_TEXT "\nneeds=1." MEMORIES_STRINGIFY(needs_) "\n\n";      \
    static const struct memories_plugin_descriptor memories_descriptor_##kind_##_##name_ = {                           \
        MEMORIES_PLUGIN_MAGIC,                                                                                         \
        MEMORIES_ABI_MAJOR,                                                                                            \
        MEMORIES_ABI_MINOR,                                                                                            \
        needs_,                                                                                                        \
        MEMORIES_KIND_##kind_,                                                                                         \
        (uint32_t)sizeof(struct memories_plugin_descriptor),                                                           \
        (uint32_t)(ops_size_),                                                                                         \
        0,                                                                                                             \
        #name_,                                                                                                        \
        version_,                                                                                                      \
        licence_,                                                                                                      \
        homepage_,                                                                                                     \
        threads_,                                                                                                      \
        0,                                                                                                             \
        ops_};                                                                                                         \
    MEMORIES_PLUGIN_LINKAGE MEMORIES_PLUGIN_EXPORT const struct memories_plugin_descriptor                             \
        *kind_##_##name_##_LTX_memories_plugin_query(void);                                                            \
    MEMORIES_PLUGIN_LINKAGE MEMORIES_PLUGIN_EXPORT const struct memories_plugin_descriptor                             \
        *kind_##_##name_##_LTX_memories_plugin_query(void)                                                             \
    {                                                                                                                  \
        return &memories_descriptor_##kind_##_##name_;                                                                 \
    }

/* For MEMORIES_PLUGIN. */
#define MEMORIES_ABI_MINOR_TEXT "5"
#define MEMORIES_KIND_provider MEMORIES_PLUGIN_PROVIDER
#define MEMORIES_KIND_topology MEMORIES_PLUGIN_TOPOLOGY

MEMORIES_END_DECLS

#endif
