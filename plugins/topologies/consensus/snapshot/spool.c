/* spool.c - an encrypted temporary file, see download.h */
#include "plugins/topologies/consensus/snapshot/download.h"

#include <endian.h>
#include <errno.h>
#include <limits.h>
#include <openssl/rand.h>
#include <sys/statvfs.h>

#include "common/base/cleanup.h"
#include "common/base/io.h"

#define BLOCK_BYTES 16

static bool choose_key(EVP_CIPHER_CTX *cipher)
{
    unsigned char key[32];
    bool is_set =
        RAND_bytes(key, sizeof key) == 1 && EVP_EncryptInit_ex(cipher, EVP_aes_256_ctr(), NULL, key, NULL) == 1;
    OPENSSL_cleanse(key, sizeof key);
    return is_set;
}

int spool_open(struct spool *spool, uint64_t free_bytes)
{
    *spool = (struct spool){ .fd = -1, .cipher = EVP_CIPHER_CTX_new() };
    if (!spool->cipher || !choose_key(spool->cipher))
        return ENOMEM;
    struct statvfs disk;
    spool->fd = spool_file_new();
    if (spool->fd < 0 || fstatvfs(spool->fd, &disk))
        return errno;
    return disk.f_blocks && (uint64_t)disk.f_bavail * disk.f_frsize < free_bytes ? ENOSPC : 0;
}

void spool_close(struct spool *spool)
{
    cleanup_fd(&spool->fd);
    EVP_CIPHER_CTX_free(spool->cipher);
}

/* In counter mode this both encrypts and decrypts. */
static bool apply_key(struct spool *spool, void *to, const void *from, size_t count, uint64_t at)
{
    const uint64_t counter[2] = { 0, htobe64(at / BLOCK_BYTES) };
    unsigned char skipped[BLOCK_BYTES] = { 0 };
    int done;
    return count <= INT_MAX &&
           EVP_EncryptInit_ex(spool->cipher, NULL, NULL, NULL, (const unsigned char *)counter) == 1 &&
           EVP_EncryptUpdate(spool->cipher, skipped, &done, skipped, (int)(at % BLOCK_BYTES)) == 1 &&
           EVP_EncryptUpdate(spool->cipher, to, &done, from, (int)count) == 1;
}

int spool_add(struct spool *spool, const void *bytes, size_t count)
{
    AUTO_FREE void *encrypted = malloc(count + 1);
    if (!encrypted || !apply_key(spool, encrypted, bytes, count, spool->bytes))
        return ENOMEM;
    spool->bytes += count;
    return write_all(spool->fd, encrypted, count) ? errno : 0;
}

int spool_read(struct spool *spool, void *into, size_t count, uint64_t at)
{
    ssize_t got = pread(spool->fd, into, count, (off_t)at);
    if (got != (ssize_t)count)
        return got < 0 ? errno : EIO;
    return apply_key(spool, into, into, count, at) ? 0 : ENOMEM;
}
