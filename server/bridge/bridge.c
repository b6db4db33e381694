/* bridge.c - from MCP's transport "stdio" to "Streamable HTTP", see bridge.h */
#include "server/bridge/bridge.h"

#include <errno.h>
#include <poll.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/io.h"

#define POSTS_MAX 16
#define LINE_BYTES_MAX ((size_t)16 << 20) /* more than the server takes, so that it is the one to refuse */
#define READ_BYTES ((size_t)64 << 10)
#define IDLE_MS 60000
/* A message waits so long for the one before it: quick ones keep their order, and a slow one holds up no others. */
#define HEAD_START_MS 1000

struct bridge {
    const struct target_options *options;
    struct target target;
    char *revision; /* that `initialize` has agreed on */
    CURLM *transfers;
    struct post posts[POSTS_MAX];
    struct buffer input;
    bool has_input_ended;
    bool owes_list_change; /* the bridge has answered `initialize`, and the server may have other tools */
};

/* ---- Answers ---- */

/* In JSON a line break can only be white space. */
static int print_line(struct buffer *json, struct problem *problem)
{
    if (json->failed)
        return problem_no_memory(problem);
    if (!json->length)
        return 0;
    for (char *at = json->data; (at = strpbrk(at, "\r\n"));)
        *at = ' ';
    if (write_all(STDOUT_FILENO, json->data, json->length) || write_all(STDOUT_FILENO, "\n", 1))
        return problem_set(problem, 500, "output", "can't write to standard output: %m");
    return 0;
}

static int announce_server(struct bridge *bridge, struct problem *problem)
{
    AUTO_BUFFER struct buffer notification = { 0 };
    buffer_add(&notification, "{\"jsonrpc\":\"2.0\",\"method\":\"notifications/tools/list_changed\"}");
    bridge->owes_list_change = false;
    return print_line(&notification, problem);
}

/* Prints the server's answer, or else one for the failure, and frees the post. */
static int respond(struct bridge *bridge, struct post *post, const struct problem *failure, struct problem *problem)
{
    if (failure) {
        buffer_clear(&post->answer);
        message_add_failure(&post->answer, post->message, failure);
    }
    if (text_equals(json_value_member_text(post->message, "method", &post->arena), "initialize")) {
        bridge->owes_list_change = failure && failure->status == SERVER_IS_OFF;
        struct json_span agreed = json_value_member(json_value_in(&post->answer), "result");
        text_wipe(&bridge->revision);
        if (!text_keep(&bridge->revision, json_value_member_text(agreed, "protocolVersion", &post->arena)))
            return problem_no_memory(problem);
    }
    int status = print_line(&post->answer, problem);
    post_clear(post);
    return !status && !failure && bridge->owes_list_change ? announce_server(bridge, problem) : status;
}

static int send_to_new_target(struct bridge *bridge, struct post *post, struct problem *problem)
{
    struct problem failure;
    return target_find(&bridge->target, bridge->options, &failure)
               ? respond(bridge, post, &failure, problem)
               : post_send(post, bridge->transfers, &bridge->target, bridge->revision, problem);
}

static int finish(struct bridge *bridge, struct post *post, CURLcode result, struct problem *problem)
{
    struct problem failure;
    if (post->attempts == 1 && bridge->options->deployment && post_is_misdirected(post, result))
        return send_to_new_target(bridge, post, problem);
    return respond(bridge, post, post_check(post, result, &failure) ? &failure : NULL, problem);
}

static int advance_posts(struct bridge *bridge, struct problem *problem)
{
    int count;
    CURLMcode code = curl_multi_perform(bridge->transfers, &count);
    if (code)
        return problem_set(problem, 500, "transfers", "libcurl has failed: %s", curl_multi_strerror(code));
    for (CURLMsg *ended; (ended = curl_multi_info_read(bridge->transfers, &count));)
        for (struct post *post = bridge->posts; post < bridge->posts + POSTS_MAX; post++)
            if (post->transfer == ended->easy_handle) {
                if (finish(bridge, post, ended->data.result, problem))
                    return problem->status;
                break;
            }
    return 0;
}

/* ---- Messages ---- */

static bool is_cancellation(struct json_span message)
{
    AUTO_ARENA struct arena arena = { 0 };
    return text_equals(json_value_member_text(message, "method", &arena), "notifications/cancelled");
}

/* Over HTTP a request is cancelled by closing its connection. */
static void cancel(struct bridge *bridge, struct json_span id)
{
    for (struct post *post = bridge->posts; id.length && post < bridge->posts + POSTS_MAX; post++) {
        struct json_span own = json_value_member(post->message, "id");
        if (own.length == id.length && !memcmp(own.bytes, id.bytes, id.length))
            post_clear(post);
    }
}

static int take_message(struct bridge *bridge, struct json_span message, struct post *post, struct problem *problem)
{
    if (strspn(message.bytes, " \t\r\n") >= message.length)
        return 0;
    if (is_cancellation(message)) {
        cancel(bridge, json_value_member(json_value_member(message, "params"), "requestId"));
        return 0;
    }
    post->message = (struct json_span){ arena_copy(&post->arena, message.bytes, message.length), message.length };
    if (!post->message.bytes)
        return problem_no_memory(problem);
    return bridge->target.url ? post_send(post, bridge->transfers, &bridge->target, bridge->revision, problem)
                              : send_to_new_target(bridge, post, problem);
}

/* The length of the input's first line; 0 if that is not whole yet. */
static size_t line_bytes(const struct bridge *bridge)
{
    const struct buffer *input = &bridge->input;
    const char *end = input->length ? memchr(input->data, '\n', input->length) : NULL;
    return end ? (size_t)(end + 1 - input->data) : bridge->has_input_ended ? input->length : 0;
}

static int take_line(struct bridge *bridge, struct post *post, struct problem *problem)
{
    struct buffer *input = &bridge->input;
    size_t bytes = line_bytes(bridge);
    int status = take_message(bridge, (struct json_span){ input->data, bytes }, post, problem);
    buffer_drop(input, bytes);
    return status;
}

static int read_input(struct bridge *bridge, struct problem *problem)
{
    char bytes[READ_BYTES];
    if (poll(&(struct pollfd){ .fd = STDIN_FILENO, .events = POLLIN }, 1, 0) <= 0) /* libcurl does not tell POLLHUP */
        return 0;
    if (bridge->input.length > LINE_BYTES_MAX)
        return problem_set(problem, 413, "too_large", "a line of standard input has more than %zu MiB",
                           LINE_BYTES_MAX >> 20);
    ssize_t count = read(STDIN_FILENO, bytes, sizeof bytes);
    if (count < 0)
        return errno == EINTR || errno == EAGAIN ? 0
                                                 : problem_set(problem, 500, "input", "can't read standard input: %m");
    bridge->has_input_ended = !count;
    buffer_add_bytes(&bridge->input, bytes, (size_t)count);
    return bridge->input.failed ? problem_no_memory(problem) : 0;
}

/* ---- The loop ---- */

struct load {
    size_t busy;
    struct post *unused;
    int64_t wait_ms; /* until the next message may go */
};

static struct load load_of(struct bridge *bridge)
{
    struct load load = { 0 };
    int64_t now_ms = clock_monotonic_ms();
    for (struct post *post = bridge->posts; post < bridge->posts + POSTS_MAX; post++) {
        load.busy += post->transfer != NULL;
        if (!post->transfer)
            load.unused = post;
        else if (post->begun_ms + HEAD_START_MS - now_ms > load.wait_ms)
            load.wait_ms = post->begun_ms + HEAD_START_MS - now_ms;
    }
    return load;
}

static int step(struct bridge *bridge, struct problem *problem)
{
    struct load load = load_of(bridge);
    struct json_span line = { bridge->input.data, line_bytes(bridge) };
    bool needs_input = !line.length && !bridge->has_input_ended;
    /* A cancellation needs no post, and must not wait for the answer that it forbids. */
    if (line.length && ((load.unused && !load.wait_ms) || is_cancellation(line)))
        return take_line(bridge, load.unused, problem);
    struct curl_waitfd input = { .fd = STDIN_FILENO, .events = CURL_WAIT_POLLIN };
    CURLMcode code =
        curl_multi_poll(bridge->transfers, &input, needs_input, load.wait_ms ? (int)load.wait_ms : IDLE_MS, NULL);
    if (code)
        return problem_set(problem, 500, "transfers", "libcurl can't wait: %s", curl_multi_strerror(code));
    return needs_input && read_input(bridge, problem) ? problem->status : advance_posts(bridge, problem);
}

int bridge_run(const struct target_options *options, struct problem *problem)
{
    struct bridge bridge = { .options = options, .transfers = curl_multi_init() };
    int status = bridge.transfers ? target_find(&bridge.target, options, problem) : problem_no_memory(problem);
    if (bridge.transfers && status == SERVER_IS_OFF)
        status = 0; /* a desktop client would not start the bridge again */
    while (!status && (!bridge.has_input_ended || bridge.input.length || load_of(&bridge).busy))
        status = step(&bridge, problem);
    for (size_t i = 0; i < POSTS_MAX; i++)
        post_clear(&bridge.posts[i]);
    curl_multi_cleanup(bridge.transfers);
    target_clear(&bridge.target);
    buffer_clear(&bridge.input);
    free(bridge.revision);
    return status;
}
