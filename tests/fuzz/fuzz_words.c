/* fuzz_words.c - any text as a note and as a query: the note has each term that the query asks for */
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/utf8.h"
#include "server/search/index.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static bool has_term(const struct term *term, void *context)
{
    const struct index *index = context;
    uint32_t number = dictionary_find(&index->postings.terms, term->stems[0]);
    if (number == NO_KEY)
        return false;
    struct posting_cursor cursor = postings_of(&index->postings, number);
    return posting_next_spelled(&cursor) && cursor.slot == 0 && !posting_next_spelled(&cursor);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static struct splitter *splitter;
    struct problem problem;
    if (!splitter && splitter_open(&splitter, &problem))
        abort();

    AUTO_FREE char *bytes = strndup(size ? (const char *)data : "", size);
    AUTO_FREE char *text = utf8_repair(bytes);
    struct index index = { 0 };
    if (!text || !index_add(&index, splitter, 1, &(struct note){ .text = text }) ||
        !splitter_split(splitter, text, SPLIT_QUERY, has_term, &index) || !dates_find(text, &(struct dates){ 0 }))
        abort();
    index_clear(&index);
    return 0;
}
