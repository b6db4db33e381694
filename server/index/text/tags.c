/*
 * tags.c - tests of tags in a segment, see tags.h
 *
 * A key has a tag as it was written. Its regular spelling is NFC, with a number as numeral_write gives it, and is
 * looked up. The keys with another spelling, such as 5.0, are listed when a search first needs them. So equality is
 * fast in each format of the index.
 */
#include "server/index/text/tags.h"

#include <stdatomic.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/fnv.h"
#include "server/index/text/postings.h"
#include "server/notes/nfc.h"
#include "server/notes/numeral.h"

/* Each item has the hash of a key's form in its upper half, and the key's number in the lower. They are sorted. */
struct irregular_tags {
    size_t count;
    int64_t items[];
};

/* What the spellings of a tag have in common. */
struct form {
    struct buffer name_copy, value_copy;
    struct key name, value; /* in NFC */
    struct numeral readings[2];
    size_t reading_count;
};

static void form_clear(struct form *form)
{
    buffer_clear(&form->name_copy);
    buffer_clear(&form->value_copy);
}

/* False if memory runs out. The form has to be cleared also then. */
static bool form_init(struct form *form, struct key name, struct key value)
{
    form->name_copy = form->value_copy = (struct buffer){ 0 };
    form->reading_count = numeral_readings(value.bytes, value.length, form->readings);
    name.bytes = nfc_compose(name.bytes, &name.length, &form->name_copy);
    value.bytes = nfc_compose(value.bytes, &value.length, &form->value_copy);
    form->name = name;
    form->value = value;
    return !form->name_copy.failed && !form->value_copy.failed;
}

/* The least item with its hash. */
static int64_t form_item(const struct form *form)
{
    const char *digits = form->readings[0].digits;
    struct key value = form->reading_count ? (struct key){ digits, strlen(digits) } : form->value;
    uint64_t hash = fnv1a_64(fnv1a_64(FNV1A_64_START, form->name.bytes, form->name.length), value.bytes, value.length);
    return (int64_t)((hash ^ hash >> 32) & INT32_MAX) << 32;
}

static bool is_regular(const struct form *form, struct key name, struct key value)
{
    char plain[NUMERAL_BYTES_MAX + 1];
    if (form->reading_count && !(numeral_write(form->readings, plain) && form->readings[0].is_plain &&
                                 key_equals(value, (struct key){ plain, strlen(plain) })))
        return false;
    return key_equals(form->name, name) && key_equals(form->value, value);
}

/* The name has a NUL behind it. False for a damaged key. */
static bool read_key(const struct segment *segment, size_t number, struct key *name, struct key *value)
{
    struct key key = postings_key(&segment->sections[SECTION_TAGS], number);
    *name = (struct key){ key.bytes, strnlen(key.bytes, key.length) };
    if (name->length == key.length)
        return false;
    *value = (struct key){ key.bytes + name->length + 1, key.length - name->length - 1 };
    return true;
}

static struct irregular_tags *list_irregular(const struct segment *segment)
{
    AUTO_BUFFER struct buffer list = { 0 };
    buffer_extend(&list, sizeof(struct irregular_tags));
    for (size_t number = 0, count = postings_key_count(&segment->sections[SECTION_TAGS]); number < count; number++) {
        struct key name, value;
        struct form form;
        if (!read_key(segment, number, &name, &value))
            continue;
        list.failed |= !form_init(&form, name, value);
        if (!is_regular(&form, name, value))
            buffer_add_bytes(&list, &(int64_t){ form_item(&form) | (int64_t)number }, sizeof(int64_t));
        form_clear(&form);
    }

    struct irregular_tags *tags = list.failed ? NULL : malloc(list.length);
    if (!tags)
        return NULL;
    memcpy(tags, list.data, list.length);
    tags->count = (list.length - sizeof *tags) / sizeof *tags->items;
    array_sort(tags->items, tags->count, sizeof *tags->items, compare_int64);
    return tags;
}

/* NULL if memory runs out. */
static const struct irregular_tags *irregular_of(const struct segment *segment)
{
    struct irregular_tags *_Atomic *shared = &((struct segment *)(uintptr_t)segment)->irregular_tags;
    struct irregular_tags *known = *shared, *own = known ? NULL : list_irregular(segment);
    if (own && atomic_compare_exchange_strong(shared, &known, own))
        return own;
    free(own);
    return known;
}

/* ---- Marking ---- */

static void mark_list(const struct segment *segment, struct posting_list list, enum truth truth, struct tag_marks marks)
{
    if (truth != TRUTH_FALSE)
        posting_list_mark(&list, segment->summary.count, truth == TRUTH_TRUE ? marks.of_true : marks.of_unknown);
}

/* False if memory runs out. */
static bool mark_keys(const struct segment *segment, struct tag_test test, size_t first, size_t end,
                      struct tag_marks marks)
{
    bool has_failed = false, is_unique = nfc_is_unique(test.name);
    for (size_t number = first; number < end; number++) {
        struct key name, value;
        if (!read_key(segment, number, &name, &value) ||
            !(is_unique ? !strcmp(test.name, name.bytes) : nfc_equals(test.name, name.bytes, &has_failed)))
            continue;
        enum truth truth = test_judge(test, value.bytes, value.length);
        if (truth != TRUTH_FALSE)
            mark_list(segment, postings_list(&segment->sections[SECTION_TAGS], number), truth, marks);
    }
    return !has_failed;
}

static bool mark_spelling(const struct segment *segment, const struct tag *wanted, struct key name, struct key value,
                          struct tag_marks marks)
{
    AUTO_BUFFER struct buffer key = { 0 };
    buffer_add_bytes(&key, name.bytes, name.length + 1);
    buffer_add_bytes(&key, value.bytes, value.length);
    if (key.failed)
        return false;

    struct posting_list list = postings_find(&segment->sections[SECTION_TAGS], (struct key){ key.data, key.length });
    mark_list(segment, list, value_judge(wanted, value.bytes, value.length), marks);
    return true;
}

static bool mark_regular(const struct segment *segment, const struct tag *wanted, const struct form *form,
                         struct tag_marks marks)
{
    char plain[NUMERAL_BYTES_MAX + 1];
    for (size_t i = 0; i < form->reading_count; i++)
        if (numeral_write(&form->readings[i], plain) &&
            !mark_spelling(segment, wanted, form->name, (struct key){ plain, strlen(plain) }, marks))
            return false;
    return form->reading_count || mark_spelling(segment, wanted, form->name, form->value, marks);
}

static bool mark_irregular(const struct segment *segment, const struct tag *wanted, const struct form *form,
                           struct tag_marks marks)
{
    const struct irregular_tags *tags = irregular_of(segment);
    if (!tags)
        return false;

    int64_t least = form_item(form);
    size_t at = 0;
    for (size_t end = tags->count; at < end;) {
        size_t middle = at + (end - at) / 2;
        if (tags->items[middle] < least)
            at = middle + 1;
        else
            end = middle;
    }

    for (; at < tags->count && tags->items[at] - least <= UINT32_MAX; at++) {
        size_t number = (size_t)(tags->items[at] - least);
        if (!mark_keys(segment, test_of_value(wanted), number, number + 1, marks))
            return false;
    }
    return true;
}

static bool mark_all_keys(const struct segment *segment, struct tag_test test, struct tag_marks marks)
{
    return mark_keys(segment, test, 0, postings_key_count(&segment->sections[SECTION_TAGS]), marks);
}

bool tags_mark_equal(const struct segment *segment, const struct tag *wanted, struct tag_marks marks)
{
    struct key name = { wanted->name, strlen(wanted->name) }, value = { wanted->value, strlen(wanted->value) };
    if (nfc_is_unique(wanted->name) && value_is_unique(wanted))
        return mark_spelling(segment, wanted, name, value, marks);
    if (tag_is_wildcard(wanted))
        return mark_all_keys(segment, test_of_value(wanted), marks);

    struct form form;
    bool is_done = form_init(&form, name, value) && mark_regular(segment, wanted, &form, marks) &&
                   mark_irregular(segment, wanted, &form, marks);
    form_clear(&form);
    return is_done;
}

bool tags_mark_range(const struct segment *segment, const struct range *range, struct tag_marks marks)
{
    return mark_all_keys(segment, test_of_range(range), marks);
}
