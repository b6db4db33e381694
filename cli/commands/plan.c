/* plan.c - the commands plan, validate and schema, which change nothing */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "cli/command.h"
#include "cli/configuration.h"
#include "cli/project.h"
#include "cli/report.h"
#include "cli/terminal/screen.h"
#include "cli/terminal/table.h"
#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "common/product/wrap.h"

/* The beginning of a line on standard error. kind: "note" or "warning". */
#define NOTE_LEAD(kind) \
    SHORT_TEXT(64, "memories: %s%s:%s ", screen_colour(stderr, COLOUR_YELLOW), kind, screen_colour(stderr, COLOUR_NONE))

/* Prints the notes of a document to standard error. */
static void print_notes(json_object *document)
{
    json_each(json_get_array(document, "notes"), note) {
        const char *where = json_get_string(note, "where"), *text = json_get_string(note, "text");
        const char *location = json_get_string(note, "location");
        const char *lead = NOTE_LEAD(json_get_bool(note, "warning", false) ? "warning" : "note");
        text_format_line(stderr, lead, "%s%s%s%s%s", location ? location : "", location ? ": " : "", where ? where : "",
                         where ? ": " : "", text ? text : "");
    }
}

/* ---- The tree ----
 * Each operation stands below the last of those it waits for; that is the one that finishes last, since the plan lists
 * operations in an order that can be executed. */

#define NONE ((size_t)-1)

/* Where an operation stands: indexes of others, or NONE. */
struct node {
    size_t parent, first_child, next;
};

struct tree {
    json_object *operations;
    struct node *nodes;
    size_t first_root;
};

/* The last one of the operations that this one waits for. places: {key: index}. */
static size_t parent_of(json_object *operation, json_object *places)
{
    int64_t parent = -1;
    json_each_string(json_get_array(operation, "depends_on"), key)
        if (json_get_int(places, key, -1) > parent)
            parent = json_get_int(places, key, -1);
    return parent < 0 ? NONE : (size_t)parent;
}

static bool tree_build(struct tree *tree, json_object *operations)
{
    size_t count = json_count(operations);
    *tree = (struct tree){ operations, calloc(count + 1, sizeof *tree->nodes), NONE };
    AUTO_JSON json_object *places = json_object_new_object();
    if (!tree->nodes || !places)
        return false;
    for (size_t i = 0; i < count; i++) {
        const char *key = json_get_string(json_at(operations, i), "key");
        tree->nodes[i] = (struct node){ parent_of(json_at(operations, i), places), NONE, NONE };
        if (key)
            json_set_int(places, key, (int64_t)i);
    }
    for (size_t i = count; i-- > 0;) { /* backwards, since each goes before its siblings */
        struct node *node = &tree->nodes[i];
        size_t *first = node->parent == NONE ? &tree->first_root : &tree->nodes[node->parent].first_child;
        node->next = *first;
        *first = i;
    }
    return true;
}

struct branches {
    const char *middle, *last, *bar, *space;
};

static bool is_true(json_object *json, const char *key)
{
    return json_object_get_boolean(json_get(json, key));
}

/* Prints the files of a new version of a directory, as far as the plan names them. */
static void print_files(json_object *change)
{
    static const char *const kinds[] = { "added", "changed", "removed" };
    json_object *files = json_object_object_get(change, "files"), *first = json_get_array(files, "first");
    if (!first)
        return;
    int64_t more = -(int64_t)json_object_array_length(first);
    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++)
        more += json_object_get_int64(json_object_object_get(files, kinds[i]));
    json_each(first, file) {
        printf("   %-7s ", json_get_string(file, "change"));
        text_put(stdout, json_get_string(file, "path"));
        putchar('\n');
    }
    if (more > 0)
        printf("   and %lld more\n", (long long)more);
}

/* Prints the old and the new value of each changed input, unless another line of the plan has them. */
static void print_changes(json_object *changes, const char *indent, const char *more)
{
    json_each(changes, change) {
        if (is_true(change, "repeated"))
            continue;
        struct wrap wrap;
        FILE *out = wrap_begin(&wrap, stdout, text_columns(indent) + text_columns(more) + 2);
        fprintf(out, "%s%s", indent, more);
        text_put(out, json_get_string(change, "text"));
        fputc('\n', out);
        wrap_end(&wrap);
        print_files(change);
    }
}

static void tree_print_below(const struct tree *tree, size_t first, const char *indent, const struct branches *branches)
{
    for (size_t i = first; i != NONE; i = tree->nodes[i].next) {
        const struct node *node = &tree->nodes[i];
        json_object *operation = json_at(tree->operations, i);
        bool last = node->next == NONE;
        printf("%s%s%s %s%s%s (%s)\n", indent, last ? branches->last : branches->middle,
               json_get_string_or(operation, "operation", "-"), screen_colour(stdout, COLOUR_BOLD),
               json_get_string_or(operation, "key", "-"), screen_colour(stdout, COLOUR_NONE),
               json_get_string_or(operation, "type", "-"));
        AUTO_FREE char *deeper = text_format("%s%s", indent, last ? branches->space : branches->bar);
        if (!deeper)
            return;
        print_changes(json_get_array(operation, "changes"), deeper,
                      node->first_child == NONE ? branches->space : branches->bar);
        tree_print_below(tree, node->first_child, deeper, branches);
    }
}

static void print_names(FILE *out, json_object *names, const char *before, const char *after)
{
    size_t count = names ? json_object_array_length(names) : 0;
    for (size_t i = 0; i < count; i++)
        text_put_after(out, i ? ", " : before, json_object_get_string(json_object_array_get_idx(names, i)));
    if (count)
        fputs(after, out);
}

/* "change service web: image, env.LEVEL; its tasks are replaced" */
static void print_services(json_object *plan)
{
    json_each(json_get_array(plan, "services"), service) {
        struct wrap wrap;
        FILE *out = wrap_begin(&wrap, stdout, WRAP_MESSAGE);
        fprintf(out, "%s service ", json_get_string(service, "change"));
        text_put(out, json_get_string(service, "service"));
        print_names(out, json_get_array(service, "inputs"), ": ", "");
        fputs(is_true(service, "restarts") ? "; its tasks are replaced\n" : "\n", out);
        wrap_end(&wrap);
        print_changes(json_get_array(service, "changes"), "", "   ");
    }
}

/* "restart node1, then node2, then node3". Nodes that restart in the same turn are separated by commas. */
static void print_restarts(FILE *out, json_object *plan)
{
    json_object *restarts = json_get_array(plan, "restarts"), *turn = NULL;
    for (size_t i = 0; restarts && i < json_object_array_length(restarts); i++) {
        json_object *restart = json_object_array_get_idx(restarts, i), *before = turn;
        json_object_object_get_ex(restart, "turn", &turn);
        const char *separator = json_object_equal(turn, before) ? ", " : ", then ";
        text_put_after(out, i ? separator : "restart ", json_get_string(restart, "node"));
    }
    if (turn)
        fputc('\n', out);
}

/* Prints which data are lost. It says so in words too, because not everybody sees red. */
static void print_losses(FILE *out, json_object *losses, const char *what)
{
    json_each(losses, loss) {
        fprintf(out, "%s%s%s: ", screen_colour(stdout, COLOUR_RED), what, screen_colour(stdout, COLOUR_NONE));
        text_put(out, json_get_string(loss, "node"));
        print_names(out, json_get_array(loss, "paths"), " (", ")");
        fprintf(out, ": %s; ", json_get_string(loss, "reason"));
        if (is_true(loss, "left_behind"))
            fputs("the data stay there, unused and in no backup\n", out);
        else
            fprintf(out, "this %scan't be undone%s\n", screen_colour(stdout, COLOUR_RED),
                    screen_colour(stdout, COLOUR_NONE));
    }
}

static void print_keys(json_object *plan)
{
    json_object *keys = json_get_array(plan, "config_changes");
    size_t count = keys ? json_object_array_length(keys) : 0;
    print_changes(keys, "change ", "");
    if (count && !is_true(plan, "has_effect"))
        puts("this changes only the configuration on record");
    if (is_true(plan, "only_care"))
        puts("this changes only what the agent does");
    if (!count && is_true(plan, "unshipped"))
        puts("ship the version on record, which the nodes do not run yet");
}

static void print_missing_protections(json_object *defaults)
{
    json_each(json_get_array(defaults, "missing_protections"), rule)
        text_format_line(stderr, NOTE_LEAD("note"),
                         "with defaults: \"%s\", %s; defaults: \"%s\" prevents that (set the key `defaults` in the "
                         "configuration)",
                         json_get_string(defaults, "value"), json_get_string(rule, "text"),
                         json_get_string(rule, "since"));
}

static void print_software_changes(json_object *plan)
{
    json_each(json_get_array(plan, "software_changes"), change) {
        const char *name = json_get_string(change, "name");
        const char *from = json_get_string_or(change, "from", "?"), *to = json_get_string_or(change, "to", "?");
        if (text_equals(from, to))
            text_format_line(stderr, NOTE_LEAD("note"), "the update changes %s to another build of version %s", name,
                             to);
        else
            text_format_line(stderr, NOTE_LEAD("note"), "%s changes from %s to %s%s", name, from, to,
                             is_true(change, "is_downgrade") ? ", which needs --allow-downgrade" : "");
    }
}

/* In a pipe it is a note, because the lines of a plan stay as they are. */
static void print_replaced_programs(json_object *plan)
{
    json_object *programs = json_get_array(plan, "replaced_programs");
    AUTO_FREE char *names = json_count(programs) ? json_join(programs, NULL, ", ", SIZE_MAX) : NULL;
    if (!names)
        return;
    FILE *stream = print_is_for_person() ? stdout : stderr;
    text_format_line(stream, stream == stdout ? "" : NOTE_LEAD("note"),
                     "the update replaces these programs on the nodes if the installed memories has a different "
                     "build of them: %s",
                     names);
}

static void print_drift(FILE *out, json_object *plan)
{
    json_object *changes = json_get_array(plan, "drift");
    json_each(changes, change) {
        text_put_after(out, "drift ", json_get_string(change, "key"));
        text_put_after(out, ": ", json_get_string(change, "text"));
        fputs(is_true(change, "repairable") ? "\n" : " (--repair leaves this)\n", out);
    }
    if (json_find_true(changes, "repairable"))
        fprintf(out, "to undo the drift (changes made outside of memories), run: memories update %s --repair\n",
                json_get_string(plan, "deployment_id"));
}

/* "   3 x machine t3.large (now 0)" */
static void print_billed(FILE *out, json_object *plan)
{
    json_object *items = json_get_array(plan, "billed");
    if (!items)
        return;

    fputs("billed:\n", out);
    json_each(items, item) {
        long long count = json_get_int(item, "count", 0), before = json_get_int(item, "before", count);
        fprintf(out, "%4lld x ", count);
        text_put(out, json_get_string(item, "text"));
        if (before != count)
            fprintf(out, " (now %lld)", before);
        fputc('\n', out);
    }
    if (json_get_string(plan, "billed_by_use")) {
        text_put_after(out, "   by use: ", json_get_string(plan, "billed_by_use"));
        fputc('\n', out);
    }
}

/* Operations are those on resources. A change of services or keys needs none, and "0 operations" would deny it. */
static void print_heading(json_object *plan, size_t operations)
{
    const char *id = json_get_string(plan, "deployment_id");
    bool changes = is_true(plan, "has_effect") || json_count(json_get(plan, "config_changes")) ||
                   json_count(json_get(plan, "services")) || json_get(plan, "drift") ||
                   json_get(plan, "replaced_programs");
    if (operations || !print_is_for_person())
        printf("Plan for %s: %zu operation%s\n", id ? id : "-", operations, operations == 1 ? "" : "s");
    else
        printf("Plan for %s:%s\n", id ? id : "-", changes ? "" : " no changes");
}

int print_plan(struct program *program, json_object *plan)
{
    static const struct branches unicode = { "├─ ", "└─ ", "│  ", "   " }, ascii = { "|- ", "`- ", "|  ", "   " };
    json_object *operations = json_get_array(plan, "operations");
    print_heading(plan, json_count(operations));
    struct tree tree = { 0 };
    int code = EXIT_OK;
    if (tree_build(&tree, operations))
        tree_print_below(&tree, tree.first_root, "", screen_unicode() ? &unicode : &ascii);
    else
        code = report_no_memory(program);
    free(tree.nodes);
    print_keys(plan);
    print_changes(json_get_array(json_get(plan, "defaults"), "changes"), "change defaults: ", "");
    print_changes(json_get_array(plan, "settings"), "change ", "");
    print_services(plan);
    print_replaced_programs(plan);
    struct wrap wrap;
    FILE *out = wrap_begin(&wrap, stdout, WRAP_MESSAGE);
    print_restarts(out, plan);
    print_billed(print_is_for_person() ? out : stderr, plan);
    print_drift(out, plan);
    print_losses(out, json_get_array(plan, "data_loss"), "data will be lost");
    print_losses(out, json_get_array(plan, "deleted_data"), "data will be deleted");
    wrap_end(&wrap);
    print_notes(plan);
    print_software_changes(plan);
    print_missing_protections(json_get(plan, "defaults"));
    return code;
}

static int print_part(struct program *program, json_object *plan, const char *part)
{
    json_object *value;
    if (!json_object_object_get_ex(plan, part, &value))
        return report_problem(program, EXIT_FAILED, NULL, "the plan has no %s section", part);
    return print_json_indented(program, value);
}

static int print_calls(struct program *program, json_object *plan)
{
    json_object *estimate = json_get(plan, "calls"), *calls = json_get_array(estimate, "calls"), *total;
    if (!calls || !json_object_object_get_ex(estimate, "total", &total))
        return report_problem(program, EXIT_FAILED, NULL, "the provider %s can't estimate the number of API calls",
                              json_get_string(plan, "provider"));
    if (program_has(program, OPTION_JSON))
        return print_json_object(program, estimate);
    struct table *table = TABLE_NEW({ "STEP", "ACTION", "CALLS" });
    json_each(calls, call) {
        const char *count = json_object_get_string(json_get(call, "count"));
        TABLE_ADD_MEMBERS(table, call, "step", "action");
        table_add(table, count ? count : "-");
    }
    if (table_print(table))
        return report_no_memory(program);
    const char *more = json_get_string(estimate, "more");
    wrap_printf(stdout, "\nCalls: %lld%s%s\n", (long long)json_object_get_int64(total), more ? ", and " : "",
                more ? more : "");
    return EXIT_OK;
}

/* Whether a single argument is a file. If it is not, it has to be a deployment, which is often named like a directory
 * of its application. */
static bool names_file(const char *word)
{
    struct stat file;
    return !strcmp(word, "-") || strchr(word, '/') || (!stat(word, &file) && !S_ISDIR(file.st_mode));
}

static int require_deployment(struct program *program, const char *word)
{
    memories_error *error = NULL;
    memories_config_free(memories_export(program->context, word, &error));
    if (!error)
        return EXIT_OK;
    if (memories_error_code(error) != MEMORIES_NOT_FOUND)
        return report_error(program, error);
    memories_error_free(error);
    return report_problem(program, EXIT_NOT_FOUND, "`memories list` shows all deployments",
                          "there is neither a file nor a deployment \"%s\"", word);
}

int run_plan(struct program *program)
{
    const struct settings *settings = &program->settings;
    const char *id = settings->argument_count == 2 ? settings->arguments[0] : program_value(program, OPTION_DEPLOYMENT);
    const char *file = settings->argument_count ? settings->arguments[settings->argument_count - 1] : NULL;
    memories_error *error = NULL;
    AUTO_CONFIG memories_config *config = NULL;
    if (!file && !id)
        return report_usage(program, "plan needs a FILE or an ID");
    if (settings->argument_count == 2 && program_has(program, OPTION_DEPLOYMENT))
        return report_usage(program, "plan takes an ID or --deployment, not both");
    int code = EXIT_OK;
    if (!id && !names_file(file)) {
        id = STEAL(file);
        code = require_deployment(program, id);
    }
    if (code == EXIT_OK)
        code = file ? configuration_open(program, file, &config) : configuration_recorded(program, &config);
    if (code != EXIT_OK)
        return code;
    char *text = id ? memories_plan_update(program->context, id, config, &error)
                    : memories_plan(program->context, config, &error);
    AUTO_JSON json_object *plan = NULL;
    code = answer_read(program, text, error, &plan);
    if (code != EXIT_OK)
        return code;
    if (program_has(program, OPTION_SPEC))
        code = print_part(program, plan, "spec");
    else if (program_has(program, OPTION_RESOURCES))
        code = print_part(program, plan, "resources");
    else if (program_has(program, OPTION_CALLS))
        code = print_calls(program, plan);
    else if (program_has(program, OPTION_JSON))
        code = print_json_object(program, plan);
    else
        code = print_plan(program, plan);
    if (code == EXIT_OK && !file)
        project_advise_reading(program, id);

    bool repairs = program_has(program, OPTION_REPAIR) && json_find_true(json_get(plan, "drift"), "repairable");
    if (code == EXIT_OK && program_has(program, OPTION_DETAILED_EXITCODE) &&
        (json_count(json_get(plan, "operations")) || is_true(plan, "has_effect") || repairs))
        code = EXIT_CHANGES;
    return code;
}

/* ---- validate, schema, export ---- */

static int print_validity(struct program *program, json_object *answer)
{
    print_notes(answer);
    printf("%s: valid (%s on %s)\n", program->settings.arguments[0], json_get_string(answer, "topology"),
           json_get_string(answer, "provider"));
    return EXIT_OK;
}

int run_validate(struct program *program)
{
    memories_error *error = NULL;
    AUTO_CONFIG memories_config *config = NULL;
    char *text = NULL;
    int code = configuration_open(program, program->settings.arguments[0], &config);
    if (code != EXIT_OK)
        return code;
    memories_validate(program->context, config, &text, &error);
    return print_answer(program, text, error, print_validity);
}

int run_schema(struct program *program)
{
    memories_error *error = NULL;
    char *text =
        memories_schema(program->context, program->settings.arguments[0], program->settings.arguments[1], &error);
    AUTO_JSON json_object *schema = NULL;
    int code = answer_read(program, text, error, &schema);
    return code == EXIT_OK ? print_json_indented(program, schema) : code;
}

/* Whether the text refers to a secret value of another deployment: secret:ID/FINGERPRINT. */
static bool leaves_out(const char *text)
{
    const char *at = text;
    while ((at = strstr(at, "secret:")) != NULL) {
        at += strcspn(at, "/ \"\n");
        if (*at == '/')
            return true;
    }
    return false;
}

int run_export(struct program *program)
{
    memories_error *error = NULL;
    AUTO_CONFIG memories_config *config = memories_export(program->context, program->settings.arguments[0], &error);
    if (!config)
        return report_error(program, error);
    bool as_json = program_has(program, OPTION_JSON);
    char *text = as_json ? memories_config_json(config) : memories_config_yaml(config);
    if (!text)
        return report_no_memory(program);
    int code = as_json ? print_document(program, text, NULL) : EXIT_OK;
    if (!as_json) {
        if (leaves_out(text))
            puts("# secret:ID/... stands for a value that this deployment has on record: update, plan and deploy put "
                 "it in.\n# With --reveal the values are printed, and the file can be deployed without this "
                 "deployment.");
        if (strstr(text, " bundle:"))
            puts("# bundle:... refers to stored files, which are kept until the deployment is deleted. After "
                 "that, replace the reference with the path of your files.");
        fputs(text, stdout);
    }
    memories_free(text);
    return code;
}
