/*
 * copy.c - copies an image from one engine to others
 *
 * Engines can't reach each other, so the image passes through this machine. It waits here in a file without a name:
 * only the end of an archive tells which of its files are which layers, and a slow node does not hold up the others.
 *
 * An engine exports only whole images. So a script on its node drops the layers that all receivers have, and only the
 * others come to this machine. Without a login to that node the whole image does.
 */
#include <errno.h>
#include <memories/kit/run.h>

#include "common/base/cleanup.h"
#include "common/base/io.h"
#include "common/base/json.h"
#include "plugins/topologies/swarmed/images/images.h"
#include "sdk/kit/http.h"

/* Only an isolated plugin gets an answer in one piece. */
#define ISOLATED_BYTES_MAX (256u << 20)
/* The plugin ABI that has on_output. */
#define STREAMING_ABI_MINOR 5

extern const char script_export[];

/* ---- The file ---- */

struct spool {
    int file;
    uint64_t bytes;
    int error; /* errno of opening or writing */
};

static struct spool spool_open(void)
{
    int file = spool_file_new();
    return (struct spool){ .file = file, .error = file < 0 ? errno : 0 };
}

static void spool_close(struct spool *spool)
{
    cleanup_fd(&spool->file);
}
#define AUTO_SPOOL __attribute__((cleanup(spool_close)))

static int32_t spool_write(void *user_data, const char *bytes, size_t count)
{
    struct spool *spool = user_data;
    spool->bytes += count;
    spool->error = write_all(spool->file, bytes, count) ? errno : 0;
    return spool->error;
}

static int32_t spool_check(const struct transfer *transfer, const struct spool *spool)
{
    if (!spool->error)
        return MEMORIES_OK;
    return plugin_fail_errno(transfer->swarm->call, spool->error, spool_directory(),
                             "free disk space in that directory, or set TMPDIR to another directory",
                             "can't store a temporary copy of the image %s for the transfer between nodes",
                             transfer->image);
}

static int32_t spool_send(struct transfer *transfer, const struct swarm_node *holder, const struct spool *spool)
{
    plugin_log(transfer->swarm->call, MEMORIES_LOG_DEBUG, "%s exported the image %s (%llu bytes)", holder->name,
               transfer->image, (unsigned long long)spool->bytes);
    return transfer_send(transfer, spool->file);
}

/* ---- Without the layers that all receivers have ---- */

/* Their digests; NULL without memory. A layer that occurs again higher up has only one file, which has to come. */
static json_object *find_common_layers(const struct transfer *transfer, json_object *layers)
{
    size_t common_count = json_count(layers);
    for (size_t i = 0; i < transfer->count; i++) {
        size_t held_count = held_layers_count(transfer->held, transfer->nodes[i], layers);
        if (held_count < common_count)
            common_count = held_count;
    }

    AUTO_JSON json_object *common = json_object_new_object();
    for (size_t i = 0; common && i < json_count(layers); i++) {
        const char *digest = json_string_at(layers, i);
        if (digest && i >= common_count)
            json_object_object_del(common, digest);
        else if (json_set_bool(common, digest ? digest : "", true))
            return NULL;
    }
    return common ? json_keys(common) : NULL;
}

static int32_t run_export(const struct transfer *transfer, const struct swarm_node *holder, json_object *omitted,
                          struct spool *spool, const struct memories_command_result **result)
{
    struct memories_call *call = transfer->swarm->call;
    const char *const program[] = { "python3", "-I", "-c", script_export, transfer->image };
    const char **words = plugin_allocate(call, (ARRAY_COUNT(program) + json_count(omitted) + 1) * sizeof *words);
    if (!words)
        return plugin_no_memory(call);
    memcpy(words, program, sizeof program);
    for (size_t i = 0; i < json_count(omitted); i++)
        words[ARRAY_COUNT(program) + i] = json_string_at(omitted, i);

    struct memories_command command = plugin_command(holder->name, words, NULL);
    command.timeout_ms = IMAGE_SILENCE_MS;
    command.max_output_bytes = ISOLATED_BYTES_MAX;
    command.on_output = spool_write;
    command.user_data = spool;
    return plugin_run(call, &command, 1, result);
}

/* Nodes for which this does not work stay in the transfer. */
static int32_t copy_new_layers(struct transfer *transfer, const struct swarm_node *holder)
{
    struct swarm *swarm = transfer->swarm;
    const char *path = swarm_format(swarm, "/images/%s/json", transfer->image);
    const struct memories_http_response *response;
    int32_t code = swarm_send(swarm, swarm_request(swarm, holder, "GET", path, NULL), &response);
    if (code)
        return code;

    AUTO_JSON json_object *inspected = swarm_document(response);
    AUTO_JSON json_object *omitted = find_common_layers(transfer, image_layers(inspected));
    if (!json_count(omitted))
        return omitted ? MEMORIES_OK : plugin_no_memory(swarm->call);

    AUTO_SPOOL struct spool spool = spool_open();
    const struct memories_command_result *result = NULL;
    code = FIRST_FAILURE(spool_check(transfer, &spool), run_export(transfer, holder, omitted, &spool, &result),
                         spool_check(transfer, &spool));
    if (code)
        return code;
    if (!result->exit_code)
        return spool_send(transfer, holder, &spool);

    plugin_log(swarm->call, MEMORIES_LOG_INFO,
               "copying the whole image from %s, which can't export only the new layers: %s", holder->name,
               plugin_run_problem(swarm->call, result));
    return MEMORIES_OK;
}

/* ---- The whole image ---- */

static int32_t download(const struct transfer *transfer, const struct swarm_node *holder, struct spool *spool)
{
    struct swarm *swarm = transfer->swarm;
    const char *path = swarm_format(swarm, "/images/%s/get", transfer->image);
    struct memories_http_request request = swarm_request(swarm, holder, "GET", path, NULL);
    request.timeout_ms = IMAGE_SILENCE_MS;
    request.max_response_bytes = ISOLATED_BYTES_MAX;
    request.on_body = spool_write;
    request.user_data = spool;

    const struct memories_http_response *response = NULL;
    int32_t code = FIRST_FAILURE(swarm_send(swarm, request, &response), spool_check(transfer, spool));
    if (code || response->status == 200)
        return code;
    return plugin_fail(swarm->call, response->status ? MEMORIES_FAILED : MEMORIES_TRANSIENT, holder->name,
                       "check whether the disk of that node is full", "%s can't export the image %s: %s", holder->name,
                       transfer->image, http_problem(swarm->call, response));
}

static int32_t copy_whole(struct transfer *transfer, const struct swarm_node *holder)
{
    AUTO_SPOOL struct spool spool = spool_open();
    int32_t code = FIRST_FAILURE(spool_check(transfer, &spool), download(transfer, holder, &spool),
                                 spool_send(transfer, holder, &spool));
    return code || !transfer->count ? code : transfer_send(transfer, spool.file);
}

int32_t image_copy(struct swarm *swarm, const struct swarm_node *holder, const char *image,
                   const struct swarm_node *const *nodes, size_t count)
{
    AUTO_TRANSFER struct transfer transfer;
    int32_t code = transfer_open(&transfer, swarm, image, nodes, count);
    if (!code && plugin_host->abi_minor >= STREAMING_ABI_MINOR)
        code = copy_new_layers(&transfer, holder);
    return code || !transfer.count ? code : copy_whole(&transfer, holder);
}
