/* gaps.c - keeps stale copies of rows out of the database file, see database.h and https://sqlite.org/fileformat2.html
 */
#include "server/store/database.h"

#include <stdlib.h>
#include <string.h>

#define PAGE_BYTES 8192 /* as files.c creates them */

/* A page that is no part of a B-tree begins with a page's number, which looks like a type from twice this on. The
 * margin is for the pages in the log, which the file's header does not count yet. */
#define PAGES_MAX (1u << 24)

enum { INDEX_INTERIOR = 2, INDEX_LEAF = 10, TABLE_LEAF = 13 }; /* the types of pages that hold values */
enum { FREEBLOCK_AT = 1, CELL_COUNT_AT = 3, CELLS_START_AT = 5, LEAF_HEADER_BYTES = 8, INTERIOR_HEADER_BYTES = 12 };
enum { PAGE_SIZE_AT = 16, PAGE_COUNT_AT = 28, FILE_HEADER_BYTES = 100 };

struct shim {
    sqlite3_io_methods methods; /* first, so that the file leads here */
    const sqlite3_io_methods *inner;
};

static uint32_t big_endian(const uint8_t *bytes, size_t count)
{
    uint32_t number = 0;
    for (size_t i = 0; i < count; i++)
        number = number << 8 | bytes[i];
    return number;
}

/* Whether a page's first byte tells its type. */
static bool are_types_certain(sqlite3_file *file)
{
    uint8_t header[FILE_HEADER_BYTES];
    return !file->pMethods->xRead(file, header, sizeof header, 0) &&
           big_endian(header + PAGE_SIZE_AT, 2) == PAGE_BYTES && big_endian(header + PAGE_COUNT_AT, 4) < PAGES_MAX;
}

static bool find_stale_gap(const uint8_t *page, size_t *start, size_t *end)
{
    if (page[0] != INDEX_INTERIOR && page[0] != INDEX_LEAF && page[0] != TABLE_LEAF)
        return false;
    /* A pointer map whose first entry is a free page begins like this too: with the type 2, and the page number 0. */
    if (page[0] == INDEX_INTERIOR && !big_endian(page + CELL_COUNT_AT, 2))
        return false;
    *start = page[0] == INDEX_INTERIOR ? INTERIOR_HEADER_BYTES : LEAF_HEADER_BYTES;
    *start += 2 * (size_t)big_endian(page + CELL_COUNT_AT, 2);
    *end = big_endian(page + CELLS_START_AT, 2);
    if (*end > PAGE_BYTES)
        return false;
    while (*start < *end && !page[*start])
        ++*start;
    return *start < *end;
}

size_t gaps_vacant_bytes(const uint8_t *page, size_t page_bytes)
{
    size_t cells = big_endian(page + CELL_COUNT_AT, 2), used = page_bytes - big_endian(page + CELLS_START_AT, 2);
    if ((page[0] != INDEX_LEAF && page[0] != TABLE_LEAF) || !cells)
        return 0;

    /* Each freeblock has the offset of the next one, which is greater, and its own size. */
    for (size_t at = big_endian(page + FREEBLOCK_AT, 2), last = 0; at > last && at + 4 <= page_bytes;) {
        used -= big_endian(page + at + 2, 2);
        last = at;
        at = big_endian(page + at, 2);
    }
    used += 2 * cells;
    if (used < cells || used > page_bytes - LEAF_HEADER_BYTES)
        return 0;

    size_t cell_bytes = used / cells;
    return (page_bytes - LEAF_HEADER_BYTES - used) / cell_bytes * cell_bytes;
}

static int shim_write(sqlite3_file *file, const void *bytes, int count, sqlite3_int64 offset)
{
    const struct shim *shim = (const struct shim *)file->pMethods;
    size_t start, end;
    if (count != PAGE_BYTES || offset % PAGE_BYTES || !find_stale_gap(bytes, &start, &end) || !are_types_certain(file))
        return shim->inner->xWrite(file, bytes, count, offset);
    uint8_t page[PAGE_BYTES];
    memcpy(page, bytes, sizeof page);
    memset(page + start, 0, end - start);
    return shim->inner->xWrite(file, page, count, offset);
}

static int shim_close(sqlite3_file *file)
{
    struct shim *shim = (struct shim *)(uintptr_t)file->pMethods;
    file->pMethods = shim->inner;
    free(shim);
    return file->pMethods->xClose(file);
}

int gaps_clear_on_write(sqlite3 *sqlite)
{
    sqlite3_file *file;
    int code = sqlite3_file_control(sqlite, "main", SQLITE_FCNTL_FILE_POINTER, &file);
    if (code || !file->pMethods) /* in memory */
        return code;
    struct shim *shim = malloc(sizeof *shim);
    if (!shim)
        return SQLITE_NOMEM;
    *shim = (struct shim){ *file->pMethods, file->pMethods };
    shim->methods.xWrite = shim_write;
    shim->methods.xClose = shim_close;
    file->pMethods = &shim->methods;
    return SQLITE_OK;
}
