/* checksum.h - CRC-32C (RFC 3720, B.4), by the processor's instruction where it has one */
#ifndef SERVER_INDEX_CHECKSUM_H
#define SERVER_INDEX_CHECKSUM_H

#include <stddef.h>
#include <stdint.h>

uint32_t checksum(const void *bytes, size_t length);
/* The same number, without that instruction. */
uint32_t checksum_plain(const void *bytes, size_t length);

#define CHECKSUM_LANES 4

/* Those of CHECKSUM_LANES blocks in a row, whose length is a multiple of 8. It is faster than one after the other. */
void checksum_blocks(const uint8_t *bytes, size_t length, uint32_t sums[CHECKSUM_LANES]);

#endif
