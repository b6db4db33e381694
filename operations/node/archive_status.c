/* archive_status.c - asks a node how far its archive is, see archive_status.h */
#include "operations/node/archive_status.h"

#include <string.h>

#include "common/product/names.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/bootstrap/archive_service.h"

#define SHORT_LOGIN_MS 15000

int archive_service_run(struct session *session, struct node_command command, const char *line, memories_error **error)
{
    command.words = (const char *const[]){ "sh", "-c", line, NULL };
    command.service = ARCHIVE_SERVICE;
    command.timeout_ms = SHORT_LOGIN_MS;
    command.is_optional = true;
    return node_command_run(session, &command, error);
}

json_object *archive_status_ask(struct session *session, json_object *resources, json_object *status)
{
    static const char line[] = "sed \"s/^{/{\\\"now\\\": $(date +%s),/\" \"$MEMORIES_ARCHIVE/status.json\" || :";
    AUTO_BUFFER struct buffer output = { 0 };
    AUTO_ERROR memories_error *problem = NULL;
    const struct node_command command = { json_get_string(status, "leader"), resources,
                                          .doing = "report the archive's status", .output = &output };
    const char *text =
        archive_service_run(session, command, line, &problem) || !output.data ? NULL : strstr(output.data, "{\"now\"");
    json_object *told = text ? json_parse(text, "status.json", NULL) : NULL;
    const char *why =
        problem ? memories_error_message(problem) : "the node lacks the archive's settings: run `memories update`";
    return told ? told : json_build(JSON_TEXT("problem", why));
}

int64_t archive_status_seconds(json_object *told, const char *key)
{
    return json_object_get_int64(json_get(told, key)) & UINT32_MAX;
}

bool archive_status_lags(json_object *told)
{
    return archive_status_seconds(told, "now") >= archive_status_seconds(told, "good_until");
}
