/*
 * provider.c - the machine driver "@NAME@"
 *
 * drivers.md, in the manual of memories, has the requests and answers. The functions are in memories-kit(3) and
 * memories-kit-driver(3). This file is valid C11 and C++20.
 */
#include <stdlib.h>

#include <memories/kit.h>

#define DEFAULT_URL "https://api.@NAME@.example/v1"

/* keeps_addresses: also while a server is switched off. consistent_after_s: how long the list may lack a new server.
 * honours: the general keys of the configuration that `create` reads. */
static const char description[] = "{"
                                  "  \"summary\": \"servers at @NAME@\","
                                  "  \"keeps_addresses\": true,"
                                  "  \"consistent_after_s\": 30,"
                                  "  \"honours\": [\"region\"],"
                                  "  \"schema\": {\"properties\": {"
                                  "    \"size\": {\"type\": \"string\","
                                  "      \"description\": \"The servers' size. Default: small\"},"
                                  "    \"image\": {\"type\": \"string\","
                                  "      \"description\": \"The OS image, with cloud-init. Default: debian-13\"}"
                                  "  }}"
                                  "}";

/* ---- The API ---- */

static int32_t call_api(struct memories_call *call, const char *method, const char *path, json_object *body,
                        json_object **answer)
{
    const char *token = secure_getenv("@UPPER_NAME@_TOKEN");
    if (!token || !*token)
        return plugin_fail(call, MEMORIES_DENIED, NULL, "set @UPPER_NAME@_TOKEN", "there is no API token");
    if (!path)
        return plugin_no_memory(call);

    const char *base = secure_getenv("@UPPER_NAME@_URL");
    const char *url = plugin_format(call, "%s%s", base ? base : DEFAULT_URL, path);
    const char *const headers[] = { plugin_format(call, "Authorization: Bearer %s", token), NULL };
    return driver_request(call, method, url, headers, body, answer);
}

/* A member as text, also if it is a number. */
static const char *text_of(json_object *object, const char *key, const char *otherwise)
{
    json_object *member = json_get(object, key);
    return member ? json_object_get_string(member) : otherwise;
}

/* ---- create ---- */

static int32_t create(struct memories_call *call, json_object *request)
{
    json_object *config = json_get(request, "config");
    json_object *machine = json_get(json_get(request, "node"), "machine");
    const char *size = text_of(config, "size", "small");

    AUTO_JSON json_object *server = json_object_new_object();
    int failed = json_set_string(server, "name", json_get_string(request, "name"));
    failed |= json_set(server, "labels", json_ref(json_get(request, "labels")));
    failed |= json_set_string(server, "user_data", json_get_string(request, "user_data"));
    failed |= json_set_string(server, "size", size);
    failed |= json_set_string(server, "image", text_of(config, "image", "debian-13"));
    failed |= json_set_string(server, "region", text_of(machine, "region", "north"));
    if (failed)
        return plugin_no_memory(call);

    AUTO_JSON json_object *answer = NULL;
    int32_t code = call_api(call, "POST", "/servers", server, &answer);
    if (code && json_says(answer, "code", "sold_out"))
        return plugin_fail(call, MEMORIES_CAPACITY, NULL, "choose another size or region", "the size %s is sold out",
                           size);
    return code;
}

/* ---- list ---- */

static const char *state_of(json_object *server)
{
    if (json_says(server, "status", "active"))
        return "running";
    if (json_says(server, "status", "off"))
        return "stopped";
    if (json_says(server, "status", "error"))
        return "failed";
    return "pending";
}

static int add_machine(json_object *machines, json_object *server)
{
    json_object *machine = json_add_new_object(machines);
    int failed = json_set_string(machine, "id", text_of(server, "id", NULL));
    failed |= json_set_string(machine, "name", json_get_string(server, "name"));
    failed |= json_set(machine, "labels", json_ref(json_get(server, "labels")));
    failed |= json_set_string(machine, "state", state_of(server));
    failed |= json_set_string(machine, "address", json_get_string(server, "public_ip"));
    failed |= json_set_string(machine, "private_address", json_get_string(server, "private_ip"));
    failed |= json_set(machine, "ssh_port", json_ref(json_get(server, "ssh_port")));
    return failed;
}

/* Sets *page to the next one, or to 0 after the last. */
static int32_t add_page(struct memories_call *call, json_object *machines, long long *page)
{
    const char *path = plugin_format(call, "/servers?per_page=100&page=%lld", *page);
    AUTO_JSON json_object *answer = NULL;
    int32_t code = call_api(call, "GET", path, NULL, &answer);
    if (code)
        return code;

    /* An answer that is not understood must not pass for an empty list. */
    json_object *servers = json_get_array(answer, "servers");
    if (!servers)
        return plugin_fail(call, MEMORIES_FAILED, NULL, NULL, "the response to GET %s contains no servers", path);

    for (size_t i = 0; i < json_count(servers); i++)
        if (add_machine(machines, json_at(servers, i)))
            return plugin_no_memory(call);

    *page = json_get_int(answer, "next_page", 0);
    return MEMORIES_OK;
}

static int32_t list(struct memories_call *call, json_object *request)
{
    (void)request;
    AUTO_JSON json_object *result = json_object_new_object();
    json_object *machines = json_set_new_array(result, "machines");
    if (!machines)
        return plugin_no_memory(call);

    for (long long page = 1; page;) {
        int32_t code = add_page(call, machines, &page);
        if (code)
            return code;
    }

    AUTO_JSON json_object *account = NULL;
    int32_t code = call_api(call, "GET", "/account", NULL, &account);
    if (code)
        return code;
    if (json_set_string(result, "account", text_of(account, "id", NULL)))
        return plugin_no_memory(call);
    return plugin_result(call, json_ref(result));
}

/* ---- delete and power ---- */

static int32_t destroy(struct memories_call *call, json_object *request)
{
    const char *path = plugin_format(call, "/servers/%s", json_get_string(request, "id"));
    return call_api(call, "DELETE", path, NULL, NULL);
}

static const char *action_of(json_object *request)
{
    if (json_get_bool(request, "on", false))
        return "power_on";
    return json_get_bool(request, "force", false) ? "power_off" : "shutdown";
}

static int32_t power(struct memories_call *call, json_object *request)
{
    AUTO_JSON json_object *action = json_object_new_object();
    if (json_set_string(action, "type", action_of(request)))
        return plugin_no_memory(call);

    const char *path = plugin_format(call, "/servers/%s/actions", json_get_string(request, "id"));
    return call_api(call, "POST", path, action, NULL);
}

static const struct memories_kit_driver driver = {
    .description = description,
    .create = create,
    .list = list,
    .destroy = destroy,
    .power = power,
};

MEMORIES_KIT_DRIVER(@NAME @, "0.1.0", "Apache-2.0", NULL, &driver)
