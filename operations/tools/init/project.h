/*
 * project.h - guesses a configuration from the files of a directory, and runs none of them
 *
 * After a failure the functions go on and do no harm, so the caller checks once: `no_memory`, then `problem`. All texts
 * belong to the project.
 */
#ifndef OPERATIONS_TOOLS_INIT_PROJECT_H
#define OPERATIONS_TOOLS_INIT_PROJECT_H

#include "common/base/json.h"
#include "common/base/text.h"

#define UPPER_CASE "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define WORD_CHARACTERS UPPER_CASE "abcdefghijklmnopqrstuvwxyz0123456789_"
#define UNUSED_VALUE "unused"
#define FILE_BYTES_MAX (1u << 20)

struct project {
    int directory; /* owned; the names of files are relative to it */
    json_object *workload;
    json_object *files;   /* {name: content} of those to be written */
    json_object *guesses; /* [{"file", "text"}] */
    json_object *kept;    /* owns texts and documents */
    json_object *rules, *variables;
    json_object *paths;  /* those near the top first; a directory's ends in "/" */
    size_t source_bytes; /* read so far of the files that wildcards have found */
    const char *domain;  /* that the caller has set, or NULL */
    const char *problem, *hint;
    bool build_loads_settings; /* and so fails without the application's variables */
    bool no_memory;
};

/* ---- project.c ---- */

struct project project_new(void);
void project_clear(struct project *project);
/* Drops all that has been guessed. */
void project_forget(struct project *project);

/* Takes the reference over. */
json_object *project_keep(struct project *project, json_object *value);
/* Never NULL. */
const char *project_format(struct project *project, const char *format, ...) PRINTF_LIKE(2, 3);
void project_say(struct project *project, const char *file, const char *format, ...) PRINTF_LIKE(3, 4);
/* The first failure counts. */
void project_fail(struct project *project, const char *hint, const char *format, ...) PRINTF_LIKE(3, 4);

bool project_has(const struct project *project, const char *file);
/* With LF and without a byte order mark, however it was saved; "" if there is no such file. */
const char *project_read(struct project *project, const char *file);
/* The line at *text without the spaces around it, and moves on; NULL at the end. */
const char *project_next_line(struct project *project, const char **text);

/* A key of the workload, or of its mapping `group`. The first value for a key counts: returns whether this is it. */
bool project_set(struct project *project, const char *group, const char *key, const char *value);
/* A variable of the workload, unless `value` is NULL. A build that needs it gets `in_build`, since it has neither
 * secrets nor data. */
void project_set_variable(struct project *project, const char *name, const char *value, const char *in_build);
/* Appends to `build.command`, and to `build.output` unless `output` is NULL. */
void project_add_step(struct project *project, const char *command, const char *output);
/* Adds a file to be written, unless something has its name: then false. */
bool project_add_file(struct project *project, const char *name, const char *content);

/* ---- Each of these does nothing without its files ---- */

void guess_procfile(struct project *project);
void guess_django(struct project *project);
void guess_by_rules(struct project *project);
void guess_variables(struct project *project);

/* ---- conditions.c and rules.c ---- */

/* Fills `paths`. */
void project_list(struct project *project);
/* For each match, or only the first, the variables that it gives: [{name: text}]. */
json_object *condition_find(struct project *project, const char *condition, bool wants_all);
/* The conditions of these two may have variables in them. */
json_object *rules_find_all(struct project *project, const char *condition);
/* The condition may be negated. A match sets variables. */
bool rules_hold(struct project *project, const char *condition);

#endif
