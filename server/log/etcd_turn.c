/*
 * etcd_turn.c - whose turn it is to embed, see etcd.h
 *
 * It is the turn of the server whose lease ETCD_EMBEDDER has. Nothing but money rests on that: an embedding is right
 * whoever writes it. The key's value names the node, so that a server which has stopped together with etcd, and could
 * not revoke its lease, takes it up again.
 */
#include <inttypes.h>
#include <string.h>

#include "common/base/clock.h"
#include "common/base/json.h"
#include "server/log/etcd.h"

#define REVOKE_TIMEOUT_MS 500 /* a server that stops waits for it */

static int renew(struct etcd *etcd, int64_t lease, bool *is_alive, struct problem *problem)
{
    AUTO_BUFFER struct buffer body = { 0 };
    AUTO_JSON json_object *reply = NULL;
    buffer_printf(&body, "{\"ID\":\"%" PRId64 "\"}", lease);
    int status = etcd_ask(etcd, "/v3/lease/keepalive", &body, &reply, problem);
    *is_alive = etcd_get_number(reply, "TTL") > 0;
    return status;
}

static int claim(struct etcd *etcd, bool *is_mine, struct problem *problem)
{
    AUTO_BUFFER struct buffer grant = { 0 }, body = { 0 };
    AUTO_JSON json_object *granted = NULL, *reply = NULL;
    buffer_printf(&grant, "{\"TTL\":\"%d\"}", TURN_S);
    if (etcd_ask(etcd, "/v3/lease/grant", &grant, &granted, problem))
        return problem->status;
    etcd->lease = etcd_get_number(granted, "ID");
    if (!etcd->lease) /* a key without one would stay for ever */
        return problem_set(problem, 503, "unavailable", "etcd did not grant a lease");
    buffer_add(&body, "{\"compare\":[{\"target\":\"MOD\",\"result\":\"EQUAL\",\"mod_revision\":\"0\",");
    etcd_add_text(&body, "\"key\":", ETCD_EMBEDDER, "");
    buffer_printf(&body, "}],\"success\":[{\"request_put\":{\"lease\":\"%" PRId64 "\",", (int64_t)etcd->lease);
    etcd_add_text(&body, "\"key\":", ETCD_EMBEDDER, ",");
    etcd_add_text(&body, "\"value\":", etcd->node, "}}]}");
    int status = etcd_ask(etcd, "/v3/kv/txn", &body, &reply, problem);
    *is_mine = json_get_bool(reply, "succeeded", false);
    return status;
}

static bool names_this_node(const struct etcd *etcd, json_object *pair)
{
    AUTO_ARENA struct arena arena = { 0 };
    size_t bytes;
    const char *node = etcd_get_bytes(pair, "value", &arena, &bytes);
    return node && bytes && !strcmp(node, etcd->node);
}

int etcd_take_turn(struct log *log, bool *is_mine, struct problem *problem)
{
    struct etcd *etcd = (struct etcd *)log;
    AUTO_BUFFER struct buffer body = { 0 };
    AUTO_JSON json_object *reply = NULL;
    *is_mine = false;
    etcd_add_text(&body, "{\"key\":", ETCD_EMBEDDER, "}");
    if (etcd_check_quota(etcd, true, problem) || etcd_ask(etcd, "/v3/kv/range", &body, &reply, problem))
        return problem->status;
    json_object *pairs = json_get_array(reply, "kvs");
    if (!json_count(pairs))
        return claim(etcd, is_mine, problem);
    json_object *pair = json_object_array_get_idx(pairs, 0);
    int64_t lease = etcd_get_number(pair, "lease");
    if (names_this_node(etcd, pair))
        etcd->lease = lease;
    return lease && lease == etcd->lease ? renew(etcd, lease, is_mine, problem) : 0;
}

/* If this fails, the lease runs out by itself. */
void etcd_end_turn(struct log *log)
{
    struct etcd *etcd = (struct etcd *)log;
    int64_t lease = atomic_exchange(&etcd->lease, 0);
    if (!lease)
        return;
    AUTO_BUFFER struct buffer body = { 0 };
    buffer_printf(&body, "{\"ID\":\"%" PRId64 "\"}", lease);
    AUTO_CALL struct call call = { "/v3/lease/revoke", &body, .deadline_ms = clock_monotonic_ms() + REVOKE_TIMEOUT_MS,
                                   .is_repeatable = true };
    AUTO_JSON json_object *reply = NULL;
    etcd_call(etcd, &call, &reply, &(struct problem){ 0 });
}
