/*
 * memories/kit/ssh.h - reaches a node by the system's ssh, with the user's configuration, keys and known hosts
 *
 * See memories-kit-machine(3).
 */
#ifndef MEMORIES_KIT_SSH_H
#define MEMORIES_KIT_SSH_H

#include <json-c/json.h>
#include <stdbool.h>
#include <stdint.h>

#include <memories/kit/names.h>

MEMORIES_BEGIN_DECLS

/* It grows: fill it with designated initializers. */
struct memories_kit_ssh_login {
    const char *destination;    /* as ssh takes it: an address, USER@HOST, a name of its configuration */
    const char *user;           /* NULL: as the destination or the configuration says */
    const char *const *options; /* further arguments of ssh, the last one NULL; or NULL */
    const char *host_key_alias; /* the name of the host key in known_hosts, where addresses are reused; or NULL */
    bool is_preexisting;        /* the provider has not created the machine, so its host key is never accepted as new */
    bool may_be_root;           /* `sudo -n` is left out if the login turns out to be root's */
    const char *layout;         /* as in struct memories_kit_linux_node */
    const char *control_path;   /* the socket of the connection that `options` share, without tokens; or NULL */
};

/* Answers the parsed request of the slot `enter`: sets the call's result, or reports the error. */
int32_t memories_kit_ssh_enter(struct memories_call *call, json_object *request,
                               const struct memories_kit_ssh_login *login);
/* The same for the slot `tunnel`. The command runs as the login's user, and needs no forwarding of sshd. */
int32_t memories_kit_ssh_tunnel(struct memories_call *call, json_object *request,
                                const struct memories_kit_ssh_login *login);

/* The words, for host->run, of a command that has root's `sh` on the machine run its standard input, and that asks no
 * questions. They are in the call's memory. NULL: no memory. */
const char *const *memories_kit_ssh_root_shell(struct memories_call *call, const struct memories_kit_ssh_login *login);

#ifndef MEMORIES_KIT_NO_SHORT_NAMES
MEMORIES_KIT_SHORT_NAME(ssh_enter);
MEMORIES_KIT_SHORT_NAME(ssh_tunnel);
MEMORIES_KIT_SHORT_NAME(ssh_root_shell);
#endif

MEMORIES_END_DECLS

#endif
