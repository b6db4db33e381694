/* releases.c - the commands releases and rollback */
#include <string.h>

#include "cli/command.h"
#include "cli/commands/status.h"
#include "cli/report.h"
#include "cli/terminal/table.h"
#include "cli/terminal/when.h"
#include "cli/work.h"
#include "common/base/buffer.h"
#include "common/base/json.h"

/* A row names so many keys; a single change has its values too, if it is this short. */
#define KEYS_MAX 3
#define CHANGE_BYTES_MAX 72

/* "rollback to 2: workload.command[1]". A new string; NULL without memory. */
static char *describe(json_object *release)
{
    json_object *changes = json_get_array(release, "changes");
    size_t count = json_count(changes);
    struct buffer what = { 0 };
    buffer_add(&what, json_get_string_or(release, "reason", "-"));
    if (json_get_int(release, "restores", 0))
        buffer_printf(&what, " to %lld", (long long)json_get_int(release, "restores", 0));
    for (size_t i = 0; i < count && i < KEYS_MAX; i++) {
        const char *text = json_get_string(json_at(changes, i), "text");
        bool fits = count == 1 && strlen(text) <= CHANGE_BYTES_MAX;
        buffer_printf(&what, "%s%s", i ? ", " : ": ", fits ? text : json_get_string(json_at(changes, i), "input"));
    }
    if (count > KEYS_MAX)
        buffer_printf(&what, " and %lld more",
                      (long long)(count - KEYS_MAX) + json_get_int(release, "more_changes", 0));
    if (json_get(release, "scaled"))
        buffer_add(&what, "; then scaled");
    return buffer_take(&what);
}

char *release_commit_text(json_object *release)
{
    json_object *git = json_get(release, "git");
    const char *commit = json_get_string(git, "commit");
    if (!commit)
        return NULL;
    if (!json_get(git, "dirty"))
        return text_format("%.7s (changes unknown)", commit);
    return text_format("%.7s%s", commit, json_get_bool(git, "dirty", false) ? "-dirty" : "");
}

static void add_row(struct table *table, json_object *release, const char *label)
{
    AUTO_FREE char *what = describe(release);
    AUTO_FREE char *commit = print_is_for_person() ? release_commit_text(release) : NULL; /* a pipe's columns stay */
    table_add(table, label);
    table_add(table, commit);
    TABLE_ADD_MEMBERS(table, release, "at", "actor");
    table_add(table, what);
}

static int print_releases(struct program *program, json_object *answer)
{
    json_object *releases = json_get_array(answer, "releases"), *untried = json_object_object_get(answer, "untried");
    struct table *table = TABLE_NEW({ "RELEASE", "COMMIT", "AT", "ACTOR", "WHAT" }, .may_fold = true);
    json_each(releases, release)
        add_row(table, release,
                SHORT_TEXT(40, "%lld%s", (long long)json_get_int(release, "number", 0),
                           json_object_object_get(release, "current") ? " (current)" : ""));
    if (untried)
        add_row(table, untried, "(has not worked yet)");
    return print_table(program, table);
}

int run_releases(struct program *program)
{
    memories_error *error = NULL;
    char *text = memories_releases(program->context, program->settings.arguments[0], &error);
    return print_answer(program, text, error, print_releases);
}

int run_rollback(struct program *program)
{
    const struct settings *settings = &program->settings;
    const char *id = settings->arguments[0];
    memories_error *error = NULL;
    uint32_t number = 0;
    if (settings->argument_count > 1 && (!read_count(settings->arguments[1], &number) || !number))
        return report_usage(program, "\"%s\" is not a release number", settings->arguments[1]);
    if (program_has(program, OPTION_DRY_RUN)) {
        char *text = memories_plan_roll_back(program->context, id, number, &error);
        return print_answer(program, text, error, print_plan);
    }
    work_begin(program);
    memories_deployment *deployment =
        memories_roll_back_to(program->context, id, number, program_common_flags(program), &error);
    return work_finish(program, deployment, NULL, error);
}
