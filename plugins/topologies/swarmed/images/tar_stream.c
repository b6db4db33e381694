/* tar_stream.c - a tar archive that is written nowhere, see tar_stream.h */
#include "plugins/topologies/swarmed/images/tar_stream.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <openssl/evp.h>
#include <openssl/sha.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/base/hex.h"

#define READ_BYTES (64u << 10)
#define EXTENDED_KIND 'x'
/* Eleven octal digits. */
#define PLAIN_SIZE_MAX ((UINT64_C(1) << 33) - 1)

struct header {
    char name[100], mode[8], user[8], group[8], size[12], time[12], checksum[8], kind, link[100], magic[8], rest[247];
};
static_assert(sizeof(struct header) == TAR_BLOCK_BYTES, "a header is one block");

/* One of `bytes`, `path` and `inner` is set. */
struct tar_piece {
    const char *bytes;
    const char *path;
    const struct tar_piece *inner;
    uint64_t count;
    struct tar_piece *next;
};

static const char zeros[TAR_END_BYTES];

/* ---- Adding ---- */

static void add_piece(struct tar_stream *stream, struct tar_piece piece)
{
    if (!piece.count)
        return;
    struct tar_piece *added = plugin_allocate(stream->call, sizeof *added);
    stream->failed |= !added;
    if (!added)
        return;
    *added = piece;
    *(stream->last ? &stream->last->next : &stream->first) = added;
    stream->last = added;
    stream->bytes += piece.count;
}

/* Fills a field with digits and a NUL. */
static void write_octal(char *field, size_t bytes, uint64_t number)
{
    field[--bytes] = '\0';
    for (; bytes; number >>= 3)
        field[--bytes] = (char)('0' + (number & 7));
}

/* What does not fit into a header has to be in an extended one before it. */
static void add_member(struct tar_stream *stream, const struct tar_entry *entry, struct tar_piece content)
{
    struct header *header = plugin_allocate(stream->call, sizeof *header);
    unsigned sum = 0;
    stream->failed |= !header;
    if (!header)
        return;
    memcpy(header->name, entry->name, strnlen(entry->name, sizeof header->name));
    if (entry->link)
        memcpy(header->link, entry->link, strnlen(entry->link, sizeof header->link));
    write_octal(header->mode, sizeof header->mode, entry->mode);
    write_octal(header->user, sizeof header->user, entry->owner);
    write_octal(header->group, sizeof header->group, entry->owner);
    write_octal(header->size, sizeof header->size, content.count > PLAIN_SIZE_MAX ? 0 : content.count);
    write_octal(header->time, sizeof header->time, 0);
    header->kind = (char)entry->kind;
    memcpy(header->magic, "ustar\00000", sizeof header->magic);
    memset(header->checksum, ' ', sizeof header->checksum);
    for (size_t i = 0; i < sizeof *header; i++)
        sum += ((const unsigned char *)header)[i];
    write_octal(header->checksum, sizeof header->checksum - 1, sum);
    add_piece(stream, (struct tar_piece){ .bytes = (const char *)header, .count = sizeof *header });
    add_piece(stream, content);
    add_piece(stream, (struct tar_piece){ .bytes = zeros, .count = -content.count % TAR_BLOCK_BYTES });
}

/* "LENGTH KEY=VALUE\n", where the length counts its own digits. */
static void add_record(struct buffer *records, const char *key, const char *value)
{
    size_t rest = strlen(" =\n") + strlen(key) + strlen(value), length = rest;
    while (length != rest + (size_t)snprintf(NULL, 0, "%zu", length))
        length++;
    buffer_printf(records, "%zu %s=%s\n", length, key, value);
}

static void add_extension(struct tar_stream *stream, const struct tar_entry *entry, uint64_t bytes)
{
    const size_t room = sizeof((struct header){ 0 }.name);
    struct buffer records = plugin_buffer(stream->call);
    const char *size = SHORT_TEXT(sizeof "18446744073709551615", "%" PRIu64, bytes);
    if (strlen(entry->name) > room)
        add_record(&records, "path", entry->name);
    if (entry->link && strlen(entry->link) > room)
        add_record(&records, "linkpath", entry->link);
    if (bytes > PLAIN_SIZE_MAX)
        add_record(&records, "size", size);
    stream->failed |= records.failed;
    if (records.length)
        add_member(stream, &(struct tar_entry){ .name = "PaxHeader", .kind = (enum tar_kind)EXTENDED_KIND },
                   (struct tar_piece){ .bytes = records.data, .count = records.length });
}

void tar_stream_add(struct tar_stream *stream, const struct tar_entry *entry)
{
    struct tar_piece content = { .path = entry->path, .count = entry->path ? entry->bytes : 0 };
    if (entry->text)
        content = (struct tar_piece){ .bytes = entry->text, .count = strlen(entry->text) };
    if (entry->stream)
        content = (struct tar_piece){ .inner = entry->stream->first, .count = entry->stream->bytes };
    stream->failed |= !entry->name || (entry->kind == TAR_FILE && !entry->text && !entry->stream && !entry->path);
    if (stream->failed)
        return;
    add_extension(stream, entry, content.count);
    add_member(stream, entry, content);
}

void tar_stream_end(struct tar_stream *stream)
{
    add_piece(stream, (struct tar_piece){ .bytes = zeros, .count = sizeof zeros });
}

/* ---- Reading ---- */

/* The file is opened each time, so that a request which breaks off leaves nothing open. */
static ssize_t read_file(struct tar_cursor *cursor, char *bytes, size_t count)
{
    AUTO_FD int file = open(cursor->piece->path, O_RDONLY | O_CLOEXEC);
    ssize_t got = file < 0 ? -1 : TEMP_FAILURE_RETRY(pread(file, bytes, count, (off_t)cursor->offset));
    if (got > 0)
        return got;
    cursor->failed_path = cursor->piece->path;
    cursor->error = got ? errno : 0;
    return -1;
}

/* Moves on to a piece that has bytes left. False at the end. */
static bool find_bytes(struct tar_cursor *cursor)
{
    for (;;) {
        const struct tar_piece *piece = cursor->piece;
        if (!piece && !cursor->outer)
            return false;
        if (!piece)
            *cursor = (struct tar_cursor){ .piece = cursor->outer };
        else if (piece->inner)
            *cursor = (struct tar_cursor){ .piece = piece->inner, .outer = piece->next };
        else if (cursor->offset == piece->count)
            *cursor = (struct tar_cursor){ .piece = piece->next, .outer = cursor->outer };
        else
            return true;
    }
}

int64_t tar_stream_read(void *user_data, char *bytes, size_t room)
{
    struct tar_cursor *cursor = user_data;
    size_t filled = 0;
    while (filled < room && find_bytes(cursor)) {
        uint64_t left = cursor->piece->count - cursor->offset;
        ssize_t count = (ssize_t)(left < room - filled ? left : room - filled);
        if (cursor->piece->bytes)
            memcpy(bytes + filled, cursor->piece->bytes + cursor->offset, (size_t)count);
        else if ((count = read_file(cursor, bytes + filled, (size_t)count)) < 0)
            return -1;
        cursor->offset += (uint64_t)count;
        filled += (size_t)count;
    }
    return (int64_t)filled;
}

int32_t tar_stream_fail(struct memories_call *call, const struct tar_cursor *cursor)
{
    return plugin_fail(call, MEMORIES_FAILED, cursor->failed_path,
                       "run memories update with the configuration file; if the unreadable file is part of memories, "
                       "reinstall memories",
                       "can't read a file for an image: %s",
                       cursor->error ? strerror(cursor->error) : "the file was truncated while it was read");
}

static int32_t add_to_hash(const struct tar_stream *stream, EVP_MD_CTX *hash)
{
    struct tar_cursor cursor = TAR_CURSOR(stream);
    char bytes[READ_BYTES];
    int64_t count;
    while ((count = tar_stream_read(&cursor, bytes, sizeof bytes)) > 0) {
        if (plugin_host->cancelled(stream->call))
            return MEMORIES_CANCELLED;
        if (!EVP_DigestUpdate(hash, bytes, (size_t)count))
            return plugin_no_memory(stream->call);
    }
    return count ? tar_stream_fail(stream->call, &cursor) : MEMORIES_OK;
}

int32_t tar_stream_digest(const struct tar_stream *stream, const char **digest)
{
    unsigned char sum[SHA256_DIGEST_LENGTH];
    char *digits = plugin_allocate(stream->call, 2 * sizeof sum + 1);
    EVP_MD_CTX *hash = EVP_MD_CTX_new();
    bool has_begun = !stream->failed && digits && hash && EVP_DigestInit_ex(hash, EVP_sha256(), NULL);
    int32_t code = has_begun ? add_to_hash(stream, hash) : plugin_no_memory(stream->call);
    if (!code && !EVP_DigestFinal_ex(hash, sum, NULL))
        code = plugin_no_memory(stream->call);
    EVP_MD_CTX_free(hash);
    if (!code)
        hex_write(sum, sizeof sum, digits);
    *digest = digits;
    return code;
}
