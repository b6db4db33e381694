/*
 * containers.c - the containers in which a service runs, and programs that are run in them through their engines
 *
 * Docker's reference: "Create an exec instance", "Start an exec instance", and "Attach to a container" for the frames.
 */
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "common/product/gateway.h"
#include "plugins/topologies/swarmed/services/services.h"
#include "sdk/kit/http.h"
#include "sdk/kit/plugin.h"

#define FRAME_HEAD_BYTES 8
#define STANDARD_OUTPUT 1
#define STANDARD_ERROR 2
#define OUTPUT_BYTES_MAX (64u << 10)

/* ---- Which there are ---- */

static int by_node(const void *one, const void *two)
{
    const struct container *first = one, *second = two;
    return first->node != second->node ? (first->node < second->node ? -1 : 1) : strcmp(first->id, second->id);
}

int32_t containers_find(struct swarm *swarm, const char *service, struct container **list, size_t *count)
{
    json_object *listed = service_listed(swarm, service);
    *list = plugin_allocate(swarm->call, (json_count(swarm->tasks_listed) + 1) * sizeof **list);
    *count = 0;
    if (!*list)
        return plugin_no_memory(swarm->call);
    json_each_while(swarm->tasks_listed, task, listed) {
        const struct swarm_node *node = swarm_node_of(swarm, task);
        bool runs = task_runs(task) && task_container(task);
        if (runs && node && node->info && json_object_equal(json_get(task, "ServiceID"), json_get(listed, "ID")))
            (*list)[(*count)++] = (struct container){ node, task_container(task), task_is_former(listed, task),
                                                      task_age_ms(swarm, task) };
    }
    qsort(*list, *count, sizeof **list, by_node);
    return MEMORIES_OK;
}

void container_add_stop(struct batch *batch, const struct container *container, uint32_t timeout_ms)
{
    const char *path = swarm_format(batch->swarm, "/containers/%s/stop?t=%u", container->id, timeout_ms / 1000);
    struct memories_http_request request = swarm_request(batch->swarm, container->node, "POST", path, "{}");
    request.timeout_ms += timeout_ms;
    batch_add(batch, container->node, request);
}

int32_t containers_stop(struct swarm *swarm, const struct container *containers, size_t count, uint32_t timeout_ms)
{
    struct batch batch = { .swarm = swarm };
    for (size_t i = 0; i < count; i++)
        container_add_stop(&batch, &containers[i], timeout_ms);
    return batch_send(&batch);
}

/* ---- Their output ---- */

/* Joins the frames of the chosen outputs, which are STANDARD_OUTPUT, STANDARD_ERROR or both. */
static const char *join_frames(struct swarm *swarm, const struct memories_http_response *response, unsigned outputs)
{
    struct buffer text = plugin_buffer(swarm->call);
    const unsigned char *at = (const unsigned char *)response->body;
    for (size_t left = response->body_bytes; left >= FRAME_HEAD_BYTES;) {
        size_t length = (size_t)at[4] << 24 | (size_t)at[5] << 16 | (size_t)at[6] << 8 | at[7];
        if (length > left - FRAME_HEAD_BYTES)
            break;
        if (at[0] & outputs)
            buffer_printf(&text, "%.*s", (int)length, (const char *)at + FRAME_HEAD_BYTES);
        at += FRAME_HEAD_BYTES + length;
        left -= FRAME_HEAD_BYTES + length;
    }
    return swarm_keep(swarm, buffer_text(&text));
}

int32_t container_read_tail(struct swarm *swarm, const struct container *container, int lines, const char **text)
{
    const char *path = swarm_format(swarm, "/containers/%s/logs?stdout=1&stderr=1&tail=%d", container->id, lines);
    const struct memories_http_response *response;
    int32_t code = swarm_send(swarm, swarm_request(swarm, container->node, "GET", path, NULL), &response);

    *text = !code && response->status == 200 ? join_frames(swarm, response, STANDARD_OUTPUT | STANDARD_ERROR) : "";
    return code;
}

/* ---- Running a program ---- */

struct execution {
    struct swarm *swarm;
    const struct container *containers;
    struct container_run *runs;
    const char **ids; /* Docker's: of each container, and then of the execution in it */
    size_t count;
    uint32_t timeout_ms;
};

/* Asks for /KIND/ID/ACTION of each container, unless that has had a problem; then responses[i] is NULL. So it is if
 * the request is refused, which is the problem. */
static int32_t send_round(const struct execution *execution, const char *kind, const char *action, const char *body,
                          const struct memories_http_response **responses)
{
    struct swarm *swarm = execution->swarm;
    struct batch batch = { .swarm = swarm, .timeout_ms = execution->timeout_ms };
    for (size_t i = 0; i < execution->count; i++) {
        if (execution->runs[i].problem)
            continue;
        const struct swarm_node *node = execution->containers[i].node;
        const char *path = swarm_format(swarm, "/%s/%s/%s", kind, execution->ids[i], action);
        struct memories_http_request request = swarm_request(swarm, node, body ? "POST" : "GET", path, body);
        request.max_response_bytes = OUTPUT_BYTES_MAX;
        batch_add(&batch, node, request);
    }

    int32_t code = batch_send(&batch);
    for (size_t i = 0, taken = 0; !code && i < execution->count; i++) {
        const struct memories_http_response *answer = execution->runs[i].problem ? NULL : batch.responses[taken++];
        responses[i] = answer && swarm_accepted(answer) ? answer : NULL;
        if (answer && !responses[i])
            execution->runs[i].problem = swarm_keep(swarm, http_problem(swarm->call, answer));
    }
    return code;
}

static void take_id(const struct execution *execution, size_t i, const struct memories_http_response *response)
{
    AUTO_JSON json_object *answer = json_tokener_parse(response->body ? response->body : "");
    execution->ids[i] = plugin_copy(execution->swarm->call, json_get_string(answer, "Id"));
    if (!execution->ids[i])
        execution->runs[i].problem = "the response of the node's engine is not a valid Docker Engine response";
}

/* The first line of what the frames of one of the two outputs have. */
static const char *first_line(struct swarm *swarm, const struct memories_http_response *response, bool of_errors)
{
    const char *all = join_frames(swarm, response, of_errors ? STANDARD_ERROR : STANDARD_OUTPUT);
    return swarm_format(swarm, "%.*s", (int)strcspn(all, "\r\n"), all);
}

/* An engine that can't start the program says why in its standard output. It may not know the exit code yet when the
 * output has ended: then errors tell. */
static void judge(const struct execution *execution, size_t i, const struct memories_http_response *printed,
                  const struct memories_http_response *inspected)
{
    struct swarm *swarm = execution->swarm;
    AUTO_JSON json_object *told = json_tokener_parse(inspected->body ? inspected->body : "");
    const char *output = first_line(swarm, printed, false), *errors = first_line(swarm, printed, true);
    int64_t exit_code = json_get_int(told, "ExitCode", *errors != '\0');
    if (exit_code && *output)
        execution->runs[i].failure_output = output;

    if (!exit_code)
        execution->runs[i].output = output;
    else if (*errors || *output)
        execution->runs[i].problem = *errors ? errors : output;
    else
        execution->runs[i].problem = swarm_format(swarm, "exit %lld", (long long)exit_code);
}

static int32_t execute(const struct execution *execution, const char *definition)
{
    struct memories_call *call = execution->swarm->call;
    size_t count = execution->count;
    const struct memories_http_response **responses = plugin_allocate(call, count * sizeof *responses);
    const struct memories_http_response **printed = plugin_allocate(call, count * sizeof *printed);
    if (!responses || !printed)
        return plugin_no_memory(call);

    for (size_t i = 0; i < count; i++)
        execution->ids[i] = execution->containers[i].id;
    int32_t code = send_round(execution, "containers", "exec", definition, responses);
    if (code)
        return code;

    for (size_t i = 0; i < count; i++)
        if (responses[i])
            take_id(execution, i, responses[i]);
    code = FIRST_FAILURE(send_round(execution, "exec", "start", "{}", printed),
                         send_round(execution, "exec", "json", NULL, responses));
    for (size_t i = 0; !code && i < count; i++)
        if (responses[i])
            judge(execution, i, printed[i], responses[i]);
    return code;
}

int32_t containers_run(struct swarm *swarm, const struct container *containers, size_t count, const char *const *words,
                       uint32_t timeout_ms, struct container_run *runs)
{
    if (!count)
        return MEMORIES_OK;
    AUTO_JSON json_object *definition = json_object_new_object();
    json_object *command = json_set_new_array(definition, "Cmd");
    int failed = json_set_bool(definition, "AttachStdout", true) | json_set_bool(definition, "AttachStderr", true);
    for (; *words; words++)
        failed |= json_add_string(command, *words);
    const char *text = failed ? NULL : json_object_to_json_string_ext(definition, JSON_C_TO_STRING_PLAIN);
    const char **ids = plugin_allocate(swarm->call, count * sizeof *ids);
    if (!text || !ids)
        return plugin_no_memory(swarm->call);
    memset(runs, 0, count * sizeof *runs);
    return execute(&(struct execution){ swarm, containers, runs, ids, count, timeout_ms }, text);
}

/* ---- Probes ---- */

/* The probes of releases up to 1.1 print no code. */
static bool older_probe_reports_hang(const char *message)
{
    return strstr(message, ": no answer from ") && !strstr(message, "refused");
}

/* Docker answers 409 for a paused container and for one that has ended; only its message differs. */
static bool docker_reports_pause(const char *message)
{
    return strstr(message, " is paused");
}

bool container_probe_shows_hang(const struct container_run *probed)
{
    if (!probed->problem)
        return false;
    if (probed->failure_output)
        return text_equals(probed->failure_output, PROBE_NO_ANSWER);
    return docker_reports_pause(probed->problem) || older_probe_reports_hang(probed->problem);
}
