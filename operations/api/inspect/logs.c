/*
 * logs.c - memories_logs: the logs of the nodes, and of the services that the topology runs on them
 *
 * The first come from the provider, the others from the topology. If they are followed, both come at the same time,
 * each in a thread of its own.
 */
#include <pthread.h>
#include <string.h>

#include "common/base/buffer.h"
#include "common/base/mask.h"
#include "core/base/argument.h"
#include "core/base/error.h"
#include "operations/logs/provider_logs.h"
#include "operations/logs/service_logs.h"
#include "operations/node/unit_logs.h"
#include "operations/session/filter.h"
#include "operations/session/log_request.h"

/* ---- One reader for both ---- */

struct listener {
    struct session *session;
    memories_log_fn *on_log;
    void *user_data;
    atomic_bool stopped;         /* for good */
    pthread_mutex_t lock;        /* guards everything below, and lets one piece out at a time */
    bool is_interrupted;         /* the last piece was the topology's */
    bool is_midway;              /* the provider's last piece ended within a line */
    char node[256], header[512]; /* where the provider was: "==> etcd <==" of which node */
    struct buffer held;          /* an unfinished line, in which a secret may have begun */
    char held_node[256];
};

static bool is_header(const char *bytes, size_t count)
{
    return count > 8 && !memcmp(bytes, "==> ", 4) && !memcmp(bytes + count - 5, " <==\n", 5);
}

static int pass(struct listener *listener, const char *node, const char *bytes, size_t count)
{
    if (!listener->stopped && listener->on_log(node, bytes, count, listener->user_data))
        listener->stopped = true;
    return listener->stopped;
}

/* Passes on what is held, but for at most `kept` bytes of an unfinished line. */
static int release(struct listener *listener, size_t kept)
{
    struct buffer *held = &listener->held;
    size_t count = held->length = filter_bytes(listener->session, held->data, held->length);
    while (count && held->data[count - 1] != '\n' && held->length - count < kept)
        count--;
    if (count)
        pass(listener, listener->held_node, held->data, count);
    buffer_drop(held, count);
    return listener->stopped || held->failed;
}

static int send(struct listener *listener, const char *node, const char *bytes, size_t count)
{
    if (count)
        filter_catch_up(listener->session);
    if (is_header(bytes, count) || (count && strcmp(node, listener->held_node)))
        release(listener, 0);
    if (is_header(bytes, count) || !count || !filter_has_secrets(listener->session))
        return pass(listener, node, bytes, count);
    snprintf(listener->held_node, sizeof listener->held_node, "%s", node);
    buffer_add_bytes(&listener->held, bytes, count);
    return release(listener, MASK_OVERLAP_BYTES);
}

/* Text of the same log continues without its header, unless another text has come in between. */
static int on_nodes(const char *node, const char *bytes, size_t count, void *user_data)
{
    struct listener *listener = user_data;
    LOCK_SCOPE(&listener->lock);
    if (is_header(bytes, count) && count < sizeof listener->header && strlen(node) < sizeof listener->node) {
        memcpy(listener->header, bytes, count);
        listener->header[count] = '\0';
        memcpy(listener->node, node, strlen(node) + 1);
    } else if (listener->is_interrupted && *listener->header) {
        send(listener, listener->node, listener->header, strlen(listener->header));
    }
    listener->is_interrupted = false;
    listener->is_midway = count && bytes[count - 1] != '\n';
    return send(listener, node, bytes, count);
}

static int on_services(const char *node, const char *bytes, size_t count, void *user_data)
{
    struct listener *listener = user_data;
    LOCK_SCOPE(&listener->lock);
    if (listener->is_midway)
        send(listener, listener->node, "\n", 1);
    listener->is_midway = false;
    listener->is_interrupted = true;
    return send(listener, node, bytes, count);
}

/* ---- Both ---- */

static void *follow_services(void *argument)
{
    struct service_logs *services = argument;
    struct listener *listener = services->environment.user_data;
    service_logs_follow(services, &listener->stopped, NULL);
    return NULL;
}

/* What the provider does not collect may be read from the nodes. The logs of services are shown in any case. */
static int read_nodes(struct session *session, const struct log_request *wanted, bool *has_none, memories_error **error)
{
    AUTO_ERROR memories_error *problem = NULL;
    int failed = logs_of_nodes(session, &session->environment, wanted, &problem);
    *has_none = failed == MEMORIES_UNSUPPORTED;
    if (*has_none)
        unit_logs_explain(session, &problem);
    if (*has_none && unit_logs_are_readable(session)) {
        memories_error_free(STEAL(problem));
        failed = unit_logs_read(session, wanted, &problem);
        *has_none = failed && failed != MEMORIES_CANCELLED && failed != MEMORIES_NO_MEMORY;
    }
    if (!*has_none || !service_logs_has(session))
        return failed ? error_move(error, STEAL(problem)) : 0;
    logs_warn_missing(session, problem);
    return 0;
}

static int read_logs(struct session *session, struct listener *listener, const struct log_request *wanted,
                     memories_error **error)
{
    AUTO_SERVICE_LOGS struct service_logs services = { 0 };
    pthread_t thread;
    bool has_services = service_logs_has(session);
    int failed = has_services ? service_logs_open(&services, session, wanted, on_services, listener, error) : 0;
    bool is_followed = has_services && wanted->follow && !failed;
    if (is_followed && pthread_create(&thread, NULL, follow_services, &services))
        return error_no_memory(error);
    bool has_none = false;
    if (!failed)
        failed = read_nodes(session, wanted, &has_none, error);
    if (is_followed) {
        if (failed || !has_none)
            atomic_store(&listener->stopped, true);
        pthread_join(thread, NULL);
    } else if (!failed && has_services && !atomic_load(&listener->stopped)) {
        failed = service_logs_ask(&services, &listener->stopped, error);
    }
    return failed;
}

int memories_logs(memories_context *context, const char *id, const char *node, uint32_t lines, int follow,
                  memories_log_fn *on_log, void *user_data, memories_error **error)
{
    context_begin(context);
    AUTO_ERROR memories_error *problem = NULL;
    struct session *session =
        argument_given(on_log, "on_log", &problem) ? NULL : session_find_partial(context, id, &problem);
    if (!session)
        return error_move(error, STEAL(problem));
    const struct log_request wanted = { .node = node, .lines = lines, .follow = follow };
    struct listener listener = { session, on_log, user_data, .lock = PTHREAD_MUTEX_INITIALIZER };
    session->environment.on_log = NULL; /* the text goes to the caller as the answer, and not as events */
    session->environment.on_stream = on_nodes;
    session->environment.user_data = &listener;
    int failed =
        FIRST_FAILURE(filter_prepare_logs(session, 0, &problem), read_logs(session, &listener, &wanted, &problem));
    release(&listener, 0);
    buffer_clear(&listener.held);
    pthread_mutex_destroy(&listener.lock);
    session_free(session);
    error_move(error, STEAL(problem));
    return failed;
}
