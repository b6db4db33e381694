/* suggest.c - what to tell somebody who has typed a command that there is not */
#include <string.h>
#include <sys/param.h>

#include "cli/arguments.h"
#include "cli/command.h"
#include "cli/report.h"
#include "common/base/array.h"

/* What docker, kubectl, terraform and their like call our commands. */
static const struct synonym {
    const char *word;
    const char *ours[2]; /* the second may be NULL */
} synonyms[] = {
    { "apply", { "deploy", "update" } },
    { "attach", { "exec", NULL } },
    { "check", { "validate", "doctor" } },
    { "config", { "export", "validate" } },
    { "console", { "exec", NULL } },
    { "convert", { "import", NULL } },
    { "create", { "deploy", NULL } },
    { "describe", { "show", "status" } },
    { "destroy", { "delete", NULL } },
    { "diff", { "plan", NULL } },
    { "down", { "stop", "delete" } },
    { "dump", { "backup", NULL } },
    { "edit", { "update", NULL } },
    { "get", { "list", NULL } },
    { "history", { "releases", "events" } },
    { "info", { "show", "status" } },
    { "inspect", { "show", "status" } },
    { "launch", { "init", "deploy" } },
    { "lint", { "validate", "doctor" } },
    { "ls", { "list", NULL } },
    { "output", { "env", "show" } },
    { "outputs", { "env", "show" } },
    { "preview", { "plan", NULL } },
    { "ps", { "list", "services" } },
    { "reboot", { "restart", NULL } },
    { "redeploy", { "update", NULL } },
    { "remove", { "delete", NULL } },
    { "repair", { "heal", NULL } },
    { "revert", { "rollback", NULL } },
    { "rm", { "delete", NULL } },
    { "sh", { "exec", NULL } },
    { "shell", { "exec", NULL } },
    { "snapshot", { "backup", NULL } },
    { "ssh", { "exec", NULL } },
    { "stats", { "metrics", NULL } },
    { "tail", { "logs", NULL } },
    { "top", { "metrics", NULL } },
    { "undo", { "rollback", NULL } },
    { "up", { "deploy", "update" } },
    { "upgrade", { "update", NULL } },
};

/* The Levenshtein distance, for words shorter than `limit`; otherwise `limit`. */
static unsigned distance(const char *a, const char *b)
{
    enum { limit = 16 };
    unsigned row[limit];
    size_t a_length = strlen(a), b_length = strlen(b);
    if (a_length >= limit || b_length >= limit)
        return limit;
    for (unsigned j = 0; j <= b_length; j++)
        row[j] = j;
    for (size_t i = 1; i <= a_length; i++) {
        unsigned diagonal = row[0];
        row[0] = (unsigned)i;
        for (size_t j = 1; j <= b_length; j++) {
            unsigned replaced = diagonal + (a[i - 1] != b[j - 1]);
            diagonal = row[j];
            row[j] = MIN(replaced, MIN(row[j], row[j - 1]) + 1);
        }
    }
    return row[b_length];
}

int help_refuse_command(const struct program *program, const char *problem, const char *typed)
{
    const struct synonym *synonym = ARRAY_FIND(synonyms, ARRAY_COUNT(synonyms), word, typed);
    const char *meant = synonym ? synonym->ours[0] : NULL, *second = synonym ? synonym->ours[1] : NULL;
    unsigned nearest = 3;
    for (size_t i = 0; !synonym && i < command_count; i++) {
        unsigned found = distance(typed, commands[i].name);
        if (found < nearest) {
            meant = commands[i].name;
            nearest = found;
        }
    }
    if (second)
        return report_usage(program, "%s \"%s\": did you mean \"%s\" or \"%s\"?", problem, typed, meant, second);
    if (meant)
        return report_usage(program, "%s \"%s\": did you mean \"%s\"?", problem, typed, meant);
    return report_usage(program, "%s \"%s\"", problem, typed);
}
