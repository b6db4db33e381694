/* steps.c - changes that take several requests, see objects.h */
#include "plugins/providers/aws/objects/objects.h"

#include "plugins/providers/aws/api/failure.h"
#include "sdk/kit/plugin.h"

#define STEP_POLL_MS 500

json_object *step_begin(struct object_step *step, const char *action, const char *progress)
{
    step->request = (struct aws_request){ &aws_ec2, action, json_object_new_object() };
    step->failed |= !step->request.parameters;
    plugin_host->progress(step->objects->call, step->object->index, progress);
    return step->request.parameters;
}

bool step_wait(struct object_step *step)
{
    step->observed.state = MEMORIES_STATE_PENDING;
    step->observed.poll_ms = STEP_POLL_MS;
    return true;
}

bool step_lacks_list(struct object_step *step, enum snapshot_list list)
{
    const struct memories_error_detail *error = &step->snapshot->lists[list].error;
    if (error->code)
        object_fail(step->objects, step->object, error);
    return error->code;
}

void step_conclude(struct object_step *step, const struct aws_reply *reply)
{
    if (failure_is(reply->code, FAILURE_NOT_FOUND))
        object_fail_unsettled(step->objects, step->object, &reply->error);
    else if (reply->error.code)
        object_fail(step->objects, step->object, &reply->error);
    else
        step_wait(step);
}

int32_t steps_send(struct objects *objects, struct object_step *steps, size_t count)
{
    struct aws_request *requests = plugin_allocate(objects->call, (count + 1) * sizeof *requests);
    struct aws_reply *replies = plugin_allocate(objects->call, (count + 1) * sizeof *replies);
    size_t sent = 0;
    int failed = !requests || !replies;
    for (size_t i = 0; !failed && i < count; i++) {
        failed = steps[i].failed;
        if (steps[i].request.action)
            requests[sent++] = steps[i].request;
    }
    if (failed)
        return plugin_no_memory(objects->call);
    int32_t code = sent ? objects_send(objects, requests, sent, replies) : MEMORIES_OK;
    struct aws_reply *reply = replies;
    for (struct object_step *step = steps; !code && step < steps + count; step++) {
        if (!step->request.action)
            continue;
        code = denial_examine(objects, &step->request, reply);
        if (!code)
            (step->take ? step->take : step_conclude)(step, reply);
        reply++;
    }
    aws_replies_clear(replies, sent);
    return code;
}
