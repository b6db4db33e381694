/* fuzz_server_tokens.c - files of tokens, the header Authorization and HOST:PORT; what passes is safe in HAProxy's
 * files */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/service/http/tokens.h"
#include "common/service/support/endpoint.h"

#define SPECIAL " \t\r\n#'\"\\$%{}(),"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    AUTO_FREE char *text = strndup((const char *)data, size);
    struct tokens tokens = { 0 };
    struct problem problem;
    struct endpoint endpoint;
    if (!text)
        return 0;
    if (endpoint_parse(text, &endpoint) && (!*endpoint.host || strpbrk(endpoint.host, SPECIAL) || !endpoint.port))
        abort();
    tokens_parse(&tokens, text, &problem);
    tokens_parse_digests(&tokens, text, &problem);
    tokens_check(&tokens, &problem);
    for (size_t i = 0; i < tokens.count; i++)
        if (tokens.items[i].right == RIGHT_NONE || strpbrk(tokens.items[i].space, SPECIAL ":*"))
            abort();
    tokens_find(&tokens, text);
    tokens_clear(&tokens);
    return 0;
}
