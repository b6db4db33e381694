/* fuzz_dns.c - an answer of DNS, cut off at each place; and the same bytes as a name to ask for */
#include <string.h>

#include "common/base/cleanup.h"
#include "node/acme/lookup.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static struct dns_answer answer;
    for (size_t length = 1; length <= size; length++) {
        AUTO_FREE uint8_t *part = malloc(length);
        if (part && dns_read_answer("shop", ns_t_a, memcpy(part, data, length), length, &answer) &&
            answer.count * sizeof *answer.addresses > length)
            abort();
    }
    AUTO_FREE char *name = strndup((const char *)data, size);
    uint8_t query[DNS_QUERY_BYTES_MAX];
    size_t length = name ? dns_write_query(name, ns_t_a, 1, query) : 0;
    if (length && dns_read_answer(name, ns_t_a, query, length, &answer))
        abort();
    return 0;
}
