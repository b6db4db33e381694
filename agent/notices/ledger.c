/* ledger.c - a text that survives kills and power failures, and can be changed on a full disk, see incidents.h */
#include "agent/notices/incidents.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "common/base/cleanup.h"
#include "common/base/fnv.h"
#include "common/base/fs.h"
#include "common/base/io.h"

#define HEAD_BYTES 51 /* three times 16 digits, each with a space or the end of the line */
/* What the text can grow by after the disk has become full: a few hundred incidents with their notices. */
#define RESERVE_BYTES (256 << 10)

static char *file_path(const struct ledger *ledger, uint64_t number)
{
    return text_format("%s.%d", ledger->path, (int)(number % 2));
}

static uint64_t hash_of(uint64_t number, const char *text, size_t length)
{
    return fnv1a_64(FNV1A_64_START ^ number, text, length);
}

/* NULL with errno. */
static char *read_file(const char *path, uint64_t *number)
{
    AUTO_FD int fd = path ? open(path, O_RDONLY | O_CLOEXEC) : -1;
    char head[HEAD_BYTES + 1] = "";
    struct stat file;
    if (fd < 0 || fstat(fd, &file) != 0 || read(fd, head, HEAD_BYTES) < 0)
        return NULL;
    uint64_t length, hash;
    if (sscanf(head, "%16" SCNx64 " %16" SCNx64 " %16" SCNx64, number, &length, &hash) != 3 ||
        length > (uint64_t)file.st_size) {
        errno = *head ? EBADMSG : ENOENT;
        return NULL;
    }
    AUTO_FREE char *text = calloc(1, (size_t)length + 1);
    if (!text || read(fd, text, (size_t)length) < 0)
        return NULL;
    errno = EBADMSG;
    return hash_of(*number, text, (size_t)length) == hash ? STEAL(text) : NULL;
}

char *ledger_read(struct ledger *ledger)
{
    char *newest = NULL;
    int failed = ENOENT;
    ledger->number = 0;
    for (uint64_t side = 0; side < 2; side++) {
        uint64_t number = 0;
        AUTO_FREE char *path = file_path(ledger, side);
        AUTO_FREE char *text = read_file(path, &number);
        if (!text && errno != ENOENT)
            failed = errno;
        if (text && number > ledger->number) {
            free(newest);
            newest = STEAL(text);
            ledger->number = number;
        }
    }
    errno = failed;
    return newest;
}

/* Without room to spare the text may still fit, so a failure here is none. */
static void reserve(const struct ledger *ledger, uint64_t number, size_t length)
{
    AUTO_FREE char *path = file_path(ledger, number);
    AUTO_FD int fd = path ? open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600) : -1;
    struct stat file;
    if (fd < 0 || fstat(fd, &file) != 0 || file.st_size >= (off_t)length + RESERVE_BYTES / 2)
        return;
    posix_fallocate(fd, 0, (off_t)length + RESERVE_BYTES);
    fs_sync_name(path);
}

int ledger_write(struct ledger *ledger, const char *text)
{
    uint64_t number = ledger->number + 1;
    size_t length = strlen(text);
    AUTO_FREE char *path = file_path(ledger, number);
    AUTO_FREE char *content =
        text_format("%016" PRIx64 " %016zx %016" PRIx64 "\n%s\n", number, length, hash_of(number, text, length), text);
    if (!path || !content)
        return ENOMEM;
    reserve(ledger, number, length);
    reserve(ledger, number + 1, length);
    AUTO_FD int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
    if (fd < 0 || write_all(fd, content, strlen(content)) != 0 || fdatasync(fd) != 0)
        return errno;
    ledger->number = number;
    return 0;
}
