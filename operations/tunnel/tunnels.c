/* tunnels.c - leads requests to a deployment's nodes through logins, see tunnels.h */
#include "operations/tunnel/tunnels.h"

#include <sys/eventfd.h>

#include "common/base/array.h"
#include "common/base/clock.h"
#include "common/base/condition.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/tunnel/proxy.h"

#define CANCEL_LOOK_MS 50
#define EXPECTED_NODES_MAX 16 /* of more, a command may ask only a few */

/* the text of node/scripts/relay.py */
extern const char script_relay[];

static struct tunnels *tunnels_of(struct http_router *router)
{
    return (struct tunnels *)router;
}

static struct tunnel *find_tunnel(const struct tunnels *tunnels, const char *address)
{
    int64_t index = address ? json_get_int(tunnels->by_address, address, -1) : -1;
    return index < 0 ? NULL : tunnels->list[index];
}

json_object *tunnels_relay_words(void)
{
    static const char *const relay[] = { "python3", "-I", "-S", "-c", script_relay };
    AUTO_JSON json_object *words = json_object_new_array();
    for (size_t i = 0; i < ARRAY_COUNT(relay); i++)
        if (json_add_string(words, relay[i]))
            return NULL;
    return STEAL(words);
}

/* ---- The router ---- */

/* The lock is given up meanwhile, since the provider may take its time. */
static int ask_for_command(struct tunnels *tunnels, struct tunnel *tunnel, memories_error **error)
{
    AUTO_JSON json_object *node = json_tokener_parse(tunnel->node), *words = tunnels_relay_words();
    if (!node || !words)
        return error_no_memory(error);
    pthread_mutex_unlock(&tunnels->lock);
    json_object *way = tunnels->command_of(node, words, tunnels->user_data, error);
    pthread_mutex_lock(&tunnels->lock);
    if (!way)
        return MEMORIES_FAILED;
    json_replace(&tunnel->way, way);
    return 0;
}

static bool has_command(const struct tunnel *tunnel)
{
    return json_count(json_get(tunnel->way, "command"));
}

/* Afterwards the thread runs, if the node has a command. */
static int set_up(struct tunnels *tunnels, struct tunnel *tunnel, memories_error **error)
{
    int failed = tunnel->way ? 0 : ask_for_command(tunnels, tunnel, error);
    return failed || !has_command(tunnel) || tunnels->is_serving ? failed : proxy_start(tunnels, error);
}

/* What fails here fails again at the first request. */
void tunnels_expect_requests(struct tunnels *tunnels)
{
    LOCK_SCOPE(&tunnels->lock);
    for (size_t i = 0; i < tunnels->count && tunnels->count <= EXPECTED_NODES_MAX; i++)
        if (tunnels->list[i]->is_ready && !set_up(tunnels, tunnels->list[i], NULL) &&
            json_get(tunnels->list[i]->way, "shared_socket"))
            tunnels->list[i]->expected_ms = clock_monotonic_ms();
    if (tunnels->is_serving)
        eventfd_write(tunnels->waker, 1);
}

static int choose(struct http_router *router, const char *address, enum http_manner manner, char **proxy,
                  memories_error **error)
{
    struct tunnels *tunnels = tunnels_of(router);
    LOCK_SCOPE(&tunnels->lock);
    struct tunnel *tunnel = find_tunnel(tunnels, address);
    int failed = tunnel ? set_up(tunnels, tunnel, error) : 0;
    if (!failed && tunnel && has_command(tunnel)) {
        *proxy = text_format("socks4a://%s-%zu-%d@127.0.0.1:%d", tunnels->password, tunnel->index, (int)manner,
                             tunnels->port);
        failed = *proxy ? 0 : error_no_memory(error);
        tunnel->is_reserved = !tunnel->channel_count;
        if ((tunnel->is_wanted = link_may_start(&tunnel->link)))
            eventfd_write(tunnels->waker, 1);
    }
    return failed;
}

static void await(struct http_router *router, const char *address, const atomic_int *cancel)
{
    struct tunnels *tunnels = tunnels_of(router);
    LOCK_SCOPE(&tunnels->lock);
    const struct tunnel *tunnel = find_tunnel(tunnels, address);
    while (((tunnel->is_wanted && tunnel_is_likely_up(tunnel)) || tunnel_is_logging_in(tunnel)) &&
           !(cancel && atomic_load(cancel))) {
        condition_wait(&tunnels->settled, &tunnels->lock, CANCEL_LOOK_MS);
    }
}

static const char *problem_of(const struct link *link)
{
    return link->state == LINK_STARTING && !link->problem ? STILL_STARTING : link->problem;
}

static char *explain(struct http_router *router, const char *address, int port, int *error_number)
{
    struct tunnels *tunnels = tunnels_of(router);
    LOCK_SCOPE(&tunnels->lock);
    struct tunnel *tunnel = find_tunnel(tunnels, address);
    const char *reason = problem_of(&tunnel->link);
    tunnel->has_failed = reason;
    if (!reason && port) {
        json_object *refusal = json_get(tunnel->refusals, port_text(port).digits);
        reason = json_get_string(refusal, "reason");
        *error_number = (int)json_get_int(refusal, "errno", 0);
    }
    return reason ? strdup(reason) : NULL;
}

char *tunnels_problem(struct tunnels *tunnels, const char *address)
{
    if (!tunnels)
        return NULL;
    LOCK_SCOPE(&tunnels->lock);
    const struct tunnel *tunnel = find_tunnel(tunnels, address);
    const char *problem = tunnel && tunnel->has_failed ? problem_of(&tunnel->link) : NULL;
    return problem ? strdup(problem) : NULL;
}

struct http_router *tunnels_router(struct tunnels *tunnels)
{
    return tunnels ? &tunnels->router : NULL;
}

/* ---- The nodes ---- */

static struct tunnel *add_tunnel(struct tunnels *tunnels, const char *address, const char *owner)
{
    struct tunnel *tunnel =
        ARRAY_RESERVE(tunnels->list, tunnels->capacity, tunnels->count + 1) ? calloc(1, sizeof *tunnel) : NULL;
    if (!tunnel)
        return NULL;
    tunnel->index = tunnels->count;
    tunnels->list[tunnels->count++] = tunnel;
    bool is_whole = (tunnel->owner = strdup(owner)) && (tunnel->refusals = json_object_new_object());
    return is_whole && !json_set_int(tunnels->by_address, address, (int64_t)tunnel->index) ? tunnel : NULL;
}

static int take_redirects(struct tunnels *tunnels, json_object *redirects)
{
    json_replace(&tunnels->redirects, json_object_new_object());
    int failed = 0;
    json_each(redirects, redirect)
        failed |= json_set_int(tunnels->redirects, port_text((int)json_get_int(redirect, "port", 0)).digits,
                               json_get_int(redirect, "to", 0));
    return failed;
}

static int take_node(struct tunnels *tunnels, json_object *node)
{
    json_object *outputs = json_get(node, "outputs");
    const char *address = json_get_string(outputs, "address"), *inner = json_get_string(outputs, "private_address");
    const char *instance = json_get_string(outputs, "instance_id");
    AUTO_FREE char *text = json_text(node), *addresses = text_format("%s %s", address, inner ? inner : "");
    AUTO_FREE char *owner = text_format("%s %s", json_get_string(node, "name"), instance ? instance : "");
    if (!text || !addresses || !owner)
        return MEMORIES_NO_MEMORY;
    struct tunnel *tunnel = find_tunnel(tunnels, address);
    if ((!tunnel || strcmp(tunnel->owner, owner)) && !(tunnel = add_tunnel(tunnels, address, owner)))
        return MEMORIES_NO_MEMORY;
    free(tunnel->node);
    free(tunnel->addresses);
    tunnel->node = STEAL(text);
    tunnel->addresses = STEAL(addresses);
    tunnel->is_ready = json_says(node, "state", "ready");
    tunnel->is_unseen = json_get_bool(node, "unseen", false);
    return 0;
}

/* A node that leaves may have the address of one that comes, and is later in the list. */
int tunnels_learn(struct tunnels *tunnels, json_object *nodes, json_object *redirects)
{
    LOCK_SCOPE(&tunnels->lock);
    int failed = take_redirects(tunnels, redirects);
    AUTO_JSON json_object *taken = json_object_new_object();
    json_each_while(nodes, node, !failed) {
        const char *address = json_get_string(json_get(node, "outputs"), "address");
        if (address && !json_get(taken, address))
            failed = json_set_bool(taken, address, true) || take_node(tunnels, node);
    }
    return failed;
}

void tunnels_forget_commands(struct tunnels *tunnels)
{
    LOCK_SCOPE(&tunnels->lock);
    for (size_t i = 0; i < tunnels->count; i++)
        json_object_put(STEAL(tunnels->list[i]->way));
}

/* ---- The whole ---- */

struct tunnels *tunnels_new(tunnel_command_fn *command_of, void *user_data)
{
    AUTO_JSON json_object *by_address = json_object_new_object();
    struct tunnels *tunnels = by_address ? malloc(sizeof *tunnels) : NULL;
    if (!tunnels)
        return NULL;
    *tunnels = (struct tunnels){ .router = { choose, await, explain },
                                 .command_of = command_of,
                                 .user_data = user_data,
                                 .by_address = STEAL(by_address) };
    pthread_mutex_init(&tunnels->lock, NULL);
    condition_init(&tunnels->settled);
    return tunnels;
}

void tunnels_free(struct tunnels *tunnels)
{
    if (!tunnels)
        return;
    if (tunnels->is_serving)
        proxy_stop(tunnels);
    for (size_t i = 0; i < tunnels->count; i++) {
        struct tunnel *tunnel = tunnels->list[i];
        link_stop(&tunnel->link, NULL);
        json_object_put(tunnel->way);
        json_object_put(tunnel->refusals);
        free(tunnel->node);
        free(tunnel->addresses);
        free(tunnel->owner);
        free(tunnel);
    }
    free(tunnels->list);
    json_object_put(tunnels->by_address);
    json_object_put(tunnels->redirects);
    pthread_cond_destroy(&tunnels->settled);
    pthread_mutex_destroy(&tunnels->lock);
    free(tunnels);
}
