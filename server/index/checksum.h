/* checksum.h - CRC-32C (RFC 3720, B.4), by the processor's instruction where it has one */
#ifndef SERVER_INDEX_CHECKSUM_H
#define SERVER_INDEX_CHECKSUM_H

#include <stddef.h>
#include <stdint.h>

uint32_t checksum(const void *bytes, size_t length);
/* The same number, without that instruction. */
uint32_t checksum_plain(const void *bytes, size_t length);

#endif
