/* fuzz_reach.c - URLs and addresses: what is within reach has the prefix's host and path */
#include <string.h>

#include "common/base/cleanup.h"
#include "server/worker/fetch/reach.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    AUTO_FREE char *text = strndup((const char *)data, size);
    if (!text)
        return 0;
    const char *prefix = "https://files.example/data/", *address = text;
    const struct reach reach = { .prefixes = &prefix, .prefix_count = 1, .addresses = &address, .address_count = 1 };
    struct problem problem;
    reach_validate(&reach, &problem);
    reach_allows_address(&reach, text, text);
    if (strpbrk(url_shown(text).text, "#\r\n"))
        abort();
    if (reach_check(&reach, text, &problem))
        return 0;
    AUTO_URL struct url url;
    if (url_parse(text, &url) || strcasecmp(url.host, "files.example") || strncmp(url.path, "/data", 5) ||
        strstr(url.path, "/../"))
        abort();
    return 0;
}
