/* suggest.c - what to tell somebody who has typed a command that there is not, see suggest.h */
#include "cli/suggest.h"

#include <string.h>

#include "cli/command.h"

/* What docker, kubectl, terraform and their like call our commands. */
static const struct {
    const char *word;
    struct suggestion ours;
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
            unsigned best = diagonal + (a[i - 1] != b[j - 1]);
            if (row[j] + 1 < best)
                best = row[j] + 1;
            if (row[j - 1] + 1 < best)
                best = row[j - 1] + 1;
            diagonal = row[j];
            row[j] = best;
        }
    }
    return row[b_length];
}

struct suggestion suggest_commands(const char *typed)
{
    for (size_t i = 0; i < ARRAY_COUNT(synonyms); i++)
        if (!strcmp(synonyms[i].word, typed))
            return synonyms[i].ours;
    const char *nearest = NULL;
    unsigned nearest_distance = 3;
    for (size_t i = 0; i < command_count; i++) {
        unsigned d = distance(typed, commands[i].name);
        if (d < nearest_distance) {
            nearest = commands[i].name;
            nearest_distance = d;
        }
    }
    return (struct suggestion){ nearest, NULL };
}
