/*
 * pages.c - lets searches read the database from a mapping, see private.h
 *
 * A search reads a few rows from all over the file, and copying their pages would take a third of its time. SQLite's
 * own mapping ends at 2 GiB, is made again by each connection after each commit, and lets SIGBUS end the process.
 */
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/param.h>

#include "common/base/cleanup.h"
#include "server/store/mapping.h"
#include "server/store/private.h"

#define CACHE_LINE_BYTES 64

/* Address space, into which the file grows. Pages beyond it are copied. */
#define MAPPED_BYTES ((size_t)MIN((uint64_t)64 << 30, SIZE_MAX / 16))

void pages_map(struct pages *pages, const struct files *files)
{
    pages->file = openat(files->directory, DATABASE_FILE, O_RDONLY | O_CLOEXEC);
    pages->mapping = pages->file < 0 ? NULL : mapping_open(pages->file, MAPPED_BYTES, &pages->has_failed);
    if (pages->mapping)
        madvise(mapping_bytes(pages->mapping), MAPPED_BYTES, MADV_RANDOM);
}

void pages_unmap(struct pages *pages)
{
    if (pages->mapping)
        mapping_close(pages->mapping);
    cleanup_fd(&pages->file);
}

static size_t big_endian_16(const uint8_t *bytes)
{
    return (size_t)bytes[0] << 8 | bytes[1];
}

/* SQLite's binary search within a page would wait for one cache line after the other. The numbers are those of its
 * file format (sqlite.org/fileformat2.html, "B-tree Pages"); other contents only make the hints useless. GCC would drop
 * the call of a function that only prefetches. */
__attribute__((always_inline)) static inline void prefetch_cells(const uint8_t *page, size_t bytes)
{
    enum { TABLE_INTERIOR = 5, TABLE_LEAF = 13, CELL_COUNT_AT = 3, LEAF_HEADER_BYTES = 8, LEAF_CELLS_MAX = 64 };

    for (size_t at = 0; page[0] == TABLE_INTERIOR && at < bytes; at += CACHE_LINE_BYTES)
        __builtin_prefetch(page + at);

    size_t cells = page[0] == TABLE_LEAF ? MIN(big_endian_16(page + CELL_COUNT_AT), LEAF_CELLS_MAX) : 0;
    for (size_t cell = 0; cell < cells; cell++)
        __builtin_prefetch(page + (big_endian_16(page + LEAF_HEADER_BYTES + 2 * cell) & (bytes - 1)));
}

/* SQLite asks only for pages that are not in its log, and reads those that it does not get. */
static int fetch_page(sqlite3_file *file, sqlite3_int64 offset, int count, void **page)
{
    const struct reader_slot *slot =
        (const void *)((const char *)file->pMethods - offsetof(struct reader_slot, methods));
    bool is_mapped = slot->reader.uses_mapping && (uint64_t)(offset + count) < MAPPED_BYTES;
    *page = is_mapped ? (char *)mapping_bytes(slot->reader.store->pages.mapping) + offset : NULL;
    if (is_mapped)
        prefetch_cells(*page, (size_t)count);
    return SQLITE_OK;
}

static int release_page(sqlite3_file *file, sqlite3_int64 offset, void *page)
{
    return SQLITE_OK;
}

void reader_use_mapping(struct reader *reader)
{
    struct reader_slot *slot = (struct reader_slot *)reader;
    sqlite3_file *file;
    reader->uses_mapping = reader->store->pages.mapping && !reader->store->pages.has_failed;
    if (sqlite3_file_control(reader->database.sqlite, "main", SQLITE_FCNTL_FILE_POINTER, &file) ||
        file->pMethods == &slot->methods || file->pMethods->iVersion < 3)
        return;
    slot->methods = *file->pMethods;
    slot->methods.xFetch = fetch_page;
    slot->methods.xUnfetch = release_page;
    file->pMethods = &slot->methods;
    database_script(&reader->database, "PRAGMA mmap_size = 1"); /* any size makes SQLite call xFetch */
}
