/* target.c - where the bridge sends its messages, see bridge.h */
#include "server/bridge/bridge.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <string.h>

#include <memories/memories.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"

#define URL_VARIABLE "MEMORIES_SERVER_URL"
#define TOKEN_VARIABLE "MEMORIES_SERVER_TOKEN"

static int read_deployment(const struct target_options *options, json_object **document, struct problem *problem)
{
    struct memories_context_options settings = MEMORIES_CONTEXT_OPTIONS_INIT;
    settings.state_dir = options->state_dir;
    memories_error *error = NULL;
    memories_context *context = memories_context_new(&settings, &error);
    char *text = context ? memories_environment(context, options->deployment, &error) : NULL;
    *document = text ? json_tokener_parse(text) : NULL;
    memories_free(text);
    memories_context_free(context);
    if (!error)
        return *document ? 0 : problem_no_memory(problem);
    const char *hint = memories_error_hint(error);
    /* After a boot, the provider or the state's bucket may be out of reach for a while. */
    bool is_mistake =
        memories_error_code(error) == MEMORIES_NOT_FOUND || memories_error_code(error) == MEMORIES_INVALID;
    problem_set(problem, is_mistake ? 400 : SERVER_IS_OFF, "no_deployment", "%s%s%s", memories_error_message(error),
                hint ? "; " : "", hint ? hint : "");
    memories_error_free(error);
    return problem->status;
}

static const char *variable_of(json_object *document, const char *name)
{
    return document ? json_get_string(json_get(document, "variables"), name) : text_of_variable(name);
}

static int find_token(struct target *target, json_object *document, const char *name, struct problem *problem)
{
    AUTO_FREE char *variable = name ? text_format(TOKEN_VARIABLE "_%s", name) : strdup(TOKEN_VARIABLE);
    if (!variable)
        return problem_no_memory(problem);
    for (char *at = variable; *at; at++)
        *at = *at == '-' ? '_' : (char)toupper((unsigned char)*at);
    const char *token = variable_of(document, variable);
    if (!token && name) /* not repeated here: it may be a token that was given by mistake */
        return problem_invalid(problem, NULL,
                               "--token-name: there is no such token; give a name from server.gateway.tokens");
    if (!token)
        return problem_invalid(problem, NULL, "there is no " TOKEN_VARIABLE "; choose another token with --token-name");
    if (!suits_header(token))
        return problem_invalid(problem, NULL,
                               "%s contains a space, a line break or other characters that are not valid in a "
                               "token",
                               variable);
    return (target->token = strdup(token)) ? 0 : problem_no_memory(problem);
}

static bool is_loopback(const char *url)
{
    CURLU *parts = curl_url();
    char *host = NULL;
    struct in_addr address;
    bool is_here = parts && !curl_url_set(parts, CURLUPART_URL, url, 0) &&
                   !curl_url_get(parts, CURLUPART_HOST, &host, 0) &&
                   (!strcmp(host, "localhost") || !strcmp(host, "[::1]") ||
                    (inet_pton(AF_INET, host, &address) == 1 && ntohl(address.s_addr) >> 24 == IN_LOOPBACKNET));
    curl_free(host);
    curl_url_cleanup(parts);
    return is_here;
}

static int find_url(struct target *target, json_object *document, const struct target_options *options,
                    struct problem *problem)
{
    const char *base = variable_of(document, URL_VARIABLE);
    if (!base && document)
        return problem_set(
            problem, SERVER_IS_OFF, "no_server",
            "no Memories Server of %s is running, so nothing has changed; ask the user to run \"memories "
            "start %s\", or to check \"memories status\"",
            options->deployment, options->deployment);
    if (!base)
        return problem_invalid(problem, NULL,
                               "name a deployment with --deployment, or set " URL_VARIABLE " and " TOKEN_VARIABLE);
    target->is_loopback = is_loopback(base);
    if (!text_begins_with(base, "https://") && !(target->is_loopback && text_begins_with(base, "http://")))
        return problem_invalid(problem, NULL,
                               URL_VARIABLE " must begin with https://, so that nobody can read the token");

    struct buffer url = { 0 };
    buffer_printf(&url, "%s%s", base, base[strlen(base) - 1] == '/' ? "mcp" : "/mcp");
    if (options->space) {
        buffer_add(&url, "?space=");
        buffer_add_encoded(&url, options->space, strlen(options->space), "");
    }
    return (target->url = buffer_take(&url)) ? 0 : problem_no_memory(problem);
}

int target_find(struct target *target, const struct target_options *options, struct problem *problem)
{
    AUTO_JSON json_object *document = NULL;
    __attribute__((cleanup(target_clear))) struct target found = { 0 };
    if ((options->deployment && read_deployment(options, &document, problem)) ||
        find_url(&found, document, options, problem) || find_token(&found, document, options->token_name, problem))
        return problem->status;
    /* A site's certificate is not signed by the deployment. Only the URL of a site has no port. */
    bool is_site = document && !strchr(variable_of(document, URL_VARIABLE) + strlen("https:"), ':');
    const char *authority = is_site ? NULL : variable_of(document, "MEMORIES_CA_CERTIFICATE");
    if (authority && !(found.authority = strdup(authority)))
        return problem_no_memory(problem);
    target_clear(target);
    *target = found;
    found = (struct target){ 0 };
    return 0;
}

void target_clear(struct target *target)
{
    free(STEAL(target->url));
    free(STEAL(target->authority));
    text_wipe(&target->token);
}
