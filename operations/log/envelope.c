/* envelope.c - the encryption of one object */
#include "operations/log/envelope.h"

#include <errno.h>
#include <inttypes.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "common/base/hex.h"
#include "common/base/io.h"
#include "core/base/error.h"

#define SCRYPT_N (UINT64_C(1) << 16)
#define SCRYPT_R 8
#define SCRYPT_BYTES_MAX (UINT64_C(80) << 20)

#define HEAD_BYTES (ENVELOPE_LINE_BYTES + ENVELOPE_NONCE_BYTES)
#define CHUNK_BYTES 32768
#define GCM_BYTES_MAX ((UINT64_C(1) << 36) - 32)

/* ---- Keys ---- */

void key_wipe(struct key *key)
{
    OPENSSL_cleanse(key, sizeof *key);
}

void plain_wipe(struct buffer *plain)
{
    if (plain->data)
        OPENSSL_cleanse(plain->data, plain->length);
    buffer_clear(plain);
}

int key_of_passphrase(const char *passphrase, const void *salt, size_t salt_bytes, unsigned passes, struct key *key,
                      memories_error **error)
{
    key->number = 0;
    if (EVP_PBE_scrypt(passphrase, strlen(passphrase), salt, salt_bytes, SCRYPT_N, SCRYPT_R, passes, SCRYPT_BYTES_MAX,
                       key->bytes, KEY_BYTES) == 1)
        return 0;
    error_set(error, MEMORIES_FAILED, "can't derive a key from the passphrase");
    error_cause(error, "key derivation requires OpenSSL's scrypt, and 64 MiB of memory");
    return MEMORIES_FAILED;
}

static bool derive(const struct key *key, const char *text, struct key *derived)
{
    return HMAC(EVP_sha256(), key->bytes, KEY_BYTES, (const unsigned char *)text, strlen(text), derived->bytes, NULL);
}

bool key_mac(const struct key *key, const char *purpose, const char *text, char mac[KEY_MAC_BYTES])
{
    AUTO_KEY struct key derived, result;
    if (!derive(key, purpose, &derived) || !derive(&derived, text, &result))
        return false;
    hex_write(result.bytes, KEY_MAC_BYTES / 2, mac);
    return true;
}

/* ---- The first line ---- */

static uint32_t number_after(const char *beginning, int base, char behind, const void *bytes, size_t count)
{
    char line[ENVELOPE_LINE_BYTES + 1] = "", *end;
    if (count > 0)
        memcpy(line, bytes, count < ENVELOPE_LINE_BYTES ? count : ENVELOPE_LINE_BYTES);
    const char *digits = text_after(line, beginning);
    if (!digits)
        return 0;
    unsigned long long number = strtoull(digits, &end, base);
    return *end == behind && number <= UINT32_MAX ? (uint32_t)number : 0;
}

uint32_t envelope_format(const void *bytes, size_t count)
{
    return number_after(ENVELOPE_MAGIC, 10, ' ', bytes, count);
}

uint32_t envelope_key(const void *bytes, size_t count)
{
    return number_after(ENVELOPE_BEGIN, 16, '\n', bytes, count);
}

/* ---- From memory to memory, or from a file to a file ---- */

struct stream {
    const unsigned char *bytes;
    struct buffer *buffer; /* NULL for files */
    int from, to;
    uint64_t offset, size; /* of the input */
};

static int take(struct stream *stream, unsigned char *bytes, size_t count)
{
    if (stream->buffer) {
        memcpy(bytes, stream->bytes + stream->offset, count);
        stream->offset += count;
        return 0;
    }
    ssize_t got = read_all_at(stream->from, bytes, count, stream->offset);
    stream->offset += count;
    return got < 0 ? errno : (size_t)got < count ? EIO : 0;
}

static int give(struct stream *stream, const unsigned char *bytes, size_t count)
{
    if (!stream->buffer)
        return write_all(stream->to, bytes, count) ? errno : 0;
    buffer_add_bytes(stream->buffer, bytes, count);
    return stream->buffer->failed ? ENOMEM : 0;
}

DEFINE_CLEANUP(cleanup_cipher, EVP_CIPHER_CTX, EVP_CIPHER_CTX_free)
#define AUTO_CIPHER __attribute__((cleanup(cleanup_cipher)))

/* Each name has a key of its own, so random nonces are safe for any number of objects. */
static EVP_CIPHER_CTX *cipher_new(const struct key *key, const char *name, const unsigned char *head, bool encrypts)
{
    AUTO_CIPHER EVP_CIPHER_CTX *cipher = EVP_CIPHER_CTX_new();
    AUTO_KEY struct key of_objects, own;
    int length;
    if (!cipher || !derive(key, "objects", &of_objects) || !derive(&of_objects, name, &own) ||
        EVP_CipherInit_ex2(cipher, EVP_aes_256_gcm(), own.bytes, head + ENVELOPE_LINE_BYTES, encrypts, NULL) != 1 ||
        EVP_CipherUpdate(cipher, NULL, &length, head, ENVELOPE_LINE_BYTES) != 1)
        return NULL;
    return STEAL(cipher);
}

/* Passes the input up to the offset `end` through the cipher, which may be NULL after a failed allocation. */
static int transform(EVP_CIPHER_CTX *cipher, struct stream *stream, uint64_t end)
{
    unsigned char chunk[CHUNK_BYTES];
    int number = !cipher ? ENOMEM : end - stream->offset > GCM_BYTES_MAX ? EFBIG : 0, length;
    while (!number && stream->offset < end) {
        size_t count = end - stream->offset < sizeof chunk ? (size_t)(end - stream->offset) : sizeof chunk;
        number = take(stream, chunk, count);
        if (!number)
            number = EVP_CipherUpdate(cipher, chunk, &length, chunk, (int)count) ? give(stream, chunk, count) : EIO;
    }
    OPENSSL_cleanse(chunk, sizeof chunk);
    return number;
}

static int seal_stream(const struct key *key, const char *name, struct stream *stream)
{
    unsigned char head[HEAD_BYTES], tag[ENVELOPE_TAG_BYTES];
    snprintf((char *)head, sizeof head, ENVELOPE_BEGIN "%08" PRIx32 "\n", key->number);
    if (random_fill(head + ENVELOPE_LINE_BYTES, ENVELOPE_NONCE_BYTES, NULL))
        return EIO;
    AUTO_CIPHER EVP_CIPHER_CTX *cipher = cipher_new(key, name, head, true);
    int number = give(stream, head, sizeof head), length;
    if (!number)
        number = transform(cipher, stream, stream->size);
    if (number)
        return number;
    if (EVP_CipherFinal_ex(cipher, tag, &length) != 1 ||
        EVP_CIPHER_CTX_ctrl(cipher, EVP_CTRL_AEAD_GET_TAG, sizeof tag, tag) != 1)
        return EIO;
    return give(stream, tag, sizeof tag);
}

static int open_stream(const struct key *key, const char *name, struct stream *stream)
{
    unsigned char head[HEAD_BYTES], tag[ENVELOPE_TAG_BYTES];
    int number = stream->size < ENVELOPE_EXTRA_BYTES ? EBADMSG : take(stream, head, sizeof head), length;
    if (number)
        return number;
    AUTO_CIPHER EVP_CIPHER_CTX *cipher = cipher_new(key, name, head, false);
    number = FIRST_FAILURE(transform(cipher, stream, stream->size - sizeof tag), take(stream, tag, sizeof tag));
    if (number)
        return number;
    if (EVP_CIPHER_CTX_ctrl(cipher, EVP_CTRL_AEAD_SET_TAG, sizeof tag, tag) != 1)
        return EIO;
    return EVP_CipherFinal_ex(cipher, tag, &length) == 1 ? 0 : EBADMSG;
}

int envelope_seal(const struct key *key, const char *name, const void *bytes, size_t count, struct buffer *to)
{
    return seal_stream(key, name, &(struct stream){ .bytes = bytes, .size = count, .buffer = to });
}

int envelope_open(const struct key *key, const char *name, const void *bytes, size_t count, struct buffer *to)
{
    return open_stream(key, name, &(struct stream){ .bytes = bytes, .size = count, .buffer = to });
}

int envelope_seal_file(const struct key *key, const char *name, int from, int to)
{
    struct stat status;
    if (fstat(from, &status))
        return errno;
    return seal_stream(key, name, &(struct stream){ .from = from, .to = to, .size = (uint64_t)status.st_size });
}

int envelope_open_file(const struct key *key, const char *name, int from, int to)
{
    struct stat status;
    if (fstat(from, &status))
        return errno;
    return open_stream(key, name, &(struct stream){ .from = from, .to = to, .size = (uint64_t)status.st_size });
}
