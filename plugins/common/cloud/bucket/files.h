/*
 * files.h - files go to a bucket and back in parts, so that memory does not grow with them
 *
 * All that these functions return is reported, and ends the slot.
 */
#ifndef PLUGINS_COMMON_CLOUD_BUCKET_FILES_H
#define PLUGINS_COMMON_CLOUD_BUCKET_FILES_H

#include "plugins/common/cloud/bucket/exchange.h"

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
