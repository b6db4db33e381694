/* download.c - an object goes into a file range by range, see exchange.h */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>

#include "common/base/cleanup.h"
#include "common/base/io.h"
#include "plugins/common/cloud/bucket/exchange.h"

/* The size of the whole object; -1: the response is not the range that was asked for (RFC 9110, 14). */
static int64_t object_bytes(const struct bucket_request *request)
{
    const struct memories_http_response *response = &request->response;
    if (response->status != 206) /* all of it, or 416 for an empty one */
        return request->offset ? -1 : response->status == 416 ? 0 : (int64_t)response->body_bytes;
    const char *range = header_find(response, "content-range");
    int64_t first, bytes;
    if (!range || sscanf(range, "bytes %18" SCNd64 "-%*[-0-9]/%18" SCNd64, &first, &bytes) != 2)
        return -1;
    bool is_asked =
        first == request->offset && response->body_bytes == MIN((int64_t)request->range_bytes, bytes - first);
    return is_asked ? bytes : -1;
}

/* Parts of two objects must not get into one file. */
static void check_part(struct bucket_operation *operation, struct bucket_request *request)
{
    const char *etag = header_find(&request->response, "etag");
    int64_t bytes = object_bytes(request);
    if (request->offset) {
        if (bytes != operation->bytes || (operation->etag && !text_equals(etag, operation->etag)))
            bucket_fail(request, MEMORIES_TRANSIENT, "the object has changed during the download");
        return;
    }
    operation->bytes = bytes;
    if (bytes < 0)
        bucket_fail_unreadable(request);
    else if (!text_keep(&operation->etag, etag))
        bucket_fail(request, MEMORIES_NO_MEMORY, "out of memory");
}

/* 0, or errno. */
static int append(const char *file, bool is_first, const char *bytes, size_t count)
{
    int fd = open(file, O_WRONLY | O_CLOEXEC | (is_first ? O_CREAT | O_TRUNC : O_APPEND), 0600);
    if (fd < 0)
        return errno;
    int number = write_all(fd, bytes, count) ? errno : 0;
    return close(fd) && !number ? errno : number;
}

int32_t bucket_write_part(const struct bucket_call *bucket, struct bucket_operation *operation,
                          struct bucket_request *request)
{
    if (request->outcome == BUCKET_DONE)
        check_part(operation, request);
    if (request->outcome != BUCKET_DONE)
        return bucket_settle(bucket, operation, request);
    size_t count = operation->bytes ? request->response.body_bytes : 0;
    int number = append(operation->file, !request->offset, request->response.body, count);
    if (number)
        return plugin_fail_errno(bucket->call, number, operation->file, NULL, "can't write the download of %s",
                                 operation->key);
    operation->done_bytes += (int64_t)count;
    return operation->done_bytes < operation->bytes ? MEMORIES_OK : bucket_settle(bucket, operation, request);
}

static int32_t download_round(const struct bucket_call *bucket, struct bucket_operation *operation)
{
    /* Half a part each: the host's buffer for a response is copied as it grows. */
    const size_t range_bytes = BUCKET_PART_BYTES / 2;
    struct bucket_request requests[BUCKET_ROUND_PARTS];
    size_t count = 0;
    for (int64_t at = operation->done_bytes; at < operation->bytes && count < ARRAY_COUNT(requests);
         at += (int64_t)range_bytes)
        requests[count++] = (struct bucket_request){
            .verb = BUCKET_GET, .key = operation->key, .offset = at, .range_bytes = range_bytes, .is_file = true
        };
    int32_t code = bucket_send_patiently(bucket, requests, count);
    for (size_t i = 0; !code && i < count && !bucket_is_settled(operation); i++)
        code = bucket_write_part(bucket, operation, &requests[i]);
    return code;
}

int32_t bucket_download_rest(const struct bucket_call *bucket, struct bucket_operation *operation)
{
    int32_t code = MEMORIES_OK;
    while (!code && !bucket_is_settled(operation)) {
        const void *round = plugin_round_begin(bucket->call);
        code = download_round(bucket, operation);
        plugin_round_end(bucket->call, round);
    }
    return code;
}
