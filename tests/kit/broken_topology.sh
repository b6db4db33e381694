#!/bin/sh
# broken_topology.sh - each of these defects of a topology is found by memories-plugin check, in the right case
. "$srcdir/tests/kit/broken.sh"
template topology
t=topology.c

broken load 'the plugin lacks operations that every topology must have: plan' $t 's/^    \.plan = plan,$//'
broken versions 'plan: the plugin accepted a request in format version 2' $t \
    's/^    MEMORIES_KIT_AUTO_SPEC/    json_object *any = json_tokener_parse(request); memories_kit_json_set_int(any, "version", 1); request = memories_kit_plugin_json_text(call, any);\n&/'
broken plan 'nodes' $t '/^static int32_t plan/,/^}/s/i < NODES/i < 0/'
broken plan 'two nodes are called primary' $t \
    's/add_node(&spec, roles\[i\]/add_node(\&spec, roles[0]/'
broken plan 'which does not exist' $t \
    's/^    return memories_kit_spec_finish/    memories_kit_json_set_string(memories_kit_json_at(spec.nodes, 0), "subnet", "elsewhere");\n&/'
broken plan 'field .topology. is "other"' $t \
    's/request, "broken"/request, "other"/'
broken plan '%z' $t \
    's/"infinity"/"%z"/'
broken plan 'expected\|restart' $t 's/"restart", "always"/"restart", "sometimes"/'
broken pure 'the same request got a different result the second time' $t \
    '/^static int32_t plan/,/^}/s/^    return memories_kit_spec_finish/    static int n; memories_kit_json_set_int(spec.document, "n", n++);\n&/'
broken pure 'a different result after another request' $t \
    '/^static int32_t plan/,/^}/s/^    return memories_kit_spec_finish/    static char last[99]; memories_kit_json_set_string(spec.document, "last", last); snprintf(last, 99, "%s", spec.deployment);\n&/'
broken pure 'a different result at another time' $t \
    '/^static int32_t plan/,/^}/s/^    return memories_kit_spec_finish/    memories_kit_json_set_string(spec.document, "home", getenv("HOME"));\n&/'
broken pure 'the plugin called socket' $t 's/#include <stdio.h>/&\n#include <sys\/socket.h>/' \
    '/^static int32_t plan/,/^}/s/^    return memories_kit_spec_finish/    socket(AF_INET, SOCK_STREAM, 0);\n&/'
broken converge 'result has no boolean field .done.' $t \
    's/memories_kit_json_set_bool(answer, "done", [a-z]*)/0/'
broken converge 'result has .done. set to false, but has no .message.' $t 's/failed |= memories_kit_json_set_string(answer, "message", message);//'
broken converge 'signal 11' $t \
    's/members\[i\].problem = problem_of.*/&\n        if (members[i].address[0]) members[i].problem = NULL;/'
broken status 'reports the invalid status "fine"' $t 's/working == NODES ? "running"/working == NODES ? "fine"/'
broken status 'wrongly reports the status "running"' $t \
    '/^static const char \*judge(/,/^}/s/return "stopped";/return "running";/'
broken status 'is called "nobody", which is not the name of a node' $t '/^static int add_member(/,/^}/s/"name", member->name/"name", "nobody"/'
broken status 'the reported status omits node' $t '/^static int32_t status(/,/^}/s/i < NODES/i + 1 < NODES/'
broken status 'has no array .members.' $t '/^static int32_t status(/,/^}/s/memories_kit_json_set_new_array(result, "members")/memories_kit_json_set_new_array(result, "people")/'
broken http 'makes the plugin fail permanently' $t 's/return health ? ask(call, health, members) : MEMORIES_OK;/return ask(call, health, members);/' \
    '/^static int32_t ask(/,/^}/s/asked\[i\]->problem = .*/return memories_kit_plugin_fail(call, MEMORIES_FAILED, NULL, NULL, "a node does not answer");/'
broken http 'status: an invalid or missing response from a node makes the plugin fail' $t 's/return health ? ask(call, health, members) : MEMORIES_OK;/return ask(call, health, members);/' \
    '/^static int32_t ask(/,/^}/s/asked\[i\]->problem = .*/return memories_kit_plugin_fail(call, MEMORIES_TRANSIENT, NULL, NULL, "a node does not answer");/'
broken http 'signal 11' $t 's/return health ? ask(call, health, members) : MEMORIES_OK;/return ask(call, health, members);/' \
    '/^static int32_t ask(/,/^}/s/memories_kit_http_problem(call, responses\[i\])/strdup(responses[i]->error)/'
broken borrowed 'the plugin used the request after the slot had returned' $t \
    '/^static int32_t plan/,/^}/s/^    MEMORIES_KIT_AUTO_SPEC/    static const char *kept; if (kept \&\& *kept == 9) return 0; kept = request;\n&/'
broken borrowed 'the plugin used an HTTP response from host->http' $t \
    's/return health ? ask(call, health, members) : MEMORIES_OK;/return ask(call, health, members);/' \
    '/^static int32_t ask(/,/^}/s/^    return code;/    static const char *kept; if (kept \&\& *kept == 9) return 0; if (count \&\& !code) kept = responses[0]->body;\n&/'
broken no-memory 'converge: the plugin crashed: signal 11' $t \
    's/return health ? ask(call, health, members) : MEMORIES_OK;/((char *)memories_kit_plugin_host->allocate(call, 9))[0] = 1; return MEMORIES_OK;/'
broken cancel 'when cancelled, the plugin failed with' $t \
    '/^static int32_t converge(/,/^}/s/^    struct member/    if (memories_kit_plugin_host->cancelled(call)) return memories_kit_plugin_fail(call, MEMORIES_TRANSIENT, NULL, NULL, "later");\n&/'
broken threads 'while other threads made other requests' $t \
    's/return memories_kit_spec_finish(&spec)/return give(call, spec.document)/' \
    's/^#include <memories\/kit.h>/&\nstatic int32_t give(struct memories_call *call, json_object *result) { static char shared[65536]; strcpy(shared, json_object_to_json_string(result)); memories_kit_plugin_allocate(call, 1); return memories_kit_plugin_host->result(call, shared); }/'

echo "$found defects were found"
