/* state.c - the command state: shows where deployments are on record, and shares them with a team */
#include <string.h>

#include <memories/state.h>

#include "cli/command.h"
#include "cli/confirm.h"
#include "cli/passphrase.h"
#include "cli/report.h"
#include "cli/terminal/table.h"
#include "cli/work.h"
#include "common/base/json.h"

enum verb { INIT, JOIN, LEAVE, PUSH, PULL, REKEY, FORGET, RESET, VERB_COUNT };

static const struct {
    const char *name;
    const char *argument; /* or NULL */
    const char *done;
    const char *advice;   /* or NULL */
    const char *question; /* to be confirmed first; or NULL */
} verbs[] = {
    [INIT] = { "init", "ADDRESS", "Created",
               "Keep the passphrase safe: the shared state can be read only with the passphrase, or from a "
               "machine that has joined. New deployments are stored in the shared state; move an existing "
               "deployment with: memories state push ID",
               NULL },
    [JOIN] = { "join", "ADDRESS", "Joined", NULL, NULL },
    [LEAVE] = { "leave", NULL, "Left", NULL,
                "Remove this machine's keys to the shared state? To get them back, you will need access to "
                "the shared state and its passphrase." },
    [PUSH] = { "push", "ID", "Pushed", NULL, NULL },
    [PULL] = { "pull", "ID", "Pulled", "The deployment is now stored only on this machine.", NULL },
    [REKEY] = { "rekey", NULL, "Rekeyed",
                "Give the new passphrase to your CI jobs, and enter it on each other machine with: memories state "
                "join ADDRESS",
                NULL },
    [FORGET] = { "forget", "ID", "Forgotten",
                 "No node was changed. Unless somebody has moved the deployment to their machine with `state "
                 "pull`, you can manage it again with: memories recover ID FILE --name NAME",
                 "Remove the deployment's records, secrets and releases from the shared state, for the whole team?" },
    [RESET] = { "reset", NULL, "Reset to",
                "Restart the agent if it runs on this machine. Until the next `memories update`, the nodes "
                "may differ from what the deployment records say.",
                "Discard the changes that exist only in this machine's cache?" },
};

static int print_state(struct program *program, json_object *state)
{
    const char *address = json_get_string(state, "address");
    print_field("State Directory", json_get_string(state, "state_dir"));
    print_field("Shared State", address ? address : "none");
    json_object *deployments = json_get_array(state, "deployments");
    if (!json_count(deployments))
        return EXIT_OK;
    struct table *table = TABLE_NEW({ "ID", "NAME", "STATE" });
    json_each_while(deployments, deployment, table) {
        TABLE_ADD_MEMBERS(table, deployment, "id", "name");
        table_add(table, json_get_bool(deployment, "shared", false) ? "shared" : "this machine");
    }
    return print_table(program, table);
}

static int show(struct program *program)
{
    memories_error *error = NULL;
    char *text = memories_state(program->context, &error);
    return print_answer(program, text, error, print_state);
}

static int call(memories_context *context, enum verb verb, const char *argument, const char *passphrase, uint32_t flags,
                memories_error **error)
{
    switch (verb) {
    case INIT:
        return memories_state_init(context, argument, passphrase, 0, error);
    case JOIN:
        return memories_state_join(context, argument, passphrase, 0, error);
    case LEAVE:
        return memories_state_leave(context, flags, error);
    case PUSH:
        return memories_state_push(context, argument, flags, error);
    case PULL:
        return memories_state_pull(context, argument, flags, error);
    case FORGET:
        return memories_state_forget(context, argument, 0, error);
    case RESET:
        return memories_state_reset(context, 0, error);
    default:
        return memories_state_rekey(context, passphrase, 0, error);
    }
}

static int carry_out(struct program *program, enum verb verb, const char *argument, const char *passphrase)
{
    memories_error *error = NULL;
    work_begin(program);
    int failed = call(program->context, verb, argument, passphrase, program_common_flags(program), &error);
    progress_end(&program->progress, !failed, error);
    if (failed)
        return report_error(program, error);
    if (program_has(program, OPTION_JSON))
        return show(program);
    print_field(verbs[verb].done, argument ? argument : verb == PUSH ? "this machine's cache" : "the shared state");
    if (verbs[verb].advice)
        report_advice(program, "%s", verbs[verb].advice);
    return EXIT_OK;
}

static int read_passphrase(struct program *program, enum verb verb, char **passphrase)
{
    if (verb == INIT || verb == JOIN)
        return passphrase_for_state(program, verb == INIT, passphrase);
    if (verb == REKEY)
        return passphrase_for_rekey(program, passphrase);
    return program_has(program, OPTION_STATE_PASSPHRASE_FILE)
               ? report_usage(program, "--passphrase-file applies only to init, join and rekey")
               : EXIT_OK;
}

static int run_verb(struct program *program, const char *name, const char *argument)
{
    enum verb verb = INIT;
    while (verb < VERB_COUNT && strcmp(verbs[verb].name, name) != 0)
        verb++;
    if (verb == VERB_COUNT)
        return report_usage(program, "\"%s\" is not one of init, join, leave, push, pull, rekey, forget and reset",
                            name);
    if (argument && !verbs[verb].argument)
        return report_usage(program, "state %s takes no argument", name);
    bool from_cache = program_has(program, OPTION_FROM_CACHE), puts_back = from_cache && verb == PUSH;
    if (from_cache && verb != PUSH && verb != PULL)
        return report_usage(program, "--from-cache applies only to push and pull");
    if (program_has(program, OPTION_ALLOW_DATA_LOSS) && verb != LEAVE && !puts_back)
        return report_usage(program, "--allow-data-loss applies only to leave and to push --from-cache");
    if (!argument && verbs[verb].argument && !puts_back)
        return report_usage(program, "state %s needs an %s", name, verbs[verb].argument);
    if (verbs[verb].question && confirm_can_ask(program) && !confirm_ask("%s", verbs[verb].question))
        return report_problem(program, EXIT_FAILED, NULL, "nothing was removed");
    char *passphrase = NULL;
    int code = read_passphrase(program, verb, &passphrase);
    if (code == EXIT_OK)
        code = carry_out(program, verb, argument, passphrase);
    text_wipe(&passphrase);
    return code;
}

int run_state(struct program *program)
{
    const struct settings *settings = &program->settings;
    if (!settings->argument_count)
        return show(program);
    return run_verb(program, settings->arguments[0], settings->argument_count > 1 ? settings->arguments[1] : NULL);
}
