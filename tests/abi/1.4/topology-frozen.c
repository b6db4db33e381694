/*
 * topology-frozen.c - a topology as it was written for plugin ABI 1.4: that of 1.3 with an action that checks a TCP
 * port. It is compiled against that release's headers, which lie here, and never changes.
 */
#include <memories/plugin.h>

#pragma push_macro("MEMORIES_PLUGIN")
#undef MEMORIES_PLUGIN
#define MEMORIES_PLUGIN(...) /* only one descriptor may be in a file: the one below */
#include "../1.3/topology-frozen.c"
#pragma pop_macro("MEMORIES_PLUGIN")

static int32_t init_1_4(const struct memories_host *given, struct memories_call *call)
{
    return given->abi_minor < 4 ? MEMORIES_INTERNAL : ops_1_3.init(given, call);
}

static int32_t describe_1_4(struct memories_call *call)
{
    return host->result(call, "{\"version\": 1, \"summary\": \"of 1.4\", \"schema\": {\"properties\": {"
                              "\"words\": {\"type\": \"string\"}}}, \"actions\": {\"probe\": {"
                              "\"summary\": \"check a port of node two\", \"changes\": false, "
                              "\"schema\": {\"properties\": {}}}}}");
}

static int32_t probe(struct memories_call *call, const char *request)
{
    const struct memories_http_request asked = { .size = sizeof asked, .method = "GET", .url = "tcp://192.0.2.2:7" };
    const struct memories_http_request *const requests[] = { &asked };
    const struct memories_http_response *response;
    char text[400];
    (void)request;
    int32_t code = host->http(call, requests, 1, &response);
    if (code)
        return code;
    snprintf(text, sizeof text, "{\"done\": true, \"result\": {\"port\": \"%.300s\"}}",
             response->status ? "open" : response->error);
    return host->result(call, text);
}

static const struct memories_topology_ops ops_1_4 = { sizeof ops_1_4, 0, init_1_4, describe_1_4, plan, converge, status,
                                                      release, service_logs, refuse, refuse, probe };

MEMORIES_PLUGIN(topology, frozen, "1.4.0", "Apache-2.0", NULL, MEMORIES_THREADS_SERIALISED, 4, &ops_1_4, sizeof ops_1_4)
