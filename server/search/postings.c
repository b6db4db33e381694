/*
 * postings.c - the inverted index, see postings.h
 *
 * A list has a number for each occurrence: how far its slot is behind that of the one before, so 0 for one more in the
 * same note. A number takes 7 bits a byte, the lowest first; the top bit says that another byte follows. A spelling
 * stands behind its number.
 */
#include "server/search/postings.h"

#include "server/index/array.h"

#define INLINE_BYTES 8u /* most terms are rare, and need no allocation */

struct posting_list {
    union {
        uint8_t inline_bytes[INLINE_BYTES];
        uint8_t *bytes; /* of a longer list; there is room up to the next power of two */
    };
    uint32_t length, last_slot;
};

static void list_clear(struct posting_list *list)
{
    if (list->length > INLINE_BYTES)
        free(list->bytes);
    *list = (struct posting_list){ 0 };
}

static bool list_double(struct posting_list *list)
{
    bool is_inline = list->length == INLINE_BYTES;
    uint8_t *bytes = list->length > UINT32_MAX / 2 ? NULL : realloc(is_inline ? NULL : list->bytes, 2 * list->length);
    if (!bytes)
        return false;
    if (is_inline)
        memcpy(bytes, list->inline_bytes, INLINE_BYTES);
    list->bytes = bytes;
    return true;
}

static bool list_add_byte(struct posting_list *list, uint8_t byte)
{
    if (list->length < INLINE_BYTES) {
        list->inline_bytes[list->length++] = byte;
        return true;
    }
    bool is_full = (list->length & (list->length - 1)) == 0;
    if (is_full && !list_double(list))
        return false;
    list->bytes[list->length++] = byte;
    return true;
}

static bool list_add(struct posting_list *list, uint32_t slot)
{
    uint32_t distance = slot - list->last_slot;
    list->last_slot = slot;
    for (; distance >= POSTING_MORE_BIT; distance >>= 7)
        if (!list_add_byte(list, (uint8_t)(distance | POSTING_MORE_BIT)))
            return false;
    return list_add_byte(list, (uint8_t)distance);
}

void postings_clear(struct postings *postings)
{
    for (size_t term = 0; term < postings->terms.count; term++)
        list_clear(&postings->lists[term]);
    free(postings->lists);
    dictionary_clear(&postings->terms);
    *postings = (struct postings){ 0 };
}

/* NULL if memory runs out. */
static struct posting_list *list_of(struct postings *postings, struct key term)
{
    size_t known = postings->terms.count;
    if (!ARRAY_RESERVE(postings->lists, postings->capacity, known + 1))
        return NULL;
    uint32_t number = dictionary_add(&postings->terms, term);
    if (number == known)
        postings->lists[number] = (struct posting_list){ 0 };
    return number == NO_KEY ? NULL : &postings->lists[number];
}

bool postings_add(struct postings *postings, struct key term, uint32_t slot)
{
    struct posting_list *list = list_of(postings, term);
    return list && list_add(list, slot);
}

bool postings_add_spelled(struct postings *postings, struct key term, uint32_t slot, uint8_t spelling)
{
    postings->is_spelled = true;
    struct posting_list *list = list_of(postings, term);
    return list && list_add(list, slot) && list_add_byte(list, spelling);
}

struct posting_cursor postings_of(const struct postings *postings, uint32_t term)
{
    const struct posting_list *list = &postings->lists[term];
    const uint8_t *bytes = list->length > INLINE_BYTES ? list->bytes : list->inline_bytes;
    return (struct posting_cursor){ .at = bytes, .end = bytes + list->length };
}

static bool copy_term(const struct postings *from, uint32_t term, const uint32_t *new_slots, struct postings *to)
{
    struct posting_list *list = NULL;
    for (struct posting_cursor cursor = postings_of(from, term); posting_advance(&cursor, from->is_spelled);) {
        if (new_slots[cursor.slot] == NO_SLOT)
            continue;
        if (!list && !(list = list_of(to, dictionary_key(&from->terms, term))))
            return false;
        for (uint32_t i = 0; i < cursor.occurrences; i++)
            if (!list_add(list, new_slots[cursor.slot]) ||
                (from->is_spelled && !list_add_byte(list, posting_spelling(&cursor, i))))
                return false;
    }
    return true;
}

bool postings_renumber(struct postings *postings, const uint32_t *new_slots)
{
    struct postings renumbered = { .is_spelled = postings->is_spelled };
    bool ok = true;
    for (uint32_t term = 0; ok && term < postings->terms.count; term++) {
        ok = copy_term(postings, term, new_slots, &renumbered);
        list_clear(&postings->lists[term]);
    }
    postings_clear(postings);
    *postings = renumbered;
    return ok;
}
