/* block.c - blocks of IPv4 addresses, see block.h */
#include "sdk/kit/block.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/json.h"

static uint32_t mask_of(unsigned prefix)
{
    return prefix ? UINT32_MAX << (32 - prefix) : 0;
}

bool block_address_parse(const char *text, uint32_t *address)
{
    struct in_addr parsed;
    if (!text || inet_pton(AF_INET, text, &parsed) != 1)
        return false;
    *address = ntohl(parsed.s_addr);
    return true;
}

bool block_parse(const char *text, struct block *block)
{
    char address[BLOCK_TEXT_BYTES];
    const char *slash = text ? strchr(text, '/') : NULL;
    if (!slash || (size_t)(slash - text) >= sizeof address)
        return false;
    memcpy(address, text, (size_t)(slash - text));
    address[slash - text] = '\0';
    size_t digits = strspn(slash + 1, "0123456789");
    unsigned long prefix = strtoul(slash + 1, NULL, 10);
    if (!digits || slash[1 + digits] || prefix > 32 || !block_address_parse(address, &block->address))
        return false;
    block->prefix = (unsigned)prefix;
    return !(block->address & ~mask_of(block->prefix));
}

void block_address_format(uint32_t address, char text[BLOCK_TEXT_BYTES])
{
    snprintf(text, BLOCK_TEXT_BYTES, "%u.%u.%u.%u", address >> 24, address >> 16 & 255, address >> 8 & 255,
             address & 255);
}

void block_format(struct block block, char text[BLOCK_TEXT_BYTES])
{
    block_address_format(block.address, text);
    size_t length = strlen(text);
    snprintf(text + length, BLOCK_TEXT_BYTES - length, "/%u", block.prefix);
}

uint32_t block_size(struct block block)
{
    return block.prefix ? 1u << (32 - block.prefix) : UINT32_MAX;
}

bool block_contains(struct block block, uint32_t address)
{
    return (address & mask_of(block.prefix)) == block.address;
}

bool block_holds(struct block outer, struct block inner)
{
    return inner.prefix >= outer.prefix && block_contains(outer, inner.address);
}

bool block_overlaps(struct block a, struct block b)
{
    uint32_t mask = mask_of(a.prefix < b.prefix ? a.prefix : b.prefix);
    return (a.address & mask) == (b.address & mask);
}

struct block block_join(struct block a, struct block b)
{
    unsigned prefix = a.prefix < b.prefix ? a.prefix : b.prefix;
    while ((a.address ^ b.address) & mask_of(prefix))
        prefix--;
    return (struct block){ a.address & mask_of(prefix), prefix };
}

bool block_part(struct block block, unsigned prefix, uint32_t number, struct block *part)
{
    if (prefix < block.prefix || prefix > 32 || (uint64_t)number >> (prefix - block.prefix))
        return false;
    *part = (struct block){ block.address + (uint32_t)((uint64_t)number << (32 - prefix)), prefix };
    return true;
}

bool subnets_overlap(json_object *subnets, struct block block)
{
    json_each(subnets, entry) {
        struct block subnet;
        if (block_parse(json_get_string(entry, "cidr"), &subnet) && block_overlaps(subnet, block))
            return true;
    }
    return false;
}
