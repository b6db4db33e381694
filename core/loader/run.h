/* run.h - the service host->run, and what it needs in order to reach a node */
#ifndef CORE_LOADER_RUN_H
#define CORE_LOADER_RUN_H

#include "common/base/child.h"
#include "core/loader/call.h"

/* The way into a node, as its provider tells it (slot `enter`). Begins with zeros. */
struct login {
    const char **arguments; /* for child.h */
    /* How a failure of the way itself shows: */
    int exit_code;                  /* 0: it can't be told from one of the command */
    const char *denied, *untrusted; /* parts of its messages, or NULL */
    const char *hint;               /* what it needs in order to work, or NULL */
    json_object *answer;            /* holds the texts */
};

void login_close(struct login *login);
#define AUTO_LOGIN __attribute__((cleanup(login_close)))
/* Whether the command did not get to the node, or has lost it. */
bool login_has_failed(const struct login *login, const struct child_result *result);

int32_t host_run(struct memories_call *call, const struct memories_command *const *commands, size_t count,
                 const struct memories_command_result **results);
/* Keeps a secret out of the words of later commands. The call's lock is held. */
void run_remember_secret(struct memories_call *call, const char *text);

#endif
