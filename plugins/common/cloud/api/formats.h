/* formats.h - digests and times as clouds write them */
#ifndef PLUGINS_COMMON_CLOUD_FORMATS_H
#define PLUGINS_COMMON_CLOUD_FORMATS_H

#include <stddef.h>
#include <stdint.h>

#include <memories/plugin.h>

/* ---- digest.c: digests as clouds write them: lower-case hexadecimal ---- */

#define SHA256_BYTES 32
#define SHA256_HEX (2 * SHA256_BYTES + 1)
#define SHA1_HEX (2 * 20 + 1)

/* false: libcrypto has no memory. */
bool digest_sha256_hex(const void *bytes, size_t count, char hex[SHA256_HEX]);
bool digest_sha1_hex(const void *bytes, size_t count, char hex[SHA1_HEX]);
bool digest_hmac(const void *key, size_t key_bytes, const char *text, unsigned char digest[SHA256_BYTES]);

/* ---- rfc3339.c: times as clouds write them: "2026-02-25T12:34:56Z" ---- */

/* Milliseconds since 1970, also with a fraction or an offset; 0: it is not a time, or NULL. */
int64_t rfc3339_parse(const char *text);
/* The same with its fraction; the first one is in whole seconds. */
int64_t rfc3339_parse_ms(const char *text);
/* The time as text, in the call's memory; NULL: no memory. */
const char *rfc3339_format(struct memories_call *call, int64_t time_ms);

#endif
