/* probe_host.c - counts, watches and disturbs what a plugin asks of the host, see probe_host.h */
#include "sdk/check/watch/probe_host.h"

#include <errno.h>
#include <pthread.h>
#include <string.h>
#include <sys/resource.h>
#include <time.h>

#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "common/base/condition.h"
#include "core/base/argument.h"
#include "core/loader/call_object.h"
#include "sdk/check/watch/canned.h"
#include "sdk/check/watch/guard.h"
#include "sdk/check/watch/probe.h"
#include "sdk/check/watch/watch.h"

/* How long threads wait for each other in a function of the host. */
#define MEETING_MS 20
/* Longer than what the first lines of a key and a certificate have in common. */
#define SECRET_PART_BYTES 16

static const struct memories_host *core_host; /* the core's own table */
static struct {
    atomic_size_t allocations, questions, clock_reads, requests, failed_requests, rounds, secrets, logins,
        streamed_bytes;
} counts;

struct probe_counts probe_counts(void)
{
    return (struct probe_counts){ counts.allocations, counts.questions,       counts.clock_reads,
                                  counts.requests,    counts.failed_requests, counts.rounds,
                                  counts.secrets,     counts.logins,          counts.streamed_bytes };
}

void probe_reset_counts(void)
{
    counts.allocations = counts.questions = counts.clock_reads = counts.secrets = 0;
    counts.requests = counts.failed_requests = counts.rounds = counts.logins = counts.streamed_bytes = 0;
}

void probe_host_begin_call(void)
{
    counts.allocations = 0;
}

/* ---- Whose code runs --------------------------------------------------------------------------------------------- */

static struct rlimit usual_files;

void probe_host_init(void)
{
    getrlimit(RLIMIT_NOFILE, &usual_files);
}

void probe_host_allow_files(bool allowed)
{
    if (probe.no_files)
        setrlimit(RLIMIT_NOFILE, &(struct rlimit){ allowed ? usual_files.rlim_cur : 0, usual_files.rlim_max });
}

static void host_works(bool works)
{
    watch_host_works(works);
    probe_host_allow_files(works);
}

/* ---- Threads that meet ------------------------------------------------------------------------------------------- */

/* Lets threads wait for each other: mistakes with shared data show best when all threads do the same at the same time.
 */
static void meet(void)
{
    static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
    static pthread_cond_t arrival = PTHREAD_COND_INITIALIZER;
    static unsigned waiting, meeting;
    if (!probe.meet)
        return;

    host_works(true);
    struct timespec until = condition_deadline(MEETING_MS);
    host_works(false);
    LOCK_SCOPE(&lock);
    unsigned this_meeting = meeting;
    bool late = false;
    if (++waiting == probe.meet) {
        meeting++;
        waiting = 0;
        pthread_cond_broadcast(&arrival);
    }

    while (meeting == this_meeting && !late)
        late = pthread_cond_clockwait(&arrival, &lock, CLOCK_MONOTONIC, &until) == ETIMEDOUT;
    if (late && meeting == this_meeting)
        waiting--;
}

/* ---- The host table ---------------------------------------------------------------------------------------------- */

static void *probe_allocate(struct memories_call *call, size_t bytes)
{
    meet();
    if (++counts.allocations == probe.fail_allocation)
        return NULL;
    if (!probe.lend)
        return core_host->allocate(call, bytes);
    return lend(call, guard_new(bytes ? bytes : 1, alignof(max_align_t), "memory from host->allocate"));
}

static void probe_log(struct memories_call *call, int32_t level, const char *text)
{
    meet();
    watch_text(call, "a log line", text);
    core_host->log(call, level, text);
}

static int32_t probe_fail(struct memories_call *call, const struct memories_error_detail *detail)
{
    meet();
    watch_error(call, detail);
    return core_host->fail(call, detail);
}

static int32_t probe_cancelled(struct memories_call *call)
{
    if (++counts.questions == probe.cancel_at)
        atomic_store(probe.cancel, 1);
    int32_t stop = core_host->cancelled(call);
    watch_step(stop);
    return stop;
}

static int64_t probe_now_ms(struct memories_call *call)
{
    counts.clock_reads++;
    return core_host->now_ms(call);
}

static int64_t probe_monotonic_ms(struct memories_call *call)
{
    counts.clock_reads++;
    return core_host->monotonic_ms(call);
}

static const char *probe_secret(struct memories_call *call, const char *reference, size_t *bytes)
{
    meet();
    size_t count;
    counts.secrets++;
    host_works(true);
    const char *text =
        core_host->secret(call, probe.no_secrets ? "secret:node/missing/key" : reference, bytes ? bytes : &count);
    host_works(false);

    /* Certificates and lists of revocations are public. */
    if (text && (!text_begins_with(text, "-----BEGIN ") || strstr(text, "PRIVATE KEY")))
        watch_secret(reference, text, SECRET_PART_BYTES);
    return probe.lend ? lend_text(call, text, "a secret from host->secret") : text;
}

/* Begins a batch of requests or commands. One that is not sent is cancelled as the core would do it. */
static int32_t begin_round(struct memories_call *call, size_t count)
{
    static const struct memories_error_detail cancelled = { .size = sizeof cancelled,
                                                            .code = MEMORIES_CANCELLED,
                                                            .message = "stopped on request" };
    meet();
    counts.requests += count;
    counts.rounds += count > 0;
    watch_round(call);
    return canned_mode(call) != PROBE_HTTP_REAL && core_host->cancelled(call) ? core_host->fail(call, &cancelled) : 0;
}

static void watch_exchange(struct memories_call *call, const struct memories_http_request *request, int32_t status)
{
    watch_text(call, "a URL", request->url);
    watch_node_request(call, request->timeout_ms);
    if (status && status != 429 && status < 500)
        return;

    AUTO_FREE char *identity =
        text_format("%s %s %s %.*s", request->method, request->url, request->connect_to ? request->connect_to : "",
                    (int)request->body_bytes, request->body ? request->body : "");
    counts.failed_requests++;
    watch_failed_request(identity);
}

static int32_t probe_http(struct memories_call *call, const struct memories_http_request *const *requests, size_t count,
                          const struct memories_http_response **responses)
{
    bool is_sent = canned_mode(call) == PROBE_HTTP_REAL;
    int32_t code = begin_round(call, count);
    if (!code && is_sent) {
        host_works(true);
        code = core_host->http(call, requests, count, responses);
        host_works(false);
    }

    for (size_t i = 0; !code && i < count; i++) {
        const char *target = requests[i]->connect_to ? requests[i]->connect_to : requests[i]->url;
        const struct canned *answer = is_sent ? NULL : canned_for(call, target, counts.rounds);
        if (!is_sent && !answer && (code = core_host->http(call, &requests[i], 1, &responses[i])))
            return code;
        if (answer && !(responses[i] = canned_response(core_host, call, answer)))
            return MEMORIES_NO_MEMORY;
        bool is_lost = probe.on_exchange && !probe.on_exchange(requests[i], responses[i]);
        if (is_lost && !(responses[i] = canned_response(core_host, call, canned_of(PROBE_HTTP_LOST))))
            return MEMORIES_NO_MEMORY;
        watch_exchange(call, requests[i], responses[i]->status);
        if (probe.lend &&
            !(responses[i] = lend_struct(call, &wire_response, responses[i], "an HTTP response from host->http")))
            return MEMORIES_NO_MEMORY;
    }
    return code;
}

static void watch_command(struct memories_call *call, const struct memories_command *command, int32_t exit_code)
{
    AUTO_BUFFER struct buffer identity = { 0 };
    for (const char *const *word = command->words; word && *word; word++) {
        buffer_printf(&identity, "%s ", *word);
        if (text_equals(word[0], "-c"))
            watch_script(call, word[1]);
    }

    watch_text(call, "the arguments of a command", buffer_text(&identity));
    counts.logins += command->node != NULL;
    if (command->node)
        watch_node_request(call, command->timeout_ms);
    if (!exit_code)
        return;

    buffer_printf(&identity, "%s %.*s", command->node ? command->node : "", (int)command->input_bytes,
                  command->input ? command->input : "");
    counts.failed_requests++;
    watch_failed_request(buffer_text(&identity));
}

static bool are_allowed(const struct memories_command *const *commands, size_t count)
{
    for (size_t i = 0; probe.on_command && i < count; i++)
        if (!probe.on_command(commands[i]))
            return false;
    return true;
}

static int32_t probe_run(struct memories_call *call, const struct memories_command *const *commands, size_t count,
                         const struct memories_command_result **results)
{
    bool is_allowed = are_allowed(commands, count);
    bool is_run = is_allowed && canned_mode(call) == PROBE_HTTP_REAL;
    int32_t code = begin_round(call, count);
    if (!code && is_run) {
        host_works(true);
        code = core_host->run(call, commands, count, results);
        host_works(false);
    }

    for (size_t i = 0; !code && i < count; i++) {
        const struct canned *answer = is_run ? NULL : canned_for(call, commands[i]->node, counts.rounds);
        if (!is_allowed)
            answer = canned_of(PROBE_HTTP_UNREACHABLE);
        if (!is_run && !answer && (code = core_host->run(call, &commands[i], 1, &results[i])))
            return code;
        if (answer && !(results[i] = canned_result(core_host, call, answer)))
            return MEMORIES_NO_MEMORY;
        watch_command(call, commands[i], results[i]->exit_code);
        if (probe.lend && !(results[i] = lend_struct(call, &wire_result, results[i], "a result from host->run")))
            return MEMORIES_NO_MEMORY;
    }
    return code;
}

static int32_t probe_result(struct memories_call *call, const char *json)
{
    meet();
    watch_result(call, json);
    return core_host->result(call, json);
}

static int32_t probe_stream(struct memories_call *call, const char *node, const char *bytes, size_t count)
{
    meet();
    counts.streamed_bytes += count;
    if (!text_equals(call->slot, "backup"))
        watch_bytes(call, "the text of a log", bytes, count);
    int32_t stop = core_host->stream(call, node, bytes, count);
    watch_step(stop);
    return stop;
}

static int32_t probe_operation_result(struct memories_call *call, size_t index, uint32_t state, const char *outputs,
                                      uint32_t poll_after_ms)
{
    meet();
    watch_text(call, "the outputs", outputs);
    return core_host->operation_result(call, index, state, outputs, poll_after_ms);
}

static int32_t probe_operation_failed(struct memories_call *call, size_t index,
                                      const struct memories_error_detail *detail)
{
    meet();
    watch_error(call, detail);
    return core_host->operation_failed(call, index, detail);
}

static void probe_progress(struct memories_call *call, size_t index, const char *text)
{
    meet();
    watch_text(call, "a progress message", text);
    core_host->progress(call, index, text);
}

/* Memory from the plugin's call is taken back when the slot returns. */
static void probe_release(struct memories_call *call, const void *first)
{
    meet();
    if (!probe.lend)
        core_host->release(call, first);
}

/* The end of the host's table in each minor version of the ABI that has appended something. */
static const struct {
    uint32_t minor;
    size_t bytes;
} host_ends[] = { { 0, END_OF(memories_host, progress) },
                  { 2, END_OF(memories_host, release) },
                  { 3, END_OF(memories_host, run) } };

/* The table as a core with this `minor` had it. Nothing after its end can be read. */
static const struct memories_host *old_table(const struct memories_host *table, uint32_t minor)
{
    size_t bytes = host_ends[0].bytes;
    for (size_t i = 0; i < ARRAY_COUNT(host_ends) && host_ends[i].minor <= minor; i++)
        bytes = host_ends[i].bytes;
    struct memories_host *old =
        guard_new(bytes, sizeof(void *), "the host table of the oldest core that the plugin supports");
    if (!old)
        return NULL;

    memcpy(old, table, bytes);
    old->size = (uint32_t)bytes;
    old->abi_minor = minor;
    return old;
}

/* Fields that are newer than this file stay as the core has them. */
const struct memories_host *probe_host_table(const struct memories_host *real, uint32_t needed_minor)
{
    static struct memories_host table;
    core_host = real;
    table = *real;
    table.allocate = probe_allocate;
    table.log = probe_log;
    table.fail = probe_fail;
    table.cancelled = probe_cancelled;
    table.now_ms = probe_now_ms;
    table.monotonic_ms = probe_monotonic_ms;
    table.secret = probe_secret;
    table.http = probe_http;
    table.result = probe_result;
    table.stream = probe_stream;
    table.operation_result = probe_operation_result;
    table.operation_failed = probe_operation_failed;
    table.progress = probe_progress;
    table.release = probe_release;
    table.run = probe_run;
    return probe.old_core ? old_table(&table, needed_minor) : &table;
}
