/* log_expiry.c - deletes the text of logs that is older than some time, see log_file.h */
#include "plugins/providers/local/node/log_file.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>

#include "common/base/array.h"
#include "common/base/fnv.h"
#include "common/base/io.h"
#include "plugins/providers/local/node/base.h"

/* A service may have laid a link or a FIFO where a log is to be. */
#define SAFELY (O_NOFOLLOW | O_NOCTTY | O_NONBLOCK | O_CLOEXEC)
#define LOG_SUFFIX ".log"
#define MARKS_FILE ".ages"
#define MARKS_MAX 1000000
#define MARK_EVERY_MS (30 * 60 * 1000)
#define SAMPLE_BYTES_MAX 256

/* Says of a log without times that its text before `offset` had been written at `time_ms`. A machine's logrotate moves
 * text from file to file, so the mark holds for whichever file of the log has the sampled text before that offset. */
struct mark {
    int64_t offset, time_ms;
    uint64_t sample_hash;
    uint32_t sample_bytes;
    uint32_t log; /* the hash of NAME.log */
};

struct expiry {
    int directory;
    int64_t now_ms;
    int64_t oldest_ms; /* what was written before has expired */
    struct mark *marks;
    size_t count;
    bool has_new_marks;
};

/* NAME.log, or NAME.log.1 and so on. */
struct piece {
    const char *name;
    uint32_t log;
    bool is_rotated;
    int fd;
    struct stat info;
    int64_t changed_ms;
    off_t begin;
};

off_t log_text_begin(int fd)
{
    char bytes[4096];
    off_t at = lseek(fd, 0, SEEK_DATA);
    if (at < 0)
        at = errno == ENXIO ? lseek(fd, 0, SEEK_END) : 0;
    for (ssize_t got; (got = pread(fd, bytes, sizeof bytes, at)) > 0; at += got)
        for (ssize_t i = 0; i < got; i++)
            if (bytes[i])
                return at + i;
    return at < 0 ? 0 : at;
}

/* ---- Marks ---- */

static void read_marks(struct expiry *expiry)
{
    AUTO_FD int fd = openat(expiry->directory, MARKS_FILE, O_RDONLY | SAFELY);
    struct stat info;
    if (fd < 0 || fstat(fd, &info) || info.st_size > (off_t)(MARKS_MAX * sizeof(struct mark)))
        return;
    expiry->marks = malloc((size_t)info.st_size + 1);
    ssize_t got = expiry->marks ? read(fd, expiry->marks, (size_t)info.st_size) : 0;
    expiry->count = got > 0 ? (size_t)got / sizeof(struct mark) : 0;
}

/* Without those that have served. */
static void write_marks(struct expiry *expiry)
{
    size_t kept = 0;
    for (size_t i = 0; i < expiry->count; i++)
        if (expiry->marks[i].time_ms >= expiry->oldest_ms)
            expiry->marks[kept++] = expiry->marks[i];
    if (kept == expiry->count && !expiry->has_new_marks)
        return;
    unlinkat(expiry->directory, MARKS_FILE ".new", 0);
    AUTO_FD int fd = openat(expiry->directory, MARKS_FILE ".new", O_WRONLY | O_CREAT | O_EXCL | SAFELY, 0600);
    if (fd >= 0 && !write_all(fd, expiry->marks, kept * sizeof(struct mark)))
        renameat(expiry->directory, MARKS_FILE ".new", expiry->directory, MARKS_FILE);
}

static bool hash_sample(const struct piece *piece, const struct mark *mark, uint64_t *hash)
{
    char sample[SAMPLE_BYTES_MAX];
    if (mark->sample_bytes > sizeof sample || mark->offset < mark->sample_bytes ||
        pread(piece->fd, sample, mark->sample_bytes, mark->offset - mark->sample_bytes) != (ssize_t)mark->sample_bytes)
        return false;
    *hash = fnv1a_64(FNV1A_64_START, sample, mark->sample_bytes);
    return true;
}

static bool holds_for(const struct mark *mark, const struct piece *piece)
{
    uint64_t hash;
    return mark->log == piece->log && mark->offset <= piece->info.st_size && hash_sample(piece, mark, &hash) &&
           hash == mark->sample_hash;
}

/* The last mark that holds for the piece and is older than `before_ms`, or NULL. */
static const struct mark *find_mark(const struct expiry *expiry, const struct piece *piece, int64_t before_ms)
{
    for (size_t i = expiry->count; i--;)
        if (expiry->marks[i].time_ms < before_ms && holds_for(&expiry->marks[i], piece))
            return &expiry->marks[i];
    return NULL;
}

/* The sample lies behind the last mark, whose text will expire earlier. */
static void add_mark(struct expiry *expiry, const struct piece *piece)
{
    const struct mark *last = find_mark(expiry, piece, INT64_MAX);
    int64_t new_bytes = piece->info.st_size - (last && last->offset > piece->begin ? last->offset : piece->begin);
    bool is_early = last && expiry->now_ms - last->time_ms < MARK_EVERY_MS;
    struct mark mark = { .offset = piece->info.st_size,
                         .time_ms = piece->changed_ms,
                         .sample_bytes = (uint32_t)(new_bytes < SAMPLE_BYTES_MAX ? new_bytes : SAMPLE_BYTES_MAX),
                         .log = piece->log };
    if (new_bytes <= 0 || is_early || expiry->count == MARKS_MAX || !hash_sample(piece, &mark, &mark.sample_hash))
        return;
    expiry->has_new_marks |= ARRAY_APPEND(expiry->marks, expiry->count, mark);
}

/* ---- Pieces ---- */

/* Where the text begins that is not known to have expired. -1: the piece has no times. */
static off_t find_by_times(const struct expiry *expiry, const struct piece *piece, const char *times_name)
{
    AUTO_FD int fd = openat(expiry->directory, times_name, O_RDONLY | SAFELY);
    off_t count = fd < 0 ? 0 : lseek(fd, 0, SEEK_END) / (off_t)sizeof(struct log_time), first = 0, behind = count;
    off_t found = 0; /* behind the last note the text may be of any age, since notes are lost on a full disk */
    while (first < behind) {
        off_t middle = first + (behind - first) / 2;
        struct log_time note;
        if (pread(fd, &note, sizeof note, middle * (off_t)sizeof note) != (ssize_t)sizeof note)
            return 0;
        bool has_expired = note.time_ms < expiry->oldest_ms;
        if (!has_expired || middle == count - 1)
            found = note.offset <= (uint64_t)piece->info.st_size ? (off_t)note.offset : 0;
        if (has_expired)
            first = middle + 1;
        else
            behind = middle;
    }
    return count > 0 ? found : -1;
}

/* The time of the piece's last change stays, since it tells the age of its last text. */
static void erase_before(struct piece *piece, off_t end)
{
    static const char zeros[4096];
    if (end <= piece->begin)
        return;
    bool has_hole = !fallocate(piece->fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 0, end);
    for (off_t at = piece->begin; !has_hole && at < end; at += (off_t)sizeof zeros)
        if (pwrite(piece->fd, zeros, end - at < (off_t)sizeof zeros ? (size_t)(end - at) : sizeof zeros, at) < 0)
            break;
    piece->begin = end;
    struct stat after;
    if (!fstat(piece->fd, &after) && after.st_size == piece->info.st_size)
        futimens(piece->fd, (struct timespec[]){ { .tv_nsec = UTIME_OMIT }, piece->info.st_mtim });
}

static void expire_piece(struct expiry *expiry, struct piece *piece)
{
    char times_name[NAME_MAX + sizeof LOG_TIMES_SUFFIX];
    snprintf(times_name, sizeof times_name, "%s" LOG_TIMES_SUFFIX, piece->name);
    bool has_expired = piece->changed_ms < expiry->oldest_ms;
    struct stat named;
    if (has_expired && piece->is_rotated) { /* unless a rotation has just given the name to another file */
        if (!fstatat(expiry->directory, piece->name, &named, AT_SYMLINK_NOFOLLOW) &&
            named.st_ino == piece->info.st_ino && !unlinkat(expiry->directory, piece->name, 0))
            unlinkat(expiry->directory, times_name, 0);
        return;
    }
    piece->begin = log_text_begin(piece->fd);
    off_t end = has_expired ? piece->info.st_size : find_by_times(expiry, piece, times_name);
    if (end >= 0) {
        erase_before(piece, end);
        return;
    }
    const struct mark *mark = find_mark(expiry, piece, expiry->oldest_ms);
    erase_before(piece, mark ? (off_t)mark->offset : 0);
    add_mark(expiry, piece);
}

/* false: it is not a piece of a log. */
static bool read_name(const char *name, struct piece *piece)
{
    const char *dot = strrchr(name, '.');
    piece->name = name;
    piece->is_rotated = dot && dot[1] && !dot[1 + strspn(dot + 1, "0123456789")];
    size_t length = piece->is_rotated ? (size_t)(dot - name) : strlen(name), suffix = strlen(LOG_SUFFIX);
    piece->log = (uint32_t)fnv1a_64(FNV1A_64_START, name, length);
    return length > suffix && !memcmp(name + length - suffix, LOG_SUFFIX, suffix);
}

static void expire_file(struct expiry *expiry, const char *name)
{
    struct piece piece = { 0 };
    if (!read_name(name, &piece) || !strcmp(name, NODE_BOOT_LOG)) /* its last line is the state of a machine */
        return;
    AUTO_FD int fd = openat(expiry->directory, name, O_RDWR | SAFELY);
    if (fd < 0 || fstat(fd, &piece.info) || !S_ISREG(piece.info.st_mode) || piece.info.st_nlink != 1)
        return;
    piece.fd = fd;
    piece.changed_ms = (int64_t)piece.info.st_mtim.tv_sec * 1000 + piece.info.st_mtim.tv_nsec / 1000000;
    expire_piece(expiry, &piece);
}

void log_expire(int parent, const char *path, int64_t keep_ms, int64_t now_ms)
{
    AUTO_FD int fd = openat(parent, path, O_RDONLY | O_DIRECTORY | SAFELY);
    DIR *directory = fd < 0 || flock(fd, LOCK_EX | LOCK_NB) ? NULL : fdopendir(fd);
    if (!directory)
        return;
    struct expiry expiry = { .directory = fd, .now_ms = now_ms, .oldest_ms = now_ms - keep_ms };
    fd = -1; /* closedir closes it */
    read_marks(&expiry);
    for (struct dirent *entry; (entry = readdir(directory));)
        expire_file(&expiry, entry->d_name);
    write_marks(&expiry);
    free(expiry.marks);
    closedir(directory);
}
