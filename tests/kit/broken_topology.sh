#!/bin/sh
# broken_topology.sh - each of these defects of a topology is found by memories-plugin check, in the right case
. "$srcdir/tests/kit/broken.sh"
template topology
t=topology.c

broken load 'it lacks operations that every topology must have: plan' $t 's/^    \.plan = plan,$//'
broken versions 'plan: it took a request of version 2' $t \
    's/^    MEMORIES_KIT_AUTO_SPEC/    json_object *any = json_tokener_parse(request); memories_kit_json_set_int(any, "version", 1); request = memories_kit_plugin_json_text(call, any);\n&/'
broken plan 'nodes' $t '/^static int32_t plan/,/^}/s/i < NODES/i < 0/'
broken plan 'two nodes are called primary' $t \
    's/add_node(&spec, roles\[i\]/add_node(\&spec, roles[0]/'
broken plan 'which is not there' $t \
    's/^    return memories_kit_spec_finish/    memories_kit_json_set_string(memories_kit_json_at(spec.nodes, 0), "subnet", "elsewhere");\n&/'
broken plan 'is of the topology "other"' $t \
    's/request, "broken"/request, "other"/'
broken plan '%z' $t \
    's/"infinity"/"%z"/'
broken plan 'expected\|restart' $t 's/"restart", "always"/"restart", "sometimes"/'
broken pure 'the same request got another answer the second time' $t \
    '/^static int32_t plan/,/^}/s/^    return memories_kit_spec_finish/    static int n; memories_kit_json_set_int(spec.document, "n", n++);\n&/'
broken pure 'another answer after another request' $t \
    '/^static int32_t plan/,/^}/s/^    return memories_kit_spec_finish/    static char last[99]; memories_kit_json_set_string(spec.document, "last", last); snprintf(last, 99, "%s", spec.deployment);\n&/'
broken pure 'another answer at another time' $t \
    '/^static int32_t plan/,/^}/s/^    return memories_kit_spec_finish/    memories_kit_json_set_string(spec.document, "home", getenv("HOME"));\n&/'
broken pure 'it called socket' $t 's/#include <stdio.h>/&\n#include <sys\/socket.h>/' \
    '/^static int32_t plan/,/^}/s/^    return memories_kit_spec_finish/    socket(AF_INET, SOCK_STREAM, 0);\n&/'
broken converge 'its result has no boolean .done.' $t \
    's/memories_kit_json_set_bool(answer, "done", [a-z]*)/0/'
broken converge 'it is not done and has no message' $t 's/failed |= memories_kit_json_set_string(answer, "message", message);//'
broken converge 'signal 11' $t \
    's/members\[i\].problem = problem_of.*/&\n        if (members[i].address[0]) members[i].problem = NULL;/'
broken status 'its status is "fine"' $t 's/working == NODES ? "running"/working == NODES ? "fine"/'
broken status 'its status is "running"' $t \
    '/^static const char \*judge(/,/^}/s/return "stopped";/return "running";/'
broken status 'is called "nobody", like no node' $t '/^static int add_member(/,/^}/s/"name", member->name/"name", "nobody"/'
broken status 'it doesn.t tell of node' $t '/^static int32_t status(/,/^}/s/i < NODES/i + 1 < NODES/'
broken status 'has no array .members.' $t '/^static int32_t status(/,/^}/s/memories_kit_json_set_new_array(result, "members")/memories_kit_json_set_new_array(result, "people")/'
broken http 'makes it fail for good' $t 's/return health ? ask(call, health, members) : MEMORIES_OK;/return ask(call, health, members);/' \
    '/^static int32_t ask(/,/^}/s/asked\[i\]->problem = .*/return memories_kit_plugin_fail(call, MEMORIES_FAILED, NULL, NULL, "a node does not answer");/'
broken http 'status: a node that answers strangely or not at all makes it fail' $t 's/return health ? ask(call, health, members) : MEMORIES_OK;/return ask(call, health, members);/' \
    '/^static int32_t ask(/,/^}/s/asked\[i\]->problem = .*/return memories_kit_plugin_fail(call, MEMORIES_TRANSIENT, NULL, NULL, "a node does not answer");/'
broken http 'signal 11' $t 's/return health ? ask(call, health, members) : MEMORIES_OK;/return ask(call, health, members);/' \
    '/^static int32_t ask(/,/^}/s/memories_kit_http_problem(call, responses\[i\])/strdup(responses[i]->error)/'
broken borrowed 'it used the request after the slot had returned' $t \
    '/^static int32_t plan/,/^}/s/^    MEMORIES_KIT_AUTO_SPEC/    static const char *kept; if (kept \&\& *kept == 9) return 0; kept = request;\n&/'
broken borrowed 'it used an HTTP response that host->http had given' $t \
    's/return health ? ask(call, health, members) : MEMORIES_OK;/return ask(call, health, members);/' \
    '/^static int32_t ask(/,/^}/s/^    return code;/    static const char *kept; if (kept \&\& *kept == 9) return 0; if (count \&\& !code) kept = responses[0]->body;\n&/'
broken no-memory 'converge: it crashed: signal 11' $t \
    's/return health ? ask(call, health, members) : MEMORIES_OK;/((char *)memories_kit_plugin_host->allocate(call, 9))[0] = 1; return MEMORIES_OK;/'
broken cancel 'asked to stop, it failed with' $t \
    '/^static int32_t converge(/,/^}/s/^    struct member/    if (memories_kit_plugin_host->cancelled(call)) return memories_kit_plugin_fail(call, MEMORIES_TRANSIENT, NULL, NULL, "later");\n&/'
broken threads 'while other threads asked other things' $t \
    's/return memories_kit_spec_finish(&spec)/return give(call, spec.document)/' \
    's/^#include <memories\/kit.h>/&\nstatic int32_t give(struct memories_call *call, json_object *result) { static char shared[65536]; strcpy(shared, json_object_to_json_string(result)); memories_kit_plugin_allocate(call, 1); return memories_kit_plugin_host->result(call, shared); }/'

echo "$found defects were found"
