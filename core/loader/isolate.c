/* isolate.c - runs a plugin in a process of its own: the core's part, see isolate.h */
#include "core/loader/isolate.h"

#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/socket.h>
#include <unistd.h>

#include "common/base/clock.h"
#include "core/base/error.h"
#include "core/loader/call_object.h"
#include "core/loader/decorator.h"
#include "core/loader/descriptor.h"
#include "core/loader/name.h"
#include "core/loader/slot.h"

struct remote {
    struct decorator decorator;
    const struct plugin *plugin;
    const struct memories_host *host; /* the table of services that init got */
    pthread_mutex_t start_lock;       /* held while a process is started and instances are opened in it */
    pthread_mutex_t lock;             /* protects everything below */
    size_t users;                     /* number of contexts that may call the plugin */
    struct plugin_process process;
    bool initialised; /* whether the plugin is initialised in this process */
};

/* Where a call goes. An instance's number is an address in one process, and means nothing in the next. */
struct target {
    uint64_t generation;
    int64_t instance; /* 0: none */
};

/* An instance of the plugin. If the process ends, the next one opens the instance again. */
struct remote_instance {
    struct target target;
    char *request;
};

/* ---- One call ---------------------------------------------------------------------------------------------------- */

static const struct memories_host *host_of(const struct remote *remote)
{
    return remote->host ? remote->host : call_host();
}

/* The error of a call whose process has ended. */
static int32_t fail_crashed(struct remote *remote, uint64_t generation, struct memories_call *call)
{
    const struct plugin *plugin = remote->plugin;
    pthread_mutex_lock(&remote->lock);
    if (remote->process.pid && remote->process.generation == generation)
        plugin_process_bury(&remote->process);
    AUTO_FREE char *message =
        text_format("the process of %s %s exited while running the callback \"%s\": %s", plugin_kind_name(plugin->kind),
                    plugin->name, call->slot, remote->process.ending ? remote->process.ending : "the cause is unknown");
    pthread_mutex_unlock(&remote->lock);
    const char *id = call->environment->deployment;
    AUTO_FREE char *next_step =
        id ? text_format("the progress so far is recorded: to continue, run `memories resume %s`; to delete the "
                         "deployment, run `memories delete %s`; ",
                         id, id)
           : NULL;
    AUTO_FREE char *hint = text_format("%sreport this to the plugin's author%s%s", next_step ? next_step : "",
                                       plugin->homepage ? ": " : "", plugin->homepage ? plugin->homepage : "");
    const struct memories_error_detail detail = {
        .size = sizeof detail, .code = MEMORIES_FAILED, .message = message, .where = plugin->path, .hint = hint
    };
    return host_of(remote)->fail(call, &detail);
}

static int32_t fail_with(struct remote *remote, struct memories_call *call, const memories_error *error)
{
    const struct memories_error_detail detail = { .size = sizeof detail,
                                                  .code = memories_error_code(error),
                                                  .message = memories_error_message(error),
                                                  .where = memories_error_where(error),
                                                  .cause = memories_error_cause(error),
                                                  .hint = memories_error_hint(error) };
    return host_of(remote)->fail(call, &detail);
}

/* A slot that blocks can only be ended with its process. */
static int32_t fail_silent(struct remote *remote, uint64_t generation, struct memories_call *call)
{
    AUTO_ERROR memories_error *error = NULL;
    pthread_mutex_lock(&remote->lock);
    if (remote->process.pid && remote->process.generation == generation)
        plugin_process_bury(&remote->process);
    pthread_mutex_unlock(&remote->lock);
    if (call->expires_ms && clock_monotonic_ms() >= call->expires_ms && host_of(remote)->cancelled(call))
        return MEMORIES_CANCELLED; /* the host has reported the reason */

    error_set(&error, MEMORIES_FAILED, "%s %s hangs: its callback %s has not returned for %lld s",
              plugin_kind_name(remote->plugin->kind), remote->plugin->name, call->slot,
              (long long)(call->environment->silence_ms / 1000));
    return fail_with(remote, call, error);
}

/* A plugin that heeds host->cancelled gets time to end by itself. That time begins once, when the host is not working
 * for it. *end_ms: 0 until then. */
static int64_t time_left_ms(const struct memories_call *call, int64_t *end_ms)
{
    enum { ENDING_MS = 3000 };
    int64_t now_ms = clock_monotonic_ms();
    if (!call->expires_ms)
        return INT64_MAX;
    if (now_ms < call->expires_ms)
        return call->expires_ms - now_ms + ENDING_MS;

    if (!*end_ms)
        *end_ms = now_ms + ENDING_MS;
    return *end_ms - now_ms;
}

static bool speaks_in_time(int fd, const struct memories_call *call, int64_t *end_ms)
{
    int64_t limit_ms = time_left_ms(call, end_ms);
    if (call->environment->silence_ms)
        limit_ms = MIN(limit_ms, call->environment->silence_ms);

    struct pollfd socket = { .fd = fd, .events = POLLIN };
    return limit_ms > 0 && TEMP_FAILURE_RETRY(poll(&socket, 1, limit_ms < INT_MAX ? (int)limit_ms : -1));
}

/* Gives the process its end of a call's socket, and closes that here. false: that process has ended. */
static bool begin_call(struct remote *remote, uint64_t generation, int socket)
{
    pthread_mutex_lock(&remote->lock);
    bool sent = remote->process.pid && remote->process.generation == generation &&
                !channel_send_descriptor(remote->process.control, socket);
    pthread_mutex_unlock(&remote->lock);
    close(socket);
    return sent;
}

/* Sends one call to the process, and serves it until the slot returns. *opened: for `open`, the number of the instance.
 */
static int32_t carry(struct remote *remote, const struct invocation *invocation, struct target target,
                     struct memories_call *call, int64_t *opened)
{
    AUTO_MESSAGE struct message request = { 0 };
    message_put_text(&request, invocation->slot_name);
    message_put_number(&request, target.instance);
    message_put_text(&request, invocation->request);
    wire_put_all(&request, &wire_operation, invocation->operations, invocation->count);
    if (request.failed)
        return MEMORIES_NO_MEMORY;
    int pair[2];
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair)) {
        AUTO_ERROR memories_error *error = NULL;
        error_set_errno(&error, errno, "can't create a socket for a call of %s", remote->plugin->path);
        return fail_with(remote, call, error);
    }
    AUTO_FD int fd = pair[0];
    bool alive = begin_call(remote, target.generation, pair[1]) && channel_send(fd, &request) == 0;
    int64_t end_ms = 0;
    while (alive) {
        AUTO_MESSAGE struct message question = { 0 };
        AUTO_MESSAGE struct message answer = { 0 };
        if (!speaks_in_time(fd, call, &end_ms))
            return fail_silent(remote, target.generation, call);
        if (channel_receive(fd, &question))
            break;
        enum isolate_service service = (enum isolate_service)message_number(&question);
        if (service == SERVICE_RETURN) {
            int32_t code = (int32_t)message_number(&question);
            if (opened)
                *opened = message_number(&question);
            return code;
        }
        isolate_serve(host_of(remote), call, service, &question, &answer);
        alive = channel_send(fd, &answer) == 0;
    }
    return fail_crashed(remote, target.generation, call);
}

/* ---- Processes and instances that are there ---------------------------------------------------------------------- */

static int read_hello(struct remote *remote, struct message *hello, memories_error **error)
{
    if (channel_receive(remote->process.control, hello) == 0)
        return 0;
    plugin_process_bury(&remote->process);
    return error_set(error, MEMORIES_FAILED,
                     "the process of the isolated plugin %s exited while the plugin was being loaded: "
                     "%s",
                     remote->plugin->path, remote->process.ending ? remote->process.ending : "the cause is unknown");
}

/* Starts a new process after one that has ended. What it says about the plugin is known already. */
static int restart(struct remote *remote, memories_error **error)
{
    AUTO_MESSAGE struct message hello = { 0 };
    remote->initialised = false;
    int failed = FIRST_FAILURE(plugin_process_start(&remote->process, remote->plugin->path, error),
                               read_hello(remote, &hello, error));
    if (!failed && message_number(&hello) != LOAD_OK) {
        const char *message = message_text(&hello);
        failed = error_set(error, MEMORIES_FAILED, "the plugin can't be loaded again: %s", message ? message : "");
        plugin_process_bury(&remote->process);
    }
    return failed;
}

/* Calls init in a new process. During that, the plugin uses the services of the call that needs it. */
static int32_t initialise(struct remote *remote, struct target process, struct memories_call *call)
{
    struct invocation invocation = slot_invocation(remote->plugin, "init");
    return invocation.slot.init ? carry(remote, &invocation, process, call, NULL) : MEMORIES_OK;
}

static int32_t ensure_started(struct remote *remote, bool is_init, struct memories_call *call, struct target *process)
{
    AUTO_ERROR memories_error *error = NULL;
    pthread_mutex_lock(&remote->lock);
    plugin_process_forget_inherited(&remote->process);
    int failed = remote->process.pid ? 0 : restart(remote, &error);
    bool needs_init = !failed && !remote->initialised && !is_init;
    *process = (struct target){ .generation = remote->process.generation };
    pthread_mutex_unlock(&remote->lock);
    if (failed)
        return fail_with(remote, call, error);
    int32_t code = needs_init ? initialise(remote, *process, call) : MEMORIES_OK;
    LOCK_SCOPE(&remote->lock);
    if (!code && remote->process.generation == process->generation)
        remote->initialised = true;
    return code;
}

/* *target: the process, and afterwards the instance in it. */
static int32_t ensure_instance(struct remote *remote, struct remote_instance *instance, struct memories_call *call,
                               struct target *target)
{
    if (instance->target.generation != target->generation) {
        struct invocation open = { .shape = INVOCATION_OPEN, .slot_name = "open", .request = instance->request };
        int32_t code = carry(remote, &open, *target, call, &target->instance);
        if (code)
            return code;
        instance->target = *target;
    }
    *target = instance->target;
    return MEMORIES_OK;
}

/* Makes sure that there is a process in which the plugin is initialised and the instance (NULL: none) is open. */
static int32_t ensure(struct remote *remote, const struct invocation *invocation, struct memories_call *call,
                      struct target *target)
{
    LOCK_SCOPE(&remote->start_lock);
    int32_t code = ensure_started(remote, invocation->shape == INVOCATION_INIT, call, target);
    if (!code && invocation->instance)
        code = ensure_instance(remote, invocation->instance, call, target);
    return code;
}

static int32_t open_remote(struct remote *remote, const struct invocation *invocation, struct target process,
                           struct memories_call *call)
{
    AUTO_FREE struct remote_instance *instance = calloc(1, sizeof *instance);
    if (!instance || !(instance->request = strdup(invocation->request)))
        return MEMORIES_NO_MEMORY;
    instance->target = process;
    int32_t code = carry(remote, invocation, process, call, &instance->target.instance);
    if (code)
        free(instance->request);
    else
        *invocation->opened = STEAL(instance);
    return code;
}

/* If the instance's process has ended, there is nothing to close. */
static int32_t close_remote(struct remote *remote, const struct invocation *invocation, struct memories_call *call)
{
    struct remote_instance *instance = invocation->instance;
    pthread_mutex_lock(&remote->lock);
    bool there = remote->process.pid && instance->target.generation == remote->process.generation;
    pthread_mutex_unlock(&remote->lock);
    if (there)
        carry(remote, invocation, instance->target, call, NULL);
    free(instance->request);
    free(instance);
    return MEMORIES_OK;
}

static int32_t remote_call(struct decorator *decorator, const struct invocation *invocation, struct memories_call *call)
{
    struct remote *remote = (struct remote *)decorator;
    struct target target;
    if (invocation->shape == INVOCATION_CLOSE)
        return close_remote(remote, invocation, call);
    if (invocation->shape == INVOCATION_INIT)
        remote->host = invocation->host;
    int32_t code = ensure(remote, invocation, call, &target);
    if (code)
        return code;
    if (invocation->shape == INVOCATION_OPEN)
        return open_remote(remote, invocation, target, call);
    return carry(remote, invocation, target, call, NULL);
}

/* ---- Loading ----------------------------------------------------------------------------------------------------- */

/* Stands for a slot that the plugin has in the other process. It is never called, because calls go through the
 * decorator. */
static void in_another_process(void)
{
    abort();
}

static int take_plugin(struct plugin *plugin, struct message *hello, memories_error **error)
{
    memset(&plugin->ops, 0, sizeof plugin->ops);
    plugin->kind = (uint32_t)message_number(hello);
    plugin->abi_major = (uint32_t)message_number(hello);
    plugin->abi_minor = (uint32_t)message_number(hello);
    plugin->abi_minor_needed = (uint32_t)message_number(hello);
    plugin->thread_model = (uint32_t)message_number(hello);
    if (!text_keep(&plugin->name, message_text(hello)) || !text_keep(&plugin->version, message_text(hello)) ||
        !text_keep(&plugin->licence, message_text(hello)) || !text_keep(&plugin->homepage, message_text(hello)))
        return error_no_memory(error);
    void (*filled)(void) = in_another_process;
    for (size_t i = 0; i < loader_slot_count; i++)
        if (message_number(hello))
            memcpy((char *)&plugin->ops + loader_slots[i].offset, &filled, sizeof filled);
    if (hello->failed || !plugin->name || !plugin->version || !plugin->licence)
        return error_set(error, MEMORIES_INTERNAL,
                         "the process of the isolated plugin did not report the plugin's name, version and licence");
    return 0;
}

static enum load_failure read_plugin(struct remote *remote, struct plugin *plugin, memories_error **error)
{
    AUTO_MESSAGE struct message hello = { 0 };
    if (read_hello(remote, &hello, error))
        return LOAD_LINK;
    enum load_failure failure = (enum load_failure)message_number(&hello);
    if (!failure)
        return take_plugin(plugin, &hello, error) ? LOAD_LINK : LOAD_OK;
    const char *message = message_text(&hello), *hint = message_text(&hello);
    const char *traceback = message_text(&hello);
    plugin_process_bury(&remote->process);
    refuse(failure, plugin->path, hint, error, "%s", message ? message : "it can't be loaded");
    if (traceback)
        error_output(error, "%s", traceback);
    return failure;
}

enum load_failure isolate_start(struct plugin *plugin, struct decorator **innermost, memories_error **error)
{
    struct remote *remote = malloc(sizeof *remote);
    if (!remote) {
        error_no_memory(error);
        return LOAD_LINK;
    }
    *remote = (struct remote){ .decorator.call = remote_call,
                               .plugin = plugin,
                               .start_lock = PTHREAD_MUTEX_INITIALIZER,
                               .lock = PTHREAD_MUTEX_INITIALIZER };
    enum load_failure failure = plugin_process_start(&remote->process, remote->plugin->path, error)
                                    ? LOAD_LINK
                                    : read_plugin(remote, plugin, error);
    if (!failure) {
        *innermost = &remote->decorator;
        return LOAD_OK;
    }
    if (remote->process.pid)
        plugin_process_bury(&remote->process);
    free(remote->process.ending);
    free(remote);
    return failure;
}

/* ---- Who uses it ------------------------------------------------------------------------------------------------- */

/* NULL if the plugin runs in this process. */
static struct remote *remote_of(const struct plugin *plugin)
{
    struct decorator *decorator = plugin->decorator;
    while (decorator && decorator->inner)
        decorator = decorator->inner;
    return decorator && decorator->call == remote_call ? (struct remote *)decorator : NULL;
}

void isolate_begin_use(const struct plugin *plugin)
{
    struct remote *remote = remote_of(plugin);
    if (!remote)
        return;
    LOCK_SCOPE(&remote->lock);
    remote->users++;
}

void isolate_end_use(const struct plugin *plugin)
{
    struct remote *remote = remote_of(plugin);
    if (!remote)
        return;
    LOCK_SCOPE(&remote->lock);
    plugin_process_forget_inherited(&remote->process);
    if (!--remote->users && remote->process.pid)
        plugin_process_end(&remote->process);
}

void isolate_end_unused(const struct plugin *plugin)
{
    isolate_begin_use(plugin);
    isolate_end_use(plugin);
}
