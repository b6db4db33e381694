/* block.h - joins and divides blocks of IPv4 addresses */
#ifndef SDK_KIT_BLOCK_H
#define SDK_KIT_BLOCK_H

#include <memories/kit/block.h>
#include <memories/kit/json.h>

struct block block_join(struct block a, struct block b); /* the smallest that contains both */
/* Part `number`, from 0, of those with a longer prefix that make up the block; false: there are not so many. */
bool block_part(struct block block, unsigned prefix, uint32_t number, struct block *part);
/* Whether the "cidr" of one of these subnets overlaps the block. */
bool subnets_overlap(json_object *subnets, struct block block);

static inline const char *block_text(struct block block, char text[BLOCK_TEXT_BYTES])
{
    block_format(block, text);
    return text;
}

static inline const char *block_address_text(uint32_t address, char text[BLOCK_TEXT_BYTES])
{
    block_address_format(address, text);
    return text;
}

/* As SHORT_TEXT, these last to the end of the enclosing scope. */
#define BLOCK_TEXT(block) block_text(block, (char[BLOCK_TEXT_BYTES]){ 0 })
#define ADDRESS_TEXT(address) block_address_text(address, (char[BLOCK_TEXT_BYTES]){ 0 })

#endif
