/* vectors.c - the codes of one space's vectors, see vectors.h */
#include "server/search/vectors.h"

#include <nettle/sha2.h>
#include <sys/mman.h>

#include "server/index/array.h"

#define HUGE_PAGE_BYTES ((size_t)2 << 20)

/* A digest, so that a name of any length needs no allocation. */
struct set_name {
    uint8_t bytes[SHA256_DIGEST_SIZE];
};

static struct key name_set(const char *model, size_t dimensions, struct set_name *name)
{
    struct sha256_ctx digest;
    sha256_init(&digest);
    sha256_update(&digest, sizeof dimensions, (const uint8_t *)&dimensions);
    sha256_update(&digest, strlen(model), (const uint8_t *)model);
    sha256_digest(&digest, sizeof name->bytes, name->bytes);
    return (struct key){ (const char *)name->bytes, sizeof name->bytes };
}

static void set_clear(struct vector_set *set)
{
    free(set->model);
    free(set->rows);
    for (size_t i = 0; i < set->block_count; i++)
        free(set->blocks[i]);
    free(set->blocks);
    *set = (struct vector_set){ 0 };
}

void vectors_clear(struct vectors *vectors)
{
    for (size_t i = 0; i < vectors->count; i++)
        set_clear(&vectors->sets[i]);
    free(vectors->sets);
    dictionary_clear(&vectors->names);
    *vectors = (struct vectors){ 0 };
}

const struct vector_set *vectors_find(const struct vectors *vectors, const char *model, size_t dimensions)
{
    struct set_name name;
    uint32_t number = dictionary_find(&vectors->names, name_set(model, dimensions, &name));
    return number == NO_KEY ? NULL : &vectors->sets[number];
}

/* Creates it if there is none. NULL if memory runs out. */
static struct vector_set *set_of(struct vectors *vectors, const char *model, size_t dimensions)
{
    struct set_name name;
    uint32_t number = dictionary_add(&vectors->names, name_set(model, dimensions, &name));
    if (number == NO_KEY || !ARRAY_RESERVE(vectors->sets, vectors->capacity, number + 1))
        return NULL;
    if (number == vectors->count)
        vectors->sets[vectors->count++] = (struct vector_set){ .model = strdup(model), .dimensions = dimensions };
    return vectors->sets[number].model ? &vectors->sets[number] : NULL;
}

/* With huge pages a scan takes a fifth less time. */
static int8_t *block_new(size_t bytes)
{
    void *block;
    if (posix_memalign(&block, HUGE_PAGE_BYTES, bytes))
        return NULL;
    madvise(block, bytes, MADV_HUGEPAGE);
    return block;
}

/* Makes room for one more row. */
static bool set_reserve(struct vector_set *set)
{
    size_t block = set->count / BLOCK_ROWS, row_bytes = codes_bytes(set->dimensions);
    if (!ARRAY_RESERVE(set->rows, set->rows_capacity, set->count + 1) ||
        !ARRAY_RESERVE(set->blocks, set->blocks_capacity, block + 1))
        return false;
    if (block == set->block_count)
        set->blocks[set->block_count++] = block ? block_new(BLOCK_ROWS * row_bytes) : NULL;
    return block ? set->blocks[block] != NULL
                 : array_reserve(&set->blocks[0], &set->first_block_rows, set->count + 1, row_bytes);
}

/* Puts a row before the one that is there, which may be the end. */
static bool set_insert(struct vector_set *set, size_t row, uint32_t slot)
{
    if (set->count == INT32_MAX || !set_reserve(set))
        return false;
    memmove(&set->rows[row + 1], &set->rows[row], (set->count - row) * sizeof *set->rows);
    set->rows[row] = (struct vector_row){ .slot = slot, .place = (uint32_t)set->count++ };
    return true;
}

bool vectors_add(struct vectors *vectors, const char *model, const float *vector, size_t dimensions, uint32_t slot)
{
    struct vector_set *set = set_of(vectors, model, dimensions);
    if (!set)
        return false;
    size_t row = set->count && set->rows[set->count - 1].slot >= slot ? vector_seek(set, 0, slot) : set->count;
    if ((row == set->count || set->rows[row].slot != slot) && !set_insert(set, row, slot))
        return false;
    set->rows[row].coding = codes_make(vector, dimensions, vector_codes(set, row));
    set->rows[row].is_dropped = false;
    return true;
}

void vectors_drop(struct vectors *vectors, uint32_t slot)
{
    for (size_t i = 0; i < vectors->count; i++) {
        struct vector_set *set = &vectors->sets[i];
        size_t row = vector_seek(set, 0, slot);
        if (row < set->count && set->rows[row].slot == slot)
            set->rows[row].is_dropped = true;
    }
}

static bool copy_set(const struct vector_set *from, const uint32_t *new_slots, struct vectors *to)
{
    struct vector_set *set = NULL;
    for (size_t row = 0; row < from->count; row++) {
        uint32_t slot = new_slots[from->rows[row].slot];
        if (slot == NO_SLOT || from->rows[row].is_dropped)
            continue;
        if ((!set && !(set = set_of(to, from->model, from->dimensions))) || !set_insert(set, set->count, slot))
            return false;
        memcpy(vector_codes(set, set->count - 1), vector_codes(from, row), codes_bytes(set->dimensions));
        set->rows[set->count - 1].coding = from->rows[row].coding;
    }
    return true;
}

bool vectors_renumber(struct vectors *vectors, const uint32_t *new_slots)
{
    struct vectors renumbered = { 0 };
    bool ok = true;
    for (size_t i = 0; ok && i < vectors->count; i++) {
        ok = copy_set(&vectors->sets[i], new_slots, &renumbered);
        set_clear(&vectors->sets[i]);
    }
    vectors_clear(vectors);
    *vectors = renumbered;
    return ok;
}
