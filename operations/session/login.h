/* login.h - asks the provider for the way into a node (slot `enter`) */
#ifndef OPERATIONS_SESSION_LOGIN_H
#define OPERATIONS_SESSION_LOGIN_H

#include "core/loader/run.h"
#include "operations/session/session.h"

/* See "Enter" in docs/sdk/documents.md. */
struct login_request {
    json_object *node, *words;
    const char *service, *restart;
    bool has_terminal, is_unattended, is_new_machine, is_optional;
};

/* Safe from any thread. The caller has to call login_close in any case. */
int login_ask(struct login *login, struct session *session, const struct login_request *asked, memories_error **error);
/* Whether logins use the deployment's own key (operations/pki/login_key.h), which may be yet to be made. */
bool login_has_own_key(const struct session *session);
/* The log_in of a call_environment. */
int login_for_topology(struct session *session, json_object *node, json_object *planned,
                       const struct memories_command *command, struct login *login, memories_error **error);
/* The tunnel_command_fn of a session, which is the user_data. */
json_object *login_for_tunnel(json_object *node, json_object *words, void *user_data, memories_error **error);
/* Adds a command's words. is_shipped: its variables may be in a shipment. 0 or non-zero. */
int login_add_words(json_object *words, bool is_shipped, const char *const *command);
/* Whether this session works on the deployment, and the node is so new that its host key can't be known yet. */
bool login_is_new_machine(const struct session *session, json_object *node);

/* The command with which a forwarder runs the relay on a node. New reference. */
json_object *login_for_forwarder(struct session *session, json_object *node, memories_error **error);

/* Clears command.has_wanted_login. */
void login_forget_attempts(struct session *session);

#endif
