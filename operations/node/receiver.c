/* receiver.c - talks to the receiver of a node, see receiver.h */
#include "operations/node/receiver.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/base/clock.h"
#include "common/base/tcp.h"
#include "common/base/utf8.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/bundle/bundle.h"
#include "operations/session/events.h"
#include "operations/session/filter.h"
#include "operations/session/options.h"

/* A receiver answers within seconds, also while it works; but it may have to sync a large bundle first. */
#define ANSWER_MS 120000
#define LATE_ANSWER_MS 10000 /* at the end of the caller's time limit */
#define TELL_EVERY_MS 100
#define BUILD_LINE_BYTES 1000
#define DIGEST_FOLLOWS "\nDIGEST = \""

/* the text of node/updater.py */
extern const char script_updater[];

/* ---- Requests ---- */

static int refuse(const struct receiver *receiver, int status, json_object *answer, memories_error **error)
{
    const char *message = json_get_string(answer, "message"), *output = json_get_string(answer, "output");
    if (message)
        error_set(error, MEMORIES_FAILED, "%s: %s", receiver->node, message);
    else
        error_set(error, MEMORIES_FAILED, "the file receiver on %s responded with HTTP status %d", receiver->node,
                  status);
    if (output && *output)
        error_output(error, "%s", output);
    if (status == 507)
        error_hint(error,
                   "free some disk space on the node, give it a larger disk, or exclude files with .memoriesignore");
    return MEMORIES_FAILED;
}

/* Strangers' code has written them, and callers print them. Secrets go first: a part of one would not be found. */
static void tell_build_lines(struct session *session, json_object *lines)
{
    json_each_string(lines, given) {
        AUTO_FREE char *line = given ? filter_text(session, utf8_repair(given)) : NULL;
        if (!line)
            continue;
        line[utf8_uncut_bytes(line, strnlen(line, BUILD_LINE_BYTES))] = '\0';
        for (unsigned char *at = (unsigned char *)line; *at; at++) {
            bool is_c1 = *at == 0xc2 && at[1] < 0xa0;
            if (is_c1 || *at < ' ' || *at == 0x7f)
                memset(at, ' ', is_c1 ? 2 : 1);
        }
        session_say(session, MEMORIES_EVENT_LOG, "build", line);
    }
}

/* step: the command that has failed, such as "the build"; or NULL. */
static void tell_failed_step(struct session *session, const char *step)
{
    if (step)
        session_printf(session, MEMORIES_EVENT_PROGRESS, "failed step", "running %s", step);
}

/* The same answer may quote them, so they are registered before it is filtered. */
static int register_passwords(struct session *session, json_object *passwords, memories_error **error)
{
    if (!passwords || !session->lease)
        return 0;

    const struct secret_register secrets = session_register(session);
    return FIRST_FAILURE(register_add(&secrets, session->lease->fence, REGISTER_NODE, passwords, error),
                         filter_learn(session, REGISTER_WITH_ROWS, error));
}

static uint32_t answer_limit_ms(const struct session *session)
{
    int64_t left_ms = session->options.timeout_ms ? session_deadline_ms(session) - clock_monotonic_ms() : ANSWER_MS;
    return left_ms > ANSWER_MS ? ANSWER_MS : left_ms < LATE_ANSWER_MS ? LATE_ANSWER_MS : (uint32_t)left_ms;
}

enum {
    MAY_LACK_BUNDLES = 1 << 0, /* the status 409 is an answer */
    MAY_BE_UNKNOWN = 1 << 1,   /* if no updater knows the request, there is neither an answer nor an error */
};

/* Completes the request and sends it. *answer: a new reference. */
static int ask(const struct receiver *receiver, const char *path, struct memories_http_request request, unsigned flags,
               json_object **answer, memories_error **error)
{
    struct session *session = receiver->session;
    bool is_ipv6 = strchr(receiver->address, ':');
    AUTO_FREE char *url = text_format("https://%s:%d/v1/%s", receiver->node, receiver->port, path);
    AUTO_FREE char *place =
        text_format("%s%s%s:%d", is_ipv6 ? "[" : "", receiver->address, is_ipv6 ? "]" : "", receiver->port);
    const char *authority = receiver->authority ?: secrets_get(session->secrets, "secret:ca/certificate", NULL, error);
    const struct http_identity identity = { authority, receiver->shipper->certificate, receiver->shipper->key };
    if (!url || !place || !identity.ca_certificate)
        return error_no_memory(error);
    request.size = sizeof request;
    request.timeout_ms = receiver->timeout_ms ? receiver->timeout_ms : answer_limit_ms(session);
    request.max_response_bytes = 32 << 20;
    request.url = url;
    request.connect_to = place;
    request.identity = "deployment";
    const struct memories_http_request *requests[] = { &request };
    __attribute__((cleanup(http_responses_free))) struct http_responses responses = { 0 };
    int failed = FIRST_FAILURE(call_check_lease(&session->environment, error),
                               http_send(session->environment.http, session->environment.router, requests, 1, &identity,
                                         receiver->cancel ?: session->environment.cancel, &responses, error));
    if (failed)
        return failed;
    const struct memories_http_response *response = responses.items;
    if (!response->status && text_is_listed(TCP_REFUSED_HEADER, response->headers))
        return error_set(error, MEMORIES_TRANSIENT, "waiting for the file receiver on %s to start", receiver->node);
    if (!response->status)
        return error_set(error, MEMORIES_TRANSIENT, "waiting for the file receiver on %s at %s: %s", receiver->node,
                         place, response->error);
    if (flags & MAY_BE_UNKNOWN && (response->status == 404 || response->status == 503))
        return 0;
    bool is_answer = response->status == 200 || (flags & MAY_LACK_BUNDLES && response->status == 409);
    AUTO_JSON json_object *body =
        json_parse(response->body ? response->body : "", "the file receiver's response", NULL);
    failed = register_passwords(session, json_get_object(body, "passwords"), error);
    if (failed)
        return failed;

    filter_document(session, body);
    tell_build_lines(session, json_get_array(body, "build_lines"));
    tell_failed_step(session, json_get_string(body, "step"));
    if (!json_object_is_type(body, json_type_object) || !is_answer)
        return refuse(receiver, response->status, body, error);
    *answer = STEAL(body);
    return 0;
}

/* ---- Files as the body of a request ---- */

struct upload {
    const struct receiver *receiver;
    json_object *objects; /* their digests, each of which is sent with a heading; NULL: only `file` is sent */
    size_t next;
    int file;     /* -1: none is open */
    int64_t left; /* of that file */
    int64_t sent, total, told_ms;
    memories_error *problem;
};

static void upload_close(struct upload *upload)
{
    cleanup_fd(&upload->file);
    memories_error_free(upload->problem);
}
#define AUTO_UPLOAD __attribute__((cleanup(upload_close)))

/* path: taken over. */
static int upload_open(struct upload *upload, char *path)
{
    AUTO_FREE char *owned = path;
    struct stat info;
    cleanup_fd(&upload->file);
    upload->file = path ? open(path, O_RDONLY | O_CLOEXEC) : -1;
    if (upload->file >= 0 && !fstat(upload->file, &info)) {
        upload->left = info.st_size;
        return 0;
    }
    if (!path)
        return error_no_memory(&upload->problem);
    int failed = error_set_errno(&upload->problem, errno, "can't read %s, the stored copy of a file for %s", path,
                                 upload->receiver->node);
    error_hint(&upload->problem, "recreate the copy from your files: memories update %s FILE",
               upload->receiver->session->id);
    return failed;
}

/* Opens the next object and writes its heading. Returns the length of that, or -1. */
static int64_t begin_object(struct upload *upload, char *bytes, size_t room)
{
    const char *digest = json_string_at(upload->objects, upload->next++);
    /* It comes from the node, and becomes a path here. */
    if (!digest || strlen(digest) != 64 || digest[strspn(digest, "0123456789abcdef")]) {
        error_set(&upload->problem, MEMORIES_FAILED, "the file receiver on %s requested an invalid object",
                  upload->receiver->node);
        return -1;
    }
    if (upload_open(upload, bundle_object_path(upload->receiver->session->context->state_dir, digest)))
        return -1;
    return snprintf(bytes, room, "%s %lld\n", digest, (long long)upload->left);
}

static void tell(struct upload *upload)
{
    int64_t now_ms = clock_monotonic_ms();
    if (upload->receiver->is_quiet || !upload->total ||
        (now_ms - upload->told_ms < TELL_EVERY_MS && upload->sent < upload->total))
        return;
    upload->told_ms = now_ms;
    session_tell_bytes(upload->receiver->session, "ship", upload->receiver->node, upload->sent, upload->total);
}

/* For memories_http_request.next_body. Small objects share a piece. */
static int64_t next_piece(void *user_data, char *bytes, size_t room)
{
    enum { HEADING_BYTES = 96 };
    struct upload *upload = user_data;
    size_t used = 0;
    while (upload->left ? used < room : upload->next < json_count(upload->objects) && room - used >= HEADING_BYTES) {
        bool is_heading = !upload->left;
        size_t wanted = (int64_t)(room - used) < upload->left ? room - used : (size_t)upload->left;
        int64_t count =
            is_heading ? begin_object(upload, bytes + used, room - used) : read(upload->file, bytes + used, wanted);
        if (count <= 0) {
            error_set_errno(&upload->problem, count ? errno : EIO, "can't read the files to send to %s",
                            upload->receiver->node);
            return -1;
        }
        used += (size_t)count;
        upload->left -= is_heading ? 0 : count;
        upload->sent += is_heading ? 0 : count;
    }
    if (used)
        tell(upload);
    return (int64_t)used;
}

static int send_upload(struct upload *upload, const char *method, const char *path, json_object **answer,
                       memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    const struct memories_http_request request = { .method = method, .next_body = next_piece, .user_data = upload };
    int failed = upload->problem ? MEMORIES_FAILED : ask(upload->receiver, path, request, 0, answer, &problem);
    return failed ? error_move(error, upload->problem ? STEAL(upload->problem) : STEAL(problem)) : 0;
}

/* ---- Bundles and settings ---- */

static int send_bundle(const struct receiver *receiver, const char *digest, memories_error **error)
{
    AUTO_UPLOAD struct upload manifest = { .receiver = receiver, .file = -1 };
    AUTO_FREE char *path = text_format("bundles/%s", digest);
    AUTO_JSON json_object *wanted = NULL, *taken = NULL;
    upload_open(&manifest, path ? bundle_manifest_path(receiver->session->context->state_dir, digest) : NULL);
    int failed = send_upload(&manifest, "PUT", path, &wanted, error);
    AUTO_UPLOAD struct upload objects = { .receiver = receiver,
                                          .objects = json_get_array(wanted, "missing"),
                                          .file = -1,
                                          .total = json_get_int(wanted, "bytes", 0) };
    return failed || !json_count(objects.objects) ? failed : send_upload(&objects, "POST", "objects", &taken, error);
}

/* Sends the bundle if the node has asked for it. A node can't ask for others than those of its settings. */
static int send_if_asked(const struct receiver *receiver, json_object *asked, const char *reference, json_object *sent,
                         memories_error **error)
{
    const char *digest = bundle_digest(reference);
    if (!digest || !json_has_string(asked, digest) || json_get(sent, digest))
        return 0;
    return json_set_bool(sent, digest, true) ? error_no_memory(error) : send_bundle(receiver, digest, error);
}

static int put_text(const struct receiver *receiver, const char *path, const char *text, unsigned flags,
                    json_object **answer, memories_error **error)
{
    const struct memories_http_request request = { .method = "PUT",
                                                   .body = text,
                                                   .body_bytes = (uint32_t)strlen(text) };
    return ask(receiver, path, request, flags, answer, error);
}

/* Another updater stays while it is at work. A build gives up soon, since it can follow the node's restart. */
static int await_other_updater(const struct receiver *receiver, json_object **answer, memories_error **error)
{
    static const char message[] =
        "waiting for an earlier update to finish; its output is in the log of the service "
        "memories-receiver; if a command of that update hangs, kill the command with `memories exec`";
    if (receiver->only_builds)
        return error_set(error, MEMORIES_TRANSIENT, "%s", message);

    *answer = json_build(JSON_BOOL("done", false), JSON_TEXT("message", message));
    return *answer ? 0 : error_no_memory(error);
}

/* Only this release's updater knows the path: an older one would report success for settings that it has partly
 * ignored. The updater is larger than most shipments' changes, so it is sent only if the node has another one. */
static int put_settings(const struct receiver *receiver, const char *text, json_object **answer, memories_error **error)
{
    const char *digest = strstr(script_updater, DIGEST_FOLLOWS) + strlen(DIGEST_FOLLOWS);
    const char *task = receiver->only_builds ? "build" : "settings";
    AUTO_FREE char *path = text_format("%.*s/%s", (int)strcspn(digest, "\""), digest, task);
    if (!path)
        return error_no_memory(error);

    const unsigned flags = MAY_LACK_BUNDLES | MAY_BE_UNKNOWN;
    int failed = receiver->may_have_updater ? put_text(receiver, path, text, flags, answer, error) : 0;
    if (failed || *answer)
        return failed;

    AUTO_JSON json_object *taken = NULL;
    failed = FIRST_FAILURE(put_text(receiver, "updater", script_updater, 0, &taken, error),
                           put_text(receiver, path, text, flags, answer, error));
    if (failed || *answer)
        return failed;
    return await_other_updater(receiver, answer, error);
}

int receiver_offer(const struct receiver *receiver, json_object *settings, json_object **answer, memories_error **error)
{
    AUTO_FREE char *text = json_text(settings);
    AUTO_JSON json_object *sent = json_object_new_object();
    *answer = NULL;
    if (!text)
        return error_no_memory(error);
    int failed = put_settings(receiver, text, answer, error);
    json_object *asked = json_get_array(*answer, "bundles"), *files = json_get_array(settings, "files");
    if (!failed)
        failed = send_if_asked(receiver, asked, json_get_string(settings, "directory"), sent, error);
    json_each_while(files, file, !failed)
        failed = send_if_asked(receiver, asked, json_get_string(file, "source"), sent, error);
    json_each_string_while(json_get_array(settings, "trees"), tree, !failed)
        failed = send_if_asked(receiver, asked, tree, sent, error);
    return failed;
}

int receiver_ask(const struct receiver *receiver, const char *question, json_object *details, json_object **answer,
                 memories_error **error)
{
    AUTO_FREE char *text = details ? json_text(details) : strdup("{}");
    return text ? put_text(receiver, question, text, 0, answer, error) : error_no_memory(error);
}

int receiver_order(const struct receiver *receiver, const char *order, json_object **answer, memories_error **error)
{
    const char *body = strcmp(order, "drain") ? "{}" : "{\"lease_s\":" MEMORIES_STRINGIFY(RECEIVER_DRAIN_LEASE_S) "}";
    return put_text(receiver, order, body, 0, answer, error);
}
