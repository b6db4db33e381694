/* fake_gateway.c - the gateways on the fake engines, see fake_gateway.h */
#include "tests/unit/plugins/topologies/swarmed/fake_gateway.h"

#include <stdio.h>
#include <string.h>

#include "common/base/json.h"
#include "sdk/kit/plugin.h"

struct fake_gateway fake_gateway;

size_t fake_gateway_working(void)
{
    size_t working = 0;
    for (size_t i = 0; i < json_count(fake_swarm.tasks); i++) {
        json_object *task = json_at(fake_swarm.tasks, i);
        const char *image = json_get_string(json_get(json_get(task, "Spec"), "ContainerSpec"), "Image");
        working += !strncmp(image, "web:", strlen("web:")) && !text_equals(image, fake_gateway.broken_image) &&
                   text_equals(json_get_string(task, "DesiredState"), "running") &&
                   text_equals(json_get_string(json_get(task, "Status"), "State"), "running");
    }
    return working;
}

struct fake_response fake_gateway_answer(const char *url)
{
    static char answer[512];
    size_t working = fake_gateway.has_one_target ? 1 : fake_gateway_working();
    if (fake_gateway.starting && strstr(url, fake_gateway.starting))
        working = 0;
    if (fake_gateway.is_closed)
        return (struct fake_response){ .error_code = MEMORIES_TIMEOUT, .error = "no answer in time" };
    if (fake_gateway.refusal)
        snprintf(answer, sizeof answer, "{\"state\":\"waiting\",\"message\":\"%s\"}", fake_gateway.refusal);
    else
        snprintf(
            answer, sizeof answer,
            "{\"state\":\"serving\",\"since_ms\":%lld,"
            "\"routes\":[{\"port\":80,\"working\":%zu},{\"port\":81,\"working\":%zu},"
            "{\"port\":443,\"site\":\"a.test\",\"working\":0},{\"port\":443,\"site\":\"a.test/web\",\"working\":%zu}]}",
            (long long)fake_gateway.since_ms, working, working, working);
    return (struct fake_response){ .status = 200, .body = answer };
}
