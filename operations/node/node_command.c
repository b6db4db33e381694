/* node_command.c - a command that this machine runs on a node, see node_command.h */
#include "operations/node/node_command.h"

#include <string.h>

#include "common/base/buffer.h"
#include "common/base/child.h"
#include "core/base/error.h"
#include "operations/session/cancel.h"
#include "operations/session/filter.h"

#define OUTPUT_BYTES_MAX (1u << 20)

static int keep_output(const char *bytes, size_t count, void *user_data)
{
    struct buffer *output = user_data;
    for (size_t i = 0; i < count && output->length < OUTPUT_BYTES_MAX; i++)
        if (bytes[i])
            buffer_add_bytes(output, bytes + i, 1);
    return 0;
}

int node_command_explain(struct session *session, const struct node_command *command, const struct login *login,
                         struct child_result *result, memories_error **error)
{
    const char *name = command->node ? command->node : "the node";
    bool is_silent = result->end == CHILD_LATE && command->output && !command->output->length;
    bool has_come = !login_has_failed(login, result) && !is_silent;
    int code = has_come ? MEMORIES_FAILED : MEMORIES_TRANSIENT;
    if (result->end == CHILD_WELL)
        return 0;
    if (result->end == CHILD_STOPPED)
        return session_cancelled(session, error);
    if (has_come)
        error_set(error, code, "%s of %s can't %s", name, session->id, command->doing);
    else
        error_set(error, code, "memories can't log in to %s of %s", name, session->id);
    error_output(error, "%s", filter_text(session, result->words));
    if (has_come || !error || !*error)
        return code;

    (*error)->is_login_denied = login->denied && strstr(result->words, login->denied);
    (*error)->is_node_untrusted = login->untrusted && strstr(result->words, login->untrusted);

    /* A cloud's firewall drops packets, so any response rules it out. */
    bool has_responded = (*error)->is_login_denied || (*error)->is_node_untrusted || session->admission.is_let_in ||
                         strcasestr(result->words, "connection refused");
    bool may_be_blocked = !has_responded && login->hint && session->admission.blocks && login_has_own_key(session);
    AUTO_FREE char *with_firewall = may_be_blocked ? admission_describe(&session->admission, login->hint) : NULL;
    const char *advice = with_firewall ? with_firewall : login->hint;
    error_hint(error, "%s%stest the login with: memories exec %s --node %s -- true", advice ? advice : "",
               advice ? ": " : "", session->id, name);
    return code;
}

int node_command_run(struct session *session, const struct node_command *command, memories_error **error)
{
    AUTO_LOGIN struct login login = { 0 };
    int failed = command->is_here ? 0 : login_open(&login, session, command, error);
    if (failed)
        return failed;
    const struct child child = { .arguments = command->is_here ? command->words : login.arguments,
                                 .has_own_environment = command->is_here && !command->needs_credentials,
                                 .input = command->file,
                                 .on_output = command->output ? keep_output : command->on_output,
                                 .user_data = command->output ? command->output : command->user_data,
                                 .cancel = &session->context->cancel,
                                 .timeout_ms = command->timeout_ms };
    struct child_result result;
    failed = child_run(&child, &result);
    return failed ? error_set_errno(error, failed, "can't run %s", child.arguments[0])
                  : node_command_explain(session, command, &login, &result, error);
}
