/* login.h - runs scripts on hosts, side by side, over one shared connection for each */
#ifndef MEMORIES_SSH_LOGIN_H
#define MEMORIES_SSH_LOGIN_H

#include "provider.h"

#define LOGIN_CHANGE_TIMEOUT_MS 840000 /* a script may wait ten minutes for dpkg, or for the host's lock */

#define SSH_FAILED 255 /* the exit code for ssh's own failures */

#define LOGIN_RENTED_ADVICE \
    "check the machine in the hosting provider's console, or replace its node with memories heal"

struct login {
    const char *ssh;           /* the destination; NULL: this one is left out */
    const char *script;        /* for root's sh */
    uint32_t timeout_ms;       /* 0: a minute */
    uint32_t max_output_bytes; /* 0: 1 MiB */
    const struct memories_command_result *result;
};

/* After 0 each login has its result. A function that returns a code has reported its error. */
int32_t login_run(struct memories_call *call, struct provider *provider, struct login *logins, size_t count);

/* Why the script has not reached its end, fit for a terminal. */
const char *login_problem(struct memories_call *call, const struct login *login);
/* The same as a code: TRANSIENT if the host is silent or the connection was cut, DENIED, or FAILED. */
int32_t login_code(const struct login *login);

/* Gives a destination further arguments for ssh, which take precedence over the user's configuration. `options` is
 * an array of strings. Non-zero: no memory. */
int login_set_options(struct memories_call *call, struct provider *provider, const char *ssh, json_object *options);

/* Asks ssh, once for each instance, how it is configured for these destinations. It connects to nothing. */
int32_t login_configure(struct memories_call *call, struct provider *provider, const struct login *logins,
                        size_t count);
/* After that: an option's value, by its name in lower case; NULL if it has none. */
const char *login_setting(struct memories_call *call, struct provider *provider, const char *ssh, const char *name);
/* After that: whether ssh connects by itself, without a jump host or a command. */
bool login_is_direct(struct memories_call *call, struct provider *provider, const char *ssh);
/* After that: the way in, for the kit. A background login takes no session of the connection that commands share. */
struct ssh_login login_way(struct memories_call *call, struct provider *provider, const char *ssh, bool is_background);

/* ssh takes no IPv6 address in a URI: ssh://USER@[ADDRESS]:PORT becomes USER@ADDRESS, and an option or NULL. */
const char *login_destination(struct memories_call *call, const char *ssh, const char **port_option);

#endif
