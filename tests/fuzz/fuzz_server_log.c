/* fuzz_server_log.c - any bytes as an HTTP reply, as changes in each of their forms, and as a model's vectors */
#include <stdlib.h>
#include <string.h>

#include "common/service/http/reply.h"
#include "server/embedding/filler.h"
#include "server/log/wire.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void require(bool holds)
{
    if (!holds)
        abort();
}

static bool are_equal(const struct buffer *a, const struct buffer *b)
{
    return a->length == b->length && (!a->length || !memcmp(a->data, b->data, a->length));
}

/* How it is cut into pieces makes no difference. */
static void try_reply(const char *bytes, size_t count)
{
    struct reply whole = { 0 }, bytewise = { 0 };
    const char *flaw = reply_take(&whole, bytes, count), *other_flaw = NULL;
    for (size_t i = 0; i < count && !other_flaw; i++)
        other_flaw = reply_take(&bytewise, bytes + i, 1);
    require(flaw == other_flaw && whole.part == bytewise.part && whole.status == bytewise.status);
    require(whole.is_last == bytewise.is_last && whole.body.length <= count && are_equal(&whole.body, &bytewise.body));
    buffer_clear(&whole.body);
    buffer_clear(&bytewise.body);
}

/* What is taken is written in a form that is read back unchanged. */
static void try_transaction(const char *bytes, size_t count)
{
    AUTO_BATCH struct batch first = { 0 }, second = { 0 };
    AUTO_BUFFER struct buffer once = { 0 }, twice = { 0 };
    struct problem problem;
    if (wire_read_transaction(bytes, count, &first, &problem))
        return;
    wire_write_transaction(&once, first.changes, first.count);
    require(!wire_read_transaction(once.data, once.length, &second, &problem));
    wire_write_transaction(&twice, second.changes, second.count);
    require(are_equal(&once, &twice));
}

static void try_model(const char *bytes, size_t count)
{
    AUTO_ARENA struct arena arena = { 0 };
    struct problem problem;
    struct model model;
    struct note notes[2];
    require(model_read_list(bytes, count, &model, &problem) || !*model.name == !*model.mark);
    require(model_read_vectors(bytes, count, notes, 2, &arena, &problem) || (notes[0].vector && notes[1].vector));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const char *bytes = (const char *)data;
    try_reply(bytes, size);
    try_transaction(bytes, size);
    try_model(bytes, size);
    struct problem problem;
    struct page page = { 0 };
    struct change change = { .is_embedding = size % 2 };
    require(wire_read_page(bytes, size, &page, &problem) || wire_is_history(page.reached.history));
    require(wire_read_value(bytes, size, &page.batch.arena, &change, &problem) || change.note.model);
    batch_clear(&page.batch);
    return 0;
}
