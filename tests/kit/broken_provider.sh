#!/bin/sh
# broken_provider.sh - each of these defects of a provider is found by memories-plugin check, in the right case
. "$srcdir/tests/kit/broken.sh"
template provider
p=provider.c

# Loading
broken load 'the plugin lacks operations that every provider must have: create' $p 's/^    \.create = create,$//'
broken load 'the process exited with code 3' $p 's/^    return memories_kit_plugin_host->result(call, description);/    exit(3);/'
broken load 'signal 11' $p \
    's/= memories_kit_plugin_init,/= init,/' \
    's/^#include <memories\/kit.h>/&\nstatic int32_t init(const struct memories_host *given, struct memories_call *call) { *(volatile int *)NULL = 1; return memories_kit_plugin_init(given, call); }/'
broken load 'returned -1 (failed) and didn.t report why' $p \
    's/= memories_kit_plugin_init,/= init,/' \
    's/^#include <memories\/kit.h>/&\nstatic int32_t init(const struct memories_host *given, struct memories_call *call) { if (given) return MEMORIES_FAILED; return memories_kit_plugin_init(given, call); }/'

# What it says of itself
broken metadata 'embedded in the file differs from the result of describe' $p \
    's/^    return memories_kit_plugin_host->result(call, description);/    return memories_kit_plugin_host->result(call, "{\\"version\\": 1, \\"resource_types\\": {\\"broken.x\\": {}}}");/'
broken describe 'a different description the second time' $p \
    's/^    return memories_kit_plugin_host->result(call, description);/    static int n; char text[90]; snprintf(text, 90, "{\\"version\\": 1, \\"summary\\": \\"%d\\", \\"resource_types\\": {\\"a.b\\": {}}}", n++); return memories_kit_plugin_host->result(call, text);/'
broken describe 'a regular expression\|pattern' $p 's/\\"minimum\\": 1, /\\"minimum\\": 1, \\"pattern\\": \\"(\\", /'
broken describe 'defines #/$defs/cidr, which is already defined' $p 's/\\"schema\\": {/\\"schema\\": {\\"$defs\\": {\\"cidr\\": {}}, /'
broken describe 'the core defines the configuration key network with type "object"' $p 's/\\"properties\\": {/&\\"network\\": {\\"type\\": \\"string\\"}, /'
extra_ldflags="-L$builddir/core/.libs -Wl,--no-as-needed -lmemories-core -Wl,-rpath,$builddir/core/.libs"
broken linking 'linked with libmemories-core' $p 's/^#include "cloud.h"/&\n/'
extra_ldflags=''

# Versions
broken old-core 'the plugin read past the end of the host table of the oldest core that the plugin supports' $p \
    's/= memories_kit_plugin_init,/= init,/' \
    's/^#include <memories\/kit.h>/&\nstatic int32_t init(const struct memories_host *given, struct memories_call *call) { (void)*(void *volatile const *)((const char *)given + given->size); return memories_kit_plugin_init(given, call); }/'
broken versions 'prepare: the plugin accepted a request in format version 2' $p \
    's/memories_kit_plugin_parse(call, request, "request of prepare");/json_tokener_parse(request);/'
broken versions 'with the wrong error code internal' $p \
    's/memories_kit_plugin_parse(call, request, "request of prepare");/json_tokener_parse(request); if (memories_kit_json_get_int(document, "version", 1) > 1) return memories_kit_plugin_fail(call, MEMORIES_INTERNAL, NULL, NULL, "too new");/'
broken bad-requests 'is not a plain sentence' $p \
    's/memories_kit_plugin_parse(call, request, "request of prepare");/json_tokener_parse(request); if (!memories_kit_json_get(document, "spec")) return memories_kit_plugin_fail(call, MEMORIES_INTERNAL, NULL, NULL, "there is no spec.");/'
broken bad-requests 'the plugin crashed: signal 6' $p '/^static int32_t logs/,/^}/s/memories_kit_json_count(resources)/json_object_array_length(resources)/'
broken bad-requests 'did not finish within 5 seconds' $p \
    's/if \((memories_kit_json_get_int(document, "period_s", 300) <= 0)\)/while \1;\n&/'

# Instances, prepare, lower
broken instances 'open: .*one at a time' $p 's/^static int32_t open_instance.*/static int opened_before;\n&/' \
    '/^static int32_t open_instance/,/^}/s/^    MEMORIES_KIT_AUTO_JSON json_object \*document/    if (opened_before++ == 1) return memories_kit_plugin_fail(call, MEMORIES_CONFLICT, NULL, NULL, "one at a time");\n&/'
broken instances 'open: .*no deployment' $p \
    '/^static int32_t open_instance/,/^}/s/^    struct instance \*instance/    if (!deployment) return memories_kit_plugin_fail(call, MEMORIES_INVALID, NULL, NULL, "no deployment");\n&/'
broken prepare 'node node2 got no address' $p 's/failed |= choose(chosen, name, address);/if (i == 0) &/'
broken prepare 'got the same address' $p \
    's/network.address + next++/network.address + next/'
broken prepare 'but got .* in a second call' $p \
    's/failed = earlier ?/failed = 0 ?/' \
    's/uint32_t next = FIRST_HOST;/static int n; uint32_t next = FIRST_HOST + n++;/'
broken prepare 'the plugin created 1 objects' $p \
    's/^    return choose_all(/    struct cloud_order order = { "early", instance->deployment, "early", NETWORK_TYPE, "early" };\n    cloud_create(\&order);\n&/'
broken lower 'converted node node1 to 0 resources' $p '/^static int32_t lower/,/^}/s/size_t i = 0; !failed/size_t i = 1; !failed/'
broken lower 'has the type broken.other' $p '/^static int add_network/,/^}/s/NETWORK_TYPE/"broken.other"/'
broken lower 'the key .type. is missing' $p '/^static json_object \*add_resource/,/^}/s/failed |= memories_kit_json_set_string(resource, "type", type);//'
broken lower 'contain a private key' $p '/^static int add_machine/,/^}/s/^    return failed;/    return memories_kit_json_set_string(inputs, "k", "-----BEGIN PRIVATE KEY-----");/'

broken lower 'the plugin wrote to standard output; the plugin printed: lowering' $p '/^static int32_t lower/,/^}/s/^    (void)opened;/    puts("lowering");\n&/'

# Purity
broken pure 'the same request got a different result the second time' $p \
    '/^static int add_machine/,/^}/s/^    return failed;/    static int n; return memories_kit_json_set_int(inputs, "n", n++);/'
broken pure 'a different result after another request' $p '/^static int32_t lower/,/^}/s/^    return memories_kit_plugin_result/    static char last[99]; memories_kit_json_set_string(result, "last", last); snprintf(last, 99, "%s", memories_kit_json_get_string(document, "deployment"));\n&/'
broken pure 'a different result at another time' $p 's/#include <string.h>/&\n#include <time.h>/' \
    '/^static int add_machine/,/^}/s/^    return failed;/    return memories_kit_json_set_int(inputs, "t", time(NULL) \/ 60);/'
broken pure 'a different result at another time' $p \
    '/^static int add_machine/,/^}/s/^    return failed;/    return memories_kit_json_set_string(inputs, "h", getenv("HOME"));/'
broken pure 'the plugin called openat' $p \
    '/^static int add_machine/,/^}/s/^    return failed;/    FILE *f = fopen("\/etc\/passwd", "r"); if (f) fclose(f);\n&/'
broken pure 'asked the host for the time' $p '/^static int32_t lower/,/^}/s/^    return memories_kit_plugin_result/    memories_kit_plugin_host->now_ms(call);\n&/'

# Batches
broken read-unknown 'read: .*not there' $p '/^static int32_t read_one/,/^}/s/^    return/    if (!find(work)) return fail_operation(work, MEMORIES_NOT_FOUND, NULL, "not there");\n&/'
broken read-unknown 'slot read returned 1, expected 0 or a negative code' $p '/^static int32_t each(/,/^}/s/return MEMORIES_OK/return one == read_one/'
broken create 'returned no result for operation 1' $p '/^static int32_t each(/,/^}/s/i < count/i < (one == create_one ? 1 : count)/'
broken create 'returned a result for operation 3, but the batch has only 3' $p '/^static int32_t answer(/,/^}/s/result(work->call, work->index, state/result(work->call, work->index + (state == MEMORIES_STATE_PENDING), state/'
broken create 'has the private address' $p \
    's/return create_object(work, address,/struct work w = *work; w.index = 2 - w.index; return create_object(\&w, address,/'
broken create 'unknown state 9' $p '/^static uint32_t state_of/,/^}/s/MEMORIES_STATE_PENDING/9/'
broken create 'returned invalid outputs' $p \
    's/state, outputs, CLOUD/state, json_object_new_array(), CLOUD/'
broken create 'still pending after the 1 s' $p 's/\\"timeout_s\\": 60/\\"timeout_s\\": 1/' 's/return now_ms < object->ready_ms ?/return now_ms ?/'
broken create 'has no output .address.' $p 's/failed |= memories_kit_json_set_string(outputs, "address", object->address);//'
broken create 'have the same instance_id' $p 's/failed |= memories_kit_json_set_string(outputs, "instance_id", object->id);/failed |= memories_kit_json_set_string(outputs, "instance_id", "machine");/'
broken create-again 'objects are found' cloud.c '/^struct cloud_object \*cloud_create/,/^}/s/if (known)/if (0)/'
broken create-again 'objects are found after another plugin instance repeated .create. with the same tokens' $p \
    's/^static void close_instance/static int closed;\n&/' '/^static void close_instance/,/^}/s/^    free(instance);/&\n    closed = 1;/' \
    's/\.token = operation->token/.token = memories_kit_plugin_format(work->call, "%s%s", operation->token, closed ? "x" : "")/'
broken found-again 'is absent, expected ready' $p \
    '/^static struct cloud_object \*find(/,/^}/s/^    if (id)/    if (!id) return NULL;\n&/'
broken update 'the outputs of .* changed from' $p \
    's/cloud_update(object, &order);/object->id[0] = 120;/'
broken power 'is ready, expected stopped' $p '/^static int32_t power_one/,/^}/s/work->operation->power_on != 0/true/'
broken power 'already' $p '/^static int32_t power_one/,/^}/s/^    if (object)$/    if (object \&\& object->on == (work->operation->power_on != 0)) return fail_operation(work, MEMORIES_CONFLICT, NULL, "already so");\n&/'
broken power 'after a stop and start' cloud.c '/^void cloud_switch/,/^}/s/^    machine->on = on;/&\n    if (on) machine->id[0]++;/' \
    '/^struct cloud_object \*cloud_find_id/,/^}/s/strcmp(object->id, id)/strcmp(object->id + 1, id + 1)/'
broken power 'is ready, expected stopped' $p 's/\.on = operation->power_on != 0/.on = true/'
broken power 'no resource type in its description declares .power.' $p 's/\\"power\\": true,//'
broken destroy 'not there' $p '/^static int32_t destroy_one/,/^}/s/^    if (object)/    if (!object) return fail_operation(work, MEMORIES_NOT_FOUND, NULL, "not there");\n&/'
broken destroy 'is ready, expected absent' $p '/^static int32_t destroy_one/,/^}/s/cloud_delete(object);/(void)object;/'
broken discover 'was created, but .discover. does not find it' $p \
    's/if (deployment && !memories_kit_text_equals/if (!object->address) continue; &/'
broken discover 'the plugin returned a resource of' $p \
    's/if (deployment && !memories_kit_text_equals.*/if (0)/'
broken discover 'in a request for all deployments, the plugin found 0 objects' $p \
    's/if (deployment && !memories_kit_text_equals/if (!memories_kit_text_equals/'
broken discover 'but .read. reports ready' $p '/^static int add_discovered/,/^}/s/states\[state_of(object, now_ms)\]/"pending"/'
broken discover 'reports .* without .outputs.' $p 's/failed |= memories_kit_json_set_new(resource, "outputs", outputs_of(object));//'
broken apart 'of one deployment is absent after another deployment was deleted' cloud.c '/^struct cloud_object \*cloud_find_id/,/^}/s/^    return object;/    if (!object) return NULL; for (struct cloud_object *o = objects; o; o = o->next) if (!strcmp(o->key, object->key)) object = o;\n    return object;/'

broken apart 'after another deployment without resources was deleted' $p \
    's/^    if (operation->token && \*operation->token)/    for (struct cloud_object *o = cloud_all(); o; o = o->next) if (!strcmp(o->key, operation->key)) return o;\n&/'
broken destroy 'is ready, expected absent' $p '/^static int32_t destroy_one/,/^}/s/^    if (object)/    if (object \&\& work->operation->outputs)/'

# Looking
broken metrics 'ms after .start_ms., which is outside the requested range or not a multiple' $p 's/memories_kit_json_set_int(point, "timestamp_ms", at_ms)/memories_kit_json_set_int(point, "timestamp_ms", at_ms + 1)/'
broken metrics 'cpu_utilization is 250 per cent' $p 's/strcmp(metric, "memory_usage") ? 0.0/strcmp(metric, "memory_usage") ? 250.0/'
broken metrics 'has no list metrics.disk_io' $p 's/failed = add_metric(call, memories_kit_json_set_new_array(metrics_found, metric)/if (!strcmp(metric, "disk_io")) continue;\n        &/'
broken metrics 'belongs to no node of the deployment' $p 's/failed = memories_kit_json_set_string(series, "node", memories_kit_json_get_string(resource, "node"));/failed = memories_kit_json_set_string(series, "node", "nobody");/'
broken logs 'which is not a node of the deployment' $p 's/memories_kit_plugin_host->stream(call, node, line/memories_kit_plugin_host->stream(call, "nobody", line/'
broken logs 'the request was for the logs of node node3, but the plugin sent log output for' $p '/^static int32_t logs/,/^}/s/(!wanted || !strcmp(wanted, node))/true/'
broken logs 'the reader stopped after the first chunk' $p '/^static int32_t send_log/,/^}/s/if (memories_kit_plugin_host->stream(call, node, line, strlen(line)))/for (int n = 0; n < 9; n++) if (memories_kit_plugin_host->stream(call, node, line, strlen(line)) \&\& n > 9)/'
broken logs 'did not finish within 5 seconds' $p 's/^    const char \*wanted = memories_kit_json_get_string(document, "node");/&\n    while (json_object_get_boolean(json_object_object_get(document, "follow")));/'

# What a call lends
broken borrowed 'the plugin used the request after the slot had returned' $p \
    '/^static int32_t lower/,/^}/s/^    (void)opened;/    static const char *kept; if (kept \&\& *kept) kept = request; kept = request;/'
broken borrowed 'the plugin used an operation of a batch after the slot had returned' cloud.c 's/object->key = strdup(order->key);/object->key = (char *)order->key;/' \
    's/^    free(object->key);//'
broken borrowed 'the plugin used its struct memories_call after the slot had returned' $p \
    '/^static int32_t lower/,/^}/s/^    (void)opened;/    static struct memories_call *kept; if (kept) memories_kit_plugin_host->log(kept, 6, "x"); kept = call;/'
broken borrowed 'the plugin used memory from host->allocate after the slot had returned' $p \
    '/^static int32_t lower/,/^}/s/^    (void)opened;/    static char *kept; if (kept) *kept = 1; kept = (char *)memories_kit_plugin_host->allocate(call, 9);/'

# Memory, stopping, threads
broken no-memory 'lower: the plugin crashed: signal 11' $p \
    '/^static int32_t lower/,/^}/s/^    (void)opened;/    char *text = (char *)memories_kit_plugin_host->allocate(call, 9); text[0] = 1;/'
broken no-memory 'when allocation 1 failed, the plugin failed with failed' $p \
    '/^static int32_t lower/,/^}/s/^    (void)opened;/    if (!memories_kit_plugin_host->allocate(call, 9)) return memories_kit_plugin_fail(call, MEMORIES_FAILED, NULL, NULL, "something");/'
broken no-memory 'when allocation 4 failed, the plugin returned a different result' $p \
    '/^static int32_t lower/,/^}/s/^    return memories_kit_plugin_result/    if (memories_kit_plugin_host->allocate(call, 9)) memories_kit_json_set_int(result, "whole", 1);\n&/'
broken no-memory 'create: when the host is out of memory, the plugin failed with capacity' $p \
    '/^static int32_t create_machine/,/^}/s/^    bool known/    if (!memories_kit_plugin_host->allocate(work->call, 9)) return fail_operation(work, MEMORIES_CAPACITY, NULL, "none");\n&/'
broken cancel 'when cancelled, the plugin failed with failed' $p 's/return memories_kit_plugin_fail(call, MEMORIES_CANCELLED, NULL, NULL, "stopped on request");/return memories_kit_plugin_fail(call, MEMORIES_FAILED, NULL, NULL, "stopped on request");/'
broken create 'stopped' $p 's/if (memories_kit_plugin_host->cancelled(call))/if (1)/'
broken threads 'signal 11' $p 's/^#include "cloud.h"/&\nstatic __thread const char *of_this_thread;/' \
    's/^    \*opened = instance;/&\n    of_this_thread = "set";/' '/^static int32_t lower/,/^}/s/^    (void)opened;/    if (strlen(of_this_thread) > 99) return 0;/'
broken threads 'while other threads made other requests' $p \
    's/MEMORIES_THREADS_SERIALISED/MEMORIES_THREADS_CONCURRENT/' \
    's/return memories_kit_plugin_result(/return give(/' \
    's/^#include <memories\/kit.h>/&\nstatic int32_t give(struct memories_call *call, json_object *result) { static char shared[65536]; strcpy(shared, json_object_to_json_string(result)); memories_kit_plugin_allocate(call, 1); return memories_kit_plugin_host->result(call, shared); }/'

echo "$found defects were found"
