/* ssh.c - the answer of the slot `enter` for nodes that the system's ssh reaches, see ssh.h */
#include "plugins/common/ssh.h"

#include "common/base/cleanup.h"
#include "common/base/json.h"

/* ssh would ask for a password or for a machine's key, or wait for ever when the machine is gone. */
static int add_answers(json_object *words, json_object *request)
{
    int failed = 0;
    if (json_get_bool(request, "unattended", false))
        failed |= json_add_string(words, "-o") | json_add_string(words, "BatchMode=yes") |
                  json_add_string(words, "-o") | json_add_string(words, "ServerAliveInterval=20");
    if (json_get_bool(request, "new_machine", false))
        failed |= json_add_string(words, "-o") | json_add_string(words, "StrictHostKeyChecking=accept-new");
    return failed;
}

/* ssh has one exit code for all its own failures, and does not translate its messages. */
static int add_failures(json_object *result)
{
    json_object *failures = json_set_new_object(result, "failures");
    return json_set_int(failures, "exit_code", 255) | json_set_string(failures, "denied", "Permission denied (") |
           json_set_string(failures, "untrusted", "Host key verification failed") |
           json_set_string(failures, "hint", "port 22 has to be open, and ssh has to get in without a question");
}

int32_t ssh_enter(struct memories_call *call, json_object *request, const struct ssh_login *login)
{
    AUTO_JSON json_object *result = json_object_new_object();
    json_object *words = json_set_new_array(result, "command");
    int failed = json_add_string(words, "ssh") ||
                 json_add_string(words, json_get_bool(request, "terminal", false) ? "-t" : "-T") ||
                 add_answers(words, request) ||
                 (login->machine && (json_add_string(words, "-o") ||
                                     json_add_string(words, plugin_format(call, "HostKeyAlias=%s", login->machine)))) ||
                 (login->user && (json_add_string(words, "-l") || json_add_string(words, login->user))) ||
                 json_add_string(words, "--") || json_add_string(words, login->address) ||
                 json_add_string(words, login->line) || add_failures(result);
    return plugin_result(call, failed ? NULL : STEAL(result));
}
