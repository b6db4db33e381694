/*
 * remote_file.h - a file on another server, read by range requests
 *
 * What was fetched is kept, so no byte comes twice. A failure leaves its reason in the allowance.
 */
#ifndef SERVER_WORKER_GDAL_REMOTE_FILE_H
#define SERVER_WORKER_GDAL_REMOTE_FILE_H

#include <gdal.h>

#include "common/base/buffer.h"
#include "server/worker/fetch/reach.h"

#define SOURCE_BYTES_MAX ((int64_t)64 << 20) /* that are fetched for one value or one page of scenes */

/* What the files of one piece of work may fetch together. It has to last as long as they do. */
struct allowance {
    const struct reach *reach;
    int64_t deadline_ms;   /* of the monotonic clock */
    const int *watched_fd; /* as in a fetch */
    int64_t left_bytes;
    struct problem problem; /* of the first read that has failed; GDAL passes no reason on. All later ones fail too. */
};

struct byte_range {
    int64_t offset, count;
};

/* At first all zero, but for `url` and `allowance`. */
struct remote_file {
    const char *url;
    struct allowance *allowance;
    int64_t total_bytes;
    struct buffer version; /* what its server has said of it at first */
    struct piece *pieces;  /* in the order of the file; they don't overlap */
    size_t piece_count;
};

/* Fetches its head, and so learns its length. */
bool remote_file_open(struct remote_file *file);
void remote_file_clear(struct remote_file *file);

/* To read beyond the end is a failure: the file's own tables have pointed there. */
bool remote_file_read(struct remote_file *file, struct byte_range range, void *bytes);
/* Fetches what will be read, with one request for ranges that are neighbours. Sorts them. */
bool remote_file_prefetch(struct remote_file *file, struct byte_range *ranges, size_t count);

/* ---- remote_vsi.c: the virtual file system through which GDAL reads remote files ---- */

int remote_vsi_install(struct problem *problem);

/* Opens the file, which has to last as long as the dataset, as a GeoTIFF; or gives NULL. The file system has this one
 * file, for this thread and during this call. GDAL never learns a URL, so it can't derive others from it. */
GDALDatasetH remote_vsi_open(struct remote_file *file);

#endif
