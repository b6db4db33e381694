/* fuzz_host.c - the smallest host for parsers of plugins, see fuzz_host.h */
#include "tests/fuzz/fuzz_host.h"

#include <stddef.h>
#include <stdlib.h>

#include "sdk/kit/plugin.h"

struct block {
    struct block *next;
    alignas(max_align_t) char bytes[];
};

static void *allocate(struct memories_call *call, size_t bytes)
{
    struct block *block = calloc(1, sizeof *block + bytes);
    block->next = call->blocks;
    call->blocks = block;
    return block->bytes;
}

static int32_t fail(struct memories_call *call, const struct memories_error_detail *detail)
{
    call->failed = detail->code;
    return detail->code;
}

static void say(struct memories_call *call, int32_t level, const char *text)
{
    (void)call;
    (void)level;
    (void)text;
}

static int64_t now_ms(struct memories_call *call)
{
    (void)call;
    return 1772022896000;
}

void fuzz_host_begin(struct memories_call *call, fuzz_http_fn *http)
{
    static struct memories_host host = {
        .size = sizeof host, .allocate = allocate, .fail = fail, .log = say, .now_ms = now_ms
    };
    host.http = http;
    *call = (struct memories_call){ 0 };
    plugin_init(&host, call);
}

void fuzz_host_end(struct memories_call *call)
{
    for (struct block *block = call->blocks, *next; block; block = next) {
        next = block->next;
        free(block);
    }
}
