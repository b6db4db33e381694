/* fake_server.c - the Memories Server in the fake engines' containers, see fake_server.h */
#include "tests/unit/plugins/topologies/swarmed/fake_server.h"

#include <check.h>
#include <stdio.h>
#include <string.h>

#include "common/base/json.h"

#define FRAME_HEAD_BYTES 8

struct fake_server fake_server;
static char answer[256];

struct fake_response fake_server_answer(const struct memories_http_request *request)
{
    static char lineage[64];
    static const char *const headers[] = { answer, lineage, NULL };
    snprintf(lineage, sizeof lineage, "memories-lineage: %s", fake_server.lineage ? fake_server.lineage : "");
    ck_assert_str_eq(strrchr(request->url, '/'), "/healthz");
    if (fake_server.is_closed)
        return (struct fake_response){ .error_code = MEMORIES_TIMEOUT, .error = "no answer in time" };
    snprintf(answer, sizeof answer, "memories-notes: %s", fake_server.state);
    fake_host_set_headers(headers);
    return (struct fake_response){ .status = 200, .body = "{}" };
}

bool fake_server_is_asked(const char *path)
{
    return strstr(path, "/exec");
}

static struct fake_response run(const char *option)
{
    char *text = answer + FRAME_HEAD_BYTES;
    size_t room = sizeof answer - FRAME_HEAD_BYTES;
    memset(answer, 0, sizeof answer);
    fake_server.executions++;
    if (fake_server.failure)
        snprintf(text, room, "%s\n", fake_server.failure);
    else if (!strcmp(option, "--probe"))
        snprintf(text, room, "%s\n", fake_server.probed ? fake_server.probed : fake_server.state);
    else if (!strcmp(option, "--begin"))
        fake_server.orders++;
    else if (!strcmp(option, "--drop-snapshot"))
        fake_server.has_snapshot = false;
    else
        snprintf(text, room, "%d\n", fake_server.notes);
    fake_server.has_snapshot |= !strcmp(option, "--snapshot");
    answer[0] = fake_server.failure ? 2 : 1;
    answer[FRAME_HEAD_BYTES - 1] = (char)strlen(text);

    size_t bytes = FRAME_HEAD_BYTES + strlen(text);
    if (fake_server.code) {
        char *frame = answer + bytes;
        int length = sprintf(frame + FRAME_HEAD_BYTES, "%s\n", fake_server.code);
        frame[0] = 1;
        frame[FRAME_HEAD_BYTES - 1] = (char)length;
        bytes += FRAME_HEAD_BYTES + (size_t)length;
    }
    fake_host_set_body_bytes(bytes);
    return (struct fake_response){ .status = 200, .body = answer };
}

/* The id of an execution is the last word of its command. */
struct fake_response fake_server_execute(const char *path, json_object *body)
{
    char option[32], action[8];
    json_object *command = json_get_array(body, "Cmd");
    if (command) {
        snprintf(answer, sizeof answer, "{\"Id\":\"%s\"}",
                 json_object_get_string(json_at(command, json_count(command) - 1)));
        return (struct fake_response){ .status = 201, .body = answer };
    }
    ck_assert_int_eq(sscanf(path, "/exec/%31[^/]/%7s", option, action), 2);
    if (!strcmp(action, "start"))
        return run(option);
    return (struct fake_response){ .status = 200,
                                   .body = fake_server.failure ? "{\"ExitCode\":1}" : "{\"ExitCode\":0}" };
}
