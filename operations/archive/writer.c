/* writer.c - writes a backup into an open file, see writer.h */
#include "operations/archive/writer.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/base/io.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/archive/format.h"
#include "operations/archive/glance.h"
#include "operations/bundle/bundle.h"

struct backup_writer {
    int fd;
    const char *name;
    int number; /* errno of the write that failed */
    char format;
    uint64_t added_bytes, bundle_bytes;
    struct buffer short_data; /* as long as there are no more than GLANCE_BYTES */
    EVP_MD_CTX *digest;       /* of a plain file */
    struct sealing *sealing;  /* of a sealed one */
    size_t filled;            /* how much of its next chunk is there */
    unsigned char chunk[SEALING_CHUNK_BYTES + SEALING_TAG_BYTES];
};

static void put(struct backup_writer *writer, const void *bytes, size_t count)
{
    if (!writer->number && write_all(writer->fd, bytes, count))
        writer->number = errno;
}

static void put_chunk(struct backup_writer *writer)
{
    if (!writer->number && !sealing_apply(writer->sealing, GCM_ENCRYPT, writer->chunk, writer->filled))
        writer->number = ENOMEM;
    put(writer, writer->chunk, writer->filled + SEALING_TAG_BYTES);
    writer->filled = 0;
}

static void add_sealed(struct backup_writer *writer, const char *bytes, size_t count)
{
    while (count && !writer->number) {
        size_t room = SEALING_CHUNK_BYTES - writer->filled, part = count < room ? count : room;
        memcpy(writer->chunk + writer->filled, bytes, part);
        writer->filled += part;
        bytes += part;
        count -= part;
        if (writer->filled == SEALING_CHUNK_BYTES)
            put_chunk(writer);
    }
}

static void add_plain(struct backup_writer *writer, const char *bytes, size_t count)
{
    if (!writer->number && EVP_DigestUpdate(writer->digest, bytes, count) != 1)
        writer->number = ENOMEM;
    put(writer, bytes, count);
}

static int add(struct backup_writer *writer, const char *bytes, size_t count)
{
    if (writer->sealing)
        add_sealed(writer, bytes, count);
    else
        add_plain(writer, bytes, count);
    return writer->number;
}

static int begin_sealed(struct backup_writer *writer, const char *passphrase, unsigned cost, memories_error **error)
{
    char line[SEALING_LINE_BYTES];
    writer->sealing = sealing_new(passphrase, cost, writer->format, line, error);
    if (!writer->sealing)
        return MEMORIES_FAILED;
    put(writer, line, strlen(line));
    return 0;
}

/* The first line is known only at the end. */
static int begin_plain(struct backup_writer *writer, memories_error **error)
{
    static const char room[BACKUP_PLAIN_LINE_BYTES] = { 0 };
    put(writer, room, sizeof room);
    writer->digest = bundle_hash_new();
    return writer->digest ? 0 : error_no_memory(error);
}

struct backup_writer *backup_writer_new(int fd, const char *name, json_object *header, const char *passphrase,
                                        unsigned cost, memories_error **error)
{
    AUTO_FREE char *text = json_text(header);
    struct backup_writer *writer = text ? calloc(1, sizeof *writer) : NULL;
    if (!writer)
        return error_null(error);
    writer->fd = fd;
    writer->name = name;
    writer->format = backup_format(header, passphrase);
    writer->bundle_bytes = backup_bundle_bytes(header);
    int failed = passphrase ? begin_sealed(writer, passphrase, cost, error) : begin_plain(writer, error);
    if (!failed && (add(writer, text, strlen(text)) || add(writer, "\n", 1)))
        failed = backup_writer_check(writer, error);
    if (!failed)
        return writer;
    backup_writer_free(writer);
    return NULL;
}

static bool has_short_data(const struct backup_writer *writer)
{
    return writer->added_bytes <= writer->bundle_bytes + GLANCE_BYTES;
}

int backup_writer_add(struct backup_writer *writer, const char *bytes, size_t count)
{
    writer->added_bytes += count;
    if (!writer->number && writer->added_bytes > writer->bundle_bytes && has_short_data(writer)) {
        size_t fresh = (size_t)(writer->added_bytes - writer->bundle_bytes) - writer->short_data.length;
        buffer_add_bytes(&writer->short_data, bytes + count - fresh, fresh);
        if (writer->short_data.failed)
            writer->number = ENOMEM;
    }
    return add(writer, bytes, count);
}

int backup_writer_check(struct backup_writer *writer, memories_error **error)
{
    return writer->number ? error_set_errno(error, writer->number, "can't write %s", writer->name) : 0;
}

static void end_plain(struct backup_writer *writer)
{
    char digest[BACKUP_DIGEST_TEXT_BYTES] = "", line[BACKUP_PLAIN_LINE_BYTES + 1];
    if (!writer->number && bundle_hash_end(writer->digest, digest))
        writer->number = ENOMEM;
    if (!writer->number && lseek(writer->fd, 0, SEEK_SET))
        writer->number = errno;
    snprintf(line, sizeof line, BACKUP_PLAIN_LINE, writer->format, writer->added_bytes, digest);
    put(writer, line, BACKUP_PLAIN_LINE_BYTES);
}

int backup_writer_finish(struct backup_writer *writer, memories_error **error)
{
    if (writer->sealing)
        put_chunk(writer); /* even an empty one: a short chunk marks the end */
    else
        end_plain(writer);
    return backup_writer_check(writer, error);
}

const struct buffer *backup_writer_short_data(const struct backup_writer *writer)
{
    return has_short_data(writer) ? &writer->short_data : NULL;
}

void backup_writer_free(struct backup_writer *writer)
{
    if (!writer)
        return;
    buffer_clear(&writer->short_data);
    EVP_MD_CTX_free(writer->digest);
    sealing_free(writer->sealing);
    free(writer);
}
