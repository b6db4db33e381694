/*
 * memories/kit/spec.h - how a topology's `plan` builds its spec (docs/sdk/documents.md)
 *
 * A failed allocation is remembered in the struct and told by memories_kit_spec_finish, so that building reads straight
 * on.
 */
#ifndef MEMORIES_KIT_SPEC_H
#define MEMORIES_KIT_SPEC_H

#include <json-c/json.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <memories/kit/call.h>
#include <memories/kit/names.h>

MEMORIES_BEGIN_DECLS

/* A spec that is being built. Its documents and texts are borrowed until memories_kit_spec_release. */
struct memories_kit_spec {
    struct memories_call *call;
    json_object *request, *config;
    const char *deployment;
    json_object *document; /* takes the members that have no function here */
    json_object *nodes;
    int failed; /* memory ran out: spec->failed |= memories_kit_json_set_…(…) */
    /* Private. */
    json_object *warnings;
    const char *subnet;
    bool public_ip, static_ips;
};

/* Parses the request of `plan` and begins the document. Call memories_kit_spec_release afterwards, also after a
 * failure. */
int32_t memories_kit_spec_begin(struct memories_kit_spec *spec, struct memories_call *call, const char *request,
                                const char *topology);
void memories_kit_spec_release(struct memories_kit_spec *spec);
#define MEMORIES_KIT_AUTO_SPEC __attribute__((cleanup(memories_kit_spec_release)))

/* Ports that a topology needs reachable from `source`, "network", a CIDR or MEMORIES_KIT_SPEC_OPERATORS. From outside
 * of the network a port is opened only as long as no rule of the configuration names it: who names a port decides who
 * may reach it. */
struct memories_kit_spec_opening {
    const char *name;
    const char *protocol; /* "tcp" or "udp" */
    const char *source;
    const int *ports;
    size_t port_count;
};
#define MEMORIES_KIT_SPEC_ANYWHERE "0.0.0.0/0"
/* The source of a rule for those who manage the nodes: config.network.operators. Without this key the rule is open to
 * everybody, and spec.operators names it, so that a provider can restrict it to the deploying machine. */
#define MEMORIES_KIT_SPEC_OPERATORS "operators"
/* The source of a rule for the nodes themselves, at their public addresses too. */
#define MEMORIES_KIT_SPEC_NODES "nodes"
/* The port by which a node gets what the core ships to it, such as a gateway. */
#define MEMORIES_KIT_SPEC_RECEIVER_PORT 8437

/* config.network (may be missing) to spec.network. */
int32_t memories_kit_spec_network(struct memories_kit_spec *spec, const struct memories_kit_spec_opening *openings,
                                  size_t count);
/* After that: one more opening. */
void memories_kit_spec_open(struct memories_kit_spec *spec, const struct memories_kit_spec_opening *opening);

/* After memories_kit_spec_network: adds a node with the machine that config and, before it, node_spec (may be NULL) ask
 * for. Returns its bootstrap, an empty object, borrowed; NULL when memory ran out. */
json_object *memories_kit_spec_add_node(struct memories_kit_spec *spec, const char *name, const char *role,
                                        json_object *node_spec);

/* Add to the bootstrap of the node added last, and return the new entry, borrowed; NULL when memory ran out. A package
 * has a command by which it is recognised. A file gets `content` as it is, without specifiers, or the value of a secret
 * such as "secret:token/NAME". A service is always restarted, and has an account of its own; its last word is NULL. */
json_object *memories_kit_spec_add_package(struct memories_kit_spec *spec, const char *name, const char *command);
json_object *memories_kit_spec_add_file(struct memories_kit_spec *spec, const char *path, const char *content);
json_object *memories_kit_spec_add_secret_file(struct memories_kit_spec *spec, const char *path, const char *reference);
json_object *memories_kit_spec_add_service(struct memories_kit_spec *spec, const char *name, const char *const *words);

/* The node added last holds data that is lost with it, at `place`: "%d/etcd". */
void memories_kit_spec_add_data(struct memories_kit_spec *spec, const char *place);

/* The node added last can go on with its data directory on another machine, as after a reboot. So a provider may put
 * that on a disk which outlives the machine. */
void memories_kit_spec_keep_data(struct memories_kit_spec *spec);

/* Clients connect to the node added last: with config.network.static_ips it gets a public address that stays. */
void memories_kit_spec_expect_clients(struct memories_kit_spec *spec);

/* The node added last is a client of nobody: its certificate proves a server alone. */
void memories_kit_spec_limit_certificate(struct memories_kit_spec *spec);

/* The account of a service of a node: `user` of `from` (may be NULL), or else one of its own. */
void memories_kit_spec_set_user(struct memories_kit_spec *spec, json_object *service, json_object *from);

/* The nodes need a network, mounts and processes of their own: they can't be mere processes of one machine. */
void memories_kit_spec_require_isolation(struct memories_kit_spec *spec);

/* Which revision of its bootstraps the topology has to plan: the latest one, unless the request asks for the one that
 * the nodes have. It is noted in the spec. */
int64_t memories_kit_spec_revision(struct memories_kit_spec *spec, int64_t latest);

/* Adds texts to an array. One that is NULL counts as a failed allocation. */
void memories_kit_spec_add_words(struct memories_kit_spec *spec, json_object *array, const char *const *words,
                                 size_t count);
#define MEMORIES_KIT_SPEC_ADD_WORDS(spec, array, ...)                                          \
    do {                                                                                       \
        const char *const memories_kit_words_[] = { __VA_ARGS__ };                             \
        memories_kit_spec_add_words(spec, array, memories_kit_words_,                          \
                                    sizeof memories_kit_words_ / sizeof *memories_kit_words_); \
    } while (0)

/* A line that deploy and validate print. */
void memories_kit_spec_warn(struct memories_kit_spec *spec, const char *format, ...) MEMORIES_PRINTF(2, 3);

/* Adds monitoring and logging as the configuration has them, and gives the document back as the slot's result. */
int32_t memories_kit_spec_finish(struct memories_kit_spec *spec);

#ifndef MEMORIES_KIT_NO_SHORT_NAMES
MEMORIES_KIT_SHORT_NAME(spec_begin);
MEMORIES_KIT_SHORT_NAME(spec_release);
MEMORIES_KIT_SHORT_NAME(spec_network);
MEMORIES_KIT_SHORT_NAME(spec_open);
MEMORIES_KIT_SHORT_NAME(spec_add_node);
MEMORIES_KIT_SHORT_NAME(spec_add_data);
MEMORIES_KIT_SHORT_NAME(spec_keep_data);
MEMORIES_KIT_SHORT_NAME(spec_expect_clients);
MEMORIES_KIT_SHORT_NAME(spec_limit_certificate);
MEMORIES_KIT_SHORT_NAME(spec_set_user);
MEMORIES_KIT_SHORT_NAME(spec_require_isolation);
MEMORIES_KIT_SHORT_NAME(spec_revision);
MEMORIES_KIT_SHORT_NAME(spec_add_words);
MEMORIES_KIT_SHORT_NAME(spec_warn) MEMORIES_PRINTF(2, 3);
MEMORIES_KIT_SHORT_NAME(spec_finish);
#define AUTO_SPEC MEMORIES_KIT_AUTO_SPEC
#define SPEC_ANYWHERE MEMORIES_KIT_SPEC_ANYWHERE
#define SPEC_NODES MEMORIES_KIT_SPEC_NODES
#define SPEC_OPERATORS MEMORIES_KIT_SPEC_OPERATORS
#define SPEC_RECEIVER_PORT MEMORIES_KIT_SPEC_RECEIVER_PORT
#define SPEC_ADD_WORDS MEMORIES_KIT_SPEC_ADD_WORDS
#endif

MEMORIES_END_DECLS

#endif
