/* setting.h - settings that a cloud's own tools use: environment variables, and files of the tool */
#ifndef PLUGINS_COMMON_CLOUD_SETTING_H
#define PLUGINS_COMMON_CLOUD_SETTING_H

#include <json-c/json.h>
#include <stddef.h>

#include <memories/plugin.h>

#include "sdk/kit/doctor.h"

/* A value and its place, for messages. text NULL: there is none. */
struct setting {
    const char *text;
    const char *source; /* "GOOGLE_CLOUD_PROJECT", "az's configuration" */
};

/* The first of these variables that is set; the last element is NULL. */
struct setting setting_find(const char *const *variables);

/* The tool's directory: the variable's value, or ~/NAME. The caller's (free); NULL: no memory. */
char *setting_directory(const char *variable, const char *name);

/* Refuses a variable that holds the content of a file in place of a path. For files that need not exist. */
int32_t setting_check_path(struct memories_call *call, const char *variable);
/* Reports the errno of file_read. what: "the token in". A path that has a source comes from the user, who may have
 * given the secret in its place: it is repeated only if it evidently is a path. */
int32_t setting_fail_file(struct memories_call *call, int number, const char *what, struct setting path);
/* Reads such a file, without the white space around its text. Failures are reported. *token: the caller's (free). */
int32_t setting_read_token(struct memories_call *call, const char *what, struct setting path, char **token);

/* Reads a file of the tool ("gcloud"). Failures are reported. *text: the caller's (free); NULL: there is no such file.
 */
int32_t setting_read(struct memories_call *call, const char *tool, const char *path, char **text);
/* The same for an ini file, as {section: {name: value}}. set: the tool's command that changes it. */
int32_t setting_read_ini(struct memories_call *call, const char *tool, const char *path, const char *set,
                         json_object **document);

/* The check of a provider's `doctor`: the configuration's region, or else that of the tool's settings. Returns the
 * region, or NULL. */
const char *doctor_add_region(struct doctor *doctor, json_object *config, struct setting otherwise, const char *hint);

/* ---- Reads the small files of settings and credentials ---- */

#define FILE_BYTES_MAX (1u << 20)

/* The text, however an editor has saved it (common/base/encoding.h), for the caller to free. Returns 0 or an errno
 * value. EFBIG: it has more than FILE_BYTES_MAX; EILSEQ: it has NUL characters. */
int file_read(const char *path, char **text);

/* ---- ini.c: the format of the configuration of clouds' own tools: ~/.aws/config,
 * ~/.config/gcloud/configurations ---- */

/*
 * {"section": {"key": "value", "nested": {"key": "value"}}}, as botocore reads it, which uses Python's configparser:
 * keys in lower case, `=` or `:` between key and value. All lines may be indented; one that is further in than its
 * key's goes on with the value, and when that was empty the lines are a nested section. Lines that begin with # or ;
 * are comments, and what [DEFAULT] has is in all sections. Otherwise than there, a section or key may come twice, and a
 * byte order mark is skipped. NULL: *line is the one at fault, counted from 1, or 0 when memory ran out.
 */
json_object *ini_parse(const char *text, size_t *line);

/* ---- command.c: running a command of the user's that prints credentials ---- */

#define COMMAND_OUTPUT_BYTES_MAX 65536

struct command {
    const char *line;  /* for /bin/sh */
    const char *name;  /* for messages, in which the line may be too long or tell too much */
    const char *where; /* the setting that names it */
    uint32_t timeout_ms;
};

/* Runs the command with the user's input, standard error and terminal. *output is what it printed, in the call's
 * memory. If it fails, prints more than COMMAND_OUTPUT_BYTES_MAX or takes too long, this is reported and its processes
 * are ended. */
int32_t command_run(struct memories_call *call, const struct command *command, const char **output);

/* The program in a command line, for messages: what follows may be a password. NULL: no memory. */
const char *command_program(struct memories_call *call, const char *line);

#endif
