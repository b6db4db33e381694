/* members.c - asking the members of a running cluster (API: etcd.io/docs/v3.4/rfc) */
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "sdk/kit/etcd/cluster.h"
#include "sdk/kit/etcd/grpc.h"
#include "sdk/kit/http.h"
#include "sdk/kit/plugin.h"

const char *cluster_keep(struct cluster *cluster, const char *text)
{
    cluster->out_of_memory |= !text;
    return text ? text : "";
}

uint64_t cluster_number(json_object *object, const char *key)
{
    const char *text = json_get_string(object, key);
    return text ? strtoull(text, NULL, 10) : 0;
}

int64_t member_revision(const struct member *member)
{
    return (int64_t)cluster_number(json_get_object(member->status, "header"), "revision");
}

static int32_t read_member(struct cluster *cluster, struct member *member, json_object *node, int port, int peer_port)
{
    struct memories_call *call = cluster->call;
    const char *address = json_get_string(json_get_object(node, "outputs"), "address");
    const char *inside = json_get_string(json_get_object(node, "outputs"), "private_address");
    member->name = json_get_string(node, "name");
    member->state = json_get_string(node, "state");
    if (!member->name || !member->state)
        return plugin_fail(call, MEMORIES_INTERNAL, NULL, NULL,
                           "the request to the topology plugin contains a node without a name or state");
    if (!address)
        return MEMORIES_OK;
    member->address = address;
    member->connect = http_authority(call, address, port);
    member->url = plugin_format(call, "https://%s", member->connect ? member->connect : "");
    member->base = plugin_format(call, "https://%s:%d", member->name, port);
    const char *peer = http_authority(call, inside ? inside : address, peer_port);
    member->peer_url = plugin_format(call, "https://%s", peer ? peer : "");
    bool complete = member->connect && member->url && member->base && peer && member->peer_url;
    return complete ? MEMORIES_OK : plugin_no_memory(call);
}

int32_t cluster_read(struct cluster *cluster, struct memories_call *call, json_object *request, int client_port,
                     int peer_port)
{
    json_object *nodes = json_get_array(request, "nodes");
    *cluster = (struct cluster){ .call = call, .request = request };
    cluster->deployment = json_get_string(cluster->request, "deployment");
    if (!cluster->deployment || !json_count(nodes))
        return plugin_fail(cluster->call, MEMORIES_INTERNAL, NULL, NULL, "the request has no deployment or no nodes");
    cluster->members = plugin_host->allocate(cluster->call, json_count(nodes) * sizeof *cluster->members);
    if (!cluster->members)
        return plugin_no_memory(cluster->call);
    cluster->count = json_count(nodes);
    for (size_t i = 0; i < cluster->count; i++) {
        int32_t code = read_member(cluster, &cluster->members[i], json_at(nodes, i), client_port, peer_port);
        if (code)
            return code;
    }
    return MEMORIES_OK;
}

static bool can_ask(const struct member *member)
{
    return member->connect && !strcmp(member->state, "ready");
}

static void take_status(struct cluster *cluster, struct member *member, const struct memories_http_response *response)
{
    json_object *status = response->status == 200 ? json_tokener_parse(response->body) : NULL;
    uint64_t id = cluster_number(json_get_object(status, "header"), "member_id");
    json_replace(&member->status, status);
    member->answered = id != 0;
    member->errors = json_get_array(status, "errors");
    if (!id) {
        member->is_mute = !response->status && response->error_code == MEMORIES_TIMEOUT;
        member->problem = response->status == 200 ? "the node responds, but not with an etcd status"
                                                  : cluster_keep(cluster, http_problem(cluster->call, response));
        return;
    }
    member->cluster_id = cluster_number(json_get_object(status, "header"), "cluster_id");
    member->id = id;
    member->leader = cluster_number(status, "leader");
    member->term = cluster_number(status, "raftTerm");
    member->index = cluster_number(status, "raftIndex");
    member->applied = cluster_number(status, "raftAppliedIndex");
    member->db_size_bytes = cluster_number(status, "dbSize");
    member->db_used_bytes = cluster_number(status, "dbSizeInUse");
    member->version = json_get_string(status, "version");
    member->learner = json_get_bool(status, "isLearner", false);
}

/* The first error that the member reports, other than an alarm. */
static const char *find_complaint(const struct member *member)
{
    json_each_string(member->errors, text)
        if (text && !strstr(text, "alarm:"))
            return text;
    return NULL;
}

/* An error that the member reports says more than the health check that fails because of it. */
static void take_health(struct cluster *cluster, struct member *member, const struct memories_http_response *response)
{
    if (!member->answered)
        return;
    AUTO_JSON json_object *body = json_tokener_parse(response->body ? response->body : "");
    member->healthy = member->is_current = response->status == 200 && json_says(body, "health", "true");
    if (member->healthy)
        return;
    const char *complaint = find_complaint(member);
    if (complaint)
        member->problem = complaint;
    else if (response->status)
        member->problem = cluster_format(cluster, "the member's health check fails (HTTP status %d)", response->status);
    else
        member->problem = cluster_keep(cluster, http_problem(cluster->call, response));
}

/*
 * After a leader has ended, the others name it for one more election timeout; and a leader that is cut off from the
 * others goes on naming itself. So the leader is the member that names itself, has just served a read that needs a
 * majority (its health check), and has the highest term of such members. The alarm CORRUPT makes the health check
 * fail, but the member still leads.
 *
 * This machine may not reach the leader while its peers do. Then the cluster works, because members forward requests
 * to it.
 */
void cluster_find_leader(struct cluster *cluster)
{
    array_each(cluster->members, cluster->count, member) {
        if (!member->answered || member->leader != member->id || member->is_stranger ||
            !(member->healthy || alarm_is_known_to(member, ALARM_CORRUPT, NULL)))
            continue;
        if (!cluster->leader || member->term > cluster->leader->term)
            cluster->leader = member;
    }
    cluster->agreed = cluster->leader != NULL;
    cluster->spokesman = cluster->leader;
    array_each(cluster->members, cluster->count, member) {
        cluster->healthy += member->healthy;
        if (!cluster->spokesman && member->healthy && !member->learner)
            cluster->spokesman = member;
        if (cluster->leader && member->healthy)
            cluster->agreed &= member->leader == cluster->leader->id && member->term == cluster->leader->term;
    }
}

/* A full cluster reads, deletes, elects and changes its members. So its members count as healthy. */
int32_t cluster_ask(struct cluster *cluster)
{
    size_t asked = 0;
    struct question *questions = plugin_host->allocate(cluster->call, 2 * cluster->count * sizeof *questions);
    const struct memories_http_response **responses =
        plugin_host->allocate(cluster->call, 2 * cluster->count * sizeof *responses);
    if (!questions || !responses)
        return plugin_no_memory(cluster->call);
    array_each(cluster->members, cluster->count, member) {
        if (!can_ask(member))
            continue;
        questions[asked++] = (struct question){ .member = member, .path = "/v3/maintenance/status", .body = "{}" };
        questions[asked++] = (struct question){ .member = member, .path = "/health?exclude=NOSPACE" };
    }
    int32_t code = cluster_send(cluster, questions, asked, responses);
    if (code)
        return code;
    asked = 0;
    array_each(cluster->members, cluster->count, member) {
        if (!can_ask(member)) {
            const char *state = member->connect ? member->state : "not there";
            member->problem = cluster_format(cluster, "the node is %s", state);
            continue;
        }
        take_status(cluster, member, responses[asked++]);
        take_health(cluster, member, responses[asked++]);
    }
    /* There are versions of etcd that tell their status to root alone. */
    return cluster->is_denied ? cluster_fail_denied(cluster) : MEMORIES_OK;
}

int32_t cluster_ask_again(struct cluster *cluster, struct member *member)
{
    const struct memories_http_response *response;
    int32_t code = cluster_post(cluster, member, "/v3/maintenance/status", "{}", &response);
    if (code)
        return code;
    if (response->status == 200)
        take_status(cluster, member, response);
    member->healthy = member->answered;
    member->is_current = member->answered && response->status == 200;
    return MEMORIES_OK;
}

void cluster_wait_on(struct cluster *cluster, const struct member *member)
{
    if (member)
        cluster->members[member - cluster->members].is_awaited = true;
}

int cluster_set_waiting_on(const struct cluster *cluster, json_object *answer)
{
    json_object *names = json_set_new_array(answer, "waiting_on");
    int failed = !names;
    array_each_while(cluster->members, cluster->count, member, !failed)
        if (member->is_awaited)
            failed = json_add_string(names, member->name);
    return failed;
}

void cluster_release(struct cluster *cluster)
{
    array_each(cluster->members, cluster->count, member)
        json_object_put(member->status);
    json_object_put(cluster->request);
}

bool cluster_is_for(const struct cluster *cluster, const char *reason)
{
    return json_says(cluster->request, "reason", reason);
}

const struct member *cluster_find_member(const struct cluster *cluster, const char *name)
{
    return ARRAY_FIND(cluster->members, cluster->count, name, name);
}

bool cluster_is_stopped(const struct cluster *cluster)
{
    array_each(cluster->members, cluster->count, member)
        if (strcmp(member->state, "stopped"))
            return false;
    return true;
}

const struct member *cluster_find_sick(const struct cluster *cluster)
{
    array_each(cluster->members, cluster->count, member)
        if (!member->healthy)
            return member;
    return NULL;
}

const struct member *cluster_find_best_informed(const struct cluster *cluster)
{
    const struct member *best = cluster->leader;
    array_each_while(cluster->members, cluster->count, member, !cluster->leader) {
        bool is_better =
            !best || member->index > best->index || (member->index == best->index && member->term > best->term);
        if (member->answered && !member->learner && !member->is_stranger && is_better)
            best = member;
    }
    return best;
}

static bool is_gone(const struct member *member)
{
    return !strcmp(member->state, "lost") || !strcmp(member->state, "broken");
}

bool cluster_has_lost_majority(const struct cluster *cluster)
{
    size_t left = 0;
    array_each(cluster->members, cluster->count, member)
        left += !is_gone(member);
    return !cluster->spokesman && left <= cluster->count / 2;
}

bool cluster_has_majority_down(const struct cluster *cluster)
{
    size_t down = 0;
    array_each(cluster->members, cluster->count, member)
        down += is_gone(member) || (can_ask(member) && !member->answered && !member->is_mute);
    return !cluster->spokesman && cluster->count - down <= cluster->count / 2;
}

/* A restore needs all machines. */
const char *cluster_way_out(struct cluster *cluster)
{
    const char *id = cluster->deployment;
    bool has_machines = true;
    array_each(cluster->members, cluster->count, member)
        has_machines &= can_ask(member);
    const char *in_place = has_machines ? plugin_format(cluster->call, "`memories restore %s FILE` or ", id) : "";
    return cluster_format(cluster,
                          "save the remaining data with `memories backup %s FILE`, and create a new cluster from "
                          "that backup or an earlier one with %s`memories deploy --from FILE --name NEW`",
                          id, cluster_keep(cluster, in_place));
}

static bool is_peer(const struct cluster *cluster, json_object *entry)
{
    json_object *urls = json_get_array(entry, "peerURLs");
    const char *url = json_count(urls) ? json_string_at(urls, 0) : "";
    array_each(cluster->members, cluster->count, member)
        if (member->peer_url && !strcmp(member->peer_url, url))
            return true;
    return false;
}

/* A member that was added and has not started yet has an address, but no name. */
static void find_strangers(struct cluster *cluster, struct cluster_check *check)
{
    json_each_while(check->list, entry, !check->difference) {
        const char *name = json_get_string(entry, "name");
        bool has_name = name && *name;
        if (has_name ? cluster_find_member(cluster, name) != NULL : is_peer(cluster, entry))
            continue;
        if (!has_name && json_get_bool(entry, "isLearner", false))
            check->unclaimed = entry;
        else
            check->difference = cluster_format(cluster, "the cluster member %s is not a node of the deployment",
                                               has_name ? name : "without name");
    }
}

json_object *cluster_find_listed(json_object *list, const struct member *member)
{
    json_each(list, entry) {
        json_object *urls = json_get_array(entry, "peerURLs");
        const char *name = json_get_string(entry, "name");
        const char *url = json_count(urls) ? json_string_at(urls, 0) : "";
        if (name && *name ? !strcmp(name, member->name) : member->peer_url && !strcmp(url, member->peer_url))
            return entry;
    }
    return NULL;
}

/* The list has a member's client URLs from the time when it first serves. */
const struct member *cluster_find_fallen(const struct cluster *cluster, json_object *list)
{
    array_each(cluster->members, cluster->count, member)
        if (!member->healthy && can_ask(member) &&
            json_count(json_get_array(cluster_find_listed(list, member), "clientURLs")))
            return member;
    return NULL;
}

const struct member *cluster_find_late(const struct cluster *cluster, json_object *list)
{
    array_each(cluster->members, cluster->count, member)
        if (!member->healthy && can_ask(member) && json_get_bool(cluster_find_listed(list, member), "isLearner", false))
            return member;
    return NULL;
}

static bool says_unhealthy(const struct memories_http_response *response)
{
    return response->status != 200 && response->body && strstr(response->body, "unhealthy cluster");
}

/* Each member judges by its own connections. If a request to a machine that was booting times out late, a member counts
 * that peer as unconnected for ever, although they work together. So the other members are asked too. */
int32_t cluster_reconfigure(struct cluster *cluster, const struct member *concerned, const char *path, const char *body,
                            const struct memories_http_response **response)
{
    int32_t code = cluster_post(cluster, cluster->spokesman, path, body, response);
    array_each_while(cluster->members, cluster->count, other, !code && says_unhealthy(*response))
        if (other != cluster->spokesman && other != concerned && other->healthy && !other->learner)
            code = cluster_post(cluster, other, path, body, response);
    return code;
}

int32_t cluster_add_learner(struct cluster *cluster, const struct member *member,
                            const struct memories_http_response **response)
{
    const char *body = plugin_format(cluster->call, "{\"peerURLs\":[\"%s\"],\"isLearner\":true}", member->peer_url);
    return cluster_reconfigure(cluster, member, "/v3/cluster/member/add", body, response);
}

int32_t cluster_check(struct cluster *cluster, struct cluster_check *check)
{
    /* To delete a key that does not exist needs a majority like every write, and changes nothing. Even its refusal
     * for the client's role is decided by the majority. */
    const struct question questions[] = {
        { .member = cluster->spokesman, .path = "/v3/kv/deleterange", .body = ETCD_OWN_KEY },
        { .member = cluster->spokesman, .path = "/v3/cluster/member/list", .body = "{}" },
    };
    const struct memories_http_response *responses[ARRAY_COUNT(questions)];
    *check = (struct cluster_check){ 0 };
    int32_t code = cluster_send(cluster, questions, ARRAY_COUNT(questions), responses);
    if (code)
        return code;
    check->writable = responses[0]->status == 200 || responses[0]->status == GRPC_DENIED;
    if (!check->writable)
        check->problem = cluster_keep(cluster, http_problem(cluster->call, responses[0]));
    check->answer = responses[1]->status == 200 ? json_tokener_parse(responses[1]->body) : NULL;
    check->list = json_get_array(check->answer, "members");
    find_strangers(cluster, check);
    return MEMORIES_OK;
}
