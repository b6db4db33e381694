/* stream.c - reads a backup once, from its beginning to its end, see stream.h */
#include "operations/archive/stream.h"

#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "common/base/buffer.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/archive/format.h"
#include "operations/archive/sealing.h"

struct backup_stream {
    int fd;
    const char *name;
    int64_t silence_ms;
    char line[SEALING_LINE_BYTES];
    struct sealing *sealing;
    bool has_ended;
    size_t at, end; /* the part of the chunk that nobody has taken yet */
    unsigned char chunk[SEALING_CHUNK_BYTES + SEALING_TAG_BYTES];
};

/* A named pipe that has had no writer yet is not readable either. */
static int await_data(const struct backup_stream *stream, memories_error **error)
{
    struct pollfd input = { .fd = stream->fd, .events = POLLIN };
    int timeout_ms = stream->silence_ms ? (int)MIN(stream->silence_ms, INT_MAX) : -1;
    if (TEMP_FAILURE_RETRY(poll(&input, 1, timeout_ms)))
        return 0;

    return error_with_hint(error, MEMORIES_TIMEOUT, "check the program that writes the backup, or allow more time",
                           "no data has arrived from %s for %d s", stream->name, timeout_ms / 1000);
}

/* Fills the buffer, unless the file ends. */
static int read_full(struct backup_stream *stream, void *bytes, size_t room, size_t *got, memories_error **error)
{
    for (*got = 0; *got < room;) {
        int failed = await_data(stream, error);
        if (failed)
            return failed;

        ssize_t more = read(stream->fd, (char *)bytes + *got, room - *got);
        if (!more)
            break;
        if (more > 0)
            *got += (size_t)more;
        else if (errno != EAGAIN && errno != EINTR)
            return error_set_errno(error, errno, "can't read %s", stream->name);
    }
    return 0;
}

static int read_line(struct backup_stream *stream, memories_error **error)
{
    int failed = 0;
    size_t got = 1;
    for (size_t i = 0; !failed && got && i < sizeof stream->line - 1 && !strchr(stream->line, '\n'); i++)
        failed = read_full(stream, stream->line + i, 1, &got, error);
    if (failed)
        return failed;
    if (strncmp(stream->line, BACKUP_MAGIC, strlen(BACKUP_MAGIC)) != 0)
        return backup_refuse(stream->name, "is not a backup", error);
    return backup_stream_is_sealed(stream) ? sealing_check_line(stream->line, stream->name, error) : 0;
}

struct backup_stream *backup_stream_new(int fd, const char *name, int64_t silence_ms, memories_error **error)
{
    AUTO_BACKUP_STREAM struct backup_stream *stream = calloc(1, sizeof *stream);
    if (!stream)
        return error_null(error);
    stream->fd = fd;
    stream->name = name;
    stream->silence_ms = silence_ms;
    return read_line(stream, error) ? NULL : STEAL(stream);
}

void backup_stream_free(struct backup_stream *stream)
{
    if (stream)
        sealing_free(stream->sealing);
    free(stream);
}

const char *backup_stream_line(const struct backup_stream *stream)
{
    return stream->line;
}

bool backup_stream_is_sealed(const struct backup_stream *stream)
{
    long format = strtol(stream->line + strlen(BACKUP_MAGIC), NULL, 10);
    return format == BACKUP_FORMAT_SEALED || format == BACKUP_FORMAT_SEALED_BUNDLES;
}

int backup_stream_unseal(struct backup_stream *stream, const char *passphrase, memories_error **error)
{
    return stream->sealing ? 0 : sealing_open(&stream->sealing, stream->line, passphrase, stream->name, error);
}

/* Reads the next chunk, if nothing is left of the present one. */
static int refill(struct backup_stream *stream, memories_error **error)
{
    size_t got;
    if (stream->at < stream->end || stream->has_ended)
        return 0;
    int failed = read_full(stream, stream->chunk, sizeof stream->chunk, &got, error);
    if (failed)
        return failed;
    size_t tag_bytes = stream->sealing ? SEALING_TAG_BYTES : 0;
    if (got < tag_bytes ||
        (stream->sealing && !sealing_apply(stream->sealing, GCM_DECRYPT, stream->chunk, got - tag_bytes)))
        return backup_refuse(stream->name, "is damaged or truncated, although the passphrase is correct", error);
    stream->has_ended = got < sizeof stream->chunk;
    stream->at = 0;
    stream->end = got - tag_bytes;
    return 0;
}

json_object *backup_stream_header(struct backup_stream *stream, memories_error **error)
{
    struct buffer text = { 0 };
    const char *end = NULL;
    while (!end && text.length <= BACKUP_HEADER_BYTES_MAX && !refill(stream, error) && stream->at < stream->end) {
        const char *bytes = (const char *)stream->chunk + stream->at;
        end = memchr(bytes, '\n', stream->end - stream->at);
        size_t count = end ? (size_t)(end - bytes) + 1 : stream->end - stream->at;
        buffer_add_bytes(&text, bytes, count);
        stream->at += count;
    }
    AUTO_FREE char *line = buffer_take(&text);
    AUTO_JSON json_object *header = line && end ? json_parse(line, "its header", NULL) : NULL;
    if (json_object_is_type(header, json_type_object))
        return STEAL(header);
    if (line)
        backup_refuse(stream->name, "has a damaged header", error);
    else
        error_no_memory(error);
    return NULL;
}

int backup_stream_next(struct backup_stream *stream, const char **bytes, size_t *count, memories_error **error)
{
    int failed = refill(stream, error);
    *bytes = (const char *)stream->chunk + stream->at;
    *count = stream->end - stream->at;
    stream->at = stream->end;
    return failed;
}

bool backup_stream_skip(struct backup_stream *stream, uint64_t count)
{
    size_t buffered = stream->end - stream->at, content = stream->sealing ? SEALING_CHUNK_BYTES : sizeof stream->chunk;
    if (count > buffered) {
        uint64_t chunks = (count - buffered) / content;
        count = (count - buffered) % content;
        stream->at = stream->end;
        if (stream->sealing)
            sealing_skip(stream->sealing, chunks);
        if (stream->has_ended || chunks > INT64_MAX / sizeof stream->chunk ||
            lseek(stream->fd, (off_t)(chunks * sizeof stream->chunk), SEEK_CUR) < 0 || refill(stream, NULL) ||
            count > stream->end)
            return false;
    }
    stream->at += (size_t)count;
    return true;
}
