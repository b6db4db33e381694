/* damage.c - finds damaged pages, and standbys that need a new copy, see damage.h */
#include "damage.h"

#include <inttypes.h>
#include <memories/kit/quote.h>
#include <stdio.h>
#include <string.h>

#include "data.h"
#include "switchover.h"

#define QUESTION_MS 10000
/* A standby must be seen at the same place for so long: it may be replaying a log that it gets elsewhere. */
#define STUCK_MS 4000
/* After a failover, Patroni needs several of its cycles, and a shutdown of the standby, before it runs pg_rewind. */
#define REWIND_MS 20000
/* By then its launcher has begun a new copy by itself, if the disk has space for two. */
#define SELF_HELP_MS 45000
/* How the step "scan" ends if the server refuses the base backup, or breaks it off. */
#define EXIT_NO_BASE_BACKUP 65
/* The launcher's initdb keeps the default of 16 MiB. */
#define SEGMENT_BITS 24

bool postgres_is_damaged(const struct postgres *cluster, const struct node *node)
{
    return json_has_string(json_get_array(postgres_data_record(cluster), "damaged"), node->name);
}

static uint32_t limit_ms(const char *step)
{
    return text_equals(step, "scan") ? POSTGRESQL_SCAN_MS : QUESTION_MS;
}

/* Runs steps side by side: steps[i] on node i, unless it is NULL. */
static int32_t run_steps(const struct postgres *cluster, const char *const steps[NODES_MAX],
                         const struct memories_command_result *results[NODES_MAX])
{
    struct memories_command commands[NODES_MAX];
    const struct memories_command_result *answers[NODES_MAX];
    size_t count = 0;
    for (size_t i = 0; i < NODES_MAX; i++)
        if (steps[i])
            commands[count++] =
                postgresql_command(POSTGRES_ON(cluster, &cluster->nodes[i]), steps[i], limit_ms(steps[i]));
    int32_t code = count ? plugin_run(cluster->call, commands, count, answers) : MEMORIES_OK;
    for (size_t i = 0, next = 0; i < NODES_MAX; i++)
        results[i] = !code && steps[i] ? answers[next++] : NULL;
    return code;
}

static const char *output_of(const struct memories_command_result *result)
{
    return result && !result->exit_code ? result->output : "";
}

/* ---- Pages ---- */

static enum pages pages_of(const struct memories_command_result *result)
{
    if (text_equals(output_of(result), "damaged\n"))
        return PAGES_DAMAGED;
    return text_equals(output_of(result), "sound\n") ? PAGES_SOUND : PAGES_UNKNOWN;
}

static void warn_unread(const struct postgres *cluster, const struct node *node,
                        const struct memories_command_result *result)
{
    const char *problem = plugin_run_problem(cluster->call, result);
    plugin_log(cluster->call, MEMORIES_LOG_WARNING, "the data pages on %s could not be checked: %s", node->name,
               problem ? problem : "unexpected output");
}

static int32_t run_step(const struct postgres *cluster, const struct node *node, const char *step,
                        const struct memories_command_result **result)
{
    return postgresql_run(POSTGRES_ON(cluster, node), step, limit_ms(step), result);
}

/* Reads all pages of a node that is to be copied. pg_basebackup refuses a damaged one. */
static int32_t require_sound(const struct postgres *cluster, const struct node *source, const char *hint)
{
    const struct memories_command_result *result;
    int32_t code = run_step(cluster, source, "scan", &result);
    if (code)
        return code;
    if (pages_of(result) == PAGES_DAMAGED)
        return plugin_fail(cluster->call, MEMORIES_CONFLICT, NULL, hint,
                           "%s has damaged pages (checksum failures), so no standby can copy its data", source->name);
    if (result->exit_code == EXIT_NO_BASE_BACKUP)
        return plugin_fail(cluster->call, MEMORIES_FAILED, NULL, "fix the reported problem, and run the command again",
                           "no standby can copy the data of %s: %.*s", source->name,
                           (int)strcspn(result->messages, "\n"), result->messages);
    if (result->error_code == MEMORIES_TIMEOUT && result->reached)
        return plugin_fail(cluster->call, MEMORIES_FAILED, NULL, "try again; if you set --timeout, use a longer one",
                           "the check of the data pages on %s timed out", source->name);
    if (pages_of(result) == PAGES_UNKNOWN)
        warn_unread(cluster, source, result);
    return MEMORIES_OK;
}

static bool may_have_copy(const struct node *node)
{
    return node && (text_equals(node->state, "ready") || text_equals(node->state, "stopped")) &&
           !json_says(node->patroni, "role", "uninitialized");
}

/* A node is deleted before its successor has a copy, and a clone can fail. So a sound copy is replaced only while two
 * others stay. */
static int32_t require_spare_copy(const struct postgres *cluster, json_object *leaving)
{
    const struct node *replaced = NULL;
    size_t staying = 0;
    for (const struct node *node = cluster->nodes; node < cluster->nodes + cluster->count; node++) {
        if (node->problem || postgres_is_damaged(cluster, node))
            continue;
        if (!json_has_string(leaving, node->name))
            staying++;
        else if (node->is_wanted && !postgres_problem(cluster, node))
            replaced = node;
    }
    if (!replaced || staying > 1)
        return MEMORIES_OK;
    return plugin_fail(cluster->call, MEMORIES_CONFLICT, NULL,
                       plugin_format(cluster->call,
                                     "first repair the other nodes with: memories heal %s; then replace one node at a "
                                     "time",
                                     cluster->deployment),
                       "%s has an intact copy of the data, and fewer than two other intact copies would remain "
                       "without that node",
                       replaced->name);
}

int32_t postgres_check_source(const struct postgres *cluster, json_object *leaving)
{
    bool loses_copy = false;
    for (size_t i = 0; i < json_count(leaving); i++)
        loses_copy |= may_have_copy(postgres_find(cluster, json_string_at(leaving, i)));
    const struct node *source = cluster->primary;
    if (source && json_has_string(leaving, source->name))
        source = postgres_choose_successor(cluster, leaving);
    if (!loses_copy || !source)
        return MEMORIES_OK;
    const char *id = cluster->deployment;
    int32_t code =
        require_sound(cluster, source,
                      plugin_format(cluster->call,
                                    "check which copies are intact with: memories status %s --verify; then replace "
                                    "the damaged node first: memories heal %s --node %s",
                                    id, id, source->name));
    return code ? code : require_spare_copy(cluster, leaving);
}

/* ---- Standbys that can't follow ---- */

static const char diverged[] = "the standby's write-ahead log has diverged from the primary's, and was not rewound";

static bool is_cloning(const struct node *node)
{
    return json_says(node->patroni, "state", "creating replica") || json_says(node->patroni, "role", "uninitialized");
}

/* Why a standby needs a new copy, or NULL. own: what its step "log_end" has printed; oldest: the primary's "log_start".
 */
static const char *judge_log(struct memories_call *call, const char *own, const char *oldest)
{
    uint32_t high, low, oldest_high, oldest_segment;
    if (text_equals(own, "unreadable\n"))
        return "PostgreSQL can't start: its control file or its write-ahead log is damaged or missing";
    if (sscanf(own, "%*x %" SCNx32 "/%" SCNx32, &high, &low) != 2 ||
        sscanf(oldest, "%8" SCNx32 "%8" SCNx32, &oldest_high, &oldest_segment) != 2 ||
        (high == oldest_high ? low >> SEGMENT_BITS >= oldest_segment : high > oldest_high))
        return NULL;
    return plugin_format(
        call, "the standby can't catch up: the primary has removed the write-ahead log after %" PRIX32 "/%" PRIX32,
        high, low);
}

/* Sets *cause if the standby's log has records that the primary's lacks. own: as above. */
static int32_t compare_log(const struct postgres *cluster, const char *own, const char **cause)
{
    if (sscanf(own, "%*s %*s %*s %c", &(char){ 0 }) != 1) /* it has not been started as a standby yet */
        return MEMORIES_OK;

    struct buffer step = plugin_buffer(cluster->call);
    buffer_add(&step, "compare_log ");
    quote_shell(&step, own);
    const struct memories_command_result *result;
    int32_t code = run_step(cluster, cluster->primary, buffer_text(&step), &result);
    if (!code && text_equals(output_of(result), "diverged\n"))
        *cause = diverged;
    return code;
}

/* Sets causes[i] if node i needs a new copy. */
static int32_t find_stranded(const struct postgres *cluster, const char *causes[NODES_MAX])
{
    const char *steps[NODES_MAX] = { 0 };
    const struct memories_command_result *results[NODES_MAX];
    if (!cluster->primary)
        return MEMORIES_OK;
    size_t primary = (size_t)(cluster->primary - cluster->nodes);
    for (size_t i = 0; i < cluster->count; i++) {
        const struct node *node = &cluster->nodes[i];
        json_object *sender =
            json_find(json_get_array(cluster->primary->patroni, "replication"), "application_name", node->name);
        /* A standby that has diverged may keep an idle connection. */
        bool is_connected = sender && !json_says(sender, "state", "startup");
        /* The role "uninitialized" is also that of a Patroni which has started without a control file. */
        if (node->problem && node->patroni && !is_connected && !json_says(node->patroni, "state", "creating replica")) {
            steps[i] = "log_end";
            steps[primary] = "log_start";
        }
    }
    int32_t code = run_steps(cluster, steps, results);
    for (size_t i = 0; !code && i < cluster->count; i++) {
        if (!steps[i] || i == primary)
            continue;
        causes[i] = judge_log(cluster->call, output_of(results[i]), output_of(results[primary]));
        if (!causes[i])
            code = compare_log(cluster, output_of(results[i]), &causes[i]);
    }
    return code;
}

/* Patroni removes the standby's data before it copies the primary's. */
static int32_t clone_again(const struct postgres *cluster, const struct node *node, const char *hint,
                           const char **waiting)
{
    const struct memories_http_response *response;
    const struct memories_command_result *renewed;
    int32_t code = require_sound(cluster, cluster->primary, hint);
    if (!code)
        code = run_step(cluster, cluster->primary, "renew_slots", &renewed);
    if (code || (code = postgres_send(cluster, node, "POST", "/reinitialize", "{\"force\":true}", &response)))
        return code;
    *waiting = response->status == 200
                   ? plugin_format(cluster->call, "%s is copying the primary's data again", node->name)
                   : plugin_format(cluster->call, "%s could not start copying the primary's data: %s", node->name,
                                   http_problem(cluster->call, response));
    return MEMORIES_OK;
}

/* A clone that meets a damaged page begins again for ever. The pause between two tries gives it away. The
 * primary is read once in a wait, which then begins again: the scan may have taken most of its time. */
static int32_t refuse_vain_clones(const struct postgres *cluster, const char *hint)
{
    const struct node *node = cluster->nodes, *end = node + cluster->count;
    while (node < end && !is_cloning(node))
        node++;
    if (node == end || json_get(json_get(cluster->request, "progress"), "primary_is_sound") ||
        json_find(json_get_array(cluster->primary->patroni, "replication"), "state", "backup"))
        return MEMORIES_OK;
    const struct memories_command_result *result;
    int32_t code = run_step(cluster, node, "log_end", &result);
    if (code || result->exit_code || text_equals(result->output, "copying\n"))
        return code;
    code = require_sound(cluster, cluster->primary, hint);
    if (!code && json_set_bool(json_ensure_object(cluster->request, "progress"), "primary_is_sound", true))
        return plugin_no_memory(cluster->call);
    return code;
}

int32_t postgres_mend_standbys(const struct postgres *cluster, const char **waiting)
{
    struct memories_call *call = cluster->call;
    const char *causes[NODES_MAX] = { 0 }, *id = cluster->deployment;
    const char *hint = plugin_format(
        call, "promote a standby to primary with: memories action %s switchover; then run: memories heal %s", id, id);
    bool heals = json_says(cluster->request, "reason", "heal");
    int32_t code = refuse_vain_clones(cluster, hint);
    if (code || (code = find_stranded(cluster, causes)))
        return code;
    for (size_t i = 0; i < cluster->count; i++) {
        if (!causes[i])
            continue;
        *waiting = plugin_format(call, "%s: %s", cluster->nodes[i].name, causes[i]);
        if (!*waiting)
            return plugin_no_memory(call);

        int64_t stuck_ms = causes[i] == diverged ? REWIND_MS : STUCK_MS;
        if (!json_says(cluster->request, "waiting_for", *waiting) ||
            json_get_int(cluster->request, "waiting_ms", 0) < (heals ? stuck_ms : SELF_HELP_MS))
            return MEMORIES_OK;
        if (heals)
            return clone_again(cluster, &cluster->nodes[i], hint, waiting);
        return plugin_fail(call, MEMORIES_FAILED, NULL,
                           plugin_format(call, "give the node a new copy of the data with: memories heal %s", id), "%s",
                           *waiting);
    }
    return MEMORIES_OK;
}

/* ---- In a status ---- */

/* PostgreSQL's count of failures can only show damage. That a copy is sound takes a scan. */
static int32_t examine_pages(struct postgres *cluster)
{
    const char *steps[NODES_MAX] = { 0 };
    const struct memories_command_result *results[NODES_MAX];
    bool verifies = json_get_bool(cluster->request, "verify", false);
    bool is_thorough = json_get_bool(cluster->request, "thorough", false);
    for (size_t i = 0; i < cluster->count; i++) {
        const struct node *node = &cluster->nodes[i];
        if (json_says(node->patroni, "state", "running"))
            steps[i] = is_thorough || (verifies && postgres_is_damaged(cluster, node)) ? "scan" : "failures";
    }
    int32_t code = run_steps(cluster, steps, results);
    for (size_t i = 0; !code && i < cluster->count; i++) {
        cluster->nodes[i].pages = pages_of(results[i]);
        if (text_equals(steps[i], "scan") && cluster->nodes[i].pages == PAGES_UNKNOWN)
            warn_unread(cluster, &cluster->nodes[i], results[i]);
    }
    return code;
}

int32_t postgres_examine(struct postgres *cluster)
{
    const char *causes[NODES_MAX] = { 0 };
    if (!json_get_bool(cluster->request, "verify", false) && !json_get_bool(cluster->request, "may_log_in", false))
        return MEMORIES_OK;
    int32_t code = examine_pages(cluster);
    if (code || (code = find_stranded(cluster, causes)))
        return code;
    for (size_t i = 0; i < cluster->count; i++) {
        struct node *node = &cluster->nodes[i];
        if (!causes[i])
            continue;
        node->needs_copy = true;
        node->problem = plugin_format(cluster->call, "%s; `memories heal %s` gives the node a new copy of the data",
                                      causes[i], cluster->deployment);
        if (!node->problem)
            return plugin_no_memory(cluster->call);
    }
    return MEMORIES_OK;
}
