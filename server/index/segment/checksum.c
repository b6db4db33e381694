/* checksum.c - CRC-32C, see processor.h */
#include "server/index/segment/processor.h"

#include <pthread.h>
#include <string.h>

#define POLYNOMIAL 0x82F63B78u /* reflected */

static uint32_t remainders[256];

static void fill_remainders(void)
{
    for (uint32_t byte = 0; byte < 256; byte++) {
        uint32_t rest = byte;
        for (int bit = 0; bit < 8; bit++)
            rest = rest >> 1 ^ (rest & 1 ? POLYNOMIAL : 0);
        remainders[byte] = rest;
    }
}

static uint32_t add_bytes(uint32_t sum, const uint8_t *bytes, size_t length)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, fill_remainders);
    for (size_t i = 0; i < length; i++)
        sum = sum >> 8 ^ remainders[(sum ^ bytes[i]) & 0xFF];
    return sum;
}

uint32_t checksum_plain(const void *bytes, size_t length)
{
    return ~add_bytes(UINT32_MAX, bytes, length);
}

#if defined(__x86_64__)
#define CRC_TARGET "sse4.2"
#define CRC_IS_SUPPORTED __builtin_cpu_supports("sse4.2")
#define CRC_ADD_WORD __builtin_ia32_crc32di
#elif defined(__AARCH64EL__) && !defined(__clang__)
#include <arm_acle.h>
#include <sys/auxv.h>
#define CRC_TARGET "+crc"
#define CRC_IS_SUPPORTED (getauxval(AT_HWCAP) & HWCAP_CRC32)
#define CRC_ADD_WORD(sum, word) __crc32cd((uint32_t)(sum), word)
#endif

#ifdef CRC_TARGET
__attribute__((target(CRC_TARGET))) static uint32_t checksum_by_words(const uint8_t *bytes, size_t length)
{
    uint64_t sum = UINT32_MAX, word;
    for (; length >= sizeof word; bytes += sizeof word, length -= sizeof word) {
        memcpy(&word, bytes, sizeof word);
        sum = CRC_ADD_WORD(sum, word);
    }
    return ~add_bytes((uint32_t)sum, bytes, length);
}

/* The instruction takes several cycles, but one can begin in each; and the blocks come from memory side by side. */
__attribute__((target(CRC_TARGET))) static void checksum_interleaved(const uint8_t *bytes, size_t length,
                                                                     uint32_t *sums)
{
    uint64_t lanes[CHECKSUM_LANES] = { [0 ... CHECKSUM_LANES - 1] = UINT32_MAX }, word;
    for (size_t at = 0; at < length; at += sizeof word) {
#pragma GCC unroll 4
        for (size_t i = 0; i < CHECKSUM_LANES; i++) {
            memcpy(&word, bytes + i * length + at, sizeof word);
            lanes[i] = CRC_ADD_WORD(lanes[i], word);
        }
    }
    for (size_t i = 0; i < CHECKSUM_LANES; i++)
        sums[i] = ~(uint32_t)lanes[i];
}
#endif

uint32_t checksum(const void *bytes, size_t length)
{
#ifdef CRC_TARGET
    if (CRC_IS_SUPPORTED)
        return checksum_by_words(bytes, length);
#endif
    return checksum_plain(bytes, length);
}

void checksum_blocks(const uint8_t *bytes, size_t length, uint32_t sums[CHECKSUM_LANES])
{
#ifdef CRC_TARGET
    if (CRC_IS_SUPPORTED) {
        checksum_interleaved(bytes, length, sums);
        return;
    }
#endif
    for (size_t i = 0; i < CHECKSUM_LANES; i++)
        sums[i] = checksum_plain(bytes + i * length, length);
}
