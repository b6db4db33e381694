/* log_request.c - which log lines plugins are asked for, see log_request.h */
#include "operations/session/log_request.h"

#include "core/base/json.h"

int log_request_write(const struct log_request *wanted, json_object *request)
{
    int failed = json_set_int(request, "lines", wanted->lines);
    if (wanted->console)
        failed |= json_fill(request, JSON_BOOL("console", true), JSON_BOOL("brief", wanted->brief));
    if (!wanted->timestamps)
        return failed;
    failed |= json_fill(request, JSON_BOOL("timestamps", true), JSON_OPTIONAL_TEXT("service", wanted->service));
    if (wanted->one_task)
        failed |= json_set_bool(request, "one_task", true);
    if (wanted->since_ms)
        failed |= json_set_int(request, "since_ms", wanted->since_ms);
    if (wanted->until_ms)
        failed |= json_set_int(request, "until_ms", wanted->until_ms);
    return failed;
}
