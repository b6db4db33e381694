/*
 * test_status.c - converge, status and release of consensus against scripted members
 *
 * The bodies are etcd's own, as its JSON gateway (3.4) writes them: 64-bit numbers as strings, zeros left out.
 */
#include <check.h>
#include <stdio.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "tests/unit/plugins/topologies/topology.h"
#include "tests/unit/support/fake_host.h"

#define NODES 3
#define ID1 "457698568038022572"
#define ID2 "10701374050219416813"
#define ID3 "15947438207562013094"
#define MARK "00112233445566ff"
#define CLUSTER "96f4eb374ca5d0b0"
#define LINEAGE CLUSTER "-" MARK

#define BODY(id, term, more)                                                                               \
    "{\"header\":{\"cluster_id\":\"10877577622748254384\",\"member_id\":\"" id "\",\"revision\":\"7\","    \
    "\"raft_term\":\"" term "\"},\"version\":\"3.4.23\",\"dbSize\":\"20480\"," more "\"raftIndex\":\"9\"," \
    "\"raftTerm\":\"" term "\",\"raftAppliedIndex\":\"8\",\"dbSizeInUse\":\"16384\"}"
#define FOLLOWS(id, leader, term) BODY(id, term, "\"leader\":\"" leader "\",")
#define LEADERLESS(id, term) BODY(id, term, "\"errors\":[\"etcdserver: no leader\"],")
#define LEARNS(id, leader, term) BODY(id, term, "\"leader\":\"" leader "\",\"isLearner\":true,")
#define ALARMED(id, leader, term) \
    BODY(id, term, "\"leader\":\"" leader "\",\"errors\":[\"memberID:" ID2 " alarm:NOSPACE \"],")

#define CORRUPT(id) BODY(id, "4", "\"leader\":\"" ID3 "\",\"errors\":[\"memberID:" ID2 " alarm:CORRUPT \"],")
#define WAY_OUT WAY_OUT_WITH("")
#define WAY_OUT_WITH(restore)                                                                                        \
    "save the remaining data with `memories backup consensus-x FILE`, and create a new cluster from that backup or " \
    "an earlier one with " restore "`memories deploy --from FILE --name NEW`"
#define WAY_OUT_IN_PLACE WAY_OUT_WITH("`memories restore consensus-x FILE` or ")

#define HEALTHY                               \
    {                                         \
        200, "{\"health\":\"true\"}", 0, NULL \
    }
#define UNHEALTHY                              \
    {                                          \
        503, "{\"health\":\"false\"}", 0, NULL \
    }
#define SILENT                                                \
    {                                                         \
        0, NULL, MEMORIES_TIMEOUT, "no answer within 2000 ms" \
    }
#define REFUSED                                           \
    {                                                     \
        0, NULL, MEMORIES_TRANSIENT, "connection refused" \
    }

struct script {
    struct fake_response status;
    struct fake_response health;
};
#define GOOD(body)                      \
    {                                   \
        { 200, body, 0, NULL }, HEALTHY \
    }
#define BAD(body)                         \
    {                                     \
        { 200, body, 0, NULL }, UNHEALTHY \
    }
#define DOWN             \
    {                    \
        REFUSED, REFUSED \
    }
#define HANGING        \
    {                  \
        SILENT, SILENT \
    }

#define WHOLE GOOD(FOLLOWS(ID1, ID2, "2")), GOOD(FOLLOWS(ID2, ID2, "2")), GOOD(FOLLOWS(ID3, ID2, "2"))

#define LIST(members) "{\"header\":{\"member_id\":\"" ID2 "\"},\"members\":[" members "]}"
#define ENTRY(id, name) "{\"ID\":\"" id "\",\"name\":\"" name "\",\"peerURLs\":[\"https://x:2380\"]}"
#define FULL_LIST LIST(ENTRY(ID1, "node1") "," ENTRY(ID2, "node2") "," ENTRY(ID3, "node3"))

static const struct memories_topology_ops *ops;
static struct memories_call *call;

/* What the script plays, and what was asked. */
static struct {
    const struct script *nodes;
    struct fake_response write;
    struct fake_response list;
    struct fake_response change; /* of the members: add, promote, remove, transfer-leadership */
    char changed[256];           /* "PATH BODY" of the last of these */
    size_t changes;
    size_t asked;
    const char *metrics[NODES]; /* NULL: it does not tell them */
    size_t asked_metrics;       /* not among `asked` */
    size_t asked_roles;         /* nor these */
    const char *roles;          /* the answer to them */
    const char *record;         /* of the set `keys` */
} stage;

static struct fake_response play(const struct memories_http_request *request, void *user_data)
{
    unsigned node = 0;
    char path[64];
    if (strstr(request->url, "/healthz"))
        return (struct fake_response){ 200, "ok", 0, NULL };
    stage.asked++;
    /* Names are checked by TLS, so that the URL has the name and connect_to the address; no request may hang. */
    ck_assert_msg(sscanf(request->url, "https://node%u:2379%63s", &node, path) == 2, "%s", request->url);
    char connect[32];
    snprintf(connect, sizeof connect, "127.9.0.%u:2379", node);
    ck_assert_str_eq(request->connect_to, connect);
    ck_assert_str_eq(request->identity, "deployment");
    if (!strstr(path, "defragment") && !strstr(path, "compaction") && !strstr(path, "snapshot") && !stage.changes)
        ck_assert_uint_eq(request->timeout_ms, 2000);
    ck_assert_uint_gt(request->timeout_ms, 0);
    ck_assert_uint_le(node, NODES);
    if (!strcmp(path, "/health?exclude=NOSPACE")) {
        ck_assert_str_eq(request->method, "GET");
        return stage.nodes[node - 1].health;
    }
    if (!strcmp(path, "/metrics")) {
        stage.asked--;
        stage.asked_metrics++;
        return (struct fake_response){ stage.metrics[node - 1] ? 200 : 404, stage.metrics[node - 1], 0, NULL };
    }
    ck_assert_str_eq(request->method, "POST"); /* the gateway knows no other */
    if (!strcmp(path, "/v3/maintenance/status"))
        return stage.nodes[node - 1].status;
    if (!strcmp(path, "/v3/auth/role/list")) {
        stage.asked--;
        stage.asked_roles++;
        return (struct fake_response){ 200, stage.roles, 0, NULL };
    }
    if (!strcmp(path, "/v3/kv/deleterange"))
        return stage.write;
    if (!strcmp(path, "/v3/cluster/member/list"))
        return stage.list;
    stage.changes++;
    snprintf(stage.changed, sizeof stage.changed, "%s %s", path, request->body);
    return stage.change;
}

static void setup(void)
{
    fake_host_reset();
    fake_host_set_http(play, NULL);
    memset(&stage, 0, sizeof stage);
    stage.write = (struct fake_response){ 200, "{\"header\":{\"revision\":\"1\"}}", 0, NULL };
    stage.list = (struct fake_response){ 200, FULL_LIST, 0, NULL };
    stage.change = (struct fake_response){ 200, "{}", 0, NULL };
    stage.roles = "{\"roles\":[\"app\",\"memories-lineage-" MARK "\"]}";
    ops = open_topology("consensus");
    call = fake_call_new();
}

static void teardown(void)
{
    fake_call_free(call);
}

/* states: "ready ready stopped" */
static char *request_for(const char *states, const char *reason, int elapsed_ms)
{
    static char text[2048];
    char state[NODES][16];
    ck_assert_int_eq(sscanf(states, "%15s %15s %15s", state[0], state[1], state[2]), NODES);
    int length = snprintf(text, sizeof text,
                          "{\"version\":1,\"deployment\":\"consensus-x\",\"reason\":\"%s\",\"elapsed_ms\":%d,\"spec\":"
                          "{\"nodes\":[{\"bootstrap\":{\"ports\":[2379,2380]}}]},\"nodes\":[",
                          reason, elapsed_ms);
    for (int i = 0; i < NODES; i++)
        length += snprintf(text + length, sizeof text - (size_t)length,
                           "%s{\"name\":\"node%d\",\"state\":\"%s\",\"outputs\":{%s127.9.0.%d\"}}", i ? "," : "", i + 1,
                           state[i], strcmp(state[i], "absent") ? "\"address\":\"" : "\"x\":\"", i + 1);
    snprintf(text + length, sizeof text - (size_t)length, "]%s%s%s}", stage.record ? ",\"data\":{\"keys\":" : "",
             stage.record ? stage.record : "", stage.record ? "}" : "");
    return text;
}

static const struct {
    const char *label;
    struct script nodes[NODES];
    const char *states;
    const char *status;
    const char *message;
    const char *leader; /* NULL: none */
    const char *roles;
    int64_t term;
    size_t asked;
} cases[] = {
    { "whole",
      { WHOLE },
      "ready ready ready",
      "running",
      "3 of 3 members are healthy",
      "node2",
      "follower leader follower",
      2,
      6 },
    { "one refuses",
      { GOOD(FOLLOWS(ID1, ID2, "2")), GOOD(FOLLOWS(ID2, ID2, "2")), DOWN },
      "ready ready ready",
      "degraded",
      "2 of 3 members are healthy; node3: connection refused",
      "node2",
      "follower leader unreachable",
      2,
      6 },
    { "one hangs",
      { HANGING, GOOD(FOLLOWS(ID2, ID2, "2")), GOOD(FOLLOWS(ID3, ID2, "2")) },
      "ready ready ready",
      "degraded",
      "2 of 3 members are healthy; node1: no answer within 2000 ms",
      "node2",
      "unreachable leader follower",
      2,
      6 },
    { "one is stopped, and not asked",
      { GOOD(FOLLOWS(ID1, ID2, "2")), GOOD(FOLLOWS(ID2, ID2, "2")), DOWN },
      "ready ready stopped",
      "degraded",
      "2 of 3 members are healthy; node3: the node is stopped",
      "node2",
      "follower leader stopped",
      2,
      4 },
    { "the leader has just died: the others still name it",
      { BAD(FOLLOWS(ID1, ID2, "2")), DOWN, BAD(FOLLOWS(ID3, ID2, "2")) },
      "ready ready ready",
      "unavailable",
      "2 of 3 members respond, and are electing a leader; an election takes a few seconds",
      NULL,
      "follower unreachable follower",
      2,
      6 },
    { "the others still name a dead leader, and pass their health checks",
      { GOOD(FOLLOWS(ID1, ID2, "2")), DOWN, GOOD(FOLLOWS(ID3, ID2, "2")) },
      "ready ready ready",
      "degraded",
      "2 of 3 members are healthy; node2: connection refused; no leader responds",
      NULL,
      "follower unreachable follower",
      2,
      6 },
    { "nobody leads yet",
      { GOOD(FOLLOWS(ID1, ID2, "2")), GOOD(FOLLOWS(ID2, ID3, "2")), GOOD(FOLLOWS(ID3, ID2, "2")) },
      "ready ready ready",
      "degraded",
      "the members are electing a leader",
      NULL,
      "follower follower follower",
      2,
      6 },
    { "an old leader cut off names itself; a later term has another",
      { GOOD(FOLLOWS(ID1, ID1, "3")),
        { { 200, FOLLOWS(ID2, ID2, "2"), 0, NULL }, UNHEALTHY },
        GOOD(FOLLOWS(ID3, ID1, "3")) },
      "ready ready ready",
      "degraded",
      "2 of 3 members are healthy; node2: the member's health check fails (HTTP status 503)",
      "node1",
      "leader follower follower",
      3,
      6 },
    { "two name themselves: the higher term is right",
      { GOOD(FOLLOWS(ID1, ID1, "2")), GOOD(FOLLOWS(ID2, ID2, "12")), GOOD(FOLLOWS(ID3, ID2, "12")) },
      "ready ready ready",
      "running",
      "3 of 3 members are healthy",
      "node2",
      "follower leader follower",
      12,
      6 },
    { "a minority",
      { BAD(LEADERLESS(ID1, "7")), DOWN, DOWN },
      "ready ready ready",
      "unavailable",
      "0 of 3 members are healthy and 2 are needed for a quorum: nothing can be read or written; start the members "
      "with `memories start consensus-x`, or find the cause with `memories logs consensus-x --node node2`; if the "
      "members are permanently lost, " WAY_OUT_IN_PLACE,
      NULL,
      "follower unreachable unreachable",
      7,
      6 },
    { "a full database",
      { GOOD(ALARMED(ID1, ID3, "4")), GOOD(ALARMED(ID2, ID3, "4")), GOOD(ALARMED(ID3, ID3, "4")) },
      "ready ready ready",
      "degraded",
      "3 of 3 members are healthy; alarm NOSPACE of node2: the member's database is full, and nothing can be "
      "written; free some space with `memories defragment consensus-x`",
      "node3",
      "follower follower leader",
      4,
      6 },
    { "a learner needs no vote",
      { GOOD(FOLLOWS(ID1, ID1, "2")), DOWN, GOOD(LEARNS(ID3, ID1, "2")) },
      "ready ready ready",
      "degraded",
      "2 of 3 members are healthy; node2: connection refused",
      "node1",
      "leader unreachable learner",
      2,
      6 },
    { "all stopped",
      { DOWN, DOWN, DOWN },
      "stopped stopped stopped",
      "stopped",
      "all members are stopped",
      NULL,
      "stopped stopped stopped",
      0,
      0 },
    { "none is there",
      { DOWN, DOWN, DOWN },
      "absent absent absent",
      "unavailable",
      "0 of 3 members are healthy and 2 are needed for a quorum: nothing can be read or written; start the members "
      "with `memories start consensus-x`, or find the cause with `memories logs consensus-x --node node1`; if the "
      "members are permanently lost, " WAY_OUT,
      NULL,
      "unreachable unreachable unreachable",
      0,
      0 },
    { "something else answers",
      { GOOD(FOLLOWS(ID1, ID1, "2")), GOOD("<html>"), GOOD(FOLLOWS(ID3, ID1, "2")) },
      "ready ready ready",
      "degraded",
      "2 of 3 members are healthy; node2: the node responds, but not with an etcd status",
      "node1",
      "leader unreachable follower",
      2,
      6 },
    { "the gateway can't reach its own member",
      { GOOD(FOLLOWS(ID1, ID1, "2")),
        { { 503, "{\"error\":\"connection closed\",\"code\":14}", 0, NULL }, HEALTHY },
        GOOD(FOLLOWS(ID3, ID1, "2")) },
      "ready ready ready",
      "degraded",
      "2 of 3 members are healthy; node2: HTTP status 503: connection closed",
      "node1",
      "leader unreachable follower",
      2,
      6 },
};

START_TEST(status_tells_what_is_there)
{
    char roles[128] = "";
    stage.nodes = cases[_i].nodes;
    ck_assert_int_eq(ops->status(call, request_for(cases[_i].states, "status", 0)), MEMORIES_OK);
    json_object *result = fake_call_result(call);
    ck_assert_msg(!strcmp(json_get_string(result, "status"), cases[_i].status), "%s: %s", cases[_i].label,
                  fake_call_result_text(call));
    ck_assert_str_eq(json_get_string(result, "message"), cases[_i].message);
    ck_assert_pstr_eq(json_get_string(result, "leader"), cases[_i].leader);
    ck_assert_int_eq(json_get_int(result, "term", 0), cases[_i].term);
    json_object *members = json_get_array(result, "members");
    ck_assert_uint_eq(json_count(members), NODES);
    for (size_t i = 0; i < NODES; i++) {
        char name[16];
        snprintf(name, sizeof name, "node%zu", i + 1);
        ck_assert_str_eq(json_get_string(json_at(members, i), "name"), name);
        /* A member is healthy, or says why not. */
        ck_assert_int_eq(json_get_bool(json_at(members, i), "healthy", false),
                         !json_get_string(json_at(members, i), "message"));
        snprintf(roles + strlen(roles), sizeof roles - strlen(roles), "%s%s", i ? " " : "",
                 json_get_string(json_at(members, i), "role"));
    }
    ck_assert_str_eq(roles, cases[_i].roles);
    /* The metrics come in a second batch, with the list of members. */
    size_t more = stage.asked_metrics ? 1 : 0;
    ck_assert_uint_eq(stage.asked, cases[_i].asked + more);
    ck_assert_uint_eq(fake_host_http_batches(), (cases[_i].asked ? 1 : 0) + more + stage.asked_roles);
}
END_TEST

/* ID3 is dd50ae8e7f39d9a6. */
#define PEER(remote, value) "\netcd_network_active_peers{Local=\"9482eb0017e95ced\",Remote=\"" remote "\"} " value
#define PEERS(third) "# TYPE etcd_network_active_peers gauge" PEER("65a126c321c7dac", "1") third "\n"
#define CONNECTED PEERS(PEER("dd50ae8e7f39d9a6", "1"))
#define UNCONNECTED PEERS(PEER("dd50ae8e7f39d9a6", "0"))
#define TWO_WELL GOOD(FOLLOWS(ID1, ID2, "2")), GOOD(FOLLOWS(ID2, ID2, "2"))

static const struct {
    struct script nodes[NODES];
    const char *states;
    const char *metrics[2];
    size_t asked_metrics;
    const char *third; /* its voting, reached and seen_by_peers */
} witnesses[] = {
    { { TWO_WELL, HANGING }, "ready ready ready", { CONNECTED, CONNECTED }, 2, "false null true" },
    { { TWO_WELL, HANGING }, "ready ready ready", { CONNECTED, UNCONNECTED }, 2, "false null true" },
    { { TWO_WELL, HANGING }, "ready ready ready", { UNCONNECTED, UNCONNECTED }, 2, "false null false" },
    { { TWO_WELL, DOWN }, "ready ready ready", { PEERS(""), NULL }, 2, "false null false" },
    { { TWO_WELL, DOWN }, "ready ready ready", { "etcd_other 1\n", NULL }, 2, "false null null" },
    { { TWO_WELL, DOWN }, "ready ready stopped", { CONNECTED, CONNECTED }, 0, "false null null" },
    { { TWO_WELL, BAD(LEADERLESS(ID3, "1")) }, "ready ready ready", { CONNECTED, CONNECTED }, 0, "false true null" },
    { { TWO_WELL, GOOD(LEARNS(ID3, ID2, "2")) }, "ready ready ready", { NULL, NULL }, 0, "null null null" },
    { { WHOLE }, "ready ready ready", { CONNECTED, CONNECTED }, 0, "true null null" },
};

#define RECEIVED(from, value) "etcd_network_peer_received_bytes_total{From=\"" from "\"} " value "\n"

START_TEST(the_leader_tells_what_it_has_heard_of_a_member_that_does_not_answer)
{
    static const struct script nodes[] = { TWO_WELL, HANGING };
    stage.nodes = nodes;
    stage.metrics[0] = CONNECTED RECEIVED("dd50ae8e7f39d9a6", "240");
    stage.metrics[1] = CONNECTED RECEIVED("65a126c321c7dac", "77") RECEIVED("dd50ae8e7f39d9a6", "1.204338e+06");
    ck_assert_int_eq(ops->status(call, request_for("ready ready ready", "status", 0)), MEMORIES_OK);
    json_object *third = json_at(json_get_array(fake_call_result(call), "members"), 2);
    ck_assert_pstr_eq(json_get_string(third, "heard"), "1.204338e+06");
}
END_TEST

START_TEST(the_others_tell_of_a_member_that_does_not_answer)
{
    stage.nodes = witnesses[_i].nodes;
    memcpy(stage.metrics, witnesses[_i].metrics, sizeof witnesses[_i].metrics);
    ck_assert_int_eq(ops->status(call, request_for(witnesses[_i].states, "status", 0)), MEMORIES_OK);
    json_object *third = json_at(json_get_array(fake_call_result(call), "members"), 2);
    char told[32];
    snprintf(told, sizeof told, "%s %s %s", json_object_to_json_string(json_get(third, "voting")),
             json_object_to_json_string(json_get(third, "reached")),
             json_object_to_json_string(json_get(third, "seen_by_peers")));
    ck_assert_str_eq(told, witnesses[_i].third);
    ck_assert_uint_eq(stage.asked_metrics, witnesses[_i].asked_metrics);
}
END_TEST

START_TEST(a_member_tells_all_it_knows)
{
    static const struct script nodes[] = { WHOLE };
    stage.nodes = nodes;
    ck_assert_int_eq(ops->status(call, request_for("ready ready ready", "status", 0)), MEMORIES_OK);
    json_object *result = fake_call_result(call);
    ck_assert_str_eq(
        json_object_to_json_string_ext(json_at(json_get_array(result, "members"), 1),
                                       JSON_C_TO_STRING_PLAIN | JSON_C_TO_STRING_NOSLASHESCAPE),
        "{\"name\":\"node2\",\"role\":\"leader\",\"healthy\":true,\"bootstrapped\":true,\"address\":\"https://"
        "127.9.0.2:2379\","
        "\"message\":null,\"voting\":true,\"member_id\":\"9482eb0017e95ced\",\"term\":2,\"committed_index\":9,"
        "\"applied_index\":8,\"db_size_bytes\":20480,\"version\":\"3.4.23\"}");
    ck_assert_int_eq(json_get_int(result, "committed_index", 0), 9);
    ck_assert_int_eq(json_get_int(result, "applied_index", 0), 8);
    ck_assert_str_eq(json_object_to_json_string_ext(json_get(result, "room"), JSON_C_TO_STRING_PLAIN),
                     "{\"quota_bytes\":2147483648,\"size_bytes\":20480,\"used_bytes\":16384,\"is_full\":false}");
}
END_TEST

static const struct {
    struct script nodes[NODES];
    const char *states;
    struct fake_response write;
    const char *message;
    int elapsed_ms;
    int poll_after_ms;
    size_t batches;
} waits[] = {
    { { WHOLE }, "ready ready ready", { 200, "{}", 0, NULL }, "waiting for the members to start", 50, 200, 0 },
    { { DOWN, DOWN, DOWN },
      "ready ready ready",
      { 200, "{}", 0, NULL },
      "0 of 3 members are healthy; waiting for node1: connection refused",
      300,
      20,
      1 },
    { { GOOD(FOLLOWS(ID1, ID1, "2")), GOOD(FOLLOWS(ID2, ID1, "2")), BAD(LEADERLESS(ID3, "1")) },
      "ready ready ready",
      { 200, "{}", 0, NULL },
      "2 of 3 members are healthy; waiting for node3: etcdserver: no leader",
      5000,
      100,
      2 },
    { { WHOLE },
      "ready pending ready",
      { 200, "{}", 0, NULL },
      "2 of 3 members are healthy; waiting for node2: the node is pending",
      20000,
      500,
      2 },
    { { GOOD(FOLLOWS(ID1, ID2, "2")), GOOD(FOLLOWS(ID2, ID2, "2")), GOOD(FOLLOWS(ID3, ID1, "1")) },
      "ready ready ready",
      { 200, "{}", 0, NULL },
      "waiting for the members to agree on a leader",
      300,
      20,
      2 },
    { { WHOLE },
      "ready ready ready",
      { 503, "{\"error\":\"etcdserver: request timed out\",\"code\":14}", 0, NULL },
      "waiting for the cluster to accept its first write: HTTP status 503: etcdserver: request timed out",
      300,
      20,
      2 },
};

START_TEST(converge_waits)
{
    stage.nodes = waits[_i].nodes;
    stage.write = waits[_i].write;
    ck_assert_int_eq(ops->converge(call, request_for(waits[_i].states, "deploy", waits[_i].elapsed_ms)), MEMORIES_OK);
    json_object *result = fake_call_result(call);
    ck_assert(!json_get_bool(result, "done", true));
    ck_assert_str_eq(json_get_string(result, "message"), waits[_i].message);
    ck_assert_int_eq(json_get_int(result, "poll_after_ms", 0), waits[_i].poll_after_ms);
    ck_assert_uint_eq(fake_host_http_batches(), waits[_i].batches);
}
END_TEST

/* ---- A member that does not come back ---- */

#define SERVED(id, name) \
    "{\"ID\":\"" id "\",\"name\":\"" name "\",\"peerURLs\":[\"https://x:2380\"],\"clientURLs\":[\"https://x:2379\"]}"
#define ANNOUNCED(id, address) "{\"ID\":\"" id "\",\"peerURLs\":[\"https://" address ":2380\"],\"isLearner\":true}"
#define SERVED_LIST LIST(SERVED(ID1, "node1") "," SERVED(ID2, "node2") "," SERVED(ID3, "node3"))

static const struct {
    const char *reason;
    const char *list;
    int elapsed_ms;
    int waiting_ms;
    bool leads;       /* it does, and only its peers reach it */
    const char *what; /* NULL: it is waited for */
} patience[] = {
    { "resume", SERVED_LIST, 120000, 8000, false, "come back" },
    { "resume", SERVED_LIST, 120000, 8000, true, "come back" },
    { "resume", SERVED_LIST, 119999, 119999, false, NULL },
    { "resume", SERVED_LIST, 120000, 7999, false, NULL }, /* something moves */
    { "start", SERVED_LIST, 299999, 8000, false, NULL },  /* machines boot */
    { "start", SERVED_LIST, 300000, 8000, false, "come back" },
    { "deploy", SERVED_LIST, 500000, 500000, false, NULL }, /* a founder has come up just after its probe */
    { "heal",                                               /* so has a new node */
      LIST(SERVED(ID1, "node1") "," SERVED(
          ID2, "node2") ",{\"ID\":\"" ID3 "\",\"name\":\"node3\",\"isLearner\":true,"
                        "\"peerURLs\":[\"https://x:2380\"],\"clientURLs\":[\"https://x:2379\"]}"),
      299999, 8000, false, NULL },
    { "resume", FULL_LIST, 500000, 500000, false, NULL }, /* its machine may be slow to come */
    { "start", LIST(SERVED(ID1, "node1") "," SERVED(ID2, "node2") "," ANNOUNCED(ID3, "127.9.0.3")), 300000, 8000, false,
      "join" },
    { "scale", LIST(SERVED(ID1, "node1") "," SERVED(ID2, "node2") "," ANNOUNCED(ID3, "127.9.0.3")), 299999, 8000, false,
      NULL },
};

static char *request_after(const char *reason, const char *states, int elapsed_ms, int waiting_ms)
{
    char *request = request_for(states, reason, elapsed_ms);
    sprintf(request + strlen(request) - 1, ",\"waiting_ms\":%d,\"never_worked\":%s}", waiting_ms,
            strcmp(reason, "deploy") ? "false" : "true");
    return request;
}

START_TEST(a_member_that_does_not_come_back_is_not_waited_for_without_end)
{
    static const struct script nodes[] = { GOOD(FOLLOWS(ID1, ID2, "2")), GOOD(FOLLOWS(ID2, ID2, "2")), DOWN };
    static const struct script cut_off[] = { GOOD(FOLLOWS(ID1, ID3, "2")), GOOD(FOLLOWS(ID2, ID3, "2")), DOWN };
    stage.nodes = patience[_i].leads ? cut_off : nodes;
    stage.list.body = patience[_i].list;
    char *request =
        request_after(patience[_i].reason, "ready ready ready", patience[_i].elapsed_ms, patience[_i].waiting_ms);
    ck_assert_int_eq(ops->converge(call, request), patience[_i].what ? MEMORIES_FAILED : MEMORIES_OK);
    if (!patience[_i].what)
        return;
    char message[128];
    snprintf(message, sizeof message, "node3, a member of consensus-x, does not %s: connection refused",
             patience[_i].what);
    ck_assert_str_eq(fake_call_error(call)->message, message);
    ck_assert_str_eq(
        fake_call_error(call)->hint,
        "find the cause with: memories logs consensus-x --node node3; if the member does not recover, replace it "
        "with: memories heal consensus-x --node node3");
}
END_TEST

START_TEST(a_founder_is_waited_for_when_the_first_deployment_is_resumed)
{
    static const struct script nodes[] = { GOOD(FOLLOWS(ID1, ID2, "2")), GOOD(FOLLOWS(ID2, ID2, "2")), DOWN };
    stage.nodes = nodes;
    stage.list.body = SERVED_LIST;
    char *request = request_for("ready ready ready", "resume", 500000);
    strcpy(request + strlen(request) - 1, ",\"waiting_ms\":500000,\"never_worked\":true}");

    ck_assert_int_eq(ops->converge(call, request), MEMORIES_OK);
    ck_assert(!json_get_bool(fake_call_result(call), "done", true));
}
END_TEST

START_TEST(a_node_under_way_is_waited_for)
{
    static const struct script whole[] = { WHOLE };
    stage.nodes = whole;
    stage.list.body = SERVED_LIST;
    ck_assert_int_eq(ops->converge(call, request_after("resume", "pending ready ready", 200000, 200000)), MEMORIES_OK);
    ck_assert(!json_get_bool(fake_call_result(call), "done", true));
}
END_TEST

START_TEST(the_alarm_of_a_cluster_with_room_is_disarmed)
{
    static const struct script full[] = { GOOD(ALARMED(ID1, ID3, "4")), GOOD(ALARMED(ID2, ID3, "4")),
                                          GOOD(ALARMED(ID3, ID3, "4")) };
    stage.nodes = full;
    ck_assert_int_eq(ops->converge(call, request_for("ready ready ready", "update", 0)), MEMORIES_OK);
    ck_assert(json_get_bool(fake_call_result(call), "done", false));
    ck_assert_str_eq(stage.changed, "/v3/maintenance/alarm {\"action\":2,\"memberID\":\"" ID2 "\",\"alarm\":1}");
}
END_TEST

START_TEST(corruption_fails_at_once_unless_it_came_with_a_snapshot)
{
    static const struct script corrupt[] = { BAD(CORRUPT(ID1)), BAD(CORRUPT(ID2)), BAD(CORRUPT(ID3)) };
    stage.nodes = corrupt;
    AUTO_JSON json_object *request = json_tokener_parse(request_for("ready ready ready", _i ? "resume" : "restore", 0));
    json_set_bool(request, "restored", _i);
    int32_t code = ops->converge(call, json_object_to_json_string(request));
    ck_assert_int_eq(code, _i ? MEMORIES_OK : MEMORIES_FAILED);
    ck_assert_str_eq(stage.changed,
                     _i ? "/v3/maintenance/alarm {\"action\":2,\"memberID\":\"" ID2 "\",\"alarm\":2}" : "");
    if (!_i)
        ck_assert_ptr_nonnull(strstr(fake_call_error(call)->message, "alarm CORRUPT of node2"));
}
END_TEST

START_TEST(members_are_defragmented_in_turns_and_the_leader_last)
{
    static const struct script nodes[] = { WHOLE };
    static const char *const order[] = { "node1", "node3", "node2" };
    AUTO_JSON json_object *request = json_tokener_parse(request_for("ready ready ready", "defragment", 0));
    stage.nodes = nodes;
    for (size_t turn = 0; turn <= NODES; turn++) {
        fake_call_free(call);
        call = fake_call_new();
        ck_assert_int_eq(ops->converge(call, json_object_to_json_string(request)), MEMORIES_OK);
        ck_assert_int_eq(json_get_bool(fake_call_result(call), "done", false), turn == NODES);
        ck_assert_uint_eq(stage.changes, turn < NODES ? turn + 1 : NODES);
        json_set(request, "progress", json_ref(json_get(fake_call_result(call), "progress")));
    }
    json_object *members = json_get_array(json_get_object(fake_call_result(call), "result"), "members");
    for (size_t i = 0; i < NODES; i++)
        ck_assert_str_eq(json_get_string(json_at(members, i), "name"), order[i]);
}
END_TEST

START_TEST(a_full_cluster_loses_its_old_revisions_unless_they_are_to_be_kept)
{
    static const struct script nodes[] = { GOOD(ALARMED(ID1, ID2, "2")), GOOD(ALARMED(ID2, ID2, "2")),
                                           GOOD(ALARMED(ID3, ID2, "2")) };
    AUTO_JSON json_object *request = json_tokener_parse(request_for("ready ready ready", "defragment", 0));
    json_set_bool(request, "keep_revisions", _i);
    stage.nodes = nodes;
    ck_assert_int_eq(ops->converge(call, json_object_to_json_string(request)), MEMORIES_OK);
    ck_assert_uint_eq(stage.changes, 1);
    ck_assert_ptr_nonnull(strstr(stage.changed, _i ? "/v3/maintenance/defragment" : "/v3/kv/compaction"));
}
END_TEST

static struct memories_command_result tell_free_bytes(const struct memories_command *command, void *text)
{
    (void)command;
    return (struct memories_command_result){ .output = text, .output_bytes = (uint32_t)strlen(text), .messages = "" };
}

START_TEST(a_member_is_defragmented_only_with_space_for_the_copy)
{
    static const struct script nodes[] = { WHOLE };
    static char free_bytes[][8] = { "16000", "19000" };
    stage.nodes = nodes;
    fake_host_set_run(tell_free_bytes, free_bytes[_i]);
    ck_assert_int_eq(ops->converge(call, request_for("ready ready ready", "defragment", 0)),
                     _i ? MEMORIES_OK : MEMORIES_FAILED);
    ck_assert_int_eq((int)stage.changes, _i);
    ck_assert(_i || strstr(fake_call_error(call)->message, "the disk of node1"));
}
END_TEST

static json_object *request_with_server(const char *reason, const char *etcd)
{
    json_object *request = json_tokener_parse(request_for("ready ready ready", reason, 0));
    json_set_new_object(json_get(request, "spec"), "memories_server");
    json_set(json_get(request, "spec"), "etcd", json_tokener_parse(etcd));
    return request;
}

START_TEST(a_server_does_not_cost_the_revisions_that_are_kept_for_ever)
{
    static const struct script nodes[] = { WHOLE };
    AUTO_JSON json_object *request =
        request_with_server("defragment", _i ? "{\"compact_after_s\":0}" : "{\"compact_after_s\":3600}");
    stage.nodes = nodes;
    ck_assert_int_eq(ops->converge(call, json_object_to_json_string(request)), MEMORIES_OK);
    ck_assert_ptr_nonnull(strstr(stage.changed, _i ? "/v3/maintenance/defragment" : "/v3/kv/compaction"));
}
END_TEST

START_TEST(after_the_turns_a_purge_disarms_the_alarm_and_needs_space_for_the_log)
{
    static const struct script nodes[] = { GOOD(ALARMED(ID1, ID2, "2")), GOOD(ALARMED(ID2, ID2, "2")),
                                           GOOD(ALARMED(ID3, ID2, "2")) };
    AUTO_JSON json_object *request = request_with_server("action", "{\"purge_after_s\":0}");
    json_set_string(request, "action", "purge");
    json_set(request, "progress",
             json_tokener_parse("{\"members\":[{\"name\":\"node1\"},{\"name\":\"node2\"},{\"name\":\"node3\"}]}"));
    stage.nodes = nodes;
    fake_host_set_run(tell_free_bytes, (char[]){ "100000000" });
    ck_assert_int_eq(ops->act(call, json_object_to_json_string(request)), MEMORIES_CONFLICT);
    ck_assert_ptr_nonnull(strstr(fake_call_error(call)->message, "the disk of node1"));
    ck_assert_ptr_nonnull(strstr(stage.changed, "/v3/maintenance/alarm"));
}
END_TEST

#define USES_1500_MB(id)                                                                                 \
    "{\"header\":{\"cluster_id\":\"10877577622748254384\",\"member_id\":\"" id "\",\"revision\":\"7\"}," \
    "\"dbSize\":\"1500000000\",\"dbSizeInUse\":\"1500000000\",\"leader\":\"" ID2 "\",\"raftTerm\":\"2\"}"

static const struct {
    const char *header, *limit;
    bool warns;
} small_nodes[] = {
    { "memories-room: 4000 9000000 3900", "the storage quota", false },
    { "memories-room: 4000 200000 3900", "the disk of node1", false },
    { "memories-room: 4000 50000 3900", "the disk of node1", true },
    { "memories-room: 4000 9000000 1900", "the memory of node1", false },
    { "memories-room: 4000 9000000 960", "the memory of node1", true },
};

START_TEST(a_node_that_is_too_small_for_the_quota_is_warned_of_in_time)
{
    static const struct script nodes[] = { GOOD(USES_1500_MB(ID1)), GOOD(USES_1500_MB(ID2)), GOOD(USES_1500_MB(ID3)) };
    const char *const headers[] = { small_nodes[_i].header, NULL };
    AUTO_JSON json_object *request = request_with_server("status", "{\"quota_mib\":6400}");
    stage.nodes = nodes;
    fake_host_set_headers(headers);
    ck_assert_int_eq(ops->status(call, json_object_to_json_string(request)), MEMORIES_OK);
    json_object *room = json_get(fake_call_result(call), "room");
    ck_assert_ptr_nonnull(strstr(json_get_string(room, "message"), small_nodes[_i].limit));
    ck_assert_int_eq(strstr(fake_call_result_text(call), "etcd may fail") != NULL, small_nodes[_i].warns);
    ck_assert_int_eq(json_get_int(room, "limit_bytes", 0) / 5 * 4 <= 1500000000, small_nodes[_i].warns);
}
END_TEST

START_TEST(no_member_is_defragmented_while_one_is_down)
{
    static const struct script nodes[] = { GOOD(FOLLOWS(ID1, ID2, "2")), GOOD(FOLLOWS(ID2, ID2, "2")), DOWN };
    stage.nodes = nodes;
    ck_assert_int_eq(ops->converge(call, request_for("ready ready ready", "defragment", _i ? 15000 : 0)),
                     _i ? MEMORIES_CONFLICT : MEMORIES_OK);
    ck_assert_uint_eq(stage.changes, 0);
}
END_TEST

START_TEST(a_backup_without_a_majority_asks_the_member_with_the_highest_index)
{
    static const struct script nodes[] = { BAD(LEADERLESS(ID1, "8")), DOWN,
                                           BAD("{\"header\":{\"member_id\":\"" ID3
                                               "\"},\"raftIndex\":\"10\",\"raftTerm\":\"7\"}") };
    stage.nodes = nodes;
    stage.change = (struct fake_response)REFUSED;
    ck_assert_int_eq(ops->backup(call, request_for("ready lost ready", "backup", 0)), MEMORIES_TRANSIENT);
    ck_assert_str_eq(stage.changed, "/v3/maintenance/snapshot {}");
    ck_assert_str_eq(fake_call_error(call)->where, "node3");
}
END_TEST

#define RECORD(revision, more) "{\"lineage\":\"" LINEAGE "\",\"revision\":" revision more "}"
#define LOST ",\"lost\":true"
/* A member of the cluster 0x2a. */
#define STRANGE(id)                                          \
    "{\"header\":{\"cluster_id\":\"42\",\"member_id\":\"" id \
    "\",\"revision\":\"90\"},\"leader\":\"1\",\"raftIndex\":\"99\"}"
#define STRANGER(id) GOOD(STRANGE(id))
/* A member that has founded the cluster again, with its id. */
#define FOUNDER(id)                                                                 \
    GOOD("{\"header\":{\"cluster_id\":\"10877577622748254384\",\"member_id\":\"" id \
         "\",\"revision\":\"1\"},\"leader\":\"" ID2 "\"}")
#define SPLIT STRANGER("1"), STRANGER("2"), BAD(LEADERLESS(ID3, "2"))

static const struct {
    struct script nodes[NODES];
    const char *record;
    const char *roles;    /* NULL: with the mark */
    const char *lineages; /* "!" behind a current one */
    const char *status;
    size_t asked, asked_roles;
} copies[] = {
    { { WHOLE }, NULL, NULL, LINEAGE "! " LINEAGE "! " LINEAGE "! ", "running", 6, 1 },
    { { WHOLE }, RECORD("7", ""), NULL, LINEAGE "! " LINEAGE "! " LINEAGE "! ", "running", 6, 0 },
    { { WHOLE }, RECORD("8", ""), NULL, LINEAGE "! " LINEAGE "! " LINEAGE "! ", "running", 9, 1 },
    { { WHOLE }, RECORD("6", ""), "{}", CLUSTER "! " CLUSTER "! " CLUSTER "! ", "running", 6, 1 },
    { { WHOLE }, RECORD("7", LOST), "{}", CLUSTER "! " CLUSTER "! " CLUSTER "! ", "running", 6, 1 },
    { { WHOLE }, RECORD("6", ""), "<html>", "? ? ? ", "running", 6, 1 },
    { { FOUNDER(ID1), FOUNDER(ID2), GOOD(FOLLOWS(ID3, ID2, "2")) },
      RECORD("7", ""),
      "{}",
      CLUSTER "! " CLUSTER "! " LINEAGE " ",
      "running",
      8,
      1 },
    { { DOWN, DOWN, BAD(LEADERLESS(ID3, "2")) }, RECORD("7", ""), NULL, "? ? " LINEAGE " ", "unavailable", 6, 0 },
    { { SPLIT }, NULL, NULL, "2a-" MARK "! 2a-" MARK "! " CLUSTER " ", "unavailable", 6, 1 },
    { { SPLIT }, RECORD("7", ""), NULL, "2a! 2a! " LINEAGE " ", "unavailable", 6, 0 },
    { { SPLIT }, RECORD("7", LOST ",\"best\":\"node3\""), NULL, "2a! 2a! " LINEAGE " ", "unavailable", 6, 0 },
    { { STRANGER("1"), STRANGER("2"), HANGING }, RECORD("7", ""), NULL, "2a! 2a! ? ", "unavailable", 6, 0 },
};

START_TEST(status_tells_the_copies)
{
    char told[256] = "";
    stage.nodes = copies[_i].nodes;
    stage.record = copies[_i].record;
    stage.roles = copies[_i].roles ? copies[_i].roles : stage.roles;
    ck_assert_int_eq(ops->status(call, request_for("ready ready ready", "status", 0)), MEMORIES_OK);
    json_object *result = fake_call_result(call);
    for (size_t i = 0; i < NODES; i++) {
        json_object *copy = json_at(json_get(json_get(json_get(result, "data"), "keys"), "copies"), i);
        const char *lineage = json_get_string(copy, "lineage");
        snprintf(told + strlen(told), sizeof told - strlen(told), "%s%s ", lineage ? lineage : "?",
                 json_get_bool(copy, "current", false) ? "!" : "");
    }
    ck_assert_str_eq(told, copies[_i].lineages);
    ck_assert_str_eq(json_get_string(result, "status"), copies[_i].status);
    ck_assert_uint_eq(stage.asked, copies[_i].asked);
    ck_assert_uint_eq(stage.asked_roles, copies[_i].asked_roles);
    ck_assert_uint_eq(stage.changes, 0);
}
END_TEST

static const struct {
    struct script nodes[NODES];
    const char *record;
    const char *source; /* NULL: it is refused */
    bool is_read;       /* from its disk */
} sources[] = {
    { { SPLIT }, NULL, "node3", false },
    { { SPLIT }, RECORD("7", ""), "node3", false },
    { { SPLIT }, RECORD("7", LOST ",\"best\":\"node3\""), "node3", false },
    { { STRANGER("1"), STRANGER("2"), HANGING }, RECORD("7", LOST), "node3", true },
    { { BAD(STRANGE("1")), BAD(STRANGE("2")), HANGING }, RECORD("7", LOST), "node3", true },
    { { BAD(STRANGE("1")), BAD(STRANGE("2")), BAD(LEADERLESS(ID3, "2")) }, RECORD("7", ""), "node3", false },
    { { FOUNDER(ID1), FOUNDER(ID2), HANGING }, RECORD("7", LOST), "node3", true },
    { { DOWN, HANGING, DOWN }, RECORD("7", ""), "node2", true },
    { { HANGING, HANGING, HANGING }, RECORD("7", ""), NULL, false },
    { { WHOLE }, RECORD("7", ""), "node2", false },
    { { WHOLE }, RECORD("7", ",\"damaged\":[\"node1\",\"node2\"]"), "node3", false },
    { { WHOLE }, RECORD("7", ",\"damaged\":[\"node1\",\"node2\",\"node3\"]"), NULL, false },
};

START_TEST(a_backup_comes_from_a_member_with_the_data)
{
    stage.nodes = sources[_i].nodes;
    stage.record = sources[_i].record;
    stage.change = (struct fake_response)REFUSED;
    int32_t code = ops->backup(call, request_for("ready ready ready", "backup", 0));
    ck_assert_int_eq(code, sources[_i].is_read  ? MEMORIES_OK
                           : sources[_i].source ? MEMORIES_TRANSIENT
                                                : MEMORIES_CONFLICT);
    if (sources[_i].source)
        ck_assert_str_eq(code ? fake_call_error(call)->where
                              : json_get_string(json_get(fake_call_result(call), "read"), "node"),
                         sources[_i].source);
}
END_TEST

START_TEST(a_cluster_without_its_data_is_left_as_it_is)
{
    static const struct script whole[] = { WHOLE }, split[] = { SPLIT };
    stage.nodes = _i < 2 ? whole : split;
    stage.record = (const char *[]){ RECORD("8", ""), RECORD("7", LOST), RECORD("7", ""), "{\"given_up\":true}" }[_i];
    stage.list.body = LIST(ENTRY(ID1, "node1") "," ENTRY(ID2, "node2")); /* node3 would be added */
    ck_assert_int_eq(ops->converge(call, request_for("ready ready ready", "start", 0)),
                     _i < 2 ? MEMORIES_OK : MEMORIES_CONFLICT);
    fake_call_free(call);
    call = fake_call_new();
    ck_assert_int_eq(ops->release(call, request_for("ready ready ready", "heal", 0)), MEMORIES_CONFLICT);
    ck_assert_ptr_nonnull(strstr(fake_call_error(call)->hint, "memories restore consensus-x FILE"));
    ck_assert_uint_eq(stage.changes, 0);
}
END_TEST

START_TEST(only_an_update_brings_the_guard_and_pre_vote)
{
    char request[128];
    snprintf(request, sizeof request, "{\"version\":1,\"deployment\":\"x\",\"config\":{}%s}",
             _i ? "" : ",\"revision\":0");
    ck_assert_int_eq(ops->plan(call, request), MEMORIES_OK);
    ck_assert_int_eq(strstr(fake_call_result_text(call), "--pre-vote") != NULL, _i);
    ck_assert_int_eq(strstr(fake_call_result_text(call), "first-start") != NULL, _i);
}
END_TEST

START_TEST(a_cluster_keeps_the_default_that_it_was_created_with)
{
    static const struct {
        const char *request, *retention;
    } plans[] = {
        { "\"config\":{}", "\"3600s\"" },
        { "\"config\":{},\"defaults\":{\"compact_after_s\":3600}", "\"3600s\"" },
        { "\"config\":{},\"defaults\":{}", NULL },
        { "\"config\":{\"consensus\":{\"compact_after_s\":60}},\"defaults\":{}", "\"60s\"" },
        { "\"config\":{\"consensus\":{\"compact_after_s\":0}}", NULL },
    };
    static const char option[] = "\"--auto-compaction-retention\",";
    char request[256];
    snprintf(request, sizeof request, "{\"version\":1,\"deployment\":\"x\",%s}", plans[_i].request);
    ck_assert_int_eq(ops->plan(call, request), MEMORIES_OK);
    const char *found = strstr(fake_call_result_text(call), option), *retention = plans[_i].retention;
    ck_assert(retention ? found && !strncmp(found + strlen(option), retention, strlen(retention)) : !found);
    ck_assert_int_eq(json_get_int(json_get_object(fake_call_result(call), "defaults"), "compact_after_s", -1),
                     strstr(request, "\"defaults\":{}") ? 0 : 3600);
}
END_TEST

#define LARGE(id)                                                                                        \
    "{\"header\":{\"cluster_id\":\"10877577622748254384\",\"member_id\":\"" id "\",\"revision\":\"7\"}," \
    "\"dbSize\":\"4000000000\",\"leader\":\"" ID2 "\",\"raftIndex\":\"9\",\"raftTerm\":\"2\"}"

static int32_t converge_after(int minutes)
{
    AUTO_JSON json_object *request = json_tokener_parse(request_for("ready ready ready", "resume", minutes * 60000));
    ck_assert(!json_set_int(request, "waiting_ms", 60000));
    return ops->converge(call, json_object_to_json_string(request));
}

START_TEST(a_large_database_gives_a_member_more_time)
{
    static const struct script nodes[] = { GOOD(LARGE(ID1)), GOOD(LARGE(ID2)), DOWN };
    stage.nodes = nodes;
    stage.list.body = SERVED_LIST;
    ck_assert_int_eq(converge_after(10), MEMORIES_OK);
    ck_assert_int_eq(json_get_int(json_get(fake_call_result(call), "progress"), "transfer_minutes", 0), 10);
    ck_assert_int_eq(converge_after(20), MEMORIES_FAILED);
}
END_TEST

#define WITH_SERVER(more) "\"config\":{\"server\":{}" more "}"
static const struct {
    const char *request;
    int quota_mib;
    bool trims_log;
} quotas[] = {
    { "\"config\":{\"storage_size\":100}", 2048, false },
    { WITH_SERVER(""), 6400, true },
    { WITH_SERVER(",\"storage_size\":100"), 8192, true },
    { WITH_SERVER(",\"storage\":{\"size\":8}"), 2048, true },
    { WITH_SERVER(",\"storage_size\":8,\"hardware\":{\"storage\":{\"data_volume\":{\"size\":14}}}"), 4096, true },
    { WITH_SERVER(",\"hardware\":{\"memory\":{\"ram\":1.5}}"), 3072, true },
    { WITH_SERVER(",\"node_specs\":[{\"id\":\"a\"},{\"id\":\"b\",\"storage_size\":14}]"), 4096, true },
    { WITH_SERVER(",\"consensus\":{\"quota_mib\":64,\"snapshot_count\":0}"), 64, false },
    /* Those that exist */
    { WITH_SERVER("") ",\"defaults\":{\"compact_after_s\":3600}", 2048, false },
    { WITH_SERVER(",\"storage_size\":100") ",\"defaults\":{\"quota_mib\":6400,\"snapshot_count\":1000}", 6400, true },
};

START_TEST(only_a_new_cluster_with_a_server_gets_the_quota_that_fits)
{
    char request[256];
    snprintf(request, sizeof request, "{\"version\":1,\"deployment\":\"x\",%s}", quotas[_i].request);
    ck_assert_int_eq(ops->plan(call, request), MEMORIES_OK);
    ck_assert_int_eq(json_get_int(json_get(fake_call_result(call), "etcd"), "quota_mib", 0), quotas[_i].quota_mib);
    const char *spec = fake_call_result_text(call);
    ck_assert_int_eq(strstr(spec, "--quota-backend-bytes") != NULL, quotas[_i].quota_mib != 2048);
    ck_assert_int_eq(strstr(spec, "--snapshot-count") != NULL, quotas[_i].trims_log);
}
END_TEST

START_TEST(converge_ends)
{
    static const char *const reasons[] = { "deploy", "start", "update", "resume" };
    static const struct script nodes[] = { WHOLE };
    stage.nodes = nodes;
    ck_assert_int_eq(ops->converge(call, request_for("ready ready ready", reasons[_i], 300)), MEMORIES_OK);
    ck_assert_str_eq(
        fake_call_result_text(call),
        "{\"done\":true,\"result\":{\"leader_node\":\"node2\",\"follower_nodes\":[\"node1\",\"node3\"],"
        "\"endpoints\":[\"https://127.9.0.1:2379\",\"https://127.9.0.2:2379\",\"https://127.9.0.3:2379\"]}}");
    /* One batch to all, one to the leader. */
    ck_assert_uint_eq(fake_host_http_batches(), 2);
    ck_assert_uint_eq(stage.asked, 8);
}
END_TEST

static const struct {
    const char *list;
    const char *message;
} differences[] = {
    { LIST(ENTRY(ID1, "node1") "," ENTRY(ID2, "node2") "," ENTRY(ID3, "node3") "," ENTRY("7", "node4")),
      "the members of the running cluster differ from the configuration: the cluster member node4 is not a node of the "
      "deployment" },
};

START_TEST(other_members_than_nodes_are_an_error)
{
    static const struct script nodes[] = { GOOD(FOLLOWS(ID1, ID2, "2")), GOOD(FOLLOWS(ID2, ID2, "2")), DOWN };
    stage.nodes = nodes;
    stage.list.body = differences[_i].list;
    ck_assert_int_eq(ops->converge(call, request_for("ready ready ready", "update", 0)), MEMORIES_UNSUPPORTED);
    ck_assert_str_eq(fake_call_error(call)->message, differences[_i].message);
    ck_assert_str_eq(fake_call_error(call)->where, "config.node_specs");
}
END_TEST

/* ---- Members that come ---- */

#define LEARNER(id, name) \
    "{\"ID\":\"" id "\",\"name\":\"" name "\",\"peerURLs\":[\"https://x:2380\"],\"isLearner\":true}"
#define TWO_LIST ENTRY(ID1, "node1") "," ENTRY(ID2, "node2")

static const struct {
    const char *list;
    struct fake_response change;
    const char *changed;
    const char *message;
} joins[] = {
    { LIST(SERVED(ID1, "node1") "," SERVED(ID2, "node2")),
      { 503, "{\"error\":\"etcdserver: unhealthy cluster\",\"code\":14}", 0, NULL },
      "/v3/cluster/member/add {\"peerURLs\":[\"https://127.9.0.3:2380\"],\"isLearner\":true}",
      "node3 joins: HTTP status 503: etcdserver: unhealthy cluster; node2: connection refused" },
    { LIST(TWO_LIST),
      { 200, "{}", 0, NULL },
      "/v3/cluster/member/add {\"peerURLs\":[\"https://127.9.0.3:2380\"],\"isLearner\":true}",
      "node3 joins" },
    { LIST(TWO_LIST),
      { 503, "{\"error\":\"etcdserver: unhealthy cluster\",\"code\":14}", 0, NULL },
      "/v3/cluster/member/add {\"peerURLs\":[\"https://127.9.0.3:2380\"],\"isLearner\":true}",
      "node3 joins: HTTP status 503: etcdserver: unhealthy cluster" },
    { LIST(TWO_LIST "," ANNOUNCED(ID3, "127.9.0.3")),
      { 412, "{\"error\":\"not in sync\"}", 0, NULL },
      "/v3/cluster/member/promote {\"ID\":\"" ID3 "\"}",
      "node3 is being promoted to a voting member: HTTP status 412: not in sync" },
    { LIST(TWO_LIST "," LEARNER(ID3, "node3")),
      { 200, "{}", 0, NULL },
      "/v3/cluster/member/promote {\"ID\":\"" ID3 "\"}",
      "node3 is being promoted to a voting member" },
    /* It was announced at an address that node3 has not got. */
    { LIST(TWO_LIST "," ANNOUNCED("7", "127.9.0.77")),
      { 200, "{}", 0, NULL },
      "/v3/cluster/member/remove {\"ID\":\"7\"}",
      "a learner without a node leaves" },
    /* One at a time: node3 has to wait until node2 has its vote. */
    { LIST(ENTRY(ID1, "node1") "," LEARNER(ID2, "node2")),
      { 200, "{}", 0, NULL },
      "/v3/cluster/member/promote {\"ID\":\"" ID2 "\"}",
      "node2 is being promoted to a voting member" },
};

START_TEST(converge_takes_in_nodes_that_are_no_members)
{
    static const struct script nodes[] = { GOOD(FOLLOWS(ID1, ID1, "2")), GOOD(FOLLOWS(ID2, ID1, "2")), DOWN };
    static const struct script second_down[] = { GOOD(FOLLOWS(ID1, ID1, "2")), DOWN, DOWN };
    stage.nodes = _i ? nodes : second_down;
    stage.list.body = joins[_i].list;
    stage.change = joins[_i].change;
    ck_assert_int_eq(ops->converge(call, request_for("ready ready ready", "update", 0)), MEMORIES_OK);
    ck_assert(!json_get_bool(fake_call_result(call), "done", true));
    ck_assert_str_eq(json_get_string(fake_call_result(call), "message"), joins[_i].message);
    ck_assert_str_eq(stage.changed, joins[_i].changed);
    /* If the leader calls the cluster unhealthy, the other healthy member is asked too. */
    ck_assert_uint_eq(stage.changes, _i && joins[_i].change.status == 503 ? 2 : 1);
}
END_TEST

/* ---- Members that go ---- */

static char *release_request(const char *states, const char *leaving, const char *more)
{
    static char text[4096];
    char *request = request_for(states, "heal", 0);
    request[strlen(request) - 1] = '\0';
    /* A node in the spec comes back: node2 is replaced, the others are not wanted any more. */
    char *spec = strstr(request, "{\"bootstrap\"");
    *spec = '\0';
    snprintf(text, sizeof text, "%s{\"name\":\"node2\",\"bootstrap\"%s,\"leaving\":[%s]%s}", request,
             spec + strlen("{\"bootstrap\""), leaving, more);
    return text;
}

#define NODE2_DOWN                                                       \
    {                                                                    \
        GOOD(FOLLOWS(ID1, ID1, "2")), DOWN, GOOD(FOLLOWS(ID3, ID1, "2")) \
    }
#define ALL_UP                                                                                   \
    {                                                                                            \
        GOOD(FOLLOWS(ID1, ID1, "2")), GOOD(FOLLOWS(ID2, ID1, "2")), GOOD(FOLLOWS(ID3, ID1, "2")) \
    }

static const struct {
    struct script nodes[NODES];
    const char *leaving;
    const char *list;
    const char *changed; /* NULL: nothing is */
    const char *released;
    const char *message;
} releases[] = {
    { NODE2_DOWN, "\"node2\"", FULL_LIST, "/v3/cluster/member/remove {\"ID\":\"" ID2 "\"}", "[ ]",
      "node2 has left the cluster" },
    /* Its successor is not announced: the address is not known yet. */
    { NODE2_DOWN, "\"node2\"", LIST(ENTRY(ID1, "node1") "," ENTRY(ID3, "node3")), NULL, "[ \"node2\" ]", NULL },
    { NODE2_DOWN, "\"node2\"", LIST(ENTRY(ID1, "node1") "," ENTRY(ID3, "node3") "," ANNOUNCED("7", "127.9.0.2")),
      "/v3/cluster/member/remove {\"ID\":\"7\"}", "[ ]", "node2 has left the cluster" },
    /* It was announced, and never came: the others would go on waiting for it. */
    { { GOOD(FOLLOWS(ID1, ID1, "2")), GOOD(FOLLOWS(ID2, ID1, "2")), DOWN },
      "\"node3\"",
      LIST(TWO_LIST "," ANNOUNCED(ID3, "127.9.0.3")),
      "/v3/cluster/member/remove {\"ID\":\"" ID3 "\"}",
      "[ ]",
      "node3 has left the cluster" },
    { ALL_UP, "\"node3\"", LIST(TWO_LIST), NULL, "[ \"node3\" ]", NULL },
    { ALL_UP, "\"node3\"", FULL_LIST, "/v3/cluster/member/remove {\"ID\":\"" ID3 "\"}", "[ ]",
      "node3 has left the cluster" },
    { ALL_UP, "\"node1\"", FULL_LIST, "/v3/maintenance/transfer-leadership {\"targetID\":\"" ID2 "\"}", "[ ]",
      "node1 is transferring leadership to node2" },
    /* The leader answers its peers alone. */
    { { GOOD(FOLLOWS(ID1, ID2, "2")), DOWN, GOOD(FOLLOWS(ID3, ID2, "2")) },
      "\"node2\"",
      FULL_LIST,
      "/v3/cluster/member/remove {\"ID\":\"" ID2 "\"}",
      "[ ]",
      "node2 has left the cluster" },
    { { BAD(LEADERLESS(ID1, "2")), DOWN, BAD(LEADERLESS(ID3, "2")) },
      "\"node2\"",
      FULL_LIST,
      NULL,
      "[ ]",
      "waiting for a leader" },
};

START_TEST(release_lets_members_go_one_by_one)
{
    stage.nodes = releases[_i].nodes;
    stage.list.body = releases[_i].list;
    ck_assert_int_eq(ops->release(call, release_request("ready ready ready", releases[_i].leaving, "")), MEMORIES_OK);
    json_object *result = fake_call_result(call);
    const char *message = json_get_string(result, "message");
    ck_assert_str_eq(json_object_to_json_string(json_get(result, "released")), releases[_i].released);
    ck_assert_int_eq(json_get_bool(result, "done", false), message == NULL);
    ck_assert_pstr_eq(message, releases[_i].message);
    ck_assert_str_eq(stage.changed, releases[_i].changed ? releases[_i].changed : "");
}
END_TEST

static const struct {
    struct script nodes[NODES];
    const char *leaving;
    const char *more;
    int32_t code;
    const char *message;
} refusals[] = {
    { ALL_UP, "\"node2\"", ",\"check\":true", MEMORIES_OK, NULL },
    { NODE2_DOWN, "\"node2\"", ",\"check\":true", MEMORIES_OK, NULL },
    { NODE2_DOWN, "\"node3\"", ",\"check\":true", MEMORIES_CONFLICT,
      "the cluster has 3 members, of which 2 are healthy; only 1 of the 2 members that would remain are healthy, which "
      "is not a majority; node2: connection refused" },
    { { GOOD(FOLLOWS(ID1, ID1, "2")), DOWN, DOWN },
      "\"node2\"",
      ",\"check\":true",
      MEMORIES_CONFLICT,
      "the cluster has 3 members, of which 1 are healthy; only 1 of the 2 members that would remain are healthy, which "
      "is not a majority; node3: connection refused" },
    /* Those that are left elect: the release waits for that. */
    { { BAD(LEADERLESS(ID1, "2")), DOWN, BAD(LEADERLESS(ID3, "2")) },
      "\"node2\"",
      ",\"check\":true",
      MEMORIES_OK,
      NULL },
    { { BAD(LEADERLESS(ID1, "2")), DOWN, DOWN },
      "\"node2\"",
      ",\"check\":true",
      MEMORIES_CONFLICT,
      "the cluster has 3 members, of which 1 are healthy; only 1 of the 2 members that would remain are healthy, which "
      "is not a majority; node3: connection refused" },
    { ALL_UP, "\"node1\",\"node2\",\"node3\"", ",\"check\":true", MEMORIES_CONFLICT,
      "no cluster member would remain, and the data would be lost" },
    { NODE2_DOWN, "\"node2\"", ",\"check\":true,\"force_new_cluster\":\"node1\"", MEMORIES_UNSUPPORTED,
      "a cluster that has lost its majority can't be formed again, because its members can't determine which of them "
      "has "
      "the latest writes" },
};

START_TEST(release_checks_the_majority_and_changes_nothing)
{
    stage.nodes = refusals[_i].nodes;
    ck_assert_int_eq(ops->release(call, release_request("ready ready ready", refusals[_i].leaving, refusals[_i].more)),
                     refusals[_i].code);
    if (refusals[_i].message)
        ck_assert_str_eq(fake_call_error(call)->message, refusals[_i].message);
    ck_assert_uint_eq(stage.changes, 0);
}
END_TEST

/* One step of move-leader. As in the core, an answer's progress replaces that of the request. */
static bool move_leader_is_done(json_object *request, const struct script *nodes)
{
    stage.nodes = nodes;
    fake_call_free(call);
    call = fake_call_new();
    ck_assert_int_eq(ops->act(call, json_object_to_json_string(request)), MEMORIES_OK);
    json_object *answer = fake_call_result(call);
    ck_assert_int_eq(json_set_optional_ref(request, "progress", json_get(answer, "progress")), 0);
    return json_get_bool(answer, "done", false);
}

START_TEST(move_leader_keeps_its_successor_through_the_election)
{
    static const struct script before[] = { WHOLE };
    static const struct script during[] = { BAD(LEADERLESS(ID1, "3")), BAD(LEADERLESS(ID2, "3")),
                                            BAD(LEADERLESS(ID3, "3")) };
    static const struct script after[] = { GOOD(FOLLOWS(ID1, ID1, "3")), GOOD(FOLLOWS(ID2, ID1, "3")),
                                           GOOD(FOLLOWS(ID3, ID1, "3")) };
    AUTO_JSON json_object *request = json_tokener_parse(request_for("ready ready ready", "action", 0));
    ck_assert_int_eq(json_set_string(request, "action", "move-leader"), 0);
    ck_assert(!move_leader_is_done(request, before));
    ck_assert_ptr_nonnull(strstr(stage.changed, ID1));
    ck_assert(!move_leader_is_done(request, during));
    ck_assert(move_leader_is_done(request, after));
    ck_assert_uint_eq(stage.changes, 1);
}
END_TEST

static const struct {
    struct script nodes[NODES];
    const char *reason, *action, *waiting_on;
} awaited[] = {
    { NODE2_DOWN, "defragment", NULL, "[ \"node2\" ]" },
    { NODE2_DOWN, "action", "purge", "[ \"node2\" ]" },
    { { WHOLE }, "action", "move-leader", "[ \"node1\", \"node2\" ]" },
};

START_TEST(a_wait_lists_the_members_that_it_needs)
{
    AUTO_JSON json_object *request = request_with_server(awaited[_i].reason, "{\"purge_after_s\":0}");
    ck_assert(!json_fill(request, JSON_OPTIONAL_TEXT("action", awaited[_i].action), JSON_INT("elapsed_ms", 0)));
    stage.nodes = awaited[_i].nodes;

    const char *text = json_object_to_json_string(request);
    ck_assert_int_eq(awaited[_i].action ? ops->act(call, text) : ops->converge(call, text), MEMORIES_OK);
    ck_assert_str_eq(json_object_to_json_string(json_get(fake_call_result(call), "waiting_on")), awaited[_i].waiting_on);
}
END_TEST

START_TEST(a_leader_that_leaves_waits_on_its_successor)
{
    static const struct script nodes[] = ALL_UP;
    stage.nodes = nodes;
    ck_assert_int_eq(ops->release(call, release_request("ready ready ready", "\"node1\"", "")), MEMORIES_OK);
    ck_assert_str_eq(json_object_to_json_string(json_get(fake_call_result(call), "waiting_on")), "[ \"node2\" ]");
}
END_TEST

START_TEST(a_request_without_nodes_is_a_defect)
{
    ck_assert_int_eq(ops->status(call, "{\"version\":1,\"deployment\":\"x\",\"nodes\":[]}"), MEMORIES_INTERNAL);
    ck_assert_str_eq(fake_call_error(call)->message, "the request has no deployment or no nodes");
}
END_TEST

START_TEST(memory_that_runs_out_is_reported)
{
    static const struct script scripts[][NODES] = {
        { WHOLE },
        { BAD(ALARMED(ID1, ID3, "4")), DOWN, BAD(ALARMED(ID3, ID3, "4")) },
        { BAD(LEADERLESS(ID1, "7")), HANGING, DOWN },
    };
    stage.nodes = scripts[_i / 2];
    check_out_of_memory(_i % 2 ? ops->status : ops->converge, request_for("ready ready ready", "deploy", 0));
}
END_TEST

int main(void)
{
    TCase *test_case = tcase_create("status");
    tcase_add_checked_fixture(test_case, setup, teardown);
    tcase_add_loop_test(test_case, status_tells_what_is_there, 0, (int)ARRAY_COUNT(cases));
    tcase_add_test(test_case, a_member_tells_all_it_knows);
    tcase_add_test(test_case, the_leader_tells_what_it_has_heard_of_a_member_that_does_not_answer);
    tcase_add_loop_test(test_case, the_others_tell_of_a_member_that_does_not_answer, 0, ARRAY_COUNT(witnesses));
    tcase_add_loop_test(test_case, converge_waits, 0, (int)ARRAY_COUNT(waits));
    tcase_add_loop_test(test_case, a_member_that_does_not_come_back_is_not_waited_for_without_end, 0,
                        (int)ARRAY_COUNT(patience));
    tcase_add_test(test_case, a_founder_is_waited_for_when_the_first_deployment_is_resumed);
    tcase_add_test(test_case, a_node_under_way_is_waited_for);
    tcase_add_test(test_case, the_alarm_of_a_cluster_with_room_is_disarmed);
    tcase_add_loop_test(test_case, corruption_fails_at_once_unless_it_came_with_a_snapshot, 0, 2);
    tcase_add_test(test_case, members_are_defragmented_in_turns_and_the_leader_last);
    tcase_add_loop_test(test_case, a_full_cluster_loses_its_old_revisions_unless_they_are_to_be_kept, 0, 2);
    tcase_add_loop_test(test_case, a_member_is_defragmented_only_with_space_for_the_copy, 0, 2);
    tcase_add_loop_test(test_case, a_server_does_not_cost_the_revisions_that_are_kept_for_ever, 0, 2);
    tcase_add_loop_test(test_case, a_node_that_is_too_small_for_the_quota_is_warned_of_in_time, 0,
                        ARRAY_COUNT(small_nodes));
    tcase_add_test(test_case, after_the_turns_a_purge_disarms_the_alarm_and_needs_space_for_the_log);
    tcase_add_loop_test(test_case, no_member_is_defragmented_while_one_is_down, 0, 2);
    tcase_add_test(test_case, a_backup_without_a_majority_asks_the_member_with_the_highest_index);
    tcase_add_loop_test(test_case, status_tells_the_copies, 0, (int)ARRAY_COUNT(copies));
    tcase_add_loop_test(test_case, a_backup_comes_from_a_member_with_the_data, 0, (int)ARRAY_COUNT(sources));
    tcase_add_loop_test(test_case, a_cluster_without_its_data_is_left_as_it_is, 0, 4);
    tcase_add_loop_test(test_case, only_an_update_brings_the_guard_and_pre_vote, 0, 2);
    tcase_add_loop_test(test_case, a_cluster_keeps_the_default_that_it_was_created_with, 0, 5);
    tcase_add_loop_test(test_case, only_a_new_cluster_with_a_server_gets_the_quota_that_fits, 0, ARRAY_COUNT(quotas));
    tcase_add_test(test_case, a_large_database_gives_a_member_more_time);
    tcase_add_loop_test(test_case, converge_ends, 0, 4);
    tcase_add_loop_test(test_case, other_members_than_nodes_are_an_error, 0, (int)ARRAY_COUNT(differences));
    tcase_add_loop_test(test_case, converge_takes_in_nodes_that_are_no_members, 0, (int)ARRAY_COUNT(joins));
    tcase_add_loop_test(test_case, release_lets_members_go_one_by_one, 0, (int)ARRAY_COUNT(releases));
    tcase_add_loop_test(test_case, release_checks_the_majority_and_changes_nothing, 0, (int)ARRAY_COUNT(refusals));
    tcase_add_test(test_case, move_leader_keeps_its_successor_through_the_election);
    tcase_add_loop_test(test_case, a_wait_lists_the_members_that_it_needs, 0, (int)ARRAY_COUNT(awaited));
    tcase_add_test(test_case, a_leader_that_leaves_waits_on_its_successor);
    tcase_add_test(test_case, a_request_without_nodes_is_a_defect);
    tcase_add_loop_test(test_case, memory_that_runs_out_is_reported, 0, 6);
    Suite *suite = suite_create("consensus_status");
    suite_add_tcase(suite, test_case);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed != 0;
}
