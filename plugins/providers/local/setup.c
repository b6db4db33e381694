/* setup.c - how far a running node is with its bootstrap, see definition.h */
#include "plugins/providers/local/definition.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>

#include "common/base/json.h"
#include "plugins/providers/local/files.h"
#include "plugins/providers/local/node/base.h"
#include "plugins/providers/local/node/commands.h"
#include "plugins/providers/local/nspawn.h"

#define STATUS_TIMEOUT_MS 2000

static json_object *commands_of(json_object *definition)
{
    return json_get_array(json_get_object(definition, "bootstrap"), "commands");
}

/* The state of a node whose commands are not done: they still run, or one has failed. */
static uint32_t state_of_commands(const char *directory, struct problem *problem)
{
    struct problem error;
    AUTO_JSON json_object *status = node_status(directory, STATUS_TIMEOUT_MS, &error);
    const char *commands = json_get_string(status, "commands");
    if (!commands || !strcmp(commands, "running"))
        return MEMORIES_STATE_PENDING;
    if (strcmp(commands, "failed") != 0)
        return MEMORIES_STATE_READY;
    problem_set(problem, MEMORIES_FAILED, "a command of the node's bootstrap failed");
    const char *cause = json_get_string(status, "commands_error");
    AUTO_FREE char *log = text_format("%s/log/commands.log", directory);
    AUTO_FREE char *said = log ? local_file_last_lines(log, 1, NULL) : NULL;
    problem_cause(problem, "%s%s%s", cause ? cause : "", said ? ": " : "", said ? said : "");
    problem_hint(problem,
                 "the full output is in %s; use --keep-on-failure so that the failed node and this file are "
                 "not deleted",
                 log ? log : directory);
    return MEMORIES_STATE_BROKEN;
}

uint32_t setup_state(const char *directory, json_object *definition, struct problem *problem)
{
    bool is_machine = json_get(definition, "machine");
    if (!is_machine && !json_count(commands_of(definition)))
        return MEMORIES_STATE_READY;
    AUTO_FD int opened = open(directory, O_PATH | O_DIRECTORY | O_CLOEXEC);
    if (!is_machine && commands_are_done(opened, commands_of(definition)))
        return MEMORIES_STATE_READY;
    struct problem failure = { 0 };
    uint32_t state = is_machine ? nspawn_state(directory, &failure) : state_of_commands(directory, &failure);
    if (state != MEMORIES_STATE_BROKEN)
        return state;
    if (commands_node_is_set_up(opened))
        return MEMORIES_STATE_READY;
    *problem = failure;
    return state;
}

/* A machine knows itself which commands it has run. */
static int note_commands(const char *directory, int opened, json_object *former, json_object *wanted)
{
    struct problem ignored;
    if (json_get(former, "machine"))
        return nspawn_state(directory, &ignored) == MEMORIES_STATE_READY ? commands_note_set_up(opened) : 0;
    bool differ = former && !json_object_equal(commands_of(former), commands_of(wanted));
    return differ ? commands_prepare_change(opened, commands_of(former)) : 0;
}

int32_t setup_prepare_change(const char *directory, json_object *former, json_object *wanted, struct problem *problem)
{
    AUTO_FD int opened = open(directory, O_PATH | O_DIRECTORY | O_CLOEXEC);
    AUTO_FD int mark = opened < 0 ? -1 : openat(opened, NODE_OUTDATED_MARK, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
    if (mark < 0 && errno == ENOENT)
        return 0; /* it has never run */
    if (mark < 0 || note_commands(directory, opened, former, wanted))
        return problem_set_errno(problem, errno, "can't write into %s/run", directory);
    return 0;
}

bool setup_is_outdated(const char *directory)
{
    AUTO_FREE char *mark = text_format("%s/" NODE_OUTDATED_MARK, directory);
    return mark && local_exists(mark);
}
