/*
 * section.h - checked access to a run of a segment's bytes
 *
 * A block of a file is held against its checksum when it is first read. A read that fails marks the whole segment as
 * damaged, and whatever was computed from it is thrown away. So a reader need not report anything: it goes on as if the
 * section were empty. It must stay within bounds, and come to an end, whatever the bytes are.
 */
#ifndef SERVER_INDEX_SECTION_H
#define SERVER_INDEX_SECTION_H

#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>

#define CHECKED_BLOCK_BYTES ((size_t)4096)
#define SECTION_ALIGNMENT 8 /* at least; in a file it is 64 */

/* What is known about the bytes of one segment. */
struct checks {
    const uint8_t *bytes;
    size_t length;
    const uint32_t *checksums;  /* by block */
    _Atomic uint64_t *verified; /* a bit for each block */
    atomic_bool is_verified;    /* all of it, as on the heap */
    atomic_bool is_damaged;
};

/* All zero is an empty one. Without `checks`, only its bounds are checked. */
struct section {
    const uint8_t *bytes;
    size_t length;
    struct checks *checks;
};

/* Whether the blocks with these bytes are sound. */
bool checks_verify(struct checks *checks, const uint8_t *bytes, size_t length);

/* For a reader that has found nonsense. */
static inline void section_condemn(const struct section *section)
{
    if (section->checks)
        section->checks->is_damaged = true;
}

/* A part of it, of which nothing is read yet. It is empty if it would be out of bounds. */
static inline struct section section_slice(const struct section *section, size_t offset, size_t length)
{
    if (offset <= section->length && length <= section->length - offset)
        return (struct section){ section->bytes ? section->bytes + offset : NULL, length, section->checks };
    section_condemn(section);
    return (struct section){ .checks = section->checks };
}

/* Whether any read within its bounds succeeds, without looking at a byte. */
static inline bool section_is_verified(const struct section *section)
{
    return !section->checks || atomic_load_explicit(&section->checks->is_verified, memory_order_relaxed);
}

/* These bytes, for as long as the segment lives; NULL if they are damaged or out of bounds. */
static inline const void *section_read(const struct section *section, size_t offset, size_t length)
{
    const uint8_t *bytes = section_slice(section, offset, length).bytes;
    return !bytes || section_is_verified(section) || checks_verify(section->checks, bytes, length) ? bytes : NULL;
}

/* Its last bytes, where a writer that streams puts its table of contents. */
static inline const void *section_read_end(const struct section *section, size_t length)
{
    return section_read(section, section->length - length, length);
}

/* `count` items of an array that begins with the section. Both numbers have at most 32 bits. */
#define SECTION_ITEMS(section, type, first, count) \
    ((const type *)section_read(section, (size_t)(first) * sizeof(type), (size_t)(count) * sizeof(type)))

#endif
