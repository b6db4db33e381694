/*
 * verify.c - finds members whose keys differ from the others', see data.h
 *
 * Maintenance.HashKV gives a checksum of a member's keys up to a revision. What it covers depends on the last
 * compaction, so only hashes with the same two revisions are compared. It also covers what a compaction has yet to
 * remove, if no key is left (mvcc/hash.go). So a difference counts only if it is still there after every member has
 * finished its compactions.
 *
 * The gateway of 3.4 has no path for this request, so it always goes by gRPC.
 */
#include <inttypes.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/topologies/consensus/data.h"
#include "sdk/kit/plugin.h"

/* A member reads its whole database, which is so much faster than to copy it. */
#define HASH_TIMEOUT_MS 30000
#define HASH_SPEEDUP 10
/* How often the members are asked, if writes or compactions get in between. */
#define TRIES 3

struct sample {
    struct member *member;
    bool is_taken;
    int64_t present; /* the member's revision when it was last seen */
    int64_t revision;
    uint64_t compacted;
    uint64_t hash;
    enum verdict verdict;
};

struct comparison {
    struct cluster *cluster;
    size_t count;
    struct sample *samples;
    struct question *questions; /* one for each sample */
    const struct memories_http_response **responses;
};

static int32_t ask_each(struct comparison *comparison, const char *path, const char *body)
{
    if (!body)
        return plugin_no_memory(comparison->cluster->call);
    uint32_t timeout_ms = HASH_TIMEOUT_MS + cluster_transfer_ms(comparison->cluster) / HASH_SPEEDUP;
    for (size_t i = 0; i < comparison->count; i++)
        comparison->questions[i] = (struct question){ .member = comparison->samples[i].member,
                                                      .path = path,
                                                      .body = body,
                                                      .needs_grpc = true,
                                                      .timeout_ms = timeout_ms };
    return cluster_send(comparison->cluster, comparison->questions, comparison->count, comparison->responses);
}

/* The latest revision that all have; 0, for each one's latest, if that is the same. A cluster at rest is compacted up
 * to its latest revision. Asked for that by its number, 3.4 refuses, and later versions repeat an old answer. */
static int64_t choose_revision(const struct comparison *comparison)
{
    int64_t lowest = INT64_MAX, highest = 0;
    for (size_t i = 0; i < comparison->count; i++) {
        int64_t present = comparison->samples[i].present;
        lowest = present < lowest ? present : lowest;
        highest = present > highest ? present : highest;
    }
    return lowest == highest ? 0 : lowest;
}

static void take_sample(struct sample *sample, int64_t revision, const struct memories_http_response *response)
{
    AUTO_JSON json_object *answer = response->status == 200 ? json_tokener_parse(response->body) : NULL;
    int64_t present = (int64_t)cluster_number(json_get_object(answer, "header"), "revision");
    sample->is_taken = present > 0;
    if (!sample->is_taken)
        return;
    sample->present = present;
    sample->revision = revision ? revision : present;
    sample->compacted = cluster_number(answer, "compact_revision");
    sample->hash = cluster_number(answer, "hash");
}

static enum verdict judge(const struct comparison *comparison, const struct sample *sample)
{
    size_t comparable = 0, equal = 0;
    array_each_while(comparison->samples, comparison->count, other, sample->is_taken) {
        if (!other->is_taken || other->revision != sample->revision || other->compacted != sample->compacted)
            continue;
        comparable++;
        equal += other->hash == sample->hash;
    }
    return comparable < 2 ? VERDICT_NONE : 2 * equal > comparable ? VERDICT_AGREES : VERDICT_DIFFERS;
}

/* *is_whole: each member that has answered could be compared with all others that have. */
static int32_t compare_once(struct comparison *comparison, int64_t revision, bool *is_whole)
{
    const char *body = plugin_format(comparison->cluster->call, "{\"revision\":\"%" PRId64 "\"}", revision);
    int32_t code = ask_each(comparison, "/v3/maintenance/hashkv", body);
    if (code)
        return code;
    const struct sample *first = NULL;
    *is_whole = true;
    for (size_t i = 0; i < comparison->count; i++) {
        struct sample *sample = &comparison->samples[i];
        take_sample(sample, revision, comparison->responses[i]);
        first = first || !sample->is_taken ? first : sample;
        if (sample->is_taken)
            *is_whole &= sample->revision == first->revision && sample->compacted == first->compacted;
        else
            *is_whole &= !revision || !comparison->responses[i]->status; /* else it may be compacted by now */
    }
    return MEMORIES_OK;
}

/* Gives each sample a verdict, or none if no try has shown all members at one point. */
static int32_t compare(struct comparison *comparison)
{
    int64_t revision = choose_revision(comparison);
    bool is_whole = false;
    for (int try = 0; !is_whole && try < TRIES; try++) {
        int32_t code = compare_once(comparison, revision, &is_whole);
        if (code)
            return code;
        revision = revision ? 0 : choose_revision(comparison);
    }
    for (size_t i = 0; i < comparison->count; i++)
        comparison->samples[i].verdict = is_whole ? judge(comparison, &comparison->samples[i]) : VERDICT_NONE;
    return MEMORIES_OK;
}

static const struct sample *find_differing(const struct comparison *comparison)
{
    for (size_t i = 0; i < comparison->count; i++)
        if (comparison->samples[i].verdict == VERDICT_DIFFERS)
            return &comparison->samples[i];
    return NULL;
}

/* A member answers a physical compaction when all earlier ones are done, even if it refuses it as this one. */
static int32_t await_compactions(struct comparison *comparison, bool *are_done)
{
    int32_t code = ask_each(comparison, "/v3/kv/compaction", CONSENSUS_FIRST_COMPACTION);
    *are_done = !code;
    for (size_t i = 0; !code && i < comparison->count; i++) {
        int32_t status = comparison->responses[i]->status;
        *are_done &= !comparison->samples[i].is_taken || status == 200 || status == 400;
    }
    return code;
}

/* *is_sure: the verdicts count. They don't if another compaction has begun meanwhile. */
static int32_t confirm(struct comparison *comparison, uint64_t compacted, bool *is_sure)
{
    int32_t code = await_compactions(comparison, is_sure);
    if (!code && *is_sure)
        code = compare(comparison);
    const struct sample *differing = find_differing(comparison);
    *is_sure &= !differing || differing->compacted == compacted || differing->compacted == 1;
    return code;
}

static int32_t comparison_open(struct comparison *comparison, struct cluster *cluster)
{
    struct memories_call *call = cluster->call;
    *comparison = (struct comparison){
        .cluster = cluster,
        .samples = plugin_allocate(call, cluster->count * sizeof *comparison->samples),
        .questions = plugin_allocate(call, cluster->count * sizeof *comparison->questions),
        .responses = plugin_allocate(call, cluster->count * sizeof *comparison->responses),
    };
    if (!comparison->samples || !comparison->questions || !comparison->responses)
        return plugin_no_memory(call);
    array_each_while(cluster->members, cluster->count, member, cluster->spokesman)
        if (member->healthy && !member->learner && member->cluster_id == cluster->spokesman->cluster_id)
            comparison->samples[comparison->count++] =
                (struct sample){ .member = member, .present = member_revision(member) };
    return MEMORIES_OK;
}

int32_t verify_members(struct cluster *cluster)
{
    struct comparison comparison;
    bool is_sure = true;
    int32_t code = comparison_open(&comparison, cluster);
    if (cluster->count == 1 && comparison.count == 1) /* it may have differed from members that have left */
        cluster->members[0].verdict = VERDICT_AGREES;
    if (code || comparison.count < 2)
        return code;
    code = compare(&comparison);
    const struct sample *differing = code ? NULL : find_differing(&comparison);
    if (differing)
        code = confirm(&comparison, differing->compacted, &is_sure);
    for (size_t i = 0; !code && is_sure && i < comparison.count; i++)
        comparison.samples[i].member->verdict = comparison.samples[i].verdict;
    return code;
}
