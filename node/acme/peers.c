/* peers.c - finds the peers, asks them, and ranks this gateway among them; see peers.h */
#include "node/acme/peers.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "common/base/array.h"
#include "common/base/clock.h"
#include "node/acme/lookup.h"
#include "node/acme/parallel_get.h"

struct peer {
    char address[INET6_ADDRSTRLEN];
    unsigned port;
    enum { PEER_UNASKED, PEER_SILENT, PEER_FOREIGN, PEER_HEARD, PEER_CONTENDER, PEER_SELF } kind;
};

struct peers {
    struct peer *items;
    size_t count;
    bool has_names, is_incomplete;
};

static void add_peer(struct peers *peers, const char *address, unsigned port)
{
    struct peer peer = { .port = port };
    memcpy(peer.address, address, strnlen(address, sizeof peer.address - 1));
    peers->is_incomplete |= !ARRAY_APPEND(peers->items, peers->count, peer);
}

static int compare_peers(const void *left, const void *right)
{
    const struct peer *one = left, *other = right;
    int order = strverscmp(one->address, other->address);
    return order ? order : (int)one->port - (int)other->port;
}

/* The peers' names are private to the deployment, so the system's resolver is asked, not that of the settings. */
static void find_peers(const struct peer_query *query, struct peers *peers)
{
    for (size_t i = 0; i < query->settings->peers.count; i++) {
        struct endpoint endpoint;
        endpoint_parse(query->settings->peers.items[i], &endpoint);
        if (endpoint.family != AF_UNSPEC) {
            add_peer(peers, endpoint.host, endpoint.port);
            continue;
        }
        struct addresses found = { 0 };
        const struct resolver resolver = lookup_system_resolver(query->cancel);
        lookup(&resolver, endpoint.host, ns_t_a, &found);
        peers->has_names = true;
        peers->is_incomplete |= !found.count;
        for (size_t k = 0; k < found.count; k++)
            add_peer(peers, found.items[k], endpoint.port);
    }
    array_sort(peers->items, peers->count, sizeof *peers->items, compare_peers);
}

static bool has_claimed_first(const struct peer_query *query, const struct peer_report *report)
{
    int64_t own_ms = query->record->claimed_ms;
    if (!report->claimed_ms || !own_ms)
        return report->claimed_ms;
    return report->claimed_ms != own_ms ? report->claimed_ms < own_ms : report->sender < query->sender_id;
}

static void take_report(const struct peer_query *query, const struct buffer *text, const char *nonce, struct peer *peer,
                        struct peer_reports *reports)
{
    struct peer_report report;
    if (!peer_report_read(text, query->record, query->settings->peer_key, nonce, &report)) {
        peer->kind = PEER_FOREIGN;
    } else if (report.sender == query->sender_id) {
        peer->kind = PEER_SELF;
    } else {
        peer->kind = report.is_leader ? PEER_CONTENDER : PEER_HEARD;
        reports->is_claimed |= has_claimed_first(query, &report);
        order_state_merge(&reports->orders, &report.orders, clock_now_ms() / 1000);
    }
    order_state_clear(&report.orders);
}

static void ask_some(const struct peer_query *query, struct peer *peers, size_t count, struct peer_reports *reports)
{
    char nonce[32], path[128];
    snprintf(nonce, sizeof nonce, "%08x%08x%08x", arc4random(), arc4random(), arc4random());
    snprintf(path, sizeof path, PEER_REPORT_PATH "%s/%s", query->record->id, nonce);
    AUTO_PARALLEL_GET struct parallel_get get = {
        "localhost", path, RECORD_BYTES_MAX, query->cancel, PARALLEL_GET_TIMEOUT_MS, .count = count
    };
    for (size_t i = 0; i < count; i++)
        get.targets[i] = (struct get_target){ .address = peers[i].address, .port = peers[i].port };
    parallel_get_run(&get);
    for (size_t i = 0; i < count; i++) {
        int status = get.targets[i].is_answered ? get.targets[i].reply.status : 0;
        peers[i].kind = status == 404 ? PEER_FOREIGN : PEER_SILENT;
        if (status == 200)
            take_report(query, &get.targets[i].reply.body, nonce, &peers[i], reports);
    }
}

static struct rank find_rank(const struct peers *peers)
{
    /* The index of the peer that is this gateway itself; or else the last one. */
    unsigned position = 0;
    while (position + 1 < peers->count && peers->items[position].kind != PEER_SELF)
        position++;
    struct rank rank = { .position = position, .silent = peers->is_incomplete };
    for (size_t i = 0; i < peers->count; i++) {
        bool is_contender = peers->items[i].kind == PEER_CONTENDER;
        rank.is_leader |= peers->items[i].kind == PEER_SELF && i < SCHEDULE_LEADERS;
        rank.foreign += peers->items[i].kind == PEER_FOREIGN;
        rank.silent += peers->items[i].kind == PEER_SILENT;
        rank.heard += is_contender || peers->items[i].kind == PEER_HEARD;
        rank.contenders += is_contender;
        rank.contenders_before += is_contender && i < rank.position;
    }
    /* Gateways that start together are not in DNS at once. */
    rank.silent += peers->has_names && !rank.heard;
    return rank;
}

void peers_ask(const struct peer_query *query, struct peer_reports *reports)
{
    struct peers peers = { 0 };
    *reports = (struct peer_reports){ 0 };
    find_peers(query, &peers);
    size_t count = query->asks_all ? peers.count : MIN(peers.count, SCHEDULE_LEADERS);
    for (size_t at = 0; at < count && !*query->cancel; at += PARALLEL_GET_TARGETS_MAX)
        ask_some(query, peers.items + at, MIN(count - at, PARALLEL_GET_TARGETS_MAX), reports);
    reports->rank = find_rank(&peers);
    free(peers.items);
}
