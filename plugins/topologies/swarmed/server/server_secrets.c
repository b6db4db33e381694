/* server_secrets.c - the values that the core has put into the secrets of the Memories Server and the gateways */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/product/sites.h"
#include "plugins/topologies/swarmed/gateways/gateways.h"
#include "plugins/topologies/swarmed/images/images.h"
#include "plugins/topologies/swarmed/plan/plan.h"
#include "plugins/topologies/swarmed/server/server.h"
#include "sdk/kit/plugin.h"

/* In a line of the digests: a SHA-256 in hexadecimal, and two spaces. */
#define NAME_COLUMN 66

static json_object *find_secret(json_object *service, const char *path)
{
    return json_find(json_get(service, "secrets"), "path", path);
}

/* The core leaves a reference as it is if this machine lacks its value. */
static int32_t require_values(struct swarm *swarm, json_object *service)
{
    static const char *const references[] = { "secret:token/", "secret:tokens/", "secret:gateway/", SITES_SECRET };
    json_each(json_get_array(service, "secrets"), secret) {
        const char *content = json_get_string(secret, "content");
        for (size_t k = 0; k < ARRAY_COUNT(references); k++)
            if (!strncmp(content, references[k], strlen(references[k])))
                return plugin_fail(
                    swarm->call, MEMORIES_NOT_FOUND, json_get_string(service, "name"),
                    plugin_format(
                        swarm->call,
                        "copy secrets/%s from the state directory of the computer that created the deployment",
                        swarm->deployment),
                    "this computer does not have %s, which the %s", content,
                    service_is_gateway(service) ? "gateways need" : "server needs");
    }
    return MEMORIES_OK;
}

static const char *next_line(const char *line)
{
    line += strcspn(line, "\n");
    return line + (*line == '\n');
}

static bool names_token(const char *tokens, const char *name, size_t length)
{
    for (; *tokens; tokens = next_line(tokens))
        if (!strncmp(tokens, name, length) && tokens[length] == ' ')
            return true;
    return false;
}

/* Another content replaces the tasks. So a service gets the digests of its own tokens only: the core has all in one
 * file, from which revoked ones go when the update has worked. */
static int narrow_digests(struct swarm *swarm, json_object *service)
{
    json_object *digests = find_secret(service, SERVER_DIGESTS_PATH);
    const char *tokens = json_get_string(find_secret(service, SERVER_TOKENS_PATH), "content");
    struct buffer own = plugin_buffer(swarm->call);
    for (const char *line = json_get_string(digests, "content"); *line; line = next_line(line)) {
        size_t length = strcspn(line, "\n");
        if (length > NAME_COLUMN && names_token(tokens, line + NAME_COLUMN, length - NAME_COLUMN))
            buffer_printf(&own, "%.*s\n", (int)length, line);
    }
    const char *content = buffer_text(&own);
    return !content || json_set_string(digests, "content", content);
}

int32_t server_secrets_settle(struct swarm *swarm)
{
    json_each_while(json_get_array(swarm->spec, "services"), service, server_is_planned(swarm->spec)) {
        if (!server_has_service(json_get_string(service, "name")) && !image_is_built(service))
            continue;
        int32_t code = require_values(swarm, service);
        if (code)
            return code;
        if (find_secret(service, SERVER_DIGESTS_PATH) && narrow_digests(swarm, service))
            return plugin_no_memory(swarm->call);
    }
    return require_values(swarm, gateways_service(swarm));
}
