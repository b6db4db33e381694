/*
 * copy.c - copies an image from one engine to others
 *
 * Engines can't reach each other, so the image passes through this machine. It waits here in a file without a name:
 * only the end of an archive tells which of its files are which layers, and a slow node does not hold up the others.
 */
#include <errno.h>

#include "common/base/cleanup.h"
#include "common/base/io.h"
#include "plugins/topologies/swarmed/images/images.h"
#include "sdk/kit/http.h"

/* Only an isolated plugin gets an answer in one piece. */
#define ISOLATED_BYTES_MAX (256u << 20)

struct spool {
    int file;
    int error; /* errno of writing */
};

static int32_t fail_on_spool(struct swarm *swarm, int error, const char *image)
{
    return plugin_fail_errno(swarm->call, error, spool_directory(),
                             "free disk space there, or name another directory in TMPDIR",
                             "can't store the image %s on its way between nodes", image);
}

static int32_t write_spool(void *user_data, const char *bytes, size_t count)
{
    struct spool *spool = user_data;
    spool->error = write_all(spool->file, bytes, count) ? errno : 0;
    return spool->error;
}

static int32_t download(struct swarm *swarm, const struct swarm_node *holder, const char *image, int file)
{
    struct spool spool = { .file = file };
    const char *path = swarm_format(swarm, "/images/%s/get", image);
    struct memories_http_request request = swarm_request(swarm, holder, "GET", path, NULL);
    request.timeout_ms = IMAGE_SILENCE_MS;
    request.max_response_bytes = ISOLATED_BYTES_MAX;
    request.on_body = write_spool;
    request.user_data = &spool;

    const struct memories_http_response *response;
    int32_t code = swarm_send(swarm, request, &response);
    if (code)
        return code;
    if (spool.error)
        return fail_on_spool(swarm, spool.error, image);
    if (response->status != 200)
        return plugin_fail(swarm->call, response->status ? MEMORIES_FAILED : MEMORIES_TRANSIENT, holder->name,
                           "look for a full disk on that node", "%s can't export the image %s: %s", holder->name, image,
                           http_problem(swarm->call, response));
    return MEMORIES_OK;
}

int32_t image_copy(struct swarm *swarm, const struct swarm_node *holder, const char *image,
                   const struct swarm_node *const *nodes, size_t count)
{
    AUTO_FD int file = spool_file_new();
    if (file < 0)
        return fail_on_spool(swarm, errno, image);
    return FIRST_FAILURE(download(swarm, holder, image, file), transfer_archive(swarm, file, image, nodes, count));
}
