/* nodes.c - cases for what topologies rely on in a provider's nodes (docs/sdk/nodes.md) */
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "common/base/child.h"
#include "common/base/clock.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "sdk/check/cases/nodes.h"
#include "sdk/check/watch/probe.h"
#include "sdk/check/watch/watch.h"

/* No kind of quotes takes this word to a shell as it is. node_probe.json has it too. */
#define AWKWARD "it's \"$awkward\" \\ `word`;\n*"
#define LOOK_AGAIN_US 200000

extern const char schema_enter[], schema_node_probe[];

typedef void node_fn(struct rehearsal *rehearsal, struct object *node);

static void with_each_node(struct check *check, const char *name, node_fn *judge)
{
    AUTO_REHEARSAL struct rehearsal rehearsal;
    if (rehearsal_begin(&rehearsal, check, name) && rehearsal_create(&rehearsal))
        array_each_while(rehearsal.objects, rehearsal.count, object, !check->failed)
            if (object->is_node)
                judge(&rehearsal, object);
}

/* ---- logins ---- */

/* The script gets AWKWARD as $0. */
json_object *nodes_ask_way(struct rehearsal *rehearsal, const struct object *node, const char *slot, const char *script,
                           const char *service)
{
    struct check *check = rehearsal->check;
    AUTO_JSON json_object
        *answer = NULL,
        *request = json_tokener_parse(
            "{\"version\": 1, \"resource\": {\"state\": \"ready\"}, \"command\": [\"sh\", \"-c\"], \"terminal\": false,"
            " \"unattended\": true, \"new_machine\": true}");
    json_object *resource = json_get(request, "resource"), *command = json_get(request, "command");
    AUTO_ERROR memories_error *error = NULL;
    if (json_set_string(resource, "name", node->node) || json_set_string(resource, "key", node->key) ||
        json_set(resource, "outputs", json_ref(node->outputs)) || json_add_string(command, script) ||
        json_add_string(command, AWKWARD) || json_set_optional_string(request, "service", service))
        check_no_memory(check);
    else if (call_instance_document(check->plugin, &check->environment, slot, rehearsal->instance, request, &answer,
                                    &error) == MEMORIES_UNSUPPORTED)
        check_not_applicable(check, "the provider does not support logging in to a node with this configuration");
    else if (error)
        check_judge_error(check, slot, STEAL(error));
    else if (!json_get_array(answer, "command"))
        check_fail(check, slot, NULL, "the plugin's result has no array `command`");
    else if (check_schema(check, slot, schema_enter, "the result", answer))
        return json_ref(json_get(answer, "command"));
    return NULL;
}

bool nodes_carry(json_object *document, const char *mark)
{
    AUTO_JSON json_object *needles = json_object_new_object();
    const char *text = json_object_to_json_string_ext(document, JSON_C_TO_STRING_NOSLASHESCAPE);
    needles_add(needles, mark, mark, strlen(mark));
    return text && needles_find(needles, text, strlen(text));
}

static void judge_way(struct rehearsal *rehearsal, const struct object *node, const char *slot)
{
    AUTO_JSON json_object *words = nodes_ask_way(rehearsal, node, slot, "the_wanted_program", NULL);
    if (!words || (!json_count(words) && !strcmp(slot, "tunnel")))
        return;
    if (!nodes_carry(words, "the_wanted_program"))
        check_fail(rehearsal->check, slot, NULL,
                   "the command line that the plugin returned lacks the arguments given in the request");
    bool is_ssh = json_has_string(words, "ssh");
    json_each_string(words, word)
        if (word && strstr(word, AWKWARD) && (is_ssh || strcmp(word, AWKWARD)))
            check_fail(rehearsal->check, slot,
                       "quote with memories_kit_quote_shell, because ssh also passes its arguments to a "
                       "shell",
                       "an argument that contains quotes and $ reaches a shell unquoted");
}

static void judge_ways(struct rehearsal *rehearsal, struct object *node)
{
    if (rehearsal->check->plugin->ops.provider.enter)
        judge_way(rehearsal, node, "enter");
    if (rehearsal->check->plugin->ops.provider.tunnel)
        judge_way(rehearsal, node, "tunnel");
}

void case_logins(struct check *check)
{
    const struct plugin *plugin = check->plugin;
    if (!plugin->ops.provider.enter && (json_get(plugin->description, "service_units") ||
                                        json_get_bool(plugin->description, "restarts_services", false)))
        check_fail(check, "describe", NULL,
                   "the plugin's description sets `service_units` or `restarts_services`, which require the "
                   "slot `enter`, but the plugin lacks that slot");
    else if (plugin->ops.provider.enter || plugin->ops.provider.tunnel)
        with_each_node(check, "logins", judge_ways);
    else
        check_not_applicable(check, "the plugin has neither the slot `enter` nor the slot `tunnel`");
}

/* ---- bootstrap ---- */

bool nodes_can_be_entered(const struct check *check)
{
    return check->plugin->ops.provider.enter &&
           (check->subject->options->may_log_in || json_get_bool(check->plugin->description, "local_data", false));
}

/* The service of node_probe.json writes what it misses into %d/report. */
static void look_inside(struct rehearsal *rehearsal, const struct object *node)
{
    static const char script[] = "read -r _ && cat \"${CHECK_DATA:-.}/report\" && printf %s \"$0\" && exit 7; exit 8";
    struct check *check = rehearsal->check;
    AUTO_JSON json_object *words = nodes_ask_way(rehearsal, node, "enter", script, "probe");
    AUTO_FREE const char **arguments = json_count(words) ? child_arguments(words) : NULL;
    if (!arguments)
        return;
    AUTO_BUFFER struct buffer output = { 0 };
    const struct child child = { .arguments = arguments,
                                 .given = "\n",
                                 .given_bytes = 1,
                                 .output = &output,
                                 .output_bytes_max = BUFSIZ,
                                 .deadline_ms = clock_monotonic_ms() + rehearsal_timeout_ms(rehearsal, node->type),
                                 .is_unattended = true };
    struct child_result result;
    while (!child_run(&child, &result) && result.end == CHILD_FAILED && !output.length)
        usleep(LOOK_AGAIN_US);
    const char *report = output.length ? output.data : "";
    if (text_begins_with(report, "wrong: "))
        check_fail(check, "create", NULL,
                   "the test script on the node found a problem, and reports that the following is %.*s",
                   (int)strcspn(report, "\n"), report);
    else if (result.end == CHILD_LATE)
        check_fail(check, "create",
                   "with `restart: always`, a service must be restarted even after exit code 0, and the slot "
                   "`enter` must forward standard input to the command on the node",
                   "the test service on the node wrote no report to its data directory %%d, or the slot `enter` "
                   "can't read that report");
    else if (result.code != 7 || strcmp(report, AWKWARD))
        check_break(check, RULE_LOGINS, "enter", NULL,
                    "when a program is run through the slot `enter`, its arguments, output or exit code are "
                    "altered");
}

static void judge_bootstrap(struct rehearsal *rehearsal, struct object *node)
{
    static const char *const marks[] = { "mark_of_files", "mark_of_commands", "mark_of_services",
                                         "mark_of_environment" };
    struct check *check = rehearsal->check;
    const char *lost = NULL;
    size_t found = 0;
    array_each(marks, ARRAY_COUNT(marks), mark) {
        if (nodes_carry(rehearsal->resources, *mark))
            found++;
        else
            lost = text_after(*mark, "mark_of_");
    }
    if (found && lost)
        check_fail(check, "lower", NULL,
                   "the entries in the field `%s` of a node's bootstrap do not appear in the inputs of any "
                   "resource",
                   lost);
    else if (!probe_counts().secrets && !found && watch_is_self_contained())
        check_not_applicable(check, "the provider ignores each node's `bootstrap`, so its machines run nothing");
    else if (!probe_counts().secrets)
        check_fail(check, "create", "fetch the secret with host->secret",
                   "a file in the node's bootstrap refers to a secret, but the plugin never fetches that secret");
    else if (nodes_can_be_entered(check))
        look_inside(rehearsal, node);
}

void case_bootstrap(struct check *check)
{
    const struct check_subject *given = check->subject;
    struct check_subject subject = *given;
    AUTO_JSON json_object *spec = subject.spec = rehearsal_spec_with(given->spec, (const char *[]){ "node1", NULL });
    check->subject = &subject;
    if (json_set_new(json_at(json_get(spec, "nodes"), 0), "bootstrap", json_tokener_parse(schema_node_probe)))
        check_no_memory(check);
    else
        with_each_node(check, "bootstrap", judge_bootstrap);
    check->subject = given;
}

/* ---- scrubbing, addresses ---- */

static void judge_scrubbing(struct rehearsal *rehearsal, struct object *node)
{
    struct check *check = rehearsal->check;
    json_object *type = json_get(json_get(check->plugin->description, "resource_types"), node->type);
    uint32_t state = json_says(type, "forgets_secrets", "stopped") ? MEMORIES_STATE_STOPPED : MEMORIES_STATE_READY;
    if (!json_get_bool(node->outputs, "holds_secrets", false))
        return;
    if (!json_get(type, "forgets_secrets") || !rehearsal_can(rehearsal, node, "forget_secrets"))
        check_fail(check, "describe",
                   "implement the slot `forget_secrets`, and set `forgets_secrets` in the resource type",
                   "the secrets that were passed to %s are never removed from its stored settings", node->key);
    else if (model_change(rehearsal, node, "power", state) && model_change(rehearsal, node, "forget_secrets", state) &&
             json_get_bool(node->outputs, "holds_secrets", false))
        check_fail(check, "forget_secrets", NULL,
                   "%s still has the output `holds_secrets` after a call of the slot `forget_secrets`", node->key);
}

void case_scrubbing(struct check *check)
{
    with_each_node(check, "scrubbing", judge_scrubbing);
}

static void judge_addresses(struct rehearsal *rehearsal, struct object *node)
{
    json_object *choice = json_get(json_get(rehearsal->choices, "nodes"), node->node);
    const char *own = json_get_string(choice, "address"), *access = json_get_string(choice, "access_address");
    json_object *certified = json_get_array(choice, "addresses");
    if (access && !json_says(node->outputs, "address", access))
        check_fail(rehearsal->check, "create",
                   "return the node's `access_address` as the output `address`, because the node advertises "
                   "that address to its clients",
                   "the output `address` of %s differs from its `access_address` %s", node->key, access);
    if (certified && ((own && !json_has_string(certified, own)) || (access && !json_has_string(certified, access))))
        check_fail(rehearsal->check, "prepare",
                   "list both `address` and `access_address` in `addresses`, because the node's certificate is "
                   "valid only for the listed addresses",
                   "the list `addresses` of %s lacks the node's `address` or `access_address`", node->key);
}

void case_addresses(struct check *check)
{
    with_each_node(check, "addresses", judge_addresses);
}
