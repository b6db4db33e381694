/* memories/kit/block.h - blocks of IPv4 addresses (CIDR) */
#ifndef MEMORIES_KIT_BLOCK_H
#define MEMORIES_KIT_BLOCK_H

#include <stdbool.h>
#include <stdint.h>

#include <memories/kit/names.h>

MEMORIES_BEGIN_DECLS

/* Room for a block or an address as text. */
#define MEMORIES_KIT_BLOCK_TEXT_BYTES 20

struct memories_kit_block {
    uint32_t address; /* of its first address, host byte order */
    unsigned prefix;
};

/* "10.0.1.0/24"; no bits behind the prefix may be set. */
bool memories_kit_block_parse(const char *text, struct memories_kit_block *block);
void memories_kit_block_format(struct memories_kit_block block, char text[MEMORIES_KIT_BLOCK_TEXT_BYTES]);
bool memories_kit_block_address_parse(const char *text, uint32_t *address);
void memories_kit_block_address_format(uint32_t address, char text[MEMORIES_KIT_BLOCK_TEXT_BYTES]);

uint32_t memories_kit_block_size(struct memories_kit_block block); /* addresses in it; at most 2^32 - 1 */
bool memories_kit_block_contains(struct memories_kit_block block, uint32_t address);
bool memories_kit_block_holds(struct memories_kit_block outer, struct memories_kit_block inner); /* all of it */
bool memories_kit_block_overlaps(struct memories_kit_block a, struct memories_kit_block b);

#ifndef MEMORIES_KIT_NO_SHORT_NAMES
MEMORIES_KIT_SHORT_NAME(block_parse);
MEMORIES_KIT_SHORT_NAME(block_format);
MEMORIES_KIT_SHORT_NAME(block_address_parse);
MEMORIES_KIT_SHORT_NAME(block_address_format);
MEMORIES_KIT_SHORT_NAME(block_size);
MEMORIES_KIT_SHORT_NAME(block_contains);
MEMORIES_KIT_SHORT_NAME(block_holds);
MEMORIES_KIT_SHORT_NAME(block_overlaps);
#define BLOCK_TEXT_BYTES MEMORIES_KIT_BLOCK_TEXT_BYTES
#endif

MEMORIES_END_DECLS

#endif
