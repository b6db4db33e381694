/* gateway.c - starts HAProxy, starts it again, and stops it; see gateway.h */
#include "common/service/gateway/gateway.h"

#include <errno.h>
#include <stdio.h>

#include "common/base/cleanup.h"
#include "common/service/gateway/configuration.h"

struct gateway {
    struct gateway_settings settings;
    struct messages messages;
    struct refuser *refuser, *head_refuser;
    struct buffer head_refusal;
    struct haproxy haproxy;
    unsigned short_lives;
};

static int launch(struct gateway *gateway, struct problem *problem)
{
    const struct gateway_settings *settings = &gateway->settings;
    int inherited[] = { [FILES_INHERITED_MAX] = settings->listener, settings->proxy_listener };
    gateway->haproxy = (struct haproxy){ .program = settings->program,
                                         .directory = settings->directory,
                                         .messages = gateway->messages.to };
    bool has_failed = files_prepare(settings, inherited, problem) ||
                      haproxy_start(&gateway->haproxy, inherited, ARRAY_COUNT(inherited), problem);
    for (size_t i = 0; i < FILES_INHERITED_MAX; i++)
        cleanup_fd(&inherited[i]);
    return has_failed ? problem->status : 0;
}

static int start_refusers(struct gateway *gateway, struct problem *problem)
{
    const char *directory = gateway->settings.directory;
    policy_write_head_refusal(&gateway->head_refusal);
    if (gateway->head_refusal.failed)
        return problem_no_memory(problem);
    if (refuser_start(directory, REFUSER_SOCKET, NULL, &gateway->refuser, problem))
        return problem->status;
    return refuser_start(directory, HEAD_REFUSER_SOCKET, &gateway->head_refusal, &gateway->head_refuser, problem);
}

int gateway_start(const struct gateway_settings *settings, struct gateway **started, struct problem *problem)
{
    struct gateway *gateway = calloc(1, sizeof *gateway);
    if (!gateway)
        return problem_no_memory(problem);
    gateway->settings = *settings;
    if (messages_open(&gateway->messages, messages_pass_on, problem) || start_refusers(gateway, problem) ||
        launch(gateway, problem)) {
        gateway_stop(gateway);
        return problem->status;
    }
    *started = gateway;
    return 0;
}

/* The port stays open in this process, so new clients wait meanwhile and are not refused. */
int gateway_supervise(struct gateway *gateway, struct problem *problem)
{
    if (!haproxy_has_ended(&gateway->haproxy, problem))
        return 0;
    if (haproxy_count_end(&gateway->haproxy, &gateway->short_lives, problem))
        return problem->status;
    fprintf(stderr, "%s: restarting the gateway: %s\n", program_invocation_short_name, problem->message);
    return launch(gateway, problem);
}

void gateway_stop(struct gateway *gateway)
{
    if (!gateway)
        return;
    if (gateway->haproxy.pid)
        gateway->messages.are_dropped = true;
    haproxy_stop(&gateway->haproxy);
    refuser_stop(gateway->refuser);
    refuser_stop(gateway->head_refuser);
    buffer_clear(&gateway->head_refusal);
    messages_close(&gateway->messages);
    free(gateway);
}
