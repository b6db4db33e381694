/* peers.c - finds the peers, asks them, and ranks this gateway among them; see peers.h */
#include "node/acme/peers.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "node/acme/lookup.h"
#include "node/acme/offer.h"
#include "node/acme/survey.h"

struct peer {
    char address[INET6_ADDRSTRLEN];
    unsigned port;
    enum { PEER_UNASKED, PEER_SILENT, PEER_FOREIGN, PEER_HEARD, PEER_RIVAL, PEER_SELF } kind;
};

struct peers {
    struct peer *items;
    size_t count;
    bool has_names, is_incomplete;
};

static void add_peer(struct peers *peers, const char *address, unsigned port)
{
    struct peer *items = reallocarray(peers->items, peers->count + 1, sizeof *items);
    peers->is_incomplete |= !items;
    if (!items)
        return;
    peers->items = items;
    struct peer *peer = &items[peers->count++];
    *peer = (struct peer){ .port = port };
    memcpy(peer->address, address, strnlen(address, sizeof peer->address - 1));
}

static int compare_peers(const void *left, const void *right)
{
    const struct peer *one = left, *other = right;
    int order = strverscmp(one->address, other->address);
    return order ? order : (int)one->port - (int)other->port;
}

/* Their names are the deployment's own, which the resolver of the settings need not know. */
static void find_peers(const struct inquiry *inquiry, struct peers *peers)
{
    for (size_t i = 0; i < inquiry->settings->peers.count; i++) {
        struct endpoint endpoint;
        endpoint_parse(inquiry->settings->peers.items[i], &endpoint);
        if (endpoint.family != AF_UNSPEC) {
            add_peer(peers, endpoint.host, endpoint.port);
            continue;
        }
        struct addresses found = { 0 };
        const struct resolver resolver = lookup_system_resolver(inquiry->cancel);
        lookup(&resolver, endpoint.host, ns_t_a, &found);
        peers->has_names = true;
        peers->is_incomplete |= !found.count;
        for (size_t k = 0; k < found.count; k++)
            add_peer(peers, found.items[k], endpoint.port);
    }
    if (peers->count)
        qsort(peers->items, peers->count, sizeof *peers->items, compare_peers);
}

static bool has_claimed_first(const struct inquiry *inquiry, const struct offer *offer)
{
    int64_t own_ms = inquiry->record->claimed_ms;
    if (!offer->claimed_ms || !own_ms)
        return offer->claimed_ms;
    return offer->claimed_ms != own_ms ? offer->claimed_ms < own_ms : offer->sender < inquiry->self;
}

static void take_offer(const struct inquiry *inquiry, const struct buffer *text, const char *nonce, struct peer *peer,
                       struct hearsay *hearsay)
{
    struct offer offer;
    if (!offer_read(text, inquiry->record, inquiry->settings->peer_key, nonce, &offer)) {
        peer->kind = PEER_FOREIGN;
    } else if (offer.sender == inquiry->self) {
        peer->kind = PEER_SELF;
    } else {
        peer->kind = offer.is_leader ? PEER_RIVAL : PEER_HEARD;
        hearsay->is_claimed |= has_claimed_first(inquiry, &offer);
        progress_merge(&hearsay->progress, &offer.progress, clock_now_ms() / 1000);
    }
    progress_clear(&offer.progress);
}

static void ask_some(const struct inquiry *inquiry, struct peer *peers, size_t count, struct hearsay *hearsay)
{
    char nonce[32], path[128];
    snprintf(nonce, sizeof nonce, "%08x%08x%08x", arc4random(), arc4random(), arc4random());
    snprintf(path, sizeof path, OFFER_PATH "%s/%s", inquiry->record->id, nonce);
    AUTO_SURVEY struct survey survey = { "localhost", path, RECORD_BYTES_MAX, inquiry->cancel, .count = count };
    for (size_t i = 0; i < count; i++)
        survey.targets[i] = (struct survey_target){ .address = peers[i].address, .port = peers[i].port };
    survey_run(&survey);
    for (size_t i = 0; i < count; i++) {
        int status = survey.targets[i].is_answered ? survey.targets[i].reply.status : 0;
        peers[i].kind = status == 404 ? PEER_FOREIGN : PEER_SILENT;
        if (status == 200)
            take_offer(inquiry, &survey.targets[i].reply.body, nonce, &peers[i], hearsay);
    }
}

/* Where this gateway has answered itself; or else the last place. */
static unsigned find_position(const struct peers *peers)
{
    unsigned position = 0;
    while (position + 1 < peers->count && peers->items[position].kind != PEER_SELF)
        position++;
    return position;
}

static struct standing find_standing(const struct peers *peers)
{
    struct standing standing = { .position = find_position(peers), .silent = peers->is_incomplete };
    for (size_t i = 0; i < peers->count; i++) {
        bool is_rival = peers->items[i].kind == PEER_RIVAL;
        standing.is_leader |= peers->items[i].kind == PEER_SELF && i < SCHEDULE_LEADERS;
        standing.foreign += peers->items[i].kind == PEER_FOREIGN;
        standing.silent += peers->items[i].kind == PEER_SILENT;
        standing.heard += is_rival || peers->items[i].kind == PEER_HEARD;
        standing.rivals += is_rival;
        standing.rivals_before += is_rival && i < standing.position;
    }
    /* Gateways that start together are not in DNS at once. */
    standing.silent += peers->has_names && !standing.heard;
    return standing;
}

void peers_ask(const struct inquiry *inquiry, struct hearsay *hearsay)
{
    struct peers peers = { 0 };
    *hearsay = (struct hearsay){ 0 };
    find_peers(inquiry, &peers);
    size_t count = inquiry->asks_all ? peers.count : MIN(peers.count, SCHEDULE_LEADERS);
    for (size_t at = 0; at < count && !*inquiry->cancel; at += SURVEY_TARGETS_MAX)
        ask_some(inquiry, peers.items + at, MIN(count - at, SURVEY_TARGETS_MAX), hearsay);
    hearsay->standing = find_standing(&peers);
    free(peers.items);
}
