/* fuzz_gcp_failure.c - any bytes as what Google says of a failure: there is an error with a cause, whatever they are */
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "plugins/providers/gcp/api/request.h"
#include "tests/fuzz/fuzz_host.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* A minute, and the seconds by which those that were refused together are spread */
#define WAIT_MS_MAX 65000

static void check(const struct memories_error_detail *error)
{
    if (error->code >= 0 || !error->message || !error->cause || error->retry_after_ms > WAIT_MS_MAX)
        abort();
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const int32_t statuses[] = { 400, 401, 403, 404, 409, 412, 429, 500, 503, 302 };
    const struct gcp_failure_place place = { "GET a was refused", "compute", "p1" };
    AUTO_FREE char *text = strndup((const char *)data, size);
    AUTO_JSON json_object *document = json_tokener_parse(text);
    struct memories_call call;
    unsigned reason;
    fuzz_host_begin(&call, NULL);
    struct memories_error_detail error =
        gcp_failure_of_reply(&call, &place, document, statuses[size % ARRAY_COUNT(statuses)], &reason);
    check(&error);
    error = gcp_operation_error(&call, document);
    if (error.code)
        check(&error);
    fuzz_host_end(&call);
    return 0;
}
