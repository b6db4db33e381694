/* glance.c - what the beginning of a backup tells about it, see glance.h */
#include "operations/archive/glance.h"

#include <unistd.h>

#include "common/base/buffer.h"
#include "core/base/crypto.h"
#include "operations/archive/archive.h"
#include "operations/archive/stream.h"

void glance_at_data(struct glance *glance, const char *bytes, size_t count, json_object *ignored)
{
    if (sha256_hex(bytes, count, glance->digest, sizeof glance->digest))
        glance->has_no_files = archive_has_no_files(bytes, count, ignored);
}

static void judge_data(struct glance *glance, struct backup_stream *stream, json_object *ignored)
{
    AUTO_BUFFER struct buffer data = { 0 };
    const char *bytes;
    size_t count = 1;
    int failed = 0;
    while (!failed && count && data.length <= GLANCE_BYTES) {
        failed = backup_stream_next(stream, &bytes, &count, NULL) || data.failed;
        buffer_add_bytes(&data, bytes, count);
    }
    if (!failed && !count)
        glance_at_data(glance, data.data, data.length, ignored);
}

void glance_take(struct glance *glance, int fd, const char *passphrase, json_object *ignored)
{
    *glance = (struct glance){ 0 };
    AUTO_BACKUP_STREAM struct backup_stream *stream =
        lseek(fd, 0, SEEK_SET) ? NULL : backup_stream_new(fd, "", 0, NULL);
    if (!stream)
        return;
    if (backup_stream_is_sealed(stream)) {
        int failed = passphrase ? backup_stream_unseal(stream, passphrase, NULL) : MEMORIES_DENIED;
        glance->is_locked = failed == MEMORIES_DENIED;
        if (failed)
            return;
    }
    glance->header = backup_stream_header(stream, NULL);
    if (glance->header && backup_stream_skip(stream, backup_bundle_bytes(glance->header)))
        judge_data(glance, stream, ignored);
}

void glance_close(struct glance *glance)
{
    json_replace(&glance->header, NULL);
}
