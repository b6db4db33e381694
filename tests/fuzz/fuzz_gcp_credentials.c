/*
 * fuzz_gcp_credentials.c - any bytes as a file of Google credentials: there is a token or an error, and no secret goes
 * anywhere else than to Google or this machine
 */
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "plugins/providers/gcp/credentials/sources.h"
#include "tests/fuzz/fuzz_host.h"
#include "tests/unit/plugins/providers/gcp/curl_url.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check_place(const struct memories_http_request *request)
{
    struct curl_place place;
    if (!request->body || !*request->body || !curl_place_of(request->url, &place) || curl_place_is_loopback(&place))
        return;
    if (!place.is_https || place.has_user ||
        !(curl_place_is_below(&place, GCP_UNIVERSE) || !strcmp(place.host, "accounts.google.com")))
        abort();
}

static int32_t http(struct memories_call *call, const struct memories_http_request *const *requests, size_t count,
                    const struct memories_http_response **responses)
{
    static const char *const no_headers[] = { NULL };
    static const char body[] = "{\"access_token\": \"t\", \"expires_in\": 3600, \"accessToken\": \"t\"}";
    static const struct memories_http_response response = {
        .size = sizeof response, .status = 200, .body = body, .body_bytes = sizeof body - 1, .headers = no_headers
    };
    (void)call;
    for (size_t i = 0; i < count; i++) {
        check_place(requests[i]);
        responses[i] = &response;
    }
    return MEMORIES_OK;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    AUTO_FREE char *text = strndup((const char *)data, size);
    AUTO_JSON json_object *document = json_tokener_parse(text);
    char directory[] = "/nowhere";
    const struct gcp_settings settings = { .directory = directory };
    struct memories_call call;
    struct access_token found = { 0 };
    if (!json_object_is_type(document, json_type_object))
        return 0;
    unsetenv("GOOGLE_EXTERNAL_ACCOUNT_ALLOW_EXECUTABLES");
    fuzz_host_begin(&call, http);
    const struct credential_search search = { .call = &call, .settings = &settings, .where = "fuzz" };
    int32_t code = credentials_from_document(&search, document, &found);
    if (code ? !call.failed : !found.text)
        abort();
    fuzz_host_end(&call);
    return 0;
}
