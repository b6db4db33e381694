/* watch.c - holds every call to the rules on secrets, waiting, retries and cancellation, see watch.h */
#include "sdk/check/watch/watch.h"

#include <pthread.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/base/variadic.h"
#include "core/base/json.h"
#include "core/loader/call_object.h"
#include "core/loader/decorator.h"
#include "operations/context/answers.h"

enum {
    PROCESS_PAUSE_MS_MAX = 100, /* between two looks at a process that the plugin has started */
    FOLLOW_PAUSE_MS_MAX = 2000, /* between two questions whether to go on following a log */
    CLOCK_READS_MAX = 2000,     /* in one call, without a request between them */
    STATUS_REQUEST_MS_MAX = 60000,
    STEPS_MAX = 200, /* a loop that breaks a rule for so many rounds is taken for endless */
};

static struct check *watched;
static atomic_bool reaches_out;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER; /* for the next line */
static json_object *needles, *known_secrets, *reported;

/* The slot in which this thread is. */
static thread_local struct visit {
    const struct memories_call *call; /* NULL: none */
    bool host_works;
    bool follows;   /* logs with "follow", the one call that may wait */
    bool transfers; /* objects, which repeats the parts of a file itself */
    size_t clock_reads, steps, late_steps;
    json_object *failures;       /* {request: in how many rounds it has failed} */
    json_object *round_failures; /* those of the last round */
} visit;

static bool is_new(json_object *set, const char *text)
{
    LOCK_SCOPE(&lock);
    return text && !json_get(set, text) && !json_set_bool(set, text, true);
}

/* The case goes on as if nothing had happened, so that it finds other mistakes too, and cleans up. */
PRINTF_LIKE(4, 5)
static void report(const struct memories_call *call, const char *rule, const char *hint, const char *format, ...)
{
    AUTO_FREE char *key = text_format("%s %s", call->slot, rule);
    if (!is_new(reported, key))
        return;
    AUTO_FREE char *message = VARIADIC_TEXT(format);
    check_break(&(struct check){ .report = watched->report }, rule, call->slot, hint, "%s", message ? message : rule);
}

/* Ends a case whose slot would never return. The parent removes what it has created. */
static void abandon_case(void)
{
    check_report(watched->report, "{\"end\":true}");
    _exit(0);
}

void watch_begin(struct check *check)
{
    watched = check;
    needles = json_object_new_object();
    known_secrets = json_object_new_object();
    reported = json_object_new_object();
    watch_secret("a secret value of the configuration", CHECK_CANARY, 8);
}

static json_object *request_of(const struct memories_call *call)
{
    return json_parse(call->invocation->request, "the request", NULL);
}

void watch_enter(const struct memories_call *call)
{
    AUTO_JSON json_object *request = text_equals(call->slot, "logs") ? request_of(call) : NULL;
    visit = (struct visit){ .call = call, .follows = json_get_bool(request, "follow", false) };
    visit.transfers = text_equals(call->slot, "objects");
}

void watch_leave(void)
{
    json_object_put(visit.failures);
    json_object_put(visit.round_failures);
    visit = (struct visit){ 0 };
}

void watch_host_works(bool works)
{
    visit.host_works = works;
}

static bool plugin_works(void)
{
    return visit.call && !visit.host_works;
}

/* ---- Secrets ----------------------------------------------------------------------------------------------------- */

void watch_secret(const char *name, const char *value, size_t part_bytes)
{
    if (!is_new(known_secrets, value))
        return;
    /* The parent searches what this process prints. */
    AUTO_JSON json_object *line =
        json_build(JSON_TEXT("secret", name), JSON_TEXT("value", value), JSON_INT("part_bytes", (int64_t)part_bytes));
    AUTO_FREE char *text = line ? json_text(line) : NULL;
    LOCK_SCOPE(&lock);
    needles_add(needles, name, value, part_bytes);
    check_report(watched->report, "%s", text ? text : "");
}

void watch_bytes(const struct memories_call *call, const char *place, const char *bytes, size_t count)
{
    pthread_mutex_lock(&lock);
    AUTO_FREE char *name = NULL;
    text_keep(&name, bytes ? needles_find(needles, bytes, count) : NULL);
    pthread_mutex_unlock(&lock);
    if (name)
        report(call, RULE_SECRETS,
               "use the secret's reference (secret:NAME) instead of its value in any text that is displayed "
               "or recorded",
               "%s, or a part of it, is in %s", name, place);
}

void watch_text(const struct memories_call *call, const char *place, const char *text)
{
    watch_bytes(call, place, text, text ? strlen(text) : 0);
}

void watch_error(const struct memories_call *call, const struct memories_error_detail *detail)
{
    if (!detail || !MEMORIES_HAS(detail, memories_error_detail, hint))
        return;
    watch_text(call, "the message of an error", detail->message);
    watch_text(call, "the field `where` of an error", detail->where);
    watch_text(call, "the cause of an error", detail->cause);
    watch_text(call, "the request id of an error", detail->request_id);
    watch_text(call, "the hint of an error", detail->hint);
}

static bool is_pure(const struct memories_call *call)
{
    const struct check_document_slot *slot = check_slot(call->slot);
    return slot ? slot->pure : text_equals(call->slot, "describe");
}

/* Pure slots pass the configuration on to the nodes, and the `environment` of a status may hold the user's secrets.
 * Tokens belong there by reference. */
void watch_result(const struct memories_call *call, const char *json)
{
    if (!json || (is_pure(call) && !strstr(json, "PRIVATE KEY-----")))
        return;
    AUTO_JSON json_object *status = text_equals(call->slot, "status") ? json_parse(json, "the status", NULL) : NULL;
    if (json_get(status, "environment") &&
        !strstr(json_object_to_json_string(json_get(status, "environment")), "mem_")) {
        json_object_object_del(status, "environment");
        json = json_object_to_json_string_ext(status, JSON_C_TO_STRING_NOSLASHESCAPE);
    }
    watch_text(call, "the plugin's result", json);
}

/* ---- Answers ----------------------------------------------------------------------------------------------------- */

/* Choices and outputs are on record, and a plugin of before ABI 1.4 knew of no schema: these get only advice. */
static void review(const struct memories_call *call, const char *name, json_object *request, json_object *answer)
{
    AUTO_JSON json_object *problems = answer ? answers_review(call->plugin->kind, name, request, answer) : NULL;
    struct check aside = { .report = watched->report };
    json_each(problems, entry) {
        const char *problem = json_get_string(entry, "text");
        const char *hint = json_get_bool(entry, "is_misspelt", false)
                               ? "if this is a custom field of your plugin, begin its name with x_"
                               : NULL;
        if (!is_new(reported, problem))
            continue;
        if (call->plugin->abi_minor < 4 || call->count || text_equals(name, "prepare"))
            check_advise(&aside, call->slot, hint, "%s", problem);
        else
            check_break(&aside, RULE_DOCUMENTS, call->slot, hint, "%s", problem);
    }
}

void watch_answers(const struct memories_call *call)
{
    AUTO_JSON json_object *request = call->result && call->invocation->request ? request_of(call) : NULL;
    json_object *types = json_get(call->plugin->description, "resource_types");
    review(call, call->slot, request, call->result);
    for (size_t i = 0; i < call->count; i++)
        if (json_get_bool(json_get(types, call->operations[i]->type), "is_node", false))
            review(call, "outputs", NULL, call->answers[i].outputs);
    json_each_string(text_equals(call->slot, "release") ? json_get(call->result, "released") : NULL, name)
        if (!json_has_string(json_get(request, "leaving"), name))
            report(call, RULE_RELEASE, "return only nodes listed in `leaving`, because released nodes are destroyed",
                   "the plugin released %s for destruction, although that node was not listed in `leaving`", name);
}

/* ---- Cancellation and retries ------------------------------------------------------------------------------------ */

void watch_step(bool is_told_to_stop)
{
    if (!visit.call)
        return;
    /* A slot that never asks is cancelled too. */
    if (visit.follows && ++visit.steps == STEPS_MAX)
        atomic_store(&watched->cancel, 1);
    if (!is_told_to_stop || ++visit.late_steps < STEPS_MAX)
        return;
    report(visit.call, RULE_CANCELLATION,
           "return from the slot as soon as host->cancelled or host->stream returns non-zero",
           "the plugin keeps running after it was cancelled");
    abandon_case();
}

void watch_round(const struct memories_call *call)
{
    reaches_out = true;
    visit.clock_reads = 0;
    json_object_put(STEAL(visit.round_failures));
    if (is_pure(call))
        report(call, RULE_PURE,
               "send requests only in the slot `prepare`, and pass their results to later slots in the "
               "field `choices` of the result of `prepare`",
               "the plugin sent requests or ran commands in a slot that must have no side effects");
    watch_step(watched->cancel);
}

void watch_script(const struct memories_call *call, const char *script)
{
    if (script && strstr(script, CHECK_AWKWARD_TEXT))
        report(call, RULE_COMMANDS, "pass the text as a separate argument, or quote it",
               "the plugin inserts text supplied by the user into a shell script, where it could run as code");
}

void watch_node_request(const struct memories_call *call, uint32_t timeout_ms)
{
    if (timeout_ms > STATUS_REQUEST_MS_MAX && text_equals(call->slot, "status") &&
        !strstr(call->invocation->request, "\"verify\""))
        report(call, RULE_HTTP, NULL,
               "a request's timeout is too long: a node that hangs would delay each status call by %u ms", timeout_ms);
    if (text_equals(call->slot, "restore") && !json_get_bool(call->plugin->description, "live_data", false))
        report(call, RULE_BACKUPS,
               "write only to the `targets` listed in the request, or set `live_data` in the plugin's "
               "description if the plugin must restore to running nodes",
               "the plugin contacts the nodes during a restore, although its description does not set "
               "`live_data`");
}

void watch_failed_request(const char *identity)
{
    if (!visit.call || visit.follows || visit.transfers || !identity)
        return;
    if (!visit.failures)
        visit.failures = json_object_new_object();
    if (!visit.round_failures)
        visit.round_failures = json_object_new_object();
    if (!is_new(visit.round_failures, identity))
        return;
    int64_t rounds = json_get_int(visit.failures, identity, 0) + 1;
    json_set_int(visit.failures, identity, rounds);
    /* Each operation of a batch may have the same question. */
    if (rounds > 1 && (size_t)rounds > visit.call->count)
        report(visit.call, RULE_WAITING,
               "do not retry inside the plugin: return immediately, or fail with MEMORIES_TRANSIENT so that "
               "the core retries",
               "the plugin repeats a failed request or command within one call");
    if (rounds == STEPS_MAX)
        abandon_case();
}

/* ---- Waiting ----------------------------------------------------------------------------------------------------- */

static bool has_started_processes(void)
{
    struct rusage ended;
    siginfo_t running;
    return !waitid(P_ALL, 0, &running, WEXITED | WNOHANG | WNOWAIT) ||
           (!getrusage(RUSAGE_CHILDREN, &ended) && ended.ru_maxrss);
}

static const char waiting_hint[] = "return PENDING or {\"done\": false} with poll_after_ms: the core does the waiting";

bool watch_pause(const char *function, int64_t ms)
{
    if (!plugin_works() || !ms || visit.transfers)
        return false;
    if (visit.follows) {
        if (ms > FOLLOW_PAUSE_MS_MAX)
            report(visit.call, RULE_CANCELLATION, "use shorter pauses, and call host->cancelled between them",
                   "the plugin can't be cancelled for %lld ms, while it waits in the function %s", (long long)ms,
                   function);
        watch_step(atomic_exchange(&watched->cancel, 1));
        return true;
    }
    if (ms <= PROCESS_PAUSE_MS_MAX && has_started_processes())
        return false;
    report(visit.call, RULE_WAITING, waiting_hint,
           "the plugin waits in %s while no request is in progress, instead of returning to its caller", function);
    if (++visit.steps == STEPS_MAX)
        abandon_case();
    return true;
}

void watch_clock_read(void)
{
    if (!plugin_works() || visit.follows || ++visit.clock_reads != CLOCK_READS_MAX || has_started_processes())
        return;
    report(visit.call, RULE_WAITING, waiting_hint, "the plugin busy-waits by reading the clock repeatedly");
    abandon_case();
}

void watch_connection(void)
{
    if (watched && watched->plugin) /* the loader may ask a name service who owns the file */
        reaches_out = true;
    visit.clock_reads = 0;
}

bool watch_is_self_contained(void)
{
    return !reaches_out && !has_started_processes();
}
