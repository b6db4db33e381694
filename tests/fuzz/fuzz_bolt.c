/* fuzz_bolt.c - any bytes as etcd's database: refused before anything is written, or a copy that compacts to itself */
#include <stdlib.h>
#include <string.h>

#include "plugins/topologies/consensus/snapshot/download.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static int read_bytes(void *source, void *into, size_t count, uint64_t at)
{
    const struct buffer *file = source;
    if (at > file->length || count > file->length - at)
        abort();
    memcpy(into, file->data + at, count);
    return 0;
}

static int add_bytes(void *sink, const void *bytes, size_t count)
{
    buffer_add_bytes(sink, bytes, count);
    return 0;
}

static int compact(struct buffer *file, struct buffer *copy)
{
    return compact_database(&(struct bolt_reader){ read_bytes, file, .bytes = file->length }, add_bytes, copy);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    AUTO_BUFFER struct buffer file = { 0 }, copy = { 0 }, again = { 0 };
    add_bytes(&file, data, size);
    if (compact(&file, &copy)) {
        if (copy.length)
            abort();
    } else if (compact(&copy, &again) || again.length != copy.length || memcmp(again.data, copy.data, copy.length)) {
        abort();
    }
    return 0;
}
