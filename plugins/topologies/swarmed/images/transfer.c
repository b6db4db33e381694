/*
 * transfer.c - sends an archive of `docker save` to engines, without the layers that each of them has
 *
 * The archive is read while it is sent. An engine unpacks it into a temporary directory, and loads nothing unless the
 * request has come to its end. It checks the digest of each layer, so a wrong omission is an error and never a wrong
 * image; the engine then gets the whole archive.
 */
#include <errno.h>
#include <string.h>
#include <sys/stat.h>

#include "common/base/cleanup.h"
#include "common/base/io.h"
#include "common/base/json.h"
#include "plugins/topologies/swarmed/images/images.h"
#include "sdk/kit/http.h"

/* ---- Requests ---- */

struct memories_http_request image_load_request(struct swarm *swarm, const struct swarm_node *node)
{
    static const char *const headers[] = { "Content-Type: application/x-tar", NULL };
    struct memories_http_request request = swarm_request(swarm, node, "POST", "/images/load?quiet=1", NULL);
    request.headers = headers;
    request.timeout_ms = IMAGE_SILENCE_MS;
    return request;
}

/* A failure may come inside of an answer with status 200. */
static bool is_loaded(const struct memories_http_response *response)
{
    return response->status == 200 && response->body && !strstr(response->body, IMAGE_ERROR_MEMBER);
}

int32_t image_judge_load(struct swarm *swarm, const struct swarm_node *node,
                         const struct memories_http_response *response, const char *image)
{
    if (is_loaded(response))
        return MEMORIES_OK;
    return plugin_fail(swarm->call, response->status ? MEMORIES_FAILED : MEMORIES_TRANSIENT, node->name,
                       "check whether the disk of that node is full", "%s can't load the image %s: %s", node->name,
                       image, response->status == 200 ? response->body : http_problem(swarm->call, response));
}

/* ---- The archive ---- */

struct archive {
    int file;
    uint64_t bytes;
    json_object *images; /* owned: the entries of its manifest, each with the digests of its layers as "diff_ids" */
};

static void archive_close(struct archive *archive)
{
    json_object_put(archive->images);
}
#define AUTO_ARCHIVE __attribute__((cleanup(archive_close)))

static json_object *read_document(int file, const char *name)
{
    AUTO_FREE char *text = name ? tar_read_member(file, name) : NULL;
    return text ? json_tokener_parse(text) : NULL;
}

/* What can't be read here is left to the engines: all files of such an image are sent. */
static int32_t archive_open(struct archive *archive, struct memories_call *call, int file, const char *image)
{
    struct stat status;
    if (fstat(file, &status))
        return plugin_fail_errno(call, errno, NULL, "run the command again", "can't read the archive of the image %s",
                                 image);
    *archive = (struct archive){ file, (uint64_t)status.st_size, read_document(file, "manifest.json") };

    json_each(archive->images, entry) {
        AUTO_JSON json_object *configuration = read_document(file, json_get_string(entry, "Config"));
        if (json_set_optional_ref(entry, "diff_ids", json_get_array(json_get(configuration, "rootfs"), "diff_ids")))
            return plugin_no_memory(call);
    }
    return MEMORIES_OK;
}

/* ---- The part of it that one node gets ---- */

struct gap {
    uint64_t at, end;
    struct gap *next;
};

struct excerpt {
    const struct archive *archive;
    struct gap *gaps; /* those that are still ahead, in their order */
    bool is_partial;
    uint64_t at, sent_bytes;
    int error; /* errno of reading */
};

/* {file of a layer: whether the node needs it}. A file may serve several layers and images. NULL: no memory. */
static json_object *judge_files(const struct archive *archive, json_object *held, const struct swarm_node *node)
{
    AUTO_JSON json_object *files = json_object_new_object();
    json_each(archive->images, entry) {
        json_object *layers = json_get_array(entry, "Layers");
        size_t held_count = held_layers_count(held, node, json_get_array(entry, "diff_ids"));
        for (size_t i = 0; i < json_count(layers); i++) {
            const char *name = json_string_at(layers, i);
            if (name && json_set_bool(files, name, i >= held_count || json_get_bool(files, name, false)))
                return NULL;
        }
    }
    return STEAL(files);
}

/* Docker 20.10 saves a layer that occurs twice as a link to "../ID/layer.tar". Non-zero: no memory. */
static int follow_links(int archive, json_object *files)
{
    for (struct tar_place member = { 0 }; tar_next_place(archive, &member);) {
        if (member.kind != TAR_SYMBOLIC_LINK || !json_get_bool(files, member.name, false))
            continue;
        const char *target = text_after(member.link, "../");
        if (json_set_bool(files, target ? target : member.link, true))
            return MEMORIES_NO_MEMORY;
    }
    return 0;
}

static int32_t omit_held_layers(struct memories_call *call, struct excerpt *excerpt, json_object *held,
                                const struct swarm_node *node)
{
    int file = excerpt->archive->file;
    AUTO_JSON json_object *files = judge_files(excerpt->archive, held, node);
    if (!files || follow_links(file, files))
        return plugin_no_memory(call);

    struct gap **last = &excerpt->gaps;
    for (struct tar_place member = { 0 }; tar_next_place(file, &member);) {
        if (json_get_bool(files, member.name, true))
            continue;
        *last = plugin_allocate(call, sizeof **last);
        if (!*last)
            return plugin_no_memory(call);
        **last = (struct gap){ .at = member.at, .end = member.end };
        last = &(*last)->next;
    }

    /* Also if the archive lacks these files already. */
    json_each_member(files, name, is_needed) {
        excerpt->is_partial |= !json_object_get_boolean(is_needed);
    }
    return MEMORIES_OK;
}

static int64_t read_excerpt(void *user_data, char *bytes, size_t room)
{
    struct excerpt *excerpt = user_data;
    for (; excerpt->gaps && excerpt->gaps->at == excerpt->at; excerpt->gaps = excerpt->gaps->next)
        excerpt->at = excerpt->gaps->end;

    uint64_t end = excerpt->gaps ? excerpt->gaps->at : excerpt->archive->bytes;
    if (excerpt->at >= end)
        return 0;
    size_t count = end - excerpt->at < room ? (size_t)(end - excerpt->at) : room;
    ssize_t got = read_all_at(excerpt->archive->file, bytes, count, excerpt->at);
    if (got != (ssize_t)count) {
        excerpt->error = got < 0 ? errno : ENODATA;
        return -1;
    }

    excerpt->at += count;
    excerpt->sent_bytes += count;
    return got;
}

/* ---- Sending ---- */

static void add_load(struct batch *batch, const struct swarm_node *node, struct excerpt *excerpt)
{
    struct memories_http_request request = image_load_request(batch->swarm, node);
    request.next_body = read_excerpt;
    request.user_data = excerpt;
    batch_add(batch, node, request);
}

static int32_t judge_load(const struct batch *batch, size_t index, const char *image)
{
    struct swarm *swarm = batch->swarm;
    const struct excerpt *excerpt = batch->requests[index].user_data;
    if (excerpt->error)
        return plugin_fail_errno(swarm->call, excerpt->error, NULL, "run the command again",
                                 "can't read the archive of the image %s", image);

    int32_t code = image_judge_load(swarm, batch->nodes[index], batch->responses[index], image);
    if (!code)
        plugin_log(swarm->call, MEMORIES_LOG_DEBUG, "%s loaded the image %s (%llu bytes)", batch->nodes[index]->name,
                   image, (unsigned long long)excerpt->sent_bytes);
    return code;
}

int32_t transfer_open(struct transfer *transfer, struct swarm *swarm, const char *image,
                      const struct swarm_node *const *nodes, size_t count)
{
    *transfer = (struct transfer){ .swarm = swarm, .image = image, .count = count };
    transfer->nodes = plugin_allocate(swarm->call, count * sizeof *nodes);
    if (!transfer->nodes)
        return plugin_no_memory(swarm->call);
    memcpy(transfer->nodes, nodes, count * sizeof *nodes);
    return held_layers_find(swarm, nodes, count, &transfer->held);
}

void transfer_close(struct transfer *transfer)
{
    json_object_put(transfer->held);
}

/* An image whose layers were counted on may have been removed meanwhile. */
static bool may_lack_layers(const struct excerpt *excerpt, const struct memories_http_response *response)
{
    return excerpt->is_partial && response->status && !is_loaded(response);
}

int32_t transfer_send(struct transfer *transfer, int file)
{
    struct memories_call *call = transfer->swarm->call;
    struct excerpt *excerpts = plugin_allocate(call, transfer->count * sizeof *excerpts);
    if (!excerpts)
        return plugin_no_memory(call);
    AUTO_ARCHIVE struct archive archive = { 0 };
    int32_t code = archive_open(&archive, call, file, transfer->image);

    struct batch batch = { .swarm = transfer->swarm };
    for (size_t i = 0; !code && i < transfer->count; i++) {
        excerpts[i].archive = &archive;
        add_load(&batch, transfer->nodes[i], &excerpts[i]);
        code = omit_held_layers(call, &excerpts[i], transfer->held, transfer->nodes[i]);
    }
    code = FIRST_FAILURE(code, batch_send(&batch));

    json_replace(&transfer->held, NULL);
    transfer->count = 0;
    for (size_t i = 0; !code && i < batch.count; i++) {
        if (may_lack_layers(&excerpts[i], batch.responses[i]))
            transfer->nodes[transfer->count++] = batch.nodes[i];
        else
            code = judge_load(&batch, i, transfer->image);
    }
    return code;
}

int32_t transfer_archive(struct swarm *swarm, int file, const char *image, const struct swarm_node *const *nodes,
                         size_t count)
{
    AUTO_TRANSFER struct transfer transfer;
    int32_t code = FIRST_FAILURE(transfer_open(&transfer, swarm, image, nodes, count), transfer_send(&transfer, file));
    return code || !transfer.count ? code : transfer_send(&transfer, file);
}
