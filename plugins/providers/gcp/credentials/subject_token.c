/* subject_token.c - the token that an external account hands in: out of a file, from a URL, or printed by a program */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/credentials/setting.h"
#include "plugins/providers/gcp/credentials/sources.h"
#include "sdk/kit/quote.h"

#define HEADERS_MAX 16
#define URL_TIMEOUT_MS 30000
#define PROGRAM_TIMEOUT_MS 30000

/* ---- Text or JSON ---- */

/* `text` is all of it, or has it in the member that the format names. */
static int32_t take(const struct credential_search *search, json_object *source, const char *text, const char *where,
                    const char **subject)
{
    json_object *format = json_get_object(source, "format");
    const char *type = json_get_string(format, "type"), *name = json_get_string(format, "subject_token_field_name");
    bool is_json = type && !strcmp(type, "json");
    AUTO_JSON json_object *document = is_json ? json_tokener_parse(text) : NULL;
    const char *token = is_json ? json_get_string(document, name ? name : "") : text;
    if (!token || !*token)
        return plugin_fail(search->call, MEMORIES_DENIED, where, NULL, "there is no token in %s%s%s", where,
                           is_json ? " under the name " : "", is_json && name ? name : "");
    *subject = plugin_format(search->call, "%s", token);
    return *subject ? MEMORIES_OK : plugin_no_memory(search->call);
}

static int32_t from_file(const struct credential_search *search, json_object *source, const char *path,
                         const char **subject)
{
    AUTO_FREE char *text = NULL;
    const struct setting file = { path, plugin_format(search->call, "credential_source.file in %s", search->where) };
    int32_t code =
        file.source ? setting_read_token(search->call, "the token", file, &text) : plugin_no_memory(search->call);
    return code ? code : take(search, source, text, path, subject);
}

/* ---- URL ---- */

static int32_t headers_of(const struct credential_search *search, json_object *source,
                          const char *headers[HEADERS_MAX + 1])
{
    size_t count = 0;
    json_each_member(json_get_object(source, "headers"), name, value) {
        const char *text = json_object_get_string(value);
        if (count == HEADERS_MAX || strpbrk(name, ":\r\n") || !text || strpbrk(text, "\r\n"))
            return plugin_fail(
                search->call, MEMORIES_DENIED, search->where, NULL,
                "the headers of credential_source in %s can't be sent: there are too many, or one of them is "
                "not a valid HTTP header",
                search->where);
        headers[count] = plugin_format(search->call, "%s: %s", name, text);
        if (!headers[count++])
            return plugin_no_memory(search->call);
    }
    return MEMORIES_OK;
}

static int32_t from_url(const struct credential_search *search, json_object *source, const char *url,
                        const char **subject)
{
    const char *headers[HEADERS_MAX + 1] = { 0 };
    const struct memories_http_response *response;
    if (strncmp(url, "https://", 8) != 0 && !gcp_url_is_metadata(url))
        return credential_wrong_url(search, "credential_source.url", url,
                                    "https://…, or a metadata server of this machine");
    int32_t code = FIRST_FAILURE(headers_of(search, source, headers),
                                 url_fetch(search->call, "GET", url, headers, NULL, URL_TIMEOUT_MS, &response));
    if (code || response->status == 200)
        return code ? code : take(search, source, response->body, url, subject);
    struct memories_error_detail error =
        url_refusal(search->call, response, search->where, plugin_format(search->call, "%s returned no token", url));
    return error.message ? plugin_host->fail(search->call, &error) : plugin_no_memory(search->call);
}

/* ---- Program ---- */

/* Reads the answer of a credential program, or of its cache file (https://google.aip.dev/auth/4117). *subject is NULL
 * if the token has expired. */
static int32_t take_answer(const struct credential_search *search, const char *text, bool is_kept, const char *where,
                           const char **subject)
{
    AUTO_JSON json_object *answer = json_tokener_parse(text);
    const char *type = json_get_string(answer, "token_type"), *message = json_get_string(answer, "message");
    const char *token = json_get_string(answer, type && strstr(type, "saml2") ? "saml_response" : "id_token");
    int64_t expires_s = json_get_int(answer, "expiration_time", 0);
    bool is_late = expires_s && expires_s * 1000 <= plugin_host->now_ms(search->call);
    if (is_kept && (!json_get_bool(answer, "success", false) || !expires_s || is_late))
        return MEMORIES_OK;
    if (!json_get_bool(answer, "success", false) || json_get_int(answer, "version", 0) > 1 || !token || is_late)
        return plugin_fail(search->call, MEMORIES_DENIED, search->where,
                           "run the program manually to see its error message", "%s returned no token%s%s", where,
                           message   ? ": "
                           : is_late ? ": the token has expired"
                                     : "",
                           message ? message : "");
    *subject = plugin_format(search->call, "%s", token);
    return *subject ? MEMORIES_OK : plugin_no_memory(search->call);
}

static void add_variable(struct buffer *line, const char *name, const char *value)
{
    if (!value)
        return;
    buffer_printf(line, "%s=", name);
    quote_shell(line, value);
    buffer_add(line, " ");
}

/* Google's libraries run the words of the command as they are: no shell reads them. */
static const char *line_of(const struct credential_search *search, json_object *document, json_object *program)
{
    struct buffer line = plugin_buffer(search->call);
    const char *command = json_get_string(program, "command");
    buffer_add(&line, "exec env ");
    add_variable(&line, "GOOGLE_EXTERNAL_ACCOUNT_AUDIENCE", json_get_string(document, "audience"));
    add_variable(&line, "GOOGLE_EXTERNAL_ACCOUNT_TOKEN_TYPE", json_get_string(document, "subject_token_type"));
    add_variable(&line, "GOOGLE_EXTERNAL_ACCOUNT_INTERACTIVE", "0");
    add_variable(&line, "GOOGLE_EXTERNAL_ACCOUNT_REVOKE", "0");
    add_variable(&line, "GOOGLE_EXTERNAL_ACCOUNT_IMPERSONATED_EMAIL",
                 oauth_impersonated(search->call, json_get_string(document, "service_account_impersonation_url")));
    add_variable(&line, "GOOGLE_EXTERNAL_ACCOUNT_OUTPUT_FILE", json_get_string(program, "output_file"));
    for (const char *word = command; *(word += strspn(word, " \t\n")); word += strcspn(word, " \t\n")) {
        const char *copy = plugin_format(search->call, "%.*s", (int)strcspn(word, " \t\n"), word);
        quote_shell(&line, copy ? copy : "");
        buffer_add(&line, " ");
        line.failed |= !copy;
    }
    return buffer_text(&line);
}

static int32_t from_program(const struct credential_search *search, json_object *document, json_object *program,
                            const char **subject)
{
    const char *allowed = text_of_variable("GOOGLE_EXTERNAL_ACCOUNT_ALLOW_EXECUTABLES");
    const char *command = json_get_string(program, "command"), *path = json_get_string(program, "output_file");
    AUTO_FREE char *kept = NULL;
    if (!command || !*command)
        return plugin_fail(search->call, MEMORIES_DENIED, search->where, NULL,
                           "the credentials file %s names no command to run for obtaining a token", search->where);
    if (!allowed || strcmp(allowed, "1") != 0)
        return plugin_fail(search->call, MEMORIES_DENIED, search->where,
                           "if you trust the credentials file, run: export GOOGLE_EXTERNAL_ACCOUNT_ALLOW_EXECUTABLES=1",
                           "the credentials in %s require running an external program, which is not allowed by default",
                           search->where);
    if (path && !file_read(path, &kept)) {
        int32_t code = take_answer(search, kept, true, path, subject);
        if (code || *subject)
            return code;
    }
    const char *line = line_of(search, document, program), *name = command_program(search->call, command), *output;
    if (!line || !name)
        return plugin_no_memory(search->call);
    const struct command run = { .line = line,
                                 .name = name,
                                 .where = search->where,
                                 .timeout_ms = (uint32_t)json_get_int(program, "timeout_millis", PROGRAM_TIMEOUT_MS) };
    return FIRST_FAILURE(command_run(search->call, &run, &output), take_answer(search, output, false, name, subject));
}

/* ---- All of them ---- */

int32_t subject_from_source(const struct credential_search *search, json_object *document, const char **subject)
{
    json_object *source = json_get_object(document, "credential_source");
    json_object *program = json_get_object(source, "executable");
    const char *file = json_get_string(source, "file"), *url = json_get_string(source, "url");
    *subject = NULL;
    if (program)
        return from_program(search, document, program, subject);
    if (file)
        return from_file(search, source, file, subject);
    if (url)
        return from_url(search, source, url, subject);
    return plugin_fail(search->call, MEMORIES_UNSUPPORTED, search->where,
                       "use a credentials file whose `credential_source` has one of the fields file, url or "
                       "executable",
                       "the token source described in %s is not supported", search->where);
}
