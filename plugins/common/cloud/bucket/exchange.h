/* exchange.h - sends requests to a bucket side by side, and turns their outcomes into results of the slot */
#ifndef PLUGINS_COMMON_CLOUD_BUCKET_EXCHANGE_H
#define PLUGINS_COMMON_CLOUD_BUCKET_EXCHANGE_H

#include "plugins/common/cloud/bucket/bucket.h"

/* The most that one response may have, and the size of a file's parts. */
#define BUCKET_PART_BYTES ((size_t)8 << 20)
/* So much of files is in memory at a time. */
#define BUCKET_ROUND_PARTS 3
#define BUCKET_ROUND_BYTES (BUCKET_ROUND_PARTS * BUCKET_PART_BYTES)

/* One call of the slot. */
struct bucket_call {
    struct cloud *cloud;
    const struct bucket_ops *ops;
    struct memories_call *call;
    uint32_t timeout_ms;
};

/* One of its operations. */
struct bucket_operation {
    json_object *document; /* borrowed from the slot's request */
    json_object *result;   /* borrowed from the slot's result; it has no "outcome" while there is more to do */
    enum bucket_verb verb;
    const char *key;
    const char *file;   /* of an upload or download; or NULL */
    int64_t bytes;      /* of the file, once that is known */
    int64_t done_bytes; /* of a download */
    char *etag;         /* of the object that a download has begun with; owned; or NULL */
};

/* All that these return is reported, and ends the slot. */

/* Gives each new request its outcome. */
int32_t bucket_send(const struct bucket_call *bucket, struct bucket_request *requests, size_t count);
/* The same, and repeats those whose failure may pass until none has succeeded for timeout_ms. */
int32_t bucket_send_patiently(const struct bucket_call *bucket, struct bucket_request *requests, size_t count);

/* Ends an operation with the outcome of this request. A failure that can't pass ends the slot. */
int32_t bucket_settle(const struct bucket_call *bucket, struct bucket_operation *operation,
                      const struct bucket_request *request);
bool bucket_is_settled(const struct bucket_operation *operation);

/* ---- Files go to a bucket and back in parts, so that memory does not grow with them ----
 *
 * All that these functions return is reported, and ends the slot. */

/* upload.c */

/* Sets operation->bytes. */
int32_t bucket_measure_file(const struct bucket_call *bucket, struct bucket_operation *operation);
/* Gives the request a body: body_bytes of the file, from its offset. */
int32_t bucket_read_part(const struct bucket_call *bucket, const struct bucket_operation *operation,
                         struct bucket_request *request);
/* The size of each part but the last. */
int64_t bucket_part_bytes(const struct bucket_ops *ops, int64_t file_bytes);
/* Uploads a file of more than one part, and settles the operation. */
int32_t bucket_upload_parts(const struct bucket_call *bucket, struct bucket_operation *operation);

/* download.c */

/* Takes the answer to the request for the next range. The last one, or a failure, settles the operation. */
int32_t bucket_write_part(const struct bucket_call *bucket, struct bucket_operation *operation,
                          struct bucket_request *request);
/* Downloads all after the first range, and settles the operation. */
int32_t bucket_download_rest(const struct bucket_call *bucket, struct bucket_operation *operation);

#endif
