/* fuzz_words.c - any text as a note and as a query: the note has each term that the query asks for */
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/utf8.h"
#include "server/index/text/inverted.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static bool has_term(const struct term *term, void *context)
{
    const struct segment *segment = context;
    struct letters room;
    struct key key = term->is_derived ? derived_key(term->stems[0], &room) : term->stems[0];
    struct posting_list list = postings_find(&segment->sections[SECTION_WORDS], key);
    return list.count && posting_slot(list.items[list.count - 1]) == 0;
}

static struct segment *segment_with(struct splitter *splitter, const struct note *note)
{
    struct inverted_builder builder = { 0 };
    struct sink *sink = sink_new(ON_HEAP, NULL);
    if (!sink || !inverted_add(&builder, splitter, note, &(struct entry){ 0 }, &(struct traits){ 0 }))
        abort();
    inverted_write(&builder, sink);
    inverted_clear(&builder);
    return sink_finish(sink, &(struct segment_summary){ .count = 1 });
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static struct splitter *splitter;
    struct problem problem;
    if (!splitter && splitter_open(&splitter, &problem))
        abort();

    AUTO_FREE char *bytes = strndup(size ? (const char *)data : "", size);
    AUTO_FREE char *text = utf8_repair(bytes);
    struct segment *segment = text ? segment_with(splitter, &(struct note){ .text = text }) : NULL;
    if (!segment || !splitter_split(splitter, text, SPLIT_QUERY, has_term, segment) ||
        !dates_find(text, &(struct dates){ 0 }))
        abort();
    segment_release(segment);
    return 0;
}
