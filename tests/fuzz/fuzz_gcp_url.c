/* fuzz_gcp_url.c - any bytes as a URL: who is trusted with a secret is whom libcurl sends it to */
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "plugins/providers/gcp/credentials/sources.h"
#include "tests/unit/plugins/providers/gcp/curl_url.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    AUTO_FREE char *url = strndup((const char *)data, size);
    struct curl_place place;
    if (!curl_place_of(url, &place))
        return 0;
    if (gcp_url_is_service(url, "sts", GCP_UNIVERSE) &&
        (!place.is_https || place.has_user || !curl_place_is_below(&place, GCP_UNIVERSE)))
        abort();
    if (gcp_url_is_host(url, "accounts.google.com") &&
        (!place.is_https || strcmp(place.host, "accounts.google.com") != 0))
        abort();
    if (url_is_loopback(url) && (place.has_user || !curl_place_is_loopback(&place)))
        abort();
    return 0;
}
