/*
 * download.c - takes etcd's snapshot of the cluster's keys, see download.h
 *
 * The gateway sends the snapshot as lines of JSON with a part of it in each (API: etcd.io/docs/v3.4/rfc,
 * Maintenance.Snapshot), and gRPC as messages. Its last 32 bytes are the SHA-256 of all bytes before them, by which an
 * incomplete snapshot is found out.
 */
#include "plugins/topologies/consensus/snapshot/download.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/array.h"
#include "common/base/base64.h"
#include "common/base/cleanup.h"
#include "common/base/io.h"
#include "common/base/json.h"
#include "sdk/kit/etcd/grpc.h"
#include "sdk/kit/http.h"
#include "sdk/kit/plugin.h"

#define DIGEST_BYTES 32
/* etcd puts 32 KiB into a line. */
#define LINE_BYTES_MAX (4u << 20)
/* For how long a member may send nothing while it reads its disk. */
#define SILENCE_MS 60000
/* The longest answer when this plugin is isolated, and gets it in one piece (on_lines). */
#define WHOLE_BYTES_MAX (256u << 20)

struct download {
    struct memories_call *call;
    EVP_MD_CTX *digest;
    char *line; /* the part of the present line or frame that has arrived */
    size_t length;
    size_t room;
    unsigned char last[DIGEST_BYTES]; /* not in the digest yet, because the snapshot's last bytes don't belong to it */
    size_t kept;
    const char *problem; /* why it ends early */

    struct spool *spool; /* takes the snapshot in place of the backup; or NULL */
    int spool_errno;
    bool has_sent; /* a part of the compacted copy */
};

static void download_close(struct download *download)
{
    EVP_MD_CTX_free(download->digest);
    free(download->line);
}
#define AUTO_DOWNLOAD __attribute__((cleanup(download_close)))

static int stop(struct download *download, const char *problem)
{
    download->problem = problem;
    return 1;
}

/* Adds all bytes to the digest but the last 32 that have arrived. */
static bool digest(struct download *download, const unsigned char *bytes, size_t count)
{
    size_t all = download->kept + count, ready = all > DIGEST_BYTES ? all - DIGEST_BYTES : 0;
    size_t old = ready < download->kept ? ready : download->kept;
    if (EVP_DigestUpdate(download->digest, download->last, old) != 1 ||
        EVP_DigestUpdate(download->digest, bytes, ready - old) != 1)
        return false;
    memmove(download->last, download->last + old, download->kept - old);
    memcpy(download->last + download->kept - old, bytes + (ready - old), count - (ready - old));
    download->kept = all - ready;
    return true;
}

static int take_bytes(struct download *download, const unsigned char *bytes, size_t count)
{
    if (!digest(download, bytes, count))
        return stop(download, "the snapshot's checksum can't be computed");
    if (download->spool) {
        download->spool_errno = spool_add(download->spool, bytes, count);
        return download->spool_errno != 0;
    }
    if (count && plugin_host->stream(download->call, NULL, (const char *)bytes, count))
        return stop(download, "the backup was stopped");
    return 0;
}

static int take_piece(struct download *download, const char *text)
{
    size_t length = strlen(text), count;
    AUTO_FREE unsigned char *bytes = malloc(BASE64_COUNT_MAX(length) + 1);
    if (!bytes || !base64_decode(bytes, &count, text, length, BASE64_SPARE_BITS))
        return stop(download, bytes ? "a chunk of the snapshot is not valid base64" : "out of memory");
    return take_bytes(download, bytes, count);
}

static int take_line(struct download *download)
{
    AUTO_JSON json_object *line = json_tokener_parse(download->line);
    const char *piece = json_get_string(json_get_object(line, "result"), "blob");
    const char *said = json_get_string(json_get_object(line, "error"), "message");
    if (piece)
        return take_piece(download, piece);
    if (json_get_object(line, "result"))
        return 0; /* an empty one */
    said = plugin_copy(download->call, said);
    return stop(download, said ? said : "the member's response is not a valid etcd response");
}

static int append(struct download *download, const char *bytes, size_t count)
{
    size_t needed = download->length + count + 1;
    if (needed > LINE_BYTES_MAX)
        return stop(download, "a chunk of the snapshot is longer than any that etcd sends");
    if (!ARRAY_RESERVE(download->line, download->room, needed))
        return stop(download, "out of memory");
    memcpy(download->line + download->length, bytes, count);
    download->length += count;
    download->line[download->length] = '\0';
    return 0;
}

static int32_t on_lines(void *user_data, const char *bytes, size_t count)
{
    struct download *download = user_data;
    while (count) {
        const char *end = memchr(bytes, '\n', count);
        size_t length = end ? (size_t)(end - bytes) : count;
        if (append(download, bytes, length) || (end && download->length && take_line(download)))
            return 1;
        if (end)
            download->length = 0;
        length += end != NULL;
        bytes += length;
        count -= length;
    }
    return 0;
}

/* The length of the present frame, as far as it is known. */
static size_t frame_bytes(const struct download *download)
{
    return GRPC_HEAD_BYTES +
           (download->length < GRPC_HEAD_BYTES ? 0 : grpc_message_bytes((const unsigned char *)download->line));
}

static int take_frame(struct download *download)
{
    const struct protobuf_bytes message = { (const unsigned char *)download->line + GRPC_HEAD_BYTES,
                                            download->length - GRPC_HEAD_BYTES };
    struct protobuf_bytes piece;
    download->length = 0;
    return grpc_snapshot_piece(message, &piece) ? take_bytes(download, piece.at, piece.count)
                                                : stop(download, "the member's response is not a valid etcd response");
}

static int32_t on_frames(void *user_data, const char *bytes, size_t count)
{
    struct download *download = user_data;
    while (count) {
        size_t missing = frame_bytes(download) - download->length, length = missing < count ? missing : count;
        if (append(download, bytes, length) || (download->length == frame_bytes(download) && take_frame(download)))
            return 1;
        bytes += length;
        count -= length;
    }
    return 0;
}

/* Whether the snapshot is complete and unchanged. */
static bool is_whole(struct download *download)
{
    unsigned char found[EVP_MAX_MD_SIZE];
    unsigned size = 0;
    return download->kept == DIGEST_BYTES && EVP_DigestFinal_ex(download->digest, found, &size) == 1 &&
           size == DIGEST_BYTES && !memcmp(found, download->last, DIGEST_BYTES);
}

static int32_t download(struct cluster *cluster, const struct member *member, struct download *download)
{
    download->digest = EVP_MD_CTX_new();
    if (!download->digest || EVP_DigestInit_ex(download->digest, EVP_sha256(), NULL) != 1)
        return plugin_no_memory(cluster->call);
    const struct question question = { .member = member,
                                       .path = "/v3/maintenance/snapshot",
                                       .body = "{}",
                                       .timeout_ms = SILENCE_MS,
                                       .max_response_bytes = WHOLE_BYTES_MAX,
                                       .on_body = cluster->has_users ? on_frames : on_lines,
                                       .user_data = download };
    const struct memories_http_response *response;
    int32_t code = cluster_send(cluster, &question, 1, &response);
    if (code || download->spool_errno)
        return code;
    if (response->status == GRPC_DENIED)
        return cluster_fail_denied(cluster);
    const char *problem = download->problem         ? download->problem
                          : response->status != 200 ? http_problem(cluster->call, response)
                          : !is_whole(download)     ? "the received data does not match its checksum"
                                                    : NULL;
    if (!problem)
        return MEMORIES_OK;
    return plugin_fail(cluster->call, MEMORIES_TRANSIENT, member->name, "run the command again",
                       "the snapshot of %s is incomplete: %s", cluster->deployment, problem);
}

int32_t snapshot_send(struct cluster *cluster, const struct member *member)
{
    AUTO_DOWNLOAD struct download state = { .call = cluster->call };
    return download(cluster, member, &state);
}

/* ---- By way of a temporary file: which pages are in use can't be told before the last has come ---- */

static int read_spool(void *source, void *into, size_t count, uint64_t at)
{
    const struct download *download = source;
    return plugin_host->cancelled(download->call) ? ECANCELED : spool_read(download->spool, into, count, at);
}

static int send_pages(void *sink, const void *bytes, size_t count)
{
    struct download *download = sink;
    download->has_sent = true;
    if (EVP_DigestUpdate(download->digest, bytes, count) != 1)
        return ENOMEM;
    return plugin_host->stream(download->call, NULL, bytes, count) ? ECANCELED : 0;
}

/* Returns 0 or an errno. */
static int send_copy(struct download *download)
{
    struct bolt_reader reader = { read_spool, download, .bytes = download->spool->bytes };
    unsigned char sum[DIGEST_BYTES];
    if (EVP_DigestInit_ex(download->digest, EVP_sha256(), NULL) != 1)
        return ENOMEM;
    int number = compact_database(&reader, send_pages, download);
    if (number || EVP_DigestFinal_ex(download->digest, sum, NULL) != 1)
        return number ? number : ENOMEM;
    return plugin_host->stream(download->call, NULL, (const char *)sum, sizeof sum) ? ECANCELED : 0;
}

/* *number: if not 0, the errno for which nothing was sent. */
static int32_t try_compacted(struct cluster *cluster, const struct member *member, uint64_t free_bytes, int *number)
{
    AUTO_SPOOL struct spool spool;
    AUTO_DOWNLOAD struct download state = { .call = cluster->call, .spool = &spool };
    state.spool_errno = spool_open(&spool, free_bytes);
    int32_t code = state.spool_errno ? MEMORIES_OK : download(cluster, member, &state);
    if (code)
        return code;
    *number = state.spool_errno ? state.spool_errno : send_copy(&state);
    if (*number == ECANCELED)
        return MEMORIES_CANCELLED;
    if (*number && state.has_sent)
        return plugin_fail_errno(cluster->call, *number, spool_directory(), "run the command again",
                                 "can't compact the snapshot of %s", cluster->deployment);
    return MEMORIES_OK;
}

int32_t snapshot_send_compacted(struct cluster *cluster, const struct member *member, const char **why_whole)
{
    struct memories_call *call = cluster->call;
    uint64_t free_bytes = member->db_size_bytes + member->db_used_bytes; /* the backup may go to the same disk */
    int number;
    int32_t code = try_compacted(cluster, member, free_bytes, &number);
    if (code || !number)
        return code;
    if (number == EBADMSG || number == ENOTSUP)
        *why_whole = plugin_format(
            call, "the database of %s is damaged, or has an unknown format; test the backup by deploying it",
            member->name);
    else
        *why_whole = plugin_format(call,
                                   "the snapshot can't be compacted in %s: %s; set TMPDIR to a directory with %u "
                                   "MiB free",
                                   spool_directory(), strerror(number), (unsigned)(free_bytes >> 20) + 1);
    return *why_whole ? snapshot_send(cluster, member) : plugin_no_memory(call);
}
