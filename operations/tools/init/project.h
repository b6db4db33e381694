/*
 * project.h - guesses a configuration from the files of a directory, and runs none of them
 *
 * After a failure the functions go on and do no harm, so the caller checks once: `no_memory`, then `problem`. All texts
 * belong to the project.
 */
#ifndef OPERATIONS_TOOLS_INIT_PROJECT_H
#define OPERATIONS_TOOLS_INIT_PROJECT_H

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/text.h"

#define UPPER_CASE "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define DIGITS "0123456789"
#define WORD_CHARACTERS UPPER_CASE "abcdefghijklmnopqrstuvwxyz0123456789_"
#define UNUSED_VALUE "unused"
#define FILE_BYTES_MAX (1u << 20)
#define SOURCE_BYTES_MAX (128u << 10)
#define ALL_SOURCES_BYTES_MAX (64u << 20)

struct project {
    int directory;    /* owned; the names of files are relative to it */
    const char *path; /* of that directory, absolute */
    json_object *workload;
    json_object *files;               /* {name: content} of those to be written */
    json_object *guesses, *decisions; /* [{"file", "text"}] */
    json_object *names;               /* {name: what is known} of the application's variables */
    json_object *literal_keys;        /* [{"file", "name"}] of signing keys in the code */
    json_object *unsettled;           /* {name: {"topic", "file", "shown"}} */
    json_object *comments;            /* ["NAME: VALUE"] of variables that are not set */
    json_object *facts;               /* the variables of rules that outlast project_forget */
    struct declared *declared;
    const char *name;  /* after its directory */
    const char *use;   /* see struct memories_init_options */
    json_object *kept; /* owns texts and documents */
    json_object *rules, *variables;
    json_object *paths;    /* those near the top first; a directory's ends in "/" */
    json_object *patterns; /* {pattern of rules_match: its compiled form} */
    size_t source_bytes;   /* read so far of the files that wildcards have found */
    const char *domain;    /* that the caller has set, or NULL */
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
json_object *project_new_object(struct project *project);
json_object *project_new_array(struct project *project);
/* With each per cent sign doubled, so that none begins a specifier. */
const char *project_escape(struct project *project, const char *text);
/* Sets a variable of the rules for good. NULL is empty. */
void project_state(struct project *project, const char *name, const char *value);
/* Never NULL. */
const char *project_format(struct project *project, const char *format, ...) PRINTF_LIKE(2, 3);
void project_say(struct project *project, const char *file, const char *format, ...) PRINTF_LIKE(3, 4);
/* Something that the user has to decide or do. */
void project_ask(struct project *project, const char *file, const char *format, ...) PRINTF_LIKE(3, 4);
/* The first failure counts. */
void project_fail(struct project *project, const char *hint, const char *format, ...) PRINTF_LIKE(3, 4);

bool project_has(const struct project *project, const char *file);
/* With LF and without a byte order mark, however it was saved; "" if there is no such file. */
const char *project_read(struct project *project, const char *file);
/* The same for a file that init can do without: one that is large, unreadable or not text counts as empty. */
const char *project_read_source(struct project *project, const char *file);
const char *project_read_up_to(struct project *project, const char *file, size_t bytes_max);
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
/* After the variables: asks for what every web application needs, and nothing has shown. */
void guess_gaps(struct project *project);
void guess_declarations(struct project *project);
void guess_image(struct project *project);
void guess_from_sources(struct project *project);

/* ---- topics.c ---- */

/* What one decision is about. A name that is given several topics stays in the first of them. */
enum topic {
    TOPIC_REQUIRED,
    TOPIC_DIRECTORY,
    TOPIC_PLACE,
    TOPIC_DATABASE,
    TOPIC_SERVER,
    TOPIC_STORE,
    TOPIC_FRONT_END,
    TOPIC_TOOL,
    TOPIC_IGNORED,
    TOPIC_FILE,
    TOPIC_WRITTEN_KEY,
    TOPIC_OWN_KEY,
    TOPIC_KEY_FORM,
    TOPIC_ACCESS,
    TOPIC_ADDRESS,
    TOPIC_START,
    TOPIC_TIMER,
    TOPIC_COMMAND,
    TOPIC_STEP,
    TOPIC_PORT,
    TOPIC_FOREIGN_KEY,
    TOPIC_TAKEN,
    TOPIC_OPTION,
    TOPIC_FEATURE, /* a remark, and no decision */
    TOPIC_COUNT
};

/* detail: is shown after the name; may be NULL. */
void topics_add(struct project *project, enum topic topic, const char *file, const char *name, const char *detail);
void topics_add_by_name(struct project *project, const char *topic, const char *file, const char *name);
/* Makes the decisions. */
void topics_pose(struct project *project);

/* ---- accounts.c: after the variables ---- */

void account_for_inventory(struct project *project);

/* ---- settings.c ---- */

/* [{"key", "value", "is_quoted", "name"}] of lines such as `key: value` and `define('KEY', 'value')`. The name is the
 * key after its section and those above it, as in "server.port". */
json_object *settings_read(struct project *project, const char *text);
/* "AUTH_JWT_SECRET" for "auth.jwtSecret". */
const char *settings_normalize(struct project *project, const char *name);

/* ---- image.c ---- */

/* When all services are known. */
void finish_image(struct project *project);

/* ---- shipping.c and git.c ---- */

/* Adds the ignore file. */
void guess_shipping(struct project *project);
/* The paths that git tracks; NULL if there are none, or git can't tell. */
json_object *git_list_files(struct project *project);

/* ---- variables.c: first all are noted and collected, and then guessed ---- */

/* how: "is_required"; "is_demanded", which means the same unless another place "is_guarded"; "is_asserted", which also
 * yields to an example that leaves it empty; "is_documented"; or "is_read". */
void variables_note_read(struct project *project, const char *file, const char *name, const char *how);
/* Where the code reads or demands it; the first place of each kind counts. */
void variables_note_line(struct project *project, const char *file, const char *name, int line);
void variables_note_demand(struct project *project, const char *file, const char *name, int line, bool is_in_branch);
void variables_note_image(struct project *project, const char *file, const char *name, const char *value);
/* variable: {"value", "file", "missing", "is_required", "is_example"} */
void variables_note_declared(struct project *project, const char *name, json_object *variable);
/* The value that the code falls back on. */
void variables_note_default(struct project *project, const char *name, const char *value);
void collect_variables(struct project *project);
/* Gives the rules `known`. */
void state_variables(struct project *project);
void guess_variables(struct project *project);
bool variables_sounds_secret(struct project *project, const char *name);
/* Whether the application signs or encrypts with it, so that a random value will do. */
bool variables_is_own_key(struct project *project, const char *name);
/* Whether a switch for logins or for development has the value that suits a public site. */
bool variables_is_closed(struct project *project, const char *name, const char *value);
/* Whether a remark asks for a form of key that 32 random letters and digits may not have. */
bool variables_names_form(struct project *project, const char *name, const char *remark);
/* Whether an address is one by which the application's parts reach each other. */
bool variables_is_internal(struct project *project, const char *name);
/* Whether another party gives it out. */
bool variables_is_foreign_key(struct project *project, const char *name);
/* Without a prefix that is the project's name, or that many of its variables have. */
const char *variables_without_prefix(struct project *project, const char *name);

/* ---- syntax.c ---- */

/* The elements of a JSON array, or the words of a text without their quotes. */
json_object *syntax_words(struct project *project, const char *text);
/* As json_join for a list of texts, which may be NULL. */
const char *syntax_join(struct project *project, json_object *words, const char *separator, size_t most);
/* Replaces variables such as ${NAME:-DEFAULT}. *missing gets a name that has no value, unless it is NULL. */
const char *syntax_substitute(struct project *project, const char *text, json_object *values, const char **missing);
/* A path that starts in `folder`, without "." and "..". The top is "."; whatever is above it, "..". */
const char *syntax_path(struct project *project, const char *folder, const char *path);
const char *syntax_folder(struct project *project, const char *path);
/* A path as it is; of a pattern, the directory before its first wildcard. */
const char *syntax_fixed_part(struct project *project, const char *pattern);
const char *syntax_last_name(const char *path);
/* The value of `key` in the fields of a mount, as in "type=bind,source=a"; or NULL. */
const char *syntax_field(struct project *project, const char *fields, const char *key);
int syntax_line_number(const char *text, const char *at);
/* Whether a path is the folder, or below it; and the same for any of a list. */
bool syntax_is_within(const char *path, const char *folder);
bool syntax_lies_in(const char *path, json_object *folders);
/* The lines NAME=VALUE of a file: [{"name", "value", "is_comment", "remark": the text since the previous one}]. */
json_object *syntax_assignments(struct project *project, const char *file);

/* ---- conditions.c and rules.c ---- */

/* Fills `paths`. */
void project_list(struct project *project);
/* For each match, or only the first, the variables that it gives: [{name: text}]. */
json_object *condition_find(struct project *project, const char *condition, bool wants_all);
/* As rules_match, without variables. */
bool condition_matches(struct project *project, const char *text, const char *pattern);
/* The conditions of these two may have variables in them. */
json_object *rules_find_all(struct project *project, const char *condition);
/* The condition may be negated. A match sets variables. */
bool rules_hold(struct project *project, const char *condition);
/* Whether a regular expression, which may have variables in it, matches whatever the case. Never for NULL or "". */
bool rules_match(struct project *project, const char *text, const char *pattern);

#endif
