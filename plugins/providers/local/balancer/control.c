/* control.c - talks to the balancer's HAProxy, see configuration.h; the commands are those of HAProxy's management.txt
 */
#include "plugins/providers/local/balancer/configuration.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>

#include "common/base/clock.h"
#include "common/base/json.h"
#include "common/product/haproxy_cli.h"
#include "plugins/providers/local/balancer/balancer.h"
#include "plugins/providers/local/files.h"
#include "plugins/providers/local/node/base.h"

#define MASTER_SOCKET "data/" BALANCER_MASTER_SOCKET
#define STATS_SOCKET "data/" BALANCER_STATS_SOCKET
#define ANSWER_TIMEOUT_S 10
/* For a read, which a status waits for. */
#define LOOK_TIMEOUT_S 2
#define START_TIMEOUT_S 40
#define POLL_MS 10
/* After so many starts in vain, no later one is waited for. */
#define STARTS_MAX 2

/* All that has come, also before a failure; the caller's (free). NULL: the command was not sent. *is_late: the time has
 * run out. */
static char *ask(struct haproxy_request request, bool *is_late)
{
    AUTO_BUFFER struct buffer answer = { 0 };
    *is_late = haproxy_ask(&request, &answer) == EAGAIN;
    return request.was_sent ? buffer_take(&answer) : NULL;
}

/* ---- The master process ---- */

static char *tell_master(const char *directory, const char *command)
{
    bool is_late;
    return ask((struct haproxy_request){ directory, MASTER_SOCKET, command, ANSWER_TIMEOUT_S, .is_for_master = true },
               &is_late);
}

static int32_t fail_with_log(const char *directory, int32_t code, const char *message, struct problem *problem)
{
    AUTO_FREE char *log = text_format("%s/log/" BALANCER_PROGRAM ".log", directory);
    AUTO_FREE char *said = log ? local_file_last_lines(log, 3, NULL) : NULL;
    problem_set(problem, code, "%s", message);
    problem_cause(problem, "%s", said ? said : "HAProxy's log is empty");
    problem_hint(problem, "check that HAProxy is version 2.6 or later (haproxy -v), and that no other program "
                          "listens on its ports");
    return code;
}

/* How often the supervisor has started HAProxy again; -1: it does not say. */
static int64_t count_restarts(const char *directory)
{
    AUTO_JSON json_object *status = node_status(directory, ANSWER_TIMEOUT_S * 1000, NULL);
    return json_get_int(json_at(json_get_array(status, "services"), 0), "restarts", -1);
}

/* The master answers only when it has finished a start or a reload. *failures: the reloads that have failed since the
 * last good one. */
static bool ask_master(const char *directory, unsigned *failures)
{
    AUTO_FREE char *processes = tell_master(directory, "show proc");
    const char *count = processes ? strstr(processes, "[failed:") : NULL;
    return count && sscanf(count, "[failed: %u]", failures) == 1;
}

static int32_t await_master(const char *directory, unsigned *failures, struct problem *problem)
{
    int64_t deadline_ms = clock_monotonic_ms() + START_TIMEOUT_S * 1000, first = -1;
    while (!ask_master(directory, failures)) {
        int64_t restarts = count_restarts(directory);
        first = first < 0 ? restarts : first;
        if (restarts > first + STARTS_MAX || !node_is_running(directory))
            return fail_with_log(directory, MEMORIES_FAILED, "the load balancer's HAProxy can't start", problem);
        if (clock_monotonic_ms() > deadline_ms)
            return fail_with_log(directory, MEMORIES_TIMEOUT, "the load balancer's HAProxy does not respond", problem);
        poll(NULL, 0, POLL_MS);
    }
    return 0;
}

int32_t balancer_await(const char *directory, struct problem *problem)
{
    unsigned failures;
    return await_master(directory, &failures, problem);
}

/* The connection that has asked for the reload ends when that has begun (2.6) or is over (later versions). */
int32_t balancer_reload(const char *directory, struct problem *problem)
{
    unsigned failures;
    if (await_master(directory, &failures, problem))
        return problem->code;
    AUTO_FREE char *answer = tell_master(directory, "reload");
    if (!answer)
        return fail_with_log(directory, MEMORIES_TRANSIENT, "the load balancer's HAProxy has just exited", problem);
    if (await_master(directory, &failures, problem) || !failures)
        return problem->code;
    return fail_with_log(directory, MEMORIES_FAILED, "the load balancer's HAProxy rejected the new configuration",
                         problem);
}

/* ---- The members ---- */

#define TYPE_SERVER "2"
/* 6: the backend's own row, and those of its servers. */
#define SHOW_MEMBERS "show stat " BALANCER_BACKEND " 6 -1"
#define SHOW_TRIES 3

/* Why the last check has failed. False: it has passed, or there was none. */
static bool describe_failure(const char *check, const char *code, char *text, size_t size)
{
    check += strspn(check, "* "); /* the next one is under way */
    if (!strcmp(check, "INI") || strstr(check, "OK"))
        return false;
    if (!strcmp(check, "L7STS"))
        snprintf(text, size, "the node's health check returns status %s", code);
    else if (strstr(check, "TOUT"))
        snprintf(text, size, "the node's health check timed out");
    else if (!strcmp(check, "L4CON"))
        snprintf(text, size, "the node accepts no connection for the health check");
    else
        snprintf(text, size, "the node's health check fails with %s", check);
    return true;
}

/* A status is "UP" or "DOWN", with a count behind it while it is about to change. */
static int add_member(json_object *members, char *const *cells)
{
    char reason[96];
    bool is_up = text_begins_with(cells[STAT_STATUS], "UP");
    bool has_failed = describe_failure(cells[STAT_CHECK], cells[STAT_CHECK_CODE], reason, sizeof reason);
    json_object *member = json_set_new_object(members, cells[STAT_SERVER]);
    int failed = json_set_string(member, "health", is_up ? "healthy" : has_failed ? "unhealthy" : "initial");
    failed |= json_set_string(member, "reason", !is_up && has_failed ? reason : NULL);
    return failed | json_set_bool(member, "passes", is_up && !has_failed);
}

/* During a reload the former worker may take the question, and show no backend or end without an answer. */
static char *ask_for_table(const char *directory, int timeout_s, bool *is_late)
{
    *is_late = false;
    for (int tries = 0; tries < SHOW_TRIES && !*is_late; tries++) {
        AUTO_FREE char *table =
            ask((struct haproxy_request){ directory, STATS_SOCKET, SHOW_MEMBERS, .timeout_s = timeout_s }, is_late);
        if (!table || strstr(table, "\n" BALANCER_BACKEND ",BACKEND,"))
            return STEAL(table);
    }
    return NULL;
}

json_object *balancer_see_members(const char *directory, bool *is_late)
{
    AUTO_FREE char *table = is_late ? ask_for_table(directory, LOOK_TIMEOUT_S, is_late)
                                    : ask_for_table(directory, ANSWER_TIMEOUT_S, &(bool){ false });
    AUTO_JSON json_object *members = table ? json_object_new_object() : NULL;
    for (char *rest = table, *cells[STAT_COLUMNS]; haproxy_next_row(&rest, cells);)
        if (!strcmp(cells[STAT_TYPE], TYPE_SERVER) && add_member(members, cells))
            return NULL;
    return STEAL(members);
}

/* ---- Whether it hangs ---- */

const char *balancer_find_hang(const char *directory)
{
    struct problem error;
    AUTO_JSON json_object *status = node_status(directory, LOOK_TIMEOUT_S * 1000, &error);
    if (!status && error.code == MEMORIES_TIMEOUT)
        return "the supervisor process does not respond";
    if (json_says(json_at(json_get_array(status, "services"), 0), "state", "halted"))
        return "the HAProxy process was suspended by a signal";
    bool is_late;
    free(ask((struct haproxy_request){ directory, STATS_SOCKET, "show version", .timeout_s = LOOK_TIMEOUT_S },
             &is_late));
    return is_late ? "the HAProxy process does not respond" : NULL;
}
