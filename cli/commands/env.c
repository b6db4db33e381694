/* env.c - the command env: the variables that programs need to connect to a deployment */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <memories/care.h>

#include "cli/command.h"
#include "cli/report.h"
#include "cli/terminal/screen.h"
#include "common/base/buffer.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"

static void put(const char *text)
{
    if (isatty(STDOUT_FILENO))
        text_put(stdout, text);
    else
        fputs(text, stdout);
}

/* In every shell, all characters between single quotes mean themselves, except the quote. */
static void print_variable(const char *name, const char *value)
{
    if (!value) {
        printf("unset %s\n", name);
        return;
    }
    printf("export %s='", name);
    for (size_t length; length = strcspn(value, "'"), value[length]; value += length + 1) {
        AUTO_FREE char *before = strndup(value, length);
        put(before ? before : "");
        fputs("'\\''", stdout);
    }
    put(value);
    fputs("'\n", stdout);
}

/* Printed to standard error, so that people see it while a shell evaluates the output. */
static void advise(const struct program *program, json_object *document)
{
    json_object *hosts = NULL;
    const char *status = json_get_string(document, "status"), *id = json_get_string(document, "deployment_id");
    if (status && (!strcmp(status, "stopped") || !strcmp(status, "unavailable")))
        report_advice(program, "%s is %s; for details, run \"memories status %s\".", id, status, id);
    if (json_get(document, "forwarded"))
        report_advice(program, "The loopback addresses are forwarded over SSH, and work only on this machine. Set "
                               "MEMORIES_FORWARD=0 to print the nodes' own addresses.");
    if (json_get_string(document, "access"))
        report_advice(program, "Access: %s.", json_get_string(document, "access"));
    if (!json_object_object_get_ex(document, "hosts", &hosts))
        return;
    report_advice(program, "The certificates contain the nodes' names, not their public addresses. Add these lines to "
                           "/etc/hosts:");
    json_each_member(hosts, node, address)
        report_advice(program, "%s %s", json_object_get_string(address), node);
    report_advice(program, "Or give the nodes static addresses: memories update %s --set network.static_ips=true", id);
}

/* As a comment, which eval does not show. The paths are whole, since an assistant has not the shell's variables. */
static void advise_on_mcp(const struct program *program, json_object *document)
{
    if (!json_get_string(json_get(document, "variables"), "MEMORIES_SERVER_URL") || program_has(program, OPTION_QUIET))
        return;
    bool is_elsewhere = program_has(program, OPTION_STATE_DIR) || text_of_variable("MEMORIES_STATE_DIR") ||
                        text_of_variable("XDG_STATE_HOME");
    AUTO_FREE char *state_dir = is_elsewhere ? realpath(memories_context_state_dir(program->context), NULL) : NULL;
    AUTO_FREE char *self = realpath("/proc/self/exe", NULL);
    AUTO_FREE char *bridge = self ? text_format("%s-mcp", self) : NULL;
    AUTO_BUFFER struct buffer settings = { 0 };
    buffer_add(&settings, "{\"mcpServers\": {\"memories\": {\"command\": ");
    buffer_add_string(&settings, bridge && !access(bridge, X_OK) ? bridge : "memories-mcp");
    buffer_add(&settings, ", \"args\": [\"--deployment\", ");
    buffer_add_string(&settings, json_get_string(document, "deployment_id"));
    if (state_dir) {
        buffer_add(&settings, ", \"--state-dir\", ");
        buffer_add_string(&settings, state_dir);
    }
    if (settings.failed)
        return;
    puts("# To connect an AI assistant over MCP (stdio), add this to the assistant's settings (see "
         "man memories-mcp):");
    put("# ");
    put(settings.data);
    puts("]}}}");
}

static int print_environment(struct program *program, json_object *document)
{
    json_each_member(json_get(document, "variables"), name, value)
        print_variable(name, json_object_get_string(value));
    advise_on_mcp(program, document);
    advise(program, document);
    return EXIT_OK;
}

int run_env(struct program *program)
{
    memories_error *error = NULL;
    char *text = memories_environment(program->context, program->settings.arguments[0], &error);
    return print_answer(program, text, error, print_environment);
}
