/* enter.c - the slot `enter`: memories-node runs a program beside a node's services, or restarts one of them */
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/providers/local/local.h"
#include "plugins/providers/local/node/service.h"
#include "plugins/providers/local/program.h"
#include "sdk/kit/machine/setup.h"
#include "sdk/kit/plugin.h"

/* Enters the machine of a node. The machine's systemd is the only child of the program that boots it. A signal ends
 * only nsenter; setpriv makes the kernel tell the program in the machine. */
#define INTO_MACHINE                                                                           \
    "boots=$(pgrep -o -x systemd-nspawn) && first=$(pgrep -o -P \"$boots\") || "               \
    "{ echo 'memories: the machine does not run' >&2; exit 127; }; "                           \
    "exec nsenter --all --target \"$first\" -- env -i TERM=\"$TERM\" HOME=/root LANG=C.UTF-8 " \
    "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "                       \
    "setpriv --pdeathsig HUP sh -c 'cd /var/lib/memories && exec \"$@\"' sh \"$@\""

/* A machine's services are its systemd's. */
static int add_machine_words(struct memories_call *call, json_object *words, const char *directory,
                             json_object *request)
{
    return json_add_string(words, "--enter") || json_add_string(words, directory) || json_add_string(words, "sh") ||
           json_add_string(words, "-c") || json_add_string(words, INTO_MACHINE) || json_add_string(words, "sh") ||
           setup_enter(call, &layout_default, request, words);
}

static int add_words(json_object *words, const char *directory, json_object *request)
{
    const char *restarted = json_get_string(request, "restart"), *service = json_get_string(request, "service");
    if (restarted)
        return json_add_string(words, "--restart") || json_add_string(words, directory) ||
               json_add_string(words, restarted);
    return json_add_string(words, service ? "--enter-service" : "--enter") || json_add_string(words, directory) ||
           (service && json_add_string(words, service)) || json_add_all(words, json_get_array(request, "command"));
}

int32_t local_enter(void *instance, struct memories_call *call, const char *request)
{
    AUTO_JSON json_object *document = plugin_parse(call, request, "request of enter");
    if (!document)
        return MEMORIES_INTERNAL;
    json_object *resource = json_get_object(document, "resource"), *command = json_get_array(document, "command");
    const char *key = json_get_string(resource, "key"), *node = local_node_of_key(key);
    const char *restarted = json_get_string(document, "restart");
    if (!node || (!restarted && !json_count(command)))
        return plugin_fail(call, MEMORIES_INVALID, key, NULL,
                           "the request to run a command on a node (`enter`) lacks a node or a command");
    struct problem problem = { 0 };
    AUTO_FREE char *program = local_supervisor(&problem);
    if (!program)
        return problem_fail(call, &problem);
    AUTO_FREE char *directory = local_node_directory(instance, node);
    AUTO_JSON json_object *result = json_object_new_object();
    json_object *words = json_set_new_array(result, "command");
    bool is_machine = local_is_machine(json_get_string(json_get_object(resource, "outputs"), "isolation"));
    int failed =
        !directory || json_add_string(words, program) ||
        json_set_int(json_set_new_object(result, "failures"), "exit_code", NODE_NOT_REACHED) ||
        (is_machine ? add_machine_words(call, words, directory, document) : add_words(words, directory, document));
    return plugin_result(call, failed ? NULL : STEAL(result));
}
